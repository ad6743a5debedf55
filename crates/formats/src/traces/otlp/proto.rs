//! `otlp-proto`: traces as OTLP protobuf, as one message or as length-prefixed messages.
//!
//! The outer messages are parsed field by field, so that a file can be streamed and a damaged span does not affect the
//! others; prost decodes `Span`, `Resource` and `InstrumentationScope`. `frames.rs` handles messages with a 4-byte
//! length prefix, and `segment.rs` the records of `causet collect`; this module handles varint prefixes.
//!
//! A protobuf message does not identify its type. A group without valid spans that is well-formed as logs or metrics is
//! taken for logs or metrics.

use super::proto_fields::{scopes_field, walk};
use super::{logs, proto_direct};
use crate::stream::blocks::{Block, Blocks};
use crate::stream::in_order;
use crate::{Reading, Source};
use causet_checkers::shorten;
use causet_traces::store::{
    Any, Attribute, NewEvent, NewLink, NewResource, NewScope, NewSpan, PositionUnit, ReadPosition, ResourceId, Rows,
    ScopeId, SpanStore, StoreBuilder, Sym,
};
use causet_traces::trace_context::not_zero;
use opentelemetry_proto::tonic::common::v1::{AnyValue, EntityRef, InstrumentationScope, KeyValue, any_value};
use opentelemetry_proto::tonic::logs::v1::ResourceLogs;
use opentelemetry_proto::tonic::metrics::v1::ResourceMetrics;
use opentelemetry_proto::tonic::resource::v1::Resource;
use opentelemetry_proto::tonic::trace::v1::Span;
use prost::Message;
use prost::encoding::decode_varint;
use std::io;

/// Decodes blocks of this size in parallel.
pub(super) fn read_units(source: &mut Source, packaging: Packaging, size: usize, into: &mut Reading) -> io::Result<()> {
    let mut units = Units { blocks: Blocks::new(source), packaging, size, is_lost: false };
    let decode = |(offset, bytes): &(u64, Block), into: &mut Reading| match packaging {
        Packaging::Message => decode_message(*offset, bytes, into),
        _ => decode_messages(*offset, bytes, into),
    };
    in_order::decode(|| units.next(), |(_, bytes)| bytes.len(), decode, into)
}

/// Reads an input in blocks of whole groups, or of whole messages with a varint length prefix.
struct Units<'s> {
    blocks: Blocks<'s>,
    packaging: Packaging,
    /// Of a block, at least that of a header; a longer unit makes it larger.
    size: usize,
    /// Whether the rest can't be delimited.
    is_lost: bool,
}

impl Units<'_> {
    /// The next block and its position; at damage or at the end, also a part of a unit.
    fn next(&mut self) -> io::Result<Option<(u64, Block)>> {
        if self.is_lost {
            // The rest may be damaged too, for example a compressed stream.
            io::copy(self.blocks.source, &mut io::sink())?;
            return Ok(None);
        }
        let mut size = self.size;
        loop {
            let at_end = self.blocks.fill(size)?;
            let rest = self.blocks.rest();
            let (whole, next) = self.packaging.whole_units(rest);
            let length = match whole {
                0 if at_end || next <= rest.len() => rest.len(),
                _ => whole,
            };
            if length > 0 {
                self.is_lost = whole == 0 && !at_end;
                let offset = self.blocks.source.offset() - rest.len() as u64;
                return Ok(Some((offset, self.blocks.take(length))));
            }
            if at_end {
                return Ok(None);
            }
            size = next.min(2 * size);
        }
    }
}

/// How messages are delimited.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Packaging {
    Message,
    BigEndian,
    Varint,
}

/// The tag of field 1 (length-delimited), the only field of `TracesData`.
const FIELD_1: u8 = 0x0a;

impl Packaging {
    /// The framing that fits `head` best. It must fit all of `head` or at least the first two messages, so that later
    /// damage does not prevent recognition.
    pub(super) fn of(head: &[u8]) -> Option<Self> {
        let fits = [Self::Message, Self::BigEndian, Self::Varint].map(|packaging| (packaging, packaging.fits(head)));
        let whole = fits.iter().find(|(_, (units, whole))| *whole && *units > 0);
        // A damaged file with 4-byte lengths fits varints, too: their zeros would be empty messages.
        let likely = fits.iter().filter(|(packaging, _)| *packaging != Self::Varint || !head.starts_with(&[0, 0]));
        let most = likely.rev().max_by_key(|(_, (units, _))| *units).filter(|(_, (units, _))| *units >= 2);
        whole.or(most).map(|(packaging, _)| *packaging)
    }

    /// The number of well-formed messages (or groups of one message) at the start, and whether all of `head` is
    /// well-formed.
    pub(super) fn fits(self, head: &[u8]) -> (usize, bool) {
        let (mut at, mut units) = (0, 0);
        while at < head.len() {
            let mut rest = &head[at..];
            let length = match self {
                Self::Message if rest[0] == FIELD_1 => decode_varint(&mut &rest[1..]).ok(),
                Self::Message => return (units, false),
                Self::BigEndian => rest.first_chunk().map(|bytes| u64::from(u32::from_be_bytes(*bytes))),
                Self::Varint => decode_varint(&mut rest).ok(),
            };
            // A truncated file may end inside a length.
            let Some(length) = length else { return (units, head.len() - at < 10) };
            let header = match self {
                Self::BigEndian => 4,
                Self::Message => 1 + prost::length_delimiter_len(length as usize),
                Self::Varint => prost::length_delimiter_len(length as usize),
            };
            let body = head.get(at + header..).unwrap_or_default();
            // A rotated file may end after the length of its first message, but four letters are not a length.
            let is_text = units == 0 && body.is_empty() && head[0] != 0;
            if length > LONGEST || (length > 0 && (is_text || !self.plausible(body, length))) {
                return (units, false);
            }
            units += usize::from(length > 0);
            at += header + length as usize;
        }
        (units, true)
    }

    /// The length of the whole units at the start of `bytes`, and that of the next one, as far as it can be read.
    fn whole_units(self, bytes: &[u8]) -> (usize, usize) {
        let mut input = Input { rest: bytes, offset: 0 };
        loop {
            let whole = input.offset as usize;
            let length = if self == Self::Message { input.group_length(&mut None) } else { input.varint() };
            let Some(length) = length else { return (whole, 0) };
            let next = input.offset as usize + length.min(LONGEST) as usize;
            if length > LONGEST || next > bytes.len() {
                return (whole, next - whole);
            }
            input = Input { rest: &bytes[next..], offset: next as u64 };
        }
    }

    /// Whether `body` can begin a unit of this length.
    fn plausible(self, body: &[u8], length: u64) -> bool {
        // A group begins with its resource, its scopes, or its schema URL; a message with a group.
        let keys: &[u8] = if self == Self::Message { &[0x0a, 0x12, 0x1a] } else { &[FIELD_1] };
        match body {
            [] => true,
            [key, rest @ ..] if keys.contains(key) => match decode_varint(&mut &rest[..]) {
                Ok(inner) => inner < length,
                // Truncated inside a length.
                Err(_) => rest.iter().all(|byte| *byte >= 0x80) && !rest.is_empty(),
            },
            _ => false,
        }
    }
}

/// Protobuf's maximum message length; at most this much is read of a message that claims to be longer.
const LONGEST: u64 = (1 << 31) - 1;

struct Input<'t> {
    rest: &'t [u8],
    offset: u64,
}

/// A position, and what is wrong there.
type Fault = (String, &'static str);

impl<'t> Input<'t> {
    fn byte(&mut self) -> Option<u8> {
        let (byte, rest) = self.rest.split_first()?;
        (self.rest, self.offset) = (rest, self.offset + 1);
        Some(*byte)
    }

    /// A varint; `None` at the end of the input. An overlong one is `u64::MAX`.
    fn varint(&mut self) -> Option<u64> {
        let mut value = 0;
        for shift in (0..64).step_by(7) {
            let byte = self.byte()?;
            value |= u64::from(byte & 0x7f) << shift;
            if byte < 0x80 {
                return Some(value);
            }
        }
        Some(u64::MAX)
    }

    /// The length of the next group; `None` at the end, or if there is something else.
    fn group_length(&mut self, fault: &mut Option<Fault>) -> Option<u64> {
        let start = self.offset;
        let key = self.byte()?;
        let length = self.varint().filter(|_| key == FIELD_1);
        if length.is_none() {
            let reason = "not a field of TracesData; the rest can't be delimited";
            *fault = Some((format!("byte {start}"), reason));
        }
        length
    }

    /// The next bytes and their position: fewer than `length` at the end, which is reported. After an impossible length, the
    /// rest can't be delimited.
    fn part(&mut self, length: u64, into: &mut Reading) -> (u64, &'t [u8]) {
        let (bytes, rest) = self.rest.split_at(length.min(self.rest.len() as u64) as usize);
        let start = self.offset;
        *self = Self { rest, offset: start + bytes.len() as u64 };
        report_cut(start, bytes, length, into);
        (start, bytes)
    }
}

/// Reports that the bytes at this position are fewer than the input states. After an impossible length, the following
/// messages can't be delimited.
fn report_cut(offset: u64, bytes: &[u8], expected: u64, into: &mut Reading) {
    let found = bytes.len();
    if found as u64 >= expected {
        return;
    }
    let reason = match usize::try_from(expected) {
        Ok(length) if expected <= LONGEST => cut(length, found),
        _ => format!("impossible message length: {expected} bytes; skipped everything after the first {found} bytes"),
    };
    into.skipped.push(format!("byte {}", offset + found as u64), reason);
}

/// Whether a message of this length can begin with these bytes: they must begin a group that fits into it.
pub(crate) fn begins_message(body: &[u8], length: u64) -> bool {
    !body.is_empty() && Packaging::BigEndian.plausible(body, length)
}

/// Whether the bytes consist of complete groups, and of nothing at which [`decode_message`] would stop.
pub(crate) fn is_whole_message(bytes: &[u8]) -> bool {
    Packaging::Message.whole_units(bytes).0 == bytes.len()
}

/// Reads messages with a varint length prefix.
fn decode_messages(offset: u64, bytes: &[u8], into: &mut Reading) {
    let mut input = Input { rest: bytes, offset };
    while let Some(length) = input.varint() {
        let (start, bytes) = input.part(length, into);
        decode_message(start, bytes, into);
    }
}

/// Reads a `TracesData` from memory; `offset` is its position in the input.
pub(crate) fn decode_message(offset: u64, bytes: &[u8], into: &mut Reading) {
    let (mut input, mut fault) = (Input { rest: bytes, offset }, None);
    while let Some(length) = input.group_length(&mut fault) {
        let (start, bytes) = input.part(length, into);
        group(start, bytes, into);
    }
    if let Some((position, reason)) = fault {
        into.skipped.push(position, reason);
    }
}

/// Asked before each part of a request is decoded, with the spans so far; after `false`, the part is omitted.
pub(crate) type Proceed<'a> = &'a mut dyn FnMut(&SpanStore) -> bool;

/// Reads a well-formed `ExportTraceServiceRequest`. Unlike a file, it has no other signal, and may have unknown fields.
pub(crate) fn decode_request(bytes: &[u8], into: &mut Reading, proceed: Proceed<'_>) {
    let _ = walk(bytes, |tag, range| {
        if tag == 1 && proceed(into.spans.store()) {
            resource_spans(range.start as u64, &bytes[range], into, proceed);
        }
    });
}

/// One group: spans of a resource, or logs, or metrics.
pub(super) fn group(offset: u64, bytes: &[u8], into: &mut Reading) {
    if logs::is_index(bytes) {
        return;
    }
    if logs::is_group(bytes) {
        return logs::read_group(offset, bytes, into);
    }
    let mark = into.spans.mark();
    let skipped = std::mem::take(&mut into.skipped);
    let before = into.spans.len();
    resource_spans(offset, bytes, into, &mut |_| true);
    let new = std::mem::replace(&mut into.skipped, skipped);
    if into.spans.len() == before && !new.is_empty() {
        if ResourceLogs::decode(bytes).is_ok() {
            into.spans.reset(&mark);
            return logs::read_group(offset, bytes, into);
        }
        if let Ok(metrics) = ResourceMetrics::decode(bytes)
            && metrics.scope_metrics.iter().flat_map(|scope| &scope.metrics).all(|metric| !metric.name.is_empty())
        {
            into.ignored.metrics += metrics.scope_metrics.iter().map(|scope| scope.metrics.len() as u64).sum::<u64>();
            return into.spans.reset(&mark);
        }
    }
    into.skipped.append(new);
}

/// The resource or the scope of some spans. It is only decoded if the store does not know its bytes.
#[derive(Default)]
struct Owner<'t, I, M> {
    encoded: &'t [u8],
    known: Option<I>,
    decoded: Option<M>,
}

impl<I, M: Message + Default> Owner<'_, I, M> {
    fn decoded(&mut self) -> &M {
        self.decoded.get_or_insert_with(|| M::decode(self.encoded).unwrap_or_default())
    }
}

fn resource_spans(offset: u64, bytes: &[u8], into: &mut Reading, proceed: Proceed<'_>) {
    let (first, scopes) = (into.spans.len(), scopes_field(bytes));
    let (mut owner, mut schema_url) = (Owner::default(), Sym::EMPTY);
    let end = walk(bytes, |tag, range| match tag {
        1 if let Some(id) = into.spans.known_proto.resources.get(&bytes[range.clone()]) => {
            owner = Owner { encoded: &bytes[range], known: Some(id), decoded: None };
        }
        1 => match Resource::decode(&bytes[range.clone()]) {
            Ok(decoded) => owner = Owner { encoded: &bytes[range], known: None, decoded: Some(decoded) },
            Err(error) => skip(into, offset + range.start as u64, format!("resource skipped: {error}")),
        },
        _ if tag == scopes && proceed(into.spans.store()) => {
            scope_spans(offset + range.start as u64, &bytes[range], into, proceed);
        }
        3 => schema_url = into.spans.string(&String::from_utf8_lossy(&bytes[range])),
        _ => {}
    });
    if let Err((at, reason)) = end {
        skip(into, offset + at as u64, reason);
    }
    let resource = owner
        .known
        .filter(|id| into.spans.store().resources()[id.index()].schema_url == schema_url)
        .unwrap_or_else(|| {
            let id = store_resource(&mut into.spans, owner.decoded(), schema_url);
            into.spans.known_proto.resources.insert(owner.encoded, id)
        });
    let spans = first..into.spans.len();
    into.spans.set_resource(spans, resource);
}

fn scope_spans(offset: u64, bytes: &[u8], into: &mut Reading, proceed: Proceed<'_>) {
    let first = into.spans.len();
    let (mut owner, mut schema_url) = (Owner::default(), Sym::EMPTY);
    let end = walk(bytes, |tag, range| match tag {
        1 if let Some(id) = into.spans.known_proto.scopes.get(&bytes[range.clone()]) => {
            owner = Owner { encoded: &bytes[range], known: Some(id), decoded: None };
        }
        1 => match InstrumentationScope::decode(&bytes[range.clone()]) {
            Ok(decoded) => owner = Owner { encoded: &bytes[range], known: None, decoded: Some(decoded) },
            Err(error) => skip(into, offset + range.start as u64, format!("scope skipped: {error}")),
        },
        2 if proceed(into.spans.store()) => {
            let (start, bytes) = (offset + range.start as u64, &bytes[range]);
            if !proto_direct::span(start, bytes, &mut into.spans) {
                span(start, bytes, into);
            }
        }
        3 => schema_url = into.spans.string(&String::from_utf8_lossy(&bytes[range])),
        _ => {}
    });
    if let Err((at, reason)) = end {
        skip(into, offset + at as u64, reason);
    }
    let scope = owner
        .known
        .filter(|id| into.spans.store().scopes()[id.index()].schema_url == schema_url)
        .unwrap_or_else(|| {
            let id = store_scope(&mut into.spans, owner.decoded(), schema_url);
            into.spans.known_proto.scopes.insert(owner.encoded, id)
        });
    let spans = first..into.spans.len();
    into.spans.set_scope(spans, scope);
}

pub(crate) fn span(offset: u64, bytes: &[u8], into: &mut Reading) {
    let span = Span::decode(bytes).map_err(|error| error.to_string());
    if let Err(reason) = span.and_then(|span| store_span(into, offset, &span)) {
        skip(into, offset, format!("span skipped: {reason}"));
    }
}

fn skip(into: &mut Reading, offset: u64, reason: impl AsRef<str>) {
    // prost's message lists every level of nesting.
    into.skipped.push(format!("byte {offset}"), shorten(reason.as_ref(), 201));
}

fn store_resource(store: &mut StoreBuilder, resource: &Resource, schema_url: Sym) -> ResourceId {
    let attributes = store_attributes(store, &resource.attributes);
    let entity = |entity: &EntityRef| {
        let texts = [&entity.schema_url, &entity.r#type].map(|text| store.string(text));
        let keys = [&entity.id_keys, &entity.description_keys];
        let keys = keys.map(|keys| keys.iter().map(|key| store.string(key)).collect());
        store.entity(texts, keys)
    };
    let entities: Vec<Attribute> = resource.entity_refs.iter().map(entity).collect();
    let entities = store.rows(&entities);
    let dropped_attributes = resource.dropped_attributes_count;
    store.resource(NewResource { attributes, dropped_attributes, schema_url, entities, ..NewResource::default() })
}

fn store_scope(store: &mut StoreBuilder, scope: &InstrumentationScope, schema_url: Sym) -> ScopeId {
    let new = NewScope {
        name: store.string(&scope.name),
        version: store.string(&scope.version),
        attributes: store_attributes(store, &scope.attributes),
        dropped_attributes: scope.dropped_attributes_count,
        schema_url,
    };
    store.scope(new)
}

fn store_span(into: &mut Reading, offset: u64, span: &Span) -> Result<(), String> {
    let (trace_id, id) = (trace_id(&span.trace_id)?, span_id("span id", &span.span_id)?);
    let is_zero = |id: &[u8]| id.iter().all(|byte| *byte == 0);
    let parent = if is_zero(&span.parent_span_id) { 0 } else { span_id("parent span id", &span.parent_span_id)? };
    let store = &mut into.spans;
    let status = span.status.clone().unwrap_or_default();
    let new = NewSpan {
        trace_id,
        id,
        parent,
        trace_state: store.string(&span.trace_state),
        flags: span.flags,
        name: store.string(&span.name),
        kind: span.kind,
        start: span.start_time_unix_nano,
        end: span.end_time_unix_nano,
        attributes: store_attributes(store, &span.attributes),
        status_code: status.code,
        status_message: store.string(&status.message),
        dropped: [span.dropped_attributes_count, span.dropped_events_count, span.dropped_links_count],
        position: ReadPosition::new(PositionUnit::Byte, offset),
        ..NewSpan::default()
    };
    for event in &span.events {
        let event = NewEvent {
            time: event.time_unix_nano,
            name: store.string(&event.name),
            attributes: store_attributes(store, &event.attributes),
            dropped_attributes: event.dropped_attributes_count,
        };
        store.event(event);
    }
    for link in &span.links {
        // The link of a message without a context has no ids.
        let trace_id = if is_zero(&link.trace_id) { Ok(0) } else { self::trace_id(&link.trace_id) };
        let span_id = if is_zero(&link.span_id) { Ok(0) } else { self::span_id("span id", &link.span_id) };
        let (trace_id, span_id) = match (trace_id, span_id) {
            (Ok(trace_id), Ok(span_id)) => (trace_id, span_id),
            (Err(reason), _) | (_, Err(reason)) => {
                into.skipped.push(format!("byte {offset}"), format!("link skipped: {reason}"));
                continue;
            }
        };
        let link = NewLink {
            trace_id,
            span_id,
            trace_state: store.string(&link.trace_state),
            attributes: store_attributes(store, &link.attributes),
            dropped_attributes: link.dropped_attributes_count,
            flags: link.flags,
        };
        store.link(link);
    }
    store.span(new);
    Ok(())
}

fn trace_id(bytes: &[u8]) -> Result<u128, String> {
    id_bytes::<16>("trace id", bytes).map(u128::from_be_bytes)
}

fn span_id(name: &str, bytes: &[u8]) -> Result<u64, String> {
    id_bytes::<8>(name, bytes).map(u64::from_be_bytes)
}

fn id_bytes<const N: usize>(name: &str, bytes: &[u8]) -> Result<[u8; N], String> {
    match <[u8; N]>::try_from(bytes) {
        Ok(id) => not_zero(id).map_err(|reason| format!("the {name} is {reason}")),
        Err(_) => Err(format!("the {name} has {} bytes, expected {N}", bytes.len())),
    }
}

fn store_attributes(store: &mut StoreBuilder, pairs: &[KeyValue]) -> Rows {
    let pairs: Vec<Attribute> =
        pairs.iter().map(|pair| (store.string(&pair.key), store_value(store, pair.value.as_ref()))).collect();
    store.rows(&pairs)
}

/// Stores a value; prost limits its depth.
fn store_value(store: &mut StoreBuilder, value: Option<&AnyValue>) -> Any {
    use any_value::Value;
    match value.and_then(|value| value.value.as_ref()) {
        Some(Value::StringValue(text)) => Any::Str(store.string(text)),
        Some(Value::BoolValue(value)) => Any::Bool(*value),
        Some(Value::IntValue(value)) => Any::Int(*value),
        Some(Value::DoubleValue(value)) => Any::Double(*value),
        Some(Value::BytesValue(bytes)) => store.bytes(bytes),
        Some(Value::ArrayValue(list)) => {
            let items: Vec<Attribute> =
                list.values.iter().map(|item| (Sym::EMPTY, store_value(store, Some(item)))).collect();
            Any::List(store.rows(&items))
        }
        Some(Value::KvlistValue(list)) => Any::Map(store_attributes(store, &list.values)),
        // Indices into a profile's string table mean nothing outside profiles.
        Some(Value::StringValueStrindex(_)) | None => Any::Empty,
    }
}

#[cfg(test)]
mod tests;

pub(super) fn cut(expected: usize, found: usize) -> String {
    format!("the input ends inside a message: {expected} bytes announced, {found} found")
}
