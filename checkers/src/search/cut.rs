//! Proves a violation from the few operations before it.
//!
//! Most violations at a return do not depend on the distant past: they remain for *every* state that the object can
//! reach. Then the history can be cut shortly before that return. Everything that returned before the cut is replaced
//! by "the object was in any reachable state", and operations that were pending at the cut may have happened or not.
//! Every valid order of the whole history is, from the cut on, a valid order of the remaining part. So if no valid
//! order exists for the remaining part, none exists for the whole history. The converse does not hold.
//!
//! This refutes a history at the cost of a few operations instead of a search through all of it, and it yields the few
//! operations to show in the counterexample.

use super::frontier::Frontier;
use super::problem::{Item, NEVER, Problem};
use super::window::{Layout, Mask};
use super::{Answer, Failure, Progress};
use crate::budget::Meter;
use crate::specification::Transitions;
use crate::verdict::CauseKind;

/// A history with more reachable states than this is not cut; with more classes, the states are not computed.
const STATES: usize = 256;
const CLASSES: usize = 1024;

/// The maximum number of returns before the failing operation's call at which a quick refutation begins.
const FAR: usize = 256;

/// Relaxes operations, so that they may or may not have happened; relaxed pure operations are removed.
pub(crate) fn leave_out(problem: &Problem, table: &Transitions<'_>, out: impl Fn(u32, &Item) -> bool) -> Problem {
    problem.select(|i, item| match item.must && out(i, item) {
        false => Some(*item),
        true => (!table.is_pure(item.class)).then_some(Item { must: false, ..*item }),
    })
}

/// The items that matter for the return at rank `last`.
pub(crate) fn until(problem: &Problem, table: &Transitions<'_>, last: u32) -> Problem {
    problem.select(|_, item| {
        if item.call > last {
            None
        } else if item.ret <= last {
            Some(*item)
        } else {
            (!table.is_pure(item.class)).then_some(Item { must: false, ret: NEVER, ..*item })
        }
    })
}

/// The rest of a problem after a cut just before the return at rank `at`, starting in any of the states `starts`.
pub(crate) fn window(problem: &Problem, table: &Transitions<'_>, at: u32, starts: &[u32]) -> Problem {
    let mut window = problem.select(|_, item| {
        let open = item.must && item.call < at;
        if item.ret < at || (open && table.is_pure(item.class)) {
            return None;
        }
        Some(Item { must: item.must && !open, ..*item })
    });
    window.starts = starts.to_vec();
    window
}

/// States that stand for all that the object can be in before a cut, if there are few or if one stands for all.
pub(crate) fn before_cut(problem: &Problem, table: &mut Transitions<'_>) -> Option<Vec<u32>> {
    // It allows too much to refute a history soon, but once a violation is known, it shows which operations suffice.
    table.any_state().map(|any| vec![any]).or_else(|| reachable(problem, table))
}

/// All states that are reachable by operations of the problem, if there are few.
fn reachable(problem: &Problem, table: &mut Transitions<'_>) -> Option<Vec<u32>> {
    let mut known = vec![false; problem.items.iter().map(|item| item.class as usize + 1).max()?];
    let mut classes = Vec::new();
    for item in &problem.items {
        if !std::mem::replace(&mut known[item.class as usize], true) && !table.is_pure(item.class) {
            classes.push(item.class);
        }
    }
    if classes.len() > CLASSES {
        return None;
    }
    let mut states = problem.starts.clone();
    let mut at = 0;
    while let Some(&state) = states.get(at) {
        at += 1;
        for &class in &classes {
            let next = table.next(state, class);
            let mut choice = 0;
            while let Some(state) = table.nth(next, choice) {
                choice += 1;
                if !states.contains(&state) {
                    states.push(state);
                }
            }
            if states.len() > STATES {
                return None;
            }
        }
    }
    Some(states)
}

/// Whether the return of `item` can be proven impossible from the few operations before it, within a number of steps
/// for each attempt. The states at the failure are given only if they are certain: a cut allows more than the history.
///
/// # Errors
/// The limit that was reached.
pub(crate) fn refute(
    problem: &Problem,
    table: &mut Transitions<'_>,
    meter: &mut Meter<'_>,
    item: u32,
    fuel: u64,
) -> Result<Option<Failure>, CauseKind> {
    if !problem.is_interval_order() {
        return Ok(None);
    }
    let Item { call, ret: last, class, .. } = problem.items[item as usize];
    let Some(starts) = reachable(problem, table) else { return Ok(None) };
    if starts.iter().all(|&state| table.next(state, class).is_none()) {
        return Ok(Some(Failure { item: Some(item), states: certain(starts) }));
    }
    // After a cut behind its call, it would be unknown whether the operation had happened before.
    let before = problem.returns.partition_point(|&other| problem.items[other as usize].ret < call);
    let prefix = until(problem, table, last);
    let mut back = 0;
    while back <= FAR.min(before) {
        let at = if back == 0 { call } else { problem.items[problem.returns[before - back] as usize].ret };
        let window = window(&prefix, table, at, &starts);
        let layout = Layout::new(&window);
        let answer = match layout.slot_count {
            0..=64 => attempt::<[u64; 1]>(&layout, table, meter, fuel)?,
            65..=128 => attempt::<[u64; 2]>(&layout, table, meter, fuel)?,
            _ => attempt::<Box<[u64]>>(&layout, table, meter, fuel)?,
        };
        match answer {
            Progress::Done(Answer::Violated(failure)) => {
                let index = failure.item.map(|item| window.items[item as usize].index);
                let item = (0..).zip(&problem.items).find(|(_, item)| Some(item.index) == index).map(|(i, _)| i);
                return Ok(Some(Failure { item, states: certain(failure.states) }));
            }
            Progress::Done(Answer::Holds(_)) => back = (4 * back).max(2),
            // Larger windows take even longer.
            Progress::Paused => return Ok(None),
        }
    }
    Ok(None)
}

/// Some order reached the failure, so if only one state is possible there, that one is.
pub(crate) fn certain(states: Vec<u32>) -> Vec<u32> {
    if states.len() == 1 { states } else { Vec::new() }
}

fn attempt<M: Mask>(
    layout: &Layout<'_>,
    table: &mut Transitions<'_>,
    meter: &mut Meter<'_>,
    fuel: u64,
) -> Result<Progress, CauseKind> {
    Frontier::<M>::new(layout).run(table, meter, fuel)
}
