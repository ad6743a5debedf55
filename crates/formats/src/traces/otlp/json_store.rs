//! Stores the spans, log records, resources and scopes that the walker finds in OTLP/JSON.
//!
//! Each span goes to the direct decoder, and to serde if that declines. Resources and scopes rarely change, so they are
//! decoded once and then recognized by their text.

use super::json_decode::{Place, Sink, leading, without_position};
use super::json_direct::{self, Recent};
use super::json_walk::{Group, Item, Owner, Signal, Visitor};
use super::{logs, logs_json};
use crate::Reading;
use crate::syntax::json::{Decode, Decoded};
use causet_traces::store::{ResourceId, ScopeId, Sym};
use memchr::memmem::Finder;
use std::sync::LazyLock;

/// A longer resource or scope is parsed to find its end.
const MAX_GUESSED_BYTES: usize = 8 << 10;

pub(super) struct StoreVisitor<'a> {
    pub(super) into: &'a mut Reading,
    /// Whether ids may be names.
    reads_names: bool,
    /// Whether finished spans are handed on, so that an input may exceed the memory.
    drains: bool,
    recent: Recent,
    /// The owners of the open groups, if their texts were recognized.
    resource: Option<ResourceId>,
    scope: Option<ScopeId>,
}

impl<'a> StoreVisitor<'a> {
    /// For a receiver, which keeps to the protocol.
    pub(super) fn of_request(into: &'a mut Reading) -> Self {
        Self { into, reads_names: false, drains: false, recent: Recent::default(), resource: None, scope: None }
    }

    /// For a part of a file.
    pub(super) fn of_block(into: &'a mut Reading) -> Self {
        Self { reads_names: true, ..Self::of_request(into) }
    }

    /// For a file of any size.
    pub(super) fn of_stream(into: &'a mut Reading) -> Self {
        Self { drains: true, ..Self::of_block(into) }
    }

    fn sink(&mut self, place: &Place, line: u64) -> Sink<'_> {
        Sink { place: *place, reads_names: self.reads_names, ..Sink::of_document(self.into, place.offset, line) }
    }

    /// Stores or skips the span at the start of a text, and returns its length. After an error, nothing has changed.
    #[inline]
    fn span(&mut self, item: &Item<'_>) -> serde_json::Result<usize> {
        match json_direct::span(item.text, item.line, &mut self.recent, self.into) {
            Some(length) => Ok(length),
            None => self.span_by_serde(item),
        }
    }

    pub(super) fn span_by_serde(&mut self, item: &Item<'_>) -> serde_json::Result<usize> {
        let span = leading(item.text)?;
        let mut sink = self.sink(item.place, item.line);
        sink.tell(&span.fault);
        if let Err(reason) = sink.span(&span.value) {
            sink.skip(format!("span skipped: {reason}"));
        }
        Ok(span.length)
    }

    fn resource(&mut self, group: &Group<'_>, place: &Place) -> ResourceId {
        if let Some(id) = self.resource.take().or_else(|| self.into.spans.known_json.resources.get(&group.text))
            && self.is_text(&group.schema_url, self.into.spans.store().resources()[id.index()].schema_url)
        {
            return id;
        }

        let reported = self.into.skipped.total();
        let mut sink = self.sink(place, place.line);
        let fields = or_default(&group.text, "resource", &mut sink);
        let schema_url = or_default(&group.schema_url, "schema URL", &mut sink);
        let id = sink.resource(&fields, &schema_url);
        // A flaw is reported each time, or the count would depend on the number of threads.
        if self.into.skipped.total() == reported {
            self.into.spans.known_json.resources.insert(&group.text, id);
        }
        id
    }

    fn scope(&mut self, group: &Group<'_>, place: &Place) -> ScopeId {
        if let Some(id) = self.scope.take().or_else(|| self.into.spans.known_json.scopes.get(&group.text))
            && self.is_text(&group.schema_url, self.into.spans.store().scopes()[id.index()].schema_url)
        {
            return id;
        }

        let reported = self.into.skipped.total();
        let mut sink = self.sink(place, place.line);
        let fields = or_default(&group.text, "scope", &mut sink);
        let schema_url = or_default(&group.schema_url, "schema URL", &mut sink);
        let id = sink.scope(&fields, &schema_url);
        if self.into.skipped.total() == reported {
            self.into.spans.known_json.scopes.insert(&group.text, id);
        }
        id
    }

    /// Whether a JSON value is this text, without escapes.
    fn is_text(&self, json: &[u8], text: Sym) -> bool {
        let [b'"', inner @ .., b'"'] = json else { return false };
        inner == self.into.spans.store().text(text).as_bytes() && !inner.contains(&b'\\')
    }
}

impl Visitor for StoreVisitor<'_> {
    fn item(&mut self, item: &Item<'_>) {
        match item.signal {
            Signal::Traces => {
                if let Err(error) = self.span(item) {
                    self.skipped(item.place.to_string(), format!("span skipped: {}", without_position(&error)));
                }
            }
            Signal::Logs => logs::add(logs_json::record_of(item.text), item.place, self.into),
            Signal::Metrics => self.into.ignored.metrics += 1,
        }
    }

    fn end(&mut self, group: &Group<'_>, place: &Place) {
        let spans = group.first..self.stored();
        match (group.signal, group.owner) {
            (Signal::Traces, Owner::Scope) => {
                let scope = self.scope(group, place);
                self.into.spans.set_scope(spans, scope);
            }
            (Signal::Traces, Owner::Resource) => {
                let resource = self.resource(group, place);
                self.into.spans.set_resource(spans.clone(), resource);
                if group.is_from_tempo {
                    self.into.spans.mark_cut_values(spans);
                }
                if self.drains {
                    self.into.spans.drain_if_full();
                }
            }
            // Log records get the resource of their span.
            (Signal::Logs | Signal::Metrics, _) => {}
        }
    }

    fn stored(&self) -> usize {
        self.into.spans.len()
    }

    #[inline]
    fn leading_item(&mut self, item: &Item<'_>) -> Option<usize> {
        match item.signal {
            Signal::Traces => self.span(item).ok(),
            Signal::Logs => {
                let fields = leading(item.text).ok()?;
                let record = fields.flawless().and_then(logs_json::record);
                logs::add(record, item.place, self.into);
                Some(fields.length)
            }
            Signal::Metrics => None,
        }
    }

    fn leading_owner(&mut self, owner: Owner, text: &[u8]) -> Option<usize> {
        let likely = likely_owner(text).unwrap_or_default();
        let known = &self.into.spans.known_json;
        match owner {
            Owner::Resource => {
                self.resource = known.resources.get(likely);
                self.resource.and(Some(likely.len()))
            }
            Owner::Scope => {
                self.scope = known.scopes.get(likely);
                self.scope.and(Some(likely.len()))
            }
        }
    }

    fn skipped(&mut self, position: String, reason: String) {
        self.into.skipped.push(position, reason);
    }
}

/// The text up to the field `scopeSpans` or `spans`, which usually follows a resource or a scope.
fn likely_owner(text: &[u8]) -> Option<&[u8]> {
    // Both names end so. A wrong guess is no known text, and is then parsed.
    static LIST: LazyLock<Finder<'_>> = LazyLock::new(|| Finder::new(r#"pans":"#));
    let name = LIST.find(&text[..text.len().min(MAX_GUESSED_BYTES)])?;
    Some(&text[..=text[..name].iter().rposition(|byte| *byte == b'}')?])
}

/// Decodes a part that spans can do without. If it is malformed, that is reported.
fn or_default<'t, T: Decode<'t>>(text: &'t [u8], what: &str, sink: &mut Sink<'_>) -> T {
    match leading(text) {
        Ok(Decoded { value, fault, .. }) => {
            sink.tell(&fault);
            value
        }
        Err(error) => {
            sink.skip(format!("{what} skipped: {}", without_position(&error)));
            T::default()
        }
    }
}
