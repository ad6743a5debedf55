//! The hot keys of a server: an LRU cache that admits a key only if it is read more often than the one that it replaces.
//!
//! The admission policy is that of Einziger, Friedman and Manes, "TinyLFU: A Highly Efficient Cache Admission Policy"
//! (2017): a count-min sketch estimates how often each key was read, and all counters are halved from time to time, so
//! that old popularity fades. A scan over cold keys does not empty the cache.

use crate::algorithms::common::Datum;
use std::collections::BTreeMap;

/// The least number of counters. With too few for the keys that are read, all would reach their maximum.
const MIN_COUNTERS: usize = 1024;
const COUNTERS_PER_KEY: usize = 8;
/// The limit for all keys and values, whatever the capacity.
const MAX_BYTES: usize = 64 << 20;
/// The number of counters for each key.
const HASHES: u32 = 4;
/// The counters are halved after this many reads for each place in the cache.
const SAMPLE: usize = 10;

/// The cache.
#[derive(Debug)]
pub struct Hot {
    capacity: usize,
    /// By key: the value, and when it was used last.
    values: BTreeMap<String, (Datum, u64)>,
    /// The keys by the time of their last use.
    used: BTreeMap<u64, String>,
    bytes: usize,
    now: u64,
    counters: Vec<u8>,
    counted: usize,
}

impl Hot {
    /// An empty cache for this many keys.
    pub fn new(capacity: usize) -> Self {
        assert!(capacity > 0, "a cache has room for a key");
        let counters = vec![0; MIN_COUNTERS.max(COUNTERS_PER_KEY * capacity)];
        Self { capacity, values: BTreeMap::new(), used: BTreeMap::new(), bytes: 0, now: 0, counters, counted: 0 }
    }

    /// The value of a key, if it is here. Counts the read in any case.
    pub fn get(&mut self, key: &str) -> Option<Datum> {
        self.count(key);
        self.now += 1;
        let (value, used) = self.values.get_mut(key)?;
        let key = self.used.remove(used).expect("each value has a time of use");
        *used = self.now;
        self.used.insert(self.now, key);
        Some(value.clone())
    }

    /// Offers a value that was read from disk. Returns the last key that it replaces, or `None` if there is room or the value
    /// is not admitted.
    pub fn offer(&mut self, key: &str, value: Datum) -> Option<String> {
        self.remove(key);
        let bytes = weight(key, &value);
        let mut evicted = None;
        while self.values.len() >= self.capacity || self.bytes + bytes > MAX_BYTES {
            let coldest = self.used.first_key_value()?.1.clone();
            if self.frequency(key) <= self.frequency(&coldest) {
                return None;
            }
            self.remove(&coldest);
            evicted = Some(coldest);
        }

        self.now += 1;
        self.bytes += bytes;
        self.values.insert(key.to_owned(), (value, self.now));
        self.used.insert(self.now, key.to_owned());
        evicted
    }

    /// Removes a key. Returns whether it was here.
    pub fn remove(&mut self, key: &str) -> bool {
        let Some((value, used)) = self.values.remove(key) else { return false };
        self.bytes -= weight(key, &value);
        self.used.remove(&used).is_some()
    }

    /// Removes all keys, but still knows how often they were read.
    pub fn clear(&mut self) {
        self.values.clear();
        self.used.clear();
        self.bytes = 0;
    }

    /// The present content.
    pub fn values(&self) -> impl Iterator<Item = (&String, &Datum)> {
        self.values.iter().map(|(key, (value, _))| (key, value))
    }

    fn places(&self, key: &str) -> impl Iterator<Item = usize> + use<> {
        // FNV-1a; its bits are mixed once more for each counter.
        let hash = causet_report::statistics::fnv1a(key.bytes());
        let counters = self.counters.len();
        (0..HASHES).map(move |at| {
            let mixed = (hash ^ u64::from(at)).wrapping_mul(0x9e37_79b9_7f4a_7c15);
            (mixed >> 32) as usize % counters
        })
    }

    fn count(&mut self, key: &str) {
        self.places(key).for_each(|at| self.counters[at] = self.counters[at].saturating_add(1));
        self.counted += 1;
        if self.counted >= SAMPLE * self.capacity.max(16) {
            self.counters.iter_mut().for_each(|counter| *counter /= 2);
            self.counted /= 2;
        }
    }

    fn frequency(&self, key: &str) -> u8 {
        self.places(key).map(|at| self.counters[at]).min().unwrap_or(0)
    }
}

/// A key is stored twice.
fn weight(key: &str, value: &Datum) -> usize {
    2 * key.len() + value.size()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(hot: &mut Hot, key: &str) -> bool {
        let found = hot.get(key).is_some();
        if !found {
            hot.offer(key, Datum::Text(key.to_owned()));
        }
        found
    }

    #[test]
    fn a_scan_does_not_replace_hot_keys() {
        let mut hot = Hot::new(3);
        for _ in 0..5 {
            for key in ["a", "b", "c"] {
                read(&mut hot, key);
            }
        }
        for cold in 0..50 {
            read(&mut hot, &format!("cold {cold}"));
        }
        assert!(["a", "b", "c"].into_iter().all(|key| read(&mut hot, key)));
    }

    #[test]
    fn a_new_hot_key_is_admitted_after_a_scan_has_filled_a_large_cache() {
        let mut hot = Hot::new(70_000);
        for cold in 0..70_000 {
            read(&mut hot, &format!("cold {cold}"));
        }
        assert!((0..10).any(|_| read(&mut hot, "hot")));
    }

    #[test]
    fn large_values_fill_the_cache_before_its_capacity() {
        let mut hot = Hot::new(1000);
        for key in 0..100 {
            hot.offer(&key.to_string(), Datum::Text("v".repeat(1 << 20)));
        }
        assert_eq!(hot.values().count(), (MAX_BYTES >> 20) - 1);
    }

    #[test]
    fn the_least_recently_used_key_makes_room_for_a_hotter_one() {
        let mut hot = Hot::new(2);
        for key in ["a", "b", "a", "c", "c", "c"] {
            read(&mut hot, key);
        }
        let keys: Vec<&String> = hot.values().map(|(key, _)| key).collect();
        assert_eq!(keys, ["a", "c"]);
        assert!(hot.remove("a") && !hot.remove("a"));
        hot.clear();
        assert!(!read(&mut hot, "c"));
    }
}
