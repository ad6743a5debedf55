//! HTTP: the proxy that records requests, and the client that sends them again.

mod application;
mod proxy;
mod request;

pub(crate) use application::{Application, Flight, Response};
pub(crate) use proxy::{Proxy, ProxyEvent};
pub(crate) use request::{MAX_BODY_BYTES, Request, route_of};
