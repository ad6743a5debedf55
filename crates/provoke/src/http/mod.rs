//! HTTP: the proxy that records requests, and the client that sends them again.

mod application;
mod operation;
mod proxy;
mod request;

pub(crate) use application::{Application, Flight};
pub(crate) use proxy::{Proxy, ProxyEvent};
pub(crate) use request::{MAX_BODY_BYTES, Request};

/// Whether the body of a response may never end.
fn is_event_stream(headers: &hyper::HeaderMap) -> bool {
    headers.get(hyper::header::CONTENT_TYPE).is_some_and(|kind| kind.as_bytes().starts_with(b"text/event-stream"))
}
