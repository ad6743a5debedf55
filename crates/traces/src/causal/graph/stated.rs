//! What spans state about their order: their parents and links. Timestamps only give hints for the rest.
//!
//! A cycle of parents or links is broken data: its edges are removed.

use super::EdgeKind;
use super::problems::look_at_all;
use crate::calls::{Family, Missing, linked_spans};
use crate::causal::diagnose::{Diagnoses, TraceProblem};
use crate::store::{ClockId, SpanStore, StoredSpan};
use causet_checkers::order::component_roots;
use foldhash::{HashMap, HashMapExt};

/// From one event to a later one.
pub(super) type Edge = (u32, u32, EdgeKind);

/// The events of each span, and what spans state about their order.
pub(super) struct Stated<'a> {
    pub layout: Layout,
    /// By span: its process.
    pub process: Vec<u32>,
    pub processes: usize,
    pub family: &'a Family,
    /// From linked spans, by the span that has the link.
    pub links: Vec<Edge>,
    /// By span: whether its parent or a linked span is missing or ignored.
    pub incomplete: Vec<bool>,
    pub problems: Diagnoses,
}

impl<'a> Stated<'a> {
    /// O(spans, events and links).
    pub(super) fn new(store: &SpanStore, family: &'a Family) -> Self {
        let (process, processes) = processes(store, family);
        let mut stated = Self {
            layout: Layout::new(store),
            process,
            processes,
            family,
            links: Vec::new(),
            incomplete: vec![false; store.len()],
            problems: Diagnoses::default(),
        };
        stated.find_origins(store);
        stated.break_link_cycles();
        look_at_all(store, family, &mut stated.problems);
        stated
    }

    /// Finds linked spans, and notes the parents and links that lead nowhere.
    fn find_origins(&mut self, store: &SpanStore) {
        let Self { layout, process, family, links, incomplete, problems, .. } = self;
        family.duplicates.iter().for_each(|&span| problems.note(TraceProblem::DuplicateId, span as usize));
        let all_linked = linked_spans(store);
        for span in store.iter() {
            let at = span.index();
            let mut nowhere = |problem: TraceProblem| {
                problems.note(problem, at);
                incomplete[at] = true;
            };
            let missing = Missing::of(span, family, &all_linked);
            if missing.parent {
                nowhere(if family.is_circular(span) { TraceProblem::Cycle } else { TraceProblem::MissingParent });
            }
            let missing_links = span.links_with_context().count() - all_linked.of(at as u32).len();
            (0..missing_links).for_each(|_| nowhere(TraceProblem::MissingLink));

            for linked in all_linked.of(at as u32).iter().map(|linked| *linked as usize) {
                if linked == at {
                    nowhere(TraceProblem::Cycle);
                    continue;
                }
                let from = layout.start(linked);
                links.extend(layout.end(at).map(|end| (from, end, EdgeKind::Link)));
                // By one clock, the link was added after the start.
                let is_late = process[linked] == process[at] && store.span(linked).start() > span.start();
                links.extend((!is_late).then(|| (from, layout.start(at), EdgeKind::LinkStart)));
            }

            // A message without a context is no damage, but any span may have sent it.
            incomplete[at] |= span.links().any(|link| !link.has_context());
        }
    }

    /// The edge from the start of a span's parent.
    pub(super) fn parent_edge(&self, span: usize) -> Option<Edge> {
        let parent = self.family.parent(span)?;
        Some((self.layout.start(parent), self.layout.start(span), EdgeKind::Parent))
    }

    /// Removes the assumed link edges in each cycle of parents and links. Certain link edges lead to ends, so that no cycle
    /// contains one.
    fn break_link_cycles(&mut self) {
        let is_assumed = |edge: &&Edge| edge.2 == EdgeKind::LinkStart;
        if !self.links.iter().any(|edge| is_assumed(&edge)) {
            return;
        }
        let vertices = self.layout.event_span.len();
        let parents = (0..self.incomplete.len()).filter_map(|span| self.parent_edge(span));
        let considered = parents.chain(self.links.iter().filter(is_assumed).copied());
        let component = component_roots(vertices, considered.map(|(from, to, _)| (from, to)));
        let Self { layout, links, incomplete, problems, .. } = self;
        links.retain(|&(from, to, kind)| {
            let keep = kind != EdgeKind::LinkStart || component[from as usize] != component[to as usize];
            if !keep {
                let span = layout.event_span[to as usize] as usize;
                problems.note(TraceProblem::Cycle, span);
                incomplete[span] = true;
            }
            keep
        });
    }
}

/// Which vertices are the events of each span.
pub(super) struct Layout {
    pub first_event: Vec<u32>,
    pub event_span: Vec<u32>,
    pub unended: Vec<bool>,
}

impl Layout {
    fn new(store: &SpanStore) -> Self {
        let mut layout = Self {
            first_event: Vec::with_capacity(store.len() + 1),
            event_span: Vec::with_capacity(store.len() * 2),
            unended: Vec::with_capacity(store.len()),
        };
        layout.first_event.push(0);
        for span in store.iter() {
            let unended = span.end() == 0;
            let events = 1 + span.events().len() + usize::from(!unended);
            layout.event_span.extend(std::iter::repeat_n(span.index() as u32, events));
            layout.first_event.push(u32::try_from(layout.event_span.len()).expect("fewer than 2^32 events"));
            layout.unended.push(unended);
        }
        layout
    }

    #[inline]
    pub(super) fn start(&self, span: usize) -> u32 {
        self.first_event[span]
    }

    #[inline]
    pub(super) fn end(&self, span: usize) -> Option<u32> {
        (!self.unended[span]).then(|| self.first_event[span + 1] - 1)
    }
}

/// By span: the number of its clock, which orders the events of a process. Also returns how many there are.
fn processes(store: &SpanStore, family: &Family) -> (Vec<u32>, usize) {
    let mut numbers: HashMap<ClockId, u32> = HashMap::new();
    let mut number = |clock: ClockId| {
        let next = numbers.len() as u32;
        *numbers.entry(clock).or_insert(next)
    };
    let of_resource: Vec<u32> = store.process_identities().iter().map(|process| number(process.clock)).collect();

    // Only the clock of a device varies within a resource.
    let devices = family.devices(store);
    let by_span = store
        .iter()
        .map(
            |span| if devices.has(span) { number(family.clock(span)) } else { of_resource[span.resource_id().index()] },
        )
        .collect();
    (by_span, numbers.len())
}

/// Passes on the events of a span that can be ordered by the clock of its process.
#[inline(always)]
pub(super) fn local_events(span: StoredSpan<'_>, layout: &Layout, mut take: impl FnMut(u64, u32)) {
    // A span with invalid times says nothing about the order in its process.
    if span.start() == 0 || (span.end() != 0 && span.end() < span.start()) {
        return;
    }
    let first = layout.start(span.index());
    let mut latest = span.start();
    take(latest, first);
    for (at, event) in span.events().enumerate() {
        // Program order takes precedence over an event's timestamp.
        if event.time >= latest {
            latest = event.time;
            take(latest, first + 1 + at as u32);
        }
    }
    if let Some(end) = layout.end(span.index())
        && span.end() >= latest
    {
        take(span.end(), end);
    }
}
