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
}

/// Errors of clients that differ only in their numbers.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct ErrorCount {
    /// `failed`, `unknown` or `no connection`.
    pub outcome: String,
    /// The first message.
    pub example: String,
    /// How many there were.
    pub count: u64,
}
