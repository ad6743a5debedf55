//! How the requests of tests differ from those of the same tests in an earlier run.

use super::{Answer, Severity, SpanRef};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// One cause, with all tests that show it.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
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
pub enum TestChangeKind {
    /// A statement has lost a condition.
    LostCondition,
    /// The request was refused, and now succeeds.
    LostRefusal,
    /// A lock is no longer taken.
    LostLock,
    /// Statements no longer share a transaction, or have a lower level of isolation.
    LostTransaction,
    /// An update of some columns now writes the whole row.
    WholeRow,
    /// A statement or a call is repeated more often.
    Repeated,
    /// It may be for the worse: a protection has been replaced by another, for example, or a statement can't be parsed.
    NotUnderstood,
    /// Any other change.
    #[default]
    Other,
}

impl TestChangeKind {
    /// `None` unless it may be a change for the worse.
    pub fn severity(self) -> Option<Severity> {
        match self {
            Self::Other => None,
            Self::WholeRow | Self::Repeated => Some(Severity::Medium),
            _ => Some(Severity::High),
        }
    }
}
