//! Presumes lost messages where spans record only those that arrived.
//!
//! If the spans of a name nearly always reach several servers, or nearly always answer their sender, then one that does
//! not has probably sent a message that was lost.

use super::draft::Draft;
use super::execution::{Act, Event, Party};
use super::go_on;
use std::collections::{BTreeMap, BTreeSet};

/// The minimum number of spans of a name that show a habit.
const MIN_SPANS: usize = 8;

/// What a span of a server received and sent.
#[derive(Default)]
struct Exchange {
    /// The event at its start.
    start: usize,
    sender: Option<Party>,
    receivers: BTreeSet<Party>,
}

/// What the spans of a name do.
#[derive(Default)]
struct Habit<'a> {
    spans: usize,
    sending: usize,
    broadcasting: usize,
    answering: usize,
    receivers: BTreeSet<Party>,
    message: &'a str,
}

pub(super) fn presume_losses(draft: &mut Draft<'_>) -> Option<()> {
    let is_server = |node: Party| !draft.nodes[node].is_client && !draft.nodes[node].is_opaque;
    let mut exchanges: BTreeMap<usize, Exchange> = BTreeMap::new();
    // By server: when it first heard from another one. Before that, it may not have been a member.
    let mut joined: BTreeMap<Party, i64> = BTreeMap::new();
    for (id, event) in draft.events.iter().enumerate().filter(|(_, event)| is_server(event.node)) {
        go_on(&draft.stop)?;
        if matches!(event.act, Act::Receive | Act::Step) {
            let sender = event.peer.map(|send| draft.events[send].node);
            exchanges.insert(event.activity, Exchange { start: id, sender, ..Exchange::default() });
            if sender.is_some_and(is_server) {
                joined.entry(event.node).and_modify(|time| *time = event.time.min(*time)).or_insert(event.time);
            }
        }
    }
    let mut habits: BTreeMap<&str, Habit<'_>> = BTreeMap::new();
    // A reply goes to whoever called, and the caller's span records whether it arrived.
    for event in draft.events.iter().filter(|event| event.act == Act::Send && !event.is_reply()) {
        go_on(&draft.stop)?;
        let to = event.to.filter(|to| is_server(*to) && *to != event.node);
        if let Some((exchange, to)) = exchanges.get_mut(&event.activity).zip(to) {
            exchange.receivers.insert(to);
            habits.entry(draft.events[exchange.start].label).or_default().message = event.label;
        }
    }
    for exchange in exchanges.values() {
        go_on(&draft.stop)?;
        let habit = habits.entry(draft.events[exchange.start].label).or_default();
        habit.spans += 1;
        habit.sending += usize::from(!exchange.receivers.is_empty());
        habit.broadcasting += usize::from(exchange.receivers.len() > 1);
        habit.answering += usize::from(exchange.sender.is_some_and(|sender| exchange.receivers.contains(&sender)));
        habit.receivers.extend(&exchange.receivers);
    }
    let mut lost = Vec::new();
    for exchange in exchanges.values() {
        go_on(&draft.stop)?;
        let start = &draft.events[exchange.start];
        let habit = &habits[start.label];
        let mut expected: BTreeSet<Party> = BTreeSet::new();
        // A server may turn a client away without a word to the others.
        let is_usual = exchange.sender.is_none() && habit.sending * 10 >= habit.spans * 6;
        if habit.broadcasting * 10 >= habit.sending * 6 && (is_usual || !exchange.receivers.is_empty()) {
            expected.extend(habit.receivers.iter().filter(|to| joined.get(to).is_some_and(|time| *time <= start.time)));
        } else if habit.answering * 10 >= habit.spans * 8 {
            expected.extend(exchange.sender.filter(|sender| is_server(*sender)));
        }
        let missing =
            expected.difference(&exchange.receivers).filter(|to| **to != start.node && habit.spans >= MIN_SPANS);
        let send = Event { act: Act::Send, peer: None, label: habit.message, is_presumed: true, ..start.clone() };
        let send = Event { values: "".into(), ..send };
        lost.extend(missing.map(|to| Event { to: Some(*to), ..send.clone() }));
    }
    draft.events.extend(lost);
    Some(())
}
