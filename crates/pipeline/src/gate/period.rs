//! The requests between `--since` and `--until`, each with all of its jobs.
//!
//! To cut a request from its jobs would break every rule about them. So a period has more than the traces that began in it, and
//! never fewer.

use causet_report::units::counted;
use causet_traces::store::{SpanKind, SpanStore};
use foldhash::HashMap;
use std::ops::Range;

/// The requests that began in a period, or have a job that did. A trace without times may have, and stays.
pub(super) fn requests_in(store: &SpanStore, period: &Range<u64>) -> SpanStore {
    let is_within = store.trace_starts().into_iter().map(|start| start.is_none_or(|start| period.contains(&start)));
    let is_kept = whole_requests(store, is_within.collect());
    store.select(&store.iter().map(|span| is_kept[span.trace()]).collect::<Vec<_>>())
}

/// Given some traces by position, also marks those whose messages they handle, and then the jobs of all these.
pub(super) fn whole_requests(store: &SpanStore, mut is_marked: Vec<bool>) -> Vec<bool> {
    let positions: HashMap<u128, usize> = store.traces().iter().copied().zip(0..).collect();
    let mut senders: HashMap<usize, Vec<usize>> = HashMap::default();
    let mut jobs: HashMap<usize, Vec<usize>> = HashMap::default();
    // Not every library marks the span of a job as a consumer. But the link of a server only says who has called it.
    for span in store.iter().filter(|span| !matches!(span.kind(), SpanKind::Server | SpanKind::Client)) {
        for &sender in span.links_with_context().filter_map(|link| positions.get(&link.trace_id)) {
            senders.entry(span.trace()).or_default().push(sender);
            jobs.entry(sender).or_default().push(span.trace());
        }
    }

    for mut neighbors in [senders, jobs] {
        let mut next: Vec<usize> = (0..is_marked.len()).filter(|trace| is_marked[*trace]).collect();
        while let Some(trace) = next.pop() {
            is_marked[trace] = true;
            next.extend(neighbors.remove(&trace).into_iter().flatten());
        }
    }
    is_marked
}

/// What a period leaves out.
#[derive(Clone, Copy, Default)]
pub(super) struct Unjudged {
    traces: u64,
    failed_spans: u64,
}

impl Unjudged {
    pub(super) fn add(&mut self, all: &SpanStore, selected: &SpanStore) {
        if selected.len() < all.len() {
            let failed = |store: &SpanStore| store.failed_spans().count_ones(..);
            self.traces += (all.traces().len() - selected.traces().len()) as u64;
            self.failed_spans += failed(all).saturating_sub(failed(selected)) as u64;
        }
    }

    /// Nothing if all traces were judged.
    pub(super) fn describe(self) -> Option<String> {
        let [traces, failed] = [counted(self.traces, "trace"), counted(self.failed_spans, "failed span")];
        (self.traces > 0).then(|| format!("not judged because of --since or --until: {traces} with {failed}"))
    }
}
