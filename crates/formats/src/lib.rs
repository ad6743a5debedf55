//! The files that Causet reads and writes: bytes to spans or operations, and back.
//!
//! Invariant: inputs are untrusted. A reader returns what it read and what it skipped, with positions, and judges nothing.
//!
//! This crate is no API boundary: `causet` re-exports what is promised, and what is `#[doc(hidden)]` is not.

#[macro_use]
extern crate causet_report;

#[doc(hidden)]
pub mod durable;
pub mod formats;
pub mod query;

use causet_report::{outcome, registry, statistics, units};
use causet_traces::{calls, conditions, store, trace_context};
