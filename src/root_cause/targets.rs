//! Whom a call was meant for, if the callee recorded no span: it is down, or it is not traced.

use super::calls::Calls;
use super::parties::Party;
use crate::calls::Operation;
use crate::store::{SpanKind, StoredSpan, Sym};
use foldhash::HashMap;
use std::net::Ipv4Addr;

/// An operation that reaches this many instances of one service, and no other service, balances its calls among them.
const MIN_BALANCED_INSTANCES: usize = 3;

/// What the calls that did reach a callee say about the others.
#[derive(Default)]
pub(super) struct Targets {
    /// By operation with the peer that it names, if any.
    by_operation: HashMap<Operation, Reached>,
    /// By operation, with all peers together.
    by_name: HashMap<Operation, Reached>,
    /// The instances of services with several, by their names.
    instances: HashMap<Sym, Option<Party<Sym>>>,
}

/// The first few different callees of some calls.
#[derive(Default)]
struct Reached {
    callees: Vec<Party<Sym>>,
    has_several_services: bool,
    /// Number of spans that did not fail, and of those that had a callee.
    successes: u64,
    answered: u64,
}

impl Reached {
    fn add(&mut self, span: StoredSpan<'_>, callee: Option<Party<Sym>>) {
        self.successes += u64::from(!span.has_failed());
        let Some(callee) = callee else { return };
        self.answered += 1;
        self.has_several_services |= self.callees.first().is_some_and(|first| first.service != callee.service);
        if self.callees.len() < MIN_BALANCED_INSTANCES && !self.callees.contains(&callee) {
            self.callees.push(callee);
        }
    }

    /// The service that nearly all of the calls reach.
    fn service(&self) -> Option<Sym> {
        let is_clear = !self.has_several_services && 10 * self.answered >= 9 * self.successes;
        self.callees.first().filter(|_| is_clear).map(|callee| callee.service)
    }
}

impl Targets {
    /// O(spans), if any failed.
    pub(super) fn new(calls: &Calls<'_>) -> Self {
        let mut targets = Self::default();
        let is_unanswered = |span: &StoredSpan<'_>| may_call(*span) && calls.callee(*span).is_none();
        for span in calls.store.failed_spans().ones().map(|span| calls.store.span(span)).filter(is_unanswered) {
            targets.by_operation.entry(calls.operation(span)).or_default();
            targets.by_name.entry(Operation::of(span)).or_default();
        }
        if targets.by_name.is_empty() {
            return targets;
        }
        for span in calls.store.iter() {
            let party = calls.party(span);
            if party.instance != Sym::EMPTY {
                let known = targets.instances.entry(party.instance).or_insert(Some(party));
                *known = known.filter(|known| *known == party);
            }
            let Some(of_name) = targets.by_name.get_mut(&Operation::of(span)).filter(|_| may_call(span)) else {
                continue;
            };
            let callee = calls.callee(span).map(|callee| calls.party(callee));
            of_name.add(span, callee);
            targets.by_operation.entry(calls.operation(span)).and_modify(|of| of.add(span, callee));
        }
        targets
    }

    /// Who does the work of a span without a callee; the service is empty if that is unknown.
    pub(super) fn worker(&self, calls: &Calls<'_>, span: StoredSpan<'_>, operation: Operation) -> Party<Sym> {
        let otherwise = match span.kind() {
            SpanKind::Client | SpanKind::Producer => Party { service: operation.peer, instance: Sym::EMPTY },
            _ => calls.party(span),
        };
        if !span.has_failed() || !may_call(span) {
            return otherwise;
        }
        let known = self.by_operation.get(&operation).and_then(|of| Some((of.service()?, &*of.callees)));
        let balanced = self.by_name.get(&Operation::of(span)).filter(|of| of.callees.len() >= MIN_BALANCED_INSTANCES);
        match (known, balanced.and_then(Reached::service)) {
            (Some((_, [only])), _) if operation.peer != Sym::EMPTY => *only,
            (Some((service, _)), _) => Party { service, instance: Sym::EMPTY },
            _ if let Some(Some(named)) = self.instances.get(&operation.peer) => *named,
            (None, Some(service)) => Party { service, instance: operation.peer },
            (None, None) => otherwise,
        }
    }
}

fn may_call(span: StoredSpan<'_>) -> bool {
    !matches!(span.kind(), SpanKind::Server | SpanKind::Consumer)
}

/// The last IPv4 address with a port in an error message. Socket libraries name the local end first, if at all.
pub(super) fn remote_address(message: &str) -> Option<Ipv4Addr> {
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
