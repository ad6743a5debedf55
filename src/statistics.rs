//! Percentiles, histograms, tests and grouping, defined once for the whole program.
//!
//! A percentile is the *nearest rank*: the smallest value with at least `q · n` of the `n` values at or below it.

use foldhash::{HashMap, HashMapExt};
use std::collections::BTreeMap;
use std::hash::Hash;

/// The index of quantile `q` among `n` ascending values.
pub fn nearest_rank(q: f64, n: u64) -> u64 {
    // Without the last factor, rounding errors would make 0.07 · 100 larger than 7.
    let rank = (q * n as f64 * (1.0 - f64::EPSILON)).ceil() as u64;
    rank.clamp(1, n.max(1)) - 1
}

/// The quantile `q` of ascending values; `None` if there are none.
pub fn quantile(ascending: &[u64], q: f64) -> Option<u64> {
    ascending.get(nearest_rank(q, ascending.len() as u64) as usize).copied()
}

/// Ascending quantiles of values in any order; zeros if there are none. O(values).
pub fn quantiles<const N: usize>(values: &mut [u64], ascending: [f64; N]) -> [u64; N] {
    let mut from = 0;
    ascending.map(|q| {
        let rank = nearest_rank(q, values.len() as u64) as usize;
        let rest = &mut values[from..];
        if rest.is_empty() {
            return 0;
        }
        let found = *rest.select_nth_unstable(rank - from).1;
        from = rank;
        found
    })
}

/// Cliff's delta of two groups of ascending values: the probability that a value of the second is greater than one of the
/// first, less the probability that it is smaller. O(values).
pub fn dominance(first: &[u64], second: &[u64]) -> f64 {
    let (mut below, mut up_to, mut sum) = (0, 0, 0.0);
    for value in second {
        below += first[below..].iter().take_while(|other| *other < value).count();
        up_to = up_to.max(below);
        up_to += first[up_to..].iter().take_while(|other| *other <= value).count();
        sum += below as f64 - (first.len() - up_to) as f64;
    }
    sum / (first.len() * second.len()).max(1) as f64
}

/// The probability that a standard normal variable is at least this far from 0. (The Chebyshev fit of the complementary
/// error function in Numerical Recipes, 6.2: relative error below 1.2e-7 everywhere.)
pub fn two_sided(z: f64) -> f64 {
    const TERMS: [f64; 10] = [
        -1.265_512_23,
        1.000_023_68,
        0.374_091_96,
        0.096_784_18,
        -0.186_288_06,
        0.278_868_07,
        -1.135_203_98,
        1.488_515_87,
        -0.822_152_23,
        0.170_872_77,
    ];
    let x = z.abs() / std::f64::consts::SQRT_2;
    let t = 1.0 / (1.0 + 0.5 * x);
    t * (TERMS.iter().rev().fold(0.0, |sum, term| sum * t + term) - x * x).exp()
}

/// Items in ascending order.
pub fn sorted<T: Ord>(items: impl Iterator<Item = T>) -> Vec<T> {
    let mut items: Vec<T> = items.collect();
    items.sort_unstable();
    items
}

/// The length of the union of intervals. O(n log n).
pub fn covered(intervals: &mut [(u64, u64)]) -> u64 {
    intervals.sort_unstable();
    let (mut covered, mut reached) = (0, 0);
    for &(start, end) in intervals.iter() {
        covered += end.saturating_sub(start.max(reached));
        reached = end.max(reached);
    }
    covered
}

/// Groups items by key. Keys and items keep the order in which they first appear. O(items).
pub fn grouped<K: Copy + Eq + Hash, T>(items: impl Iterator<Item = (K, T)>) -> Vec<(K, Vec<T>)> {
    collected(items, Vec::push)
}

/// Adds each item to what was collected for its key. Keys keep the order in which they first appear. O(items).
pub fn collected<K: Copy + Eq + Hash, T, C: Default>(
    items: impl Iterator<Item = (K, T)>,
    mut add: impl FnMut(&mut C, T),
) -> Vec<(K, C)> {
    let mut places: HashMap<K, usize> = HashMap::new();
    let mut groups: Vec<(K, C)> = Vec::new();
    for (key, item) in items {
        // Nearly all keys are known, and `get` is much faster than `entry`.
        let place = places.get(&key).copied().unwrap_or_else(|| {
            places.insert(key, groups.len());
            groups.push((key, C::default()));
            groups.len() - 1
        });
        add(&mut groups[place].1, item);
    }
    groups
}

/// The finalizer of SplitMix64 (Steele, Lea and Flood, 2014): each output bit depends on each input bit.
pub fn mixed(value: u64) -> u64 {
    let value = (value ^ (value >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    let value = (value ^ (value >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
    value ^ (value >> 31)
}

/// Number of bits after the leading one that determine the bucket of a value.
const PRECISION: u32 = 7;

/// A histogram whose buckets are less than 1 % wide. Histograms can be merged exactly and in any order, and their size
/// does not depend on the number of values.
///
/// Each value can have a *part*, such as the self time of a duration. The parts are summed separately.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Histogram {
    buckets: BTreeMap<u16, Bucket>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct Bucket {
    count: u64,
    sum: u64,
    part: u64,
}

/// From so many values on, a table of all buckets is faster than a tree of those in use.
const MANY: usize = 1000;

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
    pub fn add(&mut self, value: u64, part: u64) {
        self.buckets.entry(place(value)).or_default().merge(Bucket { count: 1, sum: value, part });
    }

    /// Adds all values of another histogram.
    pub fn merge(&mut self, other: &Self) {
        for (&place, bucket) in &other.buckets {
            self.buckets.entry(place).or_default().merge(*bucket);
        }
    }

    /// The values from `limit` on. Values within 1 % of the limit may be on the wrong side.
    pub fn at_least(&self, limit: u64) -> Self {
        let reach = self.buckets.range(place(limit)..).filter(|(place, bucket)| bucket.mean(**place) >= limit);
        Self { buckets: reach.map(|(place, bucket)| (*place, *bucket)).collect() }
    }

    /// The number of values.
    pub fn count(&self) -> u64 {
        self.buckets.values().map(|bucket| bucket.count).sum()
    }

    /// The sum of the parts as a share of the sum of the values.
    pub fn part_share(&self) -> f64 {
        let sum = |of: fn(&Bucket) -> u64| self.buckets.values().map(|bucket| of(bucket) as f64).sum::<f64>();
        sum(|bucket| bucket.part) / sum(|bucket| bucket.sum).max(1.0)
    }

    /// The quantile `q` with an error below 1 %: the mean of its bucket, which is exact if no other value is within 1 %
    /// of it. `None` if there are no values.
    pub fn quantile(&self, q: f64) -> Option<u64> {
        let rank = nearest_rank(q, self.count());
        let mut below = 0;
        self.buckets.iter().find_map(|(&place, bucket)| {
            below += bucket.count;
            (below > rank).then(|| bucket.mean(place))
        })
    }
}

impl Bucket {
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
    fn dominance_counts_pairs() {
        let (a, b) = ([1, 2, 2, 5, 9], [2, 3, 5, 5]);
        let sign = |x: &u64, y: &u64| f64::from(i8::from(y > x) - i8::from(y < x));
        let pairs: f64 = a.iter().flat_map(|x| b.iter().map(move |y| sign(x, y))).sum();
        assert_eq!(dominance(&a, &b), pairs / 20.0);
        assert_eq!((dominance(&a, &a), dominance(&[1], &[2, 3]), dominance(&[], &b)), (0.0, 1.0, 0.0));
    }

    #[test]
    fn probabilities_are_those_of_the_normal_distribution() {
        for (z, expected) in [(0.0, 1.0), (1.0, 0.317_310_5), (-1.959_964, 0.05), (5.0, 5.733_031e-7)] {
            let found = two_sided(z);
            assert!((found / expected - 1.0).abs() < 1e-5, "{z}: {found}, not {expected}");
        }
    }

    const QUANTILES: [f64; 7] = [0.0, 0.07, 0.5, 0.9, 0.95, 0.99, 1.0];

    #[test]
    fn a_quantile_is_the_smallest_value_that_enough_values_do_not_exceed() {
        for n in 1..=50u64 {
            let values: Vec<u64> = (0..n).map(|at| at * at * 1000).collect();
            let mut histogram = Histogram::default();
            values.iter().for_each(|value| histogram.add(*value, *value / 4));
            for q in QUANTILES {
                let enough = |value: &&u64| {
                    let reached = values.iter().filter(|other| other <= value).count() as u64;
                    reached * 100 >= (q * 100.0).round() as u64 * n
                };
                let expected = values.iter().find(enough).copied();
                assert_eq!(quantile(&values, q), expected, "{q} of {n}");
                let mut shuffled = values.clone();
                shuffled.sort_by_key(|value| mixed(*value));
                assert_eq!(quantiles(&mut shuffled, [0.05, q.max(0.05)])[1], quantile(&values, q.max(0.05)).unwrap());
                let (found, expected) = (histogram.quantile(q).unwrap(), expected.unwrap());
                assert!(found.abs_diff(expected) * 100 <= expected, "{q} of {n}: {found}, not {expected}");
            }
        }
        assert_eq!((quantile(&[], 0.5), Histogram::default().quantile(0.5)), (None, None));
    }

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

    #[test]
    fn overlapping_intervals_count_once() {
        assert_eq!(covered(&mut [(5, 10), (0, 3), (7, 12), (8, 9)]), 10);
        assert_eq!(covered(&mut []), 0);
    }
}
