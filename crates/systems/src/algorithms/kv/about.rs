//! The options and workloads of the key-value store, and the rest of its [`SystemInfo`].

use super::{invariants, level, mutants};
use crate::algorithms::common::TOLERATED_WITH_MEMBERSHIP;
use crate::node::{Allowed, COLOCATED, ClientOperation, Draw, NodeId, SystemInfo, SystemOption, Workload};
use causet_checkers::history::Value;
use causet_report::registry::Entry;

pub(super) static ABOUT: SystemInfo = SystemInfo {
    entry: Entry {
        id: "kv",
        summary: "A Dynamo-style key-value store: each operation chooses its level, from linearizable to eventual",
        documentation: include_str!("kv.md"),
        example: "causet simulate kv --faults partition,crash",
    },
    paper: "DeCandia et al., Dynamo (2007); Attiya, Bar-Noy and Dolev, Sharing Memory Robustly (1995); Terry et al., \
            Session Guarantees (1994); Bailis et al., Bolt-on Causal Consistency (2013)",
    servers: 5,
    promises: level::PROMISES,
    options: &[
        SystemOption {
            name: "replicas",
            summary: "N: how many servers store each key",
            default: "3",
            allowed: Allowed::Number(1, 64),
            tries: &["3", "4"],
        },
        SystemOption {
            name: "reads",
            summary: "R: how many replicas answer a read; strict levels use majorities unless R + W > N",
            default: "2",
            allowed: Allowed::Number(1, 64),
            tries: &["1", "1", "1", "3"],
        },
        SystemOption {
            name: "writes",
            summary: "W: how many replicas have a write when it returns; strict levels use majorities unless R + W > N",
            default: "2",
            allowed: Allowed::Number(1, 64),
            tries: &["1", "1", "1", "3"],
        },
        SystemOption {
            name: "virtual-nodes",
            summary: "how many positions each server has on the ring",
            default: "16",
            allowed: Allowed::Number(1, 4096),
            tries: &[],
        },
        COLOCATED,
    ],
    workloads: &[
        Workload { id: "levels", summary: "gets and puts of the same keys at several levels", next: levels },
        Workload { id: "strict", summary: "sequential and linearizable gets and puts", next: strict },
        Workload { id: "causal", summary: "causal gets and puts", next: causal },
        Workload {
            id: "carts",
            summary: "items are added to shopping carts, at levels session and eventual",
            next: carts,
        },
        Workload { id: "keyspaces", summary: "gets, puts and deletes of keys of all keyspaces", next: keyspaces },
    ],
    invariants: invariants::ALL,
    mutants: mutants::ALL,
    tolerates: TOLERATED_WITH_MEMBERSHIP,
    triggers: &[
        "store",
        "written",
        "read",
        "write-back",
        "read-repair",
        "hint",
        "hand-off",
        "sync",
        "refuse",
        "ring",
        "joined",
    ],
    milestones: &["ring", "joined", "hint", "hand-off"],
    last_read: |key| {
        let function = if key.as_str().is_some_and(|key| key.starts_with("cart")) { "read" } else { "get" };
        Some(ClientOperation::new(function, key.clone(), Value::Nil).at("eventual"))
    },
    reconfigure: |cluster, _, random| {
        let mut servers: Vec<NodeId> = cluster.servers().collect();
        random.shuffle(&mut servers);
        servers.truncate(random.between(3.min(servers.len() as u64), servers.len() as u64) as usize);
        let numbers = servers.iter().map(|server| Value::Int(server.0.into()));
        Some(ClientOperation::new("members", None, Value::list(numbers)))
    },
    ..SystemInfo::EMPTY
};

/// A resolver may return a value that nobody wrote, so no model describes the history.
pub(super) static RESOLVING_ABOUT: SystemInfo = SystemInfo {
    promises_with: |_| Some(&[]),
    workloads: &[Workload {
        id: "siblings",
        summary: "gets, puts and deletes at levels session and eventual",
        next: |draw| register(draw, "", &["session", "eventual"], 0.1),
    }],
    ..ABOUT
};

/// An operation on a register.
fn register(draw: &mut Draw<'_>, prefix: &str, levels: &[&'static str], deletes: f64) -> ClientOperation {
    let key = Some(Value::str(&format!("{prefix}{}", draw.key())));
    let level = draw.random.pick(levels).copied().unwrap_or("linearizable");
    let operation = if draw.random.chance(0.5) {
        ClientOperation::new("get", key, Value::Nil)
    } else if draw.random.chance(deletes) {
        ClientOperation::new("delete", key, Value::Nil)
    } else {
        ClientOperation::new("put", key, Value::Int(draw.unique as i64))
    };
    operation.at(level)
}

fn levels(draw: &mut Draw<'_>) -> ClientOperation {
    register(draw, "", &["linearizable", "linearizable", "causal", "session", "eventual"], 0.0)
}

fn strict(draw: &mut Draw<'_>) -> ClientOperation {
    register(draw, "", &["sequential", "sequential", "sequential", "linearizable"], 0.0)
}

fn causal(draw: &mut Draw<'_>) -> ClientOperation {
    register(draw, "", &["causal"], 0.0)
}

fn carts(draw: &mut Draw<'_>) -> ClientOperation {
    let key = Some(Value::str(&format!("cart{}", draw.random.below(draw.keys))));
    let operation = if draw.random.chance(0.5) {
        ClientOperation::new("read", key, Value::Nil)
    } else {
        ClientOperation::new("add", key, Value::Int(draw.unique as i64))
    };
    operation.at(if draw.random.chance(0.7) { "session" } else { "eventual" })
}

fn keyspaces(draw: &mut Draw<'_>) -> ClientOperation {
    match draw.random.below(3) {
        0 => carts(draw),
        1 => register(draw, "cp-", &["linearizable", "session"], 0.3),
        _ => register(draw, "", &["session", "eventual"], 0.3),
    }
}
