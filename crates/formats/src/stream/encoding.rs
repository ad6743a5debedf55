//! The one place where bytes become text: UTF-16 with a byte order mark becomes UTF-8, and the mark is removed.
//!
//! All other bytes stay as they are, so that readers report invalid UTF-8. No legacy encoding is guessed: in Windows-1252,
//! `Ã©` is valid UTF-8 for `é`, so a guess would make a garbled read look right.

use super::at::BOM;
use super::utf_16::Utf16;
use std::io::{self, Cursor, Read};

pub(crate) const WRONG_ENCODING: &str = "invalid UTF-8; save the file as UTF-8";

const LITTLE_ENDIAN: &[u8] = b"\xff\xfe";
const BIG_ENDIAN: &[u8] = b"\xfe\xff";
const MARKS: [&[u8]; 3] = [BOM, LITTLE_ENDIAN, BIG_ENDIAN];

pub(super) struct Decoded {
    pub(super) bytes: Box<dyn Read + Send>,
    /// The position of the first of them in the file. In UTF-16, positions refer to the converted text instead.
    pub(super) start: u64,
}

pub(super) fn decoded(mut stream: Box<dyn Read + Send>) -> Decoded {
    let mut head = Vec::new();
    let error = stream.by_ref().take(4).read_to_end(&mut head).err();
    let mark = if is_length_of_protobuf(&head) { None } else { MARKS.into_iter().find(|mark| head.starts_with(mark)) };
    let rest = Cursor::new(head.split_off(mark.map_or(0, <[u8]>::len))).chain(Failing(error)).chain(stream);
    match mark {
        Some(LITTLE_ENDIAN) => Decoded { bytes: Box::new(Utf16::new(rest, false)), start: 0 },
        Some(BIG_ENDIAN) => Decoded { bytes: Box::new(Utf16::new(rest, true)), start: 0 },
        _ => Decoded { bytes: Box::new(rest), start: head.len() as u64 },
    }
}

/// Whether what looks like a mark of UTF-16 is the varint before a message of OTLP, whose first tag is 0x0a.
fn is_length_of_protobuf(head: &[u8]) -> bool {
    matches!(head, [0xff, 0xfe, 1..=0x7f, 0x0a] | [0xfe, 0xff, 1..=0x7f, 0x0a])
}

/// Whether a text begins with six ASCII characters in UTF-16. That is valid UTF-8, but needs the same advice.
pub(crate) fn is_utf_16_without_mark(head: &[u8]) -> bool {
    let is_ascii = |byte: u8| byte.is_ascii_graphic() || byte.is_ascii_whitespace();
    let has_ascii_at =
        |at: usize| head.as_chunks::<2>().0.iter().take(6).all(|unit| is_ascii(unit[at]) && unit[1 - at] == 0);
    head.len() >= 12 && (has_ascii_at(0) || has_ascii_at(1))
}

/// A reader that returns an error; chained after the bytes read before the error.
struct Failing(Option<io::Error>);

impl Read for Failing {
    fn read(&mut self, _: &mut [u8]) -> io::Result<usize> {
        self.0.take().map_or(Ok(0), Err)
    }
}

#[cfg(test)]
mod tests {
    use crate::Source;
    use std::io::Read;

    fn read(bytes: impl Into<Vec<u8>>) -> Vec<u8> {
        let mut text = Vec::new();
        Source::memory(bytes).read_to_end(&mut text).unwrap();
        text
    }

    #[test]
    fn marked_texts_become_utf_8_without_the_mark() {
        for text in ["{\"a\": \"é😀\"}\n".repeat(40_000), "\n\n".to_owned(), "a\n".to_owned(), "表\n".to_owned()] {
            let marked = format!("\u{feff}{text}");
            let little: Vec<u8> = marked.encode_utf16().flat_map(u16::to_le_bytes).collect();
            let big: Vec<u8> = marked.encode_utf16().flat_map(u16::to_be_bytes).collect();
            let compressed = zstd::encode_all(little.as_slice(), 1).unwrap();
            for bytes in [marked.into_bytes(), little, big, compressed] {
                assert!(read(bytes) == text.as_bytes());
            }
        }
    }

    #[test]
    fn other_bytes_stay_as_they_are() {
        for bytes in
            [&b"caf\xe9"[..], b"a\0b\0c\0d\0e\0f\0", b"\xff\xfe\x01\x0a\x05", b"\xfe\xff\x01\x0a\x05", b"a", b""]
        {
            assert_eq!(read(bytes), bytes);
        }
        assert_eq!(read(&b"\xef\xbb\xbfcaf\xe9"[..]), b"caf\xe9");
    }

    #[test]
    fn invalid_utf_16_stays_invalid() {
        assert_eq!(read(&b"\xff\xfea\0\x3d\xd8b\0\x00\xdec\0"[..]), b"a\xffb\xffc");
        assert_eq!(read(&b"\xfe\xff\0a\xd8\x3d"[..]), b"a\xff");
        assert_eq!(read(&b"\xff\xfea\0b"[..]), b"a\xff");
    }

    #[test]
    fn positions_count_the_mark() {
        let mut source = Source::memory("\u{feff}ab");
        assert_eq!((source.peek(9).unwrap(), source.offset()), (b"ab".to_vec(), 3));
    }
}
