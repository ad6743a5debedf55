//! The tables of the overview in a form that can be merged, with histograms in the place of percentiles.

use crate::Filter;
use causet_analyses::overview::{SECOND, SLOWEST, mergeable_overview};
use causet_checkers::order::Sort;
use causet_report::outcome::{
    Analysis, CausalSummary, Dependency, OperationStats, ProblemCount, SlowTrace, Summary, Tables,
};
use causet_report::statistics::{Histogram, weighted_quantile};
use causet_traces::calls::{Call, Family, Operation, ServiceGraph, SpanWeights, UnservedCalls};
use causet_traces::causal::CausalOutline;
use causet_traces::extract;
use causet_traces::store::{SpanStore, StoredSpan};
use serde::{Deserialize, Serialize};
use std::cmp::Reverse;
use std::collections::BTreeMap;

/// Rows by two names: service and operation, or caller and callee.
type Table = BTreeMap<String, BTreeMap<String, Calls>>;

#[derive(Default, Serialize, Deserialize)]
pub(super) struct Totals {
    summary: Summary,
    operations: Table,
    dependencies: Table,
    unserved: UnservedCalls,
    slowest: Vec<SlowTrace>,
    causal: CausalSummary,
}

#[derive(Default, Serialize, Deserialize)]
struct Calls {
    count: u64,
    errors: u64,
    self_ns: u64,
    max_ns: u64,
    /// The number of calls before sampling.
    weight: f64,
    /// By the bits of the spans' weight.
    durations: BTreeMap<u64, Histogram>,
}

impl Calls {
    fn add_duration(&mut self, ns: u64, weight: f64) {
        self.durations.entry(weight.to_bits()).or_default().add(ns, 0);
    }

    fn merge(&mut self, other: Self) {
        self.count += other.count;
        self.errors += other.errors;
        self.self_ns = self.self_ns.saturating_add(other.self_ns);
        self.max_ns = self.max_ns.max(other.max_ns);
        self.weight += other.weight;
        other
            .durations
            .into_iter()
            .for_each(|(weight, theirs)| self.durations.entry(weight).or_default().merge(&theirs));
    }

    fn quantile(&self, q: f64) -> u64 {
        let buckets = self.durations.iter().flat_map(|(weight, histogram)| {
            histogram.buckets().map(|(mean, count)| (mean, count as f64 * f64::from_bits(*weight)))
        });
        let mut buckets: Vec<(u64, f64)> = buckets.collect();
        buckets.order_by_number(|(mean, _)| *mean);
        weighted_quantile(&buckets, q).unwrap_or(0)
    }
}

fn row<'a>(table: &'a mut Table, first: &str, second: &str) -> &'a mut Calls {
    table.entry(first.to_owned()).or_default().entry(second.to_owned()).or_default()
}

fn rows(table: &Table) -> impl Iterator<Item = (String, String, &Calls)> {
    table.iter().flat_map(|(first, rows)| rows.iter().map(|(second, calls)| (first.clone(), second.clone(), calls)))
}

impl Totals {
    /// The overview of the spans that a filter shows in a repaired store.
    pub(super) fn of(store: &SpanStore, graph: &CausalOutline, filter: &Filter) -> Self {
        let shown = |span: StoredSpan<'_>| filter.matches(span);
        let (summary, mut tables) = mergeable_overview(store, graph, &shown);
        let summary = Summary { operations: extract::count(store, shown), ..summary };
        // The linked span may be among the omitted traces.
        tables.causal.problems.retain(|problem| filter.has_only_conditions() || problem.id != "missing-link");
        let Tables { operations, slowest, causal, .. } = tables;
        let mut totals = Self { summary, slowest, causal, ..Self::default() };
        totals.add_durations(store, graph.family(), filter);
        totals.unserved = UnservedCalls::of(store, graph.family(), shown);
        for stats in operations {
            let calls = row(&mut totals.operations, &stats.service, &stats.operation);
            let OperationStats { count, errors, self_total_ns: self_ns, max_ns, .. } = stats;
            calls.merge(Calls { count, errors, self_ns, max_ns, ..Calls::default() });
        }
        totals
    }

    fn add_durations(&mut self, store: &SpanStore, family: &Family, filter: &Filter) {
        let weights = SpanWeights::new(store);
        let add = |calls: &mut Calls, span| {
            calls.weight += weights.in_rate(span);
            if span.is_timed() {
                weights.for_each_duration(span, span.duration(), |ns, weight| calls.add_duration(ns, weight));
            }
        };
        let spans = store.iter().filter(|span| filter.matches(*span));
        for (of, calls) in store.classes().collect_among(spans, |span| Some(Operation::of(span)), add) {
            row(&mut self.operations, store.text(of.service), store.text(of.name)).merge(calls);
        }
        let calls = Call::all(store, family).filter(|call| filter.matches(call.caller) || filter.matches(call.callee));
        let (services, edges) = ServiceGraph::of(store, calls).into_graph().into_nodes_edges();
        for edge in edges {
            let [caller, callee] = [edge.source(), edge.target()].map(|service| &services[service.index()].weight);
            let calls = row(&mut self.dependencies, caller, callee);
            calls.merge(Calls { count: edge.weight.calls, errors: edge.weight.errors, ..Calls::default() });
            for (ns, callee) in edge.weight.latencies.iter().zip(&edge.weight.callees) {
                let callee = store.span(*callee as usize);
                weights.for_each_duration(callee, *ns, |ns, weight| calls.add_duration(ns, weight));
            }
        }
    }

    pub(super) fn merge(&mut self, other: Self) {
        self.summary = self.summary.and(other.summary);
        for (ours, theirs) in [(&mut self.operations, other.operations), (&mut self.dependencies, other.dependencies)] {
            for (first, rows) in theirs {
                rows.into_iter().for_each(|(second, calls)| row(ours, &first, &second).merge(calls));
            }
        }
        self.unserved.merge(other.unserved);
        self.slowest.extend(other.slowest);
        self.slowest.order_by_key(|trace| (Reverse(trace.duration_ns), trace.root.place.clone()));
        self.slowest.truncate(SLOWEST);
        let (ours, theirs) = (&mut self.causal, other.causal);
        ours.events += theirs.events;
        ours.certain_edges += theirs.certain_edges;
        ours.assumed_edges += theirs.assumed_edges;
        ours.depth = ours.depth.max(theirs.depth);
        ours.exact = ours.exact.or(theirs.exact);
        for problem in theirs.problems {
            match ours.problems.iter_mut().find(|known| known.id == problem.id) {
                Some(known) if problem.span.place < known.span.place => {
                    *known = ProblemCount { count: known.count + problem.count, ..problem };
                }
                Some(known) => known.count += problem.count,
                None => ours.problems.push(problem),
            }
        }
    }

    /// Puts the totals into the analysis of a sample, whose other tables stay.
    pub(super) fn replace_in(self, analysis: &mut Analysis) {
        let timed = self.summary.timed || self.summary.spans == 0;
        let summary = Summary { services: self.operations.len() as u64, timed, ..self.summary };
        let span_ns = summary.end_ns.saturating_sub(summary.start_ns);
        let seconds = (summary.timed && span_ns >= SECOND).then_some(span_ns as f64 / 1e9);
        let operation = |(service, operation, calls): (String, String, &Calls)| {
            let Calls { count, errors, self_ns: self_total_ns, max_ns, .. } = *calls;
            let [p50_ns, p90_ns, p99_ns] = [0.5, 0.9, 0.99].map(|q| calls.quantile(q));
            let rate = seconds.map(|seconds| calls.weight / seconds);
            OperationStats { service, operation, count, rate, errors, p50_ns, p90_ns, p99_ns, max_ns, self_total_ns }
        };
        let dependency = |(caller, callee, calls): (String, String, &Calls)| {
            let [p50_ns, p99_ns] = [0.5, 0.99].map(|q| calls.quantile(q));
            Dependency { caller, callee, calls: calls.count, errors: calls.errors, p50_ns, p99_ns }
        };
        let tables = analysis.tables.get_or_insert_default();
        tables.operations = rows(&self.operations).map(operation).collect();
        tables.operations.order_by_number(|row| Reverse(row.self_total_ns));
        tables.self_total_ns = tables.operations.iter().fold(0, |sum: u64, row| sum.saturating_add(row.self_total_ns));
        tables.dependencies = rows(&self.dependencies).map(dependency).collect();
        self.unserved.add_to(&mut tables.dependencies);
        // A prefix that is unique in one partition may not be in all.
        tables.slowest =
            self.slowest.into_iter().map(|trace| SlowTrace { prefix: trace.trace_id.clone(), ..trace }).collect();
        // The order within a process joins traces of all partitions, so each of the two is a lower bound.
        let assumed_edges = self.causal.assumed_edges.max(tables.causal.assumed_edges);
        tables.causal =
            CausalSummary { assumed_edges, depth: self.causal.depth.max(tables.causal.depth), ..self.causal };
        analysis.summary = Some(summary);
    }
}
