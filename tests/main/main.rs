//! The integration tests, in a single binary.

mod acknowledgments;
mod blame;
mod bounded_reads;
mod by_test;
mod calls;
mod certificates;
mod ci;
mod circles;
mod claims;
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
mod faulty_servers;
mod field;
mod front_door;
mod fuzzing;
mod gate;
mod gate_coverage;
#[cfg(all(target_os = "linux", feature = "collect"))]
mod gate_histories;
#[cfg(all(target_os = "linux", feature = "collect"))]
mod gate_run;
mod incidents;
mod inputs;
#[cfg(target_os = "linux")]
mod install;
mod isolation;
mod jepsen_runs;
mod keyed;
mod kit;
mod laws;
mod licenses;
mod logs;
mod looking;
mod losing;
mod markdown;
mod mixes;
mod outlines;
mod overlapping_faults;
#[cfg(unix)]
mod own_models;
mod page;
mod partitions;
mod pipeline;
mod private_values;
#[cfg(unix)]
mod processes;
mod protections;
#[cfg(all(unix, feature = "provoke"))]
mod provoke;
mod public_data;
mod pushdown;
mod query;
mod questions;
mod quotations;
mod races;
mod recordings;
mod released;
mod released_verdicts;
mod replies;
mod reports;
mod robustness;
mod root_cause;
mod round_trips;
mod sample;
mod scripts;
#[cfg(all(unix, feature = "serve"))]
mod serving;
mod simulated_values;
mod simulation;
mod spellings;
mod structure;
mod tidy;
mod trace_context;
mod tracers;
#[cfg(all(unix, feature = "collect", feature = "probe"))]
mod tutorials;
mod units;
mod unmerged_ids;
mod vector_clocks;
mod why;

/// How many cases a test takes: a sample, or all of them if `CAUSET_EXHAUSTIVE` is set, as in `.ci/full exhaustive`.
fn sized<T>(sample: T, all: T) -> T {
    if std::env::var_os("CAUSET_EXHAUSTIVE").is_some() { all } else { sample }
}

/// The usual sample is every fifth case.
fn stride() -> usize {
    sized(5, 1)
}

/// Whether `CAUSET_SERVERS` names something, so that a test fails without it instead of being skipped.
fn is_required(what: &str) -> bool {
    std::env::var("CAUSET_SERVERS").is_ok_and(|names| names.split(',').any(|name| name == what))
}

/// Whether one of these programs is missing. The test is then skipped, or fails if `CAUSET_SERVERS` has the word `programs`.
fn lacks(programs: &[&str]) -> bool {
    let path = std::env::var_os("PATH").unwrap_or_default();
    let is_installed = |name: &str| {
        let file = format!("{name}{}", std::env::consts::EXE_SUFFIX);
        // The harness also looks for `ip` where only the `PATH` of root leads.
        let more = ["/usr/sbin", "/sbin"].into_iter().filter(|_| name == "ip").map(Into::into);
        std::env::split_paths(&path).chain(more).any(|folder| folder.join(&file).is_file())
    };
    let Some(missing) = programs.iter().find(|name| !is_installed(name)) else { return false };

    assert!(!is_required("programs"), "CAUSET_SERVERS has programs, but {missing} is not installed");
    public_data::skipped(&format!("{missing} is not installed"));
    true
}

/// Sends a signal such as `TERM`. The shell has `kill` built in; the program of that name may be missing.
fn signal(name: &str, process: impl std::fmt::Display) {
    let sent = std::process::Command::new("sh").args(["-c", &format!("kill -s {name} {process}")]).status();
    assert!(sent.unwrap().success());
}
