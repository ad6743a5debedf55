//! Registers to which several transactions wrote the same value. The versions with one value are *twins*, and a read of
//! that value may have returned any of them.

use super::transactions::{Fate, NONE, Transactions};
use std::collections::BTreeMap;
use std::sync::OnceLock;

impl Transactions<'_> {
    /// The same history with the [`Transactions::twins`] of what was read; none if nothing like that was read, or if the
    /// verdict is in doubt for another reason too.
    ///
    /// Writers of twins whose outcome is unknown count as committed. That excludes no order: such a transaction precedes
    /// no other, so it can take effect after all of them.
    pub(super) fn with_twins(&self) -> Option<Self> {
        let has_repeated_element = self.versions.iter().any(|one| one.ambiguous && self.keys[one.key as usize].list);
        if self.ambiguous_reads.is_empty() || self.assumed_initial.is_some() || has_repeated_element {
            return None;
        }
        let written = |version: u32| (self.version(version).key, self.version(version).value);
        let read: BTreeMap<(u32, u32), u32> =
            self.ambiguous_reads.iter().map(|&(_, version)| (written(version), version)).collect();
        let mut made = Self { order: OnceLock::new(), unsure: None, ..self.clone() };
        for twin in 0..self.versions.len() as u32 {
            let Some(&version) = read.get(&written(twin)) else { continue };
            match self.version(twin).writer {
                NONE => {}
                writer if self.fates[writer as usize] == Fate::Aborted => continue,
                writer => made.fates[writer as usize] = Fate::Committed,
            }
            made.twins.entry(version).or_default().push(twin);
        }
        Some(made)
    }

    /// The readers and versions of the reads that have a choice among twins.
    pub(super) fn reads_of_twins(&self) -> impl Iterator<Item = (u32, u32)> {
        self.ambiguous_reads.iter().copied().filter(|(_, version)| self.twins.contains_key(version))
    }
}
