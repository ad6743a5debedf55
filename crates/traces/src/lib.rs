//! The spans that Causet has read, and what they mean: calls, statements, causal order and latency.
//!
//! Invariant: it knows no format of traces and opens no file. Everything that judges returns data, never text.
//!
//! Only what `causet` exports is an API.

#[macro_use]
extern crate causet_report;

pub mod calls;
#[doc(hidden)]
pub mod carried;
pub mod causal;
pub mod conditions;
pub mod extract;
#[doc(hidden)]
pub mod ids;
pub mod latency;
#[doc(hidden)]
pub mod private;
#[doc(hidden)]
pub mod semconv;
#[doc(hidden)]
pub mod statements;
pub mod store;
pub mod trace_context;
#[doc(hidden)]
pub mod transactions;
