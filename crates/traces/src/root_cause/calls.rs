//! The calls between services, and the time that each service waits for others.
//!
//! A *visit* is a connected part of a trace within one service: from a span whose parent belongs to another service (or
//! is missing) down to the calls to other services.

use super::messages::Messages;
use super::parties::{Parties, Party};
use super::request::{Request, Requests};
use super::setting::Setting;
use super::targets::Targets;
use crate::calls::waiting::is_leaked;
use crate::calls::{Account, Amounts, Call, Failures, Family, Operation, Peers, Sampling, Shapes, linked_spans};
use crate::statistics::sorted;
use crate::store::{SpanKind, SpanStore, StoredSpan, Sym};
use std::cmp::Reverse;
use std::num::NonZeroU32;

/// The calls between the services of a store.
pub(super) struct Calls<'a> {
    pub store: &'a SpanStore,
    pub family: &'a Family,
    pub account: &'a Account,
    pub amounts: Amounts,
    peers: Peers,
    pub messages: Messages,
    pub parties: Parties,
    pub requests: Requests,
    pub sampling: Sampling,
    pub shapes: Shapes,
    targets: Targets,
    pub failures: Failures,
    /// By span: its first child that belongs to another service, if any.
    callee: Vec<Option<NonZeroU32>>,
    /// For each span, the number of its visit; 0 if the visit never waited for another service.
    visit: Vec<u32>,
    /// The intervals in which visits waited for other services: sorted by visit and time, without overlaps.
    waits: Vec<Wait>,
    /// The waits of visit `v`: `waits[wait_starts[v]..wait_starts[v + 1]]`.
    wait_starts: Vec<u32>,
}

#[derive(Clone, Copy)]
struct Wait {
    visit: u32,
    start: u64,
    end: u64,
    /// Total length of this and all earlier waits of the visit.
    total: u64,
}

/// A span with its calls to other services.
pub(super) struct Step<'a> {
    pub span: StoredSpan<'a>,
    pub request: Request,
    pub operation: Operation<Sym>,
    /// By start. Of several attempts, only the last one is a call.
    pub children: Vec<StoredSpan<'a>>,
    /// From the start of each other attempt to that of the next.
    pub refused: Vec<(u64, u64)>,
    /// The first child that belongs to another service.
    pub callee: Option<StoredSpan<'a>>,
}

impl Step<'_> {
    /// When its calls ran, by their clocks.
    pub(super) fn intervals(&self) -> impl Iterator<Item = (u64, u64)> {
        self.children.iter().map(|child| (child.start(), child.start() + child.duration()))
    }

    /// Whether the span handles a request, and calls other services without client spans.
    pub(super) fn calls_directly(&self) -> bool {
        self.span.kind() == SpanKind::Server && self.callee.is_some_and(|callee| callee.kind() == SpanKind::Server)
    }
}

impl<'a> Calls<'a> {
    /// O(n log n).
    pub(super) fn new(store: &'a SpanStore, family: &'a Family) -> Self {
        Self::within(store, family, None)
    }

    /// The same for a store that has only a part of the traces, if what all of them say is `known`.
    pub(super) fn within(store: &'a SpanStore, family: &'a Family, known: Option<&Setting<Sym>>) -> Self {
        let linked = linked_spans(store);
        let parties = Parties::new(store, family, &linked, known);
        let messages = Messages::new(store, family, &linked, &parties, known);
        let callee = callees(store, family, &parties);
        let mut visit = visits(store, family, &parties);
        let calling = store.iter().filter(|span| callee[span.index()].is_some());
        let waiting = calling.filter(|span| span.duration() > 0 && span.kind() != SpanKind::Server);
        let wait =
            |span: StoredSpan<'_>| Wait { visit: visit[span.index()], start: span.start(), end: span.end(), total: 0 };
        let mut waits: Vec<Wait> = waiting.map(wait).collect();
        waits.sort_unstable_by_key(|wait| (wait.visit, wait.start, wait.end));
        waits.dedup_by(|next, last| {
            let overlaps = last.visit == next.visit && next.start <= last.end;
            last.end = if overlaps { last.end.max(next.end) } else { last.end };
            overlaps
        });
        let (mut wait_starts, mut numbers, mut total) = (vec![0], vec![0; store.len()], 0);
        for (at, wait) in waits.iter_mut().enumerate() {
            let number = &mut numbers[wait.visit as usize];
            if *number == 0 {
                (*number, total) = (wait_starts.len() as u32, 0);
                wait_starts.push(at as u32);
            }
            total += wait.end - wait.start;
            wait.total = total;
        }
        wait_starts.push(waits.len() as u32);
        visit.iter_mut().for_each(|visit| *visit = numbers[*visit as usize]);
        let mut calls = Self {
            account: family.account(store),
            amounts: Amounts::new(store),
            failures: Failures::new(store),
            requests: Requests::new(store),
            sampling: Sampling::new(store),
            shapes: Shapes::new(store),
            targets: Targets::default(),
            peers: Peers::new(store),
            store,
            family,
            messages,
            parties,
            callee,
            visit,
            waits,
            wait_starts,
        };
        calls.targets = Targets::new(&calls, known);
        calls
    }

    /// Whether a sampler has left out requests, and stated their chances.
    pub(super) fn has_weights(&self) -> bool {
        self.sampling.max_weight() > 1.0
    }

    /// The request that begins with a span.
    pub(super) fn request(&self, head: StoredSpan<'_>) -> Request {
        self.requests.of(self.account, head)
    }

    /// Visits the spans of a trace, request after request.
    pub(super) fn visit(&self, trace: usize, mut visit: impl FnMut(Request, StoredSpan<'a>)) {
        self.requests.visit((self.store, self.family), trace, &mut visit);
    }

    /// A span with its calls.
    pub(super) fn step(&self, request: Request, span: StoredSpan<'a>) -> Step<'a> {
        // As a call, an echo would always be the last one, and hide an early end.
        let mut children: Vec<StoredSpan<'a>> = self
            .family
            .children_of(span)
            .filter(|child| !self.failures.is_echo(*child) && !is_leaked(span, *child))
            .collect();
        let mut refused = Vec::new();
        children.retain(|child| {
            let next = self.account.retried_at(*child);
            refused.extend(next.map(|next| (child.start(), next.max(child.start()))));
            next.is_none() && !self.account.is_pause(*child)
        });
        children.sort_by_key(|child| (child.start(), Reverse(child.end())));
        Step { span, request, operation: self.operation(span), callee: self.callee(span), children, refused }
    }

    /// The first child of a span that belongs to another service.
    pub(super) fn callee(&self, span: StoredSpan<'_>) -> Option<StoredSpan<'a>> {
        self.callee[span.index()].map(|callee| self.store.span(callee.get() as usize - 1))
    }

    /// Who runs a span.
    pub(super) fn party(&self, span: StoredSpan<'_>) -> Party<Sym> {
        self.parties.of(span)
    }

    /// Who does the work of a span, or fails to: whom it calls, or else its own party.
    pub(super) fn worker(&self, step: &Step<'_>) -> Party<Sym> {
        match (step.callee, step.span.kind()) {
            (None, _) => self.targets.worker(self, step.span, step.operation),
            (Some(callee), SpanKind::Client | SpanKind::Producer) => self.party(callee),
            (Some(callee), SpanKind::Internal | SpanKind::Unspecified) if !step.span.has_failed() => self.party(callee),
            (Some(_), _) => self.party(step.span),
        }
    }

    /// What a span does. The peer is the one that the span names: a call that fails often has no callee, and must still be
    /// compared with those that succeed.
    pub(super) fn operation(&self, span: StoredSpan<'_>) -> Operation<Sym> {
        Operation {
            service: span.service(),
            name: span.name(),
            peer: self.peers.named(self.store, span).unwrap_or(Sym::EMPTY),
        }
    }

    /// The self time of a span: no child was running, no attempt had been refused, and its visit did not wait for another service. Without the
    /// last condition, asynchronous wrappers, which end before the calls that they started, would look slow.
    pub(super) fn own_time(&self, step: &Step<'_>) -> u64 {
        let (start, end) = (step.span.start(), step.span.start() + step.span.duration());
        let visit = self.visit[step.span.index()] as usize;
        let waits = &self.waits[self.wait_starts[visit] as usize..self.wait_starts[visit + 1] as usize];
        let (mut busy, mut reached) = (waited(waits, start, end), start);
        let mut add = |(from, to): (u64, u64)| {
            let from = from.clamp(reached, end);
            reached = to.clamp(from, end);
            busy += reached - from - waited(waits, from, reached);
        };
        if step.refused.is_empty() {
            step.intervals().for_each(&mut add);
        } else {
            sorted(step.intervals().chain(step.refused.iter().copied())).into_iter().for_each(&mut add);
        }
        (end - start).saturating_sub(busy)
    }
}

/// The time for which a visit waited for other services in an interval, from its waits.
fn waited(waits: &[Wait], from: u64, to: u64) -> u64 {
    if waits.is_empty() || from == to {
        return 0;
    }
    let until = |time: u64| {
        let next = waits.partition_point(|wait| wait.start < time);
        next.checked_sub(1).map_or(0, |at| waits[at].total - waits[at].end.saturating_sub(time))
    };
    until(to) - until(from)
}

/// By span: its first child that belongs to another service, with its position from 1.
fn callees(store: &SpanStore, family: &Family, parties: &Parties) -> Vec<Option<NonZeroU32>> {
    let mut callees: Vec<Option<NonZeroU32>> = vec![None; store.len()];
    for Call { caller, callee: span } in Call::all(store, family) {
        let first = &mut callees[caller.index()];
        if parties.are_apart(caller, span)
            && first.is_none_or(|first| span.start() < store.span(first.get() as usize - 1).start())
        {
            *first = NonZeroU32::new(span.index() as u32 + 1);
        }
    }
    callees
}

/// For each span, its highest ancestor that is reachable through spans of the same service.
fn visits(store: &SpanStore, family: &Family, parties: &Parties) -> Vec<u32> {
    let mut visit = vec![u32::MAX; store.len()];
    let mut path = Vec::new();
    for span in 0..store.len() {
        let mut at = span;
        let top = loop {
            if visit[at] != u32::MAX {
                break visit[at];
            }
            path.push(at);
            match family.parent(at) {
                Some(parent) if !parties.are_apart(store.span(parent), store.span(at)) => at = parent,
                _ => break at as u32,
            }
        };
        path.drain(..).for_each(|span| visit[span] = top);
    }
    visit
}
