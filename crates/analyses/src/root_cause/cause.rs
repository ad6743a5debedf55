//! A cause as data. Rules fill and change these fields; only `sentence` makes words of them, and only `finding` the types of the report.

use super::backlog::{Backlog, Imbalance};
use super::calls::parties::Column;
use super::clue::{Change, Clue};
use super::contrast::{Baseline, Contrast, Explained};
use super::evidence::failures::InstanceFailures;
use super::evidence::silent_callee::SilentCallee;
use super::evidence::work::MoreWork;
use super::measures::error_origin::Failing;
use super::measures::point::Point;
use super::measures::timing::Place;
use super::share::Share;
use super::suspect::{Facts, Suspect};
use crate::change::{Slowdown, severity_of_failures};
use causet_report::outcome::{Confidence, Footprint, Impact, Quotation, Severity};
use causet_traces::calls::Operation;
use std::ops::Range;

/// Maximum number of changes whose spans are the examples of a cause.
const MAX_EXAMPLES: usize = 8;

#[derive(Clone)]
pub(crate) struct Cause<'a> {
    /// Who is blamed. That is the service of the clue, unless it only does more work, lacks its callee, or `shifts` has an entry.
    pub service: String,
    pub operation: Option<String>,
    pub instance: Option<String>,
    /// The other service, if only the connection between the two is affected.
    pub connection: Option<String>,
    pub location: Option<Location>,
    pub confidence: Confidence,
    pub facts: Facts,

    pub story: Story<'a>,
    /// What else is wrong with it: its errors if the story is a slowdown, and the other way round.
    pub second: Option<Story<'a>>,
    /// A more severe change of the same service, which decides the verdict although it explains less.
    pub graver: Option<Box<Self>>,
    /// Why the blame was passed on, in that order.
    pub shifts: Vec<BlameShift>,
    /// The version of the service that appeared with it.
    pub version: Option<String>,

    pub onset_ns: Option<u64>,
    /// How long it lasted, if it is over.
    pub lasted_ns: Option<u64>,
    /// Whether it was a short slowdown at the start of the input.
    pub resembles_warm_up: bool,
    pub footprint: Footprint,
    pub impact: Option<Impact>,
    /// The ids of the slow or failed traces that it explains, ascending.
    pub affected: Vec<u128>,
    /// The services that wait for it, the outermost first.
    pub waiting: Vec<String>,
    /// The proven changes of its suspect in the same scope.
    pub examples: Vec<Change<'a>>,
    /// The number of operations that stop early because of its service.
    pub early_ends: usize,
}

/// A host or a zone as the suspect.
#[derive(Clone)]
pub(crate) struct Location {
    pub column: Column,
    pub name: String,
    /// The services that are affected there.
    pub residents: Vec<String>,
}

/// One change, with all that is known about it. The [`Change`] of its clue is the enum with the numbers.
#[derive(Clone)]
pub(crate) struct Story<'a> {
    pub contrast: Contrast<'a>,
    pub clue: Clue<'a>,
    /// Whether the service of the clue records spans.
    pub is_recorded: bool,
    /// Whether its calls became slower, but hardly its own work.
    pub is_network: bool,
    pub work: Option<MoreWork<'a>>,
    pub silent: Option<SilentCallee<'a>>,
    /// The numbers of the queue, if messages wait.
    pub backlog: Option<Backlog>,
    /// The calls per second, normally and now, if they have surged.
    pub rates: Option<[f64; 2]>,
    /// The route of the callee, or the call that timed out, where the name in the clue would mislead.
    pub call: Option<String>,
    pub trend: Trend,
    pub explained: Explained,
    pub remarks: Vec<Remark>,
}

/// How the slow and the usual durations follow each other in time.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Trend {
    Rose,
    Fell,
    Alternated,
}

/// What the spans add to the numbers.
#[derive(Clone)]
pub(crate) enum Remark {
    /// The most frequent error.
    Error {
        code: Option<String>,
        message: Option<String>,
        raised_at: Option<String>,
    },
    TimeoutAfter {
        ns: u64,
    },
    RetryDelay {
        ns: u64,
    },
    OtherErrorsOmitted,
    /// Most late messages had been handled before. Some libraries record no error for the attempt that failed.
    Redelivered,
    /// Every message waited at least this long, which the clocks of its two ends would also explain.
    WaitOrOffset {
        ns: u64,
    },

    InnerSpan(String),
    FailedInnerSpan(String),
    /// An event that says why the spans are slow, the one that they wait for, or the one that ends their pause.
    Event(String),
    AwaitedEvent(String),
    NextEvent(String),
    /// The host that the calls name, which is not that of the callee.
    Through(String),
    ConcentratedOn {
        column: Column,
        value: String,
    },
    /// An operation, or the key and value of an attribute, that takes this share of the suspect's time since the onset.
    NewLoad {
        operation: Option<String>,
        attribute: Option<Quotation>,
        share: f64,
    },

    /// So many calls are far slower than any normal one, but too few for a proof.
    Outliers(usize),
    Grows,
}

/// Why a change that shows in one service is the doing of another.
#[derive(Clone)]
pub(crate) enum BlameShift {
    Misrouted { route: String, usual_callee: String },
    UnknownPath,
    InvalidRequests,
    MoreJobs,
    DelayInBetween,
    FailureInBetween,
    Holds { scarce: Scarce, owner: String, call: String, longest_ns: u64, usual_ns: u64 },
    Release { version: String, seen_in: String },
}

/// What a request waits for.
#[derive(Clone, Copy)]
pub(crate) enum Scarce {
    Connections,
    Workers,
}

/// A slowdown that is no incident, with the time after which it was over.
#[derive(Clone, Copy)]
pub(crate) enum Passing {
    WarmUp {
        ns: u64,
    },
    NewInstances {
        ns: u64,
    },
    Brief {
        ns: u64,
    },
    /// It was there from the start, too long for a warm-up, so that the only change is one for the better.
    SpeedUp,
}

impl<'a> Cause<'a> {
    /// A clue as a cause of medium confidence.
    pub(super) fn new(contrast: Contrast<'a>, suspect: &Suspect<'a>, clue: &Clue<'a>) -> Self {
        let alike = suspect.proven().filter(|other| other.scope == clue.scope);
        Self {
            service: suspect.service.to_owned(),
            operation: operation(clue).cloned(),
            instance: clue.scope.instance().map(str::to_owned),
            connection: None,
            location: None,
            confidence: Confidence::Medium,
            facts: suspect.facts,
            story: Story::new(contrast, suspect, clue),
            second: None,
            graver: None,
            shifts: Vec::new(),
            version: None,
            onset_ns: None,
            lasted_ns: None,
            resembles_warm_up: false,
            footprint: Footprint::default(),
            impact: None,
            affected: Vec::new(),
            waiting: Vec::new(),
            examples: alike.take(MAX_EXAMPLES).map(|clue| clue.change.clone()).collect(),
            early_ends: suspect.proven().filter(|clue| matches!(clue.change, Change::EarlyEnd(..))).count(),
        }
    }

    pub(super) fn change(&self) -> &Change<'a> {
        &self.story.clue.change
    }

    pub(super) fn is_likely(&self) -> bool {
        self.confidence > Confidence::Low
    }

    pub(super) fn end_ns(&self) -> Option<u64> {
        Some(self.onset_ns?.saturating_add(self.lasted_ns?))
    }

    /// The end only counts if the cause is over.
    pub(super) fn set_period(&mut self, period: Range<u64>) {
        self.onset_ns = Some(period.start);
        self.lasted_ns = self.lasted_ns.map(|_| period.end.saturating_sub(period.start));
    }

    /// Whether both are likely, and were different changes at different times.
    pub(super) fn is_other_incident(&self, other: &Self) -> bool {
        let is_other_operation = self.operation.as_ref().zip(other.operation.as_ref()).is_some_and(|(a, b)| a != b);
        let is_other_kind = self.story.clue.is_timing() != other.story.clue.is_timing();
        let precedes = |one: &Self, next: &Self| one.end_ns().is_some_and(|end| Some(end) < next.onset_ns);

        let are_apart = precedes(self, other) || precedes(other, self);
        let has_one_ended = self.end_ns().is_some() != other.end_ns().is_some();
        self.is_likely()
            && other.is_likely()
            && (is_other_operation && (are_apart || has_one_ended) || is_other_kind && are_apart)
    }

    /// Findings are known by service and instance.
    pub(super) fn has_suspect_of(&self, other: &Self) -> bool {
        self.service == other.service && self.instance == other.instance
    }

    pub(super) fn host(&self) -> Option<&String> {
        self.location.as_ref().filter(|location| location.column == Column::Host).map(|host| &host.name)
    }

    /// That of its most severe change. Nothing for an unlikely cause.
    pub(super) fn severity(&self) -> Option<Severity> {
        let graver = self.graver.as_ref().map(|graver| graver.story.severity());
        Some(self.story.severity()).max(graver).filter(|_| self.is_likely())
    }

    /// The values in its sentence that may be sensitive.
    pub(super) fn quotations(&self) -> Vec<Quotation> {
        let remarks = self.second.iter().chain([&self.story]).flat_map(|story| &story.remarks);
        let own = remarks.filter_map(|remark| match remark {
            Remark::NewLoad { attribute, .. } => attribute.clone(),
            _ => None,
        });
        own.chain(self.graver.as_deref().map(Self::quotations).unwrap_or_default()).collect()
    }

    /// For a selection, drops what is only true of a change over time.
    pub(super) fn describe_as(&mut self, explained: Explained) {
        if explained == Explained::Input {
            return;
        }

        self.onset_ns = None;
        self.lasted_ns = None;
        self.footprint = Footprint::default();
        for story in self.second.iter_mut().chain([&mut self.story]) {
            story.explained = explained;
            story.rates = None;
            story.backlog = None;
            story.remarks.retain(|remark| !matches!(remark, Remark::NewLoad { .. }));
        }

        // Nobody has said that the other traces are normal.
        if explained == Explained::SelectionAmongOthers {
            self.confidence = self.confidence.min(Confidence::Medium);
        }
    }

    /// Passes the blame to another service, and drops what is only true of the first.
    pub(super) fn shift_blame(&mut self, service: String, shift: BlameShift) {
        self.service = service;
        self.shifts.push(shift);
        self.confidence = self.confidence.min(Confidence::Medium);
        self.operation = None;
        self.instance = None;
        self.connection = None;
        self.impact = None;
        self.waiting.clear();
    }
}

/// The operation of the suspect that a clue is about.
fn operation<'a>(clue: &Clue<'a>) -> Option<&'a String> {
    match clue.change {
        Change::Timing(Place::Own { service, operation, .. } | Place::Gap { service, operation, .. }, _) => {
            (service == clue.service).then_some(operation)
        }
        Change::EarlyEnd(Point { of, after: [_, call] }, _) => {
            Some(if of.service == clue.service { &of.name } else { call })
        }
        Change::Failures(of, _) => (of.service == clue.service).then_some(&of.name),
        Change::MoreCalls(Point { of, .. }, ..) | Change::Sequential(of, ..) => Some(&of.name),
        Change::Load([_, operation], _) => Some(operation),
        Change::Unanswered(..) | Change::Idle(..) | Change::Vanished(..) => None,
    }
}

/// The numbers that a report gives of errors.
pub(crate) struct FailureCounts {
    /// Normally and now.
    pub shares: [Share; 2],
    /// An instance whose share of failures has risen more than the other numbers show.
    pub worst_instance: Option<InstanceFailures>,
}

impl<'a> Story<'a> {
    pub(super) fn new(contrast: Contrast<'a>, suspect: &Suspect<'a>, clue: &Clue<'a>) -> Self {
        Self {
            contrast,
            clue: clue.clone(),
            is_recorded: suspect.is_recorded,
            is_network: suspect.facts.slowness.is_network(),
            work: None,
            silent: None,
            backlog: None,
            rates: None,
            call: None,
            trend: Trend::Rose,
            explained: Explained::Input,
            remarks: Vec::new(),
        }
    }

    pub(super) fn imbalance(&self) -> Option<Imbalance> {
        self.backlog.as_ref()?.imbalance()
    }

    /// Whether both are about the same spans, with the same numbers.
    pub(super) fn repeats(&self, other: &Self) -> bool {
        match (&self.clue.change, &other.clue.change) {
            (Change::Failures(one, shares), Change::Failures(other, same)) => one == other && shares == same,
            (one, other) => one.shift().is_some() && one.shift() == other.shift(),
        }
    }

    fn severity(&self) -> Severity {
        if let Some(shift) = self.clue.change.shift() {
            return Slowdown::of_ms(shift.call_times_ms().unwrap_or(shift.request_times_ms())).severity();
        }
        let Change::Failures(of, shares) = self.clue.change else { return Severity::Medium };

        let FailureCounts { shares: [before, now], worst_instance } = self.failure_counts(of, shares);
        severity_of_failures(worst_instance.map_or(now.value() - before.value(), |worst| worst.rise()))
    }

    pub(super) fn failure_counts(&self, of: &Operation<String>, [mut before, mut now]: [Share; 2]) -> FailureCounts {
        let contrast = self.contrast;
        // The wait for a pool names its database, but is only a call if it fails.
        let is_of_pool = now.some == now.all && contrast.now.failures.get(of).is_some_and(Failing::is_of_request);
        if of.peer.is_empty() || is_of_pool {
            let instance = self.clue.scope.instance();
            let usual = if instance.is_some() { contrast.now } else { contrast.normal };
            now.all += contrast.now.inner_spans(of, |own| instance.is_none_or(|instance| instance == own));
            before.all += usual.inner_spans(of, |own| instance != Some(own));
        }

        // The shares of instances lack the successes of inner spans.
        let worst_instance = InstanceFailures::worst(contrast, &self.clue, of).filter(|worst| {
            contrast.now.inner_spans(of, |_| true) == 0
                && severity_of_failures(worst.rise()) > severity_of_failures(now.value() - before.value())
        });

        // That the calls of failed requests fail says nothing, so all calls are counted.
        let is_by_outcome = matches!(contrast.baseline, Baseline::Successes | Baseline::FastRequests);
        FailureCounts {
            shares: if is_by_outcome { [Share::default(), before.plus(now)] } else { [before, now] },
            worst_instance,
        }
    }
}
