//! Writes a store as OTLP/JSON, according to the specification.
//!
//! Each run of spans with the same resource becomes one document on its own line, so that the output can be streamed
//! and each line is valid on its own. Default values are omitted, as usual in ProtoJSON.

use base64::Engine;
use causet_traces::store::{Any, Event, Resource, Rows, Scope, SpanLink, SpanStore, StoredSpan, Sym};
use serde::ser::{Serialize, SerializeMap, Serializer};
use std::io::{self, Write};

/// Maximum number of spans per line.
const GROUP: usize = 10_000;

/// Writes all spans as JSON lines.
pub fn write(store: &SpanStore, to: &mut (dyn Write + Send)) -> io::Result<()> {
    let mut start = 0;
    while start < store.len() {
        let resource = store.span(start).resource_id();
        let limit = store.len().min(start + GROUP);
        let end = (start..limit).find(|&at| store.span(at).resource_id() != resource).unwrap_or(limit);
        serde_json::to_writer(&mut *to, &Document(store, start..end))?;
        to.write_all(b"\n")?;
        start = end;
    }
    Ok(())
}

type Spans = std::ops::Range<usize>;

/// Defines how a part of a store is written.
macro_rules! written {
    ($(#[$about:meta])* $name:ident, $of:ty, |$store:ident, $item:ident, $to:ident| $result:expr) => {
        $(#[$about])*
        pub(crate) struct $name<'a>(pub(crate) &'a SpanStore, pub(crate) $of);

        impl Serialize for $name<'_> {
            fn serialize<S: Serializer>(&self, $to: S) -> Result<S::Ok, S::Error> {
                let Self($store, $item) = self;
                $result
            }
        }
    };
}

/// The same for an object, whose fields the block adds to a map.
macro_rules! object {
    ($(#[$about:meta])* $name:ident, $of:ty, |$store:ident, $item:ident, $map:ident| $fields:block) => {
        written!($(#[$about])* $name, $of, |$store, $item, to| {
            let mut $map = to.serialize_map(None)?;
            $fields
            $map.end()
        });
    };
}

object!(Document, Spans, |store, spans, map| {
    map.serialize_entry("resourceSpans", &[ResourceSpans(store, spans.clone())])?;
});

object!(ResourceSpans, Spans, |store, spans, map| {
    let resource = store.span(spans.start).resource();
    let mut scopes = Vec::new();
    let mut start = spans.start;
    while start < spans.end {
        let scope = store.span(start).scope_id();
        let end = (start..spans.end).find(|&at| store.span(at).scope_id() != scope).unwrap_or(spans.end);
        scopes.push(ScopeSpans(store, start..end));
        start = end;
    }
    map.serialize_entry("resource", &ResourceJson(store, resource))?;
    map.serialize_entry("scopeSpans", &scopes)?;
    text(&mut map, store, "schemaUrl", resource.schema_url)?;
});

object!(ScopeSpans, Spans, |store, spans, map| {
    let scope = store.span(spans.start).scope();
    map.serialize_entry("scope", &ScopeJson(store, scope))?;
    let spans: Vec<_> = spans.clone().map(|at| SpanJson(store, store.span(at))).collect();
    map.serialize_entry("spans", &spans)?;
    text(&mut map, store, "schemaUrl", scope.schema_url)?;
});

object!(ResourceJson, &'a Resource, |store, resource, map| {
    attributes(&mut map, store, resource.attributes)?;
    count(&mut map, "droppedAttributesCount", resource.dropped_attributes)?;
    if !resource.entities.is_empty() {
        map.serialize_entry("entityRefs", &Plain(store, Any::List(resource.entities)))?;
    }
});

object!(ScopeJson, &'a Scope, |store, scope, map| {
    text(&mut map, store, "name", scope.name)?;
    text(&mut map, store, "version", scope.version)?;
    attributes(&mut map, store, scope.attributes)?;
    count(&mut map, "droppedAttributesCount", scope.dropped_attributes)?;
});

object!(SpanJson, StoredSpan<'a>, |store, span, map| {
    map.serialize_entry("traceId", &trace_hex(span.trace_id()))?;
    map.serialize_entry("spanId", &span_hex(span.id()))?;
    text(&mut map, store, "traceState", span.trace_state())?;
    if span.parent() != 0 {
        map.serialize_entry("parentSpanId", &span_hex(span.parent()))?;
    }
    count(&mut map, "flags", span.flags())?;
    text(&mut map, store, "name", span.name())?;
    if span.kind_number() != 0 {
        map.serialize_entry("kind", &span.kind_number())?;
    }
    map.serialize_entry("startTimeUnixNano", &span.start().to_string())?;
    map.serialize_entry("endTimeUnixNano", &span.end().to_string())?;
    attributes(&mut map, store, span.attributes())?;
    let [dropped_attributes, dropped_events, dropped_links] = span.dropped();
    count(&mut map, "droppedAttributesCount", dropped_attributes)?;
    if span.events().len() > 0 {
        map.serialize_entry("events", &Events(store, *span))?;
    }
    count(&mut map, "droppedEventsCount", dropped_events)?;
    if span.links().len() > 0 {
        map.serialize_entry("links", &Links(store, *span))?;
    }
    count(&mut map, "droppedLinksCount", dropped_links)?;
    map.serialize_entry("status", &StatusJson(store, *span))?;
});

object!(StatusJson, StoredSpan<'a>, |store, span, map| {
    text(&mut map, store, "message", span.status_message())?;
    if span.status_number() != 0 {
        map.serialize_entry("code", &span.status_number())?;
    }
});

written!(Events, StoredSpan<'a>, |store, span, to| to.collect_seq(span.events().map(|event| EventJson(store, event))));

object!(EventJson, Event, |store, event, map| {
    map.serialize_entry("timeUnixNano", &event.time.to_string())?;
    text(&mut map, store, "name", event.name)?;
    attributes(&mut map, store, event.attributes)?;
    count(&mut map, "droppedAttributesCount", event.dropped_attributes)?;
});

written!(Links, StoredSpan<'a>, |store, span, to| to.collect_seq(span.links().map(|link| LinkJson(store, link))));

object!(LinkJson, SpanLink, |store, link, map| {
    map.serialize_entry("traceId", &trace_hex(link.trace_id))?;
    map.serialize_entry("spanId", &span_hex(link.span_id))?;
    text(&mut map, store, "traceState", link.trace_state)?;
    attributes(&mut map, store, link.attributes)?;
    count(&mut map, "droppedAttributesCount", link.dropped_attributes)?;
    count(&mut map, "flags", link.flags)?;
});

written!(
    /// Attributes as OTLP's list of `{"key", "value"}`.
    KeyValues,
    Rows,
    |store, rows, to| to.collect_seq(store.attributes().pairs(*rows).map(|pair| KeyValueJson(store, pair)))
);

object!(KeyValueJson, (Sym, Any), |store, pair, map| {
    map.serialize_entry("key", store.text(pair.0))?;
    map.serialize_entry("value", &AnyJson(store, pair.1))?;
});

// An `AnyValue`: an object with one field, named after the type. The reader has already limited the depth.
object!(AnyJson, Any, |store, any, map| {
    match *any {
        Any::Empty => {}
        Any::Str(sym) => map.serialize_entry("stringValue", store.text(sym))?,
        Any::Bool(value) => map.serialize_entry("boolValue", &value)?,
        Any::Int(value) => map.serialize_entry("intValue", &value.to_string())?,
        Any::Double(value) if value.is_finite() => map.serialize_entry("doubleValue", &value)?,
        Any::Double(value) => map.serialize_entry("doubleValue", non_finite(value))?,
        Any::Bytes(id) => {
            let text = base64::engine::general_purpose::STANDARD.encode(store.attributes().bytes(id));
            map.serialize_entry("bytesValue", &text)?;
        }
        Any::List(rows) => map.serialize_entry("arrayValue", &Values(Elements(store, rows)))?,
        Any::Map(rows) => map.serialize_entry("kvlistValue", &Values(KeyValues(store, rows)))?,
    }
});

/// `{"values": …}`, as OTLP wraps its lists.
struct Values<T>(T);

impl<T: Serialize> Serialize for Values<T> {
    fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
        let mut map = to.serialize_map(Some(1))?;
        map.serialize_entry("values", &self.0)?;
        map.end()
    }
}

written!(Elements, Rows, |store, rows, to| {
    to.collect_seq(store.attributes().pairs(*rows).map(|(_, value)| AnyJson(store, value)))
});

written!(
    /// A value as plain JSON; loses type distinctions that JSON does not have.
    Plain,
    Any,
    |store, any, to| match *any {
        Any::Str(sym) => to.serialize_str(store.text(sym)),
        Any::Bool(value) => to.serialize_bool(value),
        Any::Int(value) => to.serialize_i64(value),
        Any::Double(value) if value.is_finite() => to.serialize_f64(value),
        Any::List(rows) => to.collect_seq(store.attributes().pairs(rows).map(|(_, value)| Plain(store, value))),
        Any::Map(rows) => {
            to.collect_map(store.attributes().pairs(rows).map(|(key, value)| (store.text(key), Plain(store, value))))
        }
        other => AnyJson(store, other).serialize(to),
    }
);

/// ProtoJSON's strings for NaN and infinities.
pub(crate) fn non_finite(value: f64) -> &'static str {
    if value.is_nan() {
        "NaN"
    } else if value > 0.0 {
        "Infinity"
    } else {
        "-Infinity"
    }
}

/// A trace id in hexadecimal.
pub fn trace_hex(id: u128) -> String {
    format!("{id:032x}")
}

/// A span id in hexadecimal.
pub fn span_hex(id: u64) -> String {
    format!("{id:016x}")
}

fn text<M: SerializeMap>(map: &mut M, store: &SpanStore, name: &'static str, sym: Sym) -> Result<(), M::Error> {
    if sym == Sym::EMPTY { Ok(()) } else { map.serialize_entry(name, store.text(sym)) }
}

fn count<M: SerializeMap>(map: &mut M, name: &'static str, count: u32) -> Result<(), M::Error> {
    if count == 0 { Ok(()) } else { map.serialize_entry(name, &count) }
}

fn attributes<M: SerializeMap>(map: &mut M, store: &SpanStore, rows: Rows) -> Result<(), M::Error> {
    if rows.is_empty() { Ok(()) } else { map.serialize_entry("attributes", &KeyValues(store, rows)) }
}
