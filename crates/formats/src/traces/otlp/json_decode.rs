//! OTLP's messages as serde decodes them from JSON, and the [`Sink`] that receives them.
//!
//! The readers of other trace formats convert their spans to these messages.

use crate::Reading;
use crate::syntax::json::{Decode, Decoded};
use crate::syntax::json::{KeyValue, List, Scalar, Text, message};
use crate::traces::streamed_input::Input;
use causet_traces::store::{PositionUnit, ReadPosition};
use serde::de::Error as _;
use std::fmt;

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
    /// What the parser reads, if a document is streamed.
    pub(crate) input: Option<&'a Input>,
    /// Whether ids may be names.
    pub(crate) reads_names: bool,
    /// Whether a link without an id has no context, as in OTLP. In other formats it is damaged, and only zeros mean that.
    pub(crate) omits_zero_ids: bool,
}

impl Sink<'_> {
    /// Marks the parser's position as the start of a span.
    pub(crate) fn begin_span(&mut self) {
        if let Some(input) = self.input {
            self.position = ReadPosition::new(PositionUnit::Line, input.line());
        }
    }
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

/// Decodes the message at the start of a text.
pub(crate) fn leading<'t, T: Decode<'t>>(text: &'t [u8]) -> serde_json::Result<Decoded<T>> {
    let mut json = serde_json::Deserializer::from_slice(text);
    // `At` limits the depth.
    json.disable_recursion_limit();

    let mut messages = json.into_iter::<Decoded<T>>();
    let mut message = messages.next().unwrap_or_else(|| Err(serde_json::Error::custom("expected a value")));
    if let Ok(message) = &mut message {
        message.length = messages.byte_offset();
    }
    message
}

/// The reason to report for JSON that could not be parsed.
pub(crate) fn damage(error: &serde_json::Error) -> String {
    format!("damaged JSON: {}", without_position(error))
}

/// serde_json's message without its line and column.
pub(crate) fn without_position(error: &serde_json::Error) -> String {
    let mut text = error.to_string();
    text.truncate(text.rfind(" at line ").unwrap_or(text.len()));
    text
}
