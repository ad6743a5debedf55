//! Builds an execution from events in any order.

use super::execution::{
    Act, Activity, ActivityId, Event, EventId, Execution, MAX_TIME, OperationId, Participant, Party,
};
use super::{clocks, go_on};
use causet_checkers::budget::Stop;
use causet_checkers::order::Sort;
use causet_report::outcome::WhyBasis;
use std::cmp::Reverse;
use std::collections::{BTreeMap, BinaryHeap};

/// A run, while its events are collected.
#[derive(Default)]
pub struct Draft<'a> {
    pub nodes: Vec<Participant>,
    pub events: Vec<Event<'a>>,
    pub activities: Vec<Activity>,
    /// By operation: the activity of its client.
    pub operations: BTreeMap<OperationId, ActivityId>,
    names: BTreeMap<String, Party>,
    pub stop: Stop,
}

impl<'a> Draft<'a> {
    pub fn new(stop: &Stop) -> Self {
        Self { stop: stop.clone(), ..Self::default() }
    }

    /// The node with this name; a new one is a server.
    pub fn node(&mut self, name: &str) -> Party {
        if let Some(node) = self.find(name) {
            return node;
        }
        self.names.insert(name.to_owned(), self.nodes.len());
        self.nodes.push(Participant { name: name.to_owned(), ..Participant::default() });
        self.nodes.len() - 1
    }

    pub fn find(&self, name: &str) -> Option<Party> {
        self.names.get(name).copied()
    }

    pub fn activity(&mut self, activity: Activity) -> ActivityId {
        self.activities.push(activity);
        self.activities.len() - 1
    }

    pub fn push(&mut self, mut event: Event<'a>) -> EventId {
        (event.time, event.slack) = (event.time.clamp(-MAX_TIME, MAX_TIME), event.slack.clamp(0, MAX_TIME / 4));
        self.events.push(event);
        self.events.len() - 1
    }

    /// Adds a request to a server that recorded nothing, and its reply if there was one. `client` is the send.
    pub fn opaque_exchange(&mut self, client: &Event<'a>, server: &str, answered: Option<i64>) {
        let is_new = self.find(server).is_none();
        let node = self.node(server);
        self.nodes[node].is_opaque |= is_new;
        let request = self.push(Event { act: Act::Send, to: Some(node), ..client.clone() });
        let Some(answered) = answered else { return };
        let activity = self.activity(Activity::default());
        let (label, third) = (client.label, answered.saturating_sub(client.time) / 3);
        let there = Event { node, activity, label, is_presumed: true, ..Event::default() };
        self.push(Event { act: Act::Receive, time: client.time + third, peer: Some(request), ..there.clone() });
        let reply =
            self.push(Event { act: Act::Send, time: answered - third, to: Some(client.node), label: "", ..there });
        self.push(Event { act: Act::Receive, time: answered, peer: Some(reply), label: "", ..client.clone() });
    }

    /// Aligns the clocks with those of the clients, adds `shift` to all times, and orders the events. `None` if the
    /// work was stopped.
    pub fn finish(mut self, basis: WhyBasis, shift: i64) -> Option<Execution<'a>> {
        let has_own_clocks = matches!(basis, WhyBasis::Spans | WhyBasis::ExactEvents);
        let mut clock_changes = Vec::new();
        if has_own_clocks {
            let lanes = self.lanes()?;
            clock_changes = clocks::align(&mut self.events, &lanes, &self.nodes, &self.stop)?;
            self.place_sends();
        }
        let order = self.order()?;
        let mut place = vec![0; order.len()];
        order.iter().enumerate().for_each(|(new, old)| place[*old] = new);
        let shift = shift.clamp(-MAX_TIME, MAX_TIME);
        let moved = |old: &EventId| {
            let event = &self.events[*old];
            let time = event.time.saturating_add(shift).clamp(-MAX_TIME, MAX_TIME);
            go_on(&self.stop).map(|()| Event { peer: event.peer.map(|peer| place[peer]), time, ..event.clone() })
        };
        let events: Vec<Event<'a>> = order.iter().map(moved).collect::<Option<_>>()?;
        clock_changes.iter_mut().for_each(|change| change.event = place[change.event]);
        let mut execution = Execution {
            basis,
            lanes: vec![Vec::new(); self.nodes.len()],
            nodes: self.nodes,
            events,
            activities: self.activities,
            operations: self.operations,
            clock_changes,
            latency: 0,
            receipts: Vec::new(),
            members: Vec::new(),
        };
        execution.index(&self.stop)?;
        Some(execution)
    }

    /// By node: its events in its own order.
    fn lanes(&self) -> Option<Vec<Vec<EventId>>> {
        let mut lanes = vec![Vec::new(); self.nodes.len()];
        self.events.iter().enumerate().for_each(|(id, event)| lanes[event.node].push(id));
        for lane in &mut lanes {
            go_on(&self.stop)?;
            lane.order_by_key(|id| {
                let event = &self.events[*id];
                (event.incarnation, event.seq, event.time, event.act)
            });
        }
        Some(lanes)
    }

    /// Moves each send of unknown time to the latest one that fits, so that all that may have come before it does.
    fn place_sends(&mut self) {
        for id in 0..self.events.len() {
            let Event { act: Act::Receive, peer: Some(send), time, .. } = self.events[id] else { continue };
            let send = &mut self.events[send];
            send.time = (time - 1).clamp(send.time, send.time + std::mem::take(&mut send.slack));
        }
    }

    /// Merges the lanes by time. An event waits for its peer, and takes its time if that is later.
    fn order(&mut self) -> Option<Vec<EventId>> {
        let lanes = self.lanes()?;
        let mut next = vec![0_usize; lanes.len()];
        let mut is_done = vec![false; self.events.len()];
        let mut order: Vec<EventId> = Vec::with_capacity(self.events.len());
        let head = |lane: &Vec<EventId>| lane.first().map(|id| Reverse((self.events[*id].time, *id)));
        let mut ready: BinaryHeap<Reverse<(i64, EventId)>> = lanes.iter().filter_map(head).collect();
        let mut waiting: Vec<EventId> = Vec::new();
        loop {
            go_on(&self.stop)?;
            let Some(Reverse((time, id))) = ready.pop() else {
                // The records contradict themselves: the message of the earliest waiting event gets two loose ends.
                let Some(at) = (0..waiting.len()).min_by_key(|at| self.events[waiting[*at]].time) else {
                    order.order_by_number(|id| self.events[*id].time);
                    return Some(order);
                };
                let id = waiting.swap_remove(at);
                if let Some(send) = self.events[id].peer.take().filter(|_| self.events[id].act == Act::Receive) {
                    (self.events[id].to, self.events[send].to) = (Some(self.events[send].node), None);
                }
                ready.push(Reverse((self.events[id].time, id)));
                continue;
            };
            if self.events[id].peer.is_some_and(|peer| !is_done[peer]) {
                waiting.push(id);
                continue;
            }
            let node = self.events[id].node;
            let causes = [self.events[id].peer, next[node].checked_sub(1).map(|last| lanes[node][last])];
            self.events[id].time =
                causes.into_iter().flatten().map(|cause| self.events[cause].time).fold(time, i64::max);
            is_done[id] = true;
            order.push(id);
            next[node] += 1;
            let woken = waiting.extract_if(.., |waits| self.events[*waits].peer == Some(id));
            let successors = woken.chain(lanes[node].get(next[node]).copied());
            ready.extend(successors.map(|later| Reverse((self.events[later].time, later))));
        }
    }
}
