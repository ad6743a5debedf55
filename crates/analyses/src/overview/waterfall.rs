//! The waterfall view of one trace: its spans with their depth, times, critical path and links.

use super::nodes::Nodes;
use super::{extent, path_steps};
use causet_checkers::order::Sort;
use causet_report::outcome::{
    LinkDirection, ProblemCount, SpanRef, TimedEvent, Waterfall, WaterfallLink, WaterfallRow,
};
use causet_traces::calls::Failures;
use causet_traces::calls::waiting::aligned;
use causet_traces::causal::{CausalOutline, Diagnosis, TraceProblem, span_ref};
use causet_traces::latency::TracePath;
use causet_traces::store::{Event, LogKeys, SpanId, SpanStore, StoredSpan};
use foldhash::{HashMap, HashMapExt, HashSet};
use std::collections::BTreeMap;

/// The links from and to the spans of a trace, by span id. O(spans + links) of the whole store.
pub type LinksOfTrace = HashMap<SpanId, Vec<WaterfallLink>>;

/// Finds the links in a store that also has the other traces.
pub fn links_of_trace(store: &SpanStore, trace: u128) -> LinksOfTrace {
    let mut links = LinksOfTrace::new();
    // By the ids of a linked span: where it is wanted.
    let mut wanted: HashMap<(u128, SpanId), Vec<(SpanId, usize)>> = HashMap::new();
    for span in store.iter() {
        for link in span.links_with_context() {
            if span.trace_id() == trace {
                let list = links.entry(span.id()).or_default();
                wanted.entry((link.trace_id, link.span_id)).or_default().push((span.id(), list.len()));
                let trace_id = format!("{:032x}", link.trace_id);
                let span_id = format!("{:016x}", link.span_id);
                let other = SpanRef { trace_id: trace_id.clone(), span_id, ..SpanRef::default() };
                list.push(WaterfallLink { direction: LinkDirection::To, trace_id, other, present: false });
            }
            if link.trace_id == trace {
                let other = span_ref(store, span.index());
                let (direction, trace_id) = (LinkDirection::From, other.trace_id.clone());
                let incoming = WaterfallLink { direction, trace_id, other, present: true };
                links.entry(link.span_id).or_default().push(incoming);
            }
        }
    }
    for span in store.iter() {
        for (owner, at) in wanted.remove(&(span.trace_id(), span.id())).into_iter().flatten() {
            if let Some(link) = links.get_mut(&owner).and_then(|list| list.get_mut(at)) {
                link.other = span_ref(store, span.index());
                link.present = true;
            }
        }
    }
    links
}

/// Links of some spans to spans that are not in the store. A selected part of the store can't tell these from links to
/// spans that were not selected. O(spans + links).
pub fn missing_links(store: &SpanStore, asked: impl Fn(StoredSpan<'_>) -> bool) -> Option<ProblemCount> {
    let links = || {
        let spans = store.iter().filter(|span| asked(*span));
        spans.flat_map(|span| span.links_with_context().map(move |link| (span, (link.trace_id, link.span_id))))
    };
    let mut missing: HashSet<(u128, SpanId)> = links().map(|(_, to)| to).collect();
    for span in store.iter() {
        missing.remove(&(span.trace_id(), span.id()));
    }
    let mut dangling = links().filter(|(_, to)| missing.contains(to)).map(|(span, _)| span);
    let example = dangling.next()?;
    let (problem, count) = (TraceProblem::MissingLink, 1 + dangling.count() as u64);
    Some(Diagnosis { problem, count, example: example.index(), detail: None }.reported(store))
}

/// The waterfall of a store that has one trace. O(n log n).
pub fn waterfall(store: &SpanStore, graph: &CausalOutline, mut links: LinksOfTrace) -> Waterfall {
    let failures = Failures::new(store);
    let selves = graph.self_times(store);
    let root = graph.family().requests(store).next().map(StoredSpan::index);
    let path = root.map(|root| TracePath::new(store, graph.family(), store.span(root))).unwrap_or_default();
    let response = root.map(|root| TracePath::of_response(store, graph.family(), store.span(root))).unwrap_or_default();
    let mut critical = intervals(store, &path);
    let mut response_critical = intervals(store, &response);
    let ids: HashSet<SpanId> = store.iter().map(|span| span.id()).collect();
    let mut aligned = aligned(store, graph.family(), graph.family().by_trace().items());
    aligned.order_by_number(|(span, _)| span.index());
    let mut rows = Vec::with_capacity(store.len());
    for (at, depth) in preorder(store, graph) {
        let span = store.span(at);
        rows.push(WaterfallRow {
            span: span_ref(store, at),
            parent_id: (span.parent() != 0).then(|| format!("{:016x}", span.parent())),
            has_parent: graph.family().parent(at).is_some(),
            in_cycle: graph.family().parent(at).is_none() && ids.contains(&span.parent()),
            depth,
            kind: span.kind().id().to_owned(),
            start_ns: span.start(),
            end_ns: Some(span.end()).filter(|end| *end != 0),
            offset_ns: aligned[at].1,
            duration_ns: span.duration(),
            self_ns: selves[at],
            critical_ns: critical[at].iter().map(|(from, to)| to - from).sum(),
            critical: std::mem::take(&mut critical[at]),
            response_critical: Some(std::mem::take(&mut response_critical[at])),
            error: span.has_failed(),
            message: if span.has_failed() {
                let reason = failures.reason(span);
                if reason.is_empty() { failures.error_code(span).unwrap_or_default() } else { reason.into() }
            } else {
                store.text(span.status_message()).into()
            },
            events: span.events().len() as u64,
            links: links.remove(&span.id()).unwrap_or_default(),
        });
    }
    let (start_ns, end_ns) = extent(aligned.into_iter());
    Waterfall {
        trace_id: store.traces().first().map_or_else(String::new, |trace| format!("{trace:032x}")),
        start_ns,
        end_ns,
        duration_ns: end_ns - start_ns,
        root_ns: root.map_or(0, |root| graph.family().by_waits(store).duration(store.span(root))),
        spans_total: rows.len() as u64,
        errors: rows.iter().filter(|row| row.error).count() as u64,
        rows,
        critical_path: path_steps(store, graph.family(), &path),
        response_path: match path.segments == response.segments {
            true => Vec::new(),
            false => path_steps(store, graph.family(), &response),
        },
    }
}

/// By span: the start and end of its intervals on a path.
fn intervals(store: &SpanStore, path: &TracePath) -> Vec<Vec<(u64, u64)>> {
    let mut by_span = vec![Vec::new(); store.len()];
    path.segments.iter().for_each(|segment| by_span[segment.span].push((segment.from, segment.to)));
    by_span
}

/// The events of the spans of a store that has one trace, by span id and in order of time.
pub fn span_events(store: &SpanStore) -> BTreeMap<String, Vec<TimedEvent>> {
    let logs = LogKeys::new(store);
    let events = |span: StoredSpan<'_>| {
        let timed = |event: Event| TimedEvent {
            name: store.text(event.name).to_owned(),
            offset_ns: event.time.saturating_sub(span.start()),
            severity: logs.severity(store, event).map(str::to_owned),
        };
        let mut events: Vec<TimedEvent> = span.events().map(timed).collect();
        events.order_by_number(|event| event.offset_ns);
        (format!("{:016x}", span.id()), events)
    };
    store.iter().filter(|span| span.events().len() > 0 && span.start() > 0).map(events).collect()
}

/// Where the spans of a store that has one trace ran, by span id; only for services with several nodes in it.
pub fn span_nodes(store: &SpanStore) -> BTreeMap<String, String> {
    let nodes = Nodes::new(store);
    store.iter().filter_map(|span| Some((format!("{:016x}", span.id()), nodes.of(span)?.to_owned()))).collect()
}

/// All spans with their depths: parents before their children, siblings by start.
fn preorder(store: &SpanStore, graph: &CausalOutline) -> Vec<(usize, u64)> {
    let by_start_descending = |spans: &mut Vec<usize>| {
        spans.order_by_number(|&span| std::cmp::Reverse((store.span(span).start(), span)));
    };
    let mut roots: Vec<usize> = (0..store.len()).filter(|&span| graph.family().parent(span).is_none()).collect();
    by_start_descending(&mut roots);
    let mut todo: Vec<(usize, u64)> = roots.into_iter().map(|root| (root, 0)).collect();
    let mut order = Vec::with_capacity(store.len());
    while let Some((span, depth)) = todo.pop() {
        order.push((span, depth));
        let mut children: Vec<usize> = graph.family().children(span).iter().map(|&child| child as usize).collect();
        by_start_descending(&mut children);
        todo.extend(children.into_iter().map(|child| (child, depth + 1)));
    }
    order
}
