//! Queues in which every value is enqueued once: four forbidden patterns.
//!
//! T. Henzinger, A. Sezgin and V. Vafeiadis, "Aspect-oriented linearizability proofs" (CONCUR 2013):
//! a complete history of a queue, in which no value is enqueued twice, is linearizable if and only if
//! it has none of
//!
//! 1. a value that is dequeued but never enqueued, or whose dequeue returned before its enqueue was called;
//! 2. a value that is dequeued twice;
//! 3. values a and b with enq(a) before enq(b), and deq(b) before deq(a), or deq(b) and no deq(a);
//! 4. a dequeue that returned null although at each moment of its interval some value was certainly in the queue: from
//!    the return of its enqueue to the call of its dequeue, or until the end.
//!
//! An enqueue that never returned and whose value was never dequeued can be omitted: it is not needed, and if the
//! history with it has a valid order, so has the history without it. If its value was dequeued, it happened.
//!
//! A dequeue that never returned may have removed any value that no other dequeue returned. Patterns 3 and 4 only ask that
//! the values whose enqueues returned by some time can have left by another, and such a dequeue has no deadline. So it is
//! best to give the dequeue that was called first to the value that was enqueued first, and so on.
//!
//! If a value is enqueued several times, [`super::copies`] finds most violations, and [`super::pairs`] decides the rest.
//!
//! The third pattern is found by a sweep over the enqueues that keeps the latest dequeue among those already returned;
//! the fourth by merging the intervals in which values are present. Time O(n log n).

use super::{Found, Watch, holds_if_intervals, kinds, known};
use crate::history::{History, Numbers, Value};
use crate::order::Sort;
use crate::search::problem::{Item, NEVER, Problem};

/// The operations on one value, as items.
#[derive(Clone, Copy, Default)]
pub(super) struct Life {
    pub(super) put: Option<u32>,
    pub(super) taken: Option<u32>,
}

const PUT: usize = 0;
/// The class of a removal without a value: it returned null, or never returned.
pub(super) const EMPTY: u32 = u32::MAX;

pub(super) fn is_put(class: u32) -> bool {
    class.is_multiple_of(2)
}

/// For each value: whether it was inserted more often than removals returned it.
pub(super) struct Surplus(pub(super) Vec<bool>);

impl Surplus {
    /// Whether a removal can have removed what an insertion of this class put in.
    pub(super) fn allows(&self, removal: &Item, class: u32) -> bool {
        if removal.must { removal.class == class + 1 } else { self.0[class as usize / 2] }
    }
}

pub(super) fn is_pending_removal(item: &Item) -> bool {
    item.class == EMPTY && !item.must
}

/// Looks for a violation of a queue in which values repeat, given their number.
type Repeated = fn(&History, &Problem, usize) -> Option<Found>;

pub(super) fn decide(history: &History, indices: &[u32], watch: &Watch<'_>, repeated: Repeated) -> Option<Found> {
    let (problem, values) = classified(history, indices, ("enqueue", "dequeue"), watch, |value| value)?;
    // Until it gets a value, such a dequeue is like one that found none: without a return, that constrains nothing.
    let pending: Vec<u32> =
        (0..).zip(&problem.items).filter(|(_, item)| is_pending_removal(item)).map(|(at, _)| at).collect();
    let mut lives = match lives(&problem, values) {
        Some(Ok(lives)) => lives,
        Some(Err(twice)) => return Some(twice),
        None if pending.is_empty() => return repeated(history, &problem, values),
        None => return None,
    };
    let value = |put: u32| problem.items[put as usize].class as usize / 2;
    let puts = problem.returns.iter().copied().filter(|&item| is_put(problem.items[item as usize].class));
    let remaining: Vec<u32> = puts.filter(|&put| lives[value(put)].taken.is_none()).collect();
    remaining.iter().zip(&pending).for_each(|(&put, &dequeue)| lives[value(put)].taken = Some(dequeue));
    match pattern(&problem, &lives) {
        Some(Found::Violated { mut core, .. }) if !pending.is_empty() => {
            // The argument needs all pending dequeues, and the earlier values that use them up.
            let index = |item: &u32| problem.items[*item as usize].index;
            let last = remaining.iter().rposition(|put| core.binary_search(&index(put)).is_ok());
            core.extend(last.iter().flat_map(|&last| &remaining[..last]).map(index));
            core.extend(pending.iter().map(index));
            super::violated(core)
        }
        found => found.or_else(|| holds_if_intervals(&problem)),
    }
}

/// A forbidden pattern, if there is one.
pub(super) fn pattern(problem: &Problem, lives: &[Life]) -> Option<Found> {
    never_put(problem, lives).or_else(|| out_of_order(problem, lives)).or_else(|| not_empty(problem, lives))
}

/// Insertions and removals in the order of their calls, and the number of different values: the class of an insertion is
/// twice the number of its value, and that of its removal one more. `None` if the output of a removal is unknown.
/// `value` extracts the value from an input or output.
pub(super) fn operations<'h>(
    history: &'h History,
    indices: &[u32],
    names: (&str, &str),
    watch: &Watch<'_>,
    value: impl Fn(&'h Value) -> &'h Value,
) -> Option<(Problem, usize)> {
    let found = classified(history, indices, names, watch, value);
    found.filter(|(problem, _)| !problem.items.iter().any(is_pending_removal))
}

/// The same, with the class [`EMPTY`] for removals whose output is unknown.
pub(super) fn classified<'h>(
    history: &'h History,
    indices: &[u32],
    (put, take): (&str, &str),
    watch: &Watch<'_>,
    value: impl Fn(&'h Value) -> &'h Value,
) -> Option<(Problem, usize)> {
    let kinds = kinds(history, indices, &[&[put], &[take]])?;
    let ops = history.operations();
    let mut numbers = Numbers::with_capacity(indices.len() / 2);
    let mut classes = Vec::with_capacity(indices.len());
    for (i, (&index, &kind)) in indices.iter().zip(&kinds).enumerate() {
        watch.go_on(i)?;
        let op = &ops[index as usize];
        if kind == PUT && op.input.is_nil() {
            return None;
        }
        classes.push(match (kind, op.output.is_nil()) {
            (PUT, _) => 2 * numbers.of(value(&op.input)),
            (_, false) if known(history, index) => 2 * numbers.of(value(&op.output)) + 1,
            _ => EMPTY,
        });
    }
    let problem = Problem::order(history, indices, &classes, |_| false, watch.ties);
    watch.go_on(0)?;
    Some((problem, numbers.len()))
}

/// The operations on each value, or a value that was removed twice. `None` if one was inserted twice.
pub(super) fn lives(problem: &Problem, values: usize) -> Option<Result<Vec<Life>, Found>> {
    let mut lives = vec![Life::default(); values];
    let mut twice = None;
    for (i, item) in problem.items.iter().enumerate().filter(|(_, item)| item.class != EMPTY) {
        let life = &mut lives[item.class as usize / 2];
        let part = if is_put(item.class) { &mut life.put } else { &mut life.taken };
        match part.replace(i as u32) {
            None => {}
            Some(_) if is_put(item.class) => return None,
            Some(other) => twice = twice.or(Some((item.class / 2, other, i as u32))),
        }
    }
    if let Some((value, first, second)) = twice {
        let found = violated(problem, &[lives[value as usize].put, Some(first), Some(second)]);
        return found.map(Err);
    }
    Some(Ok(lives))
}

pub(super) fn violated(problem: &Problem, items: &[Option<u32>]) -> Option<Found> {
    super::violated(items.iter().flatten().map(|&item| problem.items[item as usize].index).collect())
}

pub(super) fn never_put(problem: &Problem, lives: &[Life]) -> Option<Found> {
    lives.iter().find_map(|life| match (life.put, life.taken) {
        (None, Some(_)) => violated(problem, &[life.taken]),
        (Some(put), Some(taken)) if problem.items[taken as usize].ret < problem.items[put as usize].call => {
            violated(problem, &[life.put, life.taken])
        }
        _ => None,
    })
}

/// The rank of the call of a value's dequeue.
fn leaves(problem: &Problem, life: &Life) -> u32 {
    life.taken.map_or(NEVER, |taken| problem.items[taken as usize].call)
}

fn out_of_order(problem: &Problem, lives: &[Life]) -> Option<Found> {
    let life_of = |item: u32| &lives[problem.items[item as usize].class as usize / 2];
    let mut returns = problem.returns.iter().copied().peekable();
    // Of the values whose enqueue already returned, the one that is dequeued last.
    let mut last: Option<(u32, u32)> = None;
    for item in problem.items.iter().filter(|item| is_put(item.class)) {
        while let Some(a) = returns.next_if(|&a| problem.items[a as usize].ret < item.call) {
            if is_put(problem.items[a as usize].class) {
                let leaves = leaves(problem, life_of(a));
                if last.is_none_or(|(latest, _)| latest < leaves) {
                    last = Some((leaves, a));
                }
            }
        }
        let b = &lives[item.class as usize / 2];
        if let (Some((leaves, a)), Some(taken)) = (last, b.taken)
            && problem.items[taken as usize].ret < leaves
        {
            return violated(problem, &[Some(a), life_of(a).taken, b.put, b.taken]);
        }
    }
    None
}

fn not_empty(problem: &Problem, lives: &[Life]) -> Option<Found> {
    // The interval in which each value is certainly present.
    let mut there: Vec<(u32, u32, &Life)> = (lives.iter())
        .filter_map(|life| Some((problem.items[life.put? as usize].ret, leaves(problem, life), life)))
        .filter(|(from, to, _)| from < to)
        .collect();
    there.order_by_number(|&(from, to, _)| (from, to));
    let empties = problem.items.iter().enumerate().filter(|(_, item)| item.class == EMPTY);
    let core = covered(&there, empties.map(|(i, item)| (i as u32, item.call, item.ret)))?;
    violated(problem, &core)
}

/// Finds the first interval (item, from, to) during which at all times some value is certainly present; returns it with
/// the operations on the values that show this. `there` has the presence intervals in order of their start.
pub(super) fn covered(
    there: &[(u32, u32, &Life)],
    asked: impl Iterator<Item = (u32, u32, u32)>,
) -> Option<Vec<Option<u32>>> {
    // Maximal intervals without a gap: start, end, and the index of the first element of `there` in it.
    let mut stretches: Vec<(u32, u32, usize)> = Vec::new();
    for (i, &(from, to, _)) in there.iter().enumerate() {
        match stretches.last_mut() {
            Some((_, end, _)) if from < *end => *end = to.max(*end),
            _ => stretches.push((from, to, i)),
        }
    }
    for (item, from, to) in asked {
        let Some(at) = stretches.partition_point(|stretch| stretch.0 < from).checked_sub(1) else { continue };
        if stretches[at].1 > to {
            let mut core = vec![Some(item)];
            cover(&there[stretches[at].2..], from, to, &mut core);
            return Some(core);
        }
    }
    None
}

/// A few values that together cover the interval from `from` to `to`: at each point, the one that stays longest.
fn cover(there: &[(u32, u32, &Life)], from: u32, to: u32, core: &mut Vec<Option<u32>>) {
    let (mut reached, mut next) = (from, 0);
    while reached < to {
        let mut best: Option<(u32, &Life)> = None;
        while let Some(&(begin, end, life)) = there.get(next)
            && begin < reached
        {
            if best.is_none_or(|(latest, _)| latest < end) {
                best = Some((end, life));
            }
            next += 1;
        }
        let Some((end, life)) = best.filter(|&(end, _)| end > reached) else { return };
        core.extend([life.put, life.taken]);
        reached = end;
    }
}
