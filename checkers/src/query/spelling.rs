//! Spelling does not matter: guards that apply however an operation was recorded.
//!
//! `get → "4"`, `multi-get → ["4"]` and `txn [["r", "x", "4"]]` all read the text "4". [`values_read`] and [`values_written`]
//! reduce each form to plain values, so that a guard is written once. Guards here see the history, not the file, so the
//! names of its fields make no difference either.

use super::Prepared;
use super::results::Question;
use crate::history::{History, Operation, Status, Value, is_joint};
use crate::models::store::{Store, entries};
use crate::vocabulary::operations::is_observation;
use crate::vocabulary::outcomes::is_http_status;
use std::collections::BTreeMap;

/// The values of keys, or the elements of a collection, that an operation returned.
pub(super) fn values_read<'h>(function: &str, op: &'h Operation) -> Vec<&'h Value> {
    match (function, &op.output) {
        _ if op.status != Status::Ok => Vec::new(),
        ("multi-get" | "drain", Value::List(values)) => values.iter().collect(),
        ("multi-get" | "list", output) => values_of_entries(output),
        ("txn", output) => values_of_steps(output, &["r", "read"]),
        (_, output) if is_observation(function) => vec![output],
        _ => Vec::new(),
    }
}

/// The values that an operation tried to store.
pub(super) fn values_written<'h>(function: &str, op: &'h Operation) -> Vec<&'h Value> {
    match (function, op.input.as_pair()) {
        ("multi-put" | "init", _) => values_of_entries(&op.input),
        ("txn", _) => [&op.input, &op.output].map(|steps| values_of_steps(steps, &["w", "write", "insert"])).concat(),
        ("cas", Some((_, new))) => vec![new],
        _ if is_joint(function) || is_observation(function) => Vec::new(),
        _ => vec![&op.input],
    }
}

fn values_of_entries(all: &Value) -> Vec<&Value> {
    entries(all, |_| false).into_iter().flatten().filter_map(|(_, value, _)| value).collect()
}

fn values_of_steps<'v>(steps: &'v Value, actions: &[&str]) -> Vec<&'v Value> {
    let steps = steps.as_list().unwrap_or_default().iter();
    let values = steps.filter_map(|step| match step.as_list()? {
        [action, _, value] if actions.contains(&action.as_str()?.trim_start_matches(':')) => Some(value),
        _ => None,
    });
    values.collect()
}

/// When a lock or a queue may have been filled, and when it was certainly emptied.
#[derive(Default)]
struct Occupancy {
    fill_calls: Vec<i64>,
    empty_returns: Vec<i64>,
}

/// A deletion whose result was checked as a count, although it may be an HTTP status.
pub(super) fn ambiguous_count(check: &Prepared<'_>) -> Option<Question> {
    let store = check.model.as_any().downcast_ref::<Store>().filter(|store| store.deletions_return_statuses)?;
    let (index, _) = (0..).zip(check.history.operations()).find(|(index, op)| {
        let may_be_count = op.output.as_int().is_some_and(|count| count <= store.keys.len() as i64);
        is_joint(check.history.function(*index as usize)) && is_http_status(&op.output) && may_be_count
    })?;
    let text =
        "if that is an HTTP status, record no result; if it is the number of keys, record it as {\"deleted\": …}";
    Some(Question::new(check.history, index, text))
}

/// The first refusal by a lock that nobody can have held, or by a queue that was empty. Models allow a refusal at any time.
pub(super) fn groundless_refusal(check: &Prepared<'_>) -> Option<u32> {
    let refused = Some(&check.recorded.refused).filter(|refused| !refused.is_empty())?;
    let mut by_key: BTreeMap<&Value, Occupancy> = BTreeMap::new();
    for (index, op) in (0..).zip(check.history.operations()).filter(|(index, _)| refused.binary_search(index).is_err())
    {
        let occupancy = by_key.entry(&op.key).or_default();
        match check.history.function(index as usize) {
            function if fills(function) => occupancy.fill_calls.push(op.call),
            "release" => occupancy.empty_returns.push(op.ret),
            "dequeue" | "pop" if !op.output.is_nil() => occupancy.empty_returns.push(op.ret),
            _ => {}
        }
    }
    for occupancy in by_key.values_mut() {
        occupancy.fill_calls.sort_unstable();
        occupancy.empty_returns.sort_unstable();
    }

    // The operations of a semaphore take any number of permits.
    let mut attempts = refused
        .iter()
        .copied()
        .filter(|&index| fills(check.history.function(index as usize)) && check.entry.id != "semaphore");
    attempts.find(|&index| {
        let op = check.history.operation(index);
        by_key.get(&op.key).is_none_or(|known| {
            known.fill_calls.partition_point(|call| *call <= op.ret)
                <= known.empty_returns.partition_point(|ret| *ret < op.call)
        })
    })
}

fn fills(function: &str) -> bool {
    matches!(function, "acquire" | "enqueue" | "push")
}

/// The first operation on one object that has no key, although others have one. It may have been on any of them.
pub(super) fn missing_key(history: &History) -> Option<u32> {
    history.operations().iter().find(|op| !op.key.is_nil())?;
    let mut keyless = (0..).zip(history.operations()).filter(|(_, op)| op.key.is_nil()).map(|(index, _)| index);
    keyless.find(|&index| !is_joint(history.function(index as usize)))
}
