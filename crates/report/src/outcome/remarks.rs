//! What a report says beside its results: remarks, repairs and the events of spans.

use super::Doubt;
use super::doubt::DoubtId;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A defect of the traces that was repaired before they were analyzed.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Repair {
    /// Id of the defect, such as `shared-span-id`.
    pub id: String,
    /// Number of spans that have it.
    pub spans: u64,
    /// What is wrong with them, and what was done.
    pub summary: String,
}

/// An event of a span.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct TimedEvent {
    /// The name.
    pub name: String,
    /// The time since the start of the span.
    pub offset_ns: u64,
    /// If the event is a log record, whose message is its name: `TRACE`, `DEBUG`, `INFO`, `WARN`, `ERROR` or `FATAL`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub severity: Option<String>,
}

/// Something that a reader of the verdicts on an input should know. It does not affect the exit code, so an open question is
/// never a remark.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Remark {
    /// The input, as in the results; for a query, the option or the columns.
    pub input: String,
    /// Which kind of remark it is.
    pub kind: RemarkKind,
    /// The remark in one sentence.
    pub text: String,
    /// The settled question or the limit that it is about, if a checker made it.
    #[serde(default, skip_serializing_if = "Option::is_none", with = "DoubtId")]
    #[schemars(with = "Option<DoubtId>")]
    pub cause: Option<Doubt>,
}

/// The kinds of [`Remark`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum RemarkKind {
    /// Something that the user did not state, such as the workload of a run.
    Assumption,
    /// The verdict may say less than it seems to, for example because the traces are sampled.
    Warning,
    /// Something that does not affect the verdict, such as how far a run was shrunk.
    Note,
}
