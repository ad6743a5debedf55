//! Operations that stop earlier than before: after an exception, or an early return.
//!
//! For each operation and each of its calls, this counts how often no further call followed. It does not need recorded
//! errors.

use super::error_origin::passes_on;
use crate::calls::Operation;
use crate::root_cause::calls::{Calls, Step};
use crate::root_cause::samples::Samples;
use crate::root_cause::share::Share;
use crate::store::{StoredSpan, Sym};
use foldhash::HashMap;
use std::collections::BTreeMap;

/// A point in an operation: after a certain call, or before the first one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub(crate) struct Point<T> {
    pub of: Operation<T>,
    /// Service and operation of the last call; empty before the first call.
    pub after: [T; 2],
}

/// What happened at each point.
pub(crate) type Points<T> = BTreeMap<Point<T>, Reached>;

/// The spans that reached a point.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Reached {
    /// How often the operation made no further call.
    pub stops: Share,
    /// Durations of the preceding call, or of the whole operation at the first point.
    pub durations: Samples,
    /// How many of the preceding calls went to another service without a client span.
    pub direct: u64,
}

impl Reached {
    pub(crate) fn merge(&mut self, other: Self) {
        self.stops.merge(other.stops);
        self.durations.merge(other.durations);
        self.direct += other.direct;
    }
}

impl<T> Point<T> {
    pub(crate) fn map<U>(self, of: impl Fn(T) -> U) -> Point<U> {
        Point { of: self.of.map(&of), after: self.after.map(of) }
    }
}

/// The points that a span reached, and whether it made no call after them.
pub(crate) fn reached<'a>(calls: &'a Calls<'_>, step: &'a Step<'_>) -> impl Iterator<Item = (Point<Sym>, bool)> + 'a {
    let after = |child: StoredSpan<'_>| {
        // Without a client span between them, the child itself is the callee.
        let callee = calls.callee(child).filter(|_| calls.party(child) == step.operation.service);
        [calls.party(callee.unwrap_or(child)), child.name()]
    };
    (0..=step.children.len()).map(move |calls| {
        let after = calls.checked_sub(1).map_or([Sym::EMPTY; 2], |last| after(step.children[last]));
        (Point { of: step.operation, after }, calls == step.children.len())
    })
}

/// If an operation fails because its last call did, its end says nothing: the error has an origin of its own.
pub(crate) fn add(points: &mut HashMap<Point<Sym>, Reached>, calls: &Calls<'_>, step: &Step<'_>, is_timed: bool) {
    let has_reason = step.children.last().is_some_and(|last| passes_on(calls, *last)) && step.span.has_failed();
    let spans = std::iter::once(&step.span).chain(&step.children);
    for ((point, is_last), span) in reached(calls, step).zip(spans) {
        let reached = points.entry(point).or_default();
        reached.direct += u64::from(step.calls_directly() && calls.party(*span) != step.operation.service);
        if is_timed {
            reached.durations.add(*span, span.duration());
        }
        if !(is_last && has_reason) {
            reached.stops.add(step.span, is_last);
        }
    }
}
