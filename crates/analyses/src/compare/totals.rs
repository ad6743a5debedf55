//! The calls of groups of traces in a form that can be merged, with histograms in the place of durations.

use super::calls::{CallKind, Calls, Group, Part, PerTrace};
use causet_report::outcome::{CallStats, SpanRef, TimeWindow};
use causet_report::statistics::Histogram;
use causet_traces::calls::Operation;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// So many evenly spaced quantiles stand for the durations of a kind of call.
const MAX_DURATIONS: u64 = 4096;

/// Pairs in the order of their keys. JSON has no maps with such keys.
type Pairs<K, V> = Vec<(K, V)>;

/// Like [`Calls`], for traces that are not in memory together.
#[derive(Default, Serialize, Deserialize)]
pub struct CallTotals {
    traces: TimeWindow,
    roots: Pairs<Operation<String>, u64>,
    groups: Pairs<CallKind, GroupTotals>,
}

#[derive(Serialize, Deserialize)]
struct GroupTotals {
    traces: u64,
    by_root: Pairs<Operation<String>, PerTrace>,
    /// The calls, those that failed, and the durations.
    parts: Pairs<u64, (u64, u64, Histogram)>,
    slow: SpanRef,
    failed: Option<SpanRef>,
}

fn merge_pairs<K: Ord, V>(ours: &mut Pairs<K, V>, theirs: Pairs<K, V>, merge: impl Fn(&mut V, V)) {
    let mut all: BTreeMap<K, V> = std::mem::take(ours).into_iter().collect();
    for (key, value) in theirs {
        match all.get_mut(&key) {
            Some(known) => merge(known, value),
            None => _ = all.insert(key, value),
        }
    }
    ours.extend(all);
}

impl CallTotals {
    pub fn of(calls: Calls) -> Self {
        let part = |(key, Part { calls, errors, durations })| {
            (key, (calls, errors, Histogram::of(durations.into_iter().map(|ns| (ns, 0)))))
        };
        let group = |(kind, Group { stats, by_root, parts, slow, failed, .. })| {
            let (by_root, parts) = (by_root.into_iter().collect(), parts.into_iter().map(part).collect());
            (kind, GroupTotals { traces: stats.traces, by_root, parts, slow, failed })
        };
        let (roots, groups) = (calls.roots.into_iter().collect(), calls.groups.into_iter().map(group).collect());
        Self { traces: calls.traces, roots, groups }
    }

    /// Adds the calls of other traces.
    pub fn merge(&mut self, other: Self) {
        self.traces = self.traces.and(other.traces);
        merge_pairs(&mut self.roots, other.roots, |ours, theirs| *ours += theirs);
        merge_pairs(&mut self.groups, other.groups, |ours, theirs| {
            ours.traces += theirs.traces;
            ours.failed = ours.failed.take().or(theirs.failed);
            merge_pairs(&mut ours.by_root, theirs.by_root, |ours, theirs| *ours += theirs);
            merge_pairs(&mut ours.parts, theirs.parts, |ours, (calls, errors, durations)| {
                (ours.0, ours.1) = (ours.0 + calls, ours.1 + errors);
                ours.2.merge(&durations);
            });
        });
    }

    /// Counts are exact, and durations within 1 %.
    pub fn calls(self) -> Calls {
        let groups = self.groups.into_iter().map(|(kind, group)| (kind, group.group())).collect();
        Calls { traces: self.traces, roots: self.roots.into_iter().collect(), groups }
    }
}

impl GroupTotals {
    fn group(self) -> Group {
        let (mut all, mut stats) = (Histogram::default(), CallStats { traces: self.traces, ..CallStats::default() });
        for (_, (calls, errors, durations)) in &self.parts {
            (stats.calls, stats.errors) = (stats.calls + calls, stats.errors + errors);
            all.merge(durations);
        }
        // The same for all parts, whose numbers of durations say what the mix is.
        let step = all.count().div_ceil(MAX_DURATIONS).max(1);
        let part =
            |(key, (calls, errors, durations))| (key, Part { calls, errors, durations: every(step, &durations) });
        let (by_root, parts) = (self.by_root.into_iter().collect(), self.parts.into_iter().map(part).collect());
        let group = Group { stats, by_root, parts, slow: self.slow, failed: self.failed, durations: Vec::new() };
        group.with_durations(every(step, &all))
    }
}

/// The middle one of each `step` values, ascending.
fn every(step: u64, histogram: &Histogram) -> Vec<u64> {
    let mut below = step / 2;
    let mut values = Vec::new();
    for (mean, count) in histogram.buckets() {
        below += count;
        values.resize((below / step) as usize, mean);
    }
    values
}
