//! Stable sorts that share their code.
//!
//! The standard library compiles a sort of about 13 kB for each closure. These methods compute an order of positions in one of two
//! functions that are not generic, and only swap the items. They allocate, so a short slice in a hot loop keeps the standard sort.

use std::cmp::{Ordering, Reverse};

/// Stable sorts of a slice.
pub trait Sort<T> {
    /// Sorts by a comparison.
    fn order_by(&mut self, compare: impl FnMut(&T, &T) -> Ordering);

    /// Sorts by any key, which is computed once for each item.
    fn order_by_key<K: Ord>(&mut self, key: impl FnMut(&T) -> K);

    /// The same for a key of numbers, and as fast as the standard sort if it has at most 96 bits.
    fn order_by_number<K: NumericKey>(&mut self, key: impl FnMut(&T) -> K);
}

impl<T> Sort<T> for [T] {
    fn order_by(&mut self, mut compare: impl FnMut(&T, &T) -> Ordering) {
        if self.len() > 1 {
            let order = compared(self.len(), &mut |a, b| compare(&self[a], &self[b]));
            arrange(self, order);
        }
    }

    fn order_by_key<K: Ord>(&mut self, key: impl FnMut(&T) -> K) {
        if self.len() > 1 {
            let keys: Vec<K> = self.iter().map(key).collect();
            arrange(self, compared(keys.len(), &mut |a, b| keys[a].cmp(&keys[b])));
        }
    }

    fn order_by_number<K: NumericKey>(&mut self, mut key: impl FnMut(&T) -> K) {
        if const { K::BITS > u128::BITS - u32::BITS } {
            self.order_by_key(key);
        } else if !self.is_sorted_by_key(&mut key) {
            let mut keys = Vec::with_capacity(self.len());
            for item in &*self {
                keys.push(key(item).bits());
            }
            arrange(self, ascending(keys));
        }
    }
}

/// The positions up to `length`, in the order of a comparison.
#[inline(never)]
fn compared(length: usize, compare: &mut dyn FnMut(usize, usize) -> Ordering) -> Vec<usize> {
    let mut order: Vec<usize> = (0..length).collect();
    order.sort_by(|a, b| compare(*a, *b));
    order
}

/// The positions of keys of at most 96 bits, in their order.
#[inline(never)]
fn ascending(mut keys: Vec<u128>) -> Vec<usize> {
    if u32::try_from(keys.len()).is_err() {
        return compared(keys.len(), &mut |a, b| keys[a].cmp(&keys[b]));
    }
    for (position, key) in keys.iter_mut().enumerate() {
        *key = *key << u32::BITS | position as u128;
    }
    // Unlike the unstable sort, this one is quick on long runs, and times come nearly in order.
    keys.sort();
    keys.iter().map(|key| *key as u32 as usize).collect()
}

/// Moves the item from `order[place]` to each place.
fn arrange<T>(items: &mut [T], mut order: Vec<usize>) {
    for start in 0..order.len() {
        let mut place = start;
        loop {
            let from = std::mem::replace(&mut order[place], place);
            if from == start || from == place {
                break;
            }
            items.swap(place, from);
            place = from;
        }
    }
}

/// A key whose order is that of an unsigned number.
pub trait NumericKey: Ord {
    /// How many bits the number has.
    const BITS: u32;

    /// The number; only asked of a key of at most 96 bits.
    fn bits(self) -> u128;
}

macro_rules! integers {
    ($($integer:ty),+) => {$(
        impl NumericKey for $integer {
            const BITS: u32 = <$integer>::BITS;

            #[inline]
            fn bits(self) -> u128 {
                (self as i128 - <$integer>::MIN as i128) as u128
            }
        }
    )+};
}

integers!(u8, u16, u32, u64, usize, i32, i64);

impl NumericKey for bool {
    const BITS: u32 = 1;

    #[inline]
    fn bits(self) -> u128 {
        self.into()
    }
}

impl<K: NumericKey> NumericKey for Option<K> {
    const BITS: u32 = K::BITS + 1;

    fn bits(self) -> u128 {
        self.map_or(0, |key| key.bits() + 1)
    }
}

impl<K: NumericKey> NumericKey for Reverse<K> {
    const BITS: u32 = K::BITS;

    fn bits(self) -> u128 {
        1u128.unbounded_shl(K::BITS) - 1 - self.0.bits()
    }
}

impl<A: NumericKey, B: NumericKey> NumericKey for (A, B) {
    const BITS: u32 = A::BITS + B::BITS;

    fn bits(self) -> u128 {
        self.0.bits().unbounded_shl(B::BITS) | self.1.bits()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Each method gives the order of the standard stable sort, on items with many equal keys and with extreme ones.
    fn agrees<K: NumericKey>(key: impl Fn(i64, u32) -> K) {
        let numbers = [i64::MIN, -2, -1, 0, 1, 2, i64::MAX];
        let mut state = 1u64;
        for length in [0, 1, 2, 3, 7, 50, 500] {
            let mut draw = |below: usize| {
                state = state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
                (state >> 33) as usize % below
            };
            let items: Vec<_> = (0..length).map(|id| (numbers[draw(7)], [0, 1, u32::MAX][draw(3)], id)).collect();
            let key = |item: &(i64, u32, usize)| key(item.0, item.1);
            let [mut expected, mut a, mut b, mut c] = [(); 4].map(|()| items.clone());
            expected.sort_by_key(key);
            a.order_by(|x, y| key(x).cmp(&key(y)));
            b.order_by_key(key);
            c.order_by_number(key);
            assert_eq!([&a, &b, &c], [&expected; 3]);
        }
    }

    #[test]
    fn the_order_is_that_of_the_standard_sort() {
        agrees(|wide, _| wide);
        agrees(|wide, narrow| (wide, narrow));
        agrees(|wide, narrow| (Reverse(narrow), wide as u64));
        agrees(|wide, narrow| Reverse((narrow == 1, (narrow > 0).then_some(wide))));
        agrees(|wide, narrow| (Reverse(wide), narrow as usize));
    }
}
