//! An acyclic graph that keeps its nodes in a topological order while edges come and go.
//!
//! An edge against the order affects only the *window* between its ends. A search from both ends within that window either
//! finds a cycle, or the nodes that have to move (B. Haeupler et al., *Incremental Cycle Detection, Topological Ordering,
//! and Strong Component Maintenance*, 2012). Only one side moves, so the order stays close to the one it began with.

use super::OrderedList;
use std::ops::Range;

const NONE: u32 = u32::MAX;
/// The two searches: along the edges from the head of a new edge, and against them from its tail.
const FORWARD: usize = Direction::Forward as usize;
const BACKWARD: usize = Direction::Backward as usize;

/// A move away from a node's home costs this many times more than its distance.
const AWAY_COST: i64 = 8;

/// Along the edges, or against them.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Direction {
    Forward,
    Backward,
}

#[derive(Clone, Copy, Debug)]
pub(crate) struct DagEdge {
    pub(crate) from: u32,
    pub(crate) to: u32,
    /// What the caller knows it by.
    pub(crate) tag: u32,
    /// The next edge with the same `from`, and with the same `to`.
    next: [u32; 2],
}

impl DagEdge {
    /// The node that a search reaches by this edge.
    fn end(&self, side: usize) -> u32 {
        if side == FORWARD { self.to } else { self.from }
    }
}

/// How to make room for an edge. It is valid until the graph changes.
pub(crate) struct Shift {
    from: u32,
    to: u32,
    side: usize,
    nodes: Vec<u32>,
    /// How far the nodes move, above all away from their homes.
    pub(crate) cost: i64,
}

/// A state that a [`Dag`] can return to.
#[derive(Clone, Copy)]
pub(crate) struct Checkpoint {
    edges: usize,
    moves: usize,
}

pub(crate) struct Dag {
    pub(crate) order: OrderedList,
    edges: Vec<DagEdge>,
    /// By node: its latest outgoing and incoming edge.
    latest: Vec<[u32; 2]>,
    /// By node: the labels between which it probably belongs; empty if its place does not matter.
    homes: Vec<Range<u64>>,
    /// Each node that moved, and the one that was before it.
    moves: Vec<(u32, u32)>,
    /// By node: the last search that reached it, and the edge it came by.
    reached: Vec<(u64, u32)>,
    searches: u64,
    queues: [Vec<u32>; 2],
    /// The number of nodes and edges that were visited or moved; the caller may reset it.
    pub(crate) work: u64,
}

impl Dag {
    /// A graph without edges. `homes` has for each node the ranks in `order` where it probably belongs.
    pub(crate) fn new(order: &[u32], homes: &[Range<usize>]) -> Self {
        let labels = |home: &Range<usize>| OrderedList::first_label(home.start)..OrderedList::first_label(home.end);
        Self {
            order: OrderedList::new(order),
            edges: Vec::new(),
            latest: vec![[NONE; 2]; order.len()],
            homes: homes.iter().map(labels).collect(),
            moves: Vec::new(),
            reached: vec![(0, NONE); order.len()],
            searches: 0,
            queues: Default::default(),
            work: 0,
        }
    }

    #[inline]
    pub(crate) fn is_before(&self, first: u32, second: u32) -> bool {
        self.order.label(first) < self.order.label(second)
    }

    /// The memory that it needs.
    pub(crate) fn bytes(&self) -> usize {
        64 * self.latest.len() + size_of::<DagEdge>() * self.edges.len() + 8 * self.moves.len()
    }

    /// Edges are numbered in the order in which they were added.
    pub(crate) fn edges(&self) -> &[DagEdge] {
        &self.edges
    }

    pub(crate) fn neighbors(&self, node: u32, direction: Direction) -> impl Iterator<Item = u32> {
        let (side, edge) = (direction as usize, |at: u32| self.edges.get(at as usize));
        let edges = std::iter::successors(edge(self.latest[node as usize][side]), move |last| edge(last.next[side]));
        edges.map(move |edge| edge.end(side))
    }

    /// The edges of a short path that uses only those below `limit`, in any order; none if there is no such path.
    pub(crate) fn path(&mut self, from: u32, to: u32, limit: u32) -> Vec<u32> {
        self.search(to, from, limit).err().unwrap_or_default()
    }

    /// How an edge between two different nodes could be added.
    ///
    /// # Errors
    /// The edges of a path from `to` to `from`, in any order.
    pub(crate) fn probe(&mut self, from: u32, to: u32) -> Result<Shift, Vec<u32>> {
        self.search(from, to, NONE)
    }

    fn search(&mut self, from: u32, to: u32, limit: u32) -> Result<Shift, Vec<u32>> {
        if self.is_before(from, to) {
            return Ok(Shift { from, to, side: FORWARD, nodes: Vec::new(), cost: 0 });
        }
        self.searches += 2;
        for (side, start) in [(FORWARD, to), (BACKWARD, from)] {
            self.queues[side].clear();
            self.queues[side].push(start);
            self.reached[start as usize] = (self.searches + side as u64, NONE);
        }
        let window = self.order.label(to)..self.order.label(from) + 1;
        let mut done = [0; 2];
        loop {
            let is_open = [FORWARD, BACKWARD].map(|side| done[side] < self.queues[side].len());
            // Once one side is complete, the other one is of interest only if it is not much larger.
            let side = match is_open {
                [true, true] => usize::from(done[BACKWARD] < done[FORWARD]),
                [true, false] if done[FORWARD] < 2 * done[BACKWARD] + 8 => FORWARD,
                [false, true] if done[BACKWARD] < 2 * done[FORWARD] + 8 => BACKWARD,
                _ => {
                    let cost = |side: usize| match is_open[side] {
                        true => i64::MAX,
                        false => self.cost(&self.queues[side], if side == FORWARD { window.end } else { window.start }),
                    };
                    let costs = [FORWARD, BACKWARD].map(cost);
                    let side = usize::from(costs[BACKWARD] < costs[FORWARD]);
                    return Ok(Shift { from, to, side, nodes: self.queues[side].clone(), cost: costs[side] });
                }
            };
            self.expand(self.queues[side][done[side]], side, &window, limit)?;
            done[side] += 1;
        }
    }

    /// Queues the neighbors of a node that are in the window; fails with a path if the other search has reached one.
    fn expand(&mut self, node: u32, side: usize, window: &Range<u64>, limit: u32) -> Result<(), Vec<u32>> {
        let own = self.searches + side as u64;
        let mut at = self.latest[node as usize][side];
        self.work += 1;
        while at != NONE {
            let edge = self.edges[at as usize];
            let end = edge.end(side);
            self.work += 1;
            if at < limit && window.contains(&self.order.label(end)) {
                let search = self.reached[end as usize].0;
                if search == own ^ 1 {
                    return Err(self.path_through(at));
                }
                if search != own {
                    self.reached[end as usize] = (own, at);
                    self.queues[side].push(end);
                }
            }
            at = edge.next[side];
        }
        Ok(())
    }

    /// The edge at which the two searches met, and the edges that led them there.
    fn path_through(&self, middle: u32) -> Vec<u32> {
        let mut path = vec![middle];
        for side in [FORWARD, BACKWARD] {
            let mut at = self.reached[self.edges[middle as usize].end(side) as usize].1;
            while at != NONE {
                path.push(at);
                at = self.reached[self.edges[at as usize].end(side) as usize].1;
            }
        }
        path
    }

    /// The cost of moving nodes to a label.
    fn cost(&self, nodes: &[u32], target: u64) -> i64 {
        let of = |&node: &u32| {
            let (home, label) = (&self.homes[node as usize], self.order.label(node));
            let away = |label: u64| (home.start.saturating_sub(label) + label.saturating_sub(home.end)) as i64;
            let cost = label.abs_diff(target) as i64 + AWAY_COST * (away(target) - away(label));
            // Labels are far apart, and the sum must not overflow.
            if home.is_empty() { 0 } else { cost >> 16 }
        };
        nodes.iter().map(of).sum()
    }

    /// Adds the edge that a shift was made for.
    pub(crate) fn add(&mut self, shift: Shift, tag: u32) {
        let Shift { from, to, side, mut nodes, .. } = shift;
        nodes.sort_unstable_by_key(|&node| self.order.label(node));
        // The node before `to` is outside the window, so it does not move.
        let mut anchor = if side == FORWARD { from } else { self.order.previous(to) };
        for (more, &node) in (0..nodes.len()).rev().zip(&nodes) {
            self.moves.push((node, self.order.previous(node)));
            self.order.move_after(node, anchor, more);
            anchor = node;
        }
        self.work += nodes.len() as u64;
        let at = self.edges.len() as u32;
        let next = [(from, FORWARD), (to, BACKWARD)];
        let next = next.map(|(node, side)| std::mem::replace(&mut self.latest[node as usize][side], at));
        self.edges.push(DagEdge { from, to, tag, next });
    }

    pub(crate) fn checkpoint(&self) -> Checkpoint {
        Checkpoint { edges: self.edges.len(), moves: self.moves.len() }
    }

    /// Removes the edges that were added since a checkpoint, and moves the nodes back, unless their order was kept.
    pub(crate) fn restore(&mut self, checkpoint: Checkpoint) {
        for edge in self.edges.drain(checkpoint.edges..).rev() {
            self.latest[edge.from as usize][FORWARD] = edge.next[FORWARD];
            self.latest[edge.to as usize][BACKWARD] = edge.next[BACKWARD];
        }
        for (node, anchor) in self.moves.drain(checkpoint.moves.min(self.moves.len())..).rev() {
            self.order.move_after(node, anchor, 0);
        }
    }

    /// Makes the moves so far permanent.
    pub(crate) fn keep_order(&mut self) {
        self.moves.clear();
    }
}
