//! The binary form of messages on the wire and of records on disk.
//!
//! A frame is the length of its payload (u32, little endian), the CRC-32C of the payload (u32, little
//! endian), and the payload, which is postcard's encoding of a message or record. A payload is shorter than 4 GiB.
//! Code that reads frames from a stream must limit the length that it accepts, since the length may be corrupt.

use serde::{Deserialize, Serialize};
use std::sync::Arc;

/// An encoded message or record; cheap to clone.
pub type Bytes = Arc<[u8]>;

/// Why a frame can't be read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Damage {
    /// The bytes end before the frame does.
    Torn,
    /// The checksum or the payload is wrong.
    Corrupt,
}

/// The size of the header: length and checksum.
const HEADER: usize = 8;
/// The initial capacity for a frame.
const USUAL: usize = 128;

/// Encodes a value as a frame.
pub fn encode<T: Serialize>(value: &T) -> Vec<u8> {
    // Most messages fit, so that the buffer does not grow in steps.
    let mut frame = Vec::with_capacity(USUAL);
    frame.extend([0; HEADER]);
    // Unoptimized, `to_extend` copies a string byte by byte, which for a large value takes longer than an election timeout.
    postcard::serialize_with_flavor(value, &mut frame)
        .expect("values of the contract have no shape that postcard lacks");
    let payload = &frame[HEADER..];
    let length = u32::try_from(payload.len()).expect("a message is shorter than 4 GiB");
    let checksum = crc32c::crc32c(payload);
    frame[..4].copy_from_slice(&length.to_le_bytes());
    frame[4..HEADER].copy_from_slice(&checksum.to_le_bytes());
    frame
}

/// The number of bytes that a value has in a frame, without the header.
pub(crate) fn size<T: Serialize>(value: &T) -> usize {
    postcard::serialized_size(value).unwrap_or(0)
}

/// Decodes the frame at the start of `bytes`; returns the value and the length of the frame.
pub fn decode<'a, T: Deserialize<'a>>(bytes: &'a [u8]) -> Result<(T, usize), Damage> {
    let header = bytes.get(..HEADER).ok_or(Damage::Torn)?;
    let word = |at: usize| u32::from_le_bytes([header[at], header[at + 1], header[at + 2], header[at + 3]]);
    let end = HEADER + word(0) as usize;
    let payload = bytes.get(HEADER..end).ok_or(Damage::Torn)?;
    if crc32c::crc32c(payload) != word(4) {
        return Err(Damage::Corrupt);
    }
    Ok((postcard::from_bytes(payload).map_err(|_| Damage::Corrupt)?, end))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn frames_come_back() {
        let value = (7u64, "seven".to_owned(), vec![Some(-7i64), None]);
        let mut bytes = encode(&value);
        let length = bytes.len();
        bytes.extend(encode(&1u8));
        assert_eq!(decode(&bytes), Ok((value, length)));
        assert_eq!(decode::<u8>(&bytes[length..]), Ok((1, HEADER + 1)));
    }

    /// Large frames can be decoded too: the state of a large store is one record.
    #[test]
    fn a_large_record_is_read_back() {
        let value = "x".repeat(65 << 20);
        assert!(decode::<&str>(&encode(&value)).is_ok_and(|(found, _)| found == value));
    }

    /// Any truncation and any flipped bit is detected.
    #[test]
    fn damage_is_noticed() {
        let frame = encode(&(42u64, "answer"));
        for cut in 0..frame.len() {
            assert_eq!(decode::<(u64, String)>(&frame[..cut]), Err(Damage::Torn));
        }
        for bit in 0..frame.len() * 8 {
            let mut bad = frame.clone();
            bad[bit / 8] ^= 1 << (bit % 8);
            assert!(decode::<(u64, String)>(&bad).is_err(), "bit {bit}");
        }
    }
}
