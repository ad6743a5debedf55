//! When the state of a server replaces its log.

use super::LARGE_LOG;
use crate::node::codec::size;
use crate::node::database::Commit;
use crate::node::{Barrier, Effects, LogCheckpoint, Setup};
use serde::Serialize;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

/// The entries that are kept before a snapshot may take this many times the bytes of a large log, however small the state is.
const TRAIL_PER_LOG: usize = 16;
/// Both limits if the state is on disk. Its size does not count then, since the log is in memory.
const ON_DISK: usize = 32 << 20;
/// What an entry costs in memory besides its content.
const ENTRY: usize = 64;

/// Says when a snapshot is due: after a number of entries, or when a large log has outgrown the last
/// snapshot. So a log stays in proportion to the state, and snapshots cost each entry a constant share.
#[derive(Debug)]
pub(crate) struct Compaction {
    entries: u64,
    /// The value of [`LARGE_LOG`].
    large: usize,
    least: usize,
    least_trail: usize,
    /// The bytes of the entries since the last snapshot, and of that snapshot.
    log: usize,
    state: Arc<AtomicUsize>,
}

impl Compaction {
    /// A snapshot is due after this many entries at the latest.
    pub(crate) fn new(setup: &Setup, entries: u64) -> Self {
        let large: usize = setup.value_of(&LARGE_LOG).parse().unwrap_or(usize::MAX);
        let least_trail = large.saturating_mul(TRAIL_PER_LOG);
        Self { entries, large, least: large, least_trail, log: 0, state: Arc::default() }
    }

    pub(crate) fn keep_state_on_disk(&mut self) {
        self.least = ON_DISK;
        self.least_trail = ON_DISK;
    }

    /// Counts an entry that the next snapshot will replace.
    pub(crate) fn grown(&mut self, entry: &impl Serialize) {
        self.log += ENTRY + size(entry);
    }

    /// Whether a snapshot is due, this many entries after the last one.
    pub(crate) fn is_due(&self, entries: u64) -> bool {
        entries >= self.entries || self.log > self.state_bytes().max(self.least)
    }

    /// How many of the entries before a snapshot, the newest first, are worth keeping for a server that lags. Another
    /// snapshot costs less than entries that are larger than the state.
    pub(crate) fn trail<'a, T: Serialize + 'a>(&self, entries: impl Iterator<Item = &'a T>) -> u64 {
        let mut bytes = 0;
        let fits = |entry: &&T| {
            bytes += ENTRY + size(entry);
            bytes <= self.state_bytes().max(self.least_trail)
        };
        entries.take_while(fits).count() as u64
    }

    fn state_bytes(&self) -> usize {
        self.state.load(Ordering::Relaxed)
    }

    /// Whether the next snapshot may be too large to write within a step.
    fn is_large(&self) -> bool {
        self.state_bytes() + self.log > self.large.saturating_mul(2)
    }

    /// Replaces the log by the records of a snapshot that the log leads to, so nothing has to wait for them. Returns their
    /// barrier, unless they are written in the background. `garbage` is freed there too.
    pub(crate) fn compact<M, R: Serialize>(
        &mut self,
        records: Vec<R>,
        garbage: impl Send + 'static,
        out: &mut Effects<'_, M, R>,
    ) -> Option<Barrier> {
        if self.is_large() {
            out.checkpoint(self.checkpoint(records, None, garbage));
            return None;
        }
        self.done(&records);
        Some(out.rewrite(records))
    }

    /// Replaces the log by the records of a snapshot that has arrived in this many bytes.
    pub(crate) fn install<M, R>(
        &mut self,
        records: Vec<R>,
        bytes: u64,
        garbage: impl Send + 'static,
        out: &mut Effects<'_, M, R>,
    ) -> Barrier {
        self.log = 0;
        self.state = Arc::new((bytes as usize).into());
        match self.is_large() {
            true => out.rewrite_in_background(self.checkpoint(records, None, garbage)),
            false => out.rewrite(records),
        }
    }

    /// Records to be written in the background. Until their writer has measured them, the last size counts: an estimate would
    /// grow with each snapshot that is skipped, and the log with it.
    pub(crate) fn checkpoint<R>(
        &mut self,
        records: Vec<R>,
        commit: Option<Commit>,
        garbage: impl Send + 'static,
    ) -> LogCheckpoint<R> {
        self.log = 0;
        LogCheckpoint::new(records, commit, self.state.clone(), garbage)
    }

    /// This state has replaced the log.
    pub(crate) fn done(&mut self, state: &impl Serialize) {
        self.log = 0;
        self.state = Arc::new(size(state).into());
    }
}
