//! Checks histories and the operations in spans, and explains their violations.
//!
//! `histories` and `spans` turn inputs into a history, and `judge` has the way from there to its results.
//! For a Jepsen or Maelstrom run, `workload` chooses the model, the initial state and the properties. `acknowledgments` checks
//! the traces of real servers for answers before a sync.

pub(super) mod acknowledgments;
pub(super) mod clients;
pub(super) mod clocks;
pub(super) mod faults;
mod hidden;
pub(super) mod histories;
mod instances;
pub mod journal;
mod judge;
mod losses;
pub(super) mod merge;
pub(super) mod once;
pub(super) mod own_model;
pub(super) mod promises;
pub(super) mod readings;
pub(super) mod recorded_run;
mod redact;
pub(super) mod replays;
pub(super) mod request;
pub(super) mod results;
mod servers;
mod silence;
pub(super) mod spans;
pub(super) mod suggest;
mod surroundings;
pub(super) mod unread;
pub(super) mod why;
pub(super) mod witness;
pub(super) mod workload;
