//! `sequential-calls`: different calls that a span makes one after the other, where they could run at the same time.

use crate::detect::prelude::*;
use causet_report::statistics::Histogram;

/// The detector.
pub(crate) const DETECTOR: Detector = Detector {
    entry: Entry::documented("sequential-calls", include_str!("../docs/sequential-calls.md")),
    thresholds: &[
        threshold("least-calls", 3.0, "calls", "Minimum number of calls by one span"),
        threshold("least-saving", 500.0, "ms", "Minimum time that the span would save (median)"),
        threshold("least-share", 0.3, "ratio", "Minimum share of the span's time that it would save"),
        threshold("medium-saving", 2000.0, "ms", "Minimum time that the span would save for severity medium"),
    ],
    tally,
    reference: None,
    judge,
};

fn tally(view: &View<'_>, thresholds: &Thresholds) -> Tally {
    let store = view.store;
    let least = thresholds.get("least-calls").max(2.0) as usize;
    let mut savings: Vec<(u32, u64)> = Vec::new();
    let mut names = Vec::new();
    outgoing_calls(view, least, |span, calls| {
        let call = |&call: &u32| store.span(call as usize);
        // Repeated calls of one operation are the subject of `n-plus-one`.
        let mut differ = || {
            names.clear();
            names.extend(calls.iter().map(|&span| view.identity(span)));
            names.sort_unstable();
            names.dedup();
            names.len() >= least
        };
        let times = || calls.iter().map(|span| call(span).duration());
        let saving = times().fold(0, u64::saturating_add) - times().max().unwrap_or(0);
        // A call after a failed one may be its fallback.
        let succeed = || calls.iter().all(|span| !view.has_failed(*span));
        if saving > 0 && succeed() && is_sequential(store, calls) && differ() {
            savings.push((span, saving.min(store.span(span as usize).duration())));
        }
    });
    Tally::by_operation(view, savings, |savings| {
        let durations = savings.iter().map(|&(span, saving)| (saving, store.span(span as usize).duration()));
        let most_first = savings.iter().map(|&(span, saving)| (descending(saving), span));
        Counts { found: Examples::new(store, most_first), durations: Histogram::of(durations), ..Counts::default() }
    })
}

fn judge(tally: &Tally, _: &Tally, thresholds: &Thresholds) -> Vec<Finding> {
    of_operations(&DETECTOR, tally, |_, counts| {
        let saving = counts.durations.quantile(0.5)?;
        // The parts are the durations of the whole spans.
        let (ms, share) = (saving as f64 / 1e6, 1.0 / counts.durations.part_share());
        let title = format!(
            "{} make their calls one after the other: at the same time, they would take {} less ({:.0} %)",
            some_of(counts.found.count, counts.calls, "span"),
            duration(saving),
            share * 100.0
        );
        let evidence = vec![
            evidence("saving-median", ms, "ms"),
            evidence("saving-share", share, "ratio"),
            evidence("spans", counts.found.count as f64, "spans"),
        ];
        let severity = if ms >= thresholds.get("medium-saving") { Severity::Medium } else { Severity::Low };
        let is_worth_it = ms >= thresholds.get("least-saving") && share >= thresholds.get("least-share");
        is_worth_it.then_some((severity, title, evidence))
    })
}
