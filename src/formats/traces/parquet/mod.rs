//! `parquet`: a lossless table of spans, one row per span, with causet's own columns.
//!
//! Commonly queried fields (ids, times, names, status, service) are plain columns; nested data is JSON text. Attributes
//! are an object that any SQL engine can query; events and links have their OTLP/JSON form. Attributes that a plain
//! object can't represent exactly (bytes, maps, missing values, NaN and infinities, repeated keys) are written as
//! OTLP's list of `{"key", "value"}`, so that the format is lossless.
//!
//! The footer has the format version. `markers.rs` makes each row group readable by itself, and `parity.rs` restores damaged
//! blocks. Files without them, from version 0 or rewritten by another program, are read by their footer.

mod markers;
mod parity;
#[cfg(test)]
mod tests;

use super::otlp::json_decode::{ResourceFields, ScopeFields, Sink, SpanFields};
use super::otlp::json_write::{Events, KeyValues, Links, Plain, span_hex, trace_hex};
use super::otlp::segment::{Stamp, too_new};
use crate::formats::syntax::json::{AnyValue, At, KeyValue, List, Scalar, Seed, Text};
use crate::formats::{Format, Reading, Source, Writes};
use crate::store::frames::{Column, ColumnTable, read_parquet, write_parquet_with};
use crate::store::{Any, ResourceId, Rows, ScopeId, SpanStore, StoredSpan, Sym};
use foldhash::{HashMap, HashMapExt};
use parity::Verified;
use serde::Serialize;
use serde::de::DeserializeSeed;
use serde_json::{Map, Value};
use std::borrow::Cow;
use std::cell;
use std::io::{self, Read, Seek, SeekFrom, Write};
use std::ops::Range;

pub(crate) const FORMAT: Format = Format {
    writes: Writes::Spans(write_spans),
    ..Format::traces("parquet", include_str!("../../docs/parquet.md"), recognises, read)
};

const MAGIC: &[u8] = b"PAR1";
/// Number of rows per piece when reading.
const PIECE: usize = 50_000;
/// A row group is what damage costs. This is the default size of a batch of the OpenTelemetry Collector.
const MAX_GROUP_ROWS: usize = 8192;
/// A small file has this many row groups, so that a cut leaves some of it.
const MIN_GROUPS: usize = 4;
/// The metadata of a row group takes as much space as about 200 rows.
const MIN_GROUP_ROWS: usize = 1000;
/// A row group also ends at this many bytes of resources and scopes. Each row repeats them, and readers limit that.
const MAX_REPEATED_BYTES: usize = 128 << 20;
/// The format version that is written, and the newest that is read.
pub(crate) const VERSION: u32 = 1;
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
    let mut reader = Rowwise { into, resources: HashMap::new(), scopes: HashMap::new(), row: 0 };
    if marker.is_some() {
        for stretch in markers::stretches(&bytes) {
            let Range { start, end } = stretch.rows;
            if let Err(reason) = stretch.to_file().and_then(|file| reader.file(&file, start)) {
                let position = format!("byte {}", stretch.bytes.start.min(length));
                reader.into.skipped.push(position, format!("rows {start} to {end} skipped: {reason}"));
            }
        }
    } else if let Some(Err(error)) = (!is_cut && !is_damaged).then(|| reader.file(&bytes, 0)) {
        reader.into.skipped.push("byte 0", error);
    }
    Ok(())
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
pub(crate) fn stamp(mut file: impl Read + Seek) -> io::Result<Stamp> {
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
pub(crate) fn encode(spans: &SpanStore, time: i64) -> io::Result<Vec<u8>> {
    let (mut plain, owners, stamp) = (Vec::new(), OwnerTexts::of(spans), Stamp { version: VERSION, time });
    let pieces = groups(spans, &owners).into_iter().map(|rows| piece(spans, &owners, rows));
    write_parquet_with(pieces, &[(VERSION_KEY.to_owned(), VERSION.to_string())], &mut plain)?;
    let mut file = markers::mark(&plain, stamp)?;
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
fn groups(store: &SpanStore, owners: &OwnerTexts) -> Vec<Range<usize>> {
    let weigh = |span: StoredSpan<'_>| {
        let (resource, scope) = (&owners.resources[&span.resource_id()], span.scope());
        let lists = [&resource.attributes, &resource.entities, &owners.scope_attributes[&span.scope_id()]];
        let texts = [span.resource().schema_url, scope.name, scope.version, scope.schema_url];
        lists.into_iter().flatten().map(String::len).chain(texts.map(|sym| store.text(sym).len())).sum::<usize>()
    };
    let rows = store.len().div_ceil(MIN_GROUPS).clamp(MIN_GROUP_ROWS, MAX_GROUP_ROWS);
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

/// The columns. Reading relies on this order.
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

/// Reads row by row. Caches resources and scopes, because they repeat.
struct Rowwise<'a> {
    into: &'a mut Reading,
    resources: HashMap<[Option<String>; 4], ResourceId>,
    scopes: HashMap<[Option<String>; 5], ScopeId>,
    row: u64,
}

impl Rowwise<'_> {
    /// Reads a file by its footer. Its rows are numbered from `first_row` on.
    fn file(&mut self, bytes: &[u8], first_row: usize) -> Result<(), String> {
        let (store, owners) = (SpanStore::default(), OwnerTexts::default());
        read_parquet(bytes, &piece(&store, &owners, 0..0), PIECE, |row, table| {
            self.row = first_row.wrapping_add(row) as u64;
            match table {
                Ok(table) => self.take(&table),
                Err(error) => self.into.skipped.push(format!("row {}", self.row), error),
            }
        })
    }

    fn take(&mut self, table: &ColumnTable<'_>) {
        let columns = Columns(table);
        let rows = match &table[0].1 {
            Column::Text(ids) => ids.len(),
            _ => 0,
        };
        for at in 0..rows {
            let row = self.row;
            self.row = row.wrapping_add(1);
            if let Err(reason) = self.row(&columns, at, row) {
                self.into.skipped.push(format!("row {row}"), format!("span skipped: {reason}"));
            }
        }
    }

    fn row(&mut self, columns: &Columns<'_>, at: usize, row: u64) -> Result<(), String> {
        let text = |name| Text(Cow::Borrowed(columns.text(name, at).unwrap_or_default().as_bytes()));
        let number = |name| columns.number(name, at);
        let span = SpanFields {
            trace_id: text("trace_id"),
            span_id: text("span_id"),
            trace_state: text("trace_state"),
            parent: text("parent_span_id"),
            flags: number("flags"),
            name: text("name"),
            kind: number("kind"),
            start: number("start_time_unix_nano"),
            end: number("end_time_unix_nano"),
            attributes: List(parse_attributes(columns.text("attributes", at))?),
            dropped_attributes: number("dropped_attributes_count"),
            events: parse(columns.text("events", at))?,
            dropped_events: number("dropped_events_count"),
            links: parse(columns.text("links", at))?,
            dropped_links: number("dropped_links_count"),
            status: super::otlp::json_decode::StatusFields {
                code: number("status_code"),
                message: text("status_message"),
                ..Default::default()
            },
            ..Default::default()
        };
        let resource = self.resource(columns, at, row)?;
        let scope = self.scope(columns, at, row)?;
        Sink::of_row(self.into, row).span(&span)?;
        let spans = self.into.spans.len() - 1..self.into.spans.len();
        self.into.spans.set_resource(spans.clone(), resource);
        self.into.spans.set_scope(spans, scope);
        Ok(())
    }

    fn resource(&mut self, columns: &Columns<'_>, at: usize, row: u64) -> Result<ResourceId, String> {
        let own = |name| columns.text(name, at).map(str::to_owned);
        let dropped = columns.number("resource_dropped_attributes_count", at);
        let key = [
            own("resource_attributes"),
            own("resource_schema_url"),
            own("resource_entities"),
            Some(dropped.to_string()),
        ];
        if let Some(known) = self.resources.get(&key) {
            return Ok(*known);
        }
        let fields = ResourceFields {
            attributes: List(parse_attributes(key[0].as_deref())?),
            dropped_attributes: dropped,
            entities: parse(key[2].as_deref())?,
            ..Default::default()
        };
        let schema_url = Text(Cow::Borrowed(key[1].as_deref().unwrap_or_default().as_bytes()));
        let id = Sink::of_row(self.into, row).resource(&fields, &schema_url);
        self.resources.insert(key, id);
        Ok(id)
    }

    fn scope(&mut self, columns: &Columns<'_>, at: usize, row: u64) -> Result<ScopeId, String> {
        let own = |name| columns.text(name, at).map(str::to_owned);
        let dropped = columns.number("scope_dropped_attributes_count", at);
        let key = [
            own("scope_name"),
            own("scope_version"),
            own("scope_attributes"),
            own("scope_schema_url"),
            Some(dropped.to_string()),
        ];
        if let Some(known) = self.scopes.get(&key) {
            return Ok(*known);
        }
        let text = |at: usize| Text(Cow::Borrowed(key[at].as_deref().unwrap_or_default().as_bytes()));
        let fields = ScopeFields {
            name: text(0),
            version: text(1),
            attributes: List(parse_attributes(key[2].as_deref())?),
            dropped_attributes: dropped,
            ..Default::default()
        };
        let id = Sink::of_row(self.into, row).scope(&fields, &text(3));
        self.scopes.insert(key, id);
        Ok(id)
    }
}

/// Access to cells by column name. A table with missing columns was already rejected.
struct Columns<'a>(&'a ColumnTable<'a>);

impl<'a> Columns<'a> {
    fn find(&self, name: &str) -> &'a Column<'a> {
        let found = self.0.iter().find(|(known, _)| *known == name);
        &found.expect("the name is in COLUMNS").1
    }

    fn text(&self, name: &str, at: usize) -> Option<&'a str> {
        match self.find(name) {
            Column::Text(values) => values[at].as_deref(),
            _ => None,
        }
    }

    fn number(&self, name: &str, at: usize) -> Scalar<'static> {
        match self.find(name) {
            Column::U32(values) => Scalar::Unsigned(values[at].into()),
            Column::U64(values) => Scalar::Unsigned(values[at]),
            Column::I32(values) => Scalar::Signed(values[at].into()),
            Column::Text(_) => Scalar::Absent,
        }
    }
}

fn parse<'a, T: crate::formats::syntax::json::Decode<'a>>(text: Option<&'a str>) -> Result<List<T>, String> {
    let Some(text) = text else { return Ok(List::default()) };
    let mut json = serde_json::Deserializer::from_str(text);
    json.disable_recursion_limit();
    let fault = cell::Cell::new(None);
    let list = Seed::at(At::top_of_stored(&fault)).deserialize(&mut json).map_err(|error| error.to_string())?;
    fault.take().map_or(Ok(list), |expected| Err(format!("a value of a wrong type: expected {expected}")))
}

/// Attributes from either of their two forms.
fn parse_attributes(text: Option<&str>) -> Result<Vec<KeyValue<'_>>, String> {
    match text {
        Some(object) if object.starts_with('{') => {
            let pairs: Map<String, Value> = serde_json::from_str(object).map_err(|error| error.to_string())?;
            let pair =
                |(key, value): (String, Value)| Ok(KeyValue::new(Text(Cow::Owned(key.into_bytes())), plain(value)?));
            pairs.into_iter().map(pair).collect()
        }
        list => Ok(parse(list)?.0),
    }
}

/// The value of an attribute in `{"key": value, …}`.
fn plain(value: Value) -> Result<AnyValue<'static>, String> {
    Ok(match value {
        Value::Bool(value) => AnyValue::Bool(Scalar::Bool(value)),
        Value::Number(number) => match (number.as_u64(), number.as_i64()) {
            (Some(value), _) => AnyValue::Int(Scalar::Unsigned(value)),
            (None, Some(value)) => AnyValue::Int(Scalar::Signed(value)),
            (None, None) => AnyValue::Double(Scalar::Float(number.as_f64().unwrap_or_default())),
        },
        Value::String(text) => AnyValue::Str(Text(Cow::Owned(text.into_bytes()))),
        Value::Array(items) => AnyValue::List(items.into_iter().map(plain).collect::<Result<_, _>>()?),
        other => return Err(format!("expected a string, a number, a boolean or a list of them, found {other}")),
    })
}
