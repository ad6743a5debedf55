//! Clients retry a command inside one span, so a write may have been applied several times, with other commands in between.
//!
//! No span shows that. A key that only retries explain is therefore neither violated nor plainly valid.

use crate::budget::{Budget, Shrink};
use crate::history::commands::{EXISTS, UNKNOWN_WRITE, is_command, is_cumulative};
use crate::history::{OPEN, Value};
use crate::models::AnyModel;
use crate::models::redis::{Premises, RedisKeys, RedisString, Retries, Retrying};
use crate::properties::linearizability::{self, TIED_KEYS};
use crate::properties::{Object, Subject};
use crate::query::Prepared;
use crate::verdict::{Counterexample, Outcome, Verdict};
use rayon::prelude::*;

/// The search for retries has no fast method, and each of its steps tries all concurrent writes.
const RETRY_STEPS: u64 = 1 << 16;
const RETRY_STEPS_PER_COMMAND: u64 = 1 << 5;

pub(super) const RETRIED: &str = "it is violated unless a client retried a write around an expiry or another command";

/// A script already excuses any value once. A second time, it would also excuse a lock that is held twice.
pub(super) fn may_repeat(function: &str) -> bool {
    !matches!(function, "get" | EXISTS | UNKNOWN_WRITE)
}

impl Prepared<'_> {
    /// Among the keys that hold, those that can't be shown to hold without retries.
    #[doc(hidden)]
    pub fn retried_keys(&self, holds: impl Fn(&Value) -> bool) -> Vec<Value> {
        let keys: Vec<&Value> = self.keys().filter(|key| self.redis_model(key).is_some() && holds(key)).collect();
        let needs_retries = |key: &&Value| {
            // A key may also owe its pass to uncertain clocks.
            !matches!(self.decide_with(Retries::Never, key), None | Some(Verdict::Holds(_)))
                && !matches!(self.decide_with(Retries::Adjacent, key), Some(Verdict::Violated(_)))
        };
        keys.into_par_iter().filter(needs_retries).cloned().collect()
    }

    pub(in crate::query) fn unless_retried(&self, mut outcome: Outcome, budget: &Budget) -> Outcome {
        let Verdict::Violated(examples) = &mut outcome.verdict else { return outcome };
        if !self.checks_commands() {
            return outcome;
        }

        let premises = self.premises();
        let mut excused = Vec::new();
        for example in examples {
            let with_retries = self.decide_with_any_retries(example, &premises, budget);
            let is_excused = if outcome.property == linearizability::ENTRY.id {
                !self.survives(example, with_retries)
            } else {
                // What is linearizable has each weaker level.
                let is_on_key = |&index: &u32| self.history.operation(index).key == example.partition;
                matches!(with_retries, Some(Verdict::Holds(_))) && example.operations.iter().all(is_on_key)
            };
            excused.extend(is_excused.then(|| example.partition.clone()));
        }
        excused.sort();
        outcome.excusing(&excused, RETRIED)
    }

    /// The verdict on a violated key if any write may have been retried; `None` if its counterexample stands.
    fn decide_with_any_retries(
        &self,
        example: &Counterexample,
        premises: &Premises,
        budget: &Budget,
    ) -> Option<Verdict> {
        let (history, key) = (self.history, &example.partition);
        let indices = self.operations_on(key);
        let has_only_commands = indices.iter().all(|&index| is_command(history.function(index as usize)));
        if example.engine == TIED_KEYS || !history.is_cache_key(key) || !has_only_commands {
            return None;
        }

        // The model of one key bounds what repeated increments and appends can leave.
        let once = RedisString::new(self.history, indices, premises);
        let counting = once.with_retries(Retries::Anywhere, history, indices);
        let counts = counting.is_some();
        let keys = RedisKeys { keys: vec![(key.clone(), counting.unwrap_or(once))], ..RedisKeys::default() };
        let model = Retrying::new(keys, history, indices, |function| may_repeat(function) && !is_cumulative(function));
        let object = (key.clone(), indices.to_vec());

        match counts {
            true => Some(self.search(&model, &object, self.query.shrink, budget)),
            false => self.search_for_retries(&model, &object, example, budget),
        }
    }

    /// The verdict of a brief search. A violation stands unless that finds the retries which explain it.
    pub(super) fn search_for_retries(
        &self,
        model: &Retrying,
        object: &Object,
        example: &Counterexample,
        budget: &Budget,
    ) -> Option<Verdict> {
        if !model.has_attempts_until(self.history, self.last_return(example)) {
            return None;
        }

        let steps = RETRY_STEPS + RETRY_STEPS_PER_COMMAND * object.1.len() as u64;
        let budget = Budget { steps: Some(steps), ..budget.clone() };
        Some(self.search(model, object, self.query.shrink, &budget)).filter(|it| !matches!(it, Verdict::Unknown(_)))
    }

    /// Whether a violation remains, given the verdict with retries. If these take the search past its counterexample, a later one
    /// replaces that.
    pub(super) fn survives(&self, example: &mut Counterexample, with_retries: Option<Verdict>) -> bool {
        let Some(Verdict::Violated(mut found)) = with_retries else { return with_retries.is_none() };
        if self.fails_later(&found[0], example) {
            *example = found.swap_remove(0);
        }
        true
    }

    fn fails_later(&self, one: &Counterexample, other: &Counterexample) -> bool {
        one.failed_at.is_some_and(|index| self.history.operation(index).ret > self.last_return(other))
    }

    fn last_return(&self, example: &Counterexample) -> i64 {
        let returns = example.operations.iter().map(|&index| self.history.operation(index).ret);
        returns.filter(|ret| *ret < OPEN).max().unwrap_or(OPEN)
    }

    /// `None` if the key has no increments or appends.
    fn decide_with(&self, retries: Retries, key: &Value) -> Option<Verdict> {
        let indices = self.operations_on(key);
        let model = self.redis_model(key)?.with_retries(retries, self.history, indices)?;
        Some(self.search(&model, &(key.clone(), indices.to_vec()), Shrink::Off, &self.query.budget))
    }

    fn search(&self, model: &dyn AnyModel, object: &Object, shrink: Shrink, budget: &Budget) -> Verdict {
        let subject = Subject { history: self.history, model, objects: &self.objects, shrink };
        linearizability::decide(&subject, object, budget)
    }
}
