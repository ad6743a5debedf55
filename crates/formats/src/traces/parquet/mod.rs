//! `parquet`: a lossless table of spans, one row per span, with causet's own columns.
//!
//! Commonly queried fields (ids, times, names, status, service) are plain columns; nested data is JSON text. Attributes
//! are an object that any SQL engine can query; events and links have their OTLP/JSON form. Attributes that a plain
//! object can't represent exactly (bytes, maps, missing values, NaN and infinities, repeated keys) are written as
//! OTLP's list of `{"key", "value"}`, so that the format is lossless.
//!
//! The footer has the format version. `markers.rs` makes each row group readable by itself, and `parity.rs` restores damaged
//! blocks. `index.rs` says which row groups have a trace or a time; `selective.rs` reads only those, `sweep.rs` reads files in batches
//! of whole traces, and `outline.rs` lets a query skip most columns. Files without markers, from version 0 or rewritten by another
//! program, are read by their footer.

mod attributes;
mod foreign;
mod index;
mod markers;
mod outline;
mod parity;
mod piece;
mod rows;
mod selective;
mod sweep;
#[cfg(test)]
mod tests;

pub use crate::options::spans::WantedTraces;
pub use index::IndexedFile;
pub use outline::OutlineNeeds;
pub use selective::TraceSearch;
pub use sweep::{Sweep, TraceBatch};

use super::otlp::json_write::{Events, KeyValues, Links, Plain, span_hex, trace_hex};
use super::otlp::segment::{Stamp, too_new};
use crate::stream::in_order;
use crate::{Format, Layout, Reading, Source, Writes};
use causet_traces::store::frames::{Column, ColumnTable, PagedColumn, guarded, has_columns, write_parquet};
use causet_traces::store::{Any, ResourceId, Rows, ScopeId, SpanStore, StoredSpan, Sym};
use foldhash::HashMap;
use parity::Verified;
use piece::Piece;
use serde::Serialize;
use std::borrow::Cow;
use std::io::{self, Read, Seek, SeekFrom, Write};
use std::ops::Range;

pub(crate) const FORMAT: Format = Format {
    layout: Layout::Binary,
    writes: Writes::Spans(write_spans),
    ..Format::traces("parquet", include_str!("../../docs/parquet.md"), recognises, read)
};

const MAGIC: &[u8] = b"PAR1";
/// A row group is what damage costs. This is the default size of a batch of the OpenTelemetry Collector.
const MAX_GROUP_ROWS: usize = 8192;
/// About the memory that a row takes while it is decoded, which limits the groups that are read ahead.
const DECODED_ROW_BYTES: usize = 1 << 10;
/// A small file has this many row groups, so that a cut leaves some of it.
const MIN_GROUPS: usize = 4;
/// The metadata of a row group takes as much space as about 200 rows.
const MIN_GROUP_ROWS: usize = 1000;
/// A row group also ends at this many bytes of resources and scopes. Each row repeats them, and readers limit that.
const MAX_REPEATED_BYTES: usize = 128 << 20;
/// The format version that is written, and the newest that is read.
pub const VERSION: u32 = 1;
/// Its key in the footer.
const VERSION_KEY: &str = "causet.format_version";

fn recognises(head: &[u8]) -> bool {
    head.starts_with(MAGIC) || markers::first_stamp(head).is_some()
}

fn read(source: &mut Source, into: &mut Reading) -> io::Result<()> {
    let mut bytes = Vec::new();
    source.read_to_end(&mut bytes)?;
    let length = bytes.len();
    let Verified { stamp: trailer, mut faults, is_damaged } = parity::verify(&mut bytes, VERSION);
    let (has_footer, declared) = (parity::footer_length(&bytes).is_some(), declared_version(&bytes));
    // In a complete file of version 0, only the spans can have something that looks like a marker.
    let may_have_markers = trailer.is_some() || declared > 0 || !has_footer;
    let marker = markers::first_stamp(&bytes).or_else(|| may_have_markers.then(|| markers::any_stamp(&bytes))?);
    let version = trailer.or(marker).map_or(declared, |stamp| stamp.version);
    if version > VERSION {
        into.skipped.push("byte 0", too_new(version, VERSION));
        return Ok(());
    }
    let is_cut = match (trailer, marker) {
        (Some(_), _) => false,
        (None, Some(_)) => declared == 0,
        (None, None) => !has_footer && MAGIC.starts_with(&bytes[..length.min(MAGIC.len())]),
    };
    if is_cut {
        faults.push((length, "the file is cut: it ends without its footer".to_owned()));
    } else if trailer.is_none() && marker.is_some() {
        let footer = length - parity::footer_length(&bytes).unwrap_or(0);
        faults.push((footer, "the parity before the footer is damaged".to_owned()));
    }
    faults.into_iter().for_each(|(at, reason)| into.skipped.push(format!("byte {at}"), reason));
    if marker.is_some() {
        read_groups(&bytes, length, into)?;
    } else if !is_cut && !is_damaged {
        let read = match has_columns(&bytes, &empty_table()) {
            true => rows::file(&bytes, 0, into).map(|is_renamed| rows::note_renaming(is_renamed, source)),
            false => foreign::read(&bytes, source, into),
        };
        read.unwrap_or_else(|error| into.skipped.push("byte 0", error));
    }
    Ok(())
}

fn unless_damaged<T>(decode: impl FnOnce() -> Option<T>) -> Option<T> {
    guarded(|| Ok::<_, String>(decode())).ok().flatten()
}

/// Reads the row groups by their markers. Each thread decodes one. `length` is that of the file as it was read.
fn read_groups(bytes: &[u8], length: usize, into: &mut Reading) -> io::Result<()> {
    let mut stretches = markers::stretches(bytes).into_iter();
    in_order::decode(
        || Ok(stretches.next()),
        |stretch| stretch.rows.len().min(MAX_GROUP_ROWS) * DECODED_ROW_BYTES,
        |stretch, into| read_group(stretch, length, into),
        into,
    )
}

fn read_group(stretch: &markers::Stretch<'_>, length: usize, into: &mut Reading) {
    let Range { start, end } = stretch.rows;
    let pages = unless_damaged(|| pages(stretch));
    if let Some(piece) = unless_damaged(|| Piece::of_pages(&empty_table(), pages.as_ref()?)) {
        rows::add(start as u64, &piece, |_| true, into);
    } else if let Err(reason) = stretch.to_file().and_then(|file| rows::file(&file, start, into)) {
        let position = format!("byte {}", stretch.bytes.start.min(length));
        into.skipped.push(position, format!("rows {start} to {end} skipped: {reason}"));
    }
}

fn pages(stretch: &markers::Stretch<'_>) -> Option<Vec<PagedColumn>> {
    PagedColumn::all(&stretch.to_file().ok()?, &empty_table(), MAX_GROUP_ROWS)
}

/// The version in the footer of a file that ends with these bytes; 0 if it has none. The footer is not decoded, because a
/// later version may have one that can't be.
fn declared_version(end: &[u8]) -> u32 {
    let version = || {
        let footer = &end[end.len().checked_sub(parity::footer_length(end)?)?..];
        // In Thrift's compact protocol, the value follows as the next field of type binary, with its length.
        let key = [&[VERSION_KEY.len() as u8], VERSION_KEY.as_bytes(), &[0x18]].concat();
        let (length, value) = footer[memchr::memmem::find(footer, &key)? + key.len()..].split_first()?;
        str::from_utf8(value.get(..usize::from(*length))?).ok()?.parse().ok()
    };
    version().unwrap_or(0)
}

/// What a file says about itself, at its end or, if it is cut, at its beginning. The time is 0 unless that part is intact.
pub fn stamp(mut file: impl Read + Seek) -> io::Result<Stamp> {
    let mut head = Vec::new();
    file.by_ref().take(markers::HEAD as u64).read_to_end(&mut head)?;
    let mut end = Vec::new();
    file.seek(SeekFrom::End(-(head.len().min(MAGIC.len()) as i64)))?;
    file.read_to_end(&mut end)?;
    // A footer without the trailer may be that of another program, which appended rows.
    match markers::first_stamp(&head) {
        Some(first) if end != MAGIC => Ok(first),
        _ => final_stamp(file),
    }
}

/// What the end of a file says about it. The time is 0 unless an intact trailer has one, so also if the file is cut.
pub(crate) fn final_stamp(mut file: impl Read + Seek) -> io::Result<Stamp> {
    const MAX_FOOTER_BYTES: usize = 64 << 20;
    let length = file.seek(SeekFrom::End(0))?;
    let mut last = |most: usize| {
        let mut end = Vec::new();
        file.seek(SeekFrom::Start(length.saturating_sub(most as u64)))?;
        file.read_to_end(&mut end).map(|_| end)
    };
    let footer = parity::footer_length(&last(8)?).unwrap_or(0).min(MAX_FOOTER_BYTES);
    let end = last(parity::TRAILER + footer)?;
    Ok(parity::stamp(&end).unwrap_or_else(|| Stamp { version: declared_version(&end), time: 0 }))
}

fn write_spans(spans: &SpanStore, to: &mut (dyn Write + Send)) -> io::Result<()> {
    to.write_all(&encode(spans, 0)?)
}

/// A whole file. `time` is that of the collector's segment that it replaces, or 0.
pub fn encode(spans: &SpanStore, time: i64) -> io::Result<Vec<u8>> {
    encode_in_groups(spans, time, spans.len().div_ceil(MIN_GROUPS).clamp(MIN_GROUP_ROWS, MAX_GROUP_ROWS))
}

/// The same with at most so many rows in a row group.
pub fn encode_in_groups(spans: &SpanStore, time: i64, rows: usize) -> io::Result<Vec<u8>> {
    let (mut plain, owners, stamp) = (Vec::new(), OwnerTexts::of(spans), Stamp { version: VERSION, time });
    let pieces = groups(spans, &owners, rows).into_iter().map(|rows| piece(spans, &owners, rows));
    write_parquet(pieces, &[(VERSION_KEY.to_owned(), VERSION.to_string())], &mut plain)?;
    let is_sound = spans.is_sound();
    let mut file = markers::mark(&plain, stamp, &|rows| is_sound.then(|| outline::note(spans, rows)))?;
    drop(plain);
    index::add(&mut file, spans, is_sound)?;
    parity::protect(&mut file, stamp);
    Ok(file)
}

/// The JSON text of each resource and scope, which all of their spans repeat.
#[derive(Default)]
struct OwnerTexts {
    resources: HashMap<ResourceId, ResourceTexts>,
    scope_attributes: HashMap<ScopeId, Option<String>>,
}

struct ResourceTexts {
    attributes: Option<String>,
    entities: Option<String>,
}

impl OwnerTexts {
    fn of(store: &SpanStore) -> Self {
        let mut texts = Self::default();
        for span in store.iter() {
            texts.resources.entry(span.resource_id()).or_insert_with(|| ResourceTexts {
                attributes: attributes(store, span.resource().attributes),
                entities: list(store, span.resource().entities),
            });
            texts.scope_attributes.entry(span.scope_id()).or_insert_with(|| attributes(store, span.scope().attributes));
        }
        texts
    }
}

/// The spans of each row group. Without spans, there is an empty one, so that the file still has all columns.
fn groups(store: &SpanStore, owners: &OwnerTexts, rows: usize) -> Vec<Range<usize>> {
    let weigh = |span: StoredSpan<'_>| {
        let (resource, scope) = (&owners.resources[&span.resource_id()], span.scope());
        let lists = [&resource.attributes, &resource.entities, &owners.scope_attributes[&span.scope_id()]];
        let texts = [span.resource().schema_url, scope.name, scope.version, scope.schema_url];
        lists.into_iter().flatten().map(String::len).chain(texts.map(|sym| store.text(sym).len())).sum::<usize>()
    };
    let (mut groups, mut start, mut bytes) = (Vec::new(), 0, 0);
    for span in store.iter() {
        if span.index() - start == rows || bytes > MAX_REPEATED_BYTES {
            groups.push(start..span.index());
            (start, bytes) = (span.index(), 0);
        }
        bytes += weigh(span);
    }
    groups.push(start..store.len());
    groups
}

fn json(value: &impl Serialize) -> String {
    serde_json::to_string(value).expect("plain data becomes JSON")
}

fn list(store: &SpanStore, rows: Rows) -> Option<String> {
    (!rows.is_empty()).then(|| json(&Plain(store, Any::List(rows))))
}

/// Attributes as text: a plain object if that is lossless.
fn attributes(store: &SpanStore, rows: Rows) -> Option<String> {
    (!rows.is_empty()).then(|| match is_plain(store, rows) {
        true => json(&Plain(store, Any::Map(rows))),
        false => json(&KeyValues(store, rows)),
    })
}

fn is_plain(store: &SpanStore, rows: Rows) -> bool {
    let scalar = |value| match value {
        Any::Str(_) | Any::Bool(_) | Any::Int(_) => true,
        Any::Double(value) => value.is_finite(),
        _ => false,
    };
    let mut keys: Vec<Sym> = store.attributes().pairs(rows).map(|(key, _)| key).collect();
    keys.sort_unstable();
    let distinct = keys.windows(2).all(|pair| pair[0] != pair[1]);
    distinct
        && store.attributes().pairs(rows).all(|(_, value)| match value {
            Any::List(items) => store.attributes().pairs(items).all(|(_, item)| scalar(item)),
            value => scalar(value),
        })
}

/// The type of a column, and the function that computes its cells.
enum Cells {
    U32(fn(StoredSpan<'_>) -> u32),
    U64(fn(StoredSpan<'_>) -> u64),
    I32(fn(StoredSpan<'_>) -> i32),
    Text(fn(&SpanStore, StoredSpan<'_>) -> Option<String>),
    /// Text that the store has as it is.
    Interned(fn(StoredSpan<'_>) -> Sym),
    /// Text of the span's resource or scope.
    Owner(for<'a> fn(&'a OwnerTexts, StoredSpan<'_>) -> &'a Option<String>),
}

/// The columns.
const COLUMNS: &[(&str, Cells)] = &[
    ("trace_id", Cells::Text(|_, span| Some(trace_hex(span.trace_id())))),
    ("span_id", Cells::Text(|_, span| Some(span_hex(span.id())))),
    ("parent_span_id", Cells::Text(|_, span| (span.parent() != 0).then(|| span_hex(span.parent())))),
    ("trace_state", Cells::Interned(|span| span.trace_state())),
    ("flags", Cells::U32(|span| span.flags())),
    ("service_name", Cells::Interned(|span| span.service())),
    ("name", Cells::Interned(|span| span.name())),
    ("kind", Cells::I32(|span| span.kind_number())),
    ("start_time_unix_nano", Cells::U64(|span| span.start())),
    ("end_time_unix_nano", Cells::U64(|span| span.end())),
    ("status_code", Cells::I32(|span| span.status_number())),
    ("status_message", Cells::Interned(|span| span.status_message())),
    ("attributes", Cells::Text(|store, span| attributes(store, span.attributes()))),
    ("events", Cells::Text(|store, span| (span.events().len() > 0).then(|| json(&Events(store, span))))),
    ("links", Cells::Text(|store, span| (span.links().len() > 0).then(|| json(&Links(store, span))))),
    ("dropped_attributes_count", Cells::U32(|span| span.dropped()[0])),
    ("dropped_events_count", Cells::U32(|span| span.dropped()[1])),
    ("dropped_links_count", Cells::U32(|span| span.dropped()[2])),
    ("resource_attributes", Cells::Owner(|owners, span| &owners.resources[&span.resource_id()].attributes)),
    ("resource_dropped_attributes_count", Cells::U32(|span| span.resource().dropped_attributes)),
    ("resource_schema_url", Cells::Interned(|span| span.resource().schema_url)),
    ("resource_entities", Cells::Owner(|owners, span| &owners.resources[&span.resource_id()].entities)),
    ("scope_name", Cells::Interned(|span| span.scope().name)),
    ("scope_version", Cells::Interned(|span| span.scope().version)),
    ("scope_attributes", Cells::Owner(|owners, span| &owners.scope_attributes[&span.scope_id()])),
    ("scope_dropped_attributes_count", Cells::U32(|span| span.scope().dropped_attributes)),
    ("scope_schema_url", Cells::Interned(|span| span.scope().schema_url)),
];

/// The columns without rows.
fn empty_table() -> ColumnTable<'static> {
    let column = |cells: &Cells| match cells {
        Cells::U32(_) => Column::U32(Vec::new()),
        Cells::U64(_) => Column::U64(Vec::new()),
        Cells::I32(_) => Column::I32(Vec::new()),
        Cells::Text(_) | Cells::Interned(_) | Cells::Owner(_) => Column::Text(Vec::new()),
    };
    COLUMNS.iter().map(|(name, cells)| (*name, column(cells))).collect()
}

/// The table of these spans.
fn piece<'a>(store: &'a SpanStore, owners: &'a OwnerTexts, spans: Range<usize>) -> ColumnTable<'a> {
    let spans = || spans.clone().map(|at| store.span(at));
    let column = |cells: &Cells| match cells {
        Cells::U32(cell) => Column::U32(spans().map(cell).collect()),
        Cells::U64(cell) => Column::U64(spans().map(cell).collect()),
        Cells::I32(cell) => Column::I32(spans().map(cell).collect()),
        Cells::Text(cell) => Column::Text(spans().map(|span| cell(store, span).map(Cow::Owned)).collect()),
        Cells::Interned(cell) => {
            Column::Text(spans().map(cell).map(|sym| (sym != Sym::EMPTY).then(|| store.text(sym).into())).collect())
        }
        Cells::Owner(cell) => Column::Text(spans().map(|span| cell(owners, span).as_deref().map(Cow::from)).collect()),
    };
    COLUMNS.iter().map(|(name, cells)| (*name, column(cells))).collect()
}
