//! What happened in a test of real processes.

use super::FaultWindow;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A run of `causet run` or `causet probe`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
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
}

/// What a run has tested. All numbers are of operations that returned an output, without the final reads.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct RunCoverage {
    /// Number of these operations.
    pub ok: u64,
    /// Their number at each server.
    pub servers: Vec<ServerCoverage>,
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
#[non_exhaustive]
pub struct ServerCoverage {
    /// The server.
    pub name: String,
    /// Number of operations that succeeded there.
    pub ok: u64,
}

/// What was tested under one kind of fault.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct FaultCoverage {
    /// The fault's id, such as `partition`.
    pub kind: String,
    /// Number of operations that began and succeeded while it was active.
    pub ok: u64,
}

/// Errors of clients that differ only in their numbers.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct ErrorCount {
    /// `failed`, `unknown` or `no connection`.
    pub outcome: String,
    /// The first message.
    pub example: String,
    /// How many there were.
    pub count: u64,
}
