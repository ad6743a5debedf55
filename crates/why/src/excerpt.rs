//! Cuts the events and messages of an explanation out of a run.

use super::blame::Blame;
use super::clues::Clues;
use super::place::{Ending, Place};
use causet_checkers::beginning;
use causet_execution::excerpt::{draw, with_partners};
use causet_execution::execution::EventId;
use causet_report::outcome::{FaultWindow, RunExcerpt};
use causet_traces::private::secret_around;
use std::collections::BTreeMap;

/// The maximum number of messages of a disturbance, and of those that an operation caused.
const MAX_DISTURBED: usize = 6;
const MAX_CAUSED: usize = 12;
const MAX_LABEL_CHARS: usize = 60;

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
    // Without these, a leader would seem to answer before it has a quorum.
    let confirmations = routes().flat_map(|route| route.confirmations(execution));
    let needed = marked.iter().copied().chain(ends).chain(requests).chain(way.iter().copied());
    let wanted = needed.chain(confirmations).chain(disturbed).chain(caused);
    let places = with_partners(execution, wanted);
    let chosen = Vec::from_iter(places.keys().copied());

    let shown = |name: &str| beginning(&clues.privacy.text(name), MAX_LABEL_CHARS).to_owned();
    let mut excerpt = draw(execution, &places, labels, shown);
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

/// The maximum length of a value in a step, in characters.
pub(super) const MAX_VALUE: usize = 32;

/// The recorded name of a message or step, redacted and then shortened.
pub(super) fn short_name(clues: &Clues<'_>, name: &str) -> String {
    short(&clues.privacy.text(name))
}

/// Shortens a value at its beginning, since the latest data is mostly at the end. A secret stays whole, for redaction to recognize it.
pub(super) fn short(value: &dyn std::fmt::Display) -> String {
    let text = value.to_string();
    let Some(excess @ 1..) = text.chars().count().checked_sub(MAX_VALUE) else { return text };

    let cut = beginning(&text, excess + 1).len();
    match secret_around(&text, cut).map_or(cut, |secret| secret.start) {
        0 => text,
        cut => format!("…{}", &text[cut..]),
    }
}
