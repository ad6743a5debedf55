//! The plot in which a reader selects traces, and the attributes that set the selected ones apart.

use super::parts::{name, term};
use crate::course::DAY_NS;
use crate::numbers::{clock, count, duration, moment};
use crate::outcome::{DurationPlot, PlotCell, Report};
use std::collections::BTreeMap;
use std::fmt::Write;

/// Each trace as a dot. `assets/region.js` reads the ends of the axes from the attributes.
pub(super) fn plot(out: &mut String, report: &Report) {
    let Some(plot) = &report.glance.plot else { return };
    let (first, last) = (plot.starts_ns.start, plot.starts_ns.end);
    let (shortest, longest) = (plot.durations_ns.start, plot.durations_ns.end);

    let label = if last - first < DAY_NS { clock } else { moment };
    let times = [first, first.midpoint(last), last].map(|time| format!("<span><i>{}</i></span>", label(time))).concat();
    let at_height = |share: f64| (shortest as f64 * (longest as f64 / shortest as f64).powf(share)) as u64;
    let durations =
        [1.0, 0.75, 0.5, 0.25, 0.0].map(|share| format!("<span>{}</span>", duration(at_height(share)))).concat();

    put!(
        out,
        "<div class=\"chart\"><p class=\"y\">{durations}</p>\
         <svg class=\"plot\" viewBox=\"0 0 {} {}\" preserveAspectRatio=\"none\" aria-label=\"duration of each trace by its start\" \
         data-first=\"{first}\" data-last=\"{last}\" data-shortest=\"{shortest}\" data-longest=\"{longest}\">{}</svg>\
         <p class=\"x\">{times}</p></div>",
        DurationPlot::COLUMNS,
        DurationPlot::ROWS,
        dots(plot)
    );

    let has_others = plot.traces.keys().any(|cell| !cell.is_selected);
    let others = if has_others { "<span class=\"unselected\">not selected</span>" } else { "" };
    put!(
        out,
        "<p class=\"legend\"><span class=\"now\">trace</span><span class=\"failing\">with an error</span>{others}</p>"
    );
}

/// One path for each color and density. Failures come last, so that nothing covers them.
fn dots(plot: &DurationPlot) -> String {
    const CLASSES: [&str; 3] = ["unselected", "now", "failing"];
    const OPACITIES: [f32; 3] = [0.55, 0.8, 1.0];

    let mut paths: BTreeMap<[usize; 2], String> = BTreeMap::new();
    for (&PlotCell { is_selected, has_failed, column, row }, traces) in &plot.traces {
        let class = if is_selected { 1 + usize::from(has_failed) } else { 0 };
        let density = (traces.ilog(3) as usize).min(OPACITIES.len() - 1);
        let _ = write!(
            paths.entry([class, density]).or_default(),
            "M{column} {}h0",
            DurationPlot::ROWS.saturating_sub(row)
        );
    }

    let mut out = String::new();
    for ([class, density], dots) in paths {
        put!(out, "<path class=\"{}\" opacity=\"{}\" d=\"{dots}\"/>", CLASSES[class], OPACITIES[density]);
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
