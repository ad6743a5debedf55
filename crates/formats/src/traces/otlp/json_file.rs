//! Files of OTLP JSON: finds out how their documents are laid out.

use super::frames::{self, Encoding};
use super::json::{lines, skip_bom, stream};
use super::json_decode::OTLP_LISTS;
use super::json_groups::Document;
use super::json_wrapped;
use crate::stream::at::BOM;
use crate::{Format, Reading, Source, Writes};
use serde::de::IgnoredAny;
use std::io;

pub(crate) const FORMAT: Format = Format {
    fields: &["resourceSpans", "resource", "scopeSpans", "spans", "traceId", "spanId", "startTimeUnixNano"],
    concatenates: true,
    writes: Writes::Spans(super::json_write::write),
    ..Format::traces("otlp-json", include_str!("../../docs/otlp-json.md"), recognises, read)
};

fn recognises(head: &[u8]) -> bool {
    let text = head.strip_prefix(BOM).unwrap_or(head).trim_ascii_start();
    let known =
        ["\"resourceSpans\"", "\"resource_spans\"", "\"resourceLogs\"", "\"resource_logs\"", "\"resourceMetrics\""];
    let names_otlp = known.iter().any(|name| memchr::memmem::find(head, name.as_bytes()).is_some());
    names_otlp
        || json_wrapped::recognises(head)
        || frames::recognise(head) == Some(Encoding::Json)
        || text.trim_ascii_end() == b"{}"
}

fn read(source: &mut Source, into: &mut Reading) -> io::Result<()> {
    skip_bom(source)?;
    crate::traces::named_ids::note(source, ["traceId", "spanId"])?;
    let head = source.peek(crate::HEAD)?;
    if frames::recognise(&head).is_some() {
        return frames::read(source, into);
    }
    if json_wrapped::recognises(&head) {
        return json_wrapped::read(source, &head, into);
    }
    let first_line = head.split(|&byte| byte == b'\n').next().unwrap_or_default().trim_ascii();
    if spans_lines(first_line, &head) {
        return stream::<Document>(source, source.first_line, OTLP_LISTS, into);
    }
    lines(source, into)
}

/// Whether documents span several lines: pretty-printed, or a list with a document on each line.
fn spans_lines(first_line: &[u8], head: &[u8]) -> bool {
    if first_line == b"{" || first_line.starts_with(b"[") {
        return true;
    }
    // An unfinished line continues on the next one, unless that begins a new document; then the first is truncated.
    let unfinished = serde_json::from_slice::<IgnoredAny>(first_line).is_err_and(|error| error.is_eof());
    let second_line = head.split(|&byte| byte == b'\n').nth(1).unwrap_or_default().trim_ascii_start();
    unfinished && !second_line.is_empty() && !second_line.starts_with(b"{\"resource")
}
