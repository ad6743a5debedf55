//! `requests.error_rate`: the share of the requests that failed. A request is one trace, and has the outcome of its root span.

use super::job_traces::JobTraces;
use super::subject::Observed;
use super::tally::{Examples, Rate};
use crate::calls::Sampling;
use crate::conditions::Condition;
use crate::store::StoredSpan;

/// What a trace shows of its request. `None`: it depends on a span that is missing, has not ended, lacks attributes or
/// is undecided.
struct Request<'a> {
    /// Its root span, or a failed one of several.
    root: StoredSpan<'a>,
    is_selected: Option<bool>,
    has_failed: Option<bool>,
}

/// `selection` is a condition on root spans; without one, all requests count.
fn request<'a>(spans: &[u32], selection: Option<&Condition>, subject: &Observed<'a>) -> Option<Request<'a>> {
    let (store, family) = (subject.store, subject.family);
    let tops = spans.iter().map(|&span| store.span(span as usize)).filter(|span| family.parent(span.index()).is_none());
    // `Family::roots` prefers the longest part of a broken trace, which may be a healthy orphan beside a failed root.
    let (mut roots, orphans): (Vec<_>, Vec<_>) = tops.partition(|span| span.parent() == 0);
    let accepts_gaps = subject.missing.is_none();
    if roots.is_empty() {
        if !accepts_gaps {
            let is_selected = selection.is_none().then_some(true);
            return Some(Request { root: *orphans.first()?, is_selected, has_failed: None });
        }
        roots = orphans;
    }
    let answer = |condition: &Condition, root| condition.answer(store, root).or(accepts_gaps.then_some(false));
    let candidates = roots.into_iter().map(|root| Request {
        root,
        is_selected: selection.map_or(Some(true), |selection| answer(selection, root)),
        has_failed: answer(&Condition::Failed, root).filter(|_| !root.is_undecided()),
    });
    let rank = |answer: Option<bool>| answer.map_or(1, |is_true| 2 * u8::from(is_true));
    let candidates = candidates.filter(|request| request.is_selected != Some(false));
    candidates.max_by_key(|request| (rank(request.has_failed), rank(request.is_selected)))
}

/// The requests, and the polls of idle workers. Those of unknown outcome count as successes in the value, and as either in the
/// range. O(spans).
pub(super) fn gather(selection: Option<&Condition>, subject: &Observed<'_>, undecided: &mut Vec<usize>) -> [Rate; 2] {
    let (store, family) = (subject.store, subject.family);
    let (sampling, polls, serving) = (Sampling::new(store), family.idle_polls(store), family.serving_traces(store));
    let (mut rates, mut failures) = (<[Rate; 2]>::default(), Vec::new());
    let requests = || family.by_trace().iter().filter_map(|spans| request(spans, selection, subject));
    let jobs = JobTraces::among(store, family, requests().map(|request| request.root));
    for Request { root, is_selected, has_failed } in requests() {
        let (rate, weight) = (&mut rates[usize::from(polls[root.trace()])], sampling.weight(root));
        rate.has_any = true;
        if is_selected.is_some() {
            rate.count.all += 1;
            rate.all += weight;
        }
        undecided.extend(root.is_undecided().then_some(root.index()).filter(|_| has_failed.is_none()));
        match (is_selected, has_failed) {
            (Some(_), Some(true)) => {
                rate.add_failure(weight, jobs.role_of(root, &serving));
                failures.push(root.index());
            }
            (Some(_), Some(false)) => rate.add_success(weight, jobs.role_of(root, &serving)),
            (None, Some(true)) => rate.may_fail += weight,
            (None, Some(false)) => rate.may_succeed += weight,
            (_, None) if root.is_undecided() && root.parent() == 0 => {
                rate.may_fail += weight;
                rate.may_succeed += weight;
            }
            // A missing root may have had any weight.
            (_, None) => rate.count.unseen += 1,
        }
    }
    rates[0].count.examples = Examples::first(store, &failures);
    rates
}
