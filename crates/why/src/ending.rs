//! Finds where the way of a value ended. The mechanism, the node and the confidence follow from that place.
//!
//! Without a trail, the same questions are asked of the routes. These only limit who can have had the value, so fewer
//! questions have an answer.
//!
//! No node is named if the place leaves a choice: between two servers that each acted alone, between a server that lacks a value
//! and those that it asked, or between a server and a client that moves its session or takes its operation through several phases.
//! An early acknowledgment does not explain a result from long after most replicas, and the one that answered, had the value on disk.
//!
//! The confidence is not high if a second server that had the value restarted too, or if a repeated write and its result went
//! through different servers. Nor is it high if the only server with the value kept sending messages without it to the server that
//! answered, because it may have dropped the value.
//!
//! A transaction that happened in part is `lost-in-restart`, with low confidence, if one of its servers crashed while
//! it committed. If the traces of a simulation show no mechanism, a violated invariant may: `exactly-once` means
//! `applied-twice`, for example.

use super::accesses::is_service;
use super::clues::Clues;
use super::place::{Ending, MAX_ADDITIONS, Place, at};
use super::route::Route;
use super::shared_state::Overwrite;
use super::trail::Trail;
use causet_execution::disturbances::Disturbance;
use causet_execution::execution::OperationId;
use causet_report::outcome::Confidence::{High, Low, Medium};
use causet_report::outcome::{Mechanism, WhyBasis};

impl<'c> Ending<'c> {
    pub(super) fn of(clues: &'c Clues<'c>) -> Self {
        let (anomaly, execution) = (&clues.anomaly, clues.execution);
        let ending = match &anomaly.twin {
            Some(_) => handed_out_twice(clues),
            None => in_shared_state(clues).or_else(|| in_excess(clues)).or_else(|| missing(clues)),
        };
        let only = clues.only_server();
        let ending = ending.unwrap_or_else(|| at(clues, only.map_or(Place::Unseen, |_| Place::Held), None, Low));
        // Ordinary spans may be sampled, and a value that is written twice may be that of the other write.
        let is_doubtful = execution.basis == WhyBasis::Spans && !matches!(ending.place, Place::Repeated)
            || clues.trail.as_ref().is_some_and(|trail| !trail.written.is_unique);
        // A client that has a part in the protocol is as suspect as the server that did what it asked.
        let is_shared = !anomaly.is_transactional
            && ending.place.mechanism() != Mechanism::LostInRestart
            && ending.routes(clues).any(|route| route.is_led_by_client(execution));
        let node = ending.node.filter(|node| !is_service(execution, *node) && !clues.wrong.witnesses.is_empty());
        let node = node.filter(|_| !is_shared).or(only);
        let confidence = if is_doubtful || is_shared { ending.confidence.min(Medium) } else { ending.confidence };
        Self { node, confidence, ..ending }
    }

    /// The operations that it is about: the wrong one, the write, and a result that showed the write.
    pub(super) fn routes<'r>(&'r self, clues: &'r Clues<'r>) -> impl Iterator<Item = &'r Route> {
        let write = self.write.as_ref().filter(|write| write.operation != clues.wrong.operation);
        let shown = clues.shown.as_ref().filter(|_| !matches!(self.place, Place::Repeated));
        [Some(&clues.wrong), write, shown].into_iter().flatten()
    }

    pub(super) fn is_about(&self, route: &Route) -> bool {
        self.write.as_ref().is_some_and(|write| write.operation == route.operation)
    }

    /// The trail, if it is that of the write.
    pub(super) fn trail<'r>(&self, clues: &'r Clues<'r>) -> Option<&'r Trail> {
        let operation = |route: &Option<Route>| route.as_ref().map(|route| route.operation);
        let is_of_write = operation(&self.write) == operation(&clues.write);
        clues.trail.as_ref().filter(|_| is_of_write && !matches!(self.place, Place::OrderedApart))
    }
}

/// Two operations were given the same id or position.
fn handed_out_twice<'c>(clues: &'c Clues<'c>) -> Option<Ending<'c>> {
    let (first, second) = (clues.write.as_ref()?, &clues.wrong);
    let (since, until) = (first.begin.min(second.begin), first.decision().max(second.decision()));
    let is_theirs = |found: &Overwrite<'_>| [first.server, second.server].contains(&Some(found.write.by));
    if let Some(found) = clues.shared.interleaved(clues, since, until).find(is_theirs) {
        return Some(at(clues, Place::Overwritten(found), Some(found.write.by), Medium));
    }
    if let Some((route, (read, write))) =
        [second, first].into_iter().find_map(|route| Some((route, clues.shared.stale_read(route)?)))
    {
        return Some(at(clues, Place::ReadTooEarly(read, write), route.server, Medium));
    }
    if let Some((route, refusal)) =
        [second, first].into_iter().find_map(|route| Some((route, clues.shared.only_refusal(route)?)))
    {
        return Some(Ending { write: Some(route.clone()), ..at(clues, Place::Refused(refusal), route.server, Medium) });
    }
    let node = second.server.filter(|_| !second.witnesses.is_empty())?;
    if first.server != Some(node) {
        let confidence = if first.is_local() && second.is_local() { High } else { Medium };
        return Some(at(clues, Place::HandedOutTwice, None, confidence));
    }
    let crash = clues.restarts(clues.execution.time(first.decision())).find(|crash| crash.nodes[0] == node);
    Some(at(clues, crash.map_or(Place::Held, |crash| Place::Crash(crash, None)), Some(node), Medium))
}

/// The servers keep their state in a service.
fn in_shared_state<'c>(clues: &'c Clues<'c>) -> Option<Ending<'c>> {
    let (anomaly, shared) = (&clues.anomaly, &clues.shared);
    if shared.is_empty() || anomaly.doubled.is_some() {
        return None;
    }
    let writes: Vec<OperationId> = match anomaly.is_sum {
        true => (0..clues.history.len().min(MAX_ADDITIONS)).filter(super::sums::may_lack(clues)).collect(),
        false if anomaly.missed.is_some() => anomaly.missed.into_iter().collect(),
        false => anomaly.others.iter().copied().chain([anomaly.wrong]).collect(),
    };
    if let Some((route, refusal)) = shared.ignored_refusal(clues, &writes) {
        let confidence = if anomaly.missed.is_some() && !anomaly.is_sum { High } else { Medium };
        return Some(Ending { place: Place::Refused(refusal), node: route.server, confidence, write: Some(route) });
    }
    let overwritten =
        |found: Overwrite<'c>, confidence| at(clues, Place::Overwritten(found), Some(found.write.by), confidence);
    let shown = match &clues.trail {
        Some(trail) => shared.dropped(clues, trail),
        None if !anomaly.is_sum => None,
        None => shared.interleaved(clues, 0, clues.wrong.decision()).next(),
    };
    let stale = || {
        let (read, write) = shared.stale_read(&clues.wrong)?;
        Some(at(
            clues,
            Place::ReadTooEarly(read, write),
            clues.wrong.server,
            if anomaly.is_read { High } else { Medium },
        ))
    };
    let replaced = || Some(overwritten(shared.replaced(clues, clues.missed()?)?, Medium));
    let written_back = || Some(overwritten(shared.behind_result(clues).filter(|_| !anomaly.is_sum)?, Medium));
    let ending = shown.map(|found| overwritten(found, High)).or_else(stale).or_else(written_back);
    let ending = ending.or_else(replaced)?;
    Some(Ending { write: ending.write.filter(|_| !anomaly.is_sum), ..ending })
}

/// The result has more than it may: a write twice, or one that failed.
fn in_excess<'c>(clues: &'c Clues<'c>) -> Option<Ending<'c>> {
    let (execution, anomaly) = (clues.execution, &clues.anomaly);
    let effective = || clues.repeatable.iter().filter(|write| !clues.has_failed(write));
    let is_repeated = |write: &&Route| {
        let attempts = write.attempts_at_work(execution);
        let Some((last, earlier)) = attempts.split_last() else { return false };
        // A repetition hides a later write only if it came after that.
        let is_hiding =
            |missed: &Route| !anomaly.is_transactional && clues.is_earlier(missed) && *last > missed.decision();
        let is_late = clues.missed().is_none_or(is_hiding);
        is_late && earlier.iter().any(|first| execution.events[*first].label == execution.events[*last].label)
    };
    let is_only = anomaly.missed.is_none() && anomaly.obstacle.is_none() && anomaly.halved.is_none();
    let certain = effective().find(|write| Some(write.operation) == anomaly.doubled);
    let only = || effective().rev().max_by_key(|write| write.deliveries.len()).filter(|_| is_only && !anomaly.is_sum);
    let Some(write) = certain.or_else(|| effective().find(is_repeated)).or_else(only) else {
        let write =
            clues.repeatable.iter().find(|write| clues.has_failed(write)).filter(|_| anomaly.missed.is_none())?;
        let place = if anomaly.is_transactional { Place::Torn } else { Place::Invented };
        // A server that reports a certain failure must not let the write take effect afterwards.
        let is_denied = !anomaly.is_transactional && write.reply.is_some_and(|reply| reply < clues.wrong.decision());
        return Some(Ending {
            place,
            node: write.server.filter(|_| is_denied),
            confidence: Medium,
            write: Some(write.clone()),
        });
    };
    // The repetition is right if the node has lost its record of the first time.
    let lost = |crash: &'c Disturbance| {
        Some((crash, clues.sent_before_durable(crash).filter(|send| write.flow.contains(send))?))
    };
    let (place, node, confidence) = match clues.restarts(execution.time(write.begin)).find_map(lost) {
        Some((crash, send)) if anomaly.is_transactional => {
            (Place::Crash(crash, Some(send)), Some(crash.nodes[0]), Medium)
        }
        // The steps do not show which server had to drop the repetition.
        _ => (Place::Repeated, None, Medium),
    };
    Some(Ending { place, node, confidence, write: Some(write.clone()) })
}

/// The result lacks a value, or a part of a transaction.
fn missing<'c>(clues: &'c Clues<'c>) -> Option<Ending<'c>> {
    if clues.wrong.witnesses.is_empty() {
        return clues.anomaly.halved.map(|_| at(clues, Place::Torn, None, Low));
    }
    ordered_apart(clues).or_else(|| super::replicas::ending(clues))
}

/// Two servers each answered alone, and have a list in different orders.
fn ordered_apart<'c>(clues: &'c Clues<'c>) -> Option<Ending<'c>> {
    let (other, _) = clues.anomaly.clash.as_ref().filter(|_| clues.wrong.is_local())?;
    let other = Route::of(clues.history, clues.execution, *other, false)?;
    let is_apart = other.is_local() && other.server != clues.wrong.server;
    is_apart.then(|| Ending { write: Some(other), ..at(clues, Place::OrderedApart, None, Medium) })
}
