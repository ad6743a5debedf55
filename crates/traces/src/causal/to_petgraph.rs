//! The causal order as a graph of [petgraph], for its algorithms.

use super::{CausalGraph, EdgeKind, EventId, ExactEdge, ExactEvent, ExactOrder};
use petgraph::graph::DiGraph;

impl CausalGraph {
    /// A copy of the graph. The node of an event has the index of the event. A node without an event is a point in time,
    /// which separates events of one process with equal timestamps. O(edges).
    pub fn to_petgraph(&self) -> DiGraph<Option<EventId>, EdgeKind> {
        let mut graph = DiGraph::new();
        let vertices = || (0..self.vertices as u32).map(EventId);
        vertices().for_each(|vertex| _ = graph.add_node((vertex.index() < self.len()).then_some(vertex)));
        let edges = |from: EventId| self.successors(from).map(move |(to, kind)| (from.0, to.0, kind));
        for (from, to, kind) in vertices().flat_map(edges) {
            graph.add_edge(from.into(), to.into(), kind);
        }
        graph
    }
}

impl ExactOrder {
    /// A copy of the order as a graph. The node of an event has the index of the event. O(edges).
    pub fn to_petgraph(&self) -> DiGraph<ExactEvent, ExactEdge> {
        let mut graph = DiGraph::new();
        let nodes: Vec<_> = self.events().map(|event| graph.add_node(event)).collect();
        for to in self.events() {
            self.into(to).for_each(|(from, kind)| _ = graph.add_edge(nodes[from.index()], nodes[to.index()], kind));
        }
        graph
    }
}
