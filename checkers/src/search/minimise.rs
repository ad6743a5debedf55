//! Minimizes a counterexample: finds the few operations that a violation depends on.
//!
//! An operation is *relaxed* rather than removed: it may have taken effect in its interval, or not. The result is
//! therefore a statement about the whole history: no valid order exists for these operations, *whatever the others
//! did*. (Removing operations altogether would find smaller sets that prove nothing: a lone read of 1 is a violation by
//! itself, but not if 1 was written.) The result also violates the property as a separate history.
//!
//! There are three stages. Each of them only weakens the constraints:
//!
//! 1. Operations after the return that no order could pass are irrelevant. Operations that were pending at that return
//!    may have happened or not.
//! 2. Usually only the last few operations before that return matter. The history is cut ([`super::cut`]) at the latest
//!    point that still leaves a violation, which is found by doubling.
//! 3. The remaining operations are relaxed one by one (first in halves) if a violation remains without them. Weaker
//!    constraints never cause a violation, so one pass is enough: the result is minimal. A cut weakens more than
//!    necessary, so after a cut a last pass tries the few remaining operations on the whole history.

use super::cut::{before_cut, leave_out, until, window};
use super::dive;
use super::problem::Problem;
use super::race;
use super::{Answer, Engine, Failure};
use crate::budget::{Budget, Meter};
use crate::specification::Transitions;

/// The result of minimization.
pub(crate) struct Minimal {
    /// The part of the problem that is violated; its items with `must` are the operations to show.
    pub(crate) problem: Problem,
    /// Whether the result is minimal.
    pub(crate) minimal: bool,
    /// Whether the budget ran out.
    pub(crate) is_limited: bool,
}

/// Relaxes as many operations as it can within a budget; `None` if it made no progress.
pub(crate) fn minimise(
    problem: &Problem,
    table: &mut Transitions<'_>,
    failure: &Failure,
    budget: &Budget,
) -> Option<Minimal> {
    let last = problem.items[failure.item? as usize].ret;
    let mut trials = Trials { table, meter: budget.meter(), limited: false };
    // Order constraints beyond ranks are dropped if they depend on omitted operations. With them, more operations might
    // turn out to be superfluous.
    let exact = problem.is_interval_order() && !problem.is_loose;
    let prefix = until(problem, trials.table, last);
    if let findings @ [_, ..] = trials.table.findings() {
        let problem = leave_out(&prefix, trials.table, |_, item| !findings[item.class as usize].is_core);
        let minimal = findings.iter().any(|finding| finding.is_minimal);
        return findings.iter().any(|finding| finding.is_core).then_some(Minimal {
            problem,
            minimal,
            is_limited: !minimal,
        });
    }
    // An engine that fails at a return has not used any later operation, so there is no need to search again.
    if !problem.is_interval_order() && !trials.is_violated(&prefix) {
        let called = problem.select(|_, item| (item.call < last).then_some(*item));
        return trials.limited.then_some(Minimal { problem: called, minimal: false, is_limited: true });
    }
    let Some(window) = trials.cut(&prefix, last) else {
        let problem = trials.thin_out(prefix);
        return Some(Minimal { problem, minimal: exact && !trials.limited, is_limited: trials.limited });
    };
    let window = trials.thin_out(window);
    let core: Vec<u32> = must(&window).iter().map(|&i| window.items[i as usize].index).collect();
    let whole = leave_out(&prefix, trials.table, |_, item| !core.contains(&item.index));
    let problem = if trials.is_violated(&whole) { trials.thin_out(whole) } else { window };
    Some(Minimal { problem, minimal: exact && !trials.limited, is_limited: trials.limited })
}

/// The failure with the states that were possible there, if the search stays within a budget. First tries the
/// last few operations, which often leave only one state.
pub(crate) fn locate(problem: &Problem, table: &mut Transitions<'_>, failure: Failure, budget: &Budget) -> Failure {
    let Some(last) = failure.item.map(|item| problem.items[item as usize].ret) else { return failure };
    let mut meter = budget.meter();
    let prefix = until(problem, table, last);
    let mut search = |problem: &Problem, table: &mut Transitions<'_>| match race::decide(
        problem,
        table,
        &mut meter,
        Engine::Frontier,
    ) {
        Ok((Answer::Violated(found), _)) => {
            let index = found.item.map(|item| problem.items[item as usize].index);
            Some((index, found.states))
        }
        _ => None,
    };
    let place = |index: Option<u32>| (0..).zip(&problem.items).find(|(_, item)| Some(item.index) == index);
    let starts = if problem.is_interval_order() { before_cut(problem, table) } else { None };
    let mut back = 4;
    while let Some(starts) = &starts
        && back < prefix.returns.len()
    {
        let at = prefix.items[prefix.returns[prefix.returns.len() - 1 - back] as usize].ret;
        let window = window(&prefix, table, at, starts);
        if let Some((index, states)) = search(&window, table)
            && states.len() == 1
            && index == failure.item.map(|item| problem.items[item as usize].index)
        {
            return Failure { states, ..failure };
        }
        back *= 4;
    }
    match search(&prefix, table) {
        Some((index, states)) => Failure { item: place(index).map(|(item, _)| item), states },
        None => failure,
    }
}

/// The items that must have happened.
fn must(problem: &Problem) -> Vec<u32> {
    (0..problem.items.len() as u32).filter(|&i| problem.items[i as usize].must).collect()
}

struct Trials<'t, 'm, 'b> {
    table: &'t mut Transitions<'m>,
    meter: Meter<'b>,
    limited: bool,
}

impl Trials<'_, '_, '_> {
    /// Whether the problem is violated, and the search can prove it within the budget.
    fn is_violated(&mut self, problem: &Problem) -> bool {
        match dive::finds_order(problem, self.table, &mut self.meter) {
            Ok(false) => {}
            found => {
                self.limited |= found.is_err();
                return false;
            }
        }

        // Short searches never count their memory, but the states of all of them add up.
        let held = self.meter.hold(self.table.bytes()).map_err(|kind| (kind, 0));
        match held.and_then(|()| race::decide(problem, self.table, &mut self.meter, Engine::Frontier)) {
            Ok((answer, _)) => matches!(answer, Answer::Violated(_)),
            Err(_) => {
                self.limited = true;
                false
            }
        }
    }

    /// Relaxes operations as long as a violation remains.
    fn thin_out(&mut self, mut problem: Problem) -> Problem {
        let mut chunk = (must(&problem).len() / 2).max(1);
        let mut from = 0;
        while !self.limited {
            let musts = must(&problem);
            if from >= musts.len() {
                if chunk == 1 {
                    break;
                }
                (from, chunk) = (0, chunk / 2);
                continue;
            }
            let out = &musts[from..(from + chunk).min(musts.len())];
            let weaker = leave_out(&problem, self.table, |i, _| out.binary_search(&i).is_ok());
            if self.is_violated(&weaker) {
                problem = weaker;
            } else {
                from += chunk;
            }
        }
        problem
    }

    /// The problem after the latest cut (of those tried) that leaves it violated.
    fn cut(&mut self, problem: &Problem, last: u32) -> Option<Problem> {
        let starts = before_cut(problem, self.table)?;
        let mut back = 2;
        while back < problem.returns.len() {
            let at = problem.items[problem.returns[problem.returns.len() - 1 - back] as usize].ret;
            debug_assert!(at < last, "a cut lies before the failure");
            let window = window(problem, self.table, at, &starts);
            if self.is_violated(&window) {
                return Some(window);
            }
            if self.limited {
                return None;
            }
            back *= 2;
        }
        None
    }
}
