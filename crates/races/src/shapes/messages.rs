//! Races of messages and calls: one overtakes the commit of its data, is skipped, or is applied after a later one.

use super::repeats::task_of;
use crate::conflicts::{Conflicts, NEIGHBORS, effect, same_row};
use crate::cycle::{Cycle, Doubts, Edge, Event, Relation, Sent};
use crate::findings::Findings;
use crate::request::{Fate, MAX_DISTANCE, Request, SpanKey, Step};
use crate::rows::Overlap;
use causet_report::outcome::{MissingFact, RaceKind};
use causet_traces::statements::SqlVerb;
use foldhash::HashMap;
use std::collections::BTreeMap;

/// A request reads a row before the request that caused it has committed that row.
pub(super) fn find_overtaken_commits<'a>(conflicts: &Conflicts<'a>, findings: &mut Findings<'a>) {
    let tasks = conflicts.requests().filter_map(|request| Some((task_of(conflicts, request)?, request)));
    let last_attempts: HashMap<u64, &Request> = tasks.collect();

    for handler in conflicts.requests() {
        let last_attempt = task_of(conflicts, handler).and_then(|task| last_attempts.get(&task));
        let harm = Doubts::unless(last_attempt.is_none_or(|last| last.key == handler.key), MissingFact::Harm);
        let causes = std::iter::successors(conflicts.cause_of(handler), |sent| conflicts.cause_of(sent.request));
        for sent in causes.take(NEIGHBORS) {
            let sent_at = sent.request.accesses.partition_point(|access| access.start <= sent.call.start);
            let earlier = Step { request: sent.request, index: sent_at }.earlier();
            let writes = earlier.filter(|write| write.is_write() && !write.is_key_value()).take(NEIGHBORS);
            let cycle = Cycle::best(writes.filter_map(|write| overtaken(conflicts, write, sent, handler)));
            findings.add(cycle.map(|cycle| Cycle { doubts: cycle.doubts | harm, ..cycle }));
        }
    }
}

fn overtaken<'a>(
    conflicts: &Conflicts<'a>,
    write: Step<'a>,
    sent: Sent<'a>,
    handler: &'a Request,
) -> Option<Cycle<'a>> {
    // The last read counts, because a handler may wait for its row.
    let read = handler.reads().rev().take(MAX_DISTANCE).find(|read| match read.meets(&write) {
        Overlap::Apart => false,
        // The id of a new row is only in the result of the insert.
        Overlap::Unknown => write.verb() == SqlVerb::Insert && read.has_rows != Some(true),
        _ => read.is_affected_by(&write),
    })?;

    // Without the time of the commit, the evidence is a consumer that gave up while the sender was still running.
    let gave_up = handler.delivery.is_some() && read.later().next().is_none() && handler.calls.is_empty();
    let order = match write.fate {
        Fate::NotRecorded if gave_up && read.has_rows != Some(true) => conflicts.may_have_missed(read, write)?,
        _ => conflicts.missed(read, write)?,
    };

    // A service that is called within a transaction may load a row for columns that did not change.
    let is_needed = write.verb() == SqlVerb::Insert
        || handler.delivery.is_some()
        || write.changes().any(|change| read.asks_for(&change.column));
    let edges = vec![
        Edge { from: Event::Call(sent), relation: Relation::Caused, to: Event::Access(read) },
        Edge::new(read, Relation::Missed, write),
    ];
    let doubts =
        order | effect(write) | same_row(read, read.meets(&write)) | Doubts::unless(is_needed, MissingFact::Use);
    Some(Cycle::new(RaceKind::SentBeforeCommit, &write.site.object, edges, doubts))
}

/// A sent message, and the first request that handled it.
struct Delivery<'a> {
    sent: Sent<'a>,
    destination: &'a str,
    handler: Option<&'a Request>,
}

/// The sends of each channel, in the order of their starts.
fn deliveries<'a>(conflicts: &Conflicts<'a>) -> BTreeMap<u64, Vec<Delivery<'a>>> {
    let mut by_cause = HashMap::default();
    let mut by_id = HashMap::default();
    for request in conflicts.requests() {
        let Some(message) = &request.delivery else { continue };
        request.causes.iter().for_each(|cause| _ = by_cause.entry(*cause).or_insert(request));
        message.id.iter().for_each(|id| _ = by_id.entry(*id).or_insert(request));
    }

    let mut channels: BTreeMap<u64, Vec<Delivery<'a>>> = BTreeMap::new();
    for request in conflicts.requests() {
        for call in request.calls.iter().filter(|call| !call.has_failed) {
            let Some(message) = &call.message else { continue };
            let handler =
                by_cause.get(&SpanKey { span_id: call.span_id, ..request.key }).or_else(|| by_id.get(&message.id?));
            let delivery =
                Delivery { sent: Sent { request, call }, destination: &message.destination, handler: handler.copied() };
            channels.entry(message.channel).or_default().push(delivery);
        }
    }
    channels.values_mut().for_each(|sends| sends.sort_by_key(|delivery| delivery.sent.call.start));
    channels
}

fn sent_in_order(conflicts: &Conflicts<'_>, first: Sent<'_>, second: Sent<'_>) -> Option<Doubts> {
    conflicts.before(first.request.moment(first.call.end), second.request.moment(second.call.start))
}

/// No span handles a message, although one that was sent later to the same channel was handled.
pub(super) fn find_skipped<'a>(conflicts: &Conflicts<'a>, findings: &mut Findings<'a>) {
    let recording_end = conflicts.requests().map(|request| request.end).max().unwrap_or(0);

    for sends in deliveries(conflicts).values() {
        let handlers = sends.iter().filter_map(|delivery| Some((delivery.sent.request, delivery.handler?)));
        // A handler with a trace of its own is sampled independently of the send.
        if handlers.clone().any(|(sender, handler)| handler.is_sampled && handler.key.trace_id != sender.key.trace_id) {
            continue;
        }
        // A handler that was still running at the end has left no span.
        let longest = handlers.map(|(_, handler)| handler.end - handler.start).max().unwrap_or(0);

        let mut next_handled = None;
        for &Delivery { sent, destination, handler } in sends.iter().rev() {
            if let Some(handler) = handler {
                next_handled = (handler.start.saturating_add(longest) <= recording_end)
                    .then_some((sent, handler))
                    .or(next_handled);
            } else if let Some((later, handler)) = next_handled
                && let Some(order) = sent_in_order(conflicts, sent, later)
            {
                let edges = vec![
                    Edge { from: Event::Call(sent), relation: Relation::Preceded, to: Event::Call(later) },
                    Edge { from: Event::Call(later), relation: Relation::Caused, to: Event::Whole(handler) },
                ];
                findings.add(Some(Cycle::new(
                    RaceKind::SkippedMessage,
                    destination,
                    edges,
                    order | Doubts::about(MissingFact::Spans),
                )));
            }
        }
    }
}

/// The handler of a message overwrites what the handler of a later message wrote.
pub(super) fn find_reversed<'a>(conflicts: &Conflicts<'a>, findings: &mut Findings<'a>) {
    for write in conflicts.writes(SqlVerb::Update).filter(|write| write.request.delivery.is_some()) {
        // A handler that reads may have compared versions, or fetched the current value.
        if write.earlier_reads().next().is_none() {
            let others = conflicts.writes_near(write, write.start, |other| other.handler == write.request.handler);
            findings.add(Cycle::best(others.into_iter().filter_map(|newer| reversed(conflicts, write, newer))));
        }
    }
}

fn reversed<'a>(conflicts: &Conflicts<'a>, older: Step<'a>, newer: Step<'a>) -> Option<Cycle<'a>> {
    let commutes = older.changes().any(|change| change.value.is_relative()) || older.writes_same(&newer) != Some(false);
    if commutes || older.is_guarded_against(&newer) || older.meets(&newer) != Overlap::Certain {
        return None;
    }

    let first = conflicts.cause_of(older.request)?;
    let second = conflicts.cause_of(newer.request)?;
    let doubts =
        sent_in_order(conflicts, first, second)? | conflicts.overwritten(newer, older)? | effect(older) | effect(newer);
    let edges = vec![
        Edge { from: Event::Call(first), relation: Relation::Preceded, to: Event::Call(second) },
        Edge { from: Event::Call(second), relation: Relation::Caused, to: Event::Access(newer) },
        Edge::new(newer, Relation::Overwritten, older),
        Edge { from: Event::Call(first), relation: Relation::Caused, to: Event::Access(older) },
    ];
    Some(Cycle::new(RaceKind::ReversedMessages, &older.site.object, edges, doubts))
}
