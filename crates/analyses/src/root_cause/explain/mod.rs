//! What the spans of a cause add to its numbers.

pub(super) mod attribution;
pub(super) mod course;
pub(super) mod details;
pub(super) mod footprint;
mod holders;
pub(super) mod impact;
pub(super) mod incident;
pub(super) mod load;
mod quotes;
pub(super) mod sightings;

pub(super) use quotes::quoted;
