//! The pages of the collector: the same page as that of a report, with what only a running collector knows.

pub use super::incident_log::IncidentLog;

use super::chart::{Series, chart};
use super::form::SearchForm;
use super::frame::{self, Home};
use super::parts::{Fold, Links, Page, name, prose, table};
use super::{Setting, incident_log, main};
use crate::markup::escape;
use crate::numbers::{clock, moment};
use causet_checkers::order::Sort;
use causet_report::outcome::{Comparison, Report, TimeWindow};
use causet_report::units::{counted, show_count as count, show_duration as duration};

/// Seconds in the chart of rates.
pub const SECONDS: usize = 120;
/// Traces in the list that needs no script.
const TRACES: usize = 20;

/// The policy for the header of a response.
pub fn policy() -> String {
    frame::policy().replace("form-action 'none'", "form-action 'self'") + "; connect-src 'self'; frame-ancestors 'none'"
}

/// What the live page has besides the report of its window.
pub struct Situation<'a> {
    /// Empty if there is nothing to say yet.
    pub headline: &'a str,
    /// Sentences on what is not checked, or not yet.
    pub caveats: &'a [String],
    pub log: IncidentLog<'a>,
    /// One in this many traces was analyzed.
    pub one_in: u64,
    /// Where services send their spans.
    pub endpoint: &'a str,
    /// Whether the collector can show a trace.
    pub has_trace: &'a dyn Fn(&str) -> bool,
}

/// The content of the live page without its rates.
pub fn content(report: &Report, situation: &Situation<'_>) -> String {
    let Situation { headline, caveats, log, one_in, endpoint, has_trace } = *situation;
    let caveats: String = caveats.iter().map(|text| format!("<p class=\"unknown\">{}</p>\n", prose(text))).collect();
    let headline = if headline.is_empty() { "waiting for traces" } else { headline };
    if report.analysis.summary.is_none() && report.results.is_empty() {
        return waiting(headline, &caveats, endpoint, log);
    }

    let links = Links { served: Some(has_trace) };
    let lead = caveats + &window(report, one_in) + &SearchForm::default().breakdowns();
    let traces = &latest(report, links);
    main(report, &Setting { headline: Some(headline), lead: &lead, traces, log, links, ..Setting::default() })
}

/// Which traces the counts are about, and what they were compared with.
fn window(report: &Report, one_in: u64) -> String {
    let Some(summary) = report.analysis.summary else { return String::new() };
    let period = |start, end| format!("{} to {}", clock(start), clock(end));
    let when =
        if summary.timed { format!(", {} UTC", period(summary.start_ns, summary.end_ns)) } else { String::new() };
    let sample = match one_in {
        ..2 => String::new(),
        _ => format!(" At this rate, 1 in {} traces is analyzed.", count(one_in)),
    };
    let traces = |TimeWindow { traces, start_ns, end_ns }, noun| {
        format!("{} ({})", counted(traces, noun), period(start_ns, end_ns))
    };
    let compared = match report.analysis.compared.clone() {
        Some(Comparison { reference, searched: false, .. }) => {
            format!("Compared the window with {} from before the incident.", traces(reference, "normal trace"))
        }
        Some(Comparison { suspect, reference, .. }) if reference.traces == 0 => {
            format!("Looked at {}; no request like them succeeds.", traces(suspect, "failed request"))
        }
        Some(Comparison { suspect, reference, .. }) if suspect == reference => {
            "Compared the instances of each service with each other.".to_owned()
        }
        Some(Comparison { suspect, reference, .. }) => {
            format!("Compared {} with {}.", traces(suspect, "trace"), traces(reference, "normal one"))
        }
        None if report.analysis.steady => {
            "Compared each period of the window with the rest, instances with each other, and \
            slow or failed requests with the others: nothing stands out."
                .to_owned()
        }
        None => "There are too few traces to compare periods with each other.".to_owned(),
    };
    format!(
        "<p id=\"window\" class=\"dim\">These counts are a sliding window: the latest complete traces{when}.{sample} {compared}</p>\n"
    )
}

fn waiting(headline: &str, caveats: &str, endpoint: &str, log: IncidentLog<'_>) -> String {
    // An address for all interfaces is none that a service can send to.
    let endpoint = endpoint.replace("//0.0.0.0:", "//localhost:").replace("//[::]:", "//localhost:");
    let top = format!(
        "<h1 class=\"dim\">{}</h1>\n{caveats}\
         <p>Start a service with <code>OTEL_EXPORTER_OTLP_ENDPOINT={}</code> and \
         <code>OTEL_EXPORTER_OTLP_PROTOCOL=http/protobuf</code>.</p>\n\
         <p><a href=\"/search\">Search</a> finds the traces that are already in the store.</p>\n",
        escape(headline),
        escape(&endpoint)
    );

    let mut page = Page::default();
    page.part("incidents", "Incidents", Fold::Never, |out| incident_log::section(out, log));
    page.finish(&top)
}

/// The whole live page.
pub fn page(rates: &str, content: &str) -> String {
    let forms = SearchForm::default().markup(false);
    frame::document("causet collect", &[&*forms, rates, content].concat(), Home::Server { follows: true })
}

/// The spans of each of the last seconds as bars, and the numbers of all spans, log records and operations.
pub fn rates(rates: &[u64], [spans, logs, operations]: [u64; 3]) -> String {
    let most = rates.iter().copied().max().unwrap_or(0).max(1);
    let before = std::iter::repeat_n(None, SECONDS.saturating_sub(rates.len()));
    let values: Vec<Option<f64>> = before.chain(rates.iter().map(|rate| Some(*rate as f64))).collect();
    let series = Series { name: "spans per second", values: &values, top: (most as f64, &count(most)), class: "wc" };
    let ticks = [format!("−{SECONDS} s"), format!("−{} s", SECONDS / 2), "now".to_owned()];
    let others = [(logs, "log record"), (operations, "operation")].into_iter().filter(|(number, _)| *number > 0);
    let totals: Vec<String> =
        [(spans, "span")].into_iter().chain(others).map(|(number, of)| counted(number, of)).collect();
    let chart = chart("spans received per second", &[series], &ticks, None);
    format!("<aside id=\"rates\">{chart}<p>Since the start: {}</p></aside>\n", totals.join(", "))
}

/// The traces that began last.
fn latest(report: &Report, links: Links<'_>) -> String {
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
