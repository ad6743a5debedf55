//! Causal broadcast: a response is never delivered before the question. The smallest system, and the one to start with.
//!
//! Follows Birman, Schiper and Stephenson, "Lightweight Causal and Atomic Group Multicast" (1991), with the clocks of
//! Lamport (1978), Fidge (1988) and Mattern (1989). A message says how many messages of each server its sender had
//! delivered. A receiver delivers it when it has delivered as many.
//!
//! Deviations: links lose messages, so the sender repeats each message until all servers have acknowledged it; servers
//! crash, so messages and deliveries are durable before others depend on them.
//!
//! The host of a node keeps its logical clocks ([`crate::node::NodeClocks`]), for all systems alike. Three of the known
//! bugs here are in these clocks.

mod invariants;
mod mutants;

use super::common::{Compaction, LARGE_LOG, TOLERATED};
use crate::node::{
    Algorithm, Allowed, ClientOperation, ClockRules, Draw, Effects, Mutant, NodeId, NodeInput, Process, Response,
    Setup, SystemInfo, SystemOption, Timer, Workload,
};
use causet_checkers::history::Value;
use causet_report::registry::Entry;
use causet_traces::causal::VectorClock;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use strum::IntoStaticStr;

/// The interval at which messages that were not acknowledged are sent again.
const AGAIN: u64 = 50_000_000;
/// After this time without a response, a client gives up.
const PATIENCE: u64 = 1_000_000_000;

/// By server: a number of its messages.
pub type Vector = VectorClock<NodeId>;

/// A message.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, IntoStaticStr)]
#[strum(serialize_all = "kebab-case")]
pub enum Message {
    /// A client asks for a broadcast.
    Say { request: u64, text: i64 },
    /// The broadcast is durable.
    Said { request: u64 },
    /// A broadcast: its number at the sender, and what the sender had delivered before it.
    Broadcast { number: u64, after: Vector, text: i64 },
    /// The sender has delivered this many messages of the receiver.
    Delivered { number: u64 },
}

/// A record on a server's disk.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Record {
    Sent { after: Vector, text: i64 },
    Delivered { from: NodeId },
    Checkpoint { delivered: Vector, forgotten: u64, sent: Vec<(Vector, i64)> },
}

type Out<'a> = Effects<'a, Message, Record>;

/// A server.
pub struct Server {
    setup: Setup,
    delivered: Vector,
    /// Its own messages, without the first `forgotten`, which all servers have delivered.
    sent: Vec<(Vector, i64)>,
    forgotten: u64,
    compaction: Compaction,
    /// By server: how many of these it has delivered.
    acknowledged: BTreeMap<NodeId, u64>,
    /// Messages that arrived before others that they depend on.
    early: BTreeMap<(NodeId, u64), (Vector, i64)>,
    step: Step,
}

/// What happened in the last step, for the invariants.
#[derive(Debug, Default)]
struct Step {
    started: bool,
    /// The sender, the number, and what has to be delivered before it.
    delivered: Vec<(NodeId, u64, Vector)>,
}

impl Server {
    fn new(setup: &Setup) -> Self {
        Self {
            setup: setup.clone(),
            delivered: Vector::new(),
            sent: Vec::new(),
            forgotten: 0,
            compaction: Compaction::new(setup, u64::MAX),
            acknowledged: BTreeMap::new(),
            early: BTreeMap::new(),
            step: Step::default(),
        }
    }

    fn count(&self, of: NodeId) -> u64 {
        self.delivered.get(&of)
    }

    /// A server delivers its own message at once, and sends it to the others when it is durable.
    fn say(&mut self, client: NodeId, request: u64, text: i64, out: &mut Out<'_>) {
        let me = self.setup.me;
        let after = self.delivered.clone();
        self.sent.push((after.clone(), text));
        let number = self.forgotten + self.sent.len() as u64;
        self.deliver(me, number, &after, out);
        let barrier = out.persist(vec![Record::Sent { after: after.clone(), text }]);
        for peer in self.setup.cluster.members().filter(|peer| *peer != me) {
            out.send_after(barrier, peer, Message::Broadcast { number, after: after.clone(), text });
        }
        out.send_after(barrier, client, Message::Said { request });
    }

    fn deliver(&mut self, from: NodeId, number: u64, after: &Vector, out: &mut Out<'_>) {
        assert_eq!(number, self.count(from) + 1, "the messages of a server are delivered in their order");
        let known = *after <= self.delivered;
        self.setup.assert(known, "a message is delivered after everything that its sender had delivered");
        self.delivered.tick(from);
        self.compaction.grown(after);
        self.step.delivered.push((from, number, after.clone()));
        out.note("deliver", [("from", from.into()), ("number", number.into())]);
    }

    /// A message can be delivered if it is the sender's next one, and if everything that the sender had delivered is
    /// delivered here.
    fn may_deliver(&self, from: NodeId, number: u64, after: &Vector) -> bool {
        if self.setup.has(&mutants::DELIVER_ON_RECEIPT) {
            return number == self.count(from) + 1;
        }
        number == self.count(from) + 1 && *after <= self.delivered
    }

    fn receive(&mut self, from: NodeId, number: u64, message: (Vector, i64), out: &mut Out<'_>) {
        if number > self.count(from) {
            self.early.insert((from, number), message);
        }
        let mut records = Vec::new();
        loop {
            let ready = self.early.iter().find(|((from, number), (after, _))| self.may_deliver(*from, *number, after));
            let Some((&(sender, number), _)) = ready else { break };
            if let Some((after, _)) = self.early.remove(&(sender, number)) {
                self.deliver(sender, number, &after, out);
                records.push(Record::Delivered { from: sender });
            }
        }
        if !records.is_empty() {
            out.persist(records);
        }
        let number = self.count(from);
        out.send_after(out.last_barrier(), from, Message::Delivered { number });
    }

    /// Sends each server some of the messages that it has not acknowledged.
    fn again(&mut self, out: &mut Out<'_>) {
        let most = self.setup.number(&ABOUT, "resend") as usize;
        for peer in self.setup.cluster.members().filter(|peer| *peer != self.setup.me) {
            let has = self.acknowledged.get(&peer).copied().unwrap_or(0);
            let missing = (self.forgotten + 1..).zip(&self.sent).skip(has.saturating_sub(self.forgotten) as usize);
            for (number, (after, text)) in missing.take(most) {
                let message = Message::Broadcast { number, after: after.clone(), text: *text };
                out.send_after(out.last_barrier(), peer, message);
            }
        }
        out.set_timer(Timer::new("again"), AGAIN);
        if self.compaction.is_due(0) {
            self.checkpoint(out);
        }
    }

    /// Forgets the messages that all servers have, and replaces the log by the state.
    fn checkpoint(&mut self, out: &mut Out<'_>) {
        let peers = self.setup.cluster.members().filter(|peer| *peer != self.setup.me);
        let everywhere = peers.map(|peer| self.acknowledged.get(&peer).copied().unwrap_or(0)).min();
        let forgotten = everywhere.unwrap_or(self.count(self.setup.me)).max(self.forgotten);
        self.sent.drain(..(forgotten - self.forgotten) as usize);
        self.forgotten = forgotten;
        self.compaction.done(&self.sent);
        out.rewrite(vec![Record::Checkpoint { delivered: self.delivered.clone(), forgotten, sent: self.sent.clone() }]);
    }
}

impl Process for Server {
    type Message = Message;
    type Record = Record;

    fn step(&mut self, input: NodeInput<Message, Record>, out: &mut Out<'_>) {
        self.step = Step::default();
        match input {
            NodeInput::Start(found) => {
                for record in found.records {
                    let from = match record {
                        Record::Sent { after, text } => {
                            self.sent.push((after, text));
                            self.setup.me
                        }
                        Record::Delivered { from } => from,
                        Record::Checkpoint { delivered, forgotten, sent } => {
                            (self.delivered, self.forgotten, self.sent) = (delivered, forgotten, sent);
                            continue;
                        }
                    };
                    self.delivered.tick(from);
                }
                self.step.started = true;
                self.again(out);
            }
            NodeInput::Message { from, message } => match message {
                Message::Say { request, text } => self.say(from, request, text, out),
                Message::Broadcast { number, after, text } => self.receive(from, number, (after, text), out),
                Message::Delivered { number } => {
                    self.setup.assert(
                        number <= self.forgotten + self.sent.len() as u64,
                        "only what was sent is acknowledged",
                    );
                    let known = self.acknowledged.entry(from).or_default();
                    *known = number.max(*known);
                }
                Message::Said { .. } => {}
            },
            NodeInput::Timer(_) => self.again(out),
            NodeInput::Invoke(_) | NodeInput::Durable(_) | NodeInput::Blob { .. } => {}
        }
    }

    fn message_name(message: &Message) -> &'static str {
        message.into()
    }
}

/// A client sends its request once.
#[derive(Default)]
pub struct Client {
    servers: u16,
    request: u64,
    busy: bool,
}

impl Process for Client {
    type Message = Message;
    type Record = Record;

    fn step(&mut self, input: NodeInput<Message, Record>, out: &mut Out<'_>) {
        match input {
            NodeInput::Invoke(operation) => {
                let Some(text) = operation.input.as_int() else { return out.complete(Response::Fail) };
                self.request += 1;
                self.busy = true;
                let server = NodeId(out.random().below(self.servers.into()) as u16);
                out.attempt(server);
                out.send(server, Message::Say { request: self.request, text });
                out.set_timer(Timer::new("patience"), PATIENCE);
            }
            NodeInput::Message { message: Message::Said { request }, .. } if request == self.request && self.busy => {
                self.busy = false;
                out.cancel_timer(Timer::new("patience"));
                out.complete(Response::Ok(Value::Nil));
            }
            NodeInput::Timer(_) if self.busy => {
                self.busy = false;
                out.complete(Response::Unknown);
            }
            _ => {}
        }
    }

    fn message_name(message: &Message) -> &'static str {
        Server::message_name(message)
    }
}

/// The system.
pub static SYSTEM: Algorithm<Server, Client, invariants::Invariants> = Algorithm {
    about: &ABOUT,
    server: Server::new,
    client: |setup| Client { servers: setup.cluster.members, request: setup.last_number(), busy: false },
    watch: |_| invariants::Invariants::default(),
};

fn next(draw: &mut Draw<'_>) -> ClientOperation {
    ClientOperation::new("broadcast", None, Value::Int(draw.unique as i64))
}

static ABOUT: SystemInfo = SystemInfo {
    entry: Entry {
        id: "clocks",
        summary: "Lamport and vector clocks, and causal broadcast: no response is delivered before the question",
        documentation: include_str!("clocks.md"),
        example: "causet simulate clocks --faults delay,reorder",
    },
    paper: "Birman, Schiper, Stephenson, Lightweight Causal and Atomic Group Multicast (1991); Lamport (1978); \
            Fidge (1988); Mattern (1989)",
    servers: 4,
    options: &[
        SystemOption {
            name: "resend",
            summary: "how many messages without an acknowledgment a server sends again to a peer at a time",
            default: "8",
            allowed: Allowed::Number(1, 1 << 20),
            tries: &["1024"],
        },
        LARGE_LOG,
    ],
    workloads: &[Workload { id: "talk", summary: "clients broadcast messages by way of all servers", next }],
    invariants: invariants::ALL,
    mutants: mutants::ALL,
    tolerates: TOLERATED,
    triggers: &["deliver"],
    clock_rules: |mutant| {
        let is = |known: &'static Mutant| mutant.is_some_and(|mutant| std::ptr::eq(mutant, known));
        ClockRules {
            merge_vector: !is(&mutants::VECTOR_NOT_MERGED),
            lamport_max: !is(&mutants::LAMPORT_NOT_MAX),
            persist: !is(&mutants::CLOCK_NOT_PERSISTED),
        }
    },
    ..SystemInfo::EMPTY
};
