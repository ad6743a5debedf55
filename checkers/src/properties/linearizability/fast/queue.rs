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
//! A queue without an order has only patterns 1, 2 and 4. Without them, each dequeue that returned null has a moment at which
//! no value is certainly present. Every value can then be enqueued and dequeued between two consecutive such moments.
//!
//! If a value is enqueued several times, [`super::copies`] finds most violations, and [`super::pairs`] decides the rest.
//!
//! The third pattern is found by a sweep over the enqueues that keeps the latest dequeue among those already returned;
//! the fourth by merging the intervals in which values are present. Time O(n log n).

use super::{Found, Watch, argued, holds_if_intervals, holds_in_order, kinds, known};
use crate::explain::words;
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

/// Items for which no valid order exists, as they are found in [`Life`]s.
pub(super) type Core = Vec<Option<u32>>;

/// Looks for a forbidden pattern.
type Pattern = fn(&Problem, &[Life]) -> Option<Core>;

/// Looks for a violation of a queue in which values repeat, given their number.
type Repeated = fn(&History, &Problem, usize) -> Option<Found>;

pub(super) fn fifo(history: &History, indices: &[u32], watch: &Watch<'_>, repeated: Repeated) -> Option<Found> {
    decide(history, indices, watch, pattern, repeated, |problem, _, _| holds_if_intervals(problem))
}

pub(super) fn unordered(history: &History, indices: &[u32], watch: &Watch<'_>) -> Option<Found> {
    let pattern: Pattern = |problem, lives| never_put(problem, lives).or_else(|| not_empty(problem, lives));
    decide(
        history,
        indices,
        watch,
        pattern,
        |_, _, _| None,
        |problem, lives, watch| holds_in_order(problem, watch, || shortest_stays(problem, lives)),
    )
}

/// A valid order of an unordered queue: each value stays as briefly as it can, and a dequeue that found nothing waits until the
/// queue is empty.
fn shortest_stays(problem: &Problem, lives: &[Life]) -> Vec<u32> {
    let item = |at: u32| &problem.items[at as usize];
    let found_nothing = |at: u32| item(at).class == EMPTY && item(at).must;
    let empties = problem.returns.iter().copied().filter(|&at| found_nothing(at));
    let mut moments: Vec<(u32, u32)> = empties.map(|at| (item(at).call, at)).collect();
    for life in lives {
        match (life.put, life.taken) {
            (Some(put), Some(taken)) => {
                let leaves = item(put).call.max(item(taken).call);
                moments.extend([(leaves.min(item(put).ret), put), (leaves, taken)]);
            }
            (Some(put), None) if item(put).must => moments.push((item(put).ret, put)),
            _ => {}
        }
    }
    moments.order_by_number(|&(moment, _)| moment);

    let (mut order, mut waiting) = (Vec::new(), Vec::new());
    let mut size = 0;
    for (_, at) in moments {
        if found_nothing(at) {
            waiting.push(at);
        } else {
            size += if is_put(item(at).class) { 1 } else { -1 };
            order.push(at);
        }
        if size == 0 {
            order.append(&mut waiting);
        }
    }
    order
}

fn decide(
    history: &History,
    indices: &[u32],
    watch: &Watch<'_>,
    pattern: Pattern,
    repeated: Repeated,
    holds: fn(&Problem, &[Life], &Watch<'_>) -> Option<Found>,
) -> Option<Found> {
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
    let Some(core) = pattern(&problem, &lives) else { return holds(&problem, &lives, watch) };
    if pending.is_empty() {
        return violated(&problem, &core);
    }
    // The argument needs the earlier values, which use up the pending dequeues.
    let mut core: Vec<u32> = core.into_iter().flatten().collect();
    core.sort_unstable();
    let last = remaining.iter().rposition(|put| core.binary_search(put).is_ok());
    core.extend(last.iter().flat_map(|&last| &remaining[..last]));
    despite_timeouts(history, &problem, core)
}

/// Items for which no valid order exists, whatever the removals that never returned did.
pub(super) fn despite_timeouts(history: &History, problem: &Problem, mut core: Vec<u32>) -> Option<Found> {
    let item = |at: u32| &problem.items[at as usize];
    core.retain(|&at| !is_pending_removal(item(at)));
    let failed = core.iter().copied().max_by_key(|&at| (!is_put(item(at).class), item(at).ret))?;
    let quoted = words(history, item(failed).index);
    let text = format!("no valid order allows `{quoted}`, whichever values the removals that timed out took");
    core.insert(0, failed);
    argued(problem, &core, "refused", text)
}

/// A forbidden pattern of a FIFO queue, if there is one.
pub(super) fn pattern(problem: &Problem, lives: &[Life]) -> Option<Core> {
    never_put(problem, lives).or_else(|| out_of_order(problem, lives)).or_else(|| not_empty(problem, lives))
}

/// Insertions and removals in the order of their calls, and the number of different values: the class of an insertion is
/// twice the number of its value, and that of its removal one more, or [`EMPTY`]. `value` extracts the value from an input or
/// output.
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

pub(super) fn never_put(problem: &Problem, lives: &[Life]) -> Option<Core> {
    lives.iter().find_map(|life| match (life.put, life.taken) {
        (None, Some(_)) => Some(vec![life.taken]),
        (Some(put), Some(taken)) if problem.items[taken as usize].ret < problem.items[put as usize].call => {
            Some(vec![life.put, life.taken])
        }
        _ => None,
    })
}

/// The rank of the call of a value's dequeue.
fn leaves(problem: &Problem, life: &Life) -> u32 {
    life.taken.map_or(NEVER, |taken| problem.items[taken as usize].call)
}

fn out_of_order(problem: &Problem, lives: &[Life]) -> Option<Core> {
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
            return Some(vec![Some(a), life_of(a).taken, b.put, b.taken]);
        }
    }
    None
}

fn not_empty(problem: &Problem, lives: &[Life]) -> Option<Core> {
    // The interval in which each value is certainly present.
    let mut there: Vec<(u32, u32, &Life)> = (lives.iter())
        .filter_map(|life| Some((problem.items[life.put? as usize].ret, leaves(problem, life), life)))
        .filter(|(from, to, _)| from < to)
        .collect();
    there.order_by_number(|&(from, to, _)| (from, to));
    let empties = problem.items.iter().enumerate().filter(|(_, item)| item.class == EMPTY);
    covered(&there, empties.map(|(i, item)| (i as u32, item.call, item.ret)))
}

/// Finds the first interval (item, from, to) during which at all times some value is certainly present; returns it with
/// the operations on the values that show this. `there` has the presence intervals in order of their start.
pub(super) fn covered(there: &[(u32, u32, &Life)], asked: impl Iterator<Item = (u32, u32, u32)>) -> Option<Core> {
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
fn cover(there: &[(u32, u32, &Life)], from: u32, to: u32, core: &mut Core) {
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
