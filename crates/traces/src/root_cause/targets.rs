//! Whom a call was meant for, if the callee recorded no span: it is down, or it is not traced.

use super::calls::Calls;
use super::parties::Party;
use super::setting::Setting;
use crate::calls::Operation;
use crate::store::{SpanKind, StoredSpan, Sym};
use foldhash::{HashMap, HashSet};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::net::Ipv4Addr;

/// An operation that reaches this many instances of one service, and no other service, balances its calls among them.
const MIN_BALANCED_INSTANCES: usize = 3;

/// What the calls that did reach a callee say about the others.
#[derive(Default)]
pub(super) struct Targets {
    /// By operation with the peer that it names, if any.
    by_operation: BTreeMap<Operation, Reached<Sym>>,
    /// By operation, with all peers together.
    by_name: HashMap<Operation, Reached<Sym>>,
    /// The instances of services with several, by their names.
    instances: HashMap<Sym, Option<Party<Sym>>>,
}

/// The first few different processes that some calls have reached.
#[derive(Clone, Default, Serialize, Deserialize)]
pub(super) struct Reached<T> {
    callees: Vec<Party<T>>,
    has_several_services: bool,
    /// Number of spans that did not fail, and of those that had a callee.
    successes: u64,
    answered: u64,
}

impl<T: PartialEq> Reached<T> {
    fn add_callee(&mut self, callee: Party<T>) {
        self.has_several_services |= self.callees.first().is_some_and(|first| first.service != callee.service);
        if self.callees.len() < MIN_BALANCED_INSTANCES && !self.callees.contains(&callee) {
            self.callees.push(callee);
        }
    }

    pub(super) fn merge(&mut self, other: Self) {
        self.has_several_services |= other.has_several_services;
        self.successes += other.successes;
        self.answered += other.answered;
        other.callees.into_iter().for_each(|callee| self.add_callee(callee));
    }
}

impl<T> Reached<T> {
    pub(super) fn map<U>(self, of: impl Fn(T) -> U) -> Reached<U> {
        let Self { callees, has_several_services, successes, answered } = self;
        let callees = callees.into_iter().map(|callee| callee.map(&of)).collect();
        Reached { callees, has_several_services, successes, answered }
    }
}

impl Reached<Sym> {
    /// The service that nearly all of the calls reach.
    fn service(&self) -> Option<Sym> {
        let is_clear = !self.has_several_services && 10 * self.answered >= 9 * self.successes;
        self.callees.first().filter(|_| is_clear).map(|callee| callee.service)
    }
}

/// What the calls of some operations have reached. `is_wanted` gets an operation without its peer.
pub(super) fn reached(calls: &Calls<'_>, is_wanted: impl Fn(Operation) -> bool) -> BTreeMap<Operation, Reached<Sym>> {
    let mut all: HashMap<Operation, Reached<Sym>> = HashMap::default();
    for span in calls.store.iter().filter(|span| may_call(*span) && is_wanted(Operation::of(*span))) {
        let reached = all.entry(calls.operation(span)).or_default();
        reached.successes += u64::from(!span.has_failed());
        if let Some(callee) = calls.callee(span) {
            reached.answered += 1;
            reached.add_callee(Party::process(callee.process()));
        }
    }
    all.into_iter().collect()
}

impl Targets {
    /// O(spans), if any failed.
    pub(super) fn new(calls: &Calls<'_>, known: Option<&Setting<Sym>>) -> Self {
        let is_unanswered = |span: &StoredSpan<'_>| may_call(*span) && calls.callee(*span).is_none();
        let failed = calls.store.failed_spans();
        let failed = failed.ones().map(|span| calls.store.span(span));
        let wanted: HashSet<Operation> = failed.filter(is_unanswered).map(Operation::of).collect();
        if wanted.is_empty() {
            return Self::default();
        }
        let by_operation =
            known.map_or_else(|| reached(calls, |of| wanted.contains(&of)), |known| known.reached.clone());
        let mut targets = Self { by_operation, ..Self::default() };
        for (operation, reached) in &targets.by_operation {
            targets.by_name.entry(Operation { peer: Sym::EMPTY, ..*operation }).or_default().merge(reached.clone());
        }
        let parties = calls.parties.processes.iter().map(|process| calls.parties.of_process(*process));
        for party in parties.filter(|party| party.instance != Sym::EMPTY) {
            targets.instances.entry(party.instance).and_modify(|only| *only = None).or_insert(Some(party));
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
            (Some((_, [only])), _) if operation.peer != Sym::EMPTY => calls.parties.of_process(*only),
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
