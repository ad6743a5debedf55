//! All that is known about the operations behind a violation: their routes, the trail of the value, and shared state.

use super::accesses::{SharedState, is_service};
use super::anomaly::Anomaly;
use super::content::{is_json, opaque_parts};
use super::from_history::interval;
use super::route::Route;
use super::trail::{Holding, Tracker, Trail};
use super::values::{Writers, shows};
use causet_checkers::history::{History, Status, Value};
use causet_checkers::order::Sort;
use causet_execution::disturbances::{Disturbance, Disturbances, Trouble};
use causet_execution::execution::OperationId;
use causet_execution::execution::{Act, EventId, Execution, MILLISECOND, Party};
use causet_report::outcome::WhyBasis;
use causet_traces::private::Privacy;
use std::collections::BTreeSet;

/// The number of other writes that show how many servers keep a value.
const MAX_SAMPLE: usize = 6;
/// How far a value is followed after the wrong result, or after the call of another write.
const AFTERMATH: i64 = 1000 * MILLISECOND;
/// News take at most so many times the latency of a message.
const FRESH: i64 = 40;
/// The maximum number of other writes that are searched for such a sample.
const MAX_SEARCHED: usize = 40;
/// How far back the events of a node are searched.
const MAX_EVENTS: usize = 2000;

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
    /// `None` if the records do not say what messages carry, or if that can't be read.
    pub tracker: Option<Tracker<'c>>,
    /// Whether servers seem to encode the values in their messages.
    pub are_values_unreadable: bool,
    /// The way of the value of the anomaly.
    pub trail: Option<Trail>,
    pub shared: SharedState,
    pub privacy: &'c Privacy,
}

impl<'c> Clues<'c> {
    /// `None` if the wrong operation left no trace.
    pub(super) fn new(
        history: &'c History,
        execution: &'c Execution<'c>,
        disturbances: &'c Disturbances,
        anomaly: &Anomaly,
        privacy: &'c Privacy,
    ) -> Option<Self> {
        let route = |operation: OperationId| Route::of(history, execution, operation, false);
        let of_read = |operation: OperationId| Route::of(history, execution, operation, true);
        let wrong = Route::of(history, execution, anomaly.wrong, anomaly.is_read)?;
        let write =
            anomaly.halved.or(anomaly.missed).or(anomaly.rival).or(anomaly.others.first().copied()).and_then(route);
        let tracker = Tracker::new(history, execution);
        let until = execution.during(i64::MIN, execution.time(wrong.decision()) + AFTERMATH).end - 1;
        let followed = tracker.as_ref().zip(anomaly.value.as_ref());
        let last = write.as_ref().map_or(0, Route::decision).max(wrong.decision());
        let mut clues = Self {
            history,
            execution,
            disturbances: &disturbances.0,
            shared: SharedState::of(execution, last),
            trail: followed.and_then(|(tracker, value)| tracker.follow(value, &route(value.operation)?, until)),
            tracker,
            are_values_unreadable: false,
            privacy,
            wrong,
            write,
            shown: anomaly.obstacle.filter(|obstacle| Some(*obstacle) != anomaly.missed).and_then(of_read),
            repeatable: anomaly.doubled.iter().chain(&anomaly.repeatable).copied().filter_map(route).collect(),
            anomaly: anomaly.clone(),
        };
        clues.are_values_unreadable = clues.are_values_hidden() || clues.are_messages_opaque(until);
        if clues.are_values_unreadable {
            (clues.trail, clues.tracker) = (None, None);
        }
        Some(clues)
    }

    /// Whether the wrong result has values that no message is seen to have brought there. Then the servers encode values, and a
    /// missing one may have arrived unseen too.
    fn are_values_hidden(&self) -> bool {
        let trail = self.trail.as_ref().filter(|trail| trail.written.accumulates);
        let (Some(tracker), Some(trail), Some(answering)) = (&self.tracker, trail, self.wrong.server) else {
            return false;
        };
        let (writers, until) = (Writers::new(self.history, std::iter::empty(), &[]), self.wrong.decision());
        let is_seen = |id: OperationId| {
            let value =
                writers.made_by(id).into_iter().find(|value| shows(self.history, self.wrong.operation, value))?;
            let route = Route::of(self.history, self.execution, id, false).filter(|of| of.server != Some(answering))?;
            let request = self.execution.content(*route.deliveries.first()?);
            is_json(request)
                .then(|| tracker.follow(&value, &route, until).is_some_and(|of| of.at(answering, until).is_some()))
        };
        let writes = self.writes_like(trail).into_iter().take(MAX_SEARCHED);
        let seen: Vec<bool> = writes.filter_map(is_seen).take(MAX_SAMPLE).collect();
        seen.len() >= 2 && !seen.contains(&true)
    }

    /// Whether no value is ever seen to leave its server, although that server sent data that may encode it. Then the
    /// records can't show that a message lacked a value.
    fn are_messages_opaque(&self, until: EventId) -> bool {
        let (Some(tracker), Some(trail)) = (&self.tracker, &self.trail) else { return false };
        let execution = self.execution;
        let Some(first) = trail.holdings.first().filter(|_| trail.source.is_none()) else { return false };

        // What the server's messages had before it got the value, such as the name of its role, can't encode that value.
        let messages = execution.lanes[first.node].iter().copied().filter(|id| execution.is_between_servers(*id));
        let parts_of = |id: EventId| opaque_parts(execution.content(id));
        let earlier: BTreeSet<Value> = messages.clone().filter(|id| *id < first.got).flat_map(parts_of).collect();
        let mut later = messages.filter(|id| (first.got..=until).contains(id)).flat_map(parts_of);
        if later.all(|part| earlier.contains(&part)) {
            return false;
        }

        // If other values are seen in messages, this one would have been seen too.
        let writers = Writers::new(self.history, std::iter::empty(), &[]);
        let is_seen_to_leave = |id: OperationId| {
            let Some(route) = Route::of(self.history, execution, id, false) else { return false };
            let until = execution.during(i64::MIN, execution.time(route.decision()) + AFTERMATH).end - 1;
            let mut trails = writers.made_by(id).into_iter().filter_map(|value| tracker.follow(&value, &route, until));
            trails.any(|trail| trail.source.is_some())
        };
        !self.writes_like(trail).into_iter().take(MAX_SAMPLE).any(is_seen_to_leave)
    }

    /// The successful writes like that of a trail, the nearest in time first.
    fn writes_like(&self, trail: &Trail) -> Vec<OperationId> {
        let (history, own) = (self.history, self.history.operation(trail.written.operation as u32));
        let is_alike = |id: &OperationId| {
            let other = history.operation(*id as u32);
            (other.status, other.function, &other.key) == (Status::Ok, own.function, &own.key)
        };
        let mut writes: Vec<OperationId> = (0..history.len()).filter(is_alike).collect();
        writes.order_by_number(|id| history.operation(*id as u32).call.abs_diff(own.call));
        writes
    }

    /// The route of the missed write.
    pub(super) fn missed(&self) -> Option<&Route> {
        self.write.as_ref().filter(|write| Some(write.operation) == self.anomaly.missed)
    }

    /// Whether the other operation is no missed write, but one that changes the object and has a contradicting result.
    pub(super) fn is_rival(&self) -> bool {
        !self.anomaly.is_read && self.anomaly.missed.is_none() && self.anomaly.rival.is_some()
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

    /// Whether an operation succeeded with an input that changes something.
    pub(super) fn has_input(&self, route: &Route) -> bool {
        let operation = self.history.operation(route.operation as u32);
        operation.status == Status::Ok && ![Value::Nil, Value::Int(0)].contains(&operation.input)
    }

    /// The inputs of the operations that were in progress at an event.
    pub(super) fn inputs_at(&self, event: EventId) -> impl Iterator<Item = &'c Value> + use<'c> {
        let (history, time) = (self.history, self.execution.time(event));
        let is_during = move |id: &OperationId| {
            let (call, ret) = interval(history, *id);
            call <= time && ret.is_none_or(|ret| time <= ret)
        };
        (0..history.len()).filter(is_during).map(move |id| &history.operation(id as u32).input)
    }

    /// Whether a server worked on one request of a client from one event to another.
    pub(super) fn was_serving(&self, node: Party, from: EventId, until: EventId) -> bool {
        let (execution, lane) = (self.execution, &self.execution.lanes[node]);
        let is_request = |id: &&EventId| execution.sender(**id).is_some_and(|sender| !execution.is_server(sender));
        let mut requests =
            lane[..lane.partition_point(|id| *id < from)].iter().rev().take(MAX_EVENTS).filter(is_request);
        requests.any(|request| execution.within(execution.events[*request].activity).any(|id| id > until))
    }

    /// The servers that had sent a message to another one by the time of the wrong result.
    pub(super) fn servers(&self) -> usize {
        let execution = self.execution;
        let own =
            || (0..execution.nodes.len()).filter(|node| execution.is_server(*node) && !is_service(execution, *node));
        let is_active = |node: &Party| {
            let mut before = execution.lanes[*node].iter().take_while(|event| **event <= self.wrong.decision());
            before.any(|event| execution.is_between_servers(*event))
        };
        match own().filter(is_active).count() {
            0 => own().filter(|node| !execution.lanes[*node].is_empty()).count(),
            active => active,
        }
    }

    /// The server that answered, if the records have its own steps, and no other server or service.
    pub(super) fn only_server(&self) -> Option<Party> {
        let servers = (0..self.execution.nodes.len()).filter(|node| self.execution.is_server(*node));
        self.wrong.server.filter(|_| servers.count() == 1 && self.wrong.is_local() && self.tracker.is_some())
    }

    /// Whether the records prove that no server ever sent a message to another one.
    pub(super) fn are_servers_apart(&self) -> bool {
        let execution = self.execution;
        self.tracker.is_some() && !(0..execution.events.len()).any(|event| execution.is_between_servers(event))
    }

    /// Whether the records prove that no chain of messages between servers leads from a write to the wrong result.
    pub(super) fn is_cut_off(&self, write: &Route) -> bool {
        let (execution, Some(&first)) = (self.execution, write.deliveries.first()) else { return false };
        let mut reached: BTreeSet<Party> = write.deliveries.iter().map(|id| execution.events[*id].node).collect();
        let mut is_complete = execution.basis > WhyBasis::Spans;
        for id in first..=self.wrong.decision() {
            let event = &execution.events[id];
            let is_told = event.peer > Some(first) && execution.sender(id).is_some_and(|from| reached.contains(&from));
            reached.extend((is_told && execution.is_server(event.node)).then_some(event.node));
            is_complete &= !event.follows_gap && (event.act != Act::Receive || event.peer.is_some());
        }
        is_complete && self.wrong.server.is_some_and(|server| !reached.contains(&server))
    }

    /// The servers that had the value, and from which word can have reached the end of an operation. Without a trail, all
    /// that can have taken part in it.
    pub(super) fn confirmers(&self, route: &Route) -> BTreeSet<Party> {
        let Some(trail) = &self.trail else { return route.witnesses.iter().copied().collect() };
        let (execution, end) = (self.execution, route.end.unwrap_or(route.decision()));
        let since = trail.holdings.first().map_or(route.begin, |first| first.got.min(route.begin));
        let heard = execution.heard_by(end, since);
        let had = |(node, last): (Party, EventId)| {
            let is_unclear = trail.unclear.iter().any(|id| *id <= last && execution.events[*id].node == node);
            let is_kept = trail.at(node, last).is_some() && trail.keepers(end).contains(&node);
            (is_kept || is_unclear && !trail.has_disks()).then_some(node)
        };
        // The sender of a message whose own records are lost may have had it.
        let is_orphan = |id: &EventId| {
            let event = &execution.events[*id];
            event.act == Act::Receive && event.peer.is_none() && heard.get(&event.node).is_none_or(|last| id <= last)
        };
        let unrecorded = (since..=end).filter(is_orphan).filter_map(|id| execution.events[id].to);
        let recorded = heard.iter().map(|(node, last)| (*node, *last)).filter_map(had);
        recorded.chain(unrecorded.filter(|node| execution.is_server(*node))).chain(route.server).collect()
    }

    /// Whether a time is so soon after an operation that news of it may still have been on their way.
    pub(super) fn is_fresh(&self, route: &Route, time: i64) -> bool {
        time - self.execution.time(route.decision()) < FRESH * self.execution.latency
    }

    /// The first time that each server had the value of a trail, before the wrong result.
    pub(super) fn holders<'t>(&self, trail: &'t Trail) -> Vec<&'t Holding> {
        let mut seen = BTreeSet::new();
        trail.holdings.iter().filter(|of| of.got <= self.wrong.decision() && seen.insert(of.node)).collect()
    }

    /// How many servers keep a value of the object: all, unless the values of other writes reach only a part.
    pub(super) fn replicas(&self) -> usize {
        let (Some(tracker), Some(trail)) = (&self.tracker, &self.trail) else { return self.servers() };
        let (history, execution, writes) = (self.history, self.execution, self.writes_like(trail));
        let writers = Writers::new(history, std::iter::empty(), &[]);
        let keepers = |id: &OperationId| {
            let (value, route) = (writers.made_by(*id).into_iter().next()?, Route::of(history, execution, *id, false)?);
            let until = execution.during(i64::MIN, execution.time(route.begin) + AFTERMATH).end - 1;
            let trail = tracker.follow(&value, &route, until)?;
            let addressed = trail.lost.iter().filter_map(|send| execution.events[*send].to);
            Some(trail.keepers(until).into_iter().chain(addressed).collect::<BTreeSet<_>>().len())
        };
        let mut counts: Vec<usize> = writes.iter().take(MAX_SAMPLE).filter_map(keepers).collect();
        counts.sort_unstable();
        // One server that is down, or one that is cut off from all others, does not make the replication partial.
        let servers = self.servers();
        counts.get(counts.len() / 2).copied().filter(|count| *count > 1 && count + 1 < servers).unwrap_or(servers)
    }

    /// The crashes after a time from which the node came back before the wrong result.
    pub(super) fn restarts(&self, since: i64) -> impl DoubleEndedIterator<Item = &'c Disturbance> + use<'c> {
        let until = self.until();
        let is_between = move |crash: &&Disturbance| crash.end.is_some_and(|end| since <= end && end <= until);
        self.disturbances.iter().filter(|disturbance| disturbance.trouble == Trouble::Crash).filter(is_between)
    }

    /// A message about a write that a node sent before it crashed, and before that write was on its disk: the send, or the
    /// receive if the node's own record of it is lost.
    pub(super) fn spoke_too_early(&self, crash: &Disturbance, write: &Route) -> Option<EventId> {
        let (execution, node) = (self.execution, crash.nodes[0]);
        let is_about_it = |send: &EventId| {
            let holding = self.trail.as_ref().and_then(|trail| trail.at(node, *send));
            write.flow.contains(send) || holding.is_some_and(|of| of.persist.is_some() && of.durable.is_none())
        };
        // The value was sent to it, and it answered, but all its records of that ended with the crash.
        let is_answer = |receive: &EventId| {
            let is_before = |send: &EventId| send < receive && execution.events[*send].to == Some(node);
            self.trail.as_ref().is_some_and(|trail| trail.lost.iter().any(is_before))
                && *receive <= write.end.unwrap_or(*receive)
        };
        self.sent_before_durable(crash).filter(is_about_it).or_else(|| self.last_word(crash).filter(is_answer))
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
    fn last_word(&self, crash: &Disturbance) -> Option<EventId> {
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
