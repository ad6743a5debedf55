//! Durations, early ends and failures in each block of a timeline, as sums: all that the search for a period needs.

use super::division::Timeline;
use super::{Census, Moments};
use crate::change::RESOLUTION_MS;
use crate::root_cause::add_all;
use crate::root_cause::draw::Thinning;
use crate::root_cause::measures::point::Point;
use crate::root_cause::measures::timing::{Gauge, Place};
use crate::root_cause::significance::MIN_REQUESTS;
use crate::root_cause::steps::{Actor, Note, Slots};
use causet_checkers::order::Sort;
use causet_traces::calls::Operation;
use causet_traces::store::Sym;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// What is followed over time. Higher values are worse.
#[derive(Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) enum Subject<T> {
    /// At a place, on one instance; the empty one stands for all.
    Time(Place<T>, T),
    /// Of whole requests, by service and name. Additional calls only show here.
    Duration([T; 2]),
    Stops(Point<T>),
    /// Whether an operation makes its calls one after the other.
    Sequential(Operation<T>),
    Failures(Operation<T>),
    /// Whether any span of a service failed. A new operation that always fails only shows here.
    AnyFailure(T),
}

impl<T> Subject<T> {
    fn map<U>(self, of: impl Fn(T) -> U) -> Subject<U> {
        match self {
            Self::Time(place, instance) => Subject::Time(place.map(&of), of(instance)),
            Self::Duration(root) => Subject::Duration(root.map(of)),
            Self::Stops(point) => Subject::Stops(point.map(of)),
            Self::Sequential(operation) => Subject::Sequential(operation.map(of)),
            Self::Failures(operation) => Subject::Failures(operation.map(of)),
            Self::AnyFailure(service) => Subject::AnyFailure(of(service)),
        }
    }

    pub(crate) fn is_of_failures(&self) -> bool {
        matches!(self, Self::Failures(_) | Self::AnyFailure(_))
    }

    /// Whether the values are shares of spans, and not the logarithms of durations.
    pub(crate) fn is_share(&self) -> bool {
        !matches!(self, Self::Time(..) | Self::Duration(_))
    }
}

/// One value for each request.
#[derive(Default, Serialize, Deserialize)]
pub(crate) struct Series {
    /// Summed by block. A block may occur several times.
    pub blocks: Vec<(u32, Moments)>,
    /// The logarithms of the durations of the requests.
    pub requests: Moments,
}

impl Series {
    /// Whether it could have two levels.
    pub(crate) fn is_testable(&self) -> bool {
        let all = Moments::total(&self.blocks);
        all.count >= 2.0 * MIN_REQUESTS as f64 && all.deviations() > 0.0
    }
}

fn log_ms(ns: f64) -> f64 {
    (ns / 1e6 + RESOLUTION_MS).ln()
}

#[derive(Default, Serialize, Deserialize)]
pub(crate) struct Blocks(pub BTreeMap<Subject<String>, Series>);

/// A series while it is counted. The spans of a request must be added one after the other.
#[derive(Default)]
struct Counting {
    series: Series,
    /// The last request, with its block, and the sum and number of its values.
    request: u32,
    block: u32,
    sum: f64,
    spans: u32,
}

impl Counting {
    fn end_request(&mut self, subject: &Subject<Sym>) {
        if self.spans > 0 {
            let mean = std::mem::take(&mut self.sum) / f64::from(std::mem::take(&mut self.spans));
            let value = Moments::of(match subject {
                Subject::Time(..) | Subject::Duration(_) => log_ms(mean),
                Subject::Stops(_) | Subject::Sequential(_) | Subject::Failures(_) => mean,
                Subject::AnyFailure(_) => f64::from(mean > 0.0),
            });
            match self.series.blocks.last_mut() {
                Some((block, sums)) if *block == self.block => *sums = sums.plus(value),
                _ => self.series.blocks.push((self.block, value)),
            }
        }
    }
}

/// The series to which the facts with a note belong.
fn subjects(note: &Note, add: &mut dyn FnMut(Subject<Sym>)) {
    match *note {
        Note::Step(Actor { operation, request, .. }) => {
            add(Subject::Failures(operation));
            add(Subject::AnyFailure(operation.service));
            request.into_iter().for_each(|name| add(Subject::Duration([operation.service, name])));
        }
        Note::Measured(Gauge::Time { place, worker, .. }) => {
            add(Subject::Time(place, Sym::EMPTY));
            if worker != Sym::EMPTY {
                add(Subject::Time(place, worker));
            }
        }
        Note::Reached(arrival) if arrival.stops.is_some() => add(Subject::Stops(arrival.point)),
        Note::Called(operation, _) => add(Subject::Sequential(operation)),
        _ => {}
    }
}

/// Whether the facts with a note count towards a share.
fn is_affected(note: &Note) -> bool {
    match note {
        Note::Step(actor) => actor.is_origin,
        Note::Reached(arrival) => arrival.stops == Some(true),
        Note::Called(_, succession) => succession.is_sequential,
        _ => false,
    }
}

/// The series of each note. If there are no other traces, a share of none or of all can't change, and needs no series. Most are
/// such: few operations ever fail.
fn slots(census: &Census<'_>) -> Slots<Subject<Sym>> {
    let notes = &census.steps.notes;
    let mut slots = Slots::new(notes, subjects);
    if census.is_whole {
        let mut outcomes = vec![[false; 2]; slots.keys.len()];
        for (number, note) in notes.iter().enumerate() {
            slots.of(number).for_each(|slot| outcomes[slot][usize::from(is_affected(note))] = true);
        }
        slots.retain(|slot, subject| !subject.is_share() || outcomes[slot] == [true; 2]);
    }
    slots
}

impl Blocks {
    pub(super) fn new(census: &Census<'_>, timeline: &Timeline, thinning: &Thinning, weights: &[f64]) -> Self {
        let (steps, sample) = (census.steps, thinning.sample(census.steps));
        let requests =
            steps.facts.requests.iter().enumerate().filter(|(_, of)| sample[of.trace] && weights[of.trace] > 0.0);
        let requests =
            requests.filter_map(|(at, of)| Some((timeline.block(census, of.trace)?, census.root(of.trace)?, at)));
        let mut requests: Vec<_> = requests.collect();
        requests.order_by_number(|(block, ..)| *block);

        let slots = slots(census);
        let are_affected: Vec<bool> = steps.notes.iter().map(is_affected).collect();
        let mut all: Vec<Counting> = slots.keys.iter().map(|_| Counting::default()).collect();
        for (block, root, request) in requests {
            let duration = Moments::of(log_ms(root.busy_ns as f64));
            for (note, fact) in steps.facts.of(request) {
                for slot in slots.of(note) {
                    let (subject, counting) = (&slots.keys[slot], &mut all[slot]);
                    if fact.request != counting.request || counting.spans == 0 {
                        counting.end_request(subject);
                        counting.request = fact.request;
                        counting.block = block as u32;
                        counting.series.requests = counting.series.requests.plus(duration);
                    }
                    counting.sum += if subject.is_share() { f64::from(are_affected[note]) } else { fact.value as f64 };
                    counting.spans += 1;
                }
            }
        }

        let named = slots.keys.into_iter().zip(all).filter_map(|(subject, mut counting)| {
            counting.end_request(&subject);
            // The search would skip it too, but the names of thousands of series take time.
            let may_matter = !census.is_whole || counting.series.is_testable();
            may_matter.then(|| (subject.map(|sym| steps.text(sym).to_owned()), counting.series))
        });
        Self(named.collect())
    }

    pub(super) fn merge(&mut self, other: Self) {
        add_all(
            &mut self.0,
            other.0,
            |subject| subject,
            |ours, theirs| {
                ours.blocks.extend(theirs.blocks);
                ours.requests = ours.requests.plus(theirs.requests);
            },
        );
    }
}
