//! The settings of a store.

use std::path::PathBuf;
use std::time::Duration;

/// When a request is acknowledged.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Durability {
    /// When its spans are in memory: a crash loses the last ones.
    Memory,
    /// When the operating system has its spans: they survive a crash of the collector.
    #[default]
    Os,
    /// When its spans are on the disk: they survive a power failure.
    Disk,
}

/// The folder that spans are stored in, and for how long.
#[derive(Clone, Debug)]
pub struct StoreOptions {
    /// The folder.
    pub folder: PathBuf,
    /// When a request is acknowledged.
    pub durability: Durability,
    /// A segment is closed at this size, in bytes, or at a quarter of `keep_bytes`.
    pub segment_bytes: u64,
    /// A segment is closed at this age.
    pub segment_age: Duration,
    /// Closed segments older than this are deleted.
    pub keep_age: Option<Duration>,
    /// The oldest closed files are deleted above this size of all files, in bytes.
    pub keep_bytes: Option<u64>,
}

impl StoreOptions {
    /// A folder with the default limits.
    pub fn new(folder: impl Into<PathBuf>) -> Self {
        Self {
            folder: folder.into(),
            durability: Durability::default(),
            segment_bytes: 64 << 20,
            segment_age: Duration::from_secs(15 * 60),
            keep_age: None,
            keep_bytes: None,
        }
    }
}
