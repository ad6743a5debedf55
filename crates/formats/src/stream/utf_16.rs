//! Converts UTF-16 to UTF-8 while it is read.
//!
//! The usual decoders put U+FFFD for half a surrogate pair, which makes different values equal. Here it becomes a byte that
//! UTF-8 never has, so that the reader of the format reports it with its position, like any invalid text.

use std::io::{self, BufRead, Cursor, Read};

const CHUNK_BYTES: usize = 32 << 10;
const INVALID: u8 = 0xff;

pub(super) struct Utf16<R> {
    inner: R,
    is_big_endian: bool,
    /// Between reads, the beginning of a character.
    input: Vec<u8>,
    output: Cursor<Vec<u8>>,
}

impl<R: Read> Utf16<R> {
    pub(super) fn new(inner: R, is_big_endian: bool) -> Self {
        Self { inner, is_big_endian, input: Vec::new(), output: Cursor::default() }
    }

    /// Replaces the output with the next characters, and returns whether there may be more.
    fn convert_chunk(&mut self) -> io::Result<bool> {
        let mut chunk = vec![0; CHUNK_BYTES];
        let length = self.inner.read(&mut chunk)?;
        if length == 0 {
            let is_cut = !std::mem::take(&mut self.input).is_empty();
            self.output = Cursor::new(if is_cut { vec![INVALID] } else { Vec::new() });
            return Ok(is_cut);
        }
        self.input.extend_from_slice(&chunk[..length]);

        let unit =
            |pair: &[u8; 2]| if self.is_big_endian { u16::from_be_bytes(*pair) } else { u16::from_le_bytes(*pair) };
        let mut units: Vec<u16> = self.input.as_chunks().0.iter().map(unit).collect();
        // The first half of a pair waits for the second.
        units.pop_if(|last| (0xd800..0xdc00).contains(&*last));
        self.input.drain(..2 * units.len());
        self.output = Cursor::new(utf_8(&units));
        Ok(true)
    }
}

fn utf_8(units: &[u16]) -> Vec<u8> {
    if units.iter().fold(0, |bits, unit| bits | unit) < 0x80 {
        return units.iter().map(|unit| *unit as u8).collect();
    }

    let mut bytes = Vec::with_capacity(2 * units.len());
    for character in char::decode_utf16(units.iter().copied()) {
        match character {
            Ok(ascii) if ascii.is_ascii() => bytes.push(ascii as u8),
            Ok(other) => bytes.extend_from_slice(other.encode_utf8(&mut [0; 4]).as_bytes()),
            Err(_) => bytes.push(INVALID),
        }
    }
    bytes
}

impl<R: Read> Read for Utf16<R> {
    fn read(&mut self, buf: &mut [u8]) -> io::Result<usize> {
        while self.output.fill_buf()?.is_empty() && self.convert_chunk()? {}
        self.output.read(buf)
    }
}
