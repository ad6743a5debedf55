//! How likely a suspect is the cause.
//!
//! High confidence needs a chain of evidence: requests are slower or fail, the suspect accounts for most of that, and nothing that
//! it calls is slow or fails. Where a span is missing from that chain, the confidence is medium. A change that requests do not notice has low confidence, however sure it is.
//!
//! These are never enough for high confidence: the time between two services that record spans; a peer without spans
//! whose callers are held up themselves; an error after a long wait for something without a span; missing calls; and
//! more load.

use super::clue::{Change, Clue, SYMPTOM, Scope};
use super::contrast::{Contrast, is_fluctuation};
use super::measures::timing::{End, Place};
use super::rules::Rule;
use super::significance::MIN_REQUESTS;
use super::suspect::Suspect;
use crate::change::{HIGH_SLOWDOWN, NOTICEABLE_SLOWDOWN};
use causet_report::outcome::Confidence;
use std::collections::BTreeSet;

/// The confidence in one of the proven suspects, whose telling clue is given.
pub(super) fn of_suspect(contrast: Contrast<'_>, at: usize, suspects: &[Suspect<'_>], clue: &Clue<'_>) -> Confidence {
    if !is_noticed(clue)
        || at > 0 && !is_independent(&suspects[at], &suspects[..at]) && Rule::Dependent.applies_to(clue.service)
    {
        return Confidence::Low;
    }
    let suspect = &suspects[at];
    let is_high = at == 0
        && contrast.has_reference()
        && reaches_requests(contrast, suspect, clue)
        && !has_unexplained_call(contrast, &[suspect.service], suspects)
        && (has_sound_witness(contrast, suspect, suspects) || !Rule::StalledWitness.applies_to(suspect.service));
    if is_high { Confidence::High } else { Confidence::Medium }
}

/// The confidence in a host, with the strongest clue against each of its affected services.
pub(super) fn of_host(contrast: Contrast<'_>, clues: &[&Clue<'_>], suspects: &[Suspect<'_>]) -> Confidence {
    let services: Vec<&str> = clues.iter().map(|clue| clue.service).collect();
    let added_ms = clues.iter().filter_map(|clue| clue.change.shift()).map(|shift| shift.added_ms).sum();
    let is_high = contrast.has_reference()
        && clues.iter().any(|clue| is_noticed(clue) && shows_in_requests(contrast, clue, added_ms))
        && !has_unexplained_call(contrast, &services, suspects);
    if is_high { Confidence::High } else { Confidence::Medium }
}

/// Whether a change makes requests noticeably slower, if it is one of durations.
pub(super) fn is_noticed(clue: &Clue<'_>) -> bool {
    clue.change
        .shift()
        .is_none_or(|shift| shift.harm().reaches(NOTICEABLE_SLOWDOWN) || !Rule::Unnoticed.applies_to(clue.service))
}

/// Whether the spans lead from the requests that are slow or fail to a suspect, without a guess.
fn reaches_requests(contrast: Contrast<'_>, suspect: &Suspect<'_>, clue: &Clue<'_>) -> bool {
    let added_ms = suspect.proven().filter_map(|clue| clue.change.shift()).map(|shift| shift.added_ms).sum();
    shows_in_requests(contrast, clue, added_ms) && !is_either_end(contrast, suspect, clue)
}

/// Whether a clue accounts for most of what is wrong with its requests. `added_ms` is the time that its suspect adds in all.
fn shows_in_requests(contrast: Contrast<'_>, clue: &Clue<'_>, added_ms: f64) -> bool {
    match &clue.change {
        _ if clue.symptom_of.is_some() => false,
        // Nobody knows how often new calls usually fail.
        Change::Failures(of, [normal, _]) => contrast.now.failures.get(*of).is_some_and(|failing| {
            // An operation that fails only after a long time of its own has waited for something that has no span.
            let has_waited = of.service == clue.service && contrast.fails_late(of, failing);
            normal.all > 0 && failing.ends_requests() && !has_waited
        }),
        Change::Timing(_, shift) if is_fluctuation(shift) => false,
        Change::Timing(_, shift) | Change::MoreCalls(.., shift) | Change::Sequential(.., shift) => {
            shift.calls.of_requests.is_some() && 2.0 * added_ms >= shift.calls.request_rise_ms
        }
        // Calls may have been removed on purpose, spans may be lost, and more traces may be due to sampling.
        Change::EarlyEnd(..) | Change::Unanswered(..) | Change::Idle(..) | Change::Vanished(..) | Change::Load(..) => {
            false
        }
    }
}

/// Whether a call below some services, direct or not, is slow or fails, and they do not explain that.
fn has_unexplained_call(contrast: Contrast<'_>, services: &[&str], all: &[Suspect<'_>]) -> bool {
    let is_theirs = |service: &str| services.contains(&service);
    let theirs = || all.iter().filter(|suspect| is_theirs(suspect.service));
    let below: BTreeSet<&str> = theirs().flat_map(|suspect| contrast.downstream(suspect.service)).collect();
    let is_unexplained = |other: &Suspect<'_>, clue: &Clue<'_>| match &clue.change {
        _ if !is_noticed(clue) || clue.symptom_of.is_some_and(|of| is_theirs(of.service)) => false,
        // The time of a call counts for the end that is called.
        Change::Timing(Place::Gap { service, .. }, _) if service != other.service => false,
        // A process that is slow in other things too is also slow to send and to receive.
        Change::Timing(Place::Gap { caller, .. }, _) if is_theirs(caller) && other.is_recorded => {
            !theirs().flat_map(Suspect::proven).any(|own| own.is_timing() && !own.touches(other.service))
        }
        _ => true,
    };
    let mut others = all.iter().filter(|other| !is_theirs(other.service) && below.contains(other.service));
    others.any(|other| other.proven().any(|clue| is_unexplained(other, clue)))
        && Rule::UnexplainedCall.applies_to(services[0])
}

/// Whether the slowness of a suspect is known from a process that is not held up itself. Only its callers time a peer without spans,
/// and to one that stalls, every call seems slow.
fn has_sound_witness(contrast: Contrast<'_>, suspect: &Suspect<'_>, all: &[Suspect<'_>]) -> bool {
    let is_sound = |clue: &Clue<'_>| {
        let Change::Timing(Place::Gap { caller, .. }, shift) = &clue.change else { return true };
        let is_worse = |own: &Clue<'_>| {
            let is_at_caller = matches!(own.change, Change::Timing(place, _) if place.service(End::Worker) == caller);
            is_at_caller && own.change.shift().is_some_and(|own| own.effect > shift.effect)
        };
        !all.iter().filter(|other| other.service == caller).flat_map(Suspect::proven).any(is_worse)
    };
    contrast.now.records(suspect.service) || suspect.proven().any(is_sound)
}

/// Whether a suspect is a cause of its own: it has a clue that the suspects before it have no part in, and that is no mere side
/// effect beside theirs.
fn is_independent(suspect: &Suspect<'_>, before: &[Suspect<'_>]) -> bool {
    let strongest = before.iter().flat_map(Suspect::proven).map(|clue| clue.weight).fold(0.0, f64::max);
    let is_large = |clue: &&Clue<'_>| {
        let is_severe =
            clue.symptom_of.is_none() && clue.change.shift().is_some_and(|of| of.harm().reaches(HIGH_SLOWDOWN));
        is_severe || clue.weight >= SYMPTOM * strongest
    };
    suspect.proven().filter(is_large).any(|clue| {
        let is_same = |other: &Clue<'_>| matches!((&clue.change, &other.change), (Change::Timing(a, _), Change::Timing(b, _)) if a == b);
        !before.iter().any(|other| clue.touches(other.service) || other.clues.iter().any(is_same))
    })
}

/// Whether all that is proven against a suspect is the time between it and one other service, which either of them may have lost.
fn is_either_end(contrast: Contrast<'_>, suspect: &Suspect<'_>, clue: &Clue<'_>) -> bool {
    let Change::Timing(Place::Gap { caller, service, is_message: false, .. }, _) = clue.change else { return false };
    let is_between = |other: &Clue<'_>| other.scope == Scope::All && other.touches(caller) && other.touches(service);
    caller != service
        && contrast.now.records(service)
        && suspect.proven().filter(|clue| is_noticed(clue)).all(is_between)
        && Rule::EitherEnd.applies_to(suspect.service)
}

/// The other side of the only connection of a service that changed: nothing else that either of them does became slower,
/// although both record spans and have other connections.
pub(super) fn connection<'a>(clue: &Clue<'a>, suspects: &[Suspect<'a>]) -> Option<&'a str> {
    let Change::Timing(Place::Gap { caller, service, is_message: false, .. }, _) = clue.change else { return None };
    let is_only = |end: &str| {
        let known = suspects
            .iter()
            .filter(|suspect| suspect.service == end && suspect.is_recorded)
            .flat_map(|suspect| &suspect.clues);
        let mut others = known.filter(|clue| !(clue.touches(caller) && clue.touches(service)));
        // Of a connection with a handful of requests, nobody knows whether it changed.
        let is_known = |clue: &Clue<'_>| matches!(&clue.change, Change::Timing(Place::Gap { .. }, shift) if shift.requests.iter().all(|n| *n >= MIN_REQUESTS as u64));
        others.clone().any(is_known) && others.all(|other| !other.is_proven && other.weight < SYMPTOM * clue.weight)
    };
    let other = if caller == clue.service { service } else { caller };
    (clue.scope == Scope::All && caller != service && is_only(caller) && is_only(service)).then_some(other)
}
