//! Turns the rows of a table with our columns into spans.

use super::empty_table;
use super::piece::{Piece, Texts};
use crate::syntax::json::{AnyValue, At, Decode, KeyValue, List, Scalar, Seed, Text};
use crate::traces::otlp::json_decode::{ResourceFields, ScopeFields, Sink, SpanFields, StatusFields};
use crate::traces::otlp::json_direct::events_and_links;
use crate::traces::otlp::json_sink::{span_id, trace_id};
use crate::traces::scalars::is_none;
use crate::{Reading, Source};
use causet_traces::store::frames::{ColumnTable, read_parquet};
use causet_traces::store::{NewSpan, ResourceId, ScopeId, Sym};
use foldhash::{HashMap, HashMapExt};
use serde::de::{Deserialize, DeserializeSeed, Deserializer, MapAccess, SeqAccess, Visitor};
use std::borrow::Cow;
use std::cell::Cell;
use std::fmt;

/// The number of rows that are decoded at once.
const PIECE: usize = 50_000;

/// The cells of a resource or a scope: its texts, and the number of attributes that it dropped.
type Owner<'a, const N: usize> = ([&'a [u8]; N], u64);

/// The resources or scopes of a table. They repeat, most often in the next row.
pub(super) struct Owners<'a, const N: usize, Id> {
    texts: [&'a Texts<'a>; N],
    dropped: &'a [u64],
    known: HashMap<Owner<'a, N>, Id>,
    /// The last one, with its row.
    last: Option<(usize, Id)>,
}

impl<'a, const N: usize, Id: Copy> Owners<'a, N, Id> {
    pub(super) fn new(piece: &'a Piece<'a>, texts: [&str; N], dropped: &str) -> Self {
        let (texts, dropped) = (texts.map(|name| piece.texts(name)), piece.numbers(dropped));
        Self { texts, dropped, known: HashMap::new(), last: None }
    }

    #[inline]
    pub(super) fn of(&mut self, at: usize, add: impl FnOnce(Owner<'a, N>) -> Result<Id, String>) -> Result<Id, String> {
        if let Some((last, id)) = self.last
            && self.dropped[last] == self.dropped[at]
            && self.texts.iter().all(|texts| texts.codes[last] == texts.codes[at])
        {
            return Ok(id);
        }
        let owner = (self.texts.map(|texts| texts.get(at)), self.dropped[at]);
        let id = match self.known.get(&owner) {
            Some(id) => *id,
            None => *self.known.entry(owner).or_insert(add(owner)?),
        };
        self.last = Some((at, id));
        Ok(id)
    }
}

/// A column of texts, each of which is converted once.
pub(super) struct Converted<'a, T> {
    column: &'a Texts<'a>,
    /// By code.
    known: Vec<Option<T>>,
}

impl<'a, T: Copy> Converted<'a, T> {
    pub(super) fn new(column: &'a Texts<'a>) -> Self {
        Self { column, known: vec![None; column.texts.len()] }
    }

    #[inline]
    pub(super) fn get(&mut self, at: usize, convert: impl FnOnce(&'a [u8]) -> Option<T>) -> Option<T> {
        let known = &mut self.known[self.column.codes[at] as usize];
        if known.is_none() {
            *known = convert(self.column.get(at));
        }
        *known
    }
}

/// Reads a file by its footer. Its rows are numbered from `first_row` on. Returns whether a service was renamed.
pub(super) fn file(bytes: &[u8], first_row: usize, into: &mut Reading) -> Result<bool, String> {
    let mut is_renamed = false;
    read_parquet(bytes, &empty_table(), PIECE, |row, table| {
        is_renamed |= take(first_row.wrapping_add(row) as u64, table, into);
    })?;
    Ok(is_renamed)
}

/// Adds the spans of a table that begins at this row, or says why it could not be read. Returns whether a service was renamed.
pub(super) fn take(first: u64, table: Result<ColumnTable<'_>, String>, into: &mut Reading) -> bool {
    let mut is_renamed = false;
    match table {
        Ok(table) => is_renamed = add(first, &Piece::of_table(&table), |_| true, into),
        Err(error) => into.skipped.push(format!("row {first}"), error),
    }
    into.spans.drain_if_full();
    is_renamed
}

pub(super) fn note_renaming(is_renamed: bool, source: &mut Source) {
    if is_renamed {
        source
            .assume("`service_name` differs from `service.name` in `resource_attributes`, and replaces it".to_owned());
    }
}

pub(super) const RESOURCE_TEXTS: [&str; 3] = ["resource_attributes", "resource_entities", "resource_schema_url"];
pub(super) const RESOURCE_DROPPED: &str = "resource_dropped_attributes_count";

/// Adds some spans of a piece that begins at this row. Returns whether a service was renamed.
pub(super) fn add(first: u64, piece: &Piece<'_>, mut is_wanted: impl FnMut(usize) -> bool, into: &mut Reading) -> bool {
    let mut is_renamed = false;
    let [attributes, entities, url] = RESOURCE_TEXTS;
    let mut resources = Owners::new(piece, [attributes, entities, url, "service_name"], RESOURCE_DROPPED);
    let texts = ["scope_name", "scope_version", "scope_attributes", "scope_schema_url"];
    let mut scopes = Owners::new(piece, texts, "scope_dropped_attributes_count");
    let (fields, mut plain) = (span_fields(piece), plain_spans(piece));
    for at in (0..piece.numbers("flags").len()).filter(|at| is_wanted(*at)) {
        let row = first.wrapping_add(at as u64);
        let mut sink = Sink::of_row(into, row);
        if let Ok(resource) = resources.of(at, |cells| named_resource(&mut sink, cells, &mut is_renamed))
            && let Ok(scope) = scopes.of(at, |cells| scope(&mut sink, cells))
            && let Some(span) = plain(at, &mut sink)
        {
            into.spans.span(NewSpan { resource, scope, ..span });
            continue;
        }
        let added = fields(at).and_then(|span| {
            let resource = resources.of(at, |cells| named_resource(&mut sink, cells, &mut is_renamed))?;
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
    is_renamed
}

pub(super) fn resource(
    sink: &mut Sink<'_>,
    ([attributes, entities, url], dropped): Owner<'_, 3>,
) -> Result<ResourceId, String> {
    named_resource(sink, ([attributes, entities, url, b""], dropped), &mut false)
}

/// The column `service_name` repeats an attribute. If they differ, the file was edited, and the column is what its editor sees.
fn named_resource(
    sink: &mut Sink<'_>,
    ([attributes, entities, url, service], dropped): Owner<'_, 4>,
    is_renamed: &mut bool,
) -> Result<ResourceId, String> {
    const SERVICE: &[u8] = b"service.name";
    let mut fields = ResourceFields {
        attributes: parse_attributes(attributes)?,
        dropped_attributes: Scalar::Unsigned(dropped),
        entities: parse(entities)?,
        ..Default::default()
    };
    let recorded = sink.resource(&fields, &text(url));
    let store = sink.into.spans.store();
    if service.is_empty() || store.text(store.resources()[recorded.index()].service).as_bytes() == service {
        return Ok(recorded);
    }

    *is_renamed = true;
    fields.attributes.0.retain(|pair| &*pair.key.0 != SERVICE);
    fields.attributes.0.push(KeyValue::new(text(SERVICE), AnyValue::Str(text(service))));
    Ok(sink.resource(&fields, &text(url)))
}

fn scope(sink: &mut Sink<'_>, ([name, version, attributes, url], dropped): Owner<'_, 4>) -> Result<ScopeId, String> {
    let fields = ScopeFields {
        name: text(name),
        version: text(version),
        attributes: parse_attributes(attributes)?,
        dropped_attributes: Scalar::Unsigned(dropped),
        ..Default::default()
    };
    Ok(sink.scope(&fields, &text(url)))
}

fn text(text: &[u8]) -> Text<'_> {
    Text(Cow::Borrowed(text))
}

const DROPPED: [&str; 3] = ["dropped_attributes_count", "dropped_events_count", "dropped_links_count"];

/// The function that returns a row as we write it, and adds its events and links. Most are such, and need no further checks.
fn plain_spans<'a>(piece: &'a Piece<'a>) -> impl FnMut(usize, &mut Sink<'_>) -> Option<NewSpan> {
    let [id, events, links] = ["span_id", "events", "links"].map(|name| piece.texts(name));
    let (mut traces, mut parents) =
        (Converted::new(piece.texts("trace_id")), Converted::new(piece.texts("parent_span_id")));
    let mut attributes = Converted::new(piece.texts("attributes"));
    let [mut names, mut states, mut messages] =
        ["name", "trace_state", "status_message"].map(|name| Converted::<Sym>::new(piece.texts(name)));
    let [start, end, kind, code, flags] =
        ["start_time_unix_nano", "end_time_unix_nano", "kind", "status_code", "flags"].map(|name| piece.numbers(name));
    let dropped = DROPPED.map(|name| piece.numbers(name));
    move |at, sink| {
        let name = names.get(at, |text| sink.into.spans.string_from_utf8(text))?;
        let span = NewSpan {
            trace_id: traces.get(at, |text| trace_id("", text).ok())?,
            id: span_id("", id.get(at)).ok()?,
            parent: parents.get(at, |text| if is_none(text) { Some(0) } else { span_id("", text).ok() })?,
            name,
            trace_state: states.get(at, |text| sink.into.spans.string_from_utf8(text))?,
            status_message: messages.get(at, |text| sink.into.spans.string_from_utf8(text))?,
            attributes: attributes
                .get(at, |text| super::attributes::decode(text, (name, kind[at] as i32), &mut sink.into.spans))?,
            start: start[at],
            end: end[at],
            kind: kind[at] as i32,
            status_code: code[at] as i32,
            flags: flags[at] as u32,
            dropped: dropped.map(|counts| counts[at] as u32),
            position: sink.position,
            ..NewSpan::default()
        };
        events_and_links(events.get(at), links.get(at), sink.into).map(|()| span)
    }
}

/// The function that returns the span of any row.
fn span_fields<'a>(piece: &'a Piece<'a>) -> impl Fn(usize) -> Result<SpanFields<'a>, String> {
    let [trace_id, span_id, trace_state, parent, name, message] =
        ["trace_id", "span_id", "trace_state", "parent_span_id", "name", "status_message"].map(|n| piece.texts(n));
    let [attributes, events, links] = ["attributes", "events", "links"].map(|name| piece.texts(name));
    let [flags, kind, start, end, code] =
        ["flags", "kind", "start_time_unix_nano", "end_time_unix_nano", "status_code"].map(|name| piece.numbers(name));
    let dropped = DROPPED.map(|name| piece.numbers(name));
    move |at| {
        let number = |column: &[u64]| Scalar::Unsigned(column[at]);
        let signed = |column: &[u64]| Scalar::Signed((column[at] as i32).into());
        Ok(SpanFields {
            trace_id: text(trace_id.get(at)),
            span_id: text(span_id.get(at)),
            trace_state: text(trace_state.get(at)),
            parent: text(parent.get(at)),
            flags: number(flags),
            name: text(name.get(at)),
            kind: signed(kind),
            start: number(start),
            end: number(end),
            attributes: parse_attributes(attributes.get(at))?,
            dropped_attributes: number(dropped[0]),
            events: parse(events.get(at))?,
            dropped_events: number(dropped[1]),
            links: parse(links.get(at))?,
            dropped_links: number(dropped[2]),
            status: StatusFields { code: signed(code), message: text(message.get(at)), ..Default::default() },
            ..Default::default()
        })
    }
}

/// A list in its OTLP/JSON form.
fn parse<'a, T: Decode<'a>>(text: &'a [u8]) -> Result<List<T>, String> {
    if text.is_empty() {
        return Ok(List::default());
    }
    let mut json = serde_json::Deserializer::from_slice(text);
    json.disable_recursion_limit();
    let fault = Cell::new(None);
    let list = Seed::at(At::top_of_stored(&fault)).deserialize(&mut json).map_err(|error| error.to_string())?;
    fault.take().map_or(Ok(list), |expected| Err(format!("a value of a wrong type: expected {expected}")))
}

/// Attributes from either of their two forms.
pub(super) fn parse_attributes(text: &[u8]) -> Result<List<KeyValue<'_>>, String> {
    if !text.starts_with(b"{") {
        return parse(text);
    }
    let mut json = serde_json::Deserializer::from_str(str::from_utf8(text).map_err(|error| error.to_string())?);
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
        Ok(AnyValue::Str(text(value.as_bytes())))
    }
    fn visit_str<E>(self, value: &str) -> Result<Self::Value, E> {
        Ok(AnyValue::Str(Text(Cow::Owned(value.into()))))
    }
    fn visit_seq<A: SeqAccess<'de>>(self, mut items: A) -> Result<Self::Value, A::Error> {
        let values = std::iter::from_fn(|| items.next_element().transpose());
        values.map(|value| value.map(|PlainValue(value)| value)).collect::<Result<_, _>>().map(AnyValue::List)
    }
}
