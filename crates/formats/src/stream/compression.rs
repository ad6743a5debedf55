//! Decodes compressed inputs and UTF-16. They are recognized by their first bytes, not by file name.
//!
//! Consecutive compressed members form one stream, as in `gunzip`.

use flate2::bufread::MultiGzDecoder;
use std::io::{self, BufRead, Chain, Cursor, Read};

/// A stream whose first bytes were already inspected.
type Stream = Chain<Cursor<Vec<u8>>, Box<dyn BufRead + Send>>;

const BUFFER: usize = 256 * 1024;
/// Memory limit for the dictionary of an .xz file; `xz -9` needs 64 MiB.
const XZ_MEMORY_KB: u32 = 512 << 10;
/// File name extensions of compressed files.
pub(crate) const EXTENSIONS: [&str; 6] = ["gz", "zst", "xz", "bz2", "lz4", "zip"];

/// What the first bytes of a stream say about it.
pub(crate) enum Packing {
    Plain,
    Compressed,
    Zip,
}

pub(crate) fn xz<R: Read>(stream: R) -> lzma_rust2::XzReader<R> {
    lzma_rust2::XzReader::new_mem_limit(stream, true, XZ_MEMORY_KB)
}

/// The number of bytes that show whether a stream is compressed.
pub(crate) const MAGIC_BYTES: usize = 10;

pub(crate) fn is_packed(head: &[u8]) -> bool {
    !matches!(decompressed(Box::new(Cursor::new(head.to_vec()))), Ok((_, Packing::Plain)))
}

/// The decompressed stream; a zip archive as it is.
pub(crate) fn decompressed(mut inner: Box<dyn BufRead + Send>) -> io::Result<(Box<dyn Read + Send>, Packing)> {
    let mut magic = Vec::new();
    inner.by_ref().take(MAGIC_BYTES as u64).read_to_end(&mut magic)?;
    let whole: Stream = Cursor::new(magic.clone()).chain(inner);
    let plain: Box<dyn Read + Send> = match &magic[..] {
        [0x1f, 0x8b, ..] => Box::new(MultiGzDecoder::new(whole)),
        // pzstd begins with a frame that is skipped.
        [0x28, 0xb5, 0x2f, 0xfd, ..] | [0x50, 0x2a, 0x4d, 0x18, ..] => {
            Box::new(zstd::stream::read::Decoder::with_buffer(whole)?)
        }
        [0xfd, b'7', b'z', b'X', b'Z', 0, ..] => Box::new(xz(whole)),
        // What follows the size is pi.
        [b'B', b'Z', b'h', b'1'..=b'9', 0x31, 0x41, 0x59, 0x26, 0x53, 0x59] => {
            Box::new(bzip2::bufread::MultiBzDecoder::new(whole))
        }
        [0x04, 0x22, 0x4d, 0x18, ..] => Box::new(Lz4(Some(lz4::Decoder::new(whole)?))),
        _ if is_zip(&magic) => return Ok((Box::new(whole), Packing::Zip)),
        _ => return Ok((Box::new(whole), Packing::Plain)),
    };
    Ok((plain, Packing::Compressed))
}

/// LZ4 frames, one after another.
struct Lz4(Option<lz4::Decoder<Stream>>);

impl Read for Lz4 {
    fn read(&mut self, buf: &mut [u8]) -> io::Result<usize> {
        while let Some(frame) = &mut self.0 {
            let n = frame.read(buf)?;
            if n > 0 || buf.is_empty() {
                return Ok(n);
            }
            let Some((mut rest, end)) = self.0.take().map(lz4::Decoder::finish) else { break };
            end.map_err(|_| io::ErrorKind::UnexpectedEof)?;
            if !rest.fill_buf()?.is_empty() {
                self.0 = Some(lz4::Decoder::new(rest)?);
            }
        }
        Ok(0)
    }
}

/// The number of bytes that show whether a text is UTF-16.
pub(crate) const UTF_16_HEAD: usize = 12;

/// Converts UTF-16 to UTF-8. Invalid characters become invalid UTF-8, which the readers report.
pub(crate) struct Utf16<R> {
    inner: R,
    big_endian: bool,
    text: Cursor<Vec<u8>>,
    /// The first half of a surrogate pair whose second half was not read yet.
    high: Option<u16>,
}

impl<R: Read> Utf16<R> {
    /// Decodes `inner` if it begins with a byte order mark and a plausible first character, or with six ASCII characters.
    pub(crate) fn recognize(head: &[u8], inner: R) -> Result<Self, R> {
        let is_ascii = |at: usize| {
            let is_char =
                |unit: &[u8]| unit[1 - at] == 0 && (unit[at].is_ascii_graphic() || unit[at].is_ascii_whitespace());
            head.len() == UTF_16_HEAD && head.chunks(2).all(is_char)
        };
        let big_endian = match head {
            [0xff, 0xfe, 1..=255, 0, ..] => false,
            [0xfe, 0xff, 0, 1..=255, ..] => true,
            _ if is_ascii(0) => false,
            _ if is_ascii(1) => true,
            _ => return Err(inner),
        };
        Ok(Self { inner, big_endian, text: Cursor::default(), high: None })
    }

    fn fill(&mut self) -> io::Result<()> {
        let mut bytes = Vec::new();
        (&mut self.inner).take(BUFFER as u64).read_to_end(&mut bytes)?;
        let units = bytes.chunks_exact(2);
        let odd = !units.remainder().is_empty();
        let unit = |pair: &[u8]| match self.big_endian {
            true => u16::from_be_bytes([pair[0], pair[1]]),
            false => u16::from_le_bytes([pair[0], pair[1]]),
        };
        let mut units: Vec<u16> = self.high.take().into_iter().chain(units.map(unit)).collect();
        let is_high = |unit: &mut u16| (0xd800..0xdc00).contains(unit);
        self.high = if bytes.len() == BUFFER { units.pop_if(is_high) } else { None };
        let mut text = Vec::with_capacity(units.len());
        for char in char::decode_utf16(units) {
            match char {
                Ok(char) => text.extend_from_slice(char.encode_utf8(&mut [0; 4]).as_bytes()),
                Err(_) => text.push(0xff),
            }
        }
        if odd {
            text.push(0xff);
        }
        self.text = Cursor::new(text);
        Ok(())
    }
}

impl<R: Read> Read for Utf16<R> {
    fn read(&mut self, buf: &mut [u8]) -> io::Result<usize> {
        if self.text.position() == self.text.get_ref().len() as u64 {
            self.fill()?;
        }
        self.text.read(buf)
    }
}

/// Whether these are the first bytes of a zip archive, which may have no members.
pub(crate) fn is_zip(head: &[u8]) -> bool {
    head.starts_with(b"PK\x03\x04") || head.starts_with(b"PK\x05\x06")
}

#[cfg(test)]
mod tests {
    use crate::Source;
    use std::io::{Read, Write};

    fn read(bytes: Vec<u8>) -> (String, Option<String>) {
        let mut source = Source::memory(bytes);
        let mut text = Vec::new();
        source.read_to_end(&mut text).unwrap();
        (String::from_utf8_lossy(&text).into_owned(), source.damage().map(|(_, reason)| reason.clone()))
    }

    /// "causet " 500 times, by `xz -0`.
    const XZ: &str = "fd377a585a000004e6d6b446020021010c0000008f98419ce00dab001f5d0031984b120460bc92a1a3697db13653a17a\
                      4baa819ff36556db1d287bb29900000009198c274b8aeb2500013bac1b000000ba81279fb1c467fb02000000000459\
                      5a";

    #[test]
    fn the_usual_compressions_are_read() {
        let words = "causet ".repeat(500);
        let mut bz2 = bzip2::write::BzEncoder::new(Vec::new(), bzip2::Compression::fast());
        bz2.write_all(words.as_bytes()).unwrap();
        let mut lz4 = lz4::EncoderBuilder::new().build(Vec::new()).unwrap();
        lz4.write_all(words.as_bytes()).unwrap();
        let mut gz = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::fast());
        gz.write_all(words.as_bytes()).unwrap();
        let zst = zstd::encode_all(words.as_bytes(), 1).unwrap();
        for member in [hex::decode(XZ).unwrap(), bz2.finish().unwrap(), lz4.finish().0, gz.finish().unwrap(), zst] {
            let cut = member[..member.len() / 2].to_vec();
            assert!(read([member.clone(), member].concat()) == (words.repeat(2), None));
            let (beginning, damage) = read(cut);
            assert!(words.starts_with(&beginning) && damage.is_some());
        }
    }

    #[test]
    fn utf_16_is_text() {
        let text = "{\"a\": \"é😀\"}\n".repeat(40_000);
        let units = || text.encode_utf16();
        let little = [0xff, 0xfe].into_iter().chain(units().flat_map(u16::to_le_bytes)).collect();
        let big = [0xfe, 0xff].into_iter().chain(units().flat_map(u16::to_be_bytes)).collect();
        assert!(read(little) == (format!("\u{feff}{text}"), None));
        assert!(read(big) == (format!("\u{feff}{text}"), None));
        assert!(read(units().flat_map(u16::to_le_bytes).collect()) == (text.clone(), None));
        assert_eq!(read(b"\xff\xfea\0\0\xd8b\0c".to_vec()).0, "\u{feff}a\u{fffd}b\u{fffd}");
    }
}
