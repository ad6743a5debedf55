//! Counters whose changes all have one amount, when operations touch: earliest deadline first.
//!
//! An output tells how many changes came before its operation. That count is a *deadline* for all changes that precede the
//! operation, and a release time for all that follow it. So this is the scheduling of unit jobs with precedences on one
//! machine. Deadlines never fall along a precedence, so among the changes that may come next, one has the earliest deadline of
//! all that are released, and taking it is optimal (J. Błażewicz 1976). An operation with an output goes as soon as it
//! fits, reads first. Nothing follows a change that timed out, so it only fills a gap. Time O(n log n).

use crate::order::PackedLists;
use crate::search::problem::{NEVER, Problem};
use std::cmp::Reverse;
use std::collections::BinaryHeap;

/// What an item does to the count.
#[derive(Clone, Copy)]
pub(super) struct Job {
    /// The number of changes before it, if its output shows that.
    pub(super) count: Option<u32>,
    pub(super) is_change: bool,
}

/// A valid order of the items.
///
/// # Errors
/// The item whose return the best order does not pass.
pub(super) fn order(problem: &Problem, jobs: &[Job]) -> Result<Vec<u32>, u32> {
    let successors = PackedLists::of_pairs(jobs.len(), &problem.before);
    let deadlines = deadlines(problem, jobs, &successors);
    // Each item waits for its call, and for its predecessors in its process.
    let mut waits = vec![1; jobs.len()];
    successors.items().iter().for_each(|&then| waits[then as usize] += 1);

    let (mut with_count, mut without_count) = (BinaryHeap::new(), BinaryHeap::new());
    let (mut order, mut is_done) = (Vec::with_capacity(jobs.len()), vec![false; jobs.len()]);
    let (mut calls, mut woken, mut count) = ((0..).zip(&problem.items).peekable(), Vec::new(), 0);
    for &urgent in &problem.returns {
        while let Some((item, _)) = calls.next_if(|(_, item)| item.call < problem.items[urgent as usize].ret) {
            woken.push(item);
        }
        while !is_done[urgent as usize] {
            for item in woken.drain(..) {
                waits[item as usize] -= 1;
                match jobs[item as usize] {
                    _ if waits[item as usize] > 0 => {}
                    Job { count: None, is_change: true } => {
                        without_count.push(Reverse((deadlines[item as usize], item)));
                    }
                    job => with_count.push(Reverse((job.count.unwrap_or(count), job.is_change, item))),
                }
            }

            let next = match with_count.peek() {
                Some(&Reverse((wanted, _, item))) if wanted < count => return Err(item),
                Some(&Reverse((wanted, ..))) if wanted == count => with_count.pop().map(|Reverse((.., item))| item),
                _ => without_count.pop().map(|Reverse((_, item))| item),
            };
            let next = next.ok_or(urgent)?;
            count += u32::from(jobs[next as usize].is_change);
            is_done[next as usize] = true;
            woken.extend(successors.get(next));
            order.push(next);
        }
    }
    Ok(order)
}

/// By item: the least count that it or any later one shows.
fn deadlines(problem: &Problem, jobs: &[Job], successors: &PackedLists<u32>) -> Vec<u32> {
    let mut deadlines = vec![NEVER; jobs.len()];
    // The least deadline of the items from each one on.
    let mut least = vec![NEVER; jobs.len() + 1];
    for (at, item) in problem.items.iter().enumerate().rev() {
        let by_time = least[problem.items.partition_point(|other| other.call < item.ret)];
        let by_process = successors.get(at as u32).iter().map(|&then| deadlines[then as usize]);
        deadlines[at] = by_process.chain(jobs[at].count).fold(by_time, u32::min);
        least[at] = least[at + 1].min(deadlines[at]);
    }
    deadlines
}
