//! Traces, failures and durations over time, and their sparklines.

use super::Look;
use super::numbers::moment;
use super::style::DIM;
use causet_report::outcome::{Interval, Report, Severity, Timeline};
use causet_report::units::{show_count as count, show_duration as duration};

const BARS: [char; 8] = ['▁', '▂', '▃', '▄', '▅', '▆', '▇', '█'];
/// Terminals with fewer lines have no room for it.
const HEIGHT: u16 = 40;
pub(super) const DAY_NS: u64 = 86_400_000_000_000;

/// A line of the chart: its name, its values, and the greatest one, also in words.
type Row = (&'static str, Vec<Option<f64>>, f64, String);

pub(super) fn timeline(report: &Report) -> Option<&Timeline> {
    let analyzed = report.analysis.tables.as_ref().map(|tables| &tables.timeline);
    analyzed.or(report.diff.as_ref().map(|diff| &diff.timeline))?.as_ref()
}

pub(super) fn rows(timeline: &Timeline) -> Vec<Row> {
    let row = |name, value: fn(&Interval) -> Option<f64>, words: fn(f64) -> String| {
        let values: Vec<_> = timeline.intervals.iter().map(value).collect();
        let most = values.iter().flatten().copied().fold(0.0, f64::max);
        (name, values, most, words(most))
    };
    let share = |interval: &Interval| (interval.traces > 0).then(|| interval.failed as f64 / interval.traces as f64);
    let mut rows = vec![
        row("traces", |interval| Some(interval.traces as f64), |most| count(most as u64)),
        row("failed", share, |most| format!("{:.0} %", 100.0 * most)),
        row("p95", |interval| interval.p95_ns.map(|ns| ns as f64), |most| duration(most as u64)),
    ];
    // Without failures there is nothing to draw.
    rows.retain(|(_, _, most, _)| *most > 0.0);
    rows
}

/// When the effect of the first suspect began, or else the first finding that did not begin with the data.
pub(super) fn onset_ns(report: &Report) -> Option<u64> {
    let suspect = report.analysis.root_causes.iter().find_map(|cause| cause.onset_ns);
    // Of many rare errors, some begin late by chance.
    let mut findings = report.analysis.findings.iter().filter(|finding| finding.severity > Severity::Low);
    suspect.or_else(|| findings.find_map(|finding| finding.since_ns))
}

/// The onset, and the interval that it is in.
pub(super) fn onset(report: &Report, timeline: &Timeline) -> Option<(u64, usize)> {
    let since = onset_ns(report)?;
    let interval = since.checked_sub(timeline.start_ns)? / timeline.step_ns.max(1);
    (interval < timeline.intervals.len() as u64).then_some((since, interval as usize))
}

/// One line for each row, and a mark where the problem began.
pub(super) fn text(out: &mut String, report: &Report, look: &Look) {
    let Some(timeline) = timeline(report) else { return };
    if look.verbosity < 0 || look.height.is_some_and(|height| height < HEIGHT) || look.width < 80 {
        return;
    }
    for (name, values, top, most) in rows(timeline) {
        let bar = |value: &Option<f64>| match value {
            // The lowest bar is for what is not zero.
            Some(value) if *value > 0.0 => BARS[((value / top * 8.0).ceil() as usize).clamp(1, 8) - 1],
            _ => ' ',
        };
        let line: String = values.iter().map(bar).collect();
        put!(out, " {name:<7} {line}  {DIM}up to {most}{DIM:#}");
    }
    if let Some((since, at)) = onset(report, timeline) {
        put!(out, " {:<7} {:at$}▲ {DIM}{} UTC{DIM:#}", "", "", moment(since));
    }
}
