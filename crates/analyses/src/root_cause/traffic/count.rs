//! Adds up the facts of requests.
//!
//! The loop over the facts only counts numbers, and notes which facts belong to a sample. What the numbers mean is looked up
//! afterwards, once for each note.

use super::Traffic;
use crate::calls::Operation;
use crate::outcome::TimeWindow;
use crate::root_cause::calls::parties::Party;
use crate::root_cause::calls::request::Seen;
use crate::root_cause::facts::Fact;
use crate::root_cause::measures::point::Point;
use crate::root_cause::measures::timing::{Part, Place, Times};
use crate::root_cause::samples::Samples;
use crate::root_cause::share::Share;
use crate::root_cause::steps::{Actor, Note, Slots, Steps};
use crate::store::Sym;

/// The facts of so many requests fit into the nearest cache.
const PRELOADED_REQUESTS: usize = 32;

/// How much to count.
#[derive(Clone, Copy)]
pub(in crate::root_cause) struct Extent<'a> {
    /// The traces are one of so many parts into which a hash divides all, and their samples have only that share.
    pub parts: usize,
    /// By trace: whether it is looked at to compare instances. That needs only times and failures.
    pub peers: Option<&'a [bool]>,
    /// Whether bad requests are compared with good ones. That needs no instances and no early ends.
    pub is_by_outcome: bool,
}

/// Whose spans a share is of.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
enum Whose {
    All,
    Operation(Operation),
    Worker(Operation, Party<Sym>),
    Caller(Operation, Sym),
    Service(Sym),
    Node(Party<Sym>, Sym),
    Stops(Point<Sym>),
    Sequential(Operation),
}

/// A set of facts that is counted.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
enum Tallied {
    Spans(Whose),
    Affected(Whose),
    Runs(Operation),
    Roots([Sym; 2]),
    Arrivals,
    Times((Place<Sym>, Part, Sym)),
}

fn add_share(add: &mut dyn FnMut(Tallied), whose: Whose, is_affected: bool) {
    add(Tallied::Spans(whose));
    if is_affected {
        add(Tallied::Affected(whose));
    }
}

/// The sets to which the facts with a note belong.
fn sets(steps: &Steps, extent: Extent<'_>, note: &Note, add: &mut dyn FnMut(Tallied)) {
    let is_over_time = extent.peers.is_none() && !extent.is_by_outcome;
    match *note {
        Note::Step(Actor { operation, party, worker, request, is_origin, .. }) => {
            let has_caller = party.instance != Sym::EMPTY && party != worker;
            let all = [
                Whose::All,
                Whose::Operation(operation),
                Whose::Worker(operation, worker),
                Whose::Service(worker.service),
            ];
            for whose in all.into_iter().chain(has_caller.then_some(Whose::Caller(operation, party.instance))) {
                add_share(add, whose, is_origin);
            }
            if steps.clusters.contains(&operation.service) {
                add_share(add, Whose::Node(party, operation.name), false);
            }
            let runs = extent.peers.is_none().then_some(Tallied::Runs(operation));
            runs.into_iter().chain(request.map(|name| Tallied::Roots([operation.service, name]))).for_each(add);
        }
        Note::Arrived => add(Tallied::Arrivals),
        Note::Measured(gauge) => {
            let parts = gauge.parts().into_iter().flatten().filter(|(_, part, _)| match part {
                Part::All => true,
                Part::Site(_) => !extent.is_by_outcome,
                Part::Amount => extent.peers.is_none(),
            });
            parts.map(Tallied::Times).for_each(add);
        }
        Note::Reached(arrival) if is_over_time && let Some(stops) = arrival.stops => {
            add_share(add, Whose::Stops(arrival.point), stops);
        }
        Note::Called(of, succession) if is_over_time => add_share(add, Whose::Sequential(of), succession.is_sequential),
        _ => {}
    }
}

/// The requests with facts of one set.
#[derive(Clone, Copy)]
struct RequestCount {
    last: u32,
    requests: u32,
    /// The facts of so many are kept.
    kept: u32,
}

/// The facts with one note.
#[derive(Clone, Copy)]
struct NoteTotal {
    count: u64,
    sum: u64,
    /// The smallest trace id and span id.
    example: (u128, u64),
    /// Whether its facts are looked at one by one.
    is_error: bool,
}

/// The counts of one window.
struct Counter {
    traffic: Traffic<Sym>,
    totals: Vec<NoteTotal>,
    /// By set.
    requests: Vec<RequestCount>,
    kept: Vec<Vec<Fact>>,
}

impl Traffic {
    /// Counts the traces of several windows. `weights` are those of an [`Evening`](super::Evening).
    pub(in crate::root_cause) fn count<const N: usize>(
        steps: &Steps,
        window: impl Fn(usize) -> Option<usize>,
        weights: &[f64],
        extent: Extent<'_>,
    ) -> [Self; N] {
        let slots = Slots::new(&steps.notes, |note, add| sets(steps, extent, note, add));
        let mut counters: [Counter; N] = std::array::from_fn(|_| Counter::new(steps, &slots, extent));

        let mut windows = vec![None; steps.traces.len()];
        for (at, trace) in steps.traces.iter().enumerate() {
            let Some(window) = window(at).filter(|window| *window < N && weights[at] > 0.0) else { continue };
            let (traffic, start) = (&mut counters[window].traffic, trace.start.unwrap_or(0));
            traffic.traces = traffic.traces.and(TimeWindow { traces: 1, start_ns: start, end_ns: start });
            if trace.root.is_some() && extent.peers.is_none_or(|sample| sample[at]) {
                traffic.represented = traffic.represented.saturating_add((weights[at] * 1000.0).round() as u64);
                windows[at] = Some(window);
            }
        }

        let window_of = |request: usize| windows[steps.facts.requests[request].trace];
        let requests: Vec<usize> = (0..steps.facts.requests.len()).filter(|at| window_of(*at).is_some()).collect();
        for batch in requests.chunks(PRELOADED_REQUESTS) {
            steps.facts.preload(batch);
            for &request in batch {
                window_of(request).into_iter().for_each(|window| counters[window].add(steps, &slots, request));
            }
        }
        counters.map(|counter| counter.finish(steps, &slots, extent))
    }
}

impl Counter {
    fn new(steps: &Steps, slots: &Slots<Tallied>, extent: Extent<'_>) -> Self {
        let requests = slots.keys.iter().map(|set| {
            let kept = match set {
                Tallied::Spans(_) | Tallied::Affected(_) => 0,
                _ => Samples::share_of(extent.parts) as u32,
            };
            RequestCount { last: u32::MAX, requests: 0, kept }
        });
        let totals = steps.notes.iter().map(|note| NoteTotal {
            count: 0,
            sum: 0,
            example: (u128::MAX, u64::MAX),
            is_error: matches!(note, Note::Failed { .. } | Note::PassedDown(_)),
        });
        Self {
            traffic: Traffic {
                clusters: steps.clusters.clone(),
                locations: steps.locations.clone(),
                ..Traffic::default()
            },
            totals: totals.collect(),
            requests: requests.collect(),
            kept: vec![Vec::new(); slots.keys.len()],
        }
    }

    fn add(&mut self, steps: &Steps, slots: &Slots<Tallied>, request: usize) {
        let trace_id = steps.facts.requests[request].trace_id;
        for (note, fact) in steps.facts.of(request) {
            let total = &mut self.totals[note];
            total.count += 1;
            total.sum = total.sum.saturating_add(fact.value);
            if trace_id <= total.example.0 {
                total.example = total.example.min((trace_id, steps.facts.span(fact).span));
            }

            for set in slots.of(note) {
                let counted = &mut self.requests[set];
                counted.requests += u32::from(counted.last != fact.request);
                counted.last = fact.request;
                if counted.requests <= counted.kept {
                    self.kept[set].push(fact);
                }
            }
            if total.is_error {
                self.traffic.add_error(&steps.notes[note], &steps.facts.span(fact), fact.value);
            }
        }
    }

    fn finish(self, steps: &Steps, slots: &Slots<Tallied>, extent: Extent<'_>) -> Traffic {
        let Self { mut traffic, totals, requests, kept } = self;
        let mut sizes: Vec<Share> =
            requests.iter().map(|set| Share { requests: set.requests.into(), ..Share::default() }).collect();
        for (note, total) in totals.into_iter().enumerate().filter(|(_, total)| total.count > 0) {
            let facts = Share { all: total.count, example: Some(total.example), ..Share::default() };
            slots.of(note).for_each(|set| sizes[set].merge(facts));
            traffic.add_note(&steps.notes[note], total, extent);
        }
        for (set, kept) in kept.into_iter().enumerate().filter(|(set, _)| sizes[*set].all > 0) {
            traffic.add_set(steps, slots.keys[set], sizes[set], kept);
        }

        // With text for symbols, it can be compared with the traffic of other stores.
        let mut named = Traffic::default();
        named.add(traffic, |sym| steps.text(sym).to_owned());
        named.timings.values_mut().for_each(Times::trim);
        named
    }
}

impl Traffic<Sym> {
    fn add_callee(&mut self, caller: Sym, callee: Sym) {
        if callee != caller {
            self.callees.entry(caller).or_default().insert(callee);
        }
    }

    fn add_note(&mut self, note: &Note, NoteTotal { count, sum, .. }: NoteTotal, extent: Extent<'_>) {
        match *note {
            Note::Step(Actor {
                operation: Operation { service, name, .. },
                span_name,
                version,
                worker,
                waits_for_worker,
                ..
            }) => {
                self.names.insert([service, span_name]);
                self.works.extend((name != span_name).then_some([name, span_name]));
                if let Some(version) = version {
                    *self.versions.entry([service, version]).or_default() += count;
                }
                if waits_for_worker {
                    self.add_callee(service, worker.service);
                }
            }
            Note::Reached(arrival) if extent.peers.is_none() && (arrival.is_direct || !extent.is_by_outcome) => {
                self.points.entry(arrival.point).or_default().add_arrivals(&arrival, count, sum);
            }
            Note::Called(of, succession) => self.runs.entry(of).or_default().add(succession, count, sum),
            Note::Awaited { caller, callee } => self.add_callee(caller, callee),
            Note::Succeeded(name, party) => _ = self.inner_successes.insert((name, party), count),
            _ => {}
        }
    }

    fn add_set(&mut self, steps: &Steps, set: Tallied, size: Share, kept: Vec<Fact>) {
        let samples = match set {
            Tallied::Spans(whose) => return self.share(whose).merge(Share { example: None, ..size }),
            Tallied::Affected(whose) => {
                let Share { all: some, requests: affected_requests, example, .. } = size;
                return self.share(whose).merge(Share { some, affected_requests, example, ..Share::default() });
            }
            Tallied::Runs(of) => &mut self.runs.entry(of).or_default().durations,
            Tallied::Roots(request) => self.roots.entry(request).or_default(),
            Tallied::Arrivals => &mut self.arrivals,
            Tallied::Times((place, part, name)) => {
                let times = self.timings.entry(place).or_default();
                match part {
                    Part::All => &mut times.all,
                    Part::Site(end) => times.sites.entry((end, name)).or_default(),
                    Part::Amount => times.amounts.entry(name).or_default(),
                }
            }
        };
        *samples = Samples::new(size.all, &steps.facts, kept);
    }

    fn add_error(&mut self, note: &Note, seen: &Seen, delay_ns: u64) {
        match *note {
            Note::Failed { of, worker, failure } => {
                self.failures.entry(of).or_default().add_failure(seen, worker, &failure, delay_ns);
            }
            Note::PassedDown(of) => self.failures.entry(of).or_default().add_passed_down(seen),
            _ => {}
        }
    }

    fn share(&mut self, whose: Whose) -> &mut Share {
        match whose {
            Whose::All => &mut self.all_failures,
            Whose::Operation(of) => &mut self.failures.entry(of).or_default().share,
            Whose::Worker(of, worker) => self.failures.entry(of).or_default().workers.entry(worker).or_default(),
            Whose::Caller(of, caller) => self.failures.entry(of).or_default().callers.entry(caller).or_default(),
            Whose::Service(service) => self.service_failures.entry(service).or_default(),
            Whose::Node(node, work) => self.work.entry((node, work)).or_default(),
            Whose::Stops(point) => &mut self.points.entry(point).or_default().stops,
            Whose::Sequential(of) => &mut self.runs.entry(of).or_default().sequential,
        }
    }
}
