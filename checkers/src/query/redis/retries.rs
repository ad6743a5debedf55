//! Finds the keys that hold only because a client may have repeated an `INCR` or an `APPEND` inside its span.

use crate::budget::Shrink;
use crate::history::Value;
use crate::models::redis::Retries;
use crate::properties::{Subject, linearizability};
use crate::query::Prepared;
use crate::verdict::Verdict;
use rayon::prelude::*;

impl Prepared<'_> {
    /// Among the keys that hold, those that can't be shown to hold without retries.
    #[doc(hidden)]
    pub fn retried_keys(&self, holds: impl Fn(&Value) -> bool) -> Vec<Value> {
        let keys: Vec<&Value> = self.keys().filter(|key| self.redis_model(key).is_some() && holds(key)).collect();
        let needs_retries = |key: &&Value| {
            // A key may also owe its pass to uncertain clocks.
            !matches!(decide_with(self, Retries::Never, key), None | Some(Verdict::Holds(_)))
                && !matches!(decide_with(self, Retries::Adjacent, key), Some(Verdict::Violated(_)))
        };
        keys.into_par_iter().filter(needs_retries).cloned().collect()
    }
}

/// `None` if the key has no increments or appends.
fn decide_with(check: &Prepared<'_>, retries: Retries, key: &Value) -> Option<Verdict> {
    let indices = check.operations_on(key);
    let model = check.redis_model(key)?.with_retries(retries, check.history, indices)?;
    let subject = Subject { history: check.history, model: &model, objects: &check.objects, shrink: Shrink::Off };
    Some(linearizability::decide(&subject, &(key.clone(), indices.to_vec()), &check.query.budget))
}
