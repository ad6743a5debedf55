//! Numbers the values of a history.

use super::Value;
use crate::intern::HASHER;
use foldhash::fast::FixedState;
use hashbrown::hash_table::Entry;
use hashbrown::{HashMap, HashTable};
use std::borrow::Borrow;
use std::hash::BuildHasher;

/// Numbers for values, in order of first appearance. Most values are small integers, found without
/// hashing, or integers. `V` is a value or a reference to one.
pub(crate) struct Numbers<V> {
    next: u32,
    expected: usize,
    /// By small integer: its number and one, or 0.
    small: Vec<u32>,
    ints: HashMap<i64, u32, FixedState>,
    others: HashTable<(u32, V)>,
}

impl<V: Borrow<Value>> Numbers<V> {
    /// Creates a table for about this many values.
    pub(crate) fn with_capacity(expected: usize) -> Self {
        let ints = HashMap::with_hasher(HASHER);
        Self { next: 0, expected, small: Vec::new(), ints, others: HashTable::new() }
    }

    /// The number of a value.
    #[inline]
    pub(crate) fn of(&mut self, value: V) -> u32 {
        let Value::Int(int) = value.borrow() else { return self.other(value) };
        self.of_int(*int)
    }

    /// The number of an integer.
    #[inline]
    pub(crate) fn of_int(&mut self, int: i64) -> u32 {
        match usize::try_from(int).ok().and_then(|at| self.small.get(at)) {
            Some(&known) if known != 0 => known - 1,
            _ => self.new_int(int),
        }
    }

    /// The number of an integer that is not among the small ones, or not yet.
    fn new_int(&mut self, int: i64) -> u32 {
        if let Some(&known) = self.ints.get(&int) {
            return known;
        }
        let number = self.next;
        self.next += 1;
        // The table of small integers is no larger than a few times the values.
        let most = 4 * self.expected.max(number as usize) + 256;
        match usize::try_from(int).ok().filter(|&int| int < most) {
            Some(at) => {
                if at >= self.small.len() {
                    self.small.resize((at + 1).next_power_of_two().max(64), 0);
                }
                self.small[at] = number + 1;
            }
            None => {
                if self.ints.is_empty() {
                    self.ints.reserve(self.expected);
                }
                self.ints.insert(int, number);
            }
        }
        number
    }

    fn other(&mut self, value: V) -> u32 {
        let hash = |value: &Value| HASHER.hash_one(value);
        let own = value.borrow();
        match self.others.entry(hash(own), |known| known.1.borrow() == own, |known| hash(known.1.borrow())) {
            Entry::Occupied(known) => known.get().0,
            Entry::Vacant(free) => {
                let number = self.next;
                self.next += 1;
                free.insert((number, value));
                number
            }
        }
    }

    /// The number of a value, if it has one.
    pub(crate) fn find(&self, value: &Value) -> Option<u32> {
        let Value::Int(int) = value else {
            let is_it = |known: &(u32, V)| known.1.borrow() == value;
            return self.others.find(HASHER.hash_one(value), is_it).map(|known| known.0);
        };
        let small = usize::try_from(*int).ok().and_then(|at| self.small.get(at)?.checked_sub(1));
        small.or_else(|| self.ints.get(int).copied())
    }

    /// How many there are.
    pub(crate) fn len(&self) -> usize {
        self.next as usize
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn values_are_numbered_as_they_appear() {
        let values = [Value::Int(7), Value::Nil, Value::Int(-7), Value::Int(i64::MAX), Value::str("7"), Value::Int(0)];
        let mut numbers = Numbers::<&Value>::with_capacity(2);
        for _ in 0..2 {
            assert!(values.iter().map(|value| numbers.of(value)).eq(0..6));
        }
        assert!(values.iter().map(|value| numbers.find(value)).eq((0..6).map(Some)));
        assert_eq!((numbers.find(&Value::Int(8)), numbers.find(&Value::Bool(true)), numbers.len()), (None, None, 6));
    }
}
