//! A timeline of operations for a terminal: one lane per process, one bar per operation.
//!
//! The axis shows the order of calls and returns, not their distance: every distinct time gets one step, so operations
//! overlap in the picture if and only if they overlap in the history.

use crate::numbers::time_of_event;
use causet_checkers::beginning;
use causet_checkers::shorten;
use causet_report::outcome::{OperationStatus, Place, Position, ViolatingOperation, Violation};
use std::collections::{BTreeMap, BTreeSet};

/// With more operations, neither a timeline nor a list is readable.
pub(super) const MAX_OPERATIONS: usize = 24;

/// The width without a terminal. Names and labels are not shortened then, but bars need not be as long as they can be.
const PIPED: usize = 200;

/// Draws the operations in at most `width` columns. The one that failed is marked, and those for context are dotted.
pub(crate) fn timeline(example: &Violation, width: usize) -> String {
    let operations = &example.operations;
    let moments: BTreeSet<i64> = operations.iter().flat_map(|op| [Some(op.call), op.ret]).flatten().collect();
    let moments: BTreeMap<i64, usize> = moments.into_iter().zip(0..).collect();
    let mut lanes: BTreeMap<&str, Vec<&ViolatingOperation>> = BTreeMap::new();
    for operation in operations {
        lanes.entry(&operation.process).or_default().push(operation);
    }
    // Without a terminal, nothing is shortened.
    let longest_name = if width == usize::MAX { width } else { 16 };
    let name_width = lanes.keys().map(|name| name.chars().count()).max().unwrap_or(0).min(longest_name);
    let step = step_width(operations, &moments, width.min(PIPED).saturating_sub(name_width + 6));
    let mut out = String::new();
    for (name, lane) in lanes {
        let mut line = String::new();
        let mut rest = Vec::new();
        for operation in lane {
            let from = moments[&operation.call] * step;
            let to = operation.ret.map_or(moments.len() * step, |ret| moments[&ret] * step);
            let mark = if Some(operation.index) == example.failed_at { " ✗" } else { "" };
            let bar = bar(operation, if operation.is_context { "┄" } else { "─" }, to - from + 1) + mark;
            let used = line.chars().count();
            if used > from {
                // Concurrent operations of one process get separate lines.
                rest.push((from, bar));
                continue;
            }
            line.extend(std::iter::repeat_n(' ', from - used));
            line.push_str(&bar);
        }
        let short = beginning(name, longest_name);
        out.push_str(&format!("  {short:<name_width$}  {line}\n"));
        for (from, bar) in rest {
            out.push_str(&format!("  {:<name_width$}  {}{bar}\n", "", " ".repeat(from)));
        }
    }
    out
}

/// Where an operation is recorded, in three parts: `history.jsonl:263  read → 1`. A span also has the time of its call, its trace
/// and its server.
pub(super) struct SourceLine {
    pub time: String,
    pub source: String,
    pub operation: String,
}

impl SourceLine {
    pub(super) fn of(operation: &ViolatingOperation) -> Self {
        let place = operation.place.as_ref().map(|Place { input, position }| match position {
            Position::Line(line) => format!("{input}:{line}"),
            Position::Row(row) => format!("{input}, row {row}"),
            Position::Byte(byte) => format!("{input}, byte {byte}"),
        });
        // One line of OTLP has many spans.
        let trace = operation.trace_id.as_ref().map(|id| format!("trace {id}"));
        let span = operation.span_id.as_ref().map(|id| format!("span {id}"));

        let call = operation.call_ns.filter(|_| trace.is_some());
        let server = operation.server.as_ref().map(|server| format!("  on {server}")).unwrap_or_default();
        let role = if operation.is_context { "  (context)" } else { "" };
        Self {
            time: call.map_or_default(|call| format!("{}  ", time_of_event(call))),
            source: Vec::from_iter([place, trace, span].into_iter().flatten()).join(", "),
            operation: format!("{}{server}{role}", label(operation)),
        }
    }
}

/// A line for each operation that has a place or a trace, at most `limit`.
pub(super) fn sources(example: &Violation, limit: usize) -> Vec<String> {
    let located = example.operations.iter().filter(|of| of.place.is_some() || of.trace_id.is_some());
    let line = |SourceLine { time, source, operation }| format!("{time}{source}  {operation}");
    limited(located.map(SourceLine::of).map(line).collect(), limit)
}

/// The first lines, and one that counts the others.
pub(super) fn limited(mut lines: Vec<String>, limit: usize) -> Vec<String> {
    if lines.len() > limit {
        let omitted = lines.len() - limit;
        lines.truncate(limit);
        lines.push(format!("… and {omitted} more (JSON has all)"));
    }
    lines
}

/// The label of a bar, shortened for a terminal.
fn label(operation: &ViolatingOperation) -> String {
    shorten(&full_label(operation), if operation.own_words().is_some() { 60 } else { 40 })
}

/// An operation with its input and result.
pub(crate) fn full_label(operation: &ViolatingOperation) -> String {
    if let Some(words) = operation.own_words() {
        return words;
    }
    let mut text = operation.function.clone();
    if !operation.input.is_nil() {
        text.push_str(&format!(" {}", operation.input));
    }
    match operation.status {
        OperationStatus::Info => text.push_str(" → ?"),
        OperationStatus::Fail => text.push_str(" → failed"),
        OperationStatus::Ok if operation.output.is_nil() && !operation.input.is_nil() => {}
        OperationStatus::Ok => text.push_str(&format!(" → {}", operation.output)),
    }
    text
}

fn bar(operation: &ViolatingOperation, line: &str, width: usize) -> String {
    let label = label(operation);
    let inner = width.saturating_sub(2);
    let pad = inner.saturating_sub(label.chars().count() + 2);
    let (left, right) = (pad / 2, pad - pad / 2);
    let end = if operation.ret.is_some() { '┤' } else { '…' };
    format!("├{} {label} {}{end}", line.repeat(left), line.repeat(right))
}

/// The number of columns of each step, such that each label fits its bar if the width allows.
fn step_width(operations: &[ViolatingOperation], moments: &BTreeMap<i64, usize>, width: usize) -> usize {
    let needed = operations.iter().map(|operation| {
        let steps = operation.ret.map_or(moments.len(), |ret| moments[&ret]) - moments[&operation.call];
        (label(operation).chars().count() + 5).div_ceil(steps.max(1))
    });
    let fits = width / moments.len().max(1);
    needed.max().unwrap_or(1).min(fits.max(1))
}

#[cfg(test)]
mod tests {
    use super::*;
    use causet_report::outcome::Value;

    fn operation(
        index: u64,
        process: &str,
        f: &str,
        output: Option<i64>,
        call: i64,
        ret: Option<i64>,
    ) -> ViolatingOperation {
        ViolatingOperation {
            index,
            process: process.into(),
            function: f.into(),
            input: if f == "write" { Value::Int(1) } else { Value::Nil }.into(),
            output: output.map_or(Value::Nil, Value::Int).into(),
            call,
            ret,
            status: if ret.is_some() { OperationStatus::Ok } else { OperationStatus::Info },
            ..ViolatingOperation::default()
        }
    }

    fn draw(operations: &[ViolatingOperation]) -> String {
        timeline(&Violation { operations: operations.to_vec(), failed_at: Some(1), ..Violation::default() }, 80)
    }

    #[test]
    fn bars_overlap_as_operations_do() {
        let operations = [
            operation(0, "c1", "write", None, 1, Some(3)),
            operation(1, "c2", "read", Some(2), 2, Some(4)),
            operation(2, "c3", "write", None, 3, None),
        ];
        let expected =
            "  c1  ├─── write 1 ───┤\n  c2          ├── read → 2 ───┤ ✗\n  c3                  ├─ write 1 → ? ─…\n";
        assert_eq!(draw(&operations), expected);
        // An operation that is concurrent with another one of its process has a line of its own.
        let operations = operations.map(|operation| ViolatingOperation { process: "c".into(), ..operation });
        assert!(draw(&operations).contains("read → 2 ───┤ ✗\n"));
    }
}
