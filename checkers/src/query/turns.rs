//! Shares the time of a check among the consistency levels.
//!
//! All levels first get few steps, and the undecided ones eight times as many in each further round. So cheap verdicts come
//! first, and a timeout costs only those that need long.

use super::{Prepared, Query, QueryError};
use crate::budget::Budget;
use crate::properties::Standing;
use crate::properties::linearizability::is_per_key;
use crate::verdict::{Cause, CauseKind, Outcome, Verdict};
use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;

const GROWTH: u64 = 8;
const FIRST_STEPS: u64 = 1 << 16;
/// Enough for a search that hardly goes back. A valid history then needs only its strongest level.
const FIRST_STEPS_PER_OPERATION: u64 = 64;

impl Prepared<'_> {
    /// Like [`Self::levels_by`], with at most so many steps for a level. `check` gets this history with the budget of a round.
    #[doc(hidden)]
    pub fn levels_in_turns(
        &self,
        most_steps: u64,
        check: impl Fn(&Prepared<'_>, &'static str) -> Outcome,
    ) -> Result<Vec<Standing>, QueryError> {
        let earlier: RefCell<BTreeMap<&str, Outcome>> = RefCell::default();
        let mut steps = most_steps.min(FIRST_STEPS + FIRST_STEPS_PER_OPERATION * self.history.len() as u64);
        loop {
            let query =
                Query { budget: Budget { steps: Some(steps), ..self.query.budget.clone() }, ..self.query.clone() };
            let prepared = self.again(self.history, &query)?;
            let needs_more = Cell::new(false);

            let levels = prepared.levels_by(|level| {
                let known = earlier.borrow_mut().remove(level);
                let outcome = match known {
                    Some(known) if !may_improve(&known) => known,
                    known => better(check(&prepared, level), known),
                };
                needs_more.set(needs_more.get() || may_improve(&outcome));
                earlier.borrow_mut().insert(level, outcome.clone());
                outcome
            });

            if !needs_more.get() || steps == most_steps {
                return Ok(levels);
            }
            if let Some(stop) = query.budget.stop.raised() {
                return Ok(stopped_by(stop, levels));
            }
            // A round with nearly all steps would only be repeated.
            steps = Some(steps.saturating_mul(GROWTH)).filter(|steps| *steps <= most_steps / 2).unwrap_or(most_steps);
        }
    }
}

/// Blames the stop for the levels that ran out of steps, since the next round would have given them more.
fn stopped_by(stop: CauseKind, mut levels: Vec<Standing>) -> Vec<Standing> {
    for outcome in levels.iter_mut().filter_map(|level| level.outcome.as_mut()) {
        if let Verdict::Unknown(Cause { kind: kind @ CauseKind::Steps, .. }) = &mut outcome.verdict {
            *kind = stop;
        }
    }
    levels
}

/// Whether more steps may tell more.
fn may_improve(outcome: &Outcome) -> bool {
    match &outcome.verdict {
        // The searches for a start or a gap report a lack of steps as missing data.
        Verdict::Unknown(cause) => cause.kind != CauseKind::Memory,
        Verdict::Violated(_) => !outcome.unknown.is_empty(),
        holds @ Verdict::Holds(_) => is_per_key(holds),
    }
}

/// A round that is stopped must not lose a verdict of the one before.
fn better(new: Outcome, old: Option<Outcome>) -> Outcome {
    match &new.verdict {
        Verdict::Unknown(Cause { kind: CauseKind::Timeout | CauseKind::Cancelled, .. }) => {
            old.filter(|old| !matches!(old.verdict, Verdict::Unknown(_))).unwrap_or(new)
        }
        _ => new,
    }
}
