//! The traces that only continue another one. As further requests, they would dilute a percentile or an error rate.

use super::tally::Role;
use causet_checkers::order::Sort;
use causet_traces::calls::{Call, Family};
use causet_traces::store::{SpanStore, StoredSpan};
use foldhash::HashSet;

/// The positions of their root spans.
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
                traces.insert(root.index());
            }
            jobs.following(spans, &mut reached).for_each(drop);
        }
        Self(traces)
    }

    /// Among the calls of services: the jobs that a service has sent to itself. In their sender's trace, they would be no calls.
    pub(super) fn within_services<'a>(family: &Family, calls: impl Iterator<Item = StoredSpan<'a>>) -> Self {
        let is_own_job = |call: &StoredSpan<'a>| {
            family.linked_sender(*call).is_some_and(|caller| !Call { caller, callee: *call }.is_between_services())
        };
        Self(calls.filter(is_own_job).map(StoredSpan::index).collect())
    }

    pub(super) fn contains(&self, span: StoredSpan<'_>) -> bool {
        self.0.contains(&span.index())
    }

    /// `serving` is by trace: whether it serves a call or message.
    pub(super) fn role_of(&self, span: StoredSpan<'_>, serving: &[bool]) -> Role {
        if self.contains(span) {
            Role::Job
        } else if serving[span.trace()] {
            Role::Request
        } else {
            Role::Unserved
        }
    }
}
