//! What all traces together say about a system, and a part of them may not show.

use super::Calls;
use super::ladder::{Footing, Rungs, climb};
use super::messages::Transits;
use super::parties::Party;
use super::targets::Reached;
use crate::root_cause::add_all;
use causet_traces::calls::{Family, Operation};
use causet_traces::store::{SpanStore, Sym};
use serde::{Deserialize, Serialize};
use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};

#[derive(Clone, Default, Serialize, Deserialize)]
pub struct Setting<T: Ord = String> {
    pub(crate) processes: BTreeSet<Party<T>>,
    pub(crate) clusters: BTreeSet<T>,
    pub(crate) transits: Transits<T>,
    pub(crate) callers: BTreeSet<Operation<T>>,
    pub(crate) ragged: BTreeSet<Operation<T>>,
    pub(crate) reached: BTreeMap<Operation<T>, Reached<T>>,
    /// Whether a sampler has stated its chances.
    pub(crate) has_weights: bool,
    pub(crate) has_failing_leaves: bool,
    /// The number of spans with each identity.
    rungs: BTreeMap<Rungs<String>, u64>,
    /// Service and name of the operations of the reference.
    familiar: BTreeSet<[String; 2]>,
}

impl<T: Ord> Setting<T> {
    fn map<U: Ord>(self, of: impl Fn(T) -> U + Copy) -> Setting<U> {
        Setting {
            processes: self.processes.into_iter().map(|process| process.map(of)).collect(),
            clusters: self.clusters.into_iter().map(of).collect(),
            transits: self.transits.map(of),
            callers: self.callers.into_iter().map(|operation| operation.map(of)).collect(),
            ragged: self.ragged.into_iter().map(|operation| operation.map(of)).collect(),
            reached: self.reached.into_iter().map(|(call, reached)| (call.map(of), reached.map(of))).collect(),
            has_weights: self.has_weights,
            rungs: self.rungs,
            has_failing_leaves: self.has_failing_leaves,
            familiar: self.familiar,
        }
    }

    /// The name under which the spans of each identity are compared.
    pub(crate) fn footings(&self) -> impl Iterator<Item = (Rungs<&str>, Footing<'_>)> {
        let groups = self
            .rungs
            .iter()
            .map(|((service, names), spans)| ((&**service, names.each_ref().map(String::as_str)), *spans));
        let groups: Vec<_> = groups.collect();
        let footings =
            climb(&groups, &self.familiar.iter().map(|[service, name]| Footing::parse(service, name)).collect());
        groups.into_iter().map(|(rungs, _)| rungs).zip(footings)
    }
}

impl Setting {
    /// What some traces say. Those that link to each other must be together.
    pub fn new(store: &SpanStore, family: &Family) -> Self {
        let calls = Calls::new(store, family);
        let mut rungs = BTreeMap::new();
        for ((service, names), spans) in &calls.names.groups {
            *rungs.entry((service.to_string(), names.clone().map(String::from))).or_default() += spans;
        }
        let setting = Setting {
            rungs,
            familiar: BTreeSet::new(),
            processes: calls.parties.processes.clone(),
            clusters: calls.parties.clusters.clone(),
            transits: calls.messages.transits.clone(),
            callers: calls.callers.clone(),
            ragged: calls.ragged.clone(),
            reached: calls.targets.by_operation.clone(),
            has_weights: calls.has_weights(),
            has_failing_leaves: calls.has_failing_leaves,
        };
        setting.map(|sym| calls.names.text(sym).to_owned())
    }

    pub fn merge(&mut self, other: Self) {
        self.processes.extend(other.processes);
        self.clusters.extend(other.clusters);
        self.transits.merge(other.transits);
        self.callers.extend(other.callers);
        self.ragged.extend(other.ragged);
        add_all(&mut self.reached, other.reached, |call| call, Reached::merge);
        add_all(&mut self.rungs, other.rungs, |rungs| rungs, |ours, theirs| *ours += theirs);
        self.has_weights |= other.has_weights;
        self.has_failing_leaves |= other.has_failing_leaves;
    }

    /// Names operations as the reference does, so that they can be compared.
    pub fn follow(&mut self, reference: &Self) {
        self.familiar = reference.footings().map(|(_, of)| [of.service.to_owned(), of.text()]).collect();
    }

    /// With the symbols of a store, which gets the names that it lacks.
    pub(crate) fn in_store(&self, store: &mut SpanStore) -> Setting<Sym> {
        let texts = RefCell::new(Vec::new());
        let numbered = self.clone().map(|text| {
            texts.borrow_mut().push(text);
            texts.borrow().len() - 1
        });
        let symbols = store.symbols(&texts.borrow().iter().map(String::as_str).collect::<Vec<_>>());
        numbered.map(|number| symbols[number])
    }
}
