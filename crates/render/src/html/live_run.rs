//! A test of real processes: its figures, and a plot of latency and rate over time with the faults as bands.

use super::parts::NAME;
use crate::markup::escape;
use crate::servers::{Excerpt, excerpts};
use crate::text::live_run::{figures, shrunk};
use causet_checkers::shorten;
use causet_report::outcome::{LiveRun, RunInterval};
use causet_report::units::{show_count as count, show_duration as duration};

/// The height of each of the two plots, and of the line of text above it, in pixels.
const PLOT: f64 = 130.0;
const TITLE: f64 = 24.0;
const MAX_BANDS: usize = 500;
const MAX_EXCERPT_LINES: usize = 40;
const LEGEND: [(&str, &str); 5] = [
    ("now", "ok, median latency"),
    ("was", "maximum latency"),
    ("failing", "failed"),
    ("pending", "unknown"),
    ("fault", "fault"),
];

pub(super) fn section(out: &mut String, run: &LiveRun) {
    let Some(end_ns) = run.intervals.last().map(|last| last.end_ns.max(1)) else { return };
    for line in figures(run).into_iter().chain(shrunk(run).into_iter().flatten()) {
        put!(out, "<p>{}</p>", escape(&line));
    }
    let x = |ns: u64| 100.0 * ns.min(end_ns) as f64 / end_ns as f64;
    let bottom = 2.0 * (TITLE + PLOT);
    put!(
        out,
        "<svg width=\"100%\" height=\"{}\" role=\"img\" aria-label=\"latency and rate over time\">",
        bottom + TITLE
    );
    for fault in run.faults.iter().take(MAX_BANDS) {
        let (from, to) = (x(fault.start_ns as u64), x(fault.end_ns.map_or(end_ns, |end| end as u64)));
        let about = escape(&shorten(&format!("{} {}", fault.kind, fault.nodes.join(", ")), NAME));
        let width = (to - from).max(0.1);
        put!(
            out,
            "<rect class=\"f\" x=\"{from:.2}%\" width=\"{width:.2}%\" height=\"{bottom}\"><title>{about}</title></rect>"
        );
    }
    latencies(out, &run.intervals, &x);
    rates(out, &run.intervals, &x);
    for (quarter, anchor) in (0..).zip(["start", "middle", "middle", "middle", "end"]) {
        let (left, y) = (25 * quarter, bottom + TITLE - 6.0);
        let time = if quarter == 0 { "0".to_owned() } else { duration(end_ns / 4 * quarter) };
        put!(out, "<text class=\"t p\" x=\"{left}%\" y=\"{y}\" text-anchor=\"{anchor}\">{time}</text>");
    }
    let legend: String = LEGEND.iter().map(|(class, text)| format!("<span class=\"{class}\">{text}</span>")).collect();
    put!(out, "</svg>\n<p class=\"legend\">{legend}</p>");
}

/// The changed files and the logs around a violation.
pub(super) fn servers(out: &mut String, run: &LiveRun) {
    for Excerpt { title, lines } in excerpts(run, MAX_EXCERPT_LINES) {
        put!(out, "<p>{}</p>\n<pre>{}</pre>", escape(&title), escape(&lines.join("\n")));
    }
}

/// On a logarithmic scale of whole powers of ten.
fn latencies(out: &mut String, intervals: &[RunInterval], x: &dyn Fn(u64) -> f64) {
    let powers = intervals.iter().flat_map(|of| [of.p50_ns, of.max_ns]).flatten().map(|ns| ns.max(1).ilog10());
    let (low, high) = (powers.clone().min().unwrap_or(6), powers.max().unwrap_or(6) + 1);
    let y = |power: f64| TITLE + PLOT * (f64::from(high) - power) / f64::from(high - low);
    put!(out, "<text class=\"t h\" y=\"{}\">latency of successful operations</text>", TITLE - 8.0);
    for power in low..=high {
        grid_line(out, y(power.into()), (power > low).then(|| duration(10_u64.saturating_pow(power))));
    }
    for of in intervals {
        for (class, ns) in [("wb", of.max_ns), ("wc", of.p50_ns)] {
            let Some(ns) = ns else { continue };
            let (x, y, about) = (x(of.start_ns.midpoint(of.end_ns)), y((ns.max(1) as f64).log10()), duration(ns));
            put!(out, "<circle class=\"{class}\" cx=\"{x:.2}%\" cy=\"{y:.1}\" r=\"3\"><title>{about}</title></circle>");
        }
    }
}

/// Stacked bars of the outcomes.
fn rates(out: &mut String, intervals: &[RunInterval], x: &dyn Fn(u64) -> f64) {
    let rate = |of: &RunInterval, calls: u64| calls as f64 * 1e9 / of.end_ns.saturating_sub(of.start_ns).max(1) as f64;
    let most = intervals.iter().map(|of| rate(of, of.ok + of.failed + of.unknown)).fold(1.0, f64::max).ceil();
    let top = 2.0 * TITLE + PLOT;
    put!(out, "<text class=\"t h\" y=\"{}\">operations per second, up to {}</text>", top - 6.0, count(most as u64));
    grid_line(out, top + PLOT, None);
    for of in intervals {
        let (left, width, mut y) = (x(of.start_ns), 0.85 * (x(of.end_ns) - x(of.start_ns)), top + PLOT);
        for (class, calls) in [("wc", of.ok), ("wf", of.failed), ("o", of.unknown)].into_iter().filter(|bar| bar.1 > 0)
        {
            let height = PLOT * rate(of, calls) / most;
            y -= height;
            put!(
                out,
                "<rect class=\"{class}\" x=\"{left:.2}%\" y=\"{y:.1}\" width=\"{width:.2}%\" height=\"{height:.1}\"/>"
            );
        }
    }
}

fn grid_line(out: &mut String, y: f64, label: Option<String>) {
    put!(out, "<line class=\"l\" x2=\"100%\" y1=\"{y:.1}\" y2=\"{y:.1}\"/>");
    if let Some(label) = label {
        put!(out, "<text class=\"t p\" y=\"{:.1}\">{label}</text>", y + 13.0);
    }
}
