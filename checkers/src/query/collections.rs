//! Decides a collection that was in use by its operations [without the older elements](super::younger), if they suffice.

use super::starts::ObjectInUse;
use crate::models::AnyModel;
use crate::properties::Object;
use crate::verdict::{Verdict, Witness};
use std::collections::BTreeSet;

impl ObjectInUse<'_, '_> {
    /// The verdict on a collection, if the `rest` of its operations decide it.
    pub(super) fn decide_younger(&self, rest: &Object, unknown: &dyn AnyModel) -> Option<Verdict> {
        let (younger, key) = (self.check.younger(), &rest.0);
        if self.empties_older_first(rest) {
            return Some(Verdict::Holds(Witness { engine: "queue-patterns", ..Witness::default() }));
        }

        let violation_among = |indices: Vec<u32>| {
            let verdict =
                (!indices.is_empty()).then(|| self.linearize(self.check.history, unknown, &(key.clone(), indices)));
            verdict.filter(|verdict| matches!(verdict, Verdict::Violated(_)))
        };
        // An element that is removed twice needs no other operation.
        if let Some(twice) = violation_among(younger.older[key].repeats(self.check.history, &*self.check.model)) {
            return Some(twice);
        }

        let without = self.linearize(younger.history.as_ref().unwrap_or(self.check.history), &*self.check.model, rest);
        let Verdict::Violated(found) = &without else { return None };
        if self.check.is_queue() {
            return Some(without);
        }

        // A set may have had a member that was also added. And the argument should quote its reads as they were recorded.
        let shown = Vec::from_iter(BTreeSet::from_iter(found[0].operations.iter().copied()));
        self.stands(&without, unknown).then(|| violation_among(shown).unwrap_or(without))
    }

    /// Whether a queue is linearizable with each removal of an older element at its call. The removals that must wait for those
    /// are then called no earlier. That leaves the `rest` to the fast methods, where a search would try each order of a backlog.
    fn empties_older_first(&self, rest: &Object) -> bool {
        let (key, older) = (&rest.0, &self.check.younger().older[&rest.0]);
        if self.check.entry.family != "fifo-queue" || !older.are_removed_once() {
            return false;
        }
        let last_older =
            older.omitted.iter().map(|&index| self.check.history.operation(index).call).max().unwrap_or(i64::MIN);

        let times = rest.1.iter().map(|&index| {
            let operation = self.check.history.operation(index);
            let waits = match self.check.model.moved(self.check.history, index) {
                Some((_, is_inserted)) => !is_inserted && self.check.entry.id == "fifo-queue",
                None => true,
            };
            (if waits { operation.call.max(last_older) } else { operation.call }, operation.ret)
        });
        let times = Vec::from_iter(times);
        let part = self.check.history.only(rest.1.iter().copied()).with_times(&times);
        times.iter().all(|(call, ret)| call <= ret)
            && matches!(
                self.linearize(&part, &*self.check.model, &(key.clone(), Vec::from_iter(0..times.len() as u32))),
                Verdict::Holds(_)
            )
    }
}
