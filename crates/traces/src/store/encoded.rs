//! Remembers resources and scopes by the bytes that they were read from. An exporter without batches repeats them with each
//! span, and they take several times as long to decode as the span.

use foldhash::HashMap;

/// The limit for data in which nothing comes again.
const MAX_BYTES: usize = 4 << 20;

/// The ids of some encoded resources or scopes.
#[derive(Debug, Default)]
pub struct EncodedIds<I> {
    ids: HashMap<Box<[u8]>, I>,
    bytes: usize,
}

impl<I: Copy> EncodedIds<I> {
    /// The id that these bytes got.
    #[inline]
    pub fn get(&self, encoded: &[u8]) -> Option<I> {
        self.ids.get(encoded).copied()
    }

    /// Remembers an id, and returns it.
    pub fn insert(&mut self, encoded: &[u8], id: I) -> I {
        if self.bytes + encoded.len() <= MAX_BYTES && self.ids.insert(encoded.into(), id).is_none() {
            self.bytes += encoded.len();
        }
        id
    }
}

/// The resources and scopes in one encoding.
#[derive(Debug, Default)]
pub struct Encoded {
    pub resources: EncodedIds<super::ResourceId>,
    pub scopes: EncodedIds<super::ScopeId>,
}
