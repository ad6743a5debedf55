//! `causet order`: happens-before between events, and vector clocks.

mod exact_events;
mod recorded_clocks;
mod replies;
mod vector_clocks;
