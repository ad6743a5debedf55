//! Names the mechanism of a violation and the node behind it. The first rule that applies decides.

use super::clues::Clues;
use super::disturbances::Disturbance;
use super::execution::{MILLISECOND, Party};
use super::route::Route;
use crate::outcome::{Confidence, Mechanism};

/// How long before a write a crash may have prepared its loss.
const EARLIER: i64 = 1000 * MILLISECOND;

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
        unsynced,
        transaction,
        early_ack,
        uncommitted,
        local_read,
        restart,
        handover,
    ];
    let found = rules.into_iter().find_map(|rule| rule(clues));
    found.unwrap_or_else(|| rule(clues, Mechanism::WrongLocalState, clues.wrong.server, Confidence::Low))
}

fn rule<'c>(clues: &'c Clues<'c>, mechanism: Mechanism, node: Option<Party>, confidence: Confidence) -> Ruling<'c> {
    Ruling { mechanism, node, confidence, write: clues.write.as_ref(), restart: None }
}

/// A write explains the result if it happened twice, and either servers worked on it twice or nothing else explains it.
fn applied_twice<'c>(clues: &'c Clues<'c>) -> Option<Ruling<'c>> {
    let (execution, anomaly) = (clues.execution, &clues.anomaly);
    let overwritten = clues.missed().map_or(i64::MIN, |missed| execution.time(missed.begin) - 20 * MILLISECOND);
    let effective = || clues.repeatable.iter().filter(|write| !clues.has_failed(write));
    let again = |write: &'c Route| {
        let last = *write.attempts_at_work(execution).get(1..)?.last()?;
        (execution.time(last) >= overwritten).then_some((write, Some(execution.events[last].node), Confidence::High))
    };
    let only = || {
        let write = effective().rev().max_by_key(|write| write.deliveries.len())?;
        let is_only = anomaly.missed.is_none() && anomaly.obstacle.is_none() && anomaly.halved.is_none();
        is_only.then_some((write, write.server.filter(|_| !write.witnesses.is_empty()), Confidence::Medium))
    };
    let (write, node, confidence) = effective().find_map(again).or_else(only)?;
    Some(Ruling { write: Some(write), ..rule(clues, Mechanism::AppliedTwice, node, confidence) })
}

/// Nothing explains the result but a write that was reported to have failed.
fn failed_write<'c>(clues: &'c Clues<'c>) -> Option<Ruling<'c>> {
    let write = clues.repeatable.iter().find(|write| clues.has_failed(write))?;
    let mechanism =
        if clues.anomaly.is_transactional { Mechanism::BrokenTransaction } else { Mechanism::UncommittedRead };
    let node = clues.wrong.server.filter(|_| !clues.wrong.witnesses.is_empty());
    clues
        .anomaly
        .missed
        .is_none()
        .then(|| Ruling { write: Some(write), ..rule(clues, mechanism, node, Confidence::Medium) })
}

/// Without a view into the servers, or without a result, nothing more can be said.
fn without_witnesses<'c>(clues: &'c Clues<'c>) -> Option<Ruling<'c>> {
    let mechanism = if clues.anomaly.halved.is_some() { Mechanism::BrokenTransaction } else { Mechanism::Unknown };
    let is_blind = clues.wrong.witnesses.is_empty() || !clues.anomaly.is_examined;
    is_blind.then(|| rule(clues, mechanism, None, Confidence::Low))
}

fn since(clues: &Clues<'_>) -> i64 {
    clues.execution.time(clues.write.as_ref().unwrap_or(&clues.wrong).begin.min(clues.wrong.begin))
}

/// A node told another one something that it then lost in a crash.
fn unsynced<'c>(clues: &'c Clues<'c>) -> Option<Ruling<'c>> {
    let crash = clues.restarts(since(clues) - EARLIER).rfind(|crash| clues.sent_before_durable(crash).is_some())?;
    Some(Ruling {
        restart: Some(crash),
        ..rule(clues, Mechanism::LostInRestart, Some(crash.nodes[0]), Confidence::High)
    })
}

fn transaction<'c>(clues: &'c Clues<'c>) -> Option<Ruling<'c>> {
    let node = clues.write.as_ref().unwrap_or(&clues.wrong).server;
    let confidence = if clues.anomaly.halved.is_some() { Confidence::Medium } else { Confidence::Low };
    let found = restart(clues).filter(|_| clues.anomaly.halved.is_some());
    clues.anomaly.is_transactional.then(|| found.unwrap_or(rule(clues, Mechanism::BrokenTransaction, node, confidence)))
}

/// The missed write was acknowledged although at most half of the servers can have had it.
fn early_ack<'c>(clues: &'c Clues<'c>) -> Option<Ruling<'c>> {
    let write = clues.missed().filter(|write| clues.is_earlier(write) && !write.witnesses.is_empty())?;
    let confidence = if write.is_local() { Confidence::High } else { Confidence::Medium };
    (2 * write.witnesses.len() <= clues.servers()).then(|| rule(clues, Mechanism::EarlyAck, write.server, confidence))
}

/// An earlier result showed a write that was still on its way.
fn uncommitted<'c>(clues: &'c Clues<'c>) -> Option<Ruling<'c>> {
    let (write, shown) = clues.missed().zip(clues.shown.as_ref())?;
    let is_same_hub = clues.hub(shown) == clues.hub(&clues.wrong);
    let applies = !clues.is_earlier(write) && (clues.anomaly.is_lasting != Some(true) || is_same_hub);
    applies.then(|| rule(clues, Mechanism::UncommittedRead, shown.server, Confidence::Medium))
}

/// One server answered alone, and missed a write that others had.
fn local_read<'c>(clues: &'c Clues<'c>) -> Option<Ruling<'c>> {
    let write = clues.missed().filter(|_| clues.wrong.is_local() && clues.anomaly.is_lasting != Some(true))?;
    let confidence = if write.server == clues.wrong.server { Confidence::Medium } else { Confidence::High };
    Some(rule(clues, Mechanism::UnconfirmedRead, clues.wrong.server, confidence))
}

/// A server that had the write restarted, and then took part in the wrong result.
fn restart<'c>(clues: &'c Clues<'c>) -> Option<Ruling<'c>> {
    let write = clues.write.as_ref()?;
    let took_part = |crash: &&Disturbance| {
        write.arrival_at(clues.execution, crash.nodes[0]).is_some() && clues.wrong.witnesses.contains(&crash.nodes[0])
    };
    let crash = clues.restarts(since(clues)).find(took_part)?;
    Some(Ruling {
        restart: Some(crash),
        ..rule(clues, Mechanism::LostInRestart, Some(crash.nodes[0]), Confidence::Medium)
    })
}

/// Another server led for the wrong result than for the write.
fn handover<'c>(clues: &'c Clues<'c>) -> Option<Ruling<'c>> {
    let (before, after) = (clues.hub(clues.write.as_ref()?), clues.hub(&clues.wrong));
    (before != after).then(|| rule(clues, Mechanism::LostInHandover, after, Confidence::Medium))
}
