//! Marks the violations that a small difference between the clocks of hosts explains.
//!
//! A command takes less time than clocks usually differ by, so timestamps alone would accuse a correct server. Reports call a marked
//! violation unknown, but keep its counterexample, so that baselines and suppressions still know it.

use crate::budget::{Budget, Shrink};
use crate::history::commands::{PLAUSIBLE_SKEW_NANOS, SKEW_STEP, SKEW_SUSPECTED};
use crate::history::{HistoryBuilder, Recording, Value};
use crate::properties::{PropertyEntry, TimeUse};
use crate::query::rounds::AFTER_VIOLATION;
use crate::query::{Prepared, Query};
use crate::verdict::{Because, CauseKind, Counterexample, Outcome, Verdict};
use std::collections::BTreeSet;

impl Prepared<'_> {
    pub(in crate::query) fn with_skew_marks(&self, property: &'static PropertyEntry, mut outcome: Outcome) -> Outcome {
        let Verdict::Violated(examples) = &mut outcome.verdict else { return outcome };
        if property.time == TimeUse::None || !self.history.has_several_hosts() || self.custom.is_some() {
            return outcome;
        }

        for example in examples.iter_mut().filter(|example| self.disappears_with_skew(property, example)) {
            let from = example.failed_at.or(example.operations.last().copied()).unwrap_or_default();
            example.because.push(Because { kind: SKEW_STEP, from, to: None, text: SKEW_SUSPECTED.to_owned() });
        }
        outcome
    }

    fn disappears_with_skew(&self, property: &'static PropertyEntry, example: &Counterexample) -> bool {
        let (history, whole) = (self.history, self.history.recording());
        let keys: BTreeSet<&Value> = example.operations.iter().map(|&index| &history.operation(index).key).collect();
        if !keys.iter().all(|key| history.is_cache_key(key)) {
            return false;
        }

        // The processes of a host share its clock, and so keep their order.
        let mut builder = HistoryBuilder::new();
        for &index in keys.iter().flat_map(|key| self.operations_on(key)) {
            builder.set_fields(history.fields(index as usize).clone());
            history
                .copy_to(&mut builder, index, |copy| copy.process = whole.hosts.get(copy.process).map_or("", |it| it));
        }
        let losses = whole.losses_of(keys.iter().copied()).cloned().collect();
        let by_host =
            builder.finish().with_inferred_processes(|_| true).recorded(Recording { losses, ..whole.of_keys(keys) });
        if by_host.processes().len() < 2 {
            return false;
        }

        let skewed = by_host.with_uncertain_clocks(PLAUSIBLE_SKEW_NANOS);
        let budget = Budget { steps: self.query.budget.steps.or(Some(AFTER_VIOLATION)), ..self.query.budget.clone() };
        let query = Query { model: Some(self.entry.id), shrink: Shrink::Auto, budget, ..self.query.clone() };
        let Ok(again) = self.again(&skewed, &query) else { return false };
        match again.allow_for_gaps(property, again.settle(property)).verdict {
            Verdict::Holds(_) => true,
            Verdict::Unknown(cause) => cause.kind != CauseKind::Unsupported,
            Verdict::Violated(_) => false,
        }
    }
}
