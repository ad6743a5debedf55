//! How Causet reaches other programs: connections, the URLs of databases, and child processes.
//!
//! Nothing here knows a workload, a fault or an included system. `external` is a model in a child process, for the checkers to
//! judge with.

#![allow(missing_docs, reason = "no type of this crate is part of the API")]

pub mod child;
#[cfg(feature = "database")]
pub mod database;
pub mod external;
pub mod job;
#[cfg(feature = "net")]
pub mod net;
