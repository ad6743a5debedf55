//! The unknown start of keys and registers: a key is violated only if no start state explains it.
//!
//! The first observations of a key leave a few candidates ([`FirstObservations`]), and usually one. Among several, a check for
//! linearizability chooses. Every property is then decided by its ordinary method, from the start that was resolved in this way.
//! So a weaker level can't excuse a stale read by taking a value that the history itself wrote earlier for the start.

use super::rounds::AFTER_VIOLATION;
use super::{Prepared, build};
use crate::budget::{Budget, Shrink};
use crate::explain::words;
use crate::history::commands::REMOVE;
use crate::history::{History, OPEN, Status, Value};
use crate::models::store::Store;
use crate::models::{Access, AnyModel, FirstObservations, Options, Start, WarmKeys};
use crate::order::Sort;
use crate::properties::{Object, PropertyEntry, Subject, linearizability};
use crate::verdict::{Because, Counterexample, Outcome, Verdict};
use rayon::prelude::*;
use std::collections::BTreeMap;

/// Stands for [`Start::Unobserved`] in the search. It has characters for private use, and never appears in a proof.
pub(super) const UNOBSERVED: &str = "\u{e000}unobserved\u{e000}";

const AMBIGUOUS: &str =
    "the first operations on the key fit several start states, and not all of them could be ruled out";

/// The resolved starts, by key.
#[derive(Default)]
pub(super) struct Starts(BTreeMap<Value, Resolution>);

struct Resolution {
    start: Start,
    observations: FirstObservations,
    alternatives: Alternatives,
}

/// What is known about the candidates that were not chosen.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Alternatives {
    Refuted,
    /// The chosen one makes the key linearizable. Others may allow another order of its first operations.
    Untried,
    /// The search for one of them reached its limit.
    Undecided,
}

impl Prepared<'_> {
    /// Whether each object is one key or register.
    pub(super) fn has_single_values(&self) -> bool {
        self.entry.holds_one_value() && self.query.per_key && !self.model.as_any().is::<Store>()
    }

    /// The read of a key that only resolved its unknown start.
    pub(super) fn resolving_read(&self, key: &Value) -> Option<u32> {
        match self.starts.as_ref()?.0.get(key) {
            Some(resolution) => resolution.observations.first_read,
            None => self.redis_model(key)?.first_read(),
        }
    }

    pub(super) fn assumed_starts(&self) -> Option<String> {
        let reads = match self.objects.iter().filter_map(|(key, _)| self.resolving_read(key)).count() {
            0 => return None,
            1 => "1 read".to_owned(),
            count => format!("{count} reads"),
        };
        Some(format!("each key starts in an unknown state; {reads} only resolved a start"))
    }

    /// Whether the objects are keys or registers, and nobody has said how they start.
    pub(super) fn has_unknown_starts(&self) -> bool {
        let is_stated = self.query.start_is_known || Options(&self.options).states_start();
        self.has_single_values() && (!is_stated || self.history.recording().is_excerpt)
    }

    /// Resolves the starts of some keys. The model starts them so, and all others absent.
    pub(super) fn resolve_starts(
        &self,
        is_wanted: &(dyn Fn(&Value) -> bool + Sync),
        budget: &Budget,
    ) -> (Starts, WarmKeys) {
        let wanted: Vec<&Object> = self.objects.iter().filter(|(key, _)| is_wanted(key)).collect();
        let resolutions: Vec<Resolution> = match wanted[..] {
            [only] => vec![self.resolve(only, budget)],
            _ => wanted.par_iter().map(|object| self.resolve(object, budget)).collect(),
        };

        let cold = build(self.entry, Options(&self.options), self.history).expect("these options were accepted");
        let mut model = WarmKeys { cold, warm: BTreeMap::new() };
        let mut starts = Starts::default();
        for ((key, indices), resolution) in wanted.into_iter().zip(resolutions) {
            model.warm.extend(self.warm_model(&resolution.start, indices).map(|warm| (key.clone(), warm)));
            starts.0.insert(key.clone(), resolution);
        }
        (starts, model)
    }

    fn resolve(&self, object: &Object, budget: &Budget) -> Resolution {
        let observe = if self.history.begins_late() { FirstObservations::of } else { FirstObservations::in_file };
        let observations = observe(&*self.model, self.history, &object.1);
        if let [only] = &observations.candidates[..] {
            return Resolution { start: only.clone(), observations, alternatives: Alternatives::Refuted };
        }

        // The property that was asked for may be much easier to decide, so these searches are short.
        let steps = budget.steps.map_or(AFTER_VIOLATION, |steps| steps.min(AFTER_VIOLATION));
        let budget = Budget { steps: Some(steps), ..budget.clone() };

        let mut undecided = Vec::new();
        for start in &observations.candidates {
            match self.decide_from(start, object, Shrink::Off, &budget) {
                Verdict::Holds(_) => {
                    return Resolution { start: start.clone(), observations, alternatives: Alternatives::Untried };
                }
                Verdict::Unknown(_) => undecided.push(start.clone()),
                Verdict::Violated(_) => {}
            }
        }

        let alternatives = if undecided.len() > 1 { Alternatives::Undecided } else { Alternatives::Refuted };
        match undecided.into_iter().next() {
            Some(start) => Resolution { start, observations, alternatives },
            None => self.least_wrong(observations, object, &budget),
        }
    }

    /// If no candidate fits, the one that gets furthest keeps the blame away from a read that merely saw the start.
    fn least_wrong(&self, mut observations: FirstObservations, object: &Object, budget: &Budget) -> Resolution {
        let mut best = &observations.candidates[0];
        let mut furthest = None;
        for start in &observations.candidates {
            let Verdict::Violated(found) = self.decide_from(start, object, self.query.shrink, budget) else { continue };
            observations.evidence.extend(&found[0].operations);

            let reach = found[0].failed_at.map(|index| self.history.operation(index).ret);
            if reach > furthest {
                best = start;
                furthest = reach;
            }
        }
        Resolution { start: best.clone(), observations, alternatives: Alternatives::Refuted }
    }

    fn decide_from(&self, start: &Start, object: &Object, shrink: Shrink, budget: &Budget) -> Verdict {
        let warm = self.warm_model(start, &object.1);
        let model = warm.as_deref().unwrap_or(self.model.cold());
        linearizability::decide(
            &Subject { history: self.history, model, objects: &self.objects, shrink },
            object,
            budget,
        )
    }

    /// Whether the first reads of a key give no reason to think that it had a value before.
    pub(super) fn may_start_absent(&self, object: &Object) -> bool {
        self.resolve(object, &self.query.budget).start == Start::Absent
    }

    /// The model of a key with these operations, unless it starts absent.
    pub(super) fn warm_model(&self, start: &Start, indices: &[u32]) -> Option<Box<dyn AnyModel>> {
        let value = match start {
            Start::Absent => return None,
            Start::Holding(value) => value,
            Start::Unobserved => &Value::str(UNOBSERVED),
        };
        let model = self.entry.holding(value, Options(&self.options), self.has_deletes(indices));
        Some(model.expect("these options were accepted"))
    }

    pub(super) fn has_deletes(&self, indices: &[u32]) -> bool {
        let delete = self.history.functions().find("delete").filter(|_| self.entry.family == "kv");
        delete.is_some_and(|delete| indices.iter().any(|&index| self.history.operation(index).function == delete))
    }

    /// Whether an operation of a counterexample may have seen the start, because no write in it had completed before.
    pub(super) fn depends_on_start(&self, example: &Counterexample) -> bool {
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

    /// A weaker level may let a read see a later write, so it can hold from an empty store although real time rules that out.
    pub(super) fn unless_valid_if_empty(
        &self,
        property: &'static PropertyEntry,
        outcome: Outcome,
        budget: &Budget,
    ) -> Outcome {
        if outcome.violated.is_empty()
            || property.id == linearizability::ENTRY.id
            || !self.model.as_any().is::<WarmKeys>()
        {
            return outcome;
        }
        let mut empty = self.resolve_starts(&|_| false, budget).1;
        empty.warm = self.redis_models(true);
        let model = if empty.warm.is_empty() { self.model.cold() } else { &empty };
        let if_empty = self.judge_with(property, model, Shrink::Off, budget);
        if if_empty.violated.is_empty() { if_empty } else { outcome }
    }

    /// Turns an outcome for the resolved starts into one for all starts.
    pub(super) fn for_all_starts(&self, starts: &Starts, mut outcome: Outcome) -> Outcome {
        let Verdict::Violated(examples) = &mut outcome.verdict else { return outcome };
        let uses_real_time = outcome.property == "linearizable";

        let mut ambiguous = Vec::new();
        for example in examples {
            let Some(resolution) = starts.0.get(&example.partition) else { continue };
            if example.operations.iter().any(|&index| starts.may_excuse(self.history, index)) {
                ambiguous.push(example.partition.clone());
            }

            let is_premise =
                if uses_real_time { self.depends_on_start(example) } else { resolution.start != Start::Absent };
            if is_premise {
                resolution.add_premise(self.history, example);
            }
            if resolution.start == Start::Unobserved {
                remove_stand_in(example);
            }
        }

        ambiguous.sort();
        outcome.excusing(&ambiguous, AMBIGUOUS)
    }
}

/// Calls [`UNOBSERVED`] unknown wherever a proof mentions it.
pub(super) fn remove_stand_in(example: &mut Counterexample) {
    let conclusion = example.conclusion.iter_mut().flat_map(|conclusion| {
        conclusion.clauses.iter_mut().map(|clause| &mut clause.text).chain(&mut conclusion.legal)
    });
    for text in example.because.iter_mut().map(|step| &mut step.text).chain(conclusion).chain(&mut example.states) {
        *text = without_stand_in(text);
    }
}

pub(super) fn without_stand_in(text: &str) -> String {
    let quoted = Value::str(UNOBSERVED).to_string();
    text.replace(&quoted, "unknown").replace(quoted.trim_matches('"'), "…")
}

impl Resolution {
    /// Adds the operations that determine the start to a counterexample.
    fn add_premise(&self, history: &History, example: &mut Counterexample) {
        let evidence = &self.observations.evidence;
        let Some(&from) = evidence.first() else { return };
        let text = match self.observations.candidates[..] {
            [_] if evidence.len() == 1 => {
                format!("the start state is unknown, and `{}` resolves it", words(history, from))
            }
            _ => "the start state is unknown, but none explains these operations".to_owned(),
        };
        example.because.insert(0, Because { kind: "initial-value", from, to: None, text });

        example.minimal &= evidence.iter().all(|index| example.operations.contains(index));
        example.operations.extend(evidence);
        example.operations.order_by_number(|&index| (history.operation(index).call, index));
        example.operations.dedup();
    }
}

impl Starts {
    pub(super) fn by_key(&self) -> impl Iterator<Item = (&Value, &Start)> {
        self.0.iter().map(|(key, resolution)| (key, &resolution.start))
    }

    /// Whether another start of an operation's key may remove a violation that the operation is a part of.
    fn may_excuse(&self, history: &History, index: u32) -> bool {
        self.0.get(&history.operation(index).key).is_some_and(|resolution| match resolution.alternatives {
            Alternatives::Refuted => false,
            Alternatives::Untried => history.begins_late() && resolution.observations.evidence.contains(&index),
            Alternatives::Undecided => true,
        })
    }
}
