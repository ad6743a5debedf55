//! TLS for every port, with client certificates if asked for, and for the connections to other instances.

use causet_platform::net::tls::{Trust, chain, provider, trusting};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use tokio_rustls::rustls::pki_types::pem::PemObject;
use tokio_rustls::rustls::pki_types::{CertificateDer, PrivateKeyDer};
use tokio_rustls::rustls::server::WebPkiClientVerifier;
use tokio_rustls::rustls::{RootCertStore, ServerConfig};
use tokio_rustls::{TlsAcceptor, TlsConnector};

/// Files in PEM format.
#[derive(Clone, Debug)]
pub struct TlsOptions {
    /// The certificate of the collector, followed by its issuers.
    pub certificate: PathBuf,
    /// The private key of the certificate.
    pub key: PathBuf,
    /// Issuers of client certificates; with it, every client must have one.
    pub clients: Option<PathBuf>,
}

/// Reads the files.
pub(crate) fn acceptor(options: &TlsOptions) -> Result<TlsAcceptor, String> {
    let certificates = certificates(&options.certificate)?;
    let key = PrivateKeyDer::from_pem_file(&options.key).map_err(|error| wrong(&options.key, &error))?;
    let builder = ServerConfig::builder_with_provider(provider()).with_safe_default_protocol_versions();
    let builder = builder.expect("ring supports the default versions of TLS");
    let builder = match &options.clients {
        None => builder.with_no_client_auth(),
        Some(path) => {
            let verifier = WebPkiClientVerifier::builder_with_provider(issuers(path)?, provider()).build();
            builder.with_client_cert_verifier(verifier.map_err(|error| wrong(path, &error))?)
        }
    };
    let config = builder.with_single_cert(certificates, key);
    let mut config = config.map_err(|error| wrong(&options.certificate, &error))?;
    config.alpn_protocols = vec![b"h2".to_vec(), b"http/1.1".to_vec()];
    Ok(TlsAcceptor::from(Arc::new(config)))
}

/// How other instances are reached. They must have a certificate for their name from one of `peer_issuers`. Without those,
/// the issuers in this instance's certificate file count, and so does its very certificate. `identity`, or else that
/// certificate, is shown to an instance that asks for one.
pub(crate) fn connector(
    options: &TlsOptions,
    peer_issuers: Option<&Path>,
    identity: Option<&(PathBuf, PathBuf)>,
) -> Result<TlsConnector, String> {
    let path = peer_issuers.unwrap_or(&options.certificate);
    // `trusting` would skip an unusable one.
    issuers(path)?;
    let trust = if peer_issuers.is_some() { Trust::Web } else { Trust::WebOrOwn };
    let builder = trusting(Some(certificates(path)?), trust).ok_or_else(|| wrong(path, &"no usable certificate"))?;
    let (certificate, key) = identity.map_or((&options.certificate, &options.key), |(first, second)| (first, second));
    let key = PrivateKeyDer::from_pem_file(key).map_err(|error| wrong(key, &error))?;
    let config = builder.with_client_auth_cert(certificates(certificate)?, key);
    let mut config = config.map_err(|error| wrong(certificate, &error))?;
    config.alpn_protocols = vec![b"h2".to_vec()];
    Ok(TlsConnector::from(Arc::new(config)))
}

fn issuers(path: &Path) -> Result<Arc<RootCertStore>, String> {
    let mut issuers = RootCertStore::empty();
    for certificate in certificates(path)? {
        issuers.add(certificate).map_err(|error| wrong(path, &error))?;
    }
    Ok(Arc::new(issuers))
}

/// The certificates in a file; at least one.
pub(crate) fn certificates(path: &Path) -> Result<Vec<CertificateDer<'static>>, String> {
    chain(&std::fs::read(path).map_err(|error| wrong(path, &error))?, &path.display().to_string())
}

fn wrong(path: &Path, error: &dyn std::fmt::Display) -> String {
    format!("{}: {error}", path.display())
}
