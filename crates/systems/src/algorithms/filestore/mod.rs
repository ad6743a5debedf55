//! A replicated file store: files consist of chunks with checksums, and a master keeps the versions of the files.
//!
//! Follows Ghemawat, Gobioff and Leung, "The Google File System" (SOSP 2003), cited as §, and its descendant HDFS
//! (Shvachko et al., MSST 2010). Every server stores [`chunks`]. The master's state, [`names`], is replicated with
//! [`raft`], and the leader is the master. The [`client`] stores chunks first, and then has the master make them a version.
//!
//! Deviations: a chunk never changes, so there are no leases and no primary replicas (§3.1). An append replaces the last
//! chunk, and the master accepts the new version only if the file is still the one that was read; so a file is linearizable,
//! which GFS does not promise (§2.7). The client chooses the servers of a chunk, and sends it to all of them itself (§3.2:
//! along a chain). The names say which servers have a chunk; the master of GFS asks them (§2.6.2). Unused chunks are deleted at
//! once, and a reader that misses one opens the file again (§4.4: after days).

mod about;
mod chunks;
mod client;
mod invariants;
mod mutants;
mod names;
mod repair;
pub(crate) mod stat;

use super::common::{Reply, Request, Result};
use super::raft;
use crate::node::{
    Algorithm, Barrier, Effects, LogStatus, NodeId, NodeInput, Part, Process, Role, Setup, Timer, carries,
};
use about::ABOUT;
use chunks::Chunks;
use client::Client;
use invariants::Invariants;
use names::{Answer, Change, Chunk, ChunkId, File, Names};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, VecDeque};
use strum::IntoStaticStr;

/// The part of a server that replicates the names.
const NAMES: u8 = 1;

/// The CRC-32C of the first bytes of a chunk: of all bytes, unless a known bug is enabled.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Checksum {
    length: u32,
    sum: u32,
}

impl Checksum {
    fn of(bytes: &[u8]) -> Self {
        Self { length: bytes.len() as u32, sum: crc32c::crc32c(bytes) }
    }

    fn fits(self, bytes: &[u8]) -> bool {
        bytes.get(..self.length as usize).is_some_and(|covered| crc32c::crc32c(covered) == self.sum)
    }

    fn to_bytes(self) -> [u8; 8] {
        (u64::from(self.length) << 32 | u64::from(self.sum)).to_le_bytes()
    }

    /// The checksum at the beginning of a blob, and the bytes after it.
    fn split(blob: &[u8]) -> Option<(Self, &[u8])> {
        let (checksum, bytes) = blob.split_first_chunk()?;
        let both = u64::from_le_bytes(*checksum);
        Some((Self { length: (both >> 32) as u32, sum: both as u32 }, bytes))
    }
}

/// Copies bytes at once, where serde would take them one by one. The encoding is the same.
fn write_whole<S: serde::Serializer>(bytes: &[u8], to: S) -> std::result::Result<S::Ok, S::Error> {
    to.serialize_bytes(bytes)
}

fn read_whole<'de, D: serde::Deserializer<'de>>(from: D) -> std::result::Result<Vec<u8>, D::Error> {
    <&[u8]>::deserialize(from).map(<[u8]>::to_vec)
}

/// A message.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, IntoStaticStr)]
#[strum(serialize_all = "kebab-case")]
pub enum Message {
    /// A message to or from the master, or between the servers that replicate its state.
    Names(raft::Message<Names>),
    /// A client writes a chunk.
    Store {
        id: ChunkId,
        checksum: Checksum,
        #[serde(serialize_with = "write_whole", deserialize_with = "read_whole")]
        bytes: Vec<u8>,
    },
    /// The chunk is on disk.
    Stored { id: ChunkId },
    /// A client or another server reads a chunk.
    Read { id: ChunkId },
    /// The chunk; `None` if the server does not have it, or only a damaged one.
    Bytes { id: ChunkId, found: Option<(Checksum, Vec<u8>)> },
    /// The master wants the receiver to copy a chunk from a server.
    Copy { id: ChunkId, from: NodeId },
    /// The master learns that the sender has a copy of a chunk, or has it no longer.
    Has { id: ChunkId, present: bool },
}

/// A record of the replicated names; there are no others.
pub type Record = raft::Record<Names>;

carries!(Message::Names(raft::Message<Names>));

type Out<'a> = Effects<'a, Message, Record>;

/// What happened in a step, for the invariants.
#[derive(Clone, Debug)]
enum Event {
    /// A chunk with this content became durable here.
    Stored(ChunkId, Checksum),
    /// A chunk that no file has was deleted here.
    Collected(ChunkId),
    /// A reader got a chunk with this content.
    Sent(ChunkId, Checksum),
}

/// A server.
pub struct Server {
    setup: Setup,
    names: raft::Server<Names>,
    chunks: Chunks,
    /// How many copies of each chunk there should be.
    copies: usize,
    /// Of the master: for how many rounds of [`repair`] it has not heard from each server.
    silent_rounds: BTreeMap<NodeId, u32>,
    /// The chunks that are being written, with what they contain.
    writing: VecDeque<(Barrier, ChunkId, Checksum)>,
    step: Vec<Event>,
}

impl Server {
    fn message(&mut self, from: NodeId, message: Message, out: &mut Out<'_>) {
        let client = self.setup.cluster.role(from) == Role::Client;
        self.silent_rounds.remove(&from);
        match message {
            Message::Store { id, checksum, bytes } => self.store(from, id, checksum, &bytes, out),
            Message::Read { id } => self.read(from, id, out),
            Message::Bytes { id, found } if !client => self.copied(id, found, out),
            Message::Copy { id, from } => out.send(from, Message::Read { id }),
            Message::Has { id, present } => {
                let known = self.names.state().chunks().find(|chunk| chunk.id == id);
                if known.is_some_and(|chunk| chunk.servers.contains(&from) != present) {
                    let change = Change::Copy { id, server: from, present };
                    out.nested(NAMES, |out| self.names.submit(change, out));
                }
            }
            _ => {}
        }
    }

    /// Answers from the names that this server happens to have, which is a known bug.
    fn open_here(&self, input: &NodeInput<Message, Record>, out: &mut Out<'_>) -> bool {
        if let NodeInput::Message { from, message: Message::Names(raft::Message::Ask(ask)) } = input
            && let Request::Read(name) = &ask.request
            && self.setup.has(&mutants::SHADOW_MASTER)
        {
            let opened = self.names.state().file(name);
            let reply = Reply { sequence: ask.sequence, result: Result::Done(Answer::Opened(opened)) };
            out.send(*from, Message::Names(raft::Message::Reply(reply)));
            return true;
        }
        false
    }
}

impl Process for Server {
    type Message = Message;
    type Record = Record;

    const ACKNOWLEDGMENTS: &'static [&'static str] = &["voted", "appended", "stored"];

    fn step(&mut self, input: NodeInput<Message, Record>, out: &mut Out<'_>) {
        self.step.clear();
        self.names.begin_step();
        if self.open_here(&input, out) {
            return;
        }
        if let Some(input) = input.nested(NAMES) {
            out.nested(NAMES, |out| self.names.step(input, out));
        }
        match input {
            NodeInput::Start(found) => self.start(&found.blobs, out),
            NodeInput::Message { from, message } => self.message(from, message, out),
            NodeInput::Timer(Timer { part: Part::OWN, .. }) => self.tend(out),
            NodeInput::Blob { name, bytes } => self.loaded(&name, bytes.as_deref(), out),
            NodeInput::Durable(barrier) => {
                while let Some((_, id, content)) = self.writing.pop_front_if(|(of, ..)| *of <= barrier) {
                    self.step.push(Event::Stored(id, content));
                }
            }
            _ => {}
        }
    }

    fn message_name(message: &Message) -> &'static str {
        match message {
            Message::Names(raft::Message::Ask(ask)) => match ask.request {
                Request::Read(_) => "open",
                _ => "commit",
            },
            Message::Names(message) => raft::Server::message_name(message),
            other => other.into(),
        }
    }

    fn known_leader(&self) -> Option<NodeId> {
        self.names.leader()
    }

    fn log_status(&self) -> Option<LogStatus> {
        self.names.log_status()
    }

    fn roles(&self) -> Vec<String> {
        self.names.roles().iter().map(|_| "master".to_owned()).collect()
    }
}

/// The system.
pub static SYSTEM: Algorithm<Server, Client, Invariants> = Algorithm {
    about: &ABOUT,
    server: |setup| Server {
        setup: setup.clone(),
        names: raft::Server::group(setup, setup.cluster.members()),
        chunks: Chunks::default(),
        copies: copies(setup),
        silent_rounds: BTreeMap::new(),
        writing: VecDeque::new(),
        step: Vec::new(),
    },
    client: Client::new,
    watch: Invariants::new,
};

/// How many copies of each chunk there should be.
fn copies(setup: &Setup) -> usize {
    (setup.number(&ABOUT, "copies") as usize).min(setup.cluster.members().count())
}

/// How many copies a chunk needs before it can be part of a file. The master has the others made.
fn fewest(copies: usize) -> usize {
    copies.min(2)
}
