//! The index of a file: which row groups have the spans of a trace, and which have spans of a time.
//!
//! ```text
//! index = (Bloom filter, table) of each part, synopsis, directory, length of the directory (4), magic (8)
//! table = entries by hash: hash of a trace key (8), a bit for each row group of the part that has or links to it (4)
//! ```
//!
//! It follows the row groups, where other programs and earlier releases never look, and the checksums of the parity cover it.
//! A *part* is up to 32 row groups. Parquet's own Bloom filters would not do: a minute has tens of thousands of traces, and among
//! so many keys each row group's filter has a false positive. Here the exact table settles what the filter lets through.

use super::parity::{self, BLOCK, Trailer, VerifiedFile};
use super::piece::Piece;
use super::{MAX_GROUP_ROWS, VERSION, empty_table, markers, unless_damaged};
use causet_report::statistics::{mixed, sorted};
use causet_traces::store::frames::PagedColumn;
use causet_traces::store::{OUTLINE_RULES, SpanStore, Synopsis, trace_key};
use foldhash::HashMap;
use rayon::prelude::*;
use serde::{Deserialize, Serialize};
use std::fs::File;
use std::io;
use std::ops::{Range, RangeInclusive};
use std::path::{Path, PathBuf};

/// Another layout needs another magic number; files with this one are then read whole.
const MAGIC: &[u8; 8] = b"\x89index1\n";
const GROUPS_PER_PART: usize = u32::BITS as usize;
const ENTRY_BYTES: usize = 12;
const ENTRIES_PER_PAGE: usize = 128;
/// With these, about one key in 10,000 is a false positive.
const FILTER_BITS_PER_KEY: usize = 20;
const FILTER_PROBES: usize = 14;
/// The bits of a key are in one such piece of the filter.
const FILTER_BUCKET_BYTES: usize = 512;
const MAX_SYNOPSIS_BYTES: usize = 256 << 20;
/// Waking a thread takes a good part of the time that a few columns of one row group take.
const GROUPS_PER_THREAD: usize = 4;

/// What the index knows a trace by. Different keys have different hashes.
#[inline]
pub(super) fn hash_of(trace_id: u128) -> u64 {
    mixed(trace_key(trace_id))
}

#[derive(Serialize, Deserialize)]
pub(super) struct Directory {
    /// [`OUTLINE_RULES`] of the writer, if the spans are sound.
    pub outline_rules: Option<u64>,
    pub has_undecided: bool,
    synopsis: Range<usize>,
    pub parts: Vec<Part>,
    /// How many of the spans are marks of the Redis hooks.
    pub marks: u64,
}

#[derive(Serialize, Deserialize)]
pub(super) struct Part {
    pub groups: Vec<Group>,
    filter: Range<usize>,
    table: Range<usize>,
    /// The upper half of the first hash in each page of the table.
    fences: Vec<u32>,
}

#[derive(Serialize, Deserialize)]
pub(super) struct Group {
    pub first_row: u64,
    pub rows: u16,
    bytes: Range<usize>,
    /// The earliest and the latest start of its spans, if any has one.
    starts: Option<(u64, u64)>,
}

impl Group {
    /// Whether one of its spans may start in one of the windows.
    pub(super) fn overlaps(&self, windows: &[Range<u64>]) -> bool {
        self.starts.is_some_and(|(first, last)| windows.iter().any(|of| first < of.end && of.start <= last))
    }
}

/// The bucket of a hash in a filter of this size, and its bits in that bucket.
fn filter_bits(hash: u64, filter_bytes: usize) -> (usize, impl Iterator<Item = (usize, u8)>) {
    let bucket = ((u128::from(hash) * (filter_bytes / FILTER_BUCKET_BYTES) as u128) >> 64) as usize;
    let bits = std::iter::successors(Some(mixed(hash)), |state| Some(state.wrapping_mul(0x9e37_79b9_7f4a_7c15)));
    let bits = bits.take(FILTER_PROBES).map(|state| ((state >> 55) as usize, 1 << (state >> 52 & 7)));
    (bucket * FILTER_BUCKET_BYTES, bits)
}

/// Adds the index to a file with markers that has these spans.
pub(super) fn add(file: &mut Vec<u8>, spans: &SpanStore, is_sound: bool) -> io::Result<()> {
    let start = file.len() - parity::footer_length(file).expect("the writer ends a file with its footer");
    let mut index = Vec::new();
    let mut append = |bytes: &[u8]| {
        index.extend(bytes);
        start + index.len() - bytes.len()..start + index.len()
    };
    let mut parts = Vec::new();
    for stretches in markers::stretches(file).chunks(GROUPS_PER_PART) {
        let (mut masks, mut groups) = (HashMap::<u64, u32>::default(), Vec::new());
        for (bit, stretch) in stretches.iter().enumerate() {
            let rows = || stretch.rows.clone().map(|row| spans.span(row));
            let traces =
                rows().flat_map(|span| span.links_with_context().map(|link| link.trace_id).chain([span.trace_id()]));
            traces.for_each(|trace| *masks.entry(hash_of(trace)).or_default() |= 1 << bit);
            let starts = || rows().map(|span| span.start()).filter(|start| *start > 0);
            let (first_row, rows) = (stretch.rows.start as u64, stretch.rows.len() as u16);
            groups.push(Group {
                first_row,
                rows,
                bytes: stretch.bytes.clone(),
                starts: starts().min().zip(starts().max()),
            });
        }
        let entries = sorted(masks.into_iter());
        let filter_bytes = (entries.len() * FILTER_BITS_PER_KEY).div_ceil(8).next_multiple_of(FILTER_BUCKET_BYTES);
        let (mut filter, mut table) = (vec![0; filter_bytes], Vec::new());
        for (hash, mask) in &entries {
            let (bucket, bits) = filter_bits(*hash, filter_bytes);
            bits.for_each(|(byte, bit)| filter[bucket + byte] |= bit);
            table.extend(hash.to_be_bytes().into_iter().chain(mask.to_be_bytes()));
        }
        let fences = entries.iter().step_by(ENTRIES_PER_PAGE).map(|(hash, _)| (hash >> 32) as u32).collect();
        parts.push(Part { groups, filter: append(&filter), table: append(&table), fences });
    }
    let synopsis = postcard::to_vec(&Synopsis::of(spans)).map_err(io::Error::other)?;
    let directory = Directory {
        outline_rules: is_sound.then_some(OUTLINE_RULES),
        has_undecided: !spans.undecided_spans().is_clear(),
        synopsis: append(&zstd::bulk::compress(&synopsis, 3)?),
        parts,
        marks: spans.marks().count() as u64,
    };
    let directory = postcard::to_vec(&directory).map_err(io::Error::other)?;
    append(&[&directory[..], &(directory.len() as u32).to_be_bytes(), MAGIC].concat());
    file.splice(start..start, index);
    Ok(())
}

/// A Parquet file with an intact index. It is opened anew for each use, because a store may have thousands.
///
/// Whatever is read of it gives `None` if it is damaged, or the file has changed. The file must then be read whole.
pub struct IndexedFile {
    path: PathBuf,
    trailer: Trailer,
    pub(super) length: usize,
    pub(super) directory: Directory,
}

impl IndexedFile {
    pub fn open(path: &Path) -> Option<Self> {
        // Opening a pipe would wait for its other end.
        let file = VerifiedFile::new(File::open(path.is_file().then_some(path)?).ok()?, VERSION)?;
        // The last block usually has the whole directory.
        let (end, last_block) = (file.data_length(), file.data_length().checked_sub(12)? / BLOCK * BLOCK);
        let last = file.read(last_block..end)?;
        let (last, length) = last.strip_suffix(MAGIC)?.split_last_chunk()?;
        let start = (end - 12).checked_sub(u32::from_be_bytes(*length) as usize)?;
        // Files before 0.1.7 lack the last field of the directory, for which the zero stands in.
        let bytes =
            [&file.read(start.min(last_block)..last_block)?, &last[start.saturating_sub(last_block)..], &[0]].concat();
        let directory: Directory = postcard::from_bytes(&bytes).ok()?;
        let is_inside = |range: &Range<usize>| range.start <= range.end && range.end <= end;
        let is_valid = |part: &Part| {
            part.groups.len() <= GROUPS_PER_PART
                && part.groups.iter().all(|group| is_inside(&group.bytes))
                && [&part.filter, &part.table].into_iter().all(is_inside)
                && part.filter.len().is_multiple_of(FILTER_BUCKET_BYTES)
                && part.filter.is_empty() == part.table.is_empty()
                && part.fences.len() == part.entries().div_ceil(ENTRIES_PER_PAGE)
        };
        let is_valid = directory.parts.iter().all(is_valid);
        is_valid.then(|| Self { path: path.to_owned(), trailer: file.trailer, length: file.length, directory })
    }

    pub fn path(&self) -> &Path {
        &self.path
    }

    pub(super) fn reopen(&self) -> Option<VerifiedFile> {
        VerifiedFile::new(File::open(&self.path).ok()?, VERSION).filter(|file| file.trailer == self.trailer)
    }

    pub(super) fn groups(&self) -> impl Iterator<Item = &Group> {
        self.directory.parts.iter().flat_map(|part| &part.groups)
    }

    pub fn spans(&self) -> u64 {
        self.groups().map(|group| u64::from(group.rows)).sum()
    }

    /// The start of the earliest span of each row group.
    pub fn group_starts(&self) -> impl Iterator<Item = u64> {
        self.groups().filter_map(|group| Some(group.starts?.0))
    }

    /// At least the number of spans that start in one of the windows.
    pub fn spans_near(&self, windows: &[Range<u64>]) -> u64 {
        self.groups().filter(|group| group.overlaps(windows)).map(|group| u64::from(group.rows)).sum()
    }

    pub fn synopsis(&self) -> Option<Synopsis> {
        let bytes = self.reopen()?.read(self.directory.synopsis.clone())?;
        let size = zstd::zstd_safe::get_frame_content_size(&bytes).ok()??.min(MAX_SYNOPSIS_BYTES as u64);
        postcard::from_bytes(&zstd::bulk::decompress(&bytes, size as usize).ok()?).ok()
    }
}

impl Part {
    pub(super) fn entries(&self) -> usize {
        self.table.len() / ENTRY_BYTES
    }

    /// The entries with these hashes.
    pub(super) fn entries_in(&self, hashes: RangeInclusive<u64>, file: &VerifiedFile) -> Option<Vec<(u64, u32)>> {
        let first = self.fences.partition_point(|fence| u64::from(*fence) < hashes.start() >> 32).saturating_sub(1);
        let after = self.fences.partition_point(|fence| u64::from(*fence) <= hashes.end() >> 32).max(first);
        let at = |page: usize| self.table.end.min(self.table.start + page * ENTRIES_PER_PAGE * ENTRY_BYTES);
        let entry = |bytes: &[u8; ENTRY_BYTES]| {
            Some((u64::from_be_bytes(*bytes.first_chunk()?), u32::from_be_bytes(*bytes.last_chunk()?)))
        };
        let pages = file.read(at(first)..at(after))?;
        Some(pages.as_chunks().0.iter().filter_map(entry).filter(|(hash, _)| hashes.contains(hash)).collect())
    }

    /// The bits of the row groups that have, or link to, a trace with one of these ascending hashes.
    pub(super) fn groups_with(&self, hashes: &[u64], file: &VerifiedFile) -> Option<u32> {
        if self.table.is_empty() {
            return Some(0);
        }
        // The filter would take more time than the table.
        let is_filtered = hashes.len() <= FILTER_PROBES * self.entries();
        let likely = if is_filtered { self.filtered(hashes, file)? } else { Vec::new() };
        if is_filtered && likely.len() <= self.table.len() / BLOCK {
            let mask = |hash: &u64| Some(self.entries_in(*hash..=*hash, file)?.first().map_or(0, |(_, mask)| *mask));
            return likely.iter().try_fold(0, |all, hash| Some(all | mask(hash)?));
        }
        let entries = self.entries_in(0..=u64::MAX, file)?.into_iter();
        Some(entries.filter(|(hash, _)| hashes.binary_search(hash).is_ok()).fold(0, |all, (_, mask)| all | mask))
    }

    /// The hashes that the Bloom filter lets through.
    fn filtered(&self, hashes: &[u64], file: &VerifiedFile) -> Option<Vec<u64>> {
        let reads_all = hashes.len() > self.filter.len() / BLOCK;
        let mut bytes = if reads_all { file.read(self.filter.clone())? } else { Vec::new() };
        let mut likely = Vec::new();
        for hash in hashes {
            let (mut bucket, mut bits) = filter_bits(*hash, self.filter.len());
            if !reads_all {
                let start = self.filter.start + std::mem::take(&mut bucket);
                bytes = file.read(start..start + FILTER_BUCKET_BYTES)?;
            }
            likely.extend(bits.all(|(byte, bit)| bytes[bucket + byte] & bit != 0).then_some(*hash));
        }
        Some(likely)
    }

    /// The row groups with these bits, and the number of each one's bit.
    pub(super) fn groups_in(&self, mask: u32) -> impl Iterator<Item = (usize, &Group)> {
        self.groups.iter().enumerate().filter(move |(bit, _)| mask >> bit & 1 == 1)
    }
}

/// Passes some columns of some row groups to `take`, in order, each with its note. `None` in the place of columns means all.
pub(super) fn each_piece(
    file: &VerifiedFile,
    groups: &[(&Group, Option<&[&str]>)],
    mut take: impl FnMut(usize, &Piece<'_>, Option<&str>) -> Option<()>,
) -> Option<()> {
    let numbered: Vec<_> = groups.iter().enumerate().collect();
    let threads = rayon::current_num_threads();
    for chunk in numbered.chunks(if threads == 1 { 1 } else { GROUPS_PER_THREAD * threads }) {
        let mut stored = Vec::new();
        for (_, (group, columns)) in chunk {
            let is_wanted = |name: &str| columns.is_none_or(|columns| columns.contains(&name));
            let mut like = empty_table();
            like.retain(|(name, _)| is_wanted(name));
            stored.push((like, markers::with_columns(group.bytes.clone(), is_wanted, |range| file.read(range))?));
        }
        let pages = stored
            .par_iter()
            .map(|(like, (bytes, _))| unless_damaged(|| PagedColumn::all(bytes, like, MAX_GROUP_ROWS)));
        let pages: Vec<_> = pages.collect();
        for (((at, _), (like, (_, note))), pages) in chunk.iter().zip(&stored).zip(pages) {
            let pages = pages?;
            take(*at, &unless_damaged(|| Piece::of_pages(like, &pages))?, note.as_deref())?;
        }
    }
    Some(())
}
