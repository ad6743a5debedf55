//! The first traces of a search in some order. Its memory depends on the limit, and not on the input.

use crate::calls::Family;
use crate::outcome::MatchingTrace;
use crate::store::{SpanStore, StoredSpan};
use foldhash::HashMap;
use std::cmp::Reverse;
use std::collections::BTreeMap;

/// Which traces a list begins with.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, clap::ValueEnum)]
#[non_exhaustive]
pub enum TraceOrder {
    /// Those that took longest
    #[default]
    #[value(alias = "duration")]
    Slowest,
    /// Those that started last
    #[value(alias = "start")]
    Latest,
    /// Those with the most spans
    Spans,
    /// Those with the most failed spans
    Errors,
    /// Those with the most matching spans
    Matches,
}

impl TraceOrder {
    /// The order with this name, or by this column.
    pub(crate) fn named(name: &str) -> Result<Self, String> {
        clap::ValueEnum::from_str(name, true)
            .map_err(|_| "sort: expected slowest, latest, spans, errors or matches".to_owned())
    }
}

/// The id breaks ties, so that the list does not depend on the order of the input.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Rank {
    value: Reverse<u64>,
    trace_id: u128,
}

pub(crate) struct TraceList {
    order: TraceOrder,
    limit: usize,
    traces: BTreeMap<Rank, MatchingTrace>,
}

#[derive(Clone, Default)]
struct Totals {
    start: Option<u64>,
    end: u64,
    spans: u32,
    errors: u32,
    matches: u32,
}

impl TraceList {
    pub(crate) fn new(order: TraceOrder, limit: usize) -> Self {
        Self { order, limit, traces: BTreeMap::new() }
    }

    /// Adds the traces of the matching spans. The store has whole traces that were not added before.
    pub(crate) fn add(&mut self, store: &SpanStore, matching: &[u32]) {
        let mut is_changed = false;
        for (totals, trace_id) in totals(store, matching).iter().zip(store.traces()) {
            is_changed |= totals.matches > 0 && self.offer(*trace_id, totals);
        }

        if is_changed {
            self.name_roots(store);
        }
    }

    /// Returns whether the trace is among the first so far.
    fn offer(&mut self, trace_id: u128, totals: &Totals) -> bool {
        let start_ns = totals.start.unwrap_or(0);
        let duration_ns = totals.start.map_or(0, |start| totals.end.saturating_sub(start));
        let value = match self.order {
            TraceOrder::Slowest => duration_ns,
            TraceOrder::Latest => start_ns,
            TraceOrder::Spans => totals.spans.into(),
            TraceOrder::Errors => totals.errors.into(),
            TraceOrder::Matches => totals.matches.into(),
        };
        let rank = Rank { value: Reverse(value), trace_id };

        if self.traces.len() >= self.limit {
            if self.traces.last_key_value().is_none_or(|(last, _)| *last < rank) {
                return false;
            }
            self.traces.pop_last();
        }

        let trace = filled!(MatchingTrace {
            start_ns,
            duration_ns,
            spans: totals.spans.into(),
            errors: totals.errors.into(),
            matches: totals.matches.into(),
        });
        self.traces.insert(rank, trace);
        true
    }

    pub(crate) fn ids(&self) -> impl Iterator<Item = u128> {
        self.traces.keys().map(|rank| rank.trace_id)
    }

    /// Names the listed traces that are in a store after their root spans, or after the handlers to which these forward them.
    pub(crate) fn name_roots(&mut self, store: &SpanStore) {
        let mut listed: HashMap<u128, &mut MatchingTrace> =
            self.traces.iter_mut().map(|(rank, trace)| (rank.trace_id, trace)).collect();
        let is_listed: Vec<bool> = store.traces().iter().map(|id| listed.contains_key(id)).collect();
        let store = &store.select(&store.iter().map(|span| is_listed[span.trace()]).collect::<Vec<_>>());
        let family = Family::new(store);

        for spans in family.by_trace().iter() {
            let root = spans.iter().map(|span| store.span(*span as usize)).max_by_key(|span| precedence(*span));
            let Some(handler) = root.map(|root| family.kinds(store).handler(&family, root)) else { continue };
            if let Some(trace) = listed.get_mut(&handler.trace_id()) {
                handler.service_text().clone_into(&mut trace.service);
                handler.name_text().clone_into(&mut trace.operation);
            }
        }
    }

    pub(crate) fn finish(self) -> Vec<MatchingTrace> {
        let mut traces = Vec::with_capacity(self.traces.len());
        for (rank, mut trace) in self.traces {
            trace.trace_id = format!("{:032x}", rank.trace_id);
            traces.push(trace);
        }
        traces
    }
}

/// The greatest span of a trace counts as its root.
fn precedence(span: StoredSpan<'_>) -> impl Ord + use<> {
    (span.parent() == 0, span.duration(), span.id())
}

/// By the index of a trace. Those without a match are not counted.
fn totals(store: &SpanStore, matching: &[u32]) -> Vec<Totals> {
    let mut all = vec![Totals::default(); store.traces().len()];
    for span in matching {
        all[store.span(*span as usize).trace()].matches += 1;
    }

    for span in store.iter() {
        let totals = &mut all[span.trace()];
        if totals.matches == 0 {
            continue;
        }

        totals.spans += 1;
        totals.errors += u32::from(span.has_failed());
        if span.start() > 0 {
            totals.start = Some(span.start().min(totals.start.unwrap_or(u64::MAX)));
            totals.end = totals.end.max(span.end());
        }
    }
    all
}
