//! Divides the events of ordinary traces into lanes, so that vector clocks describe their whole causal order.
//!
//! A vector needs one entry for each chain of events. Timestamps usually make a process one
//! chain. But if `shop` starts two calls at the same timestamp, they are unordered: one continues the lane `shop`, and the
//! other goes into `shop#2`, which later ties reuse.
//!
//! Lanes are passed along the edges of a process like tokens. Each has one holder, which is its last event or a vertex after
//! that, so whoever takes it from a predecessor may append to it.

use crate::causal::graph::{CausalGraph, EventId};
use crate::store::{SpanStore, StoredSpan};
use foldhash::HashMap;
use std::collections::{BTreeMap, BTreeSet};

/// The service of a span, followed by its instance if that is known.
pub(in crate::causal) fn process_name(store: &SpanStore, span: StoredSpan<'_>) -> String {
    match store.text(span.resource().instance) {
        "" => span.service_text().to_owned(),
        instance => format!("{}/{instance}", span.service_text()),
    }
}

/// Gives lanes distinct names: `shop`, `shop#2`, and so on.
#[derive(Default)]
pub(in crate::causal) struct LaneNames {
    /// By each name in use: the last number that was appended to it.
    taken: HashMap<String, u64>,
}

impl LaneNames {
    pub(in crate::causal) fn fresh(&mut self, process: &str) -> String {
        let mut name = process.to_owned();
        while self.taken.contains_key(&name) {
            let number = self.taken.entry(process.to_owned()).or_insert(1);
            *number += 1;
            name = format!("{process}#{number}");
        }
        self.taken.insert(name.clone(), 1);
        name
    }
}

/// The lanes of all events in a graph.
pub(in crate::causal) struct ProcessLanes<'a> {
    graph: &'a CausalGraph,
    pub names: Vec<String>,
    /// By event: its lane.
    lane: Vec<u32>,
    /// By event: its position in that lane, from 1.
    seq: Vec<u32>,
}

impl<'a> ProcessLanes<'a> {
    /// O(edges), and a logarithmic factor for events with equal timestamps.
    pub(in crate::causal) fn new(graph: &'a CausalGraph, store: &SpanStore) -> Self {
        let mut lanes = Self { graph, names: Vec::new(), lane: vec![0; graph.len()], seq: vec![0; graph.len()] };
        let mut tokens = LaneTokens::default();
        let mut names = LaneNames::default();
        let mut lengths = Vec::new();

        for vertex in graph.linear_extension() {
            let mut free = tokens.take(graph, vertex);
            if vertex.index() < graph.len() {
                let lane = free.first().copied().unwrap_or(lengths.len());
                if free.insert(lane) {
                    lanes.names.push(names.fresh(&process_name(store, store.span(graph.span_of(vertex)))));
                    lengths.push(0);
                }
                lengths[lane] += 1;
                lanes.lane[vertex.index()] = lane as u32;
                lanes.seq[vertex.index()] = lengths[lane];
            }
            tokens.held.insert(vertex, free);
        }
        lanes
    }

    pub(in crate::causal) fn lane(&self, event: EventId) -> usize {
        self.lane[event.index()] as usize
    }

    /// The entries of an event's vector clock that are not zero, ascending by lane. O(edges).
    pub(in crate::causal) fn vector(&self, event: EventId) -> Vec<(usize, u64)> {
        let past = self.graph.past(event);
        let mut vector = vec![0; self.names.len()];
        for known in self.graph.events().filter(|other| *other == event || past[other.index()]) {
            let entry = &mut vector[self.lane(known)];
            *entry = u64::from(self.seq[known.index()]).max(*entry);
        }
        vector.into_iter().enumerate().filter(|(_, seq)| *seq > 0).collect()
    }
}

#[derive(Default)]
struct LaneTokens {
    /// By vertex: the lanes that it has not passed on yet.
    held: BTreeMap<EventId, BTreeSet<usize>>,
    /// By each vertex that precedes events with equal timestamps: how many of them still need a lane.
    waiting: BTreeMap<EventId, usize>,
}

impl LaneTokens {
    /// Takes lanes from the predecessors of a vertex in its own process.
    fn take(&mut self, graph: &CausalGraph, vertex: EventId) -> BTreeSet<usize> {
        let process = |of: EventId| (of.index() < graph.len()).then(|| graph.process[graph.span_of(of)]);
        let mut taken = BTreeSet::new();
        let mut shared = None;

        for (from, _) in graph.predecessors(vertex) {
            if process(from).zip(process(vertex)).is_some_and(|(theirs, own)| theirs != own) {
                continue;
            }
            // Tied events get one lane each, and the last of them carries the rest on.
            if process(from).is_none() {
                let waiting = self.waiting.entry(from).or_insert(graph.successors(from).len());
                *waiting -= 1;
                if *waiting > 0 {
                    shared = Some(from);
                    continue;
                }
                self.waiting.remove(&from);
            }

            let mut more = self.held.remove(&from).unwrap_or_default();
            if more.len() > taken.len() {
                std::mem::swap(&mut more, &mut taken);
            }
            taken.extend(more);
        }

        if taken.is_empty() {
            taken.extend(shared.and_then(|from| self.held.get_mut(&from)?.pop_first()));
        }
        taken
    }
}
