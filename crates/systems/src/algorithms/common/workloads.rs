//! Workloads for key-value stores.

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
