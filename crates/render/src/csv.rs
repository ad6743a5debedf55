//! `csv`: the rows of a query, for spreadsheets and databases.

use super::printable::is_wild;
use super::{Look, Renderer, Syntax};
use causet_report::outcome::{MatchingTrace, QueryRow, Report};
use csv::{QuoteStyle, WriterBuilder};
use serde_json::Value;

pub(super) const RENDERER: Renderer = Renderer::new("csv", include_str!("docs/csv.md"), Syntax::Text, render);

fn render(report: &Report, _: &Look) -> String {
    match (&report.traces, &report.rows) {
        (Some(traces), _) => write(&trace_records(traces)),
        (None, Some(rows)) => write(&group_records(report, rows)),
        (None, None) => String::new(),
    }
}

fn trace_records(traces: &[MatchingTrace]) -> Vec<Vec<String>> {
    let names = ["trace_id", "service", "operation", "start_ns", "duration_ns", "spans", "errors", "matches"];
    let mut records = vec![names.map(text).to_vec()];

    for trace in traces {
        let texts = [&trace.trace_id, &trace.service, &trace.operation].map(|name| text(name));
        let numbers = [trace.start_ns, trace.duration_ns, trace.spans, trace.errors, trace.matches];
        records.push(texts.into_iter().chain(numbers.map(|number| number.to_string())).collect());
    }
    records
}

fn group_records(report: &Report, rows: &[QueryRow]) -> Vec<Vec<String>> {
    let names = report.by.iter().map(String::as_str).chain(["count", "errors", "p50_ns", "p90_ns", "p99_ns"]);
    let names = names.chain(report.measures.iter().map(String::as_str));
    let record = |row: &QueryRow| -> Vec<String> {
        let numbers = [Some(row.count), Some(row.errors), row.p50_ns, row.p90_ns, row.p99_ns];
        let cells = row.values(&report.by).map(cell).chain(numbers.map(|number| cell(&number.into())));
        cells.chain(row.values(&report.measures).map(cell)).collect()
    };
    std::iter::once(names.map(text).collect()).chain(rows.iter().map(record)).collect()
}

fn write(records: &[Vec<String>]) -> String {
    // A line that begins with `::`, as the address ::1 does, would be broken up as a workflow command.
    let is_command = records.iter().any(|record| record[0].trim_start().starts_with("::"));
    let quotes = if is_command { QuoteStyle::NonNumeric } else { QuoteStyle::Necessary };
    let mut writer = WriterBuilder::new().quote_style(quotes).from_writer(Vec::new());
    for record in records {
        writer.write_record(record).expect("all records have the same length");
    }
    String::from_utf8(writer.into_inner().expect("writing to memory can't fail")).expect("all cells are text")
}

fn cell(value: &Value) -> String {
    match value {
        Value::Null => String::new(),
        Value::Number(number) => number.to_string(),
        Value::String(value) => text(value),
        other => text(&other.to_string()),
    }
}

/// Text that a spreadsheet does not take for a formula, and that does not control a terminal.
fn text(text: &str) -> String {
    const SPACES: [char; 3] = ['\t', '\r', '\n'];
    // Spreadsheets may trim a cell, and some take the full-width forms for the same signs.
    let is_formula = text.starts_with(SPACES) || text.trim_start().starts_with(|c| "=+-@＝＋－＠".contains(c));
    // Escape sequences would be removed later, and could uncover a sign behind them.
    let safe = text.chars().map(|c| if is_wild(c) && !SPACES.contains(&c) { '\u{fffd}' } else { c });
    is_formula.then_some('\'').into_iter().chain(safe).collect()
}
