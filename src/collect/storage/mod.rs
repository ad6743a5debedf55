//! The store: segments as a write-ahead log, and their conversion to Parquet.

mod archive;
mod inventory;
pub(super) mod segments;
