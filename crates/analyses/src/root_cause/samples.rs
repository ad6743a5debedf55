//! A bounded, reproducible sample of requests, each with the time that it spent at one place.

use super::calls::request::{Request, Seen};
use super::facts::{Fact, FactTable};
use causet_report::statistics::{mixed, quantiles};
use serde::{Deserialize, Serialize};
use std::sync::{Arc, OnceLock};

/// Number of requests in a sample: enough to notice that 2 % of them became slow.
pub(super) const MAX_REQUESTS: usize = 800;

/// The calls of one request at one place.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(super) struct Observation {
    /// The requests with the smallest keys are kept, so the sample does not depend on the order of reading.
    pub key: u64,
    pub kind: u32,
    pub request_ns: u64,
    pub calls: u32,
    pub total_ns: u64,
    /// One of the calls, drawn by a hash of its id: its duration and ids.
    pub drawn_ns: u64,
    /// The duration of its whole span, of which the place may be only a part.
    pub whole_ns: u64,
    pub trace: u128,
    pub span: u64,
}

/// The part of an [`Observation`] that needs no span. It is enough to show that nothing has changed.
#[derive(Clone, Copy)]
pub(super) struct Stay {
    pub key: u64,
    pub request_ns: u64,
    pub calls: u32,
    pub total_ns: u64,
}

impl Stay {
    #[inline]
    fn new(table: &FactTable, calls: &[Fact]) -> Self {
        let Request { key, duration_ns: request_ns, .. } = table.span(calls[0]).request;
        let total_ns = calls.iter().map(|call| call.value).fold(0, u64::saturating_add);
        Self { key, request_ns, calls: calls.len() as u32, total_ns }
    }

    /// The mean duration of the calls.
    #[inline]
    pub(super) fn ms(self) -> f64 {
        self.total_ns as f64 / 1e6 / f64::from(self.calls)
    }
}

/// One of the calls of a request, by a hash of its id.
#[inline]
fn draw(table: &FactTable, calls: &[Fact]) -> Fact {
    let lot = |call: &Fact| {
        let seen = table.span(*call);
        mixed(seen.span ^ seen.request.key)
    };
    calls[1..].iter().fold(calls[0], |drawn, call| std::cmp::min_by_key(drawn, *call, lot))
}

impl Observation {
    #[inline]
    fn new(table: &FactTable, calls: &[Fact]) -> Self {
        let drawn = draw(table, calls);
        let Stay { key, request_ns, calls, total_ns } = Stay::new(table, calls);
        let Seen { request: Request { kind, .. }, trace, span, duration_ns } = table.span(drawn);
        // A message waits before its span begins.
        let whole_ns = duration_ns.max(drawn.value);
        Self { key, kind, request_ns, calls, total_ns, drawn_ns: drawn.value, whole_ns, trace, span }
    }

    fn stay(&self) -> Stay {
        Stay { key: self.key, request_ns: self.request_ns, calls: self.calls, total_ns: self.total_ns }
    }

    /// The mean duration of the calls.
    pub(super) fn ms(&self) -> f64 {
        self.stay().ms()
    }
}

/// The whole requests of a sample.
#[derive(Clone)]
pub(super) struct RequestTimes {
    pub durations_ns: Vec<u64>,
    /// The number of their calls at the place.
    pub calls: u64,
    /// Whether each consists of nothing else.
    pub are_alone: bool,
}

/// A sample of durations.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(super) struct Samples {
    /// Number of spans from which the sample was drawn.
    pub spans: u64,
    kept: Kept,
    /// A smaller size than usual, if memory is short.
    limit: Option<usize>,
}

/// The requests of a sample. Most samples are never looked at closely, so they only refer to their facts until then.
#[derive(Clone, Default, Deserialize)]
#[serde(from = "Vec<Observation>")]
struct Kept {
    facts: Option<(Arc<FactTable>, Vec<Fact>)>,
    observations: OnceLock<Vec<Observation>>,
    ascending_ms: OnceLock<Vec<f64>>,
    requests: OnceLock<RequestTimes>,
}

impl Kept {
    /// A value for each request, from whichever form the sample has.
    #[inline]
    fn column<T>(
        &self,
        of_facts: impl Fn(&FactTable, &[Fact]) -> T,
        of_observation: impl Fn(&Observation) -> T,
    ) -> Vec<T> {
        let Some((table, facts)) = &self.facts else {
            return self.observations.get().into_iter().flatten().map(of_observation).collect();
        };
        let mut column = Vec::with_capacity(facts.len().min(MAX_REQUESTS));
        column.extend(facts.chunk_by(|a, b| a.request == b.request).map(|calls| of_facts(table, calls)));
        column
    }

    fn get(&self) -> &[Observation] {
        self.observations.get_or_init(|| self.column(Observation::new, Observation::clone))
    }

    fn take(&mut self) -> Vec<Observation> {
        self.get();
        std::mem::take(self).observations.into_inner().unwrap_or_default()
    }
}

impl From<Vec<Observation>> for Kept {
    fn from(observations: Vec<Observation>) -> Self {
        Self { observations: observations.into(), ..Self::default() }
    }
}

impl Serialize for Kept {
    fn serialize<S: serde::Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
        self.get().serialize(to)
    }
}

impl PartialEq for Kept {
    fn eq(&self, other: &Self) -> bool {
        self.get() == other.get()
    }
}

impl std::fmt::Debug for Kept {
    fn fmt(&self, to: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        self.get().fmt(to)
    }
}

impl Samples {
    /// What one of so many random parts can add to a sample: twice its expected share, and a margin for chance.
    pub(super) fn share_of(parts: usize) -> usize {
        MAX_REQUESTS.min(2 * MAX_REQUESTS / parts.max(1) + 32)
    }

    /// `kept` are the facts of the first requests, in the order of their keys.
    pub(super) fn new(spans: u64, table: &Arc<FactTable>, kept: Vec<Fact>) -> Self {
        Self { spans, kept: Kept { facts: Some((Arc::clone(table), kept)), ..Kept::default() }, limit: None }
    }

    /// A sample that is put together from others.
    pub(super) fn of(requests: Vec<Observation>) -> Self {
        Self {
            spans: requests.iter().map(|request| u64::from(request.calls)).sum(),
            kept: requests.into(),
            limit: None,
        }
    }

    /// Adds other requests. Call [`Self::trim`] after the last.
    pub(super) fn merge(&mut self, mut other: Self) {
        if self.spans == 0 && self.limit.is_none() {
            *self = other;
            return;
        }
        self.spans += other.spans;
        // Most of what a part adds to a large sample is beyond its last key.
        let last = self.limit.map_or(u64::MAX, |_| self.complete_up_to());
        let mut kept = self.kept.take();
        kept.extend(other.kept.take().into_iter().filter(|request| request.key <= last));
        self.kept = kept.into();
    }

    /// Sorts the sample by key, so that it does not depend on how it was collected. It then no longer refers to facts.
    pub(super) fn trim(&mut self) {
        let mut kept = self.kept.take();
        // A stable sort merges the runs of the parts in linear time.
        kept.sort();
        kept.truncate(self.limit.unwrap_or(MAX_REQUESTS));
        kept.shrink_to_fit();
        self.kept = kept.into();
    }

    /// The number of requests that are kept.
    pub(super) fn requests(&self) -> usize {
        self.kept.column(|_, _| (), |_| ()).len()
    }

    pub(super) fn stays(&self) -> Vec<Stay> {
        self.kept.column(Stay::new, Observation::stay)
    }

    /// The mean duration of the calls of each request. They are sorted once, however often they are compared.
    pub(super) fn ascending_ms(&self) -> &[f64] {
        self.kept.ascending_ms.get_or_init(|| {
            ascending(self.kept.column(|table, calls| Stay::new(table, calls).ms(), Observation::ms).into_iter())
        })
    }

    pub(super) fn request_times(&self) -> &RequestTimes {
        self.kept.requests.get_or_init(|| {
            let stays = self.stays();
            RequestTimes {
                durations_ns: stays.iter().map(|stay| stay.request_ns).collect(),
                calls: stays.iter().map(|stay| u64::from(stay.calls)).sum(),
                are_alone: stays.iter().all(|stay| stay.total_ns == stay.request_ns),
            }
        })
    }

    /// From now on, a trimmed sample has at most so many requests.
    pub(super) fn limit(&mut self, requests: usize) {
        self.limit = Some(requests.min(self.limit.unwrap_or(MAX_REQUESTS)));
        self.trim();
    }

    /// A quantile of the durations of calls in nanoseconds; 0 if there are none.
    pub(super) fn quantile(&self, q: f64) -> u64 {
        let mut durations = self.kept.column(|table, calls| draw(table, calls).value, |request| request.drawn_ns);
        causet_report::statistics::quantiles(&mut durations, [q])[0]
    }

    /// The median duration of the whole spans, of which the place may be only a part.
    pub(super) fn median_span_ms(&self) -> f64 {
        quantile_ms(self.kept().iter().map(|request| request.whole_ns).collect(), 0.5)
    }

    /// The key up to which a trimmed sample has all requests.
    pub(super) fn complete_up_to(&self) -> u64 {
        let last = self.limit.unwrap_or(MAX_REQUESTS) - 1;
        let key = match self.kept.observations.get() {
            Some(requests) => requests.get(last).map(|request| request.key),
            None => self.stays().get(last).map(|stay| stay.key),
        };
        key.unwrap_or(u64::MAX)
    }

    pub(super) fn kept(&self) -> &[Observation] {
        self.kept.get()
    }
}

pub(super) fn quantile_ms(mut durations_ns: Vec<u64>, q: f64) -> f64 {
    quantiles(&mut durations_ns, [q])[0] as f64 / 1e6
}

pub(super) fn ascending(values: impl Iterator<Item = f64>) -> Vec<f64> {
    // Integers sort faster. With the lower bits of negative numbers flipped, they have the same order.
    let flipped = |bits: i64| if bits < 0 { bits ^ i64::MAX } else { bits };
    let mut keys: Vec<i64> = values.map(|value| flipped(value.to_bits().cast_signed())).collect();
    keys.sort_unstable();
    keys.into_iter().map(|key| f64::from_bits(flipped(key).cast_unsigned())).collect()
}
