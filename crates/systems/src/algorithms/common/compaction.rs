//! When the state of a server replaces its log.

use crate::node::Setup;
use crate::node::codec::size;
use serde::Serialize;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

/// A real server lets its log grow to this many bytes at least.
const LEAST: usize = 1 << 20;
/// It may keep this many bytes of entries before a snapshot, however small that is.
const LEAST_TRAIL: usize = 16 << 20;
/// What an entry costs in memory besides its content.
const ENTRY: usize = 64;

/// Says when a snapshot is due: after a number of entries, and in a real process also when the log has outgrown the last
/// snapshot. So a log stays in proportion to the state, and snapshots cost each entry a constant share.
#[derive(Debug)]
pub(crate) struct Compaction {
    entries: u64,
    weighs: bool,
    /// The bytes of the entries since the last snapshot, and of that snapshot.
    log: usize,
    state: Arc<AtomicUsize>,
}

impl Compaction {
    /// A snapshot is due after this many entries at the latest.
    pub(crate) fn new(setup: &Setup, entries: u64) -> Self {
        Self { entries, weighs: setup.is_served(), log: 0, state: Arc::default() }
    }

    /// Counts an entry that the next snapshot will replace.
    pub(crate) fn grown(&mut self, entry: &impl Serialize) {
        if self.weighs {
            self.log += ENTRY + size(entry);
        }
    }

    /// Whether a snapshot is due, this many entries after the last one.
    pub(crate) fn is_due(&self, entries: u64) -> bool {
        entries >= self.entries || self.log > self.state_bytes().max(LEAST)
    }

    /// How many of the entries before a snapshot, the newest first, are worth keeping for a server that lags. In a real process,
    /// another snapshot costs less than entries that are larger than the state.
    pub(crate) fn trail<'a, T: Serialize + 'a>(&self, entries: impl Iterator<Item = &'a T>) -> u64 {
        let mut bytes = 0;
        let fits = |entry: &&T| {
            bytes += if self.weighs { ENTRY + size(entry) } else { 0 };
            bytes <= self.state_bytes().max(LEAST_TRAIL)
        };
        entries.take_while(fits).count() as u64
    }

    fn state_bytes(&self) -> usize {
        self.state.load(Ordering::Relaxed)
    }

    /// Whether the next snapshot may be too large to write within a step. It never is in a simulation.
    pub(crate) fn is_large(&self) -> bool {
        self.state_bytes() + self.log > 2 * LEAST
    }

    /// A snapshot is being written in the background. Returns where its writer puts its size. Until then the last measured size
    /// counts: an estimate would grow with each snapshot that is skipped, and the log with it.
    pub(crate) fn begun(&mut self) -> Arc<AtomicUsize> {
        self.log = 0;
        self.state.clone()
    }

    /// This state has replaced the log.
    pub(crate) fn done(&mut self, state: &impl Serialize) {
        if self.weighs {
            self.log = 0;
            self.state = Arc::new(size(state).into());
        }
    }
}
