//! The causal order in outline: parents, problems, and how large the order is, without its edges.
//!
//! An overview and most detectors need no more, and it takes a fraction of the time and memory of a [`CausalGraph`].

use super::CausalGraph;
use super::lamport::{self, OrderSize};
use super::stated::Stated;
use crate::calls::Family;
use crate::causal::diagnose::Diagnosis;
use crate::causal::exact::ExactOrder;
use crate::store::SpanStore;
use std::sync::OnceLock;

/// What an overview needs of the causal order. A [`CausalGraph`] can be used as one.
#[derive(Clone, Debug, Default)]
pub struct CausalOutline {
    family: Family,
    exact: Option<ExactOrder>,
    pub(crate) order: OnceLock<(OrderSize, Vec<Diagnosis>)>,
    /// Filled by `latency`.
    pub(crate) self_times: OnceLock<Vec<u64>>,
}

impl CausalOutline {
    /// O(n log n) in the spans of a trace. The rest is found when it is needed.
    pub fn new(store: &SpanStore) -> Self {
        Self::of(store, Family::new(store))
    }

    pub(crate) fn of(store: &SpanStore, family: Family) -> Self {
        Self { family, exact: ExactOrder::new(store), order: OnceLock::new(), self_times: OnceLock::new() }
    }

    /// The size of the order of the store that this is about, and the problems in the data; computed once. O(n log n) in
    /// spans, events and links.
    fn order(&self, store: &SpanStore) -> &(OrderSize, Vec<Diagnosis>) {
        self.order.get_or_init(|| {
            let stated = Stated::new(store, &self.family);
            if let Some(size) = lamport::size(store, &stated) {
                return (size, stated.problems.finish());
            }
            // Only the edges show which timestamps contradict each other.
            drop(stated);
            CausalGraph::new(store).outline.order.into_inner().expect("a graph knows its order")
        })
    }

    /// The parent and the children of each span.
    pub fn family(&self) -> &Family {
        &self.family
    }

    /// The order recorded by exact events, if the traces have any.
    pub fn exact(&self) -> Option<&ExactOrder> {
        self.exact.as_ref()
    }

    /// Numbers of events and edges; computed once.
    pub fn size(&self, store: &SpanStore) -> OrderSize {
        self.order(store).0
    }

    /// Problems in the data of the store that this is about; computed once.
    pub fn problems(&self, store: &SpanStore) -> &[Diagnosis] {
        &self.order(store).1
    }
}

impl std::ops::Deref for CausalGraph {
    type Target = CausalOutline;

    fn deref(&self) -> &CausalOutline {
        &self.outline
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::causal::TraceProblem;
    use crate::causal::tests::random_store;

    #[test]
    fn the_outline_of_a_graph_needs_no_edges() {
        let mut contradictions = 0;
        for seed in 0..2000 {
            let store = random_store(seed);
            let (outline, graph) = (CausalOutline::new(&store), CausalGraph::new(&store));
            assert_eq!(outline.order(&store), graph.order(&store), "seed {seed}");
            let is_contradiction = |found: &Diagnosis| found.problem == TraceProblem::ContradictoryClock;
            let contradicts = graph.problems(&store).iter().any(is_contradiction);
            let has_size = lamport::size(&store, &Stated::new(&store, &outline.family)).is_some();
            assert_eq!(has_size, !contradicts, "seed {seed}");
            contradictions += usize::from(contradicts);
        }
        assert!((100..1990).contains(&contradictions), "{contradictions}");
    }
}
