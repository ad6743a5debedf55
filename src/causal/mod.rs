//! The causal order (happens-before) of the events of traces.
//!
//! Events are span starts, span ends and span events. Edges are `certain` (program order within a span, parent start →
//! child start, linked span's start → this span's end) or `assumed` (linked span's start → this span's start; and from
//! timestamps: a child that lies inside its parent ends before it, and events of one process are ordered by its clock). Every relation states which
//! of the two it is based on. After Lamport, "Time, Clocks, and the Ordering of Events in a Distributed System" (1978);
//! vector clocks after Fidge and Mattern.
//!
//! Spans are compared by their events: one is before another if its last event is before the other's first, and they
//! are concurrent if no event of one is before any event of the other ([`Comparer`]).
//!
//! Traces that state their order exactly (`causet.event.id`) are read by [`ExactOrder`].
//!
//! Broken traces are not rejected: `diagnose.rs` lists their problems, and the order is built from the valid parts.
//! Nothing here recurses, so that deep traces can't overflow the stack.

mod bottlenecks;
mod build;
mod compare;
mod critical_path;
mod critical_paths;
mod diagnose;
mod drawing;
mod exact;
mod extent;
mod failures;
mod family;
mod gaps;
mod graph;
mod lamport;
mod names;
mod offsets;
mod outline;
mod overview;
mod path;
mod peers;
mod problems;
mod recorded;
mod relation;
mod schedule;
mod span_clocks;
mod span_order;
mod stated;
mod timeline;
mod timing;
mod waiting;
mod waterfall;

pub use crate::deprecated::causal::*;
pub use compare::{At, Comparer};
pub use critical_path::{PathSegment, critical_path};
pub use critical_paths::CriticalPaths;
pub use diagnose::{Diagnosis, TraceProblem};
pub use exact::{
    Disagreement, ExactEdge, ExactEdges, ExactEvent, ExactKind, ExactOrder, Id, Lane, UnknownPairs, disagreements,
};
pub use failures::Failures;
pub use family::{Family, linked_spans};
pub use graph::{CausalGraph, EdgeKind, EventId, EventKind};
pub use offsets::ClockOffsets;
pub use outline::CausalOutline;
pub use overview::{overview, overview_of, place, span_ref};
pub use peers::Peers;
pub use recorded::{ClockKind, has_recorded_clocks};
pub use relation::{Relation, RelationAnswer, RestsOn};
pub use span_clocks::{ServiceClocks, SpanDisagreement, SpanDisagreements, are_of_starts, span_disagreements};
pub use span_order::SpanOrder;
pub use timeline::timeline;
pub use timing::self_times;
pub use waterfall::{LinksOfTrace, links_of_trace, missing_links, waterfall};

#[cfg(test)]
mod published_tests;
#[cfg(test)]
mod span_clocks_tests;
#[cfg(test)]
mod tests;
