//! The part of the text report that says why a violation happened.

use crate::Look;
use crate::numbers::time_of_event;
use crate::style::{BAD, DIM, HEAD, ODD};
use causet_report::outcome::{CheckResult, FaultWindow, HandlerStep, LiveRun, Mechanism, Report, Why, WhyBasis};

/// An explanation, with each line indented. A step names its trace unless that is the one of the span before.
pub(crate) fn text(out: &mut String, why: &Why, run: Option<&LiveRun>, look: &Look) {
    headline(out, why);
    let fault = match &why.fault {
        Some(fault) => format!("fault: {}", window(fault)),
        None if why.undisturbed => "fault: none was needed".to_owned(),
        None if run.is_some_and(|run| run.faults.is_empty()) => "no faults were injected".to_owned(),
        None => "fault: unknown".to_owned(),
    };
    let basis = match why.basis {
        WhyBasis::History => "the history alone",
        WhyBasis::Spans => "spans and links",
        WhyBasis::Messages => "the journal of messages",
        WhyBasis::ExactEvents => "exact events",
    };
    let node = match (&why.node, &why.answered_by) {
        (Some(culprit), _) => format!("node: {culprit}"),
        (None, Some(server)) => format!("serving node: {server}"),
        (None, None) => "node: unknown".to_owned(),
    };
    put!(out, "    {node}; {fault} {DIM}(confidence {}, from {basis}){DIM:#}", why.confidence.id());
    misstep(out, why);
    let recorded = [
        why.written_at.as_ref().map(|server| format!("the write went to {server}")),
        why.answered_by.as_ref().map(|server| format!("served by {server}")),
        why.fault_between.as_ref().map(|fault| format!("injected in between: {}", window(fault))),
    ];
    if recorded.iter().any(Option::is_some) {
        put!(out, "    recorded: {}", recorded.into_iter().flatten().collect::<Vec<_>>().join("; "));
    }
    if let Some(needed) = &why.needed_faults {
        let needed = needed.iter().map(window).collect::<Vec<_>>().join("; ");
        put!(out, "    in replays, the violation needs {}", if needed.is_empty() { "no fault" } else { &needed });
    }
    if why.keys.len() > 1 {
        put!(out, "    the same for the keys {}", why.keys.join(", "));
    }
    let mut last_trace = None;
    for (number, step) in (1..).zip(&why.steps).filter(|_| look.verbosity >= 0) {
        let time = step.time_ns.map_or_else(String::new, |time| format!("{:>9}  ", time_of_event(time)));
        let trace = step.trace_id.as_ref().filter(|id| last_trace.replace(*id) != Some(*id));
        let trace = trace.map_or_else(String::new, |id| format!(" of trace {id}"));
        let span = step.span_id.as_ref().map_or_else(String::new, |id| format!("  {DIM}span {id}{trace}{DIM:#}"));
        put!(out, "    {number}. {DIM}{time}{DIM:#}{}{span}", step.text);
    }
}

/// The explanation of a violated invariant: below the result for invariants, or else below the first result of its input.
pub(crate) fn of_invariant(out: &mut String, report: &Report, result: &CheckResult, look: &Look) {
    let why = report.why_invariants.iter().find(|why| why.input == result.input);
    let Some(why) = why.filter(|_| look.verbosity >= 0) else { return };
    let results = report.results.iter().filter(|other| other.input == result.input);
    if !results.min_by_key(|other| other.property != "invariants").is_some_and(|other| std::ptr::eq(other, result)) {
        return;
    }

    if look.verbosity > 0 {
        text(out, why, None, look);
    } else {
        headline(out, why);
        misstep(out, why);
    }
}

fn headline(out: &mut String, why: &Why) {
    let style = if why.mechanism == Mechanism::Unknown { ODD } else { BAD };
    put!(out, "    {HEAD}why:{HEAD:#} {style}{}{style:#}: {}", why.mechanism.id(), why.summary);
}

fn misstep(out: &mut String, why: &Why) {
    let Some(misstep) = &why.misstep else { return };
    put!(out, "    step: {}", handler_step(&misstep.step));
    if let Some(earlier) = &misstep.against {
        put!(out, "    against: {}", handler_step(earlier));
    }
}

/// A step as a sentence: when, which server, in which handler, and what it did.
pub(crate) fn handler_step(step: &HandlerStep) -> String {
    let handler = step.handler.as_ref().map_or_else(String::new, |name| format!(", handling `{name}`,"));
    format!("at {}, {}{handler} {}", time_of_event(step.time_ns), step.node, step.text)
}

fn window(fault: &FaultWindow) -> String {
    let nodes = if fault.nodes.is_empty() { String::new() } else { format!(" of {}", fault.nodes.join(", ")) };
    match fault.end_ns.map(time_of_event) {
        Some(end) if end == time_of_event(fault.start_ns) => format!("{}{nodes} at {end}", fault.kind),
        Some(end) => format!("{}{nodes}, {} to {end}", fault.kind, time_of_event(fault.start_ns)),
        None => format!("{}{nodes}, from {}", fault.kind, time_of_event(fault.start_ns)),
    }
}
