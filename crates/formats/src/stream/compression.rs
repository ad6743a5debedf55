//! Decodes compressed inputs. They are recognized by their first bytes, not by file name.
//!
//! Consecutive compressed members form one stream, as in `gunzip`.

use flate2::bufread::MultiGzDecoder;
use std::io::{self, BufRead, Chain, Cursor, Read};

/// A stream whose first bytes were already inspected.
type Stream = Chain<Cursor<Vec<u8>>, Box<dyn BufRead + Send>>;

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
}
