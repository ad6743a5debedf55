//! The space-time diagram of a server fault: messages around its start and its end, and what the other servers did meanwhile.

use causet_execution::excerpt;
use causet_execution::execution::{Act, EventId, Execution, Party};
use causet_report::outcome::{Causality, FaultWindow, RunExcerpt, ServerFault, SpaceTime};
use causet_traces::causal::TraceDiagrams;
use std::collections::{BTreeMap, BTreeSet};

/// The number of messages or disk writes that show one phase of a fault.
const PER_PHASE: usize = 4;

/// The first fault in the excerpt is this one, followed by those of `all` that overlap. `None` if no event shows it.
pub(super) fn diagram(
    execution: &Execution<'_>,
    drawer: &TraceDiagrams<'_>,
    fault: &ServerFault,
    all: &[ServerFault],
) -> Option<SpaceTime> {
    let places = excerpt::with_partners(execution, telling_events(execution, fault));
    let events = Vec::from_iter(places.keys().copied());
    let (from, until) = (execution.time(*events.first()?), execution.time(*events.last()?));

    let mut excerpt = excerpt::draw(execution, &places, &[], str::to_owned);
    let others = all.iter().filter(|other| *other != fault).map(window);
    let others = others.filter(|other| other.start_ns <= until && other.end_ns.is_none_or(|end| end >= from));
    excerpt.faults = [window(fault)].into_iter().chain(others).take(RunExcerpt::MAX_FAULTS).collect();

    let causality = drawer.causality_of(&excerpt).unwrap_or_else(|| assumed_causality(execution, &events));
    Some(SpaceTime { excerpt, causality })
}

fn window(fault: &ServerFault) -> FaultWindow {
    FaultWindow {
        kind: fault.fault.clone(),
        nodes: fault.instance.clone().map_or_else(|| fault.peers.clone(), |instance| vec![instance]),
        start_ns: fault.start_ns.cast_signed(),
        end_ns: fault.end_ns.map(u64::cast_signed),
    }
}

/// The events that show a fault, the most important first.
fn telling_events(execution: &Execution<'_>, fault: &ServerFault) -> Vec<EventId> {
    let FaultWindow { nodes, start_ns, end_ns, .. } = window(fault);
    let during = execution.during(start_ns, end_ns.unwrap_or(i64::MAX));
    let is_faulty = Vec::from_iter(execution.nodes.iter().map(|node| nodes.is_empty() || nodes.contains(&node.name)));
    let is_involved = |id: &EventId| {
        let event = &execution.events[*id];
        event.act == Act::Send && (is_faulty[event.node] || event.to.is_some_and(|to| is_faulty[to]))
    };

    // Each client would take a line of its own, so they appear only if no other server talks to this one.
    let mut involved = Vec::from_iter((0..execution.events.len()).filter(is_involved));
    if involved.iter().any(|send| execution.is_between_servers(*send)) {
        involved.retain(|send| execution.is_between_servers(*send));
    }

    let mut chosen = Vec::new();
    for boundary in [during.start, during.end] {
        chosen.extend(around(&involved, boundary, PER_PHASE));
    }
    let lost = involved.iter().filter(|send| during.contains(send) && execution.receipts(**send).next().is_none());
    chosen.extend(lost.take(PER_PHASE));

    // A crash or a pause lies between two consecutive events of the server.
    if let Some(server) = execution.nodes.iter().position(|node| Some(&node.name) == fault.instance.as_ref()) {
        let lane = &execution.lanes[server];
        chosen.extend(around(lane, execution.during(start_ns, start_ns).end, 1));

        if fault.fault == "slow-disk" {
            let writes = Vec::from_iter(lane.iter().copied().filter(|id| execution.events[*id].act == Act::Durable));
            for durable in around(&writes, during.start, PER_PHASE) {
                chosen.extend(execution.events[durable].peer.into_iter().chain([durable]));
            }
        }
    }

    // The first message of each kind from each server shows how the cluster reacted, as with an election.
    let mut kinds = BTreeSet::new();
    let reactions = during.filter(|id| {
        let event = &execution.events[*id];
        execution.is_between_servers(*id) && !is_involved(id) && kinds.insert((event.node, event.label))
    });
    chosen.extend(reactions.take(3 * PER_PHASE));
    chosen
}

/// Of sorted events, up to `count` on each side of a boundary.
fn around(events: &[EventId], boundary: EventId, count: usize) -> impl Iterator<Item = EventId> + '_ {
    let next = events.partition_point(|event| *event < boundary);
    events[next.saturating_sub(count)..events.len().min(next + count)].iter().copied()
}

/// The order of sorted events without exact records: each node is one lane, ordered by its timestamps. Clocks count from the first
/// of the events, since no path between them leads through an earlier one.
fn assumed_causality(execution: &Execution<'_>, events: &[EventId]) -> Causality {
    let lanes = Vec::from_iter(BTreeSet::from_iter(events.iter().map(|id| execution.events[*id].node)));
    let names = lanes.iter().map(|node| execution.name(*node).to_owned());
    let mut causality = Causality { lanes: names.collect(), ..Causality::default() };
    let (Some(&first), Some(&last)) = (events.first(), events.last()) else { return causality };

    let mut clocks: BTreeMap<Party, Vec<u64>> = BTreeMap::new();
    let mut sent: BTreeMap<EventId, Vec<u64>> = BTreeMap::new();
    let mut last_gap = None;
    for id in first..=last {
        let event = &execution.events[id];
        let clock = clocks.entry(event.node).or_insert_with(|| vec![0; lanes.len()]);
        for (entry, heard) in clock.iter_mut().zip(event.peer.and_then(|send| sent.get(&send)).into_iter().flatten()) {
            *entry = (*entry).max(*heard);
        }
        if execution.activities[event.activity].lacks_partner || event.act == Act::Receive && event.peer.is_none() {
            last_gap = Some(id);
        }

        if let Ok(own) = lanes.binary_search(&event.node) {
            clock[own] += 1;
            if events.binary_search(&id).is_ok() {
                causality.push(own, clock.clone(), &|other| last_gap >= Some(events[other]));
            }
        }
        if event.act == Act::Send {
            sent.insert(id, clock.clone());
        }
    }
    causality
}
