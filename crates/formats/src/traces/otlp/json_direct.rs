//! Decodes OTLP/JSON lines directly into the store: the fast path for the form in which exporters write them.
//!
//! A span that has any other form, from an enum's name to a missing id, is decoded by `otlp_json_decode.rs`, and so are
//! resources and scopes, which rarely change. If the document itself has another form, or is damaged, the store is reset,
//! and the caller decodes the whole document again. A test compares both paths on random and damaged documents.

use super::json_decode::{Level, Place, Sink, Span};
use super::json_sink::{is_none, span_id, trace_id};
use crate::Reading;
use crate::store::{
    Any, NewEvent, NewLink, NewSpan, Packed, Part, PositionUnit, Progress, ReadPosition, Rows, StoreBuilder, Sym,
};
use crate::syntax::json::{At, Decode};
use crate::syntax::json_cursor::{JsonCursor, object};
use crate::traces::scalars::base64;
use memchr::memmem::Finder;
use std::cell::Cell;
use std::sync::LazyLock;

/// Maximum nesting depth of values; deeper ones are rare.
const MAX_DEPTH: usize = 8;

/// What was seen before, because it is likely to come again.
#[derive(Default)]
pub(super) struct Recent {
    /// Whether the documents are requests to a receiver, in which ids must not be names.
    is_of_request: bool,
    /// The trace id of the last span, as text with quotes and as a number.
    trace: Option<([u8; 34], u128)>,
    /// Items of the lists and maps that are being read.
    pairs: Vec<(Sym, Packed)>,
}

impl Recent {
    pub(super) fn of_request() -> Self {
        Self { is_of_request: true, ..Self::default() }
    }
}

/// A longer resource or scope is parsed to find its end.
const MAX_GUESSED_BYTES: usize = 8 << 10;

/// The text up to the field `scopeSpans` or `spans`, which usually follows a resource or a scope.
fn likely_owner(text: &[u8]) -> Option<&[u8]> {
    // Both names end so. A wrong guess is no known text, and is then parsed.
    static LIST: LazyLock<Finder<'_>> = LazyLock::new(|| Finder::new(r#"pans":"#));
    let name = LIST.find(&text[..text.len().min(MAX_GUESSED_BYTES)])?;
    Some(&text[..=text[..name].iter().rposition(|byte| *byte == b'}')?])
}

/// Adds the events and links of the next span, from lists that may be absent. After `None`, `into` has not changed.
pub(crate) fn events_and_links(events: &[u8], links: &[u8], into: &mut Reading) -> Option<()> {
    if events.is_empty() && links.is_empty() {
        return Some(());
    }

    let mark = into.spans.mark();
    let place = Sink::of_row(into, 0).place;
    let mut reader = Reader { recent: &mut Recent::default(), into, place };
    let done = reader.whole_list(events, Reader::event).and_then(|()| reader.whole_list(links, Reader::link));
    if done.is_none() {
        into.spans.reset(&mark);
    }
    done
}

/// Decodes the document at the start of `text`, and returns its length. `None` if it has to be decoded by serde; then
/// `into` has not changed.
pub(super) fn document(text: &[u8], offset: u64, line: u64, recent: &mut Recent, into: &mut Reading) -> Option<usize> {
    let mark = into.spans.mark();
    let skipped = std::mem::take(&mut into.skipped);
    let place = Sink::of_document(into, offset, line).place;
    let mut cursor = JsonCursor { text, at: 0 };
    recent.pairs.clear();
    let done = Reader { recent, into, place }.document(&mut cursor);
    let new = std::mem::replace(&mut into.skipped, skipped);
    if done.is_none() {
        into.spans.reset(&mark);
        *recent = Recent { is_of_request: recent.is_of_request, ..Recent::default() };
        return None;
    }
    into.skipped.append(new);
    Some(cursor.at)
}

struct Reader<'r> {
    recent: &'r mut Recent,
    into: &'r mut Reading,
    place: Place,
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

fn decoded<'t, T: Decode<'t>>(text: &'t [u8], at: At<'_>) -> Option<T> {
    let mut json = serde_json::Deserializer::from_slice(text);
    json.disable_recursion_limit();
    T::decode(&mut json, at).ok()
}

impl Reader<'_> {
    fn document(&mut self, cursor: &mut JsonCursor<'_>) -> Option<()> {
        let mut has_spans = false;
        // Logs, metrics and unknown documents have other names.
        object!(cursor, {
            "resourceSpans" => {
                has_spans = true;
                self.place.indices[0] = 0;
                cursor.list(|cursor| {
                    self.resource_spans(cursor)?;
                    self.place.indices[0] += 1;
                    Some(())
                })?;
            },
        });
        has_spans.then_some(())
    }

    fn resource_spans(&mut self, cursor: &mut JsonCursor<'_>) -> Option<()> {
        let first = self.into.spans.len();
        let ([text, url], known) = self.group(
            cursor,
            ["resource", "scopeSpans"],
            1,
            |store, text| store.known_json.resources.get(text),
            Self::scope_spans,
        )?;
        let id = known
            .filter(|id| self.is_text(url, self.into.spans.store().resources()[id.index()].schema_url))
            .or_else(|| {
                let id = self.silently(|sink, at| Some(sink.resource(&decoded(text, at)?, &decoded(url, at)?)))?;
                Some(self.into.spans.known_json.resources.insert(text, id))
            })?;
        self.into.spans.set_resource(first..self.into.spans.len(), id);
        Some(())
    }

    fn scope_spans(&mut self, cursor: &mut JsonCursor<'_>) -> Option<()> {
        let first = self.into.spans.len();
        let ([text, url], known) =
            self.group(cursor, ["scope", "spans"], 2, |store, text| store.known_json.scopes.get(text), Self::span)?;
        let id = known
            .filter(|id| self.is_text(url, self.into.spans.store().scopes()[id.index()].schema_url))
            .or_else(|| {
                let id = self.silently(|sink, at| Some(sink.scope(&decoded(text, at)?, &decoded(url, at)?)))?;
                Some(self.into.spans.known_json.scopes.insert(text, id))
            })?;
        self.into.spans.set_scope(first..self.into.spans.len(), id);
        Some(())
    }

    /// Reads the elements of `ResourceSpans` or `ScopeSpans`. Returns the texts of the resource or scope, which may come
    /// after its spans, and of the schema URL; and the id that the first text had before.
    fn group<'t, I>(
        &mut self,
        cursor: &mut JsonCursor<'t>,
        [owner, list]: [&str; 2],
        level: usize,
        find: fn(&StoreBuilder, &[u8]) -> Option<I>,
        item: fn(&mut Self, &mut JsonCursor<'_>) -> Option<()>,
    ) -> Option<([&'t [u8]; 2], Option<I>)> {
        let mut known = None;
        let mut texts = [&b"{}"[..], b"\"\""];
        // Other names are perhaps old ones of the list.
        object!(cursor, {
            owner => {
                cursor.next();
                let likely = likely_owner(&cursor.text[cursor.at..]).unwrap_or_default();
                known = find(&self.into.spans, likely);
                cursor.at += if known.is_some() { likely.len() } else { 0 };
                texts[0] = if known.is_some() { likely } else { cursor.skip()? };
            },
            list => {
                self.place.indices[level] = 0;
                cursor.list(|cursor| {
                    item(self, cursor)?;
                    self.place.indices[level] += 1;
                    Some(())
                })?;
            },
            "schemaUrl" => texts[1] = cursor.skip()?,
        });
        Some((texts, known.or_else(|| find(&self.into.spans, texts[0]))))
    }

    /// Whether a JSON value is this text, without escapes.
    fn is_text(&self, json: &[u8], text: Sym) -> bool {
        matches!(json, [b'"', inner @ .., b'"'] if inner == self.into.spans.store().text(text).as_bytes() && !inner.contains(&b'\\'))
    }

    fn whole_list(&mut self, text: &[u8], item: fn(&mut Self, &mut JsonCursor<'_>) -> Option<()>) -> Option<()> {
        let mut cursor = JsonCursor { text, at: 0 };
        if !text.is_empty() {
            cursor.list(|cursor| item(self, cursor))?;
        }
        (cursor.at == text.len()).then_some(())
    }

    /// Calls `decode`, but fails if it reports anything: the order of reports is that of the fields in the text.
    fn silently<I>(&mut self, decode: impl FnOnce(&mut Sink<'_>, At<'_>) -> Option<I>) -> Option<I> {
        let (fault, before) = (Cell::new(None), self.into.skipped.total());
        let mut sink = Sink::of_document(self.into, self.place.offset, self.place.line);
        let decoded = decode(&mut sink, At::top(&fault));
        decoded.filter(|_| fault.get().is_none() && self.into.skipped.total() == before)
    }

    fn span(&mut self, cursor: &mut JsonCursor<'_>) -> Option<()> {
        let (start, mark) = (cursor.at, self.into.spans.mark());
        if self.usual_span(cursor).is_some() {
            return Some(());
        }
        self.into.spans.reset(&mark);
        self.recent.pairs.clear();
        cursor.at = start;
        let mut json = serde_json::Deserializer::from_slice(cursor.skip()?);
        json.disable_recursion_limit();
        let mut sink = Sink::of_document(self.into, self.place.offset, self.place.line);
        sink.place = self.place;
        sink.reads_names = !self.recent.is_of_request;
        Span::decode(&mut sink, &mut json).ok()
    }

    fn usual_span(&mut self, cursor: &mut JsonCursor<'_>) -> Option<()> {
        let position = ReadPosition::new(PositionUnit::Line, self.place.line);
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
