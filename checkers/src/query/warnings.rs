//! What a verdict does not say: that the history tested nothing, or that something in it was not judged.

use super::{Prepared, Query, prepare, spelling};
use crate::budget::Shrink;
use crate::doubt::Doubt::{self, *};
use crate::explain::words;
use crate::history::{Action, OPEN, Operation, Status, Value};
use crate::properties::{self, Subject, TimeUse, invariants};
use crate::verdict::Verdict;
use crate::vocabulary::is_unset;

/// Something that a reader of a verdict should know.
#[derive(Clone, Debug)]
pub struct Caveat {
    #[doc(hidden)]
    pub cause: Doubt,
    /// One sentence.
    pub text: String,
}

/// Jepsen's name for `unordered-queue`. Others take it for a FIFO queue.
const JEPSEN_QUEUE: &str = "queue";

/// The most steps that a search for the order of a queue may take, since it only decides on a warning.
const MAX_ORDER_STEPS: u64 = 1_000_000;

impl Caveat {
    /// What a model does not check although this name of it suggests so.
    pub fn of_model_name(name: Option<&str>) -> Option<Self> {
        let text = "the order is not checked: `queue` means `unordered-queue`, not `fifo-queue`";
        (name == Some(JEPSEN_QUEUE)).then(|| UncheckedOrder.says(text))
    }
}

impl Doubt {
    fn says(self, text: impl Into<String>) -> Caveat {
        Caveat { cause: self, text: text.into() }
    }
}

impl Prepared<'_> {
    /// What a reader of the verdict on a property should know, one sentence each.
    pub fn warnings(&self, property: &str) -> Vec<Caveat> {
        let Some(property) = properties::find(property) else { return Vec::new() };
        let history = self.history;
        let mut warnings = Vec::new();
        if history.is_sampled() {
            warnings.push(Sampled.says("the traces are sampled, so only a part of the operations was checked"));
        }
        if self.observes_nothing() {
            let has_reads = self.keys().any(|key| self.resolving_read(key).is_some());
            let has_commands = self.keys().any(|key| self.redis_model(key).is_some());
            let reason = if has_reads {
                "each read only resolved the start of its key"
            } else if has_commands {
                "no result could have been wrong"
            } else {
                "no read returned"
            };
            warnings.push(NothingTested.says(format!("{reason}, so nothing was tested")));
        } else if self.has_no_values() {
            warnings.push(NothingTested.says("no write and no read has a value, so nothing was tested"));
        }
        if (property.time != TimeUse::None || property.id == "strongest") && self.has_one_time() {
            let text = "all calls and returns have the same time, so no operation precedes one of another process";
            warnings.push(EqualTimes.says(text));
        }

        // Otherwise the verdict says so.
        for &index in self.recorded.readings.unchecked.iter().filter(|_| self.unread_results().is_none()) {
            let (function, model, example) = (history.function(index as usize), self.entry.id, words(history, index));
            let text = format!("the model {model} does not check the results of `{function}`, as in `{example}`");
            warnings.push(UncheckedResults.says(text));
        }

        let subject = Subject { history, model: &*self.model, objects: &self.objects, shrink: self.query.shrink };
        warnings.extend(invariants::tolerated(&subject, property.id).into_iter().map(|it| ToleratedAnomaly.says(it)));
        warnings.extend(invariants::unchecked(history, property.id).map(|text| UncheckedOperations.says(text)));
        warnings.extend(self.unchecked_misses(property).map(|text| MissingCommands.says(text)));
        warnings.extend(self.wrong_order(property.id));
        warnings
    }

    /// Warns if the user has asked for a `queue`, and a FIFO queue could not have had this history.
    fn wrong_order(&self, property: &str) -> Option<Caveat> {
        Caveat::of_model_name(self.query.model)?;

        let query = Query {
            model: Some("fifo-queue"),
            shrink: Shrink::Off,
            fail_fast: true,
            budget: self.query.budget.at_most(MAX_ORDER_STEPS),
            ..self.query.clone()
        };
        // Properties such as `durable` say nothing about the order, whichever the model is.
        let property = if property == "sequential" { property } else { "linearizable" };
        let outcome = prepare(self.history, &query).ok()?.check(property).ok()?;

        let text = "the history is not in FIFO order, which `queue` allows; the model `fifo-queue` checks the order";
        matches!(outcome.verdict, Verdict::Violated(_)).then(|| UncheckedOrder.says(text))
    }

    /// How results were interpreted for which the model has no rule, one sentence each.
    pub fn assumptions(&self) -> Vec<Caveat> {
        let starts = self.assumed_starts().into_iter().chain(self.expired_starts()).map(|text| UnknownStart.says(text));
        let refused = self.recorded.refused.first().map(|&index| {
            let (example, count) = (words(self.history, index), self.recorded.refused.len());
            RefusedChanges
                .says(format!("a change that returned false did not happen, as in `{example}` ({count} in all)"))
        });
        let stored =
            StoredResults.says("a write stored the value that it returned, not the one that it was called with");
        let absence = self.guessed_absence().map(|guess| {
            UnknownStart.says(format!("an absent key reads as {guess}; the model option `initial` sets that"))
        });
        let starts = starts.chain(absence);
        let order = Caveat::of_model_name(self.query.model);
        starts.chain(refused).chain(self.recorded.readings.stores_results.then_some(stored)).chain(order).collect()
    }

    /// For each function, the first operation whose `input` the model does not look at, and the first whose `output` has fields
    /// that it does not check. Also a refusal without a reason, and a `key` that is missing.
    #[doc(hidden)]
    pub fn unread_values(&self) -> Vec<(u32, &'static str)> {
        let (history, readings) = (self.history, &self.recorded.readings);
        // In a map, a delete with an input is `compare-and-delete`.
        let reads_input = |name: &str| {
            self.entry.function(name).is_none_or(|it| it.has_input()) || (self.entry.id, name) == ("map", "delete")
        };
        let mut is_settled: Vec<bool> = history.functions().iter().map(reads_input).collect();
        let mut found = Vec::new();
        for (index, op) in (0..).zip(history.operations()) {
            let is_empty = || is_unset(&op.input) || op.input == op.output || op.input == op.key;
            if !is_settled[op.function as usize] && !is_empty() {
                is_settled[op.function as usize] = true;
                found.push((index, "input"));
            }
        }
        let has_fields = |index: &&u32| matches!(history.operation(**index).output, Value::Map(_));
        let is_accepted = readings.is_tolerant || self.unread_results().is_some();
        found.extend(
            readings.unchecked.iter().filter(|_| !is_accepted).filter(has_fields).map(|&index| (index, "output")),
        );
        found.extend(self.groundless_refusal().filter(|_| !is_accepted).map(|index| (index, "output")));
        found.extend(spelling::missing_key(history).filter(|_| self.entry.per_key).map(|index| (index, "key")));
        found
    }

    /// Whether changes returned, but no operation that shows the state.
    pub(crate) fn observes_nothing(&self) -> bool {
        let history = self.history;
        let has_result = |name: &str| self.entry.function(name).is_none_or(|function| function.has_result());
        let has_result: Vec<bool> = history.functions().iter().map(has_result).collect();
        let observes = |(index, op): (u32, &Operation)| match history.steps().of(index as usize) {
            Some(steps) => steps.iter().any(|step| step.action == Action::Read),
            None => {
                if let Some(model) = self.redis_model(&op.key) {
                    return model.is_test(history, index);
                }
                has_result[op.function as usize]
                    && self.resolving_read(&op.key) != Some(index)
                    && (!op.output.is_nil()
                        || self.model.cold().only_reads(history, index).unwrap_or(!history.is_cache_key(&op.key)))
            }
        };
        // Locks are tested by the order of their changes alone.
        let has_reads = self.entry.functions.iter().any(|function| function.has_result());
        let mut returned = (0..).zip(history.operations()).filter(|(_, op)| op.status == Status::Ok).peekable();
        has_reads && !self.recorded.readings.checks_results && returned.peek().is_some() && !returned.any(observes)
    }

    /// Whether keys or registers were written, but the recorder has lost all values. Every read of null is then valid.
    fn has_no_values(&self) -> bool {
        let has_writes = self.history.functions().iter().any(|name| matches!(name, "put" | "write"));
        let mut all = self.history.operations().iter().chain(self.history.failures());
        self.has_single_values() && has_writes && all.all(|op| op.input.is_nil() && op.output.is_nil())
    }

    fn has_one_time(&self) -> bool {
        let [first, rest @ ..] = self.history.operations() else { return false };
        let is_then = |op: &Operation| op.call == first.call && (op.ret == first.call || op.ret == OPEN);
        is_then(first) && rest.iter().all(is_then) && rest.iter().any(|op| op.process != first.process)
    }
}
