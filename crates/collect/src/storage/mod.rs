//! The store: segments as a write-ahead log, their conversion to Parquet, and the limits of its size and age.

mod archive;
mod compaction;
mod inventory;
pub(super) mod options;
mod retention;
pub(super) mod segments;
pub(super) mod tail;
