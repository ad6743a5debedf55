//! The released forms of the waterfall of one trace.

use crate::outcome::{PathStep, SpanRef, WaterfallLink};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// One trace, span by span.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct Waterfall {
    /// The trace id.
    pub trace_id: String,
    /// The earliest recorded time, in nanoseconds since the Unix epoch.
    pub start_ns: u64,
    /// The latest recorded time.
    pub end_ns: u64,
    /// From the earliest to the latest, asynchronous parts included.
    pub duration_ns: u64,
    /// The duration of the longest root span.
    #[serde(default)]
    pub root_ns: u64,
    /// Number of spans in the trace, including those omitted by `--limit`.
    pub spans_total: u64,
    /// Number of spans that failed.
    pub errors: u64,
    /// The spans: parents before their children, siblings by start.
    #[serde(rename = "spans")]
    pub rows: Vec<WaterfallRow>,
    /// The critical path of the longest root, by operation, the longest share first.
    pub critical_path: Vec<PathStep>,
}

mirror!(
    Waterfall { trace_id, start_ns, end_ns, duration_ns, root_ns, spans_total, errors, critical_path },
    nested { rows }
);

/// A span of a waterfall.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct WaterfallRow {
    /// The span.
    #[serde(flatten)]
    pub span: SpanRef,
    /// Id of the parent; null for a root.
    pub parent_id: Option<String>,
    /// Whether the parent is known and the span is shown below it.
    pub has_parent: bool,
    /// Whether the parent was ignored because the span would be its own ancestor.
    pub in_cycle: bool,
    /// Number of ancestors; 0 for a root.
    pub depth: u64,
    /// The span's kind: `unspecified`, `internal`, `server`, `client`, `producer` or `consumer`.
    pub kind: String,
    /// Start in nanoseconds since the Unix epoch; 0 if it was not recorded.
    pub start_ns: u64,
    /// End in nanoseconds since the Unix epoch; null if the span never ended.
    pub end_ns: Option<u64>,
    /// What to add to the times of this span to get those of the root span's clock; 0 without clock skew.
    #[serde(default)]
    pub offset_ns: i64,
    /// Duration; 0 if the span never ended.
    pub duration_ns: u64,
    /// The time in which the span waited for no child.
    pub self_ns: u64,
    /// Time on the critical path.
    pub critical_ns: u64,
    /// The intervals of the span that are on the critical path: start and end.
    pub critical: Vec<(u64, u64)>,
    /// Whether the span failed.
    pub error: bool,
    /// The status message; for a span that failed, also its exception.
    pub message: String,
    /// Number of span events.
    pub events: u64,
    /// Links from and to other spans.
    pub links: Vec<WaterfallLink>,
}

mirror!(WaterfallRow {
    span,
    parent_id,
    has_parent,
    in_cycle,
    depth,
    kind,
    start_ns,
    end_ns,
    offset_ns,
    duration_ns,
    self_ns,
    critical_ns,
    critical,
    error,
    message,
    events,
    links
});
