//! Worse input never gets a better verdict, and no input is worse than itself.
//!
//! A verdict is the highest severity in a report. But a report selects: it has a few causes, one change for each, and no finding
//! that repeats a table. Every such selection passes through this module, which has two rules:
//!
//! - A change is only omitted if something at least as severe is shown ([`keep_most_severe`]). If `cart` is 4 times slower (high), and
//!   then a third of its calls also fail (medium), the errors are the better explanation, but the finding stays high.
//! - The worst period of an input only counts against a reference that has nothing like it ([`has_precedent`]).

use super::MAX_CAUSES;
use super::cause::Cause;
use super::clue::{Change, Clue};
use super::evidence::early_end::is_common;
use super::samples::{MAX_REQUESTS, Samples};
use super::share::Share;
use super::shift::Shift;
use super::significance::MIN_REQUESTS;
use super::traffic::Traffic;
use crate::change::{CHANCE, MIN_REQUESTS_FOR_TAIL, NOTICEABLE_SLOWDOWN};
use causet_report::outcome::Confidence;
use causet_report::statistics::chance_of_rise;

/// Puts the most severe change back among the ranked causes, if less severe ones have displaced it.
pub(super) fn keep_most_severe<'a>(causes: &mut Vec<Cause<'a>>, mut change: Cause<'a>) {
    if change.severity() <= causes.iter().filter_map(Cause::severity).max() {
        return;
    }

    match causes.iter().position(|cause| cause.has_suspect_of(&change)) {
        Some(at) if causes[at].is_likely() => return causes[at].graver = Some(Box::new(change)),
        Some(at) => _ = causes.remove(at),
        None => causes.truncate(MAX_CAUSES - 1),
    }

    // It comes last among the likely causes, and scores still descend.
    let at = causes.partition_point(Cause::is_likely);
    change.confidence = Confidence::Medium;
    change.facts = causes.get(at).or(causes.last()).map_or(change.facts, |neighbor| neighbor.facts);
    causes.insert(at, change);
}

/// The traffic that tells whether an incident is new.
#[derive(Clone, Copy)]
pub(super) struct Surroundings<'a> {
    pub reference: &'a Traffic,
    /// The input with the incident.
    pub whole: &'a Traffic,
    /// The input without it.
    pub rest: &'a Traffic,
}

/// Whether the reference has an incident like the one that a clue is about: its share of affected requests is more like that of
/// the whole input than like that of the rest, and the input's is not significantly higher.
pub(super) fn has_precedent(clue: &Clue<'_>, traffic: Surroundings<'_>) -> bool {
    let [reference, whole, rest] =
        [traffic.reference, traffic.whole, traffic.rest].map(|traffic| affected(clue, traffic).unwrap_or_default());
    log::debug!(
        "affected for {}: {} of {} in the reference, {} of {} in the input, and {} of {} beside the incident",
        clue.service,
        reference.some,
        reference.all,
        whole.some,
        whole.all,
        rest.some,
        rest.all
    );

    let has_risen = chance_of_rise(reference.sample(), whole.sample()) < CHANCE;
    if may_be_chance(clue, reference, whole) {
        return !has_risen;
    }
    if reference.some == 0 {
        // The samples of long recordings can miss a short incident.
        return traffic.reference == traffic.whole;
    }

    let is_like_whole = reference.value() >= whole.value()
        || reference.log_likelihood(whole.value()) >= reference.log_likelihood(rest.value());
    is_like_whole && !has_risen
}

/// Whether the normal traffic may have such periods too, however the counts of the reference have turned out.
fn may_be_chance(clue: &Clue<'_>, reference: Share, whole: Share) -> bool {
    // A handful of slow calls, and too few normal ones to know their tail.
    let is_handful = whole.all < MAX_REQUESTS as u64 && (1..MIN_REQUESTS as u64).contains(&whole.some);
    match clue.change {
        Change::Timing(..) if is_handful && reference.all < MIN_REQUESTS_FOR_TAIL[0] => true,
        // What is common comes in runs, since neighboring requests share their data and their machines.
        Change::Timing(..) | Change::EarlyEnd(..) => is_common(reference),
        _ => false,
    }
}

/// The requests of some traffic that show what a clue is about.
fn affected(clue: &Clue<'_>, traffic: &Traffic) -> Option<Share> {
    Some(match &clue.change {
        Change::Timing(place, shift) => as_slow(&traffic.timings.get(*place)?.all, shift),
        // Requests may be as slow for other reasons, so the calls themselves decide where they can.
        Change::MoreCalls(point, ..) if !traffic.points.contains_key(*point) => return None,
        Change::Sequential(operation, overlap, _) if overlap.is_one_by_one() => {
            traffic.runs.get(*operation)?.sequential
        }
        Change::MoreCalls(point, _, shift) => as_slow(&traffic.runs.get(&point.of)?.durations, shift),
        Change::Sequential(operation, _, shift) => as_slow(&traffic.runs.get(*operation)?.durations, shift),
        Change::Load(root, shift) => as_slow(traffic.roots.get(*root)?, shift),
        Change::Failures(operation, _) => traffic.failures.get(*operation)?.share,
        Change::EarlyEnd(point, _) | Change::Unanswered(point, ..) => traffic.points.get(*point)?.stops,
        Change::Vanished(..) => {
            let all = traffic.all_failures.requests;
            let served = traffic.service_failures.get(clue.service).map_or(0, |share| share.requests);
            Share::of(all.saturating_sub(served), all)
        }
        Change::Idle(..) => {
            let work = traffic.work.iter().filter(|((node, _), _)| node.service == clue.service);
            let by_others = work.clone().filter(|((node, _), _)| Some(&*node.instance) != clue.scope.instance());
            Share::of(by_others.map(|(_, spans)| spans.requests).sum(), work.map(|(_, spans)| spans.requests).sum())
        }
    })
}

/// The calls that are about as slow as those of an incident. A milder incident is no precedent.
fn as_slow(samples: &Samples, shift: &Shift) -> Share {
    let (_, [_, incident_ms]) = shift.calls.telling;
    let durations_ms = samples.kept().iter().map(|request| request.drawn_ns as f64 / 1e6);
    let slow = durations_ms.filter(|ms| shift.calls.is_slow(*ms) && ms * NOTICEABLE_SLOWDOWN >= incident_ms);
    Share::of(slow.count() as u64, samples.kept().len() as u64)
}
