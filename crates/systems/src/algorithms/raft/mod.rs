//! Raft: a replicated log with one leader at a time, and a state machine on top of it: a key-value store by default.
//!
//! Follows Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm (Extended Version)"
//! (2014), cited as §, and Ongaro's thesis "Consensus: Bridging Theory and Practice" (2014), cited as T§.
//! Modules: `election` (§5.2, §5.4.1, pre-vote T§9.6, stickiness T§4.2.3), `replication` (§5.3, the commit rule of
//! §5.4.2), `apply` (the state machine, sessions T§6.3), `reads` (T§6.4), `snapshots` (§7), `members` (§6, T§4,
//! leadership transfer T§3.10), `rebuild` (after the loss of a disk), `group` (Raft inside the nodes of another system).
//! `expiry` deletes overdue keys through the log, `storage` keeps the state on disk, and `trail` old entries. Parts that other systems share are in `common`.
//!
//! Deviations: servers that join catch up as learners before the configuration changes, without the rounds of T§4.2.1;
//! a leader sends entries before they are on its own disk, and counts itself only when they are (T§10.2.1); a leader
//! that a quorum has not answered for two election timeouts steps down (T§6.2); sessions begin with a client's first
//! request and do not expire; a lease starts when a round of heartbeats is sent, and is shortened by the highest ratio
//! of two clocks' rates that is tolerated.

mod about;
mod apply;
mod election;
mod expiry;
mod group;
mod invariants;
mod members;
mod message;
mod mutants;
mod reads;
mod rebuild;
mod replication;
mod snapshots;
mod storage;
#[cfg(test)]
mod tests;
mod trail;
#[cfg(test)]
mod trail_tests;

use super::common::{
    self, Ask, Assembly, ClientMessage, Command, Executed, Index, Kv, Pacing, Request, Result, SessionClient,
    StateMachine, Store, Term, Waiting, redirect,
};
use crate::node::{
    Algorithm, Barrier, Effects, LogRole, LogStatus, NodeId, NodeInput, Process, Quorum, Recovered, Setup, Timer,
};
use about::ABOUT;
pub(crate) use about::{ELECTION_TIMEOUT, HEARTBEAT};
pub use group::of_the_log;
pub use invariants::Invariants;
pub use message::Message;
use reads::Reader;
#[cfg(feature = "serve")]
pub(crate) use rebuild::MemberView;
use replication::Leader;
use serde::{Deserialize, Serialize};
use snapshots::Snapshot;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt::{self, Write};

/// An entry of the log.
pub type Entry<S = Kv> = common::LogEntry<Payload<S>>;
type Log<S> = common::Log<Payload<S>>;

/// The content of an entry.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(bound = "")]
pub enum Payload<S: StateMachine = Kv> {
    /// A new leader's first entry. When it is committed, the leader knows that all entries before it are.
    Noop,
    /// A client's command.
    Command(Command<S>),
    /// A configuration: the voters from this entry on.
    Members(Quorum),
}

impl<S: StateMachine> common::Payload for Payload<S> {
    fn config(&self) -> Option<&Quorum> {
        if let Self::Members(config) = self { Some(config) } else { None }
    }
}

/// A record on a server's disk.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(bound = "")]
pub enum Record<S: StateMachine = Kv> {
    /// The current term, and the vote in it.
    Vote {
        /// The current term.
        term: Term,
        /// The candidate that got the vote; `None` if the server has not voted.
        voted_for: Option<NodeId>,
    },
    /// These entries replace all entries from the index of the first one on.
    Entries(Vec<Entry<S>>),
    /// The state up to its index.
    Snapshot(Box<Snapshot<S>>),
}

type Out<'a, S> = Effects<'a, Message<S>, Record<S>>;

#[derive(Debug)]
enum Role<S: StateMachine> {
    Follower,
    /// Asks whether an election could be won.
    PreCandidate(BTreeSet<NodeId>),
    Candidate(BTreeSet<NodeId>),
    Leader(Box<Leader<S>>),
}

/// A server.
pub struct Server<S: StateMachine = Kv> {
    setup: Setup,
    options: Options,
    term: Term,
    voted_for: Option<NodeId>,
    /// The barrier that makes both durable.
    vote_saved: Barrier,
    rebuild: Option<rebuild::Rebuild>,
    notes_rebuilt: bool,
    log: Log<S>,
    snapshot: Snapshot<S>,
    commit: Index,
    applied: Index,
    store: Store<S>,
    is_on_disk: bool,
    is_sweep_scheduled: bool,
    /// The end of the log when the server started.
    recovered: Index,
    role: Role<S>,
    leader: Option<NodeId>,
    /// When it heard from a leader last, or started: it does not vote within an election timeout after this.
    heard: u64,
    /// A snapshot that is arriving: from which server, in which term, of which index.
    incoming: Assembly<(NodeId, Term, Index), Snapshot<S>>,
    /// Reads that wait for the leader's response.
    asked: BTreeMap<u64, Reader<S>>,
    /// Reads that wait for an index to be applied.
    ready: Vec<(Index, Reader<S>)>,
    step: Step<S>,
    /// Whether `step` lists the applied commands, for a process that contains this one.
    nested: bool,
}

/// The index of a command, the command and its result.
type Performed<S> = (Index, <S as StateMachine>::Command, <S as StateMachine>::Answer);

/// What happened in the last step, for the invariants.
#[derive(Debug, Default)]
struct Step<S: StateMachine> {
    started: bool,
    appended_from: Option<Index>,
    executed: Vec<Executed>,
    elected: bool,
    /// A follower acknowledged entries or a snapshot.
    acknowledged: Option<NodeId>,
    /// A client's read arrived: the client and the sequence number.
    asked: Option<(u16, u64)>,
    /// Reads that were answered from the store, and the last index applied to it.
    answered: Vec<(u16, u64, Index)>,
    /// See [`Server::applied`] and [`Server::readable`].
    applied: Vec<Performed<S>>,
    readable: Vec<u64>,
    restored: bool,
}

/// How reads are served.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Reads {
    ReadIndex,
    Lease,
    Follower,
}

#[derive(Debug)]
struct Options {
    /// The interval between a leader's heartbeats.
    heartbeat: u64,
    /// A follower that hears nothing for between once and twice this time starts an election, and no server votes within
    /// this time after it has heard from a leader.
    election: u64,
    reads: Reads,
    lease: u64,
    joint: bool,
    compaction: super::common::Compaction,
    piece: usize,
    pacing: Pacing,
    most_uncommitted: usize,
}

impl Options {
    fn new(setup: &Setup) -> Self {
        let number = |name| setup.number(&ABOUT, name);
        let (heartbeat, election) = (setup.time(&ABOUT, "heartbeat"), setup.time(&ABOUT, "election-timeout"));
        Self {
            heartbeat,
            election,
            reads: match setup.option(&ABOUT, "reads").as_str() {
                "lease" => Reads::Lease,
                "follower" => Reads::Follower,
                _ => Reads::ReadIndex,
            },
            lease: common::lease(setup, &ABOUT, election, setup.has(&mutants::LEASE_NO_MARGIN)),
            joint: setup.option(&ABOUT, "membership") != "single",
            compaction: super::common::Compaction::new(setup, number("snapshot-after")),
            piece: number("piece") as usize,
            pacing: Pacing::of(setup),
            most_uncommitted: number("most-uncommitted") as usize,
        }
    }
}

impl<S: StateMachine> Server<S> {
    /// A server of the system that is Raft, or of one like it with another state machine.
    pub fn new(setup: &Setup) -> Self {
        Self::with(setup, Quorum::new(setup.cluster.members()), false)
    }

    fn with(setup: &Setup, config: Quorum, nested: bool) -> Self {
        Self {
            setup: setup.clone(),
            options: Options::new(setup),
            term: 0,
            voted_for: None,
            vote_saved: Barrier(0),
            rebuild: None,
            notes_rebuilt: true,
            log: Log::new((0, 0), config.clone()),
            snapshot: Snapshot { index: 0, term: 0, config, store: Store::default() },
            commit: 0,
            applied: 0,
            store: Store::default(),
            is_on_disk: false,
            is_sweep_scheduled: false,
            recovered: 0,
            role: Role::Follower,
            leader: None,
            heard: 0,
            incoming: Assembly::default(),
            asked: BTreeMap::new(),
            ready: Vec::new(),
            step: Step::default(),
            nested,
        }
    }

    fn me(&self) -> NodeId {
        self.setup.me
    }

    /// The configuration in force: the latest one in the log, committed or not (§6).
    fn config(&self) -> &Quorum {
        if self.setup.has(&mutants::CONFIG_AT_COMMIT) { self.log.config_at(self.commit) } else { self.log.config().1 }
    }

    /// Whether these servers are a quorum.
    fn enough(&self, agrees: impl Fn(NodeId) -> bool) -> bool {
        common::enough(self.config(), self.setup.has(&mutants::HALF_MAJORITY), agrees)
    }

    /// The highest number that a quorum has reached.
    fn agreed(&self, reached: impl Fn(NodeId) -> u64) -> u64 {
        common::agreed(self.config(), self.setup.has(&mutants::HALF_MAJORITY), reached)
    }

    /// Persists the term and the vote.
    fn save_vote(&mut self, out: &mut Out<'_, S>) {
        let voted_for = self.stored_vote().filter(|_| !self.setup.has(&mutants::VOTE_NOT_PERSISTED));
        self.vote_saved = out.persist(vec![Record::Vote { term: self.term, voted_for }]);
    }

    /// Sends a message when everything written so far is durable.
    fn tell(&self, to: NodeId, message: Message<S>, out: &mut Out<'_, S>) {
        assert!(message.term() >= Some(self.term), "a message carries its sender's term");
        assert!(out.last_barrier() >= self.vote_saved, "term and vote are on disk before a message depends on them");
        out.send_after(out.last_barrier(), to, message);
    }

    fn start(&mut self, found: Recovered<Record<S>>, out: &mut Out<'_, S>) {
        for record in found.records {
            match record {
                Record::Vote { term, voted_for } => (self.term, self.voted_for) = (term, voted_for),
                Record::Snapshot(snapshot) => {
                    self.log = Log::new((snapshot.index, snapshot.term), snapshot.config.clone());
                    (self.commit, self.applied) = (snapshot.index, snapshot.index);
                    self.store = snapshot.store.clone();
                    self.options.compaction.done(&snapshot);
                    self.snapshot = *snapshot;
                }
                Record::Entries(entries) => {
                    for entry in entries {
                        if entry.index <= self.log.last().0 {
                            self.log.truncate(entry.index);
                        } else if entry.index > self.log.last().0 + 1 {
                            return out.halt("entries are missing in the log");
                        }
                        self.log.push(entry);
                    }
                }
            }
        }
        if let Err(why) = self.open_database(out) {
            return out.halt(why);
        }
        if self.log.last().1 > self.term {
            return out.halt("the log has entries of a later term than it knows");
        }
        self.log.recovered();
        self.recovered = self.log.last().0;
        self.resume_rebuild(out);
        (self.step.started, self.step.restored) = (true, true);
        self.step.appended_from = Some(self.log.base().0 + 1);
        self.heard = out.elapsed();
        self.await_election(out);
    }

    fn message(&mut self, from: NodeId, message: Message<S>, out: &mut Out<'_, S>) {
        if self.intercept(from, &message, out) {
            return;
        }
        if self.setup.has(&mutants::ANY_MESSAGE_RESETS_TIMER) {
            self.await_election(out);
        }
        if let Some(term) = message.term() {
            if term > self.term && !self.higher_term(from, term, &message, out) {
                return;
            }
            if term < self.term && !self.lower_term(from, &message, out) {
                return;
            }
        }
        match message {
            Message::Ask(ask) => self.ask(from, ask, out),
            Message::PreVote { term, last } => self.pre_vote(from, term, last, out),
            Message::PreVoted { term, granted } => self.pre_voted(from, granted && term == self.term + 1, out),
            Message::Vote { last, transfer, .. } => self.vote(from, last, transfer, out),
            Message::Voted { granted, .. } => self.voted(from, granted, out),
            Message::Heartbeat { commit, round, .. } => {
                self.follow(from, out);
                self.heard_beat(from, commit, round, out);
            }
            Message::Heartbeaten { round, .. } => self.heartbeaten(from, round, out),
            Message::Append { prev, entries, commit, .. } => {
                self.follow(from, out);
                self.append(from, prev, entries, commit, out);
            }
            Message::Appended { matched, .. } => self.appended(from, matched, out),
            Message::Rejected { prev, hint, .. } => self.rejected(from, prev, hint, out),
            Message::Install { piece, .. } => {
                self.follow(from, out);
                self.install(from, &piece, out);
            }
            Message::Installed { index, received, done, .. } => self.installed(from, index, received, done, out),
            Message::ReadIndex { id, .. } => self.read(Reader::Follower(from, id), out),
            Message::ReadIndexed { id, index, .. } => self.read_indexed(id, index, out),
            Message::TimeoutNow { .. } => self.timeout_now(out),
            Message::Reply(_) => {}
        }
        self.finish_rebuild(out);
    }

    /// A message of a later term: the server adopts the term. Returns whether to process the message.
    fn higher_term(&mut self, from: NodeId, term: Term, message: &Message<S>, out: &mut Out<'_, S>) -> bool {
        match message {
            // These carry a term that has not begun.
            Message::PreVote { .. } | Message::PreVoted { granted: true, .. } => true,
            // A server that lost its connection or was removed asks for votes although there is a leader.
            Message::Vote { transfer: false, .. } if self.is_sticky(out) => false,
            Message::Heartbeat { .. } | Message::Append { .. } | Message::Install { .. } => {
                self.become_follower(term, Some(from), out);
                true
            }
            _ if matches!(self.role, Role::Leader(_)) && self.setup.has(&mutants::NO_STEP_DOWN) => {
                (self.term, self.voted_for) = (term, None);
                self.save_vote(out);
                true
            }
            _ => {
                self.become_follower(term, None, out);
                true
            }
        }
    }

    /// A message of an earlier term: requests are answered with the present term, responses are outdated. Returns
    /// whether to process the message.
    fn lower_term(&mut self, from: NodeId, message: &Message<S>, out: &mut Out<'_, S>) -> bool {
        let term = self.term;
        match *message {
            Message::PreVote { .. } => self.tell(from, Message::PreVoted { term, granted: false }, out),
            Message::Vote { .. } => self.tell(from, Message::Voted { term, granted: false }, out),
            // The sender may lead the present term too, whose rounds it counts afresh. So this confirms none of them.
            Message::Heartbeat { .. } => self.tell(from, Message::Heartbeaten { term, round: 0 }, out),
            Message::Append { prev, .. } => {
                self.tell(from, Message::Rejected { term, prev: prev.0, hint: 0 }, out);
            }
            Message::Install { ref piece, .. } => {
                self.tell(from, Message::Installed { term, index: piece.of, received: 0, done: false }, out);
            }
            Message::Voted { .. } => return self.setup.has(&mutants::STALE_VOTE_COUNTED),
            Message::Appended { .. } => return self.setup.has(&mutants::STALE_APPEND_COUNTED),
            _ => {}
        }
        false
    }

    /// A request of a client.
    fn ask(&mut self, client: NodeId, ask: Ask<S>, out: &mut Out<'_, S>) {
        let here = matches!(self.role, Role::Leader(_));
        let anywhere = self.setup.has(&mutants::FOLLOWER_READ) || self.options.reads == Reads::Follower;
        let waiting = |out: &mut Out<'_, S>| Waiting::new(client, ask.sequence, out);
        match ask.request {
            Request::Read(key) if here || anywhere => {
                self.step.asked = Some((client.0, ask.sequence));
                self.read(Reader::Client(waiting(out), key), out);
            }
            Request::Members(members) if here => self.change_members(waiting(out), members, out),
            Request::Transfer(to) if here => self.transfer(waiting(out), to, out),
            request if here => self.propose_command(waiting(out), request, out),
            _ => redirect(client, ask.sequence, self.leader.filter(|leader| *leader != self.setup.me), out),
        }
    }
}

impl<S: StateMachine> Process for Server<S> {
    type Message = Message<S>;
    type Record = Record<S>;

    const ACKNOWLEDGMENTS: &'static [&'static str] = &["voted", "appended"];

    fn step(&mut self, input: NodeInput<Message<S>, Record<S>>, out: &mut Out<'_, S>) {
        self.step = Step::default();
        self.release_committed_keys();
        match input {
            NodeInput::Start(found) => self.start(found, out),
            NodeInput::Message { from, message } => self.message(from, message, out),
            NodeInput::Timer(Timer { name: "election", .. }) => self.election_timeout(out),
            NodeInput::Timer(Timer { name: "heartbeat", .. }) => self.heartbeat(out),
            NodeInput::Timer(Timer { name: "quorum", .. }) => self.check_quorum(out),
            NodeInput::Timer(Timer { name: "transfer", .. }) => self.end_transfer(out),
            NodeInput::Timer(Timer { name: "sweep", .. }) => self.sweep(out),
            NodeInput::Durable(barrier) => {
                self.log.passed(barrier);
                self.advance_commit(out);
            }
            NodeInput::Timer(_) | NodeInput::Invoke(_) | NodeInput::Blob { .. } => {}
        }
        self.schedule_sweep(out);
    }

    fn write_state(&self, to: &mut dyn Write) -> Option<fmt::Result> {
        let Self { term, voted_for, vote_saved, log, snapshot, commit, applied, store, role, .. } = self;
        let Self { leader, heard, incoming, asked, ready, .. } = self;
        let memory = (term, voted_for, vote_saved, log, snapshot, commit, applied, store);
        Some(write!(to, "{memory:?} {:?}", (role, leader, heard, incoming, asked, ready)))
    }

    fn message_name(message: &Message<S>) -> &'static str {
        message.name()
    }

    fn known_leader(&self) -> Option<NodeId> {
        self.leader
    }

    fn log_status(&self) -> Option<LogStatus> {
        let role = match self.role {
            Role::Follower => LogRole::Follower,
            Role::PreCandidate(_) | Role::Candidate(_) => LogRole::Candidate,
            Role::Leader(_) => LogRole::Leader,
        };
        Some(LogStatus { term: self.term, role, commit_index: self.commit, applied_index: self.applied })
    }

    fn roles(&self) -> Vec<String> {
        matches!(self.role, Role::Leader(_)).then(|| common::LEADER.0.to_owned()).into_iter().collect()
    }
}

/// The servers, clients and invariants of Raft on a state machine.
pub type Raft<S> = Algorithm<Server<S>, SessionClient<Message<S>, Record<S>>, Invariants<S>>;

fn client<S: StateMachine>(setup: &Setup) -> SessionClient<Message<S>, Record<S>> {
    let spread = setup.has(&mutants::FOLLOWER_READ) || Options::new(setup).reads == Reads::Follower;
    SessionClient::new(setup, spread)
}

/// Raft on a state machine.
pub const fn system<S: StateMachine>() -> Raft<S> {
    Algorithm { about: &ABOUT, server: Server::new, client, watch: Invariants::new }
}

/// The system `raft`: a key-value store with atomic operations on several keys.
pub static SYSTEM: Raft<common::multi_key::MultiKv> = system();
