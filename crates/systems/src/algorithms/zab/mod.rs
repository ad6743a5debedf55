//! Zab, ZooKeeper's atomic broadcast: all servers deliver the transactions of a primary in the same order, also across
//! changes of the primary. On top of it is a key-value store.
//!
//! Follows Junqueira, Reed and Serafini, "Zab: High-performance broadcast for primary-backup systems" (DSN 2011), whose
//! steps are cited; Medeiros, "ZooKeeper's atomic broadcast protocol: Theory and practice" (2012), where ZooKeeper
//! differs from it; and ZooKeeper itself (Hunt et al., "ZooKeeper: Wait-free coordination for Internet-scale systems",
//! 2010). Modules: `election` (phase 0), `discovery` (phase 1), `synchronisation` (phase 2), `broadcast` (phase 3),
//! `connections` (channels between followers and leaders), `reads`, `snapshots`, `rebuild` (after the loss of a disk).
//!
//! Deviations from the paper: phase 0 is ZooKeeper's fast leader election, by (epoch, zxid, number), and the leader has
//! to have the best history of its quorum instead of fetching it; it sends each follower the difference to its history
//! (DIFF, TRUNC, SNAP) instead of all of it; the channels, which the paper takes for granted, are built on messages
//! that may be lost, duplicated and reordered. From ZooKeeper: the counter of a zxid continues from epoch to epoch, so
//! that it is a position in the history; COMMIT covers everything up to a zxid; a leader that hears of a later accepted
//! epoch gives up at once; clients send writes to the leader. There are no observers, no ephemeral data and no changes
//! of the membership.

mod about;
mod broadcast;
mod connections;
mod discovery;
mod election;
mod invariants;
mod message;
mod mutants;
mod reads;
mod rebuild;
mod snapshots;
mod synchronisation;

use super::common::rebuild::Rebuild;
use super::common::{
    self, Ask, Command, Executed, Index, Kv, Request, Result, SessionClient, StateMachine, Store, Waiting, answer,
    redirect,
};
use crate::node::{
    Algorithm, Barrier, Effects, LogRole, LogStatus, MILLISECOND, NodeId, NodeInput, Process, Quorum, Recovered, Setup,
    Timer,
};
use about::ABOUT;
use connections::{Following, Leading, Stage};
use election::Looking;
pub use message::Message;
use message::{Snapshot, Vote};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use synchronisation::Late;

/// The interval between signs of life on a channel, and between notifications of an election.
const HEARTBEAT: u64 = 50 * MILLISECOND;
/// The highest number of transactions in a packet.
const BATCH: usize = 64;

/// Numbers the primaries.
pub type Epoch = common::Term;
/// A transaction. Its zxid consists of its epoch (`term`) and its counter (`index`).
pub type Txn<S = Kv> = common::LogEntry<Payload<S>>;
type Log<S> = common::Log<Payload<S>>;

/// The id of a transaction. Transactions are ordered by epoch, then by counter.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Zxid {
    pub epoch: Epoch,
    pub counter: Index,
}

/// The content of a transaction.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(bound = "")]
pub enum Payload<S: StateMachine = Kv> {
    Command(Command<S>),
    /// An empty transaction, for which reads wait.
    Sync,
}

impl<S: StateMachine> common::Payload for Payload<S> {}

/// A record on a server's disk.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(bound = "")]
pub enum Record<S: StateMachine = Kv> {
    /// The server follows no earlier epoch any more.
    Accepted(Epoch),
    /// A leader's own history becomes that of this epoch.
    Current(Epoch),
    /// The history of this epoch: these transactions replace everything after `after`.
    History { after: Zxid, txns: Vec<Txn<S>>, epoch: Epoch },
    /// The next transaction.
    Txn(Txn<S>),
    /// The state up to its zxid.
    Snapshot(Box<Snapshot<S>>),
}

type Out<'a, S> = Effects<'a, Message<S>, Record<S>>;

enum Phase<S: StateMachine> {
    Looking(Looking),
    Following(Box<Following<S>>),
    Leading(Box<Leading<S>>),
}

/// A server.
pub struct Server<S: StateMachine = Kv> {
    setup: Setup,
    options: Options,
    quorum: Quorum,
    /// The paper's f.p: the server follows no earlier epoch any more.
    accepted: Epoch,
    /// The paper's f.a: the epoch of its history.
    current: Epoch,
    /// The paper's h.f, from the last snapshot on.
    log: Log<S>,
    snapshot: Snapshot<S>,
    commit: Index,
    applied: Index,
    store: Store<S>,
    phase: Phase<S>,
    /// The number of the last election. It is not persisted: the first notification brings a server up to date.
    round: u64,
    /// The vote that won the last election.
    decided: Vote,
    /// The last durable barrier.
    durable: Barrier,
    /// For a known bug: history that is not written yet.
    late: Option<Late<S>>,
    /// For a known bug: transactions that are missing in what is sent to followers.
    uncached: BTreeSet<Index>,
    rebuild: Rebuild<Record<S>>,
    step: Step,
}

/// What happened in the last step, for the invariants.
#[derive(Debug, Default)]
struct Step {
    started: bool,
    /// The first transaction of the history that changed.
    changed_from: Option<Index>,
    executed: Vec<Executed>,
    established: bool,
    elected: bool,
}

impl Step {
    fn changed(&mut self, from: Index) {
        self.changed_from = Some(self.changed_from.map_or(from, |known| known.min(from)));
    }
}

#[derive(Debug)]
struct Options {
    local_reads: bool,
    compaction: super::common::Compaction,
    piece: usize,
    pacing: super::common::Pacing,
    most_uncommitted: usize,
}

impl Options {
    fn new(setup: &Setup) -> Self {
        let number = |name| setup.number(&ABOUT, name);
        Self {
            local_reads: setup.option(&ABOUT, "reads") == "local",
            compaction: super::common::Compaction::new(setup, number("snapshot-after")),
            piece: number("piece") as usize,
            pacing: super::common::Pacing::of(setup),
            most_uncommitted: number("most-uncommitted") as usize,
        }
    }
}

/// The zxid at a counter, if it is known.
fn zxid<S: StateMachine>(log: &Log<S>, counter: Index) -> Option<Zxid> {
    log.term(counter).map(|epoch| Zxid { epoch, counter })
}

/// The zxid before the first transaction in the log.
fn base<S: StateMachine>(log: &Log<S>) -> Zxid {
    let (counter, epoch) = log.base();
    Zxid { epoch, counter }
}

/// The zxid of the last transaction.
fn last<S: StateMachine>(log: &Log<S>) -> Zxid {
    let (counter, epoch) = log.last();
    Zxid { epoch, counter }
}

impl<S: StateMachine> Server<S> {
    fn new(setup: &Setup) -> Self {
        let quorum = Quorum::new(setup.cluster.members());
        let vote = Vote { epoch: 0, last: Zxid::default(), leader: setup.me };
        let options = Options::new(setup);
        Self {
            setup: setup.clone(),
            accepted: 0,
            current: 0,
            log: Log::new((0, 0), quorum.clone()),
            quorum,
            snapshot: Snapshot::default(),
            commit: 0,
            applied: 0,
            store: Store::default(),
            phase: Phase::Looking(Looking::new(vote)),
            round: 0,
            decided: vote,
            durable: Barrier(0),
            late: None,
            uncached: BTreeSet::new(),
            rebuild: Rebuild::new(setup, setup.has_lost_disk(), options.piece),
            options,
            step: Step::default(),
        }
    }

    fn me(&self) -> NodeId {
        self.setup.me
    }

    fn peers(&self) -> impl Iterator<Item = NodeId> + use<S> {
        let me = self.setup.me;
        self.setup.cluster.members().filter(move |peer| *peer != me)
    }

    fn last(&self) -> Zxid {
        last(&self.log)
    }

    /// Whether these servers are a quorum.
    fn enough(&self, agrees: impl Fn(NodeId) -> bool) -> bool {
        common::enough(&self.quorum, self.setup.has(&mutants::HALF_MAJORITY), agrees)
    }

    /// The highest number that a quorum has reached.
    fn agreed(&self, reached: impl Fn(NodeId) -> u64) -> u64 {
        common::agreed(&self.quorum, self.setup.has(&mutants::HALF_MAJORITY), reached)
    }

    fn start(&mut self, found: Recovered<Record<S>>, out: &mut Out<'_, S>) {
        for record in found.records {
            if !self.recover(record) {
                return out.halt("transactions are missing in the log");
            }
        }
        self.log.recovered();
        self.options.compaction.done(&self.snapshot);
        self.step.started = true;
        self.step.changed(self.log.base().0 + 1);
        self.look("it has just started", out);
    }

    /// Applies a record at the start. Returns false if a record before it is missing.
    fn recover(&mut self, record: Record<S>) -> bool {
        match record {
            Record::Accepted(epoch) => self.accepted = epoch,
            Record::Current(epoch) => self.current = epoch,
            Record::History { after, txns, epoch } => {
                if zxid(&self.log, after.counter) != Some(after) {
                    return false;
                }
                self.current = epoch;
                self.log.truncate(after.counter + 1);
                txns.into_iter().for_each(|txn| self.log.push(txn));
            }
            Record::Txn(txn) => {
                if zxid(&self.log, txn.index - 1).is_none() {
                    return false;
                }
                self.log.truncate(txn.index);
                self.log.push(txn);
            }
            Record::Snapshot(snapshot) => self.restore(*snapshot),
        }
        true
    }

    fn message(&mut self, from: NodeId, message: Message<S>, out: &mut Out<'_, S>) {
        match message {
            Message::Ask { ask, seen } => self.ask(from, ask, seen, out),
            Message::Notify { round, vote, state } => self.notified(from, round, vote, state, out),
            Message::Segment(segment) => self.segment(from, segment, out),
            Message::Closed { connection } => self.closed(from, connection, out),
            Message::Reply { .. } | Message::Rebuild(_) => {}
        }
    }

    /// A request of a client.
    fn ask(&mut self, client: NodeId, ask: Ask<S>, seen: Index, out: &mut Out<'_, S>) {
        let sequence = ask.sequence;
        let leads = match &self.phase {
            Phase::Looking(_) => Err(None),
            Phase::Following(following) => Err(Some(following.leader)),
            Phase::Leading(leading) => Ok(leading.stage == Stage::Broadcast),
        };
        match (ask.request, leads) {
            (Request::Read(key), _) if self.options.local_reads => {
                self.read_locally(client, sequence, &key, seen, out);
            }
            (_, Err(leader)) => redirect(client, sequence, leader, out),
            (_, Ok(false)) => answer(Waiting::new(client, sequence, out), Result::Busy, out),
            (Request::Read(key), _) => self.read(Waiting::new(client, sequence, out), key, out),
            (Request::Members(_) | Request::Transfer(_), _) => {
                answer(Waiting::new(client, sequence, out), Result::Refused, out);
            }
            (request, _) => self.propose_command(Waiting::new(client, sequence, out), request, out),
        }
    }

    /// A barrier is durable.
    fn saved(&mut self, barrier: Barrier, out: &mut Out<'_, S>) {
        self.durable = self.durable.max(barrier);
        self.log.passed(barrier);
        self.write_late(false, out);
        self.accepted_itself(out);
        self.check_synchronised(out);
        self.advance_commit(out);
    }

    fn input(&mut self, input: NodeInput<Message<S>, Record<S>>, out: &mut Out<'_, S>) {
        match input {
            NodeInput::Start(found) => self.start(found, out),
            NodeInput::Message { from, message } => self.message(from, message, out),
            NodeInput::Timer(Timer { name: "election", .. }) => self.notify_all(out),
            NodeInput::Timer(Timer { name: "decide", .. }) => self.finalize(out),
            NodeInput::Timer(Timer { name: "heartbeat", .. }) => self.heartbeat(out),
            NodeInput::Durable(barrier) => self.saved(barrier, out),
            NodeInput::Timer(_) | NodeInput::Invoke(_) | NodeInput::Blob { .. } => {}
        }
    }
}

impl<S: StateMachine> Process for Server<S> {
    type Message = Message<S>;
    type Record = Record<S>;

    const ACKNOWLEDGMENTS: &'static [&'static str] = &["ack-epoch", "ack-new-leader", "ack"];
    const ACKNOWLEDGED_LATER: &'static [&'static str] = &["history", "snap"];

    fn step(&mut self, input: NodeInput<Message<S>, Record<S>>, out: &mut Out<'_, S>) {
        self.step = Step::default();
        common::rebuild::step(self, input, out);
    }

    fn message_name(message: &Message<S>) -> &'static str {
        common::ClientMessage::name(message)
    }

    fn known_leader(&self) -> Option<NodeId> {
        match &self.phase {
            Phase::Looking(_) => None,
            Phase::Following(following) => Some(following.leader),
            Phase::Leading(_) => Some(self.setup.me),
        }
    }

    fn log_status(&self) -> Option<LogStatus> {
        let role = match self.phase {
            Phase::Following(_) => LogRole::Follower,
            Phase::Looking(_) => LogRole::Candidate,
            Phase::Leading(_) => LogRole::Leader,
        };
        Some(LogStatus { term: self.current, role, commit_index: self.commit, applied_index: self.applied })
    }

    fn roles(&self) -> Vec<String> {
        matches!(self.phase, Phase::Leading(_)).then(|| common::LEADER.0.to_owned()).into_iter().collect()
    }
}

/// The system.
pub static SYSTEM: Algorithm<Server, SessionClient<Message, Record>, invariants::Invariants> = Algorithm {
    about: &ABOUT,
    server: Server::new,
    client: |setup| SessionClient::new(setup, Options::new(setup).local_reads),
    watch: |setup| invariants::Invariants::new(setup, Options::new(setup).most_uncommitted),
};
