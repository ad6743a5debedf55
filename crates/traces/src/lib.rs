//! The spans that Causet has read, and what they mean: calls, statements, causal order and latency.
//!
//! Invariant: it knows no format of traces and opens no file. Everything that judges returns data, never text.
//!
//! Only what `causet` exports is an API.

#![allow(missing_docs, reason = "only what `causet` exports is an API")]

#[macro_use]
extern crate causet_report;

pub mod calls;
pub mod carried;
pub mod causal;
pub mod conditions;
pub mod extract;
pub mod ids;
pub mod latency;
pub mod private;
pub mod semconv;
pub mod statements;
pub mod store;
pub mod trace_context;
pub mod transactions;
