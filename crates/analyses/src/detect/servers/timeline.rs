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
    pub(super) fn of(times: &[u64]) -> Self {
        let mut timeline = Self::default();
        let Some((first, last)) = times.iter().min().zip(times.iter().max()) else { return timeline };
        timeline.cover(*first, *last);

        // An array spares each time a search in the map.
        let first_bucket = first >> timeline.shift;
        let mut counts = [0; MAX_BUCKETS as usize];
        for time in times {
            counts[((time >> timeline.shift) - first_bucket) as usize] += 1;
        }

        let used = (0..).zip(counts).filter(|(_, count)| *count > 0);
        let buckets = used.map(|(offset, count)| (first_bucket + offset, count)).collect();
        Self { count: times.len() as u64, buckets, ..timeline }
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn it_does_not_matter_how_times_are_divided() {
        for step in [0, 1, 3, 1_000_003, u64::MAX / 400] {
            let times = Vec::from_iter((0..400).map(|number| u64::MAX - number * 7 % 400 * step));
            for size in [1, 7, 399] {
                let mut merged = Timeline::default();
                times.chunks(size).for_each(|part| merged.merge(&Timeline::of(part)));
                assert_eq!(merged, Timeline::of(&times), "{step} {size}");
            }
        }
    }
}
