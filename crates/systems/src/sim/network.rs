//! The simulated network: decides whether, when and how often a message arrives.

use super::conditions::{Conditions, LinkState};
use super::schedule::WindowId;
use super::{MILLISECOND, SECOND};
use crate::node::{NodeId, Random};

/// The range of the one-way latency without faults.
const FASTEST: u64 = 3 * MILLISECOND / 10;
const SLOWEST: u64 = MILLISECOND;
/// The maximum extra delay of most reordered messages.
const OVERTAKEN: u64 = 20 * MILLISECOND;
/// A few reordered messages are delayed much longer, so that they arrive in a later phase (a later term, say).
const STRAGGLERS: u64 = 10;
const STRAGGLES: u64 = SECOND / 2;

/// What happens to a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fate {
    Arrives(u64),
    /// It waits until the clogged link delivers again.
    Waits,
    Lost,
}

/// The paths between nodes. Each path delivers messages in order unless a fault reorders them.
#[derive(Debug)]
pub struct Network {
    pub(super) random: Random,
    nodes: usize,
    /// When the last message arrives, by path.
    last: Vec<u64>,
}

impl Network {
    /// Creates the paths between this number of nodes.
    pub fn new(nodes: usize, random: Random) -> Self {
        Self { random, nodes, last: vec![0; nodes * nodes] }
    }

    /// Decides what happens to a message that is sent now, and to its duplicate, if any. Calls `acted` for each fault
    /// that affected the message.
    pub fn send(
        &mut self,
        now: u64,
        (from, to, size): (NodeId, NodeId, usize),
        conditions: &Conditions,
        mut acted: impl FnMut(WindowId),
    ) -> (Fate, Option<u64>) {
        // Always draw the same number of random values, so that removing a fault does not change later decisions.
        let (delay, lost, doubled, late) =
            (self.random.between(FASTEST, SLOWEST), self.random.unit(), self.random.unit(), self.random.next());
        let link = *conditions.link(from, to);
        if link == LinkState::default() {
            return (Fate::Arrives(self.in_order(now + delay, from, to)), None);
        }
        if let Some(window) = link.cut {
            acted(window);
            return (Fate::Lost, None);
        }
        if let Some((window, probability)) = link.drop
            && lost < probability
        {
            acted(window);
            return (Fate::Lost, None);
        }
        if let Some((window, largest)) = link.largest
            && size > largest
        {
            acted(window);
            return (Fate::Lost, None);
        }
        if let Some(window) = link.clogged {
            acted(window);
            return (Fate::Waits, None);
        }
        let mut time = now + delay;
        if let Some((window, more)) = link.delay {
            acted(window);
            time += more + late % (more / 4 + 1);
        }
        let mut draws = Random::new(late);
        let arrives = match link.reorder {
            Some((window, probability)) if draws.chance(probability) => {
                acted(window);
                let late = if draws.below(STRAGGLERS) == 0 { STRAGGLES } else { OVERTAKEN };
                time + draws.below(late)
            }
            _ => self.in_order(time, from, to),
        };
        let double = link.duplicate.filter(|(_, probability)| doubled < *probability).map(|(window, _)| {
            acted(window);
            arrives + draws.below(SECOND / 20)
        });
        (Fate::Arrives(arrives), double)
    }

    /// Sends a message that waited on a clogged link.
    pub fn release(&mut self, now: u64, from: NodeId, to: NodeId) -> u64 {
        let delay = self.random.between(FASTEST, SLOWEST);
        self.in_order(now + delay, from, to)
    }

    fn in_order(&mut self, time: u64, from: NodeId, to: NodeId) -> u64 {
        let last = &mut self.last[from.index() * self.nodes + to.index()];
        *last = time.max(*last + 1);
        *last
    }
}
