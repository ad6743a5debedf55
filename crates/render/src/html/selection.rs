//! The plot in which a reader selects traces, and the attributes that set the selected ones apart.

use super::parts::{name, term};
use super::ticks;
use crate::course::onset_ns;
use crate::numbers::clock;
use crate::opening;
use causet_report::outcome::{DurationPlot, PlotCell, Report};
use causet_report::units::{counted, show_count as count};
use std::collections::BTreeMap;
use std::fmt::Write;

/// Each trace as a dot. `assets/region.js` and `assets/dots.js` read the ends of the axes from the attributes.
pub(super) fn plot(out: &mut String, report: &Report) {
    let Some(plot) = &report.glance.plot else { return };
    let (first, last) = (plot.starts_ns.start, plot.starts_ns.end);
    let (shortest, longest) = (plot.durations_ns.start, plot.durations_ns.end);
    let (width, height) = (f64::from(DurationPlot::COLUMNS), f64::from(DurationPlot::ROWS));
    let (times, durations) = (ticks::times(first, last), ticks::durations(shortest, longest));

    let onset = onset_ns(report).filter(|onset| (first..=last).contains(onset));
    let line = onset.map_or_else(String::new, |onset| {
        let x = (onset - first) as f64 / (last - first) as f64 * width;
        format!("<path class=\"onset\" d=\"M{x:.2} 0V{height}\"/>")
    });
    put!(
        out,
        "<div class=\"chart\">{}\
         <svg class=\"plot\" viewBox=\"0 0 {width} {height}\" preserveAspectRatio=\"none\" aria-label=\"duration of each trace by its start\" \
         data-first=\"{first}\" data-last=\"{last}\" data-shortest=\"{shortest}\" data-longest=\"{longest}\">{}{line}{}</svg>{}</div>",
        ticks::axis("y", &durations),
        ticks::grid(&times, &durations, width, height),
        dots(plot),
        ticks::axis("x", &times)
    );
    legend(out, report, plot, onset);
}

fn legend(out: &mut String, report: &Report, plot: &DurationPlot, onset: Option<u64>) {
    let mut entries = vec![("now", "trace".to_owned())];
    if plot.traces.keys().any(|cell| cell.is_selected && cell.has_failed) {
        entries.push(("failing", "with an error".to_owned()));
    }
    if plot.traces.keys().any(|cell| !cell.is_selected) {
        entries.push(("unselected", "not selected".to_owned()));
    }

    let affected: u64 = plot.traces.iter().filter(|(cell, _)| cell.is_affected).map(|(_, dot)| dot.traces).sum();
    if let Some(cause) = report.analysis.root_causes.first().filter(|_| affected > 0) {
        entries.push(("affected", format!("{} affected by {}", counted(affected, "trace"), opening::name(cause))));
    }
    entries.extend(onset.map(|onset| ("onset", format!("onset at {}", clock(onset)))));

    let entry = |(class, text): &(&str, String)| format!("<span class=\"{class}\">{}</span>", name(text));
    put!(out, "<p class=\"legend\">{}</p>", entries.iter().map(entry).collect::<String>());
}

/// One path for each color and size. An affected trace has a halo below it, and failures come last, so that nothing covers them.
fn dots(plot: &DurationPlot) -> String {
    const CLASSES: [&str; 4] = ["affected", "unselected", "now", "failing"];
    // A fainter color would be hard to see, so the size shows how many traces a dot stands for.
    const SIZES: [&str; 3] = ["one", "some", "many"];

    let mut paths: BTreeMap<[usize; 2], String> = BTreeMap::new();
    for (&PlotCell { is_selected, has_failed, is_affected, column, row }, dot) in &plot.traces {
        let color = if is_selected { 2 + usize::from(has_failed) } else { 1 };
        let size = (dot.traces.ilog(3) as usize).min(SIZES.len() - 1);
        for class in is_affected.then_some(0).into_iter().chain([color]) {
            let path = paths.entry([class, size]).or_default();
            let _ = write!(path, "M{column} {}h0", DurationPlot::ROWS.saturating_sub(row));
        }
    }

    let mut out = String::new();
    for ([class, size], dots) in paths {
        put!(out, "<path class=\"dots {} {}\" d=\"{dots}\"/>", CLASSES[class], SIZES[size]);
    }
    out
}

/// For each value, its share of the selected traces and of the others.
pub(super) fn values(out: &mut String, report: &Report) {
    let Some(all) = &report.selection_values else { return };
    if all.is_empty() {
        return put!(
            out,
            "<p class=\"dim\">No value of an attribute is significantly more frequent than in the other traces.</p>"
        );
    }

    let bar = |class: &str, side: &str, with: u64, of: u64| {
        let share = with as f64 / of.max(1) as f64;
        format!(
            "<dd class=\"{class}\" style=\"--share:{share:.3}\"><i></i>{} of {} {side}</dd>",
            count(with),
            count(of)
        )
    };
    out.push_str("<dl class=\"versus\">");
    for each in all {
        let service = each.service.as_ref().map(|service| format!(" <small>in {}</small>", name(service)));
        put!(
            out,
            "<div><dt>{} = {}{}</dt>{}{}</div>",
            name(&each.attribute),
            term(&each.attribute, &each.value),
            service.unwrap_or_default(),
            bar("now", "selected", each.selected_with, each.selected),
            bar("was", "others", each.others_with, each.others)
        );
    }
    out.push_str("</dl>\n");
}
