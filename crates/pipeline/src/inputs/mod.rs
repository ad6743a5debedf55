//! Reads inputs, as far as a filter needs them, and prepares their spans for every verb.
//!
//! `merged` follows a file that the collector has merged away. `pushdown` reads only the traces of a filter, by the index of a
//! Parquet file.

pub(super) mod blind_spots;
pub mod kept;
pub(super) mod logs;
pub(super) mod merged;
pub(super) mod proviso;
pub(super) mod pushdown;
pub(super) mod read;
pub(super) mod repair;
pub(super) mod runs;
pub(super) mod schema;
pub(super) mod spill;
