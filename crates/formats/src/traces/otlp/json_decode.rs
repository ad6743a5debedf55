//! Decodes OTLP/JSON documents span by span into the store.
//!
//! The outer levels are decoded element by element into a [`Sink`], so that documents of any size can be streamed and
//! spans before damaged data are kept. Each span is decoded completely, and then stored or skipped.

use crate::Reading;
use crate::store::{PositionUnit, ReadPosition};
use crate::syntax::json::Decode;
use crate::syntax::json::{At, KeyValue, List, Scalar, Text, message};
use serde::de::{DeserializeSeed, Deserializer, IgnoredAny, MapAccess, SeqAccess, Visitor};
use std::cell::Cell;
use std::fmt;
use std::marker::PhantomData;

/// The decoder's position: the document, and the element in it.
#[derive(Clone, Copy)]
pub(crate) struct Place {
    pub(crate) offset: u64,
    pub(crate) line: u64,
    pub(crate) indices: [usize; 3],
    /// The names of the indexed lists, outermost first.
    pub(crate) lists: &'static [&'static str],
    /// A row of a table.
    pub(crate) row: Option<u64>,
}

impl fmt::Display for Place {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if let Some(row) = self.row {
            return write!(f, "row {row}");
        }
        write!(f, "line {}, byte {}", self.line, self.offset)?;
        for (at, (list, index)) in self.lists.iter().zip(self.indices).enumerate() {
            write!(f, "{}{list}[{index}]", if at == 0 { ", " } else { "." })?;
        }
        Ok(())
    }
}

pub(crate) const OTLP_LISTS: &[&str] = &["resourceSpans", "scopeSpans", "spans"];

/// Receives decoded messages: the reading, with the position to report when something is skipped.
pub(crate) struct Sink<'a> {
    pub(crate) into: &'a mut Reading,
    pub(crate) place: Place,
    /// Start of the span that is being decoded.
    pub(crate) position: ReadPosition,
    /// The parser's current line, for documents that span several lines.
    pub(crate) line: Option<&'a Cell<u64>>,
    /// Whether ids may be names.
    pub(crate) reads_names: bool,
}

impl Sink<'_> {
    /// Marks the parser's position as the start of a span.
    pub(crate) fn begin_span(&mut self) {
        if let Some(line) = self.line {
            self.position = ReadPosition::new(PositionUnit::Line, line.get());
        }
    }
}

/// A list whose elements are decoded one by one into the sink.
pub(crate) struct Each<'s, 'a, L> {
    sink: &'s mut Sink<'a>,
    level: PhantomData<L>,
}

/// What the elements of such a list are.
pub(crate) trait Level {
    /// The position's index that counts the elements.
    const INDEX: Option<usize>;
    fn decode<'de, D: Deserializer<'de>>(sink: &mut Sink<'_>, input: D) -> Result<(), D::Error>;
}

/// Creates the level for decoding a list into `sink`.
pub(crate) fn each<'s, 'a, L: Level>(sink: &'s mut Sink<'a>) -> Each<'s, 'a, L> {
    Each { sink, level: PhantomData }
}

impl<'de, L: Level> DeserializeSeed<'de> for Each<'_, '_, L> {
    type Value = ();
    fn deserialize<D: Deserializer<'de>>(self, input: D) -> Result<(), D::Error> {
        input.deserialize_any(self)
    }
}

impl<'de, L: Level> Visitor<'de> for Each<'_, '_, L> {
    type Value = ();
    fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<(), A::Error> {
        while map.next_entry::<IgnoredAny, IgnoredAny>()?.is_some() {}
        self.sink.skip("an object where a list was expected".to_owned());
        Ok(())
    }
    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a list")
    }
    fn visit_unit<E>(self) -> Result<(), E> {
        Ok(())
    }
    fn visit_seq<A: SeqAccess<'de>>(self, mut items: A) -> Result<(), A::Error> {
        struct Item<'s, 'a, L>(&'s mut Sink<'a>, PhantomData<L>);
        impl<'de, L: Level> DeserializeSeed<'de> for Item<'_, '_, L> {
            type Value = ();
            fn deserialize<D: Deserializer<'de>>(self, input: D) -> Result<(), D::Error> {
                L::decode(self.0, input)
            }
        }
        let mut count = 0;
        loop {
            if let Some(index) = L::INDEX {
                self.sink.place.indices[index] = count;
            }
            if items.next_element_seed(Item::<L>(self.sink, PhantomData))?.is_none() {
                return Ok(());
            }
            count += 1;
        }
    }
}

message! {
    ScopeMetrics { metrics: List<IgnoredAny> = "metrics", }
    ResourceMetrics { scopes: List<ScopeMetrics<'de>> = "scopeMetrics" | "scope_metrics" | "instrumentationLibraryMetrics", }
}

message! {
    EntityRef {
        schema_url: Text<'de> = "schemaUrl" | "schema_url",
        kind: Text<'de> = "type",
        id_keys: List<Text<'de>> = "idKeys" | "id_keys",
        description_keys: List<Text<'de>> = "descriptionKeys" | "description_keys",
    }
    ResourceFields {
        attributes: List<KeyValue<'de>> = "attributes",
        dropped_attributes: Scalar<'de> = "droppedAttributesCount" | "dropped_attributes_count",
        entities: List<EntityRef<'de>> = "entityRefs" | "entity_refs",
    }
    ScopeFields {
        name: Text<'de> = "name",
        version: Text<'de> = "version",
        attributes: List<KeyValue<'de>> = "attributes",
        dropped_attributes: Scalar<'de> = "droppedAttributesCount" | "dropped_attributes_count",
    }
    EventFields {
        time: Scalar<'de> = "timeUnixNano" | "time_unix_nano",
        name: Text<'de> = "name",
        attributes: List<KeyValue<'de>> = "attributes",
        dropped_attributes: Scalar<'de> = "droppedAttributesCount" | "dropped_attributes_count",
    }
    LinkFields {
        trace_id: Text<'de> = "traceId" | "trace_id",
        span_id: Text<'de> = "spanId" | "span_id",
        trace_state: Text<'de> = "traceState" | "trace_state",
        attributes: List<KeyValue<'de>> = "attributes",
        dropped_attributes: Scalar<'de> = "droppedAttributesCount" | "dropped_attributes_count",
        flags: Scalar<'de> = "flags",
    }
    StatusFields { code: Scalar<'de> = "code", message: Text<'de> = "message", }
    SpanFields {
        trace_id: Text<'de> = "traceId" | "trace_id",
        span_id: Text<'de> = "spanId" | "span_id",
        trace_state: Text<'de> = "traceState" | "trace_state",
        parent: Text<'de> = "parentSpanId" | "parent_span_id",
        flags: Scalar<'de> = "flags",
        name: Text<'de> = "name",
        kind: Scalar<'de> = "kind",
        start: Scalar<'de> = "startTimeUnixNano" | "start_time_unix_nano",
        end: Scalar<'de> = "endTimeUnixNano" | "end_time_unix_nano",
        attributes: List<KeyValue<'de>> = "attributes",
        dropped_attributes: Scalar<'de> = "droppedAttributesCount" | "dropped_attributes_count",
        events: List<EventFields<'de>> = "events",
        dropped_events: Scalar<'de> = "droppedEventsCount" | "dropped_events_count",
        links: List<LinkFields<'de>> = "links",
        dropped_links: Scalar<'de> = "droppedLinksCount" | "dropped_links_count",
        status: StatusFields<'de> = "status",
    }
}

/// One span: stored if its ids and times are valid, else skipped with the reason.
pub(crate) struct Span;

impl Level for Span {
    const INDEX: Option<usize> = Some(2);
    fn decode<'de, D: Deserializer<'de>>(sink: &mut Sink<'_>, input: D) -> Result<(), D::Error> {
        sink.begin_span();
        let fault = Cell::new(None);
        let span = SpanFields::decode(input, At::top(&fault))?;
        sink.tell(&fault);
        if let Err(reason) = sink.span(&span) {
            sink.skip(format!("span skipped: {reason}"));
        }
        Ok(())
    }
}

/// serde_json's message without its line and column.
pub(crate) fn without_position(error: &serde_json::Error) -> String {
    let mut text = error.to_string();
    text.truncate(text.rfind(" at line ").unwrap_or(text.len()));
    text
}
