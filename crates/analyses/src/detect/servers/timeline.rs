//! A histogram of times that can be merged.

use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::ops::Range;

const MAX_BUCKETS: u64 = 128;

/// The width of the buckets is the least power of two that covers all times, so the order of additions does not matter.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(super) struct Timeline {
    pub first: u64,
    pub last: u64,
    pub count: u64,
    shift: u32,
    buckets: BTreeMap<u64, u64>,
}

impl Timeline {
    pub(super) fn add(&mut self, time: u64) {
        self.cover(time, time);
        *self.buckets.entry(time >> self.shift).or_default() += 1;
        self.count += 1;
    }

    pub(super) fn merge(&mut self, other: &Self) {
        if other.count == 0 {
            return;
        }
        self.cover(other.first, other.last);
        self.fill(&other.buckets, other.shift);
        self.count += other.count;
    }

    fn cover(&mut self, first: u64, last: u64) {
        self.first = if self.count == 0 { first } else { self.first.min(first) };
        self.last = self.last.max(last);

        let old_shift = self.shift;
        while (self.last >> self.shift) - (self.first >> self.shift) >= MAX_BUCKETS {
            self.shift += 1;
        }
        if self.shift > old_shift {
            let finer = std::mem::take(&mut self.buckets);
            self.fill(&finer, old_shift);
        }
    }

    fn fill(&mut self, buckets: &BTreeMap<u64, u64>, shift: u32) {
        for (bucket, count) in buckets {
            *self.buckets.entry((bucket << shift) >> self.shift).or_default() += count;
        }
    }

    /// The times that a bucket may contain.
    fn bounds(&self, bucket: u64) -> Range<u64> {
        let start = bucket << self.shift;
        start.max(self.first)..start.saturating_add(1 << self.shift).min(self.last.saturating_add(1))
    }

    /// The number of times that are certainly in a period.
    pub(super) fn count_within(&self, period: &Range<u64>) -> u64 {
        let is_inside = |bounds: Range<u64>| period.start <= bounds.start && bounds.end <= period.end;
        self.buckets.iter().filter(|(bucket, _)| is_inside(self.bounds(**bucket))).map(|(_, count)| count).sum()
    }

    /// The empty periods between the first and the last time.
    pub(super) fn gaps(&self) -> impl Iterator<Item = Range<u64>> {
        let neighbors = self.buckets.keys().zip(self.buckets.keys().skip(1));
        neighbors.map(|(one, next)| self.bounds(*one).end..self.bounds(*next).start).filter(|gap| !gap.is_empty())
    }
}
