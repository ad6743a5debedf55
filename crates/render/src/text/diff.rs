//! The changes between two groups of traces, as text.

use super::distinctions::distinctions;
use super::overview::{Table, row, table};
use crate::Look;
use crate::changes::{COLUMNS, UNPROVEN, differences, structural, summary};
use crate::style::{BAD, DIM};
use causet_report::outcome::{Changes, Finding, Report};
use causet_report::units::counted;

/// All of a comparison that was asked for.
pub(super) fn text(out: &mut String, report: &Report, changes: &Changes, look: &Look) {
    let structural = structural(report);
    structure(out, &structural, look);

    // Without a cause, the headline would say that nothing became worse.
    let is_calm = structural.is_empty() && report.remarks.iter().all(|remark| remark.input != Changes::TIMING);
    let has_cause = !report.analysis.root_causes.is_empty();
    if is_calm || has_cause {
        super::root_causes::text(out, report, look);
    }
    // The lines above name changes of structure and causes, but a brief slowdown can fail the run too.
    super::gate::findings(out, report, look, |problem| {
        problem.fails() && ![Finding::STRUCTURE, Finding::CAUSE].contains(&problem.rule())
    });
    super::overview::account(out, report, look);
    // The summary has words for too few traces, but would take any other lack for a success.
    let is_vacuous = report.analysis.has_inconclusive_comparison() && !changes.has_too_few_traces();
    if is_calm && !is_vacuous || changes.significant > 0 {
        put!(out, "{}", summary(changes, has_cause));
    }
    if look.verbosity >= 0 {
        crate::course::text(out, report, look);
        table(out, "Changed calls, what matters most first", changes, look, look.limit.unwrap_or(usize::MAX));
        if changes.has_too_few_traces() {
            unproven(out, changes, look);
        }
        distinctions(out, &changes.distinctions, look, changes.distinctions.len());
    }
}

fn structure(out: &mut String, changes: &[&Finding], look: &Look) {
    if changes.is_empty() {
        return;
    }
    put!(out, "{BAD}{} of structure{BAD:#}", counted(changes.len() as u64, "change"));

    let limit = look.limit.unwrap_or(usize::MAX);
    for Finding { severity, span, title, .. } in changes.iter().take(limit) {
        put!(out, " {:<6}  {} {}: {title}", severity.id(), span.service, span.operation);
        if look.verbosity >= 0 {
            put!(out, "         {DIM}for example span {} of trace {}{DIM:#}", span.span_id, span.trace_id);
        }
    }
    super::more(out, changes.len().saturating_sub(limit) as u64);
    put!(out);
}

fn unproven(out: &mut String, changes: &Changes, look: &Look) {
    let found = differences(changes);
    let rows: Vec<_> = found.iter().take(look.limit.unwrap_or(usize::MAX)).map(row).collect();
    let table =
        Table { title: UNPROVEN, names: 3, columns: COLUMNS.to_vec(), more: (found.len() - rows.len()) as u64, rows };
    table.without(&["p95", "p99"]).print(out, look);
}
