//! The hit counters of a server.

use crate::algorithms::common::Datum;

/// Where a read got a value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Source {
    HotKeys,
    Table,
}

/// Counts the keys that a server has read for clients since it started.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Hits {
    /// As in Redis: the key had a value.
    pub(crate) keyspace_hits: u64,
    pub(crate) keyspace_misses: u64,
    /// The key was among the hot keys, which also remember that a key has no value.
    pub(crate) hot_hits: u64,
    pub(crate) hot_misses: u64,
}

impl Hits {
    pub(super) fn count(&mut self, value: &Datum, source: Source) {
        match value {
            Datum::Nil => self.keyspace_misses += 1,
            _ => self.keyspace_hits += 1,
        }
        match source {
            Source::HotKeys => self.hot_hits += 1,
            Source::Table => self.hot_misses += 1,
        }
    }
}
