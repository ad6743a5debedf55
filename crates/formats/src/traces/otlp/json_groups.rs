//! Decodes a JSON document down to its groups of spans and of log records.

use super::json_decode::{Level, Sink, Span, each};
use super::json_decode::{ResourceFields, ResourceMetrics, ScopeFields};
use super::json_parts::LOGS;
use super::logs_json::{LOG_LISTS, Record};
use crate::syntax::json::{At, Decode, List, Seed, Text};
use serde::de::{Deserializer, IgnoredAny, MapAccess, SeqAccess, Visitor};
use std::cell::Cell;
use std::fmt;
use std::marker::PhantomData;

/// A document: an object with `resourceSpans`, or a list of such objects, which are `LISTED`.
pub(crate) struct Document<const LISTED: bool = false>;

impl<const LISTED: bool> Level for Document<LISTED> {
    const INDEX: Option<usize> = None;
    fn decode<'de, D: Deserializer<'de>>(sink: &mut Sink<'_>, input: D) -> Result<(), D::Error> {
        input.deserialize_any(DocumentFields(sink, LISTED))
    }
}

struct DocumentFields<'s, 'a>(&'s mut Sink<'a>, bool);

impl<'de> Visitor<'de> for DocumentFields<'_, '_> {
    type Value = ();
    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("an OTLP document: an object with `resourceSpans`")
    }
    fn visit_seq<A: SeqAccess<'de>>(self, mut items: A) -> Result<(), A::Error> {
        if !self.1 {
            return each::<Document<true>>(self.0).visit_seq(items);
        }
        // A list inside a list of documents is not OTLP; skipping it also bounds the recursion.
        while items.next_element::<IgnoredAny>()?.is_some() {}
        let place = format!("line {}, byte {}", self.0.place.line, self.0.place.offset);
        self.0.into.skipped.push(place, "a list inside a list of documents");
        Ok(())
    }
    fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<(), A::Error> {
        let place = self.0.place;
        let (mut known, mut unknown) = (false, false);
        while let Some(field) = map.next_key::<String>()? {
            let fault = Cell::new(None);
            match &*field {
                "resourceSpans" | "resource_spans" => map.next_value_seed(each::<ResourceSpans>(self.0))?,
                "resourceLogs" | "resource_logs" => map.next_value_seed(each::<LogGroup<0>>(self.0))?,
                "resourceMetrics" | "resource_metrics" => {
                    let metrics: List<ResourceMetrics<'de>> = map.next_value_seed(Seed::at(At::top(&fault)))?;
                    let scopes = metrics.0.iter().flat_map(|resource| &resource.scopes.0);
                    self.0.into.ignored.metrics += scopes.map(|scope| scope.metrics.0.len() as u64).sum::<u64>();
                }
                _ => {
                    map.next_value::<IgnoredAny>()?;
                    unknown = true;
                    continue;
                }
            }
            self.0.tell(&fault);
            known = true;
        }
        if unknown && !known {
            let place = format!("line {}, byte {}", place.line, place.offset);
            self.0.into.skipped.push(place, "not an OTLP document: expected `resourceSpans`");
        }
        Ok(())
    }
}

/// The fields of a `ResourceSpans` or a `ScopeSpans`: a list, and the owner of its elements with its schema URL. They come in
/// any order, so the spans get their owner at the end.
pub(super) struct Group<'s, 'a, 'de, O, L> {
    pub name: &'static str,
    /// The names of the owner and of the list, the current one first.
    pub fields: [&'static [&'static str]; 2],
    pub sink: &'s mut Sink<'a>,
    pub seen: &'s mut (O, Text<'de>),
    pub level: PhantomData<L>,
}

impl<'de, O: Decode<'de>, L: Level> Visitor<'de> for Group<'_, '_, 'de, O, L> {
    type Value = ();
    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "an object ({})", self.name)
    }
    fn visit_unit<E>(self) -> Result<(), E> {
        Ok(())
    }
    fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<(), A::Error> {
        let [owner, list] = self.fields;
        let (mut listed, mut unknown) = (false, false);
        while let Some(field) = map.next_key::<String>()? {
            let fault = Cell::new(None);
            match &*field {
                name if list.contains(&name) => {
                    map.next_value_seed(each::<L>(self.sink))?;
                    listed = true;
                }
                name if owner.contains(&name) => self.seen.0 = map.next_value_seed(Seed::at(At::top(&fault)))?,
                // Java's logging exporters write all signals to one log.
                "scopeLogs" if owner == ["resource"] => map.next_value_seed(each::<LogGroup<1>>(self.sink))?,
                "scopeMetrics" if owner == ["resource"] => {
                    map.next_value::<IgnoredAny>()?;
                    self.sink.into.ignored.metrics += 1;
                }
                "schemaUrl" | "schema_url" => self.seen.1 = map.next_value_seed(Seed::at(At::top(&fault)))?,
                _ => {
                    map.next_value::<IgnoredAny>()?;
                    unknown = true;
                }
            }
            self.sink.tell(&fault);
        }
        // Spans under an unknown name would vanish.
        if unknown && !listed && self.sink.place.lists != LOG_LISTS {
            self.sink.skip(format!("expected `{}`, found only fields with other names", list[0]));
        }
        Ok(())
    }
}

pub(super) struct ResourceSpans;

impl Level for ResourceSpans {
    const INDEX: Option<usize> = Some(0);
    fn decode<'de, D: Deserializer<'de>>(sink: &mut Sink<'_>, input: D) -> Result<(), D::Error> {
        const SCOPES: &[&str] = super::json_parts::TRACES[1];
        let first = sink.into.spans.len();
        let mut seen = <(ResourceFields<'de>, Text<'de>)>::default();
        let (name, fields, level) = ("ResourceSpans", [&["resource"][..], SCOPES], PhantomData::<ScopeSpans>);
        let result = input.deserialize_any(Group { name, fields, sink, seen: &mut seen, level });
        let resource = sink.resource(&seen.0, &seen.1);
        let spans = first..sink.into.spans.len();
        sink.into.spans.set_resource(spans, resource);
        result
    }
}

struct ScopeSpans;

impl Level for ScopeSpans {
    const INDEX: Option<usize> = Some(1);
    fn decode<'de, D: Deserializer<'de>>(sink: &mut Sink<'_>, input: D) -> Result<(), D::Error> {
        const SCOPE: &[&str] = &["scope", "instrumentationLibrary", "instrumentation_library"];
        let first = sink.into.spans.len();
        let mut seen = <(ScopeFields<'de>, Text<'de>)>::default();
        let (name, fields, level) = ("ScopeSpans", [SCOPE, &["spans"]], PhantomData::<Span>);
        let result = input.deserialize_any(Group { name, fields, sink, seen: &mut seen, level });
        let scope = sink.scope(&seen.0, &seen.1);
        let spans = first..sink.into.spans.len();
        sink.into.spans.set_scope(spans, scope);
        result
    }
}

/// A `ResourceLogs` (level 0) or a `ScopeLogs` (1). Records get the resource of their span, so theirs is not read.
pub(super) struct LogGroup<const LEVEL: usize>;

impl<const LEVEL: usize> Level for LogGroup<LEVEL> {
    const INDEX: Option<usize> = Some(LEVEL);
    fn decode<'de, D: Deserializer<'de>>(sink: &mut Sink<'_>, input: D) -> Result<(), D::Error> {
        const OWNERS: &[&str] = &["resource", "scope", "instrumentationLibrary", "instrumentation_library"];
        let (fields, seen) = ([OWNERS, LOGS[LEVEL + 1]], &mut <(IgnoredAny, Text<'de>)>::default());
        let lists = std::mem::replace(&mut sink.place.lists, LOG_LISTS);
        let result = match LEVEL {
            0 => {
                let level = PhantomData::<LogGroup<1>>;
                input.deserialize_any(Group { name: "ResourceLogs", fields, sink: &mut *sink, seen, level })
            }
            _ => {
                let level = PhantomData::<Record>;
                input.deserialize_any(Group { name: "ScopeLogs", fields, sink: &mut *sink, seen, level })
            }
        };
        sink.place.lists = lists;
        result
    }
}
