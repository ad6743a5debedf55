//! How long messages wait until they are handled: in the network, in a queue, or because the receiver is busy.
//!
//! The *wait* is the time from the sending to the start of the handler. The pause after an attempt that failed does not count. If
//! that attempt shows no error, the pause does count, since nothing else shows that something is wrong.
//!
//! The wait is taken as measured, unless a call or message proves that the clocks differ. Then the fastest ones in each direction
//! are assumed to take equally long, as in NTP. If there is only one direction, its fastest is taken not to have waited.

use super::Calls;
use super::parties::Party;
use crate::calls::{Attempt, Call, Family};
use crate::store::{SpanKind, SpanStore, StoredSpan, Sym};
use foldhash::HashMap;
use std::collections::BTreeMap;

/// A message that was handled.
#[derive(Clone, Copy)]
pub(crate) struct Message {
    pub sender: Party<Sym>,
    /// In nanoseconds.
    pub wait: u64,
}

/// The messages of a store.
pub(crate) struct Messages {
    /// By the span that sent a message: one that handles it.
    handlers: HashMap<u32, u32>,
    pub fastest: Fastest<Sym>,
}

/// By the processes that send and receive: the least difference between their times of a message.
pub(crate) type Fastest<T> = BTreeMap<[Party<T>; 2], i64>;

impl Messages {
    /// O(spans), and O(log n) for each message.
    pub(crate) fn new(store: &SpanStore, family: &Family, known: Option<&Fastest<Sym>>) -> Self {
        let mut messages = Self { handlers: HashMap::default(), fastest: known.cloned().unwrap_or_default() };
        for handler in family.table(store).classes().select(store, |span| family.kind(span) == SpanKind::Consumer) {
            let senders = family.linked(handler).chain(family.reduced(store).upwards(handler).nth(1));
            messages.handlers.extend(senders.map(|sender| (sender.index() as u32, handler.index() as u32)));

            if let Some(transit) = Transit::to(handler, family) {
                messages.note(transit.way, transit.ns);
            }
        }

        for call in Call::all(store, family).filter(|call| call.is_synchronous() && starts_outside(*call)) {
            let Some(bounds) = call.skew_bounds(family) else { continue };
            let Some(least) = bounds.least.filter(|least| *least > 0 || bounds.most < 0) else { continue };
            let [caller, callee] = [call.caller, call.callee].map(|span| Party::process(span.process()));
            if caller != callee {
                messages.note([caller, callee], bounds.most);
                messages.note([callee, caller], -least);
            }
        }
        messages
    }

    fn note(&mut self, way: [Party<Sym>; 2], ns: i64) {
        let least = self.fastest.entry(way).or_insert(ns);
        *least = ns.min(*least);
    }

    /// A span that handles the message that a span sent.
    pub(crate) fn handler<'a>(&self, sender: StoredSpan<'a>) -> Option<StoredSpan<'a>> {
        self.handlers.get(&(sender.index() as u32)).map(|handler| sender.store().span(*handler as usize))
    }
}

impl Calls<'_> {
    /// The message that a span handles.
    #[inline]
    pub(in crate::root_cause) fn message(&self, handler: StoredSpan<'_>) -> Option<Message> {
        let Transit { sender, way, ns } = Transit::to(handler, self.all_spans)?;
        let wait = ns.saturating_sub(ahead(&self.messages.fastest, way)).max(0).cast_unsigned();
        Some(Message { sender: self.party(sender), wait })
    }
}

/// The time of a message, by the clocks of the two processes on its way.
struct Transit<'a> {
    sender: StoredSpan<'a>,
    way: [Party<Sym>; 2],
    ns: i64,
}

impl<'a> Transit<'a> {
    #[inline]
    fn to(handler: StoredSpan<'a>, family: &Family) -> Option<Self> {
        let delivery = family.delivery(handler).filter(|of| !matches!(of.attempt, Attempt::Retry { .. }))?;
        let sender = handler.store().span(delivery.sender as usize);

        // The call that hands work to an engine has a time of its own, which is no wait in the queue.
        let sent_at = if family.kind(sender) == sender.kind() { sender.start() } else { sender.end() };
        let ns = family.arrival(sender, handler).cast_signed().saturating_sub(sent_at.cast_signed());
        Some(Self { sender, way: [sender, handler].map(|span| Party::process(span.process())), ns })
    }
}

/// Whether a server span starts outside of its client span. Its end proves less, since it may continue after it responded.
fn starts_outside(Call { caller, callee }: Call<'_>) -> bool {
    callee.start() < caller.start() || callee.start() > caller.end()
}

/// How much the clock of the receiver is ahead of the sender's.
fn ahead(least: &Fastest<Sym>, [sender, receiver]: [Party<Sym>; 2]) -> i64 {
    let there = least.get(&[sender, receiver]).copied().unwrap_or(0);
    match least.get(&[receiver, sender]) {
        Some(&back) if there < 0 || back < 0 => there.saturating_sub(back) / 2,
        _ => there.min(0),
    }
}
