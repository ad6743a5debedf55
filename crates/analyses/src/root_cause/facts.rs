//! What was measured of each request, as a table of numbers.
//!
//! A *fact* is the number of a note, which says what is measured, and a value. A span has a handful of them in a row:
//!
//! | note | value |
//! |---|---|
//! | `cart` runs `GET /cart` on `cart-2` | its duration, without the time in which it was idle |
//! | own time in `GET /cart` on `cart-2` | that time |

use super::calls::request::{Request, Seen};
use causet_traces::store::StoredSpan;
use serde::{Deserialize, Serialize};
use std::ops::Range;

/// This bit of a note's number marks the last fact of a span.
const ENDS_SPAN: u32 = 1 << 31;
/// This one marks a value that needs more than 32 bits. Few durations do, since that is over 4 s.
const IS_LARGE: u32 = 1 << 30;
const MARKS: u32 = ENDS_SPAN | IS_LARGE;

#[derive(Default, Serialize, Deserialize)]
pub(super) struct FactTable {
    /// In the order of their keys, so that the first ones at any place are a sample.
    pub requests: Vec<Reduced>,
    spans: Vec<SpanRow>,
    facts: Vec<FactRow>,
    large_values: Vec<u64>,
}

#[derive(Clone, Copy, Serialize, Deserialize)]
struct FactRow {
    /// With its [`MARKS`].
    note: u32,
    /// Of a large value, it is the position.
    value: u32,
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
        if let Ok(value) = u32::try_from(value) {
            self.facts.push(FactRow { note, value });
        } else {
            self.facts.push(FactRow { note: note | IS_LARGE, value: self.large_values.len() as u32 });
            self.large_values.push(value);
        }
    }

    /// Says whose facts were pushed last.
    #[inline]
    pub(super) fn end_span(&mut self, span: StoredSpan<'_>) {
        self.facts.last_mut().expect("each span has a fact").note |= ENDS_SPAN;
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

        let large_values = self.large_values.len() as u32;
        self.large_values.extend(other.large_values);
        self.facts.extend(other.facts.into_iter().map(|FactRow { note, value }| FactRow {
            note: numbers[(note & !MARKS) as usize] | note & MARKS,
            value: if note & IS_LARGE == 0 { value } else { large_values + value },
        }));
    }

    pub(super) fn finish(&mut self) {
        self.requests.sort_unstable_by_key(|of| (of.request.key, of.facts.start));
        self.facts.shrink_to_fit();
    }

    #[inline]
    pub(super) fn len(&self) -> u32 {
        u32::try_from(self.facts.len()).expect("fewer than 2^32 facts")
    }

    /// The facts of a request, each with the number of its note.
    #[inline]
    pub(super) fn of(&self, request: usize) -> impl Iterator<Item = (usize, Fact)> {
        let Reduced { first_span, facts, .. } = &self.requests[request];
        let (mut span, range) = (*first_span, facts.start as usize..facts.end as usize);
        self.facts[range].iter().map(move |&FactRow { note, value }| {
            let value = if note & IS_LARGE == 0 { value.into() } else { self.large_values[value as usize] };
            let fact = Fact { request: request as u32, span, value };
            span += u32::from(note & ENDS_SPAN != 0);
            ((note & !MARKS) as usize, fact)
        })
    }

    /// Loads the facts of some requests into the cache of the processor. In the order of their keys they are scattered, and
    /// the processor can wait for many at once, but not between the additions of a count.
    pub(super) fn preload(&self, requests: &[usize]) {
        const CACHE_LINE: usize = 64;

        for Reduced { facts, .. } in requests.iter().map(|request| &self.requests[*request]) {
            for at in (facts.start as usize..facts.end as usize).step_by(CACHE_LINE / size_of::<FactRow>()) {
                std::hint::black_box(self.facts[at].note);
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
