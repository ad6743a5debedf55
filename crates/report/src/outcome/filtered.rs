//! Which part of the input was analyzed, and what the user's filters and limits omitted.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The active filters, and how much they omitted.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Filtered {
    /// The active filters.
    pub asked: Vec<FilterFlag>,
    /// Everything that was read.
    pub read: Extent,
    /// Traces that were analyzed, and their spans that match the filters.
    pub matching: Extent,
    /// Other spans of these traces: they are analyzed but not shown.
    pub context_spans: u64,
    /// Traces that were used as reference.
    pub reference: Extent,
    /// Omitted findings about other services and operations.
    pub findings: u64,
    /// Number of rows omitted by `--limit`, by table.
    pub rows: BTreeMap<String, u64>,
}

/// A filter as the user gave it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct FilterFlag {
    /// The flag's name without dashes.
    pub flag: String,
    /// The flag's value.
    pub value: String,
}

/// A number of traces and spans.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Extent {
    /// Number of traces.
    pub traces: u64,
    /// Number of spans.
    pub spans: u64,
}

impl Filtered {
    /// Adds the account of other traces under the same filters.
    pub fn add_traces(&mut self, other: Self) {
        let pairs = [
            (&mut self.read, other.read),
            (&mut self.matching, other.matching),
            (&mut self.reference, other.reference),
        ];
        for (ours, theirs) in pairs {
            ours.traces += theirs.traces;
            ours.spans += theirs.spans;
        }
        self.context_spans += other.context_spans;
        if self.asked.is_empty() {
            self.asked = other.asked;
        }
    }
}
