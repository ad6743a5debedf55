//! Outgoing connections: TCP, TLS and HTTP, for backends, other collectors, databases and the export of spans.
//!
//! `hosts`, `headers` and `otlp` are what the collector and the built-in servers decide alike.
//!
//! Nothing here repeats a request: a client that records a history must send each operation once.

pub mod headers;
pub mod hosts;
pub mod http;
pub mod otlp;
pub mod tls;

use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::{TcpStream, ToSocketAddrs};

/// A connection with or without TLS.
pub trait Duplex: AsyncRead + AsyncWrite + Unpin + Send {}

impl<T: AsyncRead + AsyncWrite + Unpin + Send> Duplex for T {}

pub async fn connect(address: impl ToSocketAddrs) -> std::io::Result<Box<dyn Duplex>> {
    let stream = TcpStream::connect(address).await?;
    stream.set_nodelay(true)?;
    Ok(Box::new(stream))
}
