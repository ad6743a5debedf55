//! Durations, early ends and failures in each block of a timeline, as sums: all that the search for a period needs.

use super::division::Timeline;
use super::{Census, Moments};
use crate::calls::Operation;
use crate::change::RESOLUTION_MS;
use crate::root_cause::add_all;
use crate::root_cause::calls::Calls;
use crate::root_cause::calls::request::Request;
use crate::root_cause::draw::Thinning;
use crate::root_cause::measures::point::Point;
use crate::root_cause::measures::timing::{self, Place};
use crate::root_cause::measures::{reach, runs};
use crate::store::{StoredSpan, Sym};
use causet_checkers::order::Sort;
use foldhash::HashMap;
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
    key: u64,
    block: u32,
    sum: f64,
    spans: u32,
}

impl Counting {
    fn end_request(&mut self, subject: Subject<Sym>) {
        if self.spans > 0 {
            let mean = std::mem::take(&mut self.sum) / f64::from(std::mem::take(&mut self.spans));
            let value = Moments::of(match subject {
                Subject::Time(..) | Subject::Duration(_) => log_ms(mean),
                Subject::Stops(_) | Subject::Sequential(_) | Subject::Failures(_) => mean,
                Subject::AnyFailure(_) => mean.ceil(),
            });
            match self.series.blocks.last_mut() {
                Some((block, sums)) if *block == self.block => *sums = sums.plus(value),
                _ => self.series.blocks.push((self.block, value)),
            }
        }
    }
}

#[derive(Default)]
struct Counter {
    all: HashMap<Subject<Sym>, Counting>,
    /// Of the present trace.
    block: u32,
    request: Moments,
}

impl Counter {
    fn add(&mut self, subject: Subject<Sym>, request: Request, value: u64) {
        let counting = self.all.entry(subject).or_default();
        if request.key != counting.key || counting.spans == 0 {
            counting.end_request(subject);
            counting.key = request.key;
            counting.block = self.block;
            counting.series.requests = counting.series.requests.plus(self.request);
        }
        counting.sum += value as f64;
        counting.spans += 1;
    }

    fn add_span<'a>(&mut self, calls: &Calls<'a>, request: Request, span: StoredSpan<'a>) {
        let step = calls.step(request, span);
        for time in timing::usual(calls, &step) {
            self.add(Subject::Time(time.place, Sym::EMPTY), request, time.ns);
            if time.worker != Sym::EMPTY {
                self.add(Subject::Time(time.place, time.worker), request, time.ns);
            }
        }
        for reach in reach::reached(calls, &step).into_iter().filter(|reach| !reach.is_excused) {
            self.add(Subject::Stops(reach.point), request, reach.is_last.into());
        }
        if let Some(overlap) = runs::Succession::of(&step) {
            self.add(Subject::Sequential(step.operation), request, overlap.is_sequential().into());
        }
        for subject in [Subject::Failures(step.operation), Subject::AnyFailure(span.service())] {
            self.add(subject, request, calls.account.is_origin(span).into());
        }
    }
}

impl Blocks {
    pub(super) fn new(census: &Census<'_>, timeline: &Timeline, thinning: &Thinning, weights: &[f64]) -> Self {
        let (calls, sample) = (census.calls, thinning.sample(census.calls));
        let roots =
            calls.family.requests(calls.store).filter(|root| sample[root.trace()] && weights[root.trace()] > 0.0);
        let mut roots: Vec<_> = roots.filter_map(|root| Some((timeline.block(census, root.trace())?, root))).collect();
        roots.order_by_number(|(block, _)| *block);
        let mut counter = Counter::default();
        for (block, root) in roots {
            let request = calls.request(root);
            counter.block = block as u32;
            counter.request = Moments::of(log_ms(request.duration_ns as f64));
            counter.add(Subject::Duration([root.service(), calls.names.work(root)]), request, request.duration_ns);
            calls.visit(root.trace(), |request, span| counter.add_span(calls, request, span));
        }
        let named = |(subject, mut counting): (Subject<Sym>, Counting)| {
            counting.end_request(subject);
            (subject.map(|sym| calls.names.text(sym).to_owned()), counting.series)
        };
        Self(counter.all.into_iter().map(named).collect())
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
