//! Chain replication: updates enter at the head and pass through all servers; the tail answers reads. With `reads=any`,
//! every server answers reads (CRAQ).
//!
//! Follows van Renesse and Schneider, "Chain Replication for Supporting High Throughput and Availability" (2004), and
//! Terrace and Freedman, "Object Storage on CRAQ" (2009). [`links`] has the way of an update down the chain and of its
//! acknowledgement back, [`clients`] the requests, [`supervision`] the configuration service, which removes servers that
//! don't answer and lets them [`join`] again, [`rebuild`] the return of a server that has lost its disk.
//!
//! Deviations: the papers assume that a crash is always detected, and never suspected wrongly. Here the configuration
//! service (a Raft group of all servers) may remove a server that is alive, so a server confirms with the service before each
//! read that its epoch is the latest, and each message on a link has its epoch. A new tail copies the data while the old one
//! still serves, and updates already wait for it. The tail answers updates; if the response is lost, the head repeats it.
//! Servers restart with their log, which the papers do not consider: the log does not say which updates are committed, so a
//! tail that has restarted may have to wait until the servers around it know.

mod clients;
mod configuration;
mod history;
mod invariants;
mod join;
mod links;
mod mutants;
mod rebuild;
mod supervision;

use super::common::{
    APPEND, Ask, ClientMessage, Command, Kv, LARGE_LOG, MIXED, PIECE, Pacing, Piece, READS, Reply, SNAPSHOT_AFTER,
    SessionClient, TOLERATED, TRANSFER, asks_and_replies,
};
use super::raft;
use crate::node::{
    Algorithm, Allowed, Barrier, COLOCATED, Effects, MILLISECOND, NodeId, NodeInput, Part, Process, Promise, Setup,
    SystemInfo, SystemOption, Timer, carries,
};
use causet_report::registry::Entry;
use clients::Read;
use configuration::Configuration;
use history::{CommittedUpdate, History};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, VecDeque};
use strum::IntoStaticStr;
use supervision::Heard;

/// The interval at which servers report what they have.
const HEARTBEAT: u64 = 50 * MILLISECOND;
/// The configuration service inside each server.
const SERVICE: u8 = 1;

/// A message.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, IntoStaticStr)]
#[strum(serialize_all = "kebab-case")]
pub enum Message {
    /// A client's request.
    Ask(Ask),
    /// The response.
    Reply(Reply),
    /// The next update, down the chain.
    Update { epoch: u64, number: u64, command: Command },
    /// All servers from the sender to the tail have the updates up to this number.
    Acknowledge { epoch: u64, number: u64 },
    /// Keeps the numbers of the later variants, by which servers know them.
    Unused,
    /// The heartbeat to all servers: the last update, the last committed one, and whether the data is complete.
    Alive { epoch: u64, last: u64, committed: u64, complete: Option<u64> },
    /// A server with an uncommitted update of a key asks the tail which updates are committed.
    Version { epoch: u64, read: u64 },
    /// The response.
    Latest { epoch: u64, read: u64, number: u64 },
    /// A message of the configuration service.
    Service(raft::Message<Configuration>),
    /// The sender has lost its disk, and asks to be removed from the chain of this epoch.
    Lost { epoch: u64 },
    /// A server that joins asks for the data in pieces.
    AskState { epoch: u64 },
    /// The response.
    StatePiece { epoch: u64, piece: Piece },
    /// The joining server has this many bytes of the data.
    StateReceived { of: u64, received: u64 },
}

/// A record on a server's disk.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Record {
    /// The next update.
    Update(Command),
    /// A new configuration, and whether the data is complete in it.
    Configured(Configuration, Option<u64>),
    /// Replaces all earlier records.
    State(Configuration, Option<u64>, Box<History>),
    /// A record of the configuration service.
    Service(raft::Record<Configuration>),
}

carries!(Message::Service(raft::Message<Configuration>));
carries!(Record::Service(raft::Record<Configuration>));

type Out<'a> = Effects<'a, Message, Record>;

/// A server.
pub struct Server {
    setup: Setup,
    service: raft::Server<Configuration>,
    config: Configuration,
    /// Whether the server has all committed updates: 0 if it was in the first chain, otherwise the epoch in which it began to
    /// join; `None` while it has not received the data.
    complete: Option<u64>,
    history: History,
    join: join::Join,
    /// The barrier of the data that this server has copied, until it is durable.
    saving_copy: Option<Barrier>,
    pacing: Pacing,
    piece_bytes: usize,
    /// The writes in progress, each with the first update that is durable with it.
    writing: VecDeque<(Barrier, u64)>,
    /// An earlier tail, or this server before it crashed, may have committed the updates up to this number.
    doubtful: u64,
    /// The last update that the successor had at its previous heartbeat.
    successor_had: Option<u64>,
    /// Reads that wait for the configuration service or for the tail.
    reads: BTreeMap<u64, Read>,
    heard: BTreeMap<NodeId, Heard>,
    /// A server that was silent for this time is removed from the chain.
    silence: u64,
    started: u64,
    rebuild: Option<rebuild::Rebuild>,
    /// The number of records since the last checkpoint.
    records: u64,
    compaction: super::common::Compaction,
    /// The updates that were committed in the last step, each with the epoch of that moment, for the invariants.
    committed: Vec<(u64, CommittedUpdate)>,
}

impl Server {
    fn new(setup: &Setup) -> Self {
        Self {
            setup: setup.clone(),
            service: raft::Server::group(setup, setup.cluster.members()).without_rebuilt_note(),
            config: Configuration::initial(setup.cluster),
            complete: Some(0),
            history: History::default(),
            join: join::Join::default(),
            saving_copy: None,
            pacing: Pacing::of(setup),
            piece_bytes: setup.number(&ABOUT, PIECE.name) as usize,
            writing: VecDeque::new(),
            doubtful: 0,
            successor_had: None,
            reads: BTreeMap::new(),
            heard: BTreeMap::new(),
            silence: setup.time(&ABOUT, "silence"),
            started: 0,
            rebuild: None,
            records: 0,
            compaction: super::common::Compaction::new(setup, setup.number(&ABOUT, SNAPSHOT_AFTER.name)),
            committed: Vec::new(),
        }
    }

    fn start(&mut self, records: Vec<Record>, out: &mut Out<'_>) {
        for record in records {
            match record {
                Record::Update(command) => self.history.push(command),
                Record::Configured(config, complete) => (self.config, self.complete) = (config, complete),
                Record::State(config, complete, history) => {
                    (self.config, self.complete, self.history) = (config, complete, *history);
                }
                Record::Service(_) => continue,
            }
            self.records += 1;
        }
        self.compaction.done(&self.history);
        self.started = out.elapsed();
        self.resume_rebuild();
        self.settle(out);
        self.heartbeat(out);
    }

    /// Appends a record to the log. Every few records, the state replaces the log.
    fn write(&mut self, record: Record, out: &mut Out<'_>) -> Barrier {
        self.records += 1;
        self.compaction.grown(&record);
        // The state may be written in the background, where nothing waits for it, so the record is needed as well.
        out.persist(vec![record]);
        if self.compaction.is_due(self.records) {
            self.checkpoint(out);
        }
        out.last_barrier()
    }

    fn checkpoint(&mut self, out: &mut Out<'_>) {
        self.records = 0;
        self.compaction.compact(self.state_records(), (), out);
    }

    fn state_records(&self) -> Vec<Record> {
        vec![Record::State(self.config.clone(), self.complete, Box::new(self.history.clone()))]
    }

    fn message(&mut self, from: NodeId, message: Message, out: &mut Out<'_>) {
        if self.intercept(from, &message, out) {
            return;
        }
        match message {
            Message::Ask(ask) => self.ask(from, ask, out),
            Message::Update { epoch, number, command } => self.update(from, epoch, number, command, out),
            Message::Acknowledge { epoch, number } => self.acknowledged(from, epoch, number, out),
            Message::AskState { epoch } => self.asked_for_pieces(from, epoch, out),
            Message::StatePiece { epoch, piece } => self.take_piece(from, epoch, &piece, out),
            Message::StateReceived { of, received } => self.piece_received(from, of, received, out),
            Message::Alive { epoch, last, committed, complete } => {
                self.heard.insert(from, Heard { at: out.elapsed(), epoch, complete });
                self.repair(from, epoch, (last, committed, complete), out);
            }
            Message::Version { epoch, read } => self.version(from, epoch, read, out),
            Message::Latest { epoch, read, number } => self.latest(epoch, read, number, out),
            Message::Lost { epoch } => self.remove_lost(from, epoch, out),
            Message::Reply(_) | Message::Service(_) | Message::Unused => {}
        }
    }
}

impl Process for Server {
    type Message = Message;
    type Record = Record;

    const ACKNOWLEDGMENTS: &'static [&'static str] = &["voted", "appended", "update"];

    fn step(&mut self, input: NodeInput<Message, Record>, out: &mut Out<'_>) {
        self.committed.clear();
        self.service.begin_step();
        let service = input.nested(SERVICE);
        match input {
            NodeInput::Start(found) => self.start(found.records, out),
            NodeInput::Message { from, message } => self.message(from, message, out),
            NodeInput::Timer(Timer { part: Part::OWN, .. }) => self.heartbeat(out),
            NodeInput::Durable(barrier) => self.saved(barrier, out),
            _ => {}
        }
        if let Some(input) = service {
            out.nested(SERVICE, |out| self.service.step(input, out));
            self.follow_service(out);
        }
        self.finish_rebuild(out);
    }

    fn message_name(message: &Message) -> &'static str {
        message.name()
    }

    fn roles(&self) -> Vec<String> {
        let (me, config) = (Some(self.setup.me), &self.config);
        let middle = me != config.head() && me != config.tail() && config.members.contains(&self.setup.me);
        let roles = [("head", me == config.head()), ("middle", middle), ("tail", me == config.tail())];
        roles.into_iter().filter(|(_, is)| *is && !self.is_lost()).map(|(role, _)| role.to_owned()).collect()
    }
}

impl ClientMessage for Message {
    asks_and_replies!(Kv);

    fn name(&self) -> &'static str {
        match self {
            Self::Ask(ask) => ask.request.name(),
            Self::Service(message) => message.name(),
            other => other.into(),
        }
    }
}

/// The system.
pub static SYSTEM: Algorithm<Server, SessionClient<Message, Record>, invariants::Invariants> = Algorithm {
    about: &ABOUT,
    server: Server::new,
    client: |setup| SessionClient::new(setup, reads_anywhere(setup)),
    watch: |_| invariants::Invariants::default(),
};

/// Whether every server answers reads.
fn reads_anywhere(setup: &Setup) -> bool {
    let wrongly = setup.has(&mutants::READ_BEFORE_TAIL) || setup.has(&mutants::DIRTY_READ);
    wrongly || setup.option(&ABOUT, "reads") == "any"
}

static ABOUT: SystemInfo = SystemInfo {
    entry: Entry {
        id: "chain",
        summary: "chain replication: writes pass from the head to the tail, which answers reads; or CRAQ",
        documentation: include_str!("chain.md"),
        example: "causet simulate chain --faults crash --option reads=any",
    },
    paper: "van Renesse, Schneider, Chain Replication for Supporting High Throughput and Availability (2004); Terrace, \
            Freedman, Object Storage on CRAQ (2009)",
    servers: 4,
    promises: &[Promise::new("kv", "linearizable")],
    options: &[
        SystemOption {
            name: "reads",
            summary: "who answers reads: the tail, or any server, which asks the tail only about keys that change (CRAQ)",
            default: "tail",
            allowed: Allowed::Words(&["tail", "any"]),
            tries: &["any"],
        },
        SystemOption {
            name: "silence",
            summary: "the time without a heartbeat after which a server is removed from the chain",
            default: "300ms",
            allowed: Allowed::Time(100, 100_000),
            tries: &[],
        },
        SNAPSHOT_AFTER,
        PIECE,
        TRANSFER,
        LARGE_LOG,
        COLOCATED,
    ],
    workloads: &[MIXED, APPEND, READS],
    invariants: invariants::ALL,
    mutants: mutants::ALL,
    roles: &[
        ("head", "numbers the writes"),
        ("middle", "is neither head nor tail"),
        ("tail", "commits the writes and answers them"),
    ],
    tolerates: TOLERATED,
    triggers: &["update", "commit", "configure", "copied"],
    milestones: &["configure", "too-old-to-join"],
    ..SystemInfo::EMPTY
};
