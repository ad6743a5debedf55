//! A simulated client. It sends each request once, and moves to the next node if its own is unavailable or silent.

use super::coverage::CasResponse;
use super::session::{self, PendingRequest, Pool, Session};
use crate::maelstrom::message::Message;
use crate::maelstrom::requests::{self, RawResponse};
use crate::runner::workloads::only_reads;
use crate::runner::{CallError, lock};
use causet_checkers::history::Value;
use causet_systems::node::host::HostInput;
use causet_systems::node::{
    AnyNode, Bytes, ClientOperation, Cluster, Effect, Effects, Hand, NodeId, Response, Setup, Timer, Values,
};
use std::any::Any;
use std::fmt;
use std::sync::{Arc, Mutex};

const TIMEOUT: Timer = Timer::new("timeout");

pub(super) struct Client {
    pool: Arc<Pool>,
    session: Arc<Mutex<Session>>,
    cluster: Cluster,
    me: NodeId,
    server: NodeId,
    timeout_ns: u64,
}

impl Client {
    pub(super) fn new(pool: Arc<Pool>, session: Arc<Mutex<Session>>, setup: &Setup, timeout_ns: u64) -> Self {
        let server = NodeId(setup.me.0 % setup.cluster.servers);
        Self { pool, session, cluster: setup.cluster, me: setup.me, server, timeout_ns }
    }

    fn call(&self, operation: &ClientOperation, effects: &mut Effects<'_, Bytes, Bytes>) {
        let mut session = lock(&self.session);
        session.last_request += 1;
        let id = session.last_request;
        session.pending.insert(self.me, PendingRequest { id, operation: operation.clone() });
        session.coverage.add_request(self.server);
        if operation.function == "cas" {
            session.coverage.cas_responses.get_or_insert_default();
        }

        let mut body = requests::request(self.pool.program.workload.id, operation);
        body["msg_id"] = id.into();
        let [src, dest] = [self.me, self.server].map(|node| self.cluster.name(node).to_string());
        effects.attempt(self.server);
        effects.send(self.server, Message::new(&src, &dest, body).line.as_bytes().into());
        effects.set_timer(TIMEOUT, self.timeout_ns);
    }

    /// The outcome of the pending operation; `None` if this is a late response.
    fn receive(&mut self, message: Message) -> Option<Response> {
        let is_answered = |pending: &&PendingRequest| Some(pending.id) == message.in_reply_to();
        let operation = lock(&self.session).pending.get(&self.me).filter(is_answered)?.operation.clone();
        let response = RawResponse { request: operation.function.to_string(), message };
        let is_unavailable = response.is_unavailable();
        let is_unsupported = response.is_unsupported();
        let outcome = match requests::outcome(self.pool.program.workload.id, &operation, response) {
            Ok(output) => Response::Ok(output),
            Err(CallError::Failed(_)) => Response::Fail,
            Err(_) => Response::Unknown,
        };

        self.count(&operation, &outcome, is_unavailable, is_unsupported);
        if is_unavailable {
            self.move_on();
        }
        Some(outcome)
    }

    fn count(&self, operation: &ClientOperation, outcome: &Response, is_unavailable: bool, is_unsupported: bool) {
        let coverage = &mut lock(&self.session).coverage;
        let has_written =
            !only_reads(operation) && matches!(outcome, Response::Ok(output) if *output != Value::Bool(false));
        coverage.has_written |= has_written;
        if *outcome != Response::Unknown {
            coverage.add_decision(self.server);
        }

        if operation.function == "cas" && !is_unavailable {
            let response = match (has_written, is_unsupported) {
                (true, _) => CasResponse::Succeeded,
                (false, true) => CasResponse::Unsupported,
                (false, false) => CasResponse::Other,
            };
            coverage.cas_responses.get_or_insert_default().insert(response);
        }
    }

    fn move_on(&mut self) {
        self.server = NodeId((self.server.0 + 1) % self.cluster.servers);
    }
}

impl AnyNode for Client {
    fn step(&mut self, input: &HostInput, hand: Hand<'_>, out: &mut Vec<Effect<Bytes, Bytes>>) -> bool {
        let mut effects = Effects::new(hand);
        let mut outcome = None;
        match input {
            HostInput::Invoke { operation, .. } => self.call(operation, &mut effects),
            HostInput::Message(parcel) => outcome = session::decode(&parcel.frame).and_then(|of| self.receive(of)),
            HostInput::Timer { .. } => {
                self.move_on();
                outcome = Some(Response::Unknown);
            }
            _ => {}
        }

        if let Some(outcome) = outcome {
            lock(&self.session).pending.remove(&self.me);
            effects.cancel_timer(TIMEOUT);
            effects.complete(outcome);
        }
        out.extend(effects.into_list());
        true
    }

    fn process(&self) -> &dyn Any {
        self
    }

    fn roles(&self) -> Vec<String> {
        Vec::new()
    }

    fn known_leader(&self) -> Option<NodeId> {
        Some(self.server)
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
}
