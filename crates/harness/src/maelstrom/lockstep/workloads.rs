//! Maelstrom's workloads for the simulator, in which a workload has no state. Each value is written once.

use causet_checkers::history::Value;
use causet_report::statistics::mixed;
use causet_systems::node::{ClientOperation, Draw, Performed, Promise, Response, SystemInfo, Workload};

/// Values stand out from the terms and indexes in a message.
const FIRST_VALUE: u64 = 1000;
/// How far a `cas` looks back for an operation on its key.
const MAX_LOOKBACK: usize = 100;
const MAX_STEPS: u64 = 4;
/// All lists are replaced after this many transactions, which keeps reads short.
const TRANSACTIONS_PER_GENERATION: u64 = 100;

/// The parts of a system's description that depend on its workload.
pub(super) const ALL: [SystemInfo; 2] = [
    SystemInfo {
        workloads: &[Workload { id: "lin-kv", summary: "reads, writes and compare-and-sets", next: register }],
        promises: &[Promise::new("cas-register", "linearizable")],
        last_read: |key| Some(ClientOperation::new("read", key.clone(), Value::Nil)),
        last_attempt: promising_cas,
        ..SystemInfo::EMPTY
    },
    SystemInfo {
        workloads: &[Workload { id: "txn-list-append", summary: "transactions on lists", next: transaction }],
        promises: &[Promise::new("list-append", "strict-serializable")],
        last_read: |key| Some(ClientOperation::new("txn", None, Value::list([read_step(key.clone())]))),
        ..SystemInfo::EMPTY
    },
];

fn value(number: u64) -> Value {
    Value::Int((FIRST_VALUE + number) as i64)
}

fn register(draw: &mut Draw<'_>) -> ClientOperation {
    // The number of an operation decides its key, so that a `cas` can name a value which its key may have.
    let key_of = |unique: u64| Value::Int((mixed(unique) % draw.keys) as i64);
    let key = key_of(draw.unique);

    match draw.random.below(10) {
        0..5 => ClientOperation::new("read", key, Value::Nil),
        5..8 => ClientOperation::new("write", key, value(draw.unique)),
        _ => {
            let mut earlier = (1..draw.unique).rev().take(MAX_LOOKBACK).filter(|unique| key_of(*unique) == key);
            let expected = earlier.nth(draw.random.below(2) as usize).unwrap_or(0);
            ClientOperation::new("cas", key, Value::list([value(expected), value(draw.unique)]))
        }
    }
}

/// A `cas` that expects what was read last, if every `cas` so far has failed. Most of them do, since the workload has no state.
fn promising_cas(performed: &[Performed]) -> Option<ClientOperation> {
    let outcomes = || performed.iter().filter(|of| of.operation.function == "cas").map(|of| &of.outcome);
    let has_succeeded = |outcome: &Response| matches!(outcome, Response::Ok(output) if *output != Value::Bool(false));
    if outcomes().next().is_none() || outcomes().any(has_succeeded) {
        return None;
    }

    // A pending write may explain a refusal, but not if the value is still there afterwards.
    if let Some(Performed { operation, .. }) = performed.last().filter(|last| last.operation.function == "cas") {
        return Some(ClientOperation::new("read", operation.key.clone(), Value::Nil));
    }

    performed.iter().rev().find_map(|of| match &of.outcome {
        Response::Ok(read) if of.operation.function == "read" && !read.is_nil() => {
            // The values of the workload are all above this one.
            let input = Value::list([read.clone(), Value::Int(FIRST_VALUE as i64 - 1)]);
            Some(ClientOperation::new("cas", of.operation.key.clone(), input))
        }
        _ => None,
    })
}

fn read_step(key: Value) -> Value {
    Value::list(["r".into(), key, Value::Nil])
}

fn transaction(draw: &mut Draw<'_>) -> ClientOperation {
    let first_key = ((draw.unique - 1) / TRANSACTIONS_PER_GENERATION).wrapping_mul(draw.keys);
    let steps = (0..draw.random.between(1, MAX_STEPS)).map(|step| {
        let key = Value::Int(first_key.wrapping_add(draw.random.below(draw.keys)) as i64);
        match draw.random.chance(0.5) {
            true => read_step(key),
            false => Value::list(["append".into(), key, value(draw.unique * MAX_STEPS + step)]),
        }
    });
    ClientOperation::new("txn", None, Value::list(steps))
}
