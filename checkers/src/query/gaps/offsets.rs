//! The offsets between the clocks of hosts, as far as the calls between them bound those. A violation stands if it does for all.

use super::{Allowed, Answer, Case, GapKind, Surroundings, by_verdict};
use crate::budget::Budget;
use crate::properties::TimeUse;
use crate::query::Query;
use crate::verdict::{CauseKind, Verdict};
use std::cell::RefCell;

/// Why a violation is unknown if the clocks may explain it.
#[doc(hidden)]
pub const OFFSETS: &str = "it is violated by the recorded times, but not for all differences between the clocks that the calls \
                       between the hosts allow; if the clocks agree, pass `--clock-uncertainty 0`";

/// Each clock that serves as the reference costs another check. Any of them is right; a near one only decides more.
const MAX_REFERENCES: usize = 4;
const MAX_OFFERED: usize = 16;

/// The steps that each reference gets before any gets more. With a far one, most operations are concurrent, and its search may
/// never end, although a near one decides at once.
const FIRST_STEPS: u64 = 1 << 17;
const FIRST_STEPS_PER_OPERATION: u64 = 1 << 4;

pub(super) struct ProvenOffsets<'s> {
    surroundings: &'s dyn Surroundings,
    checked: RefCell<Vec<Corrected>>,
}

struct Corrected {
    corrections: Vec<(i64, i64)>,
    verdict: Verdict,
    /// Whether the search ran out of its first steps, and the check's own budget has more.
    is_unfinished: bool,
}

impl<'s> ProvenOffsets<'s> {
    pub(super) fn new(surroundings: &'s dyn Surroundings) -> Self {
        Self { surroundings, checked: RefCell::default() }
    }

    /// The verdict if each operation may have happened at any of its corrected times.
    fn verdict(&self, case: &Case<'_, '_>, corrections: &[(i64, i64)], budget: Budget) -> Option<Verdict> {
        let history = case.check.history.with_clocks(corrections);
        let query = Query { model: Some(case.check.entry.id), budget, ..case.check.query.clone() };
        let check = case.check.again(&history, &query).ok()?;
        Some(check.verdict_allowing(case.property, Allowed::AllButSkew(Some(self.surroundings))))
    }
}

impl GapKind for ProvenOffsets<'_> {
    fn id(&self) -> &'static str {
        "clock-offsets"
    }

    fn sentence(&self, _: &Case<'_, '_>) -> String {
        OFFSETS.to_owned()
    }

    fn ask(&self, case: &Case<'_, '_>) -> Answer {
        let Case { check, example, .. } = *case;
        if case.property.time == TimeUse::None {
            return Answer::DoesNotApply;
        }

        // Only the operations on the reference's host keep their exact order, so each host of the counterexample is tried.
        let mut checked = self.checked.borrow_mut();
        let mut answer = Answer::DoesNotApply;
        let budget = &check.query.budget;
        let brief = budget.at_most(FIRST_STEPS + FIRST_STEPS_PER_OPERATION * check.history.len() as u64);
        let references = example.failed_at.iter().chain(&example.operations);
        // Each reference costs a pass over the history, so a long counterexample offers only its first operations.
        for corrections in
            references.take(MAX_OFFERED).filter_map(|&index| self.surroundings.corrections(check.history, index))
        {
            let is_new = checked.len() < MAX_REFERENCES && checked.iter().all(|known| known.corrections != corrections);
            if is_new && let Some(verdict) = self.verdict(case, &corrections, brief.clone()) {
                let is_out_of_steps = verdict.limit().is_some_and(|cause| cause.kind == CauseKind::Steps);
                let is_unfinished = is_out_of_steps && brief.steps != budget.steps;
                checked.push(Corrected { corrections, verdict, is_unfinished });
            }
            for known in checked.iter() {
                answer = by_verdict(&known.verdict, example);
                if matches!(answer, Answer::Remains(_)) {
                    return answer;
                }
            }
        }

        for known in checked.iter_mut().filter(|known| known.is_unfinished) {
            known.is_unfinished = false;
            let Some(verdict) = self.verdict(case, &known.corrections, budget.clone()) else { continue };
            known.verdict = verdict;
            answer = by_verdict(&known.verdict, example);
            if matches!(answer, Answer::Remains(_)) {
                break;
            }
        }
        answer
    }
}
