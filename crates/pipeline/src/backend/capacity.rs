//! What the responses of a server prove about its limits.
//!
//! A search may be cut at a number of traces, or at a number of matching spans, as by Jaeger on Cassandra. Neither number is
//! published. A response has reached neither if the same server has returned more of both.

use super::api::Page;
use std::collections::BTreeMap;
use std::ops::Range;

/// The size of a response, and the number of traces that were asked for.
#[derive(Clone, Copy)]
pub(super) struct Volume {
    pub(super) traces: usize,
    pub(super) spans: usize,
    pub(super) limit: usize,
}

/// Lower bounds of a server's limits.
pub(super) struct Capacity {
    traces: usize,
    /// By the limit of the search, with which a limit on spans may grow.
    spans: BTreeMap<usize, usize>,
}

impl Capacity {
    /// For a server that is known to return so many traces.
    pub(super) fn new(traces: usize) -> Self {
        Self { traces, spans: BTreeMap::new() }
    }

    pub(super) fn learn(&mut self, page: &Page, time: &Range<u64>, limit: usize) {
        self.traces = self.traces.max(page.traces.len());
        // Traces are returned whole, so not all of their spans were within the limit. But from whichever end of the time the
        // server began, it has passed all spans up to the first one of the last trace.
        let inner = || page.matches.iter().filter(|(start, _)| time.contains(start));
        let passed = |spans: &mut dyn Iterator<Item = &(u64, usize)>| {
            let mut is_seen = vec![false; page.traces.len()];
            let firsts = spans.zip(1..).filter(|((_, trace), _)| !std::mem::replace(&mut is_seen[*trace], true));
            firsts.last().map_or(0, |(_, count)| count)
        };
        let spans = self.spans.entry(limit).or_default();
        *spans = passed(&mut inner()).min(passed(&mut inner().rev())).max(*spans);
    }

    pub(super) fn exceeds_traces(&self, volume: Volume) -> bool {
        volume.traces < self.traces.min(volume.limit)
    }

    pub(super) fn exceeds_spans(&self, volume: Volume) -> bool {
        let shown = self.spans.range(..=volume.limit).map(|(_, spans)| *spans);
        volume.spans < shown.fold(self.traces.min(volume.limit), usize::max)
    }
}
