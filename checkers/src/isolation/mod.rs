//! Isolation of transactions: finds the anomalies in a history, and so the levels that it violates.
//!
//! An [`IsolationAnalysis`] reads the transactions of a history of `txn` operations. `versions` finds the order of the
//! writes of each key as far as reads show it, `dependencies` and `sights` derive the order of transactions from it,
//! and `cycles` finds contradictions. [`LEVELS`] defines which level forbids which anomaly.

mod analysis;
mod arrange;
mod chains;
mod clients;
mod cycles;
mod dependencies;
mod dirty_writes;
mod explain;
mod findings;
mod levels;
mod likely;
mod links;
mod past;
mod reading;
mod repeated;
mod shrink;
mod sights;
mod trace;
mod transactions;
mod version_ids;
mod versions;
mod well_formed;
mod words;

pub use analysis::IsolationAnalysis;
pub use levels::{Anomalies, Anomaly, LEVELS, Level, LevelScope};
pub(crate) use shrink::shrink;
pub(crate) use words::ENGINE;
