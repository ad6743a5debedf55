//! The client of a replicated state machine. It finds the leader, retries requests with the same number, and reports
//! an unknown outcome if a write may still take effect.

use super::machine::kv::Kv;
use super::machine::{Request, StateMachine};
use crate::node::{ClientOperation, Effects, MILLISECOND, NodeId, NodeInput, Process, Response, Setup, Timer};
use causet_checkers::history::Value;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use std::fmt::{self, Debug, Write};
use std::marker::PhantomData;

/// After this time without a response, the client tries another server.
const ATTEMPT: u64 = 200 * MILLISECOND;
/// The pause before the next attempt if the leader is unknown or busy.
const PAUSE: u64 = 20 * MILLISECOND;
/// After this time, the client gives up the operation.
const PATIENCE: u64 = 4000 * MILLISECOND;
/// The probability of an attempt at a random server although the leader is known.
const ANYBODY: f64 = 0.1;
const TIMER: Timer = Timer::new("attempt");

/// A request. A retry has the same number as the original request.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(bound = "")]
pub struct Ask<S: StateMachine = Kv> {
    /// Number of the request, from 1. A retry has the number of the original request.
    pub sequence: u64,
    /// The requested operation.
    pub request: Request<S>,
}

/// A reply to the request with the same number.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(bound = "")]
pub struct Reply<S: StateMachine = Kv> {
    /// Number of the request.
    pub sequence: u64,
    /// The result.
    pub result: Result<S>,
}

/// The result of a request.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(bound = "")]
pub enum Result<S: StateMachine = Kv> {
    /// The request was performed and returned this value.
    Done(S::Answer),
    /// Only the leader can perform the request; its id, if the server knows it.
    Redirect(Option<NodeId>),
    /// The server is busy; try again later.
    Busy,
    /// The request was not performed and never will be.
    Refused,
}

/// The messages of a system with this client.
pub trait ClientMessage: Serialize + DeserializeOwned + Clone + Debug + Send + 'static {
    /// The state machine that answers the requests.
    type Machine: StateMachine;
    /// Wraps a request. `seen` is the latest log position that the client has seen, for systems that need it.
    fn ask(ask: Ask<Self::Machine>, seen: u64) -> Self;
    /// Wraps a reply.
    fn reply(reply: Reply<Self::Machine>) -> Self;
    /// The reply in this message, with the log position of the state that it is based on.
    fn into_reply(self) -> Option<(Reply<Self::Machine>, u64)>;
    /// Name of the message in spans and reports.
    fn name(&self) -> &'static str;
}

/// The conversions of a [`ClientMessage`] with the variants `Ask` and `Reply`.
macro_rules! asks_and_replies {
    ($machine:ty) => {
        type Machine = $machine;

        fn ask(ask: $crate::algorithms::common::Ask<$machine>, _: u64) -> Self {
            Self::Ask(ask)
        }

        fn reply(reply: $crate::algorithms::common::Reply<$machine>) -> Self {
            Self::Reply(reply)
        }

        fn into_reply(self) -> Option<($crate::algorithms::common::Reply<$machine>, u64)> {
            if let Self::Reply(reply) = self { Some((reply, 0)) } else { None }
        }
    };
}
pub(crate) use asks_and_replies;

/// The client.
pub struct SessionClient<M: ClientMessage, R> {
    setup: Setup,
    /// Whether reads go to random servers.
    spread: bool,
    leader: Option<NodeId>,
    /// The latest log position that the client has seen, for systems that need it.
    seen: u64,
    asked: NodeId,
    /// The server in whose process the client runs. It is asked first, and again whenever another one was of no use.
    home: Option<NodeId>,
    sequence: u64,
    request: Option<Request<M::Machine>>,
    since: u64,
    /// Whether the timer ends a pause, and not an attempt without a response.
    pausing: bool,
    of: PhantomData<fn() -> (M, R)>,
}

impl<M: ClientMessage, R: Serialize + DeserializeOwned + Clone + Debug + Send + 'static> SessionClient<M, R> {
    /// Creates a client; with `spread`, it sends reads to random servers.
    pub fn new(setup: &Setup, spread: bool) -> Self {
        Self {
            setup: setup.clone(),
            spread,
            leader: None,
            seen: 0,
            asked: NodeId(0),
            home: setup.home(),
            sequence: setup.last_number(),
            request: None,
            since: 0,
            pausing: false,
            of: PhantomData,
        }
    }

    fn attempt(&mut self, first: bool, out: &mut Effects<'_, M, R>) {
        let Some(request) = self.request.clone() else { return };
        let anywhere = self.spread && matches!(request, Request::Read(_));
        let random = NodeId(out.random().below(self.setup.cluster.servers.into()) as u16);
        // Sometimes try a random server, as a new client would. This reveals servers that wrongly consider themselves
        // leaders.
        let anywhere = anywhere || self.home.is_none() && out.random().chance(ANYBODY);
        let home = self.home.filter(|home| first || *home != self.asked);
        let server = self.leader.filter(|_| !anywhere).or(home).unwrap_or(random);
        self.asked = server;
        self.pausing = false;
        out.attempt(server);
        out.send(server, M::ask(Ask { sequence: self.sequence, request }, self.seen));
        out.set_timer(TIMER, ATTEMPT);
    }

    fn reply(&mut self, result: Result<M::Machine>, out: &mut Effects<'_, M, R>) {
        match result {
            Result::Done(answer) => self.complete(Response::Ok(M::Machine::output(&answer)), out),
            Result::Refused => self.complete(Response::Fail, out),
            Result::Redirect(Some(leader)) if leader != self.asked && !self.pausing => {
                self.leader = Some(leader);
                self.attempt(false, out);
            }
            Result::Redirect(_) => {
                self.leader = None;
                self.pause(out);
            }
            Result::Busy => self.pause(out),
        }
    }

    fn pause(&mut self, out: &mut Effects<'_, M, R>) {
        self.pausing = true;
        out.set_timer(TIMER, PAUSE);
    }

    fn complete(&mut self, outcome: Response, out: &mut Effects<'_, M, R>) {
        self.request = None;
        out.cancel_timer(TIMER);
        out.complete(outcome);
    }

    fn timer(&mut self, out: &mut Effects<'_, M, R>) {
        if !self.pausing {
            self.leader = None;
        }
        if out.elapsed() < self.since + PATIENCE {
            return self.attempt(false, out);
        }
        // A read has no effect, but a write may still be in the log of a server and take effect later.
        let read = matches!(self.request, Some(Request::Read(_)));
        self.complete(if read { Response::Fail } else { Response::Unknown }, out);
    }
}

impl<M: ClientMessage, R: Serialize + DeserializeOwned + Clone + Debug + Send + 'static> Process
    for SessionClient<M, R>
{
    type Message = M;
    type Record = R;

    fn step(&mut self, input: NodeInput<M, R>, out: &mut Effects<'_, M, R>) {
        match input {
            NodeInput::Invoke(operation) => match request(&operation) {
                Some(request) => {
                    self.sequence += 1;
                    self.request = Some(request);
                    self.since = out.elapsed();
                    self.attempt(true, out);
                }
                None => out.complete(Response::Fail),
            },
            NodeInput::Message { from, message } => {
                let reply = message.into_reply().filter(|(reply, _)| reply.sequence == self.sequence);
                if let Some((reply, position)) = reply.filter(|_| self.request.is_some()) {
                    // A late reply from an earlier attempt only matters if it completes the operation.
                    if from == self.asked || matches!(reply.result, Result::Done(_)) {
                        self.seen = self.seen.max(position);
                        if matches!(reply.result, Result::Done(_)) && !self.spread {
                            self.leader = Some(from);
                        }
                        self.reply(reply.result, out);
                    }
                }
            }
            NodeInput::Timer(_) => self.timer(out),
            _ => {}
        }
    }

    fn known_leader(&self) -> Option<NodeId> {
        self.leader
    }

    fn write_state(&self, to: &mut dyn Write) -> Option<fmt::Result> {
        let Self { leader, seen, asked, sequence, request, since, pausing, .. } = self;
        Some(write!(to, "{:?}", (leader, seen, asked, sequence, request, since, pausing)))
    }

    fn message_name(message: &M) -> &'static str {
        message.name()
    }
}

/// The request for an operation; `None` if the system does not support it.
fn request<S: StateMachine>(operation: &ClientOperation) -> Option<Request<S>> {
    let server = |value: &Value| value.as_int().map(|number| NodeId(number as u16));
    match &*operation.function {
        "members" => operation.input.as_list()?.iter().map(server).collect::<Option<_>>().map(Request::Members),
        "transfer" => server(&operation.input).map(Request::Transfer),
        _ => S::request(operation),
    }
}
