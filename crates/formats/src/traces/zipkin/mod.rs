//! `zipkin-json`: traces in Zipkin's JSON format, version 2.
//!
//! Accepts a list of spans (as posted by reporters and returned by `/api/v2/trace`), a list of such lists (as returned
//! by `/api/v2/traces`), or consecutive spans. Each span is converted to OTLP and validated like an OTLP span.
//!
//! In Zipkin, the client span and the server span of a call may share an id, which OTLP does not allow. The server span
//! gets a new id and becomes a child of the client span; the server's spans below the shared id become its children.
//! This needs all spans, so it happens at the end of the input.

mod write;

use super::jaeger::{DROPPED, KINDS, STATUS_CODES, Tags, nanoseconds, plain, times};
use super::otlp::json_decode::{EventFields, LinkFields, ResourceFields, Sink, SpanFields};
use super::records::is_span;
use super::scalars::{padded, text};
use super::shared_spans::part_shared;
use super::streamed::{Level, each, stream};
use super::streamed_input::Input;
use crate::syntax::json::{AnyValue, At, Decode, Entries, KeyValue, List, Scalar, Text, message};
use crate::syntax::json_cursor::JsonCursor;
use crate::syntax::records::{Notation, SAMPLE, leading};
use crate::text::names::{field, fields};
use crate::text::times::magnitude;
use crate::{Format, Reading, Source, Writes};
use causet_traces::calls::undecided::{UNDECIDED_KEY, UNREAD_KEY};
use serde::de::value::StrDeserializer;
use serde::de::{DeserializeSeed, Deserializer, IgnoredAny, MapAccess, SeqAccess, Visitor};
use serde_json::Value;
use std::borrow::Cow;
use std::cell::Cell;
use std::{fmt, io};

pub(crate) const FORMAT: Format = Format {
    fields: &["traceId", "id", "name", "timestamp", "duration", "localEndpoint"],
    writes: Writes::Spans(write::write),
    loses: &[
        "times below a microsecond",
        "ends before the start, which become missing",
        "types of attributes (they become text), and all but one of those with the same key",
        "whether an attribute is the resource's or the span's",
        "flags",
        "attributes of scopes, dropped counts of resources and scopes, schema URLs and entities",
        "kinds and status codes that OTLP does not name",
    ],
    ..Format::traces("zipkin-json", include_str!("../../docs/zipkin-json.md"), recognises, read)
};

/// Prefixes of resource attributes, because Zipkin's tags don't distinguish resource and span.
const RESOURCE_PREFIXES: [&str; 8] =
    ["service.", "telemetry.sdk.", "host.", "os.", "process.", "container.", "k8s.", "deployment."];
/// Prefix of the tags in which the Collector writes links.
pub(crate) const LINK: &str = "otlp.link.";

fn recognises(head: &[u8]) -> bool {
    let has = |name: &str| memchr::memmem::find(head, name.as_bytes()).is_some();
    let starts = crate::stream::lines::begins_with_bracket(head);
    let other = ["localEndpoint", "parentId", "timestamp", "duration", "annotations", "kind", "name"];
    let named = other.iter().any(|name| has(&format!("\"{name}\"")));
    // Version 1, and the spans of JavaScript's SDK, are read as `span-json`.
    let has_object = |name: &str| has(&format!("\"{name}\":{{")) || has(&format!("\"{name}\": {{"));
    let is_other =
        has("\"spanId\"") || has("\"binaryAnnotations\"") || has_object("endpoint") || has_object("attributes");
    let is_named = starts && has("\"traceId\"") && has("\"id\"") && named && !is_other;
    is_named && (has("\"localEndpoint\"") || !is_lookalike(head))
}

/// The fields of a span in Zipkin's API, and the two that it adds in Elasticsearch.
const FIELDS: [&str; 15] = [
    "traceId",
    "id",
    "parentId",
    "name",
    "kind",
    "timestamp",
    "duration",
    "localEndpoint",
    "remoteEndpoint",
    "annotations",
    "tags",
    "debug",
    "shared",
    "timestamp_millis",
    "_q",
];

/// Whether the first rows have other fields, or times since 1970 in seconds or milliseconds, or are traces that list their spans.
fn is_lookalike(head: &[u8]) -> bool {
    let is_foreign = |row: &_| {
        let time = field(row, "timestamp").and_then(magnitude);
        fields(row).any(|(name, _)| !FIELDS.contains(&name)) || time.is_some_and(|time| (1e9..1e13).contains(&time))
    };
    let is_trace = |row: &_| field(row, "traceId").is_some() && field(row, "id").is_none() && is_foreign(row);

    let rows = leading(head, Notation::Json, SAMPLE, &is_span);
    rows.iter().filter(|row| is_span(row)).any(is_foreign) || !rows.is_empty() && rows.iter().all(is_trace)
}

/// The fields of a span, of which it collects those that Zipkin does not have.
struct Watched<'u, A> {
    fields: A,
    unread: &'u mut Vec<String>,
}

impl<'de, A: MapAccess<'de>> MapAccess<'de> for Watched<'_, A> {
    type Error = A::Error;
    fn next_key_seed<K: DeserializeSeed<'de>>(&mut self, seed: K) -> Result<Option<K::Value>, A::Error> {
        #[derive(serde::Deserialize)]
        struct Key<'k>(#[serde(borrow)] Cow<'k, str>);
        let Some(Key(name)) = self.fields.next_key()? else { return Ok(None) };
        if !FIELDS.contains(&&*name) {
            self.unread.push(name.to_string());
        }
        seed.deserialize(StrDeserializer::new(&name)).map(Some)
    }
    fn next_value_seed<V: DeserializeSeed<'de>>(&mut self, seed: V) -> Result<V::Value, A::Error> {
        self.fields.next_value_seed(seed)
    }
}

/// A span, and the names of its fields that Zipkin does not have.
#[derive(Default)]
struct WatchedSpan<'de> {
    span: Span<'de>,
    unread: Vec<String>,
}

impl<'de> Decode<'de> for WatchedSpan<'de> {
    fn scan(cursor: &mut JsonCursor<'de>) -> Option<Self> {
        Some(Self { span: Span::scan_passing(cursor, |name| FIELDS.contains(&name))?, unread: Vec::new() })
    }

    fn object<A: MapAccess<'de>>(fields: A, at: At<'_>) -> Result<Self, A::Error> {
        let mut unread = Vec::new();
        let span = Span::object(Watched { fields, unread: &mut unread }, at)?;
        Ok(Self { span, unread })
    }
}

fn read(source: &mut Source, into: &mut Reading) -> io::Result<()> {
    let first = into.spans.len();
    super::named_ids::note(source, ["traceId", "id"])?;
    stream::<Spans<0>>(source, source.first_line, &["spans"], into)?;
    part_shared(into, first);
    Ok(())
}

message! {
    Endpoint {
        service: Text<'de> = "serviceName",
        v4: Text<'de> = "ipv4",
        v6: Text<'de> = "ipv6",
        port: Scalar<'de> = "port",
    }
    Annotation { time: Scalar<'de> = "timestamp", value: Text<'de> = "value", }
    Span {
        trace_id: Text<'de> = "traceId",
        id: Text<'de> = "id",
        parent: Text<'de> = "parentId",
        name: Text<'de> = "name",
        kind: Text<'de> = "kind",
        start: Scalar<'de> = "timestamp",
        duration: Scalar<'de> = "duration",
        local: Endpoint<'de> = "localEndpoint",
        remote: Endpoint<'de> = "remoteEndpoint",
        annotations: List<Annotation<'de>> = "annotations",
        tags: Entries<'de, Scalar<'de>> = "tags",
        debug: Scalar<'de> = "debug",
    }
}

// ---- lists of spans --------------------------------------------------------------------------------------------

/// A span, or a list of them at depth 0 (the document) and 1.
struct Spans<const DEPTH: usize>;

impl<const DEPTH: usize> Level for Spans<DEPTH> {
    const INDEX: Option<usize> = DEPTH.checked_sub(1);
    fn decode<'de, D: Deserializer<'de>>(sink: &mut Sink<'_>, input: D) -> Result<(), D::Error> {
        input.deserialize_any(Fields { sink, depth: DEPTH })
    }
}

struct Fields<'s, 'a> {
    sink: &'s mut Sink<'a>,
    depth: usize,
}

impl<'de> Visitor<'de> for Fields<'_, '_> {
    type Value = ();
    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a span, or a list of spans or of traces")
    }
    fn visit_unit<E>(self) -> Result<(), E> {
        Ok(())
    }
    fn visit_seq<A: SeqAccess<'de>>(self, mut items: A) -> Result<(), A::Error> {
        match self.depth {
            0 => each::<Spans<1>>(self.sink).visit_seq(items),
            1 => {
                self.sink.place.lists = &["traces", "spans"];
                each::<Spans<2>>(self.sink).visit_seq(items)
            }
            _ => {
                while items.next_element::<IgnoredAny>()?.is_some() {}
                self.sink.skip("a list where a span was expected".to_owned());
                Ok(())
            }
        }
    }
    fn visit_map<A: MapAccess<'de>>(self, map: A) -> Result<(), A::Error> {
        self.sink.begin_span();
        let ahead = self.sink.input.map(Input::ahead);
        let mut store = |WatchedSpan { span, unread }: WatchedSpan<'_>, fault: &Cell<_>| {
            self.sink.tell(fault);
            if let Err(reason) = take(self.sink, span, &unread) {
                self.sink.skip(format!("span skipped: {reason}"));
            }
        };

        match ahead.as_ref().and_then(|ahead| ahead.begun_object()) {
            Some(span) => IgnoredAny.visit_map(map).map(|_| store(span.value, &span.fault)),
            None => {
                let fault = Cell::new(None);
                WatchedSpan::object(map, At::top(&fault)).map(|span| store(span, &fault))
            }
        }
    }
}

// ---- a span, into OTLP's terms ---------------------------------------------------------------------------------

fn take(sink: &mut Sink<'_>, span: Span<'_>, unread: &[String]) -> Result<(), String> {
    let (start, end) = times(("timestamp", &span.start), &span.duration)?;
    let Said { mut tags, mut resource, links } = said(span.tags.0);
    let number = |text: &Text<'_>| KINDS.iter().position(|kind| text.0.eq_ignore_ascii_case(kind.as_bytes()));
    match number(&span.kind) {
        Some(0) => {}
        Some(kind) => tags.kind = kind,
        None => return Err(format!("kind is {:?}, expected CLIENT, SERVER, PRODUCER or CONSUMER", span.kind.as_str())),
    }
    for (endpoint, names) in [(&span.local, LOCAL), (&span.remote, REMOTE)] {
        let [service, address, port] = names;
        let texts = [(service, &endpoint.service), (address, &endpoint.v4), (address, &endpoint.v6)];
        for (name, value) in texts.into_iter().filter(|(_, value)| !value.is_empty()) {
            let pair = KeyValue::new(text(name), AnyValue::Str(value.clone()));
            if name == LOCAL[0] { resource.insert(0, pair) } else { tags.attributes.push(pair) }
        }
        if !matches!(endpoint.port, Scalar::Absent | Scalar::Unsigned(0)) {
            tags.attributes.push(KeyValue::new(text(port), AnyValue::Int(endpoint.port.clone())));
        }
    }
    if matches!(span.debug, Scalar::Bool(true)) {
        tags.attributes.push(KeyValue::new(text(DEBUG), AnyValue::Bool(span.debug)));
    }
    if let Some(first) = unread.first() {
        let mut add = |key, value| tags.attributes.push(KeyValue::new(text(key), AnyValue::Str(text(value))));
        add(UNREAD_KEY, unread.join(", "));
        if span.local.service.is_empty() {
            add(
                UNDECIDED_KEY,
                format!("Zipkin has no field `{first}`, which may have the outcome; --input-format span-json reads it"),
            );
        }
    }
    let fields = SpanFields {
        trace_id: padded(&span.trace_id, 32),
        span_id: padded(&span.id, 16),
        parent: padded(&span.parent, 16),
        name: span.name,
        start,
        end,
        events: List(span.annotations.0.into_iter().map(event).collect()),
        links: List(links),
        ..SpanFields::default()
    };
    let resource = ResourceFields { attributes: List(resource), ..ResourceFields::default() };
    tags.store(fields, Some(resource), sink).map(drop)
}

/// The attributes of an endpoint: service, address, port.
pub(crate) const LOCAL: [&str; 3] = ["service.name", "network.local.address", "network.local.port"];
pub(crate) const REMOTE: [&str; 3] = ["peer.service", "network.peer.address", "network.peer.port"];
/// The attribute that keeps Zipkin's `debug`.
pub(crate) const DEBUG: &str = "zipkin.debug";

/// What a span's tags say in the terms of OTLP.
#[derive(Default)]
struct Said<'de> {
    tags: Tags<'de>,
    resource: Vec<KeyValue<'de>>,
    links: Vec<LinkFields<'de>>,
}

fn said<'de>(all: Vec<(Cow<'de, str>, Scalar<'de>)>) -> Said<'de> {
    let Said { mut tags, mut resource, mut links } = Said::default();
    let named = all.iter().find(|(name, _)| name == "otel.status_code");
    let code = named.and_then(|(_, value)| STATUS_CODES.iter().position(|code| *code == as_text(value)));
    let fails = matches!(code, None | Some(2));
    tags.code = code.unwrap_or_default();
    for (name, value) in all {
        if name == "otel.status_code" && code.is_some() {
            continue;
        }
        let is_error = name == "error" && fails && as_text(&value) != "false";
        if is_error {
            tags.code = 2;
        }
        let is_flag = matches!(value, Scalar::Bool(true)) || as_text(&value) == "true";
        if is_error && is_flag {
            continue;
        }
        let place = if is_error { Some(&mut tags.message) } else { tags.text(&name) };
        if let Some(place) = place {
            if let Scalar::Text(value) = value {
                *place = text(value);
            }
        } else if name == "span.kind" && as_text(&value) == "internal" {
            tags.kind = 1;
        } else if let Some(at) = DROPPED.iter().position(|dropped| *dropped == name) {
            tags.dropped[at] = value;
        } else if let Some(link) = link(&name, as_text(&value)) {
            links.push(link);
        } else {
            let ours = RESOURCE_PREFIXES.iter().any(|prefix| name.starts_with(prefix));
            let to = if ours { &mut resource } else { &mut tags.attributes };
            to.push(KeyValue::new(text(name), plain(value)));
        }
    }
    Said { tags, resource, links }
}

fn as_text<'a>(value: &'a Scalar<'_>) -> &'a str {
    match value {
        Scalar::Text(text) => text,
        _ => "",
    }
}

/// A link in a tag: `TRACE|SPAN|STATE|ATTRIBUTES|DROPPED`.
fn link(name: &str, value: &str) -> Option<LinkFields<'static>> {
    name.strip_prefix(LINK)?;
    let (trace, rest) = value.split_once('|')?;
    let (span, rest) = rest.split_once('|')?;
    let (state, attributes, dropped) = with_attributes(rest)?;
    Some(LinkFields {
        trace_id: padded(&text(trace.to_owned()), 32),
        span_id: padded(&text(span.to_owned()), 16),
        trace_state: text(state.to_owned()),
        attributes: List(attributes),
        dropped_attributes: Scalar::Unsigned(dropped),
        ..LinkFields::default()
    })
}

/// Parses an annotation: an event name, or `NAME|ATTRIBUTES|DROPPED`.
fn event<'de>(annotation: Annotation<'de>) -> EventFields<'de> {
    let mut event = EventFields { name: annotation.value, ..EventFields::default() };
    event.time = match nanoseconds(&annotation.time) {
        Ok(time) => Scalar::Unsigned(time),
        Err(_) => Scalar::Other("a time that is not a number, or beyond 64 bits of nanoseconds,"),
    };
    let name = event.name.as_str().into_owned();
    if let Some((name, attributes, dropped)) = with_attributes(&name) {
        event.name = text(name.to_owned());
        event.attributes = List(attributes);
        event.dropped_attributes = Scalar::Unsigned(dropped);
    }
    event
}

/// Splits `TEXT|{…}|COUNT`, in which the object has the attributes.
fn with_attributes(said: &str) -> Option<(&str, Vec<KeyValue<'static>>, u64)> {
    let (rest, dropped) = said.rsplit_once('|')?;
    let dropped: u32 = dropped.parse().ok()?;
    // Both the text and the object may contain `|{`.
    let object = |at: usize| serde_json::from_str::<serde_json::Map<String, Value>>(&rest[at + 1..]).ok();
    let (at, object) = rest.match_indices("|{").find_map(|(at, _)| Some((at, object(at)?)))?;
    let pairs = object.into_iter().map(|(key, value)| KeyValue::new(text(key), any(value)));
    Some((&rest[..at], pairs.collect(), u64::from(dropped)))
}

/// Converts a JSON value to an attribute value; the parser has already limited its depth.
fn any(value: Value) -> AnyValue<'static> {
    match value {
        Value::Null => AnyValue::Empty,
        Value::Bool(value) => AnyValue::Bool(Scalar::Bool(value)),
        Value::Number(number) => match (number.as_i64(), number.as_f64()) {
            (Some(value), _) => AnyValue::Int(Scalar::Signed(value)),
            (None, value) => AnyValue::Double(Scalar::Float(value.unwrap_or(f64::NAN))),
        },
        Value::String(value) => AnyValue::Str(text(value)),
        // As in tags.
        nested => AnyValue::Str(text(nested.to_string())),
    }
}

#[cfg(test)]
mod tests {
    use crate::testing::read;

    #[test]
    fn the_sides_of_a_shared_span_are_parted() {
        let span = |id: &str, parent: &str, kind: &str, service: &str| {
            format!(
                r#"{{"traceId":"1","id":"{id}","parentId":"{parent}","kind":"{kind}","name":"{service}","timestamp":1,"localEndpoint":{{"serviceName":"{service}"}}}}"#
            )
        };
        // Web calls cart, which calls stock, each call being one span with two sides; children may come first.
        let spans = [
            span("c", "b", "SERVER", "stock"),
            span("c", "b", "CLIENT", "cart"),
            span("b", "a", "CLIENT", "web"),
            span("b", "a", "SERVER", "cart"),
            span("d", "b", "", "cart"),
            span("e", "b", "", "web"),
            span("9", "8", "SERVER", "alone"),
        ];
        let reading = read("zipkin-json", format!("[[{}]]", spans.join(",\n")));
        assert_eq!(reading.skipped, Default::default());
        let store = reading.spans.finish();
        let [stock, cart_client, web, cart, below_cart, below_web, alone] =
            [0, 1, 2, 3, 4, 5, 6].map(|at| store.span(at));
        assert_eq!([cart_client.id(), web.id(), below_web.parent()], [0xc, 0xb, 0xb]);
        assert!(![0xa, 0xb, 0xc, 0xd, 0xe].contains(&cart.id()) && stock.id() != cart.id());
        assert_eq!([stock.parent(), cart.parent(), web.parent()], [0xc, 0xb, 0xa]);
        assert_eq!([cart_client.parent(), below_cart.parent()], [cart.id(); 2]);
        assert_eq!((alone.id(), alone.parent()), (9, 8));
    }

    #[test]
    fn damage_costs_little_and_is_told() {
        let span = |rest: &str| {
            let usual = [r#","id":"2""#, r#","name":"n""#, r#","timestamp":1"#, r#","duration":2"#];
            let others = usual.iter().filter(|field| !rest.starts_with(field.split(':').next().unwrap()));
            format!(r#"{{"traceId":"1"{}{rest}}}"#, others.copied().collect::<String>())
        };
        for (bad, spans, reason) in [
            (span(r#","id":"""#), 2, "no spanId"),
            (span(r#","kind":"BROKER""#), 2, "kind is \"BROKER\""),
            (span(r#","timestamp":"now""#), 2, "timestamp: \"now\" is not"),
            (span(r#","duration":1844674407370955161"#), 2, "beyond 64 bits"),
            (span(r#","annotations":[{"value":"x","timestamp":{}}]"#), 3, "kept as 0"),
            (span(r#","tags":{"k":[]}"#), 3, "`k`, kept without its value"),
            (span(r#","tags":{"otlp.link.0":"?|1||{}|0"}"#), 3, "link skipped"),
        ] {
            let reading = read("zipkin-json", format!("[{},{bad},{}]", span(""), span("")));
            let skip = &reading.skipped.first()[0];
            assert_eq!((reading.spans.len(), reading.skipped.total()), (spans, 1), "{skip:?}");
            assert_eq!(skip.position, "line 1, byte 0, spans[1]");
            assert!(skip.reason.contains(reason), "{}", skip.reason);
        }
        let lines = [span(""), span("").replace("\"name\":", "\"name\""), span(""), span("")].join(",\n");
        let reading = read("zipkin-json", format!("[\n{lines}\n]"));
        assert_eq!((reading.spans.len(), reading.skipped.total()), (3, 1), "{:?}", reading.skipped);
    }
}
