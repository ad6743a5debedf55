//! What changed between two groups of traces.

use super::{Severity, SpanRef, TimeWindow};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// An attribute value that is more frequent in some traces than in others that begin with the same operation.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Distinction {
    /// The traces that the value is frequent in.
    pub group: TraceGroup,
    /// The service whose spans have the attribute; none: the root span.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub service: Option<String>,
    /// The attribute's key.
    pub attribute: String,
    /// Its value.
    pub value: String,
    /// Traces of the group with the value …
    pub with: u64,
    /// … and in all; for other spans than the root, all that have the attribute.
    pub of: u64,
    /// Other traces with the value …
    pub others_with: u64,
    /// … and in all, likewise.
    pub others: u64,
}

/// Which traces are compared with the others.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum TraceGroup {
    /// The root span takes more than twice the median of its operation.
    #[default]
    Slow,
    /// The root span failed.
    Failed,
}

/// Traces by the time of their start.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Timeline {
    /// Nanoseconds since the Unix epoch.
    pub start_ns: u64,
    /// The length of each interval.
    pub step_ns: u64,
    /// The intervals, in order of time.
    pub intervals: Vec<Interval>,
}

/// The traces that start in one interval.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Interval {
    /// Number of traces.
    pub traces: u64,
    /// Traces whose root span failed.
    pub failed: u64,
    /// Of the root spans' durations; null without traces.
    pub p50_ns: Option<u64>,
    /// The 95th percentile.
    pub p95_ns: Option<u64>,
}

/// The calls of two groups of traces, compared.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct Changes {
    /// The time of the first group.
    pub base: TimeWindow,
    /// The time of the second group.
    pub head: TimeWindow,
    /// How many kinds of calls changed significantly.
    pub significant: u64,
    /// All kinds of calls: what became worse first, then by weight.
    pub calls: Vec<CallChange>,
    /// For `diff`: attribute values that distinguish the slow and failed traces of the second group from its others.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub distinctions: Vec<Distinction>,
    /// For `diff`: the second group over time.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub timeline: Option<Timeline>,
}

impl Changes {
    /// The subject of the warning that everything is slower alike.
    pub const TIMING: &str = "timing";
    /// With fewer traces in a group, even a drastic change of a few kinds of calls may not be significant.
    pub const MIN_TRACES: u64 = 10;

    pub fn has_too_few_traces(&self) -> bool {
        self.base.traces.min(self.head.traces) < Self::MIN_TRACES
    }
}

impl CallChange {
    /// Tells it from other calls whose spans have the same name.
    pub fn name_work(&mut self, work: &str) {
        self.example.operation = Self::title_of(&self.operation, work);
    }

    /// The name of a span with its statement, route or task.
    pub fn title_of(operation: &str, work: &str) -> String {
        let detail = work.strip_prefix(&format!("{operation} ")).filter(|rest| !rest.contains(' '));
        format!("{operation} [{}]", detail.unwrap_or(work))
    }

    /// The operation, with its work if that was named.
    pub fn title(&self) -> &str {
        let has_work = self.example.operation.strip_prefix(&self.operation).is_some_and(|rest| rest.starts_with(" ["));
        if has_work { &self.example.operation } else { &self.operation }
    }
}

/// One kind of call in both groups.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct CallChange {
    /// The service that calls; null for all calls of an operation, whoever makes them. Durations are the caller's if there is
    /// one, so that they include the network and the wait of a message, and the operation's own otherwise.
    pub caller: Option<String>,
    /// The service that is called.
    pub service: String,
    /// The operation that is called. If spans with this name do different work, each statement, route or task has an entry, and
    /// `example.operation` ends with it in brackets.
    pub operation: String,
    /// Whether both groups have it.
    pub kind: ChangeKind,
    /// Null if nothing became significantly worse.
    pub severity: Option<Severity>,
    /// What changed significantly.
    pub changed: Vec<Aspect>,
    /// The number of calls in `head`, relative to the number expected for its requests from `base`.
    #[serde(default)]
    pub calls_ratio: f64,
    /// How much it changed, in powers of e, times the square root of the share of the traces that contain the call: rare calls
    /// that changed a lot matter as well.
    pub weight: f64,
    /// The probability that a call of `head` is slower than one of `base`, less the probability that it is faster: Cliff's
    /// delta, from -1 to 1.
    pub effect: f64,
    /// The probability of a latency that differs this much by chance.
    pub p_value: f64,
    /// Null if there was no such call.
    pub base: Option<CallStats>,
    /// Null if there was no such call.
    pub head: Option<CallStats>,
    /// A call that shows it: of `head`, unless the call vanished.
    pub example: SpanRef,
}

/// Whether a kind of call is in both groups.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum ChangeKind {
    /// Both groups have it.
    #[default]
    Both,
    /// Only the second group has it.
    New,
    /// Only the first group has it.
    Vanished,
}

/// What can change.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Aspect {
    /// Calls per trace, given the operations with which traces begin.
    Calls,
    /// The share of failed calls.
    Errors,
    /// The duration.
    Latency,
}

/// One kind of call in numbers.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct CallStats {
    /// Number of calls.
    pub calls: u64,
    /// Traces that contain the call.
    pub traces: u64,
    /// Calls that failed.
    pub errors: u64,
    /// Median duration.
    pub p50_ns: u64,
    /// 95th percentile of the duration.
    pub p95_ns: u64,
    /// 99th percentile of the duration.
    pub p99_ns: u64,
}

impl CallStats {
    /// The share of failed calls.
    pub fn error_rate(&self) -> f64 {
        self.errors as f64 / self.calls.max(1) as f64
    }
}
