//! The settled questions and the limits beside a verdict: how a history was read, and what in it was not judged.

use super::{Prepared, ambiguities, first_reads, spelling};
use crate::doubt::Doubt::{self, *};
use crate::explain::{brief, words};
use crate::history::Value;
use crate::properties::{self, Subject, invariants};
use crate::vocabulary::is_unset;

/// Something that a reader of a verdict should know.
#[derive(Clone, Debug)]
pub struct Caveat {
    #[doc(hidden)]
    pub cause: Doubt,
    /// One sentence.
    pub text: String,
}

impl Doubt {
    /// The caveat with this text.
    pub fn says(self, text: impl Into<String>) -> Caveat {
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

        // Otherwise the verdict says so.
        for &index in self.recorded.interpretation.unchecked.iter().filter(|_| self.unread_results().is_none()) {
            let (function, model, example) = (history.function(index as usize), self.entry.id, words(history, index));
            let text = format!("the model {model} does not check the results of `{function}`, as in `{example}`");
            warnings.push(UncheckedResults.says(text));
        }

        let subject = Subject { history, model: &*self.model, objects: &self.objects, shrink: self.query.shrink };
        warnings.extend(invariants::tolerated(&subject, property.id).into_iter().map(|it| ToleratedAnomaly.says(it)));
        warnings.extend(invariants::unchecked(history, property.id).map(|text| UncheckedOperations.says(text)));
        warnings.extend(self.commands().unchecked_misses(property).map(|text| MissingCommands.says(text)));
        warnings
    }

    /// How results were interpreted for which the model has no rule, one sentence each.
    pub fn assumptions(&self) -> Vec<Caveat> {
        let starts = first_reads::assumed_starts(self)
            .into_iter()
            .chain(self.commands().expired_starts())
            .map(|text| UnknownStart.says(text));
        let refused = self.recorded.refused.first().map(|&index| {
            let (example, count) = (words(self.history, index), self.recorded.refused.len());
            let result = brief(&self.history.operation(index).output);
            RefusedChanges
                .says(format!("a change that returned {result} did not happen, as in `{example}` ({count} in all)"))
        });
        let stored =
            StoredResults.says("a write stored the value that it returned, not the one that it was called with");
        let absence = ambiguities::guessed_absence(self).map(|guess| {
            UnknownStart.says(format!("an absent key reads as {guess}; the model option `initial` sets that"))
        });
        let starts = starts.chain(absence);
        starts.chain(refused).chain(self.recorded.interpretation.stores_results.then_some(stored)).collect()
    }

    /// For each function, the first operation whose `input` the model does not look at, and the first whose `output` has fields
    /// that it does not check. Also a refusal without a reason, and a `key` that is missing.
    #[doc(hidden)]
    pub fn unread_values(&self) -> Vec<(u32, &'static str)> {
        let (history, readings) = (self.history, &self.recorded.interpretation);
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
        found.extend(spelling::groundless_refusal(self).filter(|_| !is_accepted).map(|index| (index, "output")));
        found.extend(spelling::missing_key(history).filter(|_| self.entry.per_key).map(|index| (index, "key")));
        found
    }
}
