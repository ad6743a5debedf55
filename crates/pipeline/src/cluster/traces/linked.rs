//! The groups of traces that links connect. Each is a request with its jobs, or several that share a batch.

use causet_traces::store::{SpanStore, trace_key};
use foldhash::HashMap;

/// A union-find structure over [`trace_key`]s. It has an entry for each linked trace but the leader of each group.
#[derive(Default)]
pub(in crate::cluster) struct LinkedGroups {
    towards_leader: HashMap<u64, u64>,
}

impl LinkedGroups {
    pub(in crate::cluster) fn add(&mut self, store: &SpanStore) {
        if !store.has_links() {
            return;
        }
        for span in store.iter() {
            for link in span.links_with_context() {
                let [own, other] = [span.trace_id(), link.trace_id].map(|id| self.shortened(trace_key(id)));
                if own != other {
                    self.towards_leader.insert(own.max(other), own.min(other));
                }
            }
        }
    }

    /// Ends the additions, so that each leader is one step away.
    pub(in crate::cluster) fn finish(&mut self) {
        for trace in Vec::from_iter(self.towards_leader.keys().copied()) {
            self.shortened(trace);
        }
    }

    /// The trace that stands for the group of a trace.
    pub(super) fn leader(&self, mut trace: u64) -> u64 {
        while let Some(next) = self.towards_leader.get(&trace) {
            trace = *next;
        }
        trace
    }

    /// Finds the leader, and lets the traces on the way point to it.
    fn shortened(&mut self, mut trace: u64) -> u64 {
        let leader = self.leader(trace);
        while let Some(next) = self.towards_leader.get_mut(&trace) {
            trace = std::mem::replace(next, leader);
        }
        leader
    }
}
