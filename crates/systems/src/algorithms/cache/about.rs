//! The options, workloads and the rest of the cache's [`SystemInfo`].

use super::mutants;
use crate::algorithms::common::{
    APPEND, EVERYTHING, EXPIRY, ExactlyOnce, FLUSH, LARGE_LOG, LEADER, MIXED, MOST_UNCOMMITTED, MULTI_KEY, PIECE,
    READS, ROWS, SNAPSHOT_AFTER, TRANSACTIONS, TRANSFER, reconfigure,
};
use crate::algorithms::raft::{ELECTION_TIMEOUT, HEARTBEAT};
use crate::node::{Allowed, COLOCATED, Promise, SystemInfo, SystemOption};
use causet_report::registry::Entry;

static INVARIANTS: &[(&str, &str)] = &[
    ("coherent", "a cached value is the one that the server's state machine has"),
    ("fresh-reads", "a read returns the effects of all writes that were applied anywhere before it arrived"),
    ExactlyOnce::ENTRY,
    ("bounded-writes", "the writes that wait for the next batch are no larger than the limit"),
    ("replicated-log", "the invariants of `raft` hold for the log"),
];

pub(super) static ABOUT: SystemInfo = SystemInfo {
    entry: Entry {
        id: "cache",
        summary: "a strongly consistent cache: hot keys in memory at every replica of a Raft log",
        documentation: include_str!("cache.md"),
        example: "causet simulate cache --workload reads --faults partition,crash",
    },
    paper: "Ongaro's thesis (2014), §6.4, for the reads; Einziger, Friedman and Manes, TinyLFU (2017), for the admission",
    servers: 5,
    promises: &[Promise::new("kv", "linearizable")],
    options: &[
        SystemOption {
            name: "capacity",
            summary: "how many keys a server keeps in memory",
            default: "100",
            allowed: Allowed::Number(1, 1_000_000),
            tries: &["1", "2"],
        },
        FLUSH,
        ROWS,
        SNAPSHOT_AFTER,
        PIECE,
        TRANSFER,
        LARGE_LOG,
        COLOCATED,
        MOST_UNCOMMITTED,
        HEARTBEAT,
        ELECTION_TIMEOUT,
    ],
    workloads: &[READS, MIXED, APPEND, MULTI_KEY, EXPIRY, TRANSACTIONS],
    invariants: INVARIANTS,
    mutants: mutants::ALL,
    roles: &[LEADER],
    tolerates: EVERYTHING,
    triggers: &["invalidate", "fill", "miss", "commit", "elected", "installed"],
    settles: &["elected"],
    milestones: &["elected", "step-down", "installed", "repair", "members"],
    reconfigure,
    ..SystemInfo::EMPTY
};
