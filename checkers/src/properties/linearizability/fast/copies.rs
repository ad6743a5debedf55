//! Queues in which values repeat: tells the copies of each value apart, so that all values differ.
//!
//! A queue removes the copies of a value in the order of their insertion, so the i-th removal of a value returns its i-th
//! copy. Equal operations can be exchanged: if of two insertions (or removals) of a value one was called first and also
//! returned first, it can be assumed to take effect first. So if no operation is *nested* in an equal one, which copy each
//! operation is about follows from the intervals, and [`super::queue`] decides.
//!
//! An operation around an equal one takes effect before or after it. Either choice shortens its interval, so that they
//! are no longer nested, and one of the two choices has a valid order if the history has one. To exclude most choices
//! early, the method first looks at intervals that allow more: the i-th copy is inserted between the i-th call and the
//! i-th return of an insertion of this value, and removed likewise.

use super::queue::{EMPTY, lives, pattern};
use super::{Found, Watch, holds_if_intervals};
use crate::search::problem::{Item, NEVER, Problem};

/// The maximum number of intervals to look at: each time, all operations are sorted.
const TRIALS: usize = 64;

/// Decides a queue with this number of different values. `None` if that takes too long, or if a value that was enqueued
/// several times has an enqueue that never returned: which copy this is, and whether there is one, is unknown.
pub(super) fn decide(problem: &Problem, values: usize, watch: &Watch<'_>) -> Option<Found> {
    let mut puts = vec![(0, false); values];
    for item in problem.items.iter().filter(|item| item.class.is_multiple_of(2)) {
        let (count, is_open) = &mut puts[item.class as usize / 2];
        (*count, *is_open) = (*count + 1, *is_open || item.ret == NEVER);
    }
    if puts.iter().any(|&(count, is_open)| count > 1 && is_open) {
        return None;
    }
    let mut search = Search { values, watch, left: TRIALS };
    match search.violation(problem)? {
        None => holds_if_intervals(problem),
        found => found,
    }
}

struct Search<'a, 'b> {
    values: usize,
    watch: &'a Watch<'b>,
    /// The number of trials that are left.
    left: usize,
}

impl Search<'_, '_> {
    /// Operations for which no valid order exists, if there is no valid order. `None` if that is not decided.
    fn violation(&mut self, problem: &Problem) -> Option<Option<Found>> {
        self.left = self.left.checked_sub(1)?;
        self.watch.go_on(0)?;
        let different = numbered(problem, self.values);
        let found = match lives(&different, different.items.len())? {
            Ok(lives) => pattern(&different, &lives),
            Err(twice) => Some(twice),
        };
        if let Some(Found::Violated { core, .. }) = found {
            return Some(super::violated(copies(problem, &different, &core)));
        }
        let Some((outer, inner)) = nested(problem, self.values) else { return Some(None) };
        let mut core = vec![problem.items[outer].index, problem.items[inner].index];
        let inner = problem.items[inner];
        for is_first in [true, false] {
            let mut half = problem.clone();
            let outer = &mut half.items[outer];
            if is_first {
                outer.ret = inner.ret;
            } else {
                outer.call = inner.call;
            }
            sort(&mut half);
            match self.violation(&half)? {
                Some(Found::Violated { core: more, .. }) => core.extend(more),
                _ => return Some(None),
            }
        }
        Some(super::violated(core))
    }
}

/// The same operations with intervals in which the i-th copy of each value is inserted and removed, as operations on
/// different values.
fn numbered(problem: &Problem, values: usize) -> Problem {
    let mut returns = vec![Vec::new(); 2 * values];
    for &item in &problem.returns {
        let Item { class, ret, .. } = problem.items[item as usize];
        if class != EMPTY {
            returns[class as usize].push(ret);
        }
    }
    // By value: the number of its first copy.
    let mut first = vec![0; values];
    for value in 1..values {
        let copies = returns[2 * value - 2].len().max(returns[2 * value - 1].len()).max(1);
        first[value] = first[value - 1] + copies as u32;
    }
    let mut counts = vec![0; 2 * values];
    let mut different = Problem { items: problem.items.clone(), ..Problem::default() };
    for item in different.items.iter_mut().filter(|item| item.class != EMPTY) {
        let (class, count) = (item.class as usize, &mut counts[item.class as usize]);
        item.ret = returns[class].get(*count).copied().unwrap_or(NEVER);
        item.class = 2 * (first[class / 2] + *count as u32) + item.class % 2;
        *count += 1;
    }
    sort(&mut different);
    different
}

/// Orders the operations of a problem by their intervals.
fn sort(problem: &mut Problem) {
    problem.items.sort_by_key(|item| (item.call, item.ret));
    let returning = (0..).zip(&problem.items).filter(|(_, item)| item.ret != NEVER);
    let mut returns: Vec<(u32, u32)> = returning.map(|(at, item)| (item.ret, at)).collect();
    returns.sort_unstable();
    problem.returns = returns.into_iter().map(|(_, at)| at).collect();
}

/// Two equal operations, of which the first one was called before the second one and returned after it.
fn nested(problem: &Problem, values: usize) -> Option<(usize, usize)> {
    let mut last: Vec<Option<usize>> = vec![None; 2 * values];
    problem.items.iter().enumerate().filter(|(_, item)| item.class != EMPTY).find_map(|(at, item)| {
        let before = last[item.class as usize].replace(at)?;
        (problem.items[before].ret > item.ret).then_some((before, at))
    })
}

/// A violation among some copies, as operations of the history: all on the same values up to the last return, because
/// these determine which copy is which.
fn copies(problem: &Problem, different: &Problem, core: &[u32]) -> Vec<u32> {
    let shown = different.items.iter().filter(|item| core.binary_search(&item.index).is_ok());
    let last = shown.map(|item| item.ret).max().unwrap_or(NEVER);
    let classes = problem.items.iter().filter(|item| core.binary_search(&item.index).is_ok()).map(|item| item.class);
    let mut values: Vec<u32> = classes.map(|class| class / 2).collect();
    values.sort_unstable();
    let is_one = |item: &&Item| {
        item.call < last
            && if item.class == EMPTY {
                core.contains(&item.index)
            } else {
                values.binary_search(&(item.class / 2)).is_ok()
            }
    };
    problem.items.iter().filter(is_one).map(|item| item.index).collect()
}
