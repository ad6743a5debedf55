//! The chart beside a table of groups: the spans, errors and latency of its first groups over time.

use super::parts::name;
use super::ticks::{self, Tick};
use crate::numbers::moment;
use causet_report::outcome::{Breakdown, BreakdownLine, QueryRow};
use serde_json::Value;
use std::fmt::Write;

/// The style sheet has this many colors.
pub const MAX_LINES: usize = 6;
const MAX_INTERVALS: u64 = 40;
/// Groups by time take whole seconds.
const MIN_INTERVAL_NS: u64 = 1_000_000_000;
/// The height of a drawing in its own units. An interval is 1 wide.
const HEIGHT: f64 = 100.0;

/// The length of an interval in the chart of a period of this length.
pub fn interval_ns(period_ns: u64) -> u64 {
    ticks::round_length((period_ns / MAX_INTERVALS).max(MIN_INTERVAL_NS))
}

/// One of the drawings above each other.
struct Panel {
    title: String,
    is_duration: bool,
    value: fn(&QueryRow) -> Option<u64>,
}

/// The mark that ties a row of the table to its line; nothing if it has none, or if all rows share one.
pub(super) fn swatch(breakdown: &Breakdown, row: usize) -> String {
    let line = breakdown.lines.iter().position(|line| !line.values.is_empty() && line.rows.contains(&row));
    line.map_or_else(String::new, |line| format!("<i class=\"swatch line-{line}\"></i>"))
}

pub(super) fn chart(out: &mut String, breakdown: &Breakdown) {
    let Breakdown { period_ns, step_ns, lines, omits_groups } = breakdown;
    let step = ticks::round_duration(*step_ns);
    let panels = [
        Panel { title: format!("spans per {step}"), is_duration: false, value: |row| Some(row.count) },
        Panel { title: format!("errors per {step}"), is_duration: false, value: |row| Some(row.errors) },
        Panel { title: "p90".to_owned(), is_duration: true, value: |row| row.p90_ns },
    ];

    let times = ticks::times(period_ns.start, period_ns.end);
    out.push_str("<figure><div class=\"chart\" role=\"img\" aria-label=\"the groups over time\">");
    for each in &panels {
        panel(out, each, lines, &times);
    }
    put!(out, "{}</div>", ticks::axis("x", &times));

    let entry =
        |(number, line): (usize, &BreakdownLine)| format!("<span class=\"line-{number}\">{}</span>", label(line));
    put!(out, "<p class=\"legend\">{}</p>", lines.iter().enumerate().map(entry).collect::<String>());
    let part = if *omits_groups { format!("; the first {} groups of the table", lines.len()) } else { String::new() };
    put!(out, "<p class=\"note\">{} to {} UTC{part}</p></figure>", moment(period_ns.start), moment(period_ns.end));
}

/// Draws nothing if all values are 0.
fn panel(out: &mut String, panel: &Panel, lines: &[BreakdownLine], times: &[Tick]) {
    let values = lines.iter().flat_map(|line| &line.intervals).filter_map(panel.value);
    let Some(most) = values.max().filter(|most| *most > 0) else { return };
    let (top, heights) = ticks::from_zero(most, panel.is_duration);
    let width = lines[0].intervals.len();

    put!(
        out,
        "<b>{}</b>{}<svg class=\"lines\" viewBox=\"0 0 {width} {HEIGHT}\" preserveAspectRatio=\"none\">{}",
        panel.title,
        ticks::axis("y", &heights),
        ticks::grid(times, &heights, width as f64, HEIGHT)
    );
    // The first group lies on top.
    for (number, line) in lines.iter().enumerate().rev() {
        let values = line.intervals.iter().map(panel.value);
        put!(out, "<path class=\"line-{number}\" d=\"{}\"/>", path(values, top));
    }
    out.push_str("</svg>");
}

/// A line through the middles of the intervals, with a gap where one has no value. A value between two gaps is a short stroke.
fn path(values: impl Iterator<Item = Option<u64>>, top: u64) -> String {
    let values: Vec<Option<u64>> = values.collect();
    let mut path = String::new();
    for (interval, value) in values.iter().enumerate() {
        let Some(value) = value else { continue };
        let y = HEIGHT * (1.0 - *value as f64 / top as f64);
        let follows = interval > 0 && values[interval - 1].is_some();
        let continues = values.get(interval + 1).is_some_and(Option::is_some);
        let _ = match (follows, continues) {
            (true, _) => write!(path, "L{interval}.5 {y:.1}"),
            (false, true) => write!(path, "M{interval}.5 {y:.1}"),
            (false, false) => write!(path, "M{interval}.3 {y:.1}h.4"),
        };
    }
    path
}

fn label(line: &BreakdownLine) -> String {
    let text = |value: &Value| match value {
        Value::Null => "none".to_owned(),
        Value::String(text) => text.clone(),
        other => other.to_string(),
    };
    match &line.values[..] {
        [] => "all matching spans".to_owned(),
        values => name(&values.iter().map(text).collect::<Vec<_>>().join(" ")),
    }
}
