//! A part is not the whole: a violation is unknown if operations that were not recorded could explain it.
//!
//! A recording that begins late lacks those before its first one: `dequeue → 7` without an
//! `enqueue 7` is right if 7 was already in the queue. So a violated key is checked again after a *prelude*, the changes
//! that its results presuppose. [`super::initial`] covers the states that a model has an option for.

use super::rounds::AFTER_VIOLATION;
use super::starts::{UNOBSERVED, remove_stand_in};
use super::{Prepared, Query};
use crate::budget::Budget;
use crate::history::{
    Complete, Completion, History, HistoryBuilder, OPEN, Operation, Period, Placement, Status, Value,
};
use crate::models::{ModelEntry, Options};
use crate::order::Sort;
use crate::properties::PropertyEntry;
use crate::verdict::{Cause, CauseKind, Counterexample, Outcome, Verdict};
use std::collections::{BTreeMap, BTreeSet};

const LATE: &str =
    "the first results need operations that are not recorded, which may have run before the traces began";

/// A change before the recording.
pub(super) struct Presupposed {
    process: String,
    function: &'static str,
    input: Value,
}

impl Prepared<'_> {
    /// The outcome if operations may have run before the recording began.
    pub(super) fn with_preludes(&self, property: &'static PropertyEntry, mut outcome: Outcome) -> Outcome {
        let is_stated = Options(&self.options).states_start();
        if !self.history.begins_late() || self.query.start_is_known || is_stated || self.custom.is_some() {
            return outcome;
        }
        let Verdict::Violated(examples) = &mut outcome.verdict else { return outcome };

        let mut by_key: BTreeMap<&Value, Vec<u32>> = outcome.violated.iter().map(|key| (key, Vec::new())).collect();
        for index in 0..(self.history.len() + self.history.failed()) as u32 {
            if let Some(indices) = by_key.get_mut(&self.history.operation(index).key) {
                indices.push(index);
            }
        }

        let mut excused = Vec::new();
        for example in examples {
            let Some(indices) = by_key.get(&example.partition).filter(|indices| !indices.is_empty()) else { continue };
            let prelude = prelude(self.history, self.entry, indices);
            // What only several keys show together is not explained by the prelude of one.
            if prelude.is_empty() || !matches!(self.after(&[], indices, property), Some(Verdict::Violated(_))) {
                continue;
            }
            match self.after(&prelude, indices, property) {
                None | Some(Verdict::Unknown(Cause { kind: CauseKind::Unsupported, .. })) => {}
                // The first counterexample may blame an operation that the prelude explains.
                Some(Verdict::Violated(mut found)) if found[0].failed_at != example.failed_at => {
                    *example = found.swap_remove(0);
                    remove_stand_in(example);
                }
                Some(Verdict::Violated(_)) => {}
                Some(_) => excused.push(example.partition.clone()),
            }
        }
        excused.sort();
        outcome.excusing(&excused, LATE)
    }

    /// The verdict on the operations of one key after a prelude. Counterexamples refer to the whole history.
    fn after(&self, prelude: &[Presupposed], indices: &[u32], property: &'static PropertyEntry) -> Option<Verdict> {
        let history = extended(self.history, prelude, indices, Period::default())?;
        let steps = self.query.budget.steps.map_or(AFTER_VIOLATION, |steps| steps.min(AFTER_VIOLATION));
        let budget = Budget { steps: Some(steps), ..self.query.budget.clone() };
        let query = Query { model: Some(self.entry.id), options: &self.options, budget, ..self.query.clone() };

        let prepared = self.again(&history, &query).ok()?;
        let mut verdict = prepared.judge(property, &*prepared.model, &query.budget).verdict;
        if let Verdict::Violated(examples) = &mut verdict {
            examples.iter_mut().for_each(|example| renumber(example, &history, indices));
        }
        Some(verdict)
    }
}

/// The changes that the operations of one key may presuppose.
fn prelude(history: &History, model: &ModelEntry, indices: &[u32]) -> Vec<Presupposed> {
    let mut operations: Vec<&Operation> = indices.iter().map(|&index| history.operation(index)).collect();
    operations.order_by_number(|op| op.call);

    let changes = ["enqueue", "push", "insert", "add", "acquire", "put"];
    let Some(function) = changes.into_iter().find(|name| model.function(name).is_some()) else { return Vec::new() };
    let inputs = match function {
        "acquire" => return first_holders(history, &operations),
        // A refusal shows that the key was present, but not its value. A value that is read is an initial value.
        "put" if operations.iter().any(|op| !matches!(name(history, op), "get" | "put")) => {
            vec![Value::str(UNOBSERVED)]
        }
        "put" => Vec::new(),
        "add" if model.function("contains").is_none() => Vec::new(),
        _ => old_elements(history, function, &operations),
    };

    let numbered = inputs.into_iter().enumerate();
    numbered.map(|(at, input)| Presupposed { process: format!("{at} before the recording"), function, input }).collect()
}

fn name<'h>(history: &'h History, operation: &Operation) -> &'h str {
    history.functions().get(operation.function)
}

/// An `acquire` for each process that begins with a `release`.
fn first_holders(history: &History, by_call: &[&Operation]) -> Vec<Presupposed> {
    let mut seen = BTreeSet::new();
    let firsts = by_call.iter().filter(|op| seen.insert(op.process) && name(history, op) == "release");
    let holders = firsts.map(|release| Presupposed {
        process: history.processes().get(release.process).to_owned(),
        function: "acquire",
        input: release.input.clone(),
    });
    holders.collect()
}

/// The elements of a collection that were found, although no recorded `insertion` can have put them there.
fn old_elements(history: &History, insertion: &str, by_call: &[&Operation]) -> Vec<Value> {
    let mut first_insertions: BTreeMap<&Value, i64> = BTreeMap::new();
    for op in by_call.iter().filter(|op| name(history, op) == insertion && op.output != Value::Bool(false)) {
        // A member of a set may be added again, but a message that is sent later was not in its queue before.
        first_insertions.entry(&op.input).or_insert(if insertion == "add" { op.call } else { i64::MIN });
    }

    let mut old: BTreeSet<&Value> = BTreeSet::new();
    for op in by_call.iter().filter(|op| op.status == Status::Ok && !op.output.is_nil()) {
        let found = match (name(history, op), op.output.as_bool()) {
            ("dequeue" | "pop" | "delete-min", _) => std::slice::from_ref(&op.output),
            ("read" | "drain", _) => op.output.as_list().unwrap_or_default(),
            ("contains" | "remove", Some(true)) | ("add", Some(false)) => std::slice::from_ref(&op.input),
            _ => &[],
        };
        old.extend(found.iter().filter(|element| first_insertions.get(element).is_none_or(|call| *call > op.ret)));
    }
    old.into_iter().cloned().collect()
}

/// Some operations within a period after a prelude, whose changes are concurrent. Positions are places in `indices`, or beyond it.
///
/// Operations after the period stay as pending ones: if clocks differ, they may explain a result within it.
pub(super) fn extended(history: &History, prelude: &[Presupposed], indices: &[u32], period: Period) -> Option<History> {
    let first = indices.iter().map(|&index| history.operation(index)).min_by_key(|op| op.call)?;
    let mut builder = HistoryBuilder::new();
    for Presupposed { process, function, input } in prelude {
        let call = first.call.checked_sub(2)?;
        let completion = Completion::Ok(Value::Nil);
        builder.set_position(indices.len() as u64);
        builder
            .operation(Complete {
                process,
                function,
                key: first.key.clone(),
                input: input.clone(),
                call,
                ret: Some(call + 1),
                completion,
            })
            .ok()?;
    }

    for (position, &index) in (0..).zip(indices) {
        let op = history.operation(index);
        let (call, ret) = history.time_ns(index as usize).unwrap_or((op.call, op.ret));
        let placement = period.place(call, ret);
        let latest_return = if history.has_slack() { ret.max(op.ret) } else { ret };
        if period.since.is_some_and(|since| latest_return < since) {
            continue;
        }

        let operation = Complete {
            process: history.processes().get(op.process),
            function: name(history, op),
            key: op.key.clone(),
            input: op.input.clone(),
            call: op.call,
            ret: (op.ret != OPEN).then_some(op.ret),
            completion: match op.status {
                Status::Ok if placement != Placement::Inside => Completion::Info,
                Status::Ok => Completion::Ok(op.output.clone()),
                Status::Fail => Completion::Fail,
                Status::Info => Completion::Info,
            },
        };
        builder.set_position(position);
        builder.set_fields(history.fields(index as usize).clone());
        builder.operation(operation).ok()?;
    }
    let is_inferred = |name: &str| history.processes().find(name).is_some_and(|process| !history.orders_ties(process));
    Some(builder.finish().with_inferred_processes(is_inferred))
}

/// Gives the operations of a counterexample their original indices, and removes those of the prelude.
pub(super) fn renumber(example: &mut Counterexample, extended: &History, indices: &[u32]) {
    example.operations = example.operations.iter().filter_map(|&index| original(index, extended, indices)).collect();
    example.failed_at = example.failed_at.and_then(|index| original(index, extended, indices));

    let anchor = example.failed_at.or(example.operations.first().copied()).unwrap_or(indices[0]);
    for step in &mut example.because {
        step.from = original(step.from, extended, indices).unwrap_or(anchor);
        step.to = step.to.and_then(|index| original(index, extended, indices));
    }
    if let Some(conclusion) = &mut example.conclusion {
        conclusion.operation = original(conclusion.operation, extended, indices).unwrap_or(anchor);
        conclusion.cited_mut().for_each(|cited| *cited = cited.and_then(|index| original(index, extended, indices)));
    }
}

fn original(index: u32, extended: &History, indices: &[u32]) -> Option<u32> {
    indices.get(extended.position(index as usize)? as usize).copied()
}
