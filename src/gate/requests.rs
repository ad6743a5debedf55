//! `requests.error_rate`: the share of the requests that failed. A request is one trace, and has the outcome of its root span.

use super::judge::Subject;
use super::measure::Measured;
use crate::calls::Sampling;
use crate::conditions::Condition;
use crate::store::StoredSpan;
use crate::units::counted;

/// What a trace shows of its request. `None`: it depends on a span that is missing, has not ended, lacks attributes or
/// is undecided.
struct Request<'a> {
    /// Its root span, or a failed one of several.
    root: StoredSpan<'a>,
    is_selected: Option<bool>,
    has_failed: Option<bool>,
}

/// `selection` is a condition on root spans; without one, all requests count.
fn request<'a>(spans: &[u32], selection: Option<&Condition>, subject: &Subject<'a>) -> Option<Request<'a>> {
    let (store, family) = (subject.store, subject.graph.family());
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

/// Requests of unknown outcome count as successes in the value, and as either in the range. O(spans).
pub(super) fn error_rate(selection: Option<&Condition>, subject: &Subject<'_>) -> Measured {
    let sampling = Sampling::new(subject.store);
    let max_weight = sampling.max_weight();
    let (store, family) = (subject.store, subject.graph.family());
    let found = family.by_trace().iter().filter_map(|spans| request(spans, selection, subject));
    let (polls, background) = (family.idle_polls(store), family.may_be_background(store));
    let (mut found, polls): (Vec<_>, Vec<_>) = found.partition(|request| !polls[request.root.trace()]);
    // A selection of nothing else is meant for them.
    if found.is_empty() && selection.is_some() {
        found = polls;
    }
    let (mut exemplars, mut undecided, mut requests, mut in_background) = (Vec::new(), Vec::new(), 0, 0.0);
    // Weights of the requests that are certainly selected, and of those that may be further failures or successes.
    let (mut all, mut failed, mut succeeded, mut may_fail, mut may_succeed) = (0.0, 0.0, 0.0, 0.0, 0.0);
    for Request { root, is_selected, has_failed } in found {
        let weight = sampling.weight(root);
        if is_selected.is_some() {
            requests += 1;
            all += weight;
        }
        match (is_selected, has_failed) {
            (Some(_), Some(true)) => {
                failed += weight;
                exemplars.push(root.index());
            }
            (Some(_), Some(false)) => {
                succeeded += weight;
                in_background += if background[root.trace()] { weight } else { 0.0 };
            }
            (None, Some(true)) => may_fail += weight,
            (None, Some(false)) => may_succeed += weight,
            (_, None) if root.is_undecided() && root.parent() == 0 => {
                may_fail += weight;
                may_succeed += weight;
                undecided.push(root.index());
            }
            // A missing root may have had any weight.
            (_, None) => {
                may_fail += max_weight;
                may_succeed += max_weight;
                undecided.extend(root.is_undecided().then_some(root.index()));
            }
        }
    }
    if requests == 0 {
        let of = "no root span matches".to_owned();
        return Measured { value: None, range: (0.0, 1.0), of, ..Measured::default() };
    }
    let known = failed + succeeded;
    let range = (failed / (known + may_succeed), (failed + may_fail) / (known + may_fail));
    let if_mistaken = selection.is_none().then(|| (failed + may_fail) / (known - in_background + may_fail));
    Measured { value: Some(failed / all), range, exemplars, of: counted(requests, "request"), undecided, if_mistaken }
}
