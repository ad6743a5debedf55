//! Collects the space-time diagrams of the HTML report: those of traces and of server faults, and the clocks of explanations.

mod fault;

use causet_checkers::beginning;
use causet_checkers::budget::Stop;
use causet_execution::from_spans;
use causet_report::outcome::{Causality, Diagrams, Report, ShownTrace, SpaceTime};
use causet_traces::causal::TraceDiagrams;
use causet_traces::private::Privacy;
use causet_traces::store::SpanStore;

const MAX_TRACES: usize = 50;
const MAX_FAULTS: usize = 200;
const MAX_LABEL_CHARS: usize = 200;

/// Adds the diagrams that the spans of this store allow. `traces` are those in the HTML report, the most important first.
pub fn exhibit_diagrams(
    store: &SpanStore,
    report: &Report,
    traces: &[ShownTrace],
    privacy: &Privacy,
    stop: &Stop,
    diagrams: &mut Diagrams,
) {
    let drawer = TraceDiagrams::new(store);

    for shown in traces.iter().take(MAX_TRACES).take_while(|_| stop.raised().is_none()) {
        if diagrams.traces.contains_key(&shown.id) {
            continue;
        }
        let id = u128::from_str_radix(&shown.id, 16).ok();
        let trace = store.traces().iter().position(|known| Some(*known) == id);
        if let Some(diagram) = trace.and_then(|trace| drawer.of_trace(trace)) {
            diagrams.traces.insert(shown.id.clone(), redacted(diagram, privacy));
        }
    }

    for why in report.why.iter().chain(&report.why_invariants).take_while(|_| stop.raised().is_none()) {
        if let Some(mut causality) = drawer.causality_of(&why.excerpt) {
            redact_lanes(&mut causality, privacy);
            // Simulated runs reuse span ids, so a later store must not replace the clocks of an earlier one.
            diagrams.explanations.entry(Diagrams::excerpt_key(&why.excerpt)).or_insert(causality);
        }
    }

    let Some(account) = report.analysis.servers.as_ref().filter(|account| !account.faults.is_empty()) else { return };
    let Some(execution) = from_spans::of_processes(store, stop) else { return };
    for fault in account.faults.iter().take(MAX_FAULTS).take_while(|_| stop.raised().is_none()) {
        if let Some(diagram) = fault::diagram(&execution, &drawer, fault, &account.faults) {
            diagrams.faults.insert(Diagrams::fault_key(fault), redacted(diagram, privacy));
        }
    }
}

fn redacted(mut diagram: SpaceTime, privacy: &Privacy) -> SpaceTime {
    let excerpt = &mut diagram.excerpt;
    let nodes = excerpt.nodes.iter_mut().map(|node| &mut node.name);
    let events = excerpt.events.iter_mut().map(|event| &mut event.label);
    let messages = excerpt.messages.iter_mut().map(|message| &mut message.label);
    let faults = excerpt.faults.iter_mut().flat_map(|fault| &mut fault.nodes);
    nodes.chain(events).chain(messages).chain(faults).for_each(|text| redact(text, privacy));

    redact_lanes(&mut diagram.causality, privacy);
    diagram
}

fn redact_lanes(causality: &mut Causality, privacy: &Privacy) {
    causality.lanes.iter_mut().for_each(|lane| redact(lane, privacy));
}

/// Shortens the text only afterwards, because half of a sensitive value would not be recognized.
fn redact(text: &mut String, privacy: &Privacy) {
    let redacted = privacy.text(text).to_string();
    beginning(&redacted, MAX_LABEL_CHARS).clone_into(text);
}
