//! Known losses: a violation is unknown if operations that were lost during it could explain it.
//!
//! In `put 1, put 2, get → 1`, only a write that was lost between `put 2` and the read matters. Other objects than keys and
//! registers remember every change, and weaker levels let a read see old writes, so there any earlier loss matters.
//!
//! A client that falls silent may have lost operations too. That is only presumed, so it is an entry of its own, which is asked
//! later: a verdict names the silence if it needs it, and the user can then rule it out.

use super::{Answer, Case, Gap, GapKind, is_memoryless, recorded_times};
use crate::history::{Loss, OPEN};
use crate::query::redis::ATOMIC;
use std::collections::BTreeSet;

pub(super) struct LostOperations {
    pub(super) is_silence: bool,
    /// By how much the times of a loss may be wrong against those of an operation.
    pub(super) skew: i64,
}

const CUT_OFF: &str = "clocks differ, so an operation before `--since` may have come after the first ones";

impl GapKind for LostOperations {
    fn id(&self) -> &'static str {
        if self.is_silence { "silence" } else { "lost-operations" }
    }

    fn sentence(&self, case: &Case<'_, '_>) -> String {
        let reason = self.first(case).map(|loss| loss.reason).unwrap_or_default();
        let advice = if case.check.history.recording().has_certain_losses { "" } else { "; `lenient` checks the rest" };
        format!("{reason}, and a lost operation may explain a violation{advice}")
    }

    fn ask(&self, case: &Case<'_, '_>) -> Answer {
        self.first(case)
            .map_or(Answer::DoesNotApply, |loss| Answer::Explains(Gap { from: loss.from, until: loss.until }))
    }
}

impl LostOperations {
    /// The first loss that overlaps the period of a violation, widened by the skew.
    fn first(&self, case: &Case<'_, '_>) -> Option<Loss> {
        let Case { check, example, .. } = *case;
        let recording = check.history.recording();
        let cut = recording.since.filter(|_| check.history.skew() > 0).map(|since| Loss::new(since, since, CUT_OFF));

        let keys: BTreeSet<_> = example.operations.iter().map(|&index| &check.history.operation(index).key).collect();
        let losses = recording.losses_of(keys).chain(&cut).filter(|loss| loss.is_silence == self.is_silence);
        let widened = |loss: &Loss| Loss {
            from: loss.from.saturating_sub(self.skew),
            until: loss.until.saturating_add(self.skew),
            ..loss.clone()
        };
        let mut losses = losses.map(widened).filter(|loss| case.part.is_affected_by(loss)).peekable();
        losses.peek()?;

        let mut from = i64::MIN;
        if is_memoryless(check, case.property) && example.engine != ATOMIC {
            from = case.start(check.operations_on(&example.partition), recorded_times, 0).unwrap_or(i64::MIN);
        }
        // A later read may have shown a lost write, which was then taken for the start of its row.
        let until = match check.has_transactions() {
            true => case.part.until.map_or(OPEN, |until| until - 1),
            false => case.end(recorded_times),
        };
        losses.filter(|loss| loss.overlaps(from, until)).min_by_key(|loss| loss.until)
    }
}
