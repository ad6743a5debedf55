//! The two released forms of a whole report.

use super::{Analysis, Gate, edit};
use crate::outcome::{
    self, Answer, Changes, CheckResult, Coverage, Excuse, Exhibits, Filtered, Glance, InputAccount, InputError, Issue,
    LabReport, LiveRun, MatchingTrace, Order, PairCoverage, ProvokedPair, QueryRow, Race, RaceCoverage, Remark, Repair,
    SelectionValue, Severity, Simulation, TestChange, TimedEvent, Unknown, UnreadField, Why,
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::mem::take;
use std::ops::{Deref, DerefMut};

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
    pub results: Vec<CheckResult>,
    /// Results of the analysis of traces.
    #[serde(flatten)]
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
    /// Results of simulated runs.
    #[serde(flatten)]
    pub lab: Option<LabReport>,
    /// Expectations, missing data, and accepted problems; set by `causet gate`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub gate: Option<Gate>,
    /// Suggested commands that show more.
    pub next: Vec<String>,
}

mirror!(
    Report { command, cause, errors, inputs, results, fail_on, filtered, diff, order, lab, next },
    nested { analysis, gate },
    release without_parts
);

/// Programs print every step of an argument.
fn without_parts(mut report: Report) -> Report {
    for example in report.results.iter_mut().flat_map(|result| &mut result.counterexamples) {
        example.because.retain(|step| !step.is_part());
    }
    report
}

impl Report {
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

    /// The verdict of the whole run: the worst verdict of its parts. `None` if nothing was judged, such as traces
    /// without a severity threshold.
    pub fn answer(&self) -> Option<Answer> {
        self.inner().answer()
    }

    /// The verdict of each part: results, expectations, findings, missing data, errors and limits. A report without any
    /// content is `empty`.
    pub fn answers(&self) -> impl Iterator<Item = Answer> + '_ {
        let inner = self.inner();
        let gaps = inner.gate.iter().flat_map(|gate| &gate.gaps).map(|gap| gap.answer);
        let has_threshold = inner.fail_on.is_some() && (inner.analysis.summary.is_some() || inner.diff.is_some());
        let findings = has_threshold.then(|| if inner.reaches_threshold() { Answer::Violated } else { Answer::Holds });
        let listed: Vec<Answer> = inner.judged().chain(gaps).chain(findings).collect();

        let others: Vec<Answer> = inner.ruling().answers().filter(|answer| !listed.contains(answer)).collect();
        listed.into_iter().chain(others)
    }

    /// The verdict of each result and expectation. Known, suppressed and tolerated violations count as `holds`.
    pub fn judged(&self) -> impl Iterator<Item = Answer> + '_ {
        Vec::from_iter(self.inner().judged()).into_iter()
    }

    /// Why a violated result does not fail the gate; `None` unless all its violations are known or suppressed.
    pub fn excuse_of(&self, result: &CheckResult) -> Option<&Excuse> {
        Excuse::of_result(&self.gate.as_ref()?.excuses, result)
    }

    /// Why the problem with this fingerprint does not fail the gate.
    pub fn excuse(&self, key: &str) -> Option<&Excuse> {
        self.gate.as_ref()?.excuse(key)
    }

    /// All problems that are not suppressed.
    pub fn issues(&self) -> Vec<Issue> {
        self.inner().issues()
    }

    /// If findings or changes could fail the run, unreadable parts of the traces leave it undecided, and so does a
    /// comparison of too few traces.
    pub fn note_losses(&mut self) {
        edit(self, outcome::Report::note_completeness);
    }

    /// Merges the report about another part of the same question.
    pub fn merge(&mut self, other: Self) {
        edit(self, |inner: &mut outcome::Report| inner.merge(other.into()));
    }

    fn inner(&self) -> outcome::Report {
        self.clone().into()
    }
}

/// The whole result of a command. It dereferences to its [`Report`].
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct FullReport {
    /// Verdicts, findings and the account of the inputs.
    #[serde(flatten)]
    pub report: Report,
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
    /// What happened to the servers, if the traces are those of a cluster.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    servers: Option<outcome::ServerAccount>,
    /// The vector clocks behind the answer of `causet order` about two spans.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    vector_clocks: Option<outcome::OrderClocks>,
    /// What the detectors and the comparison have covered.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    trace_coverage: Vec<Coverage>,
    #[serde(flatten, skip_serializing)]
    #[schemars(skip)]
    unreleased: Unreleased,
}

/// What renderers need of the inner report besides.
#[derive(Clone, Debug, Default, Deserialize)]
struct Unreleased {
    #[serde(skip)]
    coverage: Vec<Coverage>,
    #[serde(skip)]
    exhibits: Exhibits,
    #[serde(skip)]
    glance: Glance,
    #[serde(skip)]
    has_overlapping_writes: bool,
    /// The same JSON as the released waterfall, read with the path of the response time.
    trace: Option<outcome::Waterfall>,
}

/// A report equals what is read back from its JSON.
impl PartialEq for Unreleased {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

/// Gives a coverage its gaps back. A program sees only those, so one that has removed them has accepted the omissions.
fn restore(mut coverage: Coverage, gate: &mut outcome::Gate) {
    let mut has_gap = false;
    for own in coverage.gaps("") {
        if let Some(gap) = gate.gaps.iter_mut().find(|gap| gap.message == own.message) {
            gap.judge = own.judge;
            has_gap = true;
        }
    }

    if !has_gap && !coverage.is_sufficient() {
        coverage.accept_omissions();
    }
    gate.coverage.push(coverage);
}

/// A program sees what withholds the pass on traces as the cause or a gap, so one that has removed these has accepted it.
fn restore_trace_coverage(mut all: Vec<Coverage>, report: &mut outcome::Report) {
    let has_verdict = report.fail_on.is_some() || report.gate.is_some();
    if has_verdict && report.cause.is_none() && report.gate.iter().all(|gate| gate.gaps.is_empty()) {
        all.iter_mut().filter(|coverage| !coverage.is_sufficient()).for_each(Coverage::accept_omissions);
    }
    report.analysis.trace_coverage = all;
}

/// Gives the findings of faults their server and their kind back, which the released form lacks.
fn restore_servers(servers: Option<outcome::ServerAccount>, analysis: &mut outcome::Analysis) {
    for fault in servers.iter().flat_map(|servers| &servers.faults) {
        for finding in &mut analysis.findings {
            if finding.since_ns == Some(fault.start_ns) && finding.title.starts_with(&fault.title) {
                finding.instance.clone_from(&fault.instance);
                finding.fault = Some(fault.fault.clone());
            }
        }
    }
    analysis.servers = servers;
}

/// Converts between the inner report and [`FullReport`], which have these sections in common.
macro_rules! mirror_sections {
    ($($section:ident),*) => {
        impl From<outcome::Report> for FullReport {
            fn from(mut inner: outcome::Report) -> Self {
                let unreleased = Unreleased {
                    coverage: inner.gate.as_mut().map(|gate| take(&mut gate.coverage)).unwrap_or_default(),
                    exhibits: take(&mut inner.exhibits),
                    glance: take(&mut inner.glance),
                    has_overlapping_writes: inner.has_overlapping_writes,
                    trace: inner.analysis.trace.clone(),
                };
                let servers = inner.analysis.servers.take();
                let trace_coverage = take(&mut inner.analysis.trace_coverage);
                Self { $($section: take(&mut inner.$section),)* servers, trace_coverage, unreleased, report: inner.into() }
            }
        }

        impl From<FullReport> for outcome::Report {
            fn from(full: FullReport) -> Self {
                let Unreleased { coverage, exhibits, glance, has_overlapping_writes, trace } = full.unreleased;
                let is_trace_unchanged = full.report.analysis.trace == trace.clone().map(Into::into);
                let mut inner = Self::from(full.report);
                if is_trace_unchanged {
                    inner.analysis.trace = trace;
                }
                restore_trace_coverage(full.trace_coverage, &mut inner);
                restore_servers(full.servers, &mut inner.analysis);
                if let Some(gate) = &mut inner.gate {
                    coverage.into_iter().for_each(|coverage| restore(coverage, gate));
                }
                Self { $($section: full.$section,)* exhibits, glance, has_overlapping_writes, ..inner }
            }
        }
    };
}

mirror_sections!(
    run,
    remarks,
    unread_fields,
    races,
    race_coverage,
    pairs,
    pair_coverage,
    test_changes,
    by,
    measures,
    rows,
    traces,
    selection_values,
    repairs,
    span_events,
    span_nodes,
    span_attributes,
    vector_clocks,
    why,
    why_invariants
);

impl FullReport {
    /// Merges the report of another part of the data, like [`Report::merge`]. Percentiles can't be merged: of two
    /// queries, the rows of the first are kept.
    pub fn merge(&mut self, other: Self) {
        edit(self, |inner: &mut outcome::Report| inner.merge(other.into()));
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
