//! The connection to another instance: OTLP/HTTP over HTTP/2, encrypted if this instance has a certificate.

use crate::refusal::{Failure, Refusal};
use causet_platform::net;
use causet_platform::net::hosts;
use causet_platform::net::http::HttpConnection;
use http_body_util::{BodyExt, Limited};
use hyper::body::Bytes;
use hyper::header::{AUTHORIZATION, CONTENT_TYPE};
use hyper::{Request, StatusCode};
use std::error::Error;
use std::time::Duration;
use tokio::sync::Mutex;
use tokio_rustls::TlsConnector;

/// In forwarded requests: the position of the receiver among the owners. Such requests are not forwarded again.
pub(crate) const RANK: &str = "x-causet-rank";

/// Time for another instance to store a request.
const LONGEST: Duration = Duration::from_secs(10);
/// An instance is asked whether it is there after it was silent for this long.
const PING: Duration = Duration::from_secs(5);
const MAX_RESPONSE_BYTES: usize = 1 << 20;

type AnyError = Box<dyn Error + Send + Sync>;

/// Another instance. Requests share one connection.
pub(super) struct Peer {
    address: String,
    token: Option<String>,
    tls: Option<TlsConnector>,
    connection: Mutex<Option<HttpConnection>>,
}

impl Peer {
    pub(super) fn new(address: &str, token: Option<&str>, tls: Option<TlsConnector>) -> Self {
        Self { address: address.to_owned(), token: token.map(str::to_owned), tls, connection: Mutex::default() }
    }

    /// Returns when the instance has stored the message. `rank` is its position among the owners.
    pub(super) async fn send(&self, path: &str, message: Bytes, rank: usize) -> Result<(), Failure> {
        let (refusal, reason) = match tokio::time::timeout(LONGEST, self.post(path, message, rank)).await {
            Ok(Ok(status)) if status.is_success() => return Ok(()),
            // Another attempt would not help.
            Ok(Ok(status @ StatusCode::PAYLOAD_TOO_LARGE)) => (Refusal::TooLarge, format!("it answered {status}")),
            Ok(Ok(status)) => (Refusal::Unavailable, format!("it answered {status}")),
            Ok(Err(error)) => (Refusal::Unavailable, error.to_string()),
            Err(_) => (Refusal::Unavailable, "it did not answer in time".to_owned()),
        };
        Err(refusal.because(format!("{}: {reason}", self.address)))
    }

    async fn post(&self, path: &str, message: Bytes, rank: usize) -> Result<StatusCode, AnyError> {
        let mut sender = self.connect().await?;
        let scheme = if self.tls.is_some() { "https" } else { "http" };
        let mut request = Request::post(format!("{scheme}://{}{path}", self.address))
            .header(CONTENT_TYPE, "application/x-protobuf")
            .header(RANK, rank);
        if let Some(token) = &self.token {
            request = request.header(AUTHORIZATION, format!("Bearer {token}"));
        }
        let (head, body) = sender.begin(request.body(message)?).await?.into_parts();
        // An unread body would reset the stream.
        let _ = Limited::new(body, MAX_RESPONSE_BYTES).collect().await;
        Ok(head.status)
    }

    async fn connect(&self) -> Result<HttpConnection, AnyError> {
        let mut connection = self.connection.lock().await;
        if let Some(open) = connection.as_ref().and_then(HttpConnection::shared) {
            return Ok(open);
        }
        let mut stream = net::connect(&self.address).await?;
        if let Some(tls) = &self.tls {
            let hint =
                |error| format!("TLS: {error}; every instance needs --tls-cert, from an issuer in --tls-peer-ca");
            stream = net::tls::secure(stream, hosts::name(&self.address), tls).await.map_err(hint)?;
        }
        // The connection to an instance that hangs is closed, which frees the copies that are queued in it.
        let opened = HttpConnection::http2(stream, PING, LONGEST).await?;
        *connection = opened.shared();
        Ok(opened)
    }
}
