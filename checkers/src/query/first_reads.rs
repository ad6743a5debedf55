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

/// The read of an object that only resolved its unknown start.
pub(super) fn resolving_read(check: &Prepared<'_>, key: &Value) -> Option<u32> {
    if let Some(resolution) = check.first_reads.0.get(key) {
        return resolution.observations.first_read;
    }
    if let Some(model) = check.redis_model(key) {
        return model.first_read();
    }

    // The first result of a counter can't be wrong, once its start is chosen to fit.
    let is_sum = check.entry.family == "counter" && check.starts_unknown() && check.starts.revised().contains_key(key);
    let results = check.operations_on(key).iter().filter(|&&index| !check.history.operation(index).output.is_nil());
    is_sum.then(|| results.copied().min_by_key(|&index| check.history.operation(index).ret))?
}

pub(super) fn assumed_starts(check: &Prepared<'_>) -> Option<String> {
    let reads = match check.objects.iter().filter_map(|(key, _)| resolving_read(check, key)).count() {
        0 => {
            let is_revised = check.starts_unknown() && !check.starts.revised().is_empty();
            return is_revised.then(|| "each object starts in an unknown state".to_owned());
        }
        1 => "1 read".to_owned(),
        count => format!("{count} reads"),
    };
    Some(format!("each key starts in an unknown state; {reads} only resolved a start"))
}

fn resolve_key(check: &Prepared<'_>, object: &Object, budget: &Budget) -> Resolution {
    let observe = if check.history.begins_late() { FirstObservations::of } else { FirstObservations::in_file };
    let mut observations = observe(&*check.model, check.history, &object.1);
    let mut concrete = observations.candidates.clone();
    concrete.retain(|start| *start != Start::Unknown);
    if let [only] = &concrete[..] {
        return Resolution { start: only.clone(), observations, is_undecided: false };
    }

    // The property that was asked for may be much easier to decide, so these searches are short.
    let budget = budget.at_most(AFTER_VIOLATION);

    let mut undecided = Vec::new();
    for start in &concrete {
        match decide_from(check, start, object, Shrink::Off, &budget) {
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
        let Verdict::Violated(found) = decide_from(check, start, object, check.query.shrink, &budget) else {
            continue;
        };
        observations.evidence.extend(&found[0].operations);

        let reach = found[0].failed_at.map(|index| check.history.operation(index).ret);
        if reach > furthest {
            (best, furthest) = (start, reach);
        }
    }
    Resolution { start: best.clone(), observations, is_undecided: false }
}

fn decide_from(check: &Prepared<'_>, start: &Start, object: &Object, shrink: Shrink, budget: &Budget) -> Verdict {
    let warm = warm_model(check, start, &object.1);
    let model = warm.as_deref().unwrap_or(check.model.cold());
    let subject = Subject { history: check.history, model, objects: &check.objects, shrink };
    linearizability::decide(&subject, object, budget)
}

/// Whether the first reads of a key give no reason to think that it had a value before.
pub(super) fn may_start_absent(check: &Prepared<'_>, object: &Object) -> bool {
    resolve_key(check, object, &check.query.budget).start == Start::Absent
}

/// The model of a key with these operations, unless it starts absent.
pub(super) fn warm_model(check: &Prepared<'_>, start: &Start, indices: &[u32]) -> Option<Arc<dyn AnyModel>> {
    let value = match start {
        Start::Absent => return None,
        Start::Holding(value) => value,
        Start::Unknown => return Some(Arc::new(check.unknown_model(&*check.model, &(Value::Nil, Vec::new())))),
    };
    let model = check.entry.holding(value, Options(&check.options), check.has_deletes(indices));
    Some(model.expect("these options were accepted").into())
}

/// Whether an operation of a counterexample may have seen the start, because no write in it had completed before.
fn depends_on_start(check: &Prepared<'_>, example: &Counterexample) -> bool {
    let returned = example.operations.iter().filter(|&&index| check.history.operation(index).status == Status::Ok);
    let (writes, others): (Vec<u32>, Vec<u32>) = returned.partition(|&&index| overwrites(check, index));

    let overwritten = writes.iter().map(|&index| check.history.operation(index).ret).min().unwrap_or(OPEN);
    others.iter().any(|&index| check.history.operation(index).call <= overwritten)
}

/// Whether an operation replaces the value without reading it, or even telling whether there was one.
pub(super) fn overwrites(check: &Prepared<'_>, index: u32) -> bool {
    let tells_presence = matches!(check.history.function(index as usize), "delete" | REMOVE)
        && !check.history.operation(index).output.is_nil();
    !tells_presence
        && matches!(check.model.footprint(check.history, index).ok().flatten().as_deref(), Some([Access::Write { .. }]))
}

impl FirstReads {
    /// Resolves the starts of some keys. Also returns the models of those that do not start absent.
    pub(super) fn resolve(
        check: &Prepared<'_>,
        is_wanted: &(dyn Fn(&Value) -> bool + Sync),
        budget: &Budget,
    ) -> (Self, BTreeMap<Value, Arc<dyn AnyModel>>) {
        let wanted: Vec<&Object> = check.objects.iter().filter(|(key, _)| is_wanted(key)).collect();
        let resolutions: Vec<Resolution> = match wanted[..] {
            [only] => vec![resolve_key(check, only, budget)],
            _ => wanted.par_iter().map(|object| resolve_key(check, object, budget)).collect(),
        };

        let (mut first_reads, mut models) = (Self::default(), BTreeMap::new());
        for ((key, indices), resolution) in wanted.into_iter().zip(resolutions) {
            models.extend(warm_model(check, &resolution.start, indices).map(|warm| (key.clone(), warm)));
            first_reads.0.insert(key.clone(), resolution);
        }
        (first_reads, models)
    }

    /// Adds the operations that determine the start of its key to a counterexample that depends on it.
    pub(super) fn add_premise(&self, check: &Prepared<'_>, property: &str, example: &mut Counterexample) {
        let Some(Resolution { start, observations, .. }) = self.0.get(&example.partition) else { return };
        let FirstObservations { candidates, evidence, .. } = observations;
        let is_resolved = candidates.len() == 1 && evidence.len() == 1;
        let is_premise = match property == linearizability::ENTRY.id {
            // In traces, any other counterexample stands from an unknown state.
            true => depends_on_start(check, example) && (candidates.len() == 1 || !check.history.begins_late()),
            false => *start != Start::Absent,
        };
        let Some(&from) = evidence.first().filter(|_| is_premise) else { return };

        let text = match is_resolved {
            true => format!("the start state is unknown, and `{}` resolves it", words(check.history, from)),
            false => "the start state is unknown, but none explains these operations".to_owned(),
        };
        example.because.insert(0, Because { kind: "initial-value", from, to: None, text });

        example.minimal &= evidence.iter().all(|index| example.operations.contains(index));
        example.operations.extend(evidence);
        example.operations.order_by_number(|&index| (check.history.operation(index).call, index));
        example.operations.dedup();
    }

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
