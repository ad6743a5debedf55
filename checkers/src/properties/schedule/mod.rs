//! One order of all operations in which all reads but a few return the latest write: a cheap witness for the levels that do
//! not respect real time.
//!
//! The order follows happens-before. If it has no stale read, it shows that all these levels hold. Otherwise every
//! contradiction involves a stale read, so only their surroundings need the vector clocks of [`super::precedence`], whose cost
//! grows with the number of sessions. The order is found in linear time, or not at all.

mod moments;
mod repair;

use super::precedence::Demand;
use super::sessions::{Sessions, Touch};
use crate::budget::Budget;
use crate::history::History;
use crate::order::Sort;
use moments::Moments;
use repair::Repair;

/// Marks the absence of a node.
const NONE: u32 = u32::MAX;

/// The steps of the repair, for each operation and in any case.
const STEPS: u64 = 64;
const STEPS_AT_LEAST: u64 = 1 << 14;

/// An operation that reads or writes.
#[derive(Clone, Copy)]
struct Node {
    /// Its range in [`Sessions::touches`].
    start: u32,
    end: u32,
    /// The last node of its session that returned before it.
    before: u32,
}

impl Node {
    fn touches<'s>(&self, sessions: &'s Sessions) -> &'s [Touch] {
        &sessions.touches[self.start as usize..self.end as usize]
    }
}

pub(super) struct Schedule<'s> {
    sessions: &'s Sessions,
    nodes: Vec<Node>,
    /// By version: the node that wrote it.
    writers: Vec<u32>,
    /// Sets of nodes that could not be ordered.
    conflicts: Vec<Vec<u32>>,
    pub(super) order: Option<Order>,
}

/// An order that follows happens-before.
pub(super) struct Order {
    nodes: Vec<u32>,
    /// By version: how many writes came up to it; 0 for the initial ones.
    pub(super) ages: Vec<u32>,
    /// The reads that do not return the latest write: their node, and their place in [`Sessions::touches`].
    stale: Vec<(u32, u32)>,
}

impl Order {
    /// `None` if an operation reads what it writes later.
    fn new(sessions: &Sessions, all: &[Node], nodes: Vec<u32>) -> Option<Self> {
        let mut current: Vec<u32> = (0..sessions.objects.len() as u32).collect();
        let (mut ages, mut writes, mut stale) = (vec![0; sessions.writes.len()], 0, Vec::new());
        for &node in &nodes {
            for (at, touch) in (all[node as usize].start..).zip(all[node as usize].touches(sessions)) {
                if touch.is_write {
                    writes += 1;
                    ages[touch.version as usize] = writes;
                    current[touch.place as usize] = touch.version;
                } else if touch.version != touch.place && ages[touch.version as usize] == 0 {
                    return None;
                } else if current[touch.place as usize] != touch.version {
                    stale.push((node, at));
                }
            }
        }
        Some(Self { nodes, ages, stale })
    }

    /// The sessions with a stale read, in ascending order.
    pub(super) fn stale_sessions(&self, sessions: &Sessions) -> Vec<u32> {
        distinct(self.stale.iter().map(|&(_, touch)| sessions.touches[touch as usize].session).collect())
    }
}

fn distinct(mut numbers: Vec<u32>) -> Vec<u32> {
    numbers.sort_unstable();
    numbers.dedup();
    numbers
}

/// The operations as nodes, in the order of their moments.
fn nodes(history: &History, sessions: &Sessions) -> Vec<Node> {
    let moments = Moments::new(history, sessions);
    let (mut by_session, mut times) = (Vec::<Node>::new(), Vec::new());
    for session in sessions.touches.chunk_by(|a, b| a.session == b.session) {
        let mut before = NONE;
        for touches in session.chunk_by(|a, b| a.op == b.op) {
            let start = by_session.last().map_or(0, |last| last.end);
            by_session.push(Node { start, end: start + touches.len() as u32, before });
            times.push(moments.of(history, touches));
            before = if touches[0].returned { by_session.len() as u32 - 1 } else { before };
        }
    }
    let mut order: Vec<u32> = (0..by_session.len() as u32).collect();
    order.order_by_number(|&node| times[node as usize]);
    let mut numbers = vec![0; order.len()];
    (0..).zip(&order).for_each(|(number, &node)| numbers[node as usize] = number);
    let renumber = |node: Node| Node { before: numbers.get(node.before as usize).copied().unwrap_or(NONE), ..node };
    order.iter().map(|&node| renumber(by_session[node as usize])).collect()
}

impl<'s> Schedule<'s> {
    /// Orders the writes, and the reads whose write is known.
    pub(super) fn new(history: &History, sessions: &'s Sessions, budget: &Budget) -> Self {
        let nodes = nodes(history, sessions);
        let mut writers = vec![NONE; sessions.writes.len()];
        for (at, node) in (0..).zip(&nodes) {
            let writes = node.touches(sessions).iter().filter(|touch| touch.is_write);
            writes.for_each(|touch| writers[touch.version as usize] = at);
        }
        let mut repair = Repair::new(sessions, &nodes, &writers);
        let order = budget.meter().part(STEPS_AT_LEAST + STEPS * nodes.len() as u64, |meter| repair.run(meter));
        let (conflicts, order) = (repair.conflicts, order.and_then(|order| Order::new(sessions, &nodes, order)));
        Self { sessions, nodes, writers, conflicts, order }
    }

    fn touches(&self, node: u32) -> &'s [Touch] {
        self.nodes[node as usize].touches(self.sessions)
    }

    /// The nodes that wrote what a node read, and itself if it writes.
    fn sources(&self, node: u32) -> impl Iterator<Item = u32> {
        self.touches(node).iter().map(|touch| self.writers[touch.version as usize]).filter(|&writer| writer != NONE)
    }

    fn operations(&self, nodes: impl Iterator<Item = u32>) -> Vec<u32> {
        nodes.map(|node| self.touches(node)[0].op).collect()
    }

    /// The operations in an order without stale reads, if one was found.
    pub(super) fn witness(&self) -> Option<Vec<u32>> {
        let order = self.order.as_ref().filter(|order| order.stale.is_empty())?;
        Some(self.operations(order.nodes.iter().copied()))
    }

    /// Small parts of the history that are likely to contradict themselves.
    pub(super) fn conflicts(&self) -> impl Iterator<Item = Sessions> {
        self.conflicts.iter().map(|nodes| {
            let nodes = nodes.iter().flat_map(|&node| self.sources(node).chain([node]));
            self.sessions.only(&distinct(self.operations(nodes)))
        })
    }

    /// A part of the history that has a contradiction if the whole has one.
    pub(super) fn decisive_part(&self, demand: Demand) -> Option<Sessions> {
        let order = self.order.as_ref()?;
        let nodes = match demand {
            _ if order.stale.is_empty() => Vec::new(),
            Demand::Each => self.pasts(order),
            Demand::Session => self.views(order),
            Demand::Converge | Demand::SessionCausal | Demand::All => return None,
        };
        Some(self.sessions.only(&distinct(self.operations(nodes.into_iter()))))
    }

    /// The stale reads, and what happens before each of them but does not come before its write.
    fn pasts(&self, order: &Order) -> Vec<u32> {
        let mut places = vec![0; self.nodes.len()];
        (0..).zip(&order.nodes).for_each(|(place, &node)| places[node as usize] = place);
        let begin = |touch: u32| {
            let writer = self.writers[self.sessions.touches[touch as usize].version as usize];
            places.get(writer as usize).copied().unwrap_or(0)
        };
        let mut reads: Vec<(u32, u32)> = order.stale.iter().map(|&(node, touch)| (begin(touch), node)).collect();
        // The longest pasts come first, so that no node has to be visited again.
        reads.sort_unstable();
        let (mut found, mut is_found) = (Vec::new(), vec![false; self.nodes.len()]);
        for (begin, read) in reads {
            let mut next = vec![read];
            while let Some(node) = next.pop() {
                if node != NONE && places[node as usize] >= begin && !is_found[node as usize] {
                    is_found[node as usize] = true;
                    found.push(node);
                    next.extend(self.sources(node).chain([self.nodes[node as usize].before]));
                }
            }
        }
        found
    }

    /// The sessions with a stale read, and the writes of the sessions that they read from.
    fn views(&self, order: &Order) -> Vec<u32> {
        let (all, session) = (0..self.nodes.len() as u32, |node: u32| self.touches(node)[0].session);
        let readers = order.stale_sessions(self.sessions);
        let is_reader = |&node: &u32| readers.binary_search(&session(node)).is_ok();
        let writers =
            distinct(all.clone().filter(is_reader).flat_map(|node| self.sources(node)).map(session).collect());
        let is_writer = |node: u32| {
            self.touches(node).iter().any(|touch| touch.is_write) && writers.binary_search(&session(node)).is_ok()
        };
        all.filter(|node| is_reader(node) || is_writer(*node)).collect()
    }
}
