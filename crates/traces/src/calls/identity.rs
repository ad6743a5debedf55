//! What tells visits and calls apart: what they do, and whom they call. A peer is known by its host and port, and by the service
//! that answered.

use super::conventions::is_loopback;
use super::{Family, Peers};
use crate::semconv;
use crate::store::{SpanKind, SpanStore, StoredSpan, Sym};
use foldhash::HashMap;
use std::collections::BTreeSet;

/// Only spans with the same identity can be compared.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct Identity {
    pub service: Sym,
    pub name: Sym,
    /// The number of its label in [`Works`](super::Works).
    pub work: usize,
    pub peer: Peer,
}

/// Whom a span calls.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum Peer {
    /// The service that answered.
    Service(Sym),
    /// Otherwise the number of its address in [`Addresses`].
    Address(usize),
}

/// The addresses that the spans of a store call. The first is empty, for the spans that name none.
#[derive(Clone, Debug, Default)]
pub struct Addresses {
    hosts: Vec<Sym>,
    /// With their ports.
    texts: Vec<String>,
    by_class: Vec<u32>,
}

impl Family {
    /// The addresses in the store that this is about, computed once. O(spans).
    pub fn addresses(&self, store: &SpanStore) -> &Addresses {
        self.addresses.get_or_init(|| Addresses::new(store))
    }

    pub fn identity(&self, span: StoredSpan<'_>) -> Identity {
        let (store, service) = (span.store(), span.service());
        let peer = if matches!(span.kind(), SpanKind::Client | SpanKind::Producer) {
            let callee = self.reduced(store).children_of(span).map(StoredSpan::service).find(|of| *of != service);
            callee.map_or_else(|| Peer::Address(self.addresses(store).number(span)), Peer::Service)
        } else {
            Peer::Address(0)
        };
        Identity { service, name: span.name(), work: self.works(store).number(span), peer }
    }
}

impl Addresses {
    fn new(store: &SpanStore) -> Self {
        let (peers, mut numbers) = (Peers::new(store), HashMap::<(Sym, Option<i64>), u32>::default());
        let ports: Vec<Sym> = store.keys(semconv::SERVER_PORT);
        let (mut hosts, mut texts) = (vec![Sym::EMPTY], vec![String::new()]);
        let number = |span: StoredSpan<'_>| {
            let Some(host) = peers.named(store, span) else { return 0 };
            let port = ports.iter().find_map(|key| store.integer(span.attribute(*key)?));
            *numbers.entry((host, port)).or_insert_with(|| {
                hosts.push(host);
                texts.push(joined(store.text(host), port));
                texts.len() as u32 - 1
            })
        };
        let by_class = store.classes().decide(store, number).into_values();
        Self { hosts, texts, by_class }
    }

    /// The number of the address that a span calls.
    #[inline]
    pub fn number(&self, span: StoredSpan<'_>) -> usize {
        self.by_class[span.store().classes().of(span)] as usize
    }

    /// The host of an address, or whatever else the spans name.
    pub fn host(&self, number: usize) -> Sym {
        self.hosts[number]
    }

    /// By number, with their ports.
    pub fn texts(&self) -> &[String] {
        &self.texts
    }

    /// By number, for reports: with the port only if the host does not say enough, here or among the addresses `elsewhere`.
    pub fn names<'a>(&'a self, elsewhere: impl Iterator<Item = &'a str>) -> Vec<&'a str> {
        let all = || self.texts.iter().map(String::as_str);
        let with_ports: BTreeSet<(&str, &str)> = all().chain(elsewhere).filter_map(split).collect();
        let is_enough =
            |host: &&str| !is_loopback(host) && with_ports.range((*host, "")..=(*host, "~")).nth(1).is_none();
        all().map(|address| split(address).map(|(host, _)| host).filter(is_enough).unwrap_or(address)).collect()
    }

    /// The service or the host, and the address if there is one.
    pub fn describe(&self, peer: Peer) -> (Sym, &str) {
        match peer {
            Peer::Service(service) => (service, ""),
            Peer::Address(number) => (self.hosts[number], &self.texts[number]),
        }
    }
}

pub(super) fn joined(host: &str, port: Option<i64>) -> String {
    match port {
        Some(port) if host.parse::<std::net::Ipv6Addr>().is_ok() => format!("[{host}]:{port}"),
        Some(port) if split(host).is_none() => format!("{host}:{port}"),
        _ => host.to_owned(),
    }
}

/// The host and the port of an address that has one.
fn split(address: &str) -> Option<(&str, &str)> {
    let (host, port) = address.rsplit_once(':')?;
    (port.parse::<u16>().is_ok() && (host.ends_with(']') || !host.contains(':'))).then_some((host, port))
}
