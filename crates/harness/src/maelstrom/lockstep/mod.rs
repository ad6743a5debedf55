//! Programs that work in steps, and get time, randomness and storage from their host (`docs/reference/lockstep.md`).
//!
//! `protocol` has the messages, and `process` exchanges them under a watchdog. For the simulator, `system` presents a program
//! as a system of `server`s and `client`s with `workloads`, which share a `session`; `audit` checks that it is deterministic.
//! `real_time` is the host of the same program in `causet run`.

mod audit;
mod client;
mod process;
mod protocol;
pub(super) mod real_time;
mod server;
mod session;
mod system;
mod workloads;

pub use audit::ProgramAudit;
pub use system::SimulatedProgram;
