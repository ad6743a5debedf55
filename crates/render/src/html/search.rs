//! The pages on which a server searches its whole input. They are plain forms, so each result has an address.

use super::frame::{self, Home};
use super::parts::{Fold, Links, Page, name, omitted, table};
use super::{Setting, main};
use crate::headline::{headline, warnings};
use crate::markup::escape;
use crate::numbers::{count, counted, duration, moment};
use crate::outcome::{FullReport, MatchingTrace, ShownTrace};
use std::collections::BTreeSet;

/// The most traces that one page lists.
pub const MAX_TRACES: usize = 500;
const MAX_NAMES: usize = 500;
const MAX_WARNINGS: usize = 20;

/// The fields of the search, as the user has typed them.
#[derive(Default)]
#[doc(hidden)]
pub struct SearchForm {
    pub condition: String,
    pub since: String,
    pub until: String,
    pub latest_first: bool,
}

/// The names that conditions can use.
#[derive(Default)]
#[doc(hidden)]
pub struct SearchTerms {
    pub services: BTreeSet<String>,
    pub attributes: BTreeSet<String>,
}

/// The search and the field for a trace id, with which each served page begins.
pub(super) fn forms(form: &SearchForm) -> String {
    let fields = [
        field("where", &form.condition, "Condition: failed or duration > 1s", 28),
        field("since", &form.since, "since: -1h", 9),
        field("until", &form.until, "until", 9),
    ]
    .concat();
    let latest = if form.latest_first { " selected" } else { "" };

    format!(
        "<div id=\"ask\"><form id=\"search\" action=\"/search\" role=\"search\">{fields}\
         <select name=\"sort\" aria-label=\"order\"><option>slowest</option><option{latest}>latest</option></select>\
         <button>Search</button><button formaction=\"/analysis\">Analyze</button></form>\n\
         <form id=\"find\" action=\"/trace\" role=\"search\"><input name=\"id\" size=\"20\" required \
         placeholder=\"trace id\" aria-label=\"trace id\"><button>Find</button></form></div>\n"
    )
}

fn field(name: &str, value: &str, example: &str, size: usize) -> String {
    let (value, example) = (escape(value), escape(example));
    format!("<input name=\"{name}\" aria-label=\"{name}\" value=\"{value}\" placeholder=\"{example}\" size=\"{size}\">")
}

const NAVIGATION: &str = "<p><a href=\"/\">← overview</a> · <a href=\"/attributes\">services and attributes</a></p>\n";

fn document(form: &SearchForm, title: &str, content: &str) -> String {
    frame::document(&format!("causet: {title}"), &(forms(form) + content), Home::Server { follows: false })
}

fn titled(form: &SearchForm, title: &str, page: Page) -> String {
    document(form, title, &page.finish(&format!("<h1>{}</h1>\n{NAVIGATION}", escape(title))))
}

/// The page of a report, whose links lead to any trace of the input.
pub fn report(form: &SearchForm, report: &FullReport) -> String {
    let mut lead = NAVIGATION.to_owned();
    if let Some(trace) = &report.analysis.trace {
        put!(
            lead,
            "<form action=\"/compare\" class=\"tools\"><input type=\"hidden\" name=\"trace\" value=\"{}\">{}\
             <button>Compare</button></form>",
            escape(&trace.trace_id),
            field("trace", "", "id of another trace", 20)
        );
    }

    let links = Links { served: Some(&|trace| !trace.is_empty()) };
    document(form, &headline(report), &main(report, &Setting { lead: &lead, links, ..Setting::default() }))
}

/// The traces that a search has found.
pub fn results(form: &SearchForm, report: &FullReport) -> String {
    let traces = report.traces.as_deref().unwrap_or_default();
    let matching = report.filtered.as_ref().map_or(0, |filtered| filtered.matching.traces);

    let mut page = Page::default();
    page.part("warnings", "Warnings", Fold::Never, |out| gaps(out, report));
    if !traces.is_empty() {
        page.part("found", "Traces", Fold::Never, |out| trace_list(out, traces, matching as usize));
    }

    let is_complete = report.cause.is_none() && report.errors.is_empty();
    let title = if is_complete { counted(matching, "matching trace") } else { "The search is incomplete".to_owned() };
    titled(form, &title, page)
}

/// All reasons why further traces may match.
fn gaps(out: &mut String, report: &FullReport) {
    let mut lines: Vec<String> = report.cause.iter().map(|cause| format!("{}: {}", cause.kind, cause.detail)).collect();
    lines.extend(report.errors.iter().map(ToString::to_string));
    lines.extend(warnings(report));
    lines.extend(report.inputs.iter().filter_map(|input| Some(format!("{}: {}", input.path, input.lost()?))));

    for line in lines.iter().take(MAX_WARNINGS) {
        put!(out, "<p class=\"unknown\">{}</p>", name(line));
    }
    omitted(out, MAX_WARNINGS, lines.len());
}

fn trace_list(out: &mut String, traces: &[MatchingTrace], matching: usize) {
    let columns = ["root span", "start (UTC)", "duration", "spans", "errors", "matches"];
    out.push_str("<form action=\"/compare\">\n");
    table(out, &columns, 2, MAX_TRACES, traces.iter().map(trace_row).collect());
    omitted(out, traces.len(), matching);

    out.push_str("<p class=\"tools\"><button>Compare two selected traces</button>");
    let longer = matching.min(MAX_TRACES).min(5 * traces.len());
    if longer > traces.len() {
        put!(out, "<button form=\"search\" name=\"limit\" value=\"{longer}\">List {longer}</button>");
    }
    out.push_str("</p></form>\n");
}

fn trace_row(trace: &MatchingTrace) -> Vec<String> {
    let id = escape(&trace.trace_id);
    let root = format!(
        "<input type=\"checkbox\" name=\"trace\" value=\"{id}\" aria-label=\"select {id}\"> <a href=\"/trace/{id}\">{}</a>",
        name(&format!("{} {}", trace.service, trace.operation))
    );

    vec![
        root,
        moment(trace.start_ns),
        duration(trace.duration_ns),
        count(trace.spans),
        count(trace.errors),
        count(trace.matches),
    ]
}

/// The services and attributes, each as the condition that searches for it.
pub fn terms(terms: &SearchTerms) -> String {
    let mut page = Page::default();
    page.part("names", "Services", Fold::Never, |out| {
        conditions(out, terms.services.iter().map(|service| format!("service == {service:?}")));
    });
    page.part("keys", "Attributes", Fold::Never, |out| {
        conditions(out, terms.attributes.iter().map(|key| format!("attribute({key:?})")));
    });
    titled(&SearchForm::default(), "Services and attributes", page)
}

fn conditions(out: &mut String, conditions: impl ExactSizeIterator<Item = String>) {
    let total = conditions.len();

    out.push_str("<form action=\"/search\" class=\"tools\">\n");
    for condition in conditions.take(MAX_NAMES) {
        put!(out, "<button name=\"where\" value=\"{}\">{}</button>", escape(&condition), name(&condition));
    }
    out.push_str("</form>\n");
    omitted(out, MAX_NAMES, total);
}

/// Two traces side by side.
pub fn comparison(first: &ShownTrace, second: &ShownTrace) -> String {
    let title = format!("Trace A took {}, trace B {}", duration(first.duration), duration(second.duration));
    titled(&SearchForm::default(), &title, super::comparison::page(first, second))
}

/// Says what is wrong with a request, and keeps what was typed.
pub fn mistake(form: &SearchForm, message: &str) -> String {
    let top = format!("<h1>No result</h1>\n<p class=\"error\" role=\"alert\">{}</p>\n{NAVIGATION}", escape(message));
    document(form, "no result", &Page::default().finish(&top))
}
