//! Results of running an algorithm: one run, a range of seeds, a script, or the kill matrix of known bugs.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The results of simulated runs.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum LabReport {
    /// One run.
    Simulation(Simulation),
    /// A range of seeds.
    Search(SeedSearch),
    /// The kill matrix: which check found which known bug.
    Mutants(Vec<MutantRow>),
    /// A script, step by step.
    Script(ScriptRun),
    /// A small configuration in all orders of its events.
    Exhaustive(ExhaustiveRun),
    /// The performance with each value of an option.
    Sweep(Sweep),
}

/// What happened when all orders of events of a small configuration were tried.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ExhaustiveRun {
    /// Id of the system.
    pub system: String,
    /// The enabled known bug.
    pub mutant: Option<String>,
    /// Number of servers.
    pub servers: u64,
    /// Number of clients.
    pub clients: u64,
    /// Number of operations of all clients.
    pub operations: u64,
    /// All runs with up to this number of steps were tried.
    pub steps: u64,
    /// Whether no run can be continued beyond these steps.
    pub complete: bool,
    /// Number of runs.
    pub runs: u64,
    /// Number of different states to which they led.
    pub states: u64,
    /// A shortest run that violates a property.
    pub found: Option<ScriptRun>,
    /// Paths of the written files.
    pub files: Vec<String>,
}

/// The performance of a system with each value of an option, under each kind of fault.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Sweep {
    /// Id of the system.
    pub system: String,
    /// The option.
    pub option: String,
    /// The measurements.
    pub rows: Vec<SweepRow>,
}

/// The measurements with one value of an option, under one kind of fault.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct SweepRow {
    /// The value of the option.
    pub value: String,
    /// Id of the fault; null without faults.
    pub fault: Option<String>,
    /// Number of seeds.
    pub seeds: u64,
    /// Number of seeds that failed.
    pub failed: u64,
    /// 99th percentile of the latency of successful operations.
    pub p99_ns: Option<u64>,
    /// Mean, over the seeds, of the longest time in which clients waited and no operation succeeded.
    pub outage_ns: Option<u64>,
    /// Mean time from the end of a fault until all servers had caught up.
    pub caught_up_ns: Option<u64>,
}

/// What happened when a script was played.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ScriptRun {
    /// The system that the script runs.
    pub system: String,
    /// The known bug that was enabled.
    pub mutant: Option<String>,
    /// The lines of the script, each with the events that it caused.
    pub steps: Vec<ScriptStep>,
}

/// A line of a script.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ScriptStep {
    /// A command, a comment, or the last line, `judge`.
    pub line: String,
    /// The delivered messages, notes of the nodes, responses and violations.
    pub events: Vec<String>,
}

/// The result of one simulated run.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct Simulation {
    /// Id of the system.
    pub system: String,
    /// The seed.
    pub seed: u64,
    /// The enabled known bug.
    pub mutant: Option<String>,
    /// Number of servers.
    pub servers: u64,
    /// Number of clients.
    pub clients: u64,
    /// Number of events.
    pub events: u64,
    /// Number of messages.
    pub messages: u64,
    /// Simulated duration of the run.
    pub virtual_ns: u64,
    /// Number of operations that succeeded.
    pub ok: u64,
    /// Number of operations that had no effect.
    pub failed: u64,
    /// Number of operations with an unknown outcome.
    pub unknown: u64,
    /// The injected faults, by kind.
    pub faults: Vec<FaultSummary>,
    /// Milestones, such as elections, and faults, in order of time.
    pub story: Vec<StoryLine>,
    /// Everything that is wrong with the run.
    pub wrong: Vec<RunFailure>,
    /// Why the history was not checked; null if it was.
    pub unjudged: Option<String>,
    /// Paths of the written files.
    pub files: Vec<String>,
}

/// How often one kind of fault was injected.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct FaultSummary {
    /// Id of the fault.
    pub kind: String,
    /// Number of injections in a run; for a range of seeds, number of seeds with this fault.
    pub windows: u64,
    /// Number of affected messages, writes or steps.
    pub activations: u64,
}

/// A milestone of a run, or the start of a fault.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct StoryLine {
    /// Simulated time in nanoseconds.
    pub time_ns: u64,
    /// The node, or the nodes affected by a fault; empty: all nodes.
    pub node: String,
    /// What happened.
    pub text: String,
    /// Whether it is a fault.
    pub fault: bool,
}

/// A way in which a run failed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct RunFailure {
    /// Which check failed: `history`, `invariant` or `liveness`.
    pub by: String,
    /// The violated property or invariant.
    pub property: String,
    /// Details.
    pub detail: String,
}

/// The results of a range of seeds.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct SeedSearch {
    /// Id of the system.
    pub system: String,
    /// The enabled known bug.
    pub mutant: Option<String>,
    /// Number of seeds that were run.
    pub seeds: u64,
    /// Number of events in all runs.
    pub events: u64,
    /// Number of operations in all runs.
    pub operations: u64,
    /// Number of seeds that failed.
    pub failed: u64,
    /// The seeds that failed, in order.
    pub failures: Vec<SeedFailure>,
    /// Seeds whose history has no verdict.
    #[serde(rename = "undecided")]
    pub unknown: Vec<u64>,
    /// Histories that were not checked.
    pub unjudged: Option<Unjudged>,
    /// The injected faults, by kind.
    pub faults: Vec<FaultSummary>,
    /// Paths of the written files.
    pub files: Vec<String>,
}

/// Histories that were not checked.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Unjudged {
    /// Number of seeds.
    pub seeds: u64,
    /// Why their histories were not checked.
    pub reason: String,
}

/// A seed that failed.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct SeedFailure {
    /// The seed.
    pub seed: u64,
    /// Everything that is wrong with the run.
    pub wrong: Vec<RunFailure>,
}

/// A row of the kill matrix: one known bug, and which checks found it.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct MutantRow {
    /// Id of the system.
    pub system: String,
    /// Id of the known bug.
    pub mutant: String,
    /// Whether the bug's scripted run shows it; null if there is none.
    pub witness: Option<bool>,
    /// Whether any seed shows the bug.
    pub found: bool,
    /// Number of seeds until a history check found it; null if none did.
    pub history: Option<u64>,
    /// Number of seeds until an invariant found it; null if none did.
    pub invariant: Option<u64>,
    /// Number of seeds until the liveness check found it; null if it did not.
    pub liveness: Option<u64>,
    /// Number of seeds that were run.
    pub seeds: u64,
    /// Number of events in these runs.
    pub events: u64,
    /// CPU time of these runs.
    pub cpu_ms: f64,
    /// The first failure that showed the bug.
    pub detail: String,
}
