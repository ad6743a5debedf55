//! The data of the space-time diagrams, which `assets/spacetime.js` draws.

use causet_checkers::shorten;
use causet_report::outcome::{Causality, Diagrams, FaultWindow, Report, RunExcerpt, ShownTrace, Why};
use serde_json::{Map, Value, json};

const MAX_LABEL_CHARS: usize = 2_001;

pub(super) fn of_explanation(report: &Report, why: &Why) -> Value {
    let causality = report.glance.diagrams.explanations.get(&Diagrams::excerpt_key(&why.excerpt));
    let mut diagram = diagram(&why.excerpt, causality, why.fault.as_ref());
    diagram["steps"] = why.steps.iter().map(|step| step.event).collect();
    diagram["culprit"] = json!(why.node);
    diagram["timed"] = why.steps.iter().any(|step| step.time_ns.is_some()).into();
    diagram
}

/// The diagrams of a share of the server faults, in their order; null for a fault without one.
pub(super) fn of_faults(report: &Report, share: f64) -> Vec<Value> {
    let drawn = &report.glance.diagrams.faults;
    let faults = report.analysis.servers.as_ref().map_or(&[][..], |account| &account.faults);

    let mut diagrams = vec![Value::Null; (faults.len() as f64 * share).ceil() as usize];
    for (fault, slot) in faults.iter().zip(&mut diagrams) {
        if let Some(drawn) = drawn.get(&Diagrams::fault_key(fault)) {
            *slot = diagram(&drawn.excerpt, Some(&drawn.causality), drawn.excerpt.faults.first());
            slot["culprit"] = json!(fault.instance);
        }
    }
    diagrams
}

/// The diagrams of these traces, by trace id.
pub(super) fn of_traces(report: &Report, traces: &[ShownTrace]) -> Map<String, Value> {
    let mut diagrams = Map::new();
    for trace in traces {
        if let Some(drawn) = report.glance.diagrams.traces.get(&trace.id) {
            let mut diagram = diagram(&drawn.excerpt, Some(&drawn.causality), None);
            diagram["timed"] = trace.start.is_some().into();
            diagrams.insert(trace.id.clone(), diagram);
        }
    }
    diagrams
}

/// Times count from the first event, because JavaScript has only 53 bits.
fn diagram(excerpt: &RunExcerpt, causality: Option<&Causality>, blamed: Option<&FaultWindow>) -> Value {
    let origin = excerpt.events.first().map_or(0, |event| event.time_ns);
    let since = |time: i64| time.saturating_sub(origin);

    let faults = excerpt.faults.iter().map(|fault| {
        json!({
            "kind": fault.kind, "nodes": fault.nodes, "start": since(fault.start_ns), "end": fault.end_ns.map(since),
            "blamed": blamed == Some(fault),
        })
    });
    let events = excerpt.events.iter().map(|event| {
        json!({
            "node": event.node, "time": since(event.time_ns), "label": shorten(&event.label, MAX_LABEL_CHARS),
            "span": event.span_id, "trace": event.trace_id,
        })
    });
    json!({
        "nodes": excerpt.nodes, "events": Vec::from_iter(events), "messages": excerpt.messages,
        "faults": Vec::from_iter(faults), "omitted": excerpt.omitted_events, "causality": causality,
        "steps": [], "culprit": null, "timed": true, "origin": origin,
    })
}
