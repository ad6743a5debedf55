//! The whole result of a command.

use super::{
    Analysis, AnomalyIds, Changes, CheckResult, Excuse, Exhibits, Expectation, Filtered, Gate, Glance, IncidentNews,
    InputAccount, InputError, LabReport, LiveRun, MatchingTrace, Order, OrderClocks, PairCoverage, ProvokedPair,
    QueryRow, Race, RaceCoverage, Remark, Repair, SelectionValue, Severity, Simulation, TestChange, TimedEvent,
    Unknown, UnreadField, Why,
};
use schemars::JsonSchema;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// The result of a command. Each kind of question has its own section.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct Report {
    /// The command: `analyze`, `check`, …
    pub command: String,
    /// Why the result is incomplete; null if it is complete.
    pub cause: Option<Unknown>,
    /// Inputs and arguments that could not be used.
    pub errors: Vec<InputError>,
    /// What was read from each input.
    pub inputs: Vec<InputAccount>,
    /// Results of checks: one for each input and property.
    #[serde(deserialize_with = "super::stored::results")]
    pub results: Vec<CheckResult>,
    /// Results of the analysis of traces.
    #[serde(flatten, deserialize_with = "super::stored::analysis")]
    pub analysis: Analysis,
    /// Findings of at least this severity are violations; null: no finding is.
    pub fail_on: Option<Severity>,
    /// The active filters, and what they and `--limit` omitted.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub filtered: Option<Filtered>,
    /// Of a comparison of two groups of traces.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub diff: Option<Changes>,
    /// The answer of `causet order`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub order: Option<Order>,
    /// The vector clocks behind the answer of `causet order` about two spans.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub vector_clocks: Option<OrderClocks>,
    /// Results of simulated runs.
    #[serde(flatten)]
    pub lab: Option<LabReport>,
    /// Expectations, missing data, and accepted problems; set by `causet gate`.
    #[serde(default, skip_serializing_if = "Option::is_none", deserialize_with = "super::stored::gate")]
    pub gate: Option<Gate>,
    /// Suggested commands that show more.
    pub next: Vec<String>,
    /// The test of real processes that was checked.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub run: Option<LiveRun>,
    /// What the checks assumed, and what their verdicts do not say.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub remarks: Vec<Remark>,
    /// The fields of histories that nothing has read. A definite verdict on their input is right if they do not matter.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub unread_fields: Vec<UnreadField>,
    /// The races between requests, the best evidence first; absent if there was no search.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub races: Option<Vec<Race>>,
    /// What that search has examined.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub race_coverage: Option<RaceCoverage>,
    /// The pairs of requests that `provoke` has tried, the worst first.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub pairs: Option<Vec<ProvokedPair>>,
    /// How much that search has done.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub pair_coverage: Option<PairCoverage>,
    /// How the requests of each test have changed, the worst first; absent if no tests were compared.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub test_changes: Option<Vec<TestChange>>,
    /// Whether an analysis has seen a reason to suggest a search for races.
    #[serde(skip)]
    pub has_overlapping_writes: bool,
    /// What has just happened to the incidents of a collector.
    #[serde(skip)]
    pub incident_news: Vec<IncidentNews>,
    /// What only the `html` page shows.
    #[serde(skip)]
    pub exhibits: Exhibits,
    /// What only the first screen of that page shows.
    #[serde(skip)]
    pub glance: Glance,
    /// The names of the fields that a query grouped by, in order.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub by: Vec<String>,
    /// The names of the further columns of a query, such as `sum(gen_ai.usage.input_tokens)`, in order.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub measures: Vec<String>,
    /// The groups of a query, the largest first.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub rows: Option<Vec<QueryRow>>,
    /// The traces that a query lists instead of groups.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub traces: Option<Vec<MatchingTrace>>,
    /// What distinguishes the traces that `--where` selects from the others; absent if they were not compared.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub selection_values: Option<Vec<SelectionValue>>,
    /// What was wrong with the traces, and how the results allow for it.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub repairs: Vec<Repair>,
    /// The events of the spans of the selected trace, by span id.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub span_events: BTreeMap<String, Vec<TimedEvent>>,
    /// The instances or hosts on which the spans of the selected trace ran, by span id, if their service has several in it.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub span_nodes: BTreeMap<String, String>,
    /// With `-v`: the attributes of the spans of the selected trace, by span id, as text and without private values.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub span_attributes: BTreeMap<String, BTreeMap<String, String>>,
    /// Why the violations happened.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub why: Vec<Why>,
    /// Why invariants were violated. Unlike the entries of `why`, these have no counterexample.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub why_invariants: Vec<Why>,
}

impl Report {
    /// The ids of the anomalies by the fingerprint of their violation. All anomalies of one key share it.
    pub fn anomalies(&self) -> BTreeMap<String, BTreeSet<AnomalyIds>> {
        let mut anomalies: BTreeMap<String, BTreeSet<AnomalyIds>> = BTreeMap::new();
        for example in self.results.iter().flat_map(|result| &result.counterexamples) {
            let earlier = anomalies.entry(example.fingerprint.clone()).or_default();
            let mut ids = example.anomaly();
            // What accepts the former id was written for the anomaly that the user saw.
            if earlier.iter().any(|earlier| ids.was_hidden_by(earlier)) && !earlier.contains(&ids) {
                ids.former = None;
            }
            earlier.insert(ids);
        }
        anomalies
    }

    /// An empty report of a command.
    pub fn new(command: &str) -> Self {
        Self { command: command.to_owned(), ..Self::default() }
    }

    /// The simulated run, if the report is about a single one.
    pub fn simulation(&self) -> Option<&Simulation> {
        match &self.lab {
            Some(LabReport::Simulation(simulation)) => Some(simulation),
            _ => None,
        }
    }

    /// The number of spans that a query matched; `None` for other commands, and for a query that did not get that far.
    pub fn queried_spans(&self) -> Option<u64> {
        self.filtered.as_ref().filter(|_| self.command == "query").map(|filtered| filtered.matching.spans)
    }

    /// Why the problem with this fingerprint does not fail the gate.
    pub fn excuse(&self, key: &str) -> Option<&Excuse> {
        self.gate.as_ref()?.excuse(key)
    }

    /// Why a violated result does not fail the gate; `None` unless all its violations are known or suppressed.
    pub fn excuse_of(&self, result: &CheckResult) -> Option<&Excuse> {
        Excuse::of_result(&self.gate.as_ref()?.excuses, result)
    }

    /// The expectations of the gate, if there is one.
    pub fn expectations(&self) -> &[Expectation] {
        self.gate.as_ref().map_or(&[], |gate| &gate.expectations)
    }

    /// The report as JSON. Other crates call this, so that the serializer is compiled once.
    #[inline(never)]
    pub fn to_json(&self) -> serde_json::Value {
        serde_json::to_value(self).expect("a report is plain data")
    }

    /// The same as indented text.
    #[inline(never)]
    pub fn to_pretty_json(&self) -> String {
        serde_json::to_string_pretty(self).expect("a report is plain data")
    }

    /// Takes over the fields that JSON does not have, from the report of which this is an edited copy.
    pub fn take_unserialized(&mut self, original: &mut Self) {
        self.has_overlapping_writes = original.has_overlapping_writes;
        self.incident_news = std::mem::take(&mut original.incident_news);
        self.exhibits = std::mem::take(&mut original.exhibits);
        self.glance = std::mem::take(&mut original.glance);

        let (analysis, before) = (&mut self.analysis, &mut original.analysis);
        analysis.affected = before.affected.take();
        for (coverage, before) in analysis.trace_coverage.iter_mut().zip(&before.trace_coverage) {
            coverage.stress_like(before);
        }

        if let Some((gate, before)) = self.gate.as_mut().zip(original.gate.as_mut()) {
            for (expectation, before) in gate.expectations.iter_mut().zip(&mut before.expectations) {
                expectation.values = std::mem::take(&mut before.values);
            }
            for (coverage, before) in gate.coverage.iter_mut().zip(&before.coverage) {
                coverage.stress_like(before);
            }
        }
    }

    /// The report after an edit of the texts in its JSON; `None` if the edit says that it changed nothing.
    /// It is not generic: each crate that reads a report from JSON would get a megabyte of code.
    #[inline(never)]
    pub fn with_edited_texts(&self, edit: &dyn Fn(&mut serde_json::Value) -> bool) -> Option<Self> {
        edited(self.to_json(), edit)
    }
}

impl Why {
    /// Like [`Report::with_edited_texts`].
    #[inline(never)]
    pub fn with_edited_texts(&self, edit: &dyn Fn(&mut serde_json::Value) -> bool) -> Option<Self> {
        edited(serde_json::to_value(self).expect("a report is plain data"), edit)
    }
}

fn edited<T: DeserializeOwned>(
    mut document: serde_json::Value,
    edit: &dyn Fn(&mut serde_json::Value) -> bool,
) -> Option<T> {
    edit(&mut document).then(|| serde_json::from_value(document).expect("only names and sentences were changed"))
}
