//! `causet check` with other processes, or against the clock.

#[cfg(unix)]
mod own_models;
