//! Multi-Paxos' options, workloads and the rest of its [`SystemInfo`].

use super::{invariants, mutants};
use crate::algorithms::common::{
    APPEND, CLOCK_RATIO, LARGE_LOG, LEADER, MIXED, MOST_UNCOMMITTED, PIECE, SNAPSHOT_AFTER, TOLERATED_WITH_MEMBERSHIP,
    TRANSFER, reconfigure,
};
use crate::node::{Allowed, COLOCATED, Promise, SystemInfo, SystemOption};
use causet_report::registry::Entry;

pub(super) static ABOUT: SystemInfo = SystemInfo {
    entry: Entry {
        id: "multi-paxos",
        summary: "Multi-Paxos: a log of Paxos instances with a stable leader, and a key-value store on top of it",
        documentation: include_str!("multi_paxos.md"),
        example: "causet simulate multi-paxos --faults partition,crash",
    },
    paper: "Lamport, The Part-Time Parliament (1998), Paxos Made Simple (2001); Lamport, Malkhi and Zhou, \
            Reconfiguring a State Machine (2010); Chandra, Griesemer and Redstone, Paxos Made Live (2007)",
    servers: 5,
    promises: &[Promise::new("kv", "linearizable")],
    options: &[
        SystemOption {
            name: "reads",
            summary: "whether a read goes through the log, or the leader answers at once while it has a lease",
            default: "log",
            allowed: Allowed::Words(&["log", "lease"]),
            tries: &["lease"],
        },
        CLOCK_RATIO,
        SystemOption {
            name: "alpha",
            summary: "how many slots may be undecided at a time; a new configuration is in force this many slots after its own",
            default: "8",
            allowed: Allowed::Number(1, 1000),
            tries: &["1", "3"],
        },
        SystemOption {
            summary: "how many slots are applied before a server takes the next snapshot",
            ..SNAPSHOT_AFTER
        },
        PIECE,
        TRANSFER,
        LARGE_LOG,
        COLOCATED,
        SystemOption {
            name: "most-waiting",
            summary: "how many bytes of requests may wait at the leader for a slot",
            ..MOST_UNCOMMITTED
        },
    ],
    workloads: &[MIXED, APPEND],
    invariants: invariants::ALL,
    mutants: mutants::ALL,
    roles: &[LEADER],
    tolerates: TOLERATED_WITH_MEMBERSHIP,
    triggers: &["campaign", "promise", "elected", "accept", "chosen", "snapshot", "installed", "members"],
    settles: &["elected"],
    milestones: &["elected", "step-down", "adopt", "fill", "members", "installed", "resign"],
    reconfigure,
    ..SystemInfo::EMPTY
};
