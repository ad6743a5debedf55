//! Clocks: those that processes recorded, those that follow from the order, and the offsets of wall clocks.

pub(super) mod lanes;
pub(super) mod offsets;
pub(super) mod span_clocks;
#[cfg(test)]
mod span_clocks_tests;
pub(super) mod span_order;
pub(super) mod vectors;
