//! The results of an analysis of traces: totals, tables, the causal order, findings and root causes.

use super::change::{Distinction, Timeline, TraceGroup};
use super::input::is_zero;
use super::waterfall::PathStep;
use super::{
    Changes, Comparison, Confidence, Coverage, Finding, Incident, Judge, RootCause, ServerAccount, ServerFault,
    SpanRef, Waterfall,
};
use schemars::JsonSchema;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

/// The part of a report about traces.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct Analysis {
    /// Totals; null if no traces were analyzed.
    pub summary: Option<Summary>,
    /// Findings, the most severe first; their ids are `F-1`, `F-2`, … in this order.
    #[serde(serialize_with = "numbered", deserialize_with = "findings")]
    #[schemars(with = "Vec<Numbered<Finding>>")]
    pub findings: Vec<Finding>,
    /// What harmed requests or jobs: first what is still going on, then what is over.
    #[serde(default)]
    pub incidents: Vec<Incident>,
    /// If spans seem to be missing at the end of the traces: from when on that was not judged, in nanoseconds since the Unix epoch.
    /// A running system has yet to export them.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub watermark_ns: Option<u64>,
    /// Suspected root causes in the order of the incidents, and then the unlikely ones.
    #[serde(deserialize_with = "root_causes")]
    pub root_causes: Vec<RootCause>,
    /// The traces that the first cause explains. Only the page shows them.
    #[serde(skip)]
    pub affected: Option<super::AffectedTraces>,
    /// The traces that were compared to find root causes. If this is set and `root_causes` is empty, none of the calls that
    /// both have changed significantly.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub compared: Option<Comparison>,
    /// Whether the traces were searched for an incident, without a reference, and no period had a suspect.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub steady: bool,
    /// What changed since the reference, if there is one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub changes: Option<Changes>,
    /// What happened to the servers, if the traces are those of a cluster.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub servers: Option<ServerAccount>,
    /// What the detectors and the comparison have covered, as they counted it. A comparison has an entry even without a verdict.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub trace_coverage: Vec<Coverage>,
    /// The tables of the overview.
    #[serde(flatten)]
    pub tables: Option<Tables>,
    /// The trace selected by `--trace-id`, span by span.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub trace: Option<Waterfall>,
}

impl Analysis {
    /// Number of analyzed spans.
    pub fn spans(&self) -> u64 {
        self.summary.map_or(0, |summary| summary.spans)
    }

    /// Adds what a judge has covered.
    pub fn cover(&mut self, coverage: Coverage) {
        match self.trace_coverage.iter_mut().find(|known| known.judge() == coverage.judge()) {
            Some(known) => known.add(coverage),
            None => self.trace_coverage.push(coverage),
        }
    }

    pub(super) fn coverage_of(&self, judge: Judge) -> Option<&Coverage> {
        self.trace_coverage.iter().find(|coverage| coverage.judge() == judge)
    }

    /// Whether there was a comparison in which no change could have shown.
    pub fn has_compared_nothing(&self) -> bool {
        self.has_inconclusive_comparison() && self.coverage_of(Judge::Changes).is_some_and(|it| it.decided == 0)
    }

    /// Whether there was a comparison that can't pass, even if it has found no change.
    pub fn has_inconclusive_comparison(&self) -> bool {
        self.coverage_of(Judge::Changes).is_some_and(|coverage| !coverage.is_sufficient())
    }

    /// The ids of the traces that the first cause explains, ascending; none if it is unlikely, or another has taken its place.
    pub fn affected_traces(&self) -> &[u128] {
        let cause = self.root_causes.first().filter(|cause| cause.confidence > Confidence::Low);
        let impact = cause.and_then(|cause| cause.impact.as_ref());
        self.affected.as_ref().filter(|affected| Some(&affected.impact) == impact).map_or(&[], |affected| &affected.ids)
    }

    /// The position of the finding that reports a cause. An unlikely cause has none.
    pub fn finding_of(&self, cause: &RootCause) -> Option<usize> {
        let [of_operation, of_suspect] = [cause.fingerprint_of_operation(), cause.fingerprint(Finding::CAUSE)];
        let is_of_fault = |finding: &Finding| {
            finding.rule == Finding::FAULTY_SERVER
                && finding.since_ns == cause.onset_ns
                && finding.instance == cause.instance
        };
        let is_own = |finding: &Finding| finding.fingerprint == of_suspect || cause.reports_outage(finding);

        let findings = || self.findings.iter();
        (findings().position(|finding| finding.fingerprint == of_operation))
            .or_else(|| findings().position(is_own))
            .or_else(|| findings().position(is_of_fault))
            .filter(|_| cause.confidence > Confidence::Low)
    }

    /// The findings of outages, with which a report begins.
    pub fn outages(&self) -> impl Iterator<Item = &Finding> {
        self.findings.iter().filter(|finding| finding.rule == Finding::OUTAGE)
    }

    /// The faults of servers.
    pub fn server_faults(&self) -> &[ServerFault] {
        self.servers.as_ref().map_or(&[], |servers| &servers.faults)
    }

    /// The fault of a server that a cause reports.
    pub fn fault_of(&self, cause: &RootCause) -> Option<&ServerFault> {
        self.server_faults().iter().find(|fault| {
            fault.instance == cause.instance
                && Some(fault.start_ns) == cause.onset_ns
                && Some(&fault.fault) == cause.fault.as_ref()
        })
    }
}

/// A finding with its id in this report.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "Numbered")]
struct Numbered<F> {
    id: String,
    #[serde(flatten)]
    finding: F,
}

fn numbered<S: Serializer>(findings: &[Finding], to: S) -> Result<S::Ok, S::Error> {
    let number = |(at, finding)| Numbered { id: format!("F-{}", at + 1), finding };
    to.collect_seq(findings.iter().enumerate().map(number))
}

/// Reports up to 0.1.9 have no field for [`Finding::is_informational`], but a last piece of evidence with its name.
fn findings<'de, D: Deserializer<'de>>(from: D) -> Result<Vec<Finding>, D::Error> {
    let mut findings = Vec::<Finding>::deserialize(from)?;
    for finding in &mut findings {
        finding.is_informational |= finding.evidence.pop_if(|number| number.name == "informational").is_some();
    }
    Ok(findings)
}

/// In reports up to 0.1.9, only the name of the instance shows [`RootCause::is_zone`].
fn root_causes<'de, D: Deserializer<'de>>(from: D) -> Result<Vec<RootCause>, D::Error> {
    let mut causes = Vec::<RootCause>::deserialize(from)?;
    for cause in &mut causes {
        cause.is_zone |= cause.instance.as_ref().is_some_and(|name| name.starts_with("zone "));
    }
    Ok(causes)
}

/// The size of the analyzed data.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Summary {
    /// Number of spans.
    pub spans: u64,
    /// Number of traces.
    pub traces: u64,
    /// Number of services.
    pub services: u64,
    /// Number of spans that carry an operation on an object, which `causet check` can check.
    pub operations: u64,
    /// Number of spans that failed.
    pub errors: u64,
    /// Number of further spans that summaries and item counts stand for.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub unrecorded_spans: u64,
    /// Number of those that failed.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub unrecorded_errors: u64,
    /// The earliest recorded time, in nanoseconds since the Unix epoch.
    pub start_ns: u64,
    /// The latest recorded time.
    pub end_ns: u64,
    /// Whether the times are wall-clock times, and not only positions in an order.
    pub timed: bool,
}

/// The tables of the overview.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct Tables {
    /// Operations by total self time, descending.
    pub operations: Vec<OperationStats>,
    /// Self time of all operations, including those omitted by `--limit`.
    pub self_total_ns: u64,
    /// Calls between services, the most frequent first.
    pub dependencies: Vec<Dependency>,
    /// What the root spans of all traces waited for, by operation, the longest first.
    #[serde(default)]
    pub critical_path: Vec<Bottleneck>,
    /// Attribute values that distinguish slow and failed traces from others; the best ones first.
    #[serde(default)]
    pub distinctions: Vec<Distinction>,
    /// Null for few traces, or without wall-clock times.
    #[serde(default)]
    pub timeline: Option<Timeline>,
    /// The slowest traces, the slowest first.
    #[serde(rename = "slowest_traces")]
    pub slowest: Vec<SlowTrace>,
    /// The causal order in numbers.
    pub causal: CausalSummary,
    /// The costliest root operations, the greatest first. Redaction needs them serialized, but the JSON report omits them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(skip)]
    pub requests: Vec<RequestCost>,
    /// The trace of an input that has only one. The JSON report omits it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(skip)]
    pub only_trace: Option<Waterfall>,
    /// A span with the error that each of a few traces has. The JSON report omits it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(skip)]
    pub common_error: Option<SpanRef>,
    /// The number of spans whose outcome is undecided, if there are any. The JSON report omits it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(skip)]
    pub undecided_spans: Option<u64>,
}

/// The time that the requests with one root operation take. It has no counts, since it may be computed from a sample.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct RequestCost {
    pub service: String,
    pub operation: String,
    /// Of the critical paths of all requests, from 0 to 1.
    pub time_share: f64,
    /// Of the number of all requests, from 0 to 1.
    pub request_share: f64,
    pub mean_ns: u64,
    /// The longest parts of their critical paths, the greatest first.
    pub waits: Vec<RequestWait>,
}

/// An operation on the critical paths of one kind of request.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct RequestWait {
    pub service: String,
    pub operation: String,
    /// Of those paths, from 0 to 1.
    pub share: f64,
}

/// One operation of one service.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct OperationStats {
    /// The service.
    pub service: String,
    /// The operation: the name of its spans.
    pub operation: String,
    /// Number of calls.
    pub count: u64,
    /// Calls per second; null if the traces cover less than a second.
    pub rate: Option<f64>,
    /// Number of calls that failed.
    pub errors: u64,
    /// Median duration.
    pub p50_ns: u64,
    /// 90th percentile of the duration.
    pub p90_ns: u64,
    /// 99th percentile of the duration.
    pub p99_ns: u64,
    /// Maximum duration.
    pub max_ns: u64,
    /// Time in which the calls waited for no child, of all calls together.
    pub self_total_ns: u64,
}

/// Calls from one service to another. Durations are those of the client spans, or else of the callee's. Failed calls that no
/// server has recorded are counted too, but have no part in the durations, which are 0 if there are no other calls.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct Dependency {
    /// The calling service.
    pub caller: String,
    /// The called service.
    pub callee: String,
    /// Number of calls.
    pub calls: u64,
    /// Number of calls that failed.
    pub errors: u64,
    /// Median duration.
    pub p50_ns: u64,
    /// 99th percentile of the duration.
    pub p99_ns: u64,
}

words!(TraceGroup: Slow = "slow", Failed = "failed");

/// An operation on the critical paths of some traces.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct Bottleneck {
    /// The service.
    pub service: String,
    /// The next three fields as one label, such as `[queue] GET → cart`.
    pub operation: String,
    /// Why the operation waits, if this is not its own work.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub gap: Option<WaitKind>,
    /// The name of its spans.
    #[serde(default)]
    pub name: String,
    /// Of client spans: the service that they call.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub peer: Option<String>,
    /// The time that critical paths spend in the operation itself, without its children.
    pub critical_ns: u64,
    /// Of all critical paths, from 0 to 1.
    pub share: f64,
    /// How much longer half of the calls could have taken without any effect on their root spans; null if unknown.
    pub slack_ns: Option<u64>,
    /// What would change if the operation itself took half the time; null if that was not calculated.
    pub twice_as_fast: Option<Speedup>,
}

/// Why a span waits in a gap of its critical path.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum WaitKind {
    /// A message waits for its consumer.
    Queue,
    /// A caller waits before it tries again.
    #[serde(rename = "retry-pause")]
    Pause,
    /// The spans of a service on the way are missing.
    MissingHop,
    /// The work is in another trace.
    OtherTrace,
}

words!(WaitKind: Queue = "queue", Pause = "retry pause", MissingHop = "missing hop", OtherTrace = "other trace");

impl WaitKind {
    /// The name of a gap or, without one, of its operation. The kind comes first, since tables cut off long names.
    pub fn label(gap: Option<Self>, operation: &str) -> String {
        gap.map_or_else(|| operation.to_owned(), |gap| format!("[{}] {operation}", gap.id()))
    }
}

/// The effect of a faster operation on the root spans that it matters to most.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct Speedup {
    /// The service of the root spans.
    pub root_service: String,
    /// Their operation.
    pub root_operation: String,
    /// The 95th percentile of the duration of these root spans.
    pub p95_ns: u64,
    /// The same if the operation were twice as fast.
    pub faster_p95_ns: u64,
}

/// A slow trace.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct SlowTrace {
    /// The trace id.
    pub trace_id: String,
    /// The shortest prefix of the trace id that no other trace shares.
    pub prefix: String,
    /// The longest span whose parent is not in the data.
    pub root: SpanRef,
    /// From the earliest to the latest recorded time, asynchronous parts included.
    pub duration_ns: u64,
    /// The duration of the root span.
    #[serde(default)]
    pub root_ns: u64,
    /// Number of spans.
    pub spans: u64,
    /// Number of spans that failed.
    pub errors: u64,
    /// The critical path by operation, the longest share first.
    pub critical_path: Vec<PathStep>,
}

/// The size of the causal graph, and problems with the data.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct CausalSummary {
    /// Number of events: starts and ends of spans, and span events.
    pub events: u64,
    /// Edges that do not depend on clocks.
    pub certain_edges: u64,
    /// Edges that depend on timestamps.
    pub assumed_edges: u64,
    /// Length of the longest causal chain: the greatest Lamport clock.
    pub depth: u64,
    /// Problems with the data.
    pub problems: Vec<ProblemCount>,
    /// Set if the traces record exact causal events; the other numbers then refer to their order.
    pub exact: Option<ExactSummary>,
}

/// The size of an exact causal order.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ExactSummary {
    /// Number of nodes.
    pub nodes: u64,
    /// Number of incarnations: a node counts again after each restart.
    pub incarnations: u64,
    /// Edges from each event to the next one of its incarnation.
    pub program_edges: u64,
    /// Edges from a send to its receive.
    pub message_edges: u64,
    /// Edges within an incarnation: from a timer's start to its end, and from a write to its completion.
    pub local_edges: u64,
    /// Edges from a write to the incarnation that recovered it.
    pub recovery_edges: u64,
    /// Pairs of events whose order is unknown because other events are missing.
    pub unknown_pairs: u64,
    /// Pairs of events that were examined: all pairs, or a sample if there are too many.
    pub pairs: u64,
}

/// Spans with one kind of problem.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct ProblemCount {
    /// Id of the problem, such as `missing-link`.
    pub id: String,
    /// What is wrong.
    pub summary: String,
    /// Number of affected spans.
    pub count: u64,
    /// An example span.
    #[serde(flatten)]
    pub span: SpanRef,
    /// Details about the example that the summary does not contain.
    pub detail: Option<String>,
}
