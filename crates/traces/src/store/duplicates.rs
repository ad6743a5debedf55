//! Removal of duplicate spans. They come from copies of a file, from a file and its compressed backup, or from
//! exporters with at-least-once delivery, and would distort every rate.

use super::bloom::Again;
use super::builder::hash_rows;
use super::spans::{Event, SpanLink, SpanStore, StoredSpan};
use foldhash::fast::RandomState;
use hashbrown::HashTable;
use std::hash::{BuildHasher, Hash, Hasher};

impl SpanStore {
    /// Removes duplicate spans; also returns the number of duplicates in each input ([`SpanStore::inputs`]). Two spans
    /// are duplicates if all their fields are equal, and their services; each collector on the way may add attributes of its
    /// own to the resource. Spans that share only their ids are kept. O(spans).
    pub fn distinct(mut self) -> (Self, Vec<u64>) {
        let mut by_input = vec![0; self.inputs.len()];
        let suspects = self.suspects(0);
        let mut ids = foldhash::HashSet::default();
        if suspects.iter().all(|&span| ids.insert((self.spans.trace[span as usize], self.spans.id[span as usize]))) {
            self.has_distinct_ids = true;
            return (self, by_input);
        }
        let hasher = RandomState::default();
        let mut first: HashTable<u32> = HashTable::new();
        let mut keep = vec![true; self.len()];
        for &span in &suspects {
            let hash = self.hash_span(span, &hasher);
            if first.find(hash, |&known| self.is_same_span(known, span)).is_none() {
                first.insert_unique(hash, span, |&known| self.hash_span(known, &hasher));
                continue;
            }
            keep[span as usize] = false;
            if let Some(input) = self.spans.position[span as usize].input() {
                by_input[input] += 1;
            }
        }
        match keep.contains(&false) {
            true => (self.select(&keep), by_input),
            false => (self, by_input),
        }
    }

    /// Candidates for duplicates, in order: every span that shares its ids with another, and a few others. Spans before
    /// position `first` are not looked at.
    pub(super) fn suspects(&self, first: usize) -> Vec<u32> {
        if self.has_distinct_ids {
            return Vec::new();
        }
        let seed = RandomState::default().hash_one(0) | 1;
        let spans = &self.spans;
        let hash = |span: usize| {
            let ids = u128::from(spans.id[span] ^ u64::from(spans.trace[span]).rotate_left(40));
            let product = ids * u128::from(seed);
            (product >> 64) as u64 ^ product as u64
        };
        let again = Again::among(self.len() - first, (first..self.len()).map(hash));
        (first as u32..self.len() as u32).filter(|&span| again.has(hash(span as usize))).collect()
    }

    fn hash_span(&self, span: u32, hasher: &RandomState) -> u64 {
        let span = self.span(span as usize);
        let mut state = hasher.build_hasher();
        (span.trace(), span.id(), span.start(), span.end(), span.name()).hash(&mut state);
        hash_rows(self, span.attributes(), &mut state);
        for event in span.events() {
            event.time.hash(&mut state);
            hash_rows(self, event.attributes, &mut state);
        }
        state.finish()
    }

    fn is_same_span(&self, a: u32, b: u32) -> bool {
        let (a, b) = (self.span(a as usize), self.span(b as usize));
        // Each combination of the other fields is in the store once.
        let traits = |span: StoredSpan<'_>| self.spans.traits[span.index()];
        let said = |span: StoredSpan<'_>| {
            (span.trace(), span.id(), span.parent(), traits(span), span.start(), span.end(), span.dropped())
        };
        let same = |a, b| self.attributes.same(a, b);
        said(a) == said(b)
            && a.service() == b.service()
            && same(a.attributes(), b.attributes())
            && a.events().len() == b.events().len()
            && a.events()
                .zip(b.events())
                .all(|(a, b)| same(a.attributes, b.attributes) && Event { attributes: b.attributes, ..a } == b)
            && a.links().len() == b.links().len()
            && a.links()
                .zip(b.links())
                .all(|(a, b)| same(a.attributes, b.attributes) && SpanLink { attributes: b.attributes, ..a } == b)
    }
}

#[cfg(test)]
mod tests {
    use crate::store::{Any, NewEvent, NewSpan, PositionUnit, ReadPosition, StoreBuilder};

    fn add(builder: &mut StoreBuilder, trace: u128, id: u64, value: i64) {
        let attributes = [(builder.string("key"), Any::Int(value))];
        let attributes = builder.rows(&attributes);
        builder.event(NewEvent { time: id, name: Default::default(), attributes, dropped_attributes: 0 });
        let position = ReadPosition::new(PositionUnit::Line, id);
        builder.span(NewSpan { trace_id: trace, id, attributes, position, ..NewSpan::default() });
    }

    #[test]
    fn identical_spans_count_once() {
        let mut builder = StoreBuilder::new();
        for (input, count) in [("a", 3000), ("copy of a", 2000), ("b", 3001)] {
            builder.begin_input(input);
            (1..=count).for_each(|id| add(&mut builder, u128::from(id % 7 + 1), id, 5));
        }
        // Equal ids but different fields: a different span, or a damaged one.
        add(&mut builder, 2, 1, 6);
        add(&mut builder, 3, 1, 5);
        let (store, duplicates) = builder.finish().distinct();
        assert_eq!((store.len(), duplicates), (3003, vec![0, 2000, 3000]));
        let (again, duplicates) = store.distinct();
        assert_eq!((again.len(), duplicates), (3003, vec![0, 0, 0]));
    }

    #[test]
    fn what_is_not_there_twice_is_hardly_suspected() {
        let mut builder = StoreBuilder::new();
        (1..=10_000).for_each(|id| add(&mut builder, u128::from(id / 10 + 1), id, 5));
        assert!(builder.finish().suspects(0).len() < 200);
    }
}
