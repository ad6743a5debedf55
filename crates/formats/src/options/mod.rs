//! Options of reading that every format shares.

pub(super) mod history;
pub(super) mod spans;

use crate::{HistoryMapping, SpanMapping};
use causet_checkers::suggest;
use causet_report::units::size;
use serde::{Deserialize, Serialize};

/// Maximum nesting depth of lists and maps, unless the user raises it.
pub(crate) const MAX_DEPTH: usize = 128;

/// How inputs are read. A `pipeline::Context` passes it to every reader.
#[derive(Clone, Debug, Default)]
pub struct ReadOptions {
    /// The sizes past which an input is refused.
    pub limits: InputLimits,
    /// The names and words of a recorder: `[history]` in causet.toml.
    pub mapping: HistoryMapping,
    /// The names of a table of spans: `[spans]` in causet.toml.
    pub spans: SpanMapping,
    /// Whether all histories are parts of one, such as a file for each client.
    pub merges: bool,
    /// Whether histories are read for a model of the user's: the name of an operation implies nothing about its values, and
    /// the other fields of its records are kept.
    pub is_literal: bool,
    /// Whether spans stay as they were sent, without the log records that name them.
    pub omits_logs: bool,
    /// Whether the verb needs traces, so that advice on an unknown format is about those.
    pub expects_traces: bool,
    /// Of Parquet files with an index, only these traces are read.
    pub traces: Option<std::sync::Arc<spans::WantedTraces>>,
    /// What a field that nothing reads does to a verdict: `unknown-fields` in causet.toml.
    pub unknown_fields: UnknownFields,
    /// Fields that do not matter in any input, beside those in `ignore` of the mappings: `--ignore-field`.
    pub ignored_fields: Vec<String>,
}

impl ReadOptions {
    /// The fields of histories that the user has declared irrelevant.
    pub fn ignored(&self) -> impl Iterator<Item = &String> {
        self.mapping.ignore.iter().chain(&self.ignored_fields)
    }

    /// Whether a field of a history is one of them, or a part of one.
    pub fn ignores(&self, path: &str) -> bool {
        self.ignored().any(|entry| crate::text::names::covers(entry, path))
    }
}

/// What a field that is neither read nor ignored does to a verdict.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum UnknownFields {
    /// The verdict is unknown, unless the field is known to be harmless.
    #[default]
    Ask,
    /// The verdict names the field as its condition.
    Warn,
    /// The verdict is unknown, also for harmless fields and for guessed roles.
    Deny,
}

/// Limits far above ordinary inputs, so that a hostile or broken file is refused before it takes all memory or hours.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct InputLimits {
    /// Bytes of one string, one record or line of a history, or one stretch of white space.
    pub(crate) value_bytes: usize,
    /// Levels of lists and maps in a value of a history.
    pub(crate) nesting: usize,
    /// Decompressed bytes for each byte of the input.
    pub(crate) expansion: u64,
    /// Members of an archive.
    pub(crate) members: u64,
}

impl Default for InputLimits {
    fn default() -> Self {
        Self { value_bytes: 64 << 20, nesting: MAX_DEPTH, expansion: 1000, members: 100_000 }
    }
}

/// Values are compared and dropped recursively, on threads with small stacks.
const MAX_NESTING: u64 = 1000;
/// A smaller limit would refuse the first bytes of any input.
const MIN_VALUE_BYTES: u64 = 1024;

impl InputLimits {
    /// Sets a limit from `NAME=VALUE`: `value=1GiB`, `nesting=500`, `expansion=5000` or `members=1000000`.
    ///
    /// # Errors
    /// What is wrong with the name or the value.
    pub fn set(&mut self, setting: &str) -> Result<(), String> {
        let (name, text) = setting.split_once('=').ok_or("expected NAME=VALUE, such as value=1GiB")?;
        let number = |most: u64| {
            let number = text.parse().ok().filter(|number| (1..=most).contains(number));
            number.ok_or_else(|| format!("expected a whole number from 1 to {most}"))
        };
        match name {
            "value" => self.value_bytes = usize::try_from(size(text)?.max(MIN_VALUE_BYTES)).unwrap_or(usize::MAX),
            "nesting" => self.nesting = number(MAX_NESTING)? as usize,
            "expansion" => self.expansion = number(u32::MAX.into())?,
            "members" => self.members = number(u32::MAX.into())?,
            _ => {
                let known = ["value", "nesting", "expansion", "members"];
                return Err(format!("unknown limit `{name}`{}", suggest(name, known)));
            }
        }
        Ok(())
    }

    /// Says that something is larger than the limit for one value.
    pub(crate) fn too_large(&self, what: &str) -> String {
        let most = causet_report::units::show_size(self.value_bytes as u64);
        format!("{what} of more than {most}; --input-limit value=SIZE raises the limit")
    }
}

/// Says that a value has more levels than the limit.
pub(crate) fn too_deep(levels: usize) -> String {
    format!("nested deeper than {levels}; --input-limit nesting=N raises the limit")
}
