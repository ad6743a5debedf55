//! Operations that stop earlier than before: after an exception, or an early return.
//!
//! For each operation and each of its calls, this counts how often no further call followed. It does not need recorded
//! errors. A call "stops early" if no span of its callee follows, and a message if nobody handles it.

use super::repertoire::Repertoires;
use super::{direct, failures};
use crate::change;
use crate::root_cause::clue::{Change, Clue, SYMPTOM, Scope, weight_of_rise};
use crate::root_cause::contrast::{Baseline, Contrast};
use crate::root_cause::measures::point::{Point, Role};
use crate::root_cause::measures::reach::Reached;
use crate::root_cause::measures::timing::Place;
use crate::root_cause::rules::Rule;
use crate::root_cause::share::Share;
use crate::root_cause::significance::{MIN_REQUESTS, discoveries};
use causet_traces::calls::Operation;
use std::collections::BTreeSet;

/// It matters if at least this share of the runs stops early.
const MIN_RISE: f64 = 0.04;
/// Without a reference, early ends have their full weight from this number of requests on.
const MANY_REQUESTS: f64 = 50.0;

/// Whether normal traffic shows something so often that it is a branch of the program.
pub(crate) fn is_common(normal: Share) -> bool {
    normal.value() >= MIN_RISE
}

impl Reached {
    pub(crate) fn merge(&mut self, other: Self) {
        self.stops.merge(other.stops);
        other.variants.into_iter().for_each(|(variant, counts)| self.add_variant(variant, counts));
        self.calls += other.calls;
        self.calls_ns = self.calls_ns.saturating_add(other.calls_ns);
        self.direct += other.direct;
        self.role = self.role.max(other.role);
        self.succeeded += other.succeeded;
        self.after_cache += other.after_cache;
    }

    /// Whether the stops are what the operation is meant to do with some data: a cache had the result, or the span says that it
    /// succeeded, and has often ended here before. If a call succeeded, only the span of its callee is missing.
    fn is_intended(&self, normal: &Self) -> bool {
        let may_end = self.role == Role::Call || self.role == Role::Visit && is_common(normal.stops);
        2 * self.after_cache > self.stops.some || 2 * self.succeeded > self.stops.some && may_end
    }

    /// The share of stops to expect if each variant stopped as often as it normally does (direct standardization). More health
    /// checks raise it as much as the real share.
    fn expected(&self, normal: &Self) -> f64 {
        let stops = self.variants.iter().map(|(variant, &(stops, spans))| match normal.variants.get(variant) {
            Some(&(usual, of)) => spans as f64 * usual as f64 / of as f64,
            None if spans >= 2 * MIN_REQUESTS as u64 => stops as f64,
            None => spans as f64 * normal.stops.value(),
        });
        stops.sum::<f64>() / self.stops.all.max(1) as f64
    }
}

/// A point at which an operation stops more often.
struct Rise<'a> {
    point: &'a Point<String>,
    size: f64,
    shares: [Share; 2],
    role: Role,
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
        let matters = size >= if now.role == Role::Call { change::MIN_RISE } else { MIN_RISE };
        // If no call is missing, only their order changed.
        let is_missing = 2.0 * of.loss >= size * now.stops.all as f64 / of.runs[1].all as f64;
        let is_mix = 2.0 * (now.stops.value() - now.expected(normal)) < size;
        let is_excused = || {
            now.is_intended(normal) && Rule::IntendedStop.applies_to(&point.of.service)
                || is_mix && Rule::OtherMix.applies_to(&point.of.service)
        };
        (matters && is_missing && !is_excused()).then_some(Rise {
            point,
            size,
            shares: [normal.stops, now.stops],
            role: now.role,
            is_real,
        })
    };
    tested.into_iter().zip(are_real).filter_map(rise).collect()
}

/// The services that are responsible for operations that stop early.
pub(crate) fn clues<'a>(contrast: Contrast<'a>, repertoires: &Repertoires<'a>) -> Vec<Clue<'a>> {
    let (Contrast { normal, now, .. }, rises) = (contrast, rises(contrast, repertoires));
    let real = || {
        rises
            .iter()
            .filter(|rise| rise.is_real && matches!(rise.role, Role::Visit | Role::Inner))
            .map(|rise| rise.point)
    };
    let stopping: BTreeSet<&str> = real().map(|point| &*point.of.service).collect();
    let callers: BTreeSet<&str> = (now.timings.keys())
        .filter_map(|place| match place {
            Place::Gap { caller, is_message: false, .. } => Some(&**caller),
            _ => None,
        })
        .chain(direct::calls(now).map(|(caller, ..)| &*caller.service))
        .collect();
    let blamed = |point: &'a Point<String>| {
        let [answered, _] = &point.after;
        let others = || real().any(|other| other.after == point.after && other.of.service != point.of.service);
        // If the called service still makes all its own calls, and its other callers continue after it, it did its
        // work.
        let did_its_work = callers.contains(&**answered) && !stopping.contains(&**answered) && !others();
        // A message has no response that could have stopped its sender.
        let sent = Operation { name: point.after[1].clone(), ..point.of.clone() };
        let is_message = now.namesakes(&sent).any(|(of, _)| {
            now.points
                .get(&Point { of: of.clone(), after: Default::default() })
                .is_some_and(|call| call.role == Role::Message)
        });
        if answered.is_empty() || did_its_work || is_message { &*point.of.service } else { &**answered }
    };
    let usual_callee = |point: &Point<String>| {
        let calls = repertoires.get(&point.of)?.calls.iter();
        calls.max_by_key(|(_, [normal, _])| *normal).map(|(point, _)| &*point.after[0])
    };
    let clue = |&Rise { point, size: rise, shares, role, is_real }: &Rise<'a>| {
        // A call without a response has failed. Other early ends only suggest a failure.
        let (service, weight, change) = match usual_callee(point)
            .filter(|_| matches!(role, Role::Call | Role::Message) && point.after[0].is_empty())
        {
            Some(callee) => {
                let change = Change::Unanswered(point, shares, role == Role::Message);
                (callee, weight_of_rise(rise).max(failures::MIN_WEIGHT), change)
            }
            None => {
                // Within one recording, a few requests that end early are more often a test or a user with other data.
                let many = if contrast.baseline == Baseline::Period {
                    (shares[1].affected_requests as f64 / MANY_REQUESTS).min(1.0)
                } else {
                    1.0
                };
                // Where an operation often stops anyway, it branches on its data, and the data may have changed.
                let weight = SYMPTOM * weight_of_rise(rise) * many * (1.0 - 2.0 * shares[0].value());
                (blamed(point), weight, Change::EarlyEnd(point, shares))
            }
        };
        let called =
            normal.failures.get(&point.of).filter(|_| !point.of.peer.is_empty()).and_then(|of| of.instance(service));
        let scope = called.map_or(Scope::All, |instance| Scope::Only(instance.to_owned()));
        Clue { scope, is_proven: is_real, ..Clue::proven(service, weight, change) }
    };
    rises.iter().map(clue).collect()
}
