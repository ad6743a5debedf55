//! Estimates how much memory a state takes, for any type: its hash visits everything in it.

use crate::history::Value;
use std::hash::{Hash, Hasher};

/// The allocator's overhead, or the header of shared data.
const HEADER: usize = 16;

/// Adds up memory instead of hashing.
#[derive(Default)]
struct Weight {
    bytes: usize,
    /// The last thing visited says which kind of value follows: its memory is counted.
    is_counted: bool,
    /// A list was visited. Texts in lists are those of the operations, which all states share.
    in_list: bool,
}

impl Weight {
    fn plain(&mut self, bytes: usize) {
        self.bytes += if std::mem::take(&mut self.is_counted) { 0 } else { bytes };
    }
}

impl Hasher for Weight {
    fn finish(&self) -> u64 {
        self.bytes as u64
    }
    /// Text, or numbers in a row.
    fn write(&mut self, bytes: &[u8]) {
        self.is_counted = false;
        self.bytes += if self.in_list { 0 } else { HEADER + bytes.len() };
    }
    fn write_isize(&mut self, _kind: isize) {
        self.bytes += size_of::<Value>();
        self.is_counted = true;
    }
    /// The length of a list.
    fn write_usize(&mut self, _length: usize) {
        self.bytes += HEADER;
        (self.is_counted, self.in_list) = (false, true);
    }
    fn write_u8(&mut self, _: u8) {
        self.is_counted = false;
    }
    fn write_u32(&mut self, _: u32) {
        self.plain(4);
    }
    fn write_u64(&mut self, _: u64) {
        self.plain(8);
    }
    fn write_u128(&mut self, _: u128) {
        self.plain(16);
    }
}

/// The approximate memory of a state in bytes, with what it points to.
pub(crate) fn weight<T: Hash>(state: &T) -> usize {
    let mut weight = Weight::default();
    state.hash(&mut weight);
    // What lies in the state itself was visited, too.
    size_of::<T>() + weight.bytes.saturating_sub(size_of::<T>())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn states_weigh_about_what_they_take() {
        let ints: Vec<Value> = (0..100).map(Value::Int).collect();
        let texts: Vec<Value> = (0..100).map(|_| Value::str("a text that every state shares")).collect();
        let pairs: Vec<(i64, Value)> = (0..100).map(|i| (i, Value::Int(i))).collect();
        for (estimated, real) in [
            (weight(&7i128), 16),
            (weight(&Value::Int(1)), 24),
            (weight(&Value::str(&"x".repeat(1000))), 1040),
            (weight(&ints), 24 + 2400 + 16),
            (weight(&texts), 24 + 2400 + 16),
            (weight(&pairs), 24 + 3200 + 16),
        ] {
            assert!(estimated.abs_diff(real) * 4 <= real, "{estimated} bytes instead of {real}");
        }
    }
}
