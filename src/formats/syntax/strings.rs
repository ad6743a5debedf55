//! Shares the text of values that repeat.

use std::sync::Arc;

/// Cache of recent strings by hash, because most keys and keywords repeat.
pub(crate) struct Strings([Option<Arc<str>>; 256]);

impl Default for Strings {
    fn default() -> Self {
        Self([const { None }; 256])
    }
}

impl Strings {
    pub(crate) fn get(&mut self, text: &str) -> Arc<str> {
        let mix = |hash: u32, byte: u8| (hash ^ u32::from(byte)).wrapping_mul(0x0100_0193);
        let hash = text.bytes().take(32).fold(0x811c_9dc5, mix);
        let slot = &mut self.0[(hash >> 16 ^ hash) as usize % 256];
        match slot {
            Some(known) if **known == *text => known.clone(),
            _ => slot.insert(text.into()).clone(),
        }
    }
}
