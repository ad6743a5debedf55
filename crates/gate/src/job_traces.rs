//! The traces that only continue another one. As further requests, they would dilute a percentile or an error rate.

use causet_checkers::order::Sort;
use causet_traces::calls::Family;
use causet_traces::store::{SpanStore, StoredSpan};
use foldhash::HashSet;

#[derive(Default)]
pub(super) struct JobTraces(HashSet<usize>);

impl JobTraces {
    /// Among the traces of some roots: those that consist of jobs which the others led to.
    pub(super) fn among<'a>(store: &SpanStore, family: &Family, roots: impl Iterator<Item = StoredSpan<'a>>) -> Self {
        let Some(jobs) = family.continuations(store) else { return Self::default() };

        // Causes come first. Of traces that link to each other in a circle, the first one stays a request.
        let mut roots = Vec::from_iter(roots);
        roots.order_by_key(|root| (jobs.job_of(root.index() as u32).is_some(), root.start(), root.trace_id()));

        let mut traces = HashSet::default();
        let mut reached = HashSet::default();
        for root in roots {
            let spans = family.by_trace().of(root.trace() as u32);
            if spans.iter().all(|span| jobs.job_of(*span).is_some_and(|job| reached.contains(&job))) {
                traces.insert(root.trace());
            }
            jobs.following(spans, &mut reached).for_each(drop);
        }
        Self(traces)
    }

    pub(super) fn contain(&self, span: StoredSpan<'_>) -> bool {
        self.0.contains(&span.trace())
    }
}
