//! Blocking receives. A worker that waits longer for its next job has less to do; it is not slower.
//! Nor is a server whose WebSocket connections stay open longer.
//!
//! A receive within a request or within the handling of a message is not idle, because somebody waits for its result.

use super::Family;
use crate::semconv;
use crate::store::{Any, SpanKind, SpanStore, StoredSpan, Sym};
use causet_report::statistics::covered;
use fixedbitset::FixedBitSet;
use foldhash::HashMap;

/// The commands of Redis, and the methods of SQS, Pub/Sub and Temporal, that return when there is something to do.
const BLOCKING: [&str; 17] = [
    "BLMOVE",
    "BLMPOP",
    "BLPOP",
    "BRPOP",
    "BRPOPLPUSH",
    "BZMPOP",
    "BZPOPMAX",
    "BZPOPMIN",
    "XREAD",
    "XREADGROUP",
    "ReceiveMessage",
    "ReceiveMessages",
    "StreamingPull",
    "PollActivityTaskQueue",
    "PollWorkflowTaskQueue",
    "PollForActivityTask",
    "PollForDecisionTask",
];
/// Attributes whose first word is the command.
const COMMANDS: [&[&str]; 3] = [semconv::DB_OPERATION, semconv::DB_STATEMENT, &["rpc.method"]];

/// The idle times of a store, by the positions of spans.
#[derive(Clone, Debug, Default)]
pub(super) struct IdleTimes {
    /// The blocking receives, the spans that serve them, and open connections.
    pub spans: FixedBitSet,
    pub receives: FixedBitSet,
    /// The idle time of these and of the spans around them.
    ns: HashMap<usize, u64>,
}

impl IdleTimes {
    /// O(spans above the first server span of each trace).
    pub(super) fn new(store: &SpanStore, family: &Family) -> Self {
        let (mut idle, receives) = (Self::default(), Receives::new(store));
        let mut next: Vec<StoredSpan<'_>> = family.tops(store).filter(|top| top.kind() != SpanKind::Server).collect();
        while let Some(span) = next.pop() {
            // Some libraries call the span around the handler of a message `receive`.
            let only_waits =
                || span.kind() == SpanKind::Client || family.children_of(span).all(|child| is_handling(span, child));
            let own = || family.children_of(span).filter(|child| child.process_id() == span.process_id());
            match span.kind() {
                SpanKind::Server => {}
                _ if receives.has(span) && only_waits() => idle.add(family, span),
                // A consumer that begins with a receive has no message yet.
                SpanKind::Consumer => {
                    next.extend(own().min_by_key(|child| child.start()).filter(|first| receives.has(*first)));
                }
                _ => next.extend(own()),
            }
        }
        let connections = Connections::new(store);
        for connection in store.classes().select(store, |span| connections.has(span)) {
            // The proxies in front of it stay open as long, even if they do not record why.
            let stays_open = |span: &StoredSpan<'_>| span.duration() <= connection.duration().saturating_mul(2);
            for span in family.upwards(connection).take(super::call::FAR).take_while(stays_open) {
                idle.spans.grow_and_insert(span.index());
                idle.ns.insert(span.index(), span.duration());
            }
        }
        idle
    }

    fn add(&mut self, family: &Family, receive: StoredSpan<'_>) {
        let (mut next, mut handling) = (vec![receive], Vec::new());
        self.receives.grow_and_insert(receive.index());
        while let Some(span) = next.pop() {
            self.spans.grow_and_insert(span.index());
            self.ns.insert(span.index(), span.duration());
            for child in family.children_of(span) {
                if is_handling(span, child) {
                    handling.extend(super::waiting::wait(receive, child).map(|at| (at.start, at.end)));
                } else {
                    next.push(child);
                }
            }
        }
        let ns = receive.duration() - covered(&mut handling);
        self.ns.insert(receive.index(), ns);
        for around in family.upwards(receive).skip(1).take(super::call::FAR) {
            let sum = self.ns.entry(around.index()).or_default();
            *sum = sum.saturating_add(ns);
        }
    }

    #[inline]
    pub(super) fn within(&self, span: StoredSpan<'_>) -> u64 {
        if self.ns.is_empty() { 0 } else { self.ns.get(&span.index()).copied().unwrap_or(0) }
    }
}

impl Family {
    /// Whether a span waits for messages, so that it may begin before they are sent.
    pub fn is_receive(&self, span: StoredSpan<'_>) -> bool {
        let store = span.store();
        let all = self.receives.get_or_init(|| {
            let receives = Receives::new(store);
            let is_receive = |span: StoredSpan<'_>| span.kind() != SpanKind::Server && receives.has(span);
            store.classes().select(store, is_receive).map(StoredSpan::index).collect()
        });
        all.contains(span.index())
    }

    /// When a span had the message of `sender` at the earliest: at its start, unless it was polling when that was sent.
    #[inline]
    pub fn arrival(&self, sender: StoredSpan<'_>, span: StoredSpan<'_>) -> u64 {
        if span.start() >= sender.start() || !self.is_receive(span) {
            return span.start();
        }
        if span.is_timed() { sender.start().min(span.end()) } else { sender.start() }
    }

    /// When a span began to work for its parent.
    #[inline]
    pub fn start_of_work(&self, span: StoredSpan<'_>) -> u64 {
        self.parent(span.index()).map_or(span.start(), |parent| self.arrival(span.store().span(parent), span))
    }
}

/// Whether the child of a receive handles what was received: it is a consumer, or runs mostly after the receive.
pub(super) fn is_handling(receive: StoredSpan<'_>, child: StoredSpan<'_>) -> bool {
    child.kind() == SpanKind::Consumer
        || child.process_id() == receive.process_id() && child.start() + child.duration() / 2 > receive.end()
}

/// The attributes that tell a connection from a request: the protocol was switched, or the scheme is that of WebSocket.
struct Connections {
    codes: Vec<Sym>,
    schemes: Vec<Sym>,
}

impl Connections {
    fn new(store: &SpanStore) -> Self {
        Self { codes: store.keys(semconv::HTTP_STATUS), schemes: store.keys(semconv::URL_SCHEME) }
    }

    fn has(&self, span: StoredSpan<'_>) -> bool {
        const SWITCHING_PROTOCOLS: i64 = 101;
        let (store, value) = (span.store(), |keys: &[Sym]| keys.iter().find_map(|key| span.attribute(*key)));
        value(&self.codes).and_then(|code| store.integer(code)) == Some(SWITCHING_PROTOCOLS)
            || matches!(value(&self.schemes), Some(Any::Str(scheme)) if matches!(store.text(scheme), "ws" | "wss"))
    }
}

/// The attributes that tell a blocking receive, as symbols of a store.
struct Receives {
    commands: Vec<Sym>,
    messaging: Vec<Sym>,
    systems: Vec<Sym>,
}

impl Receives {
    fn new(store: &SpanStore) -> Self {
        Self {
            commands: store.keys(&COMMANDS.concat()),
            messaging: store.keys(semconv::MESSAGING_OPERATION),
            systems: store.keys(semconv::MESSAGING_SYSTEM),
        }
    }

    fn has(&self, span: StoredSpan<'_>) -> bool {
        let text = |key: &Sym| match span.attribute(*key) {
            Some(Any::Str(text)) => Some(span.store().text(text)),
            _ => None,
        };
        let is_blocking = |word: &str| BLOCKING.iter().any(|command| command.eq_ignore_ascii_case(word));
        let is_receive =
            |word: &str| ["receive", "recv", "poll", "pull"].iter().any(|name| name.eq_ignore_ascii_case(word));
        let words = || span.name_text().split(|letter: char| !letter.is_ascii_alphanumeric());
        let is_messaging = || span.kind() == SpanKind::Consumer || self.systems.iter().any(|key| text(key).is_some());
        match self.messaging.iter().find_map(text) {
            Some(operation) => is_receive(operation) || is_blocking(operation),
            None if is_messaging() && words().any(is_receive) => true,
            None => words().chain(self.commands.iter().filter_map(|key| text(key)?.split(' ').next())).any(is_blocking),
        }
    }
}
