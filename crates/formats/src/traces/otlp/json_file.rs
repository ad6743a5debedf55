//! Files of OTLP JSON: finds out how their documents are laid out.

use super::frames::{self, Encoding};
use super::json::{lines, stream};
use super::json_walk::Envelope;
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
    let text = head.trim_ascii_start();
    let known =
        ["\"resourceSpans\"", "\"resource_spans\"", "\"resourceLogs\"", "\"resource_logs\"", "\"resourceMetrics\""];
    let names_otlp = known.iter().any(|name| memchr::memmem::find(head, name.as_bytes()).is_some());
    names_otlp
        || !matches!(Envelope::of_file(head), Envelope::Plain)
        || frames::recognise(head) == Some(Encoding::Json)
        || text.trim_ascii_end() == b"{}"
}

fn read(source: &mut Source, into: &mut Reading) -> io::Result<()> {
    crate::traces::named_ids::note(source, ["traceId", "spanId"])?;
    let head = source.peek(crate::HEAD)?;
    if frames::recognise(&head).is_some() {
        return frames::read(source, into);
    }

    let envelope = Envelope::of_file(&head);
    if spans_lines(&head, envelope) {
        return stream(source, source.first_line, envelope, into);
    }
    lines(source, envelope, into)
}

/// Whether documents may span several lines: pretty-printed, or a list with a document on each line.
fn spans_lines(head: &[u8], envelope: Envelope) -> bool {
    let mut lines = head.split(|&byte| byte == b'\n').map(<[u8]>::trim_ascii);
    let first = lines.next().unwrap_or_default();
    if first == b"{" || first.starts_with(b"[") {
        return true;
    }

    let is_unfinished = serde_json::from_slice::<IgnoredAny>(first).is_err_and(|error| error.is_eof());
    if !is_unfinished || !matches!(envelope, Envelope::Plain) {
        return is_unfinished;
    }

    // An unfinished line continues on the next one, unless that begins a new document; then the first is truncated.
    let second = lines.next().unwrap_or_default();
    let begins_document = second.starts_with(b"{\"resource") && !second.starts_with(b"{\"resource\"");
    !second.is_empty() && !begins_document
}
