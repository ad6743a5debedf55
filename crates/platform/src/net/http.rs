//! Requests and responses whose bodies are in memory, on one connection.

use super::Duplex;
use http_body_util::{BodyExt, Full, Limited};
use hyper::body::{Bytes, Incoming};
use hyper::client::conn::{http1, http2};
use hyper::{Request, Response};
use hyper_util::rt::{TokioExecutor, TokioIo, TokioTimer};
use std::fmt;
use std::time::Duration;

/// It is driven by the runtime in which it was opened.
pub enum HttpConnection {
    Http1(http1::SendRequest<Full<Bytes>>),
    Http2(http2::SendRequest<Full<Bytes>>),
}

/// How far a request got, and why no further.
#[derive(Debug)]
pub enum HttpError {
    NotSent(String),
    NoResponse(String),
    Body(String),
}

impl fmt::Display for HttpError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (Self::NotSent(reason) | Self::NoResponse(reason) | Self::Body(reason)) = self;
        f.write_str(reason)
    }
}

impl std::error::Error for HttpError {}

impl HttpConnection {
    pub async fn http1(stream: Box<dyn Duplex>) -> hyper::Result<Self> {
        let (sender, driver) = http1::handshake(TokioIo::new(stream)).await?;
        tokio::spawn(driver);
        Ok(Self::Http1(sender))
    }

    /// It is closed if the server is silent for `ping`, and then leaves a ping unanswered for `timeout`.
    pub async fn http2(stream: Box<dyn Duplex>, ping: Duration, timeout: Duration) -> hyper::Result<Self> {
        let mut builder = http2::Builder::new(TokioExecutor::new());
        builder
            .timer(TokioTimer::new())
            .keep_alive_interval(ping)
            .keep_alive_timeout(timeout)
            .keep_alive_while_idle(true);
        let (sender, driver) = builder.handshake(TokioIo::new(stream)).await?;
        tokio::spawn(driver);
        Ok(Self::Http2(sender))
    }

    /// Another handle, if the connection is open and takes several requests at once.
    pub fn shared(&self) -> Option<Self> {
        match self {
            Self::Http2(sender) if !sender.is_closed() => Some(Self::Http2(sender.clone())),
            _ => None,
        }
    }

    /// Returns as soon as the status and the headers are there.
    pub async fn begin(&mut self, request: Request<Bytes>) -> Result<Response<Incoming>, HttpError> {
        let response = match self {
            Self::Http1(sender) => {
                sender.ready().await.map_err(|error| HttpError::NotSent(error.to_string()))?;
                sender.send_request(request.map(Full::new)).await
            }
            Self::Http2(sender) => sender.send_request(request.map(Full::new)).await,
        };
        response.map_err(|error| HttpError::NoResponse(error.to_string()))
    }

    /// Reads at most `max_bytes` of the response's body.
    pub async fn send(&mut self, request: Request<Bytes>, max_bytes: usize) -> Result<Response<Bytes>, HttpError> {
        let (head, body) = self.begin(request).await?.into_parts();
        let body = Limited::new(body, max_bytes).collect().await.map_err(|error| HttpError::Body(error.to_string()))?;
        Ok(Response::from_parts(head, body.to_bytes()))
    }
}
