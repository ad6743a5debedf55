//! The causal order (happens-before) of the events of traces.
//!
//! Events are span starts, span ends and span events. Edges are `certain` (program order within a span, parent start →
//! child start, linked span's start → this span's end) or `assumed` (linked span's start → this span's start; and from
//! timestamps: a child that lies inside its parent ends before it, across processes only if its reply arrived, and events of one
//! process are ordered by its clock). Every relation states which of the two it is based on.
//! After Lamport, "Time, Clocks, and the Ordering of Events in a Distributed System" (1978);
//! vector clocks after Fidge and Mattern.
//!
//! Spans are compared by their events: one is before another if its last event is before the other's first, and they
//! are concurrent if no event of one is before any event of the other ([`Comparer`]).
//!
//! Traces that state their order exactly (`causet.event.id`) are read by [`ExactOrder`].
//!
//! Broken traces are not rejected: `diagnose.rs` lists their problems, and the order is built from the valid parts.
//! Nothing here recurses, so that deep traces can't overflow the stack.

pub mod before;
mod chains;
mod clocks;
mod compare;
pub(super) mod diagnose;
mod drawing;
mod exact;
mod extent;
mod graph;
pub mod lags;
mod names;
mod pair_clocks;
pub(super) mod recorded_clocks;
mod recorded_order;
mod relation;
pub mod resolution;
mod space_time;
mod span_ref;
mod to_petgraph;
mod vector_clock;

pub use clocks::offsets::ClockOffsets;
pub use clocks::span_clocks::{ServiceClocks, SpanDisagreement, SpanDisagreements, are_of_starts, span_disagreements};
pub use clocks::span_order::SpanOrder;
pub use compare::{At, Comparer};
pub use diagnose::{Diagnosis, TraceProblem};
pub(crate) use exact::{Dangling, DanglingReferences};
pub use exact::{
    Disagreement, ExactEdge, ExactEdges, ExactEvent, ExactKind, ExactOrder, Id, Lane, UnknownPairs, disagreements,
};
pub use graph::outline::CausalOutline;
pub use graph::relation::{RelationAnswer, RestsOn};
pub use graph::{CausalGraph, EdgeKind, EventId, EventKind};
pub use recorded_clocks::{ClockKind, has_recorded_clocks};
pub use relation::Relation;
pub use space_time::TraceDiagrams;
pub use span_ref::{place, span_ref};
pub use vector_clock::VectorClock;

/// The order of some traces.
enum Order {
    /// Recorded by exact events.
    Exact(Box<ExactOrder>),
    /// Reconstructed from spans.
    Rebuilt(Box<CausalGraph>),
}

#[cfg(test)]
pub(crate) mod tests;
