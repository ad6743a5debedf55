//! `jaeger-json`: traces as exported by Jaeger's UI and query API.
//!
//! The format is `{"data": [{"traceID", "spans", "processes"}]}`, decoded span by span. The processes follow the spans,
//! so spans get their resources at the end of the trace. Each span is converted to OTLP and validated like an OTLP
//! span.

mod write;

use super::named_ids;
use super::otlp::json_decode::{EventFields, LinkFields, ResourceFields, ScopeFields, Sink, SpanFields, StatusFields};
use super::response_errors::reported_errors;
use super::scalars::{base64, padded, text};
use super::streamed::{Level, each, stream};
use super::streamed_input::Input;
use crate::syntax::json::{AnyValue, Decoded, Entries, KeyValue, List, Scalar, Text, message};
use crate::{Format, Reading, Source, Writes};
use causet_traces::store::ResourceId;
use serde::de::{Deserialize, DeserializeSeed, Deserializer, IgnoredAny, MapAccess, SeqAccess, Visitor};
use std::borrow::Cow;
use std::collections::BTreeMap;
use std::fmt;
use std::io;

pub(crate) const FORMAT: Format = Format {
    fields: &["data", "traceID", "spans", "spanID", "operationName", "startTime", "processes"],
    writes: Writes::Spans(write::write),
    loses: &[
        "times below a microsecond",
        "ends before the start, which become missing",
        "everything in a link except its ids and type",
        "attributes of scopes, schema URLs and entities",
        "types inside lists and maps (they become JSON text)",
        "kinds and status codes that OTLP does not name",
    ],
    ..Format::traces("jaeger-json", include_str!("../../docs/jaeger-json.md"), recognises, read)
};

/// Jaeger's names for OTLP's span kinds, indexed by the OTLP number.
pub(crate) const KINDS: [&str; 6] = ["", "internal", "server", "client", "producer", "consumer"];
/// Values of `otel.status_code`, indexed by the OTLP number.
pub(crate) const STATUS_CODES: [&str; 3] = ["UNSET", "OK", "ERROR"];
/// The link attribute that has the reference type.
pub(crate) const REFERENCE_TYPE: &str = "opentracing.ref_type";
/// The attribute that stores Jaeger's warnings.
pub(crate) const WARNINGS: &str = "jaeger.warnings";
pub(crate) const DROPPED: [&str; 3] =
    ["otel.dropped_attributes_count", "otel.dropped_events_count", "otel.dropped_links_count"];

fn recognises(head: &[u8]) -> bool {
    let has = |name: &str| memchr::memmem::find(head, name.as_bytes()).is_some();
    let starts = crate::stream::lines::begins_with_bracket(head);
    // Tempo's search returns such summaries.
    let is_search = has("\"rootServiceName\":") || has("\"spanSets\":") || has("\"spanSet\":");
    starts && has("\"traceID\"") && (has("\"spans\"") || has("\"processes\"")) && !is_search
}

fn read(source: &mut Source, into: &mut Reading) -> io::Result<()> {
    named_ids::note(source, ["traceID", "spanID"])?;
    stream::<Document>(source, source.first_line, &["data", "spans"], into)
}

message! {
    Tag { key: Text<'de> = "key", kind: Text<'de> = "type", value: Scalar<'de> = "value", }
    Reference { kind: Text<'de> = "refType", trace_id: Text<'de> = "traceID", span_id: Text<'de> = "spanID", }
    Log { time: Scalar<'de> = "timestamp", fields: List<Tag<'de>> = "fields", }
    Process { service: Text<'de> = "serviceName", tags: List<Tag<'de>> = "tags", }
    Span {
        trace_id: Text<'de> = "traceID",
        id: Text<'de> = "spanID",
        parent: Text<'de> = "parentSpanID",
        flags: Scalar<'de> = "flags",
        name: Text<'de> = "operationName",
        references: List<Reference<'de>> = "references",
        start: Scalar<'de> = "startTime",
        duration: Scalar<'de> = "duration",
        tags: List<Tag<'de>> = "tags",
        logs: List<Log<'de>> = "logs",
        process: Text<'de> = "processID",
        warnings: List<Text<'de>> = "warnings",
    }
}

// ---- documents and traces --------------------------------------------------------------------------------------

/// A complete export, or a trace or a list of traces from one.
struct Document;
struct Trace;

impl Level for Document {
    const INDEX: Option<usize> = None;
    fn decode<'de, D: Deserializer<'de>>(sink: &mut Sink<'_>, input: D) -> Result<(), D::Error> {
        decode_trace(sink, input, true)
    }
}

impl Level for Trace {
    const INDEX: Option<usize> = Some(0);
    fn decode<'de, D: Deserializer<'de>>(sink: &mut Sink<'_>, input: D) -> Result<(), D::Error> {
        decode_trace(sink, input, false)
    }
}

/// The processes of a trace, and the spans of each process, as read so far.
#[derive(Default)]
struct Seen {
    processes: Vec<(String, ResourceId)>,
    spans: BTreeMap<String, Vec<usize>>,
}

struct Fields<'s, 'a> {
    sink: &'s mut Sink<'a>,
    seen: &'s mut Seen,
    /// Whether this is the outermost value, which may have `data` or be a list.
    outermost: bool,
}

fn decode_trace<'de, D: Deserializer<'de>>(sink: &mut Sink<'_>, input: D, outermost: bool) -> Result<(), D::Error> {
    let mut seen = Seen::default();
    let result = input.deserialize_any(Fields { sink, seen: &mut seen, outermost });
    for (name, id) in seen.processes {
        for at in seen.spans.remove(&name).into_iter().flatten() {
            sink.into.spans.set_resource(at..at + 1, id);
        }
    }
    // Damage was already reported.
    for (name, spans) in seen.spans.iter().filter(|_| result.is_ok()) {
        sink.skip(format!("{} spans refer to process {name:?}, which is not in `processes`", spans.len()));
    }
    result
}

impl<'de> Visitor<'de> for Fields<'_, '_> {
    type Value = ();
    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("an object with `data` or `spans`")
    }
    fn visit_unit<E>(self) -> Result<(), E> {
        Ok(())
    }
    fn visit_seq<A: SeqAccess<'de>>(self, mut items: A) -> Result<(), A::Error> {
        if self.outermost {
            return each::<Trace>(self.sink).visit_seq(items);
        }
        while items.next_element::<IgnoredAny>()?.is_some() {}
        self.sink.skip("a list where a trace was expected".to_owned());
        Ok(())
    }
    fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<(), A::Error> {
        let mut known = false;
        while let Some(field) = map.next_key::<String>()? {
            match &*field {
                "data" if self.outermost => map.next_value_seed(each::<Trace>(self.sink))?,
                "errors" if self.outermost => {
                    for reason in reported_errors(&map.next_value()?) {
                        self.sink.into.skipped.push("the list of errors", reason);
                    }
                    // Other servers answer with such a list too.
                    continue;
                }
                "spans" => map.next_value_seed(Spans { sink: self.sink, of: &mut self.seen.spans })?,
                "processes" => self.seen.processes = map.next_value_seed(Processes(self.sink))?,
                _ => {
                    map.next_value::<IgnoredAny>()?;
                    continue;
                }
            }
            known = true;
        }
        if !known {
            self.sink.skip("not a trace of Jaeger's: expected `data` or `spans`".to_owned());
        }
        Ok(())
    }
}

/// The processes of a trace, which become resources.
struct Processes<'s, 'a>(&'s mut Sink<'a>);

impl<'de> DeserializeSeed<'de> for Processes<'_, '_> {
    type Value = Vec<(String, ResourceId)>;
    fn deserialize<D: Deserializer<'de>>(self, parser: D) -> Result<Self::Value, D::Error> {
        let ahead = self.0.input.map(Input::ahead);
        match ahead.as_ref().and_then(|ahead| ahead.next_object()) {
            Some(processes) => IgnoredAny::deserialize(parser).map(|_| store_processes(self.0, processes)),
            None => Decoded::deserialize(parser).map(|processes| store_processes(self.0, processes)),
        }
    }
}

fn store_processes(sink: &mut Sink<'_>, processes: Decoded<Entries<'_, Process<'_>>>) -> Vec<(String, ResourceId)> {
    sink.tell(&processes.fault);
    let store =
        |(name, process): (Cow<'_, str>, _)| (name.into_owned(), sink.resource(&resource(process), &Text::default()));
    processes.value.0.into_iter().map(store).collect()
}

impl<'de> DeserializeSeed<'de> for &mut Spans<'_, '_> {
    type Value = ();
    /// Decodes the next span of the list.
    fn deserialize<D: Deserializer<'de>>(self, parser: D) -> Result<(), D::Error> {
        self.sink.begin_span();
        let ahead = self.sink.input.map(Input::ahead);
        match ahead.as_ref().and_then(|ahead| ahead.begun_object()) {
            Some(span) => IgnoredAny::deserialize(parser).map(|_| self.store(span)),
            None => Decoded::deserialize(parser).map(|span| self.store(span)),
        }
    }
}

impl Spans<'_, '_> {
    fn store(&mut self, span: Decoded<Span<'_>>) {
        self.sink.tell(&span.fault);
        let process = span.value.process.clone();
        match (take(self.sink, span.value), process.as_str()) {
            (Ok(_), process) if process.is_empty() => {}
            (Ok(at), process) if let Some(spans) = self.of.get_mut(&*process) => spans.push(at),
            (Ok(at), process) => drop(self.of.insert(process.into_owned(), vec![at])),
            (Err(reason), _) => self.sink.skip(format!("span skipped: {reason}")),
        }
    }
}

/// A trace's list of spans, decoded one by one.
struct Spans<'s, 'a> {
    sink: &'s mut Sink<'a>,
    /// By process.
    of: &'s mut BTreeMap<String, Vec<usize>>,
}

impl<'de> DeserializeSeed<'de> for Spans<'_, '_> {
    type Value = ();
    fn deserialize<D: Deserializer<'de>>(self, input: D) -> Result<(), D::Error> {
        input.deserialize_any(self)
    }
}

impl<'de> Visitor<'de> for Spans<'_, '_> {
    type Value = ();
    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a list of spans")
    }
    fn visit_unit<E>(self) -> Result<(), E> {
        Ok(())
    }
    fn visit_seq<A: SeqAccess<'de>>(mut self, mut items: A) -> Result<(), A::Error> {
        self.sink.place.indices[1] = 0;
        while items.next_element_seed(&mut self)?.is_some() {
            self.sink.place.indices[1] += 1;
        }
        Ok(())
    }
}

// ---- a span, into OTLP's terms ---------------------------------------------------------------------------------

/// Stores a span and returns its index.
fn take(sink: &mut Sink<'_>, span: Span<'_>) -> Result<usize, String> {
    let (start, end) = times(("startTime", &span.start), &span.duration)?;
    let tags = tags(span.tags.0, span.warnings.0);
    let trace_id = padded(&span.trace_id, 32);
    let is_parent = |reference: &Reference<'_>| {
        &*reference.kind.0 == b"CHILD_OF" && padded(&reference.trace_id, 32).0 == trace_id.0
    };
    let parent = span.references.0.iter().position(is_parent);
    let links = span.references.0.iter().enumerate().filter(|(at, _)| Some(*at) != parent);
    let links = List(links.map(|(_, reference)| link(reference)).collect());
    let parent = parent.map_or(&span.parent, |at| &span.references.0[at].span_id);
    let fields = SpanFields {
        parent: if parent.0.iter().all(|&digit| digit == b'0') { Text::default() } else { padded(parent, 16) },
        trace_id: trace_id.clone(),
        span_id: padded(&span.id, 16),
        flags: span.flags,
        name: span.name,
        start,
        end,
        events: List(span.logs.0.into_iter().map(event).collect()),
        links,
        ..SpanFields::default()
    };
    tags.store(fields, None, sink)
}

/// The start and the end in nanoseconds, from microseconds. Without a duration, the span was reported before it ended.
pub(crate) fn times<'de>(
    (name, start): (&str, &Scalar<'_>),
    duration: &Scalar<'_>,
) -> Result<(Scalar<'de>, Scalar<'de>), String> {
    let start = nanoseconds(start).map_err(|reason| format!("{name}: {reason}"))?;
    let end = match duration {
        Scalar::Absent => 0,
        // Jaeger exports a negative duration as 2^64 less its size. As in OTLP, the span then ends before it starts.
        duration if let Ok(wrapped @ 0x8000_0000_0000_0000..) = duration.unsigned() => {
            start.saturating_sub(wrapped.wrapping_neg().saturating_mul(1000))
        }
        duration => {
            let duration = nanoseconds(duration).map_err(|reason| format!("duration: {reason}"))?;
            start.checked_add(duration).ok_or("its end is beyond 64 bits of nanoseconds")?
        }
    };
    Ok((Scalar::Unsigned(start), Scalar::Unsigned(end)))
}

/// Converts microseconds to nanoseconds.
pub(crate) fn nanoseconds(value: &Scalar<'_>) -> Result<u64, String> {
    let micros = value.unsigned()?;
    micros.checked_mul(1000).ok_or_else(|| format!("{micros} microseconds are beyond 64 bits of nanoseconds"))
}

fn link<'de>(reference: &Reference<'de>) -> LinkFields<'de> {
    let kind = Text(Cow::Owned(reference.kind.0.to_ascii_lowercase()));
    let kind = KeyValue::new(text(REFERENCE_TYPE), AnyValue::Str(kind));
    LinkFields {
        trace_id: padded(&reference.trace_id, 32),
        span_id: padded(&reference.span_id, 16),
        attributes: List(vec![kind]),
        ..LinkFields::default()
    }
}

fn event(log: Log<'_>) -> EventFields<'_> {
    let mut event = EventFields { time: log.time, ..EventFields::default() };
    match nanoseconds(&event.time) {
        Ok(time) => event.time = Scalar::Unsigned(time),
        Err(_) if event.time.unsigned().is_ok() => event.time = Scalar::Other("a time beyond 64 bits of nanoseconds"),
        Err(_) => {}
    }
    for tag in log.fields.0 {
        match (&*tag.key.0, tag.value) {
            (b"event", Scalar::Text(name)) if event.name.is_empty() => event.name = text(name),
            (key, count) if key == DROPPED[0].as_bytes() => event.dropped_attributes = count,
            (_, value) => event.attributes.0.push(attribute(Tag { value, ..tag })),
        }
    }
    event
}

fn resource(process: Process<'_>) -> ResourceFields<'_> {
    let mut resource = ResourceFields::default();
    if !process.service.is_empty() {
        let service = KeyValue::new(text("service.name"), AnyValue::Str(process.service));
        resource.attributes.0.push(service);
    }
    for tag in process.tags.0 {
        if *tag.key.0 == *DROPPED[0].as_bytes() {
            resource.dropped_attributes = tag.value;
        } else {
            resource.attributes.0.push(attribute(tag));
        }
    }
    resource
}

/// The OTLP fields encoded in a span's tags.
#[derive(Default)]
pub(crate) struct Tags<'de> {
    pub(crate) attributes: Vec<KeyValue<'de>>,
    pub(crate) kind: usize,
    pub(crate) code: usize,
    pub(crate) message: Text<'de>,
    trace_state: Text<'de>,
    scope: ScopeFields<'de>,
    pub(crate) dropped: [Scalar<'de>; 3],
}

impl<'de> Tags<'de> {
    /// Separates the attributes that stand for fields of OTLP from the others.
    pub(crate) fn of_attributes(attributes: Vec<KeyValue<'de>>) -> Self {
        let mut said = Self::default();
        for attribute in attributes {
            let (name, value) = (
                attribute.key.as_str(),
                if let AnyValue::Str(value) = &attribute.value { value.as_str() } else { "".into() },
            );
            let number =
                |names: &[&str]| names.iter().position(|name| !value.is_empty() && name.eq_ignore_ascii_case(&value));
            match (&*name, &attribute.value) {
                ("span.kind", _) if let Some(kind) = number(&KINDS) => said.kind = kind,
                ("otel.status_code", _) if let Some(code) = number(&STATUS_CODES) => said.code = code,
                _ if is_error(&attribute) && said.code == 0 => said.code = 2,
                (name, AnyValue::Str(value)) if let Some(slot) = said.text(name) => *slot = value.clone(),
                _ => said.attributes.push(attribute.clone()),
            }
        }
        said
    }

    /// The field that is text in the tag of this name.
    pub(crate) fn text(&mut self, name: &str) -> Option<&mut Text<'de>> {
        Some(match name {
            "otel.status_description" => &mut self.message,
            "w3c.tracestate" => &mut self.trace_state,
            "otel.scope.name" | "otel.library.name" => &mut self.scope.name,
            "otel.scope.version" | "otel.library.version" => &mut self.scope.version,
            _ => return None,
        })
    }

    /// Stores a span with the fields of its tags and the other ones; returns its index.
    pub(crate) fn store(
        self,
        others: SpanFields<'de>,
        resource: Option<ResourceFields<'de>>,
        sink: &mut Sink<'_>,
    ) -> Result<usize, String> {
        let [dropped_attributes, dropped_events, dropped_links] = self.dropped;
        let code = Scalar::Unsigned(self.code as u64);
        sink.span(&SpanFields {
            trace_state: self.trace_state,
            kind: Scalar::Unsigned(self.kind as u64),
            attributes: List(self.attributes),
            dropped_attributes,
            dropped_events,
            dropped_links,
            status: StatusFields { code, message: self.message, ..StatusFields::default() },
            ..others
        })?;
        let at = sink.into.spans.len() - 1;
        if let Some(resource) = resource {
            let resource = sink.resource(&resource, &Text::default());
            sink.into.spans.set_resource(at..at + 1, resource);
        }
        let scope = sink.scope(&self.scope, &Text::default());
        sink.into.spans.set_scope(at..at + 1, scope);
        Ok(at)
    }
}

/// Separates tags that correspond to OTLP fields from ordinary attributes. If a tag is repeated, the last one wins,
/// because exporters append theirs.
fn tags<'de>(tags: Vec<Tag<'de>>, warnings: Vec<Text<'de>>) -> Tags<'de> {
    let mut said = Tags { attributes: Vec::with_capacity(tags.len()), ..Tags::default() };
    let mut code = None;
    for tag in tags.into_iter().rev() {
        let name = tag.key.as_str();
        let value = match &tag.value {
            Scalar::Text(value) => &**value,
            _ => "",
        };
        let number = |names: &[&str]| names.iter().position(|name| !value.is_empty() && name == &value);
        if name == "span.kind"
            && said.kind == 0
            && let Some(kind) = number(&KINDS)
        {
            said.kind = kind;
        } else if name == "otel.status_code"
            && code.is_none()
            && let Some(number) = number(&STATUS_CODES)
        {
            code = Some(number);
        } else if let Some(at) = DROPPED.iter().position(|dropped| *dropped == name) {
            said.dropped[at] = tag.value;
        } else {
            let place = said.text(&name);
            drop(name);
            match (place, tag.value) {
                (Some(place), Scalar::Text(value)) if place.is_empty() => *place = text(value),
                (_, value) => said.attributes.push(attribute(Tag { value, ..tag })),
            }
        }
    }
    // Jaeger's own tag for a failed span.
    if matches!(code, None | Some(2))
        && let Some(at) = said.attributes.iter().position(is_error)
    {
        said.attributes.remove(at);
        code = Some(2);
    }
    said.code = code.unwrap_or_default();
    said.attributes.reverse();
    if !warnings.is_empty() {
        let warnings = AnyValue::List(warnings.into_iter().map(AnyValue::Str).collect());
        said.attributes.push(KeyValue::new(text(WARNINGS), warnings));
    }
    said
}

fn is_error(attribute: &KeyValue<'_>) -> bool {
    let said = match &attribute.value {
        AnyValue::Bool(value) => value.boolean() == Ok(true),
        AnyValue::Str(value) => *value.0 == *b"true",
        _ => false,
    };
    said && *attribute.key.0 == *b"error"
}

/// Converts a tag to an attribute of its declared type, or of the value's JSON type if they don't match.
fn attribute(tag: Tag<'_>) -> KeyValue<'_> {
    let value = match (&*tag.kind.0, tag.value) {
        (_, Scalar::Absent) => AnyValue::Empty,
        (b"bool", value) if value.boolean().is_ok() => AnyValue::Bool(value),
        (b"int64", value) if value.signed().is_ok() => AnyValue::Int(value),
        (b"float64", value) if value.double().is_ok() => AnyValue::Double(value),
        (b"binary", Scalar::Text(value)) if base64(value.as_bytes()).is_ok() => AnyValue::Bytes(text(value)),
        (_, value) => plain(value),
    };
    KeyValue::new(tag.key, value)
}

/// A value of the type that it has in JSON.
pub(crate) fn plain(value: Scalar<'_>) -> AnyValue<'_> {
    match value {
        Scalar::Absent => AnyValue::Empty,
        Scalar::Text(value) => AnyValue::Str(text(value)),
        value @ Scalar::Bool(_) => AnyValue::Bool(value),
        value @ Scalar::Float(_) => AnyValue::Double(value),
        value => AnyValue::Int(value),
    }
}

#[cfg(test)]
mod tests {
    use crate::testing::read;

    #[test]
    fn damage_costs_little_and_is_told() {
        let span = |id: &str, rest: &str| {
            let usual = [r#","startTime":1"#, r#","duration":2"#, r#","processID":"p1""#];
            let others = usual.iter().filter(|field| !rest.contains(field.split(':').next().unwrap()));
            format!(r#"{{"traceID":"1","spanID":"{id}"{}{rest}}}"#, others.copied().collect::<String>())
        };
        let with = |spans: &[String]| {
            let processes = r#""processes":{"p1":{"serviceName":"s"}}"#;
            format!("{{\"data\":[\n{{\"traceID\":\"1\",\"spans\":[{}],{processes}}}\n]}}", spans.join(","))
        };
        let good = span("a", "");
        for (bad, spans, reason) in [
            (span("", ""), 2, "no spanId"),
            (span("b", r#","startTime":"now""#), 2, "startTime: \"now\" is not"),
            (span("b", r#","duration":1844674407370955161"#), 2, "beyond 64 bits"),
            (span("b", r#","tags":[{"key":"k","value":[]}]"#), 3, "`k`, kept without its value"),
            (span("b", r#","references":[{"refType":"FOLLOWS_FROM"}]"#), 3, "link skipped: no traceId"),
            (span("b", r#","logs":[{"timestamp":18446744073709551615}]"#), 3, "kept as 0"),
            (span("b", r#","processID":"p2""#), 3, "process \"p2\""),
        ] {
            let reading = read("jaeger-json", with(&[good.clone(), bad, good.clone()]));
            let skip = &reading.skipped.first()[0];
            assert_eq!((reading.spans.len(), reading.skipped.total()), (spans, 1), "{skip:?}");
            assert!(skip.position.starts_with("line 1, byte 0, data[0]"), "{}", skip.position);
            assert!(skip.reason.contains(reason), "{}", skip.reason);
            assert_eq!(reading.spans.store().span(0).service_text(), "s");
        }
        let damaged = with(std::slice::from_ref(&good)).replacen("\"spanID\":", "\"spanID\"", 1);
        let rest = with(std::slice::from_ref(&good));
        let rest = rest.split_once('\n').unwrap().1;
        let reading = read("jaeger-json", damaged.replace("\n]}", &format!(",\n{rest}")));
        assert_eq!((reading.spans.len(), reading.skipped.total()), (1, 1), "{:?}", reading.skipped);
    }
}
