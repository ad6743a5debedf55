//! Workloads for key-value stores.

use super::multi_key::{EXEC, MULTI_GET, MULTI_PUT};
use crate::node::{ClientOperation, Draw, Workload};
use causet_checkers::history::Value;

/// All kinds of operations, with distinct values.
pub const MIXED: Workload =
    Workload { id: "mixed", summary: "get, put, cas and delete; each value is written at most once", next: mixed };

/// Values that grow with each write, so that lost and duplicate writes are visible.
pub const APPEND: Workload = Workload {
    id: "append",
    summary: "appends and gets: lost and duplicate writes are visible in the values",
    next: append,
};

/// For reads that don't go through the log: leases, followers, caches.
pub const READS: Workload = Workload { id: "reads", summary: "95 % gets, 5 % puts of distinct values", next: reads };

/// Shows a read that sees only a part of a write.
pub(crate) const MULTI_KEY: Workload = Workload {
    id: "multi-key",
    summary: "atomic reads and writes of several keys (MGET, MSET), among gets and puts",
    next: multi_key,
};

/// Shows a key that comes back after it has expired, or that vanishes without a deadline.
pub(crate) const EXPIRY: Workload = Workload {
    id: "expiry",
    summary: "keys that expire (SET with PX, PEXPIRE, PERSIST), among gets and puts",
    next: expiry,
};

/// Shows a transaction that is not isolated, or not performed exactly once.
pub(crate) const TRANSACTIONS: Workload = Workload {
    id: "transactions",
    summary: "appends and reads of several keys between MULTI and EXEC, among gets",
    next: transactions,
};

/// Whether a workload sends commands of Redis. No model has these, so the lab restates its history.
pub fn sends_commands(workload: &Workload) -> bool {
    is_same(workload, &EXPIRY) || is_same(workload, &TRANSACTIONS)
}

fn is_same(one: &Workload, other: &Workload) -> bool {
    one.id == other.id && one.summary == other.summary
}

fn command(words: &[&str]) -> Value {
    Value::list(words.iter().copied().map(Value::str))
}

fn exec(commands: Vec<Value>) -> ClientOperation {
    ClientOperation::new(EXEC, None, Value::list(commands))
}

fn expiry(draw: &mut Draw<'_>) -> ClientOperation {
    let key = draw.key();
    let value = draw.unique.to_string();
    // From less than a round trip to more than an election.
    let milliseconds = (1u64 << draw.random.below(11)).to_string();

    // A `GET` in the same transaction tells the checker whose deadline has changed.
    match draw.random.below(20) {
        0..4 => exec(vec![command(&["SET", &key, &value, "PX", &milliseconds])]),
        4 => exec(vec![command(&["GET", &key]), command(&["PEXPIRE", &key, &milliseconds])]),
        5 => exec(vec![command(&["GET", &key]), command(&["PERSIST", &key])]),
        6 => ClientOperation::new("put", Value::str(&key), Value::str(&value)),
        _ => ClientOperation::new("get", Value::str(&key), Value::Nil),
    }
}

fn transactions(draw: &mut Draw<'_>) -> ClientOperation {
    if draw.random.chance(0.4) {
        return ClientOperation::new("get", Value::str(&draw.key()), Value::Nil);
    }

    let mut commands = Vec::new();
    for step in 0..draw.random.between(2, 4) {
        let key = draw.key();
        let word = format!("{}.{step} ", draw.unique);
        commands.push(if draw.random.chance(0.5) {
            command(&["GET", &key])
        } else {
            command(&["APPEND", &key, &word])
        });
    }
    exec(commands)
}

fn multi_key(draw: &mut Draw<'_>) -> ClientOperation {
    let mut keys = Vec::new();
    for _ in 0..draw.random.between(2, 4) {
        let key = Value::str(&draw.key());
        if !keys.contains(&key) {
            keys.push(key);
        }
    }

    let unique = Value::Int(draw.unique as i64);
    match draw.random.below(10) {
        0 => ClientOperation::new("put", keys.pop(), unique),
        1..3 => ClientOperation::new("get", keys.pop(), Value::Nil),
        3..7 => ClientOperation::new(MULTI_GET, None, Value::list(keys)),
        _ => {
            let pairs = keys.into_iter().map(|key| Value::list([key, unique.clone()]));
            ClientOperation::new(MULTI_PUT, None, Value::list(pairs))
        }
    }
}

fn reads(draw: &mut Draw<'_>) -> ClientOperation {
    let key = Some(Value::str(&draw.key()));
    if draw.random.chance(0.95) {
        ClientOperation::new("get", key, Value::Nil)
    } else {
        ClientOperation::new("put", key, Value::Int(draw.unique as i64))
    }
}

fn mixed(draw: &mut Draw<'_>) -> ClientOperation {
    let key = Some(Value::str(&draw.key()));
    let unique = draw.unique as i64;
    match draw.random.below(100) {
        0..45 => ClientOperation::new("get", key, Value::Nil),
        45..80 => ClientOperation::new("put", key, Value::Int(unique)),
        80..95 => {
            // A guess at the present value, which is right from time to time.
            let old = unique - 1 - draw.random.below(draw.keys.clamp(1, 1000) * 2) as i64;
            ClientOperation::new("cas", key, Value::list([Value::Int(old), Value::Int(unique)]))
        }
        _ => ClientOperation::new("delete", key, Value::Nil),
    }
}

fn append(draw: &mut Draw<'_>) -> ClientOperation {
    let key = Some(Value::str(&draw.key()));
    if draw.random.chance(0.5) {
        ClientOperation::new("get", key, Value::Nil)
    } else {
        ClientOperation::new("append", key, Value::str(&format!("{} ", draw.unique)))
    }
}
