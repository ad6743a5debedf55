//! Checks histories and the operations in spans, and explains their violations.
//!
//! For a Jepsen or Maelstrom run, `workload` chooses the model, the initial state and the properties. `acknowledgments` checks
//! the traces of real servers for answers before a sync.

pub(super) mod acknowledgments;
pub(super) mod clocks;
pub(super) mod faults;
mod hidden;
pub(super) mod histories;
mod instances;
pub mod journal;
mod losses;
pub(super) mod merge;
mod numerals;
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
