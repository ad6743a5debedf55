//! The calls of a group of traces, by caller, callee and operation.

use causet_checkers::order::Sort;
use causet_report::outcome::{CallStats, SpanRef, TimeWindow};
use causet_report::statistics::{collected, hashed, mixed, nearest_rank, quantile, sorted};
use causet_traces::calls::{Call, Family, Operation, Sampling};
use causet_traces::causal::span_ref;
use causet_traces::store::{SpanKind, SpanStore, StoredSpan, Sym};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::ops::AddAssign;

/// A kind of call.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize)]
pub(super) struct CallKind<T = String, Work = String> {
    /// The calling service; nothing for all calls of the operation.
    pub caller: Option<T>,
    pub callee: Operation<T>,
    /// The statement, route or task, if the name does not say it.
    pub work: Work,
    /// Whether these are spans inside of a process that call nobody.
    pub is_inner: bool,
    /// Whether they are messages from the caller, whose durations include the wait in a queue.
    pub is_message: bool,
}

/// The calls of a group of traces.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Calls {
    /// Those of an [even sample](Sampling::evened).
    pub(super) traces: TimeWindow,
    /// How many traces begin with each operation.
    pub(super) roots: BTreeMap<Operation<String>, u64>,
    pub(super) groups: BTreeMap<CallKind, Group>,
}

/// The calls of one kind.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct Group {
    pub stats: CallStats,
    /// Of those that ended, ascending.
    pub durations: Vec<u64>,
    /// By the operation with which their traces begin.
    pub by_root: BTreeMap<Operation<String>, PerTrace>,
    /// By a hash of the kind of request, and of the peer.
    pub parts: BTreeMap<u64, Part>,
    /// A slow one, and one that failed.
    pub slow: SpanRef,
    pub failed: Option<SpanRef>,
}

/// Fewer calls do not show what is usual for their work.
const MIN_CALLS_OF_PART: u64 = 5;

/// The calls of a group that do the same work.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct Part {
    pub calls: u64,
    pub errors: u64,
    /// Ascending.
    pub durations: Vec<u64>,
}

impl Group {
    /// What these calls would be with the mix of requests of other ones. Work that only the others do is taken
    /// to be like all of these.
    pub(super) fn with_mix_of(&self, other: &Self) -> Self {
        // Requests that fail early often lack their route: then the failure makes the kind, and is not excused by it.
        self.reweighted(other, |error_rate| error_rate < 0.5)
    }

    /// The same for [pooled](Self::pooled) groups. If they are one route, each call says something about every name, so the
    /// sample keeps its size.
    pub(super) fn with_names_of(&self, other: &Self) -> Self {
        let mut expected = self.reweighted(other, |_| true);
        expected.stats.traces = self.stats.traces;
        expected
    }

    fn reweighted(&self, other: &Self, is_usual: fn(f64) -> bool) -> Self {
        let (mut durations, mut errors, mut variance) = (Vec::new(), 0.0, 0.0);
        for (key, wanted) in &other.parts {
            let own = self.parts.get(key).filter(|own| own.calls >= MIN_CALLS_OF_PART);
            variance += (wanted.calls as f64).powi(2) / own.map_or(self.stats.calls, |own| own.calls) as f64;
            let rate = own.map(|own| own.errors as f64 / own.calls as f64).filter(|rate| is_usual(*rate));
            let error_rate = rate.unwrap_or(self.stats.error_rate());
            errors += error_rate * wanted.calls as f64;
            let (usual, count) = (own.map_or(&self.durations, |own| &own.durations), wanted.durations.len());
            durations.extend((0..count).filter_map(|rank| quantile(usual, (rank as f64 + 0.5) / count as f64)));
        }
        // The size of a plain sample that would be as precise (Kish, 1965).
        let traces = self.stats.traces.min(((other.stats.calls as f64).powi(2) / variance).ceil() as u64);
        let stats = CallStats { calls: other.stats.calls, errors: errors.round() as u64, traces, ..self.stats };
        Self { stats, ..Self::default() }.with_durations(sorted(durations.into_iter()))
    }

    /// The errors and durations of several groups as one, with a part for each key. A trace counts once for each group that it
    /// is in.
    pub(super) fn pooled(groups: &[(u64, &Self)]) -> Self {
        let mut pool = Self::default();
        for (key, group) in groups {
            pool.stats.calls += group.stats.calls;
            pool.stats.traces += group.stats.traces;
            pool.stats.errors += group.stats.errors;

            let part = pool.parts.entry(*key).or_default();
            part.calls += group.stats.calls;
            part.errors += group.stats.errors;
            part.durations.extend(&group.durations);
        }
        pool.parts.values_mut().for_each(|part| part.durations.sort_unstable());
        pool.with_durations(sorted(groups.iter().flat_map(|(_, group)| &group.durations).copied()))
    }

    /// Whether the calls do different kinds of work.
    pub(super) fn is_mixed(&self) -> bool {
        self.parts.len() > 1
    }

    pub(super) fn with_durations(mut self, ascending: Vec<u64>) -> Self {
        let rank = |q| quantile(&ascending, q).unwrap_or(0);
        (self.stats.p50_ns, self.stats.p95_ns, self.stats.p99_ns) = (rank(0.5), rank(0.95), rank(0.99));
        Self { durations: ascending, ..self }
    }
}

/// The numbers of calls in traces, summed.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(super) struct PerTrace {
    pub sum: f64,
    pub squares: f64,
}

impl AddAssign for PerTrace {
    fn add_assign(&mut self, other: Self) {
        self.sum += other.sum;
        self.squares += other.squares;
    }
}

/// One call.
#[derive(Clone, Copy)]
struct Made {
    trace: u32,
    span: u32,
    address: u32,
    /// Of a call that ended.
    latency: Option<u64>,
    failed: bool,
}

impl Calls {
    /// Counts the selected traces of a store, by position. O(n log n).
    pub fn new(store: &SpanStore, family: &Family, counts: impl Fn(usize) -> bool) -> Self {
        let mut calls = Self::default();
        let roots = family.roots();
        let root_operations: Vec<_> =
            roots.iter().map(|root| root.map(|root| Operation::of(store.span(root as usize)))).collect();
        let root_of = |trace: u32| root_operations[trace as usize];
        let weights = Sampling::new(store).evened(store, family, |trace| counts(trace).then_some(0));
        let counts = |trace: usize| counts(trace) && weights[trace] > 0.0;

        // A linked job counts for its request, unless that is in the other group.
        let forest = family.forest(store);
        let request_of = |span: StoredSpan<'_>| {
            let tree = forest.trees()[forest.tree_of(span.index())];
            let first = store.span(tree.root as usize).trace();
            if counts(first) { first } else { span.trace() }
        };
        let is_request = |trace: usize| {
            counts(trace) && roots[trace].is_none_or(|root| request_of(store.span(root as usize)) == trace)
        };

        let (kinds, works) = (family.kinds(store), family.works(store));
        let kind = |root: StoredSpan<'_>| hashed(root.service_text()) ^ u64::from(kinds.of_request(family, root));
        let kinds: Vec<u64> = roots.iter().map(|root| root.map_or(0, |root| kind(store.span(root as usize)))).collect();
        let addresses = family.addresses(store);
        let peers: Vec<u64> = addresses.texts().iter().map(|address| mixed(hashed(address))).collect();
        let part = |call: &Made| kinds[call.trace as usize] ^ peers[call.address as usize];
        for (_, start) in store.trace_starts().into_iter().enumerate().filter(|(trace, _)| is_request(*trace)) {
            let start = start.unwrap_or(calls.traces.end_ns);
            calls.traces = calls.traces.and(TimeWindow { traces: 1, start_ns: start, end_ns: start });
        }
        let requests = family.requests(store).filter(|root| is_request(root.trace()));
        let by_root = store.classes().collect_among(requests, |root| Some(Operation::of(root)), |count, _| *count += 1);
        calls.roots = by_root.into_iter().map(|(root, count)| (root.text(store), count)).collect();

        let classes = family.table(store).classes();
        let (reduced, account) = (family.reduced(store), family.account(store));
        let spans =
            family.by_trace().items().iter().map(|span| store.span(*span as usize)).filter(|span| counts(span.trace()));
        let mut insert = |groups: Vec<(CallKind<Sym, usize>, Vec<Made>)>| {
            for (CallKind { caller, callee, work, is_inner, is_message }, mut made) in
                groups.into_iter().filter(|(_, made)| !made.is_empty())
            {
                if store.has_links() {
                    made.iter_mut().for_each(|call| call.trace = request_of(store.span(call.span as usize)) as u32);
                    made.order_by_number(|call| call.trace);
                }
                let caller = caller.map(|caller| store.text(caller).to_owned());
                let kind = CallKind {
                    caller,
                    callee: callee.text(store),
                    work: works.labels()[work].clone(),
                    is_inner,
                    is_message,
                };
                calls.groups.insert(kind, group(store, made, root_of, part));
            }
        };

        // A span is a call of its operation, and may also be one between services.
        insert(classes.collect_among(
            spans.clone(),
            |span| is_own_call(family, span).then(|| kind_of(family, span, None)),
            |made: &mut Vec<Made>, span| {
                made.extend(Made::new(
                    family,
                    span,
                    span.is_timed().then(|| account.busy(span)),
                    reduced.has_failed(span),
                ));
            },
        ));
        insert(classes.collect_among(
            spans,
            |span| Some(kind_of(family, span, Some(between_services(reduced, span)?.caller.service()))),
            |made: &mut Vec<Made>, span| {
                made.extend(
                    Call::to(span, reduced).and_then(|call| Made::new(family, span, call.latency(), call.has_failed())),
                );
            },
        ));
        calls
    }
}

impl Made {
    /// A span that waits for work only counts if it fails.
    fn new(family: &Family, span: StoredSpan<'_>, latency: Option<u64>, failed: bool) -> Option<Self> {
        (failed || !family.account(span.store()).is_idle(span)).then(|| Self {
            trace: span.trace() as u32,
            span: span.index() as u32,
            address: family.addresses(span.store()).number(span) as u32,
            latency,
            failed,
        })
    }
}

fn kind_of(family: &Family, span: StoredSpan<'_>, caller: Option<Sym>) -> CallKind<Sym, usize> {
    let store = span.store();
    let work = family.works(store).number(span);
    let is_message = caller.is_some() && family.reduced(store).kind(span) == SpanKind::Consumer;
    CallKind { caller, callee: Operation::of(span), work, is_inner: family.reduced(store).is_inside(span), is_message }
}

fn between_services<'a>(calls: &Family, span: StoredSpan<'a>) -> Option<Call<'a>> {
    Call::to(span, calls).filter(|call| call.is_between_services())
}

/// The name of a client span is often that of the protocol. It counts as a call of what it calls.
fn is_own_call(family: &Family, span: StoredSpan<'_>) -> bool {
    let calls = family.reduced(span.store());
    let is_caller = span.kind() == SpanKind::Client
        && calls.children_of(span).any(|child| between_services(calls, child).is_some());
    !is_caller && !family.account(span.store()).is_wrapper(span)
}

/// `made` is in the order of the traces.
fn group(
    store: &SpanStore,
    mut made: Vec<Made>,
    root_of: impl Fn(u32) -> Option<Operation>,
    part: impl Fn(&Made) -> u64,
) -> Group {
    let (mut group, mut by_root) = (Group::default(), BTreeMap::<_, PerTrace>::new());
    for calls in made.chunk_by(|a, b| a.trace == b.trace) {
        group.stats.traces += 1;
        if let Some(root) = root_of(calls[0].trace) {
            let number = calls.len() as f64;
            let per_trace = by_root.entry(root).or_default();
            per_trace.sum += number;
            per_trace.squares += number * number;
        }
    }
    group.by_root = by_root.into_iter().map(|(root, per_trace)| (root.text(store), per_trace)).collect();
    let failed = made.iter().find(|call| call.failed);
    group.failed = failed.map(|call| span_ref(store, call.span as usize));
    group.stats.errors = made.iter().filter(|call| call.failed).count() as u64;
    group.stats.calls = made.len() as u64;

    let mut parts = collected(made.iter().map(|call| (part(call), call)), |part: &mut Part, call| {
        part.calls += 1;
        part.errors += u64::from(call.failed);
        part.durations.extend(call.latency);
    });
    parts.iter_mut().for_each(|(_, part)| part.durations.sort_unstable());
    // A stable sort only merges these runs.
    let mut durations: Vec<u64> = parts.iter().flat_map(|(_, part)| &part.durations).copied().collect();
    durations.sort();
    group.parts = parts.into_iter().collect();

    let rank = nearest_rank(0.9, made.len() as u64) as usize;
    let (_, slow, _) = made.select_nth_unstable_by_key(rank, |call| (call.latency, call.trace, call.span));
    group.slow = span_ref(store, slow.span as usize);
    group.with_durations(durations)
}
