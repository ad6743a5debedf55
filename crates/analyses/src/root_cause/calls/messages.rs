//! How long messages wait until they are handled: in the network, in a queue, or because the receiver is busy.
//!
//! The *wait* is the time from the sending to the start of the handler. The pause after an attempt that failed does not count. If
//! that attempt shows no error, the pause does count, since nothing else shows that something is wrong.
//!
//! The wait is taken as measured, unless a call or message proves that the clocks differ. Then the fastest ones in each direction
//! are assumed to take equally long, as in NTP. If there is only one direction, its fastest is taken not to have waited.
//!
//! The clocks of two hosts may also differ without any proof. So if messages pass between hosts, only the time beyond the fastest
//! message of each way is certainly a wait, as far as a plausible skew can explain that message.

use super::Calls;
use super::parties::Party;
use causet_checkers::history::commands::PLAUSIBLE_SKEW_NANOS;
use causet_traces::calls::{Attempt, Call, Family};
use causet_traces::store::{SpanKind, SpanStore, StoredSpan, Sym};
use foldhash::HashMap;
use serde::{Deserialize, Serialize};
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
    pub transits: Transits<Sym>,
}

/// What all messages together say about clocks and queues.
#[derive(Clone, Default, Serialize, Deserialize)]
pub(crate) struct Transits<T: Ord> {
    /// By the processes that send and receive: the least difference between their times of a message.
    fastest: BTreeMap<[Party<T>; 2], i64>,
    crosses_hosts: bool,
    /// By service and name of the sender: when the first message was sent that was still being handled at the watermark.
    queued_since: BTreeMap<[T; 2], u64>,
}

impl<T: Ord> Transits<T> {
    pub(super) fn map<U: Ord>(self, of: impl Fn(T) -> U + Copy) -> Transits<U> {
        Transits {
            fastest: self.fastest.into_iter().map(|(way, ns)| (way.map(|end| end.map(of)), ns)).collect(),
            crosses_hosts: self.crosses_hosts,
            queued_since: self.queued_since.into_iter().map(|(sender, ns)| (sender.map(of), ns)).collect(),
        }
    }

    pub(super) fn merge(&mut self, other: Self) {
        other.fastest.into_iter().for_each(|(way, ns)| keep_least(&mut self.fastest, way, ns));
        self.crosses_hosts |= other.crosses_hosts;
        other.queued_since.into_iter().for_each(|(sender, ns)| keep_least(&mut self.queued_since, sender, ns));
    }
}

impl Transits<Sym> {
    /// How much the clock of the receiver may be ahead of the sender's.
    fn ahead(&self, [sender, receiver]: [Party<Sym>; 2]) -> i64 {
        let there = self.fastest.get(&[sender, receiver]).copied().unwrap_or(0);
        match self.fastest.get(&[receiver, sender]) {
            Some(&back) if there < 0 || back < 0 => there.saturating_sub(back) / 2,
            _ if self.crosses_hosts => there.min(PLAUSIBLE_SKEW_NANOS),
            _ => there.min(0),
        }
    }
}

fn keep_least<K: Ord, V: Ord + Copy>(least: &mut BTreeMap<K, V>, key: K, value: V) {
    least.entry(key).and_modify(|known| *known = value.min(*known)).or_insert(value);
}

impl Messages {
    /// O(spans), and O(log n) for each message.
    pub(crate) fn new(store: &SpanStore, family: &Family, known: Option<&Transits<Sym>>) -> Self {
        let mut messages = Self { handlers: HashMap::default(), transits: known.cloned().unwrap_or_default() };
        let transits = &mut messages.transits;
        let machine = |span: StoredSpan<'_>| store.process_identities()[span.resource_id().index()].machine;

        for handler in family.table(store).classes().select(store, |span| family.kind(span) == SpanKind::Consumer) {
            let senders = family.linked(handler).chain(family.reduced(store).upwards(handler).nth(1));
            messages.handlers.extend(senders.map(|sender| (sender.index() as u32, handler.index() as u32)));

            let Some(Transit { sender, way, ns }) = Transit::to(handler, family) else { continue };
            keep_least(&mut transits.fastest, way, ns);
            let [from, to] = [sender, handler].map(machine);
            transits.crosses_hosts |= from != to && from != Sym::EMPTY && to != Sym::EMPTY;
            if store.watermark().precedes(handler) {
                keep_least(&mut transits.queued_since, [sender.service(), sender.name()], sender.start());
            }
        }

        for call in Call::all(store, family).filter(|call| call.is_synchronous() && starts_outside(*call)) {
            let Some(bounds) = call.skew_bounds(family) else { continue };
            let Some(least) = bounds.least.filter(|least| *least > 0 || bounds.most < 0) else { continue };
            let [caller, callee] = [call.caller, call.callee].map(|span| Party::process(span.process()));
            if caller != callee {
                keep_least(&mut transits.fastest, [caller, callee], bounds.most);
                keep_least(&mut transits.fastest, [callee, caller], -least);
            }
        }
        messages
    }

    /// Whether a message was sent after one whose handler ran beyond the watermark, so that its turn may not have come yet.
    pub(crate) fn may_be_queued(&self, sender: StoredSpan<'_>) -> bool {
        let since = self.transits.queued_since.get(&[sender.service(), sender.name()]);
        since.is_some_and(|since| *since <= sender.start())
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
        let wait = ns.saturating_sub(self.messages.transits.ahead(way)).max(0).cast_unsigned();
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
