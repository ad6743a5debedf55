//! Validates the spans decoded from OTLP/JSON and adds them to the store.
//!
//! A span with invalid ids or times is skipped before any of it is stored. Other malformed values are reported and
//! dropped, and the rest of the span is kept.

use super::json_decode::{
    EntityRef, EventFields, LinkFields, OTLP_LISTS, Place, ResourceFields, ScopeFields, Sink, SpanFields,
};
use crate::Reading;
use crate::syntax::json::{AnyValue, KeyValue, ONCE, Scalar, Text};
use crate::syntax::json_cursor::eight_hex_digits;
use crate::traces::named_ids;
use crate::traces::scalars::{base64, is_none};
use causet_checkers::beginning;
use causet_traces::store::{
    Any, Attribute, NewEvent, NewLink, NewResource, NewScope, NewSpan, PositionUnit, ReadPosition, ResourceId, Rows,
    ScopeId,
};
use causet_traces::trace_context::not_zero;
use std::cell::Cell;

const KINDS: &[&str] = &[
    "SPAN_KIND_UNSPECIFIED",
    "SPAN_KIND_INTERNAL",
    "SPAN_KIND_SERVER",
    "SPAN_KIND_CLIENT",
    "SPAN_KIND_PRODUCER",
    "SPAN_KIND_CONSUMER",
];
const STATUS_CODES: &[&str] = &["STATUS_CODE_UNSET", "STATUS_CODE_OK", "STATUS_CODE_ERROR"];

impl<'a> Sink<'a> {
    /// Creates a sink for a document that begins at this position.
    pub(crate) fn of_document(into: &'a mut Reading, offset: u64, line: u64) -> Self {
        let place = Place { offset, line, indices: [0; 3], lists: OTLP_LISTS, row: None };
        Self {
            into,
            place,
            position: ReadPosition::new(PositionUnit::Line, line),
            input: None,
            reads_names: false,
            omits_zero_ids: true,
        }
    }

    /// The same for a document in a file, whose ids may be names. A receiver keeps to the protocol, and refuses those.
    pub(crate) fn of_file(into: &'a mut Reading, offset: u64, line: u64) -> Self {
        Self { reads_names: true, ..Self::of_document(into, offset, line) }
    }

    /// Creates a sink for a span in a table row.
    pub(crate) fn of_row(into: &'a mut Reading, row: u64) -> Self {
        let place = Place { offset: 0, line: 0, indices: [0; 3], lists: &[], row: Some(row) };
        Self {
            into,
            place,
            position: ReadPosition::new(PositionUnit::Row, row),
            input: None,
            reads_names: false,
            omits_zero_ids: true,
        }
    }

    /// Reports a value of the wrong type, which was treated as absent.
    pub(crate) fn tell(&mut self, fault: &Cell<Option<&'static str>>) {
        if let Some(expected) = fault.take() {
            self.skip(match expected {
                ONCE => "a repeated field, of which only the last was read".to_owned(),
                _ => format!("a value of a wrong type, read as absent: expected {expected}"),
            });
        }
    }

    pub(crate) fn skip(&mut self, reason: String) {
        self.into.skipped.push(self.place.to_string(), reason);
    }

    /// Interns a text. Invalid UTF-8 (for example a character cut in half) is replaced and reported.
    fn text(&mut self, text: &Text<'_>) -> causet_traces::store::Sym {
        match std::str::from_utf8(&text.0) {
            Ok(text) => self.into.spans.string(text),
            Err(_) => {
                self.skip("text that is not UTF-8, kept with replacement characters".to_owned());
                self.into.spans.string(&text.as_str())
            }
        }
    }

    pub(crate) fn resource(&mut self, fields: &ResourceFields<'_>, schema_url: &Text<'_>) -> ResourceId {
        let dropped_attributes = self.count(&fields.dropped_attributes);
        let attributes = self.attributes(&fields.attributes.0);
        let schema_url = self.text(schema_url);
        let entity = |entity: &EntityRef<'_>| {
            let texts = [&entity.schema_url, &entity.kind].map(|text| self.text(text));
            let keys = [&entity.id_keys, &entity.description_keys];
            let keys = keys.map(|keys| keys.0.iter().map(|key| self.text(key)).collect());
            self.into.spans.entity(texts, keys)
        };
        let entities: Vec<Attribute> = fields.entities.0.iter().map(entity).collect();
        let entities = self.into.spans.rows(&entities);
        self.into.spans.resource(NewResource {
            attributes,
            dropped_attributes,
            schema_url,
            entities,
            ..NewResource::default()
        })
    }

    pub(crate) fn scope(&mut self, fields: &ScopeFields<'_>, schema_url: &Text<'_>) -> ScopeId {
        let new = NewScope {
            name: self.text(&fields.name),
            version: self.text(&fields.version),
            attributes: self.attributes(&fields.attributes.0),
            dropped_attributes: self.count(&fields.dropped_attributes),
            schema_url: self.text(schema_url),
        };
        self.into.spans.scope(new)
    }

    pub(crate) fn span(&mut self, span: &SpanFields<'_>) -> Result<(), String> {
        // Validate everything that can reject the span before storing any of it.
        let mut new = NewSpan {
            trace_id: self.trace_id(&span.trace_id)?,
            id: self.span_id("spanId", &span.span_id)?,
            parent: if is_none(&span.parent.0) { 0 } else { self.span_id("parentSpanId", &span.parent)? },
            start: span.start.unsigned().map_err(|reason| format!("startTimeUnixNano: {reason}"))?,
            end: span.end.unsigned().map_err(|reason| format!("endTimeUnixNano: {reason}"))?,
            kind: span.kind.enumeration(KINDS).map_err(|reason| format!("kind: {reason}"))?,
            status_code: span
                .status
                .code
                .enumeration(STATUS_CODES)
                .map_err(|reason| format!("status.code: {reason}"))?,
            position: self.position,
            ..NewSpan::default()
        };
        new.flags = self.count(&span.flags);
        new.dropped = [&span.dropped_attributes, &span.dropped_events, &span.dropped_links].map(|n| self.count(n));
        new.name = self.text(&span.name);
        new.trace_state = self.text(&span.trace_state);
        new.status_message = self.text(&span.status.message);
        new.attributes = self.attributes(&span.attributes.0);
        for event in &span.events.0 {
            self.event(event);
        }
        for link in &span.links.0 {
            self.link(link);
        }
        self.into.spans.span(new);
        Ok(())
    }

    fn trace_id(&self, id: &Text<'_>) -> Result<u128, String> {
        trace_id("traceId", &id.0).or_else(|error| named_ids::trace_id(&id.0).filter(|_| self.reads_names).ok_or(error))
    }

    fn span_id(&self, field: &str, id: &Text<'_>) -> Result<u64, String> {
        span_id(field, &id.0).or_else(|error| named_ids::span_id(&id.0).filter(|_| self.reads_names).ok_or(error))
    }

    fn event(&mut self, event: &EventFields<'_>) {
        let time = event.time.unsigned().unwrap_or_else(|reason| {
            self.skip(format!("an event's time, kept as 0: {reason}"));
            0
        });
        let event = NewEvent {
            time,
            name: self.text(&event.name),
            attributes: self.attributes(&event.attributes.0),
            dropped_attributes: self.count(&event.dropped_attributes),
        };
        self.into.spans.event(event);
    }

    fn link(&mut self, link: &LinkFields<'_>) {
        let is_zero = |id: &Text<'_>| is_none(&id.0) && (self.omits_zero_ids || !id.0.is_empty());
        let trace_id = if is_zero(&link.trace_id) { Ok(0) } else { self.trace_id(&link.trace_id) };
        let span_id = if is_zero(&link.span_id) { Ok(0) } else { self.span_id("spanId", &link.span_id) };
        let (trace_id, span_id) = match (trace_id, span_id) {
            (Ok(trace_id), Ok(span_id)) => (trace_id, span_id),
            (Err(reason), _) | (_, Err(reason)) => return self.skip(format!("link skipped: {reason}")),
        };
        let link = NewLink {
            trace_id,
            span_id,
            trace_state: self.text(&link.trace_state),
            attributes: self.attributes(&link.attributes.0),
            dropped_attributes: self.count(&link.dropped_attributes),
            flags: self.count(&link.flags),
        };
        self.into.spans.link(link);
    }

    /// An informational count or flags field: a malformed value is reported and read as 0.
    fn count(&mut self, count: &Scalar<'_>) -> u32 {
        count.unsigned_32().unwrap_or_else(|reason| {
            self.skip(format!("a count or flags, kept as 0: {reason}"));
            0
        })
    }

    pub(crate) fn attributes(&mut self, pairs: &[KeyValue<'_>]) -> Rows {
        let pairs: Vec<Attribute> = pairs
            .iter()
            .map(|pair| {
                let key = self.text(&pair.key);
                (key, self.value(&pair.key, &pair.value))
            })
            .collect();
        self.into.spans.rows(&pairs)
    }

    /// Stores a value; the decoder has already limited its depth. A malformed value is reported and stored as empty.
    fn value(&mut self, key: &Text<'_>, value: &AnyValue<'_>) -> Any {
        let value = match value {
            AnyValue::Empty => Ok(Any::Empty),
            AnyValue::Str(text) => Ok(Any::Str(self.text(text))),
            AnyValue::Bool(scalar) => scalar.boolean().map(Any::Bool),
            AnyValue::Int(scalar) => scalar.signed().map(Any::Int),
            AnyValue::Double(scalar) => scalar.double().map(Any::Double),
            AnyValue::Bytes(text) => base64(&text.0).map(|bytes| self.into.spans.bytes(&bytes)),
            AnyValue::List(items) => {
                let items: Vec<Attribute> =
                    items.iter().map(|item| (Default::default(), self.value(key, item))).collect();
                Ok(Any::List(self.into.spans.rows(&items)))
            }
            AnyValue::Map(pairs) => Ok(Any::Map(self.attributes(pairs))),
            AnyValue::TooDeep => Err(format!("nested deeper than {} levels", crate::syntax::json::MAX_DEPTH)),
        };
        value.unwrap_or_else(|reason| {
            self.skip(format!("attribute `{}`, kept without its value: {reason}", key.as_str()));
            Any::Empty
        })
    }
}

pub(crate) fn trace_id(name: &str, text: &[u8]) -> Result<u128, String> {
    id_bytes::<16>(name, text).map(u128::from_be_bytes)
}

pub(crate) fn span_id(name: &str, text: &[u8]) -> Result<u64, String> {
    id_bytes::<8>(name, text).map(u64::from_be_bytes)
}

/// Parses an id: hexadecimal as required by OTLP, or base64 as written by plain ProtoJSON encoders.
fn id_bytes<const N: usize>(name: &str, text: &[u8]) -> Result<[u8; N], String> {
    let mut id = [0; N];
    let mut parts = id.as_chunks_mut().0.iter_mut().zip(text.as_chunks().0);
    let is_hex = text.len() == 2 * N
        && parts.all(|(bytes, digits)| eight_hex_digits(digits).map(|part| *bytes = part.to_be_bytes()).is_some());
    if !is_hex {
        let wrong = || {
            let shown = beginning(&String::from_utf8_lossy(text), 40).to_owned();
            format!("{name} is {shown:?}, expected {} hexadecimal digits", N * 2)
        };
        if text.is_empty() {
            return Err(format!("no {name}"));
        }
        let bytes = base64(text).map_err(|_| wrong())?;
        id = bytes.try_into().map_err(|_| wrong())?;
    }
    not_zero(id).map_err(|reason| format!("{name} is {reason}"))
}
