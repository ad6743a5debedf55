//! Orders blocks of operations that nothing may interrupt, such as a write and its reads, when operations touch.
//!
//! One block has to precede another if any of its operations does: by real time, which compares its earliest return with the
//! other's latest call, or within a process. So the valid orders are the topological orders of the blocks. Real time needs no
//! edges: a block is free if its latest call is before the earliest return of all others that are left. Time O(n log n).

use crate::order::{PackedLists, Sort};
use crate::search::problem::{NEVER, Problem};

#[derive(Clone, Copy)]
struct Block {
    earliest_return: u32,
    latest_call: u32,
    /// The number of its predecessors in processes that are left.
    waits: u32,
    /// Whether real time allows it to be next.
    is_free: bool,
    is_done: bool,
}

/// An order of the items in `lists` that begins with the first list and interrupts none, if there is one. Each list must
/// respect real time, and so must the place of the first.
pub(super) fn order(problem: &Problem, lists: &PackedLists<u32>) -> Option<Vec<u32>> {
    let edges = edges(problem, lists)?;
    let block = |list: &[u32]| {
        let items = list.iter().map(|&item| &problem.items[item as usize]);
        let earliest_return = items.clone().map(|item| item.ret).min().unwrap_or(NEVER);
        let latest_call = items.map(|item| item.call).max().unwrap_or(0);
        Block { earliest_return, latest_call, waits: 0, is_free: false, is_done: false }
    };
    let mut blocks: Vec<Block> = lists.lists().map(block).collect();
    edges.items().iter().for_each(|&then| blocks[then as usize].waits += 1);

    let descending = |rank: fn(&Block) -> u32| {
        let mut sorted: Vec<usize> = (1..blocks.len()).rev().collect();
        sorted.order_by_number(|&at| -i64::from(rank(&blocks[at])));
        sorted
    };
    let (mut by_return, mut by_call) = (descending(|it| it.earliest_return), descending(|it| it.latest_call));
    let mut order = Vec::with_capacity(lists.items().len());
    let mut ready = Vec::from_iter((blocks[0].waits == 0).then_some(0));
    while let Some(next) = ready.pop() {
        order.extend(lists.get(next as u32));
        blocks[next].is_done = true;
        for &then in edges.get(next as u32) {
            let block = &mut blocks[then as usize];
            block.waits -= 1;
            ready.extend((block.waits == 0 && block.is_free).then_some(then as usize));
        }

        let mut left = std::iter::from_fn(|| by_return.pop()).filter(|&at| !blocks[at].is_done);
        let (Some(urgent), second) = (left.next(), left.next()) else { return Some(order) };
        by_return.extend(second.into_iter().chain([urgent]));

        let is_free = second.is_none_or(|second| blocks[urgent].latest_call < blocks[second].earliest_return);
        let mut own = is_free.then_some(urgent);
        let now = blocks[urgent].earliest_return;
        while let Some(at) = own.take().or_else(|| by_call.pop_if(|at| blocks[*at].latest_call < now)) {
            let was_free = std::mem::replace(&mut blocks[at].is_free, true);
            ready.extend((!was_free && blocks[at].waits == 0).then_some(at));
        }
    }
    None
}

/// By list: those that a process puts after it. `None` if a list itself contradicts a process.
fn edges(problem: &Problem, lists: &PackedLists<u32>) -> Option<PackedLists<u32>> {
    let mut homes = vec![None; problem.items.len()];
    for (list, items) in (0u32..).zip(lists.lists()) {
        (0u32..).zip(items).for_each(|(place, &item)| homes[item as usize] = Some((list, place)));
    }

    let mut edges = Vec::new();
    for &(first, then) in &problem.before {
        match homes[first as usize].zip(homes[then as usize]) {
            Some(((from, _), (to, _))) if from != to => edges.push((from, to)),
            Some((first, then)) if first > then => return None,
            _ => {}
        }
    }
    Some(PackedLists::of_pairs(lists.len(), &edges))
}
