//! Percentiles, histograms, tests and grouping, defined once for the whole program.
//!
//! A percentile is the *nearest rank*: the smallest value with at least `q · n` of the `n` values at or below it.

mod histogram;
mod significance;

pub use histogram::Histogram;
pub use significance::chance_of_rise;
pub use significance::{dominance, two_sided};

use foldhash::{HashMap, HashMapExt};
use std::hash::Hash;

/// The index of quantile `q` among `n` ascending values.
#[inline]
pub fn nearest_rank(q: f64, n: u64) -> u64 {
    // Without the last factor, rounding errors would make 0.07 · 100 larger than 7.
    let rank = (q * n as f64 * (1.0 - f64::EPSILON)).ceil() as u64;
    rank.clamp(1, n.max(1)) - 1
}

/// The quantile `q` of ascending values; `None` if there are none.
#[inline]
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

/// The smallest of some ascending values up to which they have at least the share `q` of all weight.
#[inline]
pub fn weighted_quantile(ascending: &[(u64, f64)], q: f64) -> Option<u64> {
    let mut missing = q * ascending.iter().map(|(_, weight)| weight).sum::<f64>() * (1.0 - f64::EPSILON);
    let reached = ascending.iter().find(|(_, weight)| {
        missing -= weight;
        missing <= 0.0
    });
    reached.or(ascending.last()).map(|(value, _)| *value)
}

/// Items in ascending order.
pub fn sorted<T: Ord>(items: impl Iterator<Item = T>) -> Vec<T> {
    let mut items: Vec<T> = items.collect();
    items.sort_unstable();
    items
}

/// The length of the union of intervals. O(n log n).
#[inline]
pub fn covered(intervals: &mut [(u64, u64)]) -> u64 {
    intervals.sort_unstable();
    let (mut covered, mut reached) = (0, 0);
    for &(start, end) in intervals.iter() {
        covered += end.saturating_sub(start.max(reached));
        reached = end.max(reached);
    }
    covered
}

/// A hash of a text that is the same in all runs.
#[inline]
pub fn hashed(text: &str) -> u64 {
    mixed(text.bytes().fold(1, |hash: u64, byte| hash.wrapping_mul(257).wrapping_add(u64::from(byte))))
}

/// The greatest number of intervals that overlap. O(n log n).
pub fn at_once(intervals: impl Iterator<Item = (u64, u64)>) -> usize {
    let (mut starts, mut ends): (Vec<u64>, Vec<u64>) = intervals.unzip();
    starts.sort_unstable();
    ends.sort_unstable();
    let ended = |start: u64| ends.partition_point(|end| *end <= start);
    starts.iter().enumerate().map(|(at, start)| (at + 1).saturating_sub(ended(*start))).max().unwrap_or(0)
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
#[inline]
pub fn mixed(value: u64) -> u64 {
    let value = (value ^ (value >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    let value = (value ^ (value >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
    value ^ (value >> 31)
}

/// FNV-1a of 64 bits (Fowler, Noll, Vo). Seeds and fingerprints depend on it, so it never changes.
pub fn fnv1a(bytes: impl Iterator<Item = u8>) -> u64 {
    bytes.fold(0xcbf2_9ce4_8422_2325, |hash, byte| (hash ^ u64::from(byte)).wrapping_mul(0x0000_0100_0000_01b3))
}

#[cfg(test)]
mod tests {
    use super::*;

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
                assert_eq!(
                    weighted_quantile(&values.iter().map(|value| (*value, 1.0)).collect::<Vec<_>>(), q),
                    expected
                );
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
    fn overlapping_intervals_count_once() {
        assert_eq!(covered(&mut [(5, 10), (0, 3), (7, 12), (8, 9)]), 10);
        assert_eq!(covered(&mut []), 0);
    }
}
