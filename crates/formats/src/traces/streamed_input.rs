//! The bytes of a streamed document, which the parser and the decoders of its parts share.
//!
//! serde reads a stream byte by byte, and copies each text. So a decoder first tries the bytes that are buffered. If its object is
//! whole and usual, the parser gets an empty one in its place. Otherwise nothing has changed, and the parser reads it and reports any damage.

use crate::syntax::json::{Decode, Decoded};
use crate::syntax::json_cursor::JsonCursor;
use std::cell::{Cell, RefCell};
use std::io::{self, Read};
use std::rc::Rc;

const BUFFER_BYTES: usize = 1 << 18;

pub(crate) struct Input {
    /// A decoded object may borrow from it while the parser reads on.
    buffer: RefCell<Rc<Vec<u8>>>,
    /// The next byte in the buffer, and the offset of the buffer in the input.
    at: Cell<usize>,
    buffer_offset: Cell<u64>,
    line: Cell<u64>,
    /// What the parser gets before the next byte, in place of an object that was decoded.
    stand_in: Cell<&'static [u8]>,
}

impl Input {
    pub(super) fn new(offset: u64, line: u64) -> Self {
        let (buffer, at, stand_in) = Default::default();
        Self { buffer, at, buffer_offset: offset.into(), line: line.into(), stand_in }
    }

    /// The position of the next byte.
    pub(super) fn offset(&self) -> u64 {
        self.buffer_offset.get() + self.at.get() as u64
    }

    pub(crate) fn line(&self) -> u64 {
        self.line.get()
    }

    pub(super) fn bytes<R>(&self, source: R) -> InputBytes<'_, R> {
        InputBytes { input: self, buffer: Rc::default(), source }
    }

    pub(super) fn ahead(&self) -> Ahead<'_> {
        Ahead { input: self, buffer: self.buffer.borrow().clone() }
    }
}

/// The buffer as it is now.
pub(super) struct Ahead<'i> {
    input: &'i Input,
    buffer: Rc<Vec<u8>>,
}

impl Ahead<'_> {
    /// Decodes the object whose opening brace the parser has just read.
    pub(super) fn begun_object<'b, T: Decode<'b>>(&'b self) -> Option<Decoded<T>> {
        self.object(self.input.at.get().checked_sub(1)?, b"}")
    }

    /// Decodes the object that the parser would read next.
    pub(super) fn next_object<'b, T: Decode<'b>>(&'b self) -> Option<Decoded<T>> {
        let blanks = self.buffer[self.input.at.get()..].iter().take_while(|byte| b" \t\r\n".contains(byte)).count();
        self.object(self.input.at.get() + blanks, b"{}")
    }

    fn object<'b, T: Decode<'b>>(&'b self, start: usize, stand_in: &'static [u8]) -> Option<Decoded<T>> {
        let mut cursor = JsonCursor { text: Some(&self.buffer[start..]).filter(|text| text.starts_with(b"{"))?, at: 0 };
        let decoded = Decoded { value: T::scan(&mut cursor)?, fault: Cell::default(), length: cursor.at };

        let Input { at, line, .. } = self.input;
        let passed = &self.buffer[at.get()..start + decoded.length];
        line.set(line.get() + memchr::memchr_iter(b'\n', passed).count() as u64);
        at.set(start + decoded.length);
        self.input.stand_in.set(stand_in);
        Some(decoded)
    }
}

/// The parser's side of an [`Input`].
pub(super) struct InputBytes<'i, R> {
    input: &'i Input,
    buffer: Rc<Vec<u8>>,
    source: R,
}

impl<R: Read> InputBytes<'_, R> {
    #[inline]
    pub(super) fn byte(&mut self) -> io::Result<Option<u8>> {
        let Input { at, line, stand_in, .. } = self.input;
        if let [byte, rest @ ..] = stand_in.get() {
            stand_in.set(rest);
            return Ok(Some(*byte));
        }
        if at.get() == self.buffer.len() {
            self.refill()?;
        }

        let Some(&byte) = self.buffer.get(at.get()) else { return Ok(None) };
        at.set(at.get() + 1);
        line.set(line.get() + u64::from(byte == b'\n'));
        Ok(Some(byte))
    }

    #[cold]
    fn refill(&mut self) -> io::Result<()> {
        self.input.buffer_offset.set(self.input.offset());
        self.input.at.set(0);
        self.input.buffer.take();

        // It is copied only if a decoder still has it.
        let bytes = Rc::make_mut(&mut self.buffer);
        bytes.resize(BUFFER_BYTES, 0);
        let length = self.source.read(bytes);
        bytes.truncate(*length.as_ref().unwrap_or(&0));
        self.input.buffer.replace(Rc::clone(&self.buffer));
        length.map(drop)
    }
}

impl<R: Read> Read for InputBytes<'_, R> {
    #[inline]
    fn read(&mut self, buf: &mut [u8]) -> io::Result<usize> {
        let Some(first) = buf.first_mut() else { return Ok(0) };
        Ok(self.byte()?.map(|byte| *first = byte).map_or(0, |()| 1))
    }
}

#[cfg(test)]
mod tests {
    use super::super::jaeger::Span;
    use super::super::otlp::json_decode::leading;
    use super::*;

    #[test]
    fn what_is_scanned_is_what_serde_decodes() {
        let span = r#"{"traceID": "a1", "spanID":"é\n","flags":-0,"other":[{}],"references":[{"refType":null},null],
            "startTime":18446744073709551615,"duration":2.0,"tags":[{"key":"k","value":-7},{"value":true},{"value":"1e3"}],"warnings":null}"#;
        let mut scanned = 0;
        for at in (0..span.len()).filter(|at| span.is_char_boundary(*at)) {
            for insertion in ["", " ", "0", "\"", ",", "-", "e", "\\", "\"flags\":1,", "\"flags\" :1,"] {
                let text = format!("{}{insertion}{}", &span[..at], &span[at..]);
                let mut cursor = JsonCursor { text: text.as_bytes(), at: 0 };
                let Some(value) = Span::scan(&mut cursor) else { continue };

                let decoded = leading::<Span<'_>>(text.as_bytes()).unwrap();
                assert_eq!(
                    (format!("{value:?}"), cursor.at),
                    (format!("{:?}", decoded.value), decoded.length),
                    "{text}"
                );
                assert_eq!(decoded.fault.get(), None, "{text}");
                scanned += 1;
            }
        }
        assert!(scanned > 500, "{scanned}");
    }
}
