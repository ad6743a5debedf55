//! Queues in which values repeat: pairs the k-th enqueue with the k-th dequeue.
//!
//! A search through the states of a queue has to guess the order of concurrent enqueues long before dequeues show it, so
//! it grows exponentially with the length of the queue. This search builds the order of the enqueues and that of the
//! dequeues side by side instead, one pair with equal values at a time, and never holds the content of the queue.
//!
//! Each operation takes effect at its earliest moment ([`super::moments`]): an enqueue after its call and the previous
//! enqueue, a dequeue after its call, the previous dequeue and its enqueue. A dequeue that found nothing comes between two
//! pairs, and so before the next enqueue. The two orders are valid if and only if no moment lies after the return of an
//! operation of the same kind that is still to come. Enqueues that are left at the end stay in the queue.
//!
//! What can follow depends only on the two [`Fronts`] and on the moment of the enqueues, and an earlier moment allows
//! more. With k concurrent operations, there are O(n 4^k) pairs of fronts, because both have passed equally many values.

use super::fronts::{Fronts, START};
use super::queue::{EMPTY, Surplus, is_put};
use crate::budget::Meter;
use crate::intern::HASHER;
use crate::order::Sort;
use crate::search::problem::{Item, NEVER};
use crate::verdict::CauseKind;
use hashbrown::HashMap;
use std::collections::BTreeSet;

/// How far the enqueues or the dequeues are.
#[derive(Clone, Copy)]
struct Side {
    front: u32,
    /// The rank after which the last one took effect.
    moment: u32,
}

/// The operations that the search has placed, as a tree, if their order is wanted.
#[derive(Default)]
pub(super) struct Trail {
    is_wanted: bool,
    placed: Vec<Placed>,
    /// The last operation of the valid order.
    end: Option<u32>,
    /// The moment after which the enqueues that are left take effect.
    rest: u32,
}

struct Placed {
    previous: Option<u32>,
    index: u32,
    moment: u32,
}

impl Trail {
    pub(super) fn new(is_wanted: bool) -> Self {
        Self { is_wanted, ..Self::default() }
    }

    fn after(&mut self, previous: Option<u32>, item: Item, moment: u32) -> Option<u32> {
        self.is_wanted.then(|| {
            self.placed.push(Placed { previous, index: item.index, moment });
            self.placed.len() as u32 - 1
        })
    }

    /// The valid order of the items that were searched, as indices into the history.
    pub(super) fn order(&self, items: &[Item]) -> Vec<u32> {
        let path = std::iter::successors(self.end, |&at| self.placed[at as usize].previous);
        let mut moments: Vec<(u32, u32)> =
            path.map(|at| &self.placed[at as usize]).map(|it| (it.moment, it.index)).collect();
        moments.reverse();

        let paired: BTreeSet<u32> = moments.iter().map(|&(_, index)| index).collect();
        let left = items.iter().filter(|item| item.must && !paired.contains(&item.index));
        moments.extend(left.map(|item| (self.rest.max(item.call), item.index)));
        moments.order_by_number(|&(moment, _)| moment);
        moments.into_iter().map(|(_, index)| index).collect()
    }
}

/// The return that no order can pass, if there is one.
///
/// # Errors
/// The limit that was reached.
pub(super) fn search(
    items: &[Item],
    surplus: &Surplus,
    trail: &mut Trail,
    meter: &mut Meter<'_>,
) -> Result<Option<u32>, CauseKind> {
    let kind = |puts: bool| Fronts::new(items.iter().copied().filter(|item| is_put(item.class) == puts));
    let (mut enqueues, mut dequeues) = (kind(true), kind(false));
    let start = Side { front: START, moment: 0 };
    let (mut todo, mut furthest) = (vec![(start, start, None)], 0);
    let mut earliest = HashMap::with_hasher(HASHER);
    let (mut puts, mut removals) = (Vec::new(), Vec::new());
    while let Some((put, take, last)) = todo.pop() {
        let deadline = dequeues.deadline(take.front);
        if deadline == NEVER {
            trail.end = last;
            trail.rest = put.moment;
            return Ok(None);
        }
        furthest = furthest.max(deadline);
        let known = earliest.entry((put.front, take.front)).or_insert(NEVER);
        if *known <= put.moment {
            continue;
        }
        *known = put.moment;
        worth_trying(&enqueues, put, &mut puts);
        worth_trying(&dequeues, take, &mut removals);
        meter.step(1 + (puts.len() * removals.len()) as u64)?;
        let own = earliest.capacity() * 13 + todo.capacity() * 24 + trail.placed.capacity() * size_of::<Placed>();
        meter.hold(enqueues.bytes() + dequeues.bytes() + own as u64)?;
        // What returns first is tried first.
        for &(place, dequeue) in removals.iter().rev() {
            let moment = take.moment.max(dequeue.call);
            if dequeue.class == EMPTY && dequeue.must {
                if moment < enqueues.deadline(put.front) {
                    let take = Side { front: dequeues.after(take.front, place), moment };
                    todo.push((Side { moment, ..put }, take, trail.after(last, dequeue, moment)));
                }
                continue;
            }
            let fits = |put: &Item| put.call < deadline && surplus.allows(&dequeue, put.class);
            for &(at, enqueue) in puts.iter().rev().filter(|(_, put)| fits(put)) {
                let put = Side { front: enqueues.after(put.front, at), moment: put.moment.max(enqueue.call) };
                let take = Side { front: dequeues.after(take.front, place), moment: moment.max(put.moment) };
                let enqueued = trail.after(last, enqueue, put.moment);
                todo.push((put, take, trail.after(enqueued, dequeue, take.moment)));
            }
        }
    }
    Ok(Some(furthest))
}

/// The operations that can come next, with their places. One is left out if an equal one has to take effect sooner and can
/// take effect as early: the two can be exchanged.
fn worth_trying(fronts: &Fronts, side: Side, found: &mut Vec<(usize, Item)>) {
    found.clear();
    for (place, item) in fronts.next(side.front).enumerate() {
        let is_better = |other: &Item| {
            (other.class, other.must) == (item.class, item.must) && other.call <= item.call.max(side.moment)
        };
        if !found.iter().any(|(_, other)| is_better(other)) {
            found.push((place, item));
        }
    }
}
