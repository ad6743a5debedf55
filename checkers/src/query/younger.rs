//! Collections that were in use. The fast methods need an empty start, so they get the operations without the older elements.

use super::Prepared;
use super::starts::ObjectInUse;
use crate::history::{History, Value};
use crate::models::{AnyModel, OlderElements};
use crate::properties::Object;
use crate::verdict::{Verdict, Witness};
use std::collections::{BTreeMap, BTreeSet};

/// Collections without their older elements. If all operations have a valid order, so have these.
pub(super) struct Younger {
    /// If lists of elements had to be shortened. Operations keep their indices.
    pub(super) history: Option<History>,
    pub(super) older: BTreeMap<Value, OlderElements>,
}

impl Younger {
    pub(super) fn of(check: &Prepared<'_>) -> Self {
        let (history, mut older) = (check.history, BTreeMap::new());
        let Some(insertion) = check.entry.insertion() else { return Self { history: None, older } };

        let mut failures: BTreeMap<&Value, Vec<u32>> = BTreeMap::new();
        for (index, failure) in (history.len() as u32..).zip(history.failures()) {
            failures.entry(&failure.key).or_default().push(index);
        }
        for (key, indices) in &check.objects {
            let indices = [&indices[..], failures.get(key).map_or(&[][..], Vec::as_slice)].concat();
            let found = OlderElements::of(history, &indices, &*check.model, insertion);
            older.extend((!found.elements.is_empty()).then(|| (key.clone(), found)));
        }

        let rests = Vec::from_iter(older.values().flat_map(|older| older.rests.iter().cloned()));
        Self { history: (!rests.is_empty()).then(|| history.with_results(rests)), older }
    }

    /// `None` if the object has no older elements.
    pub(super) fn object(&self, (key, indices): &Object) -> Option<Object> {
        let omitted = &self.older.get(key)?.omitted;
        Some((key.clone(), indices.iter().copied().filter(|index| omitted.binary_search(index).is_err()).collect()))
    }
}

/// The element that an operation inserts, if older elements are taken to differ from it. A set may get a member again.
pub(super) fn inserted(check: &Prepared<'_>, history: &History, index: u32) -> Option<Value> {
    let insertion = check.entry.insertion().filter(|_| check.entry.family != "set")?;
    let element =
        || check.model.moved(history, index).map_or_else(|| history.operation(index).input.clone(), |it| it.0);
    (history.function(index as usize) == insertion).then(element)
}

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
