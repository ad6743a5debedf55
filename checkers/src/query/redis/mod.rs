//! Checks the commands of Redis: gives each key its model, and says what in a deployment may explain a violation.
//!
//! [`atomic`] checks batches across keys, [`retries`] allows for repeated commands, and [`skew`] for the clocks of several hosts.

mod atomic;
mod retries;
mod skew;

pub(super) use atomic::ATOMIC;

use super::{Prepared, by_key};
use crate::history::commands::{EXISTS, EXPIRE, Parse, REMOVE, parsed};
use crate::history::{Completion, History, HistoryBuilder, Recording, Value};
use crate::models::redis::{EVICTS, Expiry, RedisString};
use crate::models::{AnyModel, Options};
use crate::verdict::{Because, Counterexample};
use rayon::prelude::*;
use std::collections::{BTreeMap, BTreeSet};

const EVICTED: &str = "if the server evicts keys (`maxmemory`), set the model option `evicts=true`";
const UNTRACED: &str = "a client that is not instrumented may have written the key";

impl Prepared<'_> {
    fn evicts(&self) -> bool {
        self.history.recording().evicts || Options(&self.options).value(EVICTS.name) == Value::Bool(true)
    }

    fn new_redis_model(&self, indices: &[u32]) -> RedisString {
        RedisString::new(self.history, indices, !self.has_unknown_starts(), self.evicts())
    }

    fn checks_commands(&self) -> bool {
        self.history.has_commands() && self.entry.id == "kv" && self.has_single_values()
    }

    /// The models of the keys that are more than registers.
    pub(super) fn redis_models(&self, start_absent: bool) -> BTreeMap<Value, Box<dyn AnyModel>> {
        let model_of = |(key, indices): &(Value, Vec<u32>)| {
            let model = self
                .history
                .is_cache_key(key)
                .then(|| RedisString::new(self.history, indices, start_absent, self.evicts()))?;
            model.is_needed(self.history, indices).then(|| (key.clone(), Box::new(model) as Box<dyn AnyModel>))
        };
        match &self.objects[..] {
            _ if !self.checks_commands() => BTreeMap::new(),
            [only] => model_of(only).into_iter().collect(),
            objects => objects.par_iter().filter_map(model_of).collect(),
        }
    }

    pub(super) fn redis_model(&self, key: &Value) -> Option<&RedisString> {
        self.model.of_key(key).as_any().downcast_ref()
    }

    pub(super) fn expired_starts(&self) -> Option<String> {
        let models = self.objects.iter().filter_map(|(key, _)| self.redis_model(key));
        let keys = match models.filter(|model| model.has_expired_start()).count() {
            0 => return None,
            1 => "1 key".to_owned(),
            count => format!("{count} keys"),
        };
        Some(format!("{keys} expired by a TTL that was set before the recording"))
    }

    /// Names what would explain a violation on a correct server, although no span can show it.
    pub(super) fn suggest_cause(&self, example: &mut Counterexample) {
        let is_one_key = self.history.is_cache_key(&example.partition) && example.engine != ATOMIC;
        let Some(from) = example.failed_at.filter(|_| self.checks_commands() && is_one_key) else { return };

        let text = if self.new_redis_model(&[]).found_nothing(self.history, from) { EVICTED } else { UNTRACED };
        let position = example.because.iter().position(|step| step.kind == "anomaly").unwrap_or(example.because.len());
        example.because.insert(position, Because { kind: "assumption", from, to: None, text: text.to_owned() });
    }
}

impl History {
    /// The commands as `get`, `put` and `delete` of parsed values, for history files and for models without deadlines. These can
    /// express an expiry only as a `delete` in the place of its miss.
    #[doc(hidden)]
    #[must_use]
    pub fn without_deadlines(&self, options: Options<'_>, parse: Parse<'_>) -> Self {
        let starts_absent = options.states_start() && !self.recording().is_excerpt;
        let mut expiries = BTreeMap::new();
        for (_, indices) in by_key(self).iter().filter(|(key, _)| self.is_cache_key(key)) {
            let model = RedisString::new(self, indices, starts_absent, options.value(EVICTS.name) == Value::Bool(true));
            expiries.extend(indices.iter().filter_map(|&index| Some((index, model.expiry(self, index)?))));
        }

        let mut builder = HistoryBuilder::new();
        for index in 0..(self.len() + self.failed()) as u32 {
            let is_command = self.is_cache_key(&self.operation(index).key);
            if is_command && matches!(self.function(index as usize), EXPIRE | EXISTS) {
                continue;
            }
            self.copy_to(&mut builder, index, |copy| {
                if expiries.get(&index) == Some(&Expiry::BesideWrite) {
                    copy.completion = Completion::Info;
                } else if is_command && copy.function == REMOVE || expiries.contains_key(&index) {
                    copy.function = "delete";
                    if let Completion::Ok(output) = &mut copy.completion {
                        *output = Value::Nil;
                    }
                }
            });
        }

        let is_inferred = |name: &str| self.processes().find(name).is_some_and(|process| !self.orders_ties(process));
        let history = builder.finish().with_inferred_processes(is_inferred);
        let recording = Recording { is_cache: false, cache_keys: BTreeSet::new(), ..self.recording().clone() };
        let history = history.with_values(|key| self.is_cache_key(key), |value| parsed(value, parse));
        history.recorded(recording).sampled(self.is_sampled())
    }
}
