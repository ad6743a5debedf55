//! The routes of the operations behind a violation, and the questions that rules ask about them.

use super::anomaly::{Anomaly, OperationId};
use super::disturbances::{Disturbance, Disturbances, Trouble};
use super::execution::{Act, EventId, Execution, MILLISECOND, Party};
use super::route::Route;
use causet_checkers::history::{History, Operation, Status};
use causet_checkers::order::Sort;
use std::collections::BTreeSet;

/// The time before a reply in which the traffic shows who leads.
const RECENT: i64 = 100 * MILLISECOND;

/// News take at most so many times the latency of a message.
const FRESH: i64 = 40;
/// The maximum number of other operations that are followed.
const MAX_SAMPLE: usize = 40;

pub(super) struct Clues<'c> {
    pub history: &'c History,
    pub execution: &'c Execution<'c>,
    pub disturbances: &'c [Disturbance],
    pub anomaly: Anomaly,
    /// The operation with the wrong result.
    pub wrong: Route,
    /// The write that it missed or saw in part; else the latest other operation of the counterexample.
    pub write: Option<Route>,
    /// An earlier result that showed the missed write.
    pub shown: Option<Route>,
    /// The writes that explain the result if they happened twice.
    pub repeatable: Vec<Route>,
}

impl<'c> Clues<'c> {
    /// `None` if the wrong operation left no trace.
    pub(super) fn new(
        history: &'c History,
        execution: &'c Execution<'c>,
        disturbances: &'c Disturbances,
        anomaly: &Anomaly,
    ) -> Option<Self> {
        let route = |operation: OperationId| Route::of(history, execution, operation, false);
        let of_read = |operation: OperationId| Route::of(history, execution, operation, true);
        Some(Self {
            history,
            execution,
            disturbances: &disturbances.0,
            wrong: Route::of(history, execution, anomaly.wrong, anomaly.is_read)?,
            write: anomaly
                .halved
                .or(anomaly.missed)
                .or(anomaly.rival)
                .or(anomaly.others.first().copied())
                .and_then(route),
            shown: anomaly.obstacle.filter(|obstacle| Some(*obstacle) != anomaly.missed).and_then(of_read),
            repeatable: anomaly.doubled.iter().chain(&anomaly.repeatable).copied().filter_map(route).collect(),
            anomaly: anomaly.clone(),
        })
    }

    /// The route of the missed write.
    pub(super) fn missed(&self) -> Option<&Route> {
        self.write.as_ref().filter(|write| Some(write.operation) == self.anomaly.missed)
    }

    /// Whether the other operation is no missed write, but one that changes the object and has a contradicting result.
    pub(super) fn is_rival(&self) -> bool {
        !self.anomaly.is_read && self.anomaly.missed.is_none() && self.anomaly.rival.is_some()
    }

    /// Whether a server did more for an operation than look into its memory.
    pub(super) fn has_worked(&self, route: &Route) -> bool {
        self.missed().is_some() || !route.attempts_at_work(self.execution).is_empty()
    }

    /// When the first of the operations was called.
    pub(super) fn since(&self) -> i64 {
        self.execution.time(self.write.as_ref().unwrap_or(&self.wrong).begin.min(self.wrong.begin))
    }

    /// Whether the wrong result came so soon after a write that news of it may still have been on their way.
    pub(super) fn is_fresh(&self, write: &Route) -> bool {
        let [written, read] = [write, &self.wrong].map(|route| self.execution.time(route.decision()));
        read - written < FRESH * self.execution.latency
    }

    /// The routes of the operations that succeeded, in the order of their calls, among those that a filter passes.
    fn routes(&self, wanted: impl Fn(&Operation) -> bool) -> impl DoubleEndedIterator<Item = Route> {
        let operation = |id: OperationId| self.history.operation(id as u32);
        let mut ids: Vec<OperationId> = (0..self.history.len())
            .filter(|id| operation(*id).status == Status::Ok && wanted(operation(*id)))
            .collect();
        ids.order_by_number(|id| operation(*id).call);
        ids.into_iter().filter_map(|id| Route::of(self.history, self.execution, id, false))
    }

    /// Whether the server gave the wrong result again when it was asked the same a little later; `None` if it was not.
    pub(super) fn is_wrong_again(&self) -> Option<bool> {
        let wrong = self.history.operation(self.wrong.operation as u32);
        let is_same_question = |later: &Operation| {
            (later.function, &later.key, &later.input) == (wrong.function, &wrong.key, &wrong.input)
                && later.call > wrong.ret
        };
        let settled = self.until() + FRESH * self.execution.latency;
        let is_there = |later: &Route| later.server == self.wrong.server && self.execution.time(later.begin) > settled;
        let later = self.routes(is_same_question).take(MAX_SAMPLE).find(is_there)?;
        Some(self.history.operation(later.operation as u32).output == wrong.output)
    }

    /// Whether the same server led for most consecutive operations with an input.
    pub(super) fn has_leaders(&self) -> bool {
        let called = self.history.operation(self.wrong.operation as u32).call;
        let writes = self.routes(|write| !write.input.is_nil() && write.call <= called);
        let hubs: Vec<Option<Party>> = writes.rev().take(MAX_SAMPLE).map(|write| self.hub(&write)).collect();
        let changes = hubs.windows(2).filter(|pair| pair[0] != pair[1]).count();
        changes <= 2 + hubs.len() / 4
    }

    /// Who led for the last operation like the wrong one that returned before a write did.
    pub(super) fn earlier_hub(&self, write: &Route) -> Option<Party> {
        let [wrong, write] = [&self.wrong, write].map(|route| self.history.operation(route.operation as u32));
        let is_alike = |other: &Operation| other.function == wrong.function && other.ret < write.ret.min(wrong.call);
        self.hub(&self.routes(is_alike).next_back()?)
    }

    /// When the wrong result was decided; for an operation without one, a second after its call.
    pub(super) fn until(&self) -> i64 {
        let waited = if self.wrong.end.is_some() { 0 } else { 1000 * MILLISECOND };
        self.execution.time(self.wrong.end.unwrap_or(self.wrong.begin)) + waited
    }

    /// Whether an operation returned before the wrong one was called.
    pub(super) fn is_earlier(&self, route: &Route) -> bool {
        let [earlier, wrong] = [route, &self.wrong].map(|route| self.history.operation(route.operation as u32));
        earlier.ret <= wrong.call
    }

    /// Whether the client was told that an operation had no effect.
    pub(super) fn has_failed(&self, route: &Route) -> bool {
        self.history.operation(route.operation as u32).status == Status::Fail
    }

    /// The servers that had sent a message to another one by the time of the wrong result.
    pub(super) fn servers(&self) -> usize {
        let is_active = |lane: &&Vec<EventId>| {
            lane.iter()
                .take_while(|event| **event <= self.wrong.decision())
                .any(|event| self.execution.is_between_servers(*event))
        };
        let asked = |node: &Party| self.execution.is_server(*node) && !self.execution.lanes[*node].is_empty();
        match self.execution.lanes.iter().filter(is_active).count() {
            0 => (0..self.execution.nodes.len()).filter(asked).count(),
            active => active,
        }
    }

    /// The witness of the wrong result that takes part in all messages between servers, and gets none from a client.
    pub(super) fn store(&self) -> Option<Party> {
        let events = &self.execution.events;
        let is_store = |node: &Party| {
            let is_own = |id: EventId| events[id].node == *node || events[id].to == Some(*node);
            let is_request = |id: EventId| events[id].act == Act::Send && !self.execution.is_server(events[id].node);
            (0..events.len()).all(|id| {
                if is_request(id) { !is_own(id) } else { is_own(id) || !self.execution.is_between_servers(id) }
            })
        };
        self.wrong.witnesses.iter().copied().find(is_store)
    }

    /// The witness of an operation that addressed the most servers shortly before its reply.
    pub(super) fn hub(&self, route: &Route) -> Option<Party> {
        let (execution, time) = (self.execution, self.execution.time(route.decision()));
        let sends: Vec<EventId> =
            execution.during(time - RECENT, time).filter(|send| execution.is_between_servers(*send)).collect();
        let addressed = |node: Party| {
            let own = sends.iter().map(|send| &execution.events[*send]).filter(|send| send.node == node);
            own.map(|send| send.to).collect::<BTreeSet<_>>().len()
        };
        route
            .witnesses
            .iter()
            .copied()
            .max_by_key(|node| (addressed(*node), Some(*node) == route.server))
            .or(route.server)
    }

    /// The crashes after a time from which the node came back before the wrong result.
    pub(super) fn restarts(&self, since: i64) -> impl DoubleEndedIterator<Item = &'c Disturbance> + use<'c> {
        let until = self.until();
        let is_between = move |crash: &&Disturbance| crash.end.is_some_and(|end| since <= end && end <= until);
        self.disturbances.iter().filter(|disturbance| disturbance.trouble == Trouble::Crash).filter(is_between)
    }

    /// A message that a node sent after it had begun to write, and that arrived, although the node crashed before the
    /// write had finished.
    pub(super) fn sent_before_durable(&self, crash: &Disturbance) -> Option<EventId> {
        let execution = self.execution;
        let lane = &execution.lanes[crash.nodes[0]];
        let before = lane[..lane.partition_point(|event| *event < crash.event)].iter().rev().take(200).copied();
        let crashed = execution.events[before.clone().next()?].incarnation;
        let before = before.filter(|id| execution.events[*id].incarnation == crashed);
        let durable = before
            .clone()
            .filter_map(|id| execution.events[id].peer.filter(|_| execution.events[id].act == Act::Durable))
            .max();
        let unfinished = before.filter(|id| execution.events[*id].act == Act::Persist && Some(*id) > durable);
        let is_from_server = |event: EventId| execution.sender(event).is_some_and(|sender| execution.is_server(sender));
        // A server may ask others while it writes for a client. But what it tells a peer then, it must not forget.
        let for_peers =
            unfinished.filter(|persist| execution.within(execution.events[*persist].activity).any(is_from_server));
        let mut sends = for_peers
            .flat_map(|persist| execution.within(execution.events[persist].activity).filter(move |id| *id > persist));
        sends.find(|send| execution.events[*send].act == Act::Send && execution.receipts(*send).next().is_some())
    }

    /// The receive of a message that a node sent so shortly before a crash that its own record of it is lost.
    pub(super) fn last_word(&self, crash: &Disturbance) -> Option<EventId> {
        let is_orphan = |id: &EventId| {
            let event = &self.execution.events[*id];
            event.act == Act::Receive
                && event.peer.is_none()
                && event.to == Some(crash.nodes[0])
                && self.execution.is_server(event.node)
        };
        self.execution.during(crash.start, crash.end? + self.execution.latency).rev().find(is_orphan)
    }
}
