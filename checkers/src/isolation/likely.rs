//! A likely order of the transactions of a part, in which most valid histories have no contradiction.
//!
//! They are taken one by one, the earliest first, as if each were executed alone: a write waits until all transactions
//! that read the value before it have been taken. Some may wait for each other; so none waits for long.

use super::chains::Block;
use super::transactions::NONE;
use crate::order::{Digraph, PackedLists};
use std::cmp::Reverse;
use std::collections::{BTreeMap, BinaryHeap, VecDeque};

/// A point is taken at the latest after this many others, so that a contradiction stays in one place.
const PATIENCE: u32 = 256;

/// Returns the place of each point. `graph` has the edges that every order respects, and `starts` the blocks that start
/// with a point.
pub(super) fn places(graph: &Digraph, blocks: &[Block], starts: &PackedLists<u32>, times: &[i64]) -> Vec<u32> {
    let points = 0..graph.len() as u32;
    let mut missing = graph.in_degrees(1);
    let entry = |point: u32| Reverse((times[point as usize], point));
    let mut ready: BinaryHeap<_> = points.filter(|&point| missing[point as usize] == 0).map(entry).collect();
    // The points that wait, and since which place.
    let mut blocked = VecDeque::<(u32, u32)>::new();
    let mut waiting = BTreeMap::<u32, Vec<u32>>::new();
    let mut taken = Taken {
        places: vec![NONE; graph.len()],
        latest: vec![NONE; blocks.last().map_or(0, |last| last.key as usize + 1)],
        previous: vec![NONE; blocks.len()],
    };
    let mut count = 0;
    loop {
        let is_forced = ready.is_empty() || blocked.front().is_some_and(|&(_, since)| since + PATIENCE < count);
        let next = match is_forced {
            true => blocked.pop_front().map(|(point, _)| point),
            false => ready.pop().map(|Reverse((_, point))| point),
        };
        let Some(point) = next else { return taken.places };
        if taken.places[point as usize] != NONE {
            continue;
        }
        let first = starts.get(point).iter().find_map(|&block| taken.is_due_before(point, block, blocks));
        if let Some(first) = first.filter(|_| !is_forced) {
            waiting.entry(first).or_default().push(point);
            blocked.push_back((point, count));
            continue;
        }
        taken.places[point as usize] = count;
        count += 1;
        starts.get(point).iter().for_each(|&block| taken.begin(block, blocks));
        for (next, _) in graph.next(point, 1) {
            missing[next as usize] -= 1;
            if missing[next as usize] == 0 {
                ready.push(entry(next));
            }
        }
        ready.extend(waiting.remove(&point).into_iter().flatten().map(entry));
    }
}

/// What has been taken so far.
struct Taken {
    /// By point.
    places: Vec<u32>,
    /// By key: the last block that began.
    latest: Vec<u32>,
    /// By block: the one that began before it.
    previous: Vec<u32>,
}

impl Taken {
    /// A point that should be taken before a block starts with another point: the end or a reader of the block before it.
    fn is_due_before(&self, point: u32, block: u32, blocks: &[Block]) -> Option<u32> {
        let own = &blocks[block as usize];
        let latest = self.latest[own.key as usize];
        let previous = if latest == block { self.previous[block as usize] } else { latest };
        let previous = blocks.get(previous as usize)?;
        let is_left = |&other: &u32| other != point && self.places[other as usize] == NONE;
        let end = Some(previous.last).filter(|_| point == own.first.0).filter(is_left);
        end.or_else(|| previous.readers.iter().copied().filter(|_| point == own.first.1).find(is_left))
    }

    fn begin(&mut self, block: u32, blocks: &[Block]) {
        let latest = &mut self.latest[blocks[block as usize].key as usize];
        if *latest != block {
            self.previous[block as usize] = std::mem::replace(latest, block);
        }
    }
}
