//! The chart of incidents, traces, failures and durations over time.

use super::chart::{Series, chart_below};
use super::incidents;
use crate::course::{DAY_NS, onset, rows, timeline};
use crate::numbers::{clock, moment};
use causet_report::outcome::Report;
use causet_report::units::show_duration as duration;

pub(super) fn page(out: &mut String, report: &Report) {
    let Some(timeline) = timeline(report) else { return };
    let (rows, onset) = (rows(timeline), onset(report, timeline));
    let series = rows.iter().map(|(name, values, top, most)| {
        let class = if *name == "failed" { "wf" } else { "wb" };
        Series { name, values, top: (*top, most), class }
    });
    let length = timeline.step_ns * timeline.intervals.len() as u64;
    let end = timeline.start_ns + length;
    let label = if length < DAY_NS { clock } else { moment };
    let ticks = [timeline.start_ns, timeline.start_ns + length / 2, end].map(label);
    let lanes = incidents::lanes(report, &(timeline.start_ns..end));
    let mark = onset.map(|(_, at)| at);
    out.push_str(&chart_below(&lanes, "traces over time", &series.collect::<Vec<_>>(), &ticks, mark));
    let since = onset.map_or_else(String::new, |(since, _)| format!("; the problem began at {}", moment(since)));
    put!(
        out,
        "<p class=\"dim\">{} to {} UTC, {} for each bar{since}</p>",
        moment(timeline.start_ns),
        moment(end),
        duration(timeline.step_ns)
    );
    incidents::captions(out, report);
}
