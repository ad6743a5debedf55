//! A sliding window over a stream, for readers that look ahead.

use std::io::{self, Read};

/// How much of an input is searched for its first record.
pub(crate) const MAX_SEARCH_BYTES: usize = 32 << 20;

/// The least number of bytes that are read at once.
pub(crate) const BLOCK: usize = 256 << 10;

pub(crate) struct Window<R> {
    pub(crate) source: R,
    /// Input bytes from `offset` on, up to `end`; those before `at` are consumed. It never shrinks, so it is zeroed only once.
    pub(crate) buffer: Vec<u8>,
    pub(crate) at: usize,
    pub(crate) end: usize,
    offset: u64,
    pub(crate) has_ended: bool,
}

impl<R: Read> Window<R> {
    /// Reads from `source`, which is at this offset of its input.
    pub(crate) fn new(source: R, offset: u64) -> Self {
        Self { source, buffer: Vec::new(), at: 0, end: 0, offset, has_ended: false }
    }

    /// The bytes that were read, but not consumed.
    pub(crate) fn rest(&self) -> &[u8] {
        &self.buffer[self.at..self.end]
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
        self.buffer.copy_within(self.at..self.end, 0);
        self.offset += self.at as u64;
        (self.at, self.end) = (0, self.end - self.at);

        // `most` may be a damaged length, so the buffer only grows with what arrives.
        let wanted = most.max(self.end + BLOCK);
        while self.end < wanted && !self.has_ended {
            let room = self.end..self.end + BLOCK;
            if self.buffer.len() < room.end {
                self.buffer.resize(room.end, 0);
            }
            match self.source.read(&mut self.buffer[room]) {
                Ok(length) => (self.end, self.has_ended) = (self.end + length, length == 0),
                Err(error) if error.kind() == io::ErrorKind::Interrupted => {}
                Err(error) => return Err(error),
            }
        }
        Ok(())
    }
}
