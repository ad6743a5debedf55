//! The changes between two groups of traces, as text.

use super::distinctions::distinctions;
use super::overview::{Table, row, table};
use crate::outcome::{Changes, Report};
use crate::report::Look;
use crate::report::changes::{COLUMNS, UNPROVEN, differences, summary};

/// All of a comparison that was asked for.
pub(super) fn text(out: &mut String, report: &Report, changes: &Changes, look: &Look) {
    super::root_causes::text(out, report, look);
    super::overview::account(out, report, look);
    put!(out, "{}", summary(changes, !report.analysis.root_causes.is_empty()));
    if look.verbosity >= 0 {
        crate::report::course::text(out, report, look);
        table(out, "Changed calls, what matters most first", changes, look, look.limit.unwrap_or(usize::MAX));
        if changes.has_too_few_traces() {
            unproven(out, changes, look);
        }
        distinctions(out, &changes.distinctions, look, changes.distinctions.len());
    }
}

fn unproven(out: &mut String, changes: &Changes, look: &Look) {
    let found = differences(changes);
    let rows: Vec<_> = found.iter().take(look.limit.unwrap_or(usize::MAX)).map(row).collect();
    let table =
        Table { title: UNPROVEN, names: 3, columns: COLUMNS.to_vec(), more: (found.len() - rows.len()) as u64, rows };
    table.without(&["p95", "p99"]).print(out, look);
}
