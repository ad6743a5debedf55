//! The bytes of a file, in sparse pages, with an undo log that leads back to its last sync, and the changes since then.

use super::survival::{Change, PAGE_BYTES, survivors};
use causet_systems::node::Random;
use std::collections::BTreeMap;
use std::ops::Range;

/// Bounds the memory for a file that is never synced. Its later changes are always lost.
const MAX_UNSYNCED_CHANGES: usize = 4096;

type Page = Box<[u8; PAGE_BYTES as usize]>;

/// Invariant: the bytes of a page beyond `size` are 0.
#[derive(Default)]
pub(super) struct Contents {
    size: u64,
    pages: BTreeMap<u64, Page>,
    synced_size: u64,
    /// What each changed page was at the last sync; `None` for a hole.
    undo: BTreeMap<u64, Option<Page>>,
    unsynced: Vec<Change>,
    /// How many of them came before the last sync of a range.
    before_last_sync: usize,
}

/// The part of a range of the file that lies in a page: as a range of the page, and as one from the start of the range.
fn overlap(page: u64, range: &Range<u64>) -> (Range<usize>, Range<usize>) {
    let first = page * PAGE_BYTES;
    let (start, end) = (range.start.max(first), range.end.min(first + PAGE_BYTES));
    let from = |origin: u64| (start - origin) as usize..(end - origin) as usize;
    (from(first), from(range.start))
}

fn pages_of(range: &Range<u64>) -> Range<u64> {
    if range.is_empty() { 0..0 } else { range.start / PAGE_BYTES..range.end.div_ceil(PAGE_BYTES) }
}

impl Contents {
    pub(super) fn size(&self) -> u64 {
        self.size
    }

    /// The number of pages in memory.
    pub(super) fn footprint(&self) -> u64 {
        self.pages.len() as u64
    }

    /// The parts that are no holes, each with its offset.
    pub(super) fn extents(&self) -> impl Iterator<Item = (u64, &[u8])> {
        self.pages.iter().map(|(&page, bytes)| (page * PAGE_BYTES, &bytes[overlap(page, &(0..self.size)).0]))
    }

    pub(super) fn read(&self, offset: u64, length: u64) -> Vec<u8> {
        let range = offset.min(self.size)..offset.saturating_add(length).min(self.size);
        let mut bytes = vec![0; (range.end - range.start) as usize];
        for (&page, stored) in self.pages.range(pages_of(&range)) {
            let (in_page, in_range) = overlap(page, &range);
            bytes[in_range].copy_from_slice(&stored[in_page]);
        }
        bytes
    }

    fn page_mut(&mut self, page: u64) -> &mut Page {
        self.undo.entry(page).or_insert_with(|| self.pages.get(&page).cloned());
        self.pages.entry(page).or_insert_with(|| Box::new([0; _]))
    }

    pub(super) fn write(&mut self, offset: u64, bytes: &[u8]) {
        let range = offset..offset + bytes.len() as u64;
        for page in pages_of(&range) {
            let (_, in_range) = overlap(page, &range);
            self.apply(Change::Write { offset: offset + in_range.start as u64, bytes: bytes[in_range].to_vec() });
        }
    }

    pub(super) fn zero(&mut self, range: Range<u64>) {
        self.apply(Change::Zero(range));
    }

    pub(super) fn resize(&mut self, size: u64) {
        if size != self.size {
            self.apply(Change::Resize(size));
        }
    }

    fn apply(&mut self, change: Change) {
        match &change {
            Change::Write { offset, bytes } => {
                let start = (offset % PAGE_BYTES) as usize;
                self.page_mut(offset / PAGE_BYTES)[start..start + bytes.len()].copy_from_slice(bytes);
                self.size = self.size.max(offset + bytes.len() as u64);
            }
            Change::Zero(range) => self.clear(range.clone()),
            Change::Resize(size) => {
                self.clear(*size..self.size.next_multiple_of(PAGE_BYTES));
                self.size = *size;
            }
        }
        if self.unsynced.len() < MAX_UNSYNCED_CHANGES {
            self.unsynced.push(change);
        }
    }

    fn clear(&mut self, range: Range<u64>) {
        for page in self.pages.range(pages_of(&range)).map(|(page, _)| *page).collect::<Vec<_>>() {
            let (in_page, _) = overlap(page, &range);
            if in_page.len() as u64 == PAGE_BYTES {
                self.undo.entry(page).or_insert(self.pages.remove(&page));
            } else {
                self.page_mut(page)[in_page].fill(0);
            }
        }
    }

    pub(super) fn sync(&mut self) {
        self.undo.clear();
        self.unsynced.clear();
        self.before_last_sync = 0;
        self.synced_size = self.size;
    }

    /// Makes the pages of a range durable, as a write with `O_DSYNC` does.
    pub(super) fn sync_range(&mut self, range: &Range<u64>) {
        // Only writes to different pages can change places, and only if the log has them all.
        let has_only_writes = self.unsynced.iter().all(|change| matches!(change, Change::Write { .. }));
        if !has_only_writes || self.unsynced.len() == MAX_UNSYNCED_CHANGES {
            return self.sync();
        }

        let pages = pages_of(range);
        self.undo.retain(|page, _| !pages.contains(page));
        self.unsynced
            .retain(|change| matches!(change, Change::Write { offset, .. } if !pages.contains(&(offset / PAGE_BYTES))));
        self.before_last_sync = self.unsynced.len();
        self.synced_size = self.synced_size.max(self.size.min(pages.end * PAGE_BYTES));
    }

    /// Keeps a random part of the unsynced changes; without `random`, those before the last sync of any range. Describes what
    /// was lost, if anything was.
    pub(super) fn lose_power(&mut self, random: Option<&mut Random>, zero_tails: bool) -> Option<String> {
        if self.unsynced.is_empty() {
            return None;
        }

        let synced_size = self.synced_size;
        let cached_size = std::mem::replace(&mut self.size, synced_size);
        let mut cached_pages = BTreeMap::new();
        for (page, synced) in std::mem::take(&mut self.undo) {
            let cached = match synced {
                Some(bytes) => self.pages.insert(page, bytes),
                None => self.pages.remove(&page),
            };
            cached_pages.insert(page, cached);
        }

        let changes = std::mem::take(&mut self.unsynced);
        let kept = match random {
            Some(random) => survivors(&changes, self.size, &|page| self.pages.contains_key(&page), zero_tails, random),
            None => changes[..self.before_last_sync].to_vec(),
        };
        let share = if kept.is_empty() { "its" } else { "a part of its" };
        kept.into_iter().for_each(|change| self.apply(change));
        self.sync();

        let size = (self.size != cached_size).then(|| format!("it has {} bytes instead of {cached_size}", self.size));
        let stale = self.difference(&cached_pages, cached_size);
        let is_blank = |range: &Range<u64>| {
            range.start >= synced_size
                && range.end - range.start <= PAGE_BYTES
                && self.read(range.start, range.end - range.start).iter().all(|byte| *byte == 0)
        };
        let older = if stale.as_ref().is_some_and(is_blank) { "zeros" } else { "older data" };
        let stale = stale.map(|range| format!("it has {older} between bytes {} and {}", range.start, range.end));
        let effects: Vec<String> = size.into_iter().chain(stale).collect();
        (!effects.is_empty()).then(|| format!("lost {share} unsynced changes; {}", effects.join(", and ")))
    }

    /// The range from the first to the last byte in which some pages differ from the present ones, within both sizes.
    fn difference(&self, pages: &BTreeMap<u64, Option<Page>>, size: u64) -> Option<Range<u64>> {
        let end = size.min(self.size);
        let mut offsets = pages.range(pages_of(&(0..end))).flat_map(|(page, other)| {
            let present = self.pages.get(page);
            let length = if present == other.as_ref() { 0 } else { PAGE_BYTES.min(end - page * PAGE_BYTES) };
            (0..length)
                .filter(move |at| byte_of(present, *at) != byte_of(other.as_ref(), *at))
                .map(move |at| page * PAGE_BYTES + at)
        });
        let first = offsets.next()?;
        Some(first..offsets.next_back().unwrap_or(first) + 1)
    }
}

fn byte_of(page: Option<&Page>, offset: u64) -> u8 {
    page.map_or(0, |bytes| bytes[offset as usize])
}
