//! Known losses: a violation is unknown if operations that were lost during it could explain it.
//!
//! In `put 1, put 2, get → 1`, only a write that was lost between `put 2` and the read matters. Other objects than keys and
//! registers remember every change, and weaker levels let a read see old writes, so there any earlier loss matters.
//!
//! A client that falls silent may have lost operations too. That is only presumed, so it is an entry of its own, which is asked
//! later: a verdict names the silence if it needs it, and the user can then rule it out.

use super::{Answer, Case, Excuse, Gap, is_memoryless, recorded_times};
use crate::history::Loss;
use crate::query::redis::ATOMIC;
use std::collections::BTreeSet;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum LostOperations {
    Known,
    OfSilentClients,
}

impl Excuse for LostOperations {
    fn id(&self) -> &'static str {
        match self {
            Self::Known => "lost-operations",
            Self::OfSilentClients => "silence",
        }
    }

    fn sentence(&self, case: &Case<'_, '_>) -> String {
        let reason = first_loss(case, *self).map_or("", |loss| &loss.reason);
        let advice = if case.check.history.recording().has_certain_losses { "" } else { "; `lenient` checks the rest" };
        format!("{reason}, and a lost operation may explain a violation{advice}")
    }

    fn ask(&self, case: &Case<'_, '_>) -> Answer {
        first_loss(case, *self)
            .map_or(Answer::DoesNotApply, |loss| Answer::Explains(Gap { from: loss.from, until: loss.until }))
    }
}

/// The first loss of a kind that overlaps the period of a violation.
fn first_loss<'c>(case: &Case<'c, '_>, kind: LostOperations) -> Option<&'c Loss> {
    let Case { check, example, .. } = *case;
    let keys: BTreeSet<_> = example.operations.iter().map(|&index| &check.history.operation(index).key).collect();
    let is_silence = kind == LostOperations::OfSilentClients;
    let losses = check.history.recording().losses_of(keys).filter(|loss| loss.is_silence == is_silence);
    let mut losses = losses.filter(|loss| case.part.is_affected_by(loss)).peekable();
    losses.peek()?;

    let mut from = i64::MIN;
    if is_memoryless(check, case.property) && example.engine != ATOMIC {
        from = case.start(check.operations_on(&example.partition), recorded_times, 0).unwrap_or(i64::MIN);
    }
    let until = case.end(recorded_times);
    losses.filter(|loss| loss.overlaps(from, until)).min_by_key(|loss| loss.until)
}
