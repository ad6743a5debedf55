//! `n-plus-one`: a span that makes many sequential calls of one operation, where a single call would do.

use crate::calls::Statements;
use crate::detect::prelude::*;
use crate::statistics::grouped;
use crate::store::{Any, SpanKind, SpanStore, Sym};
use foldhash::HashMap;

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

/// Attributes that identify a database call.
const QUERIES: [&str; 4] = ["db.system", "db.system.name", "db.statement", "db.query.text"];

/// Indices in [`Counts::sums`]: the time in the calls and in their callers, in nanoseconds.
const TAKEN: usize = 0;
const OF: usize = 1;

fn tally(view: &View<'_>, thresholds: &Thresholds) -> Tally {
    let store = view.store;
    let least = thresholds.get("least-calls").max(2.0) as usize;
    let queries: Vec<Sym> = QUERIES.iter().filter_map(|name| store.key(name)).collect();
    let mut tally = Tally::default();
    let operations = view.graph.family().operations(store);
    let (statements, mut shapes, mut numbers) = (Statements::new(store), HashMap::default(), HashMap::default());
    // Calls are the same if they have the same peer, and the same statement but for its values.
    let mut kind = |call: u32| {
        let span = store.span(call as usize);
        let shape = *shapes.entry(statements.recorded(span)).or_insert_with(|| {
            let next = numbers.len();
            *numbers.entry(statements.of(span).map(query_or_command)).or_insert(next)
        });
        ((operations.of(call as usize).peer, shape), call)
    };
    let repeated = repeated_calls(view, least, |_| true).into_iter().flat_map(|(parent, operation, calls)| {
        grouped(calls.into_iter().map(&mut kind)).into_iter().map(move |(_, calls)| (parent, operation, calls))
    });
    let generation = store.key("gen_ai.operation.name");
    for (parent, (service, name), calls) in repeated {
        let leaves = |call: &&u32| leaves_process(store, **call, parent, &queries);
        let fine = |call: &&u32| !store.span(**call as usize).has_failed();
        let enough = calls.iter().filter(leaves).count() >= least && calls.iter().filter(fine).count() >= least;
        // Each turn of a conversation with a model needs the one before it.
        let operation = generation.and_then(|key| store.span(calls[0] as usize).attribute(key));
        let is_conversation = matches!(operation, Some(Any::Str(name)) if store.text(name) != "embeddings");
        if !enough || is_conversation || !is_sequential(store, &calls) {
            continue;
        }
        let taken = calls.iter().map(|&call| store.span(call as usize).duration()).fold(0, u64::saturating_add);
        let counts = Counts {
            calls: calls.len() as u64,
            found: Examples::new(store, std::iter::once((0, parent as u32))),
            sums: [taken, store.span(parent).duration(), 0],
            peaks: [Some(calls.len() as i64), None, None, None],
            ..Counts::default()
        };
        tally.add(named(store, &[service, name]), counts);
    }
    tally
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

/// An SQL statement as it is; of other commands, whose keys are not quoted, only the first word.
fn query_or_command(statement: String) -> String {
    let verb = statement.split(|letter: char| !letter.is_alphabetic()).find(|word| !word.is_empty());
    let verb = verb.unwrap_or_default().to_ascii_uppercase();
    if ["SELECT", "INSERT", "UPDATE", "DELETE", "WITH", "CALL"].contains(&&*verb) { statement } else { verb }
}

/// Whether a call leaves the process: it goes to another service or a database.
fn leaves_process(store: &SpanStore, call: u32, parent: usize, queries: &[Sym]) -> bool {
    let (call, parent) = (store.span(call as usize), store.span(parent));
    let remote = call.service() != parent.service();
    remote || call.kind() == SpanKind::Client || queries.iter().any(|key| call.attribute(*key).is_some())
}
