//! The requests that took longest: with their asynchronous parts and linked jobs, and without the time in which they waited for work.

use super::linked::LinkedTrace;
use super::{SLOWEST, extent, path_steps};
use causet_checkers::order::Sort;
use causet_report::outcome::SlowTrace;
use causet_traces::calls::Family;
use causet_traces::causal::{CausalOutline, span_ref};
use causet_traces::latency::TracePath;
use causet_traces::store::{SpanStore, StoredSpan};
use foldhash::HashSet;
use std::cmp::Reverse;

/// Minimum number of digits shown of a trace id.
const PREFIX: usize = 12;

struct Request<'a> {
    root: StoredSpan<'a>,
    duration_ns: u64,
    /// `None` if all its work lies within the root span.
    work: Option<LinkedTrace<'a>>,
}

/// O(n log n).
pub(super) fn slowest(store: &SpanStore, graph: &CausalOutline) -> Vec<SlowTrace> {
    let family = graph.family();

    // A job of several requests counts for the earliest one, which waited longest. So each job is visited once.
    let mut roots = longest_roots(store, family);
    if store.has_links() {
        roots.order_by_key(|root| (root.start(), root.trace_id()));
    }

    let rank = |request: &Request<'_>| (Reverse(request.duration_ns), request.root.trace());
    let mut taken = HashSet::default();
    let mut slow: Vec<Request<'_>> = Vec::new();
    for root in roots {
        let request = Request::new(family, root, &mut taken);
        slow.insert(slow.partition_point(|known| rank(known) <= rank(&request)), request);
        slow.truncate(SLOWEST);
    }
    slow.iter().map(|request| request.describe(family)).collect()
}

/// A trace with several roots is listed once, since a row shows all of it.
fn longest_roots<'a>(store: &'a SpanStore, family: &'a Family) -> Vec<StoredSpan<'a>> {
    let mut by_trace: Vec<Option<StoredSpan<'a>>> = vec![None; store.traces().len()];
    for root in family.awaited_requests(store) {
        let longest = &mut by_trace[root.trace()];
        if longest.is_none_or(|known| known.duration() < root.duration()) {
            *longest = Some(root);
        }
    }
    by_trace.into_iter().flatten().collect()
}

impl<'a> Request<'a> {
    fn new(family: &'a Family, root: StoredSpan<'a>, taken: &mut HashSet<u32>) -> Self {
        let store = root.store();
        let own = family.by_trace().of(root.trace() as u32);
        let busy = family.account(store).busy(root);

        let has_jobs = family.continuations(store).is_some_and(|all| own.iter().any(|at| !all.jobs(*at).is_empty()));
        if !has_jobs && own.iter().all(|span| is_nested(family, root, store.span(*span as usize))) {
            return Self { root, duration_ns: busy, work: None };
        }

        // A worker may have begun to poll before the request. A request without times has no duration, whenever its jobs end.
        let work = LinkedTrace::new(store, family, root.trace(), usize::MAX, taken);
        let (from, own_end) = extent(work.spans.iter().copied().filter(|(span, _)| span.trace() == root.trace()));
        let (_, last_end) = extent(work.spans.iter().copied());
        let to = if own_end > 0 { last_end } else { from };
        Self { root, duration_ns: (to - from).saturating_sub(root.duration() - busy), work: Some(work) }
    }

    fn describe(&self, family: &Family) -> SlowTrace {
        let (root, store) = (self.root, self.root.store());
        let own = family.by_trace().of(root.trace() as u32);
        let mut path = match &self.work {
            Some(work) => TracePath::through_links(store, family, root, &work.spans, &work.senders),
            None => TracePath::new(store, family, root),
        };
        path.add_later_fragments(store, family, root);

        // The shares stand beside the duration of the trace, and must not hide that the path covers only a part of it.
        let mut critical_path = path_steps(store, family, &path);
        let explained_ns = critical_path.iter().map(|step| step.self_ns).fold(0, u64::saturating_add);
        // The poll of a worker may have begun long before the request, which needs no explanation.
        let last_end = own.iter().map(|span| store.span(*span as usize).end()).max().unwrap_or(0);
        let since_request_ns = self.duration_ns.min(last_end.saturating_sub(root.start()));
        if explained_ns < since_request_ns - since_request_ns / 10 {
            critical_path.iter_mut().for_each(|step| step.share = step.self_ns as f64 / self.duration_ns as f64);
        }

        SlowTrace {
            trace_id: format!("{:032x}", root.trace_id()),
            prefix: prefix(store, root.trace_id()),
            root: span_ref(store, root.index()),
            duration_ns: self.duration_ns,
            root_ns: family.by_waits(store).duration(root),
            spans: own.len() as u64,
            errors: own.iter().filter(|span| store.span(**span as usize).has_failed()).count() as u64,
            critical_path,
        }
    }
}

/// Whether a span is the root or lies within its parent. If all do, as is usual, no clock needs to be aligned.
#[inline]
fn is_nested(family: &Family, root: StoredSpan<'_>, span: StoredSpan<'_>) -> bool {
    let contains = |parent: StoredSpan<'_>| parent.start() <= span.start() && span.end() <= parent.end();
    span.is_timed() && family.upwards(span).nth(1).map_or(span.index() == root.index(), contains)
}

/// The shortest unique prefix of a trace id, but at least [`PREFIX`] digits. The zeros that begin an id of 64 bits say
/// nothing, and are not counted. O(traces).
fn prefix(store: &SpanStore, id: u128) -> String {
    let others = store.traces().iter().filter(|other| **other != id);
    let same = others.map(|other| (other ^ id).leading_zeros() as usize / 4).max().unwrap_or(0);
    let zeros = Some(id.leading_zeros() as usize / 4).filter(|zeros| *zeros >= PREFIX).unwrap_or(0);
    format!("{id:032x}")[..(zeros + PREFIX).max(same + 1).min(32)].to_owned()
}
