//! Basic Paxos: the servers agree on one value for each key, permanently.
//!
//! Follows Lamport, "Paxos Made Simple" (2001). Each server is proposer ([`proposer`]), acceptor ([`acceptor`]) and
//! learner. A client's request makes a server propose. A server that knows the chosen value tells the others.
//!
//! Deviations: there is an instance for each key, all with the same members. A *learn* is a proposal without a value:
//! it runs phase 1, and phase 2 with the value that it finds; if a majority has accepted nothing, the result is null.
//! Acceptances go to the proposer only, which tells the learners (the "distinguished learner" of §2.3).

mod acceptor;
mod client;
mod invariants;
mod mutants;
mod proposer;
mod rebuild;

use super::common::rebuild::{Rebuild, RebuildMessage};
use super::common::{self, Ballot, TOLERATED};
use crate::node::{
    Algorithm, ClientOperation, Draw, Effects, MILLISECOND, NodeId, NodeInput, Process, Promise, Quorum, Setup,
    SystemInfo, Timer, Workload,
};
use acceptor::Acceptor;
use causet_checkers::history::Value;
use causet_report::registry::Entry;
use client::Client;
#[cfg(feature = "serve")]
pub(crate) use client::is_instance;
use invariants::Invariants;
use proposer::Proposer;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::fmt::{self, Write};
use strum::IntoStaticStr;

/// The state replaces the log when that has this many records more than twice what the state needs.
const SPARE_RECORDS: u64 = 50_000;
/// The size of the pieces in which a server that has lost its disk gets the state.
const PIECE_BYTES: usize = 256 << 10;

/// A value to agree on.
pub type Choice = common::Item;

/// The additional time that a value gets to travel and reach the disks: 100 ms for each full 64 KiB. A retry before that
/// would only interrupt the round, and send the value again.
fn allowance(value: &Choice) -> u64 {
    (value.size() >> 16) as u64 * 100 * MILLISECOND
}

/// The number of an instance.
pub type Key = u64;

/// A message.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, IntoStaticStr)]
#[strum(serialize_all = "kebab-case")]
pub enum Message {
    /// A client proposes a value, or asks for the chosen one if there is none.
    Request { request: u64, key: Key, value: Option<Choice> },
    /// The chosen value; none if none is chosen.
    Reply { request: u64, chosen: Option<Choice> },
    /// Phase 1a.
    Prepare { key: Key, ballot: Ballot },
    /// Phase 1b: the acceptor accepts nothing below the ballot any more. It has accepted this value before.
    #[strum(serialize = "promise")]
    Promised { key: Key, ballot: Ballot, accepted: Option<(Ballot, Choice)> },
    /// Phase 2a.
    Accept { key: Key, ballot: Ballot, value: Choice },
    /// Phase 2b.
    Accepted { key: Key, ballot: Ballot },
    /// The acceptor has promised a higher ballot.
    Refused { key: Key, ballot: Ballot, promised: Ballot },
    /// Tells the learners.
    Chosen { key: Key, value: Choice },
    /// A server has lost its disk.
    Rebuild(RebuildMessage),
}

/// A record on a server's disk.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Record {
    /// The proposer has used this round.
    Round(u64),
    /// The acceptor has promised this ballot.
    Promised { key: Key, ballot: Ballot },
    /// The acceptor has accepted this value.
    Accepted { key: Key, ballot: Ballot, value: Choice },
    /// The acceptor has promised this round for all keys, and the proposer continues above it.
    Floor(u64),
}

type Out<'a> = Effects<'a, Message, Record>;

/// A server: proposer, acceptor and learner.
pub struct Server {
    setup: Setup,
    quorum: Quorum,
    acceptor: Acceptor,
    proposer: Proposer,
    /// The chosen values that this server knows.
    chosen: BTreeMap<Key, Choice>,
    /// The key of the last step, for the invariants.
    touched: Option<Key>,
    /// The promise that arrived in the last step, for the invariants.
    promise: Option<(NodeId, Key, Ballot)>,
    /// The persist with which the state last replaced the log.
    rewritten: u64,
    rebuild: Rebuild<Record>,
}

impl Server {
    /// Creates a server that is part of another system's, which deals with a lost disk itself.
    pub(super) fn new(setup: &Setup) -> Self {
        Self::with(setup, false)
    }

    fn with(setup: &Setup, has_lost_disk: bool) -> Self {
        let quorum = Quorum::new(setup.cluster.members());
        Self {
            acceptor: Acceptor::new(setup),
            proposer: Proposer::new(setup, quorum.clone()),
            setup: setup.clone(),
            quorum,
            chosen: BTreeMap::new(),
            touched: None,
            promise: None,
            rewritten: 0,
            rebuild: Rebuild::new(setup, has_lost_disk, PIECE_BYTES),
        }
    }

    /// The value that was chosen for a key, if this server knows it.
    pub(super) fn chosen(&self, key: Key) -> Option<Choice> {
        self.chosen.get(&key).cloned()
    }

    /// A value was chosen: answers the clients that wait for it, and tells the other servers.
    fn learn(&mut self, key: Key, value: &Choice, tell: bool, out: &mut Out<'_>) {
        self.touched = Some(key);
        if self.chosen.insert(key, value.clone()).is_none() {
            out.note("chosen", [("key", key.into()), ("value", value.fingerprint().into())]);
        }
        self.proposer.decided(key, value, out);
        if tell {
            for peer in self.quorum.members().filter(|peer| *peer != self.setup.me) {
                out.send(peer, Message::Chosen { key, value: value.clone() });
            }
        }
    }

    fn message(&mut self, from: NodeId, message: Message, out: &mut Out<'_>) {
        match message {
            Message::Request { request, key, value } => match self.chosen.get(&key) {
                Some(chosen) => out.send(from, Message::Reply { request, chosen: Some(chosen.clone()) }),
                None => self.proposer.request(key, (from, request, value), out),
            },
            Message::Prepare { key, ballot } => self.acceptor.prepare(from, key, ballot, out),
            Message::Accept { key, ballot, value } => self.acceptor.accept(from, key, ballot, value, out),
            Message::Promised { key, ballot, accepted } => {
                self.promise = Some((from, key, ballot));
                self.proposer.promised(from, key, ballot, accepted, out);
            }
            Message::Accepted { key, ballot } => {
                if let Some(value) = self.proposer.accepted(from, key, ballot) {
                    self.learn(key, &value, true, out);
                }
            }
            Message::Refused { key, ballot, promised } => self.proposer.refused(key, ballot, promised, out),
            Message::Chosen { key, value } => self.learn(key, &value, false, out),
            Message::Reply { .. } | Message::Rebuild(_) => {}
        }
    }

    fn input(&mut self, input: NodeInput<Message, Record>, out: &mut Out<'_>) {
        match input {
            NodeInput::Start(found) => {
                for record in found.records {
                    self.acceptor.recover(&record);
                    self.proposer.recover(&record);
                }
            }
            NodeInput::Message { from, message } => self.message(from, message, out),
            NodeInput::Timer(Timer { key, .. }) => self.proposer.timer(key, out),
            NodeInput::Invoke(_) | NodeInput::Durable(_) | NodeInput::Blob { .. } => {}
        }
        let logged = out.last_barrier().0 - self.rewritten;
        if logged > SPARE_RECORDS + 4 * self.acceptor.keys() as u64 {
            self.rewritten = out.rewrite(self.acceptor.records().chain([self.proposer.record()]).collect()).0;
        }
    }
}

impl Process for Server {
    type Message = Message;
    type Record = Record;

    const ACKNOWLEDGMENTS: &'static [&'static str] = &["promise", "accepted"];

    fn step(&mut self, input: NodeInput<Message, Record>, out: &mut Out<'_>) {
        (self.touched, self.promise) = (None, None);
        common::rebuild::step(self, input, out);
    }

    fn write_state(&self, to: &mut dyn Write) -> Option<fmt::Result> {
        Some(write!(to, "{:?}", (&self.acceptor, &self.proposer, &self.chosen)))
    }

    fn message_name(message: &Message) -> &'static str {
        match message {
            Message::Request { value: Some(_), .. } => "propose",
            Message::Request { value: None, .. } => "learn",
            other => other.into(),
        }
    }
}

/// The system.
pub static SYSTEM: Algorithm<Server, Client, Invariants> = Algorithm {
    about: &ABOUT,
    server: |setup| Server::with(setup, setup.has_lost_disk()),
    client: Client::new,
    watch: Invariants::new,
};

fn duel(draw: &mut Draw<'_>) -> ClientOperation {
    next(draw, 0.3)
}

fn watch(draw: &mut Draw<'_>) -> ClientOperation {
    next(draw, 0.8)
}

/// Each key gets about a dozen operations.
fn next(draw: &mut Draw<'_>, learns: f64) -> ClientOperation {
    let key = draw.unique / 12 * 2 + draw.random.below(2);
    let key = Some(Value::str(&format!("k{key}")));
    if draw.random.chance(learns) {
        ClientOperation::new("learn", key, Value::Nil)
    } else {
        ClientOperation::new("propose", key, Value::Int(draw.unique as i64))
    }
}

static ABOUT: SystemInfo = SystemInfo {
    entry: Entry {
        id: "paxos",
        summary: "Basic Paxos: the servers agree on one value for each key, permanently",
        documentation: include_str!("paxos.md"),
        example: "causet simulate paxos --faults drop=0.3,crash",
    },
    paper: "Lamport, Paxos Made Simple (2001); The Part-Time Parliament (1998)",
    servers: 5,
    promises: &[Promise::new("consensus", "linearizable")],
    workloads: &[
        Workload { id: "duel", summary: "clients propose values for the same keys; some only learn", next: duel },
        Workload { id: "watch", summary: "most clients learn; now and then one proposes a value", next: watch },
    ],
    invariants: invariants::ALL,
    mutants: mutants::ALL,
    tolerates: TOLERATED,
    triggers: &["prepare", "promise", "accept", "chosen"],
    milestones: &["chosen"],
    ..SystemInfo::EMPTY
};
