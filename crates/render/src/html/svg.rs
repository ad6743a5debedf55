//! `svg`: the timelines of counterexamples. The `html` report uses the same drawing.
//!
//! As in the text report, every distinct time gets one step: operations overlap in the picture if and only if they
//! overlap in the history. Each process has a lane. A pending operation is open to the right. A fault is a band across
//! the lanes, which begins and ends between the neighboring calls and returns.

use crate::cases::{FAULTS, fault_text};
use crate::markup::escape;
use crate::timeline::full_label;
use crate::{Look, Renderer, Syntax, filtered};
use causet_checkers::order::Sort;
use causet_checkers::shorten;
use causet_report::outcome::{FaultDuring, Report, ViolatingOperation, Violation};
use std::collections::BTreeMap;
use std::fmt::Write;

pub(crate) const RENDERER: Renderer = Renderer::new("svg", include_str!("../docs/svg.md"), Syntax::Markup, render);

/// Maximum number of pictures in one file, and of operations in one picture: larger files are slow in browsers.
pub(crate) const PICTURES: usize = 20;
const OPERATIONS: usize = 200;

const LANE: usize = 44;
const BAR: usize = 22;
const HEAD: usize = 26;
const FAULT: usize = 20;

/// In pixels: the distance between two moments without a label, and the width of a letter.
const MIN_STEP: usize = 24;
const LETTER: usize = 8;

const MAX_TITLE_CHARS: usize = 180;
/// Only a value that fills a screen is shortened.
const MAX_LABEL_CHARS: usize = 240;

fn render(report: &Report, _: &Look) -> String {
    let mut parts = Vec::new();
    for result in &report.results {
        for example in &result.counterexamples {
            let question = crate::lattice::question(result);
            parts.push((format!("{}; {question}: {}", example.headline().text, result.input), example));
        }
    }
    let all = parts.len();
    parts.truncate(PICTURES);
    let pictures: Vec<Picture> = parts.iter().map(|(title, example)| draw(title, example)).collect();
    let note = match all {
        0 => Some("no counterexample".to_owned()),
        all => (all > PICTURES).then(|| format!("showing {PICTURES} of {all} counterexamples")),
    };
    let account = report.filtered.as_ref().and_then(filtered::sentence);
    let notes: Vec<String> = note.into_iter().chain(account).map(|note| shorten(&note, 300)).collect();
    let widths = notes.iter().map(|note| note.chars().count() * 8 + 16);
    let width = pictures.iter().map(|picture| picture.width).chain(widths).max().unwrap_or(0).max(320);
    let height = pictures.iter().map(|picture| picture.height).sum::<usize>() + notes.len().max(1) * HEAD;
    let mut out = format!(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 {width} {height}\" width=\"{width}\" \
         height=\"{height}\" role=\"img\">\n<style>{STYLE}</style>\n"
    );
    let mut top = 0;
    for picture in &pictures {
        let Picture { height, body, .. } = picture;
        put!(out, "<svg x=\"8\" y=\"{top}\" width=\"{}\" height=\"{height}\">{body}</svg>", width - 16);
        top += picture.height;
    }
    for note in notes {
        put!(out, "<text class=\"t\" x=\"8\" y=\"{}\">{}</text>", top + 18, escape(&note));
        top += HEAD;
    }
    out.push_str("</svg>\n");
    out
}

/// A drawing without its frame. Horizontal positions are percentages, so that it fits any width.
pub(crate) struct Picture {
    /// The width at which every label fits.
    pub width: usize,
    pub height: usize,
    pub body: String,
}

/// The style sheet, for light and dark mode.
pub(crate) const STYLE: &str = "\
.t{font:13px system-ui,sans-serif;fill:#222}.h{font-weight:600}.b{fill:#d6e4f5;stroke:#4a7ab5;stroke-width:2}\
.o{fill:#f3ead2;stroke:#a8842c;stroke-width:2;stroke-dasharray:4 3}.b.c{fill-opacity:.3;stroke-dasharray:1 3}\
.x{fill:#f9d5d2;stroke:#c0392b;stroke-width:4}\
.l{stroke:#8884}.p{font-size:12px;fill:#666}.f{fill:#8a63d21c}.e{fill:#8a63d2}.n{font-size:12px;fill:#6b46b8}\
@media(prefers-color-scheme:dark){.t{fill:#ddd}.p{fill:#9a9a9a}.b{fill:#23364d;stroke:#6b9bd6}.o{fill:#40371f;stroke:#c9a44a}\
.x{fill:#5a2320;stroke:#ef6b5e}.n{fill:#bda2f0}}";

/// The horizontal axis, in pixels. Each step from a call or return to the next is as wide as the labels above it need.
struct Axis {
    moments: Vec<i64>,
    positions: Vec<usize>,
    width: usize,
}

impl Axis {
    fn new(shown: &[&ViolatingOperation], example: &Violation) -> Self {
        let mut moments: Vec<i64> = shown.iter().flat_map(|op| [Some(op.call), op.ret]).flatten().collect();
        moments.sort_unstable();
        moments.dedup();

        // Faults may have begun before the first call, and may continue after the last return.
        let margin = if example.faults.is_empty() { 0 } else { MIN_STEP };
        let mut axis = Self { moments: moments.clone(), positions: Vec::new(), width: 1 };
        let mut next = margin;
        for moment in moments {
            let returning = shown.iter().filter(|op| op.call < moment && op.ret == Some(moment));
            let position = returning.map(|op| axis.end_of_label(op, example)).fold(next, usize::max);
            axis.positions.push(position);

            let instants = shown.iter().filter(|op| op.call == moment && op.ret == Some(moment));
            let end = instants.map(|op| axis.end_of_label(op, example)).fold(position, usize::max);
            axis.width = axis.width.max(end + margin);
            next = end + MIN_STEP;
        }

        let pending = shown.iter().filter(|op| op.ret.is_none());
        axis.width = pending.map(|op| axis.end_of_label(op, example).max(next)).fold(axis.width, usize::max);
        axis
    }

    /// The position of a call or return.
    fn at(&self, moment: i64) -> usize {
        self.positions[self.moments.partition_point(|other| *other < moment)]
    }

    fn end_of_label(&self, operation: &ViolatingOperation, example: &Violation) -> usize {
        self.at(operation.call) + label(operation, example).chars().count() * LETTER + 14
    }

    /// Midway between the last call or return before it, and the next one or the edge.
    fn between(&self, after: Option<i64>) -> usize {
        let passed = after.map_or(0, |after| self.moments.partition_point(|moment| *moment <= after));
        let next = self.positions.get(passed).copied().unwrap_or(self.width);
        passed.checked_sub(1).map_or(0, |last| self.positions[last].midpoint(next))
    }

    /// Start and end of an operation.
    fn span(&self, operation: &ViolatingOperation, example: &Violation) -> (usize, usize) {
        let end = operation.ret.map_or(self.width, |ret| self.at(ret));
        (self.at(operation.call), end.max(self.end_of_label(operation, example)))
    }

    /// Position and length as percentages of the width; the length is never 0.
    fn share(&self, (from, to): (usize, usize)) -> (f64, f64) {
        let share = |pixels: usize| (pixels as f64 / self.width as f64 * 1e4).round() / 100.0;
        (share(from), share(to.saturating_sub(from).max(MIN_STEP / 2)))
    }
}

/// Draws the operations of a counterexample.
pub(crate) fn draw(title: &str, example: &Violation) -> Picture {
    let shown = chosen(example);
    let axis = Axis::new(&shown, example);
    let width = axis.width.max(title.chars().count().min(MAX_TITLE_CHARS) * LETTER) + 16;
    let (mut body, mut top) = (String::new(), 4);
    if !title.is_empty() {
        let _ =
            write!(body, "<text class=\"t h\" x=\"0\" y=\"18\">{}</text>", escape(&shorten(title, MAX_TITLE_CHARS)));
        top = HEAD;
    }
    let rows = rows(&shown);
    let bottom = top + example.faults.len().min(FAULTS) * FAULT + rows.len() * LANE;
    for fault in example.faults.iter().take(FAULTS) {
        band(
            &mut body,
            fault,
            axis.share((axis.between(fault.began_after), axis.between(fault.ended_after))),
            top,
            bottom,
        );
        top += FAULT;
    }
    for (name, operations) in rows {
        let (name, middle) = (escape(&shorten(name, 40)), top + LANE - BAR / 2 - 4);
        let _ = write!(
            body,
            "<text class=\"t p\" x=\"0\" y=\"{}\">{name}</text>\
             <line class=\"l\" x1=\"0\" x2=\"100%\" y1=\"{middle}\" y2=\"{middle}\"/>",
            top + 11
        );
        for operation in operations {
            let place = axis.share(axis.span(operation, example));
            bar(&mut body, operation, example, place, middle - BAR / 2);
        }
        top += LANE;
    }
    let shown_of = [(shown.len(), example.operations.len(), "operations"), (FAULTS, example.faults.len(), "faults")];
    for (some, all, what) in shown_of.into_iter().filter(|(some, all, _)| some < all) {
        let _ = write!(body, "<text class=\"t\" x=\"0\" y=\"{}\">showing {some} of {all} {what}</text>", top + 16);
        top += 24;
    }
    Picture { width, height: top + 10, body }
}

/// Draws a fault as a band from its label down to the bottom.
fn band(body: &mut String, fault: &FaultDuring, (x, width): (f64, f64), top: usize, bottom: usize) {
    let name = shorten(format!("{} {}", fault.window.kind, fault.window.nodes.join(", ")).trim_end(), 60);
    let (height, about) = (bottom - top, escape(&shorten(&fault_text(fault), 200)));
    let (anchor, at) = if x > 60.0 { ("end", x + width) } else { ("start", x) };
    let _ = write!(
        body,
        "<g><title>{about}</title><rect class=\"f\" x=\"{x}%\" y=\"{top}\" width=\"{width}%\" height=\"{height}\"/>\
         <rect class=\"e\" x=\"{x}%\" y=\"{top}\" width=\"{width}%\" height=\"3\"/>\
         <text class=\"t n\" x=\"{at}%\" y=\"{}\" text-anchor=\"{anchor}\">{}</text></g>",
        top + 16,
        escape(&name)
    );
}

/// The operations to show: all, or those that end closest to the failed one.
fn chosen(example: &Violation) -> Vec<&ViolatingOperation> {
    let mut all: Vec<&ViolatingOperation> = example.operations.iter().collect();
    if all.len() > OPERATIONS {
        let failed =
            all.iter().find(|op| Some(op.index) == example.failed_at).and_then(|op| op.ret).unwrap_or(i64::MAX);
        all.order_by_number(|op| (Some(op.index) != example.failed_at, failed.abs_diff(op.call)));
        all.truncate(OPERATIONS);
        all.order_by_number(|op| op.call);
    }
    all
}

/// The lanes: concurrent operations of one process are drawn in several lanes.
fn rows<'a>(operations: &[&'a ViolatingOperation]) -> Vec<(&'a str, Vec<&'a ViolatingOperation>)> {
    let mut lanes: BTreeMap<&str, Vec<Vec<&ViolatingOperation>>> = BTreeMap::new();
    for operation in operations {
        let lane = lanes.entry(&operation.process).or_default();
        let is_free = |row: &Vec<&ViolatingOperation>| {
            // The bar of an operation without a duration extends beyond its return.
            row.last()
                .is_none_or(|last| last.ret.is_some_and(|ret| ret <= operation.call) && last.call < operation.call)
        };
        match lane.iter_mut().find(|row| is_free(row)) {
            Some(row) => row.push(operation),
            None => lane.push(vec![operation]),
        }
    }
    lanes.into_iter().flat_map(|(name, rows)| rows.into_iter().map(move |row| (name, row))).collect()
}

/// The text in the bar of an operation.
fn label(operation: &ViolatingOperation, example: &Violation) -> String {
    let label = shorten(&full_label(operation), MAX_LABEL_CHARS);
    if Some(operation.index) == example.failed_at { label + " ✗" } else { label }
}

/// Draws an operation in a nested `svg`, which clips it.
fn bar(body: &mut String, operation: &ViolatingOperation, example: &Violation, (x, width): (f64, f64), top: usize) {
    let class = match operation.ret {
        _ if Some(operation.index) == example.failed_at => "x",
        _ if operation.is_context => "b c",
        None => "o",
        Some(_) => "b",
    };
    // A pending operation extends beyond the frame, so that its right edge is invisible.
    let inner = if operation.ret.is_some() { "100%" } else { "110%" };
    // In the label, this would push the failed operation off a narrow screen. The bar is dotted instead.
    let role = if operation.is_context { " (context)" } else { "" };
    let _ = write!(
        body,
        "<svg x=\"{x}%\" y=\"{top}\" width=\"{width}%\" height=\"{BAR}\"><title>{}{role}</title>\
         <rect class=\"{class}\" width=\"{inner}\" height=\"{BAR}\"/><text class=\"t\" x=\"6\" y=\"16\">{}</text></svg>",
        escape(&about(operation)),
        escape(&label(operation, example))
    );
}

/// The tooltip.
fn about(operation: &ViolatingOperation) -> String {
    let ViolatingOperation { index, process, call_ns, return_ns, span_id, .. } = operation;
    let mut text = format!("operation {index} of {process}: {}", shorten(&full_label(operation), 60));
    if let Some(call) = call_ns {
        let _ = write!(text, ", called at {call}");
    }
    if let Some(ret) = return_ns {
        let _ = write!(text, ", returned at {ret}");
    }
    if let Some(span) = span_id {
        let _ = write!(text, ", span {span}");
    }
    shorten(&text, 200)
}

#[cfg(test)]
mod tests {
    use super::*;
    use causet_report::outcome::{FaultWindow, OperationStatus, Value};
    use causet_report::statistics::mixed;

    fn operation(index: u64, process: &str, call: i64, ret: Option<i64>) -> ViolatingOperation {
        ViolatingOperation {
            index,
            process: process.into(),
            function: "read".into(),
            output: ret.map_or(Value::Nil, Value::Int).into(),
            call,
            ret,
            status: if ret.is_some() { OperationStatus::Ok } else { OperationStatus::Info },
            ..ViolatingOperation::default()
        }
    }

    fn example(operations: Vec<ViolatingOperation>) -> Violation {
        Violation { operations, minimal: true, failed_at: Some(1), ..Violation::default() }
    }

    #[test]
    fn open_operations_are_open_and_huge_counterexamples_small() {
        let three = vec![operation(0, "<a>", 1, Some(4)), operation(1, "b", 2, Some(3)), operation(2, "b", 5, None)];
        let picture = draw("t", &example(three));
        assert_eq!(picture.body.matches("<rect").count(), 3);
        assert_eq!(picture.body.matches("<rect class=\"o\" width=\"110%\"").count(), 1);
        assert_eq!(picture.body.matches("class=\"x\"").count(), 1);
        assert!(picture.body.contains("&lt;a&gt;") && !picture.body.contains("<a>"));
        assert!(!picture.body.contains("class=\"f\""));
        let many = (0..10_000).map(|at| operation(at, "c", at as i64 * 2, Some(at as i64 * 2 + 1))).collect();
        let picture = draw("t", &example(many));
        assert!(picture.body.contains("showing 200 of 10000 operations") && picture.body.len() < 200_000);
        // The failed operation is drawn, however many others there were while it ran.
        let mut many: Vec<_> = (0..1000).map(|at| operation(at, "c", at as i64 * 2, Some(at as i64 * 2 + 1))).collect();
        many[1] = operation(1, "d", 2, Some(2000));
        assert!(draw("t", &example(many)).body.contains("class=\"x\""));
    }

    #[test]
    fn every_label_fits_its_bar_and_bars_overlap_as_operations_do() {
        for seed in 0..200 {
            let draw_below = |bound: u64, salt: u64| (mixed(seed * 100 + salt) % bound) as i64;
            let operations = (0..6).map(|index| {
                let call = draw_below(8, index);
                let ret = (draw_below(5, 10 + index) > 0).then(|| call + draw_below(3, 20 + index));
                let input = Value::str(&"v".repeat(draw_below(150, 30 + index) as usize)).into();
                ViolatingOperation { input, ..operation(index, "p", call, ret) }
            });
            let example = example(operations.collect());
            let axis = Axis::new(&chosen(&example), &example);
            let body = draw("", &example).body;

            for own in &example.operations {
                let (start, end) = axis.span(own, &example);
                assert!(end - start >= full_label(own).chars().count() * LETTER && end <= axis.width, "{seed}");
                assert!(body.contains(&escape(&full_label(own))), "{seed}");
                for other in example.operations.iter().filter(|other| own.ret != Some(other.call)) {
                    let precedes = own.ret.is_some_and(|ret| ret < other.call);
                    assert_eq!(end <= axis.at(other.call), precedes, "{seed}");
                }
            }
        }
    }

    #[test]
    fn faults_are_bands_between_calls_and_returns() {
        let window = |kind: &str| FaultWindow {
            kind: kind.into(),
            nodes: vec!["<n1>".into()],
            start_ns: 5_000_000,
            end_ns: None,
        };
        let fault =
            |kind: &str, began_after, ended_after| FaultDuring { window: window(kind), began_after, ended_after };
        let mut example = example(vec![operation(0, "a", 1, Some(2)), operation(1, "a", 3, Some(4))]);
        example.faults = vec![fault("crash", Some(2), Some(3)), fault("partition", None, Some(4))];
        let body = draw("", &example).body;
        let share = |rest: &str| -> f64 { rest.split_once('%').unwrap().0.parse().unwrap() };
        let bands: Vec<(f64, f64)> = (body.split("<rect class=\"f\" x=\"").skip(1))
            .map(|rest| (share(rest), share(rest.split_once("width=\"").unwrap().1)))
            .collect();
        let bars: Vec<f64> = body.split("<svg x=\"").skip(1).map(share).collect();
        // The crash begins after the first operation returned, and ends after the second was called.
        assert!(
            bands[0].0 > bars[0] && bands[0].0 < bars[1] && bands[0].0 + bands[0].1 > bars[1],
            "{bands:?} {bars:?}"
        );
        assert!(bands[1].0 < bars[0] && bands[1].0 + bands[1].1 > bars[1], "{bands:?} {bars:?}");
        assert!(body.contains("crash of &lt;n1&gt; from 5.00 ms on") && !body.contains("<n1>"));
        example.faults = vec![fault("crash", None, None); 30];
        assert!(draw("", &example).body.contains("showing 8 of 30 faults"));
    }
}
