//! TCP and TLS for the asynchronous clients, and the runtime in which a session drives its client.

use super::address::{Certificates, DatabaseUrl};
use super::session::Deadline;
use std::sync::{Arc, OnceLock};
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::TcpStream;
use tokio_rustls::TlsConnector;
use tokio_rustls::rustls::pki_types::pem::PemObject;
use tokio_rustls::rustls::pki_types::{CertificateDer, PrivateKeyDer, ServerName};
use tokio_rustls::rustls::{ClientConfig, RootCertStore};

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

pub(super) async fn connect(url: &DatabaseUrl) -> Result<TcpStream, String> {
    let stream = TcpStream::connect((&*url.host, url.port)).await.map_err(|error| error.to_string())?;
    stream.set_nodelay(true).map_err(|error| error.to_string())?;
    Ok(stream)
}

/// Starts TLS if the URL asks for it.
pub(super) async fn secure(stream: TcpStream, url: &DatabaseUrl) -> Result<Box<dyn Duplex>, String> {
    let Some(certificates) = &url.tls else { return Ok(Box::new(stream)) };
    let name = ServerName::try_from(url.host.clone()).map_err(|error| error.to_string())?;
    let stream = TlsConnector::from(Arc::new(configuration(certificates)?)).connect(name, stream).await;
    Ok(Box::new(stream.map_err(|error| format!("TLS: {error}"))?))
}

/// The issuers that the operating system trusts.
pub(super) fn system_roots() -> &'static [CertificateDer<'static>] {
    static ROOTS: OnceLock<Vec<CertificateDer<'static>>> = OnceLock::new();
    ROOTS.get_or_init(|| {
        let mut certificates = rustls_native_certs::load_native_certs().certs;
        certificates.retain(|certificate| RootCertStore::empty().add(certificate.clone()).is_ok());
        certificates
    })
}

fn chain(pem: &[u8], parameter: &str) -> Result<Vec<CertificateDer<'static>>, String> {
    let certificates: Option<Vec<_>> = CertificateDer::pem_slice_iter(pem).map(Result::ok).collect();
    certificates
        .filter(|all| !all.is_empty())
        .ok_or_else(|| format!("{parameter}: expected certificates in PEM format"))
}

/// Also tells whether the files of a URL are usable.
pub(super) fn configuration(certificates: &Certificates) -> Result<ClientConfig, String> {
    let mut roots = RootCertStore::empty();
    roots.add_parsable_certificates(match &certificates.roots {
        Some(pem) => chain(pem, "sslrootcert")?,
        None => system_roots().to_vec(),
    });
    let builder = ClientConfig::builder().with_root_certificates(roots);
    let Some((certificate, key)) = &certificates.identity else { return Ok(builder.with_no_client_auth()) };
    let key = PrivateKeyDer::from_pem_slice(key).map_err(|_| "sslkey: expected a private key in PEM format")?;
    builder.with_client_auth_cert(chain(certificate, "sslcert")?, key).map_err(|error| format!("sslkey: {error}"))
}
