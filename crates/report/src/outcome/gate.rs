//! What a gate adds to a report: expectations, gaps in the data, and what is known and accepted.

use super::{Answer, CheckResult, Coverage, Judge, SpanRef};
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
    /// The entries of the report's `coverage` that can't be counted from its other fields.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub coverage: Vec<Coverage>,
}

impl Gate {
    /// The name of the configuration if there is no file.
    pub const DEFAULTS: &str = "defaults";

    /// Why something does not fail the gate, by its fingerprint.
    pub fn excuse(&self, key: &str) -> Option<&Excuse> {
        Excuse::find(&self.excuses, key)
    }

    /// Accepts something. What is suppressed stays suppressed when it is in the baseline too.
    pub fn accept(&mut self, excuse: Excuse) {
        excuse.add_to(&mut self.excuses);
    }

    /// Adds what a judge has covered. Whatever withholds its pass is also a gap at `place`, for the formats that list gaps.
    pub fn cover(&mut self, place: &str, coverage: Coverage) {
        self.gaps.extend(coverage.gaps(place));
        self.coverage.push(coverage);
    }
}

/// An expectation and whether it holds.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct Expectation {
    /// Where it comes from.
    #[serde(default)]
    pub kind: ExpectationKind,
    /// The name; without one, the expression.
    pub name: String,
    /// The expression.
    pub expression: String,
    /// Its line in the configuration.
    pub line: u64,
    /// The verdict.
    #[serde(rename = "verdict")]
    pub answer: Answer,
    /// `lines` and `timeline` in one line.
    pub detail: String,
    /// The measured value and what was expected, or the diff of a handler's calls.
    #[serde(default)]
    pub lines: Vec<String>,
    /// The spans of the first key that violates a rule by key, as indented rows.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub timeline: Vec<String>,
    /// What the verdict rests on, such as "if `region` does not matter".
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub condition: Option<String>,
    /// How badly it fails. Only a baseline stores that.
    #[serde(skip)]
    pub values: super::FailingValues,
    /// Example spans of a violation.
    pub exemplars: Vec<SpanRef>,
    /// Identifies the expectation across runs.
    pub fingerprint: String,
}

/// Where an expectation comes from.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum ExpectationKind {
    /// An `[[expect]]`.
    #[default]
    Configured,
    /// A race in traces, whose kind is the name and whose object is the expression; or a search that found no race.
    Race,
    /// A race that `provoke` has found. The name is the outcome, and the expression lists the tables.
    Provoked,
    /// The calls of a handler in `causet-structure.txt`.
    Handler,
    /// All `test_changes`.
    Tests,
}

impl Expectation {
    /// The file with the calls of each handler. It is the expression of the expectations that come from it.
    pub const STRUCTURE: &str = "causet-structure.txt";
    /// What joins the lines in the detail.
    pub(crate) const LINE_SEPARATOR: &str = " | ";

    /// A verdict with its explanation, and without a name yet.
    pub fn explained(kind: ExpectationKind, answer: Answer, lines: Vec<String>) -> Self {
        Self { kind, answer, detail: lines.join(Self::LINE_SEPARATOR), lines, ..Self::default() }
    }

    /// The explanation in one line, without the timeline.
    pub fn summary(&self) -> String {
        self.lines.join(Self::LINE_SEPARATOR)
    }

    /// Whether it stands for a race, or for a search.
    pub fn is_race(&self) -> bool {
        matches!(self.kind, ExpectationKind::Race | ExpectationKind::Provoked)
    }

    /// Whether the baseline or a suppression can accept it. A possible race can be judged by reading the code.
    pub fn is_excusable(&self) -> bool {
        self.answer == Answer::Violated || self.answer == Answer::Unknown && self.is_race()
    }
}

/// Missing or unreadable data.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Gap {
    /// Its effect on the verdict: `unknown` or `empty`.
    #[serde(rename = "verdict")]
    pub answer: Answer,
    /// The input, or the position in the configuration: `causet.toml, line 5, column 11`.
    pub place: String,
    /// The line, if the place is in the configuration.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub line: Option<u64>,
    /// What is missing.
    pub message: String,
    /// The judge whose coverage has this gap; absent for a gap of the inputs.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub judge: Option<Judge>,
}

impl Coverage {
    /// The omissions that withhold the pass.
    pub fn gaps(&self, place: &str) -> Vec<Gap> {
        let gaps = self.omissions().into_iter().filter_map(|omission| {
            let gap = Gap::new(omission.effect.answer()?, place, omission.detail.unwrap_or(omission.reason));
            Some(Gap { judge: Some(self.judge()), ..gap })
        });
        gaps.collect()
    }
}

impl Gap {
    /// A gap of the inputs.
    pub fn new(answer: Answer, place: impl Into<String>, message: impl Into<String>) -> Self {
        Self { answer, place: place.into(), message: message.into(), line: None, judge: None }
    }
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

impl Excuse {
    pub(crate) fn find<'a>(sorted: &'a [Self], key: &str) -> Option<&'a Self> {
        sorted.binary_search_by(|excuse| excuse.key.as_str().cmp(key)).ok().map(|at| &sorted[at])
    }

    pub(crate) fn of_result<'a>(sorted: &'a [Self], result: &CheckResult) -> Option<&'a Self> {
        let excuses: Option<Vec<&Self>> = result.fingerprints().map(|key| Self::find(sorted, key)).collect();
        excuses?.into_iter().max_by_key(|excuse| excuse.kind)
    }

    pub(crate) fn add_to(self, sorted: &mut Vec<Self>) {
        match sorted.binary_search_by(|known| known.key.cmp(&self.key)) {
            Ok(at) if self.kind <= sorted[at].kind => sorted[at] = self,
            Ok(_) => {}
            Err(at) => sorted.insert(at, self),
        }
    }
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

/// A detail is one line, so this character stands before, between and after the rows of its timeline.
pub(super) const ROW_MARK: &str = "┃";

/// The field `detail` of an expectation with the timeline of a rule by key, if it has one.
pub fn detail_with_timeline(summary: &str, rows: &[String]) -> String {
    if rows.is_empty() {
        return summary.to_owned();
    }
    let parts = [summary].into_iter().chain(rows.iter().map(String::as_str));
    parts.map(|part| part.replace(ROW_MARK, "|") + ROW_MARK).collect()
}
