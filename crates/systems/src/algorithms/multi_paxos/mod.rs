//! Multi-Paxos: a replicated log in which each slot is an instance of Paxos. The leader does phase 1 once for all
//! slots. On top of the log is a key-value store.
//!
//! Follows Lamport, "The Part-Time Parliament" (1998) and "Paxos Made Simple" (2001), cited as S§; Lamport, Malkhi and
//! Zhou, "Reconfiguring a State Machine" (2010), for α, cited as R§, and "Vertical Paxos" (2009) for servers that have
//! left; Chandra, Griesemer and Redstone, "Paxos Made Live" (2007), cited as L§, for leases, snapshots and catching up.
//! Modules: `phase_one` (elections and promises, S§2.2 and S§3), `phase_two` (proposals, no-ops, batches, the window of
//! α), `acceptor` (durable promises and acceptances), `learner` (applies chosen values in order; catching up), `reads`
//! (through the log, or by lease L§5.2), `snapshots` (L§5.1), `members` (R§4), `rebuild` (after the loss of a disk).
//!
//! Deviations:
//! - Acceptances go to the leader. Its next messages say up to which slot everything is chosen. A server that accepted
//!   a value in the leader's ballot then knows that it is chosen; other servers ask for it.
//! - A promise covers all slots from one on, also those of later configurations. A leader asks the new members for
//!   their promises before it proposes in their slots.
//! - A candidate asks the other servers first and gives its own promise last, so that a server that is cut off does not
//!   bind itself to ballots that no quorum will accept.
//! - A leader that is refused because of a higher ballot repeats phase 1 with a higher one at once (L§5.2 does this
//!   from time to time).
//! - A server that has answered a heartbeat or given a promise gives none to another server for an election timeout.
//!   Leases rely on this.
//! - A server that receives a message about a slot that it knows to be decided says so, and the sender fetches the
//!   value.
//! - A configuration is proposed when a quorum of it has nearly caught up. A server that has left continues as acceptor
//!   of the earlier slots until the others have learned them.
//! - Sessions begin with a client's first request and do not expire.

mod about;
mod acceptor;
mod invariants;
mod learner;
mod members;
mod message;
mod mutants;
mod phase_one;
mod phase_two;
mod reads;
mod rebuild;
mod snapshots;

use super::common::rebuild::Rebuild;
use super::common::{
    self, Ask, Assembly, Ballot, ClientMessage, Command, Executed, Kv, Outgoing, Pacing, Reader, Request, Result,
    SessionClient, StateMachine, Waiting, redirect,
};
use crate::node::{
    Algorithm, Barrier, Effects, LogRole, LogStatus, MILLISECOND, NodeId, NodeInput, Process, Quorum, Recovered, Setup,
    Timer,
};
use about::ABOUT;
use acceptor::Acceptor;
use learner::{Learner, Snapshot};
use members::Change;
pub use message::Message;
use phase_one::PhaseOne;
use phase_two::{Peer, Proposal, Wanted};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, VecDeque};

/// The state of a leader. It is lost when the leadership ends.
#[derive(Default)]
pub struct Leader<S: StateMachine> {
    pub phase: PhaseOne<S>,
    /// The next slot for a proposal.
    pub next: Slot,
    /// Proposals that are not known to be chosen.
    pub open: BTreeMap<Slot, Proposal<S>>,
    /// Requests that wait for a slot, and their size.
    pub queue: VecDeque<Wanted<S>>,
    pub queued: usize,
    /// Clients whose commands wait or are proposed.
    pub waiting: BTreeMap<NodeId, Waiting>,
    /// Reads, by the slot that has to be applied first.
    pub reads: BTreeMap<Slot, Vec<Reader<S>>>,
    pub peers: BTreeMap<NodeId, Peer>,
    /// The last round of heartbeats, and when each was sent.
    pub round: u64,
    pub sent: VecDeque<(u64, u64)>,
    pub change: Option<Change>,
}

/// The interval between a leader's heartbeats.
const HEARTBEAT: u64 = 50 * MILLISECOND;
/// A server that hears nothing for between once and twice this time starts phase 1, and no server gives a promise
/// within this time after it has heard from a leader.
const ELECTION: u64 = 150 * MILLISECOND;

/// A position in the log, from 1: an instance of Paxos.
pub type Slot = u64;

/// The value that is chosen for a slot.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(bound = "")]
pub enum SlotValue<S: StateMachine = Kv> {
    /// Fills a hole, serves a read, or helps a configuration to come into force.
    Noop,
    Commands(Vec<Command<S>>),
    /// The acceptors from α slots later on.
    Members(Quorum),
}

/// A record on a server's disk.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(bound = "")]
pub enum Record<S: StateMachine = Kv> {
    /// The server has used this round.
    Round(u64),
    /// The acceptor has promised this ballot.
    Promised(Ballot),
    /// The acceptor has accepted this value.
    Accepted { slot: Slot, ballot: Ballot, value: SlotValue<S> },
    /// The state up to its slot.
    Snapshot(Box<Snapshot<S>>),
}

type Out<'a, S> = Effects<'a, Message<S>, Record<S>>;

enum Role<S: StateMachine> {
    Follower,
    /// Collects promises.
    Candidate(Box<PhaseOne<S>>),
    Leader(Box<Leader<S>>),
}

/// A server: acceptor, learner and, at times, leader.
pub struct Server<S: StateMachine = Kv> {
    setup: Setup,
    options: Options,
    /// The highest round that it has used or seen.
    round: u64,
    acceptor: Acceptor<S>,
    learner: Learner<S>,
    role: Role<S>,
    /// The present leader, as far as is known.
    leader: Option<NodeId>,
    /// The first slot of the last request for missing values, and when it was sent.
    fetched: (Slot, u64),
    /// Snapshots in transfer, by receiver, and when the receiver was heard from last.
    outgoing: BTreeMap<NodeId, (Outgoing, u64)>,
    /// A snapshot that is arriving: from which server, and its slot.
    incoming: Assembly<(NodeId, Slot), Snapshot<S>>,
    /// The last durable barrier.
    durable: Barrier,
    /// Messages of this server to itself, delivered when their barriers are durable.
    own: VecDeque<(Barrier, Message<S>)>,
    rebuild: Rebuild<Record<S>>,
    step: Step<S>,
}

/// What happened in the last step, for the invariants.
#[derive(Debug, Default)]
struct Step<S: StateMachine> {
    started: bool,
    /// The learner was replaced by a snapshot of this slot.
    restored: Option<Slot>,
    elected: Option<Ballot>,
    /// Proposals of the leader.
    proposed: Vec<(Slot, Ballot, SlotValue<S>)>,
    /// Values that the leader has counted as chosen.
    chosen: Vec<(Slot, Ballot, SlotValue<S>)>,
    /// Acceptances that became durable.
    stored: Vec<(Slot, Ballot)>,
    applied: Vec<(Slot, SlotValue<S>)>,
    executed: Vec<Executed>,
}

#[derive(Debug)]
struct Options {
    lease: Option<u64>,
    alpha: u64,
    compaction: super::common::Compaction,
    piece: usize,
    pacing: Pacing,
    most_waiting: usize,
}

impl Options {
    fn new(setup: &Setup) -> Self {
        let number = |name| setup.number(&ABOUT, name);
        let lease = common::lease(setup, &ABOUT, ELECTION, setup.has(&mutants::LEASE_NO_MARGIN));
        Self {
            lease: (setup.option(&ABOUT, "reads") == "lease").then_some(lease),
            alpha: number("alpha"),
            compaction: super::common::Compaction::new(setup, number("snapshot-after")),
            piece: number("piece") as usize,
            pacing: Pacing::of(setup),
            most_waiting: number("most-waiting") as usize,
        }
    }
}

impl<S: StateMachine> Server<S> {
    fn new(setup: &Setup) -> Self {
        let options = Options::new(setup);
        Self {
            setup: setup.clone(),
            round: 0,
            acceptor: Acceptor::default(),
            learner: Learner::new(Snapshot::first(Quorum::new(setup.cluster.members()))),
            role: Role::Follower,
            leader: None,
            fetched: (0, 0),
            outgoing: BTreeMap::new(),
            incoming: Assembly::default(),
            durable: Barrier(0),
            own: VecDeque::new(),
            rebuild: Rebuild::new(setup, setup.has_lost_disk(), options.piece),
            options,
            step: Step::default(),
        }
    }

    fn me(&self) -> NodeId {
        self.setup.me
    }

    /// Whether these servers are a quorum of a configuration.
    fn enough(&self, config: &Quorum, agrees: impl Fn(NodeId) -> bool) -> bool {
        common::enough(config, self.setup.has(&mutants::HALF_MAJORITY), agrees)
    }

    /// Sends a message, possibly to this server itself, when everything written so far is durable.
    fn tell(&mut self, to: NodeId, message: Message<S>, out: &mut Out<'_, S>) {
        self.tell_after(out.last_barrier(), to, message, out);
    }

    fn tell_after(&mut self, barrier: Barrier, to: NodeId, message: Message<S>, out: &mut Out<'_, S>) {
        if to == self.me() {
            self.own.push_back((barrier, message));
        } else {
            out.send_after(barrier, to, message);
        }
    }

    /// Delivers the messages of this server to itself.
    fn hear_own(&mut self, out: &mut Out<'_, S>) {
        while let Some((_, message)) = self.own.pop_front_if(|(barrier, _)| *barrier <= self.durable) {
            self.message(self.me(), message, out);
        }
    }

    fn start(&mut self, found: Recovered<Record<S>>, out: &mut Out<'_, S>) {
        for record in found.records {
            match record {
                Record::Round(_) if self.setup.has(&mutants::BALLOT_REUSE) => {}
                Record::Round(round) => self.round = self.round.max(round),
                Record::Promised(_) if self.setup.has(&mutants::FORGET_PROMISE) => {}
                Record::Promised(ballot) => self.acceptor.promised = self.acceptor.promised.max(ballot),
                Record::Accepted { slot, ballot, value } => {
                    self.acceptor.recover(slot, ballot, value, !self.setup.has(&mutants::FORGET_PROMISE));
                    self.step.stored.push((slot, ballot));
                }
                Record::Snapshot(snapshot) => {
                    self.acceptor.trim(snapshot.slot);
                    self.options.compaction.done(&snapshot);
                    self.learner = Learner::new(*snapshot);
                }
            }
        }
        if !self.setup.has(&mutants::BALLOT_REUSE) {
            // This server itself would refuse a lower ballot.
            self.round = self.round.max(self.acceptor.promised.round);
        }
        self.step.started = true;
        self.acceptor.lease.heard = out.elapsed();
        self.await_election(out);
    }

    fn message(&mut self, from: NodeId, message: Message<S>, out: &mut Out<'_, S>) {
        match message {
            Message::Ask(ask) => self.ask(from, ask, out),
            Message::Prepare { ballot, first, resigned } => self.prepare(from, ballot, first, resigned, out),
            Message::Promise { ballot, accepted, trimmed } => self.promised(from, ballot, accepted, trimmed, out),
            Message::Accept { ballot, slot, value, chosen } => self.accept(from, (ballot, slot, value), chosen, out),
            Message::Accepted { ballot, slot } => self.accepted(from, ballot, slot, out),
            Message::Refused { ballot, promised } => self.refused(ballot, promised, out),
            Message::Heartbeat { ballot, chosen, round } => self.heard_beat(from, ballot, chosen, round, out),
            Message::Heartbeaten { ballot, round, learned } => self.heartbeaten(from, ballot, round, learned, out),
            Message::Known { chosen } if chosen > self.learner.prefix => self.fetch(from, out),
            Message::Fetch { first } => self.serve(from, first, out),
            Message::Learned { first, values, chosen } => self.learned(from, first, values, chosen, out),
            Message::Install(piece) => self.install(from, &piece, out),
            Message::Installed { slot, received, done } => self.installed(from, slot, received, done, out),
            Message::TakeOver { resigned } => self.take_over(resigned, out),
            Message::Known { .. } | Message::Reply(_) | Message::Rebuild(_) => {}
        }
    }

    /// A request of a client.
    fn ask(&mut self, client: NodeId, ask: Ask<S>, out: &mut Out<'_, S>) {
        if !matches!(self.role, Role::Leader(_)) {
            return redirect(client, ask.sequence, self.leader.filter(|leader| *leader != self.setup.me), out);
        }
        let waiting = Waiting::new(client, ask.sequence, out);
        match ask.request {
            Request::Read(key) => self.read(waiting, key, out),
            Request::Members(members) => self.change_members(waiting, members, out),
            Request::Transfer(to) => self.transfer(waiting, to, out),
            request => self.command(waiting, request, out),
        }
    }

    fn input(&mut self, input: NodeInput<Message<S>, Record<S>>, out: &mut Out<'_, S>) {
        match input {
            NodeInput::Start(found) => self.start(found, out),
            NodeInput::Message { from, message } => self.message(from, message, out),
            NodeInput::Timer(Timer { name: "election", .. }) => self.election_timeout(out),
            NodeInput::Timer(Timer { name: "heartbeat", .. }) => self.heartbeat(out),
            NodeInput::Timer(Timer { name: "quorum", .. }) => self.check_quorum(out),
            NodeInput::Durable(barrier) => {
                self.durable = barrier;
                self.step.stored = self.acceptor.passed(barrier);
            }
            NodeInput::Timer(_) | NodeInput::Invoke(_) | NodeInput::Blob { .. } => {}
        }
        self.hear_own(out);
    }
}

impl<S: StateMachine> Process for Server<S> {
    type Message = Message<S>;
    type Record = Record<S>;

    const ACKNOWLEDGMENTS: &'static [&'static str] = &["promise", "accepted"];

    fn step(&mut self, input: NodeInput<Message<S>, Record<S>>, out: &mut Out<'_, S>) {
        self.step = Step::default();
        common::rebuild::step(self, input, out);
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
            Role::Candidate(_) => LogRole::Candidate,
            Role::Leader(_) => LogRole::Leader,
        };
        // A slot is applied in the step in which all slots up to it are known to be chosen.
        let prefix = self.learner.prefix;
        Some(LogStatus { term: self.acceptor.promised.round, role, commit_index: prefix, applied_index: prefix })
    }

    fn roles(&self) -> Vec<String> {
        matches!(self.role, Role::Leader(_)).then(|| common::LEADER.0.to_owned()).into_iter().collect()
    }
}

/// The system.
pub static SYSTEM: Algorithm<Server, SessionClient<Message, Record>, invariants::Invariants> = Algorithm {
    about: &ABOUT,
    server: Server::new,
    client: |setup| SessionClient::new(setup, false),
    watch: |setup| invariants::Invariants::new(setup, &Options::new(setup)),
};
