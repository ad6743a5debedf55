//! Excerpts: stores with only some traces of their inputs, and builders that hand their spans on instead of growing.
//!
//! A few things about a trace depend on all others: which names are rewritten, which names a filter or a condition may use, and
//! what a relative time counts from. A [`Synopsis`] has them, so that an excerpt is analyzed as it would be among all traces.

use super::builder::InputCount;
use super::repair::telling_names;
use super::synopsis::{Synopsis, Whole};
use super::{SpanStore, StoreBuilder};
use std::sync::Arc;

/// The lower half of a trace id, which is all that some libraries keep of it. Spans with the same key are never separated.
#[inline]
pub fn trace_key(trace_id: u128) -> u64 {
    trace_id as u64
}

impl Synopsis {
    /// O(spans + attributes).
    pub fn of(store: &SpanStore) -> Self {
        let keys = attribute_keys(store).into_iter().map(str::to_owned).collect();
        Self { latest: store.latest_start(), names: telling_names(store), keys }
    }
}

impl SpanStore {
    /// Marks the store as an excerpt of the spans that have this synopsis.
    pub fn set_synopsis(&mut self, synopsis: &Arc<Synopsis>) {
        let names: Vec<&str> = synopsis.names.iter().flat_map(|[service, _, name, _]| [&**service, name]).collect();
        let (services, operations) = self.strings.intern_all(&names).chunks(2).map(|pair| (pair[0], pair[1])).unzip();
        let keys = self.strings.intern_all(&Vec::from_iter(synopsis.keys.iter().map(String::as_str)));
        self.whole = Some(Whole { synopsis: Arc::clone(synopsis), services, operations, keys });
        self.watermark_ns.take();
    }

    /// Of all spans of the inputs, if the store is an excerpt.
    pub fn synopsis(&self) -> Option<&Synopsis> {
        self.whole.as_ref().map(|whole| &*whole.synopsis)
    }

    /// Whether the inputs have no span. An excerpt may be empty although they do.
    pub fn has_empty_inputs(&self) -> bool {
        self.is_empty() && self.synopsis().is_none_or(|synopsis| synopsis.names.is_empty())
    }

    /// The start of the latest span of the inputs; 0 if there is none. O(spans).
    pub fn latest_start(&self) -> u64 {
        let own = || self.spans.start.iter().copied().max().unwrap_or(0);
        self.synopsis().map_or_else(own, |synopsis| synopsis.latest)
    }
}

impl StoreBuilder {
    /// The number of spans of the inputs so far, with those that were handed on or passed over.
    pub fn seen(&self) -> usize {
        self.gone + self.len()
    }

    /// Begins the count of [`Self::counted_spans`].
    pub fn begin_count(&mut self) {
        self.count = InputCount { seen_before: self.seen(), first: self.len(), gone_marks: 0 };
    }

    /// The number of spans that an input has added, without the marks of the Redis hooks. An input with nothing but marks
    /// counts them, because one without spans is taken for a history.
    pub fn counted_spans(&self) -> u64 {
        let (spans, marks) = (self.seen() - self.count.seen_before, self.counted_marks());
        (if marks < spans { spans - marks } else { spans }) as u64
    }

    /// Whether the input has added nothing but marks.
    pub fn has_only_marks(&self) -> bool {
        let marks = self.counted_marks();
        marks > 0 && marks == self.seen() - self.count.seen_before
    }

    fn counted_marks(&self) -> usize {
        self.count.gone_marks + self.store().marks_from(self.count.first).count()
    }

    /// Counts spans of an input that are not read.
    pub fn pass_over(&mut self, spans: usize) {
        self.gone = self.gone.saturating_add(spans);
    }

    /// Hands the spans to the outlet, if there is one and they are enough. All symbols, rows and marks become invalid.
    pub fn drain_if_full(&mut self) {
        if self.outlet.as_ref().is_some_and(|outlet| self.len() >= outlet.spans) {
            self.drain();
        }
    }

    /// The same for any number of spans. The names of the inputs and the log records stay.
    pub fn drain(&mut self) {
        let Some(outlet) = self.outlet.clone().filter(|_| !self.is_empty()) else { return };
        self.read_warnings();
        let mut full = std::mem::take(self);
        full.store().inputs().iter().for_each(|name| self.begin_input(name));
        self.logs = std::mem::take(&mut full.logs);
        self.warnings.cut_traces = std::mem::take(&mut full.warnings.cut_traces);
        self.gone = full.seen();
        self.count = InputCount { first: 0, gone_marks: full.counted_marks(), ..full.count };
        // A receiver that has failed says so itself.
        let _ = outlet.pieces.send(full.finish());
        self.outlet = Some(outlet);
    }
}

/// The keys of all attributes of spans and of their resources, in order of first appearance. O(attributes).
pub fn attribute_keys(store: &SpanStore) -> Vec<&str> {
    let mut seen = vec![false; store.strings().len()];
    let rows = store.iter().flat_map(|span| [span.attributes(), span.resource().attributes]);
    let keys = rows.flat_map(|rows| store.attributes().pairs(rows)).map(|(key, _)| key);
    let mut keys: Vec<&str> =
        keys.filter(|key| !std::mem::replace(&mut seen[key.index()], true)).map(|key| store.text(key)).collect();
    if let Some(synopsis) = store.synopsis() {
        let own: foldhash::HashSet<&str> = keys.iter().copied().collect();
        keys.extend(synopsis.keys.iter().map(String::as_str).filter(|key| !own.contains(key)));
    }
    keys
}
