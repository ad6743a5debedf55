//! Reads inputs, as far as a filter needs them, and prepares their spans for every verb.

pub(super) mod logs;
pub(super) mod merged;
pub(super) mod pushdown;
pub(super) mod read;
pub(super) mod repair;
pub(super) mod undecided;
