//! Finds the fields of a protobuf message without decoding them.

use prost::encoding::{DecodeContext, WireType, decode_key, decode_varint, skip_field};
use std::ops::Range;

/// The number of the field with the scopes of a group. OTLP 0.15 to 0.18 have a deprecated one, which counts only if
/// the current one is absent.
pub(crate) fn scopes_field(group: &[u8]) -> u32 {
    let mut number = 1000;
    let _ = walk(group, |tag, _| number = if tag == 2 { 2 } else { number });
    number
}

/// The length-delimited fields of a message, as number and range. Other fields are skipped.
pub(crate) fn walk(bytes: &[u8], mut field: impl FnMut(u32, Range<usize>)) -> Result<(), (usize, String)> {
    let mut rest = bytes;
    while !rest.is_empty() {
        let start = bytes.len() - rest.len();
        let fail = |error: prost::DecodeError| (start, format!("damaged protobuf: {error}"));
        let (tag, wire_type) = decode_key(&mut rest).map_err(fail)?;
        if wire_type != WireType::LengthDelimited {
            skip_field(wire_type, tag, &mut rest, DecodeContext::default()).map_err(fail)?;
            continue;
        }
        let length = decode_varint(&mut rest).map_err(fail)?;
        let at = bytes.len() - rest.len();
        if length > rest.len() as u64 {
            // Truncated, but the content may still have complete parts.
            field(tag, at..bytes.len());
            return Err((start, format!("damaged protobuf: a field of {length} bytes, but {} are left", rest.len())));
        }
        field(tag, at..at + length as usize);
        rest = &rest[length as usize..];
    }
    Ok(())
}
