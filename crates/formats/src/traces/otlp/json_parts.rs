//! Walks a well-formed OTLP/JSON document without decoding it, and counts its items.

use crate::syntax::json_cursor::JsonCursor;

/// The names of the three nested lists of a signal, the current one first.
pub(super) type ListNames = [&'static [&'static str]; 3];

pub(super) const TRACES: ListNames = [
    &["resourceSpans", "resource_spans"],
    &["scopeSpans", "scope_spans", "instrumentationLibrarySpans", "instrumentation_library_spans"],
    &["spans"],
];
pub(super) const METRICS: ListNames = [
    &["resourceMetrics", "resource_metrics"],
    &["scopeMetrics", "scope_metrics", "instrumentationLibraryMetrics"],
    &["metrics"],
];
pub(super) const LOGS: ListNames = [
    &["resourceLogs", "resource_logs"],
    &["scopeLogs", "scope_logs", "instrumentationLibraryLogs"],
    &["logRecords", "log_records"],
];

pub(super) fn is_among(name: &[u8], names: &[&str]) -> bool {
    names.iter().any(|known| known.as_bytes() == name)
}

/// An object or `null`: `field` consumes the value of each name.
pub(super) fn fields<'t>(
    cursor: &mut JsonCursor<'t>,
    mut field: impl FnMut(&[u8], &mut JsonCursor<'t>) -> Option<()>,
) -> Option<()> {
    let mut more = !took_null(cursor) && cursor.begins(*b"{}")?;
    while more {
        let name = cursor.string()?;
        (cursor.next() == b':').then(|| cursor.at += 1)?;
        field(&name, cursor)?;
        more = cursor.has_more(b'}')?;
    }
    Some(())
}

/// A list or `null`.
pub(super) fn items<'t>(
    cursor: &mut JsonCursor<'t>,
    item: impl FnMut(&mut JsonCursor<'t>) -> Option<()>,
) -> Option<()> {
    if took_null(cursor) { Some(()) } else { cursor.list(item) }
}

fn took_null(cursor: &mut JsonCursor<'_>) -> bool {
    cursor.next() == b'n' && cursor.took_text(b"null")
}

/// Calls `part` with the text of each innermost item (`true`) and of every other value around the lists (`false`). `None`
/// if the document is malformed or its lists have another form; the cursor then is at the fault.
pub(super) fn walk<'t>(
    cursor: &mut JsonCursor<'t>,
    lists: &[&[&str]],
    part: &mut impl FnMut(&'t [u8], bool),
) -> Option<()> {
    let Some((names, inner)) = lists.split_first() else { return cursor.skip().map(|text| part(text, true)) };
    fields(cursor, |name, cursor| match is_among(name, names) {
        true => items(cursor, |cursor| walk(cursor, inner, part)),
        false => cursor.skip().map(|text| part(text, false)),
    })
}

/// Whether a list has groups of this form.
pub(super) fn walk_list(cursor: &mut JsonCursor<'_>, lists: &[&[&str]]) -> Option<()> {
    items(cursor, |cursor| walk(cursor, lists, &mut |_, _| {}))
}

pub(super) fn deserializer(text: &[u8]) -> serde_json::Deserializer<serde_json::de::SliceRead<'_>> {
    let mut json = serde_json::Deserializer::from_slice(text);
    json.disable_recursion_limit();
    json
}
