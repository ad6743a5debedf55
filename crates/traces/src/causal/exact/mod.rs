//! The causal order recorded by exact events (span events with `causet.event.id`), which the simulator and suitable
//! instrumentation write.
//!
//! These span events alone define the order. A *lane* is an incarnation of a process; the edges are program order in a
//! lane (by `causet.seq`), `causet.peer` (send → receive, timer-set → timer-fire, persist → durable) and
//! `causet.recovered` (the persist whose data an incarnation started from). Nothing else orders events: no spans,
//! no timestamps, and no restarts, unless the new incarnation recovered data of an earlier one.
//!
//! **Unknown relations.** Events can be missing: not exported, sampled away, or malformed. A path of known events still
//! proves "before", and program order holds across a gap. But two events without a known path may have had one
//! through missing events. Such a path from `a` to `b` has two properties:
//!
//! - Its last missing event leaves a *hole* in `b`'s known past: a gap in `seq`, or a missing peer or
//!   recovered persist.
//! - It leaves `a`'s lane at or after `a`'s *outlet*: the first event from `a` on from which a path can leave the lane.
//!   That is a send, a persist, an event before a gap, or the last known event, since the end of the lane may be lost.
//!
//! A hole in the outlet's own past is before the outlet, so the path can't lead through it. So `a` can be before `b`
//! only if `b`'s past contains a hole that the past of `a`'s outlet does not. The relation is unknown if this holds in
//! either direction. Complete data has no holes. If only the end of a lane is lost and no event refers to it, no
//! relation is unknown.

mod dangling;
mod order;
mod path;
mod read;
mod recorded;
mod sources;
mod tree;

#[cfg(test)]
mod tests;

pub(crate) use dangling::{Dangling, DanglingReferences};
pub use path::ExactEdge;
pub use read::Id;
pub use recorded::{Disagreement, disagreements};
pub(super) use tree::Tree;

use super::diagnose::Diagnosis;
use super::relation::Relation;
use crate::store::{EventName, OrderedEvent, Rows, SpanStore};
use causet_checkers::order::Sort;
use order::Hole;

/// Names an event of an [`ExactOrder`]. Events of a lane are consecutive, in program order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct ExactEvent(u32);

impl ExactEvent {
    /// The event with this number.
    pub(super) fn numbered(number: u32) -> Self {
        Self(number)
    }

    /// Its number: dense from 0.
    pub fn index(self) -> usize {
        self.0 as usize
    }
}

/// The kind of an exact event, from `causet.event.kind`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum ExactKind {
    /// The incarnation started.
    Start,
    /// A message was sent.
    Send,
    /// A message was received.
    Receive,
    /// A timer was set.
    TimerSet,
    /// A timer expired.
    TimerFire,
    /// A write to disk began.
    Persist,
    /// A write to disk completed.
    Durable,
    /// A client called an operation.
    Invoke,
    /// A client's operation returned.
    Complete,
    /// A local event.
    Local,
    /// Another kind, or none recorded.
    Other,
}

words! { ExactKind:
    Start = "start", Send = "send", Receive = "receive", TimerSet = "timer-set", TimerFire = "timer-fire",
    Persist = "persist", Durable = "durable", Invoke = "invoke", Complete = "complete", Local = "local",
    Other = "other",
}

impl ExactKind {
    /// Whether its peer is in its own lane, so that program order implies the edge.
    fn peer_is_local(self) -> bool {
        matches!(self, Self::TimerFire | Self::Durable)
    }

    /// Whether an event of another lane may refer to it as its peer or recovered persist.
    fn leaves_lane(self) -> bool {
        matches!(self, Self::Send | Self::Persist | Self::Other)
    }
}

/// An incarnation of a process.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Lane {
    /// `service.instance.id`, else `service.name`.
    pub process: String,
    /// 0, then 1 after the first restart …
    pub incarnation: u64,
    /// `process.incarnation`, the key in vector clocks.
    pub name: String,
}

/// Edges by kind.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ExactEdges {
    /// Consecutive events of a lane.
    pub program: u64,
    /// Send → receive.
    pub message: u64,
    /// Timer-set → timer-fire and persist → durable, which program order implies.
    pub local: u64,
    /// Persist → first event of the incarnation that started from it.
    pub recovery: u64,
}

/// The number of pairs of events with an unknown order, among the pairs examined.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct UnknownPairs {
    /// Pairs with an unknown order.
    pub unknown: u64,
    /// Examined pairs: all pairs of different events, or a sample if there are too many.
    pub of: u64,
}

/// Maximum number of pairs examined.
const PAIRS: u64 = 500_000;

/// The order of all exact events of some traces.
#[derive(Clone, Debug)]
pub struct ExactOrder {
    lanes: Vec<Lane>,
    events: Vec<read::Event>,
    /// By lane: its first event. One more at the end.
    first: Vec<u32>,
    /// By event: its peers, and the persist that its incarnation recovered.
    sources: sources::Sources,
    /// By event: the row with its vector clock's components of other lanes.
    row: Vec<u32>,
    rows: Tree,
    lamport: Vec<u64>,
    /// By event: the first event of its lane, from itself on, from which a path can leave the lane.
    outlet: Vec<u32>,
    /// Holes: places where events are missing, ascending by the event after the hole.
    holes: Vec<Hole>,
    /// By lane: its first hole. One more at the end.
    first_hole: Vec<u32>,
    /// Lanes that have holes.
    torn: Vec<u32>,
    /// By missing event that others refer to: the events that refer to it.
    referrers: Vec<Vec<u32>>,
    edges: ExactEdges,
    problems: Vec<Diagnosis>,
}

impl ExactOrder {
    /// The order; `None` when no span event carries `causet.event.id`. O(events × log events), and at worst
    /// O(lanes) for each event with an edge from another lane.
    pub fn new(store: &SpanStore) -> Option<Self> {
        read::read(store).map(Self::build)
    }

    /// How many events.
    pub fn len(&self) -> usize {
        self.events.len()
    }

    /// Whether there are no events, because every event with an id is malformed.
    pub fn is_empty(&self) -> bool {
        self.events.is_empty()
    }

    /// All events: lane by lane, each in program order.
    pub fn events(&self) -> impl ExactSizeIterator<Item = ExactEvent> + use<> {
        (0..self.events.len() as u32).map(ExactEvent)
    }

    /// All lanes, by process and incarnation.
    pub fn lanes(&self) -> &[Lane] {
        &self.lanes
    }

    /// `causet.event.id`.
    pub fn id(&self, event: ExactEvent) -> &Id {
        &self.events[event.index()].id
    }

    /// Its lane, as an index into [`lanes`](Self::lanes).
    pub fn lane(&self, event: ExactEvent) -> usize {
        self.events[event.index()].lane as usize
    }

    /// `causet.seq`: its position in its lane, from 1.
    pub fn seq(&self, event: ExactEvent) -> u64 {
        self.events[event.index()].seq
    }

    /// `causet.event.kind`.
    pub fn kind(&self, event: ExactEvent) -> ExactKind {
        self.events[event.index()].kind
    }

    /// The position in the store of the span that it is recorded in.
    pub fn span(&self, event: ExactEvent) -> usize {
        self.events[event.index()].span as usize
    }

    /// The attributes of its span event.
    pub(super) fn attributes(&self, event: ExactEvent) -> Rows {
        self.events[event.index()].attributes
    }

    /// The recorded time of an event, in nanoseconds since the Unix epoch.
    pub fn time(&self, store: &SpanStore, event: ExactEvent) -> u64 {
        let attributes = self.events[event.index()].attributes;
        let recorded = store.span(self.span(event)).events().find(|recorded| recorded.attributes == attributes);
        recorded.map_or(0, |recorded| recorded.time)
    }

    pub(super) fn attributes_of(&self, event: ExactEvent) -> Rows {
        self.events[event.index()].attributes
    }

    /// The Lamport clock: one more than the greatest of its predecessors. Where events are missing, a lower bound.
    pub fn lamport(&self, event: ExactEvent) -> u64 {
        self.lamport[event.index()]
    }

    /// The vector clock, by lane, ascending: `seq` of the last event of the lane that is before the event, or is
    /// it. Lanes without such an event are omitted. Where events are missing, a lower bound. O(entries).
    pub fn vector(&self, event: ExactEvent) -> Vec<(usize, u64)> {
        let mut known = Vec::new();
        self.rows.entries(self.row[event.index()], &mut known);
        let own = self.events[event.index()].lane;
        if let Err(at) = known.binary_search_by_key(&own, |(lane, _)| *lane) {
            known.insert(at, (own, 0));
        }
        let seq = |lane: u32, count: u32| self.events[(self.first[lane as usize] + count - 1) as usize].seq;
        let last = |lane, count| if lane == own { self.seq(event) } else { seq(lane, count) };
        known.into_iter().map(|(lane, count)| (lane as usize, last(lane, count))).collect()
    }

    /// How `a` is related to `b`. O(log lanes), and more only where events are missing.
    pub fn relation(&self, a: ExactEvent, b: ExactEvent) -> Relation {
        if a == b {
            Relation::Equal
        } else if self.reaches(a, b) {
            Relation::Before
        } else if self.reaches(b, a) {
            Relation::After
        } else if self.may_reach(a, b) || self.may_reach(b, a) {
            Relation::Unknown
        } else {
            Relation::Concurrent
        }
    }

    /// Whether `a` is before `b`; `None` if a path through missing events is possible. Costs as much as a relation.
    pub fn precedes(&self, a: ExactEvent, b: ExactEvent) -> Option<bool> {
        if a == b || self.reaches(b, a) {
            Some(false)
        } else if self.reaches(a, b) {
            Some(true)
        } else {
            (!self.may_reach(a, b)).then_some(false)
        }
    }

    /// Whether no events are known to be missing, so that no relation is [`Relation::Unknown`].
    pub fn is_complete(&self) -> bool {
        self.holes.is_empty()
    }

    /// Whether no event before this one is missing, so that its clocks are exact and not lower bounds.
    pub fn knows_its_past(&self, event: ExactEvent) -> bool {
        self.torn.iter().all(|&lane| {
            let hole = self.holes[self.first_hole[lane as usize] as usize].event;
            self.first[lane as usize] + self.component(event, lane) <= hole
        })
    }

    /// How many pairs have an unknown order. Of more than a thousand events, a deterministic sample of pairs is
    /// examined.
    pub fn unknown_pairs(&self) -> UnknownPairs {
        let events = self.len() as u64;
        let all = events * events.saturating_sub(1) / 2;
        if self.is_complete() {
            return UnknownPairs { unknown: 0, of: all };
        }
        let is_unknown =
            |a: u64, b: u64| u64::from(self.relation(ExactEvent(a as u32), ExactEvent(b as u32)) == Relation::Unknown);
        if all <= PAIRS {
            let pairs = (0..events).flat_map(|a| (0..a).map(move |b| (a, b)));
            let unknown = pairs.map(|(a, b)| is_unknown(a, b)).sum();
            return UnknownPairs { unknown, of: all };
        }
        // A generator with a full period is random enough to spread pairs.
        let mut state = 1u64;
        let mut next = |bound: u64| {
            state = state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
            ((u128::from(state) * u128::from(bound)) >> 64) as u64
        };
        let mut pair = || {
            let (a, b) = (next(events), next(events - 1));
            (a, b + u64::from(b >= a))
        };
        let unknown = (0..PAIRS).map(|_| pair()).map(|(a, b)| is_unknown(a, b)).sum();
        UnknownPairs { unknown, of: PAIRS }
    }

    /// The name of the span event, which is the message of a line of a log.
    pub(super) fn text<'a>(&self, store: &'a SpanStore, event: ExactEvent) -> &'a str {
        store.text(self.events[event.index()].name)
    }

    /// All events with their clocks, in a linear extension of the causal order.
    pub fn rows<'a>(&'a self, store: &'a SpanStore) -> impl Iterator<Item = OrderedEvent<'a>> {
        let mut order: Vec<ExactEvent> = self.events().collect();
        order.order_by_key(|event| (self.lamport(*event), *event));
        order.into_iter().map(|event| {
            let lane = &self.lanes[self.lane(event)];
            OrderedEvent {
                name: match self.id(event) {
                    Id::Number(number) => EventName::Number(*number),
                    Id::Text(text) => EventName::Text(text),
                },
                text: match self.text(store, event) {
                    "" => self.label(event),
                    name => name.to_owned(),
                },
                node: &lane.process,
                incarnation: lane.incarnation,
                seq: self.seq(event),
                vector: self.vector(event).into_iter().map(|(lane, seq)| (&*self.lanes[lane].name, seq)).collect(),
                lamport: self.lamport(event),
                complete: self.knows_its_past(event),
                span: store.span(self.span(event)),
            }
        })
    }

    /// Edges by kind.
    pub fn edges(&self) -> ExactEdges {
        self.edges
    }

    /// Problems in the data.
    pub fn problems(&self) -> &[Diagnosis] {
        &self.problems
    }

    /// The events with an edge to this one that is not program order, for example the send of a receive.
    pub fn sources(&self, event: ExactEvent) -> impl Iterator<Item = ExactEvent> + '_ {
        self.sources.of(event.0).map(|source| ExactEvent(source.from))
    }

    /// The previous known event of its lane.
    fn previous(&self, event: ExactEvent) -> Option<ExactEvent> {
        let first = self.first[self.lane(event)];
        (event.0 > first).then(|| ExactEvent(event.0 - 1))
    }

    /// How many events of a lane are known to be before an event, or are the event.
    fn component(&self, event: ExactEvent, lane: u32) -> u32 {
        let own = self.events[event.index()].lane;
        if own == lane {
            return event.0 - self.first[own as usize] + 1;
        }
        self.rows.get(self.row[event.index()], lane)
    }

    /// Whether `a` is `b`, or a path leads from `a` to `b`.
    fn reaches(&self, a: ExactEvent, b: ExactEvent) -> bool {
        let lane = self.events[a.index()].lane;
        self.component(b, lane) > a.0 - self.first[lane as usize]
    }

    /// Whether a path from `a` to `b` through missing events is possible; see the module's documentation.
    fn may_reach(&self, a: ExactEvent, b: ExactEvent) -> bool {
        let outlet = ExactEvent(self.outlet[a.index()]);
        let told = |&from: &u32| self.reaches(ExactEvent(from), outlet);
        self.torn.iter().any(|&lane| {
            let [low, high] = [outlet, b].map(|event| self.first[lane as usize] + self.component(event, lane));
            let in_lane =
                &self.holes[self.first_hole[lane as usize] as usize..self.first_hole[lane as usize + 1] as usize];
            // Holes in the past of `b` that are not in the past of the outlet.
            let from = in_lane.partition_point(|hole| hole.event < low);
            let news = in_lane[from..].iter().take_while(|hole| hole.event < high);
            news.map(|hole| hole.missing).any(|missing| match missing {
                // The same missing send can have reached the outlet by a second receive.
                Some(number) => !self.referrers[number as usize].iter().any(told),
                None => true,
            })
        })
    }
}
