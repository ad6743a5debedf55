//! Relates two events (before, after, concurrent) by a search that needs no memory beyond the graph.

use super::{CausalGraph, EdgeKind, EventId};
use crate::causal::relation::Relation;
use foldhash::{HashSet, HashSetExt};
use std::cmp::Reverse;
use std::collections::BinaryHeap;

words!(Relation: Before = "before", After = "after", Concurrent = "concurrent", Equal = "equal", Unknown = "unknown");

/// The kind of edges that a relation is based on.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum RestsOn {
    /// Edges that do not depend on clocks (or no edge at all orders the two).
    Certain,
    /// At least one edge that was derived from timestamps.
    Assumed,
}

/// A relation, and whether it is certain or assumed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct RelationAnswer {
    /// The relation.
    pub relation: Relation,
    /// Whether it depends on timestamps.
    pub rests_on: RestsOn,
}

impl CausalGraph {
    /// How `a` is related to `b`. O(events between the two in the linear extension).
    pub fn relation(&self, a: EventId, b: EventId) -> RelationAnswer {
        if a == b {
            return RelationAnswer { relation: Relation::Equal, rests_on: RestsOn::Certain };
        }
        let forwards = self.rank[a.index()] < self.rank[b.index()];
        let (first, last) = if forwards { (a, b) } else { (b, a) };
        let relation = if forwards { Relation::Before } else { Relation::After };
        if self.reaches(first, last, EdgeKind::is_certain) {
            RelationAnswer { relation, rests_on: RestsOn::Certain }
        } else if self.reaches(first, last, |_| true) {
            RelationAnswer { relation, rests_on: RestsOn::Assumed }
        } else {
            RelationAnswer { relation: Relation::Concurrent, rests_on: RestsOn::Certain }
        }
    }

    /// By event of `to`: whether any event of `from` happens before it. O(edges between them in the linear extension).
    pub fn follow_any(&self, from: &[EventId], to: &[EventId]) -> Vec<bool> {
        let limit = to.iter().map(|event| self.rank[event.index()]).max().unwrap_or(0);
        let mut seen = HashSet::new();
        let mut unreached: HashSet<u32> = to.iter().map(|event| event.0).collect();

        // The receive of a batch leads to all its jobs, so the paths that pass the fewest edges come first.
        let step = |edges: usize, vertex: u32| Reverse((edges + self.forward.of(vertex).len(), vertex));
        let mut todo: BinaryHeap<_> = from.iter().map(|event| step(0, event.0)).collect();
        while let Some(Reverse((edges, vertex))) = todo.pop().filter(|_| !unreached.is_empty()) {
            for &(next, _) in self.forward.of(vertex) {
                if self.rank[next as usize] <= limit && seen.insert(next) {
                    unreached.remove(&next);
                    todo.push(step(edges, next));
                }
            }
        }
        to.iter().map(|event| seen.contains(&event.0)).collect()
    }

    /// By vertex: whether it is before an event. O(edges).
    pub(crate) fn past(&self, event: EventId) -> Vec<bool> {
        self.all(event, |vertex| self.backward.of(vertex))
    }

    /// By vertex: whether it is after an event. O(edges).
    pub(crate) fn future(&self, event: EventId) -> Vec<bool> {
        self.all(event, |vertex| self.forward.of(vertex))
    }

    fn all<'a>(&self, event: EventId, edges: impl Fn(u32) -> &'a [(u32, EdgeKind)]) -> Vec<bool> {
        let mut seen = vec![false; self.vertices];
        let mut todo = vec![event.0];
        while let Some(vertex) = todo.pop() {
            let next = edges(vertex).iter().map(|(next, _)| *next);
            todo.extend(next.filter(|next| !std::mem::replace(&mut seen[*next as usize], true)));
        }
        seen
    }

    /// Whether a path of edges of the given kinds leads from one vertex to another.
    pub(crate) fn reaches(&self, from: EventId, to: EventId, kinds: impl Fn(EdgeKind) -> bool) -> bool {
        let limit = self.rank[to.index()];
        let mut seen = HashSet::new();
        let mut todo = vec![from.0];
        while let Some(vertex) = todo.pop() {
            for &(next, kind) in self.forward.of(vertex) {
                if !kinds(kind) {
                    continue;
                }
                if next == to.0 {
                    return true;
                }
                if self.rank[next as usize] < limit && seen.insert(next) {
                    todo.push(next);
                }
            }
        }
        false
    }
}
