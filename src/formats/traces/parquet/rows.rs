//! Turns the rows of a table with our columns into spans.

use super::empty_table;
use crate::formats::Reading;
use crate::formats::syntax::json::{AnyValue, At, Decode, KeyValue, List, Scalar, Seed, Text};
use crate::formats::traces::otlp::json_decode::{ResourceFields, ScopeFields, Sink, SpanFields, StatusFields};
use crate::formats::traces::otlp::json_sink::{is_none, span_id, trace_id};
use crate::store::frames::{Column, ColumnTable, read_parquet};
use crate::store::{NewSpan, ResourceId, Rows, ScopeId, Sym};
use foldhash::{HashMap, HashMapExt};
use serde::de::{Deserialize, DeserializeSeed, Deserializer, MapAccess, SeqAccess, Visitor};
use std::borrow::Cow;
use std::cell::Cell;
use std::fmt;

/// The number of rows that are decoded at once.
const PIECE: usize = 50_000;

/// The cells of a resource or a scope: its texts, and the number of attributes that it dropped.
type Owner<'a, const N: usize> = ([&'a str; N], u32);

/// A span, its name, trace state and status message, and its attributes.
type PlainSpan<'a> = (NewSpan, [&'a str; 3], List<KeyValue<'a>>);

/// The resources or scopes of a table. They repeat, most often in the next row.
struct Owners<'a, const N: usize, Id> {
    texts: [Texts<'a>; N],
    dropped: &'a [u32],
    known: HashMap<Owner<'a, N>, Id>,
    last: Option<(Owner<'a, N>, Id)>,
}

impl<'a, const N: usize, Id: Copy> Owners<'a, N, Id> {
    fn new(texts: [Texts<'a>; N], dropped: &'a [u32]) -> Self {
        Self { texts, dropped, known: HashMap::new(), last: None }
    }

    fn of(&mut self, at: usize, add: impl FnOnce(Owner<'a, N>) -> Result<Id, String>) -> Result<Id, String> {
        let owner = (self.texts.map(|texts| texts.str(at)), self.dropped[at]);
        // Cells from a dictionary are the same bytes in memory.
        let is_same = |(a, b): (&&str, &&str)| a.len() == b.len() && (a.is_empty() || std::ptr::eq(*a, *b) || a == b);
        let same = self.last.as_ref().filter(|(last, _)| last.1 == owner.1 && last.0.iter().zip(&owner.0).all(is_same));
        let same = same.map(|(_, id)| *id);
        let id = match same.or_else(|| self.known.get(&owner).copied()) {
            Some(id) => id,
            None => *self.known.entry(owner).or_insert(add(owner)?),
        };
        self.last = Some((owner, id));
        Ok(id)
    }
}

/// Reads a file by its footer. Its rows are numbered from `first_row` on.
pub(super) fn file(bytes: &[u8], first_row: usize, into: &mut Reading) -> Result<(), String> {
    read_parquet(bytes, &empty_table(), PIECE, |row, table| take(first_row.wrapping_add(row) as u64, table, into))
}

/// Adds the spans of a table that begins at this row, or says why it could not be read.
pub(super) fn take(first: u64, table: Result<ColumnTable<'_>, String>, into: &mut Reading) {
    let table = match table {
        Ok(table) => table,
        Err(error) => return into.skipped.push(format!("row {first}"), error),
    };
    let columns = Columns(&table);
    let texts = ["resource_attributes", "resource_entities", "resource_schema_url"].map(|name| columns.texts(name));
    let mut resources = Owners::new(texts, columns.counts("resource_dropped_attributes_count"));
    let texts = ["scope_name", "scope_version", "scope_attributes", "scope_schema_url"];
    let mut scopes =
        Owners::new(texts.map(|name| columns.texts(name)), columns.counts("scope_dropped_attributes_count"));
    let (span, plain) = (columns.spans(), columns.plain_spans());
    for at in 0..columns.texts("trace_id").0.len() {
        let row = first.wrapping_add(at as u64);
        let mut sink = Sink::of_row(into, row);
        if let Some((span, texts, attributes)) = plain(at)
            && let Ok(resource) = resources.of(at, |cells| resource(&mut sink, cells))
            && let Ok(scope) = scopes.of(at, |cells| scope(&mut sink, cells))
        {
            let attributes = if attributes.0.is_empty() { Rows::default() } else { sink.attributes(&attributes.0) };
            let (position, spans) = (sink.position, &mut into.spans);
            let [name, trace_state, status_message] =
                texts.map(|text| if text.is_empty() { Sym::EMPTY } else { spans.string(text) });
            spans.span(NewSpan { name, trace_state, status_message, attributes, resource, scope, position, ..span });
            continue;
        }
        let added = span(at).and_then(|span| {
            let resource = resources.of(at, |cells| resource(&mut sink, cells))?;
            let scope = scopes.of(at, |cells| scope(&mut sink, cells))?;
            sink.span(&span).map(|()| (resource, scope))
        });
        match added {
            Ok((resource, scope)) => {
                let last = into.spans.len() - 1..into.spans.len();
                into.spans.set_resource(last.clone(), resource);
                into.spans.set_scope(last, scope);
            }
            Err(reason) => into.skipped.push(format!("row {row}"), format!("span skipped: {reason}")),
        }
    }
}

fn resource(sink: &mut Sink<'_>, ([attributes, entities, url], dropped): Owner<'_, 3>) -> Result<ResourceId, String> {
    let fields = ResourceFields {
        attributes: parse_attributes(attributes)?,
        dropped_attributes: Scalar::Unsigned(dropped.into()),
        entities: parse(entities)?,
        ..Default::default()
    };
    Ok(sink.resource(&fields, &text(url)))
}

fn scope(sink: &mut Sink<'_>, ([name, version, attributes, url], dropped): Owner<'_, 4>) -> Result<ScopeId, String> {
    let fields = ScopeFields {
        name: text(name),
        version: text(version),
        attributes: parse_attributes(attributes)?,
        dropped_attributes: Scalar::Unsigned(dropped.into()),
        ..Default::default()
    };
    Ok(sink.scope(&fields, &text(url)))
}

fn text(text: &str) -> Text<'_> {
    Text(Cow::Borrowed(text.as_bytes()))
}

/// A column of texts, in which a missing one is empty.
#[derive(Clone, Copy)]
struct Texts<'a>(&'a [Option<Cow<'a, str>>]);

impl<'a> Texts<'a> {
    fn str(self, at: usize) -> &'a str {
        self.0[at].as_deref().unwrap_or_default()
    }
}

/// The columns by their names. A table in which one is missing, or has another type, was already rejected.
#[derive(Clone, Copy)]
struct Columns<'a>(&'a ColumnTable<'a>);

impl<'a> Columns<'a> {
    fn find(self, name: &str) -> &'a Column<'a> {
        &self.0.iter().find(|(known, _)| *known == name).expect("the name is in COLUMNS").1
    }

    fn texts(self, name: &str) -> Texts<'a> {
        let Column::Text(texts) = self.find(name) else { unreachable!("`{name}` has texts") };
        Texts(texts)
    }

    fn counts(self, name: &str) -> &'a [u32] {
        let Column::U32(counts) = self.find(name) else { unreachable!("`{name}` has counts") };
        counts
    }

    /// The function that returns a row without events, links and faults. Most are such, and need no further checks.
    fn plain_spans(self) -> impl Fn(usize) -> Option<PlainSpan<'a>> {
        let [trace, id, parent, attributes, events, links] =
            ["trace_id", "span_id", "parent_span_id", "attributes", "events", "links"].map(|name| self.texts(name));
        let texts = ["name", "trace_state", "status_message"].map(|name| self.texts(name));
        let dropped =
            ["dropped_attributes_count", "dropped_events_count", "dropped_links_count"].map(|n| self.counts(n));
        let flags = self.counts("flags");
        let numbers = ["start_time_unix_nano", "end_time_unix_nano", "kind", "status_code"].map(|name| self.find(name));
        move |at| {
            let [Column::U64(start), Column::U64(end), Column::I32(kind), Column::I32(code)] = numbers else {
                return None;
            };
            (events.str(at).is_empty() && links.str(at).is_empty()).then_some(())?;
            let parent = parent.str(at).as_bytes();
            let span = NewSpan {
                trace_id: trace_id("", trace.str(at).as_bytes()).ok()?,
                id: span_id("", id.str(at).as_bytes()).ok()?,
                parent: if is_none(parent) { 0 } else { span_id("", parent).ok()? },
                start: start[at],
                end: end[at],
                kind: kind[at],
                status_code: code[at],
                flags: flags[at],
                dropped: dropped.map(|counts| counts[at]),
                ..NewSpan::default()
            };
            Some((span, texts.map(|texts| texts.str(at)), parse_attributes(attributes.str(at)).ok()?))
        }
    }

    /// The function that returns the span of any row.
    fn spans(self) -> impl Fn(usize) -> Result<SpanFields<'a>, String> {
        let [trace_id, span_id, trace_state, parent, name, message] =
            ["trace_id", "span_id", "trace_state", "parent_span_id", "name", "status_message"].map(|n| self.texts(n));
        let [attributes, events, links] = ["attributes", "events", "links"].map(|name| self.texts(name));
        let [flags, kind, start, end, code] =
            ["flags", "kind", "start_time_unix_nano", "end_time_unix_nano", "status_code"].map(|name| self.find(name));
        let dropped = ["dropped_attributes_count", "dropped_events_count", "dropped_links_count"].map(|n| self.find(n));
        move |at| {
            let number = |column: &Column<'_>| match column {
                Column::U32(values) => Scalar::Unsigned(values[at].into()),
                Column::U64(values) => Scalar::Unsigned(values[at]),
                Column::I32(values) => Scalar::Signed(values[at].into()),
                Column::Text(_) => Scalar::Absent,
            };
            Ok(SpanFields {
                trace_id: text(trace_id.str(at)),
                span_id: text(span_id.str(at)),
                trace_state: text(trace_state.str(at)),
                parent: text(parent.str(at)),
                flags: number(flags),
                name: text(name.str(at)),
                kind: number(kind),
                start: number(start),
                end: number(end),
                attributes: parse_attributes(attributes.str(at))?,
                dropped_attributes: number(dropped[0]),
                events: parse(events.str(at))?,
                dropped_events: number(dropped[1]),
                links: parse(links.str(at))?,
                dropped_links: number(dropped[2]),
                status: StatusFields { code: number(code), message: text(message.str(at)), ..Default::default() },
                ..Default::default()
            })
        }
    }
}

/// A list in its OTLP/JSON form.
fn parse<'a, T: Decode<'a>>(text: &'a str) -> Result<List<T>, String> {
    if text.is_empty() {
        return Ok(List::default());
    }
    let mut json = serde_json::Deserializer::from_str(text);
    json.disable_recursion_limit();
    let fault = Cell::new(None);
    let list = Seed::at(At::top_of_stored(&fault)).deserialize(&mut json).map_err(|error| error.to_string())?;
    fault.take().map_or(Ok(list), |expected| Err(format!("a value of a wrong type: expected {expected}")))
}

/// Attributes from either of their two forms.
fn parse_attributes(text: &str) -> Result<List<KeyValue<'_>>, String> {
    if !text.starts_with('{') {
        return parse(text);
    }
    let mut json = serde_json::Deserializer::from_str(text);
    let pairs = json.deserialize_map(PlainPairs).and_then(|pairs| json.end().map(|()| List(pairs)));
    pairs.map_err(|error| error.to_string())
}

/// Decodes attributes as `{"key": value, …}`.
struct PlainPairs;

impl<'de> Visitor<'de> for PlainPairs {
    type Value = Vec<KeyValue<'de>>;
    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("an object")
    }
    fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<Self::Value, A::Error> {
        let mut pairs = Vec::with_capacity(8);
        while let Some((PlainValue(AnyValue::Str(key)), PlainValue(value))) = map.next_entry()? {
            pairs.push(KeyValue::new(key, value));
        }
        Ok(pairs)
    }
}

/// A key or a value in such an object.
struct PlainValue<'de>(AnyValue<'de>);

impl<'de> Deserialize<'de> for PlainValue<'de> {
    fn deserialize<D: Deserializer<'de>>(input: D) -> Result<Self, D::Error> {
        input.deserialize_any(PlainVisitor).map(Self)
    }
}

struct PlainVisitor;

impl<'de> Visitor<'de> for PlainVisitor {
    type Value = AnyValue<'de>;
    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a string, a number, a boolean or a list of them")
    }
    fn visit_bool<E>(self, value: bool) -> Result<Self::Value, E> {
        Ok(AnyValue::Bool(Scalar::Bool(value)))
    }
    fn visit_u64<E>(self, value: u64) -> Result<Self::Value, E> {
        Ok(AnyValue::Int(Scalar::Unsigned(value)))
    }
    fn visit_i64<E>(self, value: i64) -> Result<Self::Value, E> {
        Ok(AnyValue::Int(Scalar::Signed(value)))
    }
    fn visit_f64<E>(self, value: f64) -> Result<Self::Value, E> {
        Ok(AnyValue::Double(Scalar::Float(value)))
    }
    fn visit_borrowed_str<E>(self, value: &'de str) -> Result<Self::Value, E> {
        Ok(AnyValue::Str(text(value)))
    }
    fn visit_str<E>(self, value: &str) -> Result<Self::Value, E> {
        Ok(AnyValue::Str(Text(Cow::Owned(value.into()))))
    }
    fn visit_seq<A: SeqAccess<'de>>(self, mut items: A) -> Result<Self::Value, A::Error> {
        let values = std::iter::from_fn(|| items.next_element().transpose());
        values.map(|value| value.map(|PlainValue(value)| value)).collect::<Result<_, _>>().map(AnyValue::List)
    }
}
