//! `causet simulate --bin`: a user's program in the simulator.

mod invariants;
mod lockstep;
