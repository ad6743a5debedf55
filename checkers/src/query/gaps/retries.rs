//! Clients retry a command inside one span, so a write may have been applied several times, with other commands in between.
//!
//! No span shows that. A key that only retries explain is therefore neither violated nor plainly valid.

use super::outdated::is_outdated_read;
use super::{Answer, Case, GapKind};
use crate::budget::{Budget, Shrink};
use crate::history::commands::{EXISTS, UNKNOWN_WRITE, is_command, is_cumulative};
use crate::history::{History, Period, Placement, Value};
use crate::models::redis::{RedisKeys, RedisString, Retries, Retrying};
use crate::properties::Subject;
use crate::properties::linearizability::{self, TIED_KEYS};
use crate::query::redis::ATOMIC;
use crate::verdict::{Counterexample, Verdict};
use std::cell::OnceCell;

pub(super) const ID: &str = "retries";

/// The search for retries has no fast method, and each of its steps tries all concurrent writes.
const RETRY_STEPS: u64 = 1 << 16;
const RETRY_STEPS_PER_COMMAND: u64 = 1 << 5;

#[derive(Default)]
pub(super) struct RetriedWrites {
    /// The keys that atomic batches connect.
    groups: OnceCell<Vec<RedisKeys>>,
}

impl GapKind for RetriedWrites {
    fn id(&self) -> &'static str {
        ID
    }

    fn sentence(&self, _: &Case<'_, '_>) -> String {
        "it is violated unless a client retried a write around an expiry or another command".to_owned()
    }

    fn ask(&self, case: &Case<'_, '_>) -> Answer {
        let Case { check, example, .. } = *case;
        let Some(keys) = self.keys_of(case) else { return Answer::DoesNotApply };
        if is_outdated_read(case, 0) {
            return Answer::Remains(example.clone());
        }

        // A counterexample that could not be minimized may depend on results before its period.
        let own = period(case, &keys);
        let without_retries = Excerpt::new(case, keys.clone(), own, |_| false).search(Shrink::Off);
        let is_complete = !matches!(without_retries, Verdict::Holds(_));
        let first = if is_complete { own } else { case.part };

        // What is linearizable has each weaker level, but for that the whole key must be.
        let mut searched = first;
        let mut verdict = with_retries(case, &keys, first);
        if case.property.id != linearizability::ENTRY.id && matches!(verdict, Some(Verdict::Holds(_))) && is_complete {
            searched = case.part;
            verdict = with_retries(case, &keys, searched);
        }

        match verdict {
            None => Answer::DoesNotApply,
            Some(Verdict::Holds(_)) => Answer::Explains(case.own_gap()),
            Some(Verdict::Unknown(limit)) => Answer::Undecided(limit),
            Some(Verdict::Violated(mut found)) => {
                let found = found.swap_remove(0);
                let is_another = case.property.id == linearizability::ENTRY.id
                    && (searched != own || fails_later(case, &found))
                    && found.failed_at != example.failed_at;
                Answer::Remains(match is_another {
                    false => example.clone(),
                    true if example.engine == ATOMIC => check.commands().with_all_parts(&keys, &found),
                    true => found,
                })
            }
        }
    }
}

impl RetriedWrites {
    /// The keys whose commands may explain a counterexample; `None` if these are not only commands that a client may retry.
    fn keys_of(&self, case: &Case<'_, '_>) -> Option<RedisKeys> {
        let Case { check, example, .. } = *case;
        if !check.checks_commands() || !case.property.has_own_search() {
            return None;
        }
        let premises = check.commands().premises();
        if premises.max_retries == 0 {
            return None;
        }

        let key = &example.partition;
        if example.engine == ATOMIC {
            let groups = self.groups.get_or_init(|| check.commands().groups_of_batches(case.outcome));
            let group = groups.iter().find(|group| group.keys.binary_search_by(|(own, _)| own.cmp(key)).is_ok());
            return group.cloned().or_else(|| check.commands().batches_within(key));
        }

        let history = check.history;
        let indices = check.operations_on(key);
        let is_alone = example.engine != TIED_KEYS
            && history.is_cache_key(key)
            && example.operations.iter().all(|&index| history.operation(index).key == *key)
            && indices.iter().all(|&index| is_command(history.function(index as usize)));
        is_alone.then(|| RedisKeys {
            keys: vec![(key.clone(), RedisString::new(history, indices, &premises))],
            ..RedisKeys::default()
        })
    }
}

/// The times by which the search orders operations. They allow for uncertain clocks.
fn ordered_times(history: &History, index: u32) -> (i64, i64) {
    let operation = history.operation(index);
    (operation.call, operation.ret)
}

/// The period of a counterexample. That of several keys has no end, because the rest of one key would show no torn batch.
fn period(case: &Case<'_, '_>, keys: &RedisKeys) -> Period {
    let starts = keys.keys.iter().map(|(key, _)| case.start(case.check.operations_on(key), ordered_times, 0));
    let until = if keys.keys.len() == 1 { case.end(ordered_times).checked_add(1) } else { None };
    Period { since: starts.min().flatten().or(case.part.since), until }
}

fn fails_later(case: &Case<'_, '_>, found: &Counterexample) -> bool {
    found.failed_at.is_some_and(|index| case.check.history.operation(index).ret > case.end(ordered_times))
}

/// A script already excuses any value once. A second time, it would also excuse a lock that is held twice.
fn may_repeat(function: &str) -> bool {
    !matches!(function, "get" | EXISTS | UNKNOWN_WRITE)
}

/// The verdict on a period if any write may have been retried; `None` if none overlaps another command in time to matter.
fn with_retries(case: &Case<'_, '_>, keys: &RedisKeys, period: Period) -> Option<Verdict> {
    let Case { check, example, .. } = *case;
    let mut keys = keys.clone();
    let mut may_retry: fn(&str) -> bool = may_repeat;

    // The model of one key bounds what repeated increments and appends can leave.
    let mut counts = false;
    if example.engine != ATOMIC {
        let (key, model) = &mut keys.keys[0];
        if let Some(counting) = model.with_retries(Retries::Anywhere, check.history, check.operations_on(key)) {
            *model = counting;
            may_retry = |function| may_repeat(function) && !is_cumulative(function);
            counts = true;
        }
    }

    let mut excerpt = Excerpt::new(case, keys, period, may_retry);
    if counts {
        // A counter may never be overwritten, so its period is long.
        excerpt.budget.steps = check.query.budget.steps;
    } else if !excerpt.model.has_attempts_until(check.history, case.end(ordered_times)) {
        return None;
    }
    Some(excerpt.search(check.query.shrink))
}

/// The commands that overlap a period, and their model.
struct Excerpt<'c> {
    history: &'c History,
    model: Retrying,
    object: (Value, Vec<u32>),
    budget: Budget,
}

impl<'c> Excerpt<'c> {
    fn new(case: &Case<'c, '_>, keys: RedisKeys, period: Period, may_retry: fn(&str) -> bool) -> Self {
        let history = case.check.history;
        let (key, mut indices) = case.check.commands().object_of(&keys);
        indices.retain(|&index| {
            let (call, ret) = ordered_times(history, index);
            match period.place(call, ret) {
                Placement::Inside => true,
                Placement::Straddling => history.function(index as usize) != "get" || keys.batches.contains_key(&index),
                Placement::Outside => false,
            }
        });

        let steps = RETRY_STEPS + RETRY_STEPS_PER_COMMAND * indices.len() as u64;
        Self {
            history,
            model: Retrying::new(keys, history, &indices, may_retry).within(period),
            object: (key, indices),
            budget: Budget { steps: Some(steps), ..case.check.query.budget.clone() },
        }
    }

    fn search(&self, shrink: Shrink) -> Verdict {
        let objects = std::slice::from_ref(&self.object);
        let subject = Subject { history: self.history, model: &self.model, objects, shrink };
        linearizability::decide(&subject, &self.object, &self.budget)
    }
}
