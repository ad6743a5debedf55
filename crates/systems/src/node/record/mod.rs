//! The recorder: all events of a run with their true logical clocks, and the spans that contain them.
//!
//! The vector and Lamport clocks here are the ground truth, since the simulator sees every event. The nodes' own clocks
//! ([`NodeClocks`]) are recorded too, for comparison. A vector clock has one component for each lane; a lane is one
//! incarnation of a node, and lanes are numbered in the order in which they start.

pub mod attributes;
mod causes;
mod spans;

pub use causes::Breach;
pub use causes::{FaultEffect, Harm, TrueCauses};
pub use spans::{SpanRole, SpanRow};

use super::{Bytes, ClockRules, Cluster, Field, NodeClocks, NodeId, Note, Part, SpanToken, Stamp, envelope};
use spans::Spans;
use std::sync::Arc;

/// How much of a run is recorded.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Recording {
    /// Only operations.
    #[default]
    History,
    /// Operations, events and spans.
    Full,
}

/// Identifies an event by its position in the run, from 1; 0 means none.
pub type RecordedId = u32;

/// The kind of an event.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RecordedKind {
    /// A node started.
    Start,
    /// A node sent a message.
    Send,
    /// A node received a message.
    Receive,
    /// A node set a timer.
    TimerSet,
    /// A timer expired.
    TimerFire,
    /// A node started to write to its disk.
    Persist,
    /// A write became durable.
    Durable,
    /// A client called an operation.
    Invoke,
    /// A client's operation returned.
    Complete,
    /// A node made a note.
    Local,
}

words! { RecordedKind:
    Start = "start", Send = "send", Receive = "receive", TimerSet = "timer-set", TimerFire = "timer-fire",
    Persist = "persist", Durable = "durable", Invoke = "invoke", Complete = "complete", Local = "local",
}

/// The details of an event.
#[derive(Clone, Debug, Default)]
pub enum EventDetail {
    /// No details.
    #[default]
    Nothing,
    /// The name of the message, and the other node.
    Message(&'static str, NodeId),
    /// The name of the timer.
    Timer(&'static str),
    /// The note.
    Note(Box<Note>),
}

/// A recorded event.
#[derive(Clone, Debug)]
pub struct EventRow {
    /// The node.
    pub node: NodeId,
    /// The node's incarnation, as an index into [`Recorder::lanes`].
    pub lane: u32,
    /// The position in the lane, from 1.
    pub seq: u32,
    /// The kind of the event.
    pub kind: RecordedKind,
    /// The simulated (true) time.
    pub time_ns: u64,
    /// The time of the node's own clock.
    pub local_ns: i64,
    /// The matching earlier event: the send of a receive, the timer-set of a timer-fire, the persist of a durable, or
    /// the last persist that a start could read. 0 if there is none.
    pub peer: RecordedId,
    /// The index of the event's span.
    pub span: u32,
    /// The true Lamport clock.
    pub lamport: u32,
    /// The details.
    pub about: EventDetail,
    /// The node's own logical clocks.
    pub own: Arc<Stamp>,
    vector: (usize, u32),
}

/// An incarnation of a node: the time from a start to the next crash.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Incarnation {
    /// The node.
    pub node: NodeId,
    /// 0 at first, 1 after the first restart, and so on.
    pub incarnation: u32,
}

#[derive(Debug)]
struct NodeRecord {
    lane: u32,
    seq: u32,
    /// The vector clock, indexed by lane. Missing components are 0.
    vector: Vec<u32>,
    lamport: u32,
    clocks: NodeClocks,
}

/// The recording of a run.
#[derive(Debug)]
pub struct Recorder {
    cluster: Cluster,
    rules: ClockRules,
    lanes: Vec<Incarnation>,
    nodes: Vec<NodeRecord>,
    events: Vec<EventRow>,
    vectors: Vec<u32>,
    /// The events that carry values of clients, in order, each with the text of its attribute.
    values: Vec<(RecordedId, String)>,
    spans: Spans,
    causes: TrueCauses,
    now: u64,
    local: i64,
}

impl Recorder {
    /// Creates an empty recording. The seed determines the ids of traces and spans.
    pub fn new(cluster: Cluster, rules: ClockRules, seed: u64) -> Self {
        let node =
            |_| NodeRecord { lane: 0, seq: 0, vector: Vec::new(), lamport: 0, clocks: NodeClocks::new(rules, 0, None) };
        Self {
            cluster,
            rules,
            lanes: Vec::new(),
            nodes: cluster.nodes().map(node).collect(),
            events: Vec::new(),
            vectors: Vec::new(),
            values: Vec::new(),
            spans: Spans::new(cluster.len(), seed),
            causes: TrueCauses::default(),
            now: 0,
            local: 0,
        }
    }

    /// All events, in the order in which they happened.
    pub fn events(&self) -> &[EventRow] {
        &self.events
    }

    /// All incarnations, in the order in which they started.
    pub fn lanes(&self) -> &[Incarnation] {
        &self.lanes
    }

    /// All spans, in the order in which they began.
    pub fn spans(&self) -> &[SpanRow] {
        self.spans.rows()
    }

    /// Where the known bug and the faults acted.
    pub fn causes(&self) -> &TrueCauses {
        &self.causes
    }

    pub(crate) fn causes_mut(&mut self) -> &mut TrueCauses {
        &mut self.causes
    }

    /// The nodes of the run.
    pub fn cluster(&self) -> Cluster {
        self.cluster
    }

    /// The true vector clock of an event, indexed by lane; it includes the event itself.
    pub fn vector(&self, event: &EventRow) -> &[u32] {
        &self.vectors[event.vector.0..][..event.vector.1 as usize]
    }

    /// Whether `a` happens before `b`.
    pub fn before(&self, a: &EventRow, b: &EventRow) -> bool {
        let known = self.vector(b).get(a.lane as usize).copied().unwrap_or(0);
        known >= a.seq && (a.lane, a.seq) != (b.lane, b.seq)
    }

    /// The name of a lane, such as `n1.0`.
    pub fn lane_name(&self, lane: u32) -> String {
        let Incarnation { node, incarnation } = self.lanes[lane as usize];
        format!("{}.{incarnation}", self.cluster.name(node))
    }

    /// Sets the true time and the node's local time of the following events.
    pub(in crate::node) fn at(&mut self, now: u64, local: i64) {
        (self.now, self.local) = (now, local);
    }

    /// Records the start of a node with the data of an earlier persist (0 if there is none).
    pub(in crate::node) fn start(
        &mut self,
        node: NodeId,
        incarnation: u32,
        found: RecordedId,
        saved: Option<&Stamp>,
    ) -> SpanToken {
        let lane = self.lanes.len() as u32;
        self.lanes.push(Incarnation { node, incarnation });
        self.nodes[node.index()] = NodeRecord {
            lane,
            seq: 0,
            vector: Vec::new(),
            lamport: 0,
            clocks: NodeClocks::new(self.rules, lane, saved),
        };
        let root = self.spans.root(node, lane, self.local);
        self.event(node, RecordedKind::Start, found, EventDetail::Nothing, root);
        root
    }

    /// The spans and the current local time.
    pub(in crate::node) fn spans_mut(&mut self) -> (&mut Spans, i64) {
        (&mut self.spans, self.local)
    }

    /// A node learns the sender's own clocks from a message, whose receipt is the next event. O(lanes).
    pub(in crate::node) fn learn(&mut self, node: NodeId, stamp: &Stamp) {
        self.nodes[node.index()].clocks.learn(stamp);
    }

    /// Records an event. O(lanes).
    pub(in crate::node) fn event(
        &mut self,
        node: NodeId,
        kind: RecordedKind,
        peer: RecordedId,
        about: EventDetail,
        span: SpanToken,
    ) -> RecordedId {
        let of = &mut self.nodes[node.index()];
        of.clocks.tick();
        let known = if matches!(kind, RecordedKind::Start | RecordedKind::Receive) { peer } else { 0 };
        if known > 0 {
            let peer = &self.events[known as usize - 1];
            let theirs = &self.vectors[peer.vector.0..][..peer.vector.1 as usize];
            if of.vector.len() < theirs.len() {
                of.vector.resize(theirs.len(), 0);
            }
            of.vector.iter_mut().zip(theirs).for_each(|(mine, theirs)| *mine = (*mine).max(*theirs));
            of.lamport = of.lamport.max(peer.lamport);
        }
        of.seq += 1;
        of.lamport += 1;
        let lane = of.lane as usize;
        if of.vector.len() <= lane {
            of.vector.resize(lane + 1, 0);
        }
        of.vector[lane] = of.seq;
        let vector = (self.vectors.len(), of.vector.len() as u32);
        self.vectors.extend_from_slice(&of.vector);
        self.events.push(EventRow {
            node,
            lane: of.lane,
            seq: of.seq,
            kind,
            time_ns: self.now,
            local_ns: self.local,
            peer,
            span: (span.0 as u32).saturating_sub(1),
            lamport: of.lamport,
            about,
            own: Arc::new(of.clocks.stamp().clone()),
            vector,
        });
        self.events.len() as RecordedId
    }

    /// Records the values of clients that the latest event carries.
    pub(in crate::node) fn carries(&mut self, event: RecordedId, values: String) {
        self.values.extend((!values.is_empty()).then_some((event, values)));
    }

    /// The values of clients that an event carries, if there are any.
    pub(crate) fn values(&self, event: RecordedId) -> Option<&str> {
        self.values.binary_search_by_key(&event, |(id, _)| *id).ok().map(|at| self.values[at].1.as_str())
    }

    /// The encoded context of a message that the node sends now in this span.
    pub(in crate::node) fn context(&self, node: NodeId, span: SpanToken) -> Bytes {
        let stamp = self.nodes[node.index()].clocks.stamp();
        self.spans.context(span).map_or_else(Bytes::default, |(parent, state)| envelope::encode(&parent, state, stamp))
    }

    /// The current state of the node's own logical clocks.
    pub(in crate::node) fn stamp(&self, node: NodeId) -> Stamp {
        self.nodes[node.index()].clocks.stamp().clone()
    }

    /// The span of an event.
    pub(in crate::node) fn span_of(&self, event: RecordedId) -> SpanToken {
        match event {
            0 => SpanToken(0),
            _ => SpanToken(u64::from(self.events[event as usize - 1].span) + 1),
        }
    }

    /// The id of a span, as in the exported traces.
    pub fn span_id(&self, span: SpanToken) -> u64 {
        (span.0 as usize).checked_sub(1).map_or(0, |at| self.spans.rows()[at].id)
    }
}

/// The text of a note: `commit index=7 term=2`.
pub fn note_text(cluster: Cluster, note: &Note) -> String {
    let mut text = note.name.to_owned();
    for (name, field) in &note.fields {
        let field = match field {
            Field::Int(number) => number.to_string(),
            Field::Node(node) => cluster.name(*node).to_string(),
            Field::Word(word) => (*word).to_owned(),
        };
        text.push_str(&format!(" {name}={field}"));
    }
    if note.part != Part::OWN {
        text.push_str(&format!(" part={}", note.part));
    }
    text
}
