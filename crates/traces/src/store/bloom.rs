//! Hashes that come several times, found with a few bits for each one (Bloom filters) instead of a hash table: most inputs
//! repeat little, and memory is what such a search waits for.

/// The hashes that come several times, and a few others.
pub(super) struct Again(Option<Bits>);

impl Again {
    /// Finds them among `count` hashes.
    pub(super) fn among(count: usize, hashes: impl Iterator<Item = u64>) -> Self {
        let mut seen = Bits::new(count);
        let again: Vec<u64> = hashes.filter(|&hash| seen.insert(hash)).map(|hash| hash.rotate_left(23)).collect();
        let mut bits = (!again.is_empty()).then(|| Bits::new(again.len()));
        bits.iter_mut().for_each(|bits| again.iter().for_each(|&hash| _ = bits.insert(hash)));
        Self(bits)
    }

    pub(super) fn has(&self, hash: u64) -> bool {
        self.0.as_ref().is_some_and(|bits| bits.contains(hash.rotate_left(23)))
    }
}

/// A set of hashes with false positives.
struct Bits(Vec<u64>);

impl Bits {
    fn new(hashes: usize) -> Self {
        Self(vec![0; (hashes / 2).next_power_of_two()])
    }

    /// The word and the two bits of a hash.
    fn place(&self, hash: u64) -> (usize, u64) {
        ((hash >> 32) as usize & (self.0.len() - 1), 1 << (hash >> 26 & 63) | 1 << (hash >> 20 & 63))
    }

    fn contains(&self, hash: u64) -> bool {
        let (word, bits) = self.place(hash);
        self.0[word] & bits == bits
    }

    /// Adds a hash; returns whether the set may already have contained it.
    fn insert(&mut self, hash: u64) -> bool {
        let known = self.contains(hash);
        let (word, bits) = self.place(hash);
        self.0[word] |= bits;
        known
    }
}
