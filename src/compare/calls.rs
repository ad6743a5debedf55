//! The calls of a group of traces, by caller, callee and operation.

use crate::calls::{Failures, Family};
use crate::causal::span_ref;
use crate::outcome::{CallStats, SpanRef, TimeWindow};
use crate::statistics::{grouped, nearest_rank, quantile};
use crate::store::{SpanKind, SpanStore, StoredSpan, Sym};
use std::collections::BTreeMap;

/// Service and operation.
pub(super) type Operation = [String; 2];

/// A kind of call.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Call {
    /// The calling service; nothing for all calls of the operation.
    pub caller: Option<String>,
    pub callee: Operation,
}

/// The calls of a group of traces.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Calls {
    pub(super) traces: TimeWindow,
    /// How many traces begin with each operation.
    pub(super) roots: BTreeMap<Operation, u64>,
    pub(super) groups: BTreeMap<Call, Group>,
}

/// The calls of one kind.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct Group {
    pub stats: CallStats,
    /// Of those that ended, ascending.
    pub durations: Vec<u64>,
    /// By the operation with which their traces begin.
    pub by_root: BTreeMap<Operation, PerTrace>,
    /// A slow one, and one that failed.
    pub slow: SpanRef,
    pub failed: Option<SpanRef>,
}

/// The numbers of calls in traces, summed.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(super) struct PerTrace {
    pub sum: f64,
    pub squares: f64,
}

/// Caller, callee and operation.
type Kind = (Option<Sym>, Sym, Sym);

/// One call.
#[derive(Clone, Copy)]
struct Made {
    trace: u32,
    span: u32,
    ns: u64,
    ended: bool,
    failed: bool,
}

impl Calls {
    /// Counts the selected traces of a store, by position. O(n log n).
    pub fn new(store: &SpanStore, family: &Family, counts: impl Fn(usize) -> bool) -> Self {
        let mut calls = Self::default();
        let roots = family.roots();
        let operation = |span: u32| (store.span(span as usize).service(), store.span(span as usize).name());
        let root_of = |trace: u32| roots[trace as usize].map(operation);
        for (trace, start) in store.trace_starts().into_iter().enumerate().filter(|(trace, _)| counts(*trace)) {
            let start = start.unwrap_or(calls.traces.end_ns);
            calls.traces = calls.traces.and(TimeWindow { traces: 1, start_ns: start, end_ns: start });
            if let Some(root) = root_of(trace as u32) {
                *calls.roots.entry(named(store, root)).or_default() += 1;
            }
        }
        let failures = Failures::new(store);
        let counted = store.iter().filter(|span| counts(span.trace()));
        let made = counted.flat_map(|span| made(store, family, span, &failures));
        for ((caller, service, name), made) in grouped(made) {
            let callee = named(store, (service, name));
            let caller = caller.map(|caller| store.text(caller).to_owned());
            calls.groups.insert(Call { caller, callee }, group(store, made, root_of));
        }
        calls
    }
}

/// A span as a call of its operation, and as a call between services if it is one.
fn made<'a>(
    store: &'a SpanStore,
    family: &'a Family,
    span: StoredSpan<'a>,
    failures: &Failures,
) -> impl Iterator<Item = (Kind, Made)> + use<'a> {
    let is_remote = |child: StoredSpan<'_>, parent: StoredSpan<'_>| child.service() != parent.service();
    let call = |timed: StoredSpan<'_>| Made {
        trace: span.trace() as u32,
        span: span.index() as u32,
        ns: timed.duration(),
        ended: timed.end() > 0,
        failed: [span, timed].iter().any(|span| failures.has_failed(store, *span)),
    };
    // The name of a client span is often that of the protocol. It counts as a call of what it calls.
    let children = || family.children(span.index()).iter().map(|&child| store.span(child as usize));
    let is_caller = span.kind() == SpanKind::Client && children().any(|child| is_remote(child, span));
    let own = (!is_caller).then(|| ((None, span.service(), span.name()), call(span)));
    let parent = family.parent(span.index()).map(|parent| store.span(parent));
    let between = parent.filter(|parent| is_remote(span, *parent)).map(|parent| {
        let timed = if parent.kind() == SpanKind::Client { parent } else { span };
        let is_message = span.kind() == SpanKind::Consumer && parent.kind() == SpanKind::Producer && parent.is_timed();
        let queued = if is_message { span.start().saturating_sub(parent.start()) } else { 0 };
        ((Some(parent.service()), span.service(), span.name()), Made { ns: queued + timed.duration(), ..call(timed) })
    });
    own.into_iter().chain(between)
}

fn group(store: &SpanStore, mut made: Vec<Made>, root_of: impl Fn(u32) -> Option<(Sym, Sym)>) -> Group {
    let (mut group, mut by_root) = (Group::default(), BTreeMap::<_, PerTrace>::new());
    made.sort_unstable_by_key(|call| (call.trace, call.span));
    for calls in made.chunk_by(|a, b| a.trace == b.trace) {
        group.stats.traces += 1;
        if let Some(root) = root_of(calls[0].trace) {
            let number = calls.len() as f64;
            let per_trace = by_root.entry(root).or_default();
            per_trace.sum += number;
            per_trace.squares += number * number;
        }
    }
    group.by_root = by_root.into_iter().map(|(root, per_trace)| (named(store, root), per_trace)).collect();
    let failed = made.iter().find(|call| call.failed);
    group.failed = failed.map(|call| span_ref(store, call.span as usize));
    group.stats.errors = made.iter().filter(|call| call.failed).count() as u64;
    group.stats.calls = made.len() as u64;
    made.sort_by_key(|call| (call.ended, call.ns));
    let slow = &made[nearest_rank(0.9, made.len() as u64) as usize];
    group.slow = span_ref(store, slow.span as usize);
    group.durations = made.iter().filter(|call| call.ended).map(|call| call.ns).collect();
    let rank = |q| quantile(&group.durations, q).unwrap_or(0);
    (group.stats.p50_ns, group.stats.p95_ns, group.stats.p99_ns) = (rank(0.5), rank(0.95), rank(0.99));
    group
}

fn named(store: &SpanStore, (service, name): (Sym, Sym)) -> Operation {
    [service, name].map(|sym| store.text(sym).to_owned())
}
