//! `error-status`: operations whose calls fail, and where those errors began.

use crate::detect::prelude::*;
use causet_traces::calls::{Because, Failures, Operation, SpanWeights};
use causet_traces::causal::span_ref;
use causet_traces::store::StoredSpan;

/// The detector.
pub(crate) const DETECTOR: Detector = Detector {
    entry: Entry::documented("error-status", include_str!("../docs/error-status.md")),
    thresholds: &[
        threshold("medium-share", 0.05, "ratio", "Minimum share of failed calls for severity medium"),
        threshold("high-share", 0.5, "ratio", "Minimum share of failed calls for severity high"),
        threshold("critical-share", 0.9, "ratio", "Minimum share of failed calls for severity critical"),
        threshold("critical-calls", 20.0, "calls", "Minimum number of calls for severity critical"),
    ],
    tally,
    reference: None,
    judge,
};

/// Index in [`Counts::sums`] of errors that no other failed span explains.
const ORIGINS: usize = 0;
/// Indices of the calls and errors that sampling or pruning left out, in thousandths.
const UNRECORDED_CALLS: usize = 1;
const UNRECORDED_ERRORS: usize = 2;
const THOUSAND: f64 = 1000.0;
/// Name of the number of errors that began here in the evidence.
pub(crate) const ORIGINS_NAME: &str = "errors-that-began-here";

fn tally<'a>(view: &View<'a>, _: &Thresholds) -> Tally {
    let (store, calls) = (view.store, view.reduced);
    let (failures, account) = (Failures::new(store), view.account());
    // The failed spans that explain each other, down to the inner span in which the error began.
    let failed_way = |span: usize| {
        let mut way: Vec<StoredSpan<'_>> =
            account.way(store.span(span)).filter(|span| calls.has_failed(*span)).collect();
        way.extend(way.last().and_then(|last| calls.answer(*last)).filter(|visit| calls.has_failed(*visit)));
        way
    };
    // A server that states no outcome has that of its client.
    let witness = |span: StoredSpan<'a>| calls.upwards(span).take(2).find(|end| end.has_failed()).unwrap_or(span);
    let note = |span| {
        let way = failed_way(span);
        // Use the message of the error that caused the others, because it is the most specific.
        let mut messages = way.iter().rev().map(|&span| failures.reason(witness(span)));
        let text = messages.find(|text| !text.is_empty()).unwrap_or_default().into_owned();
        Note { text, cause: way[1..].last().map(|origin| span_ref(store, origin.index())) }
    };
    let is_fallout =
        |span: usize| [store.span(span), witness(store.span(span))].iter().any(|end| account.is_fallout(*end));
    let is_surplus = |span: usize| {
        let mut above = [store.span(span), witness(store.span(span))].into_iter().flat_map(|end| calls.upwards(end));
        above.any(
            |end| matches!(account.because(end), Some(Because::Cancelled(by)) if !calls.has_failed(store.span(by))),
        )
    };
    // If the span that a timeout waited for did not fail, the timeout is the first error.
    let is_caused = |span: usize| {
        is_fallout(span) || {
            let span = store.span(span);
            let mut below = account.way(span).skip(1).chain(calls.answer(span));
            below.any(|below| calls.has_failed(below) && !calls.is_inner(below))
        }
    };
    // An inner span is only reported for an error of its own.
    let has_failed =
        |span: StoredSpan<'_>| calls.has_failed(span) && !(calls.is_inner(span) && account.because(span).is_some());
    let errors = calls.failed_ends(store).ones().filter(|span| has_failed(store.span(*span)));
    let errors = errors.map(|span| (span as u32, is_caused(span)));
    let mut tally = Tally::by_operation(view, errors, |errors| {
        let origins = errors.iter().filter(|(_, is_caused)| !is_caused).count() as u64;
        let has_fallout = errors.iter().any(|(span, _)| is_fallout(*span as usize)).then_some(1);
        let has_real_cause =
            errors.iter().any(|(span, is_caused)| *is_caused && !is_surplus(*span as usize)).then_some(1);
        let is_stream = |span: u32| view.graph.family().is_stream(store.span(span as usize));
        let has_other_errors = errors.iter().any(|(span, _)| !is_stream(*span)).then_some(1);
        // Prefer an example in which the error began.
        let ranked = errors.iter().map(|(span, is_caused)| (i64::from(*is_caused), *span));
        let found = Examples::noted(store, ranked, note);
        Counts {
            found,
            sums: [origins, 0, 0],
            peaks: [has_fallout, has_other_errors, has_real_cause, None],
            ..Counts::default()
        }
    });
    let weights = SpanWeights::new(store);
    if !weights.are_all_one() {
        let add = |sums: &mut [u64; 3], span: StoredSpan<'_>| {
            let unrecorded = ((weights.in_rate(span) - 1.0) * THOUSAND) as u64;
            sums[UNRECORDED_CALLS] = sums[UNRECORDED_CALLS].saturating_add(unrecorded);
            sums[UNRECORDED_ERRORS] = sums[UNRECORDED_ERRORS].saturating_add(unrecorded * u64::from(has_failed(span)));
        };
        for (operation, sums) in store.classes().collect(store, |span| Some(Operation::of(span)), add) {
            tally.add(named(store, &[operation.service, operation.name]), Counts { sums, ..Counts::default() });
        }
    }
    tally
}

fn judge(tally: &Tally, _: &Tally, thresholds: &Thresholds) -> Vec<Finding> {
    of_operations(&DETECTOR, tally, |_, counts| {
        let Counts { calls, found, sums, .. } = counts;
        let (message, errors, origins) = (&found.spans.first()?.note.text, found.count, sums[ORIGINS]);
        let weighted = |recorded: u64, unrecorded: usize| recorded as f64 + sums[unrecorded] as f64 / THOUSAND;
        let share = weighted(errors, UNRECORDED_ERRORS) / weighted(*calls, UNRECORDED_CALLS);
        let whole = severity(share, *calls, thresholds);
        let mut title = some_of(errors, *calls, "call") + " failed";
        if (share / (errors as f64 / *calls as f64)).ln().abs() > 0.01 {
            title += &format!(" ({:.2} % before sampling or pruning)", share * 100.0);
        }
        let [has_fallout, _, has_real_cause, _] = counts.peaks.map(|peak| peak.is_some());
        let caused = match (has_fallout, has_real_cause) {
            (true, false) => "cancelled once other calls had answered",
            (true, true) => "caused by other calls that failed or timed out",
            (false, _) => "caused by failed downstream calls",
        };
        if origins == 0 {
            title += &format!(", all {caused}");
        } else if origins < errors {
            title += &format!(", {} of them {caused}", errors - origins);
        }
        if !message.is_empty() {
            title += &format!(": {message}");
        }
        let mut numbers = vec![
            evidence("errors", errors as f64, "spans"),
            evidence("calls", *calls as f64, "spans"),
            evidence("error-share", share, "ratio"),
            evidence(ORIGINS_NAME, origins as f64, "spans"),
        ];
        if counts.peaks[1].is_none() {
            numbers.push(evidence(causet_report::outcome::Finding::EXPIRED_STREAMS, errors as f64, "spans"));
        }
        Some((if origins == 0 { lower(whole) } else { whole }, title, numbers))
    })
}

fn severity(share: f64, calls: u64, thresholds: &Thresholds) -> Severity {
    if share >= thresholds.get("critical-share") && calls as f64 >= thresholds.get("critical-calls") {
        return Severity::Critical;
    }
    by_share(share, thresholds)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::detect::found_by;
    use causet_traces::store::{NewSpan, StoreBuilder};

    #[test]
    fn severity_follows_the_share() {
        for (calls, errors, severity) in [
            (1, 1, Severity::High),
            (2, 1, Severity::High),
            (20, 1, Severity::Medium),
            (100, 1, Severity::Low),
            (20, 18, Severity::Critical),
        ] {
            let mut builder = StoreBuilder::new();
            for id in 1..=calls {
                let status_code = if id <= errors { 2 } else { 0 };
                builder.span(NewSpan { trace_id: 1, id, status_code, ..NewSpan::default() });
            }
            let found = found_by(&DETECTOR, &builder.finish());
            assert_eq!(found.iter().map(|finding| finding.severity).collect::<Vec<_>>(), [severity], "of {calls}");
        }
    }

    /// Each `order` makes a `query` that fails. Most queries are made by other spans, one per second, and succeed.
    #[test]
    fn the_cause_comes_first_and_with_its_time() {
        let mut builder = StoreBuilder::new();
        let [order, query, message] = ["order", "query", "disk full"].map(|text| builder.string(text));
        for second in 1..=600 {
            let (trace_id, start) = (u128::from(second), second * 1_000_000_000);
            let span = NewSpan { trace_id, start, end: start + 1, ..NewSpan::default() };
            let failed = second > 570;
            let status_code = if failed { 2 } else { 0 };
            if failed {
                builder.span(NewSpan { id: 1, name: order, status_code, ..span });
            }
            let status_message = if failed { message } else { span.status_message };
            builder.span(NewSpan {
                id: 2,
                parent: u64::from(failed),
                name: query,
                status_code,
                status_message,
                ..span
            });
        }
        let mut found = found_by(&DETECTOR, &builder.finish());
        crate::detect::rank(&mut found);
        let told: Vec<_> = found.iter().map(|finding| (&*finding.title, finding.severity, finding.since_ns)).collect();
        let caused = "30 of 30 calls failed, all caused by failed downstream calls: disk full";
        assert_eq!(
            told,
            [
                ("30 of 600 calls failed: disk full", Severity::Medium, Some(571_000_000_000)),
                (caused, Severity::High, None)
            ]
        );
        assert_eq!(found[1].cause, Some(found[0].span.clone()));
    }

    #[test]
    fn errors_of_callers_are_told_from_those_that_caused_them() {
        let mut builder = StoreBuilder::new();
        let (outer, inner) = (builder.string("outer"), builder.string("inner"));
        let span = |id, parent, name| NewSpan { trace_id: 1, id, parent, name, status_code: 2, ..NewSpan::default() };
        builder.span(span(1, 0, outer));
        builder.span(span(2, 1, inner));
        let found = found_by(&DETECTOR, &builder.finish());
        let told: Vec<(&str, Severity)> = found.iter().map(|finding| (&*finding.title, finding.severity)).collect();
        assert_eq!(
            told,
            [
                ("1 of 1 call failed", Severity::High),
                ("1 of 1 call failed, all caused by failed downstream calls", Severity::Medium),
            ]
        );
    }
}
