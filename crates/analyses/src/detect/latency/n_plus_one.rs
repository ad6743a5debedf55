//! `n-plus-one`: a span that makes many sequential calls of one operation, where a single call would do.

use crate::detect::prelude::*;
use causet_checkers::order::Sort;
use causet_traces::calls::Databases;
use causet_traces::store::{Any, SpanKind, Sym};

/// The detector.
pub(crate) const DETECTOR: Detector = Detector {
    entry: Entry::documented("n-plus-one", include_str!("../docs/n-plus-one.md")),
    thresholds: &[
        threshold("least-calls", 10.0, "calls", "Minimum number of calls of one operation by one span to report"),
        threshold("medium-share", 0.3, "ratio", "Minimum share of the callers' time for severity medium"),
        threshold("high-share", 0.6, "ratio", "Minimum share of the callers' time for severity high"),
        threshold("high-time", 500.0, "ms", "Minimum time per caller for severity high"),
    ],
    tally,
    reference: None,
    judge,
};

/// Indices in [`Counts::sums`]: the time in the calls and in their callers, in nanoseconds.
const TAKEN: usize = 0;
const OF: usize = 1;

/// A span with loops, and the service and the name of their calls.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
struct LoopOwner {
    parent: usize,
    names: [Sym; 2],
}

fn tally(view: &View<'_>, thresholds: &Thresholds) -> Tally {
    let store = view.store;
    let least = thresholds.get("least-calls").max(2.0) as usize;
    let (mut tally, databases) = (Tally::default(), Databases::new(store));
    let generation = store.key("gen_ai.operation.name");
    let function = store.key("causet.op.f");
    let mut loops = Vec::new();
    let summaries = view.graph.family().summaries(store);
    let size = |call: &u32| summaries.of(*call as usize).map_or(1, |summary| summary.count);
    let recorded =
        repeated_calls(view, least, |call| summaries.of(call as usize).is_none().then(|| view.identity(call)));
    for (parent, calls) in recorded.into_iter().chain(summarized_loops(view)) {
        let first = store.span(calls[0] as usize);
        let leaves = |call: &&u32| {
            let call = store.span(**call as usize);
            call.kind() == SpanKind::Client
                || call.service() != store.span(parent).service()
                || databases.is_named_by(call)
        };
        let fine = |call: &&u32| !view.has_failed(**call);
        let enough = calls.iter().filter(leaves).map(size).sum::<usize>() >= least
            && calls.iter().filter(fine).map(size).sum::<usize>() >= least;
        // Each turn of a conversation with a model needs the one before it.
        let operation = generation.and_then(|key| first.attribute(key));
        let is_conversation = matches!(operation, Some(Any::Str(name)) if store.text(name) != "embeddings");
        // A client's operation is one request, so it repeats a call only until a server accepts it.
        let caller = store.span(parent);
        let is_operation =
            caller.kind() == SpanKind::Client && function.is_some_and(|key| caller.attribute(key).is_some());
        let are_retries = is_operation && !databases.is_named_by(first);
        if !enough || is_conversation || are_retries || !is_sequential(store, &calls) {
            continue;
        }
        loops.push((LoopOwner { parent, names: [first.service(), first.name()] }, calls));
    }

    // A caller with a loop for each of several statements counts once, or else its share would be divided among them.
    for (LoopOwner { parent, names }, loops) in causet_report::statistics::grouped(loops.into_iter()) {
        let calls: usize = loops.iter().flatten().map(size).sum();
        let counts = Counts {
            calls: calls as u64,
            found: Examples::new(store, std::iter::once((0, parent as u32))),
            sums: [time_in(view, &loops), store.span(parent).duration(), 0],
            peaks: [Some(calls as i64), None, None, None],
            ..Counts::default()
        };
        tally.add(named(store, &names), counts);
    }
    tally
}

/// Span pruning replaces the calls of a loop with one summary. Each comes after its caller.
fn summarized_loops(view: &View<'_>) -> Vec<(usize, Vec<u32>)> {
    let summaries = view.graph.family().summaries(view.store);
    let mut loops = Vec::new();
    for (call, summary) in summaries.all() {
        let Some(parent) = view.reduced.parent(call) else { continue };
        // If the callers were summarized too, it is not known how the calls were spread among them.
        let has_one_caller = summaries.of(parent).is_none();
        // Calls that overlap take longer in sum than their summary lasts.
        let is_sequential = summary.total_ns.is_some_and(|total_ns| total_ns <= view.store.span(call).duration());
        if has_one_caller && is_sequential {
            loops.push((parent, vec![call as u32]));
        }
    }
    loops
}

/// The time that some loops take. They may run beside each other, so their times can't be added.
fn time_in(view: &View<'_>, loops: &[Vec<u32>]) -> u64 {
    let span = |call: &u32| view.store.span(*call as usize);
    let longest =
        loops.iter().map(|calls| calls.iter().map(|call| span(call).duration()).fold(0, u64::saturating_add)).max();

    let mut calls = loops.concat();
    calls.order_by_key(|call| span(call).start());
    let mut covered = 0;
    let mut reached = 0;
    for call in calls.iter().map(span) {
        let end = call.start().saturating_add(call.duration());
        covered += end.saturating_sub(call.start().max(reached));
        reached = end.max(reached);
    }
    longest.unwrap_or(0).max(covered)
}

fn judge(tally: &Tally, _: &Tally, thresholds: &Thresholds) -> Vec<Finding> {
    of_operations(&DETECTOR, tally, |_, counts| {
        let Counts { calls, found: callers, sums, peaks, .. } = counts;
        let most = peaks[0].unwrap_or(0);
        let share = sums[TAKEN] as f64 / sums[OF].max(1) as f64;
        let per_caller = sums[TAKEN] as f64 / 1e6 / callers.count as f64;
        let severity = if share >= thresholds.get("high-share") && per_caller >= thresholds.get("high-time") {
            Severity::High
        } else if share >= thresholds.get("medium-share") {
            Severity::Medium
        } else {
            Severity::Low
        };
        let spans = counted(callers.count, "span");
        let each = if callers.count == 1 { String::new() } else { format!(", up to {most} each") };
        let whose = if callers.count == 1 { "its" } else { "their" };
        let percent = share.min(1.0) * 100.0;
        let title = format!("{calls} sequential calls by {spans}{each}: {percent:.0} % of {whose} time");
        let evidence = vec![
            evidence("most-calls-by-one-span", most as f64, "calls"),
            evidence("calls", *calls as f64, "spans"),
            evidence("time-per-caller", per_caller, "ms"),
            evidence("share-of-callers-time", share, "ratio"),
        ];
        Some((severity, title, evidence))
    })
}
