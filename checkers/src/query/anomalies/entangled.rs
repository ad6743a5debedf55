//! Anomalies among overlapping operations, which the definitions by precedence miss.
//!
//! ```text
//! put 1  ├─────────────┤
//! put 2    ├──────────────────────┤
//!            ├ get → 2 ┤ ├ get → 1 ┤
//!                         ├ get → 2 ┤
//! ```
//!
//! Neither write precedes the other, and only the reads show that 1 replaced 2. In general, a read is stale if the counterexample
//! would be linearizable had the read been called earlier.

use super::{Violated, reads, updates};
use crate::explain::{AnomalyName, Conclusion};
use crate::models::Access;
use crate::order::Sort;
use crate::query::Prepared;
use crate::query::recheck::STEPS;
use std::cmp::Reverse;

impl Prepared<'_> {
    pub(super) fn entangled(&self, object: &Violated<'_>) -> Option<Conclusion> {
        if self.has_transactions() {
            // A level without real time or sessions allows stale reads.
            let is_ordered = object.example.because.iter().any(|step| matches!(step.kind, "realtime" | "session"));
            let stale = |object: &Violated<'_>, read| {
                reads::anomaly(object, read).filter(|it| it.name() == AnomalyName::StaleRead)
            };
            return is_ordered.then(|| object.first_to_meet(stale)).flatten();
        }

        self.custom.is_none().then_some(())?;
        object
            .first_to_meet(updates::lost_update)
            .or_else(|| object.first_to_meet(|object, read| self.stale_read(object, read)))
    }

    fn stale_read(&self, object: &Violated<'_>, read: u32) -> Option<Conclusion> {
        let history = self.history;
        let last_access = |index: u32| object.model.footprint(history, index).ok()??.pop();
        let Access::Read { value: seen, .. } = last_access(read)? else { return None };
        if !self.has_single_values() || !object.is_about_linearizability() || !object.example.claims_core() {
            return None;
        }

        let mut shown = object.example.operations.clone();
        shown.retain(|index| object.indices.binary_search(index).is_ok());
        shown.sort_unstable();
        let starts = self.possible_starts(object, object.indices)?;
        let budget = self.query.budget.for_explanation(Some(STEPS), 0);

        let agrees = |index: u32| matches!(last_access(index), Some(Access::Read { value, .. } | Access::Write { value, .. }) if value == seen);
        let mut earlier =
            Vec::from_iter(shown.iter().copied().filter(|&other| object.precedes(other, read) && !agrees(other)));
        earlier.order_by_key(|&other| Reverse(history.operation(other).ret));

        let position = shown.binary_search(&read).ok()?;
        let missed = earlier.into_iter().find(|&other| {
            let variant = history.only(shown.iter().copied()).with_call(position, history.operation(other).ret);
            self.holds_from_any_start(object, &variant, &starts, &budget) == Some(true)
        })?;
        let sentence = object.missed(object.result(read), missed, read);
        Some(Conclusion::new(AnomalyName::StaleRead, read, Some(missed), sentence))
    }
}
