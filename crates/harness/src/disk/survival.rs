//! Which unsynced changes of a file reach the disk before the power fails.
//!
//! The outcomes are among those of a journaling file system that writes data before metadata:
//!
//! - Changes of the size are journaled, so a prefix of them survives, each with its data. An append may end at any page, and
//!   never leaves garbage.
//! - ext4 orders only the data of new blocks. So an append to a block that the file already has may leave its size without its
//!   data, which then reads as zeros.
//! - Pages are written back in any order, so each page has a prefix of its own writes.
//! - A page that is overwritten may be torn between two sectors.
//!
//! If a program appends a record and then overwrites a header with its position, the header may survive without the record.

use causet_systems::node::Random;
use std::collections::BTreeMap;
use std::ops::Range;

pub(super) const PAGE_BYTES: u64 = 4096;
pub(super) const SECTOR_BYTES: u64 = 512;

#[derive(Clone, PartialEq, Eq)]
pub(super) enum Change {
    /// It lies within one page.
    Write {
        offset: u64,
        bytes: Vec<u8>,
    },
    Zero(Range<u64>),
    Resize(u64),
}

/// A number from 0 to `length`. None, all and some are equally likely, so that a long sequence also meets its extremes.
pub(super) fn prefix_length(length: usize, random: &mut Random) -> usize {
    match random.below(if length < 2 { 2 } else { 3 }) {
        0 => 0,
        1 => length,
        _ => random.between(1, length as u64 - 1) as usize,
    }
}

/// The changes that survive, in their order. `is_allocated` tells whether a page had a block at the last sync.
pub(super) fn survivors(
    changes: &[Change],
    synced_size: u64,
    is_allocated: &dyn Fn(u64) -> bool,
    zero_tails: bool,
    random: &mut Random,
) -> Vec<Change> {
    let journaled = journaled_positions(changes, synced_size);
    let (committed, uncommitted) = journaled.split_at(prefix_length(journaled.len(), random));
    let journal_end = uncommitted.first().copied().unwrap_or(changes.len());
    let mut first_lost = first_lost_writes(changes, committed, random);

    let mut size = synced_size;
    let mut survivors = Vec::new();
    for (position, change) in changes.iter().enumerate() {
        let is_committed = position < journal_end;
        match change {
            Change::Write { offset, bytes } => {
                let (page, end) = (offset / PAGE_BYTES, offset + bytes.len() as u64);
                let first_lost = first_lost.entry(page).or_insert(usize::MAX);
                if end > size && !is_committed {
                    *first_lost = position.min(*first_lost);
                } else if position < *first_lost {
                    size = size.max(end);
                    survivors.push(change.clone());
                } else if position == *first_lost && is_allocated(page) && random.chance(0.5) {
                    survivors.extend(torn(*offset, bytes, random));
                }
            }
            Change::Resize(new_size) if is_committed => {
                size = *new_size;
                survivors.push(change.clone());
            }
            Change::Zero(_) if is_committed => survivors.push(change.clone()),
            Change::Resize(new_size) if *new_size >= size => {}
            // Later writes went to new blocks, which the file does not get.
            Change::Resize(_) | Change::Zero(_) => break,
        }
    }

    // This is drawn last, so that a seed decides all else as it does without zeros.
    if zero_tails
        && let Some(Change::Write { offset, bytes }) = changes.get(journal_end)
        && offset / PAGE_BYTES < size.div_ceil(PAGE_BYTES)
        && is_allocated(offset / PAGE_BYTES)
        && random.chance(0.5)
    {
        survivors.push(Change::Resize(offset + bytes.len() as u64));
    }
    survivors
}

/// The positions of the changes that need the journal: all but the writes within the size.
fn journaled_positions(changes: &[Change], mut size: u64) -> Vec<usize> {
    let mut positions = Vec::new();
    for (position, change) in changes.iter().enumerate() {
        size = match change {
            Change::Write { offset, bytes } if offset + bytes.len() as u64 <= size => continue,
            Change::Write { offset, bytes } => offset + bytes.len() as u64,
            Change::Resize(new_size) => *new_size,
            Change::Zero(_) => size,
        };
        positions.push(position);
    }
    positions
}

/// By page: the position of its first write that is not written back, if it has one.
fn first_lost_writes(changes: &[Change], committed: &[usize], random: &mut Random) -> BTreeMap<u64, usize> {
    let mut at_risk: BTreeMap<u64, Vec<usize>> = BTreeMap::new();
    for (position, change) in changes.iter().enumerate() {
        if committed.binary_search(&position).is_ok() {
            // A commit writes the pages at the edges of its change, with all that they have.
            let edges = match change {
                Change::Write { offset, .. } | Change::Resize(offset) => [*offset; 2],
                Change::Zero(range) => [range.start, range.end],
            };
            for offset in edges {
                at_risk.remove(&(offset / PAGE_BYTES));
            }
        } else if let Change::Write { offset, .. } = change {
            at_risk.entry(offset / PAGE_BYTES).or_default().push(position);
        }
    }

    at_risk
        .into_iter()
        .filter_map(|(page, writes)| Some((page, *writes.get(prefix_length(writes.len(), random))?)))
        .collect()
}

/// The first sectors of a write; `None` if it has only one.
fn torn(offset: u64, bytes: &[u8], random: &mut Random) -> Option<Change> {
    let first_sector = offset / SECTOR_BYTES;
    let last_sector = (offset + bytes.len() as u64 - 1) / SECTOR_BYTES;
    (first_sector < last_sector).then(|| {
        let end = random.between(first_sector + 1, last_sector) * SECTOR_BYTES;
        Change::Write { offset, bytes: bytes[..(end - offset) as usize].to_vec() }
    })
}
