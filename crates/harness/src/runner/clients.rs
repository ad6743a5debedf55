//! The loop of a client: it connects, calls one operation at a time, and records each with its outcome.
//!
//! A third of the calls come in bursts, so that they overlap at a fast server too. One client at each node only reads
//! the key that was written last, once there is one: it finds stale reads at a node that is cut off, where all others
//! wait for a write. At least two clients, and at least half of `--clients`, also write.

use super::cluster::ServedBy;
use super::load::Load;
use super::outdated::is_outdated;
use super::recorded::{Recorded, futile, kind_of};
use super::replay::Caller;
use super::stage::{Overtime, Stage};
use super::workloads::FollowUp;
use super::{CallError, ClientConnection, LiveSpan, OperationCall, SpanValue, lock};
use causet_checkers::beginning;
use causet_checkers::history::Value;
use causet_formats::json_text;
use causet_systems::node::record::SpanRole;
use causet_systems::node::{ClientOperation, NodeId, Performed, Random, Response};
use causet_traces::trace_context::TraceParent;
use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

/// The pause after a connection was refused or lost, so that a server that is down does not fill the history.
const RECONNECT_PAUSE: Duration = Duration::from_millis(50);
/// The pause between the parts of a final read.
const NEXT_PART_PAUSE: Duration = Duration::from_millis(10);
/// How many operations are drawn to find one of a kind that has not succeeded yet.
const MAX_DRAWS: usize = 200;
/// The longest error message that is kept, in characters.
const MAX_ERROR_LENGTH: usize = 300;
/// Of this many periods in which each client calls about once, one has all its calls at its start.
const PERIODS_PER_BURST: u128 = 3;
/// Under Jepsen's schedule, bursts move a call by at most this time, so that low rates stay even.
const MAX_BURST_SHIFT: Duration = Duration::from_millis(50);
const OVERTIME_POLL: Duration = Duration::from_millis(5);

pub(super) struct Client<'a> {
    stage: &'a Stage<'a>,
    index: usize,
    /// The number with which it connects, which decides its node.
    seat: usize,
    name: Arc<str>,
    connection: Option<Box<dyn ClientConnection + 'a>>,
    /// The number of its operations with an unknown outcome, and of its moves to another node: each ends a process.
    unknown: u64,
    /// A write that waits until its key has been read again after a crash.
    postponed: Option<ClientOperation>,
    follow_up: Option<FollowUp>,
    /// Whether it has begun its final reads.
    reads_finally: bool,
    random: Random,
}

impl<'a> Client<'a> {
    pub(super) fn new(stage: &'a Stage<'a>, index: usize) -> Self {
        let name: Arc<str> = format!("c{}", index + 1).into();
        let random = Random::stream(stage.trial.seed, &name);
        Self {
            stage,
            index,
            seat: index,
            random,
            name,
            connection: None,
            unknown: 0,
            postponed: None,
            follow_up: None,
            reads_finally: false,
        }
    }

    /// Calls operations of the workload until this time on the clock of the run, and after it while there is overtime.
    pub(super) fn work_until(&mut self, end: Duration) {
        let Stage { trial, clock, stop, .. } = self.stage;
        if let Some(replay) = &self.stage.replay {
            return replay.work(self.stage, self.index, self);
        }
        let Some(mean_gap) = trial.mean_gap().map(|gap| gap * trial.clients as u32) else { return };
        let burst = match trial.follows_jepsen {
            // Bursts would flatter nodes that batch their gossip, and the figures are compared with Maelstrom's.
            true if self.stage.converges => Duration::ZERO,
            true => mean_gap.min(MAX_BURST_SHIFT),
            false => mean_gap,
        };
        let mut due = clock.elapsed();
        loop {
            // Random gaps let the clients overlap in changing ways. A client that was held up does not catch up.
            // Exponential ones give the full rate from the start, which a run without overtime needs.
            let speed = self.load(end).speed;
            let burst = burst / speed;
            let draw = self.random.unit();
            let gap =
                (mean_gap / speed).mul_f64(if trial.follows_jepsen { (1.0 - draw).ln().abs() } else { 2.0 * draw });
            due = (due + gap).max(clock.elapsed());
            if !clock.sleep_until(if due < end { in_bursts(due, burst) } else { end }, stop) {
                return;
            }
            let overtime = if due < end { Overtime::All } else { self.await_overtime(in_bursts(due, burst)) };
            if overtime == Overtime::Over {
                return;
            }
            if self.connect() {
                let unproven = if overtime == Overtime::One { self.unproven_operation() } else { None };
                let operation = unproven.unwrap_or_else(|| self.next_operation());
                self.perform(operation);
                self.follow_up();
            }
        }
    }

    /// The present load, of which the workload learns too. Overtime is calm.
    fn load(&self, end: Duration) -> Load {
        let Stage { trial, clock, begin, source, .. } = self.stage;
        if !trial.varies_load {
            return Load::CALM;
        }

        let now = clock.elapsed();
        let load = if now < end { Load::at(now - *begin) } else { Load::CALM };
        if trial.varies_contention {
            lock(source).contend(load.contention);
        }
        load
    }

    /// Waits until this time has come and this client is to work, or until the overtime is over.
    fn await_overtime(&self, due: Duration) -> Overtime {
        let Stage { clock, stop, overtime, .. } = self.stage;
        loop {
            let (now, overtime) = (clock.elapsed(), *lock(overtime));
            let is_wanted = overtime == Overtime::All || overtime == Overtime::One && self.index == 0;
            if overtime == Overtime::Over || is_wanted && now >= due {
                return overtime;
            }
            if !clock.sleep_until(if is_wanted { due.min(now + OVERTIME_POLL) } else { now + OVERTIME_POLL }, stop) {
                return Overtime::Over;
            }
        }
    }

    /// An operation of a kind that has not succeeded yet, if the run needs one.
    fn unproven_operation(&mut self) -> Option<ClientOperation> {
        let kind = |recorded: &Recorded| recorded.error.is_none().then(|| kind_of(&recorded.performed.operation));
        let operations = lock(&self.stage.operations);
        // Drawing uses up keys, which the final reads would then ask for.
        futile(&operations)?;
        let proven: BTreeSet<String> = operations.iter().filter_map(kind).collect();
        drop(operations);
        let mut source = lock(&self.stage.source);
        let mut drawn = (0..MAX_DRAWS).map(|_| source.next(self.index, &mut self.random));
        drawn.find(|operation| !proven.contains(&kind_of(operation)))
    }

    fn next_operation(&mut self) -> ClientOperation {
        let Stage { trial, source, latest_read, .. } = self.stage;
        let read = if self.index + trial.readers >= trial.clients { lock(latest_read).clone() } else { None };
        let next = read.or_else(|| self.postponed.take());
        let next = next.unwrap_or_else(|| lock(source).next(self.index, &mut self.random));
        let Some(read) = self.stage.read_before(&next) else { return next };
        self.postponed = Some(next);
        read
    }

    /// Calls a final read until it returns and is up to date; each try is an operation of its own. An error says what
    /// it did not do in time.
    pub(super) fn read_finally(&mut self, read: &ClientOperation) -> Result<(), &'static str> {
        let Stage { trial, clock, stop, .. } = self.stage;
        let end = clock.elapsed() + trial.settle;
        let mut problem = "did not succeed";
        self.reads_finally = true;
        while stop.raised().is_none() {
            let mut pause = RECONNECT_PAUSE;
            if let Some(output) = self.connect().then(|| self.perform(read.clone())).flatten() {
                if lock(&self.stage.source).has_more_to_read(self.index, &output) {
                    pause = NEXT_PART_PAUSE;
                } else if !self.stage.cluster.reads_lag() || !self.last_read_is_outdated() {
                    return Ok(());
                }
                problem = "did not show all acknowledged writes";
            }
            if clock.elapsed() >= end || !clock.sleep(pause, stop) {
                break;
            }
        }
        Err(problem)
    }

    fn last_read_is_outdated(&self) -> bool {
        let operations = lock(&self.stage.operations);
        let history = operations.iter().map(|recorded| &recorded.performed);
        history.clone().rfind(|of| of.client == self.id()).is_some_and(|read| is_outdated(read, history))
    }

    fn id(&self) -> NodeId {
        NodeId((self.stage.nodes.len() + self.index) as u16)
    }

    fn connect(&mut self) -> bool {
        let seat = self.stage.replay.as_ref().map_or(self.index, |replay| replay.seat(self.index));
        if std::mem::replace(&mut self.seat, seat) != seat {
            self.unknown += u64::from(self.connection.take().is_some());
        }
        if self.connection.is_none() {
            match self.stage.cluster.connect(seat) {
                Ok(connection) => self.connection = Some(connection),
                Err(error) => {
                    *lock(&self.stage.refusals).entry(shortened(&error)).or_default() += 1;
                    self.stage.clock.sleep(RECONNECT_PAUSE, &self.stage.stop);
                }
            }
        }
        self.connection.is_some() && self.stage.stop.raised().is_none()
    }

    /// Lets the connection complete the input. Returns whether the operation is to be called.
    fn complete_input(&mut self, operation: &mut ClientOperation) -> bool {
        let Some(connection) = &mut self.connection else { return false };
        match connection.complete_input(operation, self.stage.trial.timeout) {
            Ok(()) => return true,
            Err(CallError::Failed(_)) => _ = lock(&self.stage.skipped).insert(operation.function.to_string()),
            Err(CallError::Fatal(error)) => self.stage.fail(shortened(&error)),
            Err(CallError::Unknown(error) | CallError::Disconnected(error)) => {
                *lock(&self.stage.refusals).entry(shortened(&error)).or_default() += 1;
                self.connection = None;
                self.unknown += 1;
            }
        }
        false
    }

    /// Returns the output of the operation, if it has one.
    fn perform(&mut self, mut operation: ClientOperation) -> Option<Value> {
        let Stage { trial, clock, traces, cluster, source, .. } = self.stage;
        if !self.stage.check_source() || !self.complete_input(&mut operation) {
            return None;
        }
        let connection = self.connection.as_mut()?;
        let request = lock(source).request(self.index, &operation);
        // An unknown outcome ends a process. But `eventual` compares the last read of each process, so there the client
        // stays one process, and such an operation gets a process of its own.
        let is_lasting = self.stage.converges && !cluster.sessions_end_with_connections();
        let stays = is_lasting || self.unknown == 0;
        let mut process = if stays { self.name.to_string() } else { format!("{}/{}", self.name, self.unknown) };
        let mut call = OperationCall {
            operation: request.as_ref().unwrap_or(&operation),
            process: &process,
            timeout: trial.timeout,
            span: traces.new_span(None),
            events: Vec::new(),
            promise: None,
            attempts: Vec::new(),
            served_by: ServedBy::Addressee,
            clock: *clock,
        };
        let call_ns = clock.now_ns();
        let result = connection.call(&mut call);
        let end_ns = clock.now_ns();
        call.end_attempt(end_ns);
        let attempt_spans: Vec<u64> = (0..call.attempts.len()).map(|at| call.attempt_span(at)).collect();
        let OperationCall { span, events, attempts, served_by, promise, .. } = call;
        let result = lock(source).response(self.index, &operation, result);
        let output = result.as_ref().ok().cloned();
        self.follow_up = output.as_ref().and_then(|_| lock(source).follow_up(&operation));
        let is_read = lock(source).is_read(&operation);
        let is_lost = !matches!(result, Ok(_) | Err(CallError::Failed(_)));
        let (outcome, error) = match result {
            Ok(output) => (Response::Ok(output), None),
            Err(CallError::Failed(error) | CallError::Disconnected(error)) => (Response::Fail, Some(shortened(&error))),
            Err(CallError::Unknown(error)) => (Response::Unknown, Some(shortened(&error))),
            Err(CallError::Fatal(error)) => {
                self.stage.fail(shortened(&error));
                (Response::Unknown, Some(shortened(&error)))
            }
        };
        let is_unknown = outcome == Response::Unknown;
        self.unknown += u64::from(is_unknown);
        if is_unknown && is_lasting {
            process = format!("{}/{}", self.name, self.unknown);
        }
        let performed = Performed {
            client: self.id(),
            process,
            operation,
            call_ns,
            return_ns: (!is_unknown).then_some(end_ns),
            outcome,
            attempts,
            span_id: span.parent_id,
        };
        let declared = cluster
            .declared(&performed.operation)
            .promising(promise)
            .final_if(self.reads_finally && self.stage.converges);
        let recorded = Recorded { performed, error, served_by, is_read, declared };
        if !cluster.traces_operations() {
            let span = self.operation_span(&recorded, span, end_ns);
            self.trace_attempts(&recorded, &span, &attempt_spans);
            traces.add(LiveSpan { events, ..span });
        }
        if recorded.has_written() {
            let read = lock(&self.stage.source).read_after(&recorded.performed.operation);
            *lock(&self.stage.latest_read) = read;
        }
        self.stage.note_read(&recorded.performed);
        lock(&self.stage.operations).push(recorded);
        if is_lost {
            self.connection = None;
            clock.sleep(RECONNECT_PAUSE, &self.stage.stop);
        }
        output
    }

    fn operation_span(&self, recorded: &Recorded, context: TraceParent, end_ns: u64) -> LiveSpan {
        let Performed { operation, outcome, process, call_ns, .. } = &recorded.performed;
        let attributes =
            causet_systems::node::record::attributes::of_operation((operation, process, outcome), &json_text);
        let attributes = attributes.chain(recorded.declared.attributes());
        let resource = (self.stage.client_service.clone(), self.name.clone(), 0);
        LiveSpan {
            end_ns,
            attributes: attributes.map(|(name, text)| (name, SpanValue::Text(text))).collect(),
            error: recorded.error.clone(),
            ..LiveSpan::new(context, &operation.function, SpanRole::Client, resource, *call_ns)
        }
    }

    fn trace_attempts(&self, recorded: &Recorded, parent: &LiveSpan, ids: &[u64]) {
        for (attempt, &id) in recorded.performed.attempts.iter().zip(ids) {
            let context = TraceParent { parent_id: id, ..parent.context };
            let server = recorded.served_by.server(attempt).map(|server| self.stage.nodes[server].clone());
            self.stage.traces.add(LiveSpan {
                parent: parent.context.parent_id,
                end_ns: attempt.end_ns.unwrap_or(parent.end_ns),
                attributes: Vec::from_iter(server.map(|server| ("server.address", SpanValue::Text(server)))),
                ..LiveSpan::new(context, "attempt", SpanRole::Client, parent.resource.clone(), attempt.start_ns)
            });
        }
    }
}

impl Caller for Client<'_> {
    fn perform_scheduled(&mut self, operation: ClientOperation) -> bool {
        let Stage { trial, clock, stop, source, .. } = self.stage;
        if lock(source).is_follow_up(&operation) {
            return true;
        }

        let end = clock.elapsed() + trial.settle;
        while !self.connect() {
            if clock.elapsed() >= end || stop.raised().is_some() {
                return false;
            }
        }
        self.perform(operation);
        true
    }

    fn follow_up(&mut self) {
        if let Some(FollowUp { after, operation }) = self.follow_up.take() {
            self.stage.clock.sleep(after, &self.stage.stop);
            self.perform(operation);
        }
    }
}

/// When to make a call that is due at this time. Random calls to a fast server would hardly ever overlap.
fn in_bursts(due: Duration, period: Duration) -> Duration {
    let into_burst = due.as_nanos().checked_rem(period.as_nanos() * PERIODS_PER_BURST);
    into_burst.filter(|ns| *ns < period.as_nanos()).map_or(due, |ns| due - Duration::from_nanos(ns as u64))
}

fn shortened(error: &str) -> String {
    beginning(error, MAX_ERROR_LENGTH).to_owned()
}
