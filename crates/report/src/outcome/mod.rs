//! The result of every command: a [`Report`], as plain data.
//!
//! Analyses and checks fill it, and renderers read it. It contains no layout and does not refer to the store, so it can
//! be saved, read back, merged and compared. The JSON report and its schema are derived from these types.

mod analysis;
mod change;
mod check;
mod completeness;
mod exhibit;
mod fault;
mod filtered;
mod finding;
mod fingerprint;
mod full;
mod gate;
mod glance;
mod input;
mod issue;
mod live_run;
mod merge;
mod order;
mod provoked;
mod query;
mod race;
mod race_verdict;
mod root_cause;
mod simulation;
mod span;
mod test_change;
mod test_verdict;
mod unread;
mod value;
mod waterfall;
mod why;

pub use analysis::{
    Analysis, Bottleneck, CausalSummary, Dependency, ExactSummary, OperationStats, ProblemCount, SlowTrace, Speedup,
    Summary, Tables,
};
pub use change::{Aspect, CallChange, CallStats, ChangeKind, Changes, Distinction, Interval, Timeline, TraceGroup};
pub use check::{
    CheckResult, Circumstances, LevelAnswer, Measured, OperationStatus, Reason, ViolatingOperation, Violation,
};
#[doc(hidden)]
pub use completeness::Completeness;
#[doc(hidden)]
pub use exhibit::{
    Exhibits, Pairs, ShownHistory, ShownKey, ShownMoment, ShownOperation, ShownSpan, ShownTrace, nearest_to_marks,
};
pub use fault::{FaultDuring, FaultWindow};
pub use filtered::{Extent, FilterFlag, Filtered};
pub use finding::{Evidence, Finding, Severity};
pub use fingerprint::{fingerprint, path_from};
pub use full::{FullReport, Remark, RemarkKind, Repair, TimedEvent};
pub use gate::{Excuse, ExcuseKind, Expectation, Gap, Gate, Warning};
#[doc(hidden)]
pub use glance::{DurationPlot, ExceptionGroup, Glance, PlotCell};
#[doc(hidden)]
pub use input::EMPTY_RUN;
pub use input::{EMPTY_FOLDER, Ignored, InputAccount, InputError, InputState, Skip, Skipped};
pub use issue::{Difference, Issue, distinct};
pub use live_run::{
    DiskChange, ErrorCount, FaultCoverage, LiveRun, LogLine, MessageCounts, RunCoverage, RunInterval, ScheduleSize,
    ServerCoverage, ShrunkRun, StableLatencies, ViolationPeriod,
};
pub use order::{Concurrent, Evidenced, Order, Pair, SpanEvent, Step};
pub use provoked::{
    PairCoverage, PairOutcome, ProvokedPair, ProvokedRace, ProvokedRequest, RowDifference, RowDifferenceKind,
};
pub use query::{MatchingTrace, QueryRow, SelectionValue};
pub use race::{
    Certainty, MissingFact, Race, RaceCoverage, RaceExample, RaceKind, RaceRequest, RaceStep, UnexaminedStatement,
};
pub use root_cause::{Comparison, Confidence, Impact, RootCause, TimeWindow};
pub use simulation::{
    ExhaustiveRun, FaultSummary, LabReport, MutantRow, RunFailure, ScriptRun, ScriptStep, SeedFailure, SeedSearch,
    Simulation, StoryLine, Sweep, SweepRow, Unjudged,
};
pub use span::{Place, Position, SpanRef};
pub use test_change::{TestChange, TestChangeKind};
pub use unread::{UnreadField, UnreadKind};
pub use value::OperationValue;
pub use waterfall::PathStep;
pub use waterfall::{LinkDirection, Waterfall, WaterfallLink, WaterfallRow};
pub use why::{ExcerptEvent, ExcerptMessage, ExcerptNode, Mechanism, RunExcerpt, ValueHolder, Why, WhyBasis, WhyStep};

/// The values of operations.
pub use causet_checkers::history::Value;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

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

/// Why a verdict is unknown.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
pub struct Unknown {
    /// One of `timeout`, `memory`, `steps`, `cancelled`, `unsupported`, `missing-data` and others.
    pub kind: String,
    /// Details, such as the limit.
    pub detail: String,
}

impl Unknown {
    /// Creates a cause.
    pub fn new(kind: impl Into<String>, detail: impl Into<String>) -> Self {
        Self { kind: kind.into(), detail: detail.into() }
    }
}

/// A verdict, in ascending order of severity.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Answer {
    /// The property holds.
    Holds,
    /// There was nothing to check.
    #[default]
    Empty,
    /// A limit was reached, or data is missing.
    Unknown,
    /// The property is violated.
    Violated,
    /// The check could not run; `errors` of the report say why.
    Error,
}

words!(Answer: Holds = "holds", Violated = "violated", Unknown = "unknown", Empty = "empty", Error = "error");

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

    /// The number of spans that a query matched; `None` for other commands, and for a query that did not get that far.
    #[doc(hidden)]
    pub fn queried_spans(&self) -> Option<u64> {
        self.filtered.as_ref().filter(|_| self.command == "query").map(|filtered| filtered.matching.spans)
    }

    /// The verdict of the whole run: the worst verdict of its parts. `None` if nothing was judged, such as traces
    /// without a severity threshold.
    pub fn answer(&self) -> Option<Answer> {
        self.answers().max()
    }

    /// Why a violated result does not fail the gate; `None` unless all its violations are known or suppressed.
    pub fn excuse_of(&self, result: &CheckResult) -> Option<&Excuse> {
        let excuses: Option<Vec<&Excuse>> = result.fingerprints().map(|each| self.excuse(each)).collect();
        excuses?.into_iter().max_by_key(|excuse| excuse.kind)
    }

    /// Why the problem with this fingerprint does not fail the gate.
    pub fn excuse(&self, key: &str) -> Option<&Excuse> {
        self.gate.as_ref()?.excuse(key)
    }

    /// The verdict of each result and expectation. Known, suppressed and tolerated violations count as `holds`.
    pub fn judged(&self) -> impl Iterator<Item = Answer> + '_ {
        let results = self.results.iter().map(|result| match result.answer {
            Answer::Error => Answer::Error,
            _ if !result.counts => Answer::Holds,
            // Even if the violated keys are excused, undecided keys leave the result unknown.
            Answer::Violated if self.excuse_of(result).is_some() => match result.undecided {
                1.. if result.undecided_counts => Answer::Unknown,
                _ => Answer::Holds,
            },
            answer => answer,
        });
        let expectations = self.gate.iter().flat_map(|gate| &gate.expectations);
        results.chain(expectations.map(|expectation| match expectation.answer {
            _ if expectation.is_excusable() && self.excuse(&expectation.fingerprint).is_some() => Answer::Holds,
            answer => answer,
        }))
    }

    /// If findings or changes could fail the run, unreadable parts of the traces leave it undecided, and so does a
    /// comparison of too few traces.
    pub fn note_losses(&mut self) {
        let lost = |input: &InputAccount| Some(format!("{}: {}", input.path, input.lost()?));
        if self.fail_on.is_some() && self.cause.is_none() {
            let lost = self.inputs.iter().find_map(lost);
            let compared = self.diff.as_ref().or(self.analysis.changes.as_ref());
            let few = compared.filter(|changes| changes.has_too_few_traces()).map(|Changes { base, head, .. }| {
                format!(
                    "too few traces to compare: {} and {}, but each side needs {}",
                    base.traces,
                    head.traces,
                    Changes::MIN_TRACES
                )
            });
            self.cause = lost.or(few).map(|why| Unknown::new("missing-data", why));
        }
    }

    /// The verdict of each part: results, expectations, findings, missing data, errors and limits. A report without any
    /// content is `empty`.
    pub fn answers(&self) -> impl Iterator<Item = Answer> + '_ {
        let verdict = |violated: bool| if violated { Answer::Violated } else { Answer::Holds };
        let findings = self.fail_on.filter(|_| self.analysis.summary.is_some()).map(|limit| {
            let mut findings = self.analysis.findings.iter();
            verdict(findings.any(|each| each.severity >= limit && self.excuse(&each.fingerprint).is_none()))
        });
        let changes = self.diff.as_ref().zip(self.fail_on);
        let changes = changes.map(|(diff, limit)| {
            let causes = self.analysis.findings.iter().map(|cause| Some(cause.severity));
            verdict(diff.calls.iter().map(|call| call.severity).chain(causes).any(|severity| severity >= Some(limit)))
        });
        let gaps = self.gate.iter().flat_map(|gate| &gate.gaps).map(|gap| gap.answer);
        let spans = match self.analysis.summary {
            Some(summary) if summary.spans == 0 => Some(Answer::Empty),
            // Traces alone have no verdict, but a gate always has one.
            Some(_) if self.gate.is_some() => Some(Answer::Holds),
            _ => None,
        };
        let is_vacant = |input: &InputAccount| matches!(input.ignored_by.as_deref(), Some(EMPTY_FOLDER | EMPTY_RUN));
        let vacant = self.inputs.iter().any(is_vacant).then_some(Answer::Empty);
        let errors = (!self.errors.is_empty()).then_some(Answer::Error);
        let failed = match &self.lab {
            Some(LabReport::Sweep(sweep)) if sweep.rows.iter().any(|row| row.failed > 0) => Some(Answer::Violated),
            _ => None,
        };
        let limit = self.cause.is_some().then_some(Answer::Unknown);
        let others = [findings, changes, spans, vacant, errors, limit, failed].into_iter().flatten();
        let mut parts = self.judged().chain(gaps).chain(others).peekable();
        let has_rows = match &self.lab {
            Some(LabReport::Mutants(rows)) => !rows.is_empty(),
            Some(LabReport::Sweep(sweep)) => !sweep.rows.is_empty(),
            _ => self.queried_spans() > Some(0),
        };
        let has_content = has_rows || self.order.is_some() || self.diff.is_some() || self.analysis.spans() > 0;
        let nothing = (parts.peek().is_none() && !has_content).then_some(Answer::Empty);
        parts.chain(nothing)
    }
}
