//! The gate: judges traces and histories by the checks and expectations of `causet.toml`.
//!
//! An expectation is parsed ([`causet_traces::conditions::syntax`]), the traces give evidence for it (`evidence.rs`), which merges across
//! partitions, and it is evaluated ([`judge`]). [`baseline`] and [`suppress`] excuse known and accepted problems; [`extraction`] converts
//! configured extraction rules into those of [`causet_traces::extract`]. Only [`config`] reads a file, and nothing reads a clock.
//!
//! Only what `causet` exports is an API.

#![allow(missing_docs, reason = "only what `causet` exports is an API")]

#[macro_use]
extern crate causet_report;

pub mod advice;
mod attributes;
pub mod baseline;
mod claims;
pub mod complete;
pub mod config;
mod evidence;
pub mod extraction;
pub mod judge;
mod keyed;
mod latency;
mod limit;
mod matches;
mod measure;
mod metrics;
mod per_trace;
mod precedence;
mod replaced;
mod requests;
mod seen;
mod service_calls;
mod subject;
pub mod suppress;
mod tally;
mod times;
mod trace_duration;
mod weights;

pub use evidence::Evidence;
pub use judge::{Expression, contradictions, parse};
pub use metrics::Results;
pub use times::{RecordedTimes, TimeEvidence};
// For a test, which would otherwise need a binary of its own.
pub use {measure::statistic, tally::coarsened};

/// The documentation of the expression language and the file, for `causet explain gate`.
pub const DOCUMENTATION: &str = include_str!("documentation.md");
