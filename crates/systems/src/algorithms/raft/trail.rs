//! The entries before a leader's log that it keeps on disk, for followers that catch up from a snapshot.
//!
//! ```text
//!           being sent                          base of the log
//!               ▼                                      ▼
//! entries   … 100 │ 101 … 260 │ 261 … 430 │ 431 … 600 │ 601 …
//!                   segment     segment     segment     in memory
//! ```
//!
//! With the state on disk, a transfer can outlast any log that fits in memory. Without these entries, the follower would need
//! another snapshot after each one. Nothing else depends on them, so they end with the leadership, or when their file fails.

use super::{Entry, Index, Term};
use crate::algorithms::common::StateMachine;
use crate::node::database::{Spill, Spilled};
use crate::node::{MILLISECOND, NodeId, codec};
use std::collections::{BTreeMap, VecDeque};

/// A follower keeps its claim for this time without an answer. It may be restarting, or waiting for its disk.
const MAX_SILENCE: u64 = 10_000 * MILLISECOND;
/// A segment counts as at least this large, which limits the number of open files.
const MIN_SEGMENT_BYTES: u64 = 1 << 20;

#[derive(Debug, Default)]
pub struct Trail {
    /// The followers that it is kept for, and when each was last known to answer.
    readers: BTreeMap<NodeId, u64>,
    /// They have no gaps, and end at the base of the log.
    segments: VecDeque<Segment>,
    /// Each term by its first index.
    terms: BTreeMap<Index, Term>,
    /// The size of the database when the first segment was written. Beyond it, another snapshot costs less. Later sizes don't
    /// count, since the database grows for as long as a transfer holds on to its old pages.
    max_bytes: Option<u64>,
}

/// The entries that one snapshot has removed from the log.
#[derive(Debug)]
struct Segment {
    first: Index,
    last: Index,
    file: Spilled,
}

/// Why the entries at an index can't be read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum TrailGap {
    NotWrittenYet,
    Lost,
}

impl Trail {
    pub(super) fn has_reader(&self, follower: NodeId) -> bool {
        self.readers.contains_key(&follower)
    }

    /// A follower that gets a snapshot, or has got one, has answered.
    pub(super) fn keep_for(&mut self, follower: NodeId, now: u64) {
        self.readers.insert(follower, now);
    }

    /// Drops the readers that have caught up, or have been silent for too long.
    pub(super) fn review_readers(&mut self, now: u64, lags: impl Fn(NodeId) -> bool) {
        self.readers.retain(|follower, heard| lags(*follower) && now <= *heard + MAX_SILENCE);
    }

    /// The index of the first entry; `None` if there is none.
    pub(super) fn first(&self) -> Option<Index> {
        self.segments.front().map(|segment| segment.first)
    }

    /// The term of an entry in the trail, or of the one before it.
    pub(super) fn term(&self, index: Index) -> Option<Term> {
        self.terms.range(..=index).next_back().map(|(_, term)| *term)
    }

    /// Adds the entries that follow `base`. Returns the task of writing them, in blocks of about this size.
    pub(super) fn extend<S: StateMachine>(
        &mut self,
        (base, mut term): (Index, Term),
        mut entries: VecDeque<Entry<S>>,
        block_bytes: usize,
    ) -> Spill {
        self.terms.insert(base, term);
        for entry in &entries {
            if entry.term != term {
                term = entry.term;
                self.terms.insert(entry.index, term);
            }
        }

        let file = Spilled::default();
        self.segments.push_back(Segment { first: base + 1, last: base + entries.len() as Index, file: file.clone() });

        let blocks = std::iter::from_fn(move || {
            let first = entries.front()?.index;
            let mut block = Vec::new();
            let mut bytes = 0;
            while let Some(entry) = entries.pop_front_if(|_| bytes < block_bytes) {
                bytes += codec::size(&entry);
                block.push(entry);
            }
            Some((first, codec::encode(&block)))
        });
        Spill::new(blocks, file)
    }

    /// The entries from an index to the end of its block.
    pub(super) fn read<S: StateMachine>(&self, first: Index) -> Result<Vec<Entry<S>>, TrailGap> {
        let segment = self.segments.iter().find(|segment| (segment.first..=segment.last).contains(&first));
        let file = segment.ok_or(TrailGap::Lost)?.file.get().ok_or(TrailGap::NotWrittenYet)?;
        let block = file.as_ref().and_then(|file| file.block(first)).ok_or(TrailGap::Lost)?;

        let (mut entries, _): (Vec<Entry<S>>, _) = codec::decode(&block).map_err(|_| TrailGap::Lost)?;
        let start = entries.iter().position(|entry| entry.index == first).ok_or(TrailGap::Lost)?;
        Ok(entries.split_off(start))
    }

    /// Drops the segments that end before an index.
    pub(super) fn forget_before(&mut self, index: Index) {
        while self.segments.pop_front_if(|segment| segment.last < index).is_some() {}

        if self.segments.is_empty() {
            self.terms.clear();
            self.max_bytes = None;
        }
    }

    /// Drops the oldest segments until the rest is within the limit.
    pub(super) fn enforce_limit(&mut self) {
        let mut bytes = 0;
        let mut first_kept = 0;
        for segment in self.segments.iter().rev() {
            let Some(Some(file)) = segment.file.get() else { continue };
            bytes += file.bytes().max(MIN_SEGMENT_BYTES);
            if bytes > *self.max_bytes.get_or_insert(file.database_bytes()) {
                first_kept = segment.last + 1;
                break;
            }
        }
        self.forget_before(first_kept);
    }
}
