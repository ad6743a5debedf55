//! Clients retry a command inside one span, so `INCRBY` and `APPEND` may have been applied several times.
//!
//! No span shows that. A key that only retries explain is therefore neither violated nor plainly valid.

use crate::budget::{Budget, Shrink};
use crate::history::Value;
use crate::models::redis::Retries;
use crate::properties::{Subject, linearizability};
use crate::query::Prepared;
use crate::verdict::{Outcome, Verdict};
use rayon::prelude::*;

const RETRIED: &str = "it is violated unless a client retried `INCR` or `APPEND` around an expiry or another command";

impl Prepared<'_> {
    /// Among the keys that hold, those that can't be shown to hold without retries.
    #[doc(hidden)]
    pub fn retried_keys(&self, holds: impl Fn(&Value) -> bool) -> Vec<Value> {
        let keys: Vec<&Value> = self.keys().filter(|key| self.redis_model(key).is_some() && holds(key)).collect();
        let needs_retries = |key: &&Value| {
            let decide = |retries| self.decide_with(retries, key, Shrink::Off, &self.query.budget);
            // A key may also owe its pass to uncertain clocks.
            !matches!(decide(Retries::Never), None | Some(Verdict::Holds(_)))
                && !matches!(decide(Retries::Adjacent), Some(Verdict::Violated(_)))
        };
        keys.into_par_iter().filter(needs_retries).cloned().collect()
    }

    pub(in crate::query) fn unless_retried(&self, mut outcome: Outcome, budget: &Budget) -> Outcome {
        let Verdict::Violated(examples) = &mut outcome.verdict else { return outcome };
        if outcome.property != linearizability::ENTRY.id || !self.checks_commands() {
            return outcome;
        }

        let mut excused = Vec::new();
        for example in examples {
            match self.decide_with(Retries::Anywhere, &example.partition, self.query.shrink, budget) {
                Some(Verdict::Violated(mut found)) if found[0].failed_at != example.failed_at => {
                    *example = found.swap_remove(0);
                }
                Some(Verdict::Violated(_)) | None => {}
                Some(_) => excused.push(example.partition.clone()),
            }
        }
        excused.sort();
        outcome.excusing(&excused, RETRIED)
    }

    /// `None` if retries make no difference to the key.
    fn decide_with(&self, retries: Retries, key: &Value, shrink: Shrink, budget: &Budget) -> Option<Verdict> {
        let indices = self.operations_on(key);
        let model = self.redis_model(key)?.with_retries(retries, self.history, indices)?;
        let subject = Subject { history: self.history, model: &model, objects: &self.objects, shrink };
        Some(linearizability::decide(&subject, &(key.clone(), indices.to_vec()), budget))
    }
}
