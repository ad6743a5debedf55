//! The sans-I/O interface between an algorithm and its environment.
//!
//! A node is a [`Process`]: a state machine that takes a [`NodeInput`] and returns [`Effects`]. It gets time and random
//! numbers only from its caller, and does no I/O. The host interprets its effects and records what happens; it is the
//! same for the simulator, for scripts and for the exhaustive search, which differ in their environment.
//!
//! [`Algorithm`] defines a whole system with its own message types: its servers and clients, its promise, its
//! invariants, its known bugs and the faults that it tolerates. [`System`] is the type-erased form of any algorithm,
//! for lists of systems; it exchanges messages as bytes (see [`codec`]). A message travels in an [`envelope`] with the
//! sender's [`trace_context`](causet_traces::trace_context) and clocks.
//!
//! # What a system can use
//!
//! - **Several consistency levels.** A workload calls `operation.at("eventual")`; [`SystemInfo::promises`] lists a
//!   [`Promise::at`] for each level, the strongest first. Each promise is checked on the operations that matter to it.
//! - **Other protocols.** A process contains the state machine of another one and runs it as a [`Part`] of its node, with
//!   its own timers, log and blobs. `algorithms::raft::Server::group` is a Raft group to contain.
//! - **A state machine of its own** under Raft, Multi-Paxos or Zab: `algorithms::common::StateMachine`.
//! - **Roles.** [`Process::roles`] says what a server is at the moment (`leader`, `head`, `shard 2`);
//!   [`SystemInfo::roles`] documents them. Faults can aim at them: `--faults crash@leader`.
//! - **Values** of clients are `i64`s and texts in messages and records, and the numbers of the protocol are unsigned. Traces
//!   then say which values each message carries, and `causet why` follows them.
//! - **Blobs** beside the log, without checksums: [`Effects::store_blob`], [`Effects::load_blob`].
//! - **Time with uncertainty:** [`Effects::interval`] contains the true time, as in Spanner's TrueTime API.

mod algorithm;
mod bug_switch;
mod clocks;
pub mod codec;
pub(crate) mod database;
mod declared;
mod effects;
pub mod envelope;
mod erased;
mod guard;
mod history;
pub mod host;
mod host_input;
mod ids;
mod log_status;
mod nested;
mod operation;
mod precedents;
mod quorum;
mod random;
pub mod record;
mod values;

pub(crate) use algorithm::COLOCATED;
pub use algorithm::{ANY_ROLE, LINKS, PROTOCOL_ERROR};
pub use algorithm::{
    Algorithm, Allowed, Broken, Draw, Mutant, NoWatch, PANIC, Promise, Setup, SystemInfo, SystemOption, Watch,
    Workload, broken,
};
pub use clocks::{ClockRules, NodeClocks, Stamp, merge};
pub use codec::Bytes;
pub use declared::Declared;
pub(crate) use effects::checkpoint::LogCheckpoint;
#[cfg(feature = "serve")]
pub(crate) use effects::checkpoint::Urgency;
pub use effects::{Barrier, Effect, Effects, Field, Hand, NodeInput, Note, Process, Recovered, SpanToken, Timer};
pub use effects::{Carries, Part};
pub use erased::recover;
pub use erased::{AnyNode, AnyWatch, System};
pub use guard::{guarded, is_guarded};
pub use history::{Attempt, Operations, Performed, never_successful};
pub use ids::{Cluster, NodeId, NodeName, Role};
pub(crate) use log_status::{LogRole, LogStatus};
pub(crate) use nested::carries;
pub use operation::{ClientOperation, Response};
pub use precedents::{Precedent, Precedents};
pub use quorum::{Quorum, majority};
pub use random::Random;
pub use values::Values;

/// A millisecond in the unit of all times, the nanosecond.
pub const MILLISECOND: u64 = 1_000_000;
