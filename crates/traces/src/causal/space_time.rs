//! The space-time diagram of a trace, and the causal order of the events in a diagram.

use super::clocks::lanes::{LaneNames, ProcessLanes, process_name};
use super::clocks::vectors::Vectors;
use super::exact::{ExactEvent, ExactOrder};
use super::graph::gaps::Gaps;
use super::graph::{CausalGraph, EdgeKind, EventId};
use super::relation::Relation;
use crate::calls::Family;
use crate::calls::waiting::aligned;
use crate::store::{Any, Lists, SpanStore, StoredSpan};
use causet_checkers::order::Sort;
use causet_report::outcome::{Causality, ExcerptEvent, ExcerptMessage, ExcerptNode, RunExcerpt, SpaceTime};
use std::collections::{BTreeMap, BTreeSet};

/// Each vector clock of an ordinary trace takes a search of its graph, so a larger trace gets no diagram.
const MAX_GRAPH_EVENTS: usize = 20_000;

/// An event of a trace.
struct TraceEvent<'a> {
    /// Its number in the order or the graph.
    number: u32,
    span: StoredSpan<'a>,
    node: String,
    /// On the clock of the root span.
    time: u64,
    label: String,
    /// The events whose messages it receives.
    senders: Vec<u32>,
    /// The name of these messages.
    message: &'a str,
}

/// Draws the traces of a store. Names and labels are not redacted.
pub struct TraceDiagrams<'a> {
    store: &'a SpanStore,
    family: Family,
    exact: Option<ExactOrder>,
    /// By span: the numbers of its exact events.
    recorded: Lists<u32>,
    /// By exact event: the other ends of its messages.
    partners: Lists<u32>,
}

impl<'a> TraceDiagrams<'a> {
    /// O(n log n).
    pub fn new(store: &'a SpanStore) -> Self {
        let exact = ExactOrder::new(store);
        let mut recorded = Vec::new();
        let mut partners = Vec::new();
        if let Some(order) = &exact {
            for event in order.events() {
                let number = event.index() as u32;
                recorded.push((order.span(event) as u32, number));
                for sender in order.sources(event).filter(|source| order.lane(*source) != order.lane(event)) {
                    partners.extend([(number, sender.index() as u32), (sender.index() as u32, number)]);
                }
            }
        }

        let partners = Lists::new(recorded.len(), partners.iter().copied());
        let recorded = Lists::new(store.len(), recorded.iter().copied());
        Self { store, family: Family::new(store), exact, recorded, partners }
    }

    /// The first events of the trace at this position; `None` if it is too large.
    pub fn of_trace(&self, trace: usize) -> Option<SpaceTime> {
        let spans = aligned(self.store, &self.family, self.family.by_trace().of(trace as u32));

        let has_exact_events = spans.iter().any(|(span, _)| !self.recorded.of(span.index() as u32).is_empty());
        if let Some(order) = self.exact.as_ref().filter(|_| has_exact_events) {
            return Some(self.of_exact_events(order, &spans));
        }
        let events: usize = spans.iter().map(|(span, _)| span.events().len() + 2).sum();
        (events <= MAX_GRAPH_EVENTS).then(|| self.of_spans(trace))
    }

    /// The order of an excerpt's events; `None` unless all are exact events of this store. O(spans).
    pub fn causality_of(&self, excerpt: &RunExcerpt) -> Option<Causality> {
        let order = self.exact.as_ref()?;
        let ids = |event: &ExcerptEvent| {
            let trace = u128::from_str_radix(event.trace_id.as_ref()?, 16).ok()?;
            Some((trace, u64::from_str_radix(event.span_id.as_ref()?, 16).ok()?))
        };
        let wanted: BTreeSet<_> = excerpt.events.iter().map(ids).collect::<Option<_>>()?;

        let mut numbers = BTreeMap::new();
        for span in self.store.iter().filter(|span| wanted.contains(&(span.trace_id(), span.id()))) {
            for &number in self.recorded.of(span.index() as u32) {
                numbers.insert(((span.trace_id(), span.id()), order.seq(ExactEvent::numbered(number))), number);
            }
        }

        let events = excerpt.events.iter().map(|event| numbers.get(&(ids(event)?, event.seq?)).copied());
        Some(exact_causality(order, &events.collect::<Option<Vec<u32>>>()?))
    }

    /// Each span comes with the offset of its clock. Messages are drawn even if their other end is in another trace.
    fn of_exact_events(&self, order: &ExactOrder, spans: &[(StoredSpan<'a>, i64)]) -> SpaceTime {
        let store = self.store;
        let offsets = BTreeMap::from_iter(spans.iter().map(|(span, offset)| (span.index(), *offset)));
        let own = offsets.keys().flat_map(|span| self.recorded.of(*span as u32));
        let all = BTreeSet::from_iter(own.flat_map(|event| self.partners.of(*event).iter().chain([event])).copied());
        let total = all.len();

        // Events are numbered lane by lane, in program order, so the earliest are among the first of each lane.
        let all = Vec::from_iter(all.into_iter().map(ExactEvent::numbered));
        let lanes = all.chunk_by(|one, next| order.lane(*one) == order.lane(*next));

        let mut events = Vec::new();
        for &event in lanes.flat_map(|lane| lane.iter().take(RunExcerpt::MAX_EVENTS)) {
            let span = store.span(order.span(event));
            let offset = offsets.get(&span.index()).copied().unwrap_or(0);
            let message = store.key("message").and_then(|key| store.attributes().find(order.attributes(event), key));
            let message = if let Some(Any::Str(text)) = message { store.text(text) } else { span.name_text() };
            events.push(TraceEvent {
                number: event.index() as u32,
                span,
                node: order.lanes()[order.lane(event)].process.clone(),
                time: order.time(store, event).saturating_add_signed(offset),
                label: format!("{} {message}", order.kind(event).id()),
                senders: order.sources(event).map(|source| source.index() as u32).collect(),
                message,
            });
        }

        let numbers =
            arrange(&mut events, &|number| order.lamport(ExactEvent::numbered(number)), &Vectors::Exact(order));
        SpaceTime { excerpt: excerpt(&events, total), causality: exact_causality(order, &numbers) }
    }

    /// The order is that of the trace alone.
    fn of_spans(&self, trace: usize) -> SpaceTime {
        let store = &self.store.compact(&Vec::from_iter(self.store.iter().map(|span| span.trace() == trace)));
        let graph = &CausalGraph::new(store);
        let mut offsets = vec![0; store.len()];
        for (span, offset) in aligned(store, graph.family(), &Vec::from_iter(0..store.len() as u32)) {
            offsets[span.index()] = offset;
        }

        let mut names = LaneNames::default();
        let mut nodes = BTreeMap::new();
        let mut events = Vec::new();
        for event in graph.events() {
            let position = graph.span_of(event);
            let span = store.span(position);
            let node = nodes.entry(graph.process[position]);
            events.push(TraceEvent {
                number: event.0,
                span,
                node: node.or_insert_with(|| names.fresh(&process_name(store, span))).clone(),
                time: graph.time_of(store, event).saturating_add_signed(offsets[position]),
                label: format!("{}: {}", graph.label(store, event), span.name_text()),
                senders: senders(graph, event),
                message: if event == graph.start(position) { span.name_text() } else { "" },
            });
        }

        let vectors = Vectors::Rebuilt(ProcessLanes::new(graph, store));
        let numbers = arrange(&mut events, &|number| graph.rank[number as usize].into(), &vectors);
        let gaps = Gaps::new(graph);
        let may_follow: BTreeMap<u32, _> =
            numbers.iter().map(|&event| (event, gaps.may_follow(EventId(event)))).collect();
        let is_unknown = |a: u32, b: u32| may_follow[&a][b as usize] || may_follow[&b][a as usize];
        SpaceTime { excerpt: excerpt(&events, graph.len()), causality: causality(&vectors, &numbers, &is_unknown) }
    }
}

/// The events with an edge to this one. A link may have edges to both ends of a span, but is only one message.
fn senders(graph: &CausalGraph, event: EventId) -> Vec<u32> {
    let start = graph.start(graph.span_of(event));
    let at_start = BTreeSet::from_iter(graph.predecessors(start).map(|(from, _)| from));
    let edges = graph.predecessors(event).filter(|(from, kind)| *kind != EdgeKind::Link || !at_start.contains(from));
    BTreeSet::from_iter(edges.map(|(from, _)| from.0)).into_iter().collect()
}

/// Keeps the earliest events, sorts them by time, and returns their numbers. An event whose clock puts it before one of its
/// causes takes the time of that cause. `rank` must extend the causal order.
fn arrange(events: &mut Vec<TraceEvent<'_>>, rank: &dyn Fn(u32) -> u64, vectors: &Vectors<'_>) -> Vec<u32> {
    events.order_by_key(|event| (event.time, rank(event.number)));
    events.truncate(RunExcerpt::MAX_EVENTS);

    events.order_by_number(|event| rank(event.number));
    let order = causality(vectors, &Vec::from_iter(events.iter().map(|event| event.number)), &|_, _| false);
    for effect in 0..events.len() {
        let causes = (0..effect).filter(|cause| order.reaches(*cause, effect));
        events[effect].time = causes.map(|cause| events[cause].time).fold(events[effect].time, u64::max);
    }

    events.order_by_key(|event| (event.time, rank(event.number)));
    events.iter().map(|event| event.number).collect()
}

/// Draws some of `total` events.
fn excerpt(events: &[TraceEvent<'_>], total: usize) -> RunExcerpt {
    let mut excerpt = RunExcerpt { omitted_events: (total - events.len()) as u64, ..RunExcerpt::default() };

    for (event, position) in events.iter().zip(0..) {
        let node = excerpt.nodes.iter().position(|node| node.name == event.node).unwrap_or(excerpt.nodes.len());
        if node == excerpt.nodes.len() {
            excerpt.nodes.push(ExcerptNode { name: event.node.clone(), ..ExcerptNode::default() });
        }
        excerpt.events.push(ExcerptEvent {
            node: node as u32,
            time_ns: i64::try_from(event.time).unwrap_or(i64::MAX),
            label: event.label.clone(),
            span_id: Some(format!("{:016x}", event.span.id())),
            trace_id: Some(format!("{:032x}", event.span.trace_id())),
            ..ExcerptEvent::default()
        });

        for (sender, from) in events.iter().zip(0..) {
            if sender.node != event.node && event.senders.contains(&sender.number) {
                let label = event.message.to_owned();
                excerpt.messages.push(ExcerptMessage { from, to: Some(position), to_node: node as u32, label });
            }
        }
    }
    excerpt
}

fn exact_causality(order: &ExactOrder, events: &[u32]) -> Causality {
    let is_unknown = |a, b| order.relation(ExactEvent::numbered(a), ExactEvent::numbered(b)) == Relation::Unknown;
    causality(&Vectors::Exact(order), events, &is_unknown)
}

/// `is_unknown` says whether missing data may order two events that the clocks leave unordered.
fn causality(vectors: &Vectors<'_>, events: &[u32], is_unknown: &dyn Fn(u32, u32) -> bool) -> Causality {
    let lanes = Vec::from_iter(BTreeSet::from_iter(events.iter().map(|event| vectors.lane(*event))));
    let mut causality = Causality {
        exact: matches!(vectors, Vectors::Exact(_)),
        lanes: lanes.iter().map(|lane| vectors.name(*lane)).collect(),
        ..Causality::default()
    };

    for &event in events {
        let entries = BTreeMap::from_iter(vectors.of(event));
        let vector = lanes.iter().map(|lane| entries.get(lane).copied().unwrap_or(0)).collect();
        let own = lanes.partition_point(|lane| *lane < vectors.lane(event));
        causality.push(own, vector, &|other| is_unknown(events[other], event));
    }
    causality
}
