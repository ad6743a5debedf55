//! The released forms of the gate's part of a report. They have in their texts what the inner forms have in fields.

use crate::outcome::{self, Answer, Excuse, ExpectationKind, PairOutcome, SpanRef, Warning, fingerprint};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A detail is one line, so this character stands before, between and after the rows of its timeline.
const ROW_MARK: &str = "┃";

/// The gate's part of a report.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct Gate {
    /// The configuration's path.
    pub config: String,
    /// The expectations and their results.
    pub expectations: Vec<Expectation>,
    /// Missing or unreadable data.
    pub gaps: Vec<Gap>,
    /// Known and suppressed problems, which do not fail the gate; sorted by key.
    pub excuses: Vec<Excuse>,
    /// Problems with the configuration that do not fail the gate.
    pub warnings: Vec<Warning>,
}

impl Gate {
    /// Why something does not fail the gate, by its fingerprint.
    pub fn excuse(&self, key: &str) -> Option<&Excuse> {
        Excuse::find(&self.excuses, key)
    }

    /// Accepts something. What is suppressed stays suppressed when it is in the baseline too.
    pub fn accept(&mut self, excuse: Excuse) {
        excuse.add_to(&mut self.excuses);
    }
}

mirror!(Gate { config, excuses, warnings }, nested { expectations, gaps });

/// An expectation and whether it holds.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct Expectation {
    /// The name; without one, the expression.
    pub name: String,
    /// The expression.
    pub expression: String,
    /// Its line in the configuration.
    pub line: u64,
    /// The verdict.
    #[serde(rename = "verdict")]
    pub answer: Answer,
    /// The measured value, and what was expected.
    pub detail: String,
    /// Example spans of a violation.
    pub exemplars: Vec<SpanRef>,
    /// Identifies the expectation across runs.
    pub fingerprint: String,
}

mirror!(Expectation { name, expression, line, answer, detail, exemplars, fingerprint }, complete split_detail);

/// The field `detail` of an expectation with the timeline of a rule by key, if it has one.
pub fn detail_with_timeline(summary: &str, rows: &[String]) -> String {
    if rows.is_empty() {
        return summary.to_owned();
    }
    let parts = [summary].into_iter().chain(rows.iter().map(String::as_str));
    parts.map(|part| part.replace(ROW_MARK, "|") + ROW_MARK).collect()
}

fn split_detail(mut expectation: outcome::Expectation) -> outcome::Expectation {
    expectation.kind = kind_of(&expectation);

    let (rows, sentences): (Vec<&str>, Vec<&str>) =
        expectation.detail.split(ROW_MARK).partition(|part| part.starts_with("  "));
    let summary = sentences.concat();
    let before = format!("; {} ", expectation.answer.id());
    expectation.condition = summary.rfind(&format!("{before}if `")).map(|at| summary[at + before.len()..].to_owned());

    if expectation.kind == ExpectationKind::Handler {
        expectation.lines = expectation.detail.split(outcome::Expectation::LINE_SEPARATOR).map(str::to_owned).collect();
    } else {
        expectation.lines = vec![summary];
        expectation.timeline = rows.into_iter().map(str::to_owned).collect();
    }
    expectation
}

fn kind_of(expectation: &outcome::Expectation) -> ExpectationKind {
    let outcome::Expectation { name, expression, line, .. } = expectation;
    let is_of_structure = expression == outcome::Expectation::STRUCTURE;
    match line {
        0 if PairOutcome::RACES.iter().any(|outcome| outcome.id() == name) => ExpectationKind::Provoked,
        0 if expectation.fingerprint == fingerprint(&["race", name, expression]) => ExpectationKind::Race,
        0 if is_of_structure => ExpectationKind::Tests,
        _ if is_of_structure => ExpectationKind::Handler,
        _ => ExpectationKind::Configured,
    }
}

/// Missing or unreadable data.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Gap {
    /// Its effect on the verdict: `unknown` or `empty`.
    #[serde(rename = "verdict")]
    pub answer: Answer,
    /// The input, or the position in the configuration: `causet.toml, line 5, column 11`.
    pub place: String,
    /// What is missing.
    pub message: String,
}

mirror!(Gap { answer, place, message }, complete find_line);

fn find_line(mut gap: outcome::Gap) -> outcome::Gap {
    let position = gap.place.split_once(", line ").map(|(_, position)| position);
    gap.line = position.and_then(|position| position.split(',').next()?.parse().ok());
    gap
}
