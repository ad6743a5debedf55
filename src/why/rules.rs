//! Names the mechanism of a violation and the node behind it. The first rule that applies decides.

use super::clues::Clues;
use super::disturbances::Disturbance;
use super::execution::{EventId, MILLISECOND, Party};
use super::route::Route;
use crate::outcome::{Confidence, Mechanism};

/// How long before a write a crash may have prepared its loss: the time of an election.
const EARLIER: i64 = 300 * MILLISECOND;

#[derive(Clone, Copy, Default)]
pub(super) struct Ruling<'c> {
    pub mechanism: Mechanism,
    pub node: Option<Party>,
    pub confidence: Confidence,
    /// The write that it is about.
    pub write: Option<&'c Route>,
    /// The restart that it is about.
    pub restart: Option<&'c Disturbance>,
}

pub(super) fn ruling<'c>(clues: &'c Clues<'c>) -> Ruling<'c> {
    let rules = [
        applied_twice,
        failed_write,
        without_witnesses,
        shared_store,
        without_write,
        unsynced,
        transaction,
        early_ack,
        uncommitted,
        unconfirmed,
        forgotten,
        forgotten_alone,
        handover,
    ];
    let ruling = rules.into_iter().find_map(|rule| rule(clues)).unwrap_or_else(|| wrong_state(clues));
    // These rest on messages that are not there.
    let lonely = match ruling.mechanism {
        Mechanism::UnconfirmedRead => Some(&clues.wrong),
        Mechanism::EarlyAck => ruling.write,
        _ => None,
    };
    let is_doubtful = lonely.is_some_and(|route| !route.is_fully_recorded(clues.execution));
    Ruling {
        confidence: if is_doubtful { ruling.confidence.min(Confidence::Medium) } else { ruling.confidence },
        ..ruling
    }
}

fn rule<'c>(clues: &'c Clues<'c>, mechanism: Mechanism, node: Option<Party>, confidence: Confidence) -> Ruling<'c> {
    Ruling { mechanism, node, confidence, write: clues.write.as_ref(), restart: None }
}

fn lost_in<'c>(clues: &'c Clues<'c>, crash: &'c Disturbance, confidence: Confidence) -> Ruling<'c> {
    Ruling { restart: Some(crash), ..rule(clues, Mechanism::LostInRestart, Some(crash.nodes[0]), confidence) }
}

/// A write is twice in the result. Or it explains the result if it happened twice, and either servers worked on it twice or
/// nothing else explains it.
fn applied_twice<'c>(clues: &'c Clues<'c>) -> Option<Ruling<'c>> {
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
    let only = || effective().rev().max_by_key(|write| write.deliveries.len()).filter(|_| is_only);
    let write = certain.or_else(|| effective().find(is_repeated)).or_else(only)?;
    // The repetition is right if the node has lost its record of the first time.
    let has_lost =
        |crash: &&Disturbance| clues.sent_before_durable(crash).is_some_and(|send| write.flow.contains(&send));
    if let Some(crash) = clues.restarts(execution.time(write.begin)).find(has_lost).filter(|_| anomaly.is_transactional)
    {
        return Some(Ruling { write: Some(write), ..lost_in(clues, crash, Confidence::High) });
    }
    let node = if anomaly.is_transactional { write.server } else { clues.wrong.server };
    let confidence =
        if certain.is_some() || is_only && is_repeated(&write) { Confidence::High } else { Confidence::Medium };
    let node = node.filter(|_| !clues.wrong.witnesses.is_empty());
    Some(Ruling { write: Some(write), ..rule(clues, Mechanism::AppliedTwice, node, confidence) })
}

/// Nothing explains the result but a write that was reported to have failed.
fn failed_write<'c>(clues: &'c Clues<'c>) -> Option<Ruling<'c>> {
    let write =
        clues.repeatable.iter().find(|write| clues.has_failed(write)).filter(|_| clues.anomaly.missed.is_none())?;
    let mechanism =
        if clues.anomaly.is_transactional { Mechanism::BrokenTransaction } else { Mechanism::UncommittedRead };
    let node = clues.wrong.server.filter(|_| !clues.wrong.witnesses.is_empty());
    Some(Ruling { write: Some(write), ..rule(clues, mechanism, node, Confidence::Medium) })
}

/// Without a view into the servers, or without a wrong result, nothing more can be said.
fn without_witnesses<'c>(clues: &'c Clues<'c>) -> Option<Ruling<'c>> {
    let mechanism = if clues.anomaly.halved.is_some() { Mechanism::BrokenTransaction } else { Mechanism::Unknown };
    let is_blind = clues.wrong.witnesses.is_empty() || !clues.anomaly.is_examined;
    is_blind.then(|| rule(clues, mechanism, None, Confidence::Low))
}

/// The servers keep nothing themselves: both operations went through the same store, which no client asks.
fn shared_store<'c>(clues: &'c Clues<'c>) -> Option<Ruling<'c>> {
    let (write, store) = (clues.missed()?, clues.store()?);
    let mechanism =
        if clues.anomaly.is_lasting == Some(true) { Mechanism::WrongLocalState } else { Mechanism::UnconfirmedRead };
    // Without an obstacle, the write may as well have been overwritten by one of those who use the store.
    let is_behind =
        [write, &clues.wrong].iter().all(|route| route.witnesses.contains(&store)) && clues.anomaly.obstacle.is_some();
    is_behind.then(|| rule(clues, mechanism, Some(store), Confidence::Low))
}

/// The result is wrong by itself. If a server that worked for it restarted meanwhile, its part may be missing.
fn without_write<'c>(clues: &'c Clues<'c>) -> Option<Ruling<'c>> {
    if clues.write.is_some() || clues.anomaly.is_transactional {
        return None;
    }
    let has_helped = |crash: &&Disturbance| {
        let arrival = clues.wrong.arrival_at(clues.execution, crash.nodes[0]);
        Some(crash.nodes[0]) != clues.wrong.server && arrival.is_some_and(|arrival| arrival < crash.event)
    };
    let crash = clues.restarts(clues.since()).find(has_helped);
    let lost = crash.map(|crash| lost_in(clues, crash, Confidence::Low));
    Some(lost.or_else(|| forgotten_alone(clues)).unwrap_or_else(|| wrong_state(clues)))
}

/// A node told another one something that it then lost in a crash: about the write, or in reply at about that time.
fn unsynced<'c>(clues: &'c Clues<'c>) -> Option<Ruling<'c>> {
    let execution = clues.execution;
    let routes = || clues.write.iter().chain([&clues.wrong]);
    let is_reply = |send: EventId| {
        let mut own = execution.within(execution.events[send].activity);
        own.any(|event| execution.sender(event).is_some() && execution.sender(event) == execution.events[send].to)
    };
    let evidence = |crash: &'c Disturbance| match clues.sent_before_durable(crash) {
        Some(send) if clues.write.as_ref().is_some_and(|write| write.flow.contains(&send)) => {
            Some((Confidence::High, crash))
        }
        Some(send) => (is_reply(send) && !clues.anomaly.is_transactional).then_some((Confidence::Medium, crash)),
        // Its last message decided an operation, and it crashed so soon that it can't have waited for its disk.
        None => {
            let receive =
                clues.last_word(crash).filter(|_| !clues.anomaly.is_transactional || clues.anomaly.halved.is_some())?;
            let is_for = |route: &Route| {
                let is_during =
                    route.deliveries.first().is_some_and(|first| *first < receive) && receive < route.decision();
                is_during
                    && route.witnesses.contains(&execution.events[receive].node)
                    && route.server != Some(crash.nodes[0])
            };
            routes().any(is_for).then_some((Confidence::Low, crash))
        }
    };
    let found = clues.restarts(clues.since() - EARLIER).filter_map(evidence).max_by_key(|(confidence, _)| *confidence);
    found
        .filter(|_| clues.anomaly.is_lasting != Some(false))
        .map(|(confidence, crash)| lost_in(clues, crash, confidence))
}

/// Operations on several objects: one is seen in part, too late, or out of order.
fn transaction<'c>(clues: &'c Clues<'c>) -> Option<Ruling<'c>> {
    let (anomaly, write) = (&clues.anomaly, clues.write.as_ref().unwrap_or(&clues.wrong));
    if !anomaly.is_transactional {
        return None;
    }
    if anomaly.is_incomplete {
        return Some(Ruling {
            write: None,
            ..rule(clues, Mechanism::BrokenTransaction, clues.wrong.server, Confidence::Medium)
        });
    }
    if anomaly.halved.is_some() {
        let is_hit = |crash: &&Disturbance| crash.messages.iter().any(|send| write.flow.contains(send));
        let broken = rule(clues, Mechanism::BrokenTransaction, write.server, Confidence::Medium);
        return Some(
            clues
                .restarts(clues.since())
                .rfind(is_hit)
                .map_or(broken, |crash| lost_in(clues, crash, Confidence::Medium)),
        );
    }
    Some(match anomaly.obstacle.filter(|_| clues.missed().is_some_and(|missed| clues.is_earlier(missed))) {
        Some(_) if clues.wrong.is_local() => {
            rule(clues, Mechanism::UnconfirmedRead, clues.wrong.server, Confidence::Low)
        }
        Some(_) => rule(clues, Mechanism::EarlyAck, write.server, Confidence::Low),
        None => rule(clues, Mechanism::BrokenTransaction, write.server, Confidence::Low),
    })
}

/// The write was acknowledged although at most half of the servers can have had it.
fn early_ack<'c>(clues: &'c Clues<'c>) -> Option<Ruling<'c>> {
    let write = clues.write.as_ref().filter(|write| !write.witnesses.is_empty() && clues.has_worked(write))?;
    let has_input = !clues.history.operation(write.operation as u32).input.is_nil();
    let is_due = clues.missed().map_or(has_input, |missed| clues.is_earlier(missed));
    let confidence = if write.is_local() { Confidence::High } else { Confidence::Medium };
    (is_due && 2 * write.witnesses.len() <= clues.servers() && clues.store().is_none())
        .then(|| rule(clues, Mechanism::EarlyAck, write.server, confidence))
}

/// An earlier result showed a write that was still on its way.
fn uncommitted<'c>(clues: &'c Clues<'c>) -> Option<Ruling<'c>> {
    let (write, shown) = clues.missed().zip(clues.shown.as_ref())?;
    let is_same_hub = clues.hub(shown) == clues.hub(&clues.wrong);
    let applies = !clues.is_earlier(write) && (clues.anomaly.is_lasting != Some(true) || is_same_hub);
    applies.then(|| rule(clues, Mechanism::UncommittedRead, shown.server, Confidence::Medium))
}

/// The result is only out of date: one server gave it alone, or later results are right again.
fn unconfirmed<'c>(clues: &'c Clues<'c>) -> Option<Ruling<'c>> {
    let (write, anomaly) = (clues.missed()?, &clues.anomaly);
    let confidence = match (clues.wrong.is_local(), anomaly.is_lasting, clues.is_wrong_again()) {
        _ if anomaly.obstacle.is_none() => return None,
        (_, Some(true), _) => return None,
        _ if clues.servers() == 1 => return None,
        (true, ..) if write.server != clues.wrong.server => Confidence::High,
        (true, ..) => Confidence::Medium,
        (false, _, Some(false)) if anomaly.is_lasting.is_some() || clues.is_fresh(write) => Confidence::Low,
        (false, Some(false), None) => Confidence::Low,
        _ => return None,
    };
    Some(rule(clues, Mechanism::UnconfirmedRead, clues.wrong.server, confidence))
}

/// All servers that took part in both operations restarted between them. For two results that contradict each other, one
/// is enough.
fn forgotten<'c>(clues: &'c Clues<'c>) -> Option<Ruling<'c>> {
    let write = clues.write.as_ref().filter(|_| clues.missed().is_some() || clues.is_rival())?;
    let since = if clues.is_rival() { clues.since() } else { clues.execution.time(write.decision()) };
    let restart_of = |node: &Party| clues.restarts(since).find(|crash| crash.nodes[0] == *node);
    let common = || clues.wrong.witnesses.iter().filter(|node| write.witnesses.contains(node));
    let crash =
        common().filter_map(restart_of).min_by_key(|crash| (Some(crash.nodes[0]) == write.server, crash.start))?;
    (clues.is_rival() || common().all(|node| restart_of(node).is_some()))
        .then(|| lost_in(clues, crash, Confidence::Low))
}

/// No single write explains the result, which a server that shares nothing with others gave after a restart.
fn forgotten_alone<'c>(clues: &'c Clues<'c>) -> Option<Ruling<'c>> {
    let lane = &clues.execution.lanes[clues.wrong.server?];
    let is_alone = !lane.iter().any(|event| clues.execution.is_between_servers(*event));
    let crash = clues.restarts(i64::MIN).rfind(|crash| Some(crash.nodes[0]) == clues.wrong.server)?;
    (is_alone && clues.missed().is_none()).then(|| Ruling { write: None, ..lost_in(clues, crash, Confidence::Low) })
}

/// Another server led for the wrong result than for the write, and had the time to take over.
fn handover<'c>(clues: &'c Clues<'c>) -> Option<Ruling<'c>> {
    let write = clues.write.as_ref()?;
    let (before, after) = (Some(clues.hub(write)?), clues.hub(&clues.wrong));
    let can_take_over = clues.is_rival() || clues.has_leaders() && !clues.is_fresh(write);
    // Reads and writes may have different leaders all the time.
    (before != after && can_take_over && clues.earlier_hub(write) != after)
        .then(|| rule(clues, Mechanism::LostInHandover, after, Confidence::Medium))
}

fn wrong_state<'c>(clues: &'c Clues<'c>) -> Ruling<'c> {
    let node = clues.wrong.server;
    let has_write = clues.missed().zip(node).is_some_and(|(write, node)| write.witnesses.contains(&node));
    rule(clues, Mechanism::WrongLocalState, node, if has_write { Confidence::Medium } else { Confidence::Low })
}
