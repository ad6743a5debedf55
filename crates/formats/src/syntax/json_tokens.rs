//! The tokens of one line of JSON, for a reader that knows which names to expect and leaves errors to another parser.
//!
//! Plain texts, small integers and null are read here. Everything else goes to [`Json`], so both accept the same values.
//! All methods are inlined and none lends `self` to a call, so that the position can stay in a register.

use super::json_cursor::plain_length;
use super::values::{Json, small_integer};
use causet_checkers::history::Value;
use std::borrow::Cow;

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

    /// Consumes a name in its quotes and the colon after it, if that name is next. `None` if the colon is missing.
    #[inline(always)]
    pub(crate) fn take_name<const N: usize>(&mut self, quoted: &[u8; N]) -> Option<bool> {
        if let Some((name, [b':', ..])) = self.rest.split_first_chunk()
            && name == quoted
        {
            self.advance(N + 1);
            return Some(true);
        }
        if self.take(quoted) { self.take(b":").then_some(true) } else { Some(false) }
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

    /// A text, or the digits of an integer.
    #[inline(always)]
    pub(crate) fn word(&mut self) -> Option<Cow<'a, str>> {
        if let Some(text) = self.plain_text() {
            return Some(text.into());
        }
        // `-0` is the only small integer that is not written as it is printed.
        if let Some((_, length)) = small_integer(self.rest).filter(|_| self.rest[0] != b'-') {
            let start = self.position();
            self.advance(length);
            return self.line.get(start..start + length).map(Cow::from);
        }
        match self.any_value()? {
            Value::Str(text) => Some(text.to_string().into()),
            other => Some(other.as_int()?.to_string().into()),
        }
    }

    #[inline(always)]
    pub(crate) fn integer(&mut self) -> Option<i64> {
        let Some((number, length)) = small_integer(self.rest) else { return self.any_value()?.as_int() };
        self.advance(length);
        Some(number)
    }

    #[inline(always)]
    pub(crate) fn value(&mut self) -> Option<Value> {
        if self.take(b"null") {
            return Some(Value::Nil);
        }
        let Some((number, length)) = small_integer(self.rest) else { return self.any_value() };
        self.advance(length);
        Some(Value::Int(number))
    }

    #[inline(always)]
    fn any_value(&mut self) -> Option<Value> {
        let (value, length) = leading_value(self.line.get(self.position()..)?, self.nesting)?;
        self.advance(length);
        Some(value)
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
