//! Clocks of the certain order of ordinary traces. Each span is a lane, because no certain edge orders the spans of a
//! process.

use super::lanes::process_name;
use crate::causal::exact::Tree;
use crate::causal::graph::{CausalGraph, EventId};
use crate::store::{EventName, OrderedEvent, SpanStore, StoredSpan};
use foldhash::HashMap;

/// Lamport and vector clocks that follow from certain edges alone, for every event of a graph.
pub struct SpanOrder<'a> {
    graph: &'a CausalGraph,
    store: &'a SpanStore,
    /// By span: its lane.
    lanes: Vec<SpanLane>,
    rows: Tree,
    row: Vec<u32>,
    lamport: Vec<u64>,
    /// Whether every parent and linked span before the event is in the data.
    complete: Vec<bool>,
}

impl<'a> SpanOrder<'a> {
    /// O(edges × log spans), and O(spans) for an edge that updates many components.
    pub fn new(graph: &'a CausalGraph, store: &'a SpanStore) -> Self {
        let mut rows = Tree::new(store.len());
        let mut row = vec![0; graph.len()];
        let mut lamport = vec![0; graph.len()];
        let mut complete = vec![true; graph.len()];
        for event in graph.linear_extension().into_iter().filter(|event| event.index() < graph.len()) {
            let span = graph.span_of(event);
            let (mut known, mut clock) = (0, 0);
            let mut whole = event != graph.start(span) || !graph.incomplete[span];
            for (from, _) in graph.predecessors(event).filter(|(_, kind)| kind.is_certain()) {
                let other = graph.span_of(from);
                known = match other == span {
                    true => rows.merge(known, row[from.index()]),
                    false => rows.join(known, row[from.index()], other as u32, place(graph, from)),
                };
                whole &= complete[from.index()];
                clock = lamport[from.index()].max(clock);
            }
            complete[event.index()] = whole;
            row[event.index()] = known;
            lamport[event.index()] = clock + 1;
        }
        Self { graph, store, lanes: lanes(store), rows, row, lamport, complete }
    }

    /// All events, in a linear extension of the causal order.
    pub fn rows(&self) -> impl Iterator<Item = OrderedEvent<'_>> {
        let mut order: Vec<EventId> = self.graph.events().collect();
        order.sort_by_key(|event| (self.lamport[event.index()], *event));
        order.into_iter().map(|event| {
            let span = self.graph.span_of(event);
            let seq = place(self.graph, event);
            let mut known = Vec::new();
            self.rows.entries(self.row[event.index()], &mut known);
            let at = known.partition_point(|(lane, _)| (*lane as usize) < span);
            known.insert(at, (span as u32, seq));
            let SpanLane { node, incarnation, .. } = &self.lanes[span];
            OrderedEvent {
                name: EventName::Number(event.index() as i64 + 1),
                text: format!("{} {}", self.store.span(span).name_text(), self.graph.label(self.store, event)),
                node,
                incarnation: *incarnation,
                seq: seq.into(),
                vector: known.into_iter().map(|(lane, seq)| (&*self.lanes[lane as usize].key, seq.into())).collect(),
                lamport: self.lamport[event.index()],
                complete: self.complete[event.index()],
                span: self.store.span(span),
            }
        })
    }
}

/// The position of an event in its span, from 1.
fn place(graph: &CausalGraph, event: EventId) -> u32 {
    (event.index() - graph.start(graph.span_of(event)).index()) as u32 + 1
}

struct SpanLane {
    node: String,
    /// The span's number among those of its node.
    incarnation: u64,
    /// `node.incarnation`, the key in vector clocks.
    key: String,
}

fn lanes(store: &SpanStore) -> Vec<SpanLane> {
    // Counted by name, not by process: two processes of one name are no two lanes of one key.
    let mut last_numbers: HashMap<String, u64> = HashMap::default();
    let lane = |span: StoredSpan<'_>| {
        let node = process_name(store, span);
        let incarnation = *last_numbers.entry(node.clone()).and_modify(|last| *last += 1).or_insert(0);
        SpanLane { key: format!("{node}.{incarnation}"), node, incarnation }
    };
    store.iter().map(lane).collect()
}
