//! The answers of `causet order` in the text report.

use super::clocks::event_title;
use super::more;
use crate::Look;
use crate::style::{DIM, GOOD, HEAD, ODD};
use causet_report::outcome::ComparedSpan;
use causet_report::outcome::{Concurrent, Evidenced, Order, Pair, Report, SpanEvent, Step};
use causet_report::units::{counted, show_count as count, show_duration as duration};

pub(super) fn text(out: &mut String, report: &Report, order: &Order, look: &Look) {
    match order {
        Order::Pair(pair) => pair_text(out, report, pair, look),
        Order::Concurrent(found) => concurrent_text(out, found, look),
    }
}

/// `start of ` and the like; empty for a whole span.
fn part(place: &SpanEvent) -> String {
    if place.event == "span" { String::new() } else { format!("{} of ", place.event) }
}

fn named(place: &SpanEvent) -> String {
    format!("{}{} {} {DIM}{}{DIM:#}", part(place), place.span.service, place.span.operation, place.span.span_id)
}

/// The trace of an event, unless the other event has the same.
fn trace(place: &SpanEvent, other: &SpanEvent) -> String {
    let SpanEvent { span, .. } = place;
    if span.trace_id == other.span.trace_id { String::new() } else { format!("  {DIM}trace {}{DIM:#}", span.trace_id) }
}

/// The meaning of an edge, as a phrase between two events.
fn meaning(edge: &str) -> &str {
    match edge {
        "program" => "program order",
        "parent" => "is the parent of",
        "link" | "link-start" => "is linked from",
        "child-end" => "ended inside, before the end of",
        "local" => "earlier in the process, by its clock",
        "message" => "sent what was received by",
        "peer" => "timer or write that completes as",
        "recovery" => "wrote the data that was recovered by",
        Step::RECORDED_CLOCK => "has a smaller recorded vector clock than",
        other => other,
    }
}

fn pair_text(out: &mut String, report: &Report, pair: &Pair, look: &Look) {
    let Pair { from, to, relation, .. } = pair;
    let style = match relation.as_str() {
        "unknown" => ODD,
        "concurrent" => HEAD,
        _ => GOOD,
    };
    let whole = [from, to].iter().any(|place| place.event == "span");
    let (of_a, of_b) = if whole { ("all of ", "all of ") } else { ("", "") };
    let meaning = match relation.as_str() {
        "before" => format!("{of_a}A is before {of_b}B"),
        "after" => format!("{of_a}A is after {of_b}B"),
        "overlapping" => {
            "some events of one are before events of the other, but neither is entirely before the other".to_owned()
        }
        "concurrent" if whole => "no event of A happens before or after any event of B".to_owned(),
        "concurrent" => "neither happens before the other".to_owned(),
        "equal" => "A is B".to_owned(),
        _ => String::new(),
    };
    let separator = if meaning.is_empty() { "" } else { ": " };
    let basis =
        if pair.needs_recorded_clocks() && !meaning.is_empty() { ", by the recorded vector clocks" } else { "" };
    put!(out, "{style}{relation}{style:#}{separator}{meaning}{basis}");
    put!(out, "  A  {}{}", named(from), trace(from, to));
    put!(out, "  B  {}{}", named(to), trace(to, from));
    // The timestamps of a ShiViz log are only positions in it.
    if !whole && from.time_ns != to.time_ns && report.inputs.iter().all(|input| input.format != "shiviz") {
        let side = if to.time_ns < from.time_ns { "before" } else { "after" };
        put!(out, "  by their timestamps, B is {} {side} A", duration(to.time_ns.abs_diff(from.time_ns)));
    }
    if look.verbosity < 0 {
        return;
    }
    for fact in &pair.facts {
        fact_text(out, fact, pair, look);
    }
    if let Some(clocks) = &report.vector_clocks {
        super::clocks::text(out, clocks, pair, look);
    }
}

/// `start of A` if the event belongs to one of the two spans in question.
fn letter(place: &SpanEvent, pair: &Pair) -> String {
    let is =
        |asked: &SpanEvent| (&asked.span.trace_id, &asked.span.span_id) == (&place.span.trace_id, &place.span.span_id);
    match (is(&pair.from), is(&pair.to)) {
        (true, false) => event_title(&place.event, ComparedSpan::From, pair),
        (false, true) => event_title(&place.event, ComparedSpan::To, pair),
        _ => named(place),
    }
}

fn fact_text(out: &mut String, fact: &Evidenced, pair: &Pair, look: &Look) {
    let rests = match fact.certain {
        true if pair.exact => "certain: the traces record their causal order",
        true => "certain: it does not depend on clocks",
        false if fact.needs_recorded_clocks() => "assumed: the traces have no path, but the recorded clocks show one",
        false if fact.path.iter().all(|step| step.certain || step.edge == "link-start") => {
            "assumed: the link may have been added later"
        }
        false => "assumed: it depends on timestamps",
    };
    let (earlier, later) = (letter(&fact.earlier, pair), letter(&fact.later, pair));
    put!(out, "\n{HEAD}{earlier} is before {later}{HEAD:#}, {rests}");
    put!(out, "  {}", named(&fact.earlier));
    let limit = look.limit.unwrap_or(usize::MAX);
    for Step { edge, certain, place } in fact.path.iter().take(limit) {
        let style = if *certain { DIM } else { ODD };
        let assumed = if *certain { "" } else { " (assumed)" };
        put!(out, "    {style}↓ {}{assumed}{style:#}", meaning(edge));
        put!(out, "  {}", named(place));
    }
    if fact.path.len() > limit {
        let more = counted((fact.path.len() - limit) as u64, "more step");
        put!(out, "  {DIM}… and {more} to {later} (--limit 0 shows all){DIM:#}");
    }
}

fn concurrent_text(out: &mut String, found: &Concurrent, look: &Look) {
    put!(out, "{HEAD}{}{HEAD:#} concurrent with", counted(found.all_concurrent, "span"));
    put!(out, "  {}", named(&found.with));
    put!(
        out,
        "of the other spans, {} are entirely before it, {} entirely after it, {} overlap, {} are unknown",
        count(found.before),
        count(found.after),
        count(found.overlapping),
        count(found.all_unknown)
    );
    if look.verbosity < 0 {
        return;
    }
    let concurrent = "Concurrent: no event happens before or after any of its events";
    let lists = [
        (concurrent, &found.concurrent, found.all_concurrent),
        ("Unknown: data is missing", &found.unknown, found.all_unknown),
    ];
    for (title, list, total) in lists {
        if list.is_empty() {
            continue;
        }
        let limit = look.limit.unwrap_or(usize::MAX);
        put!(out, "\n{HEAD}{title}{HEAD:#}");
        for place in list.iter().take(limit) {
            let apart = duration(place.time_ns.abs_diff(found.with.time_ns));
            let sign = if place.time_ns < found.with.time_ns { '-' } else { '+' };
            put!(out, " {:>9}  {}{}", format!("{sign}{apart}"), named(place), trace(place, &found.with));
        }
        let shown = list.len().min(limit) as u64;
        more(out, total - shown);
    }
}
