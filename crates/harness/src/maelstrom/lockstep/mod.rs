//! Programs that work in steps, and get time, randomness and storage from their host (`docs/reference/lockstep.md`).
//!
//! `protocol` has the messages, and `process` exchanges them under a watchdog. For the simulator, `system` presents a program
//! as a system of `server`s and `client`s with `workloads`, which share a `session`; `audit` checks that it is deterministic.
//! `invariants` checks the `reports` of its nodes, and `coverage` counts what its runs have exercised.
//! `real_time` is the host of the same program in `causet run`.

mod audit;
mod client;
mod coverage;
mod invariants;
mod process;
mod protocol;
pub(super) mod real_time;
mod reports;
mod server;
mod session;
mod system;
mod workloads;

pub use audit::ProgramAudit;
pub use coverage::ProgramCoverage;
pub use system::SimulatedProgram;
