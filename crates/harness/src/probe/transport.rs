//! TCP and TLS for the asynchronous clients, and the runtime in which a session drives its client.

use super::address::DatabaseUrl;
use super::session::Deadline;
use super::tls::configuration;
use std::sync::Arc;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::TcpStream;
use tokio_rustls::TlsConnector;
use tokio_rustls::rustls::pki_types::ServerName;

/// A connection with or without TLS.
pub(super) trait Duplex: AsyncRead + AsyncWrite + Unpin + Send {}

impl<T: AsyncRead + AsyncWrite + Unpin + Send> Duplex for T {}

/// The runtime of one connection. It only runs while its session waits, and dropping it closes the connection, so no
/// client library can send anything later.
pub(super) struct Driver(Option<tokio::runtime::Runtime>);

impl Driver {
    pub(super) fn new() -> Result<Self, String> {
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
        runtime.map(|runtime| Self(Some(runtime))).map_err(|error| error.to_string())
    }

    /// `None` if the deadline has passed first.
    pub(super) fn run<T>(&self, deadline: Deadline, work: impl Future<Output = T>) -> Option<T> {
        self.0.as_ref()?.block_on(async { tokio::time::timeout(deadline.left(), work).await.ok() })
    }
}

impl Drop for Driver {
    fn drop(&mut self) {
        // A lookup of a name may hang.
        if let Some(runtime) = self.0.take() {
            runtime.shutdown_background();
        }
    }
}

pub(super) async fn connect(url: &DatabaseUrl) -> Result<Box<dyn Duplex>, String> {
    let stream = match (url.socket(), url.address) {
        #[cfg(unix)]
        (Some(path), _) => {
            return Ok(Box::new(tokio::net::UnixStream::connect(path).await.map_err(|error| error.to_string())?));
        }
        #[cfg(not(unix))]
        (Some(_), _) => return Err("Unix-domain sockets are not supported on this system".to_owned()),
        (None, Some(address)) => TcpStream::connect((address, url.port)).await,
        (None, None) => TcpStream::connect((&*url.host, url.port)).await,
    };
    let stream = stream.map_err(|error| error.to_string())?;
    stream.set_nodelay(true).map_err(|error| error.to_string())?;
    Ok(Box::new(stream))
}

/// Starts TLS if the URL asks for it.
pub(super) async fn secure(stream: Box<dyn Duplex>, url: &DatabaseUrl) -> Result<Box<dyn Duplex>, String> {
    let Some(certificates) = &url.tls else { return Ok(stream) };
    let name = ServerName::try_from(url.host.clone()).map_err(|error| error.to_string())?;
    let stream = TlsConnector::from(Arc::new(configuration(certificates)?)).connect(name, stream).await;
    Ok(Box::new(stream.map_err(|error| format!("TLS: {error}"))?))
}
