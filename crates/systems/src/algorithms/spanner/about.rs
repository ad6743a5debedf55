//! The options and workloads of Spanner, and the rest of its [`SystemInfo`].

use super::{invariants, mutants};
use crate::algorithms::common::{LARGE_LOG, PIECE, SNAPSHOT_AFTER, TRANSFER};
use crate::node::{Allowed, ClientOperation, Draw, Promise, SystemInfo, SystemOption, Workload};
use causet_checkers::history::Value;
use causet_report::registry::Entry;

pub(super) static ABOUT: SystemInfo = SystemInfo {
    entry: Entry {
        id: "spanner",
        summary: "Spanner: transactions over several Raft groups, in an order that agrees with real time",
        documentation: include_str!("spanner.md"),
        example: "causet simulate spanner --faults crash,clock-offset",
    },
    paper: "Corbett and others, Spanner: Google's Globally-Distributed Database (2012)",
    servers: 5,
    promises: &[
        Promise::at("strict", "list-append", "strict-serializable"),
        Promise::at("stale", "list-append", "serializable"),
    ],
    options: &[
        SystemOption {
            name: "shards",
            summary: "the number of shards, each with a replicated log of its own",
            default: "2",
            allowed: Allowed::Number(1, 16),
            tries: &["1", "3"],
        },
        SNAPSHOT_AFTER,
        PIECE,
        TRANSFER,
        LARGE_LOG,
    ],
    workloads: &[
        Workload {
            id: "mixed",
            summary: "transactions of one to four steps; one half reads, perhaps stale data, the other half also appends",
            next: |draw| next(draw, 0.5),
        },
        Workload {
            id: "reads",
            summary: "mostly transactions that only read, which need no locks",
            next: |draw| next(draw, 0.85),
        },
    ],
    invariants: invariants::ALL,
    mutants: mutants::ALL,
    roles: &[
        ("leader", "leads a shard: `leader 1`, `leader 2`, …"),
        ("coordinator", "coordinates a transaction of which a client waits for the result"),
    ],
    tolerates: TOLERATED,
    triggers: &["lock", "append", "prepare", "decide-commit", "apply", "snapshot-read", "elected", "vote"],
    settles: &["elected"],
    milestones: &["elected", "step-down", "installed"],
    ..SystemInfo::EMPTY
};

/// A commit takes twice as long as clocks are wrong. So this is the usual list without clocks that are wrong by seconds from
/// some time on, with which the system would be correct, but too slow to finish a run.
const TOLERATED: &[&str] = &[
    "partition",
    "one-way",
    "ring",
    "drop",
    "duplicate",
    "reorder",
    "delay",
    "clog",
    "stall",
    "crash",
    "pause",
    "slow",
    "torn-write",
    "fsync-error",
    "disk-full",
    "slow-disk",
    "clock-offset",
    "power-failure",
    "crash-sending",
    "drop-large",
];

/// After this number of transactions, other keys follow, so that lists stay short.
const GENERATION: u64 = 100;

fn next(draw: &mut Draw<'_>, reads: f64) -> ClientOperation {
    let only_reads = draw.random.chance(reads);
    let keys = draw.keys + 1;
    let first = draw.unique / GENERATION * keys;
    let steps = (0..draw.random.between(1, 4)).map(|step| {
        let key = Value::str(&format!("k{}", first + draw.random.below(keys)));
        if only_reads || step > 0 && draw.random.chance(0.4) {
            Value::list([Value::str("r"), key, Value::Nil])
        } else {
            Value::list([Value::str("append"), key, Value::Int((draw.unique * 10 + step) as i64)])
        }
    });
    let operation = ClientOperation::new("txn", None, Value::list(steps.collect::<Vec<_>>()));
    if only_reads && draw.random.chance(0.2) { operation.at("stale") } else { operation }
}
