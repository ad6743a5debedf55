//! The chains of writes of a key, whose order among each other is unknown.

use super::transactions::{Chain, NONE, Transactions};
use crate::order::PackedLists;

impl Transactions<'_> {
    /// By version: the other transactions that read it.
    pub(super) fn readers(&self) -> PackedLists<u32> {
        let mut pairs = Vec::new();
        for reader in 0..self.len() as u32 {
            pairs.extend(self.reads.get(reader).iter().map(|read| (read.version, reader)));
        }
        PackedLists::of_pairs(self.versions.len(), &pairs)
    }

    /// The chains of a key.
    pub(super) fn chains(&self, key: u32) -> impl Iterator<Item = Chain> {
        self.order().chains.get(key).iter().map(move |&start| {
            let mut version = start;
            while self.order().next[version as usize] != NONE {
                version = self.order().next[version as usize];
            }
            let (first, last) = (self.version(start).writer, self.version(version).writer);
            let leads = self.updates.get(first).contains(&self.order().trunk[key as usize]);
            Chain { key, first, last, start, version, leads }
        })
    }
}
