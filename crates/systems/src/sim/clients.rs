//! The workload of a run: which operation a client calls next, and when.

use super::MILLISECOND;
use crate::node::{ClientOperation, Cluster, Draw, NodeId, Random, Workload};
use std::collections::VecDeque;

/// The maximum pause; no run lasts this long.
const LONGEST_PAUSE: u64 = 1 << 61;

/// An operation at a fixed time.
#[derive(Clone, Debug, PartialEq)]
pub struct PlannedOperation {
    /// The client.
    pub client: NodeId,
    /// When the client calls the operation; later if its previous operation is still pending.
    pub at_ns: u64,
    /// The operation.
    pub operation: ClientOperation,
}

/// What the clients of a run do.
#[derive(Clone, Debug)]
pub enum Load {
    /// Operations are drawn from a workload.
    Drawn {
        /// The workload.
        workload: Workload,
        /// The number of keys.
        keys: u64,
        /// The total number of operations.
        operations: u64,
        /// The average number of operations that a client calls in a row, before a pause that is longer by the same
        /// factor; 1 for even pauses.
        burst: u64,
    },
    /// Only these operations, ordered by time.
    Planned(Vec<PlannedOperation>),
}

/// Chooses the operations of all clients.
#[derive(Debug)]
pub(super) struct Clients {
    servers: u16,
    random: Random,
    drawn: Option<Drawn>,
    /// The remaining planned operations of each client.
    planned: Vec<VecDeque<PlannedOperation>>,
    healed: bool,
    /// Whether the last reads have been planned.
    ends: bool,
}

#[derive(Debug)]
struct Drawn {
    workload: Workload,
    keys: u64,
    /// The number of operations that may still be called before all faults heal, and in total.
    before: u64,
    left: u64,
    /// The number of operations that the pauses spread over the time of the faults.
    spread: u64,
    called: u64,
    mean_pause: u64,
    burst: u64,
}

impl Clients {
    pub(super) fn new(cluster: Cluster, load: &Load, active_ns: u64, random: Random) -> Self {
        let (mut drawn, mut planned) = (None, vec![VecDeque::new(); cluster.clients.into()]);
        match load {
            Load::Drawn { workload, keys, operations, burst } => {
                let clients = u64::from(cluster.clients).max(1);
                let after = (operations / 10).max(clients).min(*operations);
                let before = operations - after;
                let mean_pause = mean_pause(active_ns, clients, before);
                let (keys, left, burst) = (*keys, *operations, (*burst).max(1));
                let workload = *workload;
                drawn = Some(Drawn { workload, keys, before, left, spread: before, called: 0, mean_pause, burst });
            }
            Load::Planned(operations) => {
                for of in operations {
                    planned[of.client.index() - usize::from(cluster.servers)].push_back(of.clone());
                }
            }
        }
        Self { servers: cluster.servers, random, drawn, planned, healed: false, ends: false }
    }

    fn number(&self, client: NodeId) -> usize {
        client.index() - usize::from(self.servers)
    }

    /// When a client that is idle from this time on calls its next operation; `None` if it has none at the moment.
    pub(super) fn next_call(&mut self, client: NodeId, free: u64) -> Option<u64> {
        let number = self.number(client);
        let Some(drawn) = &self.drawn else { return self.planned[number].front().map(|of| of.at_ns.max(free)) };
        let pause = match drawn.burst {
            1 => self.random.below(drawn.mean_pause * 2),
            burst if self.random.below(burst) == 0 => {
                self.random.below(drawn.mean_pause.saturating_mul(burst).min(LONGEST_PAUSE) * 2)
            }
            _ => self.random.below(MILLISECOND),
        };
        (drawn.left > 0 && (drawn.before > 0 || self.healed)).then_some(free + pause)
    }

    /// Call this when all faults have healed: the remaining operations follow with short pauses. Returns whether the
    /// clients have to be scheduled again.
    pub(super) fn heal(&mut self, mean_pause: u64) -> bool {
        self.healed = true;
        if let Some(drawn) = &mut self.drawn {
            (drawn.mean_pause, drawn.burst) = (mean_pause, 1);
        }
        self.drawn.is_some()
    }

    /// The next operation of a client, if there is one.
    pub(super) fn next(&mut self, client: NodeId) -> Option<ClientOperation> {
        let number = self.number(client);
        let Some(drawn) = &mut self.drawn else { return self.planned[number].pop_front().map(|of| of.operation) };
        if drawn.left == 0 || (drawn.before == 0 && !self.healed) {
            return None;
        }
        drawn.left -= 1;
        drawn.before = drawn.before.saturating_sub(1);
        drawn.called += 1;
        let unique = drawn.called;
        let (random, keys) = (&mut self.random, drawn.keys);
        Some((drawn.workload.next)(&mut Draw { random, client: number as u16, unique, keys }))
    }

    /// Allows one more operation before the faults heal.
    pub(super) fn add_operation(&mut self) {
        if let Some(drawn) = &mut self.drawn {
            drawn.before += 1;
            drawn.left += 1;
        }
    }

    /// Spreads the operations over a time that is longer by this factor.
    pub(super) fn slow_down(&mut self, factor: u64) {
        if let Some(drawn) = &mut self.drawn {
            drawn.mean_pause = drawn.mean_pause.saturating_mul(factor).min(LONGEST_PAUSE);
        }
    }

    /// Whether the clients have called fewer operations than even pauses would have allowed.
    pub(super) fn is_behind(&self, now: u64, active_ns: u64) -> bool {
        self.drawn.as_ref().is_some_and(|drawn| {
            u128::from(drawn.called) * u128::from(active_ns) < u128::from(drawn.spread) * u128::from(now)
        })
    }

    /// Drops the operations that should have been called before the faults heal.
    pub(super) fn drop_overdue(&mut self) {
        if let Some(drawn) = &mut self.drawn {
            drawn.left -= std::mem::take(&mut drawn.before);
        }
    }

    /// Plans the last operations of all clients, once everything else is done. Returns whether there are any.
    pub(super) fn end_with(&mut self, last: &[ClientOperation], now: u64) -> bool {
        if std::mem::replace(&mut self.ends, true) {
            return false;
        }
        self.drawn = None;
        for (number, planned) in self.planned.iter_mut().enumerate() {
            let client = NodeId(self.servers + number as u16);
            let plan =
                |operation: &ClientOperation| PlannedOperation { client, at_ns: now, operation: operation.clone() };
            planned.extend(last.iter().map(plan));
        }
        !last.is_empty() && !self.planned.is_empty()
    }

    /// Plans one more operation, once everything else is done.
    pub(super) fn plan(&mut self, client: NodeId, operation: ClientOperation, at_ns: u64) {
        self.drawn = None;
        let number = self.number(client);
        self.planned[number].push_back(PlannedOperation { client, at_ns, operation });
    }

    /// Draws no further operation. Returns whether any was left.
    pub(super) fn stop(&mut self) -> bool {
        self.drawn.as_mut().is_some_and(|drawn| std::mem::take(&mut drawn.left) > 0)
    }

    /// Whether every operation has been called.
    pub(super) fn is_done(&self) -> bool {
        self.drawn.as_ref().is_none_or(|drawn| drawn.left == 0) && self.planned.iter().all(VecDeque::is_empty)
    }
}

/// The average pause with which this number of clients spread this number of operations over the time.
fn mean_pause(active_ns: u64, clients: u64, operations: u64) -> u64 {
    let pause = u128::from(active_ns) * u128::from(clients) / u128::from(operations.max(1));
    u64::try_from(pause).map_or(LONGEST_PAUSE, |pause| pause.min(LONGEST_PAUSE))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pauses_fill_the_time_and_never_overflow() {
        assert_eq!(mean_pause(10, 3, 2), 15);
        assert_eq!(mean_pause(10, 3, 0), 30);
        assert_eq!(mean_pause(u64::MAX, 1000, 2000), LONGEST_PAUSE);
        assert_eq!(mean_pause(u64::MAX, u64::MAX, 1), LONGEST_PAUSE);
    }
}
