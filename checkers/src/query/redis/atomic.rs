//! Checks that `MSET`, `MGET` and `MULTI` … `EXEC` take effect at one moment, once each key is valid alone.
//!
//! A part of a batch that no other command on its key competes with can take effect at any moment of its interval. So only the
//! keys of batches with two contended parts are searched together, and most recordings have few of those.

use super::Commands;
use crate::Shrink;
use crate::budget::Budget;
use crate::explain::words;
use crate::history::commands::CommandField;
use crate::history::{Status, Value};
use crate::models::redis::{RedisKeys, RedisString};
use crate::order::Sort;
use crate::properties::{Object, Subject, linearizability};
use crate::verdict::{Because, Cause, CauseKind, Counterexample, Outcome, Verdict};
use std::collections::{BTreeMap, BTreeSet};

/// The engine of the counterexamples.
pub(in crate::query) const ATOMIC: &str = "atomic-batches";

impl Commands<'_, '_> {
    pub(in crate::query) fn with_atomic_batches(&self, mut outcome: Outcome, budget: &Budget) -> Outcome {
        let is_finished = self.check.query.fail_fast && !outcome.violated.is_empty();
        if !self.check.checks_commands() || outcome.property != linearizability::ENTRY.id || is_finished {
            return outcome;
        }

        for group in self.groups_of_batches(&outcome) {
            let keys: Vec<Value> = group.keys.iter().map(|(key, _)| key.clone()).collect();
            let verdict = self.decide_group(&group, budget);
            match &verdict {
                Verdict::Holds(_) => continue,
                Verdict::Violated(found) => outcome.violated.push(found[0].partition.clone()),
                Verdict::Unknown(_) => outcome.unknown.extend(keys),
            }
            outcome.verdict = outcome.verdict.and(verdict);
        }
        outcome.violated.sort();
        outcome.unknown.sort();
        outcome
    }

    /// The groups among the keys that are valid alone.
    pub(in crate::query) fn groups_of_batches(&self, outcome: &Outcome) -> Vec<RedisKeys> {
        let mut invalid: BTreeSet<&Value> = outcome.violated.iter().chain(&outcome.unknown).collect();
        if let Verdict::Violated(examples) = &outcome.verdict {
            for torn in examples.iter().filter(|example| example.engine == ATOMIC) {
                invalid.remove(&torn.partition);
            }
        }
        self.connected(self.contended_batches(|key| !invalid.contains(key)))
    }

    /// The group of one key, if batches have several parts on it.
    pub(in crate::query) fn batches_within(&self, key: &Value) -> Option<RedisKeys> {
        self.connected(self.contended_batches(|other| other == key)).pop()
    }

    /// The contended parts of each batch on the valid keys, in order. A batch with an error may have been applied in part.
    fn contended_batches(&self, is_valid: impl Fn(&Value) -> bool) -> Vec<Vec<u32>> {
        let field = |field: CommandField, index: u32| field.of(self.check.history.fields(index as usize));
        let mut batches: BTreeMap<&Value, Vec<u32>> = BTreeMap::new();
        for (key, indices) in &self.check.objects {
            if !is_valid(key) || indices.iter().all(|&index| field(CommandField::Batch, index).is_none()) {
                continue;
            }
            for index in
                self.contended(indices).into_iter().filter(|&it| self.check.history.operation(it).status == Status::Ok)
            {
                if let Some(batch) = field(CommandField::Batch, index) {
                    batches.entry(batch).or_default().push(index);
                }
            }
        }

        let mut batches: Vec<Vec<u32>> = batches.into_values().filter(|parts| parts.len() > 1).collect();
        batches.iter_mut().for_each(|parts| parts.order_by_key(|&index| (field(CommandField::Step, index), index)));
        batches
    }

    /// The operations of a key that overlap others, unless all of those read the same value.
    fn contended(&self, indices: &[u32]) -> Vec<u32> {
        let history = self.check.history;
        let is_read = |index: u32| history.function(index as usize) == "get";
        let mut by_call = indices.to_vec();
        by_call.retain(|&index| !is_read(index) || history.operation(index).status == Status::Ok);
        by_call.order_by_number(|&index| history.operation(index).call);

        let mut latest_return = i64::MIN;
        let clusters = by_call.chunk_by(|&earlier, &later| {
            latest_return = latest_return.max(history.operation(earlier).ret);
            history.operation(later).call <= latest_return
        });
        let contended = clusters.filter(|cluster| {
            let first = &history.operation(cluster[0]).output;
            cluster.len() > 1 && cluster.iter().any(|&it| !is_read(it) || history.operation(it).output != *first)
        });
        contended.flatten().copied().collect()
    }

    /// The groups of keys that batches connect.
    fn connected(&self, mut batches: Vec<Vec<u32>>) -> Vec<RedisKeys> {
        let mut by_key: BTreeMap<&Value, Vec<usize>> = BTreeMap::new();
        for (batch, parts) in batches.iter().enumerate() {
            parts
                .iter()
                .for_each(|&index| by_key.entry(&self.check.history.operation(index).key).or_default().push(batch));
        }

        let premises = self.premises();
        let mut groups = Vec::new();
        while let Some(&first) = by_key.keys().next() {
            let mut group = RedisKeys::default();
            let mut reached = vec![first];
            while let Some(key) = reached.pop() {
                let Some(own) = by_key.remove(key) else { continue };
                group.keys.push((
                    key.clone(),
                    RedisString::new(self.check.history, self.check.operations_on(key), &premises),
                ));
                for parts in
                    own.into_iter().map(|batch| std::mem::take(&mut batches[batch])).filter(|it| !it.is_empty())
                {
                    reached.extend(parts.iter().map(|&index| &self.check.history.operation(index).key));
                    group.batches.insert(parts[0], parts);
                }
            }
            group.keys.order_by(|a, b| a.0.cmp(&b.0));
            groups.push(group);
        }
        groups
    }

    /// The operations of a group, in which the first part of a batch stands for all.
    pub(in crate::query) fn object_of(&self, group: &RedisKeys) -> Object {
        let all: BTreeSet<u32> =
            group.keys.iter().flat_map(|(key, _)| self.check.operations_on(key)).copied().collect();
        let represented: BTreeSet<u32> = group.batches.values().flat_map(|parts| &parts[1..]).copied().collect();
        (group.keys[0].0.clone(), Vec::from_iter(&all - &represented))
    }

    fn decide_group(&self, group: &RedisKeys, budget: &Budget) -> Verdict {
        let object = self.object_of(group);
        let objects = std::slice::from_ref(&object);
        let decide = |model: &RedisKeys, shrink| {
            linearizability::decide(&Subject { history: self.check.history, model, objects, shrink }, &object, budget)
        };

        // The two searches differ only if a batch has too many outcomes.
        let narrow = decide(&RedisKeys { drops_outcomes: true, ..group.clone() }, Shrink::Off);
        if !matches!(narrow, Verdict::Violated(_)) {
            return narrow;
        }
        match decide(group, self.check.query.shrink) {
            Verdict::Violated(found) => Verdict::Violated(vec![self.with_all_parts(group, &found[0])]),
            Verdict::Holds(_) => {
                let detail = "a command on several keys has too many possible outcomes".to_owned();
                Verdict::Unknown(Cause { kind: CauseKind::Steps, detail })
            }
            verdict => verdict,
        }
    }

    pub(in crate::query) fn with_all_parts(&self, group: &RedisKeys, found: &Counterexample) -> Counterexample {
        let from = found.failed_at.or(found.operations.last().copied()).unwrap_or_default();
        let key = |index: u32| &self.check.history.operation(index).key;
        let parts =
            group.parts(from).into_iter().map(|it| format!("`{}` of {}", words(self.check.history, it), key(it)));
        let parts = parts.collect::<Vec<_>>().join(" with ");

        let text = format!("no order allows {parts} if MSET, MGET and transactions are atomic");
        Counterexample {
            partition: key(from).clone(),
            operations: found.operations.iter().flat_map(|&index| group.parts(index)).collect(),
            failed_at: Some(from),
            because: vec![Because { kind: "refused", from, to: None, text }],
            engine: ATOMIC,
            ..Counterexample::default()
        }
    }
}
