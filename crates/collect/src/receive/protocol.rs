//! OTLP/gRPC and OTLP/HTTP: which service a request addresses, and how answers are encoded.
//!
//! A unary gRPC call is one length-prefixed message in each direction and a status in the trailers; hyper does the rest.
//! Both protocols share limits, decoding and storage, and a request is kept as the bytes that were sent.

use crate::refusal::{Failure, Refusal};
use base64::Engine;
use base64::prelude::BASE64_STANDARD_NO_PAD;
use causet_formats::export_request::{Signal, Wire};
use causet_platform::net::headers::media_type;
use causet_platform::net::otlp::{OtlpResponse, PartialSuccess, RpcDetail, RpcStatus, grpc_frame};
use http_body_util::combinators::BoxBody;
use http_body_util::{BodyExt, Full};
use hyper::body::Bytes;
use hyper::header::{ALLOW, CONTENT_TYPE, HeaderMap, HeaderName, HeaderValue, RETRY_AFTER, WWW_AUTHENTICATE};
use hyper::{Response, StatusCode};
use percent_encoding::{AsciiSet, CONTROLS, utf8_percent_encode};
use prost::Message;
use serde_json::json;
use std::convert::Infallible;

/// The compressions, as they are offered to senders.
pub(super) const ACCEPTED: &str = "gzip, zstd, deflate, zlib, snappy, x-snappy-framed, lz4";

/// The body of every answer.
pub(crate) type Body = BoxBody<Bytes, Infallible>;

/// How a request was sent, and therefore how it is answered.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Protocol {
    Grpc,
    Http(Wire),
}

impl Protocol {
    /// From the `Content-Type`; `None` if it is not one of OTLP's.
    pub(crate) fn of(headers: &HeaderMap) -> Option<Self> {
        match media_type(headers)?.as_str() {
            "application/grpc" | "application/grpc+proto" => Some(Self::Grpc),
            "application/x-protobuf" | "application/protobuf" => Some(Self::Http(Wire::Protobuf)),
            "application/json" => Some(Self::Http(Wire::Json)),
            _ => None,
        }
    }

    /// How messages are encoded.
    pub(crate) fn wire(self) -> Wire {
        match self {
            Self::Grpc => Wire::Protobuf,
            Self::Http(wire) => wire,
        }
    }

    fn content_type(self) -> HeaderValue {
        HeaderValue::from_static(match self {
            Self::Grpc => "application/grpc",
            Self::Http(Wire::Protobuf) => "application/x-protobuf",
            Self::Http(Wire::Json) => "application/json",
        })
    }
}

/// The signal that a path stands for, and whether it is a gRPC method.
pub(crate) fn service(path: &str) -> Option<(Signal, bool)> {
    Some(match path {
        "/v1/traces" => (Signal::Traces, false),
        "/v1/metrics" => (Signal::Metrics, false),
        "/v1/logs" => (Signal::Logs, false),
        "/opentelemetry.proto.collector.trace.v1.TraceService/Export" => (Signal::Traces, true),
        "/opentelemetry.proto.collector.metrics.v1.MetricsService/Export" => (Signal::Metrics, true),
        "/opentelemetry.proto.collector.logs.v1.LogsService/Export" => (Signal::Logs, true),
        _ => return None,
    })
}

impl Refusal {
    /// Every kind, in the order of the counters.
    pub(crate) const ALL: [Self; 11] = [
        Self::Malformed,
        Self::Unauthorized,
        Self::Host,
        Self::NotFound,
        Self::Method,
        Self::TimedOut,
        Self::TooLarge,
        Self::ContentType,
        Self::Compression,
        Self::Busy,
        Self::Unavailable,
    ];

    /// The HTTP status, the gRPC status, and the name in counters.
    pub(crate) fn codes(self) -> (StatusCode, u8, &'static str) {
        match self {
            Self::Malformed => (StatusCode::BAD_REQUEST, 3, "malformed"),
            Self::Unauthorized => (StatusCode::UNAUTHORIZED, 16, "unauthorized"),
            Self::Host => (StatusCode::FORBIDDEN, 7, "host"),
            Self::NotFound => (StatusCode::NOT_FOUND, 12, "not-found"),
            Self::Method => (StatusCode::METHOD_NOT_ALLOWED, 12, "method"),
            // OTLP forbids senders to retry after 408.
            Self::TimedOut => (StatusCode::SERVICE_UNAVAILABLE, 14, "timeout"),
            Self::TooLarge => (StatusCode::PAYLOAD_TOO_LARGE, 8, "too-large"),
            Self::ContentType => (StatusCode::UNSUPPORTED_MEDIA_TYPE, 3, "content-type"),
            Self::Compression => (StatusCode::UNSUPPORTED_MEDIA_TYPE, 12, "compression"),
            Self::Busy => (StatusCode::TOO_MANY_REQUESTS, 8, "busy"),
            Self::Unavailable => (StatusCode::SERVICE_UNAVAILABLE, 14, "unavailable"),
        }
    }

    /// Whether the sender should send the same request again.
    fn is_temporary(self) -> bool {
        matches!(self, Self::TimedOut | Self::Busy | Self::Unavailable)
    }

    /// With a message for the sender.
    pub(crate) fn because(self, message: impl Into<String>) -> Failure {
        Failure { refusal: self, message: message.into() }
    }
}

/// Seconds after which a throttled sender should try again.
const RETRY_SECONDS: i64 = 1;

/// The answer to an accepted request. `rejected` items were invalid; a reason without any is a warning.
pub(crate) fn success(protocol: Protocol, signal: Signal, rejected: u64, reason: Option<String>) -> Response<Body> {
    let partial_success = (rejected > 0 || reason.is_some())
        .then(|| PartialSuccess { rejected: rejected as i64, error_message: reason.unwrap_or_default() });
    let message = match (protocol, partial_success) {
        (Protocol::Http(Wire::Json), None) => b"{}".to_vec(),
        (Protocol::Http(Wire::Json), Some(partial)) => {
            let name = match signal {
                Signal::Traces => "rejectedSpans",
                Signal::Metrics => "rejectedDataPoints",
                Signal::Logs => "rejectedLogRecords",
            };
            let partial = json!({ name: partial.rejected.to_string(), "errorMessage": partial.error_message });
            json!({ "partialSuccess": partial }).to_string().into_bytes()
        }
        (_, partial_success) => OtlpResponse { partial_success }.encode_to_vec(),
    };
    if protocol != Protocol::Grpc {
        return answer(StatusCode::OK, protocol, message);
    }
    let trailers = HeaderMap::from_iter([(HeaderName::from_static("grpc-status"), HeaderValue::from_static("0"))]);
    let body = Full::new(Bytes::from(grpc_frame(&message))).with_trailers(std::future::ready(Some(Ok(trailers))));
    let mut response = Response::new(body.boxed());
    response.headers_mut().insert(CONTENT_TYPE, protocol.content_type());
    response
}

/// The answer to a refused request.
pub(crate) fn refusal(protocol: Protocol, failure: &Failure) -> Response<Body> {
    let Failure { refusal, message } = failure;
    let (status, code, _) = refusal.codes();
    let details = if refusal.is_temporary() { vec![RpcDetail::retry_after(RETRY_SECONDS)] } else { Vec::new() };
    let rpc = RpcStatus { code: code.into(), message: message.clone(), details };
    let mut response = match protocol {
        Protocol::Grpc => grpc_error(&rpc),
        Protocol::Http(Wire::Protobuf) => answer(status, protocol, rpc.encode_to_vec()),
        Protocol::Http(Wire::Json) => {
            answer(status, protocol, json!({ "code": code, "message": message }).to_string().into_bytes())
        }
    };
    let headers = response.headers_mut();
    if protocol != Protocol::Grpc && refusal.is_temporary() {
        headers.insert(RETRY_AFTER, RETRY_SECONDS.into());
    }
    match refusal {
        Refusal::Method => drop(headers.insert(ALLOW, HeaderValue::from_static("POST"))),
        Refusal::Unauthorized => drop(headers.insert(WWW_AUTHENTICATE, HeaderValue::from_static("Bearer"))),
        Refusal::Compression => {
            let name = if protocol == Protocol::Grpc { "grpc-accept-encoding" } else { "accept-encoding" };
            headers.insert(HeaderName::from_static(name), HeaderValue::from_static(ACCEPTED));
        }
        _ => {}
    }
    response
}

/// An error without a message consists of headers only.
fn grpc_error(status: &RpcStatus) -> Response<Body> {
    const ESCAPED: &AsciiSet = &CONTROLS.add(b'%');
    let escaped = utf8_percent_encode(&status.message, ESCAPED).to_string();
    let mut response = Response::new(Full::default().boxed());
    let headers = response.headers_mut();
    headers.insert(CONTENT_TYPE, Protocol::Grpc.content_type());
    headers.insert("grpc-status", status.code.into());
    let mut set = |name, text: &str| HeaderValue::from_str(text).ok().and_then(|value| headers.insert(name, value));
    set("grpc-message", &escaped);
    if !status.details.is_empty() {
        set("grpc-status-details-bin", &BASE64_STANDARD_NO_PAD.encode(status.encode_to_vec()));
    }
    response
}

fn answer(status: StatusCode, protocol: Protocol, body: Vec<u8>) -> Response<Body> {
    let mut response = Response::new(Full::new(Bytes::from(body)).boxed());
    *response.status_mut() = status;
    response.headers_mut().insert(CONTENT_TYPE, protocol.content_type());
    response
}
