//! How the requests of tests differ from those of the same tests in an earlier run.

use super::{Answer, Expectation, FullReport, Severity, SpanRef, fingerprint};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// One cause, with all tests that show it.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct TestChange {
    /// What has changed.
    pub kind: TestChangeKind,
    /// Its effect on the verdict: `holds` if it is no change for the worse, or below `--fail-on`.
    #[serde(rename = "verdict")]
    pub answer: Answer,
    /// The request, and how it differs.
    pub title: String,
    /// `file:line` of the statement, or else of the handler.
    pub code: Option<String>,
    /// The names of the tests, that of the example first.
    pub tests: Vec<String>,
    /// One of the requests.
    pub example: SpanRef,
    /// Identifies the change across runs.
    pub fingerprint: String,
}

/// What has changed in the request of a test, the worst first.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum TestChangeKind {
    /// A statement has lost a condition.
    LostCondition,
    /// The request was refused, and now succeeds.
    LostRefusal,
    /// A lock is no longer taken.
    LostLock,
    /// Statements no longer share a transaction.
    LostTransaction,
    /// An update of some columns now writes the whole row.
    WholeRow,
    /// A statement or a call is repeated more often.
    Repeated,
    /// A statement that can't be parsed has changed.
    NotUnderstood,
    /// Any other change.
    #[default]
    Other,
}

impl TestChangeKind {
    /// `None` unless it may be a change for the worse.
    #[doc(hidden)]
    pub fn severity(self) -> Option<Severity> {
        match self {
            Self::Other => None,
            Self::WholeRow | Self::Repeated => Some(Severity::Medium),
            _ => Some(Severity::High),
        }
    }
}

impl Expectation {
    /// Whether it stands for all [`TestChange`]s of its report.
    #[doc(hidden)]
    pub fn is_of_tests(&self) -> bool {
        self.line == 0 && self.expression == Self::STRUCTURE
    }
}

impl FullReport {
    /// Adds changes, of which those from a severity on fail the run. `summary` says how much was compared.
    #[doc(hidden)]
    pub fn set_test_changes(&mut self, mut changes: Vec<TestChange>, fail_on: Option<Severity>, summary: String) {
        for change in &mut changes {
            change.answer = match change.kind {
                kind if fail_on.is_none() || kind.severity() < fail_on => Answer::Holds,
                TestChangeKind::NotUnderstood => Answer::Unknown,
                _ => Answer::Violated,
            };
        }

        // The verdict comes from the `Report`, which can get no further field.
        self.report.gate.get_or_insert_default().expectations.push(Expectation {
            name: "no test has changed for the worse".to_owned(),
            expression: Expectation::STRUCTURE.to_owned(),
            line: 0,
            answer: changes.iter().map(|change| change.answer).max().unwrap_or(Answer::Holds),
            detail: summary,
            exemplars: Vec::new(),
            fingerprint: fingerprint(&["structure", "tests"]),
        });
        self.test_changes = Some(changes);
    }
}
