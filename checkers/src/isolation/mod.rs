//! Isolation of transactions: finds the anomalies in a history, and so the levels that it violates.
//!
//! An [`IsolationAnalysis`] reads the transactions of a history of `txn` operations. `versions` finds the order of the
//! writes of each key as far as reads show it, `dependencies` and `sights` derive the order of transactions from it,
//! and `cycles` finds contradictions. Where the order of writes stays open, `ordering` searches for one,
//! and `seeding` names the anomaly if there is none.
//! [`LEVELS`] defines which level forbids which anomaly.

mod analysis;
mod arrange;
mod chains;
mod clients;
mod commit_versions;
mod constraints;
mod cycles;
mod dependencies;
mod dirty_writes;
mod explain;
mod findings;
mod levels;
mod links;
mod ordering;
mod parallel;
mod past;
mod points;
mod predicate;
mod pruning;
mod reading;
mod recheck;
mod repeated;
mod replay;
mod seeding;
mod shrink;
mod sights;
mod solver;
mod table;
mod transactions;
mod twins;
mod version_ids;
mod versions;
mod well_formed;
mod words;
mod wrong_keys;

pub use analysis::IsolationAnalysis;
pub use levels::{Anomalies, Anomaly, LEVELS, Level, LevelScope};
pub(crate) use shrink::shrink;
pub(crate) use table::has_predicates;
pub(crate) use words::ENGINE;
#[doc(hidden)]
pub use words::transaction_words;
