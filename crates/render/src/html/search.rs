//! The pages on which a server searches its whole input. They are plain forms, so each result has an address.

pub use super::Operations;
pub use super::breakdown::{MAX_LINES, interval_ns};
pub use super::form::SearchForm;

use super::frame::{self, Home};
use super::parts::{Fold, Links, Page, name, omitted, table_with_heads, term};
use super::{Setting, breakdown, main, summary};
use crate::headline::warnings;
use crate::markup::escape;
use crate::numbers::moment;
use causet_report::outcome::{Breakdown, MatchingTrace, QueryRow, Report, ShownTrace};
use causet_report::units::{counted, show_count as count, show_duration as duration};
use serde_json::Value;
use std::collections::BTreeSet;

/// The most traces that one page lists.
pub const MAX_TRACES: usize = 500;
const MAX_NAMES: usize = 500;
const MAX_WARNINGS: usize = 20;

/// The names that conditions can use.
#[derive(Default)]
pub struct SearchTerms {
    pub services: BTreeSet<String>,
    pub attributes: BTreeSet<String>,
}

/// The way back, and the ways on.
fn navigation(form: &SearchForm) -> String {
    format!("<div class=\"ways\"><a href=\"/\">All traces</a>{}</div>\n", form.breakdowns())
}

fn document(form: &str, title: &str, content: &str) -> String {
    frame::document(&format!("causet: {title}"), &[form, content].concat(), Home::Server { follows: false })
}

fn heading(form: &SearchForm, title: &str) -> String {
    format!("<h1>{}</h1>\n{}", escape(title), navigation(form))
}

fn titled(form: &SearchForm, title: &str, page: Page) -> String {
    document(&form.markup(false), title, &page.finish(&heading(form, title)))
}

/// The page of a report, whose links lead to any trace of the input.
pub fn report(form: &SearchForm, report: &Report, operations: Operations) -> String {
    let mut lead = if report.results.is_empty() { navigation(form) } else { String::new() };
    if let Some(trace) = &report.analysis.trace {
        put!(
            lead,
            "<form action=\"/compare\" class=\"tools\"><input type=\"hidden\" name=\"trace\" value=\"{}\">\
             <input name=\"trace\" aria-label=\"trace\" placeholder=\"id of another trace\"><button>Compare</button></form>",
            escape(&trace.trace_id)
        );
    }

    let links = Links { served: Some(&|_| true) };
    document(
        &form.markup(false),
        &summary(report, operations),
        &main(report, &Setting { lead: &lead, operations, links, ..Setting::default() }),
    )
}

/// The traces that a search has found.
pub fn results(form: &SearchForm, report: &Report) -> String {
    found_traces(form, report, Some(report.filtered.as_ref().map_or(0, |filtered| filtered.matching.traces as usize)))
}

/// The latest traces of a search that has not counted the earlier ones.
pub fn latest(form: &SearchForm, report: &Report) -> String {
    found_traces(form, report, None)
}

fn found_traces(form: &SearchForm, report: &Report, matching: Option<usize>) -> String {
    let traces = report.traces.as_deref().unwrap_or_default();

    let mut page = Page::default();
    page.part("warnings", "Warnings", Fold::Never, |out| gaps(out, report));
    if !traces.is_empty() {
        page.part("found", "Traces", Fold::Never, |out| trace_list(out, form, traces, matching));
    }

    let is_complete = report.cause.is_none() && report.errors.is_empty();
    let title = match matching {
        _ if !is_complete => "The search is incomplete".to_owned(),
        Some(matching) => counted(matching as u64, "matching trace"),
        None => format!("The latest {}", counted(traces.len() as u64, "matching trace")),
    };
    document(&form.markup(true), &title, &page.finish(&heading(form, &title)))
}

/// The groups of the spans that a search has found. The server sorts them, since the page has only the first.
pub fn groups(form: &SearchForm, report: &Report, over_time: Option<&Breakdown>) -> String {
    let rows = report.rows.as_deref().unwrap_or_default();
    let (by, sort) = (form.by.as_deref().unwrap_or_default(), form.sort.as_deref().unwrap_or_default());
    let columns: Vec<&str> =
        report.by.iter().map(String::as_str).chain(["count", "errors", "p50", "p90", "p99"]).collect();

    let usual = columns.iter().copied().find(|column| column.starts_with("time(")).unwrap_or("count");
    let current = form.sort.as_deref().unwrap_or(usual);
    let head = |column: &str| {
        let next = sort_after_click(current, column, report.by.iter().any(|field| field == column));
        form.link("/groups", &[["by", by], ["sort", next.as_str()]], column)
    };
    let further: u64 = report.filtered.iter().flat_map(|filtered| filtered.rows.values()).sum();

    let mut page = Page::default();
    page.part("warnings", "Warnings", Fold::Never, |out| gaps(out, report));
    page.part("groups", "Groups", Fold::Never, |out| {
        let mut cells: Vec<Vec<String>> = rows.iter().map(|row| group_row(row, &report.by)).collect();
        for (position, row) in cells.iter_mut().enumerate() {
            row[0].insert_str(0, &over_time.map_or_else(String::new, |chart| breakdown::swatch(chart, position)));
        }
        table_with_heads(out, &columns, head, report.by.len(), MAX_TRACES, cells);
        omitted(out, rows.len(), rows.len() + further as usize);
        if further > 0 && rows.len() < MAX_TRACES {
            let more = [["by", by], ["sort", sort], ["limit", &MAX_TRACES.to_string()]];
            put!(out, "<p>{}</p>", form.link("/groups", &more, "List more"));
        }
    });
    if let Some(over_time) = over_time {
        page.part("trend", "Over time", Fold::Never, |out| breakdown::chart(out, over_time));
    }

    let spans = counted(report.filtered.as_ref().map_or(0, |filtered| filtered.matching.spans), "span");
    let title = match &report.by[..] {
        _ if report.cause.is_some() || !report.errors.is_empty() => "The search is incomplete".to_owned(),
        [] => spans,
        fields => format!("{spans} by {}", fields.join(" and ")),
    };
    titled(form, &title, page)
}

/// A click on the sorted column reverses it. Only that link has a direction, by which the script finds and marks the column.
fn sort_after_click(current: &str, column: &str, usually_ascends: bool) -> String {
    let ascends = match current.strip_prefix(column) {
        Some("") => usually_ascends,
        Some(":asc") => true,
        Some(":desc") => false,
        _ => return column.to_owned(),
    };
    format!("{column}:{}", if ascends { "desc" } else { "asc" })
}

fn group_row(row: &QueryRow, by: &[String]) -> Vec<String> {
    let values = by.iter().zip(row.values(by)).map(|(field, value)| match value {
        Value::Null => "<span class=\"dim\">none</span>".to_owned(),
        Value::String(text) => term(field, text),
        other => term(field, &other.to_string()),
    });
    let percentiles = [row.p50_ns, row.p90_ns, row.p99_ns].map(|nanos| nanos.map(duration).unwrap_or_default());
    values.chain([count(row.count), count(row.errors)]).chain(percentiles).collect()
}

/// All reasons why further traces may match.
fn gaps(out: &mut String, report: &Report) {
    let mut lines: Vec<String> = report.cause.iter().map(|cause| format!("{}: {}", cause.kind, cause.detail)).collect();
    lines.extend(report.errors.iter().map(ToString::to_string));
    lines.extend(warnings(report));
    lines.extend(report.inputs.iter().filter_map(|input| Some(format!("{}: {}", input.path, input.lost()?))));

    for line in lines.iter().take(MAX_WARNINGS) {
        put!(out, "<p class=\"unknown\">{}</p>", name(line));
    }
    omitted(out, MAX_WARNINGS, lines.len());
}

fn trace_list(out: &mut String, form: &SearchForm, traces: &[MatchingTrace], matching: Option<usize>) {
    let columns = ["root span", "trace", "start (UTC)", "duration", "spans", "errors", "matches"];
    let current = form.sort.as_deref().unwrap_or("duration").replace("slowest", "duration").replace("latest", "start");
    let head = |label: &str| {
        let column = label.split(' ').next().unwrap_or(label);
        let next = sort_after_click(&current, column, matches!(column, "root" | "trace"));
        form.link("/search", &[["sort", next.as_str()]], label)
    };

    out.push_str("<form action=\"/compare\">\n");
    table_with_heads(out, &columns, head, 3, MAX_TRACES, traces.iter().map(trace_row).collect());
    omitted(out, traces.len(), matching.unwrap_or(0));

    out.push_str("<p class=\"tools\"><button>Compare two selected traces</button>");
    let longer = matching.unwrap_or(MAX_TRACES).min(MAX_TRACES).min(5 * traces.len());
    if longer > traces.len() {
        let more = [["sort", form.sort.as_deref().unwrap_or_default()], ["limit", &longer.to_string()]];
        out.push_str(&form.link("/search", &more, &format!("List {longer}")));
    }
    out.push_str("</p></form>\n");
}

fn trace_row(trace: &MatchingTrace) -> Vec<String> {
    let id = escape(&trace.trace_id);
    let root = format!(
        "<input type=\"checkbox\" name=\"trace\" value=\"{id}\" aria-label=\"select {id}\"> <a href=\"/trace/{id}\">{}</a>",
        name(&trace.heading())
    );

    vec![
        root,
        format!("<code>{id}</code>"),
        moment(trace.start_ns),
        duration(trace.duration_ns),
        count(trace.spans),
        count(trace.errors),
        count(trace.matches),
    ]
}

/// The services, each as a search, and the attributes, each as a link to its values.
pub fn terms(form: &SearchForm, terms: &SearchTerms) -> String {
    let values = |key: &String| form.link("/groups", &[["by", &format!("attribute(\"{key}\")")]], key);

    let mut page = Page::default();
    page.part("keys", "Attributes", Fold::Never, |out| chips(out, terms.attributes.iter().map(values)));
    page.part("names", "Services", Fold::Never, |out| {
        chips(out, terms.services.iter().map(|name| term("service", name)));
    });
    titled(form, "Services and attributes", page)
}

fn chips(out: &mut String, links: impl ExactSizeIterator<Item = String>) {
    let total = links.len();
    put!(out, "<p class=\"chips\">{}</p>", links.take(MAX_NAMES).collect::<Vec<_>>().join(" "));
    omitted(out, MAX_NAMES, total);
}

/// Two traces side by side.
pub fn comparison(first: &ShownTrace, second: &ShownTrace) -> String {
    let title = format!("Trace A took {}, trace B {}", duration(first.duration), duration(second.duration));
    titled(&SearchForm::default(), &title, super::comparison::page(first, second))
}

/// Says what is wrong with a request, and keeps what was typed.
pub fn mistake(form: &SearchForm, message: &str) -> String {
    let top = format!(
        "<h1>No result</h1>\n<p class=\"error\" role=\"alert\">{}</p>\n{}",
        escape(message),
        navigation(&SearchForm::default())
    );
    document(&form.markup(false), "no result", &Page::default().finish(&top))
}
