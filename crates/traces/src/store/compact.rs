//! Copies some spans of a store, without the strings and attributes of the others.

use super::attributes::{Any, Attributes, Packed, Rows};
use super::builder::StoreBuilder;
use super::position::ReadPosition;
use super::spans::{Event, Resource, Scope, SpanColumns, SpanLink, SpanStore, SpanTraits, StoredSpan};
use super::strings::{Strings, Sym};
use serde::{Deserialize, Serialize};

impl SpanStore {
    /// Like [`SpanStore::select`], but the copy has only what the selected spans need, and no positions.
    /// For a few spans of a large store that are kept for long.
    pub fn compact(&self, keep: &[bool]) -> Self {
        let mut to = StoreBuilder::new();
        to.copy(self, |span| keep[span.index()]);
        let mut store = to.finish();
        store.spans.position.fill(Default::default());
        Self { contradiction_fails: self.contradiction_fails, ..store }
    }
}

impl StoreBuilder {
    /// Adds some spans of a store, like [`Self::add_slice`].
    pub fn copy(&mut self, from: &SpanStore, is_wanted: impl Fn(StoredSpan<'_>) -> bool) {
        let wanted: Vec<usize> = from.iter().filter(|span| is_wanted(*span)).map(|span| span.index()).collect();
        self.add_slice(Slicer::new(from).slice(&wanted));
    }

    /// Adds spans before any input is named. Their positions keep the numbers of their inputs.
    pub fn add_slice(&mut self, slice: Slice) {
        let Slice { strings, attributes, resources, scopes, traces, traits, spans, events, links } = slice;
        let rest = SpanStore::default();
        self.append_store(&SpanStore {
            strings,
            attributes,
            resources,
            scopes,
            traces,
            traits,
            spans,
            events,
            links,
            ..rest
        });
    }
}

/// The columns of some spans on their way into another store.
#[derive(Default, Serialize, Deserialize)]
pub struct Slice {
    strings: Strings,
    attributes: Attributes,
    resources: Vec<Resource>,
    scopes: Vec<Scope>,
    traces: Vec<u128>,
    traits: Vec<SpanTraits>,
    spans: SpanColumns,
    events: Vec<Event>,
    links: Vec<SpanLink>,
}

impl Slice {
    /// Only the same version reads these bytes.
    pub fn append_to(&self, bytes: Vec<u8>) -> Vec<u8> {
        postcard::serialize_with_flavor(self, bytes).expect("columns have a known length")
    }

    pub fn from_bytes(
        bytes: &[u8],
    ) -> Result<Self, postcard::DeserializerError<postcard::UnexpectedEnd, std::convert::Infallible>> {
        postcard::from_bytes(bytes)
    }

    pub fn positions_mut(&mut self) -> &mut [ReadPosition] {
        &mut self.spans.position
    }
}

/// Numbers the used entries of a table from 0, in the order of their first use.
struct Renumbering {
    /// By old number: the new one plus 1, or 0.
    new: Vec<u32>,
    old: Vec<u32>,
}

impl Renumbering {
    fn new(entries: usize) -> Self {
        Self { new: vec![0; entries], old: Vec::new() }
    }

    #[inline]
    fn of(&mut self, old: u32) -> u32 {
        let new = &mut self.new[old as usize];
        if *new == 0 {
            self.old.push(old);
            *new = self.old.len() as u32;
        }
        *new - 1
    }

    /// The old numbers in their new order. The numbering begins again.
    fn take(&mut self) -> Vec<u32> {
        self.old.iter().for_each(|old| self.new[*old as usize] = 0);
        std::mem::take(&mut self.old)
    }

    /// Renumbers a column, and returns the entries of the table that it refers to.
    fn used<T: Copy>(&mut self, column: &mut [u32], table: &[T]) -> Vec<T> {
        column.iter_mut().for_each(|entry| *entry = self.of(*entry));
        self.take().into_iter().map(|old| table[old as usize]).collect()
    }
}

/// Cuts slices out of a store, each in time proportional to its own size.
pub struct Slicer<'a> {
    from: &'a SpanStore,
    symbols: Renumbering,
    entries: Renumbering,
    attributes: Attributes,
    /// The pairs of the runs that are being copied, the innermost last.
    pending: Vec<(Sym, Packed)>,
}

impl<'a> Slicer<'a> {
    pub fn new(from: &'a SpanStore) -> Self {
        let entries = from.traces.len().max(from.traits.len()).max(from.resources.len()).max(from.scopes.len());
        let [symbols, entries] = [from.strings.len(), entries].map(Renumbering::new);
        Self { from, symbols, entries, attributes: Attributes::default(), pending: Vec::new() }
    }

    /// The spans at these positions.
    pub fn slice(&mut self, wanted: &[usize]) -> Slice {
        let (mut spans, events, links) = self.from.columns_of(wanted);
        let mut slice = Slice {
            resources: self.entries.used(&mut spans.resource, &self.from.resources),
            scopes: self.entries.used(&mut spans.scope, &self.from.scopes),
            traces: self.entries.used(&mut spans.trace, &self.from.traces),
            traits: self.entries.used(&mut spans.traits, &self.from.traits),
            spans,
            events,
            links,
            ..Slice::default()
        };
        self.symbols.of(Sym::EMPTY.0);
        for Resource { attributes, schema_url, entities, service, instance, host, .. } in &mut slice.resources {
            self.copy([schema_url, service, instance, host], [attributes, entities]);
        }
        for Scope { name, version, attributes, schema_url, .. } in &mut slice.scopes {
            self.copy([name, version, schema_url], [attributes]);
        }
        for SpanTraits { name, status_message, trace_state, .. } in &mut slice.traits {
            self.copy([name, status_message, trace_state], []);
        }
        slice.spans.attributes.iter_mut().for_each(|rows| self.copy([], [rows]));
        slice.events.iter_mut().for_each(|event| self.copy([&mut event.name], [&mut event.attributes]));
        slice.links.iter_mut().for_each(|link| self.copy([&mut link.trace_state], [&mut link.attributes]));
        let strings = self.from.strings.pick(&self.symbols.take());
        Slice { strings, attributes: std::mem::take(&mut self.attributes), ..slice }
    }

    fn copy<const T: usize, const R: usize>(&mut self, texts: [&mut Sym; T], runs: [&mut Rows; R]) {
        texts.into_iter().for_each(|text| text.0 = self.symbols.of(text.0));
        runs.into_iter().for_each(|rows| *rows = self.rows(*rows));
    }

    /// Copies a run and the runs in it, whose depth the readers limit.
    fn rows(&mut self, rows: Rows) -> Rows {
        let (from, first) = (&self.from.attributes, self.pending.len());
        for (key, value) in from.pairs(rows) {
            let value = match value {
                Any::Str(text) => Any::Str(Sym(self.symbols.of(text.0))),
                Any::Bytes(bytes) => Any::Bytes(self.attributes.push_bytes(from.bytes(bytes))),
                Any::List(rows) => Any::List(self.rows(rows)),
                Any::Map(rows) => Any::Map(self.rows(rows)),
                Any::Empty | Any::Bool(_) | Any::Int(_) | Any::Double(_) => value,
            };
            self.pending.push((Sym(self.symbols.of(key.0)), value.into()));
        }
        self.attributes.push_rows(self.pending.drain(first..))
    }
}
