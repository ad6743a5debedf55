//! Whether two URLs lead to the same server.

use causet_platform::database::DatabaseUrl;
use std::net::{SocketAddr, ToSocketAddrs};

/// What tells a server from others.
pub(super) struct ServerIdentity {
    url: DatabaseUrl,
    /// What the server calls itself; `None` if it is unreachable, or does not say.
    name: Option<String>,
    addresses: Vec<SocketAddr>,
}

impl ServerIdentity {
    pub(super) fn new(url: &DatabaseUrl, name: Option<String>) -> Self {
        let addresses = match url.address {
            Some(address) => vec![SocketAddr::new(address, url.port)],
            None if url.socket().is_some() => Vec::new(),
            None => (&*url.host, url.port).to_socket_addrs().map_or_else(|_| Vec::new(), Iterator::collect),
        };
        Self { url: url.clone(), name, addresses }
    }

    pub(super) fn is_same(&self, other: &Self) -> bool {
        let (one, two) = (&self.url, &other.url);
        let is_spelled_alike =
            one.host.eq_ignore_ascii_case(&two.host) && (one.port, one.address) == (two.port, two.address);
        match (&self.name, &other.name) {
            // A pooler may choose the server by the database or the user.
            _ if is_spelled_alike && (&one.database, &one.user) == (&two.database, &two.user) => true,
            (Some(name), Some(other)) => name == other,
            // With TLS, a proxy may choose the server by its name.
            _ if one.tls.is_some() && two.tls.is_some() => is_spelled_alike,
            _ => is_spelled_alike || self.addresses.iter().any(|address| other.addresses.contains(address)),
        }
    }
}
