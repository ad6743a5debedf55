//! The names of operations and peers, as symbols. They are compared across stores, so they depend only on the span itself.

use super::setting::Setting;
use crate::calls::{Family, Peers, Works, is_loopback};
use crate::store::{MoreStrings, SpanStore, StoredSpan, Sym};
use foldhash::HashMap;
use std::collections::BTreeSet;

/// The other side of a call, as the caller names it; empty if it does not.
#[derive(Clone, Copy, Default)]
pub(super) struct Peer {
    /// With the port.
    pub address: Sym,
    /// For reports: with the port only if the host does not say enough.
    pub name: Sym,
}

/// The names of a store.
pub(super) struct Names<'a> {
    strings: MoreStrings<'a>,
    works: &'a Works,
    /// By the number of a label.
    labels: Vec<Sym>,
    peers: Vec<Peer>,
    /// By span: its place in `peers`.
    peer_of: Vec<u32>,
}

impl<'a> Names<'a> {
    /// O(spans).
    pub(super) fn new(store: &'a SpanStore, family: &'a Family, known: Option<&Setting<Sym>>) -> Self {
        let (peers, works) = (Peers::new(store), family.works(store));
        let ports: Vec<Sym> = ["server.port", "net.peer.port"].iter().filter_map(|name| store.key(name)).collect();
        let (mut addresses, mut numbers) = (vec![String::new()], HashMap::<(Sym, Option<i64>), u32>::default());
        let peer = |span: StoredSpan<'_>| {
            let Some(named) = peers.named(store, span) else { return 0 };
            let port = ports.iter().find_map(|key| store.integer(span.attribute(*key)?));
            *numbers.entry((named, port)).or_insert_with(|| {
                addresses.push(address(store.text(named), port));
                addresses.len() as u32 - 1
            })
        };
        let peer_of = store.iter().map(peer).collect();
        let elsewhere = known.iter().flat_map(|known| known.reached.keys()).map(|call| store.text(call.peer));
        let with_ports: BTreeSet<(&str, &str)> =
            addresses.iter().map(String::as_str).chain(elsewhere).filter_map(split).collect();
        let name = |address| match split(address) {
            Some((host, _)) if !is_loopback(host) && with_ports.range((host, "")..=(host, "~")).nth(1).is_none() => {
                host
            }
            _ => address,
        };
        let of_peers = addresses.iter().flat_map(|address| [&**address, name(address)]);
        let texts: Vec<&str> = works.labels().iter().map(String::as_str).chain(of_peers).collect();
        let (strings, mut labels) = MoreStrings::new(store.strings(), &texts);
        let peers = labels.split_off(works.labels().len());
        let peers = peers.chunks_exact(2).map(|names| Peer { address: names[0], name: names[1] }).collect();
        Self { strings, works, labels, peers, peer_of }
    }

    /// The text of one of these symbols, or of one of the store.
    pub(super) fn text(&self, sym: Sym) -> &str {
        self.strings.get(sym)
    }

    /// What a span does.
    #[inline]
    pub(super) fn work(&self, span: StoredSpan<'_>) -> Sym {
        match self.works.number(span) {
            0 => span.name(),
            label => self.labels[label],
        }
    }

    #[inline]
    pub(super) fn peer(&self, span: StoredSpan<'_>) -> Peer {
        self.peers[self.peer_of[span.index()] as usize]
    }
}

fn address(named: &str, port: Option<i64>) -> String {
    match port {
        Some(port) if named.parse::<std::net::Ipv6Addr>().is_ok() => format!("[{named}]:{port}"),
        Some(port) if split(named).is_none() => format!("{named}:{port}"),
        _ => named.to_owned(),
    }
}

/// The host and the port of an address that has one.
fn split(address: &str) -> Option<(&str, &str)> {
    let (host, port) = address.rsplit_once(':')?;
    (port.parse::<u16>().is_ok() && (host.ends_with(']') || !host.contains(':'))).then_some((host, port))
}
