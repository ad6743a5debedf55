//! Shares the text of values that repeat.

use std::sync::Arc;

const FEWEST: usize = 256;
const MOST: usize = 1 << 14;

/// Cache of recent strings by hash, because most keys and keywords repeat. It grows while they push each other out.
pub(crate) struct Strings {
    /// Their number is a power of two.
    slots: Vec<Option<Arc<str>>>,
    misses: usize,
}

impl Default for Strings {
    fn default() -> Self {
        Self { slots: vec![None; FEWEST], misses: 0 }
    }
}

impl Strings {
    #[inline]
    fn slot(&self, text: &[u8]) -> usize {
        let mix = |hash: u32, byte: &u8| (hash ^ u32::from(*byte)).wrapping_mul(0x0100_0193);
        let hash = text.iter().take(32).fold(0x811c_9dc5, mix);
        (hash >> 16 ^ hash) as usize & (self.slots.len() - 1)
    }

    /// The string with these bytes, if it is in the cache.
    #[inline]
    pub(crate) fn known(&self, text: &[u8]) -> Option<Arc<str>> {
        self.slots[self.slot(text)].as_ref().filter(|known| known.as_bytes() == text).cloned()
    }

    #[inline]
    pub(crate) fn get(&mut self, text: &str) -> Arc<str> {
        self.known(text.as_bytes()).unwrap_or_else(|| self.insert(text))
    }

    fn insert(&mut self, text: &str) -> Arc<str> {
        let at = self.slot(text.as_bytes());
        let new = self.slots[at].insert(text.into()).clone();
        self.misses += 1;
        if self.misses > 2 * self.slots.len() && self.slots.len() < MOST {
            *self = Self { slots: vec![None; 4 * self.slots.len()], misses: 0 };
        }
        new
    }
}
