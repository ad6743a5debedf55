//! Chooses the fault that brought a mistake out: the disturbance that is closest to the data, and the recorded fault
//! behind it.

use super::clues::Clues;
use super::disturbances::{Disturbance, Trouble};
use super::execution::{EventId, MILLISECOND, Party};
use super::rules::Ruling;
use crate::outcome::{FaultWindow, Mechanism, WhyBasis};
use std::collections::BTreeSet;

/// A fault acts some time after the nemesis has asked for it.
const LAG: i64 = 50 * MILLISECOND;

#[derive(Default)]
pub(super) struct Blame<'c> {
    pub disturbance: Option<&'c Disturbance>,
    pub recorded: Option<&'c FaultWindow>,
    /// A message of the write that the disturbance affected.
    pub message: Option<EventId>,
    /// Whether nothing disturbed the nodes of the operations from the first call to the wrong result.
    pub is_undisturbed: bool,
    /// That time.
    pub period: (i64, i64),
}

pub(super) fn blame<'c>(clues: &'c Clues<'c>, ruling: &Ruling<'c>, recorded: &'c [FaultWindow]) -> Blame<'c> {
    let execution = clues.execution;
    let routes = || [Some(&clues.wrong), ruling.write, clues.shown.as_ref()].into_iter().flatten();
    let (since, until) = (routes().map(|route| execution.time(route.begin)).min().unwrap_or(0), clues.until());
    let nodes: BTreeSet<Party> =
        routes().flat_map(|route| route.witnesses.iter().copied().chain(route.server)).collect();
    let of_write = ruling.write.unwrap_or(&clues.wrong);
    let carriers: BTreeSet<EventId> = of_write.requests.iter().chain(&of_write.flow).copied().collect();
    let hit = |disturbance: &Disturbance| disturbance.messages.iter().copied().find(|send| carriers.contains(send));
    let is_near = |disturbance: &&Disturbance| {
        disturbance.overlaps(since, until)
            && (hit(disturbance).is_some() || nodes.iter().any(|node| disturbance.involves(execution, *node)))
    };
    let weight = |disturbance: &&Disturbance| {
        let is_culprits = ruling.node.is_some_and(|node| disturbance.nodes.contains(&node));
        (
            3 * u32::from(hit(disturbance).is_some())
                + 2 * u32::from(is_culprits)
                + affinity(ruling.mechanism, disturbance.trouble),
            disturbance.messages.len(),
        )
    };
    let disturbance = ruling.restart.or_else(|| clues.disturbances.iter().filter(is_near).max_by_key(weight));
    let names: Vec<&str> = disturbance
        .map_or(Vec::from_iter(nodes.iter().copied()), |found| found.nodes.clone())
        .iter()
        .map(|node| execution.name(*node))
        .collect();
    let (from, to) = disturbance.map_or((since, until), |found| (found.start, found.end.unwrap_or(until).min(until)));
    let overlap = |window: &&FaultWindow| {
        window.end_ns.unwrap_or(i64::MAX).saturating_add(LAG).min(to).saturating_sub(window.start_ns.max(from))
    };
    let is_named = |window: &FaultWindow| window.nodes.iter().any(|node| names.contains(&&**node));
    let is_blind =
        clues.wrong.witnesses.is_empty() && (execution.basis == WhyBasis::History || clues.wrong.end.is_some());
    // Where the records show that nothing was disturbed, a fault at that time is a coincidence.
    let candidates = recorded.iter().filter(|window| overlap(window) >= 0 && (disturbance.is_some() || is_blind));
    Blame {
        disturbance,
        recorded: candidates.max_by_key(|window| (is_named(window), overlap(window))),
        message: disturbance.and_then(hit),
        is_undisturbed: disturbance.is_none() && !is_blind,
        period: (since, until),
    }
}

/// How well a trouble fits a mechanism.
fn affinity(mechanism: Mechanism, trouble: Trouble) -> u32 {
    match (mechanism, trouble) {
        (Mechanism::AppliedTwice, Trouble::Duplicate) => 3,
        (_, Trouble::Duplicate) => 0,
        (_, Trouble::Crash | Trouble::Loss | Trouble::Pause) => 2,
        _ => 1,
    }
}
