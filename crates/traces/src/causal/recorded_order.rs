//! The order that only recorded vector clocks show, because the message between two spans was not traced.
//!
//! ```text
//! shop  |- send -|                    vc.shop=2
//! bank              |- receive -|     vc.shop=2 vc.bank=1
//! ```
//!
//! No parent or link joins these spans, but the bank has seen the shop's event. So a path may have one step from an event to
//! another one with a greater clock. Such a step is assumed, since the clocks may be wrong, and since a span doesn't say at which
//! of its events it read its clock. That clock is taken for the start's. The last clock of a span without children also stands
//! for its end, because the span is then a single step of its process.
//!
//! The clocks never overrule the traces. Exact events have all their messages, so there the clocks only bridge missing events.

use super::Order;
use super::exact::ExactEvent;
use super::extent::{Extent, Standing, Truth, stand};
use super::graph::{CausalGraph, EventId};
use super::recorded_clocks::{Reader, Vector};
use crate::store::SpanStore;
use causet_report::outcome::ClockEntry;
use std::collections::BTreeMap;

/// An event with a recorded vector clock.
pub(super) struct Clocked {
    pub span: usize,
    pub event: u32,
    /// The last event of the span that the clock stands for.
    pub until: u32,
    clock: Vector,
}

#[derive(Clone, Copy)]
enum Direction {
    Past,
    Future,
}

impl Direction {
    fn opposite(self) -> Self {
        match self {
            Self::Past => Self::Future,
            Self::Future => Self::Past,
        }
    }

    /// Whether the second clock lies strictly in this direction from the first.
    fn leads(self, from: &Clocked, to: &Clocked) -> bool {
        match self {
            Self::Past => to.clock < from.clock,
            Self::Future => from.clock < to.clock,
        }
    }

    /// The event from which a step between two clocks leaves in this direction.
    fn exit(self, clocked: &Clocked) -> u32 {
        match self {
            Self::Past => clocked.event,
            Self::Future => clocked.until,
        }
    }
}

/// By event: whether the clocks put it before or after one event.
struct Reach {
    event: u32,
    past: Vec<bool>,
    future: Vec<bool>,
}

/// What the recorded clocks say about one span or event.
pub(super) struct RecordedOrder<'a> {
    traced: &'a Order,
    subject: Extent,
    clocked: Vec<Clocked>,
    processes: BTreeMap<u32, String>,
    /// For the first and the last event of the subject.
    reaches: Vec<Reach>,
}

impl<'a> RecordedOrder<'a> {
    /// `None` if no vector clock is recorded. O(edges + clocks × processes).
    pub(super) fn of(store: &SpanStore, traced: &'a Order, subject: Extent) -> Option<Self> {
        let mut reader = Reader::new(store)?;
        let clocked: Vec<Clocked> = match traced {
            Order::Rebuilt(graph) => clocks_of_spans(graph, store, &mut reader),
            Order::Exact(order) => {
                let with_clock = |exact: ExactEvent| {
                    let clock = reader.vector(order.attributes_of(exact))?;
                    let event = exact.index() as u32;
                    Some(Clocked { span: order.span(exact), event, until: event, clock })
                };
                order.events().filter_map(with_clock).collect()
            }
        };
        if clocked.is_empty() {
            return None;
        }

        let mut order = Self { traced, subject, clocked, processes: reader.into_names(), reaches: Vec::new() };
        for event in [subject.first, subject.last] {
            let past = order.reached(subject.span, event, Direction::Past);
            let future = order.reached(subject.span, event, Direction::Future);
            order.reaches.push(Reach { event, past, future });
        }
        Some(order)
    }

    /// How the subject is related to another extent. `by_traces` says whether one event is before another without the clocks.
    pub(super) fn standing(&self, other: Extent, by_traces: impl Fn(u32, u32) -> Truth) -> Standing {
        stand(self.subject, other, |a, b| self.before(a, b, &by_traces))
    }

    /// Whether one event is before another by the traces or by the clocks. One of the two must be an end of the subject.
    pub(super) fn before(&self, a: u32, b: u32, by_traces: impl Fn(u32, u32) -> Truth) -> Truth {
        let traced = by_traces(a, b);
        let is_exact = matches!(self.traced, Order::Exact(_));
        let is_refuted = is_exact && traced == Truth::No || by_traces(b, a) == Truth::Yes;

        // Clocks that order two events both ways are wrong.
        if self.shows(a, b) && !self.shows(b, a) && !is_refuted { Truth::Yes } else { traced }
    }

    fn shows(&self, a: u32, b: u32) -> bool {
        self.reaches
            .iter()
            .any(|reach| reach.event == a && reach.future[b as usize] || reach.event == b && reach.past[a as usize])
    }

    /// The two clocks between which a path steps, from event `a` of one extent to event `b` of the other.
    pub(super) fn step(&self, [first, second]: [Extent; 2], a: u32, b: u32) -> Option<[&Clocked; 2]> {
        let targets = self.nearest(second.span, b, Direction::Past);
        self.nearest(first.span, a, Direction::Future).into_iter().find_map(|source| {
            let target = targets.iter().find(|target| Direction::Future.leads(source, target))?;
            Some([source, *target])
        })
    }

    /// The entries of a clock, with the names of their processes.
    pub(super) fn entries(&self, clocked: &Clocked) -> Vec<ClockEntry> {
        clocked.clock.iter().map(|(key, seq)| ClockEntry { lane: self.processes[key].clone(), seq }).collect()
    }

    /// By event: whether a path with one step between two clocks leads to it from an event of a span.
    fn reached(&self, span: usize, event: u32, direction: Direction) -> Vec<bool> {
        let nearest = self.nearest(span, event, direction);
        let beyond = self.clocked.iter().filter(|to| nearest.iter().any(|from| direction.leads(from, to)));
        self.closure(beyond.map(|to| direction.opposite().exit(to)).collect(), direction)
    }

    /// The first clocks that the traces lead to from an event of a span. They are concurrent, so there is at most one per process.
    fn nearest(&self, span: usize, event: u32, direction: Direction) -> Vec<&Clocked> {
        let traced = self.closure(vec![event], direction);
        let candidates = self.clocked.iter().filter(|clocked| traced[direction.exit(clocked) as usize]);

        // Among equal clocks, the span's own is the best evidence.
        let (own, others): (Vec<_>, Vec<_>) = candidates.partition(|clocked| clocked.span == span);
        let mut nearest: Vec<&Clocked> = Vec::new();
        for candidate in own.into_iter().chain(others) {
            if !nearest.iter().any(|kept| kept.clock == candidate.clock || direction.leads(kept, candidate)) {
                nearest.retain(|kept| !direction.leads(candidate, kept));
                nearest.push(candidate);
            }
        }
        nearest
    }

    /// By event: whether it is one of these, or the causal graph leads to it from one. Exact events have clocks of their own.
    fn closure(&self, mut todo: Vec<u32>, direction: Direction) -> Vec<bool> {
        let vertices = match self.traced {
            Order::Exact(order) => order.len(),
            Order::Rebuilt(graph) => graph.vertices(),
        };

        let mut seen = vec![false; vertices];
        while let Some(vertex) = todo.pop() {
            let is_new = !std::mem::replace(&mut seen[vertex as usize], true);
            if is_new && let Order::Rebuilt(graph) = self.traced {
                match direction {
                    Direction::Past => todo.extend(graph.predecessors(EventId(vertex)).map(|(next, _)| next.0)),
                    Direction::Future => todo.extend(graph.successors(EventId(vertex)).map(|(next, _)| next.0)),
                }
            }
        }
        seen
    }
}

fn clocks_of_spans(graph: &CausalGraph, store: &SpanStore, reader: &mut Reader<'_>) -> Vec<Clocked> {
    let mut clocked = Vec::new();
    for span in store.iter() {
        let known = clocked.len();
        let attributes = std::iter::once(span.attributes()).chain(span.events().map(|event| event.attributes));
        for (EventId(event), rows) in graph.events_of(span.index()).zip(attributes) {
            clocked.extend(reader.vector(rows).map(|clock| Clocked { span: span.index(), event, until: event, clock }));
        }

        if let Some(last) = clocked[known..].last_mut()
            && let Some(end) = graph.end(span.index())
            && graph.family().children(span.index()).is_empty()
        {
            last.until = end.0;
        }
    }
    clocked
}
