//! The store: segments as a write-ahead log, their conversion to Parquet, and the limits of its size and age.
//!
//! Besides its data files, a store contains `.lock`, `.causet-end` (the acknowledged length of the open segment),
//! `.causet-journal` (when spans may have been lost) and `.causet-incidents`. `.archiving`, `.causet-creating`, and the last
//! two names with `-new` are reserved for unfinished files, and are removed after a crash. Log files from 0.1.5 and earlier
//! have no index, and are read whole.

mod archive;
mod compaction;
pub(super) mod incident_log;
mod inventory;
pub(super) mod options;
mod retention;
pub(super) mod segments;
pub(super) mod tail;
