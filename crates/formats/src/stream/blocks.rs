//! Reads an input in blocks that several threads can decode. Their buffers are used again, because new ones would have to be
//! filled with zeros.

use crate::Source;
use std::io::{self, Read};
use std::ops::Deref;
use std::sync::{Arc, Mutex, PoisonError};

/// The number of bytes that one task should decode.
pub(crate) const BLOCK: usize = 1 << 20;

/// The buffers of blocks that were decoded.
type Spare = Arc<Mutex<Vec<Vec<u8>>>>;

pub(crate) struct Blocks<'s> {
    pub(crate) source: &'s mut Source,
    /// Begins with `length` bytes that were read, but are not part of a block yet.
    buffer: Vec<u8>,
    length: usize,
    /// An error of the source, until everything that was read before it is part of a block.
    error: Option<io::Error>,
    spare: Spare,
}

/// A part of the input.
pub(crate) struct Block {
    buffer: Vec<u8>,
    length: usize,
    spare: Spare,
}

impl Deref for Block {
    type Target = [u8];
    fn deref(&self) -> &[u8] {
        &self.buffer[..self.length]
    }
}

impl Drop for Block {
    fn drop(&mut self) {
        if self.buffer.len() <= 2 * BLOCK {
            let buffer = std::mem::take(&mut self.buffer);
            self.spare.lock().unwrap_or_else(PoisonError::into_inner).push(buffer);
        }
    }
}

impl<'s> Blocks<'s> {
    pub(crate) fn new(source: &'s mut Source) -> Self {
        Self { source, buffer: Vec::new(), length: 0, error: None, spare: Spare::default() }
    }

    /// What was read after the last block.
    pub(crate) fn rest(&self) -> &[u8] {
        &self.buffer[..self.length]
    }

    /// Reads until the rest has this size. Returns whether the input ended before.
    pub(crate) fn fill(&mut self, size: usize) -> io::Result<bool> {
        if self.buffer.len() < size / 2 {
            // The allocator has zeros at no cost. Writing them would take longer than decoding a small input.
            let mut larger = vec![0; size];
            larger[..self.length].copy_from_slice(self.rest());
            self.buffer = larger;
        }
        self.buffer.resize(self.buffer.len().max(size), 0);
        while self.length < size && self.error.is_none() {
            match self.source.read(&mut self.buffer[self.length..size]) {
                Ok(0) => break,
                Ok(read) => self.length += read,
                Err(error) => self.error = Some(error),
            }
        }
        self.error.take_if(|_| self.length == 0).map_or(Ok(self.length < size), Err)
    }

    /// Adds bytes that are not from this input to the rest.
    pub(crate) fn append(&mut self, bytes: &[u8]) {
        self.buffer.truncate(self.length);
        self.buffer.extend_from_slice(bytes);
        self.length = self.buffer.len();
    }

    /// The first bytes of the rest.
    pub(crate) fn take(&mut self, length: usize) -> Block {
        let mut next = self.spare.lock().unwrap_or_else(PoisonError::into_inner).pop().unwrap_or_default();
        let rest = &self.buffer[length..self.length];
        next.resize(next.len().max(rest.len()), 0);
        next[..rest.len()].copy_from_slice(rest);
        self.length = rest.len();
        Block { buffer: std::mem::replace(&mut self.buffer, next), length, spare: self.spare.clone() }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    struct Broken;

    impl Read for Broken {
        fn read(&mut self, _: &mut [u8]) -> io::Result<usize> {
            Err(io::Error::other("the disk is gone"))
        }
    }

    #[test]
    fn what_was_read_before_an_error_is_kept() {
        let mut source = Source::decoded(Box::new(io::Cursor::new("before").chain(Broken)), None);
        let mut blocks = Blocks::new(&mut source);
        assert!(blocks.fill(100).unwrap());
        assert_eq!(&*blocks.take(6), b"before");
        assert_eq!(blocks.fill(100).unwrap_err().to_string(), "the disk is gone");
    }
}
