//! Problems in the trace data. Each kind is reported once, with a count and an example.

use super::span_ref;
use crate::store::SpanStore;
use causet_checkers::order::Sort;
use causet_report::outcome::ProblemCount;

/// A kind of problem.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum TraceProblem {
    /// The parent is not in the data: it was lost, sampled away, or not exported yet.
    MissingParent,
    /// Two spans of one trace with the same id; the first gets the children.
    DuplicateId,
    /// Spans that are each other's ancestors, by parents or links; these edges are ignored.
    Cycle,
    /// A trace in which every span has a parent.
    NoRoot,
    /// A trace with more than one span without a parent.
    SeveralRoots,
    /// A span that ends before it starts.
    NegativeDuration,
    /// A span without an end.
    Unended,
    /// A span that starts before its parent by the clocks: skew, or a wrong parent.
    StartsBeforeParent,
    /// A span event outside its span's interval.
    EventOutsideSpan,
    /// A link to a span that is not in the data.
    MissingLink,
    /// A `tracestate` of a span or a link that violates W3C Trace Context: a receiver has to discard it.
    InvalidTraceState,
    /// A malformed logical clock (`causet.clock.vector`, `causet.clock.lamport`).
    UnreadableClock,
    /// The order in one process by its clock contradicts the certain order: the clock stepped, or
    /// several processes have one name. These edges are ignored.
    ContradictoryClock,
    /// An exact event without a valid id, `causet.seq` (from 1) or incarnation, or with an invalid peer.
    MalformedEvent,
    /// An exact event with the id of another one: it was exported twice, or the id is ambiguous.
    DuplicateEvent,
    /// An exact event with the process, incarnation and `causet.seq` of another one; the first is kept.
    DuplicateSeq,
    /// Exact events are missing before one in its incarnation.
    SeqGap,
    /// The peer or recovered persist of an exact event is not in the data.
    MissingPeer,
    /// A timer-fire or durable event that does not follow its timer-set or persist event in the same incarnation.
    MisplacedPeer,
    /// Exact events that are each other's causes; these edges are ignored.
    PeerCycle,
}

impl TraceProblem {
    /// The word used in reports, and what is wrong, as the subject of a count.
    fn described(self) -> [&'static str; 2] {
        match self {
            Self::MissingParent => ["missing-parent", "spans whose parent is not in the data"],
            Self::DuplicateId => ["duplicate-id", "spans with the same id as another span of the trace"],
            Self::Cycle => ["cycle", "spans that are their own ancestors; these edges are ignored"],
            Self::NoRoot => ["no-root", "traces without a root span"],
            Self::SeveralRoots => ["several-roots", "traces with more than one root span"],
            Self::NegativeDuration => ["negative-duration", "spans that end before they start"],
            Self::Unended => ["unended", "spans without an end"],
            Self::StartsBeforeParent => ["starts-before-parent", "spans that start before their parent (clock skew?)"],
            Self::EventOutsideSpan => ["event-outside-span", "span events outside the interval of their span"],
            Self::MissingLink => ["missing-link", "links to spans that are not in the data"],
            Self::UnreadableClock => ["unreadable-clock", "malformed recorded logical clocks; ignored"],
            Self::InvalidTraceState => {
                ["invalid-tracestate", "tracestate values that violate W3C Trace Context; kept unchanged"]
            }
            Self::ContradictoryClock => {
                ["contradictory-clock", "timestamps of one process that contradict the certain order; ignored"]
            }
            Self::MalformedEvent => {
                ["malformed-event", "exact events without a valid id, causet.seq, incarnation or peer; ignored"]
            }
            Self::DuplicateEvent => ["duplicate-event", "exact events with the same id as another one"],
            Self::DuplicateSeq => [
                "duplicate-seq",
                "exact events with the same process, incarnation and seq as another one; the first is kept",
            ],
            Self::SeqGap => ["seq-gap", "gaps in the causet.seq of an incarnation: exact events are missing"],
            Self::MissingPeer => ["missing-peer", "exact events whose peer or recovered persist is not in the data"],
            Self::MisplacedPeer => {
                ["misplaced-peer", "timer-fire or durable events that do not follow their peer in its incarnation"]
            }
            Self::PeerCycle => ["peer-cycle", "exact events that are their own causes; these edges are ignored"],
        }
    }

    /// The word used in reports.
    pub fn id(self) -> &'static str {
        self.described()[0]
    }

    /// What is wrong, as the subject of a count.
    pub fn summary(self) -> &'static str {
        self.described()[1]
    }
}

/// One kind of problem in some data.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Diagnosis {
    /// The kind of problem.
    pub problem: TraceProblem,
    /// Number of affected spans.
    pub count: u64,
    /// The position of the first span that has it.
    pub example: usize,
    /// Details of the example, if the kind of problem is not specific enough.
    pub detail: Option<String>,
}

impl Diagnosis {
    /// For a report.
    pub fn reported(&self, store: &SpanStore) -> ProblemCount {
        ProblemCount {
            id: self.problem.id().to_owned(),
            summary: self.problem.summary().to_owned(),
            count: self.count,
            span: span_ref(store, self.example),
            detail: self.detail.clone(),
        }
    }
}

/// Counts problems.
#[derive(Default)]
pub(crate) struct Diagnoses(Vec<Diagnosis>);

impl Diagnoses {
    pub(crate) fn note(&mut self, problem: TraceProblem, span: usize) {
        self.note_that(problem, span, || None);
    }

    /// `detail` is called for the first problem of its kind only.
    pub(crate) fn note_that(&mut self, problem: TraceProblem, span: usize, detail: impl FnOnce() -> Option<String>) {
        match self.0.iter_mut().find(|known| known.problem == problem) {
            Some(known) => known.count += 1,
            None => self.0.push(Diagnosis { problem, count: 1, example: span, detail: detail() }),
        }
    }

    /// Ordered by kind.
    pub(crate) fn finish(mut self) -> Vec<Diagnosis> {
        self.0.order_by_key(|diagnosis| diagnosis.problem);
        self.0
    }
}
