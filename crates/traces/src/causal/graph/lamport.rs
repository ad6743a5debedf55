//! The Lamport clocks of all events, computed without a graph: every edge follows from the spans, the links, and the order
//! of each process.
//!
//! An event is done when everything before it is done. The events of a process wait until all its earlier ones are done;
//! events at the same time do not wait for each other.

use super::stated::{Stated, local_events};
use crate::calls::waiting::ends_inside;
use crate::store::{Lists, SpanStore};
use fixedbitset::FixedBitSet;

/// Numbers of events and edges.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct OrderSize {
    pub events: usize,
    pub certain: usize,
    pub assumed: usize,
    /// The length of the longest causal chain, in events: the greatest Lamport clock.
    pub depth: u32,
}

/// The size of the causal order; `None` if it has a cycle. O(n log n) in spans, events and links.
pub(super) fn size(store: &SpanStore, stated: &Stated<'_>) -> Option<OrderSize> {
    let mut size = OrderSize { events: stated.layout.event_span.len(), ..OrderSize::default() };
    let mut clocks = Clocks::of_processes(store, stated, &mut size);
    let successors = clocks.other_edges(store, stated, &mut size);
    Some(OrderSize { depth: clocks.run(&successors)?, ..size })
}

/// The process of an event whose time says nothing.
const UNTIMED: u32 = u32::MAX;

struct Clocks {
    events: Vec<Pending>,
    /// Events by process and time.
    order: Vec<u32>,
    /// By position in `order`: whether its time is that of the previous one.
    is_tied: FixedBitSet,
    processes: Vec<ProcessClock>,
    /// Events that can be done now.
    ready: Vec<u32>,
}

/// How far an event has come.
#[derive(Clone, Copy)]
struct Pending {
    process: u32,
    /// How many things must be done before it.
    waits: u32,
    /// The greatest clock that is known to be before it. At first, that is the number of earlier times in its process.
    clock: u32,
}

/// How far a process has come.
#[derive(Clone, Copy, Default)]
struct ProcessClock {
    /// In `order`: the first event that has not begun, and the end of the process.
    next: u32,
    end: u32,
    /// Events at the current time that are not done.
    pending: u32,
    /// The greatest clock so far.
    clock: u32,
}

impl Clocks {
    /// Sorts the events of each process, and counts the edges that a graph needs for that.
    fn of_processes(store: &SpanStore, stated: &Stated<'_>, size: &mut OrderSize) -> Self {
        let mut events = vec![Pending { process: UNTIMED, waits: 0, clock: 0 }; size.events];
        let mut order = Vec::with_capacity(size.events);
        let mut is_tied = FixedBitSet::with_capacity(size.events);
        let mut processes = Vec::new();

        let by_process = Lists::new(stated.processes, stated.process.iter().copied().zip(0u32..));
        let mut timed = Vec::new();
        for (process, spans) in (0..).zip(by_process.iter()) {
            timed.clear();
            for &span in spans {
                local_events(store.span(span as usize), &stated.layout, |time, event| timed.push((time, event)));
            }
            sort_nearly_sorted(&mut timed);

            let next = order.len() as u32;
            let mut before = 0;
            for (clock, group) in (0..).zip(timed.chunk_by(|a, b| a.0 == b.0)) {
                size.assumed += match (before, group.len()) {
                    (0, _) => 0,
                    (1, 1) => 1,
                    // An extra point in time separates two groups.
                    (before, now) => before + now,
                };
                before = group.len();

                (1..group.len()).for_each(|at| is_tied.insert(order.len() + at));
                for &(_, event) in group {
                    order.push(event);
                    events[event as usize] = Pending { process, waits: 1, clock };
                }
            }
            processes.push(ProcessClock { next, end: order.len() as u32, ..ProcessClock::default() });
        }
        Self { events, order, is_tied, processes, ready: Vec::new() }
    }

    /// Counts the edges of spans, parents and links. Returns by event those that the order of its process does not imply.
    fn other_edges(&mut self, store: &SpanStore, stated: &Stated<'_>, size: &mut OrderSize) -> Lists<u32> {
        let Stated { layout, family, .. } = stated;
        let mut edges = Vec::new();
        for span in store.iter() {
            let at = span.index();
            for event in layout.start(at) + 1..layout.start(at + 1) {
                size.certain += 1;
                self.add_edge(event - 1, event, &mut edges);
            }

            let Some(parent) = family.parent(at) else { continue };
            size.certain += 1;
            self.add_edge(layout.start(parent), layout.start(at), &mut edges);
            if let (Some(end), Some(parent_end)) = (layout.end(at), layout.end(parent))
                && ends_inside(family, store.span(parent), span)
            {
                size.assumed += 1;
                self.add_edge(end, parent_end, &mut edges);
            }
        }

        for &(from, to, kind) in &stated.links {
            size.certain += usize::from(kind.is_certain());
            size.assumed += usize::from(!kind.is_certain());
            self.add_edge(from, to, &mut edges);
        }
        Lists::new(size.events, edges.iter().copied())
    }

    #[inline(always)]
    fn add_edge(&mut self, from: u32, to: u32, edges: &mut Vec<(u32, u32)>) {
        let earlier = self.events[from as usize];
        let later = &mut self.events[to as usize];
        if earlier.process != later.process || earlier.clock >= later.clock {
            later.waits += 1;
            edges.push((from, to));
        }
    }

    /// Does all events, and returns the greatest clock; `None` if some wait for each other.
    fn run(mut self, successors: &Lists<u32>) -> Option<u32> {
        self.ready = (0..).zip(&self.events).filter(|(_, event)| event.waits == 0).map(|(event, _)| event).collect();
        (0..self.processes.len()).for_each(|process| self.open(process));

        let (mut done, mut depth) = (0, 0);
        while let Some(event) = self.ready.pop() {
            let Pending { process, clock, .. } = self.events[event as usize];
            let clock = clock + 1;
            done += 1;
            depth = clock.max(depth);

            for &next in successors.of(event) {
                self.release(next, clock);
            }
            if let Some(own) = self.processes.get_mut(process as usize) {
                own.pending -= 1;
                own.clock = clock.max(own.clock);
                if own.pending == 0 {
                    self.open(process as usize);
                }
            }
        }
        (done == self.events.len()).then_some(depth)
    }

    /// Begins with the events of the next point in time of a process.
    #[inline(always)]
    fn open(&mut self, process: usize) {
        let ProcessClock { next: first, end, clock, .. } = self.processes[process];
        let mut next = first;
        while next < end && (next == first || self.is_tied.contains(next as usize)) {
            self.release(self.order[next as usize], clock);
            next += 1;
        }
        self.processes[process] = ProcessClock { next, end, pending: next - first, clock };
    }

    /// One of the things that an event waits for is done.
    #[inline(always)]
    fn release(&mut self, event: u32, clock: u32) {
        let pending = &mut self.events[event as usize];
        pending.clock = clock.max(pending.clock);
        pending.waits -= 1;
        if pending.waits == 0 {
            self.ready.push(event);
        }
    }
}

/// Sorts by time. A process writes its spans when they end, so an insertion sort usually moves each event by a few places.
fn sort_nearly_sorted(events: &mut [(u64, u32)]) {
    const MAX_MEAN_MOVES: usize = 32;

    let mut moves = 0;
    for next in 1..events.len() {
        let event = events[next];
        let mut place = next;
        while place > 0 && events[place - 1].0 > event.0 {
            events[place] = events[place - 1];
            place -= 1;
        }
        events[place] = event;

        moves += next - place;
        if moves > MAX_MEAN_MOVES * next {
            return events.sort_unstable();
        }
    }
}
