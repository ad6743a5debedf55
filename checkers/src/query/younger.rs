//! Collections that were in use. The fast methods need an empty start, so they get the operations without the older elements.

use super::Prepared;
use crate::history::{History, Value};
use crate::models::{AnyModel, OlderElements};
use crate::properties::Object;
use crate::verdict::{Verdict, Witness};
use std::collections::{BTreeMap, BTreeSet};

/// Decides whether an object is linearizable.
type Decide<'d> = &'d dyn Fn(&History, &dyn AnyModel, &Object) -> Verdict;

/// Collections without their older elements. If all operations have a valid order, so have these.
pub(super) struct Younger {
    /// If lists of elements had to be shortened. Operations keep their indices.
    pub(super) history: Option<History>,
    pub(super) older: BTreeMap<Value, OlderElements>,
}

impl Younger {
    /// `None` if the object has no older elements.
    pub(super) fn object(&self, (key, indices): &Object) -> Option<Object> {
        let omitted = &self.older.get(key)?.omitted;
        Some((key.clone(), indices.iter().copied().filter(|index| omitted.binary_search(index).is_err()).collect()))
    }
}

impl Prepared<'_> {
    pub(super) fn younger(&self) -> &Younger {
        self.starts.younger.get_or_init(|| {
            let (history, mut older) = (self.history, BTreeMap::new());
            let Some(insertion) = self.entry.insertion() else { return Younger { history: None, older } };

            let mut failures: BTreeMap<&Value, Vec<u32>> = BTreeMap::new();
            for (index, failure) in (history.len() as u32..).zip(history.failures()) {
                failures.entry(&failure.key).or_default().push(index);
            }
            for (key, indices) in &self.objects {
                let indices = [&indices[..], failures.get(key).map_or(&[][..], Vec::as_slice)].concat();
                let found = OlderElements::of(history, &indices, &*self.model, insertion);
                older.extend((!found.elements.is_empty()).then(|| (key.clone(), found)));
            }

            let rests = Vec::from_iter(older.values().flat_map(|older| older.rests.iter().cloned()));
            Younger { history: (!rests.is_empty()).then(|| history.with_results(rests)), older }
        })
    }

    /// Whether its objects give out each element once, as queues and stacks do.
    pub(super) fn is_queue(&self) -> bool {
        self.entry.insertion().is_some() && !matches!(self.entry.family, "set" | "list")
    }

    /// The element that an operation inserts, if older elements are taken to differ from it. A set may get a member again.
    pub(super) fn inserted(&self, history: &History, index: u32) -> Option<Value> {
        let insertion = self.entry.insertion().filter(|_| self.entry.family != "set")?;
        let element =
            || self.model.moved(history, index).map_or_else(|| history.operation(index).input.clone(), |it| it.0);
        (history.function(index as usize) == insertion).then(element)
    }

    /// The verdict on a collection, if the `rest` of its operations decide it. `stands` confirms a violation from the `unknown` state.
    pub(super) fn decide_younger(
        &self,
        rest: &Object,
        unknown: &dyn AnyModel,
        decide: Decide<'_>,
        stands: &dyn Fn(&Verdict) -> bool,
    ) -> Option<Verdict> {
        let (younger, key) = (self.younger(), &rest.0);
        if self.empties_older_first(rest, decide) {
            return Some(Verdict::Holds(Witness { engine: "queue-patterns", ..Witness::default() }));
        }

        let violation_among = |indices: Vec<u32>| {
            let verdict = (!indices.is_empty()).then(|| decide(self.history, unknown, &(key.clone(), indices)));
            verdict.filter(|verdict| matches!(verdict, Verdict::Violated(_)))
        };
        // An element that is removed twice needs no other operation.
        if let Some(twice) = violation_among(younger.older[key].repeats(self.history, &*self.model)) {
            return Some(twice);
        }

        let without = decide(younger.history.as_ref().unwrap_or(self.history), &*self.model, rest);
        let Verdict::Violated(found) = &without else { return None };
        if self.is_queue() {
            return Some(without);
        }

        // A set may have had a member that was also added. And the argument should quote its reads as they were recorded.
        let shown = Vec::from_iter(BTreeSet::from_iter(found[0].operations.iter().copied()));
        stands(&without).then(|| violation_among(shown).unwrap_or(without))
    }

    /// Whether a queue is linearizable with each removal of an older element at its call. The removals that must wait for those
    /// are then called no earlier. That leaves the `rest` to the fast methods, where a search would try each order of a backlog.
    fn empties_older_first(&self, rest: &Object, decide: Decide<'_>) -> bool {
        let (key, older) = (&rest.0, &self.younger().older[&rest.0]);
        if self.entry.family != "fifo-queue" || !older.are_removed_once() {
            return false;
        }
        let last_older =
            older.omitted.iter().map(|&index| self.history.operation(index).call).max().unwrap_or(i64::MIN);

        let times = rest.1.iter().map(|&index| {
            let operation = self.history.operation(index);
            let waits = match self.model.moved(self.history, index) {
                Some((_, is_inserted)) => !is_inserted && self.entry.id == "fifo-queue",
                None => true,
            };
            (if waits { operation.call.max(last_older) } else { operation.call }, operation.ret)
        });
        let times = Vec::from_iter(times);
        let part = self.history.only(rest.1.iter().copied()).with_times(&times);
        times.iter().all(|(call, ret)| call <= ret)
            && matches!(
                decide(&part, &*self.model, &(key.clone(), Vec::from_iter(0..times.len() as u32))),
                Verdict::Holds(_)
            )
    }
}
