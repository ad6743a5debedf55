//! Copies some spans of a store, without the strings and attributes of the others.

use super::attributes::{Any, Attribute, Rows};
use super::builder::{NewEvent, NewLink, NewResource, NewScope, NewSpan, StoreBuilder};
use super::spans::{ResourceId, ScopeId, SpanStore, StoredSpan};
use super::strings::Sym;

impl SpanStore {
    /// Like [`SpanStore::select`], but the copy has only what the selected spans need, and no positions. O(selected spans);
    /// for a few spans of a large store that are kept for long.
    pub fn compact(&self, keep: &[bool]) -> Self {
        let mut to = StoreBuilder::new();
        to.copy(self, |span| keep[span.index()]);
        let mut store = to.finish();
        store.spans.position.fill(Default::default());
        Self { contradiction_fails: self.contradiction_fails, ..store }
    }
}

impl StoreBuilder {
    /// Adds some spans of a store. Their positions keep the numbers of their inputs.
    #[doc(hidden)]
    pub fn copy(&mut self, from: &SpanStore, is_wanted: impl Fn(StoredSpan<'_>) -> bool) {
        let (resources, scopes) = (vec![None; from.resources.len()], vec![None; from.scopes.len()]);
        let mut copy = Copy { from, to: self, resources, scopes };
        from.iter().filter(|span| is_wanted(*span)).for_each(|span| copy.span(span));
    }
}

struct Copy<'a> {
    from: &'a SpanStore,
    to: &'a mut StoreBuilder,
    /// The new ids of resources and scopes that were copied.
    resources: Vec<Option<ResourceId>>,
    scopes: Vec<Option<ScopeId>>,
}

impl Copy<'_> {
    fn span(&mut self, span: StoredSpan<'_>) {
        for event in span.events() {
            let (name, attributes) = (self.text(event.name), self.rows(event.attributes));
            self.to.event(NewEvent { name, attributes, ..event });
        }
        for link in span.links() {
            let (trace_state, attributes) = (self.text(link.trace_state), self.rows(link.attributes));
            self.to.link(NewLink { trace_state, attributes, ..link });
        }
        let new = NewSpan {
            trace_id: span.trace_id(),
            id: span.id(),
            parent: span.parent(),
            trace_state: self.text(span.trace_state()),
            flags: span.flags(),
            name: self.text(span.name()),
            kind: span.kind_number(),
            start: span.start(),
            end: span.end(),
            attributes: self.rows(span.attributes()),
            status_code: span.status_number(),
            status_message: self.text(span.status_message()),
            dropped: span.dropped(),
            resource: self.resource(span.resource_id()),
            scope: self.scope(span.scope_id()),
            position: span.position(),
        };
        self.to.span(new);
    }

    fn text(&mut self, text: Sym) -> Sym {
        self.to.string(self.from.text(text))
    }

    fn resource(&mut self, id: ResourceId) -> ResourceId {
        if let Some(known) = self.resources[id.index()] {
            return known;
        }
        let old = &self.from.resources[id.index()];
        let new = NewResource {
            attributes: self.rows(old.attributes),
            schema_url: self.text(old.schema_url),
            entities: self.rows(old.entities),
            ..*old
        };
        *self.resources[id.index()].insert(self.to.resource(new))
    }

    fn scope(&mut self, id: ScopeId) -> ScopeId {
        if let Some(known) = self.scopes[id.index()] {
            return known;
        }
        let old = &self.from.scopes[id.index()];
        let new = NewScope {
            name: self.text(old.name),
            version: self.text(old.version),
            attributes: self.rows(old.attributes),
            schema_url: self.text(old.schema_url),
            ..*old
        };
        *self.scopes[id.index()].insert(self.to.scope(new))
    }

    /// Copies a run and the runs in it, whose depth the readers limit.
    fn rows(&mut self, rows: Rows) -> Rows {
        let from = &self.from.attributes;
        let copy = |(key, value): Attribute| {
            let value = match value {
                Any::Str(text) => Any::Str(self.text(text)),
                Any::Bytes(bytes) => self.to.bytes(from.bytes(bytes)),
                Any::List(rows) => Any::List(self.rows(rows)),
                Any::Map(rows) => Any::Map(self.rows(rows)),
                Any::Empty | Any::Bool(_) | Any::Int(_) | Any::Double(_) => value,
            };
            (self.text(key), value)
        };
        let pairs: Vec<Attribute> = from.pairs(rows).map(copy).collect();
        self.to.rows(&pairs)
    }
}
