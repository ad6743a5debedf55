//! The options and workloads of MapReduce, and the rest of its [`SystemInfo`].

use super::mutants;
use crate::algorithms::common::TOLERATED;
use crate::node::{Allowed, ClientOperation, Draw, Promise, SystemInfo, SystemOption, Workload};
use causet_checkers::history::Value;
use causet_report::registry::Entry;

static INVARIANTS: &[(&str, &str)] = &[
    ("every-map-once", "a reduce task reads the output of each map task of its job, each once"),
    ("exact-output", "the committed output of a reduce task is that of a sequential program"),
];

/// Lincoln's address at Gettysburg (1863), a sentence per line.
const TEXT: &str = include_str!("gettysburg.txt");

pub(super) static ABOUT: SystemInfo = SystemInfo {
    entry: Entry {
        id: "mapreduce",
        summary: "MapReduce: workers count the words of a text, and the result is exact although workers fail",
        documentation: include_str!("mapreduce.md"),
        example: "causet simulate mapreduce --ops 200 --faults crash,slow",
    },
    paper: "Dean and Ghemawat, MapReduce: Simplified Data Processing on Large Clusters (2004)",
    servers: 5,
    promises: &[Promise::new("word-count", "linearizable")],
    options: &[
        SystemOption {
            name: "split",
            summary: "how many words a map task reads",
            default: "30",
            allowed: Allowed::Number(1, 1_000_000),
            tries: &["10"],
        },
        SystemOption {
            name: "reduces",
            summary: "the number of reduce tasks of a job",
            default: "3",
            allowed: Allowed::Number(1, 1000),
            tries: &["1", "5"],
        },
        SystemOption {
            name: "combiner",
            summary: "whether map tasks add up the occurrences of a word before they send them",
            default: "on",
            allowed: Allowed::Words(&["on", "off"]),
            tries: &["off"],
        },
        SystemOption {
            name: "patience",
            summary: "the factor for all intervals and timeouts, which must be longer where tasks share a processor with them",
            default: "1",
            allowed: Allowed::Number(1, 1000),
            tries: &["3"],
        },
        SystemOption {
            name: "task-time",
            summary: "up to how long a worker pretends to work on a task; one task in 25 takes 60 times as long",
            default: "5ms",
            allowed: Allowed::Time(0, 10_000),
            tries: &["5ms", "0ms"],
        },
    ],
    workloads: &[
        Workload { id: "passages", summary: "one to four sentences of Lincoln's Gettysburg Address", next: passages },
        Workload { id: "address", summary: "the whole Gettysburg Address", next: address },
    ],
    invariants: INVARIANTS,
    mutants: mutants::ALL,
    roles: &[("coordinator", "assigns the tasks, and keeps the output"), ("worker", "executes tasks")],
    tolerates: TOLERATED,
    triggers: &["submit", "map", "mapped", "reduce", "shuffled", "commit", "backup", "worker-lost"],
    milestones: &["worker-lost", "map-again", "backup"],
    ..SystemInfo::EMPTY
};

fn count(text: &str) -> ClientOperation {
    ClientOperation::new("count", None, Value::str(text))
}

fn passages(draw: &mut Draw<'_>) -> ClientOperation {
    let sentences: Vec<&str> = TEXT.lines().collect();
    let length = draw.random.between(1, 4) as usize;
    let from = draw.random.below((sentences.len() - length) as u64 + 1) as usize;
    count(&sentences[from..from + length].join(" "))
}

fn address(_: &mut Draw<'_>) -> ClientOperation {
    count(TEXT)
}
