//! Which calls each operation makes, and how many of them each time that it runs.

use crate::calls::Operation;
use crate::root_cause::share::Share;
use crate::root_cause::traffic::Traffic;
use crate::store::{SpanKind, StoredSpan};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The calls of one operation, normally and now.
#[derive(Default)]
pub(crate) struct Repertoire<'a> {
    /// The spans of the operation.
    pub runs: [Share; 2],
    /// By the point after a call: the number of such calls.
    pub calls: BTreeMap<&'a Point<String>, [u64; 2]>,
    /// Whether it serves a request, and is not itself a call.
    pub is_visit: bool,
    /// The sum of all drops in calls per run.
    pub loss: f64,
}

impl Repertoire<'_> {
    /// Numbers of calls, for each run of the operation.
    pub(crate) fn per_run(&self, calls: [u64; 2]) -> [f64; 2] {
        [0, 1].map(|side| calls[side] as f64 / self.runs[side].all as f64)
    }
}

/// By operation.
pub(crate) type Repertoires<'a> = BTreeMap<&'a Operation<String>, Repertoire<'a>>;

/// The calls of the operations that both groups of traces have.
pub(crate) fn repertoires<'a>(normal: &'a Traffic, now: &'a Traffic) -> Repertoires<'a> {
    let mut all = Repertoires::new();
    for (side, traffic) in [normal, now].into_iter().enumerate() {
        for (point, reached) in &traffic.points {
            let repertoire = all.entry(&point.of).or_default();
            if point.after.iter().all(String::is_empty) {
                repertoire.runs[side] = reached.stops;
                repertoire.is_visit = reached.role == Role::Visit;
            } else {
                repertoire.calls.entry(point).or_default()[side] = reached.calls;
            }
        }
    }
    all.retain(|_, repertoire| repertoire.runs.iter().all(|runs| runs.all > 0));
    for of in all.values_mut() {
        of.loss = of.calls.values().map(|calls| of.per_run(*calls)).map(|[before, now]| (before - now).max(0.0)).sum();
    }
    all
}

/// A point in an operation: after a certain call, or before the first one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) struct Point<T> {
    pub of: Operation<T>,
    /// Service and operation of the last call; empty before the first call.
    pub after: [T; 2],
}

impl<T> Point<T> {
    pub(crate) fn map<U>(self, of: impl Fn(T) -> U) -> Point<U> {
        Point { of: self.of.map(&of), after: self.after.map(of) }
    }
}

impl Point<String> {
    pub(crate) fn as_ref(&self) -> Point<&str> {
        let Operation { service, name, peer } = &self.of;
        Point { of: Operation { service, name, peer }, after: self.after.each_ref().map(String::as_str) }
    }
}

/// What the spans of an operation are.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) enum Role {
    #[default]
    Visit,
    Call,
    Message,
    /// A visit that calls nobody and states no outcome, or one of its inner spans. Only these can show that it stopped early.
    Inner,
}

impl Role {
    pub(super) fn of(span: StoredSpan<'_>) -> Self {
        match span.kind() {
            SpanKind::Client => Self::Call,
            SpanKind::Producer => Self::Message,
            _ => Self::Visit,
        }
    }
}
