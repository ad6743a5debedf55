//! `otlp-json`: traces as OTLP/JSON, as JSON lines, pretty-printed, or length-prefixed.
//!
//! An input has one or more `ExportTraceServiceRequest` or `TracesData` documents (both have the same JSON form). If
//! each line is a complete document, blocks of lines are decoded in parallel, and a damaged line does not affect the
//! others; pretty-printed and very large documents are streamed. In both cases, memory holds the spans and a few
//! blocks, not the whole file.
//!
//! Guarantee: every span of the input is either in the store or reported in `skipped`. If some fields of a complete
//! span are malformed, the other fields are still read. Specification: OTLP 1.x, "JSON Protobuf Encoding".

use super::json_store::StoreVisitor;
use super::json_walk::{self, Envelope};
use crate::stream::blocks::{BLOCK, Block, Blocks};
use crate::stream::in_order;
use crate::syntax::json_stream::{JsonStream, starts_document};
use crate::{Reading, Source};
use serde::de::IgnoredAny;
use std::io;

/// Reads documents in any layout on one thread. The source is at line `line`.
pub(super) fn stream(source: &mut Source, line: u64, envelope: Envelope, into: &mut Reading) -> io::Result<()> {
    let offset = source.offset();
    let mut json = JsonStream::of_source(source, offset, line);
    json_walk::documents(&mut json, envelope, &mut StoreVisitor::of_stream(into));
    json.failure.map_or(Ok(()), Err)
}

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

/// Reads blocks of lines in parallel.
pub(super) fn lines(source: &mut Source, envelope: Envelope, into: &mut Reading) -> io::Result<()> {
    let line = source.first_line;
    let mut lines = Lines { blocks: Blocks::new(source), line, borrowed: 0 };
    let size = |records: &Records| records.text.len() + size_of_val(&*records.ends);
    in_order::decode(|| lines.next(), size, |records, into| decode_records(records, envelope, into), into)?;
    // The rest is empty, or a line that is too long to buffer.
    let Lines { blocks, line, .. } = lines;
    let rest = blocks.rest().to_vec();
    if rest.is_empty() {
        return Ok(());
    }
    let source = blocks.source;
    source.unread(&rest);
    drop(rest);
    stream(source, line, envelope, into)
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

fn decode_records(Records { text, offset, line: first, ends }: &Records, envelope: Envelope, into: &mut Reading) {
    let mut visitor = StoreVisitor::of_block(into);
    let (mut start, mut line) = (0, *first);
    for (end, lines) in ends {
        let mut json = JsonStream::of_text(text[start..*end].trim_ascii_end(), offset + start as u64, line);
        json_walk::documents(&mut json, envelope, &mut visitor);
        (start, line) = (*end, first + lines);
    }
}

/// Decodes the documents of one record.
pub(crate) fn decode_record(record: &[u8], offset: u64, line: u64, into: &mut Reading) {
    let mut json = JsonStream::of_text(record, offset, line);
    json_walk::documents(&mut json, Envelope::Plain, &mut StoreVisitor::of_block(into));
}
