//! `causet check` with other processes, or against the clock.

mod cases;
#[cfg(unix)]
mod own_models;
