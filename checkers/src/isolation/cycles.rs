//! Finds shortest cycles of dependencies of each kind.
//!
//! Cycles lie in the strongly connected components of the graph; a valid history has none. The meaning of a cycle
//! depends on its anti-dependencies (`rw`), so a [`Shape`] defines how many it may have and where. A breadth-first
//! search from each transaction then finds the shortest cycle. It walks over pairs of a transaction and a bit that
//! remembers `rw` edges. A shortest walk visits no transaction twice, because it could be shortened there.
//!
//! Real-time order needs no edges in the search, because a shortest cycle has at most one real-time step: if a returned
//! before b was called, and c before d, then a returned before d was called, or c before b. Either of these steps
//! shortens the cycle.

use super::dependencies::{RW, SEEN, SESSION, TIME, UNSURE, WR, WW};
use super::levels::LevelScope;
use super::transactions::Transactions;
use crate::budget::Meter;
use crate::order::Sort;
use crate::order::{Digraph, Edges, PackedLists};
use crate::verdict::CauseKind;

/// Which anti-dependencies a cycle may have.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Shape {
    /// None, and only `ww`.
    Writes,
    /// None.
    Flow,
    /// Exactly one.
    One,
    /// No two in a row.
    Apart,
    /// Any.
    Any,
    /// None, but including the orders that follow from what transactions saw.
    Seen,
}

impl Shape {
    /// The kinds of dependencies that it includes.
    fn kinds(self) -> u8 {
        match self {
            Self::Writes => WW,
            Self::Flow => WW | UNSURE | WR,
            Self::One | Self::Apart | Self::Any => WW | UNSURE | WR | RW,
            Self::Seen => WW | UNSURE | WR | SEEN,
        }
    }

    /// The state after an edge; `None` if the edge may not follow.
    fn step(self, state: u8, anti: bool) -> Option<u8> {
        match (self, anti) {
            (Self::One, _) if state == 0 => Some(u8::from(anti)),
            (Self::One, false) => Some(1),
            (Self::Apart, true) if state == 0 => Some(1),
            (Self::One | Self::Apart, true) => None,
            _ => Some(0),
        }
    }

    /// Whether a walk may end where it started.
    fn ends(self, state: u8) -> bool {
        state == u8::from(self == Self::One)
    }
}

fn scope_kinds(scope: LevelScope) -> u8 {
    match scope {
        LevelScope::Plain => 0,
        LevelScope::Session => SESSION,
        LevelScope::Time => SESSION | TIME,
    }
}

/// Transactions and a graph of them.
#[derive(Clone, Copy)]
pub(super) struct Map<'a, 'h> {
    pub(super) transactions: &'a Transactions<'h>,
    pub(super) graph: &'a Digraph,
}

/// The part of a graph that contains all cycles.
pub(super) struct Cycles {
    /// Everything that is on a cycle of any kind.
    nodes: Vec<u32>,
    /// By session: its transactions that are on cycles, in order of their calls.
    sessions: PackedLists<u32>,
}

impl Cycles {
    /// Finds what is on cycles.
    pub(super) fn new(map: Map<'_, '_>) -> Self {
        let Map { transactions, graph } = map;
        let ordered = graph.topological(u8::MAX);
        let mut nodes = Vec::new();
        if ordered.len() < graph.len() {
            let mut left = vec![true; graph.len()];
            ordered.iter().for_each(|&node| left[node as usize] = false);
            let left: Vec<u32> = (0..graph.len() as u32).filter(|&node| left[node as usize]).collect();
            nodes = graph.components(&left, u8::MAX).concat();
            nodes.sort_unstable();
        }
        let mut members: Vec<(u32, u32)> = (nodes.iter().filter(|&&node| (node as usize) < transactions.len()))
            .map(|&node| (transactions.span(node).session, node))
            .collect();
        members.order_by_number(|&(_, node)| (transactions.span(node).call, node));
        let sessions = PackedLists::of_pairs(transactions.history.processes().len(), &members);
        Self { nodes, sessions }
    }

    /// Whether there is no cycle at all.
    pub(super) fn is_empty(&self) -> bool {
        self.nodes.is_empty()
    }

    /// The transactions of a shortest cycle of a shape, and whether it is known to be shortest.
    ///
    /// # Errors
    /// The limit that was reached before one was found.
    pub(super) fn shortest(
        &self,
        map: Map<'_, '_>,
        shape: Shape,
        scope: LevelScope,
        meter: &mut Meter<'_>,
    ) -> Result<Option<(Vec<u32>, bool)>, CauseKind> {
        let mut starts = self.starts(map, shape, scope);
        let mut search = Search::new(self, map, shape, scope);
        if let Some(pair) = starts.iter().find_map(|&start| search.pair(start)) {
            return Ok(Some((pair, true)));
        }
        let mut best: Option<Vec<u32>> = None;
        // Long searches are needed only if there is no short cycle at all.
        let mut limit = 2;
        while best.is_none() && !starts.is_empty() {
            let mut left = Vec::new();
            for start in starts {
                let most = best.as_ref().map_or(limit, |best| best.len() - 1);
                if most < 2 {
                    break;
                }
                match search.from(start, most, meter) {
                    Ok(Walk::Cycle(found)) => best = Some(found),
                    Ok(Walk::Open) => left.push(start),
                    Ok(Walk::Ended) => {}
                    Err(kind) => return best.map(|best| Some((best, false))).ok_or(kind),
                }
            }
            (starts, limit) = (left, 2 * limit);
        }
        Ok(best.map(|best| (best, true)))
    }

    /// The transactions that may be on a cycle of a shape; none if there is no such cycle. For [`Shape::One`], they are
    /// those on cycles of the next shape.
    fn starts(&self, map: Map<'_, '_>, shape: Shape, scope: LevelScope) -> Vec<u32> {
        let kinds = shape.kinds() | scope_kinds(scope);
        let count = map.transactions.len() as u32;
        let mut found = match shape {
            Shape::Writes | Shape::Flow | Shape::Any | Shape::Seen => map.graph.components(&self.nodes, kinds).concat(),
            Shape::One | Shape::Apart => self.apart(map, kinds),
        };
        found.retain(|&node| node < count);
        found.sort_unstable();
        found
    }

    /// The nodes on cycles without two consecutive `rw`: each node has two copies, one of them for being reached by
    /// `rw`.
    fn apart(&self, map: Map<'_, '_>, kinds: u8) -> Vec<u32> {
        let count = map.transactions.len() as u32;
        let place = |node: u32| self.nodes.binary_search(&node).ok().map(|place| place as u32);
        let mut edges = Edges::default();
        for (from, &node) in (0..).zip(&self.nodes) {
            for (to, own) in map.graph.next(node, kinds) {
                let Some(to) = place(to) else { continue };
                if own & !RW != 0 {
                    edges.push(2 * from, 2 * to, 1);
                    edges.push(2 * from + 1, 2 * to, 1);
                }
                if own & RW != 0 {
                    // An edge from an additional node continues the same `rw`.
                    edges.push(2 * from + u32::from(node >= count), 2 * to + 1, 1);
                }
            }
        }
        let doubled = Digraph::new(2 * self.nodes.len(), &edges);
        let all: Vec<u32> = (0..doubled.len() as u32).collect();
        let found = doubled.components(&all, 1).concat();
        found.iter().filter(|&&node| node % 2 == 0).map(|&node| self.nodes[node as usize / 2]).collect()
    }
}

/// The result of a search from one transaction.
enum Walk {
    /// A shortest cycle through it.
    Cycle(Vec<u32>),
    /// There is none up to the maximum length.
    Open,
    /// There is none.
    Ended,
}

/// A breadth-first search that reuses its memory.
struct Search<'a, 'h> {
    cycles: &'a Cycles,
    map: Map<'a, 'h>,
    shape: Shape,
    scope: LevelScope,
    /// By node: whether it is on any cycle.
    inside: Vec<bool>,
    /// By node and state: the search that reached it last.
    reached: Vec<u32>,
    /// By node and state: its predecessor.
    parents: Vec<u32>,
    /// By session and state: from which place on its transactions were reached, and in which search.
    passed: Vec<(u32, u32)>,
    searches: u32,
}

impl<'a, 'h> Search<'a, 'h> {
    fn new(cycles: &'a Cycles, map: Map<'a, 'h>, shape: Shape, scope: LevelScope) -> Self {
        let states = 2 * map.graph.len();
        let mut inside = vec![false; map.graph.len()];
        cycles.nodes.iter().for_each(|&node| inside[node as usize] = true);
        Self {
            cycles,
            map,
            shape,
            scope,
            inside,
            reached: vec![0; states],
            parents: vec![0; states],
            passed: vec![(0, 0); 2 * cycles.sessions.len()],
            searches: 0,
        }
    }

    /// A cycle of two transactions, the second of which is before the first one in its session or in real time. Nearly
    /// all cycles of violations that need these orders are such pairs, and a search would pass all later transactions.
    fn pair(&self, start: u32) -> Option<Vec<u32>> {
        let made = self.map.transactions;
        let is_back = |to: u32| {
            let same = made.span(to).session == made.span(start).session;
            (self.scope == LevelScope::Time || self.scope == LevelScope::Session && same) && made.is_before(to, start)
        };
        let ends = |own: u8| {
            let after = self.shape.step(0, own & RW != 0).and_then(|state| self.shape.step(state, false));
            after.is_some_and(|state| self.shape.ends(state))
        };
        let next = self.map.graph.next(start, self.shape.kinds());
        let mut pairs = next.filter(|&(to, own)| (to as usize) < made.len() && to != start && ends(own) && is_back(to));
        pairs.next().map(|(to, _)| vec![start, to])
    }

    /// The shortest cycle through a transaction, up to a maximum length.
    fn from(&mut self, start: u32, most: usize, meter: &mut Meter<'_>) -> Result<Walk, CauseKind> {
        self.searches += 1;
        let made = self.map.transactions;
        let count = made.len() as u32;
        let (mut layer, mut next) = (vec![2 * start], Vec::new());
        self.reached[2 * start as usize] = self.searches;
        let mut length = 1;
        while length <= most && !layer.is_empty() {
            let mut done = 0;
            while done < layer.len() {
                let place = layer[done];
                let (node, state) = (place / 2, (place % 2) as u8);
                done += 1;
                if node < count && length > 1 && self.scope == LevelScope::Time && made.is_before(node, start) {
                    // A real-time step is not an `rw`.
                    if self.shape.step(state, false).is_some_and(|state| self.shape.ends(state)) {
                        return Ok(Walk::Cycle(self.path(start, place)));
                    }
                }
                let (mut steps, kinds) = (1, self.shape.kinds());
                for (to, own) in self.map.graph.next(node, kinds) {
                    steps += 1;
                    if !self.inside[to as usize] {
                        continue;
                    }
                    let after = match (node < count, own & RW != 0) {
                        (false, _) => Some(state),
                        (true, anti) => self.shape.step(state, anti),
                    };
                    let Some(after) = after else { continue };
                    if to == start && self.shape.ends(after) && length > 1 {
                        return Ok(Walk::Cycle(self.path(start, place)));
                    }
                    // Additional nodes belong to the step that leads to them.
                    let further = if to < count { &mut next } else { &mut layer };
                    self.reach(place, 2 * to + u32::from(after), further);
                }
                if node < count
                    && self.scope >= LevelScope::Session
                    && self.follow_session(start, place, length, &mut next)
                {
                    return Ok(Walk::Cycle(self.path(start, place)));
                }
                meter.step(steps)?;
            }
            layer.clear();
            std::mem::swap(&mut layer, &mut next);
            length += 1;
        }
        Ok(if layer.is_empty() { Walk::Ended } else { Walk::Open })
    }

    fn reach(&mut self, from: u32, to: u32, layer: &mut Vec<u32>) {
        if self.reached[to as usize] != self.searches {
            self.reached[to as usize] = self.searches;
            self.parents[to as usize] = from;
            layer.push(to);
        }
    }

    /// Reaches the later transactions of the same session; returns whether the start is among them.
    fn follow_session(&mut self, start: u32, place: u32, length: usize, next: &mut Vec<u32>) -> bool {
        let (node, state) = (place / 2, (place % 2) as u8);
        let Some(after) = self.shape.step(state, false) else { return false };
        let made = self.map.transactions;
        let own = made.span(node).session;
        let session = self.cycles.sessions.get(own);
        let first = session.partition_point(|&other| !made.is_before(node, other)) as u32;
        let passed = &mut self.passed[2 * own as usize + usize::from(after)];
        let end = if passed.1 == self.searches { passed.0 } else { session.len() as u32 };
        if first >= end {
            return false;
        }
        *passed = (first, self.searches);
        for &other in &session[first as usize..end as usize] {
            if other == start && self.shape.ends(after) && length > 1 {
                return true;
            }
            self.reach(place, 2 * other + u32::from(after), next);
        }
        false
    }

    /// The transactions from the start to a place.
    fn path(&self, start: u32, mut place: u32) -> Vec<u32> {
        let count = self.map.transactions.len() as u32;
        let mut path = Vec::new();
        while place != 2 * start {
            if place / 2 < count {
                path.push(place / 2);
            }
            place = self.parents[place as usize];
        }
        path.push(start);
        path.reverse();
        path
    }
}
