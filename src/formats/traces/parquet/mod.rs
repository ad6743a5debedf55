//! `parquet`: a lossless table of spans, one row per span, with causet's own columns.
//!
//! Commonly queried fields (ids, times, names, status, service) are plain columns; nested data is JSON text. Attributes
//! are an object that any SQL engine can query; events and links have their OTLP/JSON form. Attributes that a plain
//! object can't represent exactly (bytes, maps, missing values, NaN and infinities, repeated keys) are written as
//! OTLP's list of `{"key", "value"}`, so that the format is lossless.
//!
//! The footer has the format version, and `parquet_parity.rs` adds checksums. Files without them are version 0.

mod parity;

use super::otlp::json_decode::{ResourceFields, ScopeFields, Sink, SpanFields};
use super::otlp::json_write::{Events, KeyValues, Links, Plain, span_hex, trace_hex};
use super::otlp::segment::{Stamp, too_new};
use crate::formats::syntax::json::{AnyValue, At, KeyValue, List, Scalar, Seed, Text};
use crate::formats::{Format, Reading, Source, Writes};
use crate::store::frames::{Column, ColumnTable, read_parquet, read_rows, row_groups, write_parquet_with};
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
/// Number of rows per row group, and per piece when reading.
const PIECE: usize = 50_000;
/// A row group also ends at this many bytes of resources and scopes. Each row repeats them, and readers limit that.
const MAX_REPEATED_BYTES: usize = 128 << 20;
/// The format version that is written, and the newest that is read.
pub(crate) const VERSION: u32 = 1;
/// Its key in the footer.
const VERSION_KEY: &str = "causet.format_version";

fn recognises(head: &[u8]) -> bool {
    // A file with one damaged bit in its magic number is restored, if a page header follows: its first field is a number.
    let wrong_bits = head.iter().zip(MAGIC).map(|(found, expected)| (found ^ expected).count_ones()).sum::<u32>();
    let is_damaged = wrong_bits == 1 && head.get(MAGIC.len()) == Some(&0x15);
    head.starts_with(MAGIC) || is_damaged
}

fn read(source: &mut Source, into: &mut Reading) -> io::Result<()> {
    let mut bytes = Vec::new();
    source.read_to_end(&mut bytes)?;
    let Verified { stamp, faults, lost, is_footer_lost } = parity::verify(&mut bytes, VERSION);
    let version = stamp.map_or_else(|| declared_version(&bytes), |stamp| stamp.version);
    if version > VERSION {
        into.skipped.push("byte 0", too_new(version, VERSION));
        return Ok(());
    }
    faults.into_iter().for_each(|(at, reason)| into.skipped.push(format!("byte {at}"), reason));
    if is_footer_lost {
        return Ok(());
    }
    let like = piece(&SpanStore::default(), 0..0);
    let mut reader = Rowwise { into, resources: HashMap::new(), scopes: HashMap::new(), row: 0 };
    let mut take = |row: usize, table: Result<ColumnTable<'_>, String>| {
        reader.row = row as u64;
        match table {
            Ok(table) => reader.take(&table),
            Err(error) => reader.into.skipped.push(format!("row {row}"), error),
        }
    };
    let result = match stamp {
        None => read_parquet(&bytes, &like, PIECE, take),
        Some(_) => row_groups(&bytes).map(|groups| {
            for group in groups {
                let Range { start, end } = group.rows;
                if lost.iter().any(|block| block.start < group.bytes.end && group.bytes.start < block.end) {
                    take(start, Err(format!("rows {start} to {end} skipped: their row group is damaged")));
                    continue;
                }
                (start..end).step_by(PIECE).for_each(|at| read_rows(&bytes, &like, at..end.min(at + PIECE), &mut take));
            }
        }),
    };
    if let Err(error) = result {
        into.skipped.push("byte 0", error);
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

/// What a file says about itself; only its end is read. The time is 0 unless an intact trailer has one.
pub(crate) fn stamp(mut file: impl Read + Seek) -> io::Result<Stamp> {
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
    let mut file = Vec::new();
    let pieces = groups(spans).into_iter().map(|rows| piece(spans, rows));
    write_parquet_with(pieces, &[(VERSION_KEY.to_owned(), VERSION.to_string())], &mut file)?;
    parity::protect(&mut file, Stamp { version: VERSION, time });
    Ok(file)
}

/// The spans of each row group. Without spans, there is an empty one, so that the file still has all columns.
fn groups(store: &SpanStore) -> Vec<Range<usize>> {
    let weigh = |span: StoredSpan<'_>| {
        let (resource, scope) = (span.resource(), span.scope());
        let lists = [attributes(store, resource.attributes), list(store, resource.entities)];
        let texts = [resource.schema_url, scope.name, scope.version, scope.schema_url].map(|sym| text(store, sym));
        lists.iter().chain(&texts).chain(&[attributes(store, scope.attributes)]).flatten().map(String::len).sum()
    };
    let (mut groups, mut start, mut bytes) = (Vec::new(), 0, 0);
    let (mut weights, mut last) = (HashMap::new(), None);
    for span in store.iter() {
        if span.index() - start == PIECE || bytes > MAX_REPEATED_BYTES {
            groups.push(start..span.index());
            (start, bytes) = (span.index(), 0);
        }
        let owners = (span.resource_id(), span.scope_id());
        let weight: usize = match last {
            Some((known, weight)) if known == owners => weight,
            _ => *weights.entry(owners).or_insert_with(|| weigh(span)),
        };
        last = Some((owners, weight));
        bytes += weight;
    }
    groups.push(start..store.len());
    groups
}

fn text(store: &SpanStore, sym: Sym) -> Option<String> {
    (sym != Sym::EMPTY).then(|| store.text(sym).to_owned())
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
}

/// The columns. Reading relies on this order.
const COLUMNS: &[(&str, Cells)] = &[
    ("trace_id", Cells::Text(|_, span| Some(trace_hex(span.trace_id())))),
    ("span_id", Cells::Text(|_, span| Some(span_hex(span.id())))),
    ("parent_span_id", Cells::Text(|_, span| (span.parent() != 0).then(|| span_hex(span.parent())))),
    ("trace_state", Cells::Text(|store, span| text(store, span.trace_state()))),
    ("flags", Cells::U32(|span| span.flags())),
    ("service_name", Cells::Text(|store, span| text(store, span.service()))),
    ("name", Cells::Text(|store, span| text(store, span.name()))),
    ("kind", Cells::I32(|span| span.kind_number())),
    ("start_time_unix_nano", Cells::U64(|span| span.start())),
    ("end_time_unix_nano", Cells::U64(|span| span.end())),
    ("status_code", Cells::I32(|span| span.status_number())),
    ("status_message", Cells::Text(|store, span| text(store, span.status_message()))),
    ("attributes", Cells::Text(|store, span| attributes(store, span.attributes()))),
    ("events", Cells::Text(|store, span| (span.events().len() > 0).then(|| json(&Events(store, span))))),
    ("links", Cells::Text(|store, span| (span.links().len() > 0).then(|| json(&Links(store, span))))),
    ("dropped_attributes_count", Cells::U32(|span| span.dropped()[0])),
    ("dropped_events_count", Cells::U32(|span| span.dropped()[1])),
    ("dropped_links_count", Cells::U32(|span| span.dropped()[2])),
    ("resource_attributes", Cells::Text(|store, span| attributes(store, span.resource().attributes))),
    ("resource_dropped_attributes_count", Cells::U32(|span| span.resource().dropped_attributes)),
    ("resource_schema_url", Cells::Text(|store, span| text(store, span.resource().schema_url))),
    ("resource_entities", Cells::Text(|store, span| list(store, span.resource().entities))),
    ("scope_name", Cells::Text(|store, span| text(store, span.scope().name))),
    ("scope_version", Cells::Text(|store, span| text(store, span.scope().version))),
    ("scope_attributes", Cells::Text(|store, span| attributes(store, span.scope().attributes))),
    ("scope_dropped_attributes_count", Cells::U32(|span| span.scope().dropped_attributes)),
    ("scope_schema_url", Cells::Text(|store, span| text(store, span.scope().schema_url))),
];

/// The table of these spans.
fn piece(store: &SpanStore, spans: Range<usize>) -> ColumnTable<'static> {
    let spans = || spans.clone().map(|at| store.span(at));
    let column = |cells: &Cells| match cells {
        Cells::U32(cell) => Column::U32(spans().map(cell).collect()),
        Cells::U64(cell) => Column::U64(spans().map(cell).collect()),
        Cells::I32(cell) => Column::I32(spans().map(cell).collect()),
        Cells::Text(cell) => Column::Text(spans().map(|span| cell(store, span).map(Cow::Owned)).collect()),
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
    fn take(&mut self, table: &ColumnTable<'_>) {
        let columns = Columns(table);
        let rows = match &table[0].1 {
            Column::Text(ids) => ids.len(),
            _ => 0,
        };
        for at in 0..rows {
            let row = self.row;
            self.row += 1;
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

#[cfg(test)]
mod tests {
    use super::*;
    use crate::formats::testing::{json, read, sample, write};

    #[test]
    fn nothing_is_lost_on_the_way_through() {
        for store in [sample(), SpanStore::default()] {
            let bytes = write("parquet", &store);
            assert!(recognises(&bytes));
            let back = read("parquet", bytes);
            assert!(back.skipped.is_empty(), "{:?}", back.skipped);
            assert_eq!(json(&back.spans.finish()), json(&store));
        }
    }

    #[test]
    fn the_deepest_value_of_protobuf_is_kept() {
        let mut builder = crate::store::StoreBuilder::new();
        let value = (0..49).fold(Any::Int(1), |value, _| Any::List(builder.rows(&[(Sym::EMPTY, value)])));
        let attributes = builder.rows(&[(Sym::EMPTY, value)]);
        builder.span(crate::store::NewSpan { trace_id: 1, id: 1, attributes, ..Default::default() });
        let store = read("otlp-proto", write("otlp-proto", &builder.finish())).spans.finish();
        assert_eq!((store.len(), json(&read("parquet", write("parquet", &store)).spans.finish())), (1, json(&store)));
    }

    /// The reader limits how much text a row group repeats.
    #[test]
    fn a_large_resource_ends_a_row_group_early() {
        let mut builder = crate::store::StoreBuilder::new();
        let schema_url = builder.string(&"x".repeat(1 << 20));
        let resource = builder.resource(crate::store::NewResource { schema_url, ..Default::default() });
        (1..=200).for_each(|id| builder.span(crate::store::NewSpan { trace_id: 1, id, ..Default::default() }));
        builder.set_resource(0..200, resource);
        assert_eq!(groups(&builder.finish()), [0..129, 129..200]);
    }

    #[test]
    fn a_bit_flip_anywhere_costs_nothing() {
        let (whole, expected) = (write("parquet", &sample()), json(&sample()));
        let footer = whole.len() - parity::footer_length(&whole).unwrap();
        let places =
            (0..whole.len()).step_by(97).chain(0..4).chain(footer - 60..footer).chain(whole.len() - 8..whole.len());
        for at in places {
            let mut bytes = whole.clone();
            bytes[at] ^= 1 << (at % 8);
            assert!(recognises(&bytes), "byte {at}");
            let back = read("parquet", bytes);
            assert!(at >= 100 && at < footer || !back.skipped.is_empty(), "byte {at} is not reported");
            assert_eq!(json(&back.spans.finish()), expected, "byte {at}");
        }
    }

    #[test]
    fn damage_beyond_the_parity_costs_its_row_group() {
        let mut builder = crate::store::StoreBuilder::new();
        for id in 1..=PIECE as u64 + 5000 {
            builder.span(crate::store::NewSpan { trace_id: 1, id, ..Default::default() });
        }
        let mut bytes = write("parquet", &builder.finish());
        let first = row_groups(&bytes).unwrap().remove(0).bytes;
        bytes[first.start..first.end / 2].fill(0xff);
        let back = read("parquet", bytes);
        assert!(back.spans.store().iter().map(|span| span.id()).eq(PIECE as u64 + 1..=PIECE as u64 + 5000));
        assert!(back.skipped.first().iter().any(|skip| skip.reason.contains("rows 0 to 50000 skipped")));
    }

    #[test]
    fn a_newer_version_is_refused() {
        let mut bytes = Vec::new();
        let version = [(VERSION_KEY.to_owned(), "12".to_owned())];
        write_parquet_with([piece(&sample(), 0..1)].into_iter(), &version, &mut bytes).unwrap();
        let mut protected = bytes.clone();
        parity::protect(&mut protected, Stamp { version: 12, time: 5 });
        for bytes in [bytes, protected] {
            assert_eq!(stamp(io::Cursor::new(&bytes)).unwrap().version, 12);
            let back = read("parquet", bytes);
            assert_eq!((back.spans.len(), &back.skipped.first()[0].reason), (0, &too_new(12, VERSION)));
        }
    }
}
