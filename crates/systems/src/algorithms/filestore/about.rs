//! The options and workloads of the file store, and the rest of its [`SystemInfo`].

use super::{invariants, mutants};
use crate::algorithms::common::{LARGE_LOG, PIECE, SNAPSHOT_AFTER, TOLERATED_WITH_BLOBS, TRANSFER};
use crate::node::{Allowed, COLOCATED, ClientOperation, Draw, Promise, SystemInfo, SystemOption, Workload};
use causet_checkers::history::Value;
use causet_report::registry::Entry;

pub(super) static ABOUT: SystemInfo = SystemInfo {
    entry: Entry {
        id: "filestore",
        summary: "a replicated file store: chunks with checksums, repair of damaged copies, versioned metadata",
        documentation: include_str!("filestore.md"),
        example: "causet simulate filestore --ops 500 --faults blob-rot,crash",
    },
    paper: "Ghemawat, Gobioff and Leung, The Google File System (2003)",
    servers: 5,
    promises: &[Promise::new("kv", "linearizable")],
    options: &[
        SystemOption {
            name: "copies",
            summary: "how many servers have each chunk",
            default: "3",
            allowed: Allowed::Number(1, 64),
            tries: &["4"],
        },
        SystemOption {
            name: "chunk",
            summary: "the size of a chunk in bytes",
            default: "16",
            allowed: Allowed::Number(1, 1 << 26),
            tries: &["8", "64"],
        },
        SystemOption {
            name: "tend",
            summary: "the interval at which a server verifies its next chunk, and the master looks for missing copies",
            default: "50ms",
            allowed: Allowed::Time(1, 3_600_000),
            tries: &[],
        },
        SystemOption {
            name: "append-returns",
            summary: "the result of an append: nothing, as in the model `kv`, or the new length, as in Redis",
            default: "nothing",
            allowed: Allowed::Words(&["nothing", "length"]),
            tries: &[],
        },
        SNAPSHOT_AFTER,
        PIECE,
        TRANSFER,
        LARGE_LOG,
        COLOCATED,
    ],
    workloads: &[
        Workload { id: "appends", summary: "files are read and extended, and now and then replaced", next: appends },
        Workload { id: "files", summary: "files are read, replaced and deleted", next: files },
    ],
    invariants: invariants::ALL,
    mutants: mutants::ALL,
    roles: &[("master", "opens files, and commits their versions")],
    tolerates: TOLERATED_WITH_BLOBS,
    triggers: &["store", "damaged", "repair", "collect", "commit", "elected"],
    settles: &["elected"],
    milestones: &["elected", "step-down", "installed", "damaged", "repair"],
    ..SystemInfo::EMPTY
};

/// A text that no other operation writes.
fn text(draw: &mut Draw<'_>) -> Value {
    let more = "abcdefghijkl".chars().take(draw.random.below(12) as usize);
    Value::str(&format!("{}{} ", draw.unique, more.collect::<String>()))
}

fn appends(draw: &mut Draw<'_>) -> ClientOperation {
    next(draw, ["append", "append", "append", "append", "put"])
}

fn files(draw: &mut Draw<'_>) -> ClientOperation {
    next(draw, ["put", "put", "put", "append", "delete"])
}

fn next(draw: &mut Draw<'_>, writes: [&'static str; 5]) -> ClientOperation {
    let name = Some(Value::str(&draw.key()));
    if draw.random.chance(0.5) {
        return ClientOperation::new("get", name, Value::Nil);
    }
    match *draw.random.pick(&writes).unwrap_or(&"put") {
        "delete" => ClientOperation::new("delete", name, Value::Nil),
        write => ClientOperation::new(write, name, text(draw)),
    }
}
