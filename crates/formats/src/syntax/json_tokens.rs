//! The tokens of one line of JSON, for a reader that knows which names to expect and leaves errors to another parser.
//!
//! Plain texts, small integers and null are read here. Everything else goes to [`Json`], so both accept the same values.
//! All methods are inlined and none lends `self` to a call, so that the position can stay in a register.

use super::cell::{Cell, CellSource};
use super::json_cursor::plain_length;
use super::values::{Json, small_integer};
use causet_checkers::history::Value;

/// The name of a field, in a form that one comparison finds.
pub(crate) struct FieldName {
    text: Box<str>,
    /// The name with its quotes and the colon, and the bits that they take.
    head: u128,
    mask: u128,
}

impl FieldName {
    pub(crate) fn new(text: &str) -> Self {
        let written = format!("\"{text}\":");
        let is_plain = plain_length(&written.as_bytes()[1..]) == text.len();
        // Nothing matches a long name, or one with escapes.
        let mask = [u8::MAX; 16].get(..written.len()).filter(|_| is_plain).map_or(0, head_of);
        Self { text: text.into(), head: head_of(written.as_bytes()), mask }
    }

    pub(crate) fn text(&self) -> &str {
        &self.text
    }
}

/// The first 16 bytes, filled up with zeros.
#[inline(always)]
fn head_of(bytes: &[u8]) -> u128 {
    if let Some(head) = bytes.first_chunk() {
        return u128::from_le_bytes(*head);
    }
    match bytes.first_chunk().zip(bytes.last_chunk()) {
        // The two overlap in equal bytes.
        Some((first, last)) => {
            u128::from(u64::from_le_bytes(*first)) | u128::from(u64::from_le_bytes(*last)) << (8 * (bytes.len() - 8))
        }
        None => bytes.iter().rev().fold(0, |head, byte| head << 8 | u128::from(*byte)),
    }
}

/// A position in a line, which is never before white space.
pub(crate) struct Tokens<'a> {
    line: &'a str,
    rest: &'a [u8],
    nesting: usize,
}

impl<'a> Tokens<'a> {
    #[inline(always)]
    pub(crate) fn new(line: &'a str, nesting: usize) -> Self {
        let mut tokens = Self { line, rest: line.as_bytes(), nesting };
        tokens.advance(0);
        tokens
    }

    #[inline(always)]
    fn advance(&mut self, length: usize) {
        self.rest = &self.rest[length..];
        // One comparison settles most bytes.
        if let [..=b' ', ..] = self.rest {
            self.rest = after_blanks(self.rest);
        }
    }

    #[inline(always)]
    fn position(&self) -> usize {
        self.line.len() - self.rest.len()
    }

    #[inline(always)]
    pub(crate) fn rest(&self) -> &'a [u8] {
        self.rest
    }

    /// Consumes these bytes if they are next.
    #[inline(always)]
    pub(crate) fn take<const N: usize>(&mut self, token: &[u8; N]) -> bool {
        let is_next = self.rest.first_chunk() == Some(token);
        if is_next {
            self.advance(N);
        }
        is_next
    }

    /// Consumes a name in its quotes and the colon right after it, if they are next and short enough.
    #[inline(always)]
    pub(crate) fn take_name(&mut self, name: &FieldName) -> bool {
        let is_next = head_of(self.rest) & name.mask == name.head;
        if is_next {
            self.advance(name.text.len() + 3);
        }
        is_next
    }

    /// Consumes a text without escapes, if that is next.
    #[inline(always)]
    pub(crate) fn plain_text(&mut self) -> Option<&'a str> {
        let [b'"', inner @ ..] = self.rest else { return None };
        let length = plain_length(inner);
        if inner.get(length) != Some(&b'"') {
            return None;
        }

        let start = self.position() + 1;
        self.advance(length + 2);
        self.line.get(start..start + length)
    }

    #[inline(always)]
    fn any_value(&mut self) -> Option<Value> {
        let (value, length) = leading_value(self.line.get(self.position()..)?, self.nesting)?;
        self.advance(length);
        Some(value)
    }
}

impl<'a> CellSource<'a> for &mut Tokens<'a> {
    #[inline(always)]
    fn text(&mut self) -> Option<&'a str> {
        self.plain_text()
    }

    #[inline(always)]
    fn integer(&mut self) -> Option<i64> {
        let (number, length) = small_integer(self.rest)?;
        self.advance(length);
        Some(number)
    }

    #[inline(always)]
    fn cell(&mut self) -> Option<Cell<'a>> {
        if let Some((number, length)) = small_integer(self.rest) {
            let start = self.position();
            self.advance(length);
            return Some(Cell::Integer { number, digits: self.line.get(start..start + length)? });
        }
        if self.take(b"null") {
            return Some(Cell::Other(Value::Nil));
        }
        match self.plain_text() {
            Some(text) => Some(Cell::Text(text)),
            None => self.any_value().map(Cell::Other),
        }
    }
}

#[inline(never)]
fn after_blanks(mut text: &[u8]) -> &[u8] {
    while let [b' ' | b'\t' | b'\n' | b'\r', rest @ ..] = text {
        text = rest;
    }
    text
}

/// The value at the beginning of a text, and its length.
#[inline(never)]
fn leading_value(text: &str, nesting: usize) -> Option<(Value, usize)> {
    let mut json = Json::of_text(text).nested_up_to(nesting);
    Some((json.value().ok()?, json.position()))
}
