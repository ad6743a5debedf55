//! What was read from each input, and what was skipped.

use causet_checkers::order::Sort;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::fmt;

/// An input or argument that could not be used.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
pub struct InputError {
    /// A path, a glob, `-`, or `command line`.
    pub path: String,
    /// Line, column or byte, if it is known.
    pub position: Option<String>,
    /// What is wrong.
    pub message: String,
}

impl fmt::Display for InputError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let place = self.position.as_ref().map_or_else(String::new, |position| format!(", {position}"));
        write!(f, "{}{place}: {}", self.path, self.message)
    }
}

/// The rule that ignores a folder without files. Whoever names one expects data in it, so it never passes.
pub const EMPTY_FOLDER: &str = "empty folder";

/// The rule that ignores a Jepsen run that ended before its first operation. It never passes either.
pub const EMPTY_RUN: &str = "jepsen run without a history";

/// What became of an input.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum InputState {
    /// At least a part was read, or it is empty.
    #[default]
    Read,
    /// Passed over by a rule.
    Ignored,
    /// Nothing could be read.
    Unreadable,
}

/// What was read from one input.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
pub struct InputAccount {
    /// Path of the input; `-` is standard input.
    pub path: String,
    /// Whether it was read.
    pub state: InputState,
    /// The rule by which it was ignored, such as a glob.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ignored_by: Option<String>,
    /// Id of the format; empty if the input is empty or of no known format.
    pub format: String,
    /// Size after decompression.
    pub bytes: u64,
    /// Number of spans.
    pub spans: u64,
    /// Number of operations.
    pub operations: u64,
    /// Unreadable parts.
    #[serde(flatten)]
    pub skipped: Skipped,
    /// Readable data that is not analyzed.
    pub ignored: Ignored,
}

impl InputAccount {
    /// An input that was passed over.
    pub fn ignored(path: String, rule: &str) -> Self {
        Self { path, state: InputState::Ignored, ignored_by: Some(rule.to_owned()), ..Self::default() }
    }

    /// Whether it is a file that a store keeps beside its data.
    pub fn is_marker(&self) -> bool {
        [".lock", ".archiving", ".causet-end", ".causet-journal", ".causet-incidents"]
            .iter()
            .any(|name| std::path::Path::new(&self.path).ends_with(name))
    }

    /// Whether it was ignored, and is none of the files that Causet itself writes beside its data.
    pub fn is_passed_over(&self) -> bool {
        !matches!(self.ignored_by.as_deref(), None | Some("simulated run" | "recorded run")) && !self.is_marker()
    }

    /// What is missing, if anything.
    pub fn lost(&self) -> Option<String> {
        let Skip { position, reason } = self.skipped.first().first()?;
        let more = match self.skipped.total() - 1 {
            0 => String::new(),
            more => format!(", and {more} more"),
        };
        Some(format!("{position} is unreadable: {reason}{more}"))
    }

    /// Whether it has nothing that is known.
    pub fn is_barren(&self) -> bool {
        self.spans == 0 && self.operations == 0 && self.ignored.total() == 0
    }
}

/// Counts of readable data that is not analyzed.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
pub struct Ignored {
    /// Log records.
    pub logs: u64,
    /// Metrics.
    pub metrics: u64,
    /// Nemesis lines of a Jepsen history.
    pub nemesis: u64,
    /// Spans that are identical to earlier ones of this or another input.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub duplicates: u64,
}

#[expect(clippy::trivially_copy_pass_by_ref, reason = "serde passes a reference")]
pub(super) fn is_zero(count: &u64) -> bool {
    *count == 0
}

impl Ignored {
    /// Adds other counts.
    pub fn add(&mut self, other: Ignored) {
        self.logs += other.logs;
        self.metrics += other.metrics;
        self.nemesis += other.nemesis;
        self.duplicates += other.duplicates;
    }

    /// The sum of all counts.
    pub fn total(self) -> u64 {
        self.logs + self.metrics + self.nemesis + self.duplicates
    }
}

/// An unreadable part of an input.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
pub struct Skip {
    /// Position in the decompressed input, such as `line 3, byte 812`.
    pub position: String,
    /// What is wrong, and what was expected.
    pub reason: String,
}

/// The unreadable parts of an input: all are counted, and the first [`Skipped::KEPT`] are listed.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
pub struct Skipped {
    #[serde(rename = "skipped")]
    first: Vec<Skip>,
    #[serde(rename = "skipped_total")]
    total: u64,
}

impl Skipped {
    /// Maximum number of parts that are listed; a damaged file may have millions.
    pub const KEPT: usize = 1000;

    /// Adds a part.
    pub fn push(&mut self, position: impl Into<String>, reason: impl Into<String>) {
        self.total += 1;
        if self.first.len() < Self::KEPT {
            self.first.push(Skip { position: position.into(), reason: reason.into() });
        }
    }

    /// Appends the account of a later part of the input.
    pub fn append(&mut self, other: Skipped) {
        self.total += other.total;
        let room = Self::KEPT - self.first.len();
        self.first.extend(other.first.into_iter().take(room));
    }

    /// Merges the account of another part of the same input, in any order.
    pub(super) fn merge(&mut self, other: Self) {
        self.total += other.total;
        self.first.extend(other.first);
        // Shorter positions first, so that `line 9` comes before `line 10`.
        self.first.order_by_key(|skip| (skip.position.len(), skip.clone()));
        self.first.truncate(Self::KEPT);
    }

    /// Replaces the positions.
    pub fn map_positions(&mut self, map: impl Fn(&str) -> String) {
        self.first.iter_mut().for_each(|skip| skip.position = map(&skip.position));
    }

    /// The listed parts.
    pub fn first(&self) -> &[Skip] {
        &self.first
    }

    /// Number of all parts.
    pub fn total(&self) -> u64 {
        self.total
    }

    /// Whether nothing was skipped.
    pub fn is_empty(&self) -> bool {
        self.total == 0
    }
}
