//! What a recording says beyond what its model needs, and what it leaves open.
//!
//! - A change that returned `false`, although its model has no result for it, was refused: it did not happen.
//! - Other results of changes need a reading ([`super::results`]), and reads the shape of writes ([`shapes`]).
//! - If clients record a value only when the call returns, a call that never returned wrote an unknown value.
//! - A `drain` is a loop of dequeues. The model takes it for one step, which is only right if nothing ran beside it.

use super::guesses::Guessing;
use super::results::{Interpretation, Question, Trial, Unread, may_be_refusal};
use super::{Prepared, Query, first_reads, prepare, shapes, spelling};
use crate::budget::Budget;
use crate::history::{History, Operation, Status, Value};
use crate::key_verdicts::{Keys, Withheld};
use crate::models::{self, ModelEntry, Options};
use crate::order::Sort;
use crate::properties::{self, Object, invariants};
use crate::verdict::{Cause, CauseKind, Outcome, Verdict};
use crate::vocabulary::outcomes::is_acknowledgment;
use std::sync::OnceLock;

#[derive(Default)]
pub(super) struct Recorded {
    /// Changes that were refused.
    pub(super) refused: Vec<u32>,
    pub(super) interpretation: Interpretation,
    /// Computed for the first violation.
    mismatch: OnceLock<Option<Question>>,
    /// By key, in ascending order: why a violation may be none.
    doubts: Vec<(Value, String)>,
    /// The same for violations that depend on the order of operations.
    order_doubts: Vec<(Value, String)>,
}

impl Recorded {
    /// Removes the operations that had no known effect from the objects, and adds the options that results imply.
    pub(super) fn new(
        history: &History,
        entry: &'static ModelEntry,
        options: &mut Vec<(String, Value)>,
        objects: &mut [Object],
    ) -> Self {
        let docs: Vec<_> = history.functions().iter().map(|name| entry.function(name)).collect();
        let changes: Vec<bool> = docs.iter().map(|doc| doc.is_some_and(|doc| !doc.has_result())).collect();
        let is_change = |op: &Operation| changes[op.function as usize];
        let takes_value = |op: &Operation| {
            let input = docs[op.function as usize].and_then(|doc| doc.shape.split('→').next());
            input.is_some_and(|input| !input.is_empty() && !input.contains("null"))
        };
        let (mut recorded, mut answered, mut blank) = (Self::default(), Vec::new(), Vec::new());
        let mut writes_null = vec![false; docs.len()];
        let may_refuse = models::may_refuse(options, history);
        let refuses: Vec<bool> = history.functions().iter().map(|name| may_refuse && entry.can_refuse(name)).collect();
        let refuses_with_words = models::states_refusals(options);
        // The `add` of a set may have a result.
        let add = history.functions().find("add");
        for (index, op) in (0..)
            .zip(history.operations())
            .filter(|(_, op)| is_change(op) || refuses[op.function as usize] || Some(op.function) == add)
        {
            writes_null[op.function as usize] |= op.status == Status::Ok && op.input.is_nil();
            match (op.status, &op.output) {
                (Status::Info, _) if op.input.is_nil() && takes_value(op) => blank.push(index),
                (Status::Ok, Value::Bool(false)) if refuses[op.function as usize] => recorded.refused.push(index),
                _ if !is_change(op) => {}
                (Status::Ok, output) if refuses_with_words && may_be_refusal(output) && *output != op.input => {
                    recorded.refused.push(index);
                }
                (Status::Ok, output) if !is_acknowledgment(output) && *output != op.input => answered.push(index),
                _ => {}
            }
        }
        blank.retain(|&index| !writes_null[history.operation(index).function as usize]);
        recorded.interpretation = Interpretation::new(history, entry, options, &answered);
        let stores_results = recorded.interpretation.stores_results;
        let is_void = |index: &u32| recorded.refused.binary_search(index).is_ok() || blank.binary_search(index).is_ok();
        let is_plain = recorded.refused.is_empty() && blank.is_empty() && !stores_results;
        let drain = history.functions().find("drain");
        for (key, indices) in objects.iter_mut().filter(|_| !is_plain || drain.is_some()) {
            let is_opaque = |index: &&u32| {
                let op = history.operation(**index);
                blank.binary_search(index).is_ok() || (stores_results && op.status == Status::Info && is_change(op))
            };
            let opaque = indices.iter().find(is_opaque).map(|&index| {
                let (function, process) = (history.function(index as usize), history.process(index as usize));
                format!("`{function}` of process {process} never returned, so its value is not recorded")
            });
            recorded.doubts.extend(opaque.map(|doubt| (key.clone(), doubt)));
            let concurrent = drain.and_then(|drain| concurrent_drain(history, indices, drain));
            recorded.order_doubts.extend(concurrent.map(|doubt| (key.clone(), doubt)));
            indices.retain(|index| !is_void(index));
        }
        recorded
    }

    /// Makes a doubt about all keys together one about each group of them: a write of unknown keys may be in any.
    pub(super) fn spread_doubts(&mut self, groups: &[Object]) {
        if let Some((_, doubt)) = self.doubts.pop() {
            self.doubts = groups.iter().map(|(name, _)| (name.clone(), doubt.clone())).collect();
        }
    }
}

/// Says which drain ran beside another operation, if any did.
fn concurrent_drain(history: &History, indices: &[u32], drain: u32) -> Option<String> {
    let mut by_call: Vec<&Operation> = indices.iter().map(|&index| history.operation(index)).collect();
    by_call.order_by_number(|op| op.call);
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
    /// Why no violation is certain, if the reads are not recorded in the way of the writes.
    #[doc(hidden)]
    pub fn mismatched_reads(&self) -> Option<&str> {
        mismatch(self).map(|question| &*question.detail)
    }

    /// Why no property holds for certain, if the history has results that the model does not read.
    pub fn unread_results(&self) -> Option<&str> {
        self.recorded.interpretation.unread.iter().find(|unread| unread.may_hide).map(|unread| &*unread.question.detail)
    }
}

/// The outcome with everything that the recording says, given the one without the results of changes.
pub(super) fn as_recorded(check: &Prepared<'_>, outcome: Outcome, budget: &Budget) -> Outcome {
    let Recorded { interpretation, doubts, order_doubts, .. } = &check.recorded;
    if outcome.is_violated() {
        let unread = interpretation.unread.iter().find(|unread| unread.may_explain).map(|unread| &unread.question);
        if let Some(lenient) = interpretation.lenient.as_ref().filter(|_| unread.is_none()) {
            // What the lenient reading refuses, the stricter one does too.
            let decide = |other: &Prepared<'_>| Some(other.decide(properties::find(outcome.property)?, budget));
            let other = under_trial(check, lenient, lenient.values[0], decide).flatten().filter(Outcome::is_violated);
            return other.unwrap_or_else(|| outcome.asking(&lenient.question, Keys::All, Withheld::Violations));
        }
        if let Some(question) = unread.or_else(|| mismatch(check)) {
            return outcome.asking(question, Keys::All, Withheld::Violations);
        }
    }

    let mut outcome = doubting_tied_keys(check, outcome).doubting(doubts);
    if !outcome.is_by_invariants() {
        outcome = outcome.doubting(order_doubts);
    }
    if !matches!(outcome.verdict, Verdict::Holds(_)) {
        return outcome;
    }

    match (interpretation.unread.iter().find(|unread| unread.may_hide), &interpretation.trial) {
        (Some(Unread { question, .. }), _) => {
            let key = &check.history.operation(question.example).key;
            outcome.asking(question, Keys::Only(std::slice::from_ref(key)), Withheld::Passes)
        }
        (None, Some(trial)) => tried(check, trial, outcome, budget),
        (None, None) => outcome,
    }
}

/// Asks something of the history under one of the stricter readings.
pub(super) fn under_trial<T>(
    check: &Prepared<'_>,
    trial: &Trial,
    value: &str,
    ask: impl FnOnce(&Prepared<'_>) -> T,
) -> Option<T> {
    let entry = models::find(trial.model)?;
    let kept = check.query.options.iter().filter(|option| entry.id == check.entry.id || entry.has_option(&option.0));
    let options: Vec<_> = kept.cloned().chain([(trial.option.to_owned(), Value::str(value))]).collect();
    let query = Query { model: Some(entry.id), options: &options, ..check.query.clone() };
    Some(ask(&prepare(check.history, &query).ok()?))
}

/// A violation of several keys together is in doubt if any of them is.
fn doubting_tied_keys(check: &Prepared<'_>, outcome: Outcome) -> Outcome {
    let Verdict::Violated(examples) = &outcome.verdict else { return outcome };
    let mut doubts = Vec::new();
    for example in examples.iter().filter(|example| example.engine == properties::linearizability::TIED_KEYS) {
        let is_involved =
            |key: &Value| example.operations.iter().any(|&index| check.history.operation(index).key == *key);
        let doubt = check.recorded.doubts.iter().chain(&check.recorded.order_doubts).find(|(key, _)| is_involved(key));
        doubts.extend(doubt.map(|(_, detail)| (example.partition.clone(), detail.clone())));
    }
    outcome.doubting(&doubts)
}

/// The outcome under a stricter reading, given one that holds.
fn tried(check: &Prepared<'_>, trial: &Trial, outcome: Outcome, budget: &Budget) -> Outcome {
    let decide = |stricter: &Prepared<'_>| Some(stricter.decide(properties::find(outcome.property)?, budget));
    let others: Vec<Outcome> =
        trial.values.iter().filter_map(|value| under_trial(check, trial, value, decide)?).collect();
    let undecided = others.iter().filter(|other| !matches!(other.verdict, Verdict::Violated(_)));
    match undecided.min_by_key(|other| matches!(other.verdict, Verdict::Unknown(_))) {
        // The property is not about such results.
        Some(Outcome { verdict: Verdict::Unknown(Cause { kind: CauseKind::Unsupported, .. }), .. })
            if outcome.property != "linearizable" =>
        {
            outcome
        }
        Some(other) => Outcome { model: outcome.model, ..other.clone() },
        None => {
            let keys = others.first().map_or(&[][..], |other| &other.violated);
            outcome.asking(&trial.question, Keys::Only(keys), Withheld::Passes)
        }
    }
}

/// Why a violation may be due to the way in which reads are recorded.
fn mismatch<'c>(check: &'c Prepared<'_>) -> Option<&'c Question> {
    let readings = &check.recorded.interpretation;
    let find = || {
        let stores_results = readings.stores_results || readings.checks_results;
        let initial = Options(&check.options).value("initial");
        let start = |key: &Value| {
            first_reads::resolving_read(check, key).map_or(&initial, |read| &check.history.operation(read).output)
        };
        (!readings.is_tolerant && !check.history.recording().is_cache).then(|| {
            shapes::mismatch(check.history, check.entry.id, &start, stores_results)
                .or_else(|| spelling::ambiguous_count(check))
        })?
    };

    // The other partitions may have reads of the right shape, so their driver asks that. A stray word is in one partition only.
    let is_word = |text: &str| text.contains(char::is_alphabetic);
    let is_local =
        |question: &&Question| check.history.operation(question.example).output.as_str().is_some_and(is_word);
    let question = check.recorded.mismatch.get_or_init(find).as_ref();
    question.filter(|question| check.query.guessing == Guessing::All || is_local(question))
}

impl Outcome {
    fn asking(self, question: &Question, keys: Keys<'_>, what: Withheld) -> Self {
        Self { quoted_operation: Some(question.example), ..self.withholding(keys, what, &question.detail) }
    }

    /// Whether invariants alone show the violation, if there is one.
    pub(super) fn is_by_invariants(&self) -> bool {
        matches!(&self.verdict, Verdict::Violated(found) if found.iter().all(|one| one.engine == invariants::ENGINE))
    }

    fn doubting(self, doubts: &[(Value, String)]) -> Self {
        let Some((_, detail)) = doubts.iter().find(|(key, _)| self.violated.binary_search(key).is_ok()) else {
            return self;
        };
        let keys: Vec<Value> = doubts.iter().map(|(key, _)| key.clone()).collect();
        self.withholding(Keys::Only(&keys), Withheld::Violations, detail)
    }
}
