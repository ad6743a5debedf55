//! Answers about the causal order of spans and events.

use super::SpanRef;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The answer to a question about the causal order.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(untagged)]
pub enum Order {
    /// How two spans are related.
    Pair(Pair),
    /// The spans that are concurrent with a span.
    Concurrent(Concurrent),
}

/// How two spans, or events of them, are related.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct Pair {
    /// The first span or event.
    pub from: SpanEvent,
    /// The second span or event.
    pub to: SpanEvent,
    /// `before`, `after`, `overlapping`, `concurrent`, `equal` or `unknown`.
    pub relation: String,
    /// Whether the relation is independent of timestamps; null if it is unknown.
    pub certain: Option<bool>,
    /// Whether the traces record their causal order.
    pub exact: bool,
    /// The evidence: pairs of ordered events with a causal path. Empty if no event of one span happens before an event
    /// of the other.
    pub facts: Vec<Evidenced>,
}

/// Two ordered events, and the causal path between them.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct Evidenced {
    /// The event that happens first.
    pub earlier: SpanEvent,
    /// The event that happens later.
    pub later: SpanEvent,
    /// Whether every step of the path is independent of timestamps.
    pub certain: bool,
    /// A shortest path from the earlier event to the later one; if possible, without assumed steps.
    pub path: Vec<Step>,
}

/// A step of a causal path.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct Step {
    /// The kind of edge that leads here: `program`, `parent`, `link`, `link-start`, `child-end`, `local`, `message`, `peer`, `recovery`
    /// or `recorded-clock`.
    pub edge: String,
    /// Whether the step is independent of timestamps.
    pub certain: bool,
    /// The event that this step leads to.
    #[serde(flatten)]
    pub place: SpanEvent,
}

impl Step {
    /// The edge from an event to one whose recorded vector clock is greater.
    pub const RECORDED_CLOCK: &str = "recorded-clock";
}

impl Evidenced {
    /// Whether the path needs the vector clocks that the spans recorded.
    pub fn needs_recorded_clocks(&self) -> bool {
        self.path.iter().any(|step| step.edge == Step::RECORDED_CLOCK)
    }
}

impl Pair {
    /// Whether only the vector clocks that the spans recorded show the relation.
    pub fn needs_recorded_clocks(&self) -> bool {
        self.facts.iter().any(Evidenced::needs_recorded_clocks)
    }
}

/// The spans that are concurrent with a span: none of their events happens before or after any of its events.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct Concurrent {
    /// The span.
    pub with: SpanEvent,
    /// Whether the traces record their causal order.
    pub exact: bool,
    /// The concurrent spans: first those of the same trace, then by time.
    pub concurrent: Vec<SpanEvent>,
    /// Spans whose relation is unknown, because spans or events are missing.
    pub unknown: Vec<SpanEvent>,
    /// Number of concurrent spans, including those omitted by `--limit`.
    pub all_concurrent: u64,
    /// Number of spans whose relation is unknown, including those omitted by `--limit`.
    pub all_unknown: u64,
    /// Number of spans that are entirely before the span.
    pub before: u64,
    /// Number of spans that are entirely after the span.
    pub after: u64,
    /// Number of spans that are partly before or after the span.
    pub overlapping: u64,
}

/// A span, or one of its events.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct SpanEvent {
    /// The span.
    #[serde(flatten)]
    pub span: SpanRef,
    /// `span` for the whole span, `start`, `end`, or the name of a recorded event.
    pub event: String,
    /// Recorded time in nanoseconds since the Unix epoch; for a whole span, its start.
    pub time_ns: u64,
}
