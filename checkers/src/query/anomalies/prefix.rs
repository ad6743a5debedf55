//! The history of one key up to its violation, for definitions that ask what would have made it linearizable.

use super::Violated;
use super::legal::{MAX_STEPS, holds_from_any_start, possible_starts};
use crate::budget::Budget;
use crate::history::History;
use crate::models::{Start, VersionedKv};
use crate::query::Prepared;

pub(super) struct Prefix<'a, 'c, 'o> {
    check: &'a Prepared<'c>,
    object: &'a Violated<'o>,
    /// Its operations in the whole history.
    pub(super) indices: Vec<u32>,
    history: History,
    starts: Vec<Start>,
    budget: Budget,
}

impl<'a, 'c, 'o> Prefix<'a, 'c, 'o> {
    /// `None` unless the object has one value, and the model says what each operation did to it.
    pub(super) fn of(check: &'a Prepared<'c>, object: &'a Violated<'o>) -> Option<Self> {
        let whole = check.history;
        let has_footprint = |&index: &u32| matches!(object.model.footprint(whole, index), Ok(Some(_)));
        let is_versioned_key = object.model.as_any().is::<VersionedKv>() && check.query.per_key;
        let has_one_value = check.has_single_values() || is_versioned_key || object.is_key_of_store();
        if !has_one_value || !object.is_about_linearizability() || !object.indices.iter().all(has_footprint) {
            return None;
        }

        // Later results may be wrong too.
        let failed = object.example.failed_at?;
        let is_later =
            |index: u32| !object.is_shown(index) && whole.operation(index).ret >= whole.operation(failed).ret;
        let mut indices = object.indices.to_vec();
        indices.retain(|&index| !is_later(index) || !object.precedes(failed, index) && !object.only_reads(index));
        let mut history = whole.part(&indices);
        history.forget_outcomes((0..).zip(&indices).filter(|(_, index)| is_later(**index)).map(|(at, _)| at));

        let starts = possible_starts(check, object, &indices)?;
        let budget = check.query.budget.for_explanation(Some(MAX_STEPS), 0);
        Some(Self { check, object, indices, history, starts, budget })
    }

    /// Whether it is linearizable if an operation had been called before another one returned.
    pub(super) fn holds_if_overlapping(&self, operation: u32, other: u32) -> bool {
        let Ok(position) = self.indices.binary_search(&operation) else { return false };
        self.holds(&self.history.clone().with_call(position, self.check.history.operation(other).ret))
    }

    /// The writes that have a condition and were not refused.
    pub(super) fn conditional_writes(&self) -> Vec<u32> {
        let mut scratch = self.history.clone();
        let all = (0..).zip(&self.indices).filter(|(position, _)| scratch.forget_condition(*position));
        all.map(|(_, index)| *index).filter(|&index| !self.object.only_reads(index)).collect()
    }

    /// Whether it is linearizable if the store had ignored the conditions of these writes.
    pub(super) fn holds_without_conditions(&self, writes: &[u32]) -> bool {
        let mut variant = self.history.clone();
        for position in writes.iter().filter_map(|write| self.indices.binary_search(write).ok()) {
            variant.forget_condition(position as u32);
        }
        self.holds(&variant)
    }

    fn holds(&self, variant: &History) -> bool {
        holds_from_any_start(self.check, self.object, variant, &self.starts, &self.budget) == Some(true)
    }
}
