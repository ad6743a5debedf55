//! Checks the commands of Redis: gives each key its model, and says what in a deployment may explain a violation.
//!
//! [`atomic`] checks batches across keys, and [`retries`] finds the keys that need repeated commands.
//! [`plain`] translates commands for those who lack the model.

mod atomic;
mod plain;
mod retries;

pub(super) use atomic::ATOMIC;
#[doc(hidden)]
pub use plain::PlainHistory;

use super::Prepared;
use super::rounds::AFTER_VIOLATION;
use crate::budget::{Budget, Shrink};
use crate::history::commands::{is_command, is_cumulative};
use crate::history::{History, Value};
use crate::models::redis::{Premises, RedisString};
use crate::models::{AnyModel, ModelEntry, Options};
use crate::properties::{Object, PropertyEntry, Subject, linearizability};
use crate::verdict::{Because, Counterexample, Verdict};
use rayon::prelude::*;
use std::collections::BTreeMap;
use std::sync::Arc;

/// What a brief search may spend on each command of a long history.
const STEPS_PER_COMMAND: u64 = 1 << 8;

const EVICTED: &str = "if the server evicts keys (`maxmemory`), set the model option `evicts=true`";
const UNTRACED: &str = "a client that is not instrumented may have written the key";

impl<'h> Prepared<'h> {
    pub(super) fn commands(&self) -> Commands<'_, 'h> {
        Commands { check: self }
    }

    pub(super) fn checks_commands(&self) -> bool {
        self.history.has_commands() && self.entry.id == "kv" && self.has_single_values()
    }

    pub(super) fn redis_model(&self, key: &Value) -> Option<&RedisString> {
        self.model.of_key(key).as_any().downcast_ref()
    }
}

/// The commands of a history. It may have none.
#[derive(Clone, Copy)]
pub(super) struct Commands<'c, 'h> {
    check: &'c Prepared<'h>,
}

impl Commands<'_, '_> {
    pub(super) fn premises(&self) -> Premises {
        Premises::new(self.check.history, Options(&self.check.options), !self.check.is_start_open())
    }

    /// The models of the keys that are more than registers.
    pub(super) fn models(&self, is_start_known: bool) -> BTreeMap<Value, Arc<dyn AnyModel>> {
        if !self.check.checks_commands() {
            return BTreeMap::new();
        }

        let premises = Premises::new(self.check.history, Options(&self.check.options), is_start_known);
        let model_of = |(key, indices): &Object| {
            let model = self
                .check
                .history
                .is_cache_key(key)
                .then(|| RedisString::new(self.check.history, indices, &premises))?;
            model.is_needed(self.check.history, indices).then(|| (key.clone(), Arc::new(model) as Arc<dyn AnyModel>))
        };
        match &self.check.objects[..] {
            [only] => model_of(only).into_iter().collect(),
            objects => objects.par_iter().filter_map(model_of).collect(),
        }
    }

    pub(super) fn expired_starts(&self) -> Option<String> {
        let models = self.check.objects.iter().filter_map(|(key, _)| self.check.redis_model(key));
        let keys = match models.filter(|model| model.has_expired_start()).count() {
            0 => return None,
            1 => "1 key".to_owned(),
            count => format!("{count} keys"),
        };
        Some(format!("{keys} expired by a TTL that was set before the recording"))
    }

    /// A level that knows no deadlines takes a miss for the expiry that may have caused it. Linearizability checks such misses, so
    /// they are unchecked only on the keys that lack it.
    pub(super) fn unchecked_misses(&self, property: &PropertyEntry) -> Option<String> {
        if property.id == linearizability::ENTRY.id || !self.check.checks_commands() {
            return None;
        }

        let unchecked = |object: &Object| {
            let model = self.check.redis_model(&object.0)?;
            let misses = object.1.iter().filter(|&&index| model.may_find_expired(self.check.history, index)).count();
            (misses > 0 && !matches!(decide_briefly(self.check.history, model, object), Verdict::Holds(_)))
                .then_some(misses)
        };
        match self.check.objects.par_iter().filter_map(unchecked).sum::<usize>() {
            0 => None,
            1 => Some("1 miss taken for an expiry, and not checked".to_owned()),
            count => Some(format!("{count} misses taken for expiries, and not checked")),
        }
    }

    /// Names what would explain a violation on a correct server, although no span can show it.
    pub(super) fn suggest_cause(&self, example: &mut Counterexample) {
        let is_one_key = self.check.history.is_cache_key(&example.partition) && example.engine != ATOMIC;
        let Some(from) = example.failed_at.filter(|_| self.check.checks_commands() && is_one_key) else { return };

        let premises = Premises::new(self.check.history, Options(&self.check.options), false);
        let model = RedisString::new(self.check.history, &[], &premises);
        let text = if model.found_nothing(self.check.history, from) { EVICTED } else { UNTRACED };
        let position = example.because.iter().position(|step| step.kind == "anomaly").unwrap_or(example.because.len());
        example.because.insert(position, Because { kind: "assumption", from, to: None, text: text.to_owned() });

        let indices = self.check.operations_on(&example.partition);
        if indices.iter().any(|&index| is_cumulative(self.check.history.function(index as usize))) {
            let most = premises.max_retries;
            let text = format!("if a client may retry a command more often, raise the model option `retries={most}`");
            example.because.insert(position + 1, Because { kind: "assumption", from, to: None, text });
        }
    }
}

/// Whether a history has only commands, so that the model of each key takes its start from the option `contents`.
pub(super) fn needs_no_store(entry: &ModelEntry, history: &History) -> bool {
    entry.id == "kv" && history.recording().is_cache && history.functions().iter().all(is_command)
}

/// Searches for a linearization of one key, where something else was asked for.
fn decide_briefly(history: &History, model: &RedisString, object: &Object) -> Verdict {
    let subject = Subject { history, model, objects: std::slice::from_ref(object), shrink: Shrink::Off };
    linearizability::decide(&subject, object, &brief_budget(object.1.len()))
}

fn brief_budget(commands: usize) -> Budget {
    Budget { steps: Some(AFTER_VIOLATION + STEPS_PER_COMMAND * commands as u64), ..Budget::default() }
}
