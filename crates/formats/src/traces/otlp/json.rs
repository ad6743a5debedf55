//! `otlp-json`: traces as OTLP/JSON, as JSON lines, pretty-printed, or length-prefixed.
//!
//! An input has one or more `ExportTraceServiceRequest` or `TracesData` documents (both have the same JSON form). If
//! each line is a complete document, blocks of lines are decoded in parallel, and a damaged line does not affect the
//! others; pretty-printed and very large documents are streamed. In both cases, memory holds the spans and a few
//! blocks, not the whole file.
//!
//! Guarantee: every span of the input is either in the store or reported in `skipped`. If some fields of a complete
//! span are malformed, the other fields are still read. Specification: OTLP 1.x, "JSON Protobuf Encoding".

use super::json_decode::{Level, OTLP_LISTS, Sink, without_position};
use super::json_direct::{self, Recent};
use super::json_groups::Document;
use super::{json_parts, json_salvage};
use crate::stream::at::BOM;
use crate::stream::blocks::{BLOCK, Block, Blocks};
use crate::stream::in_order;
use crate::stream::lines::is_comment;
use crate::syntax::json_cursor::JsonCursor;
use crate::{Reading, Source};
use serde::de::IgnoredAny;
use std::cell::Cell;
use std::io::{self, BufReader, Read};

pub(crate) fn skip_bom(source: &mut Source) -> io::Result<()> {
    if source.peek(BOM.len())? == BOM {
        source.read_exact(&mut [0; 3])?;
    }
    Ok(())
}

// ---- blocks of lines, in parallel ------------------------------------------------------------------------------

/// Longer lines are streamed instead of buffered.
const LONGEST_LINE: usize = 64 << 20;

/// Complete lines with their position.
struct Records {
    text: Block,
    offset: u64,
    line: u64,
    /// The ends of all records, each with the number of lines up to there.
    ends: Vec<(usize, u64)>,
}

pub(super) fn lines(source: &mut Source, into: &mut Reading) -> io::Result<()> {
    let line = source.first_line;
    let mut lines = Lines { blocks: Blocks::new(source), line, borrowed: 0 };
    let size = |records: &Records| records.text.len() + size_of_val(&*records.ends);
    in_order::decode(|| lines.next(), size, decode_records, into)?;
    // The rest is empty, or a line that is too long to buffer.
    let Lines { blocks, line, .. } = lines;
    let rest = blocks.rest().to_vec();
    if rest.is_empty() {
        return Ok(());
    }
    let source = blocks.source;
    source.unread(&rest);
    drop(rest);
    stream::<Document>(source, line, OTLP_LISTS, into)
}

struct Lines<'a> {
    blocks: Blocks<'a>,
    line: u64,
    /// Number of bytes at the end that come from the next file of a rotated stream.
    borrowed: u64,
}

impl Lines<'_> {
    /// The next lines, up to the last start of a document. `None` at the end, or before a line that is too long, whose
    /// beginning remains.
    fn next(&mut self) -> io::Result<Option<Records>> {
        let mut size = BLOCK;
        loop {
            let at_end = self.blocks.fill(size)?;
            if self.blocks.rest().is_empty() {
                return Ok(None);
            }
            if at_end {
                self.borrow_rest_of_line()?;
            }
            let rest = self.blocks.rest();
            if let Some(length) = if at_end { Some(rest.len()) } else { last_document_start(rest) } {
                let (offset, line) = (self.blocks.source.offset() + self.borrowed - rest.len() as u64, self.line);
                let ends = record_ends(&rest[..length]);
                self.line += ends.last().map_or(0, |(_, lines)| *lines);
                return Ok(Some(Records { text: self.blocks.take(length), offset, line, ends }));
            }
            if size >= LONGEST_LINE {
                return Ok(None);
            }
            size *= 2;
        }
    }

    /// Completes a line that log rotation split: takes the rest from the next file, if both parts form one document.
    fn borrow_rest_of_line(&mut self) -> io::Result<()> {
        let rest = self.blocks.rest();
        let begun = rest[memchr::memrchr(b'\n', rest).map_or(0, |feed| feed + 1)..].to_vec();
        let Some(sequel) = self.blocks.source.sequel().filter(|_| !begun.is_empty()) else { return Ok(()) };
        let mut most = crate::HEAD;
        while most <= LONGEST_LINE {
            let head = sequel.peek(most)?;
            let feed = memchr::memchr(b'\n', &head);
            if let Some(end) = feed.map(|feed| feed + 1).or_else(|| (head.len() < most).then_some(head.len())) {
                let line = [&begun, &head[..end]].concat();
                if serde_json::from_slice::<IgnoredAny>(&line).is_ok() {
                    let bytes = sequel.pass(end)?;
                    self.blocks.append(&bytes);
                    self.borrowed = end as u64;
                }
                return Ok(());
            }
            most *= 4;
        }
        Ok(())
    }
}

fn starts_document(byte: u8) -> bool {
    byte == b'{' || byte == b'['
}

/// The start of the last line that begins a document; `None` if that is the first line.
fn last_document_start(bytes: &[u8]) -> Option<usize> {
    memchr::memrchr_iter(b'\n', bytes)
        .map(|newline| newline + 1)
        .find(|&start| bytes.get(start).is_some_and(|&byte| starts_document(byte)))
}

/// The ends of all records in some lines, each with the number of lines up to there.
fn record_ends(text: &[u8]) -> Vec<(usize, u64)> {
    let (mut ends, mut lines) = (Vec::new(), 0);
    for feed in memchr::memchr_iter(b'\n', text) {
        lines += 1;
        if text.get(feed + 1).is_some_and(|&byte| starts_document(byte)) {
            ends.push((feed + 1, lines));
        }
    }
    ends.push((text.len(), lines));
    ends
}

fn decode_records(Records { text, offset, line: first, ends }: &Records, into: &mut Reading) {
    let (mut start, mut line, mut recent) = (0, *first, Recent::default());
    for (end, lines) in ends {
        let record = text[start..*end].trim_ascii_end();
        decode_documents(record, offset + start as u64, line, &mut recent, into);
        (start, line) = (*end, first + lines);
    }
}

/// Decodes the documents of one record. After damage, the rest of the record is skipped.
pub(crate) fn decode_record(record: &[u8], offset: u64, line: u64, into: &mut Reading) {
    decode_documents(record, offset, line, &mut Recent::default(), into);
}

fn decode_documents(record: &[u8], offset: u64, line: u64, recent: &mut Recent, into: &mut Reading) {
    let (mut at, mut counted, mut line) = (0, 0, line);
    loop {
        // A file that was truncated while a process was writing to it begins with zero bytes.
        at += record[at..].iter().take_while(|byte| byte.is_ascii_whitespace() || **byte == 0).count();
        if at == record.len() {
            return;
        }
        if !starts_document(record[at])
            && (is_comment(&record[at..record.len().min(at + 3)]) || record[at..].starts_with(BOM))
        {
            let is_mark = record[at..].starts_with(BOM);
            at += if is_mark { BOM.len() } else { memchr::memchr(b'\n', &record[at..]).unwrap_or(record.len() - at) };
            continue;
        }
        line += memchr::memchr_iter(b'\n', &record[counted..at]).count() as u64;
        counted = at;
        let (text, offset) = (&record[at..], offset + at as u64);
        let direct = json_direct::document(text, offset, line, recent, into);
        let Some(length) = direct.or_else(|| decode_document(text, offset, line, into)) else { return };
        at += length;
    }
}

/// Decodes the document at the start of `text`, and returns its length; `None` at the end of the text and after damage.
pub(crate) fn decode_document(text: &[u8], offset: u64, line: u64, into: &mut Reading) -> Option<usize> {
    let (mark, ignored) = (into.spans.mark(), into.ignored);
    let earlier = std::mem::take(&mut into.skipped);
    let mut document = serde_json::Deserializer::from_slice(text);
    document.disable_recursion_limit();
    let result = <Document>::decode(&mut Sink::of_file(into, offset, line), &mut document);
    let skipped = std::mem::replace(&mut into.skipped, earlier);
    let is_well_formed = || {
        let mut cursor = JsonCursor { text, at: 0 };
        text.starts_with(b"{") && json_parts::walk(&mut cursor, &json_parts::TRACES, &mut |_, _| {}).is_some()
    };
    if result.is_err() && is_well_formed() {
        into.spans.reset(&mark);
        into.ignored = ignored;
        return json_salvage::document(text, offset, line, into).filter(|end| *end < text.trim_ascii_end().len());
    }
    into.skipped.append(skipped);
    if let Err(error) = result {
        into.skipped.push(place_of(&error, text, offset, line), reason(&error));
        return None;
    }
    // Several documents on one line: the next one begins where the end of the first was expected.
    let behind = document.end().err()?;
    Some(reached(&behind, text).saturating_sub(1).max(1))
}

fn place_of(error: &serde_json::Error, slice: &[u8], offset: u64, line: u64) -> String {
    let lines_before = error.line().saturating_sub(1) as u64;
    format!("line {}, byte {}", line + lines_before, offset + reached(error, slice) as u64)
}

/// Number of bytes that serde_json had read when the error occurred.
fn reached(error: &serde_json::Error, slice: &[u8]) -> usize {
    let line_start = match error.line().saturating_sub(1) {
        0 => 0,
        n => memchr::memchr_iter(b'\n', slice).nth(n - 1).map_or(0, |newline| newline + 1),
    };
    line_start + error.column()
}

fn reason(error: &serde_json::Error) -> String {
    format!("damaged JSON: {}", without_position(error))
}

// ---- one document after another, streamed ----------------------------------------------------------------------

/// A reader that counts the bytes consumed by a parser.
struct Counting<'l, R> {
    inner: R,
    offset: u64,
    line: &'l Cell<u64>,
}

impl<R: Read> Read for Counting<'_, R> {
    fn read(&mut self, buf: &mut [u8]) -> io::Result<usize> {
        let n = self.inner.read(buf)?;
        self.offset += n as u64;
        self.line.set(self.line.get() + memchr::memchr_iter(b'\n', &buf[..n]).count() as u64);
        Ok(n)
    }
}

impl<R: Read> Counting<'_, R> {
    fn byte(&mut self) -> io::Result<Option<u8>> {
        let mut byte = [0];
        Ok((self.read(&mut byte)? == 1).then_some(byte[0]))
    }
}

/// Streams documents in any layout, starting at line `line`; `lists` has the names used in positions. After damage,
/// resumes at the next line that begins a document or an element of one.
pub(crate) fn stream<L: Level>(
    source: &mut Source,
    line: u64,
    lists: &'static [&'static str],
    into: &mut Reading,
) -> io::Result<()> {
    let (offset, line) = (source.offset(), Cell::new(line));
    let mut input = Counting { inner: BufReader::with_capacity(1 << 18, source), offset, line: &line };
    let mut first = input.byte()?;
    let mut damaged = false;
    loop {
        // After damage, separators and closing brackets of the damaged document are meaningless.
        let says_nothing = |byte: u8| byte.is_ascii_whitespace() || damaged && b",]}".contains(&byte);
        while first.is_some_and(says_nothing) {
            first = input.byte()?;
        }
        let Some(byte) = first else { return Ok(()) };
        let mut sink = Sink::of_file(into, input.offset - 1, line.get());
        sink.place.lists = lists;
        sink.line = Some(&line);
        let mut document = serde_json::Deserializer::from_reader(io::Cursor::new([byte]).chain(&mut input));
        document.disable_recursion_limit();
        let result = L::decode(&mut sink, &mut document);
        drop(document);
        first = match result {
            Ok(()) => input.byte()?,
            Err(error) if error.is_io() => return Err(error.into()),
            Err(error) => {
                into.skipped.push(format!("line {}, byte {}", line.get(), input.offset), reason(&error));
                damaged = true;
                next_document_start(&mut input)?
            }
        };
    }
}

/// Skips to the next line that begins a document, and returns its first byte.
fn next_document_start(input: &mut Counting<'_, impl Read>) -> io::Result<Option<u8>> {
    let mut at_line_start = false;
    while let Some(byte) = input.byte()? {
        if at_line_start && starts_document(byte) {
            return Ok(Some(byte));
        }
        at_line_start = byte == b'\n';
    }
    Ok(None)
}
