//! Reads what is intact in a JSON document that can't be decoded as a whole.
//!
//! serde can't go on after some values of a wrong type, such as a number for a name. Here, every span, resource and scope
//! is delimited first, so that such a value costs only the part that it is in.

use super::json_decode::Level;
use super::json_decode::{ResourceFields, ScopeFields, Sink, Span};
use super::json_parts::{LOGS, TRACES, deserializer, fields, is_among, items, walk_list};
use crate::Reading;
use crate::syntax::json::{At, Decode, Text};
use crate::syntax::json_cursor::JsonCursor;
use std::cell::Cell;

/// Decodes the spans of the document at the start of `text`, and returns its length. `None` if [`walk`] fails on it; then
/// `into` has some of its spans.
pub(super) fn document(text: &[u8], offset: u64, line: u64, into: &mut Reading) -> Option<usize> {
    let mut cursor = JsonCursor { text, at: 0 };
    group(&mut cursor, 0, &mut Sink::of_document(into, offset, line))?;
    Some(cursor.at)
}

/// The document (level 0), a `ResourceSpans` (1), a `ScopeSpans` (2) or a span (3).
fn group(cursor: &mut JsonCursor<'_>, level: usize, sink: &mut Sink<'_>) -> Option<()> {
    const OWNERS: [&[&str]; 3] = [&[], &["resource"], &["scope", "instrumentationLibrary", "instrumentation_library"]];
    if level == 3 {
        sink.begin_span();
        if let Err(error) = Span::decode(sink, &mut deserializer(cursor.skip()?)) {
            sink.skip(format!("span skipped: {}", super::json_decode::without_position(&error)));
        }
        return Some(());
    }
    let first = sink.into.spans.len();
    let (mut owner, mut schema_url) = (&b"null"[..], &b"null"[..]);
    let (mut is_listed, mut has_unknown) = (false, false);
    fields(cursor, |name, cursor| {
        if is_among(name, TRACES[level]) {
            is_listed = true;
            sink.place.indices[level] = 0;
            return items(cursor, |cursor| group(cursor, level + 1, sink).map(|()| sink.place.indices[level] += 1));
        }
        if level == 0 && is_among(name, LOGS[0]) && walk_list(&mut JsonCursor { ..*cursor }, &LOGS[1..]).is_some() {
            is_listed = true;
            return super::logs_json::read_list(cursor, 0, sink);
        }
        let text = cursor.skip()?;
        match name {
            _ if is_among(name, OWNERS[level]) => owner = text,
            b"schemaUrl" | b"schema_url" => schema_url = text,
            _ => has_unknown = true,
        }
        Some(())
    })?;
    // Spans under an unknown name would vanish.
    if has_unknown && !is_listed {
        sink.skip(format!("expected `{}`, found only fields with other names", TRACES[level][0]));
    }
    let spans = first..sink.into.spans.len();
    let schema_url: Text<'_> = decoded(schema_url, "schema URL", sink);
    if level == 1 {
        let fields: ResourceFields<'_> = decoded(owner, "resource", sink);
        let resource = sink.resource(&fields, &schema_url);
        sink.into.spans.set_resource(spans, resource);
    } else if level == 2 {
        let fields: ScopeFields<'_> = decoded(owner, "scope", sink);
        let scope = sink.scope(&fields, &schema_url);
        sink.into.spans.set_scope(spans, scope);
    }
    Some(())
}

/// A part that spans can do without: if it is malformed, that is reported.
fn decoded<'t, T: Decode<'t>>(text: &'t [u8], what: &str, sink: &mut Sink<'_>) -> T {
    let fault = Cell::new(None);
    let value = T::decode(&mut deserializer(text), At::top(&fault));
    sink.tell(&fault);
    value.unwrap_or_else(|error| {
        sink.skip(format!("{what} skipped: {}", super::json_decode::without_position(&error)));
        T::default()
    })
}
