//! A run as events and messages, on one clock and in an order in which no message arrives before it is sent.

use super::go_on;
use causet_checkers::budget::Stop;
use causet_report::outcome::WhyBasis;
use std::borrow::Cow;
use std::collections::BTreeMap;

/// A node's clock jumped, or has drifted.
#[derive(Clone, Copy, Debug)]
pub struct ClockChange {
    /// The first event after the change.
    pub event: EventId,
    /// How far the clock went forwards.
    pub by: i64,
}

pub type EventId = usize;
pub type Party = usize;
pub type ActivityId = usize;
pub type OperationId = usize;

pub const MILLISECOND: i64 = 1_000_000;
/// The maximum time from a receive to a send that it caused, where the records do not tell the cause.
const PROMPT: i64 = 10 * MILLISECOND;
/// Times are clamped to this, so that no sum or difference of a few of them overflows.
pub const MAX_TIME: i64 = i64::MAX / 4;

/// What an event is. Events of a node at the same time and without a recorded order are in this order.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Act {
    Call,
    Receive,
    #[default]
    Step,
    Persist,
    Durable,
    Send,
    Return,
}

#[derive(Clone, Debug, Default)]
pub struct Event<'a> {
    pub node: Party,
    pub incarnation: u64,
    /// Its position in the incarnation; 0 if only the times tell.
    pub seq: u64,
    pub time: i64,
    /// What the alignment of clocks has added to its recorded time.
    pub correction: i64,
    /// How much later it may have happened: spans do not say when they sent a message.
    pub slack: i64,
    pub act: Act,
    pub activity: ActivityId,
    /// The name of the message or of the step.
    pub label: &'a str,
    /// The attribute `causet.values`: what the message or the write carries.
    pub values: Cow<'a, str>,
    /// The send of a receive, or the persist of a durable.
    pub peer: Option<EventId>,
    /// The receiver of a send; or the sender of a receive whose send is missing from the records.
    pub to: Option<Party>,
    /// Whether events of its node before this one may be missing from the records, as before any restart.
    pub follows_gap: bool,
    /// Whether the records only imply it.
    pub is_presumed: bool,
}

impl Event<'_> {
    /// Without exact events: whether a send in a server's span is its reply. Other messages have the name of the span that they cause.
    pub(crate) fn is_reply(&self) -> bool {
        self.act == Act::Send && self.label.is_empty()
    }
}

#[derive(Clone, Debug, Default)]
pub struct Participant {
    pub name: String,
    pub is_client: bool,
    /// Whether only its clients recorded anything.
    pub is_opaque: bool,
    /// The same for the replicas of one service; 0 for all nodes whose service has no other.
    pub group: usize,
}

/// A piece of work of one node: a span, or the handling of a message.
#[derive(Clone, Copy, Debug, Default)]
pub struct Activity {
    /// The activity of the same node that it is a part of.
    pub parent: Option<ActivityId>,
    /// The ids of its trace and its span.
    pub span: Option<(u128, u64)>,
    /// Without exact events: whether a span that caused or answered it is missing from the records.
    pub lacks_partner: bool,
}

pub struct Execution<'a> {
    pub basis: WhyBasis,
    pub nodes: Vec<Participant>,
    pub events: Vec<Event<'a>>,
    pub activities: Vec<Activity>,
    pub operations: BTreeMap<OperationId, ActivityId>,
    pub clock_changes: Vec<ClockChange>,
    /// By node: its events.
    pub lanes: Vec<Vec<EventId>>,
    /// The median time that a message takes.
    pub latency: i64,
    /// Pairs of a send and a receive of it, sorted.
    pub(super) receipts: Vec<(EventId, EventId)>,
    /// Pairs of an activity and an event in it or in a part of it, sorted.
    pub(super) members: Vec<(ActivityId, EventId)>,
}

impl<'a> Execution<'a> {
    pub(super) fn index(&mut self, stop: &Stop) -> Option<()> {
        let mut latencies = Vec::new();
        for id in 0..self.events.len() {
            go_on(stop)?;
            let before = self.lanes[self.events[id].node].last().map(|before| self.events[*before].incarnation);
            self.events[id].follows_gap |= before.is_some_and(|before| before != self.events[id].incarnation);
            let event = &self.events[id];
            self.lanes[event.node].push(id);
            let enclosing = std::iter::successors(Some(event.activity), |part| self.activities[*part].parent);
            self.members.extend(enclosing.take(16).map(|activity| (activity, id)));
            if let (Act::Receive, Some(send)) = (event.act, event.peer) {
                self.receipts.push((send, id));
                latencies.push(event.time - self.events[send].time);
            }
        }
        self.receipts.sort_unstable();
        go_on(stop)?;
        self.members.sort_unstable();
        latencies.retain(|latency| *latency > 0);
        latencies.sort_unstable();
        self.latency = latencies.get(latencies.len() / 2).copied().unwrap_or(0);
        go_on(stop)
    }

    /// The receives of a send.
    pub fn receipts(&self, send: EventId) -> impl Iterator<Item = EventId> + '_ {
        paired_with(&self.receipts, send)
    }

    /// The events of an activity and its parts.
    pub fn within(&self, activity: ActivityId) -> impl Iterator<Item = EventId> + '_ {
        paired_with(&self.members, activity)
    }

    /// What a node did because of an event: the later events of its activity, and the sends that follow it at once and
    /// have no cause of their own.
    pub fn consequences(&self, cause: EventId) -> impl Iterator<Item = EventId> + '_ {
        let Event { node, activity, time, .. } = self.events[cause];
        let lane = &self.lanes[node];
        let is_prompt = move |id: &EventId| self.events[*id].act == Act::Send && self.time(*id) - time <= PROMPT;
        let prompt = lane[lane.partition_point(|id| *id <= cause)..].iter().copied().take_while(is_prompt);
        let is_orphan = move |id: &EventId| self.within(self.events[*id].activity).next() == Some(*id);
        self.within(activity).filter(move |id| *id > cause).chain(prompt.filter(is_orphan))
    }

    /// The first consequence of an event that is a write to disk or a message to another server.
    pub fn work_after(&self, cause: EventId) -> Option<EventId> {
        self.consequences(cause).find(|id| self.events[*id].act == Act::Persist || self.is_between_servers(*id))
    }

    /// The values of an event; for a receive without any, those of its send.
    pub fn content(&self, id: EventId) -> &str {
        let event = &self.events[id];
        let send = event.peer.filter(|_| event.act == Act::Receive && event.values.is_empty());
        &self.events[send.unwrap_or(id)].values
    }

    /// By server: its last event since another one from which a chain of messages leads to the target.
    pub fn heard_by(&self, target: EventId, since: EventId) -> BTreeMap<Party, EventId> {
        let mut last = BTreeMap::from([(self.events[target].node, target)]);
        for id in (since..=target).rev() {
            let event = &self.events[id];
            let is_heard = event.act == Act::Receive && last.get(&event.node).is_some_and(|last| id <= *last);
            if let Some(send) = event.peer.filter(|send| is_heard && *send >= since) {
                last.entry(self.events[send].node).and_modify(|last| *last = send.max(*last)).or_insert(send);
            }
        }
        last.retain(|node, _| self.is_server(*node));
        last
    }

    /// The node that sent what an event received.
    pub fn sender(&self, receive: EventId) -> Option<Party> {
        let event = &self.events[receive];
        event.peer.filter(|_| event.act == Act::Receive).map(|send| self.events[send].node)
    }

    pub fn is_server(&self, node: Party) -> bool {
        !self.nodes[node].is_client
    }

    /// Whether two nodes are recorded servers of one group. Other services are like clients to them.
    pub(crate) fn are_peers(&self, one: Party, other: Party) -> bool {
        let is_member = |node: Party| self.is_server(node) && !self.nodes[node].is_opaque;
        is_member(one) && is_member(other) && self.nodes[one].group == self.nodes[other].group
    }

    /// A server and its peers.
    pub(crate) fn peer_group(&self, server: Party) -> impl Iterator<Item = Party> + '_ {
        (0..self.nodes.len()).filter(move |node| self.are_peers(server, *node))
    }

    /// Whether an event sends a message from one server to another.
    pub fn is_between_servers(&self, send: EventId) -> bool {
        let Event { act, node, to, .. } = self.events[send];
        act == Act::Send && self.is_server(node) && to.is_some_and(|to| to != node && self.is_server(to))
    }

    /// Whether a node is one of the stores that Maelstrom provides.
    pub fn is_service(&self, node: Party) -> bool {
        ["lin-kv", "seq-kv", "lww-kv", "lin-tso"].contains(&self.name(node))
    }

    /// The events of a node before and after a time.
    pub(crate) fn around(&self, node: Party, time: i64) -> (Option<EventId>, Option<EventId>) {
        let lane = &self.lanes[node];
        let at = lane.partition_point(|event| self.time(*event) <= time);
        (at.checked_sub(1).map(|at| lane[at]), lane.get(at).copied())
    }

    pub(crate) fn lacks_partner(&self, event: EventId) -> bool {
        self.activities[self.events[event].activity].lacks_partner
    }

    /// The events from one time to another, both included.
    pub fn during(&self, from: i64, until: i64) -> std::ops::Range<EventId> {
        let start = self.events.partition_point(|event| event.time < from);
        start..self.events.partition_point(|event| event.time <= until).max(start)
    }

    pub fn time(&self, event: EventId) -> i64 {
        self.events[event].time
    }

    pub fn name(&self, node: Party) -> &str {
        &self.nodes[node].name
    }

    /// The ids of the trace and the span of an event.
    pub fn span(&self, event: EventId) -> Option<(String, String)> {
        let (trace, span) = self.activities[self.events[event].activity].span?;
        Some((format!("{trace:032x}"), format!("{span:016x}")))
    }
}

fn paired_with(pairs: &[(usize, EventId)], first: usize) -> impl Iterator<Item = EventId> + '_ {
    let start = pairs.partition_point(|pair| pair.0 < first);
    pairs[start..].iter().take_while(move |pair| pair.0 == first).map(|pair| pair.1)
}
