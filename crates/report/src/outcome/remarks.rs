//! What a report says beside its results: remarks, repairs and the events of spans.

use causet_checkers::CaveatCause;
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

/// Something that a reader of the verdicts on an input should know. It does not affect the exit code.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Remark {
    /// The input, as in the results; for a query, the option or the columns.
    pub input: String,
    /// Which kind of remark it is.
    pub kind: RemarkKind,
    /// The remark in one sentence.
    pub text: String,
    /// Why a checker made it; `None` for other remarks.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[doc(hidden)]
    pub cause: Option<RemarkCause>,
}

/// Why a checker made a remark.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[doc(hidden)]
pub struct RemarkCause(#[serde(with = "CauseId")] pub CaveatCause);

/// The id of a remark's cause.
#[derive(Serialize, Deserialize, JsonSchema)]
#[serde(remote = "CaveatCause", rename_all = "kebab-case")]
enum CauseId {
    Sampled,
    NothingTested,
    EqualTimes,
    UncheckedResults,
    UncheckedOperations,
    ToleratedAnomaly,
    UnknownStart,
    RefusedChanges,
    StoredResults,
    MissingCommands,
    Retries,
    UncheckedLevel,
    UncheckedOrder,
    UnmergedClients,
}

impl Remark {
    /// Whether the last line repeats it, since it is about commands that the recording may lack.
    #[doc(hidden)]
    pub fn is_about_unseen_commands(&self) -> bool {
        matches!(self.cause, Some(RemarkCause(CaveatCause::MissingCommands | CaveatCause::Retries)))
    }

    /// What the last line says of it, if it is about something that no check has judged.
    pub(super) fn omission(&self) -> Option<&str> {
        match self.cause?.0 {
            CaveatCause::UncheckedLevel => Some(&self.text),
            CaveatCause::UncheckedOrder => Some("order not checked (`fifo-queue` checks it)"),
            CaveatCause::UnmergedClients => Some("histories of one process each not checked together"),
            _ if self.is_about_unseen_commands() => Some(&self.text),
            _ => None,
        }
    }

    #[doc(hidden)]
    pub fn says_nothing_was_tested(&self) -> bool {
        match self.cause {
            Some(RemarkCause(cause)) => cause == CaveatCause::NothingTested,
            // The reports of 0.1.6 and earlier have no causes.
            None => self.text.ends_with("so nothing was tested"),
        }
    }

    /// Whether it can be true of a part of a history, and false of the whole.
    #[doc(hidden)]
    pub fn is_about_all_operations(&self) -> bool {
        matches!(self.cause, Some(RemarkCause(CaveatCause::NothingTested | CaveatCause::EqualTimes)))
    }
}

/// The kinds of [`Remark`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum RemarkKind {
    /// Something that the user did not state, such as the workload of a run.
    Assumption,
    /// The verdict may say less than it seems to, for example because no read returned.
    Warning,
    /// Something that does not affect the verdict, such as how far a run was shrunk.
    Note,
}
