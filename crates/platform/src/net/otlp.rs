//! The messages with which a receiver of OTLP answers, for the collector that writes them and the exporter that reads them.

use prost::Message;
use std::time::Duration;

const RETRY_INFO: &str = "type.googleapis.com/google.rpc.RetryInfo";

/// `google.rpc.Status`, the body of an OTLP/HTTP error.
#[derive(Clone, PartialEq, prost::Message)]
pub struct RpcStatus {
    #[prost(int32, tag = "1")]
    pub code: i32,
    #[prost(string, tag = "2")]
    pub message: String,
    #[prost(message, repeated, tag = "3")]
    pub details: Vec<RpcDetail>,
}

/// `google.protobuf.Any`.
#[derive(Clone, PartialEq, prost::Message)]
pub struct RpcDetail {
    #[prost(string, tag = "1")]
    pub type_url: String,
    #[prost(bytes = "vec", tag = "2")]
    pub value: Vec<u8>,
}

/// The response to an export request of any signal: they differ only in names.
#[derive(Clone, PartialEq, prost::Message)]
pub struct OtlpResponse {
    #[prost(message, optional, tag = "1")]
    pub partial_success: Option<PartialSuccess>,
}

#[derive(Clone, PartialEq, prost::Message)]
pub struct PartialSuccess {
    #[prost(int64, tag = "1")]
    pub rejected: i64,
    #[prost(string, tag = "2")]
    pub error_message: String,
}

/// `google.rpc.RetryInfo`.
#[derive(Clone, PartialEq, prost::Message)]
struct RetryInfo {
    #[prost(message, optional, tag = "1")]
    retry_delay: Option<Delay>,
}

/// `google.protobuf.Duration`.
#[derive(Clone, PartialEq, prost::Message)]
struct Delay {
    #[prost(int64, tag = "1")]
    seconds: i64,
    #[prost(int32, tag = "2")]
    nanos: i32,
}

impl RpcDetail {
    /// Asks the sender to try again after this many seconds.
    pub fn retry_after(seconds: i64) -> Self {
        let info = RetryInfo { retry_delay: Some(Delay { seconds, nanos: 0 }) };
        Self { type_url: RETRY_INFO.to_owned(), value: info.encode_to_vec() }
    }
}

impl RpcStatus {
    /// How long the sender should wait, if the receiver says that it can recover.
    pub fn retry_delay(&self) -> Option<Duration> {
        let detail = self.details.iter().find(|detail| detail.type_url == RETRY_INFO)?;
        let Delay { seconds, nanos } = RetryInfo::decode(&detail.value[..]).ok()?.retry_delay.unwrap_or_default();
        Some(Duration::new(seconds.try_into().unwrap_or(0), nanos.try_into().unwrap_or(0)))
    }
}

/// A gRPC message: a flag for compression, the length, and the bytes.
pub fn grpc_frame(message: &[u8]) -> Vec<u8> {
    [&[0][..], &(message.len() as u32).to_be_bytes(), message].concat()
}
