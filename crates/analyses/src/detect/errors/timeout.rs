//! `timeout`: calls whose caller gave up while the callee was still working.

use crate::detect::prelude::*;
use causet_report::statistics::Histogram;
use causet_traces::calls::{Because, Call, Failures, Reply};
use causet_traces::store::{SpanKind, StoredSpan};
use std::collections::BTreeMap;

/// The detector.
pub(crate) const DETECTOR: Detector = Detector {
    entry: Entry::documented("timeout", include_str!("../docs/timeout.md")),
    thresholds: &[
        threshold("least-calls", 1.0, "calls", "Minimum number of such calls to report"),
        threshold("least-excess", 10.0, "ms", "Minimum time for which the callee continued"),
        threshold("medium-share", 0.05, "ratio", "Minimum share of such calls for severity medium"),
        threshold("high-share", 0.5, "ratio", "Minimum share of such calls for severity high"),
    ],
    tally,
    reference: None,
    judge,
};

fn tally(view: &View<'_>, thresholds: &Thresholds) -> Tally {
    let excess = (thresholds.get("least-excess") * 1e6) as u64;
    let found = given_up(view).filter(|(.., over)| *over >= excess).map(|(caller, callee, _)| (caller, callee));
    let account = view.account();
    let is_cancelled = |caller| matches!(account.because(caller), Some(Because::Cancelled(_)));
    let found = found.chain(at_deadline(view)).filter(|(caller, _)| !is_cancelled(*caller));
    // Of several callees, the last one is named.
    let found: BTreeMap<u32, _> = found.map(|(caller, callee)| (caller.index() as u32, (caller, callee))).collect();
    Tally::by_operation(view, found, |found| {
        let durations = Histogram::of(found.iter().map(|(_, (caller, _))| (caller.duration(), 0)));
        let callee = |span| {
            let (caller, callee) = *known(found, span);
            let origin = account.origin(caller);
            // The time may also have gone before this call began.
            let is_below = view.reduced.upwards(origin).take(HIGHEST).any(|above| above.index() == callee.index());
            let doing = match origin.service_text() {
                holder if !is_below || [caller, callee].iter().any(|end| end.service_text() == holder) => {
                    "working".to_owned()
                }
                holder => format!("waiting for {holder}"),
            };
            Note { text: format!("{} was still {doing}", callee.service_text()), cause: None }
        };
        let found = Examples::noted(view.store, found.iter().map(|(span, _)| (0, *span)), callee);
        Counts { found, durations, ..Counts::default() }
    })
}

fn judge(tally: &Tally, _: &Tally, thresholds: &Thresholds) -> Vec<Finding> {
    of_operations(&DETECTOR, tally, |_, counts| {
        let Counts { calls, found, durations, .. } = counts;
        let (callee, after) = (&found.spans.first()?.note.text, durations.quantile(0.5)?);
        let title = format!(
            "{} gave up after {} (median) while {callee}",
            some_of(found.count, *calls, "call"),
            duration(after)
        );
        let evidence = vec![
            evidence("given-up", found.count as f64, "spans"),
            evidence("calls", *calls as f64, "spans"),
            evidence("given-up-after", after as f64 / 1e6, "ms"),
        ];
        let severity = by_share(found.count as f64 / *calls as f64, thresholds);
        (found.count as f64 >= thresholds.get("least-calls")).then_some((severity, title, evidence))
    })
}

/// Failed calls whose callee worked longer than the caller waited: the spans of both, and the difference. Only durations
/// are compared, since the clocks may differ.
pub(crate) fn given_up<'a>(view: &View<'a>) -> impl Iterator<Item = (StoredSpan<'a>, StoredSpan<'a>, u64)> {
    view.failed().flat_map(|caller| view.calls_by(caller)).filter_map(|Call { caller, callee }| {
        let waited = caller.duration() > 0 && callee.kind() != SpanKind::Consumer;
        let over = callee.duration().checked_sub(caller.duration()).filter(|over| waited && *over > 0)?;
        (view.graph.family().reply(callee) < Some(Reply::Presumed)).then_some((caller, callee, over))
    })
}

/// Calls that were cut off at a deadline: the caller, or the span that made the call, has the code for it, and the callee worked
/// until the end. A callee that notices the cancellation does not work longer than its caller waits.
fn at_deadline<'a>(view: &View<'a>) -> impl Iterator<Item = (StoredSpan<'a>, StoredSpan<'a>)> {
    let (store, family, failures) = (view.store, view.reduced, Failures::new(view.store));
    let expired = view.failed().filter(|span| failures.is_deadline(*span));
    let callers: Vec<_> = expired.flat_map(|span| family.children_of(span).chain([span])).collect();
    let is_cut_off = move |Call { caller, callee }: &Call<'a>| {
        let parent = family.parent(caller.index()).map(|parent| store.span(parent));
        let own_parent = parent.filter(|parent| parent.process_id() == caller.process_id());
        let mut expired = [Some(*caller), own_parent]
            .into_iter()
            .flatten()
            .filter(|span| span.has_failed() && failures.is_deadline(*span));
        let is_nearly =
            |part: StoredSpan<'_>, whole: StoredSpan<'_>| part.duration() > whole.duration() - whole.duration() / 20;
        // A callee with the code had a deadline of its own, and the caller only passes that on.
        let has_responded =
            failures.has_http_code(*caller) && family.answer(*caller).is_some_and(|of| family.has_failed(of));
        expired.any(|span| is_nearly(*callee, span))
            && callee.kind() != SpanKind::Consumer
            && !(failures.is_deadline(*callee) || has_responded && !callee.has_failed())
    };
    callers
        .into_iter()
        .flat_map(|caller| view.calls_by(caller))
        .filter(is_cut_off)
        .map(|call| (call.caller, call.callee))
}
