//! Spans in outline: a store with only traces, services, names, kinds, statuses, trace states, times, failures, and the
//! attributes that a query names.
//!
//! Such a store answers a query on these fields exactly as the whole spans do, provided that those have no duplicates and need
//! no repairs. A writer that has the whole spans can record this, and which of them failed.

use super::spans::{SpanColumns, SpanTraits};
use super::{NewSpan, SpanStore, StoreBuilder};
use foldhash::{HashMap, HashSet};

/// Names the rules by which this build finds duplicates, defects and failures. What was recorded under another name is not used,
/// which makes queries on stored files slow. A test compares their results on a fixed input.
pub const OUTLINE_RULES: u64 = 0xce64_582f_bb26_6d93;

impl SpanStore {
    /// Whether no two spans have the same ids, nothing needs a repair, and no setting decides an outcome. O(spans).
    pub fn is_sound(&self) -> bool {
        let mut ids = HashSet::default();
        let mut suspects = self.suspects(0).into_iter().map(|span| self.span(span as usize));
        suspects.all(|span| ids.insert((span.trace(), span.id())))
            && self.marks().next().is_none()
            && self.repaired().defects.is_empty()
            && self.contradiction_fails.is_none()
    }
}

/// Builds the outlines of [sound](SpanStore::is_sound) spans.
#[derive(Default)]
pub struct OutlineBuilder {
    traces: Numbered<u128>,
    traits: Numbered<SpanTraits>,
    /// By name: the number of the traits that it had last. Most spans of a name have the same, which saves hashing them.
    last_traits: Vec<u32>,
    spans: SpanColumns,
    failed: Vec<usize>,
}

/// Distinct items, in order of first appearance.
#[derive(Default)]
struct Numbered<T> {
    items: Vec<T>,
    numbers: HashMap<T, u32>,
}

impl<T: Copy + Eq + std::hash::Hash> Numbered<T> {
    #[inline]
    fn number(&mut self, item: T) -> u32 {
        // Most items are known, and `get` is much faster than `entry`.
        self.numbers.get(&item).copied().unwrap_or_else(|| {
            self.numbers.insert(item, self.items.len() as u32);
            self.items.push(item);
            self.items.len() as u32 - 1
        })
    }
}

impl OutlineBuilder {
    /// A builder with room for so many spans and traces.
    pub fn with_capacity(spans: usize, traces: usize) -> Self {
        let mut builder = Self::default();
        builder.traces.items.reserve(traces);
        builder.traces.numbers.reserve(traces);

        let SpanColumns { trace, traits, resource, start, end, attributes, .. } = &mut builder.spans;
        [trace, traits, resource].into_iter().for_each(|column| column.reserve(spans));
        [start, end].into_iter().for_each(|column| column.reserve(spans));
        attributes.reserve(spans);
        builder
    }

    #[inline(always)]
    fn number_of(&mut self, traits: SpanTraits) -> u32 {
        let name = traits.name.index();
        if name >= self.last_traits.len() {
            self.last_traits.resize(name + 1, 0);
        }
        let last = &mut self.last_traits[name];
        if self.traits.items.get(*last as usize) != Some(&traits) {
            *last = self.traits.number(traits);
        }
        *last
    }

    /// The number of a trace.
    pub fn trace(&mut self, id: u128) -> u32 {
        self.traces.number(id)
    }

    /// Adds the fields of a span that an outline has.
    #[inline(always)]
    pub fn span(&mut self, trace: u32, span: &NewSpan, has_failed: bool) {
        let NewSpan { name, kind, status_code, trace_state, .. } = *span;
        let traits = self.number_of(SpanTraits { name, kind, status_code, trace_state, ..SpanTraits::default() });
        let spans = &mut self.spans;
        if has_failed {
            self.failed.push(spans.trace.len());
        }
        if span.dropped != [0; 3] {
            spans.dropped.push((spans.trace.len() as u32, span.dropped));
        }
        spans.trace.push(trace);
        spans.attributes.push(span.attributes);
        spans.traits.push(traits);
        spans.resource.push(span.resource.0);
        spans.start.push(span.start);
        spans.end.push(span.end);
    }

    /// `shared` has the strings, attributes and resources, but no spans. The other columns are zeros, which take no memory
    /// until they are read. No span is undecided.
    pub fn finish(self, shared: StoreBuilder) -> SpanStore {
        let count = self.spans.trace.len();
        let spans = SpanColumns {
            id: vec![0; count],
            parent: vec![0; count],
            scope: vec![0; count],
            events_end: vec![0; count],
            links_end: vec![0; count],
            position: vec![Default::default(); count],
            ..self.spans
        };
        let failed: fixedbitset::FixedBitSet = self.failed.into_iter().collect();
        let (traces, traits) = (self.traces.items, self.traits.items);
        let (failed, undecided) = (failed.into(), fixedbitset::FixedBitSet::new().into());
        SpanStore { spans, traces, traits, failed, undecided, has_distinct_ids: true, ..shared.finish() }
    }
}
