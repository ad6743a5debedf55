//! One incarnation of a simulated server: the simulator's inputs become lines, and the process's lines become effects.

use super::process::SteppedProcess;
use super::protocol::{self, Delay, HostRequest, Output, Persist};
use super::reports::{Claim, Integer, NodeReport, Reported};
use super::session::{self, Pool, RecordedStep, Session, Transcript};
use crate::maelstrom::message::{Message, excerpt};
use crate::maelstrom::network::ADMIN;
use crate::maelstrom::requests::{self, RawResponse};
use crate::maelstrom::step::StepError;
use crate::runner::{CallError, lock, quote_log};
use causet_formats::bodies;
use causet_systems::node::host::HostInput;
use causet_systems::node::{
    AnyNode, Barrier, Broken, Bytes, Cluster, Effect, Effects, Hand, MILLISECOND, NodeId, PANIC, PROTOCOL_ERROR, Role,
    Setup, SpanToken, Timer, Values, codec, recover,
};
use serde_json::json;
use std::any::Any;
use std::collections::BTreeMap;
use std::fmt;
use std::sync::{Arc, Mutex};
use std::time::Duration;

/// The notes that are made for a node. They trigger faults, and tell the story of a run.
pub(super) const ELECTED: &str = "elected";
pub(super) const STEP_DOWN: &str = "step-down";
pub(super) const STORED: &str = "stored";
pub(super) const ANSWERED: &str = "answered";

const LEADER: &str = "leader";

/// How often timers may set each other within one millisecond. Steps take no simulated time, so such a loop need never end.
const MAX_TIMER_CHAIN: u32 = 10_000;

const ORDINARY_NODE: &str = "answered `init` but never wrote to `host`, like an ordinary Maelstrom node; \
    test it with `causet run --bin`, or see `causet explain lockstep` for what `simulate` needs";

type StepEffects<'a> = Effects<'a, Bytes, Bytes>;

pub(super) struct Server {
    pool: Arc<Pool>,
    session: Arc<Mutex<Session>>,
    cluster: Cluster,
    name: String,
    /// `None` before the first step, and after a failure.
    process: Option<SteppedProcess>,
    /// `None` until `init_ok`.
    is_reusable: Option<bool>,
    role: Option<String>,
    /// The `msg_id` of each write that is not durable yet.
    writes: BTreeMap<Barrier, i64>,
    /// By `msg_id`: the spans of the requests of clients that have no response yet.
    requests: BTreeMap<i64, SpanToken>,
    /// The reports of the last step.
    reports: Vec<NodeReport>,
    /// By name: the greatest `progress` of this incarnation.
    progress: BTreeMap<&'static str, Integer>,
    timer_chain: TimerChain,
    transcript: Option<Transcript>,
    failure: Option<Broken>,
}

/// The steps within one millisecond in which a timer expired, and set one that is due in less than a millisecond.
#[derive(Default)]
struct TimerChain {
    millisecond: u64,
    length: u32,
}

impl Server {
    pub(super) fn new(pool: Arc<Pool>, session: Arc<Mutex<Session>>, setup: &Setup) -> Self {
        let name = setup.cluster.name(setup.me).to_string();
        let is_audited = lock(&pool.transcripts).is_some();
        lock(&session).coverage.add_node(setup.me, setup.cluster.name(setup.me));
        Self {
            transcript: is_audited.then(|| Transcript { node: name.clone(), steps: Vec::new(), last_log: None }),
            pool,
            session,
            cluster: setup.cluster,
            name,
            process: None,
            is_reusable: None,
            role: None,
            writes: BTreeMap::new(),
            requests: BTreeMap::new(),
            reports: Vec::new(),
            progress: BTreeMap::new(),
            timer_chain: TimerChain::default(),
            failure: None,
        }
    }

    pub(super) fn reports(&self) -> &[NodeReport] {
        &self.reports
    }

    pub(super) fn progress(&self, name: &str) -> Option<Integer> {
        self.progress.get(name).copied()
    }

    /// The message for an input; `None` if the process does not see it.
    fn translate(&mut self, input: &HostInput, effects: &mut StepEffects<'_>) -> Option<String> {
        match input {
            HostInput::Start(disk) => {
                let Some(writes) = recover::<String>(&disk.log, disk.durable) else {
                    effects.halt("the log is damaged");
                    return None;
                };
                Some(self.init(&writes, effects.random().next() as u32).line)
            }
            HostInput::Message(parcel) => {
                if self.cluster.role(parcel.from) == Role::Client {
                    self.requests.insert(session::decode(&parcel.frame)?.id()?, effects.keep());
                }
                Some(String::from_utf8_lossy(&parcel.frame).into_owned())
            }
            HostInput::Timer { timer, .. } => Some(protocol::timer(&self.name, timer.name, timer.key as i64).line),
            HostInput::Durable(barrier) => {
                effects.note(STORED, []);
                Some(protocol::persist_ok(&self.name, self.writes.remove(barrier)?).line)
            }
            HostInput::DiskFailed(_) => {
                effects.halt("the disk failed");
                None
            }
            HostInput::Invoke { .. } | HostInput::Blob { .. } => None,
        }
    }

    fn init(&self, writes: &[String], seed: u32) -> Message {
        let mut records = Vec::new();
        for write in writes.iter().filter_map(|write| serde_json::from_str::<Persist>(write).ok()) {
            write.apply_to(&mut records);
        }

        let nodes: Vec<String> = self.cluster.servers().map(|node| self.cluster.name(node).to_string()).collect();
        let body = json!({"type": "init", "msg_id": 1, "node_id": self.name, "node_ids": nodes});
        Message::new(ADMIN, &self.name, protocol::init(body, seed, records))
    }

    fn perform(&mut self, input: &HostInput, line: &str, effects: &mut StepEffects<'_>) -> Result<(), StepError> {
        let running = self.process.take().or_else(|| lock(&self.pool.idle).pop());
        let process = running.map_or_else(|| self.pool.start_process(), Ok);
        let process = process.map_err(|problem| StepError::Protocol(format!("did not start: {problem}")))?;

        let step = self.process.insert(process).step(line)?;
        if let Some(transcript) = &mut self.transcript {
            transcript.steps.push(RecordedStep { input: line.to_owned(), output: step.text });
        }
        if matches!(input, HostInput::Timer { .. }) {
            self.follow_timer_chain(&step.outputs, effects.elapsed()).map_err(StepError::Protocol)?;
        }
        self.interpret(step.outputs, effects).map_err(StepError::Protocol)
    }

    /// Checks that the step of a timer does not belong to a loop in which the clock stands still.
    fn follow_timer_chain(&mut self, outputs: &[Output], now_ns: u64) -> Result<(), String> {
        let immediate = outputs.iter().find_map(|output| match output {
            Output::ToHost(HostRequest::SetTimer { name, after: Some(Delay(after)), .. }) if after.as_millis() == 0 => {
                Some(name)
            }
            _ => None,
        });
        let Some(name) = immediate else { return Ok(()) };

        let millisecond = now_ns / MILLISECOND;
        if millisecond != self.timer_chain.millisecond {
            self.timer_chain = TimerChain { millisecond, length: 0 };
        }
        self.timer_chain.length += 1;
        if self.timer_chain.length < MAX_TIMER_CHAIN {
            return Ok(());
        }
        Err(format!(
            "keeps the simulated clock from advancing: it set the timer `{}` again and again within one millisecond; \
             give it an `after` of at least 1",
            excerpt(name)
        ))
    }

    fn interpret(&mut self, outputs: Vec<Output>, effects: &mut StepEffects<'_>) -> Result<(), String> {
        let mut responses = Vec::new();
        for output in outputs {
            match output {
                Output::ToHost(request) => self.serve(request, effects)?,
                Output::ToOther(message) => {
                    self.pool.intern(message.kind())?;
                    self.address("src", &message.src, &message)?;
                    let to = self.address("dest", &message.dest, &message)?;
                    match self.cluster.role(to) {
                        Role::Server => effects.send(to, message.line.as_bytes().into()),
                        Role::Client | Role::Admin => responses.push((to, message)),
                    }
                }
            }
        }
        if self.is_reusable.is_none() {
            return Err("did not answer `init` with `init_ok` before `done`".to_owned());
        }

        // These come last, since each switches to the span of its request.
        responses.into_iter().try_for_each(|(client, message)| self.respond(client, message, effects))
    }

    fn address(&self, field: &str, name: &str, message: &Message) -> Result<NodeId, String> {
        let node = self.cluster.find(name).filter(|node| *node != self.cluster.admin());
        node.ok_or_else(|| format!("sent a message whose `{field}` is no node or client: {}", excerpt(&message.line)))
    }

    fn serve(&mut self, request: HostRequest, effects: &mut StepEffects<'_>) -> Result<(), String> {
        match request {
            HostRequest::InitOk { reusable } => {
                self.is_reusable = Some(reusable.unwrap_or(false));
                lock(&self.session).has_started = true;
            }
            HostRequest::SetTimer { name, key, after } => {
                let timer = Timer::keyed(self.pool.intern(&name)?, key.unwrap_or(0) as u64);
                match after {
                    Some(Delay(after)) => effects.set_timer(timer, after.as_nanos() as u64),
                    None => effects.cancel_timer(timer),
                }
            }
            HostRequest::Persist(write) => {
                let frames = vec![codec::encode(&json!(write).to_string()).into()];
                let barrier = if write.replace { effects.rewrite(frames) } else { effects.persist(frames) };
                self.writes.insert(barrier, write.msg_id);
            }
            HostRequest::Agree(Reported { name, key, value }) => self.report(&name, Claim::Agree { key, value })?,
            HostRequest::Promise(Reported { name, key, value }) => self.report(&name, Claim::Promise { key, value })?,
            HostRequest::Recovered(Reported { name, key, value }) => {
                self.report(&name, Claim::Recovered { key, value })?;
            }
            HostRequest::Progress(Reported { key, .. }) if key != Default::default() => {
                return Err("sent `progress` with a `key`, which it does not have; use several names".to_owned());
            }
            HostRequest::Progress(Reported { name, value, .. }) => self.report(&name, Claim::Progress(value))?,
            HostRequest::Sometimes { name, holds } => self.report(&name, Claim::Sometimes { holds })?,
            HostRequest::Done { role } => {
                let leads = role.as_deref() == Some(LEADER);
                if leads != (self.role.as_deref() == Some(LEADER)) {
                    effects.note(if leads { ELECTED } else { STEP_DOWN }, []);
                }
                self.role = role;
            }
        }
        Ok(())
    }

    /// Keeps a report for the watch. It has no effect, so the run is the same without it.
    fn report(&mut self, name: &str, claim: Claim) -> Result<(), String> {
        let name = self.pool.intern(name)?;
        if let Claim::Progress(value) = claim {
            let greatest = self.progress.entry(name).or_insert(value);
            *greatest = value.max(*greatest);
        }
        self.reports.push(NodeReport { name, claim });
        Ok(())
    }

    /// A response is validated here, where the input and the log of its sender are at hand.
    fn respond(&mut self, client: NodeId, message: Message, effects: &mut StepEffects<'_>) -> Result<(), String> {
        let session = lock(&self.session);
        let Some(id) = message.in_reply_to().filter(|id| (1..=session.last_request).contains(id)) else {
            let line = excerpt(&message.line);
            return Err(format!("answered a client without the `msg_id` of its request as `in_reply_to`: {line}"));
        };

        if let Some(span) = self.requests.remove(&id) {
            effects.resume(span);
        }
        effects.send(client, message.line.as_bytes().into());

        if let Some(pending) = session.pending.get(&client).filter(|pending| pending.id == id) {
            let response = RawResponse { request: pending.operation.function.to_string(), message };
            match requests::outcome(self.pool.program.workload.id, &pending.operation, response) {
                Ok(_) => effects.note(ANSWERED, []),
                Err(CallError::Fatal(problem)) => return Err(format!("sent an invalid response: {problem}")),
                Err(_) => {}
            }
        }
        Ok(())
    }

    fn fail(&mut self, error: &StepError, input: &str) {
        let is_ordinary = self.process.as_ref().is_some_and(SteppedProcess::is_ordinary);
        let log = self.process.take().map(SteppedProcess::into_log).unwrap_or_default();
        let (name, input, words) = (&self.name, excerpt(input.trim_end()), quote_log(&log));

        let mut session = lock(&self.session);
        let is_panic = matches!(error, StepError::Exited) && session.has_started;
        session.is_aborted = !is_panic;
        let detail = match error {
            StepError::TimedOut if is_ordinary => format!("{name} {ORDINARY_NODE}"),
            _ => format!("{name} {error}; last input: {input}; standard error: {words}"),
        };

        self.failure = Some(Broken { invariant: if is_panic { PANIC } else { PROTOCOL_ERROR }, detail });
        if let Some(transcript) = &mut self.transcript {
            transcript.last_log = Some(log);
        }
    }
}

impl AnyNode for Server {
    fn step(&mut self, input: &HostInput, hand: Hand<'_>, out: &mut Vec<Effect<Bytes, Bytes>>) -> bool {
        self.reports.clear();
        let mut effects = Effects::new(hand);
        let message = self.translate(input, &mut effects);
        if let Some(message) = &message {
            let line = protocol::input_line(message, Duration::from_nanos(effects.elapsed()));
            if let Err(error) = self.perform(input, &line, &mut effects) {
                self.fail(&error, &line);
                return false;
            }
        }
        out.extend(effects.into_list());
        message.is_some()
    }

    fn take_failure(&mut self) -> Option<Broken> {
        self.failure.take()
    }

    fn process(&self) -> &dyn Any {
        self
    }

    fn roles(&self) -> Vec<String> {
        Vec::from_iter(self.role.clone())
    }

    fn write_state(&self, _: &mut dyn fmt::Write) -> Option<fmt::Result> {
        None
    }

    fn describe(&self, frame: &[u8], whole: bool) -> (&'static str, String) {
        self.pool.describe(frame, whole)
    }

    fn find_in_message(&self, frame: &[u8], values: &mut Values) {
        session::find_values(frame, values);
    }

    fn find_in_record(&self, frame: &[u8], values: &mut Values) {
        if let Ok((text, _)) = codec::decode::<&str>(frame)
            && let Ok(write) = serde_json::from_str::<Persist>(text)
        {
            values.set_json(bodies::carried(&json!({"records": write.records})));
        }
    }
}

/// A crash, or the end of the run.
impl Drop for Server {
    fn drop(&mut self) {
        if self.is_reusable == Some(true) {
            lock(&self.pool.idle).extend(self.process.take());
        }
        if let Some(transcripts) = &mut *lock(&self.pool.transcripts) {
            transcripts.extend(self.transcript.take());
        }
    }
}
