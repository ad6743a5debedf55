//! How Causet reaches other programs: connections, the URLs of databases, and child processes.
//!
//! Nothing here knows a workload, a fault or an included system. `external` is a model in a child process, for the checkers to
//! judge with.
//!
//! This crate is no API boundary: `causet` re-exports what is promised, and what is `#[doc(hidden)]` is not.

pub mod child;
#[cfg(feature = "database")]
pub mod database;
pub mod external;
#[doc(hidden)]
pub mod job;
#[cfg(feature = "net")]
#[doc(hidden)]
pub mod net;
