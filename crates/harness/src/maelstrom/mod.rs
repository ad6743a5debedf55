//! Runs any program that speaks the protocol of Maelstrom (Kingsbury, <https://github.com/jepsen-io/maelstrom>): JSON
//! messages on standard input and output, one per line.
//!
//! All messages pass through `network`, which injects faults and answers for the `services`. `tracing` records each
//! message as an edge between exact events. `requests` translates operations.

#![expect(clippy::disallowed_methods, reason = "real processes need a real clock and threads")]

mod cluster;
mod message;
mod network;
mod requests;
mod services;
mod topology;
mod tracing;

pub use cluster::{MaelstromCluster, NodeProgram};
pub use topology::Topology;
