//! Whether transactions have an order, decided without a graph of all dependencies.
//!
//! Each transaction lists what it read, and so those that precede it. A depth-first search over these lists touches
//! each of them once, which is faster than building a graph for the other direction.

use super::clients::Clients;
use super::transactions::{NONE, Read, Transactions};
use crate::order::{Digraph, PackedLists};

/// What precedes each transaction, beyond what it read: backwards, the orders of list versions and of sessions.
pub(super) struct Past {
    known: Digraph,
    pub(super) clients: Clients,
}

impl Past {
    pub(super) fn new(made: &Transactions<'_>) -> Self {
        let clients = Clients::new(made);
        let known = made.overwrites_and_sessions(&clients, 1);
        Self { known: Digraph::new(known.nodes as usize, &known.edges.reversed()), clients }
    }

    /// The number of nodes: transactions and auxiliary ones.
    pub(super) fn len(&self) -> usize {
        self.known.len()
    }

    /// What directly precedes a node by reads and by orders of some kinds.
    pub(super) fn before<'a>(
        &'a self,
        made: &'a Transactions<'_>,
        node: u32,
        kinds: u8,
    ) -> impl Iterator<Item = u32> + 'a {
        let writers = reads(made, node).iter().map(|read| read.writer).filter(|&writer| writer != NONE);
        writers.chain(self.known.next(node, kinds).map(|(before, _)| before))
    }

    /// All nodes, each after what precedes it by reads, by orders of some kinds, and by `more`, which has a list for each
    /// transaction. `None` if there is a cycle.
    pub(super) fn in_order(
        &self,
        made: &Transactions<'_>,
        kinds: u8,
        more: Option<&PackedLists<u32>>,
    ) -> Option<Vec<u32>> {
        #[derive(Clone, Copy, PartialEq, Eq)]
        enum Mark {
            New,
            /// It waits for what precedes it.
            Open,
            Done,
        }
        let mut marks = vec![Mark::New; self.len()];
        let (mut order, mut todo) = (Vec::with_capacity(self.len()), Vec::new());
        for start in 0..self.len() as u32 {
            todo.push(start);
            while let Some(&node) = todo.last() {
                let mark = &mut marks[node as usize];
                if *mark != Mark::New {
                    if *mark == Mark::Open {
                        *mark = Mark::Done;
                        order.push(node);
                    }
                    todo.pop();
                    continue;
                }
                *mark = Mark::Open;
                let more = more.filter(|more| (node as usize) < more.len()).map_or(&[][..], |more| more.get(node));
                let mut visit = |before: u32| {
                    if marks[before as usize] == Mark::New {
                        todo.push(before);
                    }
                    marks[before as usize] != Mark::Open
                };
                // One loop for each list is faster than one for all.
                let is_free = reads(made, node).iter().all(|read| read.writer == NONE || visit(read.writer))
                    && self.known.next(node, kinds).all(|(before, _)| visit(before))
                    && more.iter().all(|&before| visit(before));
                if !is_free {
                    return None;
                }
            }
        }
        Some(order)
    }
}

/// What a node read; auxiliary ones read nothing.
pub(super) fn reads<'a>(made: &'a Transactions<'_>, node: u32) -> &'a [Read] {
    if (node as usize) < made.len() { made.reads.get(node) } else { &[] }
}
