//! The connection to another instance: OTLP/HTTP over HTTP/2, encrypted if this instance has a certificate.

use super::hosts;
use super::protocol::{Failure, Refusal};
use super::route::RANK;
use http_body_util::{BodyExt, Full};
use hyper::body::Bytes;
use hyper::client::conn::http2::{Builder, SendRequest};
use hyper::header::{AUTHORIZATION, CONTENT_TYPE};
use hyper::{Request, StatusCode};
use hyper_util::rt::{TokioExecutor, TokioIo, TokioTimer};
use std::error::Error;
use std::time::Duration;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::sync::Mutex;
use tokio_rustls::TlsConnector;
use tokio_rustls::rustls::pki_types::ServerName;

/// Time for another instance to store a request.
const LONGEST: Duration = Duration::from_secs(10);
/// An instance is asked whether it is there after it was silent for this long.
const PING: Duration = Duration::from_secs(5);

type AnyError = Box<dyn Error + Send + Sync>;

/// Another instance. Requests share one connection.
pub(super) struct Peer {
    address: String,
    token: Option<String>,
    tls: Option<TlsConnector>,
    connection: Mutex<Option<SendRequest<Full<Bytes>>>>,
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
        let response = sender.send_request(request.body(Full::new(message))?).await?;
        let status = response.status();
        let _ = response.into_body().collect().await;
        Ok(status)
    }

    async fn connect(&self) -> Result<SendRequest<Full<Bytes>>, AnyError> {
        let mut connection = self.connection.lock().await;
        if let Some(sender) = connection.as_ref().filter(|sender| !sender.is_closed()) {
            return Ok(sender.clone());
        }
        let stream = tokio::net::TcpStream::connect(&self.address).await?;
        let _ = stream.set_nodelay(true);
        let sender = match &self.tls {
            None => begin(stream).await?,
            Some(tls) => {
                let encrypted = tls.connect(ServerName::try_from(hosts::name(&self.address))?, stream).await;
                let hint =
                    |error| format!("TLS: {error}; every instance needs --tls-cert, from an issuer in --tls-peer-ca");
                begin(encrypted.map_err(hint)?).await?
            }
        };
        *connection = Some(sender.clone());
        Ok(sender)
    }
}

async fn begin(
    stream: impl AsyncRead + AsyncWrite + Unpin + Send + 'static,
) -> Result<SendRequest<Full<Bytes>>, AnyError> {
    let mut builder = Builder::new(TokioExecutor::new());
    // The connection to an instance that hangs is closed, which frees the copies that are queued in it.
    builder.timer(TokioTimer::new()).keep_alive_interval(PING).keep_alive_timeout(LONGEST).keep_alive_while_idle(true);
    let (sender, driver) = builder.handshake(TokioIo::new(stream)).await?;
    tokio::spawn(driver);
    Ok(sender)
}
