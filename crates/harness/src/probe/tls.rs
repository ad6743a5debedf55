//! Which servers a client trusts, and how it identifies itself.

use super::address::{Certificates, Trust};
use std::sync::{Arc, OnceLock};
use tokio_rustls::rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use tokio_rustls::rustls::client::{WebPkiServerVerifier, verify_server_name};
use tokio_rustls::rustls::pki_types::pem::PemObject;
use tokio_rustls::rustls::pki_types::{CertificateDer, PrivateKeyDer, ServerName, UnixTime};
use tokio_rustls::rustls::server::ParsedCertificate;
use tokio_rustls::rustls::{
    CertificateError, ClientConfig, DigitallySignedStruct, Error, RootCertStore, SignatureScheme,
};

/// The object identifier of a common name in DER.
const COMMON_NAME: [u8; 5] = [6, 3, 0x55, 4, 3];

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
    let builder = ClientConfig::builder();
    let verifier: Arc<dyn ServerCertVerifier> = match certificates.trust {
        Trust::Anyone => {
            Arc::new(Unverified(builder.crypto_provider().signature_verification_algorithms.supported_schemes()))
        }
        _ => Arc::new(Verifier::new(certificates)?),
    };
    let builder = builder.dangerous().with_custom_certificate_verifier(verifier);
    let Some((certificate, key)) = &certificates.identity else { return Ok(builder.with_no_client_auth()) };
    let key = PrivateKeyDer::from_pem_slice(key).map_err(|_| "sslkey: expected a private key in PEM format")?;
    builder.with_client_auth_cert(chain(certificate, "sslcert")?, key).map_err(|error| format!("sslkey: {error}"))
}

/// Verifies as the web does, but also trusts a server whose own certificate is in `sslrootcert`. `openssl req -x509`
/// makes one that is marked as an issuer and has only a common name, and the web's rules refuse both.
#[derive(Debug)]
struct Verifier {
    by_issuer: Arc<WebPkiServerVerifier>,
    pinned: Vec<CertificateDer<'static>>,
    trust: Trust,
}

impl Verifier {
    fn new(certificates: &Certificates) -> Result<Self, String> {
        let named = certificates.roots.as_ref().map(|pem| chain(pem, "sslrootcert")).transpose()?;
        let mut roots = RootCertStore::empty();
        roots.add_parsable_certificates(named.clone().unwrap_or_else(|| system_roots().to_vec()));
        let by_issuer = WebPkiServerVerifier::builder(Arc::new(roots)).build();
        Ok(Self {
            by_issuer: by_issuer.map_err(|_| "no issuer is trusted; name one with sslrootcert=FILE")?,
            pinned: named.unwrap_or_default(),
            trust: certificates.trust,
        })
    }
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
