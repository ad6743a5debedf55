//! The bytes of a table on their way to the parser of CSV, which knows only separators of one byte.
//!
//! Where runs of spaces separate columns, the last blank of each run becomes [`SPACES`]. So all positions stay as they are:
//!
//! ```text
//! 5   ann  cas [1, 2]  "a b"    becomes    5  ␟ann ␟cas␟[1, 2] ␟"a b"
//! ```

use crate::stream::at::At;
use crate::stream::lines::is_comment;
use std::collections::VecDeque;
use std::io::{self, BufRead, BufReader, Cursor, Read};

/// The separator that stands for a run of spaces: ASCII's unit separator.
pub(super) const SPACES: u8 = 0x1f;

pub(super) struct TableText<R> {
    inner: BufReader<R>,
    /// The rest of the present line, if spaces separate the columns.
    line: Option<Cursor<Vec<u8>>>,
    /// How many reads have found no more bytes. The first one gives the parser a line feed, which ends any row but a quoted one.
    reads_at_end: usize,
    /// The positions of the first byte and of the next one.
    start: At,
    reached: At,
    is_within_line: bool,
    /// Where the lines begin that are not empty, from the present row on.
    line_starts: VecDeque<At>,
}

impl<R: Read> TableText<R> {
    pub(super) fn new(inner: R, has_spaces: bool, start: At) -> Self {
        Self {
            inner: BufReader::new(inner),
            line: has_spaces.then(Cursor::default),
            reads_at_end: 0,
            start,
            reached: start,
            is_within_line: false,
            line_starts: VecDeque::new(),
        }
    }

    /// The position of the row that the parser began to read at this offset. The parser's own position is before the empty
    /// lines that it passes, and before the line feed of a CRLF.
    pub(super) fn row_start(&mut self, offset: u64) -> At {
        while self.line_starts.front().is_some_and(|at| at.byte < self.start.byte + offset) {
            self.line_starts.pop_front();
        }
        self.line_starts.front().copied().unwrap_or(self.reached)
    }

    fn note_lines(&mut self, bytes: &[u8]) {
        let mut from = 0;
        for end in memchr::memchr2_iter(b'\n', b'\r', bytes).chain([bytes.len()]) {
            if end > from && !self.is_within_line {
                self.line_starts.push_back(self.reached);
                self.is_within_line = true;
            }
            self.reached.byte += (end - from) as u64;

            if let Some(line_break) = bytes.get(end) {
                self.reached =
                    At { line: self.reached.line + u64::from(*line_break == b'\n'), byte: self.reached.byte + 1 };
                self.is_within_line = false;
            }
            from = end + 1;
        }
    }

    /// Whether a read has found no more bytes.
    pub(super) fn has_ended(&self) -> bool {
        self.reads_at_end > 0
    }

    /// Whether the row that was just read ends within quotes.
    pub(super) fn has_ended_in_quotes(&self) -> bool {
        self.reads_at_end > 1
    }
}

impl<R: Read> Read for TableText<R> {
    fn read(&mut self, buf: &mut [u8]) -> io::Result<usize> {
        let length = match &mut self.line {
            None => self.inner.read(buf)?,
            Some(line) => {
                if line.fill_buf()?.is_empty() {
                    let mut next = Vec::new();
                    self.inner.read_until(b'\n', &mut next)?;
                    *line = Cursor::new(with_spaces_separated(&next));
                }
                line.read(buf)?
            }
        };

        self.note_lines(&buf[..length]);
        if length > 0 || buf.is_empty() {
            return Ok(length);
        }

        self.reads_at_end += 1;
        if self.has_ended_in_quotes() {
            return Ok(0);
        }
        buf[0] = b'\n';
        Ok(1)
    }
}

/// A text with [`SPACES`] before each cell but the first of its line.
pub(super) fn with_spaces_separated(text: &[u8]) -> Vec<u8> {
    let mut text = text.to_vec();
    for line in text.split_mut(|byte| matches!(byte, b'\n' | b'\r')).filter(|line| !is_comment(line)) {
        let mut end = 0;
        while let Some(blanks) = line[end..].iter().position(|byte| !byte.is_ascii_whitespace()) {
            let start = end + blanks;
            if end > 0 {
                line[start - 1] = SPACES;
            }
            end = start + cell_length(&line[start..]);
        }
    }
    text
}

/// A cell ends at a blank. If it begins with a quote or a bracket, it first has to close that, or else takes the whole line.
fn cell_length(text: &[u8]) -> usize {
    let is_enclosed = matches!(text[0], b'"' | b'[' | b'{' | b'(');
    let (mut depth, mut is_quoted) = (0_usize, false);
    for (at, byte) in text.iter().enumerate() {
        match byte {
            b'"' if is_enclosed => is_quoted = !is_quoted,
            _ if is_quoted => {}
            b'[' | b'{' | b'(' if is_enclosed => depth += 1,
            b']' | b'}' | b')' => depth = depth.saturating_sub(1),
            _ if depth == 0 && byte.is_ascii_whitespace() => return at,
            _ => {}
        }
    }
    text.len()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn quotes_and_brackets_keep_their_spaces() {
        for (text, expected) in [
            ("  5   ann\tcas [1, [2 3]]  \"a ] b\" \"\" \r\n", "  5  |ann|cas|[1, [2 3]] |\"a ] b\"|\"\" \r\n"),
            ("# a comment\nit's a[ b", "# a comment\nit's|a[|b"),
        ] {
            let separated = String::from_utf8(with_spaces_separated(text.as_bytes())).unwrap();
            assert_eq!(separated.replace(char::from(SPACES), "|"), expected);
        }
    }
}
