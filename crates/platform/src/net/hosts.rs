//! The names under which a server may be addressed, as a defense against DNS rebinding.
//!
//! A web site can make its own name lead to the server's address; a browser then lets it read and send as if it were the
//! same origin. Such a request still names that site in `Host` (HTTP/1) or `:authority` (HTTP/2).

use hyper::Request;
use hyper::header::{HOST, ORIGIN};
use std::fmt;
use std::net::IpAddr;
use tokio_rustls::rustls::client::verify_server_name;
use tokio_rustls::rustls::pki_types::{CertificateDer, ServerName};
use tokio_rustls::rustls::server::ParsedCertificate;

/// Endings that public DNS does not have, as in `causet.monitoring.svc.cluster.local`.
const PRIVATE: [&str; 7] = [".local", ".internal", ".svc", ".lan", ".localhost", ".localdomain", ".home.arpa"];

/// IP addresses, `localhost`, the names of the certificate, and those that the operator allows.
pub struct Hosts {
    allowed: Vec<String>,
    certificate: Option<CertificateDer<'static>>,
}

/// The name by which a request addresses the server, if it is not allowed.
#[derive(Debug)]
pub struct UnknownHost(String);

impl fmt::Display for UnknownHost {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "the host {:?} is not allowed; use an IP address or localhost", self.0)
    }
}

/// The name in `host:port`, as it is compared.
pub fn name(authority: &str) -> String {
    let host = match authority.rsplit_once(':') {
        _ if authority.parse::<IpAddr>().is_ok() => authority,
        Some((host, port)) if port.bytes().all(|byte| byte.is_ascii_digit()) => host,
        _ => authority,
    };
    let host = host.strip_prefix('[').and_then(|host| host.strip_suffix(']')).unwrap_or(host);
    host.strip_suffix('.').unwrap_or(host).to_ascii_lowercase()
}

impl Hosts {
    /// `allowed` has names, `*.example.com` for all names below one, or `*` for every name.
    pub fn new<'a>(
        allowed: impl Iterator<Item = &'a String>,
        certificate: Option<CertificateDer<'static>>,
    ) -> Result<Self, String> {
        let parse = |host: &String| {
            let name = name(host);
            let plain = name.strip_prefix("*.").unwrap_or(&name);
            match name == "*" || !plain.is_empty() && !plain.contains(['*', '/', ',', ' ']) {
                true => Ok(name),
                false => Err(format!("{host:?} is not a host; expected a name such as traces.example or *.example")),
            }
        };
        Ok(Self { allowed: allowed.map(parse).collect::<Result<_, _>>()?, certificate })
    }

    /// Checks a request that a browser may send without `Origin`, such as one for a page.
    pub fn check<B>(&self, request: &Request<B>) -> Result<(), UnknownHost> {
        self.check_with(request, |_| false)
    }

    /// Checks an export request. Browsers send `Origin` with each; other senders may also use the names of a private
    /// network, such as that of a container.
    pub fn check_sender<B>(&self, request: &Request<B>) -> Result<(), UnknownHost> {
        let is_browser = request.headers().contains_key(ORIGIN);
        self.check_with(request, |name| {
            !is_browser && (!name.contains('.') || PRIVATE.iter().any(|end| name.ends_with(end)))
        })
    }

    fn check_with<B>(&self, request: &Request<B>, is_exempt: impl Fn(&str) -> bool) -> Result<(), UnknownHost> {
        let authority = request.uri().authority().map(|authority| authority.as_str().as_bytes());
        let headers = request.headers().get_all(HOST).iter().map(|host| host.as_bytes());
        let mut names = authority.into_iter().chain(headers).map(|host| name(&String::from_utf8_lossy(host)));
        match names.find(|name| !is_exempt(name) && !self.allows(name)) {
            None => Ok(()),
            Some(name) => Err(UnknownHost(name)),
        }
    }

    fn allows(&self, name: &str) -> bool {
        let matches = |allowed: &String| allowed.strip_prefix('*').map_or(allowed == name, |end| name.ends_with(end));
        let is_certified = |certificate| {
            let both = ParsedCertificate::try_from(certificate).ok().zip(ServerName::try_from(name).ok());
            both.is_some_and(|(certificate, name)| verify_server_name(&certificate, &name).is_ok())
        };
        ["", "localhost"].contains(&name)
            || name.parse::<IpAddr>().is_ok()
            || self.allowed.iter().any(matches)
            || self.certificate.as_ref().is_some_and(is_certified)
    }
}
