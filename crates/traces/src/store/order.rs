//! The causal order as plain rows and as a drawable graph, and critical paths as stacks: the types that output formats
//! write.

use super::StoredSpan;

/// Identifies an event.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum EventName<'a> {
    /// A number.
    Number(i64),
    /// A string.
    Text(&'a str),
}

/// An event with its vector and Lamport clocks.
#[derive(Clone, Debug)]
pub struct OrderedEvent<'a> {
    /// Identifies the event.
    pub name: EventName<'a>,
    /// Label for people: the event's recorded name, or the name of its span and the event's role in that span.
    pub text: String,
    /// The process.
    pub node: &'a str,
    /// The incarnation of the process, from 0.
    pub incarnation: u64,
    /// The event's position in its incarnation, from 1.
    pub seq: u64,
    /// The vector clock: for each incarnation (`node.incarnation`), the position of its last event that happens before
    /// this event or is this event.
    pub vector: Vec<(&'a str, u64)>,
    /// The Lamport clock.
    pub lamport: u64,
    /// Whether all events that happen before this one were recorded. If not, the clocks are lower bounds.
    pub complete: bool,
    /// The span that has the event.
    pub span: StoredSpan<'a>,
}

/// A causal order as a drawable graph.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Drawing {
    /// The names of processes or incarnations.
    pub lanes: Vec<String>,
    /// Lane and label of each event; `None` for a vertex that is not an event.
    pub vertices: Vec<Option<(u32, String)>>,
    /// The edges.
    pub edges: Vec<DrawnEdge>,
}

/// An edge between two vertices, by position.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct DrawnEdge {
    /// The earlier vertex.
    pub from: u32,
    /// The later vertex.
    pub to: u32,
    /// Why one is before the other, such as `parent`.
    pub kind: &'static str,
    /// Whether the edge does not depend on timestamps.
    pub certain: bool,
}

/// Time by call path, for flame graphs.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Flames {
    /// The names of operations.
    pub frames: Vec<String>,
    /// One profile for each operation with which traces begin.
    pub profiles: Vec<FlameStacks>,
}

/// The call paths that begin with one operation.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct FlameStacks {
    /// That operation.
    pub name: String,
    /// Frames by position, callers first, and the nanoseconds spent in the last one itself.
    pub stacks: Vec<(Vec<u32>, u64)>,
}
