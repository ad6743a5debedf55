//! Finds the node that takes the writes, at which faults are aimed.

use super::lock;
use super::stage::Stage;
use std::cmp::Reverse;

/// How many of the latest writes show where writes go now.
const RECENT_WRITES: usize = 20;

impl Stage<'_> {
    /// The leader that the cluster names, or else the only server that has acknowledged the latest writes.
    pub(super) fn writer(&self) -> Option<usize> {
        self.leader().or_else(|| self.only_writer())
    }

    pub(super) fn leader(&self) -> Option<usize> {
        self.busiest(&self.cluster.leaders())
    }

    /// Each shard has a leader, but the workload may use only one shard.
    pub(super) fn busiest(&self, leaders: &[usize]) -> Option<usize> {
        let servers = self.servers_of_recent_writes();
        leaders.iter().copied().min_by_key(|node| Reverse(servers.iter().filter(|of| **of == Some(*node)).count()))
    }

    pub(super) fn only_writer(&self) -> Option<usize> {
        let servers = self.servers_of_recent_writes();
        let first = (*servers.first()?)?;

        // A single client stays with its node, even if that only passes the writes on.
        let had_choice = self.trial.clients > 1 && servers.len() == RECENT_WRITES;
        (had_choice && servers.iter().all(|server| *server == Some(first))).then_some(first)
    }

    fn servers_of_recent_writes(&self) -> Vec<Option<usize>> {
        let operations = lock(&self.operations);
        let writes = operations.iter().rev().filter(|of| of.has_written());
        writes.take(RECENT_WRITES).map(super::recorded::Recorded::server).collect()
    }
}
