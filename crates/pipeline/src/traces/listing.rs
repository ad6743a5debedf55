//! The first traces of a search in some order. Its memory depends on the limit, and not on the input.

use causet_analyses::overview::trace_duration;
use causet_formats::query::GroupOrder;
use causet_report::outcome::{CallChange, MatchingTrace};
use causet_traces::calls::Family;
use causet_traces::store::{SpanStore, StoredSpan};
use foldhash::HashMap;
use std::cmp::Reverse;
use std::collections::BTreeMap;

/// Which traces a list begins with.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, clap::ValueEnum)]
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
    /// Those with the lowest ids
    Trace,
    /// Those whose root spans come first by service, and then by operation
    Root,
}

impl TraceOrder {
    /// The order with this name, or by this column.
    pub fn named(name: &str) -> Result<Self, String> {
        clap::ValueEnum::from_str(name, true).map_err(|_| {
            "sort: traces are sorted by slowest, latest, duration, start, spans, errors, matches, trace or root; \
             :asc or :desc may follow"
                .to_owned()
        })
    }
}

/// The column of a [`TraceOrder`], in either direction.
#[derive(Clone, Copy, PartialEq, Eq)]
pub struct TraceSort {
    column: TraceOrder,
    ascends: bool,
}

impl From<TraceOrder> for TraceSort {
    fn from(column: TraceOrder) -> Self {
        Self { column, ascends: matches!(column, TraceOrder::Trace | TraceOrder::Root) }
    }
}

impl TraceSort {
    /// Parses `COLUMN`, `COLUMN:asc` or `COLUMN:desc`.
    pub fn parse(text: &str) -> Result<Self, String> {
        let (name, ascends) = GroupOrder::split_direction(text);
        let usual = Self::from(TraceOrder::named(name)?);
        Ok(Self { ascends: ascends.unwrap_or(usual.ascends), ..usual })
    }

    fn rank(self, trace_id: u128, trace: &MatchingTrace) -> Rank {
        let value = match self.column {
            // A trace without times is neither the fastest nor the earliest.
            TraceOrder::Slowest | TraceOrder::Latest if self.ascends && trace.start_ns == 0 => {
                SortValue::Number(u128::MAX)
            }
            TraceOrder::Slowest => SortValue::Number(trace.duration_ns.into()),
            TraceOrder::Latest => SortValue::Number(trace.start_ns.into()),
            TraceOrder::Spans => SortValue::Number(trace.spans.into()),
            TraceOrder::Errors => SortValue::Number(trace.errors.into()),
            TraceOrder::Matches => SortValue::Number(trace.matches.into()),
            TraceOrder::Trace => SortValue::Number(trace_id),
            TraceOrder::Root => SortValue::Names(trace.service.clone(), trace.operation.clone()),
        };
        let value = if self.ascends { Directed::Ascending(value) } else { Directed::Descending(Reverse(value)) };
        Rank { value, trace_id }
    }
}

#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum SortValue {
    Number(u128),
    Names(String, String),
}

#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Directed {
    Ascending(SortValue),
    Descending(Reverse<SortValue>),
}

/// The id breaks ties, so that the list does not depend on the order of the input.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Rank {
    value: Directed,
    trace_id: u128,
}

pub(crate) struct TraceList {
    sort: TraceSort,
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

impl Totals {
    /// The row of the trace, still without its id and its names.
    fn row(&self) -> MatchingTrace {
        MatchingTrace {
            start_ns: self.start.unwrap_or(0),
            duration_ns: self.start.map_or(0, |start| self.end.saturating_sub(start)),
            spans: self.spans.into(),
            errors: self.errors.into(),
            matches: self.matches.into(),
            ..MatchingTrace::default()
        }
    }
}

impl TraceList {
    pub(crate) fn new(sort: impl Into<TraceSort>, limit: usize) -> Self {
        Self { sort: sort.into(), limit, traces: BTreeMap::new() }
    }

    /// Whether the order depends on the root of every matching trace, which only whole spans show.
    pub(crate) fn needs_roots(&self) -> bool {
        self.sort.column == TraceOrder::Root
    }

    /// Adds the traces of the matching spans. The store has whole traces that were not added before.
    pub(crate) fn add(&mut self, store: &SpanStore, matching: &[u32]) {
        let all = totals(store, matching);
        let found = store.traces().iter().zip(&all).filter(|(_, totals)| totals.matches > 0);
        let rows = found.map(|(trace_id, totals)| (*trace_id, totals.row()));

        if self.needs_roots() {
            let mut rows: Vec<(u128, MatchingTrace)> = rows.collect();
            name_after_roots(store, rows.iter_mut().map(|(trace_id, trace)| (*trace_id, trace)).collect());
            for (trace_id, trace) in rows {
                self.offer(trace_id, trace);
            }
            return;
        }

        // Finding roots takes time, so other orders name only the traces that stay.
        let mut is_changed = false;
        for (trace_id, trace) in rows {
            is_changed |= self.offer(trace_id, trace);
        }
        if is_changed {
            self.name_roots(store);
        }
    }

    /// Returns whether the trace is among the first so far.
    fn offer(&mut self, trace_id: u128, trace: MatchingTrace) -> bool {
        let rank = self.sort.rank(trace_id, &trace);
        if self.traces.len() >= self.limit {
            if self.traces.last_key_value().is_none_or(|(last, _)| *last < rank) {
                return false;
            }
            self.traces.pop_last();
        }

        self.traces.insert(rank, trace);
        true
    }

    pub(crate) fn ids(&self) -> impl Iterator<Item = u128> {
        self.traces.keys().map(|rank| rank.trace_id)
    }

    /// Names the listed traces that are in a store.
    pub(crate) fn name_roots(&mut self, store: &SpanStore) {
        name_after_roots(store, self.traces.iter_mut().map(|(rank, trace)| (rank.trace_id, trace)).collect());
    }

    pub(crate) fn finish(self) -> Vec<MatchingTrace> {
        // The durations have been corrected since the traces were chosen.
        let ranked = self.traces.into_iter().map(|(rank, trace)| (self.sort.rank(rank.trace_id, &trace), trace));
        let mut traces = Vec::new();
        for (rank, mut trace) in BTreeMap::from_iter(ranked) {
            trace.trace_id = format!("{:032x}", rank.trace_id);
            traces.push(trace);
        }
        traces
    }
}

/// Names traces after their root spans, or after the handlers to which these forward them. Their durations become those
/// of their waterfalls, in which clocks are corrected.
fn name_after_roots(store: &SpanStore, mut listed: HashMap<u128, &mut MatchingTrace>) {
    let is_listed: Vec<bool> = store.traces().iter().map(|id| listed.contains_key(id)).collect();
    let store = &store.select(&store.iter().map(|span| is_listed[span.trace()]).collect::<Vec<_>>());
    let family = Family::new(store);

    for spans in family.by_trace().iter() {
        let root = spans.iter().map(|span| store.span(*span as usize)).max_by_key(|span| precedence(*span));
        let Some(handler) = root.map(|root| family.kinds(store).handler(&family, root)) else { continue };
        if let Some(trace) = listed.get_mut(&handler.trace_id()) {
            if trace.start_ns > 0 {
                trace.duration_ns = trace_duration(store, &family, handler.trace());
            }
            handler.service_text().clone_into(&mut trace.service);
            handler.name_text().clone_into(&mut trace.operation);
            let work = family.works(store).label(handler);
            trace.title = (!work.is_empty()).then(|| CallChange::title_of(&trace.operation, work));
        }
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
