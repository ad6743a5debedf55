//! The pages of the collector: the same page as that of a report, with what only a running collector knows.

use super::frame::{self, Home};
use super::parts::{Links, name, table};
use super::{Setting, main};
use crate::outcome::FullReport;
use crate::report::headline::headline;
use crate::report::numbers::{count, counted, duration, moment};
use causet_checkers::order::Sort;

/// Seconds in the chart of rates.
#[doc(hidden)]
pub const SECONDS: usize = 120;
/// Traces in the list that needs no script.
const TRACES: usize = 20;

/// The policy for the header of a response.
#[doc(hidden)]
pub fn policy() -> String {
    frame::policy() + "; connect-src 'self'; frame-ancestors 'none'"
}

/// The content of the live page without its rates. `served` tells whether a trace is in memory.
#[doc(hidden)]
pub fn content(report: &FullReport, headline: &str, served: &dyn Fn(&str) -> bool) -> String {
    if report.analysis.summary.is_none() && report.results.is_empty() {
        return waiting();
    }
    let links = Links { served: Some(served) };
    main(report, &Setting { headline: Some(headline), lead: "", traces: &latest(report, links), links })
}

fn waiting() -> String {
    "<nav id=\"contents\" aria-label=\"sections\"></nav>\n<header id=\"top\">\n<h1 class=\"dim\">waiting for traces</h1>\n\
     <p>Set <code>OTEL_EXPORTER_OTLP_ENDPOINT</code> of a service to the address that <code>causet collect</code> \
     printed.</p>\n</header>\n"
        .to_owned()
}

/// The whole live page.
#[doc(hidden)]
pub fn page(rates: &str, content: &str) -> String {
    frame::document("causet collect", &[rates, content].concat(), Home::Server { follows: true })
}

/// The page of one trace.
#[doc(hidden)]
pub fn trace(report: &FullReport) -> String {
    let setting = Setting { lead: "<p><a href=\"/\">← live</a></p>\n", ..Setting::default() };
    frame::document(&format!("causet: {}", headline(report)), &main(report, &setting), Home::Server { follows: false })
}

/// The spans of each of the last seconds as bars, and the number of operations in all spans.
#[doc(hidden)]
pub fn rates(rates: &[u64], operations: u64) -> String {
    let (now, most) = (rates.last().copied().unwrap_or(0), rates.iter().copied().max().unwrap_or(0));
    let bar = |(rate, x): (&u64, usize)| {
        let height = *rate as f64 * 20.0 / most.max(1) as f64;
        format!("<rect x=\"{x}\" y=\"{:.1}\" width=\".8\" height=\"{height:.1}\"/>", 20.0 - height)
    };
    let bars = rates.iter().zip(SECONDS.saturating_sub(rates.len())..).filter(|(rate, _)| **rate > 0);
    let checked =
        if operations == 0 { String::new() } else { format!("; {} in all", counted(operations, "operation")) };
    format!(
        "<aside id=\"rates\"><svg viewBox=\"0 0 {SECONDS} 20\" preserveAspectRatio=\"none\" aria-hidden=\"true\">{}</svg>\
         <p>{} per second, at most {} in {} s{checked}</p></aside>\n",
        bars.map(bar).collect::<String>(),
        counted(now, "span"),
        count(most),
        rates.len(),
    )
}

/// The traces that began last.
fn latest(report: &FullReport, links: Links<'_>) -> String {
    let mut traces: Vec<_> = report.exhibits.traces.iter().collect();
    traces.order_by_number(|trace| std::cmp::Reverse(trace.start));
    let rows = traces.iter().take(TRACES).filter_map(|trace| {
        let root = trace.spans.first()?;
        let link = links.to(&trace.id, &root.id, &name(&format!("{} {}", root.service, root.name)));
        let start = trace.start.map_or_else(String::new, |start| moment(start.saturating_mul(1_000_000)));
        Some(vec![link, start, duration(trace.duration), count(trace.total), count(trace.errors)])
    });
    let mut out = String::new();
    table(&mut out, &["Latest traces", "start", "duration", "spans", "errors"], 2, TRACES, rows.collect());
    out
}
