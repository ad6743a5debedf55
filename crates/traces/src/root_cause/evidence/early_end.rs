//! Operations that stop earlier than before: after an exception, or an early return.
//!
//! For each operation and each of its calls, this counts how often no further call followed. It does not need recorded
//! errors.

use super::repertoire::Repertoires;
use super::timing::Place;
use super::{direct, failures};
use crate::calls::Operation;
use crate::root_cause::calls::{Calls, Step};
use crate::root_cause::clue::{Change, Clue, SYMPTOM, Scope, weight_of_rise};
use crate::root_cause::contrast::{Baseline, Contrast};
use crate::root_cause::share::Share;
use crate::root_cause::significance::discoveries;
use crate::store::{StoredSpan, Sym};
use foldhash::HashMap;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// It matters if at least this share of the runs stops early.
const MIN_RISE: f64 = 0.04;
/// Without a reference, early ends have their full weight from this number of requests on.
pub(crate) const MANY_REQUESTS: f64 = 50.0;
/// A variant that normal traffic lacks is a new kind of request if it has this many spans.
const MIN_SPANS_OF_VARIANT: u64 = 10;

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

/// The spans that reached a point.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Reached {
    /// How often the operation made no further call.
    pub stops: Share,
    /// The same by a short hash of the kind of request, the route and the result of a cache: stops, and all spans.
    variants: BTreeMap<u8, (u64, u64)>,
    /// The number of preceding calls, and the sum of their durations.
    pub calls: u64,
    pub calls_ns: u64,
    /// How many of them went to another service without a client span.
    pub direct: u64,
}

impl Reached {
    pub(crate) fn merge(&mut self, other: Self) {
        self.stops.merge(other.stops);
        other.variants.into_iter().for_each(|(variant, counts)| self.add_variant(variant, counts));
        self.calls += other.calls;
        self.calls_ns = self.calls_ns.saturating_add(other.calls_ns);
        self.direct += other.direct;
    }

    fn add_variant(&mut self, variant: u8, (stops, spans): (u64, u64)) {
        let known = self.variants.entry(variant).or_default();
        *known = (known.0 + stops, known.1 + spans);
    }

    /// The share of stops to expect if each variant stopped as often as it normally does (direct standardization). More health
    /// checks, or more cache hits, raise it as much as the real share.
    fn expected(&self, normal: &Self) -> f64 {
        let stops = self.variants.iter().map(|(variant, &(stops, spans))| match normal.variants.get(variant) {
            Some(&(usual, of)) => spans as f64 * usual as f64 / of as f64,
            None if spans >= MIN_SPANS_OF_VARIANT => stops as f64,
            None => spans as f64 * normal.stops.value(),
        });
        stops.sum::<f64>() / self.stops.all.max(1) as f64
    }
}

/// The points that a span reached, and whether it made no call after them.
pub(crate) fn reached<'a>(calls: &'a Calls<'_>, step: &'a Step<'_>) -> impl Iterator<Item = (Point<Sym>, bool)> + 'a {
    let after = |child: StoredSpan<'_>| {
        // Without a client span between them, the child itself is the callee.
        let callee = calls.callee(child).filter(|_| !calls.parties.are_apart(child, step.span));
        [callee.unwrap_or(child).service(), child.name()]
    };
    (0..=step.children.len()).map(move |calls| {
        let after = calls.checked_sub(1).map_or([Sym::EMPTY; 2], |last| after(step.children[last]));
        (Point { of: step.operation, after }, calls == step.children.len())
    })
}

/// Whether the end of a span says nothing about it: it failed because of a call, it was cancelled, or it found nothing to do.
pub(crate) fn has_reason(calls: &Calls<'_>, step: &Step<'_>) -> bool {
    let (account, span) = (calls.account, step.span);
    span.has_failed() && account.because(span).is_some()
        || account.is_interrupted(span)
        || step.children.last().is_some_and(|last| account.is_idle(*last))
}

pub(crate) fn add(points: &mut HashMap<Point<Sym>, Reached>, calls: &Calls<'_>, step: &Step<'_>) {
    let has_reason = has_reason(calls, step);
    let requests = &calls.requests;
    let of_span = u64::from(step.request.kind)
        ^ requests.kinds.route(step.span).rotate_left(8)
        ^ requests.cache_result(step.span).rotate_left(16);
    let spans = std::iter::once(&step.span).chain(&step.children);
    for ((point, is_last), span) in reached(calls, step).zip(spans) {
        let reached = points.entry(point).or_default();
        reached.direct += u64::from(step.calls_directly() && span.service() != step.operation.service);
        reached.calls += 1;
        reached.calls_ns = reached.calls_ns.saturating_add(span.duration());
        if !(is_last && has_reason) {
            reached.stops.add(step.request, step.span, is_last);
            reached.add_variant((of_span ^ requests.cache_result(*span)) as u8, (u64::from(is_last), 1));
        }
    }
}

/// A point at which an operation stops more often.
struct Rise<'a> {
    point: &'a Point<String>,
    size: f64,
    shares: [Share; 2],
    is_real: bool,
}

fn rises<'a>(contrast: Contrast<'a>, repertoires: &Repertoires<'a>) -> Vec<Rise<'a>> {
    let known =
        contrast.now.points.iter().filter_map(|(point, now)| Some((point, contrast.normal.points.get(point)?, now)));
    // If most operations stopped at this point before, the missing call was an exception: a retry, an error page.
    let tested: Vec<_> = known.filter(|(_, normal, _)| normal.stops.value() <= 0.5).collect();
    let are_real = discoveries(tested.iter().map(|(_, normal, now)| now.stops.test(normal.stops)));
    let rise = |((point, normal, now), is_real): ((&'a Point<String>, &Reached, &Reached), bool)| {
        let (of, size) = (repertoires.get(&point.of)?, now.stops.rise(normal.stops));
        let is_unanswered = point.after[0].is_empty() && !point.of.peer.is_empty();
        let matters = size >= if is_unanswered { failures::MIN_RISE } else { MIN_RISE };
        // If no call is missing, only their order changed.
        let is_missing = 2.0 * of.loss >= size * now.stops.all as f64 / of.runs[1].all as f64;
        let is_mix = 2.0 * (now.stops.value() - now.expected(normal)) < size;
        (matters && is_missing && !is_mix).then_some(Rise { point, size, shares: [normal.stops, now.stops], is_real })
    };
    tested.into_iter().zip(are_real).filter_map(rise).collect()
}

/// The services that are responsible for operations that stop early.
pub(crate) fn clues<'a>(contrast: Contrast<'a>, repertoires: &Repertoires<'a>) -> Vec<Clue<'a>> {
    let (Contrast { normal, now, .. }, rises) = (contrast, rises(contrast, repertoires));
    let real = || rises.iter().filter(|rise| rise.is_real).map(|rise| rise.point);
    let stopping: BTreeSet<&str> = real().map(|point| &*point.of.service).collect();
    let callers: BTreeSet<&str> = (now.timings.keys())
        .filter_map(|place| match place {
            Place::Gap { caller, is_message: false, .. } => Some(&**caller),
            _ => None,
        })
        .chain(direct::calls(now).map(|(caller, ..)| &*caller.service))
        .collect();
    // If a call gets no response, the called service is responsible.
    let silent = |point: &'a Point<String>| now.failures.get(&point.of)?.worker(Some(normal.failures.get(&point.of)?));
    let blamed = |point: &'a Point<String>| {
        let [answered, _] = &point.after;
        let others = || real().any(|other| other.after == point.after && other.of.service != point.of.service);
        // If the called service still makes all its own calls, and its other callers continue after it, it did its
        // work.
        let did_its_work = callers.contains(&**answered) && !stopping.contains(&**answered) && !others();
        match answered.is_empty() {
            true => silent(point).unwrap_or(&point.of.service),
            false if did_its_work => &*point.of.service,
            false => &**answered,
        }
    };
    let clue = |&Rise { point, size: rise, shares, is_real }: &Rise<'a>| {
        let service = blamed(point);
        // A call without a response has failed. Other early ends only suggest a failure.
        let is_unanswered = point.after[0].is_empty() && service != point.of.service;
        let weight =
            if is_unanswered { weight_of_rise(rise).max(failures::MIN_WEIGHT) } else { SYMPTOM * weight_of_rise(rise) };
        // Within one recording, a few requests that end early are more often a test or a user with other data.
        let is_guess = contrast.baseline == Baseline::Period && !is_unanswered;
        let weight =
            weight * if is_guess { (shares[1].affected_requests as f64 / MANY_REQUESTS).min(1.0) } else { 1.0 };
        // Where an operation often stops anyway, it branches on its data, and the data may have changed.
        let weight = if is_unanswered { weight } else { weight * (1.0 - 2.0 * shares[0].value()) };
        let called =
            normal.failures.get(&point.of).filter(|_| !point.of.peer.is_empty()).and_then(|of| of.instance(service));
        let scope = called.map_or(Scope::All, |instance| Scope::Only(instance.to_owned()));
        Clue { scope, is_proven: is_real, ..Clue::proven(service, weight, Change::EarlyEnd(point, shares)) }
    };
    rises.iter().map(clue).collect()
}
