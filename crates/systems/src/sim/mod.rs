//! The deterministic simulator: runs a system in virtual time from one seed, injects faults and records all events.
//!
//! [`simulate`] runs any [`System`](crate::node::System) with a [`SimConfig`] and returns a [`Run`]. The same
//! config gives the same run, byte for byte, on every machine: there is one event queue, ordered by time and then by
//! insertion; each purpose has its own stream of random numbers; and nothing depends on addresses, hashes or the wall
//! clock.
//!
//! Faults are data: a [`Schedule`] is planned from the seed (or read from a file), and its open windows determine the
//! current [`Conditions`]. Each kind of fault has a file in [`faults`]. A [`Storm`] adds windows while the run goes on.

mod ambush;
mod clients;
mod clock;
mod conditions;
mod disk;
pub(crate) mod export;
pub mod faults;
mod network;
mod queue;
mod replay;
mod schedule;
mod storm;
#[cfg(test)]
mod tests;
mod world;

pub use crate::node::MILLISECOND;
pub use crate::node::record::Recording;
pub use ambush::{ambushes, dense};
pub use clients::{Load, PlannedOperation};
pub use conditions::{Act, Conditions, DiskCondition, LinkState, NodeCondition};
pub use disk::Disk;
pub use replay::{Tape, Variation};
pub use schedule::{Cue, FaultPlan, Schedule, When, Window, WindowId};
pub use storm::{PhaseRecord, Reenactment, Storm};
pub use world::{End, FaultRecord, Run, SimConfig, simulate, vary};

/// A second in the unit of all times, the nanosecond.
pub const SECOND: u64 = 1_000 * MILLISECOND;
/// The maximum time in which faults may be active, 100 days. Even a clock that runs 1000 times as fast does not
/// overflow in this time.
pub const LONGEST: u64 = 100 * 24 * 3600 * SECOND;
