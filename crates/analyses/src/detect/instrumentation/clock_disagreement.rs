//! `clock-disagreement`: recorded logical clocks that contradict the causal order.

use crate::detect::prelude::*;
use causet_report::statistics::{grouped, sorted};
use causet_traces::causal::{
    CausalGraph, ClockKind, Disagreement, EventId, ExactEvent, ExactOrder, Id, Relation, SpanDisagreement,
    SpanDisagreements, are_of_starts, disagreements, has_recorded_clocks, span_disagreements,
};
use causet_traces::store::SpanStore;
use std::collections::BTreeMap;

/// The detector.
pub(crate) const DETECTOR: Detector = Detector {
    entry: Entry::documented("clock-disagreement", include_str!("../docs/clock-disagreement.md")),
    thresholds: &[
        threshold("least-pairs", 1.0, "pairs", "Minimum number of pairs of events to report"),
        threshold("high-share", 0.1, "ratio", "Minimum share of pairs in the service's events for severity high"),
    ],
    tally,
    reference: None,
    judge,
};

/// Indices in [`Counts::sums`]: the number of contradicting pairs of events; and for a service, how often its clocks
/// fit the ends of spans, and how often their starts.
const PAIRS: usize = 0;
const ENDS: usize = 1;
const STARTS: usize = 2;

/// Counts are kept by service and clock. Pairs that only count if the clocks of another service are those of span
/// starts have a key with `if` and that service. How the clocks of a service are read is counted under the service
/// alone.
fn tally(view: &View<'_>, _: &Thresholds) -> Tally {
    let mut tally = Tally::default();
    if let Some(order) = view.graph.exact() {
        of_events(order, view.store, &mut tally);
    }
    of_spans(view, &mut tally);
    tally
}

fn judge(tally: &Tally, _: &Tally, thresholds: &Thresholds) -> Vec<Finding> {
    let of_service = |service: &str| tally.0.get(&key(service, "", None));
    let counts = |doubt: &str, service: &str| {
        doubt.is_empty() || of_service(service).is_some_and(|known| are_of_starts(known.sums[ENDS], known.sums[STARTS]))
    };
    let mut by_clock: BTreeMap<(&str, &str), Counts> = BTreeMap::new();
    for ([service, clock, doubt, other], pairs) in &tally.0 {
        if !clock.is_empty() && counts(doubt, other) {
            by_clock.entry((service, clock)).or_default().merge(pairs.clone());
        }
    }
    let mut findings = Vec::new();
    for ((service, clock), counts) in &by_clock {
        let Counts { calls, found, sums, .. } = counts;
        let Some(example) = found.spans.first() else { continue };
        let operation = &example.span.operation;
        let (pairs, events) = (sums[PAIRS], calls + of_service(service).map_or(0, |known| known.calls));
        if (pairs as f64) < thresholds.get("least-pairs") {
            continue;
        }
        let share = pairs as f64 / events.max(1) as f64;
        let contradict = if pairs == 1 { "contradicts" } else { "contradict" };
        let severity = if share >= thresholds.get("high-share") { Severity::High } else { Severity::Medium };
        let (counted, example) = (counted(pairs, "pair"), &example.note.text);
        let title = format!("{counted} of events {contradict} the recorded {clock} clock: {example}");
        let evidence = vec![
            evidence("pairs", pairs as f64, "pairs"),
            evidence("events-of-these-processes", events as f64, "events"),
        ];
        findings.push(finding(&DETECTOR, [service, operation], counts, (severity, title, evidence)));
    }
    findings
}

fn key(service: &str, clock: &str, only_if: Option<&str>) -> Key {
    [service, clock, only_if.map_or("", |_| "if"), only_if.unwrap_or_default()].map(str::to_owned)
}

fn name(clock: ClockKind) -> &'static str {
    match clock {
        ClockKind::Vector => "vector",
        ClockKind::Lamport => "Lamport",
    }
}

/// Counts pairs of events in the order of the second ones. `span` returns the span of the second event.
fn pairs<P>(store: &SpanStore, pairs: &[P], span: impl Fn(&P) -> usize, text: impl Fn(&P) -> String) -> Counts {
    let mut spans: Vec<u32> = pairs.iter().map(|pair| span(pair) as u32).collect();
    spans.dedup();
    let note = |at| {
        let first = pairs.iter().find(|pair| span(pair) == at);
        Note { text: first.map_or_else(String::new, &text), cause: None }
    };
    let found = Examples::noted(store, spans.into_iter().map(|span| (0, span)), note);
    Counts { found, sums: [pairs.len() as u64, 0, 0], ..Counts::default() }
}

/// Compares the clocks of exact events with their exact order.
fn of_events(order: &ExactOrder, store: &SpanStore, tally: &mut Tally) {
    let mut events = vec![0u64; order.lanes().len()];
    order.events().for_each(|event| events[order.lane(event)] += 1);
    let name_of = |event: ExactEvent| {
        let lane = &order.lanes()[order.lane(event)].name;
        match order.id(event) {
            Id::Number(number) => format!("event {number} of {lane}"),
            Id::Text(text) => format!("event {text} of {lane}"),
        }
    };
    let text = |pair: &Disagreement| contradiction(&name_of(pair.a), pair.rebuilt, &name_of(pair.b), pair.recorded);
    let span = |pair: &Disagreement| order.span(pair.b);
    let found = disagreements(order, store).into_iter();
    for ((service, clock), found) in grouped(found.map(|pair| ((store.span(span(&pair)).service(), pair.clock), pair)))
    {
        let mut lanes = sorted(found.iter().map(|pair| order.lane(pair.b)));
        lanes.dedup();
        let calls = lanes.into_iter().map(|lane| events[lane]).sum();
        let counts = Counts { calls, ..pairs(store, &found, span, text) };
        tally.add(key(store.text(service), name(clock), None), counts);
    }
}

/// Compares the clocks of ordinary spans with the certain part of their order.
fn of_spans(view: &View<'_>, tally: &mut Tally) {
    let store = view.store;
    if !has_recorded_clocks(store) {
        return;
    }
    let graph = CausalGraph::new(store);
    let SpanDisagreements { pairs: found, services } = span_disagreements(&graph, store);
    for (service, known) in services {
        let sums = [0, known.of_ends, known.of_starts];
        tally.add(key(store.text(service), "", None), Counts { calls: known.compared, sums, ..Counts::default() });
    }
    let name_of = |event: EventId| {
        let span = store.span(graph.span_of(event));
        format!("{} of {} {} ({:016x})", graph.label(store, event), span.service_text(), span.name_text(), span.id())
    };
    let text =
        |pair: &SpanDisagreement| contradiction(&name_of(pair.a), Relation::Before, &name_of(pair.b), pair.recorded);
    let span = |pair: &SpanDisagreement| graph.span_of(pair.b);
    let by_clock = found.into_iter().map(|pair| ((store.span(span(&pair)).service(), pair.clock, pair.only_if), pair));
    for ((service, clock, only_if), found) in grouped(by_clock) {
        let key = key(store.text(service), name(clock), only_if.map(|service| store.text(service)));
        tally.add(key, pairs(store, &found, span, text));
    }
}

/// Describes two events with their relation in the rebuilt order and by the recorded clocks.
fn contradiction(a: &str, rebuilt: Relation, b: &str, recorded: Relation) -> String {
    format!("{a} {} {b}, but {} it by the clock", verb(rebuilt), verb(recorded))
}

fn verb(relation: Relation) -> &'static str {
    match relation {
        Relation::Before => "happens before",
        Relation::After => "happens after",
        Relation::Concurrent => "is concurrent with",
        Relation::Equal => "equals",
        Relation::Unknown => "has no known order with",
    }
}
