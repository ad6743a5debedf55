//! Runs any program that speaks the protocol of Maelstrom (Kingsbury, <https://github.com/jepsen-io/maelstrom>): JSON
//! messages on standard input and output, one per line.
//!
//! All messages pass through `network`, which injects faults and answers for the `services`. `tracing` records each
//! message as an edge between exact events. `requests` and `consumer` translate operations. `lockstep` extends the protocol
//! for deterministic simulation.

#![expect(clippy::disallowed_methods, reason = "real processes need a real clock and threads")]

mod agreements;
mod cluster;
mod consumer;
mod latency;
mod lockstep;
mod message;
mod network;
mod node_watch;
mod pipes;
mod program;
mod requests;
mod services;
mod step;
mod topology;
mod tracing;

pub use cluster::MaelstromCluster;
pub use latency::LatencyDistribution;
pub use lockstep::{ProgramAudit, ProgramCoverage, SimulatedProgram};
pub use node_watch::NodeWatch;
pub use program::NodeProgram;
pub use topology::Topology;
