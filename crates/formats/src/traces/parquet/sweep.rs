//! Reads files with an index in batches of whole traces, so that memory depends on the size of a batch.
//!
//! Each part of a file has a batch: the traces that end in it. Most traces are in one part. For those that are *shared* by several,
//! the batch also reads some row groups of earlier parts. The tables of the index say which, before any span is read.

use super::index::{Group, IndexedFile, Part, each_piece, hash_of};
use super::outline::{OutlineNeeds, Outlines};
use super::rows;
use super::selective::wanted_rows;
use crate::Reading;
use crate::options::spans::WantedTraces;
use causet_traces::store::SpanStore;
use foldhash::HashMap;
use std::collections::BTreeMap;
use std::ops::Range;

/// The tables are compared in ranges of hashes with about this many entries.
const ENTRIES_AT_ONCE: usize = 1 << 20;

/// The batches of some files. An error is the position of a file that is damaged or has changed.
pub struct Sweep<'a> {
    files: &'a [IndexedFile],
    /// Each with the position of its file.
    parts: Vec<(usize, &'a Part)>,
    /// Traces that are in no batch.
    excluded: &'a WantedTraces,
    /// By the hash of a shared trace: its last part.
    last_parts: HashMap<u64, u32>,
    /// By batch and part: the bits of the row groups with shared traces of the batch.
    shared_groups: Vec<BTreeMap<usize, u32>>,
}

/// The spans of a batch.
pub enum TraceBatch {
    /// They are distinct, and need no repairs.
    Outlines(SpanStore),
    /// With the position of the file of each input of the store.
    Whole(SpanStore, Vec<usize>),
}

impl<'a> Sweep<'a> {
    pub fn new(files: &'a [IndexedFile], excluded: &'a WantedTraces) -> Result<Self, usize> {
        let parts =
            files.iter().enumerate().flat_map(|(at, file)| file.directory.parts.iter().map(move |part| (at, part)));
        let parts: Vec<_> = parts.collect();
        let shared_groups = vec![BTreeMap::new(); parts.len()];
        let mut sweep = Self { files, parts, excluded, last_parts: HashMap::default(), shared_groups };
        if sweep.parts.len() > 1 {
            let entries: usize = sweep.parts.iter().map(|(_, part)| part.entries()).sum();
            let ranges = entries.div_ceil(ENTRIES_AT_ONCE) as u128;
            for range in 0..ranges {
                sweep.find_shared(((range << 64) / ranges) as u64, ((((range + 1) << 64) / ranges) - 1) as u64)?;
            }
        }
        Ok(sweep)
    }

    fn find_shared(&mut self, first: u64, last: u64) -> Result<(), usize> {
        let mut entries: Vec<(u64, u32, u32)> = Vec::new();
        for (number, (file, part)) in (0..).zip(&self.parts) {
            let own = self.files[*file].reopen().and_then(|opened| part.entries_in(first..=last, &opened));
            entries.extend(own.ok_or(*file)?.into_iter().map(|(hash, mask)| (hash, number, mask)));
        }
        // The entries of each part are in order, and the stable sort only merges such runs.
        entries.sort_by_key(|(hash, ..)| *hash);
        for trace in entries.chunk_by(|a, b| a.0 == b.0).filter(|parts| parts.len() > 1) {
            let (hash, last, _) = trace[trace.len() - 1];
            self.last_parts.insert(hash, last);
            for (_, part, mask) in trace {
                *self.shared_groups[last as usize].entry(*part as usize).or_default() |= mask;
            }
        }
        Ok(())
    }

    /// The number of batches.
    pub fn batches(&self) -> usize {
        self.parts.len()
    }

    /// How often a row group is read, on average. It is large if the files have the spans of a trace in no order.
    pub fn reads_per_group(&self) -> f64 {
        let groups: usize = self.parts.iter().map(|(_, part)| part.groups.len()).sum();
        (0..self.batches()).map(|batch| self.groups(batch).count()).sum::<usize>() as f64 / groups.max(1) as f64
    }

    /// Whether a span of a batch may start in one of the windows.
    pub fn overlaps(&self, batch: usize, windows: &[Range<u64>]) -> bool {
        self.groups(batch).any(|(_, group, _)| group.overlaps(windows))
    }

    /// The row groups of a batch, in order: each with its file, and whether it has shared traces of the batch.
    fn groups(&self, batch: usize) -> impl Iterator<Item = (usize, &'a Group, bool)> {
        let shared = &self.shared_groups[batch];
        let earlier = shared.range(..batch).map(|(part, mask)| (*part, *mask, *mask));
        let own = (batch, u32::MAX, shared.get(&batch).copied().unwrap_or(0));
        earlier.chain([own]).flat_map(|(part, mask, shared)| {
            let (file, part) = self.parts[part];
            part.groups_in(mask).map(move |(bit, group)| (file, group, shared >> bit & 1 == 1))
        })
    }

    /// `None` if a trace is not in a batch; otherwise whether it is shared. `is_own`: the row is in the part of the batch.
    fn membership(&self, batch: usize, is_own: bool, trace_id: u128) -> Option<bool> {
        match self.last_parts.get(&hash_of(trace_id)) {
            _ if self.excluded.has(trace_id) => None,
            Some(last) => (*last as usize == batch).then_some(true),
            None => is_own.then_some(false),
        }
    }

    fn is_own(&self, batch: usize, group: &Group) -> bool {
        self.parts[batch].1.groups.as_ptr_range().contains(&std::ptr::from_ref(group))
    }

    /// Reads a batch: in outline if that serves the `needs`, and the files vouch for it.
    pub fn read(&self, batch: usize, needs: Option<&OutlineNeeds>) -> Result<TraceBatch, usize> {
        let groups: Vec<_> = self.groups(batch).collect();
        if let Some(outlines) = needs.and_then(|needs| self.outlines(batch, &groups, needs)) {
            return Ok(TraceBatch::Outlines(outlines));
        }
        let (mut reading, mut files) = (Reading::default(), Vec::new());
        for groups in groups.chunk_by(|a, b| a.0 == b.0) {
            let (file, whole): (_, Vec<_>) = (groups[0].0, groups.iter().map(|(_, group, _)| (*group, None)).collect());
            files.push(file);
            reading.spans.begin_input("");
            let read = each_piece(&self.files[file].reopen().ok_or(file)?, &whole, |at, piece, _| {
                let is_own = self.is_own(batch, whole[at].0);
                let is_wanted = wanted_rows(piece, |id| self.membership(batch, is_own, id).is_some());
                rows::add(whole[at].0.first_row, piece, is_wanted, &mut reading);
                reading.skipped.is_empty().then_some(())
            });
            read.ok_or(file)?;
        }
        Ok(TraceBatch::Whole(reading.spans.finish(), files))
    }

    fn outlines(&self, batch: usize, groups: &[(usize, &Group, bool)], needs: &OutlineNeeds) -> Option<SpanStore> {
        groups.iter().all(|(file, ..)| needs.are_met_by(&self.files[*file].directory)).then_some(())?;
        let mut outlines = Outlines::new(needs, self.parts[batch].1);
        let columns = [false, true].map(|has_shared| needs.columns(has_shared));
        for groups in groups.chunk_by(|a, b| a.0 == b.0) {
            let columns =
                groups.iter().map(|(_, group, has_shared)| (*group, Some(&columns[usize::from(*has_shared)][..])));
            each_piece(&self.files[groups[0].0].reopen()?, &columns.collect::<Vec<_>>(), |at, piece, note| {
                let (_, group, has_shared) = groups[at];
                let is_own = self.is_own(batch, group);
                outlines.add(piece, note?, has_shared, |id| self.membership(batch, is_own, id))
            })?;
        }
        Some(outlines.finish())
    }
}
