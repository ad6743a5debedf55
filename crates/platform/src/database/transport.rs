//! TCP and TLS for the asynchronous clients, and the runtime in which a session drives its client.

use super::address::{Certificates, DatabaseUrl};
use super::deadline::Deadline;
use crate::net::{self, Duplex, tls};
use std::sync::Arc;
use tokio_rustls::rustls::ClientConfig;
use tokio_rustls::rustls::pki_types::PrivateKeyDer;
use tokio_rustls::rustls::pki_types::pem::PemObject;

/// The runtime of one connection. It only runs while its session waits, and dropping it closes the connection, so no
/// client library can send anything later.
pub struct Driver(Option<tokio::runtime::Runtime>);

impl Driver {
    pub fn new() -> Result<Self, String> {
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
        runtime.map(|runtime| Self(Some(runtime))).map_err(|error| error.to_string())
    }

    /// `None` if the deadline has passed first.
    pub fn run<T>(&self, deadline: Deadline, work: impl Future<Output = T>) -> Option<T> {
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

pub async fn connect(url: &DatabaseUrl) -> Result<Box<dyn Duplex>, String> {
    let stream = match (url.socket(), url.address) {
        #[cfg(unix)]
        (Some(path), _) => {
            return Ok(Box::new(tokio::net::UnixStream::connect(path).await.map_err(|error| error.to_string())?));
        }
        #[cfg(not(unix))]
        (Some(_), _) => return Err("Unix-domain sockets are not supported on this system".to_owned()),
        (None, Some(address)) => net::connect((address, url.port)).await,
        (None, None) => net::connect((&*url.host, url.port)).await,
    };
    stream.map_err(|error| error.to_string())
}

/// Starts TLS if the URL asks for it.
pub async fn secure(stream: Box<dyn Duplex>, url: &DatabaseUrl) -> Result<Box<dyn Duplex>, String> {
    let Some(certificates) = &url.tls else { return Ok(stream) };
    let connector = Arc::new(configuration(certificates)?).into();
    tls::secure(stream, url.host.clone(), &connector).await.map_err(|error| format!("TLS: {error}"))
}

/// Also tells whether the files of a URL are usable.
pub fn configuration(certificates: &Certificates) -> Result<ClientConfig, String> {
    let roots = certificates.roots.as_ref().filter(|_| certificates.trust != tls::Trust::Anyone);
    let roots = roots.map(|pem| tls::chain(pem, "sslrootcert")).transpose()?;
    let builder =
        tls::trusting(roots, certificates.trust).ok_or("no issuer is trusted; name one with sslrootcert=FILE")?;
    let Some((certificate, key)) = &certificates.identity else { return Ok(builder.with_no_client_auth()) };
    let key = PrivateKeyDer::from_pem_slice(key).map_err(|_| "sslkey: expected a private key in PEM format")?;
    builder.with_client_auth_cert(tls::chain(certificate, "sslcert")?, key).map_err(|error| format!("sslkey: {error}"))
}
