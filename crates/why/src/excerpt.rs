//! Cuts the events and messages of an explanation out of a run.

use super::blame::Blame;
use super::clues::Clues;
use super::execution::{Act, EventId, Execution, Party};
use super::place::{Ending, Place};
use crate::outcome::{ExcerptEvent, ExcerptMessage, ExcerptNode, FaultWindow, RunExcerpt};
use causet_checkers::order::Sort;
use std::collections::{BTreeMap, BTreeSet};

/// The maximum number of messages of a disturbance, and of those that an operation caused.
const MAX_DISTURBED: usize = 6;
const MAX_CAUSED: usize = 12;

/// The excerpt, and the index in it of each event. It has the `marked` events in any case.
pub(super) fn cut(
    labels: &[(EventId, String)],
    clues: &Clues<'_>,
    ending: &Ending<'_>,
    blame: &Blame<'_>,
    marked: &[EventId],
    recorded: &[FaultWindow],
) -> (RunExcerpt, BTreeMap<EventId, u32>) {
    let execution = clues.execution;
    let routes = || ending.routes(clues);
    let ends = labels.iter().map(|(event, _)| *event).chain(routes().filter_map(|route| route.reply));
    let requests = routes().flat_map(|route| route.requests.iter().rev().take(3).copied());
    let disturbed = blame.disturbance.iter().flat_map(|found| found.messages.iter().take(MAX_DISTURBED).copied());
    let way = way(clues, ending);
    // What an operation caused is only a guess at the way of its value.
    let caused =
        routes().filter(|route| way.is_empty() || route.operation == clues.wrong.operation).flat_map(|route| {
            let last = route.attempts_at_work(execution).last().copied();
            route.flow.iter().copied().filter(move |send| Some(*send) > last).take(MAX_CAUSED)
        });
    let mut chosen = BTreeSet::new();
    for event in
        marked.iter().copied().chain(ends).chain(requests).chain(way.iter().copied()).chain(disturbed).chain(caused)
    {
        let send =
            execution.events[event].peer.filter(|_| execution.events[event].act == Act::Receive).unwrap_or(event);
        let whole: Vec<EventId> = [event, send].into_iter().chain(execution.receipts(send).take(2)).collect();
        if chosen.len() + whole.len() <= RunExcerpt::MAX_EVENTS {
            chosen.extend(whole);
        }
    }
    let places: BTreeMap<EventId, u32> = chosen.iter().copied().zip(0..).collect();
    let mut excerpt = diagram(execution, &places, labels);
    if let Some((tracker, trail)) = clues.tracker.as_ref().zip(ending.trail(clues)) {
        let value = short(&trail.written.value);
        let is_of_way =
            |id: &EventId| way.contains(id) || execution.receipts(*id).any(|receive| way.contains(&receive));
        let is_plain = |id: &EventId| labels.iter().all(|(known, _)| known != id);
        for id in chosen.iter().filter(|id| is_of_way(id) && is_plain(id) && tracker.carries(trail, **id)) {
            excerpt.events[places[id] as usize].label += &format!(" with {value}");
        }
    }
    let (first, last) = (chosen.first().copied().unwrap_or(0), chosen.last().copied().unwrap_or(0));
    excerpt.omitted_events = ((last + 1 - first).saturating_sub(chosen.len())) as u64;
    let (from, until) = (execution.time(first), execution.time(last));
    let is_active = |window: &FaultWindow| window.start_ns <= until && window.end_ns.is_none_or(|end| end >= from);
    let others = recorded.iter().filter(|window| is_active(window) && Some(*window) != blame.recorded).cloned();
    excerpt.faults = blame
        .recorded
        .cloned()
        .into_iter()
        .chain(blame.inferred.clone())
        .chain(others)
        .take(RunExcerpt::MAX_FAULTS)
        .collect();
    (excerpt, places)
}

/// The events on the way of the value, the most important first.
fn way(clues: &Clues<'_>, ending: &Ending<'_>) -> Vec<EventId> {
    let accesses = match ending.place {
        Place::Overwritten(found) => [found.read, Some(found.lost), Some(found.write)],
        Place::Refused(access) => [Some(access), None, None],
        Place::ReadTooEarly(read, write) => [Some(read), Some(write), None],
        _ => [None; 3],
    };
    let mut way: Vec<EventId> = accesses.into_iter().flatten().flat_map(|of| [of.request, of.reply]).collect();
    if let Some(trail) = ending.trail(clues) {
        let until = clues.wrong.decision();
        way.extend(trail.lost.iter().rev().filter(|send| **send < until).take(MAX_DISTURBED));
        let holdings = trail.holdings.iter().filter(|of| of.got <= until).take(MAX_CAUSED);
        way.extend(holdings.flat_map(|of| [Some(of.got), of.persist, of.durable]).flatten());
    }
    way
}

fn diagram(execution: &Execution<'_>, places: &BTreeMap<EventId, u32>, labels: &[(EventId, String)]) -> RunExcerpt {
    let events = || places.keys().map(|id| (*id, &execution.events[*id]));
    let nodes =
        events().flat_map(|(_, event)| [Some(event.node), event.to.filter(|_| event.act == Act::Send)]).flatten();
    let mut nodes: Vec<Party> = nodes.collect::<BTreeSet<_>>().into_iter().collect();
    nodes.order_by_key(|node| (execution.nodes[*node].is_client, execution.name(*node).len(), execution.name(*node)));
    let lane = |node: Party| nodes.iter().position(|known| *known == node).unwrap_or(0) as u32;
    let mut excerpt = RunExcerpt::default();
    for (id, event) in events() {
        let label: String = event.label.chars().take(60).collect();
        let is_restart = execution.lanes[event.node].binary_search(&id).is_ok_and(|at| {
            at > 0 && execution.events[execution.lanes[event.node][at - 1]].incarnation != event.incarnation
        });
        let text = match (labels.iter().find(|(known, _)| *known == id), event.act) {
            (Some((_, text)), _) => text.clone(),
            _ if is_restart => "restart".to_owned(),
            (None, Act::Send) => format!("send {label}").trim_end().to_owned(),
            (None, Act::Receive) => format!("receive {label}").trim_end().to_owned(),
            (None, Act::Persist) => "write to disk".to_owned(),
            (None, Act::Durable) => "on disk".to_owned(),
            (None, _) => label.clone(),
        };
        let (trace_id, span_id) = execution.span(id).unzip();
        let text = if event.is_presumed { format!("{text} (presumed)") } else { text };
        excerpt.events.push(filled!(ExcerptEvent {
            node: lane(event.node),
            time_ns: event.time,
            label: text,
            span_id,
            trace_id,
        }));
        let Some(to) = event.to.filter(|_| event.act == Act::Send) else { continue };
        let message = |receive| {
            filled!(ExcerptMessage { from: places[&id], to: receive, to_node: lane(to), label: label.clone() })
        };
        excerpt
            .messages
            .extend(execution.receipts(id).filter_map(|receive| places.get(&receive)).map(|at| message(Some(*at))));
        // Nobody knows whether a server that records nothing got the message.
        let is_lost = execution.receipts(id).next().is_none() && !execution.nodes[to].is_opaque;
        excerpt.messages.extend(is_lost.then(|| message(None)));
    }
    let node = |node: &Party| {
        filled!(ExcerptNode { name: execution.name(*node).to_owned(), is_client: execution.nodes[*node].is_client })
    };
    excerpt.nodes = nodes.iter().map(node).collect();
    excerpt
}

/// The maximum length of a value in a step, in characters.
pub(super) const MAX_VALUE: usize = 32;

/// Shortens a value at its beginning, since the latest data is mostly at the end.
pub(super) fn short(value: &dyn std::fmt::Display) -> String {
    let text = value.to_string();
    match text.chars().count().checked_sub(MAX_VALUE) {
        Some(excess @ 1..) => ['…'].into_iter().chain(text.chars().skip(excess + 1)).collect(),
        _ => text,
    }
}
