//! Reads JSON token by token, from memory or through a sliding window over an input of any size.
//!
//! The window grows only for a value that the caller asks for as a whole. After an error, the stream is at the byte that
//! caused it.

use super::json_cursor::JsonCursor;
use serde::Deserialize;
use serde::de::{Error as _, IgnoredAny};
use serde_json::{Deserializer, Error, Result};
use std::borrow::Cow;
use std::io::{self, Read};

/// A value up to this size is never cut by the end of the window.
const LOOKAHEAD_BYTES: usize = 256 << 10;

pub(crate) struct JsonStream<'t> {
    window: Cow<'t, [u8]>,
    /// The number of consumed bytes in the window.
    at: usize,
    /// The offset of the window in the input.
    offset: u64,
    /// The line number after the first `counted` bytes of the window.
    line: u64,
    counted: usize,
    /// `None` once the window reaches the end of the input.
    source: Option<&'t mut dyn Read>,
    /// Why the input ended early. What was read before is still parsed.
    pub(crate) failure: Option<io::Error>,
}

/// Whether a line with this first byte begins a document. Nested values are indented.
pub(crate) fn starts_document(byte: u8) -> bool {
    byte == b'{' || byte == b'['
}

impl<'t> JsonStream<'t> {
    /// Reads a text that begins at this offset and line of its input.
    #[inline]
    pub(crate) fn of_text(text: &'t [u8], offset: u64, line: u64) -> Self {
        Self { window: Cow::Borrowed(text), at: 0, offset, line, counted: 0, source: None, failure: None }
    }

    /// Reads a source that is at this offset and line.
    pub(crate) fn of_source(source: &'t mut dyn Read, offset: u64, line: u64) -> Self {
        Self { window: Cow::Owned(Vec::new()), at: 0, offset, line, counted: 0, source: Some(source), failure: None }
    }

    #[inline]
    pub(crate) fn is_in_memory(&self) -> bool {
        matches!(self.window, Cow::Borrowed(_))
    }

    #[inline]
    pub(crate) fn offset(&self) -> u64 {
        self.offset + self.at as u64
    }

    #[inline]
    pub(crate) fn line(&mut self) -> u64 {
        if self.counted < self.at {
            self.line += memchr::memchr_iter(b'\n', &self.window[self.counted..self.at]).count() as u64;
            self.counted = self.at;
        }
        self.line
    }

    /// The unconsumed bytes: at least [`LOOKAHEAD_BYTES`], unless the input ends before.
    #[inline(always)]
    pub(crate) fn rest(&mut self) -> &[u8] {
        if self.source.is_some() && self.window.len() - self.at < LOOKAHEAD_BYTES {
            self.read_more();
        }
        &self.window[self.at..]
    }

    /// Drops the consumed bytes, and at least doubles the others.
    #[cold]
    fn read_more(&mut self) {
        self.line();
        let Some(source) = self.source.take() else { return };

        // The last consumed byte tells whether the next one begins a line.
        let dropped = self.at.saturating_sub(1);
        let window = self.window.to_mut();
        window.drain(..dropped);
        self.offset += dropped as u64;
        self.at -= dropped;
        self.counted = self.at;

        let wanted = window.len().max(3 * LOOKAHEAD_BYTES);
        match Read::take(&mut *source, wanted as u64).read_to_end(window) {
            Ok(length) if length == wanted => self.source = Some(source),
            Ok(_) => {}
            Err(error) => self.failure = Some(error),
        }
    }

    #[inline(always)]
    pub(crate) fn advance(&mut self, length: usize) {
        self.at += length;
    }

    /// Consumes some bytes and returns them; as a copy if the window may move on.
    #[inline(always)]
    pub(crate) fn keep(&mut self, length: usize) -> Cow<'t, [u8]> {
        let range = self.at..self.at + length;
        self.at += length;
        match self.window {
            Cow::Borrowed(text) => Cow::Borrowed(&text[range]),
            Cow::Owned(ref window) => Cow::Owned(window[range].to_vec()),
        }
    }

    /// Consumes white space, and returns the byte after it.
    #[inline(always)]
    pub(crate) fn peek(&mut self) -> Option<u8> {
        match self.window.get(self.at) {
            Some(&byte) if byte > b' ' => Some(byte),
            _ => self.after_space(),
        }
    }

    #[cold]
    fn after_space(&mut self) -> Option<u8> {
        loop {
            match self.window.get(self.at) {
                Some(b' ' | b'\t' | b'\n' | b'\r') => self.at += 1,
                Some(&byte) => return Some(byte),
                None if self.source.is_some() => self.read_more(),
                None => return None,
            }
        }
    }

    /// Consumes this byte, if it is next.
    #[inline(always)]
    pub(crate) fn took(&mut self, byte: u8) -> bool {
        match self.peek() {
            Some(next) if next == byte => self.at += 1,
            _ => return false,
        }
        true
    }

    /// Consumes a comma (`true`), or the bracket that ends an object or a list (`false`).
    #[inline(always)]
    pub(crate) fn has_more(&mut self, close: u8) -> Result<bool> {
        let has_more = match self.peek() {
            Some(b',') => true,
            Some(next) if next == close => false,
            _ => return Err(self.expected(if close == b']' { "`,` or `]`" } else { "`,` or `}`" })),
        };
        self.at += 1;
        Ok(has_more)
    }

    /// Consumes a field name and its colon, and returns what `classify` makes of the name.
    pub(crate) fn name<T>(&mut self, classify: impl FnOnce(&[u8]) -> T) -> Result<T> {
        self.peek();
        let mut cursor = JsonCursor { text: self.rest(), at: 0 };
        let class = cursor.string().map(|name| classify(&name));
        let length = cursor.at;
        let class = class.ok_or_else(|| self.expected("a field name in quotes"))?;

        self.at += length;
        if self.took(b':') { Ok(class) } else { Err(self.expected("`:`")) }
    }

    #[cold]
    pub(crate) fn expected(&mut self, what: &str) -> Error {
        let end = if self.peek().is_none() { ", but the text ends" } else { "" };
        Error::custom(format_args!("expected {what}{end}"))
    }

    /// Brings the next value into the window, and returns its length. If `is_lenient`, an object may contain syntax
    /// errors, such as `NaN`, as long as its brackets match.
    pub(crate) fn delimit(&mut self, is_lenient: bool) -> Result<usize> {
        self.peek();
        loop {
            let error = match value_length(self.rest()) {
                Ok(length) => return Ok(length),
                Err(error) => error,
            };

            let rest = &self.window[self.at..];
            let reached = if error.is_eof() { rest.len() } else { reached(&error, rest).saturating_sub(1) };
            let horizon = reached + LOOKAHEAD_BYTES;
            if self.source.is_some() && rest.len() < horizon {
                self.read_more();
            } else if is_lenient && let Some(length) = balanced_length(&rest[..horizon.min(rest.len())]) {
                return Ok(length);
            } else {
                self.at += reached;
                return Err(error);
            }
        }
    }

    /// Consumes a value of any size without holding it in memory.
    pub(crate) fn skip_value(&mut self) -> Result<()> {
        // serde_json reads one byte past a number, but stops exactly at the end of these.
        if matches!(self.peek(), Some(b'{' | b'[' | b'"')) && self.source.is_some() {
            let skipped = IgnoredAny::deserialize(&mut Deserializer::from_reader(&mut *self));
            return skipped.map(drop).inspect_err(|error| self.at -= usize::from(!error.is_eof()));
        }
        self.delimit(false).map(|length| self.advance(length))
    }

    /// Consumes the rest of the line, with its line feed.
    pub(crate) fn skip_line(&mut self) {
        while !self.rest().is_empty() {
            match memchr::memchr(b'\n', self.rest()) {
                Some(feed) => return self.advance(feed + 1),
                None => self.at = self.window.len(),
            }
        }
    }

    /// Moves on to a line that begins a document, unless the stream is there already.
    pub(crate) fn skip_to_document(&mut self) {
        while let Some(&byte) = self.rest().first() {
            if starts_document(byte) && self.window[..self.at].ends_with(b"\n") {
                return;
            }
            self.skip_line();
        }
    }
}

impl Read for JsonStream<'_> {
    #[inline]
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let length = self.rest().read(buffer)?;
        self.at += length;
        Ok(length)
    }
}

/// The length of the well-formed value at the start of a text.
fn value_length(text: &[u8]) -> Result<usize> {
    let mut values = Deserializer::from_slice(text).into_iter::<IgnoredAny>();
    values.next().unwrap_or_else(|| Err(Error::custom("expected a value, but the text ends")))?;
    Ok(values.byte_offset())
}

/// The length of the object at the start of a text, judged only by quotes and brackets.
fn balanced_length(text: &[u8]) -> Option<usize> {
    if !text.starts_with(b"{") {
        return None;
    }

    let mut closers = Vec::new();
    let (mut is_in_string, mut is_escaped) = (false, false);
    for (at, &byte) in text.iter().enumerate() {
        match byte {
            // A truncated object must not swallow the next document.
            b'\n' if text.get(at + 1).copied().is_some_and(starts_document) => return None,
            _ if is_escaped => is_escaped = false,
            b'"' => is_in_string = !is_in_string,
            _ if is_in_string => is_escaped = byte == b'\\',
            b'{' => closers.push(b'}'),
            b'[' => closers.push(b']'),
            b'}' | b']' => _ = closers.pop_if(|closer| *closer == byte)?,
            _ => {}
        }
        if closers.is_empty() {
            return Some(at + 1);
        }
    }
    None
}

/// The number of bytes that serde_json had read when the error occurred.
fn reached(error: &Error, text: &[u8]) -> usize {
    let feed = error.line().checked_sub(2).and_then(|feeds| memchr::memchr_iter(b'\n', text).nth(feeds));
    feed.map_or(0, |feed| feed + 1) + error.column()
}
