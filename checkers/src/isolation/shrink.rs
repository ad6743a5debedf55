//! Parts of histories, and the search for the smallest part that still shows a violation.
//!
//! Removing a transaction, together with all reads of its writes, can only remove contradictions. So a level that a
//! part of a history violates is also violated by the whole history.

use super::transactions::{Fate, Key, NONE, Read, Transactions, Version};
use foldhash::fast::FixedState;
use hashbrown::HashMap;
use std::collections::BTreeSet;

/// Maps the numbers of a history to those of its part.
struct Renumbering<'a, 'h> {
    whole: &'a Transactions<'h>,
    part: Transactions<'h>,
    keep: &'a [u32],
    keys: HashMap<u32, u32, FixedState>,
    versions: HashMap<u32, u32, FixedState>,
    /// By key of the part: the key of the whole.
    names: Vec<u32>,
}

impl<'h> Transactions<'h> {
    /// The part that consists of these committed transactions (in ascending order).
    pub(super) fn only(&self, keep: &[u32]) -> Self {
        let mut made = Renumbering {
            whole: self,
            part: Transactions { is_part: true, ..Transactions::empty(self.history) },
            keep,
            keys: HashMap::default(),
            versions: HashMap::default(),
            names: Vec::new(),
        };
        for &transaction in keep {
            made.part.spans.push(*self.span(transaction));
            made.part.fates.push(Fate::Committed);
            // The versions of a transaction have successive numbers, so those of new keys come first.
            self.writes(transaction).for_each(|version| {
                made.key(self.version(version).key);
            });
            let start = made.part.versions.len() as u32;
            self.writes(transaction).for_each(|version| {
                made.version(version);
            });
            made.part.written.push((start, made.part.versions.len() as u32));
        }
        for &transaction in keep {
            for read in self.reads.get(transaction) {
                if made.has(read.version) {
                    let version = made.version(read.version);
                    let Version { key, writer, .. } = *made.part.version(version);
                    made.part.reads.push(Read { version, key, writer });
                }
            }
            made.part.reads.close();
            for &version in self.updates.get(transaction) {
                if made.has(version) {
                    let version = made.version(version);
                    made.part.updates.push(version);
                }
            }
            made.part.updates.close();
        }
        made.twins();
        for key in made.names.clone() {
            // Without the longest read, the order of a list is unknown.
            let shown = made.transaction(self.shown[key as usize]);
            made.part.shown.push(shown);
            if shown != NONE {
                for &version in self.trunks.get(key) {
                    if made.has(version) {
                        let version = made.version(version);
                        made.part.trunks.push(version);
                    }
                }
            }
            made.part.trunks.close();
        }
        made.part
    }

    /// These transactions and those that show their dependencies, in ascending order: the writers of what one of them
    /// read and another one replaced, the readers of the lists that they touch, and the writers of twins.
    pub(super) fn with_evidence(&self, mut core: Vec<u32>) -> Vec<u32> {
        core.sort_unstable();
        core.dedup();
        let mut all = core.clone();
        for &transaction in &core {
            for read in self.reads.get(transaction) {
                let mut next = self.order().after(read.version).iter().map(|&next| self.version(next).writer);
                if self.keys[read.key as usize].list || next.any(|writer| core.binary_search(&writer).is_ok()) {
                    all.extend([read.writer, self.shown[read.key as usize]]);
                }
            }
            all.extend(self.writes(transaction).map(|version| self.shown[self.version(version).key as usize]));
        }
        let read = self.reads_of_twins().filter(|(reader, _)| core.binary_search(reader).is_ok());
        for version in read.map(|(_, version)| version).collect::<BTreeSet<u32>>() {
            all.extend(self.twins[&version].iter().map(|&twin| self.version(twin).writer));
        }
        all.retain(|&transaction| transaction != NONE);
        all.sort_unstable();
        all.dedup();
        all
    }
}

impl<'h> Renumbering<'_, 'h> {
    /// The number of a transaction; [`NONE`] if it was removed.
    fn transaction(&self, old: u32) -> u32 {
        self.keep.binary_search(&old).map_or(NONE, |place| place as u32)
    }

    /// Whether a version is still written, or never was.
    fn has(&self, version: u32) -> bool {
        let writer = self.whole.version(version).writer;
        writer == NONE || self.transaction(writer) != NONE
    }

    /// Keeps the reads of repeated values that still have all their possible writers.
    fn twins(&mut self) {
        let whole = self.whole;
        let complete = whole.twins.iter().filter(|(_, twins)| twins.iter().all(|&twin| self.has(twin)));
        let complete: BTreeSet<u32> = complete.map(|(&version, _)| version).collect();
        for &(reader, old) in &whole.ambiguous_reads {
            let reader = self.transaction(reader);
            if reader == NONE || !complete.contains(&old) {
                continue;
            }
            let version = self.version(old);
            self.part.ambiguous_reads.push((reader, version));
            if !self.part.twins.contains_key(&version) {
                let twins = whole.twins[&old].iter().map(|&twin| self.version(twin)).collect();
                self.part.twins.insert(version, twins);
            }
        }
    }

    fn version(&mut self, old: u32) -> u32 {
        if let Some(&known) = self.versions.get(&old) {
            return known;
        }
        let found = *self.whole.version(old);
        let key = self.key(found.key);
        if let Some(&initial) = self.versions.get(&old) {
            return initial;
        }
        let new = self.part.versions.len() as u32;
        self.part.versions.push(Version { key, writer: self.transaction(found.writer), ..found });
        self.versions.insert(old, new);
        new
    }

    fn key(&mut self, old: u32) -> u32 {
        if let Some(&known) = self.keys.get(&old) {
            return known;
        }
        let (key, initial) = (self.part.keys.len() as u32, self.part.versions.len() as u32);
        let found = self.whole.keys[old as usize];
        self.part.versions.push(Version { key, ..*self.whole.version(found.initial) });
        self.versions.insert(found.initial, initial);
        self.part.keys.push(Key { initial, ..found });
        self.keys.insert(old, key);
        self.names.push(old);
        key
    }
}

/// Removes elements from a set while it still `fails`, in pieces that get smaller (A. Zeller and R. Hildebrandt,
/// *Simplifying and Isolating Failure-Inducing Input*, 2002). Returns whether the result is minimal; `fails` returns
/// `None` once a limit is reached.
pub(crate) fn shrink(all: &mut Vec<u32>, mut fails: impl FnMut(&[u32]) -> Option<bool>) -> bool {
    let mut size = all.len().div_ceil(2);
    while size > 0 {
        let (mut start, mut smaller) = (0, false);
        while start < all.len() && all.len() > 1 {
            let end = (start + size).min(all.len());
            let rest: Vec<u32> = all[..start].iter().chain(&all[end..]).copied().collect();
            match fails(&rest) {
                None => return false,
                Some(true) => (*all, smaller) = (rest, true),
                Some(false) => start = end,
            }
        }
        size = match size {
            1 if smaller => 1,
            _ => size / 2,
        };
    }
    true
}
