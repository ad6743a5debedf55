//! Zab's options, workloads and the rest of its [`SystemInfo`].

use super::{invariants, mutants};
use crate::algorithms::common::{
    APPEND, LARGE_LOG, LEADER, MIXED, MOST_UNCOMMITTED, PIECE, SNAPSHOT_AFTER, TOLERATED, TRANSFER,
};
use crate::node::{Allowed, COLOCATED, Promise, SystemInfo, SystemOption};
use causet_report::registry::Entry;

pub(super) static ABOUT: SystemInfo = SystemInfo {
    entry: Entry {
        id: "zab",
        summary: "Zab, ZooKeeper's atomic broadcast: a primary's transactions in order, and a key-value store on top of them",
        documentation: include_str!("zab.md"),
        example: "causet simulate zab --faults partition,crash",
    },
    paper: "Junqueira, Reed and Serafini, Zab: High-performance broadcast for primary-backup systems (DSN 2011); Medeiros, ZooKeeper's atomic broadcast protocol (2012)",
    servers: 5,
    promises: &[Promise::new("kv", "linearizable")],
    options: &[
        SystemOption {
            name: "reads",
            summary: "whether a read waits for a broadcast, or any server answers from its own store (sequential consistency only)",
            default: "sync",
            allowed: Allowed::Words(&["sync", "local"]),
            tries: &["sync", "sync", "local"],
        },
        SystemOption {
            summary: "how many transactions are delivered before a server takes the next snapshot",
            ..SNAPSHOT_AFTER
        },
        PIECE,
        TRANSFER,
        LARGE_LOG,
        COLOCATED,
        MOST_UNCOMMITTED,
    ],
    workloads: &[MIXED, APPEND],
    invariants: invariants::ALL,
    mutants: mutants::ALL,
    roles: &[LEADER],
    tolerates: TOLERATED,
    triggers: &[
        "accept-epoch",
        "established",
        "synchronise",
        "history",
        "ack-new-leader",
        "elected",
        "up-to-date",
        "propose",
        "append",
        "ack",
        "commit",
        "snapshot",
        "installed",
    ],
    settles: &["elected"],
    milestones: &["established", "elected", "step-down", "installed"],
    promises_with: |options| {
        let reads = options.iter().rev().find(|(name, _)| name == "reads");
        let local = reads.is_some_and(|(_, value)| value == "local");
        local.then_some(const { &[Promise::new("kv", "sequential")] })
    },
    ..SystemInfo::EMPTY
};
