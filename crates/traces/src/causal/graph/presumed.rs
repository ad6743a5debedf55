//! The edges of replies that are only presumed. They order nothing, but events that they would order are not known to be concurrent.

use super::{CausalGraph, Edges, EventId};
use foldhash::{HashMap, HashSet};

/// Between the ends of server spans and those of their client spans. A call has at most one reply.
#[derive(Clone, Debug, Default)]
pub(super) struct PresumedReplies {
    forward: HashMap<u32, u32>,
    backward: HashMap<u32, u32>,
}

impl PresumedReplies {
    pub(super) fn insert(&mut self, from: u32, to: u32) {
        self.forward.insert(from, to);
        self.backward.insert(to, from);
    }
}

impl CausalGraph {
    /// By event of `to`: whether an event of `from` is before it if all presumed replies arrived.
    pub fn may_follow_any(&self, from: &[EventId], to: &[EventId]) -> Vec<bool> {
        let limit = to.iter().map(|event| self.rank[event.index()]).max().unwrap_or(0);
        let seen = reached(from, &self.forward, &self.presumed.forward, |vertex| self.rank[vertex as usize] <= limit);
        to.iter().map(|event| seen.contains(&event.0)).collect()
    }

    /// Marks the events that would precede or follow `event` if all presumed replies arrived; none if there are no such replies.
    pub(crate) fn mark_presumed(&self, event: EventId, may_precede: &mut [bool], may_follow: &mut [bool]) {
        let PresumedReplies { forward, backward } = &self.presumed;
        if forward.is_empty() {
            return;
        }

        for (marks, edges, replies) in [(may_precede, &self.backward, backward), (may_follow, &self.forward, forward)] {
            let seen = reached(&[event], edges, replies, |_| true);
            for (other, mark) in (0u32..).zip(marks) {
                *mark |= seen.contains(&other);
            }
        }
    }
}

fn reached(
    from: &[EventId],
    edges: &Edges,
    replies: &HashMap<u32, u32>,
    is_near: impl Fn(u32) -> bool,
) -> HashSet<u32> {
    let mut seen = HashSet::default();
    let mut todo: Vec<u32> = from.iter().map(|event| event.0).collect();
    while let Some(vertex) = todo.pop() {
        let next = edges.of(vertex).iter().map(|(next, _)| *next).chain(replies.get(&vertex).copied());
        todo.extend(next.filter(|next| is_near(*next) && seen.insert(*next)));
    }
    seen
}
