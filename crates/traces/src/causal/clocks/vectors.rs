//! The vector clocks of single events, in exact and in ordinary traces alike.

use super::lanes::ProcessLanes;
use crate::causal::exact::{ExactEvent, ExactOrder};
use crate::causal::graph::EventId;

/// Events are given by their numbers in the order or the graph.
pub(in crate::causal) enum Vectors<'a> {
    Exact(&'a ExactOrder),
    Rebuilt(ProcessLanes<'a>),
}

impl Vectors<'_> {
    pub(in crate::causal) fn lane(&self, event: u32) -> usize {
        match self {
            Self::Exact(order) => order.lane(ExactEvent::numbered(event)),
            Self::Rebuilt(lanes) => lanes.lane(EventId(event)),
        }
    }

    pub(in crate::causal) fn name(&self, lane: usize) -> String {
        match self {
            Self::Exact(order) => order.lanes()[lane].name.clone(),
            Self::Rebuilt(lanes) => lanes.names[lane].clone(),
        }
    }

    /// The entries that are not zero, ascending by lane.
    pub(in crate::causal) fn of(&self, event: u32) -> Vec<(usize, u64)> {
        match self {
            Self::Exact(order) => order.vector(ExactEvent::numbered(event)),
            Self::Rebuilt(lanes) => lanes.vector(EventId(event)),
        }
    }
}
