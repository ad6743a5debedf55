//! The systems that Causet includes, and the two environments that run them: a simulator and real servers.
//!
//! Invariant: `algorithms` see time, randomness and I/O only through the effects of `node`. One host interprets them;
//! `sim` drives it in virtual time, and `runtime` on sockets and disks.
//!
//! Only what `causet` exports is an API.

#![allow(missing_docs, reason = "only what `causet` exports is an API")]

#[macro_use]
extern crate causet_report;

pub mod algorithms;
pub mod node;
#[cfg(feature = "serve")]
pub mod runtime;
pub mod sim;
