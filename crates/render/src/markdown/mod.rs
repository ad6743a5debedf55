//! `markdown`: one screen for the reviewer of a pull request. It is also the step summary of `github`.

mod document;
mod escape;

use super::cases::{Case, by_severity, cases_beside, describe, is_passing_change};
use super::grouping::stated_faults;
use super::headline::{condition, coverage, headline, ignored_files, warnings};
use super::printable::printable;
use super::{Look, Renderer, Syntax, filtered, text};
use crate::opening::{self, is_secondary};
use causet_checkers::shorten;
use causet_report::outcome::{Answer, Finding, Report};
use document::Comment;
use escape::{fenced, inline};

pub(super) const RENDERER: Renderer =
    Renderer::new("markdown", include_str!("../docs/markdown.md"), Syntax::Text, |report, _| summary(report));

const MAX_NAME_CHARS: usize = 200;
const MAX_LINE_CHARS: usize = 500;
const MAX_GROUND_CHARS: usize = 1_000;
const MAX_DIFF_ROWS: usize = 4;
const MAX_DETAIL_CHARS: usize = 4_000;

/// The lists of a report, in their order.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Topic {
    /// What limits all other results, such as a command that failed.
    Run,
    Races,
    Calls,
    Problems,
}

impl Topic {
    fn of(case: &Case<'_>) -> Self {
        match &*case.group {
            "inputs" => Self::Run,
            "races" => Self::Races,
            "changes" => Self::Calls,
            _ => Self::Problems,
        }
    }
}

pub(super) fn summary(report: &Report) -> String {
    let report = &*printable(report);
    let cause = cause(report);
    let stated = stated_faults(&report.analysis, &Look::default());
    let all = cases_beside(report, if cause.is_empty() { &[] } else { stated });
    let changed = changes_that_pass(report);
    let open = by_severity(all.iter().filter(|case| case.is_open()).chain(&changed));

    let mut sentences = opening::sentences(report).into_iter();
    // "No findings" would be a misleading title for a slow trace.
    let lacks_title = report.answer().is_none() && report.analysis.findings.is_empty();
    let title = if lacks_title && !is_secondary(report) { sentences.next() } else { None };
    let mut comment = Comment::new(match title {
        Some(title) => format!("## causet analyze: {}\n\n{}\n", line(&title), line(&headline(report))),
        None => verdict(report),
    });
    comment.list("", entries(&open, Topic::Run));
    comment.list("", sentences.map(|sentence| bullet(&sentence)).collect());
    comment.list("Races", entries(&open, Topic::Races));
    comment.list("Changed calls", entries(&open, Topic::Calls));
    comment.list("Cause", cause);
    comment.list("Problems", entries(&open, Topic::Problems));
    comment.list("Notes", notes(report));

    let known =
        all.iter().filter(|case| case.answer != Answer::Holds && !case.is_open() && !case.weight.is_suppressed());
    comment.fold("Details", open.iter().filter(|case| !case.text.is_empty()).map(|case| details(case)).collect());
    comment.fold("Known or tolerated", by_severity(known).into_iter().map(entry).collect());

    let covered =
        coverage(report).map(|text| format!("\n{}\n", inline(&shorten(&format!("Covered: {text}"), MAX_GROUND_CHARS))));
    comment.finish() + &covered.unwrap_or_default()
}

fn verdict(report: &Report) -> String {
    let command = line(&report.command);
    let headline = line(&headline(report));
    let Some(answer) = report.answer() else { return format!("## causet {command}: {headline}\n") };

    let sign = if answer == Answer::Holds { "✅" } else { "❌" };
    let verdict = line(&format!("{}{}", answer.id(), condition(report)));
    format!("## {sign} causet {command}: {verdict}\n\n{headline}\n")
}

/// Calls that became worse but fail no job are no cases of other reports. A reviewer wants to see them anyway.
fn changes_that_pass(report: &Report) -> Vec<Case<'_>> {
    report.problems().filter(is_passing_change).map(|problem| describe(report, problem)).collect()
}

/// The lines with which the text report begins, if they name a cause.
fn cause(report: &Report) -> Vec<String> {
    let mut styled = String::new();
    if !report.analysis.root_causes.is_empty() || report.analysis.outages().next().is_some() {
        text::root_causes::text(&mut styled, report, &Look::default());
    }

    let plain = anstream::adapter::strip_str(&styled).to_string();
    plain.lines().filter(|text| !text.is_empty()).map(bullet).collect()
}

fn notes(report: &Report) -> Vec<String> {
    let mut notes = Vec::from_iter(report.filtered.as_ref().and_then(filtered::sentence));
    notes.extend(ignored_files(report));
    notes.extend(warnings(report));

    let of_gate = report.gate.iter().flat_map(|gate| &gate.warnings);
    notes.extend(of_gate.map(|warning| format!("{}: {}", warning.place, warning.message)));
    notes.iter().map(|note| bullet(note)).collect()
}

fn entries(cases: &[&Case<'_>], topic: Topic) -> Vec<String> {
    // The cause has a list of its own.
    let listed = cases.iter().filter(|case| Topic::of(case) == topic && (case.rule != Finding::CAUSE || case.fails()));
    listed.map(|case| entry(case)).collect()
}

fn entry(case: &Case<'_>) -> String {
    let word = if Topic::of(case) == Topic::Calls { case.severity.id() } else { case.word() };
    let note = Some(case.note()).filter(|note| !note.is_empty()).map(|note| format!(" ({})", line(&note)));
    let note = note.unwrap_or_default();

    if Topic::of(case) == Topic::Calls && case.rule == "expectation" {
        return format!("- **{word}** {}{note}\n{}", name(case), structure_diff(case));
    }
    format!("- **{word}** {}: {}{note}\n", name(case), line(&case.why))
}

/// The first changed lines of the committed structure, as a block inside an entry.
fn structure_diff(case: &Case<'_>) -> String {
    let mut changed = case.text.lines().filter(|row| row.starts_with(['+', '-']));
    let mut rows: Vec<String> = changed.by_ref().take(MAX_DIFF_ROWS).map(|row| shorten(row, MAX_NAME_CHARS)).collect();
    rows.extend(changed.next().map(|_| "…".to_owned()));
    fenced(&rows.join("\n"), "diff").lines().map(|row| format!("  {row}\n")).collect()
}

fn details(case: &Case<'_>) -> String {
    format!("{}\n\n{}\n", name(case), fenced(&shorten(case.text.trim_end(), MAX_DETAIL_CHARS), "text"))
}

fn name(case: &Case<'_>) -> String {
    escape::code(&shorten(&case.name, MAX_NAME_CHARS))
}

fn bullet(text: &str) -> String {
    format!("- {}\n", line(text))
}

fn line(text: &str) -> String {
    inline(&shorten(text, MAX_LINE_CHARS))
}
