//! Vector clocks: those behind an answer of `causet order`, and those of the events in space-time diagrams.
//!
//! A vector has an entry for each *lane*, which is a totally ordered sequence of events in one process.

use super::{RunExcerpt, ServerFault};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The vector clocks behind the relation of two spans. If data is missing, they are lower bounds.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct OrderClocks {
    /// The events that were compared, those of `from` first.
    pub events: Vec<EventClock>,
    /// The entries that decide.
    pub comparisons: Vec<ClockComparison>,
}

/// An event with its vector clock.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct EventClock {
    /// The span that it belongs to.
    pub of: ComparedSpan,
    /// `start`, `end`, or the name of a recorded event.
    pub event: String,
    /// The entries that are not zero.
    pub vector: Vec<ClockEntry>,
}

impl EventClock {
    /// The entry of a lane.
    pub fn entry(&self, lane: &str) -> u64 {
        self.vector.iter().find(|entry| entry.lane == lane).map_or(0, |entry| entry.seq)
    }
}

/// One of the two spans in a question.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum ComparedSpan {
    /// The first one.
    From,
    /// The second one.
    To,
}

/// An entry of a vector clock.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ClockEntry {
    /// A totally ordered sequence of events in one process.
    pub lane: String,
    /// The position, from 1, of the lane's last event that happens before this event or is this event.
    pub seq: u64,
}

/// Whether one event happens before another, according to one entry of their clocks.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ClockComparison {
    /// The index of the first event.
    pub first: usize,
    /// The index of the second event.
    pub second: usize,
    /// The lane of the first event.
    pub lane: String,
    /// Whether the second event's entry for that lane is at least the first event's.
    pub before: bool,
}

/// The space-time diagrams of the HTML report. They contain no sensitive values.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Diagrams {
    /// By trace id.
    pub traces: BTreeMap<String, SpaceTime>,
    /// By [`Self::fault_key`].
    pub faults: BTreeMap<String, SpaceTime>,
    /// By [`Self::excerpt_key`]. The report itself has the events of an explanation.
    pub explanations: BTreeMap<String, Causality>,
}

impl Diagrams {
    /// Identifies a fault even after the report was sorted and redacted.
    pub fn fault_key(fault: &ServerFault) -> String {
        format!("{} {} {}", fault.fault, fault.start_ns, fault.example.span_id)
    }

    /// Identifies an excerpt even after the report was sorted and redacted.
    pub fn excerpt_key(excerpt: &RunExcerpt) -> String {
        let events = excerpt.events.iter().map(|event| (&event.span_id, event.seq, event.time_ns));
        format!("{:?}", Vec::from_iter(events))
    }
}

/// A space-time diagram.
#[derive(Clone, Debug, PartialEq)]
pub struct SpaceTime {
    /// What is drawn.
    pub excerpt: RunExcerpt,
    /// The order of its events.
    pub causality: Causality,
}

/// The causal order of the events in a diagram, including paths through events that are not drawn.
#[derive(Clone, Debug, Default, PartialEq, Serialize)]
pub struct Causality {
    /// Whether the order is independent of timestamps.
    pub exact: bool,
    /// The lanes of the events.
    pub lanes: Vec<String>,
    /// By event: its vector clock's entry for each of these lanes.
    pub vectors: Vec<Vec<u64>>,
    /// By event: the index of its lane.
    pub own: Vec<usize>,
    /// By event: the preceding events that the clocks leave unordered with it, but that missing data may order.
    pub unknown: Vec<Vec<usize>>,
}

impl Causality {
    /// Adds an event. `is_unknown` is asked about each preceding event that the clocks leave unordered with it.
    pub fn push(&mut self, lane: usize, vector: Vec<u64>, is_unknown: &dyn Fn(usize) -> bool) {
        let event = self.own.len();
        self.own.push(lane);
        self.vectors.push(vector);

        let unordered = (0..event).filter(|other| !self.reaches(*other, event) && !self.reaches(event, *other));
        let unknown = unordered.filter(|other| is_unknown(*other)).collect();
        self.unknown.push(unknown);
    }

    /// Whether the first event happens before the second, or is the same.
    pub fn reaches(&self, first: usize, second: usize) -> bool {
        let lane = self.own[first];
        self.vectors[first][lane] <= self.vectors[second][lane]
    }
}
