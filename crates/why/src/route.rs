//! Follows one operation through a run: its requests, the messages that they caused, and the servers behind its result.

use causet_checkers::history::{History, OPEN};
use causet_execution::execution::OperationId;
use causet_execution::execution::{Act, EventId, Execution, Party};
use causet_report::outcome::WhyBasis;
use std::collections::{BTreeMap, BTreeSet};

/// How many messages, and how long a chain of them, count as caused by a request.
const MAX_MESSAGES: usize = 200;
const MAX_HOPS: usize = 6;

#[derive(Clone, Debug)]
pub(super) struct Route {
    pub operation: OperationId,
    /// The first event of its client.
    pub begin: EventId,
    /// The last one, if the operation returned.
    pub end: Option<EventId>,
    /// What the client sent.
    pub requests: Vec<EventId>,
    /// The receives of that.
    pub deliveries: Vec<EventId>,
    /// The sends of servers that these caused, directly or not.
    pub flow: Vec<EventId>,
    /// The send of the reply that decided the result.
    pub reply: Option<EventId>,
    /// The sends of all replies to the same round of requests.
    pub replies: Vec<EventId>,
    /// The server that sent it; else the last one that worked on the operation, or was asked to.
    pub server: Option<Party>,
    /// The servers on any chain of messages from a request to the reply. No other one can have taken part. Empty if that
    /// is unknown.
    pub witnesses: Vec<Party>,
}

impl Route {
    /// A read owes nothing to its earlier attempts, while a write may have taken effect in any of them.
    pub(super) fn of(
        history: &History,
        execution: &Execution<'_>,
        operation: OperationId,
        is_read: bool,
    ) -> Option<Self> {
        let own: Vec<EventId> = execution.within(*execution.operations.get(&operation)?).collect();
        let (begin, is_answered) = (*own.first()?, history.operation(operation as u32).ret != OPEN);
        let returned = own.iter().copied().find(|event| execution.events[*event].act == Act::Return);
        let end = returned.or(own.last().copied().filter(|last| *last != begin)).filter(|_| is_answered);
        let node = execution.events[begin].node;
        let mut route = Self {
            operation,
            begin,
            end,
            requests: Vec::new(),
            deliveries: Vec::new(),
            flow: Vec::new(),
            reply: None,
            replies: Vec::new(),
            server: None,
            witnesses: Vec::new(),
        };
        if execution.is_server(node) {
            // The server itself recorded the operation.
            route.deliveries.push(begin);
            (route.reply, route.server) = (end, Some(node));
            route.witnesses = end.map(|end| witnesses(execution, &[begin], &[end])).unwrap_or_default();
        } else {
            route.requests = own.iter().copied().filter(|event| execution.events[*event].act == Act::Send).collect();
            route.deliveries = route.requests.iter().flat_map(|request| execution.receipts(*request)).collect();
            route.deliveries.sort_unstable();
        }
        route.flow = flow(execution, &route.deliveries);
        if route.server.is_none() {
            route.find_reply(execution, &own, is_read);
        }
        Some(route)
    }

    /// A client may ask in several phases, each with a name of its own, and may repeat a phase. The last round of each
    /// phase counts, and the phase with the most witnesses decided the result.
    fn find_reply(&mut self, execution: &Execution<'_>, own: &[EventId], is_read: bool) {
        let mut phases: Vec<(&str, Vec<EventId>)> = Vec::new();
        for &id in own.iter().filter(|id| self.end.is_some_and(|end| **id <= end)) {
            let event = &execution.events[id];
            match (event.act, event.peer, phases.last_mut()) {
                (Act::Send, ..) => {
                    phases.retain(|(name, _)| *name != event.label);
                    phases.push((event.label, Vec::new()));
                }
                (Act::Receive, Some(reply), Some((_, replies))) => replies.push(reply),
                _ => {}
            }
        }
        for (_, replies) in &phases {
            let answered = replies.iter().map(|reply| self.delivery_for(execution, *reply).filter(|_| is_read));
            let answered: Option<Vec<EventId>> = answered.collect();
            let found = witnesses(execution, answered.as_ref().unwrap_or(&self.deliveries), replies);
            if found.len() > self.witnesses.len() || self.reply.is_none() {
                (self.reply, self.replies, self.witnesses) = (replies.last().copied(), replies.clone(), found);
            }
        }
        let worked = self.attempts_at_work(execution).last().or(self.deliveries.last()).copied();
        let asked = self.requests.last().and_then(|request| execution.events[*request].to);
        self.server = self.reply.or(worked).map(|event| execution.events[event].node).or(asked);
        if self.server.is_some_and(|server| execution.nodes[server].is_opaque) {
            self.witnesses.clear();
        } else if execution.basis == WhyBasis::Spans && self.witnesses.len() == 1 {
            self.allow_for_relays(execution);
        }
    }

    /// The request that a reply answers: the one of its activity, else the last one that its server received.
    fn delivery_for(&self, execution: &Execution<'_>, reply: EventId) -> Option<EventId> {
        let reply_event = &execution.events[reply];
        let there =
            self.deliveries.iter().copied().filter(|id| *id < reply && execution.events[*id].node == reply_event.node);
        there.max_by_key(|id| (execution.events[*id].activity == reply_event.activity, *id))
    }

    /// Spans do not show a reply from another server than the one that was asked. If the client waited much longer than
    /// that one worked, all that the request reached meanwhile may have taken part.
    fn allow_for_relays(&mut self, execution: &Execution<'_>) {
        let (Some(reply), Some(end)) = (self.reply, self.end) else { return };
        if execution.time(end) - execution.time(reply) > 2 * execution.latency {
            let reached = self.flow.iter().flat_map(|send| execution.receipts(*send)).filter(|receive| *receive < end);
            let servers =
                reached.map(|receive| execution.events[receive].node).filter(|node| execution.is_server(*node));
            self.witnesses = servers.chain(self.server).collect::<BTreeSet<_>>().into_iter().collect();
        }
    }

    /// The deliveries after which the server wrote to its disk or turned to another server. The others were turned away,
    /// or answered from memory.
    pub(super) fn attempts_at_work(&self, execution: &Execution<'_>) -> Vec<EventId> {
        self.deliveries.iter().copied().filter(|delivery| execution.work_after(*delivery).is_some()).collect()
    }

    /// The servers beside its sender that are on a chain of messages from any of the requests to the reply.
    pub(super) fn confirmers(&self, execution: &Execution<'_>) -> Vec<Party> {
        let mut servers = witnesses(execution, &self.deliveries, self.reply.as_slice());
        servers.retain(|server| Some(*server) != self.server);
        servers
    }

    /// The messages that its result can have depended on, as one end of each: the replies of the deciding round, and for each
    /// server between the last attempt and the reply, the first message that reached it and the last that it sent on.
    pub(super) fn confirmations(&self, execution: &Execution<'_>) -> Vec<EventId> {
        let mut events = self.replies.clone();
        let attempt = self.attempts_at_work(execution).into_iter().rfind(|attempt| Some(*attempt) < self.reply);
        let reach = Reach::of(execution, attempt.as_slice(), self.reply.as_slice());

        for (server, last) in reach.last.iter().filter(|(server, last)| reach.includes(**server, **last)) {
            events.extend([reach.first[server], *last]);
        }
        events
    }

    /// The confirmers that its server can be said to have heard from. A database without traces of its own is not seen to pass
    /// anything on, so its other clients do not count.
    pub(super) fn informants(&self, execution: &Execution<'_>) -> Vec<Party> {
        let mut servers = self.confirmers(execution);
        let own = execution.events[self.begin..=self.decision().max(self.begin)]
            .iter()
            .filter(|event| Some(event.node) == self.server);
        let senders = own
            .filter(|event| event.act == Act::Receive)
            .filter_map(|event| event.peer.map(|send| execution.events[send].node).or(event.to));
        let direct: Vec<Party> = senders.filter(|sender| servers.contains(sender)).collect();

        if !direct.is_empty() && direct.iter().all(|sender| execution.nodes[*sender].is_opaque) {
            servers.retain(|server| direct.contains(server));
        }
        servers
    }

    /// Whether the records prove that they have every event which can have led from the call to the reply. Ordinary spans
    /// never do: they may be sampled, and need not record each message.
    pub(super) fn is_fully_recorded(&self, execution: &Execution<'_>) -> bool {
        let Some(reply) = self.reply.filter(|_| execution.basis > WhyBasis::Spans) else { return false };
        // Backwards from the reply: the sends that led to it, and the servers that have been reached.
        let (mut sends, mut servers) = (BTreeSet::from([reply]), BTreeSet::new());
        (self.begin + 1..=reply).rev().all(|id| {
            let event = &execution.events[id];
            if sends.remove(&id) && execution.is_server(event.node) {
                servers.insert(event.node);
            }
            let is_receive = event.act == Act::Receive;
            if !servers.contains(&event.node) {
                return true;
            }
            sends.extend(event.peer.filter(|_| is_receive));
            !event.follows_gap && (event.peer.is_some() || !is_receive)
        })
    }

    /// Whether the reply is the last message that the client got before it returned.
    pub(super) fn is_reply_final(&self, execution: &Execution<'_>) -> bool {
        let own = execution.within(execution.operations[&self.operation]).filter(|id| Some(*id) <= self.end);
        let last = own.filter(|id| execution.events[*id].act == Act::Receive).last();
        self.reply == self.end || last.is_some_and(|last| execution.events[last].peer == self.reply)
    }

    /// The event at which the result was decided, as far as that is known.
    pub(super) fn decision(&self) -> EventId {
        self.reply.or(self.deliveries.last().copied()).or(self.end).unwrap_or(self.begin)
    }

    /// Whether the client took it through several phases, and so has a part in the protocol.
    pub(super) fn is_led_by_client(&self, execution: &Execution<'_>) -> bool {
        let label = |request: &EventId| execution.events[*request].label;
        // The name of a span need not be that of its request.
        execution.basis > WhyBasis::Spans
            && self.requests.iter().any(|request| Some(label(request)) != self.requests.first().map(label))
    }

    /// Whether one server decided the result alone.
    pub(super) fn is_local(&self) -> bool {
        self.witnesses.len() == 1
    }
}

fn flow(execution: &Execution<'_>, deliveries: &[EventId]) -> Vec<EventId> {
    let (mut sends, mut front) = (BTreeSet::new(), deliveries.to_vec());
    for _ in 0..MAX_HOPS {
        let mut next = Vec::new();
        for receive in front.into_iter().filter(|receive| execution.is_server(execution.events[*receive].node)) {
            for send in execution.consequences(receive).filter(|event| execution.events[*event].act == Act::Send) {
                if sends.len() < MAX_MESSAGES && sends.insert(send) {
                    next.extend(execution.receipts(send));
                }
            }
        }
        front = next;
    }
    sends.into_iter().collect()
}

/// How far chains of messages between servers lead from some deliveries, and to some replies.
struct Reach {
    /// By server: its first event that is causally after a delivery.
    first: BTreeMap<Party, EventId>,
    /// By server: its last event that is causally before a reply.
    last: BTreeMap<Party, EventId>,
}

impl Reach {
    fn of(execution: &Execution<'_>, deliveries: &[EventId], replies: &[EventId]) -> Self {
        let node = |event: EventId| execution.events[event].node;
        let (mut first, mut last): (BTreeMap<Party, EventId>, BTreeMap<Party, EventId>) = Default::default();
        let (Some(&start), Some(&end)) = (deliveries.iter().min(), replies.iter().max()) else {
            return Self { first, last };
        };
        let message = |receive: EventId| {
            let send = execution.events[receive].peer.filter(|send| execution.is_between_servers(*send))?;
            Some((send, receive))
        };
        for delivery in deliveries {
            first.entry(node(*delivery)).and_modify(|first| *first = (*delivery).min(*first)).or_insert(*delivery);
        }
        for (send, receive) in (start..=end).filter_map(message) {
            if first.get(&node(send)).is_some_and(|first| *first <= send) {
                first.entry(node(receive)).and_modify(|first| *first = receive.min(*first)).or_insert(receive);
            }
        }
        for reply in replies {
            last.entry(node(*reply)).and_modify(|last| *last = (*reply).max(*last)).or_insert(*reply);
        }
        for (send, receive) in (start..=end).rev().filter_map(message) {
            if last.get(&node(receive)).is_some_and(|last| receive <= *last) {
                last.entry(node(send)).and_modify(|last| *last = send.max(*last)).or_insert(send);
            }
        }
        Self { first, last }
    }

    /// Whether an event of a server is on a chain from a delivery to a reply.
    fn includes(&self, node: Party, event: EventId) -> bool {
        self.first.get(&node).is_some_and(|first| *first <= event)
            && self.last.get(&node).is_some_and(|last| event <= *last)
    }
}

/// The servers that are causally after a delivery and before a reply, by messages between servers.
fn witnesses(execution: &Execution<'_>, deliveries: &[EventId], replies: &[EventId]) -> Vec<Party> {
    let node = |event: EventId| execution.events[event].node;
    let (Some(&start), Some(&end)) = (deliveries.iter().min(), replies.iter().max()) else { return Vec::new() };
    let reach = Reach::of(execution, deliveries, replies);

    // The sender of a message whose own records are lost may have taken part too.
    let orphans =
        (start..=end).filter(|id| execution.events[*id].act == Act::Receive && execution.events[*id].peer.is_none());
    let unrecorded = orphans.filter(|id| reach.includes(node(*id), *id)).filter_map(|id| execution.events[id].to);
    let recorded = reach.last.iter().filter(|(node, last)| reach.includes(**node, **last)).map(|(node, _)| *node);
    recorded.chain(unrecorded.filter(|node| execution.is_server(*node))).collect::<BTreeSet<_>>().into_iter().collect()
}
