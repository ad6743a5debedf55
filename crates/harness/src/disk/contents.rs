//! The bytes of a file, in sparse pages, with an undo log that leads back to its last sync.

use std::collections::BTreeMap;
use std::ops::Range;

pub(super) const PAGE_BYTES: u64 = 4096;

type Page = Box<[u8; PAGE_BYTES as usize]>;

/// Invariant: the bytes of a page beyond `size` are 0.
#[derive(Default)]
pub(super) struct Contents {
    size: u64,
    pages: BTreeMap<u64, Page>,
    synced_size: u64,
    /// What each changed page was at the last sync; `None` for a hole.
    undo: BTreeMap<u64, Option<Page>>,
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
            let (in_page, in_range) = overlap(page, &range);
            self.page_mut(page)[in_page].copy_from_slice(&bytes[in_range]);
            self.size = self.size.max(range.end);
        }
    }

    pub(super) fn zero(&mut self, range: Range<u64>) {
        for page in self.pages.range(pages_of(&range)).map(|(page, _)| *page).collect::<Vec<_>>() {
            let (in_page, _) = overlap(page, &range);
            if in_page.len() as u64 == PAGE_BYTES {
                self.undo.entry(page).or_insert(self.pages.remove(&page));
            } else {
                self.page_mut(page)[in_page].fill(0);
            }
        }
    }

    pub(super) fn resize(&mut self, size: u64) {
        self.zero(size..self.size.next_multiple_of(PAGE_BYTES));
        self.size = size;
    }

    pub(super) fn sync(&mut self) {
        self.undo.clear();
        self.synced_size = self.size;
    }

    pub(super) fn discard_unsynced(&mut self) {
        for (page, bytes) in std::mem::take(&mut self.undo) {
            match bytes {
                Some(bytes) => self.pages.insert(page, bytes),
                None => self.pages.remove(&page),
            };
        }
        self.size = self.synced_size;
    }
}
