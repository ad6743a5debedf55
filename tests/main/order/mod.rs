//! `causet order`: happens-before between events, and vector clocks.

mod recorded_clocks;
mod replies;
mod vector_clocks;
