//! The legal results under sequential consistency, the causal levels, the session guarantees and bounded staleness.
//!
//! ```text
//! ann  put x 1   put x 2   put y 1
//! bob                               get y → 1   get x → null
//! cyd  put x 3
//! ```
//!
//! Bob may read an old value of x, but none from before the write that he has seen on y. He could have read 2 or 3. So a result
//! depends on other keys, and each candidate costs a check of the whole history. That check keeps all writes and the reads of
//! the counterexample. Of the other reads it keeps those that had returned by then, unless they are wrong themselves.
//!
//! Most of these levels would also allow a value that is written later, but no system can return one, so it is no candidate.

use super::legal::{LegalResults, MAX_OPERATIONS, MAX_STEPS};
use super::{Candidates, MAX_COMBINATIONS, Violated, candidates, observed};
use crate::budget::Shrink;
use crate::history::{History, Value};
use crate::models::Start;
use crate::query::{Prepared, Query};
use crate::verdict::Verdict;

/// Smaller than the limit for linearizability, because `strongest` may find a dozen levels violated.
const MAX_WEAKER_OPERATIONS: usize = MAX_OPERATIONS / 4;
/// The most trials that only find other wrong reads.
const MAX_ROUNDS: usize = 32;

impl Prepared<'_> {
    pub(super) fn under_weaker_level(&self, object: &Violated<'_>, read: u32) -> Option<LegalResults> {
        // All counterexamples of a verdict share the limit, since each trial reads all their keys.
        let affordable = MAX_WEAKER_OPERATIONS / (self.history.len() * object.violations);
        let operations = 0..self.history.len() as u32;
        let is_level = object.property.weaker.is_some() && !self.has_transactions();
        if affordable < 2 || !is_level || !object.only_reads(read) || !self.can_judge_variants(operations.clone()) {
            return None;
        }

        // A counterexample with several keys is filed under the first one.
        let (_, indices) = self.objects.iter().find(|(_, indices)| indices.binary_search(&read).is_ok())?;
        let object = &Violated { indices, ..object.clone() };
        let candidates = self.old_results(object, read).filter(|candidates| candidates.values.len() > 1)?;

        let mut trials = affordable.min(candidates.values.len() + MAX_ROUNDS);
        let steps = MAX_STEPS / (trials * object.violations) as u64;
        let query = Query {
            model: Some(self.entry.id),
            options: &self.options,
            shrink: Shrink::Off,
            start_is_known: self.query.start_is_known || object.knows_start(),
            budget: self.query.budget.for_explanation(Some(steps), 0),
            ..self.query.clone()
        };
        let judge = |history: &History| {
            let outcome = self.again(history, &query).ok()?.decide(object.property, &query.budget);
            Some(outcome.verdict)
        };

        let is_other_read = |&index: &u32| index != read && object.only_reads(index) && !object.is_shown(index);
        let is_later = |&index: &u32| self.history.operation(index).ret > self.history.operation(read).ret;
        let mut context = self.history.clone();
        context.forget_outcomes(operations.filter(is_later).filter(is_other_read));

        // Beside another wrong read, no result of this one would be legal.
        loop {
            let mut without_read = context.clone();
            without_read.forget_outcomes([read]);
            trials = trials.checked_sub(1)?;
            let Verdict::Violated(examples) = judge(&without_read)? else { break };

            let wrong = Vec::from_iter(examples.iter().filter_map(|example| example.failed_at).filter(is_other_read));
            if wrong.is_empty() {
                return None;
            }
            context.forget_outcomes(wrong);
        }

        let tried = candidates.values.len().min(trials).min(MAX_COMBINATIONS);
        let is_legal = |result: &Value| Some(!judge(&context.with_result(read, result.clone()))?.is_violation()?);
        LegalResults::among(object, read, candidates, tried, is_legal)
    }

    /// The values that were written by the time the read returned. If a result combines several changes, as a counter's does,
    /// the candidates of linearizability serve as examples.
    fn old_results(&self, object: &Violated<'_>, read: u32) -> Option<Candidates> {
        let has_footprint = |index: u32| matches!(object.model.footprint(self.history, index), Ok(Some(_)));
        let returns_value = matches!(self.history.function(read as usize), "read" | "get");
        if self.has_single_values() && returns_value && object.not_after(read).all(has_footprint) {
            return Some(Candidates { is_exhaustive: object.knows_start(), ..observed::written_values(object, read) });
        }

        let candidates = candidates::of(object, self.entry.family, read, &[Start::Absent])?;
        Some(Candidates { is_exhaustive: false, ..candidates })
    }
}
