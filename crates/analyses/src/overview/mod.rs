//! An overview of some traces: the tables that `analyze` shows.

mod diagrams;
mod exhibit;
mod linked;
mod nodes;
mod slowest;
mod timeline;
mod waterfall;

pub use diagrams::exhibit_diagrams;
pub use exhibit::{Choice, exhibit_traces};
pub use timeline::timeline;
pub use waterfall::{LinksOfTrace, links_of_trace, missing_links, waterfall};
pub use {
    linked::with_linked_jobs,
    waterfall::{span_events, span_nodes},
};

use causet_checkers::order::Sort;
use causet_report::outcome::{
    Analysis, CausalSummary, Changes, Dependency, ExactSummary, OperationStats, PathStep, SpanRef, Summary, Tables,
};
use causet_report::statistics::grouped;
use causet_traces::calls::waiting::aligned;
use causet_traces::calls::{
    Call, Failures, Family, Gap, Operation, ServiceCalls, ServiceGraph, SpanWeights, UnservedCalls,
};
use causet_traces::causal::{CausalOutline, Diagnosis, ExactOrder, span_ref};
use causet_traces::latency::{Bottlenecks, TracePath, costliest_requests};
use causet_traces::store::{SpanKind, SpanStore, StoredSpan, Sym};
use slowest::slowest;
use std::collections::{BTreeMap, BTreeSet};

/// Maximum number of slowest traces shown.
pub const SLOWEST: usize = 5;
/// Rates are only computed for at least this much time. Smaller timestamps are not wall-clock times.
pub const SECOND: u64 = 1_000_000_000;

/// Whether a span is selected.
type Asked<'a> = &'a dyn Fn(StoredSpan<'_>) -> bool;

/// The overview of a store. O(n log n).
pub fn overview(store: &SpanStore, graph: &CausalOutline) -> Analysis {
    overview_of(store, graph, &|_| true)
}

/// The overview of the selected spans of a store: totals, operations, and the calls from or to them. Slowest traces and
/// the causal order are those of the whole store. O(n log n).
pub fn overview_of(store: &SpanStore, graph: &CausalOutline, asked: Asked<'_>) -> Analysis {
    let (summary, tables) = mergeable_overview(store, graph, asked);
    let bottlenecks = Bottlenecks::new(store, graph.family());
    let tables = Tables {
        dependencies: dependencies(store, graph, asked),
        critical_path: bottlenecks.operations,
        requests: bottlenecks.requests,
        common_error: common_error(store, graph.family()),
        timeline: timeline(store, graph.family()),
        ..tables
    };
    Analysis { summary: Some(summary), tables: Some(tables), ..Analysis::default() }
}

/// Only the numbers of spans, traces and errors. O(spans).
pub fn totals(store: &SpanStore) -> Analysis {
    Analysis { summary: Some(summary(store, store.iter())), ..Analysis::default() }
}

/// What a report without tables needs: it has an opening, findings are grouped by the calls between services, and a slow trace is suggested.
pub fn brief_overview(store: &SpanStore, graph: &CausalOutline, asked: Asked<'_>) -> Analysis {
    let summary = summary(store, store.iter().filter(|span| asked(*span)));
    let tables = Tables {
        dependencies: dependencies(store, graph, asked),
        slowest: slowest(store, graph),
        requests: costliest_requests(store, graph.family()),
        common_error: common_error(store, graph.family()),
        ..Tables::default()
    };
    Analysis { summary: Some(summary), tables: Some(tables), ..Analysis::default() }
}

/// The parts of an overview that each partition computes: totals, operations, slowest traces and the causal order.
pub fn mergeable_overview(store: &SpanStore, graph: &CausalOutline, asked: Asked<'_>) -> (Summary, Tables) {
    // First, because it needs the most memory. Detectors may run at the same time, and need more memory later.
    let causal = causal(store, graph);
    let selected: Vec<bool> = store.iter().map(asked).collect();
    let spans = || store.iter().filter(|span| selected[span.index()]);
    let summary = summary(store, spans());
    let span_ns = summary.end_ns.saturating_sub(summary.start_ns);
    let seconds = (summary.timed && span_ns >= SECOND).then_some(span_ns as f64 / 1e9);
    let operations = operations(store, graph, spans(), seconds);
    let tables = Tables {
        self_total_ns: operations.iter().fold(0, |sum: u64, row| sum.saturating_add(row.self_total_ns)),
        operations,
        slowest: slowest(store, graph),
        causal,
        ..Tables::default()
    };
    (summary, tables)
}

fn summary<'a>(store: &SpanStore, spans: impl Iterator<Item = StoredSpan<'a>>) -> Summary {
    let (mut resources, mut traces) = (vec![false; store.resources().len()], vec![false; store.traces().len()]);
    let mut summary = Summary { start_ns: u64::MAX, ..Summary::default() };
    let weights = SpanWeights::new(store);
    for span in spans {
        let (errors, unrecorded) = (u64::from(span.has_failed()), weights.count(span) - 1);
        summary.spans += 1;
        summary.errors += errors;
        summary.unrecorded_spans += unrecorded;
        summary.unrecorded_errors += errors * unrecorded;
        resources[span.resource_id().index()] = true;
        traces[span.trace()] = true;
        // Unset times are not part of the time range.
        for time in [span.start(), span.end()].into_iter().filter(|time| *time > 0) {
            summary.start_ns = summary.start_ns.min(time);
            summary.end_ns = summary.end_ns.max(time);
        }
    }
    let services = store.resources().iter().zip(resources).filter(|(_, seen)| *seen);
    let services: BTreeSet<Sym> = services.map(|(resource, _)| resource.service).collect();
    Summary {
        traces: traces.into_iter().filter(|seen| *seen).count() as u64,
        services: services.len() as u64,
        start_ns: summary.start_ns.min(summary.end_ns),
        timed: summary.end_ns == 0 || summary.end_ns >= SECOND,
        ..summary
    }
}

#[derive(Default)]
struct OperationSums {
    count: u64,
    errors: u64,
    self_ns: u64,
    /// The number of spans before sampling.
    weight: f64,
    /// The positions of those with a duration.
    timed: Vec<u32>,
}

fn operations<'a>(
    store: &SpanStore,
    graph: &CausalOutline,
    spans: impl Iterator<Item = StoredSpan<'a>>,
    seconds: Option<f64>,
) -> Vec<OperationStats> {
    let (selves, account) = (graph.self_times(store), graph.family().account(store));
    let is_idle = |span: StoredSpan<'_>| account.is_idle(span) || graph.family().is_stream(span);
    let weights = SpanWeights::new(store);
    let add = |sums: &mut OperationSums, span: StoredSpan<'_>| {
        let count = weights.count(span);
        sums.count += count;
        sums.errors += if span.has_failed() { count } else { 0 };
        sums.self_ns = sums.self_ns.saturating_add(if is_idle(span) { 0 } else { selves[span.index()] });
        sums.weight += weights.in_rate(span);
        if span.is_timed() {
            sums.timed.push(span.index() as u32);
        }
    };
    let stats = |(operation, sums): (Operation, OperationSums)| {
        let OperationSums { count, errors, self_ns: self_total_ns, weight, timed } = sums;
        let durations = timed.into_iter().map(|span| store.span(span as usize)).map(|span| (span.duration(), span));
        let [p50_ns, p90_ns, p99_ns, max_ns] = weights.quantiles(durations, [0.5, 0.9, 0.99, 1.0]);
        let Operation { service, name: operation, .. } = operation.text(store);
        let rate = seconds.map(|seconds| weight / seconds);
        OperationStats { service, operation, count, errors, rate, p50_ns, p90_ns, p99_ns, max_ns, self_total_ns }
    };
    let mut operations = store.classes().collect_among(spans, |span| Some(Operation::of(span)), add);
    operations.order_by_number(|(_, sums)| std::cmp::Reverse(sums.self_ns));
    operations.into_iter().map(stats).collect()
}

/// The edges of the graph of services, for the calls from or to selected spans.
fn dependencies(store: &SpanStore, graph: &CausalOutline, asked: Asked<'_>) -> Vec<Dependency> {
    let is_selected = |call: &Call<'_>| asked(call.callee) || asked(call.caller);
    let services = ServiceGraph::of(store, Call::all(store, graph.family()).filter(is_selected));
    let (services, edges) = services.into_graph().into_nodes_edges();
    let weights = SpanWeights::new(store);
    let dependency = |edge: petgraph::graph::Edge<ServiceCalls>| {
        let [caller, callee] = [edge.source(), edge.target()].map(|service| services[service.index()].weight.clone());
        let latencies = edge
            .weight
            .latencies
            .iter()
            .zip(&edge.weight.callees)
            .map(|(ns, callee)| (*ns, store.span(*callee as usize)));
        let [p50_ns, p99_ns] = weights.quantiles(latencies, [0.5, 0.99]);
        Dependency { caller, callee, calls: edge.weight.calls, errors: edge.weight.errors, p50_ns, p99_ns }
    };
    let mut rows: Vec<Dependency> = edges.into_iter().map(dependency).collect();
    rows.order_by_number(|row| std::cmp::Reverse(row.calls));

    if store.failed_spans().ones().any(|span| store.span(span).kind() == SpanKind::Client) {
        UnservedCalls::of(store, graph.family(), asked).add_to(&mut rows);
    }
    rows
}

/// When the first of some spans started and the last one ended; zeros without any time. A span that ends before it starts
/// has no length.
pub(super) fn extent<'a>(aligned: impl Iterator<Item = (StoredSpan<'a>, i64)>) -> (u64, u64) {
    let intervals = aligned.filter(|(span, _)| span.start().max(span.end()) > 0).map(|(span, offset)| {
        let start = if span.start() > 0 { span.start() } else { span.end() }.saturating_add_signed(offset);
        (start, start.saturating_add(span.duration()))
    });
    intervals.reduce(|a, b| (a.0.min(b.0), a.1.max(b.1))).unwrap_or_default()
}

/// The time from the first start to the last end of a trace, with its clocks corrected as in a waterfall.
pub fn trace_duration(store: &SpanStore, family: &Family, trace: usize) -> u64 {
    let (start, end) = extent(aligned(store, family, family.by_trace().of(trace as u32)).into_iter());
    end - start
}

/// A time on a critical path.
struct PathTime {
    span: usize,
    /// Why the span waits; empty for its own work.
    wait: &'static str,
    ns: u64,
}

/// The time that a critical path spends in each operation and in its waits, the longest first. The time in which a worker is idle
/// only counts if there is no other.
pub(super) fn path_steps(store: &SpanStore, family: &Family, path: &TracePath) -> Vec<PathStep> {
    let (account, gaps) = (family.account(store), family.gaps(store));
    let is_idle = |span: usize| account.is_idle(store.span(span));
    let is_poll = path.segments.iter().all(|segment| is_idle(segment.span));
    let segments = path.segments.iter().filter(|segment| is_poll || !is_idle(segment.span));

    let stretches = segments.flat_map(|segment| gaps.divide(segment.span, [segment.from, segment.to]));
    let stays = stretches.map(|of| PathTime { span: of.owner, wait: of.gap.map_or("", Gap::id), ns: of.ns() });
    let delays =
        path.delays.iter().map(|of| PathTime { span: of.span, wait: of.gap.map_or("wait", Gap::id), ns: of.ns });
    let stays: Vec<PathTime> = stays.chain(delays).collect();
    let total_ns = |stays: &[PathTime]| stays.iter().map(|stay| stay.ns).fold(0, u64::saturating_add);
    let whole = total_ns(&stays).max(1) as f64;

    let step = |(_, stays): (_, Vec<PathTime>)| {
        let (self_ns, mut span) = (total_ns(&stays), span_ref(store, stays[0].span));
        if !stays[0].wait.is_empty() {
            span.operation = format!("[{}] {}", stays[0].wait, span.operation);
        }
        PathStep { span, self_ns, share: self_ns as f64 / whole }
    };
    let keyed = stays.into_iter().map(|stay| ((Operation::of(store.span(stay.span)), stay.wait), stay));
    let mut steps: Vec<PathStep> = grouped(keyed).into_iter().map(step).collect();
    steps.order_by_number(|step| std::cmp::Reverse(step.self_ns));
    steps
}

/// A span with the error that begins in each of a few traces: too few to search them for a cause.
fn common_error(store: &SpanStore, family: &Family) -> Option<SpanRef> {
    let traces = store.traces().len();
    if traces as u64 >= 2 * Changes::MIN_TRACES {
        return None;
    }

    let failures = Failures::new(store);
    let failed = store.failed_spans().ones().map(|span| store.span(span));
    let origins = failed.filter(|span| !family.children_of(*span).any(StoredSpan::has_failed));
    let mut traces_by_error: BTreeMap<_, BTreeSet<usize>> = BTreeMap::new();
    for span in origins {
        let error = (Operation::of(span), failures.reason(span).to_string());
        let with_error = traces_by_error.entry(error).or_default();
        with_error.insert(span.trace());
        if with_error.len() == traces {
            return Some(span_ref(store, span.index()));
        }
    }
    None
}

fn causal(store: &SpanStore, graph: &CausalOutline) -> CausalSummary {
    let problem = |diagnosis: &Diagnosis| diagnosis.reported(store);
    let size = graph.size(store);
    let mut summary = CausalSummary {
        events: size.events as u64,
        certain_edges: size.certain as u64,
        assumed_edges: size.assumed as u64,
        depth: u64::from(size.depth),
        problems: graph.problems(store).iter().map(problem).collect(),
        exact: None,
    };
    if let Some(order) = graph.exact() {
        let exact = exact(order);
        summary.events = order.len() as u64;
        summary.certain_edges = exact.program_edges + exact.message_edges + exact.local_edges + exact.recovery_edges;
        summary.assumed_edges = 0;
        summary.depth = order.events().map(|event| order.lamport(event)).max().unwrap_or(0);
        summary.problems.extend(order.problems().iter().map(problem));
        summary.exact = Some(exact);
    }
    summary
}

fn exact(order: &ExactOrder) -> ExactSummary {
    let edges = order.edges();
    let pairs = order.unknown_pairs();
    // Lanes are ordered by process.
    let nodes = order.lanes().chunk_by(|a, b| a.process == b.process).count();
    ExactSummary {
        nodes: nodes as u64,
        incarnations: order.lanes().len() as u64,
        program_edges: edges.program,
        message_edges: edges.message,
        local_edges: edges.local,
        recovery_edges: edges.recovery,
        unknown_pairs: pairs.unknown,
        pairs: pairs.of,
    }
}
