//! The run from a journal of all its messages, such as Maelstrom's.
//!
//! A reply is a part of the activity of its request. A journal does not say why a node sent any other message.

use super::from_history::interval;
use causet_checkers::budget::Stop;
use causet_checkers::history::{History, Status, Value};
use causet_checkers::order::Sort;
use causet_execution::draft::Draft;
use causet_execution::execution::OperationId;
use causet_execution::execution::{Act, Activity, ActivityId, Event, EventId, Execution, MILLISECOND, Party};
use causet_execution::go_on;
use causet_formats::journal::JournalEvent;
use causet_report::outcome::WhyBasis;
use std::collections::BTreeMap;

/// The maximum time between a call and its request, beyond that of the first one.
const LAG: i64 = 500 * MILLISECOND;

pub(super) fn execution<'a>(history: &'a History, journal: &'a [JournalEvent], stop: &Stop) -> Option<Execution<'a>> {
    let mut draft = Draft::new(stop);
    let mut sends: BTreeMap<i64, EventId> = BTreeMap::new();
    // By node, other node and number of a request: the activity that waits for its reply, or owes it.
    let mut asked: BTreeMap<(Party, Party, i64), ActivityId> = BTreeMap::new();
    let mut owed = asked.clone();
    let mut requests = Vec::new();
    // How often events are missing, as with a lost file; and by node, how often they were at its last event.
    let (mut gaps, mut known_gaps) = (0, BTreeMap::new());
    let mut last = None;
    for (seq, entry) in (1..).zip(journal) {
        go_on(stop)?;
        // Early versions do not number their events.
        let is_next = last.replace(entry.order).is_none_or(|last| entry.order.abs_diff(last) <= 1);
        gaps += u64::from(!is_next && entry.order != entry.time_ns);
        let (from, to) = (draft.node(&entry.from), draft.node(&entry.to));
        draft.nodes[from].is_client = entry.is_from_client();
        draft.nodes[to].is_client = entry.is_to_client();
        let (node, other) = if entry.is_send { (from, to) } else { (to, from) };
        let time = entry.time_ns.clamp(i64::MIN / 4, i64::MAX / 4);
        let is_client = draft.nodes[node].is_client;
        let replied =
            |open: &BTreeMap<(Party, Party, i64), ActivityId>| open.get(&(node, other, entry.in_reply_to?)).copied();
        let known = if entry.is_send { replied(&owed) } else { replied(&asked).filter(|_| is_client) };
        let activity = known.unwrap_or_else(|| draft.activity(Activity::default()));
        let follows_gap = known_gaps.insert(node, gaps).unwrap_or(0) != gaps;
        let event = Event { node, seq, time, activity, label: &entry.kind, follows_gap, ..Event::default() };
        if entry.is_send {
            let send =
                draft.push(Event { act: Act::Send, to: Some(to), values: entry.content.as_str().into(), ..event });
            sends.insert(entry.message, send);
            asked.extend(entry.number.map(|number| ((node, other, number), activity)));
            requests.extend(is_client.then_some((entry, send)));
        } else {
            draft.push(Event { act: Act::Receive, peer: sends.get(&entry.message).copied(), ..event });
            owed.extend(entry.number.map(|number| ((node, other, number), activity)));
        }
    }
    let (matched, shift) = match_requests(history, &requests, &draft)?;
    draft.operations = matched.into_iter().map(|(id, send)| (id, draft.events[send].activity)).collect();
    draft.finish(WhyBasis::Messages, shift)
}

/// Finds the request of each operation, and what must be added to the times of the journal. Both are in the same order
/// but for races, and a request has the name of its function and the values of its input.
fn match_requests(
    history: &History,
    requests: &[(&JournalEvent, EventId)],
    draft: &Draft<'_>,
) -> Option<(BTreeMap<OperationId, EventId>, i64)> {
    let mut requests = requests.to_vec();
    requests.retain(|(entry, _)| history.functions().find(&entry.kind).is_some());
    let time = |at: usize| draft.events[requests[at].1].time;
    let mut operations: Vec<OperationId> = (0..history.len() + history.failed()).collect();
    operations.order_by_number(|id| interval(history, *id).0);
    history.time_ns(*operations.first()?)?;
    let mut offset = draft.events[requests.first()?.1].time - interval(history, operations[0]).0;
    let mut matched = BTreeMap::new();
    // The first request is often slow, so a second pass uses the shortest lag of the first.
    for _ in 0..2 {
        matched.clear();
        let mut is_taken = vec![false; requests.len()];
        let mut clients: BTreeMap<&str, &str> = BTreeMap::new();
        let (mut first, mut lags) = (0, Vec::new());
        for &id in &operations {
            go_on(&draft.stop)?;
            let expected = interval(history, id).0.saturating_add(offset);
            while first < requests.len() && (is_taken[first] || time(first) < expected.saturating_sub(LAG)) {
                first += 1;
            }
            let near = (first..requests.len()).take_while(|at| time(*at) <= expected.saturating_add(LAG)).take(200);
            let client = clients.get(history.process(id)).copied();
            let fits = |at: &usize| {
                let entry = requests[*at].0;
                !is_taken[*at] && client.is_none_or(|client| *entry.from == *client) && carries(entry, history, id)
            };
            let Some(at) = near.filter(fits).min_by_key(|at| time(*at).abs_diff(expected)) else { continue };
            is_taken[at] = true;
            // A client may be replaced after an operation that did not succeed.
            match history.operation(id as u32).status {
                Status::Ok => clients.insert(history.process(id), &requests[at].0.from),
                _ => clients.remove(history.process(id)),
            };
            lags.push(time(at) - interval(history, id).0);
            matched.insert(id, requests[at].1);
        }
        lags.sort_unstable();
        offset = *lags.get(lags.len() / 50)?;
    }
    Some((matched, -offset))
}

/// Whether a request has the function of an operation, and its key and input as far as they are plain values.
fn carries(entry: &JournalEvent, history: &History, id: OperationId) -> bool {
    let operation = history.operation(id as u32);
    let input = operation.input.as_list().unwrap_or(std::slice::from_ref(&operation.input));
    let mut plain = input.iter().chain([&operation.key]).filter(|value| matches!(value, Value::Int(_)));
    *entry.kind == *history.function(id) && (entry.values.is_empty() || plain.all(|value| entry.values.contains(value)))
}
