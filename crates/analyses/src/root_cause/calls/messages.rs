//! How long messages wait until they are handled: in the network, in a queue, or because the receiver is busy.
//!
//! A span of the kind CONSUMER handles a message. The span that sent it is its parent, or is linked. The *wait* is the time
//! between the starts of both spans. Their clocks may differ; where messages go both ways between two processes, the
//! fastest in each direction are assumed to take equally long, as in NTP. Otherwise, the fastest is taken not to have waited.

use super::parties::{Parties, Party};
use crate::calls::{Account, Family};
use crate::store::{Lists, SpanKind, SpanStore, StoredSpan, Sym};
use causet_checkers::order::Sort;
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
    /// By the span that handles them.
    handled: HashMap<u32, Message>,
    /// By the span that sent a message: one that handles it.
    handlers: HashMap<u32, u32>,
    pub fastest: Fastest<Sym>,
}

/// By the processes that send and receive: the least difference between their times of a message.
pub(crate) type Fastest<T> = BTreeMap<[Party<T>; 2], i64>;

impl Messages {
    /// O(spans), and O(log n) for each message.
    pub(crate) fn new<'a>(
        store: &'a SpanStore,
        family: &Family,
        linked: &Lists<u32>,
        parties: &Parties,
        known: Option<&Fastest<Sym>>,
    ) -> Self {
        let (classes, account) = (family.table(store).classes(), family.account(store));
        let (devices, family) = (family.devices(store), family.reduced(store));
        let sender = |handler: StoredSpan<'a>| {
            let is_sender = |sender: &StoredSpan<'_>| {
                family.kind(*sender) == SpanKind::Producer || sender.process() != handler.process()
            };
            let linked = linked.of(handler.index() as u32).iter().map(|&sender| store.span(sender as usize));
            let parent = family.parent(handler.index()).map(|parent| store.span(parent)).filter(is_sender);
            // Of a batch, the last message counts: the others also waited until the batch was complete.
            let last = linked.chain(parent).max_by_key(|sender| sender.start());
            let last = last.filter(|sender| devices.are_comparable(*sender, handler));
            last.filter(|sender| sender.start() > 0 && handler.start() > 0).map(|sender| [sender, handler])
        };
        let handlers: Vec<_> = classes.select(store, |span| family.kind(span) == SpanKind::Consumer).collect();
        let sent = first_deliveries(handlers.iter().copied().filter_map(sender).collect(), family, account);
        let difference = |[sender, handler]: [StoredSpan<'_>; 2]| {
            // The call that hands work to an engine has a time of its own, which is no wait in the queue.
            let sent_at = if family.kind(sender) == sender.kind() { sender.start() } else { sender.end() };
            handler.start().cast_signed().saturating_sub(sent_at.cast_signed())
        };
        let way = |spans: [StoredSpan<'_>; 2]| spans.map(|span| Party::process(span.process()));
        let mut fastest = known.cloned().unwrap_or_default();
        for spans in &sent {
            let least = fastest.entry(way(*spans)).or_insert(i64::MAX);
            *least = difference(*spans).min(*least);
        }
        let message = |spans: [StoredSpan<'_>; 2]| {
            let ahead = ahead(&fastest, way(spans));
            let wait = difference(spans).saturating_sub(ahead).max(0).cast_unsigned();
            (spans[1].index() as u32, Message { sender: parties.of(spans[0]), wait })
        };
        let senders = handlers.iter().flat_map(|handler| {
            let parent = family.parent(handler.index()).map(|parent| parent as u32);
            let at = handler.index() as u32;
            linked.of(at).iter().copied().chain(parent).map(move |sender| (sender, at))
        });
        Self { handled: sent.into_iter().map(message).collect(), handlers: senders.collect(), fastest }
    }

    /// A span that handles the message that a span sent.
    pub(crate) fn handler<'a>(&self, sender: StoredSpan<'a>) -> Option<StoredSpan<'a>> {
        self.handlers.get(&(sender.index() as u32)).map(|handler| sender.store().span(*handler as usize))
    }

    /// The message that a span handles.
    #[inline]
    pub(crate) fn handled_by(&self, span: StoredSpan<'_>) -> Option<Message> {
        self.handled.get(&(span.index() as u32)).copied()
    }
}

/// A message that failed is delivered again after a pause, which is no wait in a queue. The pairs are of sender and handler.
fn first_deliveries<'a>(
    mut sent: Vec<[StoredSpan<'a>; 2]>,
    calls: &Family,
    account: &Account,
) -> Vec<[StoredSpan<'a>; 2]> {
    let has_error = |handler: StoredSpan<'a>| {
        account.is_origin(handler)
            || calls.children_of(handler).chain([handler]).any(|span| account.carries_error(span))
    };

    sent.order_by_number(|[_, handler]| handler.start());
    let mut failed_at = HashMap::default();
    sent.retain(|[sender, handler]| {
        let message = (sender.index(), handler.service(), handler.name());
        let is_first = failed_at.remove(&message).is_none_or(|end| handler.start() < end);
        failed_at.extend(has_error(*handler).then_some((message, handler.end())));
        is_first
    });
    sent
}

/// How much the clock of the receiver is ahead of the sender's.
fn ahead(least: &Fastest<Sym>, [sender, receiver]: [Party<Sym>; 2]) -> i64 {
    let there = least.get(&[sender, receiver]).copied().unwrap_or(0);
    least.get(&[receiver, sender]).map_or(there, |back| there.saturating_sub(*back) / 2)
}
