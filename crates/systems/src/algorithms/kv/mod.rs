//! A replicated key-value store whose clients choose the consistency of each operation, from linearizable to eventual.
//!
//! Follows DeCandia et al., "Dynamo: Amazon's Highly Available Key-value Store" (SOSP 2007): consistent hashing
//! ([`ring`]), quorums ([`coordinator`]), siblings ([`version`]), read repair, hinted handoff and Merkle trees ([`sync`]).
//! The strict levels follow Attiya, Bar-Noy and Dolev, "Sharing Memory Robustly in Message-Passing Systems" (1995), with
//! several writers (Lynch and Shvartsman 1997). The session guarantees follow Terry et al. (1994), and causal consistency
//! Bailis et al., "Bolt-on Causal Consistency" (SIGMOD 2013).
//!
//! Servers join and leave ([`members`]).
//!
//! Deviations: the client's library makes the versions, and not the coordinator, so that every request can be repeated
//! anywhere; the clocks of versions are hybrid (Kulkarni et al. 2014). A sequential write returns when one replica has it,
//! and the client's next operation waits for the quorum (Attiya and Welch, "Sequential Consistency versus
//! Linearizability", 1994: either reads or writes can be fast). A version lists all that it causally depends on, not only
//! the nearest dependencies. Merkle trees are computed when they are compared. Tombstones are never removed.

mod about;
mod client;
mod contexts;
mod coordinator;
mod invariants;
mod level;
mod members;
mod mutants;
mod namespace;
mod rebuild;
mod replica;
pub(super) mod resolver;
mod ring;
mod sync;
mod version;

use super::paxos;
use crate::node::{Algorithm, Effects, NodeId, NodeInput, Process, Setup, Timer, majority};
use about::ABOUT;

use client::Client;
use coordinator::Job;
use invariants::Invariants;
use members::Members;
use replica::Replica;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use strum::IntoStaticStr;
use version::{Seen, Version, Versions};

/// What a read needs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Need {
    /// The newest version, which no later read may miss.
    Newest,
    /// Only a clock that is not lower than that of any completed write.
    Clock,
    /// Any versions, as long as they include what the client has seen.
    Any,
}

/// When a write is complete.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Mode {
    /// When a quorum of the key's replicas has it.
    Strict,
    /// The same, but the client wants to know earlier that one replica has it.
    Early,
    /// When enough servers have it; others may stand in for the replicas.
    Sloppy,
}

/// A message.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, IntoStaticStr)]
#[strum(serialize_all = "kebab-case")]
pub enum Message {
    /// A client reads a key.
    Get { request: u64, key: String, need: Need, seen: Seen },
    /// What it needs.
    Got { request: u64, versions: Versions },
    /// A client writes a version.
    Put { request: u64, key: String, version: Version, mode: Mode },
    /// The version is on disk: on enough servers, or only on the first one.
    Kept { request: u64, enough: bool },
    /// Too few servers responded. The client can try again.
    Refused { request: u64 },
    /// A coordinator asks a server for what it has. Strict operations belong to a ring.
    Fetch { job: u64, key: String, ring: Option<u64> },
    /// What the server has, on disk.
    Fetched { job: u64, versions: Versions },
    /// A coordinator wants versions to be stored, maybe on behalf of the replica `home`.
    Store { job: u64, key: String, versions: Versions, home: Option<NodeId>, ring: Option<u64> },
    /// They are on disk.
    Stored { job: u64 },
    /// Read repair: a replica returned an older version than others.
    #[strum(serialize = "read-repair")]
    Repair { key: String, versions: Versions },
    /// A stand-in passes on what it kept for the receiver.
    HandOff { key: String, versions: Versions },
    /// The receiver has it on disk.
    HandedOff { key: String, seen: Seen },
    /// Hashes of some nodes of the sender's Merkle tree; its ring, and whether it has the data for it.
    Compare { ring: u64, ready: bool, nodes: Vec<(u16, u64)> },
    /// What the sender has below a leaf that differs; with `back`, it wants what the receiver has.
    Offer { leaf: u16, versions: Vec<(String, Versions)>, back: bool },
    /// The administrator wants these servers on the ring.
    Members { request: u64, servers: Vec<NodeId> },
    /// Agreement on the next ring.
    Rings(paxos::Message),
    /// The servers on a ring, as bits.
    Ring { number: u64, members: i64 },
    /// The sender knows no later ring.
    Behind { ring: u64 },
    /// The sender needs the data of its keys on a ring.
    Copy { ring: u64 },
    /// The data.
    Copied { ring: u64, versions: Vec<(String, Versions)> },
}

/// A record on a server's disk.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Record {
    /// What a replica has of a key.
    Data { key: String, versions: Versions },
    /// What a server keeps for a replica.
    Hint { home: NodeId, key: String, versions: Versions },
    /// The replica has taken it over.
    HandedOff { home: NodeId, key: String },
    /// The key has other replicas now: the data has become hints for them.
    Moved { key: String, homes: Vec<NodeId>, versions: Versions },
    /// The servers on a ring, as bits.
    Ring { number: u64, members: i64 },
    /// The server has the data for a ring.
    Joined { number: u64 },
    /// Agreement on rings.
    Rings(paxos::Record),
}

type Out<'a> = Effects<'a, Message, Record>;

/// What happened in a step, for the invariants.
#[derive(Clone, Debug)]
enum Event {
    /// The server has started with what is on its disk.
    Started,
    /// The versions of a key, or of a hint for it, have changed.
    Changed { key: String, hint: bool, now: Versions },
    /// The key has other replicas now.
    Left { key: String },
    /// These versions are on disk.
    Durable { key: String, hint: bool, seen: Seen },
    /// The coordinator starts to carry out a request.
    Began { job: u64, key: String },
    /// The coordinator answers. `asked` is what a reader had seen; `copies` is how many disks must have the versions.
    Answered { job: u64, key: String, found: Seen, asked: Option<Seen>, strict: bool, copies: usize },
}

/// How many servers have to respond.
#[derive(Clone, Copy, Debug)]
struct Counts {
    replicas: usize,
    reads: usize,
    writes: usize,
    /// The same for strict levels: any two quorums share a replica.
    strict: (usize, usize),
}

impl Counts {
    fn new(setup: &Setup, servers: usize) -> Self {
        let replicas = (setup.number(&ABOUT, "replicas") as usize).min(servers);
        let of = |name| (setup.number(&ABOUT, name) as usize).min(replicas);
        let (reads, writes) = (of("reads"), of("writes"));
        let strict = if setup.has(&mutants::ONE_IS_STRONG) {
            (1, 1)
        } else if reads + writes > replicas {
            (reads, writes)
        } else {
            (majority(replicas), majority(replicas))
        };
        Self { replicas, reads, writes, strict }
    }

    fn reads(&self, strict: bool) -> usize {
        if strict { self.strict.0 } else { self.reads }
    }

    fn writes(&self, strict: bool) -> usize {
        if strict { self.strict.1 } else { self.writes }
    }
}

/// A server: coordinator and replica.
pub struct Server {
    setup: Setup,
    members: Members,
    replica: Replica,
    rebuild: Option<rebuild::Rebuild>,
    jobs: BTreeMap<u64, Job>,
    /// The number of the last job. It starts at a random number, so that responses to an earlier incarnation match none.
    last_job: u64,
    /// Counts the comparisons with peers.
    turn: usize,
    step: Vec<Event>,
}

impl Server {
    fn new(setup: &Setup) -> Self {
        Self {
            setup: setup.clone(),
            members: Members::new(setup),
            replica: Replica::new(setup),
            rebuild: None,
            jobs: BTreeMap::new(),
            last_job: 0,
            turn: 0,
            step: Vec::new(),
        }
    }

    fn message(&mut self, from: NodeId, message: Message, out: &mut Out<'_>) {
        if self.intercept(from, &message, out) {
            return;
        }
        match message {
            Message::Get { request, key, need, seen } => self.get((from, request), &key, need, seen, out),
            Message::Put { request, key, version, mode } => self.put((from, request), &key, version, mode, out),
            Message::Fetch { job, key, ring } if self.takes_part(from, ring, out) => {
                // What a reader sees must not be lost if this server crashes.
                let versions = self.replica.read(&key);
                out.send_after(out.last_barrier(), from, Message::Fetched { job, versions });
            }
            Message::Fetched { job, versions } => self.fetched(from, job, versions, out),
            Message::Store { job, key, versions, home, ring } => {
                if !self.takes_part(from, ring, out) {
                    return;
                }
                match home {
                    Some(home) => out.note("hint", [("key", number(&key).into()), ("for", home.into())]),
                    None => out.note("store", [("key", number(&key).into()), ("from", from.into())]),
                }
                let barrier = self.replica.keep(&key, &versions, home, &mut self.step, out);
                out.send_after(self.setup.after(barrier, &mutants::ACK_BEFORE_FSYNC), from, Message::Stored { job });
            }
            Message::Stored { job } => self.stored(from, job, out),
            Message::Repair { key, versions } => {
                self.replica.keep(&key, &versions, None, &mut self.step, out);
            }
            Message::HandOff { key, versions } => {
                if self.setup.has(&mutants::HINT_OVERWRITES) {
                    self.replica.data.remove(&key);
                }
                let barrier = self.replica.keep(&key, &versions, None, &mut self.step, out);
                out.send_after(barrier, from, Message::HandedOff { key, seen: versions.seen() });
            }
            Message::HandedOff { key, seen } => self.replica.handed_off(from, &key, &seen, out),
            Message::Compare { ring, ready, nodes } if self.same_ring(from, ring, out) => {
                self.members.heard(from, ready);
                self.compare(from, &nodes, out);
            }
            Message::Offer { leaf, versions, back } => self.offered(from, leaf, &versions, back, out),
            Message::Members { request, servers } => self.change_members(from, request, &servers, out),
            Message::Ring { number, members } if number == self.members.number + 1 => self.adopt(number, members, out),
            Message::Behind { ring } => {
                self.same_ring(from, ring, out);
            }
            Message::Copy { ring } => self.copy_to(from, ring, out),
            Message::Copied { ring, versions } => self.copied(from, ring, &versions, out),
            _ => {}
        }
    }
}

/// The number in the name of a key, for notes.
fn number(key: &str) -> u64 {
    key.trim_start_matches(|c: char| !c.is_ascii_digit()).parse().unwrap_or(0)
}

impl Process for Server {
    type Message = Message;
    type Record = Record;

    const ACKNOWLEDGMENTS: &'static [&'static str] = &["promise", "accepted", "stored"];

    fn step(&mut self, input: NodeInput<Message, Record>, out: &mut Out<'_>) {
        self.step.clear();
        if let NodeInput::Start(found) = &input {
            found.records.iter().for_each(|record| self.members.recover(record));
        }
        self.follow_rings(&input, out);
        match input {
            NodeInput::Start(found) => {
                self.resume_rebuild(&found.records, out);
                found.records.into_iter().for_each(|record| self.replica.recover(record));
                self.last_job = out.random().next() >> 16;
                self.step.push(Event::Started);
                self.sync(out);
            }
            NodeInput::Message { from, message } => self.message(from, message, out),
            NodeInput::Timer(Timer { name: "again", key, .. }) => self.again(key, out),
            NodeInput::Timer(Timer { name: "sync", .. }) => self.sync(out),
            NodeInput::Timer(Timer { name: "rebuild", .. }) => self.ask_for_data(out),
            NodeInput::Durable(barrier) => {
                self.replica.durable(barrier, &mut self.step);
                self.data_is_durable(barrier, out);
            }
            _ => {}
        }
    }

    fn message_name(message: &Message) -> &'static str {
        match message {
            Message::Rings(message) => paxos::Server::message_name(message),
            other => other.into(),
        }
    }
}

/// The system.
pub static SYSTEM: Algorithm<Server, Client, Invariants> =
    Algorithm { about: &ABOUT, server: Server::new, client: Client::new, watch: |_| Invariants::default() };
