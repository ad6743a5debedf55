//! The results that a read or a removal could have returned.
//!
//! ```text
//! put 2 ├──┤
//! put 3        ├──┤
//! get → 1    ├───────┤
//! ```
//!
//! A search fails when the read returns, and by then the value is 3. But 2 was legal too. A result is legal if the history up to
//! the read's return is linearizable with it, so the model judges each of the [`candidates`] in turn. The levels
//! `regular` and `safe` judge them with their own method, and [`super::weaker`] has the other levels.
//!
//! Some violations get no list, because no single result is the wrong one: a cycle of transactions can be broken at any edge,
//! and either of two replicas may be the one that diverged. `kafka` has no sequential rule, and an external model can judge
//! only recorded operations.

use super::{Candidates, MAX_COMBINATIONS, Violated, candidates, short};
use crate::budget::{Budget, Shrink};
use crate::explain::alternatives::{MAX_LISTED, alternatives, consecutive};
use crate::history::{Complete, Completion, History, HistoryBuilder, Value};
use crate::models::{FirstObservations, Start};
use crate::properties::linearizability::{Engine, decide_with, refused};
use crate::properties::{Decide, Subject};
use crate::query::Prepared;
use crate::query::first_reads::warm_model;
use crate::verdict::Counterexample;
use std::collections::BTreeSet;
use std::fmt;

/// The limits for all trials of one read together.
pub(super) const MAX_OPERATIONS: usize = 200_000;
pub(super) const MAX_STEPS: u64 = 1_000_000;

/// The legal results of a read.
pub(super) struct LegalResults {
    pub(super) read: u32,
    values: BTreeSet<Value>,
    /// False if the candidates were only examples, or if some of them were not judged.
    pub(super) is_complete: bool,
}

impl LegalResults {
    /// Judges the first `tried` candidates. `is_legal` returns `None` if it can't decide.
    pub(super) fn among(
        object: &Violated<'_>,
        read: u32,
        Candidates { values: candidates, is_exhaustive }: Candidates,
        tried: usize,
        is_legal: impl Fn(&Value) -> Option<bool>,
    ) -> Option<Self> {
        // The read may be wrong only together with later operations.
        let recorded = &object.history.operation(read).output;
        if tried < 2 || is_legal(recorded)? {
            return None;
        }

        let is_complete = is_exhaustive && tried == candidates.len();
        let mut legal = Self { read, values: BTreeSet::new(), is_complete };
        for candidate in candidates.into_iter().take(tried).filter(|candidate| candidate != recorded) {
            let Some(is_legal) = is_legal(&candidate) else {
                legal.is_complete = false;
                // An example may be a result that the model does not support, which says nothing about the next one.
                if is_exhaustive || object.stop.raised().is_some() {
                    break;
                }
                continue;
            };
            legal.values.extend(is_legal.then_some(candidate));
        }

        // Long values are abbreviated, and different ones may look the same.
        let texts: BTreeSet<String> = legal.values.iter().map(short).collect();
        (!texts.is_empty() && texts.len() == legal.values.len()).then_some(legal)
    }

    pub(super) fn are_several(&self) -> bool {
        self.values.len() > 1
    }

    /// Lets the argument name these, in place of the values at the read's return.
    pub(super) fn state_in(&self, example: &mut Counterexample, history: &History) {
        let step = refused(history, self.read, true, &format!("the value was {self}"));
        match example.because.iter_mut().find(|known| known.kind == step.kind && known.from == step.from) {
            Some(known) => *known = step,
            None => example.because.push(step),
        }
    }
}

impl fmt::Display for LegalResults {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let integers: Option<Vec<i128>> = self.values.iter().map(|value| value.as_int().map(i128::from)).collect();
        let list = match integers.filter(|integers| integers.len() > MAX_LISTED) {
            Some(integers) => {
                let runs = integers.chunk_by(|a, b| a + 1 == *b);
                alternatives(runs.flat_map(|run| consecutive(run[0], run[run.len() - 1])))
            }
            None => alternatives(self.values.iter().map(short)),
        };
        write!(f, "{}{list}", if self.is_complete { "" } else { "for example " })
    }
}

/// The legal results of the failed operation under a level that respects real time.
pub(super) fn results(check: &Prepared<'_>, object: &Violated<'_>) -> Option<LegalResults> {
    let failed = object.example.failed_at.filter(|&failed| object.is_ok(failed))?;
    let can_tell = match object.property.id {
        "linearizable" => can_judge_variants(check, object.indices.iter().copied()),
        _ => check.has_single_values() && object.only_reads(failed),
    };
    if can_tell { in_real_time(check, object, failed) } else { None }
}

/// The legal results under a level for which only the object's operations up to the read's return matter.
fn in_real_time(check: &Prepared<'_>, object: &Violated<'_>, read: u32) -> Option<LegalResults> {
    // In a file, an inferred initial value may itself be the wrong result.
    if check.history.has_slack() || !object.knows_start() && !object.begins_late {
        return None;
    }

    let has_returned = |index: u32| check.history.operation(index).ret <= check.history.operation(read).ret;
    let others = object.not_after(read).filter(|&other| has_returned(other) || !object.changed_nothing(other));
    let others = Vec::from_iter(others.take(MAX_OPERATIONS));
    let starts = possible_starts(check, object, &others)?;

    let candidates = candidates::of(object, check.entry.family, read, &starts)?;

    let affordable = MAX_OPERATIONS / (starts.len() * others.len()).max(1);
    let tried = candidates.values.len().min(affordable).min(MAX_COMBINATIONS);
    let budget = check.query.budget.for_explanation(Some(MAX_STEPS / (starts.len() * tried).max(1) as u64), 0);
    let is_legal =
        |result: &Value| holds_from_any_start(check, object, &with_result(object, read, result)?, &starts, &budget);

    LegalResults::among(object, read, candidates, tried, is_legal)
}

/// Whether the model can judge these operations with other results. A variant keeps only the calls and their order. A model
/// that uses more would misjudge it, such as one in another process, which knows operations by their indices.
pub(super) fn can_judge_variants(check: &Prepared<'_>, mut indices: impl Iterator<Item = u32>) -> bool {
    let Some(custom) = &check.custom else { return true };
    indices.all(|index| (custom.needs_only_call)(check.model.cold(), check.history, index))
}

/// Whether a variant of the object's history has the property from one of the starts; `None` if that is unknown.
pub(super) fn holds_from_any_start(
    check: &Prepared<'_>,
    object: &Violated<'_>,
    history: &History,
    starts: &[Start],
    budget: &Budget,
) -> Option<bool> {
    let variant = (Value::Nil, Vec::from_iter(0..history.len() as u32));
    let (key, indices) = &variant;
    for start in starts {
        let warm = warm_model(check, start, object.indices);
        let model = warm.as_deref().unwrap_or(object.model);
        let verdict = match object.property.decide {
            Decide::EachObject(decide) if !object.is_about_linearizability() => {
                let objects = std::slice::from_ref(&variant);
                decide(&Subject { history, model, objects, shrink: Shrink::Off }, &variant, budget)
            }
            _ => decide_with(model, history, key, indices, Engine::Auto, budget),
        };
        if !verdict.is_violation()? {
            return Some(true);
        }
    }
    Some(false)
}

/// The starts that these operations allow. [`Start::Absent`] is the one that the model and its options give.
pub(super) fn possible_starts(check: &Prepared<'_>, object: &Violated<'_>, operations: &[u32]) -> Option<Vec<Start>> {
    if object.knows_start() || check.redis_model(&object.example.partition).is_some() {
        return Some(vec![Start::Absent]);
    }
    let observe = if object.begins_late { FirstObservations::of } else { FirstObservations::in_file };
    check.has_single_values().then(|| observe(object.model, check.history, operations).candidates)
}

/// The history up to the return of the read, which has another result.
fn with_result(object: &Violated<'_>, read: u32, result: &Value) -> Option<History> {
    let history = object.history;
    let end = history.operation(read).ret;
    let mut builder = HistoryBuilder::new();
    for &index in object.indices.iter().filter(|&&index| !object.precedes(read, index)) {
        let operation = history.operation(index);
        let has_returned = object.is_ok(index) && operation.ret <= end;
        let completion = match has_returned {
            true if index == read => Completion::Ok(result.clone()),
            // Weak registers judge each read alone, so another wrong read must not count against this one.
            true if !object.is_about_linearizability() && object.only_reads(index) => continue,
            true => Completion::Ok(operation.output.clone()),
            false if object.changed_nothing(index) => continue,
            false => Completion::Info,
        };

        let complete = Complete {
            process: history.process(index as usize),
            function: history.function(index as usize),
            key: operation.key.clone(),
            input: operation.input.clone(),
            call: operation.call,
            ret: has_returned.then_some(operation.ret),
            completion,
        };
        builder.set_fields(history.fields(index as usize).clone());
        builder.operation(complete).ok()?;
    }

    let is_inferred = |name: &str| history.processes().find(name).is_some_and(|process| !history.orders_ties(process));
    Some(builder.finish().with_inferred_processes(is_inferred))
}
