//! One trace as a waterfall in the text report.

use super::overview::root_time;
use super::{more, shortened};
use crate::Look;
use crate::numbers::moment;
use crate::style::{BAD, DIM, GOOD, HEAD, ODD};
use causet_checkers::order::Sort;
use causet_report::outcome::{LinkDirection, Report, TimedEvent, Waterfall, WaterfallLink, WaterfallRow};
use causet_report::units::{counted, show_duration as duration};
use std::fmt::Write;
use unicode_width::UnicodeWidthStr;

/// Width of the columns for duration and self time.
const TIMES: usize = 22;

/// Minimum number of lines for spans.
const LINES: usize = 4;

/// Maximum number of logged warnings and errors below a span.
const LOGS: usize = 2;

/// The waterfall; it fits in `room` lines if that is given.
pub(crate) fn text(out: &mut String, report: &Report, trace: &Waterfall, look: &Look, room: Option<usize>) {
    let mut head = String::new();
    let timed = timed(trace);
    let [size, begin] = facts(trace);
    put!(head, "{HEAD}Trace {}{HEAD:#}  {size}\n{begin}", trace.trace_id);
    super::overview::account(&mut head, report, look);
    let mut path = String::new();
    let steps = match room {
        None => look.limit.unwrap_or(usize::MAX),
        Some(..20) => 2,
        Some(_) => 5,
    };
    if timed {
        critical_path(&mut path, trace, steps, look.width);
    }
    let taken = head.lines().count() + path.lines().count() + 3;
    out.push_str(&head);
    if look.verbosity >= 0 {
        let lines = room.map(|room| room.saturating_sub(taken).max(LINES));
        rows(out, report, trace, look, lines.unwrap_or(usize::MAX));
        out.push_str(&path);
    }
}

/// Duration, number of spans, and start time.
pub(crate) fn facts(trace: &Waterfall) -> [String; 2] {
    let errors = if trace.errors > 0 { format!(", {}", counted(trace.errors, "error")) } else { String::new() };
    let size = format!("{}{errors}", counted(trace.spans_total, "span"));
    match timed(trace) {
        true => [
            format!("{}, {size}{}", duration(trace.duration_ns), root_time(trace.root_ns, trace.duration_ns)),
            format!("{} UTC", moment(trace.start_ns)),
        ],
        false => [size, "the trace has no wall-clock times, only an order within each process".to_owned()],
    }
}

/// Whether the trace has wall-clock times: later than one second after 1970.
pub(crate) fn timed(trace: &Waterfall) -> bool {
    trace.end_ns >= 1_000_000_000
}

fn rows(out: &mut String, report: &Report, trace: &Waterfall, look: &Look, lines: usize) {
    let rows = fitting(report, trace, look.waterfall.unwrap_or(usize::MAX), lines);
    let longest = rows.iter().map(|(_, row)| indent(row) + name(report, row).width() + 2).max().unwrap_or(0);
    let names = longest.clamp(16, (look.width.min(240) * 45 / 100).max(16));
    let bars = look.width.min((names + TIMES + 42).max(120)).saturating_sub(names + TIMES + 2).clamp(10, 80);
    let timed = timed(trace);
    let [took, own, from, to] = match timed {
        true => ["duration", "self", "0", &duration(trace.duration_ns)],
        false => ["", "", "first", "last"],
    };
    let ends = bars.saturating_sub(from.len());
    put!(out, "\n {DIM}{:names$}{took:>10}{own:>10}  {from}{to:>ends$}{DIM:#}", "");
    for &(folded, row) in &rows {
        let mut line = String::new();
        let indent = indent(row).min(names / 2);
        if folded > 0 {
            put!(line, " {:indent$}{DIM}… {}{DIM:#}", "", counted(folded as u64, "span"));
        }
        let mark = if row.error { " ✗" } else { "" };
        let name = shortened(&name(report, row), if look.is_terminal() { names - indent - 2 } else { usize::MAX });
        let pad = names.saturating_sub(indent + name.width() + mark.width());
        let [took, own] = if timed { times(row) } else { Default::default() };
        let _ = write!(line, " {:indent$}{name}{BAD}{mark}{BAD:#}{:pad$}", "", "");
        let _ = write!(line, "{took:>10}{own:>10}");
        let bar = bar(row, trace, bars);
        put!(line, "{}{bar}", if bar.is_empty() { "" } else { "  " });
        for (style, text) in details(report, row, trace) {
            let text = shortened(&text, look.width.saturating_sub(indent + 3).max(32));
            put!(line, "   {:indent$}{style}{text}{style:#}", "");
        }
        if let Some(attributes) = report.span_attributes.get(&row.span.span_id) {
            put!(line, "   {:indent$}{DIM}span {}{DIM:#}", "", row.span.span_id);
            for (key, value) in attributes {
                if key == "exception.stacktrace" {
                    // Line ends have become spaces, but frames are indented.
                    let frames = value.split("  ").map(str::trim).filter(|frame| !frame.is_empty());
                    put!(line, "   {:indent$}{DIM}{key} ={DIM:#}", "");
                    frames.for_each(|frame| put!(line, "   {:indent$}{DIM}│{DIM:#} {frame}", ""));
                } else {
                    put!(line, "   {:indent$}{DIM}{key} ={DIM:#} {value}", "");
                }
            }
        }
        out.push_str(&line);
    }
    more(out, trace.spans_total - rows.iter().map(|(folded, _)| *folded as u64 + 1).sum::<u64>());
}

/// The rows that tell most, each with the number of omitted rows before it: at most `limit`, which fit into `lines`.
pub(crate) fn fitting<'a>(
    report: &Report,
    trace: &'a Waterfall,
    limit: usize,
    lines: usize,
) -> Vec<(usize, &'a WaterfallRow)> {
    let mut limit = limit.min(lines).min(trace.rows.len());
    loop {
        let mut folded = 0;
        let shown = trace.rows.iter().zip(trace.telling_rows(limit)).filter_map(|(row, is_shown)| {
            folded += usize::from(!is_shown);
            is_shown.then(|| (std::mem::take(&mut folded), row))
        });
        let shown: Vec<_> = shown.collect();
        let used = shown.iter().map(|(folded, row)| 1 + usize::from(*folded > 0) + details(report, row, trace).len());
        if limit <= 1 || used.sum::<usize>() <= lines {
            return shown;
        }
        limit -= 1;
    }
}

fn critical_path(out: &mut String, trace: &Waterfall, limit: usize, width: usize) {
    put!(out, "\n{HEAD}Critical path{HEAD:#}  {DIM}{GOOD}█{GOOD:#} above{DIM:#}");
    for step in trace.critical_path.iter().take(limit) {
        let percent = format!("{:.0} %", step.share * 100.0);
        let name = format!("{} {}", step.span.service, step.span.operation);
        let name = shortened(&name, width.saturating_sub(18));
        put!(out, " {:>8} {percent:>6}  {name}", duration(step.self_ns));
    }
    more(out, trace.critical_path.len().saturating_sub(limit) as u64);
    if let Some(line) = crate::opening::response_path(trace) {
        put!(out, "{}", shortened(&line, width));
    }
}

fn indent(row: &WaterfallRow) -> usize {
    usize::try_from(row.depth).unwrap_or(usize::MAX).min(1 << 16) * 2
}

/// Duration and self time of a span.
pub(crate) fn times(row: &WaterfallRow) -> [String; 2] {
    let took = if row.end_ns.is_none() { "unended".to_owned() } else { duration(row.duration_ns) };
    [took, duration(row.self_ns)]
}

pub(crate) fn name(report: &Report, row: &WaterfallRow) -> String {
    let node = report.span_nodes.get(&row.span.span_id).map_or_else(String::new, |node| format!("/{node}"));
    format!("{}{node} {}", row.span.service, row.span.operation)
}

/// Lines below a span with their style: the error, a missing parent, links, logged warnings and errors, and the other
/// events of a long span.
pub(crate) fn details(report: &Report, row: &WaterfallRow, trace: &Waterfall) -> Vec<(anstyle::Style, String)> {
    let mut lines = Vec::new();
    if row.error && !row.message.is_empty() {
        lines.push((BAD, row.message.clone()));
    }
    if let Some(parent) = row.parent_id.as_ref().filter(|_| !row.has_parent) {
        let why = if row.in_cycle { "ignored: the span would be its own ancestor" } else { "not in the data" };
        lines.push((ODD, format!("parent {parent} is {why}")));
    }
    for WaterfallLink { direction, trace_id, other, present } in &row.links {
        let direction = match direction {
            LinkDirection::To => "→ link to",
            LinkDirection::From => "← link from",
        };
        let named = if *present { format!("{} {}, ", other.service, other.operation) } else { String::new() };
        let place = if *trace_id == trace.trace_id { String::new() } else { format!(" of trace {trace_id}") };
        let missing = if *present { "" } else { ", not in the data" };
        lines.push((DIM, format!("{direction} {named}span {}{place}{missing}", other.span_id)));
    }
    let events = report.span_events.get(&row.span.span_id).into_iter().flatten();
    let is_serious = |event: &&TimedEvent| matches!(event.severity.as_deref(), Some("WARN" | "ERROR" | "FATAL"));
    let (mut logs, others): (Vec<&TimedEvent>, Vec<&TimedEvent>) = events.partition(is_serious);
    logs.retain(|log| !(row.error && row.message.contains(&log.name)));
    let is_warning = |log: &TimedEvent| log.severity.as_deref() == Some("WARN");
    logs.order_by_number(|log| is_warning(log));
    for TimedEvent { name, offset_ns, severity, .. } in logs.iter().take(LOGS) {
        lines.push((ODD, format!("{} at {}: {name}", severity.as_deref().unwrap_or_default(), duration(*offset_ns))));
    }
    if logs.len() > LOGS {
        lines.push((DIM, format!("warnings and errors: {} more", logs.len() - LOGS)));
    }
    if timed(trace) && row.critical_ns > trace.root_ns / 10 {
        lines.extend(around_longest_pause(&others).map(|events| (DIM, events)));
    }
    lines
}

/// The events of a span with their times; of many, those around the longest pause. An exception alone is shown as the error.
fn around_longest_pause(events: &[&TimedEvent]) -> Option<String> {
    const SHOWN: usize = 4;
    let pause = |at: &usize| events[*at].offset_ns.saturating_sub(events[at - 1].offset_ns);
    let after_pause = (1..events.len()).max_by_key(pause).unwrap_or(0);
    let first = after_pause.saturating_sub(SHOWN / 2).min(events.len().saturating_sub(SHOWN));
    let shown =
        events[first..].iter().take(SHOWN).map(|event| format!("{} at {}", event.name, duration(event.offset_ns)));
    let others = (events.len() > SHOWN).then(|| format!("{} more", events.len() - SHOWN));
    let text = format!("events: {}", shown.chain(others).collect::<Vec<_>>().join(", "));
    events.iter().any(|event| event.name != "exception").then_some(text)
}

/// The bar of a span; the parts on the critical path are filled.
fn bar(row: &WaterfallRow, trace: &Waterfall, width: usize) -> String {
    let whole = (trace.end_ns - trace.start_ns).max(1);
    let cell = |time: u64| {
        let offset =
            u128::from(time.saturating_add_signed(row.offset_ns).clamp(trace.start_ns, trace.end_ns) - trace.start_ns);
        ((offset * width as u128) / u128::from(whole)).min(width as u128 - 1) as usize
    };
    if row.start_ns == 0 {
        return String::new();
    }
    let mut cells = vec![' '; width];
    let (first, last) = (cell(row.start_ns), cell(row.start_ns + row.duration_ns));
    let instant = row.duration_ns == 0;
    cells[first..=last].fill(if instant { '·' } else { '─' });
    // A segment fills the cells whose center it covers, and at least the cell of its own center.
    let middle =
        |cell: usize| trace.start_ns + (u128::from(whole) * (2 * cell as u128 + 1) / (2 * width as u128)) as u64;
    for &(from, to) in &row.critical {
        cells[cell(from + (to - from) / 2)] = '█';
        let covered =
            (cell(from)..=cell(to)).filter(|at| (from..to).contains(&middle(*at).saturating_sub_signed(row.offset_ns)));
        covered.for_each(|at| cells[at] = '█');
    }
    let text: String = cells.into_iter().collect();
    let text = text.trim_end();
    let style = if row.error { BAD } else { GOOD };
    format!("{style}{text}{style:#}")
}
