//! Compares recorded logical clocks with the certain order of spans, in traces without exact events.
//!
//! The clock of a span event is that of the event. The clock of a span is that of its start, but some instrumentation
//! writes it at the end of the span, where it does not order the events after the start. So a disagreement with a
//! span's clock is reported only if most clocks of its service are consistent with span starts, or if the clock is
//! wrong in both cases, because it has no component for the process that called it.
//!
//! Only certain edges are compared: parent → child, linked span → span, program order in a span. Clocks that order a
//! pair without a path are not reported, since a message may not have been traced; nor are equal clocks, since not
//! every clock ticks at every event.

use crate::causal::graph::{CausalGraph, EdgeKind, EventId};
use crate::causal::recorded_clocks::{ClockKind, Reader, Vector, of_lamports, of_vectors};
use crate::causal::relation::Relation;
use crate::store::{Any, Rows, SpanStore, Sym};
use foldhash::{HashMap, HashMapExt};
use std::collections::BTreeMap;

/// Two events whose recorded clocks contradict that the first happens before the second.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SpanDisagreement {
    /// The kind of clock that disagrees.
    pub clock: ClockKind,
    /// The event that happens before `b` by certain edges.
    pub a: EventId,
    /// The later event.
    pub b: EventId,
    /// How `a` is related to `b` by the recorded clocks.
    pub recorded: Relation,
    /// If set, the service of `a`: the pair is wrong only if this service records its clocks at span starts.
    pub only_if: Option<Sym>,
}

/// Statistics of the recorded clocks of a service's spans.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ServiceClocks {
    /// The number of compared pairs whose second event belongs to the service.
    pub compared: u64,
    /// The number of spans whose clock is consistent with the span's start, according to later events.
    pub of_starts: u64,
    /// The number of spans whose clock is not, and so may be that of the span's end.
    pub of_ends: u64,
}

/// The result of the comparison.
#[derive(Clone, Debug, Default)]
pub struct SpanDisagreements {
    /// In the order of `b`.
    pub pairs: Vec<SpanDisagreement>,
    /// In the order of their names' symbols.
    pub services: BTreeMap<Sym, ServiceClocks>,
}

/// Whether a service is assumed to record clocks at span starts: at least two thirds of its clocks are consistent with
/// it.
pub fn are_of_starts(of_ends: u64, of_starts: u64) -> bool {
    of_starts > 0 && of_starts >= of_ends.saturating_mul(2)
}

/// Pairs of neighbors whose recorded clocks contradict the certain order. Spans of traces with exact events are
/// left to [`crate::causal::disagreements`]. If a span has no clock, the nearest earlier span with one is used, by
/// parents first. Every reported pair is wrong, but some wrong clocks may not be found. O(spans × entries of a vector).
pub fn span_disagreements(graph: &CausalGraph, store: &SpanStore) -> SpanDisagreements {
    let Some(reader) = Reader::new(store) else { return SpanDisagreements::default() };
    let clocks = Clocks::read(graph, store, reader);
    let mut found = SpanDisagreements::default();
    for pair in clocks.pairs(graph, store) {
        let agrees = matches!(pair.recorded, Relation::Before | Relation::Equal);
        let of_a = service(graph, store, pair.a);
        found.services.entry(service(graph, store, pair.b)).or_default().compared += 1;
        // If the vector clocks were compared, the Lamport clocks of the same pair add no evidence.
        let witness = pair.clock == ClockKind::Vector || !clocks.has_vectors(&pair);
        let doubtful = pair.from_span && !pair.ignorant;
        if doubtful && witness {
            let known = found.services.entry(of_a).or_default();
            *(if agrees { &mut known.of_starts } else { &mut known.of_ends }) += 1;
        }
        if !agrees {
            let Pair { clock, a, b, recorded, .. } = pair;
            found.pairs.push(SpanDisagreement { clock, a, b, recorded, only_if: doubtful.then_some(of_a) });
        }
    }
    found.pairs.sort_by_key(|pair| (pair.b, pair.a, pair.clock == ClockKind::Lamport));
    found
}

fn service(graph: &CausalGraph, store: &SpanStore, event: EventId) -> Sym {
    store.span(graph.span_of(event)).service()
}

/// Two neighbors with clocks.
struct Pair {
    clock: ClockKind,
    a: EventId,
    b: EventId,
    recorded: Relation,
    /// Whether the clock of `a` is the one on its span.
    from_span: bool,
    /// Whether the clock of `b` has no component for the process of `a`.
    ignorant: bool,
}

/// A recorded clock.
#[derive(Clone, Debug, Default)]
struct Clock {
    lamport: Option<u64>,
    vector: Option<Vector>,
}

/// The recorded clocks, by event.
struct Clocks {
    of: HashMap<EventId, Clock>,
    /// By resource: the keys in vectors that may be its process.
    own: Vec<Vec<u32>>,
    /// By span: whether its trace has exact events.
    exact: Vec<bool>,
}

impl Clocks {
    fn read(graph: &CausalGraph, store: &SpanStore, mut reader: Reader<'_>) -> Self {
        let exact = exact_traces(store);
        let mut of = HashMap::new();
        let mut read = |event: EventId, rows: Rows| {
            let clock = Clock { lamport: reader.lamport(rows), vector: reader.vector(rows) };
            if clock.lamport.is_some() || clock.vector.is_some() {
                of.insert(event, clock);
            }
        };
        for span in store.iter().filter(|span| !exact[span.trace()]) {
            let events = graph.events_of(span.index());
            read(graph.start(span.index()), span.attributes());
            events.skip(1).zip(span.events()).for_each(|(event, recorded)| read(event, recorded.attributes));
        }
        let instance = store.key("service.instance.id");
        let own = store.resources().iter().map(|resource| {
            let instance = instance.and_then(|name| store.attributes().find(resource.attributes, name));
            let names = [Some(resource.service), Some(resource.instance), instance.and_then(text)];
            let names = names.into_iter().flatten().filter(|name| *name != Sym::EMPTY).map(|name| store.text(name));
            names.flat_map(|name| [reader.key(name), reader.key(&format!("{name}.0"))]).flatten().collect()
        });
        let own = own.collect();
        Self { of, own, exact: store.iter().map(|span| exact[span.trace()]).collect() }
    }

    fn has_vectors(&self, pair: &Pair) -> bool {
        [pair.a, pair.b].iter().all(|event| self.of.get(event).is_some_and(|clock| clock.vector.is_some()))
    }

    /// All pairs to compare, by span.
    fn pairs(&self, graph: &CausalGraph, store: &SpanStore) -> Vec<Pair> {
        let mut pairs = Vec::new();
        // By span without a clock: the nearest one before it that has one.
        let mut nearest: Vec<Option<u32>> = vec![None; store.len()];
        let starts = graph.linear_extension().into_iter().filter(|vertex| vertex.index() < graph.len());
        for event in starts {
            let span = graph.span_of(event);
            if self.exact[span] {
                continue;
            }
            if event != graph.start(span) {
                if self.of.contains_key(&event) {
                    let before = (graph.start(span).index()..event.index()).rev().map(|at| EventId(at as u32));
                    let before = before.into_iter().find(|before| self.of.contains_key(before));
                    pairs.extend(before.into_iter().flat_map(|before| self.pair(graph, store, before, event)));
                }
                continue;
            }
            let mut sources: Vec<(EventId, EdgeKind)> =
                graph.predecessors(event).filter(|(_, kind)| !kind.is_of_clocks()).collect();
            sources.sort_by_key(|(from, kind)| (*kind != EdgeKind::Parent, *from));
            let with_clock = sources.into_iter().filter_map(|(from, _)| {
                let from_span = graph.span_of(from);
                if self.of.contains_key(&from) { Some(from_span as u32) } else { nearest[from_span] }
            });
            let with_clock: Vec<u32> = with_clock.collect();
            if self.of.contains_key(&event) {
                let before = with_clock.iter().map(|from| graph.start(*from as usize));
                pairs.extend(before.flat_map(|before| self.pair(graph, store, before, event)));
            } else {
                nearest[span] = with_clock.first().copied();
            }
        }
        pairs
    }

    fn pair(&self, graph: &CausalGraph, store: &SpanStore, a: EventId, b: EventId) -> Vec<Pair> {
        let (of_a, of_b) = (&self.of[&a], &self.of[&b]);
        let span = graph.span_of(a);
        let from_span = a == graph.start(span);
        let pair = |clock, recorded, ignorant| Pair { clock, a, b, recorded, from_span, ignorant };
        let vectors = of_a.vector.as_ref().zip(of_b.vector.as_ref()).map(|(before, after)| {
            let own = &self.own[store.span(span).resource_id().index()];
            let knows = |vector: &Vector| vector.iter().any(|(key, _)| own.contains(key));
            let ignorant = knows(before) && !knows(after);
            pair(ClockKind::Vector, of_vectors(before, after), ignorant)
        });
        let lamports = of_a.lamport.zip(of_b.lamport).map(|(before, after)| {
            let recorded = if before == after { Relation::Equal } else { of_lamports(before, after) };
            pair(ClockKind::Lamport, recorded, false)
        });
        vectors.into_iter().chain(lamports).collect()
    }
}

fn text(value: Any) -> Option<Sym> {
    match value {
        Any::Str(sym) => Some(sym),
        _ => None,
    }
}

/// By trace: whether it has exact events, which then define its order.
fn exact_traces(store: &SpanStore) -> Vec<bool> {
    let mut exact = vec![false; store.traces().len()];
    if let Some(id) = store.key("causet.event.id") {
        for span in store.iter() {
            exact[span.trace()] |= span.events().any(|event| store.attributes().find(event.attributes, id).is_some());
        }
    }
    exact
}
