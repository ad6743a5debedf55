//! The compressions that SDKs and the OpenTelemetry Collector send, decoded within limits.
//!
//! A stream must be complete and have nothing after it: otherwise, spans would be acknowledged that nobody decoded.

use super::body::{Held, too_large};
use super::protocol::ACCEPTED;
use crate::refusal::{Failure, Refusal};
use flate2::bufread::{DeflateDecoder, MultiGzDecoder, ZlibDecoder};
use hyper::header::HeaderValue;
use std::io::{self, Read};

/// Each stream of a body needs a new decoder, and empty ones reach no other limit.
const MAX_STREAMS: usize = 4096;
/// zstd frames that need a larger window are refused: 2^26 bytes are the greatest useful window for the default limit.
const ZSTD_WINDOW: u32 = 26;
/// Bytes decompressed at a time.
const PIECE: usize = 64 << 10;
const SNAPPY_FRAMES: &[u8] = b"\xff\x06\0\0sNaPpY";

/// How a body is compressed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Compression {
    None,
    Gzip,
    Zstd,
    /// With the zlib wrapper, as HTTP and gRPC define it, or without, as some clients send it.
    Deflate,
    /// One block, or frames: the Collector sends blocks over HTTP and frames over gRPC under the same name.
    Snappy,
    Lz4,
}

impl Compression {
    /// From the value of `Content-Encoding` or `grpc-encoding`.
    pub(super) fn of(header: Option<&HeaderValue>) -> Result<Self, Failure> {
        let name = header.map_or("identity".into(), |value| String::from_utf8_lossy(value.as_bytes()));
        match &*name.trim().to_ascii_lowercase() {
            "" | "identity" => Ok(Self::None),
            "gzip" | "x-gzip" => Ok(Self::Gzip),
            "zstd" => Ok(Self::Zstd),
            "deflate" | "zlib" => Ok(Self::Deflate),
            "snappy" | "x-snappy-framed" => Ok(Self::Snappy),
            "lz4" => Ok(Self::Lz4),
            _ => Err(Refusal::Compression.because(format!("unsupported compression {name:?}; use one of {ACCEPTED}"))),
        }
    }

    /// The decompressed bytes, if there are at most `limit`. They replace the compressed ones in `held`.
    pub(super) fn decompress(self, bytes: Vec<u8>, limit: usize, held: &mut Held) -> Result<Vec<u8>, Failure> {
        if self == Self::None {
            return Ok(bytes);
        }
        let mut output = Output { bytes: Vec::new(), limit, held };
        let mut rest = &bytes[..];
        // Each decoder consumes one stream; others may follow.
        for streams in 0.. {
            if rest.is_empty() {
                break;
            } else if streams == MAX_STREAMS {
                return Err(damaged(format!("more than {MAX_STREAMS} streams")));
            }
            match self {
                Self::None | Self::Gzip => output.append(MultiGzDecoder::new(&mut rest))?,
                Self::Zstd => {
                    let mut decoder = zstd::Decoder::with_buffer(&mut rest).map_err(damaged)?;
                    decoder.window_log_max(ZSTD_WINDOW).map_err(damaged)?;
                    output.append(decoder)?;
                }
                Self::Deflate if has_zlib_header(&bytes) => output.append(ZlibDecoder::new(&mut rest))?,
                Self::Deflate => output.append(DeflateDecoder::new(&mut rest))?,
                Self::Snappy if bytes.starts_with(SNAPPY_FRAMES) => {
                    output.append(snap::read::FrameDecoder::new(&mut rest))?;
                }
                Self::Snappy => output.snappy_block(std::mem::take(&mut rest))?,
                Self::Lz4 => {
                    let mut decoder = lz4::Decoder::new(&mut rest).map_err(damaged)?;
                    output.append(&mut decoder)?;
                    decoder.finish().1.map_err(|_| damaged(io::Error::from(io::ErrorKind::UnexpectedEof)))?;
                }
            }
        }
        let decompressed = output.bytes;
        held.resize(decompressed.len())?;
        Ok(decompressed)
    }
}

/// RFC 1950: the method is 8, and the first two bytes are a multiple of 31.
fn has_zlib_header(bytes: &[u8]) -> bool {
    bytes.first_chunk().is_some_and(|header| header[0] & 0x0f == 8 && u16::from_be_bytes(*header) % 31 == 0)
}

fn damaged(error: impl std::fmt::Display) -> Failure {
    Refusal::Malformed.because(format!("damaged compression: {error}"))
}

struct Output<'a> {
    bytes: Vec<u8>,
    limit: usize,
    held: &'a mut Held,
}

impl Output<'_> {
    fn append(&mut self, mut decoder: impl Read) -> Result<(), Failure> {
        loop {
            let read = decoder.by_ref().take(PIECE as u64).read_to_end(&mut self.bytes).map_err(damaged)?;
            if self.bytes.len() > self.limit {
                return Err(too_large("decompressed request", self.limit));
            }
            self.held.grow(read)?;
            if read < PIECE {
                return Ok(());
            }
        }
    }

    fn snappy_block(&mut self, block: &[u8]) -> Result<(), Failure> {
        let length = snap::raw::decompress_len(block).map_err(damaged)?;
        if length > self.limit {
            return Err(too_large("decompressed request", self.limit));
        }
        self.held.grow(length)?;
        self.bytes = snap::raw::Decoder::new().decompress_vec(block).map_err(damaged)?;
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::super::body::Allowance;
    use super::*;
    use std::io::Write;

    fn every_way(bytes: &[u8]) -> Vec<(Compression, Vec<u8>)> {
        let all = |mut encoder: Box<dyn Read + '_>| {
            let mut compressed = Vec::new();
            encoder.read_to_end(&mut compressed).unwrap();
            compressed
        };
        let fast = flate2::Compression::fast();
        let mut lz4 = lz4::EncoderBuilder::new().build(Vec::new()).unwrap();
        lz4.write_all(bytes).unwrap();
        vec![
            (Compression::Gzip, all(Box::new(flate2::read::GzEncoder::new(bytes, fast)))),
            (Compression::Zstd, zstd::encode_all(bytes, 1).unwrap()),
            (Compression::Deflate, all(Box::new(flate2::read::ZlibEncoder::new(bytes, fast)))),
            (Compression::Deflate, all(Box::new(flate2::read::DeflateEncoder::new(bytes, fast)))),
            (Compression::Snappy, snap::raw::Encoder::new().compress_vec(bytes).unwrap()),
            (Compression::Snappy, all(Box::new(snap::read::FrameEncoder::new(bytes)))),
            (Compression::Lz4, lz4.finish().0),
        ]
    }

    #[test]
    fn a_bomb_is_refused_before_it_fills_the_memory() {
        for (compression, bomb) in every_way(&vec![0; 4 << 20]) {
            let refusal = |limit, memory, used| {
                let allowance = Allowance::new(memory);
                let mut other = Held::new(&allowance);
                other.grow(used).unwrap();
                let result = compression.decompress(bomb.clone(), limit, &mut Held::new(&allowance));
                assert_eq!(allowance.used(), used as u64);
                result.unwrap_err().refusal
            };
            assert_eq!(refusal(1 << 20, 8 << 20, 0), Refusal::TooLarge, "{compression:?}");
            assert_eq!(refusal(64 << 20, 4 << 20, 0), Refusal::TooLarge, "{compression:?}");
            assert_eq!(refusal(64 << 20, 8 << 20, 4 << 20), Refusal::Busy, "{compression:?}");
        }
    }

    #[test]
    fn a_body_of_empty_streams_ends_early() {
        let mut held = Held::new(&Allowance::new(1 << 20));
        assert!(Compression::Deflate.decompress([3, 0].repeat(MAX_STREAMS), 100, &mut held).is_ok());
        let failure = Compression::Deflate.decompress([3, 0].repeat(MAX_STREAMS + 1), 100, &mut held).unwrap_err();
        assert_eq!(failure.refusal, Refusal::Malformed);
    }

    #[test]
    fn only_whole_streams_are_accepted() {
        let allowance = Allowance::new(1 << 20);
        let text = b"spans ".repeat(20_000);
        for (compression, whole) in every_way(&text) {
            let decompress = |bytes: &[u8]| {
                let result = compression.decompress(bytes.to_vec(), 1 << 20, &mut Held::new(&allowance));
                result.map_err(|failure| failure.refusal)
            };
            assert!(decompress(&whole) == Ok(text.clone()), "{compression:?}");
            for damaged in [&whole[..whole.len() - 1], &whole[..whole.len() / 2], &[&whole[..], b"more"].concat()] {
                assert!(decompress(damaged) == Err(Refusal::Malformed), "{compression:?}, {} bytes", damaged.len());
            }
        }
    }
}
