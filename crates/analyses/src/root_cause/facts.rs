//! What was measured of each request, as columns of numbers.
//!
//! A *fact* is the number of a note, which says what is measured, and a value. A span has a handful of them in a row:
//!
//! | note | value |
//! |---|---|
//! | `cart` runs `GET /cart` on `cart-2` | its duration, without the time in which it was idle |
//! | own time in `GET /cart` on `cart-2` | that time |

use super::calls::request::{Request, Seen};
use crate::store::StoredSpan;
use serde::{Deserialize, Serialize};
use std::ops::Range;

/// This bit of a note's number marks the last fact of a span.
const ENDS_SPAN: u32 = 1 << 31;

#[derive(Default, Serialize, Deserialize)]
pub(super) struct FactTable {
    /// In the order of their keys, so that the first ones at any place are a sample.
    pub requests: Vec<Reduced>,
    spans: Vec<SpanRow>,
    notes: Vec<u32>,
    values: Vec<u64>,
}

/// A request, and where its facts are.
#[derive(Serialize, Deserialize)]
pub(super) struct Reduced {
    pub request: Request,
    pub trace_id: u128,
    /// The position of its trace.
    pub trace: usize,
    first_span: u32,
    facts: Range<u32>,
}

#[derive(Serialize, Deserialize)]
struct SpanRow {
    id: u64,
    duration_ns: u64,
}

/// A value with the positions of its request and its span. A sample is scattered over the whole table, so it keeps its
/// values, and most tests need nothing else.
#[derive(Clone, Copy)]
pub(super) struct Fact {
    pub request: u32,
    span: u32,
    pub value: u64,
}

impl FactTable {
    #[inline]
    pub(super) fn push(&mut self, note: u32, value: u64) {
        self.notes.push(note);
        self.values.push(value);
    }

    /// Says whose facts were pushed last.
    #[inline]
    pub(super) fn end_span(&mut self, span: StoredSpan<'_>) {
        *self.notes.last_mut().expect("each span has a fact") |= ENDS_SPAN;
        self.spans.push(SpanRow { id: span.id(), duration_ns: span.duration() });
    }

    /// Says that the last so many spans are a request.
    pub(super) fn end_request(&mut self, request: Request, trace: usize, trace_id: u128, spans: usize) {
        let end = self.len();
        match self.requests.last_mut() {
            // Two heads with one span id have one key, and count as one request.
            Some(last) if (last.trace, last.request.key) == (trace, request.key) => last.facts.end = end,
            last => {
                let facts = last.map_or(0, |last| last.facts.end)..end;
                let first_span = (self.spans.len() - spans) as u32;
                self.requests.push(Reduced { request, trace_id, trace, first_span, facts });
            }
        }
    }

    /// Adds the facts of another table. `numbers` are those that its notes have in this one.
    pub(super) fn append(&mut self, other: Self, numbers: &[u32]) {
        let (facts, spans) = (self.len(), self.spans.len() as u32);
        self.requests.extend(other.requests.into_iter().map(|of| Reduced {
            first_span: spans + of.first_span,
            facts: facts + of.facts.start..facts + of.facts.end,
            ..of
        }));
        self.spans.extend(other.spans);
        self.notes.extend(other.notes.into_iter().map(|note| numbers[(note & !ENDS_SPAN) as usize] | note & ENDS_SPAN));
        self.values.extend(other.values);
    }

    pub(super) fn finish(&mut self) {
        self.requests.sort_unstable_by_key(|of| (of.request.key, of.facts.start));
        self.notes.shrink_to_fit();
        self.values.shrink_to_fit();
    }

    #[inline]
    pub(super) fn len(&self) -> u32 {
        u32::try_from(self.notes.len()).expect("fewer than 2^32 facts")
    }

    /// The facts of a request, each with the number of its note.
    #[inline]
    pub(super) fn of(&self, request: usize) -> impl Iterator<Item = (usize, Fact)> {
        let Reduced { first_span, facts, .. } = &self.requests[request];
        let (mut span, range) = (*first_span, facts.start as usize..facts.end as usize);
        self.notes[range.clone()].iter().zip(&self.values[range]).map(move |(note, &value)| {
            let fact = Fact { request: request as u32, span, value };
            span += u32::from(note & ENDS_SPAN != 0);
            ((note & !ENDS_SPAN) as usize, fact)
        })
    }

    /// Loads the facts of some requests into the cache of the processor. In the order of their keys they are scattered, and
    /// the processor can wait for many at once, but not between the additions of a count.
    pub(super) fn preload(&self, requests: &[usize]) {
        const CACHE_LINE: usize = 64;

        for Reduced { facts, .. } in requests.iter().map(|request| &self.requests[*request]) {
            for at in (facts.start as usize..facts.end as usize).step_by(CACHE_LINE / size_of::<u64>()) {
                std::hint::black_box(u64::from(self.notes[at]) ^ self.values[at]);
            }
        }
    }

    /// The span that a fact is about.
    #[inline]
    pub(super) fn span(&self, fact: Fact) -> Seen {
        let Reduced { request, trace_id, .. } = self.requests[fact.request as usize];
        let SpanRow { id, duration_ns } = self.spans[fact.span as usize];
        Seen { request, trace: trace_id, span: id, duration_ns }
    }
}
