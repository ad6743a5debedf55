//! Reads an input in blocks of complete lines, for line-based formats.
//!
//! A block is large enough to be parsed by several threads; memory holds one block plus the longest line. Lines longer
//! than the limit for a value are reported and skipped, so that a damaged file can't exhaust memory.

use super::at::{At, BOM};
use crate::{Reading, Source};
use std::io::{self, Read};

pub(crate) const BLOCK: usize = 2 << 20;
/// One thread has nothing to share, and a smaller block stays in the processor's cache.
const BLOCK_OF_ONE_THREAD: usize = 128 << 10;

/// The size of a [`Chunk`]. What is parsed from it should still be in the processor's cache when it is stored.
pub(crate) const CHUNK: usize = 64 << 10;

/// Complete lines that one thread parses.
#[derive(Clone, Copy)]
pub(crate) struct Chunk<'a> {
    pub(crate) at: At,
    pub(crate) bytes: &'a [u8],
}

impl Chunk<'_> {
    /// Divides lines into chunks of the usual size.
    pub(crate) fn divided(mut self) -> impl Iterator<Item = Self> {
        std::iter::from_fn(move || {
            let size = CHUNK.min(self.bytes.len());
            let feed = memchr::memchr(b'\n', &self.bytes[size.checked_sub(1)?..]);
            let (bytes, rest) = self.bytes.split_at(feed.map_or(self.bytes.len(), |feed| size + feed));
            let chunk = Self { at: self.at, bytes };
            self = Self { at: self.at.after(bytes), bytes: rest };
            Some(chunk)
        })
    }
}

pub(crate) enum Piece<'a> {
    /// Complete lines. Only the last line of the input may lack a line feed.
    Lines { at: At, bytes: &'a [u8] },
    /// A line that is too long began here and was skipped.
    TooLong { at: At, reason: String },
}

/// Reads a source block by block.
pub(crate) struct Lines<'s> {
    source: &'s mut Source,
    buffer: Vec<u8>,
    /// Number of buffer bytes already returned.
    used: usize,
    /// The position of the buffer's first byte.
    at: At,
    block: usize,
    ended: bool,
}

impl<'s> Lines<'s> {
    pub(crate) fn new(source: &'s mut Source) -> Self {
        Self::with_block(source, if rayon::current_num_threads() == 1 { BLOCK_OF_ONE_THREAD } else { BLOCK })
    }

    fn with_block(source: &'s mut Source, block: usize) -> Self {
        Self { at: source.at(), source, buffer: Vec::new(), used: 0, block, ended: false }
    }

    /// The next block, or `None` at the end.
    pub(crate) fn next(&mut self) -> io::Result<Option<Piece<'_>>> {
        self.drop_used();
        let (limits, mut searched) = (self.source.options().limits, 0_usize);
        loop {
            self.fill()?;
            let from = std::mem::replace(&mut searched, self.buffer.len());
            let end = match memchr::memrchr(b'\n', &self.buffer[from..]) {
                Some(feed) => from + feed + 1,
                None if self.ended => self.buffer.len(),
                None if self.buffer.len() > limits.value_bytes => {
                    let at = self.at;
                    self.pass_line()?;
                    return Ok(Some(Piece::TooLong { at, reason: limits.too_large("a line") }));
                }
                None => continue,
            };
            if end == 0 {
                return Ok(None);
            }
            self.used = end;
            return Ok(Some(Piece::Lines { at: self.at, bytes: &self.buffer[..end] }));
        }
    }

    fn drop_used(&mut self) {
        self.at = self.at.after(&self.buffer[..self.used]);
        self.buffer.drain(..self.used);
        self.used = 0;
    }

    fn fill(&mut self) -> io::Result<()> {
        let read = self.source.by_ref().take(self.block as u64).read_to_end(&mut self.buffer)?;
        self.ended |= read == 0;
        Ok(())
    }

    fn pass_line(&mut self) -> io::Result<()> {
        loop {
            self.used = self.buffer.len();
            self.drop_used();
            self.fill()?;
            if let Some(feed) = memchr::memchr(b'\n', &self.buffer) {
                self.used = feed + 1;
                return Ok(());
            }
            if self.ended {
                return Ok(());
            }
        }
    }
}

/// Passes each line to `read`; a line that is too long is skipped.
pub(crate) fn read_lines(
    source: &mut Source,
    into: &mut Reading,
    mut read: impl FnMut(At, &[u8], &mut Reading),
) -> io::Result<()> {
    let mut lines = Lines::new(source);
    while let Some(piece) = lines.next()? {
        match piece {
            Piece::Lines { at, bytes } => each_line(at, bytes).for_each(|(at, line)| read(at, line, into)),
            Piece::TooLong { at, reason } => into.skipped.push(at, reason),
        }
    }
    Ok(())
}

/// Whether a line is a comment, or the fence of a block of code in Markdown.
pub(crate) fn is_comment(line: &[u8]) -> bool {
    match line.trim_ascii() {
        [b'#', next, ..] => next.is_ascii_alphabetic() || b" \t\r\n#!-=".contains(next),
        text => text == b"#" || text.starts_with(b"//") || text.starts_with(b"```"),
    }
}

/// Whether the first line that is not blank begins like a JSON object or array.
pub(crate) fn begins_with_bracket(head: &[u8]) -> bool {
    each_line(At::START, head).next().is_some_and(|(_, line)| matches!(line.trim_ascii_start(), [b'{' | b'[', ..]))
}

/// Each line with its position, without the line feed; skips blank lines. Where files were concatenated, a line may
/// begin with a byte order mark, which is removed.
pub(crate) fn each_line(at: At, bytes: &[u8]) -> impl Iterator<Item = (At, &[u8])> {
    let (mut next, mut from) = (at, 0);
    let lines = std::iter::from_fn(move || {
        let rest = bytes.get(from..).filter(|rest| !rest.is_empty())?;
        let feed = memchr::memchr(b'\n', rest);
        let (at, length) = (next, feed.map_or(rest.len(), |feed| feed + 1));
        next = At { line: at.line + u64::from(feed.is_some()), byte: at.byte + length as u64 };
        from += length;
        let line = rest[..length].trim_ascii_end();
        Some(line.strip_prefix(BOM).map_or((at, line), |text| (at.after(BOM), text)))
    });
    lines.filter(|(_, text)| !text.trim_ascii_start().is_empty())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn all(text: &str, block: usize) -> Vec<(u64, u64, String)> {
        let mut source = Source::memory(text);
        let mut lines = Lines::with_block(&mut source, block);
        let mut found = Vec::new();
        while let Some(piece) = lines.next().unwrap() {
            let Piece::Lines { at, bytes } = piece else { panic!("no line is too long") };
            for (at, line) in each_line(at, bytes) {
                found.push((at.line, at.byte, String::from_utf8_lossy(line).into_owned()));
            }
        }
        found
    }

    #[test]
    fn places_do_not_depend_on_blocks() {
        let text = "\u{feff}one\r\n\n  \n two\nthree, a longer line\nlast";
        let expected = [(1, 3, "one"), (4, 12, " two"), (5, 17, "three, a longer line"), (6, 38, "last")];
        for block in [1, 2, 3, 5, 7, 1000] {
            let found = all(text, block);
            let found: Vec<_> = found.iter().map(|(line, byte, text)| (*line, *byte, text.as_str())).collect();
            assert_eq!(found, expected, "blocks of {block}");
        }
        assert_eq!(all("", 10), []);
    }

    #[test]
    fn a_line_without_end_does_not_fill_the_memory() {
        let long = [vec![b'x'; 37 * BLOCK], b"\nnext\n".to_vec()].concat();
        let mut source = Source::memory(long);
        let mut lines = Lines::new(&mut source);
        assert!(matches!(lines.next().unwrap(), Some(Piece::TooLong { at: At::START, .. })));
        assert!(lines.buffer.len() <= BLOCK);
        let Some(Piece::Lines { at, bytes }) = lines.next().unwrap() else { panic!("a line follows") };
        assert_eq!((at.line, bytes), (2, &b"next\n"[..]));
        assert!(lines.next().unwrap().is_none());
    }
}
