//! `concurrency-limit`: spans whose calls wait for a free worker or connection of a pool.

use crate::detect::prelude::*;
use causet_report::statistics::{Histogram, covered, grouped, sorted};
use causet_traces::store::SpanStore;

/// The detector.
pub(crate) const DETECTOR: Detector = Detector {
    entry: Entry::documented("concurrency-limit", include_str!("../docs/concurrency-limit.md")),
    thresholds: &[
        threshold("least-rounds", 3.0, "times", "Minimum number of calls by one span, as a multiple of the limit"),
        threshold("least-saving", 100.0, "ms", "Minimum time that the span would save without the limit (median)"),
        threshold("least-share", 0.3, "ratio", "Minimum share of the span's time that it would save"),
        threshold("medium-saving", 2000.0, "ms", "Minimum time that the span would save for severity medium"),
    ],
    tally,
    reference: None,
    judge,
};

/// With fewer calls, their times may fit a pool by chance.
const MIN_CALLS: usize = 8;

fn tally(view: &View<'_>, thresholds: &Thresholds) -> Tally {
    let (store, rounds) = (view.store, thresholds.get("least-rounds"));
    let mut limited: Vec<(u32, (usize, u64))> = Vec::new();
    outgoing_calls(view, MIN_CALLS, |span, calls| {
        // Other calls may come before and after those that share a pool.
        let by_name = grouped(calls.iter().map(|&call| (store.span(call as usize).name(), call)));
        let mut groups = [calls].into_iter().chain(by_name.iter().map(|(_, calls)| &**calls));
        let found = groups.find_map(|calls| limit_and_saving(store, calls, rounds));
        limited.extend(found.map(|(limit, saving)| (span, (limit, saving.min(store.span(span as usize).duration())))));
    });
    Tally::by_operation(view, limited, |limited| {
        let savings = limited.iter().map(|&(span, (_, saving))| (saving, store.span(span as usize).duration()));
        Counts {
            found: Examples::new(store, limited.iter().map(|&(span, (_, saving))| (descending(saving), span))),
            durations: Histogram::of(savings),
            peaks: [limited.iter().map(|(_, (limit, _))| *limit as i64).max(), None, None, None],
            ..Counts::default()
        }
    })
}

/// The size of the pool that some calls wait for, if any, and the time that they would save without it.
fn limit_and_saving(store: &SpanStore, calls: &[u32], rounds: f64) -> Option<(usize, u64)> {
    let limit = if calls.len() >= MIN_CALLS { at_once(store, calls) } else { 0 };
    (limit > 1 && calls.len() as f64 >= rounds * limit as f64 && waits_for_slots(store, calls, limit)).then(|| {
        let calls = || calls.iter().map(|&call| store.span(call as usize));
        let mut intervals: Vec<_> = calls().map(|call| (call.start(), call.start() + call.duration())).collect();
        (limit, covered(&mut intervals) - calls().map(|call| call.duration()).max().unwrap_or(0))
    })
}

/// Whether nine in ten of the later calls begin as soon as a slot is free: within a twentieth of the median call.
fn waits_for_slots(store: &SpanStore, calls: &[u32], limit: usize) -> bool {
    let calls = || calls.iter().map(|&call| store.span(call as usize));
    let (starts, ends) = (sorted(calls().map(|call| call.start())), sorted(calls().map(|call| call.end())));
    let tolerance = sorted(calls().map(|call| call.duration()))[starts.len() / 2] / 20;
    let prompt =
        starts[limit..].iter().zip(&ends).filter(|(start, freed)| start.abs_diff(**freed) <= tolerance).count();
    10 * prompt >= 9 * (starts.len() - limit)
}

fn judge(tally: &Tally, _: &Tally, thresholds: &Thresholds) -> Vec<Finding> {
    of_operations(&DETECTOR, tally, |_, counts| {
        let (saving, limit) = (counts.durations.quantile(0.5)?, counts.peaks[0]?);
        // The parts are the durations of the whole spans.
        let (ms, share) = (saving as f64 / 1e6, 1.0 / counts.durations.part_share());
        let title = format!(
            "{} run at most {limit} calls at a time, and start the next when one ends: without this limit, they would take up to {} less ({:.0} %)",
            some_of(counts.found.count, counts.calls, "span"),
            duration(saving),
            share * 100.0
        );
        let evidence = vec![
            evidence("limit", limit as f64, "calls"),
            evidence("saving-median", ms, "ms"),
            evidence("saving-share", share, "ratio"),
        ];
        let severity = if ms >= thresholds.get("medium-saving") { Severity::Medium } else { Severity::Low };
        let is_worth_it = ms >= thresholds.get("least-saving") && share >= thresholds.get("least-share");
        is_worth_it.then_some((severity, title, evidence))
    })
}
