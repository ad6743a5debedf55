//! The content of the live page: the `html` report of the traces in memory, with the rates, the service graph and the
//! latest traces.

use super::graph;
use crate::collect::live::Snapshot;
use crate::outcome::{Answer, CheckResult, Report};
use crate::report::{self, Look, counted, duration, escape, findings_in_words, moment};
use crate::store::SpanStore;
use std::collections::BTreeSet;
use std::fmt::Write;

/// Traces in the list of the latest ones.
const TRACES: usize = 20;
/// Seconds in the chart.
pub(super) const SECONDS: usize = 120;
const SCRIPT: &str = include_str!("../assets/live.js");
const STYLE: &str = include_str!("../assets/live.css");

/// What the page is drawn from.
pub(super) struct Content {
    pub snapshot: Snapshot,
    /// The latest violations, and corrections of earlier ones, and when they were found.
    pub results: Vec<(u64, CheckResult)>,
    /// Spans received in each of the last seconds.
    pub rates: Vec<u64>,
    /// Operations found in all spans.
    pub operations: u64,
}

impl Content {
    /// The whole page.
    pub(super) fn draw(self) -> String {
        let Self { snapshot, results, rates, operations } = self;
        let spans = &snapshot.data.spans;
        let mut report = snapshot.report;
        let is_waiting = report.analysis.summary.is_none() && results.is_empty();
        let violations = results.iter().filter(|(_, result)| result.answer == Answer::Violated).count() as u64;
        let mut headline = Vec::from_iter((violations > 0).then(|| counted(violations, "violation")));
        if violations == 0 || !report.analysis.findings.is_empty() {
            headline.extend(findings_in_words(&report));
        }
        // Each result has only the operations that its search began with, and its input is always the same.
        let dated = |(time, result)| CheckResult { operations: 0, input: moment(time), ..result };
        report.results.extend(results.into_iter().map(dated));
        report.inputs.clear();
        let mut page = render(&report);
        set_headline(&mut page, &headline.join("; "));
        link_traces(&mut page, spans);
        if is_waiting {
            let waiting = "<h1 class=\"dim\">waiting for traces</h1>\n<p>Set <code>OTEL_EXPORTER_OTLP_ENDPOINT</code> of \
                           a service to the address that <code>causet collect</code> printed.</p>\n";
            let content = page.find("<h1").unwrap_or(0)..page.find("</main>").unwrap_or(page.len());
            page.replace_range(content, waiting);
        }
        let mut live = "<div class=\"live\">\n<div>\n".to_owned();
        chart(&mut live, &rates, operations);
        if let Some(tables) = &report.analysis.tables {
            graph::draw(&mut live, &tables.dependencies);
        }
        live.push_str("</div>\n<div>\n");
        latest(&mut live, spans);
        live.push_str("</div>\n</div>\n");
        // What is wrong comes first, and the long tables last.
        let tables = ["<h2>Over time</h2>", "<h2>Critical path of all traces</h2>", "<h2>Operations</h2>", "</main>"];
        let place = tables.iter().find_map(|heading| page.find(heading)).unwrap_or(page.len());
        let script = format!("</main>\n<style>{STYLE}</style>\n<script>{SCRIPT}</script>");
        [&page[..place], &live, &page[place..].replacen("</main>", &script, 1)].concat()
    }
}

/// A report as HTML, without its policy.
pub(super) fn render(report: &Report) -> String {
    let page = report::by_id("html").map_or_else(String::new, |html| html.render(report, &Look::default()));
    // The policy of a saved page allows no script; the header of the response has the one of the live page.
    let policy = page.find("<meta http-equiv").zip(page.find("<link rel=\"icon\""));
    match policy {
        Some((start, end)) => [&page[..start], &page[end..]].concat(),
        None => page,
    }
}

/// Replaces the verdict of a report, which is about one run, by what is wrong now.
fn set_headline(page: &mut String, headline: &str) {
    for (open, close) in [("<h1", "</h1>"), ("<title", "</title>")] {
        let start = page.find(open).and_then(|at| Some(at + page[at..].find('>')? + 1));
        if let Some((start, end)) = start.zip(page.find(close)) {
            page.replace_range(start..end, headline);
        }
    }
}

/// Makes a link of each trace id whose trace is in memory.
fn link_traces(page: &mut String, spans: &SpanStore) {
    const BEFORE: &str = "of trace ";
    let known: BTreeSet<String> = spans.traces().iter().map(|id| format!("{id:032x}")).collect();
    let mut parts = page.split(BEFORE);
    let mut linked = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        linked.push_str(BEFORE);
        match part.split_at_checked(32) {
            Some((id, rest)) if known.contains(id) => {
                let _ = write!(linked, "<a href=\"/trace/{id}\">{id}</a>{rest}");
            }
            _ => linked.push_str(part),
        }
    }
    *page = linked;
}

/// Spans per second, as bars.
fn chart(out: &mut String, rates: &[u64], operations: u64) {
    let most = rates.iter().copied().max().unwrap_or(0).max(1);
    let now = rates.last().copied().unwrap_or(0);
    let checked = match operations {
        0 => String::new(),
        all => format!("; {} in all spans", counted(all, "operation")),
    };
    let _ = writeln!(
        out,
        "<h2>Spans per second</h2>\n<p>{now} now, at most {most} in the last {} s{checked}</p>",
        rates.len()
    );
    let _ = writeln!(
        out,
        "<svg class=\"rates\" viewBox=\"0 0 {SECONDS} 20\" preserveAspectRatio=\"none\" role=\"img\" aria-label=\"spans per second\">"
    );
    for (at, rate) in rates.iter().enumerate() {
        let height = *rate as f64 * 20.0 / most as f64;
        let x = SECONDS - rates.len() + at;
        let _ = write!(out, "<rect x=\"{x}\" y=\"{:.1}\" width=\".8\" height=\"{height:.1}\"/>", 20.0 - height);
    }
    out.push_str("</svg>\n");
}

/// The traces that began last.
fn latest(out: &mut String, spans: &SpanStore) {
    let mut roots: Vec<_> = spans.iter().filter(|span| span.parent() == 0).collect();
    roots.sort_by_key(|span| std::cmp::Reverse(span.start()));
    if roots.is_empty() {
        return;
    }
    out.push_str("<h2>Latest traces</h2>\n<table class=\"rows\">\n<tr><th>start</th><th>trace</th><th class=\"num\">duration</th></tr>\n");
    for root in roots.iter().take(TRACES) {
        let failed = if root.has_failed() { " <span class=\"error\">failed</span>" } else { "" };
        let _ = writeln!(
            out,
            "<tr><td>{}</td><td><a href=\"/trace/{:032x}\">{} {}</a>{failed}</td><td class=\"num\">{}</td></tr>",
            moment(root.start()),
            root.trace_id(),
            escape(root.service_text()),
            escape(root.name_text()),
            duration(root.duration()),
        );
    }
    out.push_str("</table>\n");
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_known_traces_are_linked() {
        let mut builder = crate::store::StoreBuilder::new();
        builder.span(crate::store::NewSpan { trace_id: 7, id: 1, ..Default::default() });
        let (known, unknown) = (format!("{:032x}", 7), format!("{:032x}", 8));
        let mut page = format!("of trace {known}, of trace {unknown}, of trace ü");
        link_traces(&mut page, &builder.finish());
        assert_eq!(page, format!("of trace <a href=\"/trace/{known}\">{known}</a>, of trace {unknown}, of trace ü"));
    }
}
