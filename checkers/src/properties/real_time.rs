//! A shortcut for the levels that do not respect real time: most histories do, and then they have all these levels.

use super::sessions::{InSession, follows_real_time};
use super::{Subject, linearizability, strongest};
use crate::budget::{Budget, Shrink};
use crate::verdict::{Verdict, Witness};
use rayon::prelude::*;

/// Steps for the first attempt, for each operation and in any case.
const FIRST: u64 = 1 << 10;
const FIRST_AT_LEAST: u64 = 1 << 20;

/// The budget of a first attempt on this many operations.
pub(super) fn attempt(operations: usize, budget: &Budget) -> Budget {
    let steps = (FIRST * operations as u64).max(FIRST_AT_LEAST).min(budget.steps.unwrap_or(u64::MAX));
    Budget { steps: Some(steps), ..budget.clone() }
}

/// "Holds", if a short search finds the history linearizable. Most are.
pub(super) fn by_real_time(subject: &Subject<'_>, ops: &[InSession], budget: &Budget) -> Option<Verdict> {
    let subject = Subject { shrink: Shrink::Off, ..*subject };
    if !follows_real_time(subject.history, ops) {
        return None;
    }

    let separately = || {
        let decided = subject.objects.par_iter().map(|object| {
            let verdict = linearizability::decide(&subject, object, &attempt(object.1.len(), budget));
            if matches!(verdict, Verdict::Holds(_)) { Ok(verdict) } else { Err(verdict) }
        });
        decided.collect::<Result<_, _>>().unwrap_or_else(|failure| vec![failure])
    };
    let verdicts = linearizability::decide_together(&subject, &attempt(ops.len(), budget), separately);
    let holds = verdicts.iter().all(|it| matches!(it, Verdict::Holds(_)) && !linearizability::is_per_key(it));
    holds.then(|| Verdict::Holds(Witness { engine: strongest::ENGINE, ..Witness::default() }))
}
