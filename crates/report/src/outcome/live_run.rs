//! What happened in a test of real processes.

use super::FaultWindow;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// A run of `causet run`, `causet maelstrom` or `causet probe`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct LiveRun {
    /// What was tested.
    pub system: String,
    /// Id of the workload.
    pub workload: String,
    /// The servers.
    pub nodes: Vec<String>,
    /// Number of clients.
    pub clients: u64,
    /// The seed of operations and faults.
    pub seed: u64,
    /// The time from the start of the servers to the last read.
    pub elapsed_ns: u64,
    /// Number of operations that returned an output.
    pub ok: u64,
    /// Number of operations that certainly took no effect.
    pub failed: u64,
    /// Number of operations with an unknown outcome.
    pub unknown: u64,
    /// Median latency of the operations that returned an output.
    pub p50_ns: Option<u64>,
    /// Their 99th percentile.
    pub p99_ns: Option<u64>,
    /// The most frequent errors.
    pub errors: Vec<ErrorCount>,
    /// The faults that were injected.
    pub faults: Vec<FaultWindow>,
    /// Paths of the written files.
    pub files: Vec<String>,
    /// What the verdict rests on.
    #[serde(default)]
    pub coverage: RunCoverage,
    /// A stronger property that the history violates, although it has those that were checked by default.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub violated_level: Option<String>,
    /// The messages, if they all pass through Causet.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub messages: Option<MessageCounts>,
    /// Of the workloads `broadcast` and `g-set`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub stable_latencies: Option<StableLatencies>,
    /// The operations over time.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub intervals: Vec<RunInterval>,
    /// What `--shrink` has found.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub shrunk: Option<ShrunkRun>,
    /// The nodes of each role of a cluster file.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub roles: BTreeMap<String, Vec<String>>,
    /// What faults have done to files, in the order of time; at most 100 files for each fault and node.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub disk_changes: Vec<DiskChange>,
    /// What the servers logged around the first counterexample.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub around_violation: Option<ViolationPeriod>,
}

/// What a fault has done to a file of a node.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct DiskChange {
    /// The fault's id, such as `power-loss`.
    pub fault: String,
    /// The node.
    pub node: String,
    /// The time since the start of the run.
    pub at_ns: u64,
    /// The path within the node's data folder.
    pub file: String,
    /// What was lost or changed.
    pub description: String,
}

/// The time around a counterexample.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ViolationPeriod {
    /// Its start, since that of the run.
    pub start_ns: u64,
    /// Its end.
    pub end_ns: u64,
    /// The last lines of each server in this period.
    pub logs: Vec<LogLine>,
}

/// A line of a server's output.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct LogLine {
    /// The node.
    pub node: String,
    /// When the line was first seen, since the start of the run.
    pub at_ns: u64,
    /// The line; a long one is cut.
    pub text: String,
}

/// The smallest schedule with which a violation came back.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ShrunkRun {
    /// The file for `causet run --replay`.
    pub file: String,
    /// The schedule of the first run.
    pub before: ScheduleSize,
    /// The schedule in the file.
    pub after: ScheduleSize,
    /// Number of runs of the search.
    pub runs: u64,
    /// Whether the search ended before its time did.
    pub is_complete: bool,
    /// Number of further runs of the schedule in the file.
    pub repeats: u64,
    /// Number of those that violated the same property.
    pub violations: u64,
}

/// What a schedule consists of, without its final reads.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ScheduleSize {
    /// The kind of each fault.
    pub faults: Vec<String>,
    /// Number of clients that have an operation.
    pub clients: u64,
    /// Number of operations.
    pub operations: u64,
}

/// The messages that were sent in a run, also those that a fault dropped.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct MessageCounts {
    /// Number of messages from or to a client.
    pub clients: u64,
    /// Number of messages between nodes, or between a node and a service.
    pub servers: u64,
    /// `servers` divided by the number of operations: Maelstrom's `msgs-per-op` of servers. Null without operations.
    pub servers_per_operation: Option<f64>,
}

// The quotient is never NaN.
impl Eq for MessageCounts {}

impl MessageCounts {
    pub fn new(clients: u64, servers: u64, operations: u64) -> Self {
        Self { clients, servers, servers_per_operation: (operations > 0).then(|| servers as f64 / operations as f64) }
    }
}

/// The times from the acknowledgment of an element to the call of the last read that lacked it, at any node.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct StableLatencies {
    /// The shortest.
    pub min_ns: u64,
    /// The median.
    pub p50_ns: u64,
    /// The 95th percentile.
    pub p95_ns: u64,
    /// The 99th percentile.
    pub p99_ns: u64,
    /// The longest.
    pub max_ns: u64,
}

/// The operations that were called in a part of a run.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct RunInterval {
    /// Its start, since that of the run.
    pub start_ns: u64,
    /// Its end.
    pub end_ns: u64,
    /// Number of operations that returned an output.
    pub ok: u64,
    /// Number of operations that certainly took no effect.
    pub failed: u64,
    /// Number of operations with an unknown outcome.
    pub unknown: u64,
    /// Median latency of those that returned an output.
    pub p50_ns: Option<u64>,
    /// Their highest latency.
    pub max_ns: Option<u64>,
}

/// What a run has tested. All numbers are of operations that returned an output, without the final reads.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct RunCoverage {
    /// Number of these operations.
    pub ok: u64,
    /// Their number at each server.
    pub servers: Vec<ServerCoverage>,
    /// Number of those whose server is unknown, because the client may route them. They count for no server.
    #[serde(default)]
    pub unattributed: u64,
    /// Number of those that were in progress together with another one.
    pub overlapping: u64,
    /// Number of writes that were in progress together with another write.
    pub overlapping_writes: u64,
    /// Their number under each kind of fault that was asked for.
    pub faults: Vec<FaultCoverage>,
    /// The total length of the long periods within the duration in which none of them returned.
    pub stalled_ns: u64,
}

/// What was tested at one server.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ServerCoverage {
    /// The server.
    pub name: String,
    /// Number of operations that succeeded there.
    pub ok: u64,
}

/// What was tested under one kind of fault.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct FaultCoverage {
    /// The fault's id, such as `partition`.
    pub kind: String,
    /// Number of operations that began and succeeded while it was active.
    pub ok: u64,
    /// How often it took effect: messages that it dropped or delayed, or nodes that it hit. Absent if that is not known.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub effects: Option<u64>,
    /// How long the other nodes needed to take over from one that took the writes. Absent if that was not seen.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub failover_ns: Option<u64>,
}

/// Errors of clients that differ only in their numbers.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ErrorCount {
    /// `failed`, `unknown` or `no connection`.
    pub outcome: String,
    /// The first message.
    pub example: String,
    /// How many there were.
    pub count: u64,
}
