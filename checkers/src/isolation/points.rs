//! The points in time at which transactions take effect, the orders between them that are known, and a first guess of
//! their total order.

use super::cycles::Map;
use super::dependencies::{RW, SESSION, TIME, UNSURE, WR, WW};
use super::levels::{Anomaly, Level, LevelScope};
use super::transactions::{NONE, Transactions};
use crate::budget::Meter;
use crate::history::OPEN;
use crate::order::{Dag, Digraph, Sort};
use crate::verdict::CauseKind;
use std::ops::Range;

/// What an order of the transactions has to satisfy, the weakest first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Rule {
    /// A transaction that replaces a version it read comes right after that version.
    Cursor,
    /// Also, a write that a transaction missed has no path of dependencies to it.
    Parallel,
    /// A transaction reads the last commits before its start, and nobody commits a key that it writes until it has.
    Snapshot,
    /// A transaction reads the last writes before it.
    Serial,
}

impl Rule {
    /// None for a level that any order of writes satisfies which fits the dependencies.
    pub(super) fn of(level: &Level) -> Option<Self> {
        let rules = [
            (Anomaly::G2Item, Self::Serial),
            (Anomaly::GNonadjacent, Self::Snapshot),
            (Anomaly::GSingle, Self::Parallel),
            (Anomaly::LostUpdate, Self::Cursor),
        ];
        rules.into_iter().find(|(anomaly, _)| level.forbids.has(*anomaly)).map(|(_, rule)| rule)
    }
}

/// Times are ignored if the average known edge goes back by more than this part of the history.
const MISLEADING: usize = 32;

/// The steps that are counted for setting up a point or an edge, and for visiting one in a search.
const SETUP_STEPS: u64 = 16;
pub(super) const VISIT_STEPS: u64 = 3;

/// Each node of the graph of dependencies is a point. With snapshots, that is the start of a transaction, and its commit
/// is another one.
pub(super) struct Points {
    transactions: u32,
    /// What is added to a transaction's start to get its commit.
    offset: u32,
    /// The edges that every order respects.
    pub(super) known: Digraph,
}

impl Points {
    pub(super) fn new(map: Map<'_, '_>, rule: Rule, scope: LevelScope) -> Self {
        let (transactions, nodes) = (map.transactions.len() as u32, map.graph.len() as u32);
        let offset = if rule == Rule::Snapshot { nodes } else { 0 };
        let commit = |node: u32| if node < transactions { node + offset } else { node };
        let anti = if rule >= Rule::Snapshot { RW } else { 0 };
        let orders = match scope {
            LevelScope::Plain => 0,
            LevelScope::Session => SESSION,
            LevelScope::Time => SESSION | TIME,
        };
        let edges = (0..nodes).flat_map(|node| {
            // A transaction that missed a write started before the writer committed.
            let edge = move |(to, kind): (u32, u8)| if kind == RW { (node, commit(to)) } else { (commit(node), to) };
            let own = (commit(node) != node).then(|| (node, commit(node)));
            map.graph.next(node, WW | UNSURE | WR | anti | orders).map(edge).chain(own)
        });
        let count = nodes.max(offset + transactions) as usize;
        Self { transactions, offset, known: Digraph::of_pairs(count, edges) }
    }

    pub(super) fn commit(&self, transaction: u32) -> u32 {
        transaction + self.offset
    }

    /// The transaction that starts or commits at a point; none for an auxiliary node.
    pub(super) fn transaction(&self, point: u32) -> Option<u32> {
        Some(point.checked_sub(self.offset).unwrap_or(point)).filter(|&node| node < self.transactions)
    }

    fn edges(&self) -> impl Iterator<Item = (u32, u32)> {
        (0..self.known.len() as u32).flat_map(|from| self.known.next(from, 1).map(move |(to, _)| (from, to)))
    }

    /// The known edges, with the points in a likely order; none if they have a cycle.
    ///
    /// # Errors
    /// The limit that was reached.
    pub(super) fn likely_order(
        &self,
        transactions: &Transactions<'_>,
        meter: &mut Meter<'_>,
    ) -> Result<Option<Dag>, CauseKind> {
        meter.step(SETUP_STEPS * (self.known.len() + self.known.edges()) as u64)?;
        let topological = self.known.topological(1);
        if topological.len() < self.known.len() {
            return Ok(None);
        }
        let mut dag = self.by_time(transactions, &topological).unwrap_or_else(|| self.by_depth(topological));
        // The edges that fit come first, so that each of the others moves the side that has less attached to it.
        let (fitting, others): (Vec<_>, Vec<_>) = self.edges().partition(|&(from, to)| dag.is_before(from, to));
        for (from, to) in fitting.into_iter().chain(others) {
            let Ok(shift) = dag.probe(from, to) else { return Ok(None) };
            dag.add(shift, NONE);
            dag.keep_order();
            meter.step(VISIT_STEPS * std::mem::take(&mut dag.work))?;
        }
        dag.order.take_relabeled();
        Ok(Some(dag))
    }

    /// By point: when it probably took effect.
    fn times(&self, transactions: &Transactions<'_>, topological: &[u32]) -> Vec<i64> {
        let mut times = vec![i64::MIN; self.known.len()];
        for &point in topological {
            if let Some(transaction) = self.transaction(point) {
                let span = transactions.span(transaction);
                let commit = self.commit(transaction);
                times[point as usize] = match span.ret {
                    // Nothing shows that it happened, and at the end it is in nobody's way.
                    OPEN if self.known.next(commit, 1).next().is_none() => OPEN,
                    OPEN => span.call,
                    ret if point == commit && !transactions.writes(transaction).is_empty() => ret,
                    _ => span.call,
                };
            }
            // Auxiliary nodes come as early as they can.
            for (next, _) in self.known.next(point, 1).filter(|&(next, _)| self.transaction(next).is_none()) {
                times[next as usize] = times[next as usize].max(times[point as usize]);
            }
        }
        times
    }

    /// The points by their times, unless these say little: some formats have none, and list one session after the other.
    fn by_time(&self, transactions: &Transactions<'_>, topological: &[u32]) -> Option<Dag> {
        let times = self.times(transactions, topological);
        let mut order = topological.to_vec();
        order.order_by_number(|&point| times[point as usize]);
        let mut ranks = vec![0; order.len()];
        order.iter().enumerate().for_each(|(rank, &point)| ranks[point as usize] = rank);
        let is_direct = |&(from, to): &(u32, u32)| self.transaction(from).and(self.transaction(to)).is_some();
        let back =
            self.edges().filter(is_direct).map(|(from, to)| ranks[from as usize].saturating_sub(ranks[to as usize]));
        if back.sum::<usize>() * MISLEADING > self.known.edges() * order.len() {
            return None;
        }
        let sorted: Vec<i64> = order.iter().map(|&point| times[point as usize]).collect();
        let home = |point: u32| {
            let span = transactions.span(self.transaction(point)?);
            Some(sorted.partition_point(|&time| time < span.call)..sorted.partition_point(|&time| time <= span.ret))
        };
        let homes: Vec<Range<usize>> = (0..order.len() as u32).map(|point| home(point).unwrap_or(0..0)).collect();
        Some(Dag::new(&order, &homes))
    }

    /// Each point in the middle between the earliest and the latest place that the known edges allow.
    fn by_depth(&self, mut order: Vec<u32>) -> Dag {
        let (mut depths, mut heights) = (vec![0i64; order.len()], vec![0i64; order.len()]);
        for &point in &order {
            for (next, _) in self.known.next(point, 1) {
                depths[next as usize] = depths[next as usize].max(depths[point as usize] + 1);
            }
        }
        for &point in order.iter().rev() {
            let below = self.known.next(point, 1).map(|(next, _)| heights[next as usize] + 1);
            heights[point as usize] = below.max().unwrap_or(0);
        }
        order.order_by_number(|&point| depths[point as usize] - heights[point as usize]);
        let anywhere = |point: u32| self.transaction(point).map_or(0..0, |_| 0..order.len());
        Dag::new(&order, &(0..order.len() as u32).map(anywhere).collect::<Vec<_>>())
    }
}
