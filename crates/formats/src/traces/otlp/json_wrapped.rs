//! OTLP/JSON as back ends and loggers wrap it: Tempo's `batches` and `trace`, the `result` of Jaeger's API v3, and the bare
//! `ResourceSpans` that Java's logging exporter writes. Only files may have these forms, not requests.

use super::json::stream;
use super::json_decode::{Level, OTLP_LISTS, Sink, each};
use super::json_groups::ResourceSpans;
use crate::{Reading, Source};
use memchr::memmem;
use serde::de::{DeserializeSeed, Deserializer, IgnoredAny, MapAccess, SeqAccess, Visitor};
use std::{fmt, io};

const MAX_WRAPPERS: usize = 4;

/// The name of the first field in a text.
fn first_name(head: &[u8]) -> &[u8] {
    let start = head.iter().position(|byte| !b"{[\xef\xbb\xbf \t\r\n".contains(byte)).unwrap_or(head.len());
    head[start..].strip_prefix(b"\"").and_then(|rest| rest.split(|byte| *byte == b'"').next()).unwrap_or_default()
}

fn has_scopes(head: &[u8]) -> bool {
    super::json_parts::TRACES[1].iter().any(|name| memmem::find(head, format!("\"{name}\"").as_bytes()).is_some())
}

fn is_bare(head: &[u8]) -> bool {
    matches!(
        first_name(head),
        b"resource" | b"scopeSpans" | b"scopeLogs" | b"instrumentationLibrarySpans" | b"schemaUrl"
    )
}

/// Whether the first bytes of a file have one of these forms.
pub(super) fn recognises(head: &[u8]) -> bool {
    match first_name(head) {
        b"batches" | b"trace" | b"result" | b"traces" | b"data" | b"metrics" => has_scopes(head),
        _ => {
            let has = |name: &str| memmem::find(head, format!("\"{name}\"").as_bytes()).is_some();
            let has_bare_logs = has("scopeLogs") && !has("resourceLogs");
            is_bare(head) && (has_scopes(head) || has_bare_logs) && !has("resourceSpans")
        }
    }
}

pub(super) fn read(source: &mut Source, head: &[u8], into: &mut Reading) -> io::Result<()> {
    let line = source.first_line;
    if is_bare(head) && !head.trim_ascii_start().starts_with(b"[") {
        stream::<ResourceSpans>(source, line, OTLP_LISTS, into)
    } else {
        stream::<Wrapped>(source, line, OTLP_LISTS, into)
    }
}

struct Wrapped;

impl Level for Wrapped {
    const INDEX: Option<usize> = None;
    fn decode<'de, D: Deserializer<'de>>(sink: &mut Sink<'_>, input: D) -> Result<(), D::Error> {
        Wrapper(sink, 0).deserialize(input)
    }
}

/// An object or a list around resources, inside of so many others.
struct Wrapper<'s, 'a>(&'s mut Sink<'a>, usize);

impl<'de> DeserializeSeed<'de> for Wrapper<'_, '_> {
    type Value = ();
    fn deserialize<D: Deserializer<'de>>(self, input: D) -> Result<(), D::Error> {
        if self.1 > MAX_WRAPPERS {
            self.0.skip("not an OTLP document: expected `resourceSpans`".to_owned());
            return input.deserialize_ignored_any(IgnoredAny).map(drop);
        }
        input.deserialize_any(self)
    }
}

impl<'de> Visitor<'de> for Wrapper<'_, '_> {
    type Value = ();
    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("an object with `resourceSpans` or `batches`")
    }
    fn visit_seq<A: SeqAccess<'de>>(self, mut items: A) -> Result<(), A::Error> {
        while items.next_element_seed(Wrapper(self.0, self.1 + 1))?.is_some() {}
        Ok(())
    }
    fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<(), A::Error> {
        let (mut is_known, mut other) = (false, None);
        while let Some(name) = map.next_key::<String>()? {
            match &*name {
                "batches" | "resourceSpans" | "resource_spans" => map.next_value_seed(each::<ResourceSpans>(self.0))?,
                "trace" | "result" | "traces" | "data" => map.next_value_seed(Wrapper(self.0, self.1 + 1))?,
                "status"
                    if map
                        .next_value::<serde_json::Value>()?
                        .as_str()
                        .is_some_and(|status| status.eq_ignore_ascii_case("partial")) =>
                {
                    self.0.skip("Tempo returned only a part of the trace".to_owned());
                }
                "status" => continue,
                _ => {
                    map.next_value::<IgnoredAny>()?;
                    other.get_or_insert(name);
                    continue;
                }
            }
            is_known = true;
        }
        if let Some(name) = other.filter(|_| !is_known) {
            self.0.skip(format!("not an OTLP document: expected `resourceSpans` or `batches`, found `{name}`"));
        }
        Ok(())
    }
}
