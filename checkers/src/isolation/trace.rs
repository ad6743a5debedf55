//! Finds the transactions that a contradiction depends on, by walking back to the dependencies that it follows from.

use super::chains::Block;
use super::transactions::NONE;
use crate::order::PackedLists;

/// The maximum number of steps back.
const STEPS: usize = 2000;

/// An edge, and the reason for it.
pub(super) struct Edge {
    pub(super) from: u32,
    pub(super) to: u32,
    /// The first block is before the second one, because the edges up to a limit exclude the reverse.
    pub(super) pair: Option<(u32, u32)>,
    pub(super) limit: u32,
}

/// The edges that were added to a graph, in order, with their reasons.
pub(super) struct Trace<'a> {
    blocks: &'a [Block],
    edges: &'a [Edge],
    /// By point: its edges, as places in `edges`.
    next: PackedLists<u32>,
    /// By point: the last search that reached it, and the edge it used.
    reached: Vec<(u32, u32)>,
    searches: u32,
}

impl<'a> Trace<'a> {
    pub(super) fn new(points: usize, blocks: &'a [Block], edges: &'a [Edge]) -> Self {
        let pairs: Vec<(u32, u32)> = edges.iter().zip(0..).map(|(edge, at)| (edge.from, at)).collect();
        Self {
            blocks,
            edges,
            next: PackedLists::of_pairs(points, &pairs),
            reached: vec![(0, NONE); points],
            searches: 0,
        }
    }

    /// The points that matter to paths between these points, and the blocks whose order matters; `None` if there are
    /// too many. A path may use only the edges up to a place.
    pub(super) fn back(&mut self, paths: Vec<(u32, u32, u32)>) -> Option<(Vec<u32>, Vec<u32>)> {
        let (mut points, mut blocks, mut todo) = (Vec::new(), Vec::new(), paths);
        let mut known: Vec<bool> = vec![false; self.edges.len()];
        let mut steps = 0;
        while let Some((from, to, limit)) = todo.pop() {
            steps += 1;
            if steps > STEPS {
                return None;
            }
            points.extend([from, to]);
            for at in self.path(from, to, limit) {
                if std::mem::replace(&mut known[at as usize], true) {
                    continue;
                }
                let edge = &self.edges[at as usize];
                points.extend([edge.from, edge.to]);
                if let Some((earlier, later)) = edge.pair {
                    // They are in this order because the reverse was impossible.
                    blocks.extend([earlier, later]);
                    todo.extend(self.blocked(later, earlier, edge.limit));
                }
            }
        }
        points.sort_unstable();
        points.dedup();
        blocks.sort_unstable();
        blocks.dedup();
        Some((points, blocks))
    }

    /// A path that proves that a block cannot be before another one.
    pub(super) fn blocked(&mut self, earlier: u32, later: u32, limit: u32) -> Option<(u32, u32, u32)> {
        let (a, b) = (&self.blocks[earlier as usize], &self.blocks[later as usize]);
        let ends = std::iter::once((b.first.0, a.last));
        let ends =
            ends.chain(a.readers.iter().filter(|&&reader| reader != b.first.0).map(|&reader| (b.first.1, reader)));
        let (found, _) = ends
            .map(|(from, to)| ((from, to, limit), self.path(from, to, limit).len()))
            .filter(|&((from, to, _), length)| from == to || length > 0)
            .min_by_key(|&(_, length)| length)?;
        Some(found)
    }

    /// The edges of a shortest path within a prefix of the edges; none if there is no path.
    fn path(&mut self, from: u32, to: u32, limit: u32) -> Vec<u32> {
        self.searches += 1;
        self.reached[from as usize] = (self.searches, NONE);
        let (mut queue, mut done) = (vec![from], 0);
        while done < queue.len() && self.reached[to as usize].0 != self.searches {
            let point = queue[done];
            done += 1;
            for &at in self.next.get(point) {
                let next = self.edges[at as usize].to;
                if at < limit && self.reached[next as usize].0 != self.searches {
                    self.reached[next as usize] = (self.searches, at);
                    queue.push(next);
                }
            }
        }
        let mut path = Vec::new();
        let mut point = to;
        while self.reached[point as usize].0 == self.searches && self.reached[point as usize].1 != NONE {
            let at = self.reached[point as usize].1;
            path.push(at);
            point = self.edges[at as usize].from;
        }
        path
    }
}
