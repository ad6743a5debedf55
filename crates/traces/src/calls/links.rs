//! The spans that belong together without being parent and child: one links to the other, or both have the id of one message.
//!
//! Without a parent or a link, an attribute that ends in `message.id`, `message_id` or `job.id` connects a job to the
//! only sender with that value.

use super::Family;
use super::family::SpanIndex;
use crate::semconv;
use crate::store::{Any, Lists, SpanKind, SpanStore, StoredSpan, Sym};
use causet_report::statistics::sorted;
use foldhash::HashMap;
use std::collections::BTreeMap;

/// The ends of the names of attributes that identify a message, the most reliable first.
const MESSAGE_IDS: [&str; 3] = ["message.id", "message_id", "job.id"];

/// Those attributes of a store.
pub(super) struct MessageIds(Vec<Sym>);

impl MessageIds {
    pub(super) fn new(store: &SpanStore) -> Self {
        let rank = |key: Sym| MESSAGE_IDS.iter().position(|end| store.text(key).ends_with(end));
        let ranked = store.attributes().keys().filter_map(|key| Some(((rank(key)?, store.text(key)), key)));
        Self(ranked.collect::<BTreeMap<_, _>>().into_values().collect())
    }

    pub(super) fn of(&self, span: StoredSpan<'_>) -> Option<Sym> {
        self.0.iter().find_map(|key| match span.attribute(*key)? {
            Any::Str(id) if id != Sym::EMPTY => Some(id),
            _ => None,
        })
    }
}

/// Positions of spans.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Link {
    from: u32,
    to: u32,
}

/// Both are sorted by `from`.
#[derive(Debug)]
pub(super) struct Links {
    all: Vec<Link>,
    /// From a producer to the consumers that link to it, and are not its children.
    handlers: Vec<Link>,
}

/// By span: the positions of the spans that it is linked to, if they are in the store. O(spans and links).
pub fn linked_spans(store: &SpanStore) -> Lists<u32> {
    Lists::new(store.len(), stated(store).into_iter().map(|link| (link.from, link.to)))
}

impl Family {
    /// The spans that a span links to. A consumer that has lost its context counts as linked to the sender of its message.
    pub fn linked<'a>(&self, span: StoredSpan<'a>) -> impl ExactSizeIterator<Item = StoredSpan<'a>> + Clone {
        targets(&self.links(span.store()).all, span)
    }

    pub(super) fn linked_handlers<'a>(&self, sender: StoredSpan<'a>) -> impl Iterator<Item = StoredSpan<'a>> {
        targets(&self.links(sender.store()).handlers, sender)
    }

    fn links(&self, store: &SpanStore) -> &Links {
        self.links.get_or_init(|| {
            let mut all = stated(store);
            all.extend(by_message_id(store, self));
            all.sort_by_key(|link| link.from);

            let is_message = |link: &&Link| {
                let [handler, sender] = [link.from, link.to].map(|span| store.span(span as usize));
                (sender.kind(), handler.kind()) == (SpanKind::Producer, SpanKind::Consumer)
                    && handler.is_timed()
                    && (handler.trace(), handler.parent()) != (sender.trace(), sender.id())
            };
            let handlers = sorted(all.iter().filter(is_message).map(|link| Link { from: link.to, to: link.from }));
            Links { all, handlers }
        })
    }
}

fn targets<'a>(links: &[Link], span: StoredSpan<'a>) -> impl ExactSizeIterator<Item = StoredSpan<'a>> + Clone {
    let from = span.index() as u32;
    let rest = &links[links.partition_point(|link| link.from < from)..];
    let count = rest.iter().take_while(|link| link.from == from).count();
    rest[..count].iter().map(move |link| span.store().span(link.to as usize))
}

fn stated(store: &SpanStore) -> Vec<Link> {
    if !store.has_links() {
        return Vec::new();
    }

    let by_id = SpanIndex::new(store);
    let mut links = Vec::new();
    for span in store.iter() {
        let found = span.links().filter_map(|link| by_id.get(store, link.trace_id, link.span_id));
        links.extend(found.map(|to| Link { from: span.index() as u32, to }));
    }
    links
}

/// Links the consumers that begin a trace to the only producer with their id. Each queue may number its jobs from 1, so a
/// producer whose context has reached another consumer is not theirs.
fn by_message_id(store: &SpanStore, family: &Family) -> Vec<Link> {
    let is_cut_off =
        |root: &StoredSpan<'_>| root.kind() == SpanKind::Consumer && root.parent() == 0 && root.links().len() == 0;
    let handlers: Vec<_> = family.requests(store).filter(is_cut_off).collect();
    if handlers.is_empty() {
        return Vec::new();
    }

    let ids = MessageIds::new(store);
    let destinations = store.keys(semconv::DESTINATION);
    let destination = |span: StoredSpan<'_>| destinations.iter().find_map(|key| span.attribute(*key));
    let mut senders: HashMap<Sym, Option<StoredSpan<'_>>> = HashMap::default();
    for sender in store.iter().filter(|span| span.kind() == SpanKind::Producer) {
        let Some(id) = ids.of(sender) else { continue };
        let is_unhandled = family.children_of(sender).all(|child| child.kind() != SpanKind::Consumer);
        senders.entry(id).and_modify(|only| *only = None).or_insert(is_unhandled.then_some(sender));
    }

    let link = |handler: StoredSpan<'_>| {
        let sender = senders.get(&ids.of(handler)?)?.filter(|sender| sender.trace() != handler.trace())?;
        let is_same_queue = destination(sender).zip(destination(handler)).is_none_or(|(to, from)| to == from);
        (is_same_queue && sender.start() <= handler.end())
            .then(|| Link { from: handler.index() as u32, to: sender.index() as u32 })
    };
    handlers.into_iter().filter_map(link).collect()
}
