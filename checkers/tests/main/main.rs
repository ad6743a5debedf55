//! The integration tests of the checkers, in a single binary.

mod agree;
mod clocks;
mod coarse;
mod conclusions;
mod despite_timeouts;
mod etcd;
mod exact;
mod excuses;
mod explanations;
mod generate;
mod happens_before;
mod hard;
mod isolation;
mod limits;
mod metamorphic;
mod online;
mod oracle;
#[allow(dead_code, reason = "its `main` only prints")]
#[path = "../../examples/own_model.rs"]
mod own_model;
mod proofs;
mod quick_start;
mod ranges;
mod recorded;
mod recorder;
mod registers;
mod registry;
mod sessions;
mod start;
mod stores;
mod stream;
mod timeouts;
mod together;
mod unknown_starts;
mod warm;
mod weak;

/// How many cases a test takes: a sample, or all of them if `CAUSET_EXHAUSTIVE` is set, as in `.ci/full exhaustive`.
fn sized<T>(sample: T, all: T) -> T {
    if std::env::var_os("CAUSET_EXHAUSTIVE").is_some() { all } else { sample }
}
