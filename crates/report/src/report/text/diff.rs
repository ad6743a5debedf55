//! The changes between two groups of traces, as text.

use super::distinctions::distinctions;
use super::overview::Table;
use crate::outcome::{CallChange, Changes, Report};
use crate::report::Look;
use crate::report::changes::{COLUMNS, UNPROVEN, differences, numbers, summary, what};
use crate::report::style::DIM;

/// All of a comparison that was asked for.
pub(super) fn text(out: &mut String, report: &Report, changes: &Changes, look: &Look) {
    super::root_causes::text(out, report, look);
    super::overview::account(out, report, look);
    put!(out, "{}", summary(changes));
    if look.verbosity >= 0 {
        crate::report::course::text(out, report, look);
        table(out, "Changed calls, what matters most first", changes, look, look.limit.unwrap_or(usize::MAX));
        if changes.has_too_few_traces() {
            unproven(out, changes, look);
        }
        distinctions(out, &changes.distinctions, look, changes.distinctions.len());
    }
}

/// The significant changes.
pub(super) fn table(out: &mut String, title: &str, changes: &Changes, look: &Look, rows: usize) {
    let significant = changes.calls.iter().filter(|call| !call.changed.is_empty());
    let shown = significant.take(rows).map(row).collect::<Vec<_>>();
    let more = changes.significant.saturating_sub(shown.len() as u64);
    let table = Table { title, names: 3, columns: COLUMNS.to_vec(), rows: shown, more };
    table.without(if look.width < 150 { &["calls", "p50", "p99"] } else { &[] }).print(out, look);
    let example = changes.calls.first().filter(|call| !call.changed.is_empty() && rows > 0);
    if let Some(CallChange { example, .. }) = example {
        put!(out, " {DIM}for example span {} of trace {}{DIM:#}", example.span_id, example.trace_id);
    }
}

fn unproven(out: &mut String, changes: &Changes, look: &Look) {
    let found = differences(changes);
    let rows: Vec<_> = found.iter().take(look.limit.unwrap_or(usize::MAX)).map(row).collect();
    let table =
        Table { title: UNPROVEN, names: 3, columns: COLUMNS.to_vec(), more: (found.len() - rows.len()) as u64, rows };
    table.without(&["p95", "p99"]).print(out, look);
}

fn row(call: &CallChange) -> Vec<String> {
    let name = format!("{} {}", call.service, call.title());
    let caller = call.caller.as_ref().map_or_else(String::new, |caller| format!("{caller} →"));
    [caller, name, what(call)].into_iter().chain(numbers(call)).collect()
}
