//! How much the clocks of the hosts that record operations may differ, by the calls in the latest spans.
//!
//! A client's span and its server's arrive in different exports, so the latest exports are kept and read together.

use causet_traces::calls::Family;
use causet_traces::causal::ClockOffsets;
use causet_traces::store::{SpanId, SpanStore, StoreBuilder};
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::Arc;
use std::time::{Duration, Instant};

/// Some ten thousand spans. One call between two hosts is enough to bound their clocks.
const MAX_KEPT_BYTES: usize = 2 << 20;
/// Each measurement reads all spans that are kept.
const MEASUREMENTS_PER_DELAY: u32 = 4;
/// Operations are judged again for ten times the delay, when the spans of their host may be gone.
const REMEMBERED_DELAYS: u32 = 12;

struct Export {
    spans: Arc<SpanStore>,
    /// One operation of each process.
    operations: Vec<SpanId>,
}

struct Measurement {
    at: Instant,
    nanos: i64,
}

pub(super) struct RecentOffsets {
    delay: Duration,
    exports: VecDeque<Export>,
    kept_bytes: usize,
    is_changed: bool,
    measurements: VecDeque<Measurement>,
}

impl RecentOffsets {
    pub(super) fn new(delay: Duration) -> Self {
        Self { delay, exports: VecDeque::new(), kept_bytes: 0, is_changed: false, measurements: VecDeque::new() }
    }

    /// `operations` are indices of spans.
    pub(super) fn add(&mut self, spans: &Arc<SpanStore>, operations: impl Iterator<Item = usize>) {
        let by_process = operations.map(|span| spans.span(span)).map(|span| (span.process_id().index(), span.id()));
        let operations = BTreeMap::from_iter(by_process).into_values().collect();
        self.exports.push_back(Export { spans: Arc::clone(spans), operations });
        self.kept_bytes += spans.size();
        self.is_changed = true;

        // Two hosts and their server need three exports, however large.
        while self.kept_bytes > MAX_KEPT_BYTES && self.exports.len() > 3 {
            self.kept_bytes -= self.exports.pop_front().map_or(0, |oldest| oldest.spans.size());
        }
    }

    /// The largest difference in nanoseconds. Unless it `is_urgent`, spans that have just arrived may not count yet.
    pub(super) fn largest(&mut self, now: Instant, is_urgent: bool) -> i64 {
        let is_due = self.measurements.back().is_none_or(|last| now >= last.at + self.delay / MEASUREMENTS_PER_DELAY);
        if self.is_changed && (is_due || is_urgent) {
            self.is_changed = false;
            self.measurements.retain(|old| now < old.at + self.delay * REMEMBERED_DELAYS);
            self.measurements.push_back(Measurement { at: now, nanos: self.measure() });
        }
        self.measurements.iter().map(|measurement| measurement.nanos).max().unwrap_or(0)
    }

    fn measure(&self) -> i64 {
        if self.exports.iter().all(|export| export.spans.iter().all(|span| span.parent() == 0)) {
            return 0;
        }

        let mut builder = StoreBuilder::new();
        self.exports.iter().for_each(|export| builder.append_store(&export.spans));
        let spans = builder.finish();
        let offsets = ClockOffsets::of_hosts(&spans, &Family::new(&spans));

        let ids = BTreeSet::from_iter(self.exports.iter().flat_map(|export| &export.operations));
        let operations = spans.iter().filter(|span| ids.contains(&span.id()));
        let hosts =
            Vec::from_iter(BTreeMap::from_iter(operations.map(|span| (offsets.clock(span), span))).into_values());

        // Like `causet check`, it trusts a clock that no call bounds, or that was set meanwhile.
        let bounds = hosts.iter().filter_map(|host| offsets.from(*host, &hosts).ok());
        bounds.flatten().flatten().map(i64::saturating_abs).max().unwrap_or(0)
    }
}
