//! Whom a span calls.

use super::Family;
use crate::store::{Any, SpanKind, SpanStore, StoredSpan, Sym};

/// Attributes that name the other side of a call, from the most specific to the least.
const PEERS: [&str; 7] = [
    "service.peer.name",
    "peer.service",
    "server.address",
    "net.peer.name",
    "db.system.name",
    "db.system",
    "messaging.system",
];
/// On one machine, or behind a sidecar, all servers have these addresses.
const LOOPBACK: [&str; 3] = ["localhost", "127.0.0.1", "::1"];

/// The attributes that name the other side of a call, as symbols of a store.
pub struct Peers(Vec<Sym>);

impl Peers {
    /// The attributes that occur in a store.
    pub fn new(store: &SpanStore) -> Self {
        Self(PEERS.iter().filter_map(|name| store.key(name)).collect())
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
        let is_telling = |name: &Sym| !LOOPBACK.contains(&store.text(*name));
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
