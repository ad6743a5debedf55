//! The released forms of an analysis of traces.

use super::{Convert, Waterfall};
use crate::outcome::{
    self, CausalSummary, Changes, Comparison, Dependency, Distinction, Evidence, Numbered, OperationStats, Quotation,
    RootCause, Severity, SlowTrace, SpanRef, Speedup, Summary, Timeline, WaitKind, numbered,
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The part of a report about traces.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct Analysis {
    /// Totals; null if no traces were analyzed.
    pub summary: Option<Summary>,
    /// Findings, the most severe first; their ids are `F-1`, `F-2`, … in this order.
    #[serde(serialize_with = "numbered")]
    #[schemars(with = "Vec<Numbered<Finding>>")]
    pub findings: Vec<Finding>,
    /// Suspected root causes, the most likely first.
    pub root_causes: Vec<RootCause>,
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
}

mirror!(Analysis { summary, root_causes, compared, steady, changes }, nested { findings, tables, trace });

impl Convert<outcome::Analysis> for Analysis {
    fn convert(self) -> outcome::Analysis {
        self.into()
    }
}

impl Convert<Analysis> for outcome::Analysis {
    fn convert(self) -> Analysis {
        self.into()
    }
}

/// A problem that a detector found.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct Finding {
    /// Id of the detector.
    pub rule: String,
    /// The severity.
    pub severity: Severity,
    /// The problem in one line.
    pub title: String,
    /// The clearest example. Its service and operation are those of the finding.
    #[serde(flatten)]
    pub span: SpanRef,
    /// Number of affected spans.
    pub count: u64,
    /// When the problem began, if it was absent before: start of the first affected span, in nanoseconds since 1970.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub since_ns: Option<u64>,
    /// The failed downstream span that caused the error of the clearest example.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cause: Option<SpanRef>,
    /// A few affected spans, the clearest first.
    pub exemplars: Vec<SpanRef>,
    /// The numbers behind the finding.
    pub evidence: Vec<Evidence>,
    /// Identifies the finding across runs. It depends on rule, service and operation, or on the two hosts whose clocks
    /// differ.
    pub fingerprint: String,
}

mirror!(
    Finding { rule, severity, title, span, count, since_ns, cause, exemplars, evidence, fingerprint },
    complete lift_quotations
);

/// Precedes a key in the name of the evidence that counts its calls.
const QUOTED_KEY: &str = "calls-with-key:";

/// Declares that the title of a finding quotes a key. Detectors return the released form, which has no other room for that.
pub fn quoted_key(key: &Quotation, calls: u64) -> Evidence {
    Evidence {
        name: format!("{QUOTED_KEY}{}", key.value),
        value: calls as f64,
        baseline: None,
        unit: "spans".to_owned(),
    }
}

fn lift_quotations(mut finding: outcome::Finding) -> outcome::Finding {
    for number in std::mem::take(&mut finding.evidence) {
        match number.name.strip_prefix(QUOTED_KEY) {
            Some(key) => finding.quotations.push(Quotation { attribute: None, value: key.to_owned() }),
            None => finding.evidence.push(number),
        }
    }
    finding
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
}

mirror!(
    Tables { operations, self_total_ns, dependencies, distinctions, timeline, slowest, causal },
    nested { critical_path }
);

/// An operation on the critical paths of some traces.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct Bottleneck {
    /// The service.
    pub service: String,
    /// The name of its spans; of client spans, followed by `→` and the service that they call.
    pub operation: String,
    /// The time that critical paths spend in the operation itself, without its children.
    pub critical_ns: u64,
    /// Of all critical paths, from 0 to 1.
    pub share: f64,
    /// How much longer half of the calls could have taken without any effect on their root spans; null if unknown.
    pub slack_ns: Option<u64>,
    /// What would change if the operation itself took half the time; null if that was not calculated.
    pub twice_as_fast: Option<Speedup>,
}

mirror!(Bottleneck { service, operation, critical_ns, share, slack_ns, twice_as_fast }, complete split_label);

/// The released form has only a label, such as `[queue] GET → cart`.
fn split_label(mut row: outcome::Bottleneck) -> outcome::Bottleneck {
    row.gap = WaitKind::ALL.into_iter().find(|gap| row.operation.starts_with(&WaitKind::label(Some(*gap), "")));
    let call = &row.operation[WaitKind::label(row.gap, "").len()..];

    let parts = call.rsplit_once(" → ");
    row.name = parts.map_or(call, |(name, _)| name).to_owned();
    row.peer = parts.map(|(_, peer)| peer.to_owned());
    row
}
