//! The origin of errors: the deepest failed span. Its callers only propagate the error.
//!
//! If a call fails without a response, such as a refused connection, the error belongs to the called service. That
//! service is known from the attributes of the client span, or from other calls of the same operation.

use crate::calls::Operation;
use crate::root_cause::calls::{Calls, Step};
use crate::root_cause::samples::Traces;
use crate::root_cause::share;
use crate::root_cause::share::Share;
use crate::root_cause::traffic::Traffic;
use crate::store::{SpanKind, StatusCode, StoredSpan, Sym};
use foldhash::HashMap;
use std::collections::{BTreeMap, BTreeSet};

/// Failed spans by operation.
pub(crate) type Failures<T> = BTreeMap<Operation<T>, Failing<T>>;

/// How often an operation fails on its own.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Failing<T> {
    pub share: Share,
    /// How many of the failures the request survived; see [`is_survived`].
    survived: u64,
    /// How many of the failures are timeouts: the callee worked longer than the caller waited.
    timeouts: u64,
    /// The traces with a failure.
    failed: Traces,
    /// The service that did the work: the operation's own service, or the one that it called; empty if unknown. With
    /// the number of all spans and failed ones.
    workers: BTreeMap<T, [u64; 2]>,
}

/// Maximum number of callers of a failed span, and of calls of each, that are followed. Real traces rarely have more; the limit
/// avoids quadratic time on artificial ones.
const FAR: usize = 32;

impl<T: Ord> Failing<T> {
    pub(crate) fn merge(&mut self, other: Self) {
        self.share.merge(other.share);
        self.survived += other.survived;
        self.timeouts += other.timeouts;
        self.failed.merge(other.failed);
        for (worker, [all, failed]) in other.workers {
            let ours = self.workers.entry(worker).or_default();
            *ours = [ours[0] + all, ours[1] + failed];
        }
    }

    pub(crate) fn map<U: Ord>(self, of: impl Fn(T) -> U) -> Failing<U> {
        let workers = self.workers.into_iter().map(|(worker, n)| (of(worker), n)).collect();
        Failing { share: self.share, survived: self.survived, timeouts: self.timeouts, failed: self.failed, workers }
    }

    /// The share of traces with a failure: the retries of one request are not independent.
    fn by_trace(&self) -> Share {
        Share::of(self.failed.number, self.share.traces.number)
    }

    /// Whether the callee is usually just too slow.
    pub(crate) fn times_out(&self) -> bool {
        self.timeouts * 2 > self.share.some
    }

    /// Whether requests usually go on after the failure.
    pub(crate) fn is_tolerated(&self) -> bool {
        self.survived * 2 > self.share.some
    }
}

impl Failing<String> {
    /// The service that does the work, or fails to, if it is known.
    pub(crate) fn worker<'a>(&'a self, normal: Option<&'a Self>) -> Option<&'a str> {
        let most = |failing: &'a Self, which: usize| {
            let known = failing.workers.iter().filter(|(worker, n)| !worker.is_empty() && n[which] > 0);
            known.max_by_key(|(_, n)| n[which]).map(|(worker, _)| &**worker)
        };
        let now = most(self, 1).or_else(|| most(self, 0));
        let mut usual = normal.into_iter().flat_map(|normal| normal.workers.keys());
        match (usual.next(), usual.next()) {
            // A failed call may only have an address; normal traffic has the name of the service.
            (Some(only), None) if !only.is_empty() => Some(only),
            _ => now.or_else(|| most(normal?, 0)),
        }
    }
}

/// The operations that fail at least twice as often as before, by a test that needs only a few failures. If the failures of a
/// service are spread over its operations, it is the one with the most.
pub(crate) fn rare_rises<'a>(normal: &Traffic, now: &'a Traffic) -> BTreeSet<&'a Operation<String>> {
    let (mut groups, mut services) = (Vec::new(), BTreeMap::<&str, Vec<_>>::new());
    for (operation, failing) in &now.failures {
        let Some(before) = normal.failures.get(operation) else { continue };
        let member = (operation, [before.by_trace(), failing.by_trace()]);
        groups.push(vec![member]);
        services.entry(failing.worker(Some(before)).unwrap_or(&operation.service)).or_default().push(member);
    }
    let fails = |(_, [_, now]): &&(_, [Share; 2])| now.some > 0;
    groups.extend(services.into_values().filter(|members| members.iter().filter(fails).count() > 1));
    let pooled = groups.into_iter().filter_map(|members| {
        let shares = [0, 1].map(|side| members.iter().fold(Share::default(), |sum, (_, of)| sum.plus(of[side])));
        let (worst, _) = members.into_iter().max_by_key(|(_, [_, now])| now.some)?;
        Some((worst, shares))
    });
    share::doubled(pooled).into_iter().collect()
}

/// Whether an error begins in a span: it failed, and no child explains it.
pub(crate) fn begins(calls: &Calls<'_>, step: &Step<'_>) -> bool {
    step.span.has_failed() && !step.children.iter().any(|child| passes_on(calls, *child))
}

/// Whether an error comes from a span, or through it: some libraries set no status on the caller's side.
pub(crate) fn passes_on(calls: &Calls<'_>, span: StoredSpan<'_>) -> bool {
    let is_silent = span.kind() == SpanKind::Client && span.status() == StatusCode::Unset;
    span.has_failed() || is_silent && calls.children(span).take(FAR).any(|child| child.has_failed())
}

/// Whether the request went on after the error: a caller did not fail, or failed later because of another call.
fn is_survived<'a>(calls: &Calls<'a>, mut span: StoredSpan<'a>) -> bool {
    let end = |span: StoredSpan<'_>| span.start() + span.duration();
    for _ in 0..FAR {
        let Some(caller) = calls.family.parent(span.index()).map(|caller| calls.store.span(caller)) else { break };
        let is_next = |other: &StoredSpan<'_>| other.start() >= end(span) && other.name() != span.name();
        if !passes_on(calls, caller)
            || calls.children(caller).take(FAR).any(|other| is_next(&other) && passes_on(calls, other))
        {
            return true;
        }
        span = caller;
    }
    false
}

pub(crate) fn add<'a>(failures: &mut HashMap<Operation<Sym>, Failing<Sym>>, calls: &Calls<'a>, step: &Step<'a>) {
    let (span, began_here) = (step.span, begins(calls, step));
    let worker = match span.kind() {
        SpanKind::Client | SpanKind::Producer => {
            let callee = step.callee.map(|callee| calls.party(callee));
            callee.unwrap_or(step.operation.peer)
        }
        _ => calls.party(span),
    };
    let failing = failures.entry(step.operation).or_default();
    failing.share.add(span, began_here);
    if began_here {
        failing.failed.add(span);
        failing.survived += u64::from(is_survived(calls, span));
        failing.timeouts += u64::from(step.callee.is_some_and(|callee| callee.duration() > span.duration()));
    }
    let worker = failing.workers.entry(worker).or_default();
    *worker = [worker[0] + 1, worker[1] + u64::from(began_here)];
}
