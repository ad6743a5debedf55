//! The requests between `--since` and `--until`, each with all of its jobs.
//!
//! To cut a request from its jobs would break every rule about them. So a trace that links to an earlier one follows that trace,
//! whenever it began itself.

use causet_traces::store::SpanStore;
use foldhash::HashMap;

/// The spans of the traces that are wanted, by position, and of the traces that continue these.
pub(super) fn whole_requests(store: &SpanStore, is_wanted: impl Fn(usize) -> bool) -> SpanStore {
    let starts = store.trace_starts();
    let positions: HashMap<u128, usize> = store.traces().iter().copied().zip(0..).collect();

    let mut jobs: HashMap<usize, Vec<usize>> = HashMap::default();
    let mut is_job = vec![false; starts.len()];
    for span in store.iter() {
        let job = span.trace();
        for &sender in span.links_with_context().filter_map(|link| positions.get(&link.trace_id)) {
            if (starts[sender], sender) < (starts[job], job) {
                jobs.entry(sender).or_default().push(job);
                is_job[job] = true;
            }
        }
    }

    let mut is_kept = vec![false; starts.len()];
    let mut next: Vec<usize> = (0..starts.len()).filter(|trace| !is_job[*trace] && is_wanted(*trace)).collect();
    while let Some(trace) = next.pop() {
        is_kept[trace] = true;
        next.extend(jobs.remove(&trace).into_iter().flatten());
    }
    store.select(&store.iter().map(|span| is_kept[span.trace()]).collect::<Vec<_>>())
}

/// The requests that began in a period. A trace without times may have, and stays.
pub(super) fn requests_in(store: &SpanStore, period: &std::ops::Range<u64>) -> SpanStore {
    let starts = store.trace_starts();
    whole_requests(store, |trace| starts[trace].is_none_or(|start| period.contains(&start)))
}
