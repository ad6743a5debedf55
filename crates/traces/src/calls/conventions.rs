//! Whom a span calls.

use super::Family;
use crate::semconv;
use crate::store::{Any, SpanKind, SpanStore, StoredSpan, Sym};
use std::net::Ipv4Addr;

/// Attributes that name the other side of a call, from the most specific to the least.
pub(super) const PEERS: [&[&str]; 4] =
    [semconv::PEER_SERVICE, semconv::SERVER_ADDRESS, semconv::DB_SYSTEM, semconv::MESSAGING_SYSTEM];
/// On one machine, or behind a sidecar, all servers have these addresses.
const LOOPBACK: [&str; 3] = ["localhost", "127.0.0.1", "::1"];

pub(super) fn is_loopback(host: &str) -> bool {
    LOOPBACK.contains(&host.trim_matches(['[', ']']))
}

/// The attributes that name the other side of a call, as symbols of a store.
pub struct Peers(Vec<Sym>);

impl Peers {
    /// The attributes that occur in a store.
    pub fn new(store: &SpanStore) -> Self {
        Self(store.keys(&PEERS.concat()))
    }

    /// The other side that a calling span names.
    pub fn named(&self, store: &SpanStore, span: StoredSpan<'_>) -> Option<Sym> {
        if !matches!(span.kind(), SpanKind::Client | SpanKind::Producer) {
            return None;
        }
        let mut names = self.0.iter().filter_map(|key| match span.attribute(*key) {
            Some(Any::Str(peer)) if peer != Sym::EMPTY => Some(peer),
            _ => None,
        });
        let Some(first) = names.next() else { return store.url_server(span) };
        let is_telling = |name: &Sym| !is_loopback(store.text(*name));
        std::iter::once(first).chain(names).find(is_telling).or(Some(first))
    }

    /// The service that a calling span called, or else the other side that it names.
    pub fn called(&self, store: &SpanStore, family: &Family, span: StoredSpan<'_>) -> Option<Sym> {
        if !matches!(span.kind(), SpanKind::Client | SpanKind::Producer) {
            return None;
        }
        let services = family.children(span.index()).iter().map(|&child| store.span(child as usize).service());
        services.into_iter().find(|service| *service != span.service()).or_else(|| self.named(store, span))
    }
}

/// The last IPv4 address with a port in an error message. Socket libraries name the local end first, if at all.
pub fn remote_address(message: &str) -> Option<Ipv4Addr> {
    let words = message.split(|letter: char| !letter.is_ascii_digit() && !".:".contains(letter));
    let address = |word: &str| {
        let (address, port) = word.trim_matches(['.', ':']).split_once(':')?;
        port.parse::<u16>().ok().and(address.parse::<Ipv4Addr>().ok())
    };
    words.rev().find_map(address).filter(|address| !address.is_loopback())
}

#[cfg(test)]
mod tests {
    #[test]
    fn the_remote_end_is_found_in_error_messages() {
        let found = |message: &str| super::remote_address(message).map(|address| address.to_string());
        assert_eq!(found("dial tcp 10.0.0.7:5432: connect: connection refused").as_deref(), Some("10.0.0.7"));
        assert_eq!(found("read tcp 10.0.0.1:50112->10.0.0.7:80: i/o timeout").as_deref(), Some("10.0.0.7"));
        assert_eq!(["version 1.2.3.4", "ECONNREFUSED 127.0.0.1:80", "at 12:30"].map(found), [None, None, None]);
    }
}
