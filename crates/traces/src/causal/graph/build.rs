//! Builds the causal graph from parents, certain edges and assumed edges.
//!
//! A cycle with edges from timestamps means that a clock is wrong, or that a server's span ended after its reply. The edges in
//! doubt are removed, and the others stay. Cycles are found as strongly connected components.

use super::outline::CausalOutline;
use super::presumed::PresumedReplies;
use super::stated::{Edge, Layout, Stated, local_events};
use super::{CausalGraph, EdgeKind, Edges, ranks};
use crate::calls::waiting::ends_inside;
use crate::calls::{Family, Reply};
use crate::causal::diagnose::{Diagnoses, TraceProblem};
use crate::causal::resolution::Resolutions;
use crate::store::{Lists, SpanStore};
use causet_checkers::order::component_roots;
use fixedbitset::FixedBitSet;

impl CausalGraph {
    /// The causal order of everything in a store. O(n log n) in spans, events and links.
    pub fn new(store: &SpanStore) -> Self {
        Self::build(store, None)
    }

    /// The order without the edges between events that are closer than the resolution of their clock. The events of a process
    /// then form no chain, which vector clocks need.
    pub fn beyond_resolution(store: &SpanStore) -> Self {
        Self::build(store, Some(&Resolutions::new(store)))
    }

    fn build(store: &SpanStore, resolutions: Option<&Resolutions>) -> Self {
        let family = Family::new(store);
        let stated = Stated::new(store, &family);
        let mut edges = stated_edges(&stated);
        let Stated { layout, process, processes, incomplete, mut problems, .. } = stated;
        child_end_edges(store, &layout, &family, &mut edges);
        let vertices = local_edges(store, &layout, &process, processes, resolutions, &mut edges);
        drop_contradictions(store, &family, &layout, vertices, &mut edges, &mut problems);

        let [forward, backward] = adjacency(vertices, &edges);
        let rank = ranks(&forward);
        let mut graph = Self {
            outline: CausalOutline::of(store, family),
            first_event: layout.first_event,
            event_span: layout.event_span,
            unended: layout.unended,
            incomplete,
            vertices,
            forward,
            backward,
            presumed: PresumedReplies::default(),
            rank,
            process,
        };
        let measured = (graph.measured(), problems.finish());
        graph.outline.order.set(measured).expect("nobody has asked yet");

        // The size includes presumed replies, so that it does not depend on which traces share a store.
        graph.set_aside_presumed(store, edges);
        graph
    }

    fn set_aside_presumed(&mut self, store: &SpanStore, mut edges: Vec<Edge>) {
        let count = edges.len();
        edges.retain(|&(from, to, kind)| {
            let is_presumed = kind == EdgeKind::ChildEnd
                && self.outline.family().reply(store.span(self.event_span[from as usize] as usize))
                    == Some(Reply::Presumed);
            if is_presumed {
                self.presumed.insert(from, to);
            }
            !is_presumed
        });

        if edges.len() < count {
            [self.forward, self.backward] = adjacency(self.vertices, &edges);
        }
    }
}

/// The edges that leave each vertex, and those that enter it.
fn adjacency(vertices: usize, edges: &[Edge]) -> [Edges; 2] {
    [
        Lists::new(vertices, edges.iter().map(|&(from, to, kind)| (from, (to, kind)))),
        Lists::new(vertices, edges.iter().map(|&(from, to, kind)| (to, (from, kind)))),
    ]
}

/// Edges within spans, from parents, and from linked spans.
fn stated_edges(stated: &Stated<'_>) -> Vec<Edge> {
    let mut edges = program_edges(&stated.layout);
    let mut links = stated.links.iter().copied().peekable();
    for span in 0..stated.incomplete.len() {
        edges.extend(stated.parent_edge(span));
        let of_span = |(_, to, _): &Edge| stated.layout.event_span[*to as usize] as usize == span;
        edges.extend(std::iter::from_fn(|| links.next_if(of_span)));
    }
    edges
}

fn program_edges(layout: &Layout) -> Vec<Edge> {
    let same_span = |&at: &u32| layout.event_span[at as usize] == layout.event_span[at as usize + 1];
    let last = (layout.event_span.len() as u32).saturating_sub(1);
    (0..last).filter(same_span).map(|at| (at, at + 1, EdgeKind::Program)).collect()
}

fn child_end_edges(store: &SpanStore, layout: &Layout, family: &Family, edges: &mut Vec<Edge>) {
    for span in store.iter() {
        let Some(parent) = family.parent(span.index()) else { continue };
        let (Some(end), Some(parent_end)) = (layout.end(span.index()), layout.end(parent)) else { continue };
        if ends_inside(family, store.span(parent), span) {
            edges.push((end, parent_end, EdgeKind::ChildEnd));
        }
    }
}

/// Orders the events of each process by its clock. Events at the same time stay unordered; if there
/// are several, an extra vertex separates them from the next ones, so that the number of edges stays linear.
/// Returns the number of vertices.
fn local_edges(
    store: &SpanStore,
    layout: &Layout,
    process: &[u32],
    processes: usize,
    resolutions: Option<&Resolutions>,
    edges: &mut Vec<Edge>,
) -> usize {
    let mut by_process: Vec<Vec<(u64, u32)>> = vec![Vec::new(); processes];
    let mut lateness = vec![0; processes];
    for span in store.iter() {
        lateness[process[span.index()] as usize] = resolutions.map_or(0, |known| known.lateness(span));
        let events = &mut by_process[process[span.index()] as usize];
        local_events(span, layout, |time, event| events.push((time, event)));
    }
    let mut vertices = layout.event_span.len() as u32;
    for (events, lateness) in by_process.iter_mut().zip(lateness) {
        events.sort_unstable();
        if lateness > 0 {
            coarse_edges(events, lateness, vertices, edges);
            vertices += events.len() as u32;
            continue;
        }
        let mut groups = events.chunk_by(|a, b| a.0 == b.0).peekable();
        while let Some(group) = groups.next() {
            let Some(next) = groups.peek() else { break };
            if let ([(_, from)], [(_, to)]) = (group, *next) {
                edges.push((*from, *to, EdgeKind::Local));
                continue;
            }
            let between = vertices;
            vertices += 1;
            edges.extend(group.iter().map(|(_, from)| (*from, between, EdgeKind::Local)));
            edges.extend(next.iter().map(|(_, to)| (between, *to, EdgeKind::Local)));
        }
    }
    vertices as usize
}

/// Orders sorted events that may each have happened `lateness` after their time. Each gets a vertex for its recorded time, from
/// `first_tick` on; these form a chain.
fn coarse_edges(events: &[(u64, u32)], lateness: u64, first_tick: u32, edges: &mut Vec<Edge>) {
    for (tick, &(time, event)) in (first_tick..).zip(events) {
        edges.push((tick, event, EdgeKind::Local));
        if tick > first_tick {
            edges.push((tick - 1, tick, EdgeKind::Local));
        }

        let next = events.partition_point(|(other, _)| *other <= time.saturating_add(lateness));
        if next < events.len() {
            edges.push((event, first_tick + next as u32, EdgeKind::Local));
        }
    }
}

/// Breaks all cycles. A component that late ends of server spans explain loses only its replies; any other loses all edges that
/// were derived from timestamps.
fn drop_contradictions(
    store: &SpanStore,
    family: &Family,
    layout: &Layout,
    vertices: usize,
    edges: &mut Vec<Edge>,
    problems: &mut Diagnoses,
) {
    let component = component_roots(vertices, edges.iter().map(|&(from, to, _)| (from, to)));
    let is_in_cycle = |&(from, to, _): &Edge| component[from as usize] == component[to as usize];
    let replying_span = |&(from, _, kind): &Edge| {
        let span = (kind == EdgeKind::ChildEnd).then(|| layout.event_span[from as usize] as usize)?;
        family.answered_client(store.span(span)).map(|_| span)
    };
    if !edges.iter().any(is_in_cycle) {
        return;
    }

    // Only a wrong clock explains a cycle that remains if each server replied as soon as it started.
    let relaxed = edges.iter().map(|edge| (replying_span(edge).map_or(edge.0, |span| layout.start(span)), edge.1));
    let remaining = component_roots(vertices, relaxed.clone());
    let contradictory: FixedBitSet = relaxed
        .filter(|&(from, to)| remaining[from as usize] == remaining[to as usize])
        .map(|(_, to)| component[to as usize] as usize)
        .collect();

    edges.retain(|edge| {
        let &(from, to, kind) = edge;
        if !kind.is_of_clocks() || !is_in_cycle(edge) {
            return true;
        }
        if !contradictory.contains(component[from as usize] as usize) {
            return replying_span(edge).is_none();
        }

        let event = [from, to].into_iter().find_map(|vertex| layout.event_span.get(vertex as usize));
        problems.note(TraceProblem::ContradictoryClock, event.map_or(0, |span| *span as usize));
        false
    });
}
