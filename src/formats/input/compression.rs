//! Decodes compressed inputs and UTF-16. They are recognized by their first bytes, not by file name.
//!
//! Consecutive compressed members form one stream, as in `gunzip`. A zip archive must contain exactly one file.

use flate2::bufread::{DeflateDecoder, MultiGzDecoder};
use std::io::{self, BufRead, Chain, Cursor, Read};

/// A stream whose first bytes were already inspected.
type Stream = Chain<Cursor<Vec<u8>>, Box<dyn BufRead + Send>>;

const BUFFER: usize = 256 * 1024;
/// Memory limit for the dictionary of an .xz file; `xz -9` needs 64 MiB.
const XZ_MEMORY_KB: u32 = 512 << 10;
/// File name extensions of compressed files.
pub(super) const EXTENSIONS: [&str; 6] = ["gz", "zst", "xz", "bz2", "lz4", "zip"];

/// The decompressed stream, and whether the input was compressed.
pub(super) fn decompressed(mut inner: Box<dyn BufRead + Send>) -> io::Result<(Box<dyn Read + Send>, bool)> {
    let mut magic = Vec::new();
    inner.by_ref().take(10).read_to_end(&mut magic)?;
    let whole: Stream = Cursor::new(magic.clone()).chain(inner);
    let plain: Box<dyn Read + Send> = match &magic[..] {
        [0x1f, 0x8b, ..] => Box::new(MultiGzDecoder::new(whole)),
        [0x28, 0xb5, 0x2f, 0xfd, ..] => Box::new(zstd::stream::read::Decoder::with_buffer(whole)?),
        [0xfd, b'7', b'z', b'X', b'Z', 0, ..] => {
            Box::new(lzma_rust2::XzReader::new_mem_limit(whole, true, XZ_MEMORY_KB))
        }
        // What follows the size is pi.
        [b'B', b'Z', b'h', b'1'..=b'9', 0x31, 0x41, 0x59, 0x26, 0x53, 0x59] => {
            Box::new(bzip2::bufread::MultiBzDecoder::new(whole))
        }
        [0x04, 0x22, 0x4d, 0x18, ..] => Box::new(Lz4(Some(lz4::Decoder::new(whole)?))),
        [b'P', b'K', 3, 4, ..] => Box::new(Zip::Start(whole)),
        _ => return Ok((Box::new(whole), false)),
    };
    Ok((plain, true))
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

enum Zip {
    /// Before the header of the first file.
    Start(Stream),
    Deflated(DeflateDecoder<Stream>),
    Stored(io::Take<Stream>),
    End,
}

impl Read for Zip {
    fn read(&mut self, buf: &mut [u8]) -> io::Result<usize> {
        let n = match self {
            Self::Start(_) => 0,
            Self::Deflated(file) => file.read(buf)?,
            Self::Stored(file) => file.read(buf)?,
            Self::End => return Ok(0),
        };
        if n > 0 || buf.is_empty() {
            return Ok(n);
        }
        match std::mem::replace(self, Self::End) {
            Self::Start(archive) => {
                *self = first_file(archive)?;
                return self.read(buf);
            }
            Self::Deflated(file) => only_file(file.into_inner())?,
            Self::Stored(file) if file.limit() > 0 => return Err(io::ErrorKind::UnexpectedEof.into()),
            Self::Stored(file) => only_file(file.into_inner())?,
            Self::End => {}
        }
        Ok(0)
    }
}

/// Reads the header of an archive's first file.
fn first_file(mut archive: Stream) -> io::Result<Zip> {
    let mut header = [0; 30];
    archive.read_exact(&mut header)?;
    let number = |at: usize| u64::from(u16::from_le_bytes([header[at], header[at + 1]]));
    let (flags, method, size) = (number(6), number(8), number(18) | number(20) << 16);
    io::copy(&mut (&mut archive).take(number(26) + number(28)), &mut io::sink())?;
    match method {
        _ if flags & 1 != 0 => Err(io::Error::other("the zip archive is encrypted")),
        8 => Ok(Zip::Deflated(DeflateDecoder::new(archive))),
        0 if flags & 8 == 0 => Ok(Zip::Stored(archive.take(size))),
        _ => Err(io::Error::other(format!("zip method {method} is not supported; unpack the archive first"))),
    }
}

/// Reads what follows the first file of an archive: its directory, which ends with the number of files and a comment.
fn only_file(mut archive: Stream) -> io::Result<()> {
    const END: &[u8] = b"PK\x05\x06";
    /// A directory with one file has at most three texts of 64 KiB, and a comment.
    const LONGEST: u64 = 5 << 16;
    let mut rest = Vec::new();
    (&mut archive).take(LONGEST).read_to_end(&mut rest)?;
    let end = memchr::memmem::find(&rest, END).ok_or_else(|| match rest.len() as u64 {
        LONGEST => io::Error::other("the zip archive holds several files, only the first was read; unpack it first"),
        _ => io::ErrorKind::UnexpectedEof.into(),
    })?;
    let number = |at: usize| rest.get(end + at..end + at + 2).map(|bytes| u16::from_le_bytes([bytes[0], bytes[1]]));
    let (Some(count), Some(comment)) = (number(10), number(20)) else {
        return Err(io::ErrorKind::UnexpectedEof.into());
    };
    if count != 1 {
        return Err(io::Error::other(format!(
            "the zip archive holds {count} files, only the first was read; unpack it first"
        )));
    }
    match rest.len().checked_sub(end + 22 + usize::from(comment)) {
        Some(0) => Ok(()),
        Some(_) => Err(io::Error::other("there is more after the zip archive, which was not read")),
        None => Err(io::ErrorKind::UnexpectedEof.into()),
    }
}

/// Converts UTF-16 to UTF-8. Invalid characters become invalid UTF-8, which the readers report.
pub(super) struct Utf16<R> {
    inner: R,
    big_endian: bool,
    text: Cursor<Vec<u8>>,
    /// The first half of a surrogate pair whose second half was not read yet.
    high: Option<u16>,
}

impl<R: Read> Utf16<R> {
    /// Decodes `inner` if it begins with a byte order mark and a plausible first character.
    pub(super) fn recognize(head: &[u8], inner: R) -> Result<Self, R> {
        let big_endian = match head {
            [0xff, 0xfe, 1..=255, 0] => false,
            [0xfe, 0xff, 0, 1..=255] => true,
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

#[cfg(test)]
mod tests {
    use crate::formats::Source;
    use std::io::{Read, Write};

    fn read(bytes: Vec<u8>) -> (String, Option<String>) {
        let mut source = Source::memory(bytes);
        let mut text = Vec::new();
        source.read_to_end(&mut text).unwrap();
        (String::from_utf8_lossy(&text).into_owned(), source.damage().map(|(_, reason)| reason.clone()))
    }

    /// A zip archive of these files; with `deflate`, compressed.
    fn zip(files: &[&str], deflate: bool) -> Vec<u8> {
        let (mut archive, mut directory) = (Vec::new(), Vec::new());
        for text in files {
            let mut encoder = flate2::write::DeflateEncoder::new(Vec::new(), flate2::Compression::fast());
            encoder.write_all(text.as_bytes()).unwrap();
            let data = if deflate { encoder.finish().unwrap() } else { text.as_bytes().to_vec() };
            let method = if deflate { 8 } else { 0 };
            let (length, size) = ((data.len() as u32).to_le_bytes(), (text.len() as u32).to_le_bytes());
            let about = [&[20, 0, 0, 0, method, 0, 0, 0, 0, 0, 0, 0, 0, 0][..], &length, &size, &[1, 0, 0, 0]].concat();
            directory.extend([&b"PK\x01\x02\x14\0"[..], &about, &[0; 14], b"a"].concat());
            archive.extend([&b"PK\x03\x04"[..], &about, b"a", &data].concat());
        }
        let count = [files.len() as u8, 0];
        [&archive[..], &directory, b"PK\x05\x06\0\0\0\0", &count, &count, &[0; 10]].concat()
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
        assert!(read(zip(&[&words], true)) == (words.clone(), None));
        assert!(read(zip(&[&words], false)) == (words.clone(), None));
    }

    #[test]
    fn an_archive_of_several_files_is_not_read_in_part_without_a_word() {
        for deflate in [true, false] {
            let (text, damage) = read(zip(&["one", "two"], deflate));
            assert_eq!(text, "one");
            assert!(damage.unwrap().contains("holds 2 files"));
        }
    }

    #[test]
    fn what_follows_an_archive_is_missed() {
        for rest in [zip(&["two"], true), b"two".to_vec()] {
            let (text, damage) = read([zip(&["one"], true), rest].concat());
            assert_eq!(text, "one");
            assert!(damage.unwrap().contains("more after the zip archive"));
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
        assert_eq!(read(b"\xff\xfea\0\0\xd8b\0c".to_vec()).0, "\u{feff}a\u{fffd}b\u{fffd}");
    }
}
