//! Reduces a violation of a queue or stack to few values.
//!
//! If all operations have a valid order, so have the operations on some of the values ([`Model::moved`]): leave out the
//! others. So a violation among these is one of the whole history, and values can be left out as long as it remains.
//! The rest is small, and the states in which an order gets stuck are few.
//!
//! [`Model::moved`]: crate::models::Model::moved

use super::Partition;
use super::explanation::EXPLAINED;
use super::fast::{self, Found};
use super::obstacles::subjects;
use crate::budget::{Budget, Meter, Shrink};
use crate::history::{Status, Value};
use crate::order::Sort;
use crate::search::{Answer, Engine};
use crate::verdict::Counterexample;

impl Partition<'_> {
    /// Explains a violation among the operations at `core` by all operations on a few of their values. `None` if the
    /// object is no collection, or if these are still too many.
    pub(super) fn explain_values(&self, core: &[u32], engine: &'static str, budget: &Budget) -> Option<Counterexample> {
        let value = |&index: &u32| self.model.moved(self.history, index).map(|(value, _)| value);
        // A drain removes many values, so it can't be left out with some of them.
        let has_drain = self.history.functions().find("drain").is_some();
        let is_off = self.shrink == Shrink::Off || has_drain || core.len() > EXPLAINED;
        let mut values: Vec<Value> = if is_off { Vec::new() } else { core.iter().filter_map(value).collect() };
        values.sort_unstable();
        values.dedup();
        if values.is_empty() {
            return None;
        }
        // A removal of an unknown value may have been one of any of them, and one that found none affects no other.
        let mut empties: Vec<u32> = core.iter().copied().filter(|index| value(index).is_none()).collect();
        empties.sort_unstable();
        let is_any = |index: &u32| self.is_pending_removal(*index) || empties.binary_search(index).is_ok();
        let select = |all: &[u32], values: &[Value]| -> Vec<u32> {
            let is_on = |index: &u32| {
                let op = self.history.operation(*index);
                subjects(op).any(|subject| values.binary_search(subject).is_ok()) || is_any(index)
            };
            all.iter().copied().filter(is_on).collect()
        };
        let mut part = select(self.indices, &values);
        if part.len() > EXPLAINED && self.history.has_plain_times() {
            self.omit_spare_removals(&mut part);
        }
        if part.len() > EXPLAINED {
            return None;
        }
        let own = budget.for_explanation(Some(self.word_steps), 0);
        let mut meter = own.meter();
        let (mut chunk, mut from) = (values.len() / 2, 0);
        // Exact methods count no steps, so each trial is charged for its operations.
        while chunk > 0 && meter.step(part.len() as u64).is_ok() {
            if from >= values.len() {
                (from, chunk) = (0, chunk / 2);
                continue;
            }
            let end = (from + chunk).min(values.len());
            let fewer = [&values[..from], &values[end..]].concat();
            let rest = select(&part, &fewer);
            if !fewer.is_empty() && self.is_violated(&rest, &mut meter) {
                (part, values) = (rest, fewer);
            } else {
                from = end;
            }
        }
        let found = Partition { indices: &part, ..*self }.explain_part((&part, part.len()), engine, budget);
        found.filter(|found| !found.because.is_empty())
    }

    fn is_pending_removal(&self, index: u32) -> bool {
        let op = self.history.operation(index);
        op.status == Status::Info && op.input.is_nil()
    }

    /// Keeps as many removals with an unknown outcome as there are other operations. No more can have removed a value, and
    /// one that was called earlier can do all that a later one can.
    fn omit_spare_removals(&self, part: &mut Vec<u32>) {
        let mut removals: Vec<u32> = part.extract_if(.., |index| self.is_pending_removal(*index)).collect();
        removals.order_by_number(|&index| self.history.operation(index).call);
        removals.truncate(part.len());
        part.extend(removals);
        part.sort_unstable();
    }

    fn is_violated(&self, part: &[u32], meter: &mut Meter<'_>) -> bool {
        if let Some((found, _)) =
            fast::decide(self.model.as_any(), self.history, part, &self.watch(meter.stop()), meter)
        {
            return matches!(found, Found::Violated { .. } | Found::Minimal { .. });
        }
        let Ok((classes, mut table)) = self.model.prepare(self.history, part, meter.stop()) else { return false };
        let (_, decided) = self.search(part, classes, &mut table, meter, Engine::Auto, &mut |_| false);
        matches!(decided, Ok((Answer::Violated(_), _)))
    }
}
