//! The result of every command: a [`Report`], as plain data.
//!
//! Analyses and checks fill it, and renderers read it. It contains no layout and does not refer to the store, so it can
//! be saved, read back, merged and compared. The JSON report and its schema are derived from these types.

mod analysis;
mod annotate;
mod change;
mod check;
mod clocks;
mod closing;
mod completeness;
mod conclusion;
mod coverage;
mod covered;
mod doubt;
mod exhibit;
mod failing_value;
mod fault;
mod filtered;
mod finding;
mod fingerprint;
mod gate;
mod glance;
mod incident;
mod incident_list;
mod input;
mod issue;
mod live_incident;
mod live_run;
mod merge;
mod order;
mod problem;
mod provoked;
mod query;
mod quotation;
mod race;
mod race_verdict;
mod remarks;
mod report;
mod restated;
mod root_cause;
mod ruling;
mod sections;
mod servers;
mod simulation;
mod span;
mod stored;
mod symptom;
mod test_change;
mod test_verdict;
mod unread;
mod value;
mod verdicts;
mod violation;
mod waterfall;
mod why;

pub use analysis::{
    Analysis, Bottleneck, CausalSummary, Dependency, ExactSummary, OperationStats, ProblemCount, RequestCost,
    RequestWait, SlowTrace, Speedup, Summary, Tables, WaitKind,
};
pub use causet_checkers::Doubt;
pub use change::{Aspect, CallChange, CallStats, ChangeKind, Changes, Distinction, Interval, Timeline, TraceGroup};
pub use check::{CheckResult, Circumstances, LevelAnswer, Measured};
pub use clocks::{Causality, ClockComparison, ClockEntry, ComparedSpan, Diagrams, EventClock, OrderClocks, SpaceTime};
pub use closing::Closing;
pub use completeness::Completeness;
pub use conclusion::AnomalyIds;
pub use conclusion::Headline;
pub use coverage::{Coverage, Judge, Omission, OmissionEffect};
pub use exhibit::{
    Exhibits, Pairs, ShownHistory, ShownKey, ShownMoment, ShownOperation, ShownSpan, ShownStep, ShownText, ShownTexts,
    ShownTrace, nearest_to_marks,
};
pub use failing_value::{FailingValue, FailingValues};
pub use fault::{FaultDuring, FaultWindow};
pub use filtered::{Extent, FilterFlag, Filtered};
pub use finding::{Evidence, Finding, Severity};
pub use fingerprint::{fingerprint, path_from};
pub use gate::{Excuse, ExcuseKind, Expectation, ExpectationKind, Gap, Gate, Warning, detail_with_timeline};
pub use glance::{AffectedTraces, Breakdown, BreakdownLine, DurationPlot, ExceptionGroup, Glance, PlotCell, PlotDot};
pub use incident::{Culprit, HarmEffect, HarmUnit, Incident, IncidentHarm, Symptoms};
pub use incident::{Footprint, OutagePeriod};
pub use input::EMPTY_RUN;
pub use input::{EMPTY_FOLDER, Ignored, InputAccount, InputError, InputState, Skip, Skipped};
pub use issue::{Difference, Issue, distinct};
pub use live_incident::{IncidentEvent, IncidentNews, IncidentStatus, LiveIncident, LiveSuspect};
pub use live_run::{
    DiskChange, ErrorCount, FaultCoverage, LiveRun, LogLine, MessageCounts, RunCoverage, RunInterval, ScheduleSize,
    ServerCoverage, ShrunkRun, StableLatencies, ViolationPeriod,
};
pub use order::{Concurrent, Evidenced, Order, Pair, SpanEvent, Step};
pub use problem::{Problem, Source, Weight};
pub use provoked::{
    PairCoverage, PairOutcome, ProvokedLine, ProvokedPair, ProvokedRace, ProvokedRequest, RowDifference,
    RowDifferenceKind,
};
pub use query::{MatchingTrace, QueryRow, SelectionValue};
pub use quotation::Quotation;
pub use race::{
    Certainty, MissingFact, Race, RaceCoverage, RaceExample, RaceKind, RaceRequest, RaceStep, UnexaminedStatement,
};
pub use remarks::{Remark, RemarkKind, Repair, TimedEvent};
pub use report::Report;
pub use root_cause::{Comparison, Confidence, Impact, RootCause, TimeWindow};
pub use ruling::{Leniency, Ruling};
pub use servers::{CoordinatedOperation, ServerAccount, ServerFault, ServerLane, Tenure};
pub use simulation::{
    ExhaustiveRun, FaultSummary, LabReport, MutantRow, RunFailure, ScriptRun, ScriptStep, SeedFailure, SeedSearch,
    Simulation, StoryLine, Sweep, SweepRow, Unjudged,
};
pub use span::{Place, Position, SpanRef};
pub use test_change::{TestChange, TestChangeKind};
pub use unread::{UnreadField, UnreadKind};
pub use value::OperationValue;
pub use verdicts::Uncertainty;
pub use violation::{OperationStatus, Reason, ViolatingOperation, Violation};
pub use waterfall::PathStep;
pub use waterfall::{LinkDirection, Waterfall, WaterfallLink, WaterfallRow};
pub use why::{
    ExcerptEvent, ExcerptMessage, ExcerptNode, HandlerStep, Mechanism, Misstep, RunExcerpt, ValueHolder, Why, WhyBasis,
    WhyStep,
};

/// The values of operations.
pub use causet_checkers::history::Value;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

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
