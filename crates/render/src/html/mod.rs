//! `html`: one page without network requests, for light and dark mode and any screen width.
//!
//! The text, the tables and the small pictures are markup, so that the page can be read without scripts. The script in
//! `assets/` adds the views of histories, transactions, explanations and traces; `data` embeds what they need.
//!
//! The histories and traces that only the page shows are collected only if a page is asked for (`pipeline/traces/exhibit.rs` of
//! `causet`).

mod argument;
mod breakdown;
mod cards;
pub(super) mod chart;
mod columns;
mod comparison;
mod data;
mod diagrams;
mod diff;
mod exceptions;
mod form;
mod frame;
mod incident_log;
mod incidents;
mod lanes;
mod levels;
pub mod live;
mod live_run;
mod pairs;
mod parts;
mod plot;
mod race;
pub mod search;
mod selection;
pub(super) mod svg;
mod tables;
mod ticks;
mod waterfall;
mod why;

pub(super) use parts::{Links, name, table};

use super::cases::{Case, Level, cases, describe};
use super::headline::{coverage, instead_of_no_findings};
use super::markup::escape;
use super::numbers::share;
use super::opening::{self, Kind};
use super::text::distinctions;
use super::{Look, Renderer, Syntax, filtered, lattice};
use cards::Card;
use causet_checkers::shorten;
use causet_report::outcome::{
    Answer, Confidence, Finding, IncidentStatus, Problem, Report, Severity, Source, Summary, Weight,
};
use causet_report::units::show_count as count;
use incident_log::IncidentLog;
use parts::{Fold, NAME, Page, prose};
use std::collections::BTreeSet;

pub(super) const RENDERER: Renderer = Renderer::new("html", include_str!("../docs/html.md"), Syntax::Markup, render);

/// Maximum size of the page in bytes, less some room for breaking up workflow commands; and of its markup.
const LIMIT: usize = 4_900_000;
const MARKUP: usize = 1_500_000;

/// Maximum number of items of each kind.
#[derive(Clone, Copy)]
struct Most {
    cases: usize,
    rows: usize,
    text: usize,
}

/// What a page has besides its report.
#[derive(Default)]
struct Setting<'a> {
    /// Replaces the headline of the report.
    headline: Option<&'a str>,
    /// Markup that follows the counts, and markup that stands for the traces without scripts.
    lead: &'a str,
    traces: &'a str,
    log: IncidentLog<'a>,
    /// What a server knows of the operations in the spans, if it has found no violation.
    operations: Operations,
    links: Links<'a>,
}

/// An analysis does not check the operations that spans record, so its page must not sound like a pass of them.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub enum Operations {
    #[default]
    Unchecked,
    Undecided,
    Valid,
}

/// What follows the headline.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Lead {
    Waterfall,
    Timeline,
    Cards,
}

impl Lead {
    fn of(report: &Report, setting: &Setting<'_>) -> Self {
        // A gate has many subjects, an explanation has its own diagram, and the live page must not jump as traces arrive.
        let has_other_subject = report.gate.is_some() || !report.why.is_empty() || setting.headline.is_some();
        if report.analysis.trace.is_some() {
            Self::Waterfall
        } else if has_other_subject {
            Self::Cards
        } else if !report.results.is_empty() {
            Self::Timeline
        } else if opening::is_analysis(report) && opening::kind(&report.analysis) == Kind::Trace {
            Self::Waterfall
        } else {
            Self::Cards
        }
    }
}

fn render(report: &Report, _: &Look) -> String {
    let main = main(report, &Setting::default());
    frame::document(
        &format!(
            "causet {}: {}",
            report.command,
            cause(report).unwrap_or_else(|| summary(report, Operations::Unchecked))
        ),
        &main,
        frame::Home::File,
    )
}

/// The content of the page, with its data.
fn main(report: &Report, setting: &Setting<'_>) -> String {
    let mut all = cases(report);
    // These races are no part of the verdict, but look as they would in the report of `causet races`.
    for race in &report.glance.races {
        let answer = race.answer();
        all.push(describe(
            report,
            Problem::new(Source::Race(race), answer.unwrap_or(Answer::Unknown), answer.is_some()),
        ));
    }
    let cards = cards::of(report, &all);
    let mut most = Most { cases: 100, rows: 200, text: 10_000 };
    let markup = loop {
        let markup = markup(report, (&all, &cards), setting, most);
        if markup.len() < MARKUP || most.cases == 0 {
            break markup;
        }
        most = Most { cases: most.cases / 2, rows: most.rows / 2, text: most.text / 2 };
    };
    let data = data::element(report, &cards, LIMIT.saturating_sub(markup.len() + frame::SIZE));
    markup + &data
}

fn markup(report: &Report, (all, cards): (&[Case<'_>], &[Card<'_>]), setting: &Setting<'_>, most: Most) -> String {
    let (mut page, links) = (Page::default(), setting.links);
    let lead = Lead::of(report, setting);
    page.part("incidents", "Incidents", Fold::Never, |out| incident_log::section(out, setting.log));
    match lead {
        Lead::Waterfall => traces(&mut page, report, setting, most),
        Lead::Timeline => history(&mut page, report),
        Lead::Cards => {}
    }

    page.part("why", "Why", Fold::Never, |out| why::explanations(out, report, cards, links, most));
    let races = |page: &mut Page| {
        page.part("races", "Races", Fold::Never, |out| {
            cards::of_races(out, cards, links, most);
            if report.glance.omits_races {
                put!(out, "<p>Writes overlap, but the page searches no input of this size for races. Run <code>causet races</code>.</p>");
            }
        });
        page.part("provoked", "Races", Fold::Never, |out| pairs::races(out, report, most.cases));
    };
    let durations =
        |page: &mut Page| page.part("durations", "Duration of traces", Fold::Never, |out| selection::plot(out, report));

    // A page with a verdict begins with what is violated, and an investigation with the cause and the plot.
    let is_investigation = report.gate.is_none() && report.results.is_empty();
    let has_races_first = !is_investigation || cause(report).is_none();
    if has_races_first {
        races(&mut page);
    }
    let is_headline = report.analysis.outages().next().is_none()
        && cause(report).is_some_and(|cause| what_is_wrong(report, cards, setting) == Some(cause));
    page.part("causes", "Cause", Fold::Never, |out| cards::causes(out, report, is_headline, links));
    if let Some(account) = &report.analysis.servers {
        page.part("cluster", "Servers", Fold::Never, |out| {
            let incidents = &report.analysis.incidents;
            lanes::section(out, account, incidents, most.rows, |fault| cards::of_fault(report, cards, fault, most));
        });
    }
    if is_investigation {
        durations(&mut page);
        page.part("selection", distinctions::OF_SELECTION, Fold::Never, |out| selection::values(out, report));
    }
    if !has_races_first {
        races(&mut page);
    }

    let title = if report.analysis.findings.is_empty() { "Problems" } else { "Findings" };
    page.part("findings", title, Fold::Never, |out| cards::open(out, report, cards, links, most));
    page.part("exceptions", "Exceptions", Fold::Never, |out| {
        exceptions::groups(out, &report.glance.exceptions, links, most.cases);
    });
    page.part("levels", "Consistency levels", Fold::Never, |out| {
        levels::page(out, report);
        cards::of_levels(out, cards, links, most);
    });
    page.part("pairs", "All pairs", Fold::Open, |out| pairs::all(out, report, most.rows));
    page.part("warnings", "Warnings", Fold::Open, |out| tables::warnings(out, report, most.rows));
    if let Some(run) = &report.run {
        page.part("servers", "Files and logs", Fold::Open, |out| live_run::servers(out, run));
        page.part("run", "Latency and rate", Fold::Open, |out| live_run::section(out, run));
    }
    if lead != Lead::Timeline {
        history(&mut page, report);
    }
    let calls = data::calls(report);
    page.view("services", "Services", !calls.is_empty(), |out| tables::calls(out, &report.analysis, &calls, most.rows));
    if let Some(diff) = report.diff.as_ref().or(report.analysis.changes.as_ref()) {
        page.part("changes", "Against the reference", Fold::Open, |out| diff::page(out, diff, most.rows));
    }
    page.part("time", "Over time", Fold::Open, |out| plot::page(out, report));
    if !is_investigation {
        durations(&mut page);
    }
    if lead != Lead::Waterfall {
        traces(&mut page, report, setting, most);
    }
    tables::all(&mut page, report, all, most.rows);
    page.finish(&top(report, (all, cards), setting))
}

fn history(page: &mut Page, report: &Report) {
    page.view("history", "History", !report.exhibits.histories.is_empty(), |_| {});
}

fn traces(page: &mut Page, report: &Report, setting: &Setting<'_>, most: Most) {
    page.view("traces", "Traces", !report.exhibits.traces.is_empty(), |out| {
        match opening::waterfall(&report.analysis) {
            _ if !setting.traces.is_empty() => out.push_str(setting.traces),
            Some(trace) => waterfall::waterfall(out, report, trace, most.rows),
            None => tables::slowest(out, &report.analysis),
        }
    });
}

/// The headline and the most important numbers.
fn top(report: &Report, (all, cards): (&[Case<'_>], &[Card<'_>]), setting: &Setting<'_>) -> String {
    let mut out = String::new();
    let class = match (report.answer(), all.iter().map(Case::level).max()) {
        _ if setting.log.incidents.iter().any(|incident| incident.status == IncidentStatus::Open) => "error",
        (Some(Answer::Holds), _) if lattice::is_only_partial(report) => "unknown",
        (Some(answer), _) => answer.id(),
        (None, Some(Level::Error)) => "error",
        (None, Some(Level::Warning)) => "unknown",
        (None, _) if cause(report).is_some() => "unknown",
        (None, _) => "dim",
    };
    let config = report
        .gate
        .as_ref()
        .filter(|gate| !gate.config.is_empty())
        .map_or_else(String::new, |gate| format!("{} · ", gate.config));
    let command = escape(&format!("{config}causet {}", report.command));
    put!(out, "<p class=\"dim\">{command} {}</p>", env!("CARGO_PKG_VERSION"));
    let summary = setting.headline.map_or_else(|| summary(report, setting.operations), str::to_owned);

    // A verdict, also an unknown one, matters more than where the time went.
    let mut sentences = opening::sentences(report).into_iter().filter(|_| setting.headline.is_none());
    let wrong = what_is_wrong(report, cards, setting);
    let title = if wrong.is_none() && report.answer().is_none() { sentences.next() } else { None };
    let further: String = sentences.map(|sentence| format!("\n<p>{}</p>", prose(&sentence))).collect();
    match (wrong, title) {
        (Some(wrong), _) => {
            let wrong = escape(&shorten(&wrong, NAME));
            put!(out, "<h1 class=\"{class}\">{wrong}</h1>\n<p>{}</p>{further}", escape(&summary));
        }
        (None, Some(title)) => {
            put!(out, "<h1 class=\"opening\">{}</h1>{further}", prose(&title));
            put!(out, "<p class=\"{class}\">{}</p>", escape(&summary));
        }
        (None, None) => put!(out, "<h1 class=\"{class}\">{}</h1>{further}", escape(&summary)),
    }

    counts(&mut out, report);
    if let Some(text) = coverage(report) {
        put!(out, "<p>Covered: {}</p>", escape(&shorten(&text, NAME * 4)));
    }
    if let Some(text) = report.filtered.as_ref().and_then(filtered::sentence) {
        put!(out, "<p class=\"dim\">{}</p>", escape(&shorten(&text, NAME * 2)));
    }
    out + setting.lead
}

/// The headline, with the races that only the page has.
fn summary(report: &Report, operations: Operations) -> String {
    let has_operations = opening::is_analysis(report) && report.analysis.summary.is_some_and(|of| of.operations > 0);
    let headline = |no_findings: &str| {
        let words = match operations {
            _ if report.results.iter().any(|result| result.answer != Answer::Holds) => None,
            Operations::Undecided => Some("the check of the operations is undecided; `causet check` says why"),
            Operations::Unchecked if has_operations => Some("the operations are not checked; `causet check` does that"),
            _ => Some(no_findings),
        };
        instead_of_no_findings(report, words)
    };

    match crate::races::by_certainty(&report.glance.races) {
        Some(races) => format!("{races}; {}", headline("no other findings")),
        None if cause(report).is_some() => headline("no other findings"),
        None => with_properties(report).unwrap_or_else(|| headline("no findings")),
    }
}

/// The headline of a pass, with the properties that hold: `holds: linearizable kv; 3 results`.
fn with_properties(report: &Report) -> Option<String> {
    const NAMED: usize = 3;

    // The headline has the result of `strongest` already. A report passes despite a known or tolerated violation, but that
    // property does not hold.
    let results = report.results.iter();
    let mut properties: BTreeSet<String> =
        results.clone().filter(|result| result.levels.is_empty()).map(lattice::question).collect();
    for result in results.filter(|result| result.answer != Answer::Holds) {
        properties.remove(&lattice::question(result));
    }
    if properties.is_empty() {
        return None;
    }

    let mut names = properties.iter().take(NAMED).map(String::as_str).collect::<Vec<_>>().join(", ");
    if properties.len() > NAMED {
        names = format!("{names} and {} more", properties.len() - NAMED);
    }

    (report.answer() == Some(Answer::Holds) && !lattice::is_only_partial(report))
        .then(|| crate::headline::holding(report, &names))
}

fn cause(report: &Report) -> Option<String> {
    let has_current_cause = report.analysis.incidents.first().is_some_and(|first| {
        !first.is_over() && first.cause.is_some() && report.analysis.outages().all(|outage| is_over(report, outage))
    });
    if let Some(outage) = report.analysis.outages().next().filter(|_| !has_current_cause) {
        return Some(opening::Claim::of_outage(outage).subject);
    }
    let cause = report.analysis.root_causes.first().filter(|cause| cause.confidence > Confidence::Low)?;
    if let Some(fault) = report.analysis.fault_of(cause) {
        return Some(fault.title.clone());
    }
    Some(format!("{} {}", opening::name(cause), opening::verdict(report, cause)))
}

/// Whether the incidents that a finding belongs to have ended.
fn is_over(report: &Report, finding: &Finding) -> bool {
    let mut incidents = report.analysis.incidents.iter();
    incidents.all(|incident| incident.is_over() || !incident.symptoms.findings.contains(&finding.fingerprint))
}

/// The first violation of a property or an expectation, or else the cause.
fn what_is_wrong(report: &Report, cards: &[Card<'_>], setting: &Setting<'_>) -> Option<String> {
    // The live page counts its violations and open incidents instead.
    if setting.headline.is_some() {
        return None;
    }

    let violated = || {
        cards
            .iter()
            .map(|card| card.case)
            .filter(|case| case.answer == Answer::Violated && case.weight == Weight::Counts)
    };
    let title = |case: &Case<'_>| if case.counterexample.is_some() { &case.why } else { &case.headline }.clone();
    let is_aside = |case: &Case<'_>| {
        ["findings", "changes"].contains(&&*case.group) || case.race.is_some() && report.gate.is_none()
    };
    let violation = violated().find(|case| !is_aside(case)).map(title);
    violation.or(cause(report)).or_else(|| violated().next().map(title))
}

/// The worst first.
fn counts(out: &mut String, report: &Report) {
    // `*` marks the place of a plural s.
    let mut tiles: Vec<(u64, String, &str)> = Vec::new();
    for severity in Severity::ALL.into_iter().rev() {
        let findings = report.analysis.findings.iter().filter(|finding| finding.severity == severity);
        let number = findings.filter(|finding| report.excuse(&finding.fingerprint).is_none()).count();
        tiles.push((number as u64, format!("{severity} finding*"), severity.id()));
    }
    if let Some(summary @ Summary { spans, traces, services, .. }) = report.analysis.summary {
        let errors = summary.errors + summary.unrecorded_errors;
        tiles.push((errors, format!("failed span* ({})", share(errors, spans + summary.unrecorded_spans)), "error"));
        tiles.extend(
            [(spans, "span*"), (traces, "trace*"), (services, "service*")].map(|(n, of)| (n, of.to_owned(), "")),
        );
    }
    // A history counts once, however many of its properties were checked.
    let histories = report.results.chunk_by(|a, b| a.input == b.input && a.check == b.check);
    let operations = histories.filter_map(|results| results.iter().map(|result| result.operations).max()).sum();
    tiles.push((operations, "operation* checked".to_owned(), ""));
    let tile = |(number, noun, class): (u64, String, &str)| {
        let noun = noun.replace('*', if number == 1 { "" } else { "s" });
        format!("<li><b class=\"{class}\">{}</b> {noun}</li>", count(number))
    };
    let tiles: String = tiles.into_iter().filter(|(number, ..)| *number > 0).map(tile).collect();
    if !tiles.is_empty() {
        put!(out, "<ul class=\"counts\">{tiles}</ul>");
    }
}
