//! Which servers a client trusts.

use super::Duplex;
use std::io;
use std::sync::{Arc, OnceLock};
use tokio_rustls::TlsConnector;
use tokio_rustls::rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use tokio_rustls::rustls::client::{WantsClientCert, WebPkiServerVerifier, verify_server_name};
use tokio_rustls::rustls::crypto::{CryptoProvider, ring};
use tokio_rustls::rustls::pki_types::pem::PemObject;
use tokio_rustls::rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use tokio_rustls::rustls::server::ParsedCertificate;
use tokio_rustls::rustls::{
    CertificateError, ClientConfig, ConfigBuilder, DigitallySignedStruct, Error, RootCertStore, SignatureScheme,
};

/// The object identifier of a common name in DER.
const COMMON_NAME: [u8; 5] = [6, 3, 0x55, 4, 3];

/// What the certificate of a server must prove.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Trust {
    /// Nothing: the connection is only encrypted.
    Anyone,
    Issuer,
    /// A certificate that is itself among the roots need not have the server's name.
    IssuerAndNameOrPinned,
    IssuerAndName,
    /// The same by the rules of the web alone, without exceptions for a certificate among the roots.
    Web,
    /// That, or it is the first of the roots: the handshake then proves that the server has our own private key.
    WebOrOwn,
}

/// The cryptography of all clients and servers.
#[expect(deprecated, reason = "aws-lc-rs has post-quantum key exchange, but is a second, large C library beside ring")]
pub fn provider() -> Arc<CryptoProvider> {
    Arc::new(ring::default_provider())
}

/// The issuers that the operating system trusts.
pub fn system_roots() -> &'static [CertificateDer<'static>] {
    static ROOTS: OnceLock<Vec<CertificateDer<'static>>> = OnceLock::new();
    ROOTS.get_or_init(|| {
        let mut certificates = rustls_native_certs::load_native_certs().certs;
        certificates.retain(|certificate| RootCertStore::empty().add(certificate.clone()).is_ok());
        certificates
    })
}

/// The certificates of a file; at least one. `name` begins the message.
pub fn chain(pem: &[u8], name: &str) -> Result<Vec<CertificateDer<'static>>, String> {
    let certificates: Option<Vec<_>> = CertificateDer::pem_slice_iter(pem).map(Result::ok).collect();
    certificates.filter(|all| !all.is_empty()).ok_or_else(|| format!("{name}: expected certificates in PEM format"))
}

/// A client that trusts these `roots`, or else those of the operating system; `None` if none is usable. It still needs an identity.
pub fn trusting(
    roots: Option<Vec<CertificateDer<'static>>>,
    trust: Trust,
) -> Option<ConfigBuilder<ClientConfig, WantsClientCert>> {
    let builder = ClientConfig::builder_with_provider(provider()).with_safe_default_protocol_versions().ok()?;
    let verifier: Arc<dyn ServerCertVerifier> = if trust == Trust::Anyone {
        Arc::new(Unverified(builder.crypto_provider().signature_verification_algorithms.supported_schemes()))
    } else {
        let mut issuers = RootCertStore::empty();
        issuers.add_parsable_certificates(roots.clone().unwrap_or_else(|| system_roots().to_vec()));
        let by_issuer = WebPkiServerVerifier::builder_with_provider(Arc::new(issuers), provider()).build().ok()?;
        Arc::new(Verifier { by_issuer, pinned: roots.unwrap_or_default(), trust })
    };
    Some(builder.dangerous().with_custom_certificate_verifier(verifier))
}

pub async fn secure(stream: Box<dyn Duplex>, host: String, tls: &TlsConnector) -> io::Result<Box<dyn Duplex>> {
    Ok(Box::new(tls.connect(ServerName::try_from(host).map_err(io::Error::other)?, stream).await?))
}

/// Verifies as the web does, but may also trust a server whose own certificate is among the roots. `openssl req -x509`
/// makes one that is marked as an issuer and has only a common name, and the web's rules refuse both.
#[derive(Debug)]
struct Verifier {
    by_issuer: Arc<WebPkiServerVerifier>,
    pinned: Vec<CertificateDer<'static>>,
    trust: Trust,
}

/// Whether a self-signed certificate, whose issuer is its subject, has this common name.
fn has_common_name(certificate: &[u8], name: &str) -> bool {
    memchr::memmem::find_iter(certificate, &COMMON_NAME).any(|at| match &certificate[at + COMMON_NAME.len()..] {
        [_, length, rest @ ..] => {
            rest.get(..usize::from(*length)).is_some_and(|found| found.eq_ignore_ascii_case(name.as_bytes()))
        }
        _ => false,
    })
}

impl ServerCertVerifier for Verifier {
    fn verify_server_cert(
        &self,
        certificate: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        name: &ServerName<'_>,
        ocsp_response: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, Error> {
        use CertificateError::{NotValidForName, NotValidForNameContext, Other};
        match self.by_issuer.verify_server_cert(certificate, intermediates, name, ocsp_response, now) {
            _ if self.trust == Trust::WebOrOwn && self.pinned.first().is_some_and(|own| own[..] == certificate[..]) => {
                Ok(ServerCertVerified::assertion())
            }
            verified if matches!(self.trust, Trust::Web | Trust::WebOrOwn) => verified,
            // The dates are verified before the mark of an issuer (`Other`) and the name.
            Err(Error::InvalidCertificate(Other(_) | NotValidForName | NotValidForNameContext { .. }))
                if self.pinned.iter().any(|pinned| pinned[..] == certificate[..]) =>
            {
                if self.trust == Trust::IssuerAndName && !has_common_name(certificate, &name.to_str()) {
                    verify_server_name(&ParsedCertificate::try_from(certificate)?, name)?;
                }
                Ok(ServerCertVerified::assertion())
            }
            // The name is verified last.
            Err(Error::InvalidCertificate(NotValidForName | NotValidForNameContext { .. }))
                if self.trust == Trust::Issuer =>
            {
                Ok(ServerCertVerified::assertion())
            }
            // For the user, the trouble with a certificate that has signed itself is that nobody trusts it.
            Err(Error::InvalidCertificate(Other(error))) if format!("{error:?}").contains("CaUsedAsEndEntity") => {
                Err(CertificateError::UnknownIssuer.into())
            }
            verified => verified,
        }
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        self.by_issuer.verify_tls12_signature(message, certificate, signature)
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        self.by_issuer.verify_tls13_signature(message, certificate, signature)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.by_issuer.supported_verify_schemes()
    }
}

/// Accepts any server, as libpq does below `sslmode=verify-ca`. A signature by an unverified key would prove nothing either.
#[derive(Debug)]
struct Unverified(Vec<SignatureScheme>);

impl ServerCertVerifier for Unverified {
    fn verify_server_cert(
        &self,
        _: &CertificateDer<'_>,
        _: &[CertificateDer<'_>],
        _: &ServerName<'_>,
        _: &[u8],
        _: UnixTime,
    ) -> Result<ServerCertVerified, Error> {
        Ok(ServerCertVerified::assertion())
    }

    fn verify_tls12_signature(
        &self,
        _: &[u8],
        _: &CertificateDer<'_>,
        _: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        Ok(HandshakeSignatureValid::assertion())
    }

    fn verify_tls13_signature(
        &self,
        _: &[u8],
        _: &CertificateDer<'_>,
        _: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        Ok(HandshakeSignatureValid::assertion())
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.0.clone()
    }
}
