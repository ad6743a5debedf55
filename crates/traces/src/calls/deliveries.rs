//! How each message reached the span that handles it: from whom, and at which attempt.
//!
//! A consumer handles a message. The span that sent it is its parent, or is linked.

use super::call::FAR;
use super::links::MessageIds;
use super::{Family, Operation};
use crate::store::{SpanKind, SpanStore, StoredSpan};
use foldhash::HashMap;

/// What came before the handling of a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Attempt {
    /// It waited in a queue.
    First,
    /// The span at this position failed to handle it, and a pause followed.
    Retry { after: u32 },
    /// The same, but that span shows no error.
    Repeat { after: u32 },
}

/// A message that was handled.
#[derive(Clone, Copy, Debug)]
pub struct Delivery {
    /// The position of the span.
    pub sender: u32,
    pub attempt: Attempt,
}

/// By the position of the handler.
pub(super) type Deliveries = HashMap<u32, Delivery>;

#[derive(Clone, Copy)]
struct Message<'a> {
    sender: StoredSpan<'a>,
    handler: StoredSpan<'a>,
}

impl Family {
    /// The message that a span handles, if the times of its two ends can be compared.
    #[inline]
    pub fn delivery(&self, handler: StoredSpan<'_>) -> Option<Delivery> {
        self.deliveries.get_or_init(|| deliveries(handler.store(), self)).get(&(handler.index() as u32)).copied()
    }
}

/// O(spans), and O(log n) for each message.
fn deliveries(store: &SpanStore, family: &Family) -> Deliveries {
    let handlers = family.table(store).classes().select(store, |span| family.kind(span) == SpanKind::Consumer);
    let mut messages: Vec<_> = handlers.filter_map(|handler| Message::handled_by(handler, family)).collect();

    let ids = MessageIds::new(store);
    let identity = |of: &Message<'_>| (of.sender.index(), of.handler.service(), of.handler.name(), ids.of(of.handler));
    messages.sort_unstable_by_key(|of| (identity(of), of.handler.start(), of.handler.id()));

    let mut deliveries = Deliveries::default();
    for attempts in messages.chunk_by(|a, b| identity(a) == identity(b)) {
        for (at, message) in attempts.iter().enumerate() {
            let attempt = message.attempt(&attempts[..at], family);
            deliveries
                .insert(message.handler.index() as u32, Delivery { sender: message.sender.index() as u32, attempt });
        }
    }
    deliveries
}

impl<'a> Message<'a> {
    fn handled_by(handler: StoredSpan<'a>, family: &Family) -> Option<Self> {
        let store = handler.store();
        let is_sender = |sender: &StoredSpan<'_>| {
            family.kind(*sender) == SpanKind::Producer || sender.process() != handler.process()
        };
        let parent = family.reduced(store).upwards(handler).nth(1).filter(is_sender);

        let sender = family.linked_sender(handler).into_iter().chain(parent).max_by_key(|sender| sender.start())?;
        let is_timed = sender.start() > 0 && handler.start() > 0;
        (is_timed && family.devices(store).are_comparable(sender, handler)).then_some(Self { sender, handler })
    }

    fn attempt(self, earlier: &[Self], family: &Family) -> Attempt {
        let Self { sender, handler } = self;
        let store = handler.store();
        let (account, calls) = (family.account(store), family.reduced(store));
        let has_error = |attempt: &StoredSpan<'a>| {
            let mut parts = calls.children_of(*attempt).take(FAR * FAR).chain([*attempt]);
            account.is_origin(*attempt) || parts.any(|span| account.carries_error(span))
        };

        let previous = earlier.last().map(|of| of.handler).filter(|of| of.end() <= handler.start());
        // In some libraries, an attempt that fails sends the message again by itself.
        let resending = calls.upwards(sender).nth(1).filter(|above| Operation::of(*above) == Operation::of(handler));
        if let Some(failed) = previous.or(resending).filter(has_error) {
            return Attempt::Retry { after: failed.index() as u32 };
        }
        let Some(after) = previous.map(|previous| previous.index() as u32) else { return Attempt::First };

        // A batch has several messages, and each subscriber gets a copy of its own.
        let is_batch = store.key("messaging.batch.message_count").is_some_and(|key| sender.attribute(key).is_some());
        let has_had_it = earlier.iter().rev().take(FAR).any(|of| of.handler.process_id() == handler.process_id());
        if family.kind(sender) == SpanKind::Producer && !is_batch && has_had_it {
            Attempt::Repeat { after }
        } else {
            Attempt::First
        }
    }
}
