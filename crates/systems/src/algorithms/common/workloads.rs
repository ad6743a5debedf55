//! Workloads for key-value stores.

use super::multi_key::{MULTI_GET, MULTI_PUT};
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

/// Whether a workload runs only on request. If seeds could choose it, those of earlier releases would give other runs.
pub fn is_optional(workload: &Workload) -> bool {
    workload.id == MULTI_KEY.id && workload.summary == MULTI_KEY.summary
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
