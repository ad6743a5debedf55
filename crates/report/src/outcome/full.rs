//! The report with everything that [`Report`] has no field for.
//!
//! All fields of [`Report`] and of its parts are public, so another one would break programs that construct or destructure
//! them. New sections go here instead. In JSON, both are one object.

use super::{Answer, CheckResult, QueryRow, Report, UnreadField, Why};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::ops::{Deref, DerefMut};

/// The whole result of a command. It dereferences to its [`Report`].
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct FullReport {
    /// Verdicts, findings and the account of the inputs.
    #[serde(flatten)]
    pub report: Report,
    /// The test of real processes that was checked.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub run: Option<super::LiveRun>,
    /// What the checks assumed, and what their verdicts do not say.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub remarks: Vec<Remark>,
    /// The fields of histories that nothing has read. A definite verdict on their input is right if they do not matter.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub unread_fields: Vec<UnreadField>,
    /// The races between requests, the best evidence first; absent if there was no search.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub races: Option<Vec<super::Race>>,
    /// What that search has examined.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub race_coverage: Option<super::RaceCoverage>,
    /// The pairs of requests that `provoke` has tried, the worst first.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub pairs: Option<Vec<super::ProvokedPair>>,
    /// How much that search has done.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub pair_coverage: Option<super::PairCoverage>,
    /// How the requests of each test have changed, the worst first; absent if no tests were compared.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub test_changes: Option<Vec<super::TestChange>>,
    /// Whether an analysis has seen a reason to suggest a search for races.
    #[serde(skip)]
    #[doc(hidden)]
    pub has_overlapping_writes: bool,
    /// What only the `html` page shows.
    #[serde(skip)]
    #[doc(hidden)]
    pub exhibits: super::Exhibits,
    #[serde(skip)]
    #[doc(hidden)]
    pub glance: super::Glance,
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
    pub traces: Option<Vec<super::MatchingTrace>>,
    /// What distinguishes the traces that `--where` selects from the others; absent if they were not compared.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub selection_values: Option<Vec<super::SelectionValue>>,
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
}

/// A defect of the traces that was repaired before they were analyzed.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct Repair {
    /// Id of the defect, such as `shared-span-id`.
    pub id: String,
    /// Number of spans that have it.
    pub spans: u64,
    /// What is wrong with them, and what was done.
    pub summary: String,
}

/// An event of a span.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct TimedEvent {
    /// The name.
    pub name: String,
    /// The time since the start of the span.
    pub offset_ns: u64,
    /// If the event is a log record, whose message is its name: `TRACE`, `DEBUG`, `INFO`, `WARN`, `ERROR` or `FATAL`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub severity: Option<String>,
}

/// Something that a reader of the verdicts on an input should know. It does not affect the exit code.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct Remark {
    /// The input, as in the results; for a query, the option or the columns.
    pub input: String,
    /// Which kind of remark it is.
    pub kind: RemarkKind,
    /// The remark in one sentence.
    pub text: String,
}

/// The kinds of [`Remark`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum RemarkKind {
    /// Something that the user did not state, such as the workload of a run.
    Assumption,
    /// The verdict may say less than it seems to, for example because no read returned.
    Warning,
}

impl FullReport {
    /// The report after an edit of the texts in its JSON; `None` if the edit says that it changed nothing.
    /// It is not generic: each crate that reads a report from JSON would get a megabyte of code.
    #[doc(hidden)]
    #[inline(never)]
    pub fn with_edited_texts(&self, edit: &dyn Fn(&mut serde_json::Value) -> bool) -> Option<Self> {
        let mut document = serde_json::to_value(self).expect("a report is plain data");
        edit(&mut document).then(|| serde_json::from_value(document).expect("only names and sentences were changed"))
    }

    /// Adds remarks on an input, except those that it has already.
    #[doc(hidden)]
    pub fn remark(&mut self, input: &str, kind: RemarkKind, texts: impl IntoIterator<Item = String>) {
        self.add_remarks(texts.into_iter().map(|text| Remark { input: input.to_owned(), kind, text }));
    }

    /// Adds the inputs, results, errors, cause and remarks of a check of further inputs.
    #[doc(hidden)]
    pub fn append(&mut self, part: Self) {
        self.report.inputs.extend(part.report.inputs);
        self.report.results.extend(part.report.results);
        self.report.errors.extend(part.report.errors);
        self.report.cause = self.report.cause.take().or(part.report.cause);
        self.add_remarks(part.remarks);
        self.add_unread(part.unread_fields);
        self.add_why(part.why);
    }

    /// Merges the report of another part of the data, like [`Report::merge`]. Percentiles can't be merged: of two
    /// queries, the rows of the first are kept.
    pub fn merge(&mut self, other: Self) {
        self.report.merge(other.report);
        self.add_remarks(other.remarks);
        self.add_unread(other.unread_fields);
        self.add_repairs(other.repairs);
        self.span_events.extend(other.span_events);
        self.span_nodes.extend(other.span_nodes);
        self.span_attributes.extend(other.span_attributes);
        self.traces = self.traces.take().or(other.traces);
        self.add_why(other.why);
        // A race can span both parts, so searches don't merge either.
        if self.races.is_none() {
            self.races = other.races;
            self.race_coverage = other.race_coverage;
        }
        if self.pairs.is_none() {
            self.pairs = other.pairs;
            self.pair_coverage = other.pair_coverage;
        }
        if self.rows.is_none() {
            (self.by, self.measures, self.rows) = (other.by, other.measures, other.rows);
        }
    }

    /// Adds the repairs of further traces.
    #[doc(hidden)]
    pub fn add_repairs(&mut self, repairs: impl IntoIterator<Item = Repair>) {
        for repair in repairs {
            match self.repairs.iter_mut().find(|known| known.id == repair.id) {
                Some(known) => known.spans += repair.spans,
                None => self.repairs.push(repair),
            }
        }
    }

    /// Adds explanations, except those that it has already: for another property, or for the same operations in traces.
    #[doc(hidden)]
    pub fn add_why(&mut self, explanations: Vec<Why>) {
        let spans = |why: &Why| why.steps.iter().filter_map(|step| step.span_id.clone()).collect::<Vec<_>>();
        for why in explanations {
            let is_same = |known: &Why| match spans(&why) {
                own if own.is_empty() => (&known.input, &known.steps) == (&why.input, &why.steps),
                own => own == spans(known),
            };
            if !self.why.iter().any(is_same) {
                self.why.push(why);
            }
        }
    }

    fn add_remarks(&mut self, remarks: impl IntoIterator<Item = Remark>) {
        for remark in remarks {
            if !self.remarks.contains(&remark) {
                self.remarks.push(remark);
            }
        }
    }
}

impl From<Report> for FullReport {
    fn from(report: Report) -> Self {
        Self { report, ..Self::default() }
    }
}

impl Deref for FullReport {
    type Target = Report;

    fn deref(&self) -> &Report {
        &self.report
    }
}

impl DerefMut for FullReport {
    fn deref_mut(&mut self) -> &mut Report {
        &mut self.report
    }
}

impl FullReport {
    /// Adds unread fields, except those that it has already.
    #[doc(hidden)]
    pub fn add_unread(&mut self, fields: impl IntoIterator<Item = UnreadField>) {
        let earlier = self.unread_fields.len();
        for field in fields {
            let is_same = |known: &UnreadField| {
                (&known.field, &known.input, &known.check) == (&field.field, &field.input, &field.check)
            };
            if !self.unread_fields[..earlier].iter().any(is_same) {
                self.unread_fields.push(field);
            }
        }
    }

    fn unread_of<'a>(&'a self, result: &'a CheckResult) -> impl Iterator<Item = &'a UnreadField> {
        self.unread_fields.iter().filter(|field| field.input == result.input && field.check == result.check)
    }

    /// What the definite ones among some results rest on, as the end of a sentence: "if `cf` does not matter".
    #[doc(hidden)]
    pub fn condition<'a>(&'a self, results: impl IntoIterator<Item = &'a CheckResult>) -> Option<String> {
        let definite = results.into_iter().filter(|result| matches!(result.answer, Answer::Holds | Answer::Violated));
        let fields: Vec<&UnreadField> = definite.flat_map(|result| self.unread_of(result)).collect();
        UnreadField::irrelevant(&fields).map(|sentence| format!("if {sentence}"))
    }

    /// The lines for `[history]` that would settle a result which is unknown because of its fields.
    #[doc(hidden)]
    pub fn choices(&self, result: &CheckResult) -> Vec<String> {
        let fields: Vec<&UnreadField> = self.unread_of(result).collect();
        if result.answer != Answer::Unknown || fields.iter().all(|field| field.settings.is_empty()) {
            return Vec::new();
        }
        UnreadField::choices(&fields, |field| {
            format!("`{}`, {}", field.field, field.position).trim_end_matches(", ").to_owned()
        })
    }
}
