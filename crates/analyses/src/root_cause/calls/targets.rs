//! Whom a call was meant for, if the callee recorded no span: it is down, or it is not traced.

use super::Calls;
use super::parties::Party;
use causet_traces::calls::Operation;
use causet_traces::store::{SpanKind, StoredSpan, Sym};
use foldhash::HashMap;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// An operation that reaches this many instances of one service, and no other service, balances its calls among them.
const MIN_BALANCED_INSTANCES: usize = 3;

/// What the calls that did reach a callee say about the others.
#[derive(Default)]
pub(crate) struct Targets {
    /// By operation with the peer that it names, if any.
    pub by_operation: BTreeMap<Operation, Reached<Sym>>,
    /// By operation, with all peers together.
    by_name: HashMap<Operation, Reached<Sym>>,
    /// By address, with all callers together.
    by_address: HashMap<Sym, Reached<Sym>>,
    /// The instances of services with several, by their names.
    instances: HashMap<Sym, Option<Party<Sym>>>,
}

/// The first few different processes that some calls have reached.
#[derive(Clone, Default, Serialize, Deserialize)]
pub(crate) struct Reached<T> {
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

    pub(crate) fn merge(&mut self, other: Self) {
        self.has_several_services |= other.has_several_services;
        self.successes += other.successes;
        self.answered += other.answered;
        other.callees.into_iter().for_each(|callee| self.add_callee(callee));
    }
}

impl<T> Reached<T> {
    pub(crate) fn map<U>(self, of: impl Fn(T) -> U) -> Reached<U> {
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

/// What the calls of each operation have reached.
fn reached(calls: &Calls<'_>) -> BTreeMap<Operation, Reached<Sym>> {
    let operation = |span: StoredSpan<'_>| {
        (may_call(span) && !calls.family.is_inner(span))
            .then(|| Operation { name: calls.names.exact(span), ..calls.operation(span) })
    };
    let all = calls.classes.collect(calls.store, operation, |reached: &mut Reached<Sym>, span| {
        let callee = calls.callee(span).filter(|_| calls.family.kind(span) != SpanKind::Producer);
        reached.successes += u64::from(!span.has_failed() && (callee.is_some() || !calls.watermark.precedes(span)));
        if let Some(callee) = callee {
            reached.answered += 1;
            reached.add_callee(Party::process(callee.process()));
        }
    });
    all.into_iter().collect()
}

impl Targets {
    /// O(spans).
    pub(crate) fn new(calls: &Calls<'_>, known: Option<&BTreeMap<Operation, Reached<Sym>>>) -> Self {
        let by_operation = known.map_or_else(|| reached(calls), Clone::clone);
        let mut targets = Self { by_operation, ..Self::default() };
        for (operation, reached) in &targets.by_operation {
            targets.by_name.entry(Operation { peer: Sym::EMPTY, ..*operation }).or_default().merge(reached.clone());
            targets.by_address.entry(operation.peer).or_default().merge(reached.clone());
        }
        let parties = calls.parties.processes.iter().map(|process| calls.parties.of_process(*process));
        for party in parties.filter(|party| party.instance != Sym::EMPTY) {
            targets.instances.entry(party.instance).and_modify(|only| *only = None).or_insert(Some(party));
        }
        targets
    }

    /// Whether all answers to an operation came from one address. Then another address is another service, and none of its instances.
    fn has_one_address(&self, operation: Operation) -> bool {
        let following = self.by_operation.range(Operation { peer: Sym::EMPTY, ..operation }..);
        let namesakes =
            following.take_while(|(other, _)| (other.service, other.name) == (operation.service, operation.name));
        let mut answering = namesakes.filter(|(_, reached)| reached.answered > 0);
        answering.next().is_some_and(|(only, _)| only.peer != Sym::EMPTY) && answering.next().is_none()
    }

    /// Whether a service that records spans has answered at an address.
    pub(crate) fn is_traced(&self, address: Sym) -> bool {
        address != Sym::EMPTY && self.by_address.get(&address).and_then(Reached::service).is_some()
    }

    /// Who does the work of a span without a callee; the service is empty if that is unknown.
    pub(crate) fn worker(&self, calls: &Calls<'_>, span: StoredSpan<'_>, operation: Operation) -> Party<Sym> {
        let peer = calls.names.peer(span).name;
        let otherwise = match span.kind() {
            SpanKind::Client | SpanKind::Producer => Party { service: peer, instance: Sym::EMPTY },
            _ => calls.party(span),
        };
        if !span.has_failed() || !may_call(span) {
            return otherwise;
        }
        let operation = Operation { name: calls.names.exact(span), ..operation };
        let at_address = self.by_address.get(&operation.peer).filter(|_| operation.peer != Sym::EMPTY);
        let mut known = self.by_operation.get(&operation).into_iter().chain(at_address);
        let known = known.find_map(|of| Some((of.service()?, &*of.callees)));
        let balanced = self
            .by_name
            .get(&Operation { peer: Sym::EMPTY, ..operation })
            .filter(|of| of.callees.len() >= MIN_BALANCED_INSTANCES && !self.has_one_address(operation));
        match (known, balanced.and_then(Reached::service)) {
            (Some((_, [only])), _) if operation.peer != Sym::EMPTY => calls.parties.of_process(*only),
            (Some((service, _)), _) => Party { service, instance: Sym::EMPTY },
            _ if let Some(Some(named)) = self.instances.get(&peer) => *named,
            (None, Some(service)) => Party { service, instance: peer },
            (None, None) => otherwise,
        }
    }
}

fn may_call(span: StoredSpan<'_>) -> bool {
    !matches!(span.kind(), SpanKind::Server | SpanKind::Consumer)
}
