//! Where a call went, as its client says: the address, and the service that has this address among others.

use super::Family;
use super::conventions::is_loopback;
use super::identity::joined;
use crate::semconv;
use crate::store::{Any, SpanKind, StoredSpan, Sym};

/// The attributes that name the service behind an address, from the most specific to the least.
const SERVICES: [&[&str]; 4] = [semconv::PEER_SERVICE, semconv::DB_SYSTEM, semconv::MESSAGING_SYSTEM, &["rpc.service"]];

/// The server that a client or producer span names.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Endpoint {
    /// With its port. A name stands for the host of a loopback address, as in all reports.
    pub address: String,
    /// `None` if nothing relates the address to others.
    pub service: Option<Sym>,
}

impl Family {
    /// `None` for a span that names no server. The spans of a class have the same.
    pub fn endpoint(&self, span: StoredSpan<'_>) -> Option<Endpoint> {
        if !matches!(span.kind(), SpanKind::Client | SpanKind::Producer) {
            return None;
        }
        let store = span.store();
        let value = |keys: &[&str]| keys.iter().find_map(|key| span.attribute(store.key(key)?));
        let text = |keys: &[&str]| match value(keys) {
            Some(Any::Str(text)) if text != Sym::EMPTY => Some(text),
            _ => None,
        };

        let service = SERVICES.into_iter().find_map(text);
        let addresses = self.addresses(store);
        // The address of a span with `peer.service` is that name, which all its servers share.
        let address = match text(semconv::SERVER_ADDRESS).filter(|host| !is_loopback(store.text(*host))) {
            Some(host) => joined(store.text(host), value(semconv::SERVER_PORT).and_then(|port| store.integer(port))),
            None if addresses.number(span) > 0 => addresses.texts()[addresses.number(span)].clone(),
            None => store.text(service?).to_owned(),
        };
        Some(Endpoint { address, service })
    }
}
