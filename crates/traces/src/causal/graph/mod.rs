//! The graph: events as vertices, and edges in both directions.

mod build;
pub(super) mod gaps;
mod lamport;
pub(super) mod outline;
pub(super) mod path;
mod presumed;
mod problems;
pub(super) mod relation;
mod stated;

use crate::store::{Lists, SpanStore};
use lamport::OrderSize;
use outline::CausalOutline;
use presumed::PresumedReplies;

/// Names an event of a [`CausalGraph`]: a vertex. Events of one span are consecutive, the start first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct EventId(pub(super) u32);

impl EventId {
    /// Its number.
    pub fn index(self) -> usize {
        self.0 as usize
    }
}

/// What happened at an event.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum EventKind {
    /// The span started.
    Start,
    /// The n-th event recorded in the span, from 0.
    Recorded(u32),
    /// The span ended.
    End,
}

/// Why one event is before another.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[repr(u8)]
pub enum EdgeKind {
    /// Both are in one span. Certain.
    Program,
    /// Parent start → child start. Certain.
    Parent,
    /// Linked span's start → this span's end. Certain: a link can be added until the span ends.
    Link,
    /// Linked span's start → this span's start. Assumed: most links are given when a span starts.
    LinkStart,
    /// A child that lies inside its parent ends before it; across processes, only if its reply arrived. Assumed.
    ChildEnd,
    /// Earlier by the clock of their common process. Assumed.
    Local,
}

words! { EdgeKind:
    Program = "program", Parent = "parent", Link = "link", LinkStart = "link-start", ChildEnd = "child-end",
    Local = "local",
}

impl EdgeKind {
    /// Whether the edge always holds.
    pub fn is_certain(self) -> bool {
        matches!(self, Self::Program | Self::Parent | Self::Link)
    }

    /// Whether the edge was derived from timestamps.
    pub(super) fn is_of_clocks(self) -> bool {
        matches!(self, Self::ChildEnd | Self::Local)
    }
}

/// By vertex: its edges in one direction.
pub(super) type Edges = Lists<(u32, EdgeKind)>;

/// By vertex of an acyclic graph: its topological rank. The order is depth-first, which keeps the events of a trace together:
/// a vertex comes before all that the search has left earlier.
fn ranks(edges: &Edges) -> Vec<u32> {
    const UNRANKED: u32 = u32::MAX;
    let (mut entered, mut rank) = (vec![false; edges.len()], vec![UNRANKED; edges.len()]);
    let (mut unranked, mut todo) = (edges.len() as u32, Vec::new());
    for first in 0..edges.len() as u32 {
        todo.push(first);
        while let Some(&vertex) = todo.last() {
            if !std::mem::replace(&mut entered[vertex as usize], true) {
                todo.extend(edges.of(vertex).iter().map(|(next, _)| *next).filter(|next| !entered[*next as usize]));
                continue;
            }
            todo.pop();
            if rank[vertex as usize] == UNRANKED {
                unranked -= 1;
                rank[vertex as usize] = unranked;
            }
        }
    }
    let ascends = |(from, to): (usize, &[(u32, EdgeKind)])| to.iter().all(|(to, _)| rank[from] < rank[*to as usize]);
    assert!(edges.iter().enumerate().all(ascends), "every cycle was broken before");
    rank
}

/// The causal order of all events of a store. Acyclic; vertices beyond the events are points in time
/// that separate groups of events of one process with equal timestamps.
#[derive(Clone, Debug)]
pub struct CausalGraph {
    /// By span: its first event. One more at the end.
    pub(super) first_event: Vec<u32>,
    pub(super) event_span: Vec<u32>,
    pub(super) vertices: usize,
    pub(super) forward: Edges,
    pub(super) backward: Edges,
    presumed: PresumedReplies,
    /// By vertex: its position in a linear extension of the causal order.
    pub(super) rank: Vec<u32>,
    /// By span: its process.
    pub(super) process: Vec<u32>,
    pub(super) outline: CausalOutline,
    pub(super) unended: Vec<bool>,
    /// By span: whether its parent or a span that it is linked to is missing or ignored.
    pub(super) incomplete: Vec<bool>,
}

impl CausalGraph {
    /// How many events.
    pub fn len(&self) -> usize {
        self.event_span.len()
    }

    /// Whether there are none.
    pub fn is_empty(&self) -> bool {
        self.event_span.is_empty()
    }

    /// The number of events and of the auxiliary vertices between them.
    pub(super) fn vertices(&self) -> usize {
        self.vertices
    }

    /// The start of a span.
    pub fn start(&self, span: usize) -> EventId {
        EventId(self.first_event[span])
    }

    /// The end of a span, if it ended.
    pub fn end(&self, span: usize) -> Option<EventId> {
        (!self.unended[span]).then(|| EventId(self.first_event[span + 1] - 1))
    }

    /// All events of a span, in program order.
    pub fn events_of(&self, span: usize) -> impl ExactSizeIterator<Item = EventId> {
        (self.first_event[span]..self.first_event[span + 1]).map(EventId)
    }

    /// All events.
    pub fn events(&self) -> impl ExactSizeIterator<Item = EventId> {
        (0..self.event_span.len() as u32).map(EventId)
    }

    /// The span of an event.
    pub fn span_of(&self, event: EventId) -> usize {
        self.event_span[event.index()] as usize
    }

    /// What happened at an event.
    pub fn kind_of(&self, event: EventId) -> EventKind {
        let span = self.span_of(event);
        let place = event.0 - self.first_event[span];
        if place == 0 {
            EventKind::Start
        } else if self.end(span) == Some(event) {
            EventKind::End
        } else {
            EventKind::Recorded(place - 1)
        }
    }

    /// The recorded time of an event, in nanoseconds since the Unix epoch.
    pub fn time_of(&self, store: &SpanStore, event: EventId) -> u64 {
        let span = store.span(self.span_of(event));
        match self.kind_of(event) {
            EventKind::Start => span.start(),
            EventKind::Recorded(at) => span.events().nth(at as usize).map_or(0, |event| event.time),
            EventKind::End => span.end(),
        }
    }

    /// Numbers of events and edges. O(edges).
    pub(super) fn measured(&self) -> OrderSize {
        let certain = self.forward.items().iter().filter(|(_, kind)| kind.is_certain()).count();
        let mut lamport = vec![0u32; self.vertices];
        for vertex in self.linear_extension() {
            let before = self.predecessors(vertex).map(|(from, _)| lamport[from.index()]).max().unwrap_or(0);
            lamport[vertex.index()] = before + u32::from(vertex.index() < self.len());
        }
        OrderSize {
            events: self.len(),
            certain,
            assumed: self.forward.items().len() - certain,
            depth: lamport.into_iter().max().unwrap_or(0),
        }
    }

    /// Edges that leave a vertex.
    pub fn successors(&self, vertex: EventId) -> impl ExactSizeIterator<Item = (EventId, EdgeKind)> + '_ {
        self.forward.of(vertex.0).iter().map(|&(to, kind)| (EventId(to), kind))
    }

    /// Edges that enter a vertex.
    pub fn predecessors(&self, vertex: EventId) -> impl ExactSizeIterator<Item = (EventId, EdgeKind)> + '_ {
        self.backward.of(vertex.0).iter().map(|&(from, kind)| (EventId(from), kind))
    }

    /// Vertices in an order that extends the causal one.
    pub fn linear_extension(&self) -> Vec<EventId> {
        let mut order = vec![EventId(0); self.vertices];
        for (vertex, &rank) in self.rank.iter().enumerate() {
            order[rank as usize] = EventId(vertex as u32);
        }
        order
    }
}
