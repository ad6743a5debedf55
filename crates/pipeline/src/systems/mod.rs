//! Runs systems, simulated or as real processes, and checks what they did.

pub(super) mod demo;
pub(super) mod program;
pub(super) mod sealed;
mod servers;
pub mod shrink_run;
pub(super) mod simulate;
pub(super) mod small;
mod stronger;
pub(super) mod trial;
