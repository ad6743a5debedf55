//! The names under which the collector may be addressed, as a defense against DNS rebinding.
//!
//! A web site can make its own name lead to the collector's address; a browser then lets it read and send as if it were the
//! same origin. Such a request still names that site in `Host` (HTTP/1) or `:authority` (HTTP/2).

use crate::refusal::{Failure, Refusal};
use hyper::Request;
use hyper::header::{HOST, ORIGIN};
use std::net::IpAddr;
use tokio_rustls::rustls::client::verify_server_name;
use tokio_rustls::rustls::pki_types::{CertificateDer, ServerName};
use tokio_rustls::rustls::server::ParsedCertificate;

/// Endings that public DNS does not have, as in `causet.monitoring.svc.cluster.local`.
const PRIVATE: [&str; 7] = [".local", ".internal", ".svc", ".lan", ".localhost", ".localdomain", ".home.arpa"];

/// IP addresses, `localhost`, the names of the certificate, and those that the operator allows.
pub(crate) struct Hosts {
    allowed: Vec<String>,
    certificate: Option<CertificateDer<'static>>,
}

/// The name in `host:port`, as it is compared.
pub(crate) fn name(authority: &str) -> String {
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
    pub(crate) fn new<'a>(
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

    /// Checks a request for the page.
    pub(crate) fn check<B>(&self, request: &Request<B>) -> Result<(), Failure> {
        self.check_with(request, |_| false)
    }

    /// Checks an export request. Browsers send `Origin` with each; other senders may also use the names of a private
    /// network, such as that of a container.
    pub(crate) fn check_sender<B>(&self, request: &Request<B>) -> Result<(), Failure> {
        let is_browser = request.headers().contains_key(ORIGIN);
        self.check_with(request, |name| {
            !is_browser && (!name.contains('.') || PRIVATE.iter().any(|end| name.ends_with(end)))
        })
    }

    fn check_with<B>(&self, request: &Request<B>, is_exempt: impl Fn(&str) -> bool) -> Result<(), Failure> {
        let authority = request.uri().authority().map(|authority| authority.as_str().as_bytes());
        let headers = request.headers().get_all(HOST).iter().map(|host| host.as_bytes());
        let mut names = authority.into_iter().chain(headers).map(|host| name(&String::from_utf8_lossy(host)));
        match names.find(|name| !is_exempt(name) && !self.allows(name)) {
            None => Ok(()),
            Some(name) => Err(Refusal::Host.because(format!(
                "the host {name:?} is not allowed; use an IP address or localhost, or add it with --allow-host"
            ))),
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_are_compared_whole_and_without_port() {
        let allowed = ["Traces.example:4319", "*.shop.example"].map(str::to_owned);
        let hosts = Hosts::new(allowed.iter(), None).unwrap();
        let allows = |host: &str| hosts.check(&Request::get("/").header(HOST, host).body(()).unwrap()).is_ok();
        for host in ["127.0.0.1:1", "[::1]:1", "[::1]", "LOCALHOST", "traces.example.:80", "eu.shop.example"] {
            assert!(allows(host), "{host}");
        }
        for host in ["localhost.other.example", "127.0.0.1.other.example", "xtraces.example", "myshop.example", "x"] {
            assert!(!allows(host), "{host}");
        }
        assert!(Hosts::new(["https://traces.example".to_owned()].iter(), None).is_err());
    }
}
