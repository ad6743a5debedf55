//! The counts that a detector makes of a group of traces. Merging does not depend on the order. A tally does not refer
//! to the store, and its size depends on the number of operations and hosts, not of spans.

use super::{OperationSpans, View};
use causet_report::outcome::SpanRef;
use causet_report::statistics::{Histogram, grouped, mixed};
use causet_traces::causal::span_ref;
use causet_traces::store::{SpanStore, StoredSpan, Sym};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::collections::btree_map::Entry;

/// The key of a count: usually service and operation, or two hosts; further words distinguish several counts of the
/// same pair.
pub(super) type Key = [String; 4];

/// The key of up to four symbols.
pub(super) fn named(store: &SpanStore, symbols: &[Sym]) -> Key {
    std::array::from_fn(|at| symbols.get(at).map_or_else(String::new, |&symbol| store.text(symbol).to_owned()))
}

/// The rank of an example if the greatest number comes first.
pub(super) fn descending(number: u64) -> i64 {
    i64::try_from(number).map_or(i64::MIN, |number| -number)
}

/// What is known about one of the affected spans.
pub(super) fn known<T>(affected: &[(u32, T)], span: usize) -> &T {
    &affected.iter().find(|(other, _)| *other as usize == span).expect("examples are affected").1
}

/// Start of the first and the last of some spans.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(super) struct Period(pub Option<(u64, u64)>);

impl Period {
    #[inline]
    pub(super) fn add(&mut self, span: StoredSpan<'_>) {
        if span.start() > 0 {
            self.merge(Self(Some((span.start(), span.start()))));
        }
    }

    #[inline]
    fn merge(&mut self, other: Self) {
        self.0 = match (self.0, other.0) {
            (Some((from, to)), Some((start, end))) => Some((from.min(start), to.max(end))),
            (ours, theirs) => ours.or(theirs),
        };
    }
}

/// The counts of one detector for a group of complete traces.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Tally(#[serde(with = "super::pairs")] pub(super) BTreeMap<Key, Counts>);

/// The counts for one key.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(super) struct Counts {
    /// Number of calls or spans that were checked.
    pub calls: u64,
    /// The affected ones.
    pub found: Examples,
    /// Other sums, defined by the detector.
    pub sums: [u64; 3],
    /// Maxima, defined by the detector.
    pub peaks: [Option<i64>; 4],
    /// Durations in nanoseconds, each with its self time.
    pub durations: Histogram,
    pub period: Period,
    /// Start and duration of the first call.
    pub first: Option<(u64, u64)>,
    pub keys: KeySample,
}

/// A number of spans, with a few examples.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(super) struct Examples {
    pub count: u64,
    /// Start of the earliest one.
    pub since: Option<u64>,
    /// The examples, in order; at most [`EXAMPLES`].
    pub spans: Vec<FoundSpan>,
}

/// Maximum number of examples in a finding.
const EXAMPLES: usize = 3;

/// The sort key of examples: a rank chosen by the detector (lowest first), then start, trace and span.
type Order = (i64, u64, u128, u64);

/// An example span.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(super) struct FoundSpan {
    pub order: Order,
    pub span: SpanRef,
    pub note: Note,
}

/// Additional information about an example.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(super) struct Note {
    /// Text for the title of the finding.
    pub text: String,
    /// See [`causet_report::outcome::Finding::cause`].
    pub cause: Option<SpanRef>,
}

impl Tally {
    /// Adds counts to those of a key.
    pub(super) fn add(&mut self, key: Key, counts: Counts) {
        match self.0.entry(key) {
            Entry::Vacant(entry) => {
                entry.insert(counts);
            }
            Entry::Occupied(mut entry) => entry.get_mut().merge(counts),
        }
    }

    /// Merges the tally of other traces.
    pub fn merge(&mut self, other: Self) {
        other.0.into_iter().for_each(|(key, counts)| self.add(key, counts));
    }

    /// The counts of each operation. `affected` are positions of spans, each with what is known about it; `count` gets those
    /// of one operation.
    pub(super) fn by_operation<T>(
        view: &View<'_>,
        affected: impl IntoIterator<Item = (u32, T)>,
        count: impl Fn(&[(u32, T)]) -> Counts,
    ) -> Self {
        let affected = affected.into_iter().map(|span| (view.operation(view.store.span(span.0 as usize)), span));
        let mut groups: BTreeMap<usize, Vec<_>> = grouped(affected).into_iter().collect();
        if !view.is_final {
            // Other traces may have affected spans of any operation.
            (0..view.operations.len()).for_each(|number| _ = groups.entry(number).or_default());
        }

        let counts = groups.into_iter().map(|(number, affected)| {
            let OperationSpans { operation, count: calls, period } = view.operations[number];
            (named(view.store, &[operation.service, operation.name]), Counts { calls, period, ..count(&affected) })
        });
        Self(counts.collect())
    }
}

impl Counts {
    pub(super) fn merge(&mut self, other: Self) {
        self.calls += other.calls;
        self.found.merge(other.found);
        for (ours, theirs) in self.sums.iter_mut().zip(other.sums) {
            *ours = ours.saturating_add(theirs);
        }
        for (ours, theirs) in self.peaks.iter_mut().zip(other.peaks) {
            *ours = theirs.max(*ours);
        }
        self.durations.merge(&other.durations);
        self.first = self.first.into_iter().chain(other.first).min();
        self.keys.merge(other.keys);
        self.period.merge(other.period);
    }

    /// When the problem began, or `None` if it may have been there from the start. It began later if, assuming the same
    /// share of affected calls throughout, the calls before the first affected one would all be unaffected with a
    /// probability below 1 %.
    pub(super) fn since(&self) -> Option<u64> {
        let ((from, to), since) = (self.period.0?, self.found.since?);
        let before = self.calls as f64 * since.checked_sub(from)? as f64 / (to - from).max(1) as f64;
        let share = self.found.count as f64 / (self.calls as f64 - before).max(1.0);
        (before * share.min(1.0) > 100f64.ln()).then_some(since)
    }
}

impl Examples {
    /// Adds spans by position, each with its rank. O(spans).
    pub(super) fn new(store: &SpanStore, found: impl Iterator<Item = (i64, u32)>) -> Self {
        Self::noted(store, found, |_| Note::default())
    }

    /// `note` is only called for spans that are kept as examples.
    pub(super) fn noted(
        store: &SpanStore,
        found: impl Iterator<Item = (i64, u32)>,
        note: impl Fn(usize) -> Note,
    ) -> Self {
        let mut candidates = Candidates::default();
        found.for_each(|(rank, span)| candidates.add(rank, store.span(span as usize)));
        candidates.examples(store, note)
    }

    fn merge(&mut self, other: Self) {
        self.count += other.count;
        self.since = earliest(self.since, other.since);
        self.spans.extend(other.spans);
        self.spans.sort();
        self.spans.truncate(EXAMPLES);
    }
}

/// Collects spans, and keeps the best ones as examples.
#[derive(Default)]
pub(super) struct Candidates {
    count: u64,
    since: Option<u64>,
    /// In order, with their positions.
    best: Vec<(Order, usize)>,
}

impl Candidates {
    #[inline]
    pub(super) fn add(&mut self, rank: i64, span: StoredSpan<'_>) {
        let start = span.start();
        self.count += 1;
        if start > 0 && self.since.is_none_or(|since| start < since) {
            self.since = Some(start);
        }
        let last = self.best.get(EXAMPLES - 1).map(|(last, _)| *last);
        if last.is_some_and(|last| (last.0, last.1) < (rank, start)) {
            return;
        }
        let order = (rank, start, span.trace_id(), span.id());
        if last.is_none_or(|last| order < last) {
            self.best.insert(self.best.partition_point(|(known, _)| *known <= order), (order, span.index()));
            self.best.truncate(EXAMPLES);
        }
    }

    pub(super) fn examples(self, store: &SpanStore, note: impl Fn(usize) -> Note) -> Examples {
        let example = |(order, at)| FoundSpan { order, span: span_ref(store, at), note: note(at) };
        Examples { count: self.count, since: self.since, spans: self.best.into_iter().map(example).collect() }
    }
}

/// The keys of a bounded number of calls, chosen by hashes of their ids, so that the sample does not depend on the order in
/// which it was collected.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(super) struct KeySample(#[serde(with = "super::pairs")] BTreeMap<(u64, u128, u64), String>);

/// Number of calls in a sample: enough to estimate a share within 5 %.
const SAMPLED: usize = 400;

impl KeySample {
    pub(super) fn add(&mut self, span: StoredSpan<'_>, key: &str) {
        let (trace, id) = (span.trace_id(), span.id());
        let order = (mixed(trace as u64 ^ mixed((trace >> 64) as u64 ^ mixed(id))), trace, id);
        if self.0.len() < SAMPLED || self.0.last_key_value().is_some_and(|(last, _)| order < *last) {
            self.0.insert(order, key.to_owned());
            self.trim();
        }
    }

    fn merge(&mut self, other: Self) {
        self.0.extend(other.0);
        self.trim();
    }

    fn trim(&mut self) {
        while self.0.len() > SAMPLED {
            self.0.pop_last();
        }
    }

    /// The keys of the sampled calls.
    pub(super) fn kept(&self) -> impl ExactSizeIterator<Item = &str> {
        self.0.values().map(String::as_str)
    }

    /// Calls of an operation that have this key.
    pub(super) fn examples(&self, key: &str, [service, operation]: [&str; 2]) -> Vec<FoundSpan> {
        let example = |&(hash, trace, span): &(u64, u128, u64)| FoundSpan {
            order: (0, hash, trace, span),
            span: SpanRef {
                trace_id: format!("{trace:032x}"),
                span_id: format!("{span:016x}"),
                service: service.to_owned(),
                operation: operation.to_owned(),
                place: None,
            },
            note: Note::default(),
        };
        self.0.iter().filter(|(_, of)| *of == key).map(|(order, _)| example(order)).take(EXAMPLES).collect()
    }
}

fn earliest(a: Option<u64>, b: Option<u64>) -> Option<u64> {
    a.into_iter().chain(b).min()
}
