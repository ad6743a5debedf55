//! Length-prefixed messages (4 bytes, big-endian), as written by the OpenTelemetry Collector's file exporter.
//!
//! The exporter uses this framing for `format: proto` and for encoding extensions. Older versions with compression also
//! use it, and put a separate zstd frame around each message, after the length; zstd tools can't read such files. A
//! message is JSON or protobuf; its first bytes tell which.
//!
//! A damaged message does not affect the others. If a length prefix is damaged, the reader searches for the beginning
//! of the next message and decodes the bytes before it as far as possible. Memory holds a few megabytes of
//! messages, or a few messages if they are longer.

use super::proto::{self, cut};
use super::{json, proto_fields, segment};
use crate::stream::in_order;
use crate::stream::window::Window;
use crate::{Reading, Source};
use causet_traces::store::{PositionUnit, ReadPosition};
use memchr::memmem;
use std::io::{self, Read};
use std::ops::Range;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Encoding {
    Json,
    Proto,
}

/// The content after a length prefix.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Body {
    Zstd,
    Plain(Encoding),
}

const HEADER: usize = 4;
/// Number of bytes needed to recognize a message body.
const PEEK: usize = 24;
/// Maximum message length; a greater length prefix is damaged. The Collector accepts 4 MiB by default.
const LONGEST: usize = 1 << 30;
/// After damage, only messages up to this length are searched for.
const PLAUSIBLE: usize = 64 << 20;
const ZSTD: [u8; 4] = [0x28, 0xb5, 0x2f, 0xfd];
const GROUPS: [&[u8]; 3] = [b"{\"resourceSpans\"", b"{\"resourceLogs\"", b"{\"resourceMetrics\""];

/// Recognizes compressed messages and JSON messages, and returns their encoding. Uncompressed protobuf is left to
/// [`otlp_proto`], because almost any bytes can look like it.
pub(super) fn recognise(head: &[u8]) -> Option<Encoding> {
    let is_compressed =
        |at: &usize| at.checked_sub(HEADER).is_some_and(|at| surely_begins(&head[at..]) == Some(Body::Zstd));
    // If the previous file of a rotated stream was deleted, this one may begin inside a message.
    if let Some(at) = memmem::find_iter(head, &ZSTD).find(is_compressed) {
        let length = length(&head[at - HEADER..]).unwrap_or(0).min(head.len() - at);
        return match decompress(&head[at..at + length]).0.trim_ascii_start().first() {
            Some(b'{') => Some(Encoding::Json),
            // Also if the first zstd block is longer than the available bytes.
            _ => Some(Encoding::Proto),
        };
    }
    let length = length(head).filter(|length| (1..=LONGEST).contains(length))?;
    let is_json = body_of(&head[HEADER..], length) == Some(Body::Plain(Encoding::Json));
    is_json.then_some(Encoding::Json)
}

/// Whether an input whose beginning is damaged has length-prefixed protobuf messages.
pub(super) fn has_protobuf(bytes: &[u8]) -> bool {
    let is_message = |body: Range<usize>| {
        let is_whole = bytes.get(body.clone()).is_some_and(|body| !body.is_empty() && proto::is_whole_message(body));
        is_whole && begins(&bytes[body.end..])
    };
    // If only the first length is damaged, the groups after it show where the first message ends.
    let first = bytes.get(HEADER..).unwrap_or_default();
    let end = proto_fields::walk(first, |_, _| {}).err().map_or(first.len(), |(at, _)| at);
    let mut later = memchr::memchr_iter(b'\n', first).filter(|at| surely_begins(&bytes[*at..]).is_some());
    is_message(HEADER..HEADER + end)
        || later.any(|at| is_message(at + HEADER..at + HEADER + length(&bytes[at..]).unwrap_or(0)))
}

pub(super) fn read(source: &mut Source, into: &mut Reading) -> io::Result<()> {
    let offset = source.offset();
    let mut window = Window::new(source, offset);
    in_order::decode(|| window.next(), |message| message.bytes.len(), decode, into)
}

// ---- from bytes to messages ------------------------------------------------------------------------------------

/// A message, or the remains of a damaged one.
struct Message {
    offset: u64,
    bytes: Vec<u8>,
    fault: Option<String>,
}

fn length(bytes: &[u8]) -> Option<usize> {
    bytes.first_chunk().map(|bytes| u32::from_be_bytes(*bytes) as usize)
}

/// Recognizes a message body of this length by its first bytes; `None` if it is not a message.
fn body_of(body: &[u8], length: usize) -> Option<Body> {
    let text = body.trim_ascii_start();
    if body.starts_with(&ZSTD) {
        Some(Body::Zstd)
    } else if text.starts_with(b"{") && length >= 2 && !is_protobuf_like_json(body) {
        Some(Body::Plain(Encoding::Json))
    } else {
        proto::begins_message(body, length as u64).then_some(Body::Plain(Encoding::Proto))
    }
}

/// Whether the body is protobuf although it begins like JSON: a line feed and `{` are also the header of a group of 123
/// bytes.
fn is_protobuf_like_json(body: &[u8]) -> bool {
    let Some(group) = body.strip_prefix(b"\n{").and_then(|rest| rest.get(..usize::from(b'{'))) else { return false };
    let mut only_known = true;
    proto_fields::walk(group, |tag, _| only_known &= (1..=3).contains(&tag)).is_ok() && only_known
}

/// A stricter check for a length prefix and a message, used when searching for the next message after damage.
fn surely_begins(bytes: &[u8]) -> Option<Body> {
    let length = length(bytes).filter(|length| (2..=PLAUSIBLE).contains(length))?;
    let body = &bytes[HEADER..];
    match body_of(body, length)? {
        Body::Plain(Encoding::Json) if !GROUPS.iter().any(|group| body.starts_with(group)) => None,
        body => Some(body),
    }
}

/// Whether the bytes begin with a message, or are at the end of the input.
fn begins(bytes: &[u8]) -> bool {
    match length(bytes) {
        None | Some(0) => true,
        Some(length) => length <= LONGEST && (bytes.len() == HEADER || body_of(&bytes[HEADER..], length).is_some()),
    }
}

fn is_whole(body: &[u8]) -> bool {
    match body_of(body, body.len()) {
        Some(Body::Zstd) => zstd::zstd_safe::find_frame_compressed_size(body) == Ok(body.len()),
        Some(Body::Plain(Encoding::Json)) => body.trim_ascii_end().ends_with(b"}"),
        Some(Body::Plain(Encoding::Proto)) => proto::is_whole_message(body),
        None => false,
    }
}

impl Window<&mut Source> {
    fn next(&mut self) -> io::Result<Option<Message>> {
        loop {
            self.fill(HEADER + PEEK)?;
            let offset = self.offset();
            if let Some(message) = self.across_files()? {
                return Ok(Some(message));
            }
            let Some(length) = length(self.rest()) else {
                let bytes = self.take(self.rest().len());
                if self.source.is_growing {
                    return Ok(None);
                }
                let fault = Some("truncated length prefix".to_owned());
                return Ok((!bytes.is_empty()).then_some(Message { offset, bytes: Vec::new(), fault }));
            };
            if length == 0 {
                self.at += HEADER;
                continue;
            }
            let whole = self.is_right(length)?;
            let end = if whole { HEADER + length } else { self.next_start(usize::MAX)? };
            self.at += HEADER.min(end);
            let bytes = self.take(end.saturating_sub(HEADER));
            let found = bytes.len();
            let fault = match (whole, self.has_ended && self.rest().is_empty()) {
                (true, _) => None,
                (false, true) if found < length && self.source.is_growing => return Ok(None),
                (false, true) if found < length => Some(cut(length, found)),
                (false, _) => {
                    Some(format!("damaged length prefix: {length} bytes, but the next message begins after {found}"))
                }
            };
            return Ok(Some(Message { offset, bytes, fault }));
        }
    }

    /// Reads a message that log rotation split between this file and the next one.
    fn across_files(&mut self) -> io::Result<Option<Message>> {
        let announced = length(self.rest()).unwrap_or(0);
        if announced <= LONGEST {
            self.fill(HEADER + announced)?;
        }
        let have = self.rest().len();
        let is_cut = self.has_ended && have > 0 && (have < HEADER || have - HEADER < announced);
        if !is_cut {
            return Ok(None);
        }
        if have == HEADER
            && let Some(sequel) = self.source.plain_sequel()
        {
            if let Some(message) = joined(&self.buffer[self.at..self.end], sequel)? {
                return Ok(Some(self.ending(message)));
            }
            self.source.forget_sequel();
        }
        let Some(sequel) = self.source.sequel() else { return Ok(None) };
        let message = joined(&self.buffer[self.at..self.end], sequel)?;
        Ok(message.map(|message| self.ending(message)))
    }

    /// Consumes the rest of the file, which `bytes` completes as its last message.
    fn ending(&mut self, bytes: Vec<u8>) -> Message {
        let offset = self.offset();
        self.at = self.end;
        Message { offset, bytes, fault: None }
    }

    fn take(&mut self, length: usize) -> Vec<u8> {
        let bytes = self.rest()[..length].to_vec();
        self.at += length;
        bytes
    }

    /// Whether a length prefix is plausible: the body is complete, or the next message or the end of the input follows it.
    fn is_right(&mut self, length: usize) -> io::Result<bool> {
        if length > LONGEST {
            return Ok(false);
        }
        let end = HEADER + length;
        self.fill(end + HEADER + PEEK)?;
        let rest = self.rest();
        let Some(body) = rest.get(HEADER..end) else { return Ok(false) };
        // A damaged length may point at zeros in a later message, or at its beginning; no message in between may be lost.
        Ok(is_whole(body) || begins(&rest[end..]) && self.next_start(end)? >= end)
    }

    /// Distance to the next message, or to the end of the input; at most `most`.
    fn next_start(&mut self, most: usize) -> io::Result<usize> {
        for at in HEADER..most {
            self.fill(at + HEADER + PEEK)?;
            let rest = self.rest();
            if rest.len() < at + HEADER + 2 || at > LONGEST {
                return Ok(rest.len().min(LONGEST));
            }
            match surely_begins(&rest[at..]) {
                None => continue,
                Some(Body::Plain(Encoding::Proto)) => {}
                Some(_) => return Ok(at),
            }
            // Protobuf has no magic number, so the bytes after the message must fit as well.
            let end = at + HEADER + length(&rest[at..]).unwrap_or(0);
            self.fill(end + HEADER + PEEK)?;
            if self.rest().len() >= end && begins(&self.rest()[end..]) && is_whole(&self.rest()[at + HEADER..end]) {
                return Ok(at);
            }
        }
        Ok(most)
    }
}

/// Joins the beginning of a message (`start`, with its length prefix) with the rest, if the next file begins with it.
fn joined(start: &[u8], sequel: &mut Source) -> io::Result<Option<Vec<u8>>> {
    // In the collector's store, a segment that a crash cut may be followed by files of other formats.
    let first = sequel.peek(2 * segment::HEADER)?;
    if segment::begins(&first) || first.starts_with(b"PAR1") {
        return Ok(None);
    }
    let header = [start, &sequel.peek(HEADER)?].concat();
    let Some(announced) = length(&header).filter(|length| (1..=LONGEST).contains(length)) else { return Ok(None) };
    let Some(missing) = (HEADER + announced).checked_sub(start.len()) else { return Ok(None) };
    let head = sequel.peek(missing + HEADER + PEEK)?;
    let Some(rest) = head.get(..missing) else { return Ok(None) };
    let whole = [start, rest].concat();
    if !begins(&head[missing..]) || !is_whole(&whole[HEADER..]) {
        return Ok(None);
    }
    sequel.pass(missing)?;
    Ok(Some(whole[HEADER..].to_vec()))
}

// ---- from messages to spans ------------------------------------------------------------------------------------

fn decode(Message { offset, bytes, fault }: &Message, into: &mut Reading) {
    if let Some(fault) = fault {
        into.skipped.push(format!("byte {offset}"), fault);
    }
    let body = offset + HEADER as u64;
    match body_of(bytes, bytes.len()) {
        Some(Body::Plain(Encoding::Proto)) => proto::decode_message(body, bytes, into),
        Some(Body::Plain(Encoding::Json)) => json(&format!("message at byte {body}"), body, bytes, into),
        Some(Body::Zstd) => {
            let (bytes, damage) = decompress(bytes);
            let place = format!("decompressed message at byte {body}");
            if let Some(reason) = damage {
                into.skipped.push(format!("byte {body}"), format!("the message's compression is damaged: {reason}"));
            }
            match body_of(&bytes, bytes.len()) {
                Some(Body::Plain(Encoding::Json)) => json(&place, body, &bytes, into),
                _ => inside(&place, body, into, |part| proto::decode_message(0, &bytes, part)),
            }
        }
        None if fault.is_some() => {}
        None => into.skipped.push(format!("byte {body}"), "not an OTLP message: neither JSON, protobuf nor zstd"),
    }
}

fn json(place: &str, body: u64, bytes: &[u8], into: &mut Reading) {
    inside(place, body, into, |part| json::decode_record(bytes.trim_ascii_end(), 0, 1, part));
}

/// Decodes a message whose inner positions don't exist in the input: its spans get the position of the message.
fn inside(place: &str, body: u64, into: &mut Reading, decode: impl FnOnce(&mut Reading)) {
    let mut part = Reading::default();
    decode(&mut part);
    part.spans.set_position(0..part.spans.len(), ReadPosition::new(PositionUnit::Byte, body));
    part.skipped.map_positions(|position| format!("{place}, {position}"));
    into.append(&mut part);
}

/// Decompresses a message. Returns the beginning of a truncated message, but nothing of a damaged one, because any of
/// its bytes may be wrong.
fn decompress(bytes: &[u8]) -> (Vec<u8>, Option<String>) {
    let mut found = Vec::new();
    let decoded = zstd::stream::read::Decoder::with_buffer(bytes)
        .and_then(|decoder| decoder.take(LONGEST as u64 + 1).read_to_end(&mut found));
    match decoded {
        Ok(length) if length <= LONGEST => (found, None),
        Ok(_) => (Vec::new(), Some("more than 1 GiB".to_owned())),
        Err(error) if error.kind() == io::ErrorKind::UnexpectedEof => (found, Some("truncated".to_owned())),
        Err(error) => (Vec::new(), Some(error.to_string())),
    }
}

#[cfg(test)]
mod tests;
