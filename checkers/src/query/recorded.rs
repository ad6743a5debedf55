//! What a recording says beyond what its model needs, and what it leaves open.
//!
//! - A change that returned `false`, although its model has no result for it, was refused: it did not happen.
//! - A write may return the previous value or the stored one, and an addition the previous sum or the new one. Which of
//!   them it is follows from the values, but never with certainty; so a violation that depends on it is unknown until the
//!   model option `results` states it.
//! - If clients record a value only when the call returns, a call that never returned wrote an unknown value.
//! - A `drain` is a loop of dequeues. The model takes it for one step, which is only right if nothing ran beside it.

use super::{Prepared, Query, prepare};
use crate::budget::Budget;
use crate::explain::{brief, words};
use crate::history::{History, Operation, Status, Value};
use crate::intern::HASHER;
use crate::models::{self, ModelEntry, Options, is_stated};
use crate::properties::{self, Object, invariants};
use crate::verdict::{Cause, CauseKind, Outcome, Verdict};
use foldhash::fast::FixedState;
use hashbrown::HashSet;

const RESULTS: &str = models::RESULTS.name;

#[derive(Default)]
pub(super) struct Recorded {
    /// Changes that were refused.
    pub(super) refused: Vec<u32>,
    /// For each function whose results the model does not check, the first operation with one.
    pub(super) unchecked: Vec<u32>,
    /// Whether writes are taken to have stored what they returned, rather than what they were called with.
    pub(super) stores_results: bool,
    /// Whether the results of changes are checked like those of reads.
    pub(super) checks_results: bool,
    /// The values of the option `results` that the results suggest, with an operation that has such a result.
    readings: Option<(&'static [&'static str], u32)>,
    /// By key, in ascending order: why a violation may be none.
    doubts: Vec<(Value, String)>,
    /// The same for violations that depend on the order of operations.
    order_doubts: Vec<(Value, String)>,
}

impl Recorded {
    /// Removes the operations that had no known effect from the objects, and adds the options that results imply.
    pub(super) fn new(
        history: &History,
        entry: &ModelEntry,
        options: &mut Vec<(String, Value)>,
        objects: &mut [Object],
    ) -> Self {
        let docs: Vec<_> = history.functions().iter().map(|name| entry.function(name)).collect();
        let is_change = |op: &Operation| docs[op.function as usize].is_some_and(|doc| !doc.has_result());
        let takes_value = |op: &Operation| {
            let input = docs[op.function as usize].and_then(|doc| doc.shape.split('→').next());
            input.is_some_and(|input| !input.is_empty() && !input.contains("null"))
        };
        let (mut recorded, mut answered, mut blank) = (Self::default(), Vec::new(), Vec::new());
        let mut writes_null = vec![false; docs.len()];
        let may_refuse = models::may_refuse(options, history);
        let refuses: Vec<bool> = history.functions().iter().map(|name| may_refuse && entry.can_refuse(name)).collect();
        // The `add` of a set may have a result.
        let add = history.functions().find("add");
        for (index, op) in (0..).zip(history.operations()).filter(|(_, op)| is_change(op) || Some(op.function) == add) {
            writes_null[op.function as usize] |= op.status == Status::Ok && op.input.is_nil();
            match (op.status, &op.output) {
                (Status::Info, _) if op.input.is_nil() && takes_value(op) => blank.push(index),
                _ if !is_change(op) => {}
                (Status::Ok, Value::Bool(false)) if refuses[op.function as usize] => recorded.refused.push(index),
                (Status::Ok, output) if !is_acknowledgment(output) && *output != op.input => answered.push(index),
                _ => {}
            }
        }
        blank.retain(|&index| !writes_null[history.operation(index).function as usize]);
        let doubt = recorded.interpret(history, entry, options, &answered);
        let is_void = |index: &u32| recorded.refused.binary_search(index).is_ok() || blank.binary_search(index).is_ok();
        let is_plain = recorded.refused.is_empty() && blank.is_empty() && !recorded.stores_results && doubt.is_none();
        let drain = history.functions().find("drain");
        for (key, indices) in objects.iter_mut().filter(|_| !is_plain || drain.is_some()) {
            let is_opaque = |index: &&u32| {
                let op = history.operation(**index);
                blank.binary_search(index).is_ok()
                    || (recorded.stores_results && op.status == Status::Info && is_change(op))
            };
            let opaque = indices.iter().find(is_opaque).map(|&index| {
                let (function, process) = (history.function(index as usize), history.process(index as usize));
                format!("`{function}` of process {process} never returned, so its value is not recorded")
            });
            recorded.doubts.extend(doubt.clone().or(opaque).map(|doubt| (key.clone(), doubt)));
            let concurrent = drain.and_then(|drain| concurrent_drain(history, indices, drain));
            recorded.order_doubts.extend(concurrent.map(|doubt| (key.clone(), doubt)));
            indices.retain(|index| !is_void(index));
        }
        recorded
    }

    /// Decides what the results of changes are; `answered` are the changes that have one. Returns why no violation is
    /// certain, if so.
    fn interpret(
        &mut self,
        history: &History,
        entry: &ModelEntry,
        options: &mut Vec<(String, Value)>,
        answered: &[u32],
    ) -> Option<String> {
        let (is_stated, mut doubt) = (is_stated(options), None);
        let has_reading = |index: &u32| {
            entry.has_option(RESULTS) && matches!(history.function(*index as usize), "write" | "put" | "add")
        };
        let (writes, mut unchecked): (Vec<u32>, Vec<u32>) = answered.iter().copied().partition(has_reading);
        if !is_stated && let Some(&first) = writes.first() {
            match reading(history, &writes) {
                Reading::MaybeStored => {
                    doubt = Some(format!(
                        "`{}`: reads return what writes returned; if that is what they stored, state it with the model option \
                         `{RESULTS}=new`, or set `{RESULTS}=ignored`",
                        words(history, first)
                    ));
                }
                Reading::Stored => {
                    self.stores_results = true;
                    options.push((RESULTS.into(), "new".into()));
                }
                Reading::Maybe(readings) => self.readings = Some((readings, first)),
                Reading::Other => unchecked.push(first),
            }
        }
        let is_ignored = Options(options).get(RESULTS) == Some(&"ignored".into());
        self.checks_results = self.readings.is_some() || (is_stated && !is_ignored);
        unchecked.sort_by_key(|&index| history.operation(index).function);
        unchecked.dedup_by_key(|index| history.operation(*index).function);
        self.unchecked = unchecked;
        doubt
    }
}

/// Whether a result only says that the operation succeeded.
fn is_acknowledgment(output: &Value) -> bool {
    match output {
        Value::Nil | Value::Bool(true) => true,
        Value::Str(text) => text.trim_start_matches(':').eq_ignore_ascii_case("ok"),
        _ => false,
    }
}

/// What the results of writes or additions look like.
enum Reading {
    /// The stored values: the calls had none, or each result has the input as a part, and reads return them.
    Stored,
    /// Reads return them, and not the inputs, but they have nothing of the inputs.
    MaybeStored,
    /// One of these values of the option `results`.
    Maybe(&'static [&'static str]),
    /// Something else, such as revision numbers, or the number of changed rows.
    Other,
}

fn reading(history: &History, writes: &[u32]) -> Reading {
    let ops = || writes.iter().map(|&index| history.operation(index));
    let first = history.operation(writes[0]);
    let alike = || history.operations().iter().filter(|op| op.function == first.function);
    let mut returned = alike().filter(|op| op.status == Status::Ok);
    if writes.len() > 2 && returned.all(|op| op.output == first.output) {
        return Reading::Other;
    }
    if history.functions().get(first.function) == "add" {
        return if first.output.as_int().is_some() { Reading::Maybe(&["new", "previous"]) } else { Reading::Other };
    }
    let inputs = values(alike().map(|op| (&op.key, &op.input)));
    let written = ops().filter(|op| inputs.contains(&(&op.key, &op.output))).count();
    // The first result on each key may be a value from before the recording.
    if 2 * written >= writes.len() {
        return Reading::Maybe(&["previous"]);
    }
    let is_read = |op: &&Operation| matches!(history.functions().get(op.function), "read" | "get");
    let seen = values(history.operations().iter().filter(is_read).map(|op| (&op.key, &op.output)));
    let was_read = |op: &Operation, value: &Value| !value.is_nil() && seen.contains(&(&op.key, value));
    let are_read = ops().any(|op| was_read(op, &op.output)) && !ops().any(|op| was_read(op, &op.input));
    let has_input = |op: &Operation| match &op.output {
        Value::List(parts) => parts.contains(&op.input),
        Value::Map(fields) => fields.iter().any(|(_, part)| *part == op.input),
        _ => false,
    };
    match written {
        0 if ops().all(|op| op.input.is_nil()) || (are_read && ops().all(has_input)) => Reading::Stored,
        0 if are_read => Reading::MaybeStored,
        _ => Reading::Other,
    }
}

fn values<'h>(pairs: impl Iterator<Item = (&'h Value, &'h Value)>) -> HashSet<(&'h Value, &'h Value), FixedState> {
    let mut set = HashSet::with_hasher(HASHER);
    set.extend(pairs);
    set
}

/// Says which drain ran beside another operation, if any did.
fn concurrent_drain(history: &History, indices: &[u32], drain: u32) -> Option<String> {
    let mut by_call: Vec<&Operation> = indices.iter().map(|&index| history.operation(index)).collect();
    by_call.sort_by_key(|op| op.call);
    let mut latest_return = i64::MIN;
    let mut overlaps = |at: &usize| {
        let (op, next) = (by_call[*at], by_call.get(at + 1));
        let is_concurrent = op.call <= latest_return || next.is_some_and(|next| next.call <= op.ret);
        latest_return = latest_return.max(op.ret);
        op.function == drain && is_concurrent
    };
    let process = history.processes().get(by_call[(0..by_call.len()).find(&mut overlaps)?].process);
    Some(format!(
        "the `drain` of process {process} ran beside other operations, and it may not be atomic; check `durable`"
    ))
}

impl Prepared<'_> {
    /// The outcome with everything that the recording says, given the one without the results of changes.
    pub(super) fn as_recorded(&self, outcome: Outcome, budget: &Budget) -> Outcome {
        let mut outcome = outcome.doubting(&self.recorded.doubts);
        if !outcome.is_by_invariants() {
            outcome = outcome.doubting(&self.recorded.order_doubts);
        }
        let (Verdict::Holds(_), Some((readings, example))) = (&outcome.verdict, self.recorded.readings) else {
            return outcome;
        };
        let with = |reading: &&str| {
            let options = [self.query.options, &[(RESULTS.to_owned(), Value::str(reading))]].concat();
            let query = Query { model: Some(self.entry.id), options: &options, ..self.query.clone() };
            Some(prepare(self.history, &query).ok()?.decide(properties::find(outcome.property)?, budget))
        };
        let others: Vec<Outcome> = readings.iter().filter_map(with).collect();
        let undecided = others.iter().filter(|other| !matches!(other.verdict, Verdict::Violated(_)));
        match undecided.min_by_key(|other| matches!(other.verdict, Verdict::Unknown(_))) {
            // The property is not about such results.
            Some(Outcome { verdict: Verdict::Unknown(Cause { kind: CauseKind::Unsupported, .. }), .. }) => {
                return outcome;
            }
            Some(other) => return other.clone(),
            None => {}
        }
        let (reading, result) = (readings[0], brief(&self.history.operation(example).output));
        let detail = format!(
            "`{}`: if {result} is the {reading} value, the history is violated; state it with the model option \
             `{RESULTS}={reading}`, or set `{RESULTS}=ignored`",
            words(self.history, example),
        );
        let unknown = others.into_iter().next().map(|other| other.violated).unwrap_or_default();
        Outcome { verdict: Verdict::Unknown(Cause { kind: CauseKind::MissingData, detail }), unknown, ..outcome }
    }
}

impl Outcome {
    /// Whether invariants alone show the violation, if there is one.
    pub(super) fn is_by_invariants(&self) -> bool {
        matches!(&self.verdict, Verdict::Violated(found) if found.iter().all(|one| one.engine == invariants::ENGINE))
    }

    fn doubting(self, doubts: &[(Value, String)]) -> Self {
        let Some((_, detail)) = doubts.iter().find(|(key, _)| self.violated.binary_search(key).is_ok()) else {
            return self;
        };
        let keys: Vec<Value> = doubts.iter().map(|(key, _)| key.clone()).collect();
        self.excusing(&keys, detail)
    }
}
