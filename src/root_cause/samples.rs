//! A bounded, reproducible sample of spans with a duration each.

use super::evidence::instance::InstanceKey;
use crate::statistics::{mixed, quantiles};
use crate::store::StoredSpan;
use std::collections::BTreeSet;

/// Number of spans in a sample: enough to notice that 2 % of the calls became slow.
const KEPT: usize = 800;

/// A duration that belongs to a span.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Sample {
    /// A hash of trace id and span id. The spans with the smallest hashes are kept, so the sample does not depend on
    /// the order of reading.
    order: u64,
    pub ns: u64,
    pub trace: u128,
    pub span: u64,
    pub instance: InstanceKey,
}

/// The number of traces that some spans belong to. Spans of one trace are not independent: they are often slow for the
/// same reason. But a span with a link handles a message from elsewhere, and counts like a trace: some systems record
/// all that a process does in a single trace.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Traces {
    pub number: u64,
    /// The last one, by its number in the store, from 1: the spans of a trace are added one after the other.
    last: usize,
}

impl Traces {
    pub(super) fn of(number: u64) -> Self {
        Self { number, last: 0 }
    }

    pub(super) fn add(&mut self, span: StoredSpan<'_>) {
        let trace = span.trace() + 1;
        self.number += u64::from(trace != self.last || span.links().len() > 0);
        self.last = trace;
    }

    pub(super) fn merge(&mut self, other: Self) {
        self.number += other.number;
    }
}

impl PartialEq for Traces {
    fn eq(&self, other: &Self) -> bool {
        self.number == other.number
    }
}

impl Eq for Traces {}

/// A sample of durations.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct Samples {
    /// Number of spans from which the sample was drawn.
    pub count: u64,
    pub traces: Traces,
    kept: Vec<Sample>,
    /// If spans were left out: the smallest hash of one. Those with larger hashes are not kept either.
    left_out: Option<u64>,
}

impl Samples {
    pub(super) fn add(&mut self, span: StoredSpan<'_>, ns: u64) {
        self.add_on(InstanceKey::default(), span, ns);
    }

    /// Adds a duration that an instance is responsible for.
    pub(super) fn add_on(&mut self, instance: InstanceKey, span: StoredSpan<'_>, ns: u64) {
        let (trace, id) = (span.trace_id(), span.id());
        let order = mixed(trace as u64 ^ mixed((trace >> 64) as u64 ^ mixed(id)));
        self.count += 1;
        self.traces.add(span);
        if self.left_out.is_some_and(|left_out| order > left_out) {
            return;
        }
        self.kept.push(Sample { order, ns, trace, span: id, instance });
        if self.kept.len() >= 2 * KEPT {
            self.shrink();
        }
    }

    /// Adds other spans. Call [`Self::trim`] after the last.
    pub(super) fn merge(&mut self, other: Self) {
        self.count += other.count;
        self.traces.merge(other.traces);
        self.kept.extend(other.kept);
        if self.kept.len() >= 2 * KEPT {
            self.trim();
        }
    }

    fn shrink(&mut self) {
        if self.kept.len() > KEPT {
            let (_, next, _) = self.kept.select_nth_unstable(KEPT);
            self.left_out = Some(next.order);
            self.kept.truncate(KEPT);
        }
    }

    /// Normalizes the sample, so that it does not depend on how it was collected.
    pub(super) fn trim(&mut self) {
        self.shrink();
        self.left_out = None;
        self.kept.sort_unstable();
    }

    /// A quantile of the durations in nanoseconds; 0 if there are none.
    pub(super) fn quantile(&self, q: f64) -> u64 {
        quantiles(&mut self.kept.iter().map(|sample| sample.ns).collect::<Vec<_>>(), [q])[0]
    }

    /// The part from some instances.
    pub(super) fn on(&self, instances: &BTreeSet<InstanceKey>) -> Self {
        let kept: Vec<Sample> = self.kept.iter().filter(|of| instances.contains(&of.instance)).copied().collect();
        let traces: BTreeSet<u128> = kept.iter().map(|sample| sample.trace).collect();
        let count = self.count * kept.len() as u64 / self.kept.len().max(1) as u64;
        Self { count, traces: Traces::of(traces.len() as u64), kept, left_out: None }
    }

    /// One span of each trace, because a trace with more spans is more likely to have a slow one.
    pub(super) fn one_per_trace(&self) -> Vec<&Sample> {
        let mut first: Vec<&Sample> = self.kept.iter().collect();
        first.sort_unstable_by_key(|sample| (sample.trace, *sample));
        first.dedup_by_key(|sample| sample.trace);
        first
    }

    pub(super) fn kept(&self) -> &[Sample] {
        &self.kept
    }
}
