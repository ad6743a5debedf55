//! Counts the sides of several comparisons in one pass.
//!
//! The traces that are on the same side of each comparison are a *group*; for periods, that is some blocks of time. Each group is
//! summed once, and a side adds the sums of its groups:
//!
//! ```text
//! period A      ████████
//! period B          ████████
//! groups    00001111222233330000      A = 1 + 2, and its rest = 0 + 3
//! ```
//!
//! What the numbers mean is looked up afterwards, once for each note.

use super::Traffic;
use super::sums::{NoteTotal, Sums};
use crate::root_cause::calls::Few;
use crate::root_cause::calls::parties::Party;
use crate::root_cause::calls::request::Seen;
use crate::root_cause::facts::Fact;
use crate::root_cause::measures::point::Point;
use crate::root_cause::measures::timing::{Part, Place, Times};
use crate::root_cause::samples::Samples;
use crate::root_cause::share::Share;
use crate::root_cause::steps::{Actor, Note, Slots, Steps};
use causet_report::outcome::TimeWindow;
use causet_traces::calls::Operation;
use causet_traces::store::Sym;
use foldhash::fast::RandomState;
use indexmap::IndexMap;
use rayon::prelude::*;

/// The traces of one comparison. Both lists are by trace.
pub(in crate::root_cause) struct Division {
    pub sides: Vec<Option<usize>>,
    /// Those of an [`Evening`](super::Evening).
    pub weights: Vec<f64>,
}

impl Division {
    fn side(&self, trace: usize) -> Option<usize> {
        self.sides[trace].filter(|_| self.weights[trace] > 0.0)
    }
}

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

impl Extent<'_> {
    fn has(self, steps: &Steps, trace: usize) -> bool {
        steps.traces[trace].root.is_some() && self.peers.is_none_or(|sample| sample[trace])
    }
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

impl Traffic {
    /// The first `N` sides of each division.
    pub(in crate::root_cause) fn count<const N: usize>(
        steps: &Steps,
        divisions: &[Division],
        extent: Extent<'_>,
    ) -> Vec<[Self; N]> {
        let mut sides = Self::count_sides(steps, divisions, N, extent).into_iter();
        divisions.iter().map(|_| std::array::from_fn(|_| sides.next().expect("each side was counted"))).collect()
    }

    fn count_sides(steps: &Steps, divisions: &[Division], sides: usize, extent: Extent<'_>) -> Vec<Self> {
        let slots = Slots::new(&steps.notes, |note, add| sets(steps, extent, note, add));
        let sample_sizes = Vec::from_iter(slots.keys.iter().map(|set| match set {
            Tallied::Spans(_) | Tallied::Affected(_) => 0,
            _ => Samples::share_of(extent.parts) as u32,
        }));
        let empty = || Sums::empty(steps, &sample_sizes);

        let groups = groups(steps, divisions, extent);
        let sums = (0..groups.len()).into_par_iter().map(|group| empty().with_requests(steps, &slots, &groups[group]));
        let unions = (0..divisions.len() * sides).map(|at| {
            let members = groups.keys().enumerate().filter(|(_, side_in)| side_in[at / sides] == Some(at % sides));
            members.map(|(group, _)| group).collect()
        });
        let sums = Sums::of_unions(sums.collect(), &Vec::from_iter(unions), empty);

        let counted = sums.into_par_iter().enumerate().map(|(at, sums)| {
            let mut traffic = Traffic::of_traces(steps, &divisions[at / sides], at % sides, extent);
            traffic.add_sums(steps, &slots, sums, extent);

            // With text for symbols, it can be compared with the traffic of other stores.
            let mut named = Self::default();
            named.add(traffic, |sym| steps.text(sym).to_owned());
            named.timings.values_mut().for_each(Times::trim);
            named
        });
        counted.collect()
    }
}

/// The positions of the requests, by their side in each division.
type Groups = IndexMap<Few<Option<usize>>, Vec<usize>, RandomState>;

fn groups(steps: &Steps, divisions: &[Division], extent: Extent<'_>) -> Groups {
    let mut groups = Groups::default();
    for (at, request) in steps.facts.requests.iter().enumerate().filter(|(_, of)| extent.has(steps, of.trace)) {
        let sides: Few<_> = divisions.iter().map(|division| division.side(request.trace)).collect();
        if sides.iter().any(Option::is_some) {
            groups.entry(sides).or_default().push(at);
        }
    }
    groups
}

impl Traffic<Sym> {
    /// What is known of a side without its facts.
    fn of_traces(steps: &Steps, division: &Division, side: usize, extent: Extent<'_>) -> Self {
        let mut traffic =
            Self { clusters: steps.clusters.clone(), locations: steps.locations.clone(), ..Self::default() };
        for (at, trace) in steps.traces.iter().enumerate().filter(|(at, _)| division.side(*at) == Some(side)) {
            let start = trace.start.unwrap_or(0);
            traffic.traces = traffic.traces.and(TimeWindow { traces: 1, start_ns: start, end_ns: start });
            if extent.has(steps, at) {
                traffic.represented =
                    traffic.represented.saturating_add((division.weights[at] * 1000.0).round() as u64);
            }
        }
        traffic
    }

    fn add_sums(&mut self, steps: &Steps, slots: &Slots<Tallied>, sums: Sums, extent: Extent<'_>) {
        for (note, fact) in sums.errors {
            self.add_error(&steps.notes[note], &steps.facts.span(fact), fact.value);
        }

        let mut sizes: Vec<Share> =
            sums.sets.iter().map(|set| Share { requests: set.requests.into(), ..Share::default() }).collect();
        for (note, total) in sums.notes.into_iter().enumerate().filter(|(_, total)| total.count > 0) {
            let facts = Share { all: total.count, example: Some(total.example), ..Share::default() };
            slots.of(note).for_each(|set| sizes[set].merge(facts));
            self.add_note(&steps.notes[note], total, extent);
        }
        for (set, sample) in sums.samples.into_iter().enumerate().filter(|(set, _)| sizes[*set].all > 0) {
            self.add_set(steps, slots.keys[set], sizes[set], sample);
        }
    }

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
                is_entry,
                version,
                worker,
                waits_for_worker,
                ..
            }) => {
                self.names.insert([service, span_name]);
                self.works.extend((name != span_name).then_some([name, span_name]));
                if is_entry {
                    *self.entries.entry(service).or_default() += count;
                }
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
