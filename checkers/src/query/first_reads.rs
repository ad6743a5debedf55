//! The start that the first operations on a key or register suggest.
//!
//! They leave a few candidates ([`FirstObservations`]), and usually one. Among several, a check for linearizability chooses.
//! Weaker levels begin with the same start, so they can't excuse a stale read by taking a value that the history itself wrote
//! earlier for the start.

use super::Prepared;
use super::rounds::AFTER_VIOLATION;
use crate::budget::{Budget, Shrink};
use crate::explain::words;
use crate::history::commands::REMOVE;
use crate::history::{History, OPEN, Status, Value};
use crate::models::{Access, AnyModel, FirstObservations, Options, Start};
use crate::order::Sort;
use crate::properties::{Object, Subject, linearizability};
use crate::verdict::{Because, Counterexample, Verdict};
use rayon::prelude::*;
use std::collections::BTreeMap;
use std::sync::Arc;

/// By key.
#[derive(Default)]
pub(super) struct FirstReads(BTreeMap<Value, Resolution>);

struct Resolution {
    start: Start,
    observations: FirstObservations,
    /// Whether the search for another candidate reached its limit.
    is_undecided: bool,
}

impl Prepared<'_> {
    /// Whether each object is one key or register.
    pub(super) fn has_single_values(&self) -> bool {
        self.entry.holds_one_value() && self.query.per_key && !self.is_store()
    }

    /// The read of an object that only resolved its unknown start.
    pub(super) fn resolving_read(&self, key: &Value) -> Option<u32> {
        if let Some(resolution) = self.first_reads.0.get(key) {
            return resolution.observations.first_read;
        }
        if let Some(model) = self.redis_model(key) {
            return model.first_read();
        }

        // The first result of a counter can't be wrong, once its start is chosen to fit.
        let is_sum = self.entry.family == "counter" && self.starts_unknown() && self.starts.revised().contains_key(key);
        let results = self.operations_on(key).iter().filter(|&&index| !self.history.operation(index).output.is_nil());
        is_sum.then(|| results.copied().min_by_key(|&index| self.history.operation(index).ret))?
    }

    pub(super) fn assumed_starts(&self) -> Option<String> {
        let reads = match self.objects.iter().filter_map(|(key, _)| self.resolving_read(key)).count() {
            0 => {
                let is_revised = self.starts_unknown() && !self.starts.revised().is_empty();
                return is_revised.then(|| "each object starts in an unknown state".to_owned());
            }
            1 => "1 read".to_owned(),
            count => format!("{count} reads"),
        };
        Some(format!("each key starts in an unknown state; {reads} only resolved a start"))
    }

    /// Resolves the starts of some keys. Also returns the models of those that do not start absent.
    pub(super) fn resolve_starts(
        &self,
        is_wanted: &(dyn Fn(&Value) -> bool + Sync),
        budget: &Budget,
    ) -> (FirstReads, BTreeMap<Value, Arc<dyn AnyModel>>) {
        let wanted: Vec<&Object> = self.objects.iter().filter(|(key, _)| is_wanted(key)).collect();
        let resolutions: Vec<Resolution> = match wanted[..] {
            [only] => vec![self.resolve(only, budget)],
            _ => wanted.par_iter().map(|object| self.resolve(object, budget)).collect(),
        };

        let (mut first_reads, mut models) = (FirstReads::default(), BTreeMap::new());
        for ((key, indices), resolution) in wanted.into_iter().zip(resolutions) {
            models.extend(self.warm_model(&resolution.start, indices).map(|warm| (key.clone(), warm)));
            first_reads.0.insert(key.clone(), resolution);
        }
        (first_reads, models)
    }

    fn resolve(&self, object: &Object, budget: &Budget) -> Resolution {
        let observe = if self.history.begins_late() { FirstObservations::of } else { FirstObservations::in_file };
        let mut observations = observe(&*self.model, self.history, &object.1);
        let mut concrete = observations.candidates.clone();
        concrete.retain(|start| *start != Start::Unknown);
        if let [only] = &concrete[..] {
            return Resolution { start: only.clone(), observations, is_undecided: false };
        }

        // The property that was asked for may be much easier to decide, so these searches are short.
        let steps = budget.steps.map_or(AFTER_VIOLATION, |steps| steps.min(AFTER_VIOLATION));
        let budget = Budget { steps: Some(steps), ..budget.clone() };

        let mut undecided = Vec::new();
        for start in &concrete {
            match self.decide_from(start, object, Shrink::Off, &budget) {
                Verdict::Holds(_) => return Resolution { start: start.clone(), observations, is_undecided: false },
                Verdict::Unknown(_) => undecided.push(start),
                Verdict::Violated(_) => {}
            }
        }
        if let Some(&start) = undecided.first() {
            return Resolution { start: start.clone(), observations, is_undecided: undecided.len() > 1 };
        }

        // If no candidate fits, the one that gets furthest keeps the blame away from a read that merely saw the start.
        let (mut best, mut furthest) = (&concrete[0], None);
        for start in &concrete {
            let Verdict::Violated(found) = self.decide_from(start, object, self.query.shrink, &budget) else {
                continue;
            };
            observations.evidence.extend(&found[0].operations);

            let reach = found[0].failed_at.map(|index| self.history.operation(index).ret);
            if reach > furthest {
                (best, furthest) = (start, reach);
            }
        }
        Resolution { start: best.clone(), observations, is_undecided: false }
    }

    fn decide_from(&self, start: &Start, object: &Object, shrink: Shrink, budget: &Budget) -> Verdict {
        let warm = self.warm_model(start, &object.1);
        let model = warm.as_deref().unwrap_or(self.model.cold());
        let subject = Subject { history: self.history, model, objects: &self.objects, shrink };
        linearizability::decide(&subject, object, budget)
    }

    /// Whether the first reads of a key give no reason to think that it had a value before.
    pub(super) fn may_start_absent(&self, object: &Object) -> bool {
        self.resolve(object, &self.query.budget).start == Start::Absent
    }

    /// The model of a key with these operations, unless it starts absent.
    pub(super) fn warm_model(&self, start: &Start, indices: &[u32]) -> Option<Arc<dyn AnyModel>> {
        let value = match start {
            Start::Absent => return None,
            Start::Holding(value) => value,
            Start::Unknown => return Some(Arc::new(self.unknown_model(&*self.model, &(Value::Nil, Vec::new())))),
        };
        let model = self.entry.holding(value, Options(&self.options), self.has_deletes(indices));
        Some(model.expect("these options were accepted").into())
    }

    pub(super) fn has_deletes(&self, indices: &[u32]) -> bool {
        let delete = self.history.functions().find("delete").filter(|_| self.entry.family == "kv");
        delete.is_some_and(|delete| indices.iter().any(|&index| self.history.operation(index).function == delete))
    }

    /// Whether an operation of a counterexample may have seen the start, because no write in it had completed before.
    fn depends_on_start(&self, example: &Counterexample) -> bool {
        let returned = example.operations.iter().filter(|&&index| self.history.operation(index).status == Status::Ok);
        let (writes, others): (Vec<u32>, Vec<u32>) = returned.partition(|&&index| self.overwrites(index));

        let overwritten = writes.iter().map(|&index| self.history.operation(index).ret).min().unwrap_or(OPEN);
        others.iter().any(|&index| self.history.operation(index).call <= overwritten)
    }

    /// Whether an operation replaces the value without reading it, or even telling whether there was one.
    pub(super) fn overwrites(&self, index: u32) -> bool {
        let tells_presence = matches!(self.history.function(index as usize), "delete" | REMOVE)
            && !self.history.operation(index).output.is_nil();
        !tells_presence
            && matches!(
                self.model.footprint(self.history, index).ok().flatten().as_deref(),
                Some([Access::Write { .. }])
            )
    }

    /// Adds the operations that determine the start of its key to a counterexample that depends on it.
    pub(super) fn add_premise(&self, first_reads: &FirstReads, property: &str, example: &mut Counterexample) {
        let Some(Resolution { start, observations, .. }) = first_reads.0.get(&example.partition) else { return };
        let FirstObservations { candidates, evidence, .. } = observations;
        let is_resolved = candidates.len() == 1 && evidence.len() == 1;
        let is_premise = match property == linearizability::ENTRY.id {
            // In traces, any other counterexample stands from an unknown state.
            true => self.depends_on_start(example) && (candidates.len() == 1 || !self.history.begins_late()),
            false => *start != Start::Absent,
        };
        let Some(&from) = evidence.first().filter(|_| is_premise) else { return };

        let text = match is_resolved {
            true => format!("the start state is unknown, and `{}` resolves it", words(self.history, from)),
            false => "the start state is unknown, but none explains these operations".to_owned(),
        };
        example.because.insert(0, Because { kind: "initial-value", from, to: None, text });

        example.minimal &= evidence.iter().all(|index| example.operations.contains(index));
        example.operations.extend(evidence);
        example.operations.order_by_number(|&index| (self.history.operation(index).call, index));
        example.operations.dedup();
    }
}

impl FirstReads {
    /// Whether only one start can make a key linearizable.
    pub(super) fn is_certain(&self, key: &Value) -> bool {
        self.0.get(key).is_some_and(|resolution| resolution.observations.candidates.len() == 1)
    }

    pub(super) fn is_undecided(&self, key: &Value) -> bool {
        self.0.get(key).is_some_and(|resolution| resolution.is_undecided)
    }

    /// Whether an operation is one of the first on a key that may have had several starts.
    pub(super) fn is_open_at(&self, history: &History, index: u32) -> bool {
        let observations = self.0.get(&history.operation(index).key).map(|resolution| &resolution.observations);
        observations.is_some_and(|it| it.candidates.len() > 1 && it.evidence.contains(&index))
    }
}
