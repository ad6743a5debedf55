//! `junit`: test cases as JUnit XML, for CI systems.

use super::identity::lasting_cases;
use crate::cases::{Case, story_length};
use crate::headline::{coverage, headline, ignored_files, warnings};
use crate::markup::escape;
use crate::{Look, Renderer, Syntax};
use causet_checkers::order::Sort;
use causet_checkers::shorten;
use causet_report::outcome::{Answer, Report, Weight};
use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::fmt::Write;

pub(crate) const RENDERER: Renderer = Renderer::new("junit", include_str!("../docs/junit.md"), Syntax::Markup, render);

fn render(report: &Report, _: &Look) -> String {
    let parts = lasting_cases(report);
    let checks = parts.chunk_by(|a, b| a.part_of.is_some() && (&a.group, &a.part_of) == (&b.group, &b.part_of));
    let all: Vec<Case<'_>> = checks.map(joined).collect();
    let most = story_length(all.len());
    let mut suites: BTreeMap<&str, Vec<&Case<'_>>> = BTreeMap::new();
    all.iter().for_each(|case| suites.entry(&case.group).or_default().push(case));
    let mut out = String::from("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n");
    put!(out, "<testsuites name=\"causet {}\" {}>", report.command, totals(&all.iter().collect::<Vec<_>>()));
    let ignored = ignored_files(report).map(|text| ("ignored", text));
    let covered = coverage(report).map(|text| ("covered", text));
    let notes = covered.into_iter().chain(ignored).chain(warnings(report).map(|text| ("warning", text)));
    for (name, suite) in suites {
        let skipped = suite.iter().filter(|case| outcome(case) == Some("skipped")).count();
        put!(out, "  <testsuite name=\"{}\" {} skipped=\"{skipped}\">", escape(name), totals(&suite));
        let filtered = report.filtered.as_ref().and_then(crate::filtered::sentence).map(|text| ("filtered", text));
        out.push_str("    <properties>\n");
        for (name, value) in [("summary", headline(report))].into_iter().chain(filtered).chain(notes.clone()) {
            put!(out, "      <property name=\"{name}\" value=\"{}\"/>", escape(&value));
        }
        out.push_str("    </properties>\n");
        suite.iter().for_each(|case| test_case(&mut out, case, most));
        out.push_str("  </testsuite>\n");
    }
    out.push_str("</testsuites>\n");
    out
}

/// One case for all keys of a check, the worst first. CI systems follow a test by its name, so that must be the same whether it
/// passes or fails.
fn joined<'a>(parts: &[Case<'a>]) -> Case<'a> {
    let mut parts = Vec::from_iter(parts);
    parts.order_by_key(|part| Reverse((part.fails(), part.answer)));
    let mut case = parts[0].clone();
    case.name = case.part_of.take().unwrap_or(case.name);

    for other in parts[1..].iter().filter(|other| other.answer != Answer::Holds) {
        let note = Some(other.note()).filter(|note| !note.is_empty()).map(|note| note + ": ");
        case.text += &format!("\n{}{}\n{}", note.unwrap_or_default(), other.headline, other.text);
    }
    case
}

/// The element for a case that does not hold.
fn outcome(case: &Case<'_>) -> Option<&'static str> {
    match (case.answer, case.weight) {
        (Answer::Holds, _) => None,
        (_, Weight::Found | Weight::Tolerated | Weight::Excused(_)) => Some("skipped"),
        (Answer::Violated, Weight::Counts) => Some("failure"),
        (Answer::Unknown | Answer::Empty | Answer::Error, Weight::Counts) => Some("error"),
    }
}

fn totals(cases: &[&Case<'_>]) -> String {
    let count = |name| cases.iter().filter(|case| outcome(case) == Some(name)).count();
    let seconds: f64 = cases.iter().map(|case| case.seconds).sum();
    let (failures, errors) = (count("failure"), count("error"));
    format!("tests=\"{}\" failures=\"{failures}\" errors=\"{errors}\" time=\"{seconds:.3}\"", cases.len())
}

fn test_case(out: &mut String, case: &Case<'_>, most: usize) {
    let (class, name) = (escape(&format!("causet.{}", case.group)), escape(&case.name));
    let _ = write!(out, "    <testcase classname=\"{class}\" name=\"{name}\" time=\"{:.3}\"", case.seconds);
    let text = escape(&case.story(most));
    let headline = shorten(&case.headline, most);
    let _ = match outcome(case) {
        None if case.condition.is_some() => writeln!(out, ">\n      <system-out>{text}</system-out>\n    </testcase>"),
        None => writeln!(out, "/>"),
        Some("skipped") => {
            let note = Some(case.note()).filter(|note| !note.is_empty());
            let message = escape(&note.into_iter().chain([headline]).collect::<Vec<_>>().join(": "));
            writeln!(
                out,
                ">\n      <skipped message=\"{message}\"/>\n      <system-out>{text}</system-out>\n    </testcase>"
            )
        }
        Some(element) => {
            let (kind, message) = (case.answer.id(), escape(&headline));
            writeln!(
                out,
                ">\n      <{element} type=\"{kind}\" message=\"{message}\">{text}</{element}>\n    </testcase>"
            )
        }
    };
}
