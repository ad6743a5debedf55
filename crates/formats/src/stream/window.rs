//! A sliding window over a stream, for readers that look ahead.

use std::io::{self, Read};

/// How much of an input is searched for its first record.
pub(crate) const MAX_SEARCH_BYTES: usize = 32 << 20;

/// The least number of bytes that are read at once.
pub(crate) const BLOCK: usize = 256 << 10;

pub(crate) struct Window<R> {
    pub(crate) source: R,
    /// Input bytes from `offset` on; those before `at` are consumed.
    pub(crate) bytes: Vec<u8>,
    pub(crate) at: usize,
    offset: u64,
    pub(crate) has_ended: bool,
}

impl<R: Read> Window<R> {
    /// Reads from `source`, which is at this offset of its input.
    pub(crate) fn new(source: R, offset: u64) -> Self {
        Self { source, bytes: Vec::new(), at: 0, offset, has_ended: false }
    }

    /// The bytes that were read, but not consumed.
    pub(crate) fn rest(&self) -> &[u8] {
        &self.bytes[self.at..]
    }

    /// The offset of the rest in the input.
    pub(crate) fn offset(&self) -> u64 {
        self.offset + self.at as u64
    }

    /// Reads until the rest has `most` bytes, or the input ends.
    pub(crate) fn fill(&mut self, most: usize) -> io::Result<()> {
        if self.has_ended || self.rest().len() >= most {
            return Ok(());
        }
        self.bytes.drain(..self.at);
        self.offset += self.at as u64;
        self.at = 0;
        let more = (most - self.bytes.len()).max(BLOCK) as u64;
        self.has_ended = (self.source.by_ref().take(more).read_to_end(&mut self.bytes)? as u64) < more;
        Ok(())
    }
}
