//! Lets the order of the lines propose a linearization, in turns with the methods that decide.
//!
//! On a coarse clock, most orders that a search tries never happened, and the log often shows that ([`Ties::Lines`]). The
//! proposal runs the same methods on fewer orders. If the lines are in no meaningful order, it is usually refuted at once.

use super::{Engine, Partition, fast};
use crate::budget::{Budget, Shrink};
use crate::search::problem::Ties;
use crate::verdict::{Cause, CauseKind, Verdict};

/// The steps of the first turn, in any case and for each operation.
const FIRST: u64 = 1 << 16;
const FIRST_PER_OPERATION: u64 = 64;
/// Each turn restarts with this multiple of the steps, so all turns together take little longer than the last one.
const GROWTH: u64 = 8;
/// The number of turns that the proposal is ahead if the lines look like a log. It then has far fewer orders to search.
const LEAD: u32 = 3;
/// The steps of the beam search beyond those of the second turn: a second or two.
const BEAM_STEPS: u64 = 1 << 25;
/// Its memory, which also bounds its time if the states are large.
const BEAM_BYTES: u64 = 128 << 20;

impl Partition<'_> {
    /// Decides the object by all methods.
    pub(super) fn decide_in_turns(&self, budget: &Budget) -> Verdict {
        let lines = self.history.line_order();
        let lines = lines.filter(|lines| self.indices.iter().any(|&index| lines.calls[index as usize] != 0));
        let Some(lines) = lines else {
            let decide = |budget: &Budget| self.decide(Engine::Auto, budget);
            return if self.needs_order { self.with_beam(decide, budget) } else { decide(budget) };
        };

        let share = if lines.is_plausible { GROWTH.pow(LEAD) } else { 1 };
        let limit = budget.steps.unwrap_or(u64::MAX);
        let mut steps = self.first_turn();
        loop {
            let cause = match self.decide(Engine::Auto, &budget.at_most(steps)) {
                Verdict::Unknown(cause) if matches!(cause.kind, CauseKind::Steps | CauseKind::Memory) => cause,
                verdict => return verdict,
            };
            let is_last = cause.kind == CauseKind::Memory || steps >= limit;

            let allowed = if is_last { limit } else { steps.saturating_mul(share) };
            let proposed = match lines.is_plausible && steps == self.first_turn() {
                true => self.with_beam(|budget| self.propose(budget), &budget.at_most(allowed)),
                false => self.propose(&budget.at_most(allowed)),
            };
            if matches!(proposed, Verdict::Holds(_)) {
                return proposed;
            }

            // The turn that ran out of steps knows how far it got, and what would help.
            if let Some(kind) = budget.stop.raised().or(is_last.then_some(cause.kind)) {
                return Verdict::Unknown(Cause { kind, ..cause });
            }
            if !is_out_of_steps(&proposed) || allowed >= limit {
                return self.decide(Engine::Auto, budget);
            }
            steps = steps.saturating_mul(GROWTH);
        }
    }

    /// Runs a method, but gives the beam search a turn if the method does not end soon.
    fn with_beam(&self, method: impl Fn(&Budget) -> Verdict, budget: &Budget) -> Verdict {
        let soon = GROWTH * self.first_turn();
        let verdict = method(&budget.at_most(soon));
        if !matches!(verdict, Verdict::Unknown(Cause { kind: CauseKind::Steps | CauseKind::Memory, .. })) {
            return verdict;
        }

        let own = Budget { bytes: Some(budget.bytes().min(BEAM_BYTES)), ..budget.at_most(soon + BEAM_STEPS) };
        match fast::near_call_order(self.model, self.history, self.indices, &mut own.meter()) {
            Some(order) => self.holds_by(order, fast::BEAM, budget),
            None if is_out_of_steps(&verdict) && budget.steps.is_none_or(|limit| limit > soon) => method(budget),
            None => verdict,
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

fn is_out_of_steps(verdict: &Verdict) -> bool {
    matches!(verdict, Verdict::Unknown(Cause { kind: CauseKind::Steps, .. }))
}
