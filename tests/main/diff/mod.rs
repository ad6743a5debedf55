//! `causet diff`, and the snapshots of a structure that the gate compares with.

pub(crate) mod by_test;
mod cases;
mod protections;
mod structure;
mod unmerged_ids;
