//! Shortest causal paths, which prove that one event is before another.

use super::{CausalGraph, EdgeKind, EventId};
use crate::causal::relation::shortest;

impl CausalGraph {
    /// The steps of a shortest path from one event to a later one, of certain edges alone if there is such a path.
    /// O(edges between the two).
    pub fn path(&self, from: EventId, to: EventId) -> Option<Vec<(EventId, EdgeKind)>> {
        let floor = self.rank[from.index()];
        let search = |kinds: fn(EdgeKind) -> bool| {
            let before = |vertex: u32| {
                let edges = self.backward.of(vertex).iter().copied();
                edges.filter(move |&(from, kind)| kinds(kind) && self.rank[from as usize] >= floor)
            };
            shortest(from.0, to.0, before, |kind| matches!(kind, EdgeKind::Program | EdgeKind::Local))
        };
        let path = search(EdgeKind::is_certain).or_else(|| search(|_| true))?;
        Some(path.into_iter().map(|(vertex, kind)| (EventId(vertex), kind)).collect())
    }
}
