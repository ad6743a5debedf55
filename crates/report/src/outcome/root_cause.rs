//! Suspected root causes, and the traces that were compared to find them.

use super::{Evidence, Finding, Footprint, Quotation, SpanRef};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A suspected root cause.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct RootCause {
    /// Position in the ranking; 1 is the most likely.
    pub rank: u64,
    /// The suspected service.
    pub service: String,
    /// The operation that changed most, if one stands out.
    pub operation: Option<String>,
    /// The affected instances, if other instances of the service are not affected.
    pub instance: Option<String>,
    /// Whether the instance is a whole zone.
    #[serde(rename = "zone", default, skip_serializing_if = "std::ops::Not::not")]
    pub is_zone: bool,
    /// The other service, if only the connection between the two is affected.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub connection: Option<String>,
    /// The host, if it is the suspect: several services are affected there. `service` is then the most affected one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub host: Option<String>,
    /// How strong the evidence is; comparable only within one report.
    pub score: f64,
    /// How likely the service is the cause.
    pub confidence: Confidence,
    /// The kind of fault: `cpu`, `network`, `dependency`, `load`, `more-calls`, `more-work`, `sequential-calls`, `error`, `early-return` or `unavailable`;
    /// or that of a finding `faulty-server`.
    pub fault: Option<String>,
    /// What changed, as a sentence whose subject is the service.
    pub reason: String,
    /// What the reason quotes, as in a finding.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(skip)]
    pub quotations: Vec<Quotation>,
    /// The start of the first span of the period in which it was seen, in nanoseconds since the Unix epoch.
    #[serde(default)]
    pub onset_ns: Option<u64>,
    /// The end of the last span of that period; null if it is not over.
    #[serde(default)]
    pub end_ns: Option<u64>,
    #[serde(default, skip_serializing_if = "Footprint::is_empty")]
    #[schemars(skip)]
    pub footprint: Footprint,
    /// The slow or failed traces that it explains.
    #[serde(default)]
    pub impact: Option<Impact>,
    /// Services that are slow, or fail, because they call it; the outermost first.
    #[serde(default)]
    pub waiting: Vec<String>,
    /// Example spans.
    pub exemplars: Vec<SpanRef>,
    /// The numbers behind it.
    pub evidence: Vec<Evidence>,
}

impl RootCause {
    /// The name of the evidence that says how many seconds it lasted. Only a cause that is over has it.
    pub const LASTED: &str = "lasted";
    /// The name of the evidence that counts very slow calls, where they are too few to prove a change.
    pub const OUTLIERS: &str = "outliers";
    /// The fault of a service that is not slower, but asks for more or is asked for more.
    pub const MORE_WORK: &str = "more-work";
}

/// The slow or failed traces that a suspect explains, of the root operation with the most of them.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct Impact {
    /// The service of the root spans.
    pub service: String,
    /// The operation of the root spans.
    pub operation: String,
    /// Whether the traces failed. If not, they are slower than 95 % of the normal ones.
    pub failed: bool,
    /// All slow, or all failed, traces of this operation.
    pub traces: u64,
    /// Those whose critical path spends at least half of their extra time at the suspect, or in which the error began there.
    pub explained: u64,
    /// The share of the suspect in the critical paths of these, from 0 to 1.
    pub share: f64,
}

/// How likely a suspected service is the cause.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Confidence {
    /// A symptom of another suspect, or a change that requests hardly notice.
    #[default]
    Low,
    /// A cause of its own, without a complete chain of evidence.
    Medium,
    /// The first suspect, if the spans lead from the bad requests to it, and nothing below it is unexplained.
    High,
}

words!(Confidence: Low = "low", Medium = "medium", High = "high");

/// The two sets of traces that were compared to find root causes.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct Comparison {
    /// Traces of normal operation; none if no reference was given, and no request succeeds that is like those that fail.
    pub reference: TimeWindow,
    /// The traces to explain.
    pub suspect: TimeWindow,
    /// Whether no reference was given, so that both sets were found by their difference.
    #[serde(default)]
    pub searched: bool,
    /// The share of the spans to explain whose operation the reference does not have, from 0 to 1.
    #[serde(default)]
    pub new: f64,
}

impl Comparison {
    /// Fewer traces are not searched for a period with an incident.
    pub const MIN_SEARCHED_TRACES: u64 = 20;
}

/// A number of traces and the time in which they start.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct TimeWindow {
    /// Number of traces.
    pub traces: u64,
    /// The earliest start, in nanoseconds since the Unix epoch.
    pub start_ns: u64,
    /// The latest start.
    pub end_ns: u64,
}

impl TimeWindow {
    /// Both together.
    #[must_use]
    pub fn and(self, other: Self) -> Self {
        match (self.traces, other.traces) {
            (0, _) => other,
            (_, 0) => self,
            _ => Self {
                traces: self.traces + other.traces,
                start_ns: self.start_ns.min(other.start_ns),
                end_ns: self.end_ns.max(other.end_ns),
            },
        }
    }
}

impl RootCause {
    /// Whether a finding is an outage, and this is its cause.
    pub fn reports_outage(&self, finding: &Finding) -> bool {
        finding.rule == Finding::OUTAGE && finding.title == self.reason
    }

    /// The fingerprint of the finding that reports it under a rule.
    pub fn fingerprint(&self, rule: &str) -> String {
        super::fingerprint(&[rule, &self.service, self.instance.as_deref().unwrap_or_default()])
    }

    /// The same if a better cause has that fingerprint: another incident of the same service.
    pub fn fingerprint_of_operation(&self) -> String {
        let [operation, fault] = [&self.operation, &self.fault].map(|part| part.as_deref().unwrap_or_default());
        super::fingerprint(&[&self.fingerprint(Finding::CAUSE), operation, fault])
    }
}
