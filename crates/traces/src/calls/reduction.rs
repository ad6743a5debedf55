//! A trace reduced to its calls: which process called which. Each instrumentation cuts the same request into other spans, but
//! all of them record where it enters a process (a *visit*) and where it leaves (a *call*).
//!
//! All other spans are *inner* spans: middleware, controllers, wrappers around an attempt, sleeps. Their time is the own time of
//! their visit, and errors pass through them. They add a message or a name to a sentence. Only where a visit
//! calls nobody and states no outcome do they count as evidence: that it stopped early.
//!
//! Spans belong to one process if they have the same service, and their resources do not differ in where it runs
//! (`service.*`, `process.*`, `host.*`, `container.*`, `k8s.*`, or Jaeger's `hostname`, `ip` and `client-uuid`).
//! A missing attribute does not matter if it has only one value in that service.

use super::Databases;
use super::conventions::remote_address;
use super::idle::IdleTimes;
use super::timeouts::{ends_with, promptly};
use super::{Failures, Family};
use crate::store::{SpanKind, SpanStore, StoredSpan};
use causet_checkers::order::Sort;
use fixedbitset::FixedBitSet;

impl Family {
    /// In a reduced family: whether a span is inside of a process. That is an inner span, or one that is only kept because it outlasts its
    /// visit or names the address that failed.
    #[inline]
    pub fn is_inside(&self, span: StoredSpan<'_>) -> bool {
        let is_own = |parent: StoredSpan<'_>| parent.process_id() == span.process_id() && !self.has_senders(span);
        self.is_inner(span) || self.kind(span) == SpanKind::Internal && self.upwards(span).nth(1).is_some_and(is_own)
    }

    /// The visits and calls, and the inner spans that are `kept` as if they were calls. O(spans).
    #[must_use]
    pub fn reduced_keeping(self, store: &SpanStore, kept: &FixedBitSet) -> Self {
        reduce(store, &self, &IdleTimes::new(store, &self), kept).unwrap_or(self)
    }
}

/// The visits and calls of a family; nothing if it has no other spans. O(spans).
pub(super) fn reduce(store: &SpanStore, family: &Family, idle: &IdleTimes, kept: &FixedBitSet) -> Option<Family> {
    let mut inner = inner_spans(store, family, idle);
    inner.difference_with(kept);
    let reduced = (!inner.is_clear()).then(|| family.without(store, inner.clone()));
    let waits = waits_for_pools(store, reduced.as_ref().unwrap_or(family));
    if waits.is_empty() {
        return reduced;
    }
    inner.extend(waits.into_iter().filter(|wait| !kept.contains(*wait)));
    Some(family.without(store, inner))
}

fn inner_spans(store: &SpanStore, family: &Family, idle: &IdleTimes) -> FixedBitSet {
    let (failures, databases) = (Failures::new(store), Databases::new(store));
    let is_query = store.classes().decide(store, |span| databases.is_named_by(span));
    let is_call = |span: StoredSpan<'_>| {
        let mut children = family.children_of(span);
        // Some tracers give a query no kind, and some libraries wrap that of their driver.
        if is_query[span] && children.clone().all(|child| family.kind(child) != SpanKind::Client) {
            return true;
        }
        let has_no_kind = family.kind(span) == SpanKind::Unspecified;
        match family.children(span.index()).is_empty() {
            true => span.has_failed() && (has_no_kind || remote_address(&failures.reason(span)).is_some()),
            false => has_no_kind && children.any(|child| child.process_id() != span.process_id()),
        }
    };
    // A server may end its span when the caller hangs up, while the handler goes on.
    let is_cut_off = |visit: StoredSpan<'_>| {
        let caller = family.upwards(visit).nth(1).filter(|caller| family.kind(*caller) == SpanKind::Client);
        caller.is_some_and(|call| call.has_failed() && ends_with(call, visit) && failures.has_timed_out(call))
    };
    let is_inner = |span: StoredSpan<'_>, owner: StoredSpan<'_>| match family.kind(span) {
        SpanKind::Client | SpanKind::Producer | SpanKind::Consumer => false,
        _ if span.process_id() != owner.process_id() || family.has_senders(span) => false,
        // A framework and the server around it may both record the request.
        SpanKind::Server => !matches!(family.kind(owner), SpanKind::Client | SpanKind::Producer),
        SpanKind::Internal | SpanKind::Unspecified => {
            let is_background = owner.is_timed() && span.start() + span.duration() / 2 > owner.end() + promptly(owner);
            !(is_background && !is_cut_off(owner)
                || idle.receives.contains(span.index())
                || idle.receives.contains(owner.index())
                || is_call(span))
        }
    };
    let mut inner = FixedBitSet::with_capacity(store.len());
    let mut next = Vec::new();
    for top in family.tops(store) {
        next.push((top, top));
        while let Some((span, owner)) = next.pop() {
            for child in family.children_of(span) {
                let is_inner = is_inner(child, owner);
                inner.set(child.index(), is_inner);
                next.push((child, if is_inner { owner } else { child }));
            }
        }
    }
    inner
}

/// The spans that get a connection from a pool. They look like calls to the database, but say so in their names, and a statement
/// follows them.
fn waits_for_pools(store: &SpanStore, family: &Family) -> Vec<usize> {
    let databases = Databases::new(store);
    let mut waits = Vec::new();
    if !databases.has_statements() {
        return waits;
    }
    let may_wait = |span: &StoredSpan<'_>| {
        databases.gets_connection(*span)
            && !span.has_failed()
            && family.children_of(*span).all(|child| child.process_id() == span.process_id())
    };
    let candidates = store.classes().select(store, |span| databases.gets_connection(span)).filter(may_wait);
    let callers: FixedBitSet = candidates.filter_map(|span| family.parent(span.index())).collect();
    for caller in callers.ones().map(|span| store.span(span)) {
        let mut calls: Vec<StoredSpan<'_>> =
            family.children_of(caller).filter(|call| databases.system(*call).is_some()).collect();
        calls.order_by_key(|call| (call.start(), call.end()));
        let mut next_statement = None;
        for call in calls.into_iter().rev() {
            match databases.system(call) {
                system if !databases.gets_connection(call) => next_statement = system,
                system if system == next_statement && may_wait(&call) => waits.push(call.index()),
                _ => {}
            }
        }
    }
    waits
}
