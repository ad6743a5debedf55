//! What Causet concludes from many traces: overview, findings, differences and root causes.
//!
//! Invariant: it knows no format of traces and opens no file. Everything that judges returns data, never text.

#![allow(missing_docs, reason = "no type of this crate is part of the API")]

#[macro_use]
extern crate causet_report;

mod change;
pub mod compare;
pub mod detect;
pub mod overview;
pub mod root_cause;
