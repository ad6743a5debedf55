//! What a key remembers of the operations that it has dropped, if reads may be stale.
//!
//! Under a weaker level, any old write may explain a read. Dropped writes are therefore a known loss, but one whose values are
//! known: once `put 1` is dropped, a violation that needs `get → 1` is unknown, and one among newer values stands.

use super::memory::tree_size;
use super::operation::LiveOperation;
use super::segment::Segment;
use crate::history::Value;
use foldhash::fast::FixedState;
use std::collections::{BTreeMap, BTreeSet};
use std::hash::BuildHasher;

#[derive(Default)]
pub(super) struct ForgottenValues {
    /// By the hash of a value: the first cut at which a source of it was dropped. A collision only makes a violation unknown.
    cuts: BTreeMap<u64, i64>,
}

impl ForgottenValues {
    /// Notes what a segment loses if only the `kept` operations cross a cut.
    pub(super) fn add(&mut self, segment: &Segment, kept: &[LiveOperation], cut: i64, may_expire: bool) {
        let mut first_writes: BTreeMap<&Value, i64> = BTreeMap::new();
        for change in segment.all().filter(|operation| operation.may_change()) {
            let Some(value) = change.written() else { continue };
            let first = first_writes.entry(value).or_insert(change.call);
            *first = change.call.min(*first);
        }

        let kept: BTreeSet<_> = kept.iter().map(|it| (it.call, it.id, it.written())).collect();
        for dropped in segment.all().filter(|it| it.call < cut && !kept.contains(&(it.call, it.id, it.written()))) {
            if let Some(value) = dropped.written().filter(|_| dropped.may_change()) {
                self.insert(value, cut);
            }

            // A read may be the only sign of the start, or of an expiry.
            let Some(value) = dropped.found() else { continue };
            let is_unwritten = first_writes.get(value).is_none_or(|call| dropped.ret < *call);
            let is_only_sign = if value.is_nil() { may_expire } else { is_unwritten };
            if is_only_sign {
                self.insert(value, cut);
            }
        }

        if let Some(start) = segment.start().filter(|start| segment.carried.cut.is_none() && !start.is_nil()) {
            self.insert(start, cut);
        }
    }

    fn insert(&mut self, value: &Value, cut: i64) {
        let first = self.cuts.entry(FixedState::default().hash_one(value)).or_insert(cut);
        *first = cut.min(*first);
    }

    /// Whether the segment that begins at a cut lacks a source of a value.
    pub(super) fn contains(&self, value: &Value, cut: i64) -> bool {
        self.cuts.get(&FixedState::default().hash_one(value)).is_some_and(|first| *first <= cut)
    }

    /// Bytes in memory.
    pub(super) fn size(&self) -> usize {
        tree_size::<(u64, i64)>(self.cuts.len())
    }
}
