//! One trace as a waterfall for a page without scripts: a row for each span with its time as a bar, and the critical path.

use super::parts::{name as text, omitted, table};
use crate::markup::escape;
use crate::text::waterfall::{details, facts, fitting, name, timed, times};
use causet_report::outcome::{PathStep, Report, Waterfall, WaterfallRow};
use causet_report::units::show_duration as duration;

/// Maximum indentation of a span.
const DEEPEST: u64 = 30;
/// Maximum number of notes below a span.
const NOTES: usize = 20;
/// Maximum number of segments of the critical path in a bar.
const STRETCHES: usize = 200;
/// The width of all bars in SVG units.
const WHOLE: u64 = 1000;

/// The legend. Failed spans keep the color of errors on the critical path.
const KEY: [(&str, &str); 4] =
    [("wb", "running"), ("wc", "on the critical path"), ("wx", "failed"), ("wf", "failed, on the critical path")];

/// At most `most` spans of a trace, and as many steps of its critical path.
pub(super) fn waterfall(out: &mut String, report: &Report, trace: &Waterfall, most: usize) {
    let [size, begin] = facts(trace);
    put!(out, "<h3>Trace <code>{}</code></h3>\n<p>{size}<br>{begin}</p>", escape(&trace.trace_id));
    let swatch = |(class, meaning): (&str, &str)| {
        format!(
            "<span><svg viewBox=\"0 0 2 1\" aria-hidden=\"true\"><rect class=\"{class}\" width=\"2\" height=\"1\"/></svg>{meaning}</span> "
        )
    };
    put!(out, "<p class=\"key\">{}</p>", KEY.map(swatch).concat());
    let timed = timed(trace);
    let scale = if timed { format!("0 to {}", duration(trace.duration_ns)) } else { String::new() };
    out.push_str("<table class=\"fall\">\n");
    put!(out, "<tr><th>span</th><th class=\"num\">duration</th><th class=\"num\">self</th><th>{scale}</th></tr>");
    let rows = fitting(report, trace, most, usize::MAX);
    for &(_, row) in &rows {
        let [took, own] = if timed { times(row) } else { Default::default() };
        let mark = if row.error { " <span class=\"error\">✗</span>" } else { "" };
        let notes = details(report, row, trace);
        let more = notes.len().saturating_sub(NOTES);
        let notes = notes.iter().take(NOTES).map(|(_, text)| text.clone());
        let notes = notes.chain((more > 0).then(|| format!("and {more} more")));
        let notes: Vec<String> = notes.map(|note| text(&note)).collect();
        let notes =
            if notes.is_empty() { notes } else { vec![format!("<td class=\"dim\">{}</td>", notes.join("<br>"))] };
        put!(
            out,
            "<tr style=\"--depth:{}\"><td>{}{mark}</td><td class=\"num\">{took}</td><td class=\"num\">{own}</td><td>{}</td>{}</tr>",
            row.depth.min(DEEPEST),
            text(&name(report, row)),
            bar(row, trace),
            notes.concat()
        );
    }
    out.push_str("</table>\n");
    omitted(out, rows.len(), usize::try_from(trace.spans_total).unwrap_or(usize::MAX));
    if timed && !trace.critical_path.is_empty() {
        out.push_str("<h3>Critical path: what the end of the trace waited for</h3>\n");
        let step = |step: &PathStep| {
            let name = format!("{} {}", step.span.service, step.span.operation);
            vec![text(&name), duration(step.self_ns), format!("{:.0} %", step.share * 100.0)]
        };
        table(out, &["operation", "time", "share"], 1, most, trace.critical_path.iter().map(step).collect());
        if let Some(line) = crate::opening::response_path(trace) {
            put!(out, "<p>{}</p>", text(&line));
        }
    }
}

/// The bar of a span, with the segments of the critical path in it.
fn bar(row: &WaterfallRow, trace: &Waterfall) -> String {
    if row.start_ns == 0 {
        return String::new();
    }
    let whole = u128::from(trace.duration_ns.max(1));
    let place = |time: u64| {
        let offset = time.saturating_add_signed(row.offset_ns).clamp(trace.start_ns, trace.end_ns) - trace.start_ns;
        (u128::from(offset) * u128::from(WHOLE) / whole) as u64
    };
    let stretch = |class: &str, from: u64, to: u64| {
        let x = place(from).min(WHOLE - 2);
        let width = place(to).saturating_sub(x).max(2);
        format!("<rect class=\"{class}\" x=\"{x}\" y=\"0\" width=\"{width}\" height=\"10\"/>")
    };
    let [class, critical] = if row.error { ["wx", "wf"] } else { ["wb", "wc"] };
    let mut body = stretch(class, row.start_ns, row.start_ns.saturating_add(row.duration_ns));
    body.extend(row.critical.iter().take(STRETCHES).map(|&(from, to)| stretch(critical, from, to)));
    format!("<svg viewBox=\"0 0 {WHOLE} 10\" preserveAspectRatio=\"none\" aria-hidden=\"true\">{body}</svg>")
}
