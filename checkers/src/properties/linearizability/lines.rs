//! Lets the order of the lines propose a linearization, in turns with the methods that decide.
//!
//! On a coarse clock, most orders that a search tries never happened, and the log often shows that ([`Ties::Lines`]). The
//! proposal runs the same methods on fewer orders. If the lines are in no meaningful order, it is usually refuted at once.

use super::{Engine, Partition};
use crate::budget::{Budget, Shrink};
use crate::search::problem::Ties;
use crate::verdict::{Cause, CauseKind, Verdict};

/// The steps of the first turn, in any case and for each operation.
const FIRST: u64 = 1 << 16;
const FIRST_PER_OPERATION: u64 = 64;
/// Each turn starts again with so many times the steps, so all turns together take little longer than the last one.
const GROWTH: u64 = 8;
/// So many turns is the proposal ahead if the lines are plausible. It is then the same problem with far fewer orders.
const LEAD: u32 = 3;

impl Partition<'_> {
    /// Decides the object by all methods.
    pub(super) fn decide_in_turns(&self, budget: &Budget) -> Verdict {
        let lines = self.history.line_order();
        if lines.is_none_or(|lines| self.indices.iter().all(|&index| lines.calls[index as usize] == 0)) {
            return self.decide(Engine::Auto, budget);
        }

        let share = if lines.is_some_and(|lines| lines.is_plausible) { GROWTH.pow(LEAD) } else { 1 };
        let mut steps = self.first_turn();
        loop {
            let verdict = self.decide(Engine::Auto, &budget.at_most(steps));
            let is_last = match &verdict {
                Verdict::Unknown(Cause { kind: CauseKind::Steps, .. }) => steps >= budget.steps.unwrap_or(u64::MAX),
                Verdict::Unknown(Cause { kind: CauseKind::Memory, .. }) => true,
                _ => return verdict,
            };

            let allowed = if is_last { u64::MAX } else { steps.saturating_mul(share) };
            match self.propose(&budget.at_most(allowed)) {
                holds @ Verdict::Holds(_) => return holds,
                // The turn that ran out of steps knows how far it got, and what would help.
                _ if let (Some(kind), Verdict::Unknown(cause)) = (budget.stop.raised(), &verdict) => {
                    return Verdict::Unknown(Cause { kind, ..cause.clone() });
                }
                _ if is_last => return verdict,
                Verdict::Unknown(Cause { kind: CauseKind::Steps, .. })
                    if allowed < budget.steps.unwrap_or(u64::MAX) =>
                {
                    steps = steps.saturating_mul(GROWTH);
                }
                _ => return self.decide(Engine::Auto, budget),
            }
        }
    }

    /// The steps in which an easy object is decided.
    pub(super) fn first_turn(&self) -> u64 {
        FIRST + FIRST_PER_OPERATION * self.indices.len() as u64
    }

    /// The verdict if the lines break the ties. Only "holds" says anything about the history.
    pub(super) fn propose(&self, budget: &Budget) -> Verdict {
        Partition { ties: Ties::Lines, shrink: Shrink::Off, ..*self }.decide(Engine::Auto, budget)
    }
}
