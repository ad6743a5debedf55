//! The consistency levels of a history: which hold, and which follow from which. Part of `text` and `html`.

use super::markup::escape;
use super::style::{DIM, mark};
use causet_checkers::explain::AnomalyName;
use causet_report::outcome::{Answer, CheckResult, LevelAnswer, Measured, Report};
use causet_report::units::{show_count as count, show_duration as duration};
use std::collections::BTreeSet;

/// The word for a history that has some levels, but not all.
pub(super) const PARTIAL: &str = "partial";

/// Whether `strongest` passes although levels are violated. It must not look like a pass of all of them.
pub(super) fn is_partial(result: &CheckResult) -> bool {
    result.answer == Answer::Holds && result.levels.iter().any(|level| level.answer == Answer::Violated)
}

/// Whether a report passes although levels are violated, and no level was required.
pub(super) fn is_only_partial(report: &Report) -> bool {
    let is_required = |result: &CheckResult| result.counts && result.levels.is_empty();
    report.answer() == Some(Answer::Holds)
        && report.results.iter().any(is_partial)
        && !report.results.iter().any(is_required)
}

/// What a verdict calls a property. `bounded-staleness` measures how old reads were, and holds however old that is.
pub(super) fn name(property: &str) -> &str {
    if property == "bounded-staleness" { "staleness without a bound" } else { property }
}

/// The property and the model of a verdict. A name of several words would run into that of the model.
pub(super) fn question(result: &CheckResult) -> String {
    match (name(&result.property), &result.model) {
        (property, model) if result.is_per_key() => format!("{model}, {property} per key"),
        (property, model) if model.is_empty() => property.to_owned(),
        (property, model) if property.contains(' ') => format!("{model}, {property}"),
        (property, model) => format!("{property} {model}"),
    }
}

/// For transactions with only some levels: `list-append satisfies read-committed; allows lost-update`.
pub(super) fn guarantees(report: &Report, result: &CheckResult) -> Option<String> {
    let strongest = result.levels.iter().filter(|level| level.is_limit && level.answer == Answer::Holds);
    let strongest: Vec<&str> = strongest.map(|level| name(&level.level)).collect();
    if !is_partial(result) || strongest.is_empty() {
        return None;
    }

    let examples =
        report.results.iter().filter(|other| is_limit(result, other)).flat_map(|other| &other.counterexamples);
    let examples = examples.filter(|example| example.is_of_transactions());
    let mut anomalies: BTreeSet<String> = examples.map(|example| example.headline().anomaly).collect();
    anomalies.remove(AnomalyName::NoValidOrder.id());

    let anomalies = Vec::from_iter(anomalies).join(" and ");
    (!anomalies.is_empty())
        .then(|| format!("{} satisfies {}; allows {anomalies}", result.model, strongest.join(" and ")))
}

/// How many levels are above each one, on the longest way.
fn ranks(levels: &[LevelAnswer]) -> Vec<usize> {
    let mut ranks = vec![0; levels.len()];
    // Stronger levels come first.
    for (at, level) in levels.iter().enumerate() {
        let below = ranks[at] + 1;
        for (rank, _) in ranks.iter_mut().zip(levels).filter(|(_, other)| level.weaker.contains(&other.level)) {
            *rank = below.max(*rank);
        }
    }
    ranks
}

/// The limits in words, and one line for each level, indented by rank.
pub(super) fn text(out: &mut String, levels: &[LevelAnswer]) {
    for (what, answer) in [("strongest that hold", Answer::Holds), ("weakest that do not", Answer::Violated)] {
        let limits = limits(levels, answer);
        if !limits.is_empty() {
            put!(out, "    {what}: {limits}");
        }
    }
    for (level, rank) in levels.iter().zip(ranks(levels)) {
        let (style, sign) = mark(level.answer);
        let weaker: Vec<&str> = level.weaker.iter().map(|weaker| name(weaker)).collect();
        let weaker = if weaker.is_empty() { String::new() } else { format!(" → {}", weaker.join(", ")) };
        let indent = 2 * rank;
        put!(out, "    {:indent$}{style}{sign}{style:#} {}{DIM}{weaker}{DIM:#}", "", name(&level.level));
    }
}

/// The strongest levels that hold, or the weakest that are violated.
pub(super) fn limits(levels: &[LevelAnswer], answer: Answer) -> String {
    let describe = |level: &LevelAnswer| match level.measures.is_empty() {
        true => name(&level.level).to_owned(),
        false => format!("{} ({})", name(&level.level), measures(&level.measures)),
    };
    let limits = levels.iter().filter(|level| level.is_limit && level.answer == answer);
    limits.map(describe).collect::<Vec<_>>().join(", ")
}

/// `k = 3 versions, delta = 1.2 ms`.
pub(super) fn measures(measures: &[Measured]) -> String {
    let text = |measure: &Measured| {
        let value = match (&*measure.unit, u64::try_from(measure.value)) {
            ("ns", Ok(nanos)) => duration(nanos),
            (unit, Ok(number)) => format!("{} {unit}", count(number)),
            (unit, Err(_)) => format!("{} {unit}", measure.value),
        };
        if measure.name == causet_checkers::properties::linearizability::PER_KEY {
            return format!("only per key: equal timestamps connect {value}, which are undecided together");
        }
        format!("{} = {value}", measure.name)
    };
    measures.iter().map(text).collect::<Vec<_>>().join(", ")
}

/// Pixels of a level in the drawing.
const WIDTH: usize = 300;
const HEIGHT: usize = 26;
const ROW: usize = 46;

/// Whether a result explains a level in the lattice of another one.
pub(super) fn is_explanation(report: &Report, result: &CheckResult) -> bool {
    !result.counts && report.results.iter().any(|lattice| is_limit(lattice, result))
}

/// Whether a result is about one of the weakest levels that a history violates.
fn is_limit(result: &CheckResult, other: &CheckResult) -> bool {
    let level = result.levels.iter().find(|level| level.is_limit && level.level == other.property);
    other.input == result.input && level.is_some_and(|level| level.answer == Answer::Violated)
}

/// Stronger levels above weaker ones, with a line to each next weaker one.
pub(super) fn draw(out: &mut String, levels: &[LevelAnswer]) {
    let ranks = ranks(levels);
    let in_row = |rank: usize| ranks.iter().filter(|&&other| other == rank).count();
    let rows = ranks.iter().max().map_or(0, |last| last + 1);
    let width = (0..rows).map(in_row).max().unwrap_or(0) * WIDTH;
    let place = |at: usize| {
        let before = ranks[..at].iter().filter(|&&other| other == ranks[at]).count();
        let left = (width - in_row(ranks[at]) * WIDTH) / 2;
        (left + before * WIDTH + WIDTH / 2, ranks[at] * ROW + 3)
    };
    put!(
        out,
        "<svg viewBox=\"0 0 {width} {}\" style=\"width:100%;max-width:{width}px\" role=\"img\" aria-label=\"lattice of consistency levels\">",
        rows * ROW
    );
    for (at, level) in levels.iter().enumerate() {
        let (x, y) = place(at);
        for (below, _) in levels.iter().enumerate().filter(|(_, other)| level.weaker.contains(&other.level)) {
            let (to_x, to_y) = place(below);
            put!(out, "<line class=\"l\" x1=\"{x}\" y1=\"{}\" x2=\"{to_x}\" y2=\"{to_y}\"/>", y + HEIGHT);
        }
    }
    for (at, level) in levels.iter().enumerate() {
        let (x, y) = place(at);
        let (class, (_, sign)) = match level.answer {
            Answer::Holds => ("b", mark(level.answer)),
            Answer::Violated => ("x", mark(level.answer)),
            _ => ("o", mark(level.answer)),
        };
        put!(
            out,
            "<rect class=\"{class}\" x=\"{}\" y=\"{y}\" width=\"{}\" height=\"{HEIGHT}\" rx=\"4\"/>\
             <text class=\"t\" x=\"{x}\" y=\"{}\" text-anchor=\"middle\">{sign} {}</text>",
            x - WIDTH / 2 + 4,
            WIDTH - 8,
            y + 18,
            escape(name(&level.level))
        );
    }
    out.push_str("</svg>\n");
}
