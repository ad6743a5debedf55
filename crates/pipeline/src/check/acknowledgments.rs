//! The invariant `synced-before-ack`: a server acknowledges only what is on its disk (Raft's "updated on stable storage
//! before responding", and the write-ahead rule of two-phase commit).
//!
//! A client notices a lost vote or promise only if the power fails within an election, and a rival then uses the gap. The
//! exact events of a server show the mistake each time that it is made. Missing events can hide one, but show none.
//!
//! Each system lists the messages that promise durability, such as `voted` and `appended`, in
//! `Process::ACKNOWLEDGMENTS`. A server violates the invariant if it sends one:
//!
//! - in the step in which it began a write, without waiting for the sync; or
//! - after the sync of another write, and only then begins the first write of the values that it acknowledged. These
//!   are the values of the message that it answers, and those of the sender's earlier messages that
//!   `Process::ACKNOWLEDGED_LATER` lists, such as Zab's `history`.

use crate::inputs::read::unreadable;
use crate::{Context, Inputs, read};
use causet_checkers::order::Sort;
use causet_systems::node::System;
use causet_traces::carried;
use causet_traces::store::{Any, Rows, SpanStore};
use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

pub(crate) const PROPERTY: &str = "synced-before-ack";
/// The most values of a range that are followed.
const MAX_RANGE: usize = 10_000;

/// An exact event.
struct Event<'a> {
    node: &'a str,
    incarnation: i64,
    seq: i64,
    kind: &'a str,
    message: &'a str,
    /// The receiver or the sender of its message.
    other: &'a str,
    /// Of a receive: the id of its send.
    peer: Option<i64>,
    id: Option<i64>,
    values: &'a str,
    span: usize,
    /// The position of the first event of its span.
    cause_seq: i64,
}

fn events(spans: &SpanStore) -> Vec<Event<'_>> {
    let find = |rows: Rows, name: &str| spans.attributes().find(rows, spans.key(name)?);
    let integer = |rows: Rows, name: &str| spans.integer(find(rows, name)?);
    let text = |rows: Rows, name: &str| if let Some(Any::Str(text)) = find(rows, name) { spans.text(text) } else { "" };
    let mut events = Vec::new();
    for span in spans.iter() {
        let mut first = None;
        for rows in span.events().map(|event| event.attributes) {
            let Some(seq) = integer(rows, "causet.seq") else { continue };
            let kind = text(rows, "causet.event.kind");
            events.push(Event {
                node: spans.text(span.process().1),
                incarnation: span.process_identity().incarnation.unwrap_or(0),
                seq,
                kind,
                message: text(rows, "message"),
                other: text(rows, if kind == "send" { "to" } else { "from" }),
                peer: integer(rows, "causet.peer"),
                id: integer(rows, "causet.event.id"),
                values: text(rows, carried::ATTRIBUTE),
                span: span.index(),
                cause_seq: *first.get_or_insert(seq),
            });
        }
    }
    events.order_by_key(|event| (event.node, event.incarnation, event.seq));
    events
}

fn integers(values: &str) -> impl Iterator<Item = i64> {
    values.split(' ').filter_map(carried::range).flat_map(|(first, last)| (first..=last).take(MAX_RANGE))
}

/// Describes a range of which `integers` leaves out values.
fn cut_range(spans: &SpanStore) -> Option<String> {
    let events = events(spans);
    let mut ranges = events.iter().flat_map(|event| event.values.split(' ').filter_map(carried::range));
    let (first, last) = ranges.find(|&(first, last)| (first..=last).nth(MAX_RANGE).is_some())?;
    Some(format!("{PROPERTY} can't follow the values {first} to {last}: they are more than {MAX_RANGE}"))
}

/// The events of each step: its input, and the effects that follow without a gap.
fn steps<'e, 'a>(events: &'e [Event<'a>]) -> impl Iterator<Item = &'e [Event<'a>]> {
    events.chunk_by(|one, next| {
        (one.incarnation, one.seq + 1) == (next.incarnation, next.seq)
            && matches!(next.kind, "send" | "persist" | "local" | "timer-set")
    })
}

/// An acknowledgment that left in the step in which its write began.
fn sent_while_writing<'e, 'a>(server: &'e [Event<'a>], is_ack: &dyn Fn(&Event<'_>) -> bool) -> Option<&'e Event<'a>> {
    steps(server).find_map(|step| {
        let write = step.iter().position(|event| event.kind == "persist")?;
        step[write..].iter().find(|event| is_ack(event) && event.span == step[write].span)
    })
}

/// Whether an acknowledgment promises that the values of a received message are durable.
///
/// An earlier message of the same sender may be about something else, such as a transaction that waits for a lock.
fn covers(system: &dyn System, ack: &Event<'_>, receive: &Event<'_>) -> bool {
    let is_answer = receive.seq == ack.cause_seq;
    let is_included = receive.seq < ack.cause_seq && system.acknowledged_later().contains(&receive.message);
    (receive.incarnation, receive.other) == (ack.incarnation, ack.other) && (is_answer || is_included)
}

/// An acknowledgment that waited for a write, after which the server began the first write of the values that it was for.
fn sent_before_writing<'e, 'a>(
    system: &dyn System,
    server: &'e [Event<'a>],
    is_ack: &dyn Fn(&Event<'_>) -> bool,
    sent_values: &BTreeMap<i64, &str>,
) -> Option<&'e Event<'a>> {
    // By value: its last receive.
    let (mut unwritten, mut written) = (BTreeMap::<i64, &Event<'_>>::new(), BTreeSet::new());
    for step in steps(server) {
        for (at, event) in step.iter().enumerate() {
            if event.kind == "receive" {
                let values = event.peer.and_then(|send| sent_values.get(&send)).copied().unwrap_or_default();
                unwritten.extend(integers(values).filter(|value| !written.contains(value)).map(|value| (value, event)));
            } else if event.kind == "persist" {
                let receives: Vec<_> = integers(event.values).map(|value| unwritten.remove(&value)).collect();
                written.extend(integers(event.values));
                let is_early = |ack: &&Event<'_>| {
                    is_ack(ack)
                        && receives.iter().all(|receive| receive.is_some_and(|receive| covers(system, ack, receive)))
                };
                let early = step[..at].iter().find(is_early);
                if early.is_some() && step[0].kind == "durable" && !receives.is_empty() {
                    return early;
                }
            }
        }
    }
    None
}

/// Describes an acknowledgment in the exact events of a system that its server sent before the data was durable.
pub fn early_acknowledgment(system: &dyn System, spans: &SpanStore) -> Option<String> {
    let events = events(spans);
    let sends = events.iter().filter(|event| event.kind == "send" && !event.values.is_empty());
    let sent_values = sends.filter_map(|event| Some((event.id?, event.values))).collect();
    let is_ack = |event: &Event<'_>| event.kind == "send" && system.acknowledgments().contains(&event.message);
    let (ack, mistake) = events.chunk_by(|one, next| one.node == next.node).find_map(|server| {
        let unsynced =
            sent_while_writing(server, &is_ack).map(|ack| (ack, "without waiting for the sync of its write"));
        let unwritten = || sent_before_writing(system, server, &is_ack, &sent_values);
        unsynced.or_else(|| unwritten().map(|ack| (ack, "and only then began to write what it had been sent")))
    })?;
    let (Event { node, message, other, .. }, span) = (ack, spans.span(ack.span));
    let (span_id, trace_id) = (span.id(), span.trace_id());
    Some(format!("{node} sent `{message}` to {other} {mistake}: span {span_id:016x} of trace {trace_id:032x}"))
}

/// The same for the file of a run.
///
/// # Errors
/// It shows none, but a part of it can't be read, or a range of values is too long to follow.
pub(crate) fn in_file(system: &dyn System, traces: &Path, context: &Context) -> Result<Option<String>, String> {
    let data = read(&Inputs::new([traces.to_string_lossy()]), context);
    let unread = data.errors.first().cloned().or_else(|| data.inputs.iter().find_map(|input| unreadable(input, true)));
    let gap = unread.map(|error| error.to_string()).or_else(|| cut_range(&data.spans));
    match (early_acknowledgment(system, &data.spans), gap) {
        (None, Some(gap)) => Err(gap),
        (found, _) => Ok(found),
    }
}
