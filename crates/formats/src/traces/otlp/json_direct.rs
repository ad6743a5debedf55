//! Decodes a span of OTLP/JSON directly into the store: the fast path for the form in which exporters write it.
//!
//! It declines any other form, from an enum's name to a missing id, and the caller then uses serde. A test compares both
//! paths on random and damaged documents.

use super::json_sink::{span_id, trace_id};
use crate::Reading;
use crate::syntax::json_cursor::{JsonCursor, object};
use crate::traces::scalars::base64;
use crate::traces::scalars::is_none;
use causet_traces::store::{
    Any, NewEvent, NewLink, NewSpan, Packed, Part, PositionUnit, Progress, ReadPosition, Rows, Sym,
};

/// Maximum nesting depth of values; deeper ones are rare.
const MAX_DEPTH: usize = 8;

/// What was seen before, because it is likely to come again.
#[derive(Default)]
pub(super) struct Recent {
    /// The trace id of the last span, as text with quotes and as a number.
    trace: Option<([u8; 34], u128)>,
    /// Items of the lists and maps that are being read.
    pairs: Vec<(Sym, Packed)>,
}

/// Adds the events and links of the next span, from lists that may be absent. After `None`, `into` has not changed.
pub(crate) fn events_and_links(events: &[u8], links: &[u8], into: &mut Reading) -> Option<()> {
    if events.is_empty() && links.is_empty() {
        return Some(());
    }

    let mark = into.spans.mark();
    let mut reader = Reader { recent: &mut Recent::default(), into };
    let done = reader.whole_list(events, Reader::event).and_then(|()| reader.whole_list(links, Reader::link));
    if done.is_none() {
        into.spans.reset(&mark);
    }
    done
}

/// Stores the span at the start of `text`, and returns its length. After `None`, `into` has not changed.
pub(super) fn span(text: &[u8], line: u64, recent: &mut Recent, into: &mut Reading) -> Option<usize> {
    // With snake_case names, every span of the file would be tried and rolled back.
    if text.starts_with(b"{\"trace_id\"") {
        return None;
    }

    let mark = into.spans.mark();
    let mut cursor = JsonCursor { text, at: 0 };
    let done = Reader { recent, into }.span(&mut cursor, line);
    if done.is_none() {
        into.spans.reset(&mark);
        recent.pairs.clear();
        return None;
    }
    Some(cursor.at)
}

struct Reader<'r> {
    recent: &'r mut Recent,
    into: &'r mut Reading,
}

#[inline(always)]
fn read_trace_id(cursor: &mut JsonCursor<'_>) -> Option<u128> {
    let start = cursor.at;
    cursor.id(32).or_else(|| {
        cursor.at = start;
        trace_id("", &cursor.string()?).ok()
    })
}

/// A span id; all zeros and nothing mean that there is none.
#[inline(always)]
fn read_span_id(cursor: &mut JsonCursor<'_>) -> Option<u64> {
    let start = cursor.at;
    cursor.id(16).map(|id| id as u64).or_else(|| {
        cursor.at = start;
        let text = cursor.string()?;
        if is_none(&text) { Some(0) } else { span_id("", &text).ok() }
    })
}

impl Reader<'_> {
    fn whole_list(&mut self, text: &[u8], item: fn(&mut Self, &mut JsonCursor<'_>) -> Option<()>) -> Option<()> {
        let mut cursor = JsonCursor { text, at: 0 };
        if !text.is_empty() {
            cursor.list(|cursor| item(self, cursor))?;
        }
        (cursor.at == text.len()).then_some(())
    }

    fn span(&mut self, cursor: &mut JsonCursor<'_>, line: u64) -> Option<()> {
        let position = ReadPosition::new(PositionUnit::Line, line);
        let mut new = NewSpan { position, ..NewSpan::default() };
        // In the order in which most exporters write them. Other names are unknown, or have an underscore.
        object!(cursor, {
            "traceId" => new.trace_id = self.trace_id(cursor)?,
            "spanId" => new.id = read_span_id(cursor)?,
            "traceState" => new.trace_state = self.text(cursor)?,
            "parentSpanId" => new.parent = read_span_id(cursor)?,
            "flags" => new.flags = cursor.unsigned_32()?,
            "name" => new.name = self.text(cursor)?,
            "kind" => new.kind = cursor.enumeration()?,
            "startTimeUnixNano" => new.start = cursor.time()?,
            "endTimeUnixNano" => new.end = cursor.time()?,
            "attributes" => new.attributes = self.attributes(cursor, (new.name, new.kind))?,
            "droppedAttributesCount" => new.dropped[0] = cursor.unsigned_32()?,
            "events" => cursor.list(|cursor| self.event(cursor))?,
            "droppedEventsCount" => new.dropped[1] = cursor.unsigned_32()?,
            "links" => cursor.list(|cursor| self.link(cursor))?,
            "droppedLinksCount" => new.dropped[2] = cursor.unsigned_32()?,
            "status" => (new.status_code, new.status_message) = self.status(cursor)?,
        });
        (new.trace_id != 0 && new.id != 0).then(|| self.into.spans.span(new))
    }

    #[inline(always)]
    fn trace_id(&mut self, cursor: &mut JsonCursor<'_>) -> Option<u128> {
        if let Some((text, id)) = &self.recent.trace
            && cursor.took_text(text)
        {
            return Some(*id);
        }
        let (start, id) = (cursor.at, read_trace_id(cursor)?);
        self.recent.trace = cursor.text[start..cursor.at].try_into().ok().map(|text| (text, id));
        Some(id)
    }

    fn status(&mut self, cursor: &mut JsonCursor<'_>) -> Option<(i32, Sym)> {
        let (mut code, mut message) = (0, Sym::EMPTY);
        object!(cursor, {
            "message" => message = self.text(cursor)?,
            "code" => code = cursor.enumeration()?,
        });
        Some((code, message))
    }

    fn event(&mut self, cursor: &mut JsonCursor<'_>) -> Option<()> {
        let mut event = NewEvent::default();
        object!(cursor, {
            "timeUnixNano" => event.time = cursor.time()?,
            "name" => event.name = self.text(cursor)?,
            "attributes" => event.attributes = self.attributes(cursor, (event.name, 0))?,
            "droppedAttributesCount" => event.dropped_attributes = cursor.unsigned_32()?,
        });
        self.into.spans.event(event);
        Some(())
    }

    fn link(&mut self, cursor: &mut JsonCursor<'_>) -> Option<()> {
        let mut link = NewLink::default();
        object!(cursor, {
            "traceId" => link.trace_id = read_trace_id(cursor)?,
            "spanId" => link.span_id = read_span_id(cursor)?,
            "traceState" => link.trace_state = self.text(cursor)?,
            "attributes" => link.attributes = self.attributes(cursor, (Sym::EMPTY, 0))?,
            "droppedAttributesCount" => link.dropped_attributes = cursor.unsigned_32()?,
            "flags" => link.flags = cursor.unsigned_32()?,
        });
        (link.trace_id != 0 && link.span_id != 0).then(|| self.into.spans.link(link))
    }

    fn text(&mut self, cursor: &mut JsonCursor<'_>) -> Option<Sym> {
        self.into.spans.string_from_utf8(&cursor.string()?)
    }

    /// The attributes of something with this name and kind.
    fn attributes(&mut self, cursor: &mut JsonCursor<'_>, name: (Sym, i32)) -> Option<Rows> {
        if !cursor.begins(*b"[]")? {
            return Some(Rows::default());
        }
        let text = cursor.text;
        let (begin, mut more) = (cursor.at, true);
        let mut progress = self.into.spans.repeated.begin(b'{', name);
        while more {
            cursor.at += self.into.spans.repeated.pass(&mut progress, &text[cursor.at..]);
            // After each part, there is a comma, or the bracket that ends the list.
            if text[cursor.at - 1] == b']' {
                break;
            }
            let start = cursor.at;
            // Taken apart, both results stay in registers.
            let (attribute, head) = if let Some(((key, value), head)) = self.usual_attribute(cursor, &progress) {
                ((key, value), head)
            } else {
                cursor.at = start;
                let (key, value) = self.attribute(cursor, 0)?;
                ((key, value), start)
            };
            more = cursor.has_more(b']')?;
            self.into
                .spans
                .repeated
                .add(&mut progress, Part { attribute, length: cursor.at - start, head: [0, head - start] });
        }
        Some(self.into.spans.finish_list(&progress, &text[begin..cursor.at]))
    }

    /// An attribute as exporters write it: the key first, no white space, and a string or an integer. Also returns where its
    /// value begins.
    #[inline(always)]
    fn usual_attribute(&mut self, cursor: &mut JsonCursor<'_>, progress: &Progress) -> Option<((Sym, Packed), usize)> {
        let known = self.into.spans.repeated.head(progress, &cursor.text[cursor.at..]);
        let (key, kind) = if let Some((attribute, head)) = known {
            cursor.at += head;
            attribute
        } else {
            let key = if cursor.took_text(br#"{"key":"#) { self.text(cursor)? } else { return None };
            if cursor.took_text(br#","value":{"stringValue":"#) {
                (key, Any::Str(Sym::EMPTY).into())
            } else if cursor.took_text(br#","value":{"intValue":"#) {
                (key, Any::Int(0).into())
            } else {
                return None;
            }
        };
        let head = cursor.at;
        let value = if kind.is_int() {
            Any::Int(cursor.signed()?)
        } else {
            Any::Str(self.into.spans.value_from_utf8(key, &cursor.string()?)?)
        };
        cursor.took_text(b"}}").then_some(((key, value.into()), head))
    }

    fn attribute(&mut self, cursor: &mut JsonCursor<'_>, depth: usize) -> Option<(Sym, Packed)> {
        let (mut key, mut value) = (Sym::EMPTY, Any::Empty.into());
        object!(cursor, {
            "key" => key = self.text(cursor)?,
            "value" => value = self.value(cursor, depth)?,
        });
        Some((key, value))
    }

    /// Stores a list of attributes or values, which `item` adds to `pairs`.
    fn run(
        &mut self,
        cursor: &mut JsonCursor<'_>,
        mut item: impl FnMut(&mut Self, &mut JsonCursor<'_>) -> Option<()>,
    ) -> Option<Rows> {
        let first = self.recent.pairs.len();
        cursor.list(|cursor| item(self, cursor))?;
        let rows = self.into.spans.packed_rows(&self.recent.pairs[first..]);
        self.recent.pairs.truncate(first);
        Some(rows)
    }

    fn value(&mut self, cursor: &mut JsonCursor<'_>, depth: usize) -> Option<Packed> {
        let (mut value, mut count) = (Any::Empty.into(), 0);
        let mut set = |any: Any| (value, count) = (any.into(), count + 1);
        object!(cursor, {
            "stringValue" => set(Any::Str(self.text(cursor)?)),
            "intValue" => set(Any::Int(cursor.signed()?)),
            "boolValue" => set(Any::Bool(cursor.boolean()?)),
            "doubleValue" => set(Any::Double(cursor.number()?)),
            "bytesValue" => set(self.into.spans.bytes(&base64(&cursor.string()?).ok()?)),
            "arrayValue" => set(Any::List(self.values(cursor, depth, Self::item)?)),
            "kvlistValue" => set(Any::Map(self.values(cursor, depth, Self::pairs)?)),
        });
        (count < 2).then_some(value)
    }

    fn pairs(&mut self, cursor: &mut JsonCursor<'_>, depth: usize) -> Option<Rows> {
        self.run(cursor, |reader, cursor| {
            let attribute = reader.attribute(cursor, depth)?;
            reader.recent.pairs.push(attribute);
            Some(())
        })
    }

    fn item(&mut self, cursor: &mut JsonCursor<'_>, depth: usize) -> Option<Rows> {
        self.run(cursor, |reader, cursor| {
            let value = reader.value(cursor, depth)?;
            reader.recent.pairs.push((Sym::EMPTY, value));
            Some(())
        })
    }

    /// The field `values` of a list or a map.
    fn values(
        &mut self,
        cursor: &mut JsonCursor<'_>,
        depth: usize,
        read: fn(&mut Self, &mut JsonCursor<'_>, usize) -> Option<Rows>,
    ) -> Option<Rows> {
        let mut rows = Rows::default();
        if depth == MAX_DEPTH {
            return None;
        }
        object!(cursor, { "values" => rows = read(self, cursor, depth + 1)? });
        Some(rows)
    }
}
