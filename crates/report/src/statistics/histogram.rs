//! A histogram of durations that can be merged.

use super::nearest_rank;
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use std::collections::BTreeMap;

/// Number of bits after the leading one that determine the bucket of a value.
const PRECISION: u32 = 7;

/// A histogram whose buckets are less than 1 % wide. Histograms can be merged exactly and in any order, and their size
/// does not depend on the number of values.
///
/// Each value can have a *part*, such as the self time of a duration. The parts are summed separately.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Histogram {
    /// Those in use, ascending.
    #[serde(serialize_with = "as_map", deserialize_with = "from_map")]
    buckets: Vec<(u16, Bucket)>,
}

fn as_map<S: Serializer>(buckets: &[(u16, Bucket)], to: S) -> Result<S::Ok, S::Error> {
    to.collect_map(buckets.iter().copied())
}

fn from_map<'de, D: Deserializer<'de>>(from: D) -> Result<Vec<(u16, Bucket)>, D::Error> {
    BTreeMap::<u16, Bucket>::deserialize(from).map(Vec::from_iter)
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
struct Bucket {
    count: u64,
    sum: u64,
    part: u64,
}

/// From so many values on, a table of all buckets is faster than a list of those in use.
const MANY: usize = 250;

impl Histogram {
    /// A histogram of values with their parts.
    pub fn of(values: impl ExactSizeIterator<Item = (u64, u64)>) -> Self {
        let mut histogram = Self::default();
        if values.len() < MANY {
            values.for_each(|(value, part)| histogram.add(value, part));
            return histogram;
        }
        let mut buckets = vec![Bucket::default(); usize::from(place(u64::MAX)) + 1];
        values.for_each(|(sum, part)| buckets[usize::from(place(sum))].merge(Bucket { count: 1, sum, part }));
        let used = (0..).zip(buckets).filter(|(_, bucket)| bucket.count > 0);
        Self { buckets: used.collect() }
    }

    /// Adds a value and its part.
    #[inline]
    pub fn add(&mut self, value: u64, part: u64) {
        let (place, bucket) = (place(value), Bucket { count: 1, sum: value, part });
        match self.buckets.binary_search_by_key(&place, |(known, _)| *known) {
            Ok(at) => self.buckets[at].1.merge(bucket),
            Err(at) => self.buckets.insert(at, (place, bucket)),
        }
    }

    /// Adds all values of another histogram.
    #[inline]
    pub fn merge(&mut self, other: &Self) {
        let mut ours = std::mem::take(&mut self.buckets).into_iter().peekable();
        for &(place, mut bucket) in &other.buckets {
            self.buckets.extend(std::iter::from_fn(|| ours.next_if(|(own, _)| *own < place)));
            if let Some((_, own)) = ours.next_if(|(own, _)| *own == place) {
                bucket.merge(own);
            }
            self.buckets.push((place, bucket));
        }
        self.buckets.extend(ours);
    }

    /// The values from `limit` on. Values within 1 % of the limit may be on the wrong side.
    pub fn at_least(&self, limit: u64) -> Self {
        let reach = self.buckets.iter().filter(|(at, bucket)| *at >= place(limit) && bucket.mean(*at) >= limit);
        Self { buckets: reach.copied().collect() }
    }

    /// The number of values.
    pub fn count(&self) -> u64 {
        self.buckets.iter().map(|(_, bucket)| bucket.count).sum()
    }

    /// The mean and the number of the values in each bucket, ascending.
    pub fn buckets(&self) -> impl Iterator<Item = (u64, u64)> {
        self.buckets.iter().map(|(place, bucket)| (bucket.mean(*place), bucket.count))
    }

    /// The sum of the parts as a share of the sum of the values.
    pub fn part_share(&self) -> f64 {
        let sum = |of: fn(&Bucket) -> u64| self.buckets.iter().map(|(_, bucket)| of(bucket) as f64).sum::<f64>();
        sum(|bucket| bucket.part) / sum(|bucket| bucket.sum).max(1.0)
    }

    /// The quantile `q` with an error below 1 %: the mean of its bucket, which is exact if no other value is within 1 %
    /// of it. `None` if there are no values.
    pub fn quantile(&self, q: f64) -> Option<u64> {
        let rank = nearest_rank(q, self.count());
        let mut below = 0;
        self.buckets.iter().find_map(|&(place, bucket)| {
            below += bucket.count;
            (below > rank).then(|| bucket.mean(place))
        })
    }
}

impl Bucket {
    #[inline]
    fn merge(&mut self, other: Self) {
        self.count += other.count;
        self.sum = self.sum.saturating_add(other.sum);
        self.part = self.part.saturating_add(other.part);
    }

    /// The mean stays within the bucket even if the sum overflowed.
    fn mean(self, place: u16) -> u64 {
        (self.sum / self.count).clamp(lowest(place), lowest(place + 1).wrapping_sub(1))
    }
}

/// The bucket of a value. Each small value has its own.
#[inline]
fn place(value: u64) -> u16 {
    let shift = (u64::BITS - value.leading_zeros()).saturating_sub(PRECISION + 1);
    ((shift << PRECISION) + (value >> shift) as u32) as u16
}

/// The lowest value of a bucket. For the one after the last, it is 2^64, which wraps to 0.
fn lowest(place: u16) -> u64 {
    let place = u32::from(place);
    let shift = (place >> PRECISION).saturating_sub(1);
    (u128::from(place - (shift << PRECISION)) << shift) as u64
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn buckets_are_adjacent_and_narrow() {
        let last = place(u64::MAX);
        for at in 0..last {
            let (low, next) = (lowest(at), lowest(at + 1));
            assert_eq!((place(low), place(next - 1), place(next)), (at, at, at + 1));
            assert!((next - 1 - low) as f64 <= low as f64 / 100.0);
        }
        assert_eq!(lowest(last + 1), 0, "2^64 wraps");
        let mut histogram = Histogram::default();
        (0..3).for_each(|_| histogram.add(u64::MAX, 0));
        assert_eq!(place(histogram.quantile(0.5).unwrap()), last);
    }

    #[test]
    fn merging_is_the_same_as_adding_all() {
        let of = |values: std::ops::Range<u64>| {
            let mut histogram = Histogram::default();
            values.for_each(|value| histogram.add(value * 1_000_003, value));
            histogram
        };
        let mut merged = of(500..1000);
        merged.merge(&of(0..500));
        assert_eq!((merged.count(), &merged), (1000, &of(0..1000)));
        let many = (0..2000u32).map(|value| (u64::from(value) * 1_000_003, u64::from(value)));
        assert_eq!(Histogram::of(many), of(0..2000), "from many values at once");
        let upper = merged.at_least(600 * 1_000_003);
        assert!(upper.count().abs_diff(400) <= 6 && upper.part_share() < 1e-6, "{}", upper.count());
    }
}
