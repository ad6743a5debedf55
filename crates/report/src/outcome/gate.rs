//! What a gate adds to a report: expectations, gaps in the data, and what is known and accepted.

use super::{Answer, SpanRef};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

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
    /// The name of the configuration if there is no file.
    #[doc(hidden)]
    pub const DEFAULTS: &str = "defaults";

    /// Why something does not fail the gate, by its fingerprint.
    pub fn excuse(&self, key: &str) -> Option<&Excuse> {
        let found = self.excuses.binary_search_by(|excuse| excuse.key.as_str().cmp(key));
        found.ok().map(|at| &self.excuses[at])
    }

    /// Accepts something. What is suppressed stays suppressed when it is in the baseline too.
    pub fn accept(&mut self, excuse: Excuse) {
        match self.excuses.binary_search_by(|known| known.key.cmp(&excuse.key)) {
            Ok(at) if excuse.kind <= self.excuses[at].kind => self.excuses[at] = excuse,
            Ok(_) => {}
            Err(at) => self.excuses.insert(at, excuse),
        }
    }
}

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

impl Expectation {
    /// The file with the calls of each handler. It is the expression of the expectations that come from it.
    #[doc(hidden)]
    pub const STRUCTURE: &str = "causet-structure.txt";
    /// Their detail is a diff of that file, with this between its lines.
    #[doc(hidden)]
    pub const LINE_SEPARATOR: &str = " | ";

    /// The detail without its timeline, line by line.
    #[doc(hidden)]
    pub fn detail_lines(&self) -> Vec<String> {
        match self.expression == Self::STRUCTURE {
            true => self.detail.split(Self::LINE_SEPARATOR).map(str::to_owned).collect(),
            false => vec![self.summary()],
        }
    }

    /// A detail that ends with a condition of the verdict, such as "if `region` does not matter".
    #[doc(hidden)]
    pub fn conditional_detail(detail: &str, answer: Answer, condition: &str) -> String {
        format!("{detail}; {} {condition}", answer.id())
    }

    /// A detail is one line, so this character stands before, between and after the rows of its timeline.
    const ROW_MARK: &str = "┃";

    /// A detail with the timeline of a rule by key.
    #[doc(hidden)]
    pub fn detail_with_timeline(summary: &str, rows: &[String]) -> String {
        let parts = [summary].into_iter().chain(rows.iter().map(String::as_str));
        parts.map(|part| part.replace(Self::ROW_MARK, "|") + Self::ROW_MARK).collect()
    }

    /// The detail without the timeline.
    #[doc(hidden)]
    pub fn summary(&self) -> String {
        self.detail.split(Self::ROW_MARK).filter(|part| !part.starts_with("  ")).collect()
    }

    /// The rows of the timeline, which are indented.
    #[doc(hidden)]
    pub fn timeline(&self) -> impl Iterator<Item = &str> {
        self.detail.split(Self::ROW_MARK).filter(|part| part.starts_with("  "))
    }

    /// The condition that the detail ends with.
    #[doc(hidden)]
    pub fn condition(&self) -> Option<&str> {
        let before = format!("; {} ", self.answer.id());
        Some(&self.detail[self.detail.rfind(&format!("{before}if `"))? + before.len()..])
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

/// Why a problem does not fail the gate.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Excuse {
    /// The fingerprint of the problem.
    pub key: String,
    /// Whether it is suppressed or in the baseline.
    pub kind: ExcuseKind,
    /// The reason given in the suppression, or `known problem`.
    pub reason: String,
}

/// How a problem was accepted.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum ExcuseKind {
    /// By a `[[suppress]]`, which hides it.
    Suppressed,
    /// By the baseline; it is still shown.
    Baseline,
}

words!(ExcuseKind: Baseline = "baseline", Suppressed = "suppressed");

/// A problem that does not fail the gate.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Warning {
    /// The file, or a position in it.
    pub place: String,
    /// What is wrong, and how to fix it.
    pub message: String,
}
