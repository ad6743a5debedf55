//! Spans of requests and their statements, and the search for races among them.

use causet_races::{RaceSearch, RecordedRequests};
use causet_report::outcome::{Race, RaceCoverage};
use causet_traces::calls::Family;
use causet_traces::statements::DatabaseSchema;
use causet_traces::store::{Any, NewSpan, SpanStore, StoreBuilder};

/// No time is a whole millisecond, which would look like a coarse clock.
const EPOCH_NS: u64 = 1_700_000_000_000_000_123;
const TICK_NS: u64 = 10_000_007;

const SERVER: i32 = 2;
const CLIENT: i32 = 3;

/// A span whose times are ticks. The span 1 of a trace is its request.
#[derive(Clone, Default)]
pub struct Span {
    pub trace: u64,
    pub id: u64,
    pub parent: u64,
    pub kind: i32,
    pub start: u64,
    pub end: u64,
    pub process: usize,
    pub has_failed: bool,
    pub attributes: Vec<(&'static str, String)>,
}

impl Span {
    pub fn request(trace: u64, start: u64, end: u64) -> Self {
        Self { trace, id: 1, kind: SERVER, start, end, ..Self::default() }
    }

    pub fn statement(trace: u64, start: u64, system: &str, text: &str) -> Self {
        let span = Self { trace, id: start + 2, parent: 1, kind: CLIENT, start, end: start + 1, ..Self::default() };
        span.with("db.system", system).with("db.statement", text).with("server.address", "db")
    }

    pub fn with(mut self, key: &'static str, value: &str) -> Self {
        self.attributes.push((key, value.to_owned()));
        self
    }
}

pub fn store(spans: &[Span]) -> SpanStore {
    let mut builder = StoreBuilder::new();
    for span in spans {
        let pairs = span.attributes.iter().map(|(key, value)| (builder.string(key), Any::Str(builder.string(value))));
        let pairs: Vec<_> = pairs.collect();
        let new = NewSpan {
            trace_id: u128::from(span.trace) + 1,
            id: span.id,
            parent: span.parent,
            name: builder.string("POST /"),
            kind: span.kind,
            start: EPOCH_NS + span.start * TICK_NS,
            end: EPOCH_NS + span.end * TICK_NS,
            attributes: builder.rows(&pairs),
            status_code: if span.has_failed { 2 } else { 0 },
            resource: builder
                .resource_of(&[("service.name", "shop"), ("service.instance.id", &span.process.to_string())]),
            ..NewSpan::default()
        };
        builder.span(new);
    }
    builder.finish()
}

/// Searches groups of whole traces.
pub fn search(groups: &[&[Span]], predict_with: Option<&DatabaseSchema>) -> (Vec<Race>, RaceCoverage) {
    let mut recording = RecordedRequests::default();
    for store in groups.iter().map(|spans| store(spans)) {
        recording.merge(RecordedRequests::of(&store, &Family::new(&store), None, false, &|| false));
    }
    let schema = &predict_with.cloned().unwrap_or_default();
    let found = RaceSearch { clock_uncertainty: None, schema, predicts: predict_with.is_some(), is_stopped: &|| false }
        .run(recording);
    (found.races, found.coverage)
}
