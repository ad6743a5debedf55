//! The commands as `get`, `put` and `delete`, for history files and for models without deadlines.
//!
//! Every read stays a read. Beside each miss that may have found its key expired, a `delete` of another process stands for the
//! expiry. Such a `delete` can excuse too much, and the results of `DEL` and `EXPIRE` have no place. So the model of Redis judges
//! each key first, and a key that it does not accept is left out and named, unless its plain form is violated too. So are the keys
//! of a batch that was not atomic, since its parts become separate operations.

use super::{ATOMIC, brief_budget, decide_briefly};
use crate::budget::Shrink;
use crate::history::commands::{CommandField, EXISTS, EXPIRE, Parse, REMOVE, parsed};
use crate::history::{Completion, History, HistoryBuilder, Recording, Value};
use crate::models::Options;
use crate::models::redis::{Premises, RedisString};
use crate::models::store::CONTENTS;
use crate::properties::{Object, linearizability};
use crate::query::allowed::Allowed;
use crate::query::{Query, by_key, prepare};
use crate::verdict::Verdict;
use rayon::prelude::*;
use std::collections::BTreeSet;

/// A history without the semantics of Redis.
#[doc(hidden)]
pub struct PlainHistory {
    pub history: History,
    /// How many of its deletions stand for an expiry.
    pub expiries: usize,
    /// The keys that were left out, and the positions of their operations.
    pub omitted_keys: BTreeSet<Value>,
    pub omitted_positions: BTreeSet<u64>,
}

impl PlainHistory {
    pub const WHY_OMITTED: &str = "its key does not pass by the rules of Redis, which `get`, `put` and `delete` can't show; \
                                   check the spans with the model `kv`";
}

impl History {
    /// Whether `kv` with these options can give each Redis key its own model.
    #[doc(hidden)]
    pub fn fits_redis_model(&self, options: Options<'_>) -> bool {
        self.recording().is_cache || !self.joins_keys() && options.get(CONTENTS.name).is_none()
    }

    /// The history in which JSON text has the form in which the options state it; `None` if they state no value.
    #[doc(hidden)]
    pub fn with_stated_spellings(&self, options: Options<'_>, parse: Parse<'_>) -> Option<Self> {
        let premises = self.has_commands().then(|| Premises::new(self, options, true))?;
        let stated: BTreeSet<&Value> = premises.values().collect();
        stated.first()?;

        let respell = |value: &Value| {
            let json = parsed(value, parse);
            if stated.contains(&json) && !stated.contains(value) { json } else { value.clone() }
        };
        Some(self.with_values(|key| self.is_cache_key(key), respell))
    }

    #[doc(hidden)]
    pub fn to_plain(&self, options: Options<'_>, parse: Parse<'_>) -> PlainHistory {
        let commands = self.with_values(|key| self.is_cache_key(key), |value| parsed(value, parse));
        let premises = Premises::new(self, options, options.states_start() && !self.recording().is_excerpt);
        let objects: Vec<Object> = by_key(self).into_iter().filter(|(key, _)| self.is_cache_key(key)).collect();
        let judged: Vec<Option<Vec<u32>>> = objects.par_iter().map(|it| commands.expiries(it, &premises)).collect();

        let torn = commands.keys_of_torn_batches();

        let mut expiries = BTreeSet::new();
        let mut omitted_keys = BTreeSet::new();
        let mut omitted_positions = BTreeSet::new();
        for ((key, indices), found) in objects.into_iter().zip(judged) {
            if let Some(misses) = found.filter(|_| !torn.contains(&key)) {
                expiries.extend(misses);
            } else {
                omitted_keys.insert(key);
                omitted_positions.extend(indices.iter().filter_map(|&index| self.position(index as usize)));
            }
        }

        let kept =
            (0..(self.len() + self.failed()) as u32).filter(|&it| !omitted_keys.contains(&self.operation(it).key));
        let recording = Recording { is_cache: false, cache_keys: BTreeSet::new(), ..self.recording().clone() };
        let history = commands.translated(kept, &expiries).recorded(recording).sampled(self.is_sampled());
        PlainHistory { history, expiries: expiries.len(), omitted_keys, omitted_positions }
    }

    /// The misses of a key that need a `delete`; `None` if its plain form could pass although its commands do not.
    fn expiries(&self, object: &Object, premises: &Premises) -> Option<Vec<u32>> {
        let (key, indices) = object;
        let model = RedisString::new(self, indices, premises);
        let misses: Vec<u32> = indices.iter().copied().filter(|&index| model.may_find_expired(self, index)).collect();
        if !model.is_needed(self, indices) || matches!(decide_briefly(self, &model, object), Verdict::Holds(_)) {
            return Some(misses);
        }

        let plain = self.translated(indices.iter().copied(), &misses.iter().copied().collect());
        let all = (key.clone(), Vec::from_iter(0..plain.len() as u32));
        let model = RedisString::new(&plain, &all.1, premises);
        matches!(decide_briefly(&plain, &model, &all), Verdict::Violated(_)).then_some(misses)
    }

    /// The keys that are valid one by one, but not if batches are atomic.
    fn keys_of_torn_batches(&self) -> BTreeSet<Value> {
        let has_batches = (0..self.len()).any(|index| CommandField::Batch.of(self.fields(index)).is_some());
        let query =
            Query { model: Some("kv"), shrink: Shrink::Off, budget: brief_budget(self.len()), ..Query::default() };
        let prepared = has_batches.then(|| prepare(self, &query).ok()).flatten();
        let property = &linearizability::ENTRY;
        let Some(Verdict::Violated(examples)) = prepared.map(|it| it.verdict_allowing(property, Allowed::Retries))
        else {
            return BTreeSet::new();
        };

        let torn = examples.iter().filter(|example| example.engine == ATOMIC);
        torn.flat_map(|example| &example.operations).map(|&index| self.operation(index).key.clone()).collect()
    }

    fn translated(&self, indices: impl Iterator<Item = u32>, expiries: &BTreeSet<u32>) -> Self {
        let mut builder = HistoryBuilder::new();
        for index in indices {
            let is_command = self.is_cache_key(&self.operation(index).key);
            if is_command && matches!(self.function(index as usize), EXPIRE | EXISTS) {
                continue;
            }

            if expiries.contains(&index) {
                // One process for all expiries would have calls that overlap.
                let process = format!("{} (expiry)", self.process(index as usize));
                self.copy_to(&mut builder, index, |copy| {
                    copy.process = &process;
                    copy.function = "delete";
                    copy.completion = Completion::Ok(Value::Nil);
                });
            }
            self.copy_to(&mut builder, index, |copy| {
                if is_command && copy.function == REMOVE {
                    copy.function = "delete";
                    if let Completion::Ok(output) = &mut copy.completion {
                        *output = Value::Nil;
                    }
                }
            });
        }

        let is_inferred = |name: &str| self.processes().find(name).is_none_or(|process| !self.orders_ties(process));
        builder.finish().with_inferred_processes(is_inferred)
    }
}
