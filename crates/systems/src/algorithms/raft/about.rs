//! Raft's options, workloads and the rest of its [`SystemInfo`].

use super::{invariants, mutants};
use crate::algorithms::common::{
    APPEND, CLOCK_RATIO, EXPIRY, LARGE_LOG, LEADER, MIXED, MOST_UNCOMMITTED, MULTI_KEY, PIECE, READS, SNAPSHOT_AFTER,
    TOLERATED_WITH_MEMBERSHIP, TRANSACTIONS, TRANSFER, reconfigure,
};
use crate::node::{Allowed, COLOCATED, Promise, SystemInfo, SystemOption};
use causet_report::registry::Entry;

pub(crate) const HEARTBEAT: SystemOption = SystemOption {
    name: "heartbeat",
    summary: "the interval between a leader's heartbeats",
    default: "50ms",
    allowed: Allowed::Time(1, 10_000),
    tries: &[],
};

pub(crate) const ELECTION_TIMEOUT: SystemOption = SystemOption {
    name: "election-timeout",
    summary: "the minimum time without a leader after which a follower starts an election; the maximum is twice that",
    default: "150ms",
    allowed: Allowed::Time(1, 100_000),
    tries: &[],
};

pub(super) static ABOUT: SystemInfo = SystemInfo {
    entry: Entry {
        id: "raft",
        summary: "Raft: a replicated log with one leader at a time, and a key-value store on top of it",
        documentation: include_str!("raft.md"),
        example: "causet simulate raft --faults partition,crash",
    },
    paper: "Ongaro and Ousterhout, In Search of an Understandable Consensus Algorithm (2014); Ongaro's thesis (2014)",
    servers: 5,
    promises: &[Promise::new("kv", "linearizable")],
    options: &[
        SystemOption {
            name: "reads",
            summary: "how a leader makes sure that a read is not stale",
            default: "read-index",
            allowed: Allowed::Words(&["read-index", "lease", "follower"]),
            tries: &["lease", "follower"],
        },
        CLOCK_RATIO,
        SystemOption {
            name: "membership",
            summary: "whether the membership changes by joint consensus, or by one server at a time",
            default: "joint",
            allowed: Allowed::Words(&["joint", "single"]),
            tries: &["single"],
        },
        SNAPSHOT_AFTER,
        PIECE,
        TRANSFER,
        LARGE_LOG,
        COLOCATED,
        MOST_UNCOMMITTED,
        HEARTBEAT,
        ELECTION_TIMEOUT,
    ],
    workloads: &[MIXED, APPEND, READS, MULTI_KEY, EXPIRY, TRANSACTIONS],
    invariants: invariants::ALL,
    mutants: mutants::ALL,
    roles: &[LEADER],
    tolerates: TOLERATED_WITH_MEMBERSHIP,
    triggers: &["vote", "elected", "append", "ack", "commit", "snapshot", "installed", "members"],
    settles: &["elected"],
    milestones: &["elected", "step-down", "members", "installed", "transfer"],
    reconfigure,
    ..SystemInfo::EMPTY
};
