//! The integration tests, in a single binary.

mod acknowledgments;
mod blame;
mod bounded_reads;
mod calls;
mod ci;
mod circles;
mod classes;
mod cli;
#[cfg(feature = "collect")]
mod collect;
mod collector;
mod configuration;
mod conventions;
mod critical_paths;
mod data;
mod docs;
mod etcd;
mod explore;
mod false_passes;
mod field;
mod front_door;
mod fuzzing;
mod gate;
mod gate_coverage;
#[cfg(all(target_os = "linux", feature = "collect"))]
mod gate_run;
mod incidents;
mod inputs;
#[cfg(target_os = "linux")]
mod install;
mod isolation;
mod jepsen_runs;
mod keyed;
mod laws;
mod licenses;
mod logs;
mod looking;
mod losing;
mod markdown;
mod mixes;
mod outlines;
#[cfg(unix)]
mod own_models;
mod page;
mod partitions;
mod pipeline;
mod private_values;
#[cfg(unix)]
mod processes;
#[cfg(all(unix, feature = "provoke"))]
mod provoke;
mod public_data;
mod pushdown;
mod query;
mod questions;
mod races;
mod recordings;
mod released;
mod released_verdicts;
mod reports;
mod robustness;
mod root_cause;
mod round_trips;
mod scripts;
#[cfg(all(unix, feature = "serve"))]
mod serving;
mod simulation;
mod sketch;
mod structure;
mod tidy;
mod trace_context;
mod tracers;
#[cfg(all(unix, feature = "collect", feature = "probe"))]
mod tutorials;
mod units;
mod why;

/// The slowest tests take every fifth case; `.ci/full exhaustive` takes all.
fn stride() -> usize {
    if std::env::var_os("CAUSET_EXHAUSTIVE").is_some() { 1 } else { 5 }
}
