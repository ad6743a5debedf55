//! The rows of a query in the text report. Any number of columns with any text has to fit the terminal.

use super::more;
use super::overview::{account, next_lines};
use crate::columns::{shortened, wrapped};
use crate::numbers::moment;
use crate::style::{HEAD, ODD};
use crate::{Look, headline};
use causet_report::outcome::{MatchingTrace, QueryRow, Report};
use causet_report::units::{show_count as count, show_duration as duration};
use serde_json::Value;
use unicode_width::UnicodeWidthStr;

const GAP: usize = 2;
/// Percentiles are omitted before a field gets fewer columns than this.
const READABLE: usize = 10;
/// Without a terminal, a longer value does not widen its column.
const LONG_VALUE: usize = 120;

pub(super) fn text(out: &mut String, report: &Report, look: &Look) {
    let length = match (&report.traces, &report.rows) {
        (Some(traces), _) if report.command == "query" => traces.len(),
        (_, Some(rows)) => rows.len(),
        _ => return,
    };

    for line in headline::warnings(report).flat_map(|warning| wrapped(&format!("warning: {warning}"), look.width)) {
        put!(out, "{ODD}{line}{ODD:#}");
    }
    if length == 0 {
        return;
    }
    if look.verbosity >= 0 {
        account(out, report, look);
    }

    // Lines for the header, the number of omitted rows, and the shell prompt.
    let taken = out.lines().count() + next_lines(report, look) + 3;
    let fitting = look.height.map(|height| usize::from(height).saturating_sub(taken).max(1));
    let shown = fitting.or(look.limit).unwrap_or(usize::MAX).min(length);

    if let Some(traces) = &report.traces {
        trace_table(out, &traces[..shown], look);
    } else if let Some(rows) = &report.rows {
        group_table(out, report, &rows[..shown], look);
    }

    let omitted: u64 = report.filtered.iter().flat_map(|filtered| filtered.rows.values()).sum();
    more(out, (length - shown) as u64 + omitted);
}

/// Ids stay whole, because they are there to be copied. A narrow terminal loses the start and the number of matches.
fn trace_table(out: &mut String, traces: &[MatchingTrace], look: &Look) {
    let is_wide = look.width >= 120;
    let further = if is_wide { format!("  matches  {:19}", "start (UTC)") } else { String::new() };
    put!(out, "{HEAD}{:32}  duration  spans  errors{further}  root span{HEAD:#}", "trace");

    for trace in traces {
        let mut line = format!(
            "{}  {:>8}  {:>5}  {:>6}",
            trace.trace_id,
            duration(trace.duration_ns),
            count(trace.spans),
            count(trace.errors)
        );
        if is_wide {
            line += &format!("  {:>7}  {:19}", count(trace.matches), moment(trace.start_ns));
        }

        let room = look.width.saturating_sub(line.width() + GAP).max(READABLE);
        put!(out, "{line}  {}", shortened(&trace.heading(), room));
    }
}

fn group_table(out: &mut String, report: &Report, shown: &[QueryRow], look: &Look) {
    let names = report.by.iter().cloned().chain(["count", "errors", "p50", "p90", "p99"].map(str::to_owned));
    let mut table: Vec<Vec<String>> = vec![names.chain(headings(&report.measures)).collect()];
    table.extend(shown.iter().map(|row| cells(row, report)));
    let widths = fit(&mut table, report.by.len(), look);
    for (number, row) in table.iter().enumerate() {
        let padded = row.iter().zip(&widths).enumerate().map(|(at, (cell, width))| {
            let padding = " ".repeat(width.saturating_sub(cell.width()));
            if at < report.by.len() { format!("{cell}{padding}") } else { format!("{padding}{cell}") }
        });
        let style = if number == 0 { HEAD } else { anstyle::Style::new() };
        put!(out, "{style}{}{style:#}", padded.collect::<Vec<_>>().join(&" ".repeat(GAP)));
    }
}

/// Neighbors that measure the same attribute name it once, because keys are long: `p50(tokens)`, `p90`, `p99`, `max`.
fn headings(measures: &[String]) -> impl Iterator<Item = String> {
    let mut last = None;
    measures.iter().map(move |name| match name.split_once('(') {
        Some((statistic, key)) if last.replace(key) == Some(key) && statistic != "p50" => statistic.to_owned(),
        _ => name.clone(),
    })
}

/// A sum or a percentile of an attribute, with up to six significant digits unless it is whole.
fn measured(value: &Value) -> String {
    match (value.as_i64(), value.as_u64(), value.as_f64()) {
        (_, Some(whole), _) => count(whole),
        (Some(negative), ..) => format!("-{}", count(negative.unsigned_abs())),
        (.., Some(real)) if (1e5..1e15).contains(&real.abs()) => measured(&(real.round() as i64).into()),
        (.., Some(real)) => format!("{:?}", format!("{real:.5e}").parse().unwrap_or(real)),
        _ => "–".to_owned(),
    }
}

fn cells(row: &QueryRow, report: &Report) -> Vec<String> {
    let values = row.values(&report.by).map(|value| match value {
        Value::Null => "–".to_owned(),
        Value::String(text) if !text.trim().is_empty() => text.clone(),
        other => other.to_string(),
    });
    let percentiles = [row.p50_ns, row.p90_ns, row.p99_ns].map(|nanos| nanos.map_or_else(|| "–".to_owned(), duration));
    values
        .chain([count(row.count), count(row.errors)])
        .chain(percentiles)
        .chain(row.values(&report.measures).map(measured))
        .collect()
}

/// Fits a table whose first columns are `fields` to the terminal, and returns the width of each column.
fn fit(table: &mut [Vec<String>], fields: usize, look: &Look) -> Vec<usize> {
    let widest = |at: usize| table.iter().map(|row| row[at].width()).max().unwrap_or(0);
    let mut widths: Vec<usize> = (0..table[0].len()).map(widest).collect();
    let total = |widths: &[usize], most: usize| {
        let capped = widths.iter().enumerate().map(|(at, width)| if at < fields { most.min(*width) } else { *width });
        capped.sum::<usize>() + GAP * (widths.len() - 1)
    };
    let mut most = LONG_VALUE;
    if look.is_terminal() {
        // First p90, then p50; p99 only makes room for attributes.
        let p99 = (widths.len() > fields + 5).then_some(fields + 2);
        for percentile in [fields + 3, fields + 2].into_iter().chain(p99) {
            if total(&widths, READABLE) > look.width {
                widths.remove(percentile);
                table.iter_mut().for_each(|row| drop(row.remove(percentile)));
            }
        }
        // The widest fields are shortened to the same width, and the others stay whole.
        most = (2..=look.width).rev().find(|most| total(&widths, *most) <= look.width).unwrap_or(2);
        table.iter_mut().flat_map(|row| &mut row[..fields]).for_each(|cell| *cell = shortened(cell, most));
    }
    widths[..fields].iter_mut().for_each(|width| *width = most.min(*width));
    widths
}
