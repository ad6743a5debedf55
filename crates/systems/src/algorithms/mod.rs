//! The included systems, one folder each.
//!
//! Each has its invariants and known bugs. Its `rebuild.rs` restores a lost disk from the other servers.

mod allowance;
pub(crate) mod cache;
mod chain;
mod clocks;
pub mod common;
pub(crate) mod filestore;
mod kv;
pub(crate) mod mapreduce;
mod multi_paxos;
mod paxos;
pub mod raft;
mod spanner;
mod three_phase;
mod two_phase;
mod zab;

pub use kv::resolver::ResolvingKv;
#[cfg(feature = "serve")]
pub(crate) use paxos::is_instance as is_paxos_instance;

use crate::node::System;

/// All systems.
pub static ALL: &[&dyn System] = &[
    &raft::SYSTEM,
    &paxos::SYSTEM,
    &multi_paxos::SYSTEM,
    &zab::SYSTEM,
    &cache::SYSTEM,
    &clocks::SYSTEM,
    &two_phase::SYSTEM,
    &three_phase::SYSTEM,
    &kv::SYSTEM,
    &spanner::SYSTEM,
    &mapreduce::SYSTEM,
    &chain::SYSTEM,
    &filestore::SYSTEM,
];

/// The system with this id.
pub fn by_id(id: &str) -> Option<&'static dyn System> {
    ALL.iter().copied().find(|system| system.about().entry.id == id)
}
