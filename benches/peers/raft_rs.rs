//! The `raft` crate (tikv/raft-rs) as a system: with the clients, the key-value store and the options of this project's
//! Raft.
//!
//! The crate contains only the protocol. This file adds what its documentation asks of an application: it writes before it
//! sends, without blocking; it calls `tick`, takes snapshots and reports lost ones. A follower refers clients to the
//! leader, although the crate could forward their requests.

use causet_report::registry::Entry;
use causet_systems::algorithms::common::{
    self, Ask, ClientMessage, Command, Index, Kv, Proposals, Reply, Request, Result as Outcome, SessionClient,
    TOLERATED, Waiting, answer, redirect,
};
use causet_systems::node::{
    Algorithm, Barrier, Broken, Effects, NodeId, NodeInput, Process, Setup, SystemInfo, Timer, Watch,
};
use raft::eraftpb::{self, HardState, MessageType, Snapshot};
use raft::storage::{MemStorage, Storage};
use raft::{Config, GetEntriesContext, Progress, ProgressState, RaftState, RawNode, Ready, SnapshotStatus, StateRole};
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use std::collections::VecDeque;

/// The interval of ticks, in nanoseconds.
const TICK: u64 = 1_000_000;
const TIMER: Timer = Timer::new("tick");
/// A server keeps this many entries before its snapshot, as this project's Raft.
const TRAIL: Index = 16;
/// At most this many messages with entries are in flight to a follower, as in this project's Raft.
const WINDOW: usize = 8;
/// About 64 entries, as in this project's Raft.
const MESSAGE_BYTES: u64 = 64 * 24;

/// A protobuf message of the crate as part of our messages and records.
#[derive(Clone, Debug)]
pub struct Proto<T>(T);

impl<T: protobuf::Message> Serialize for Proto<T> {
    fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
        self.0.write_to_bytes().map_err(<S::Error as serde::ser::Error>::custom)?.serialize(to)
    }
}

impl<'de, T: protobuf::Message> Deserialize<'de> for Proto<T> {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        T::parse_from_bytes(&Vec::<u8>::deserialize(from)?).map(Self).map_err(serde::de::Error::custom)
    }
}

/// A message between servers, or between a client and a server.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    Ask(Ask),
    Reply(Reply),
    Raft(Proto<eraftpb::Message>),
}

impl ClientMessage for Message {
    type Machine = Kv;

    fn ask(ask: Ask, _: u64) -> Self {
        Self::Ask(ask)
    }

    fn reply(reply: Reply) -> Self {
        Self::Reply(reply)
    }

    fn into_reply(self) -> Option<(Reply, u64)> {
        if let Self::Reply(reply) = self { Some((reply, 0)) } else { None }
    }

    fn name(&self) -> &'static str {
        match self {
            Self::Ask(ask) => ask.request.name(),
            Self::Reply(_) => "reply",
            Self::Raft(_) => "raft",
        }
    }
}

/// What the crate wants to have on disk. The snapshot is empty unless a new one replaces the log.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Record {
    snapshot: Proto<Snapshot>,
    entries: Vec<Proto<eraftpb::Entry>>,
    state: Proto<HardState>,
}

/// The log and the last snapshot. `MemStorage` has the log, but no data in its snapshots.
struct Disk {
    log: MemStorage,
    snapshot: Snapshot,
}

impl Disk {
    fn write(&mut self, Record { snapshot, entries, state }: &Record) {
        let entries: Vec<eraftpb::Entry> = entries.iter().map(|entry| entry.0.clone()).collect();
        let mut log = self.log.wl();
        if !snapshot.0.is_empty() {
            self.snapshot = snapshot.0.clone();
            log.apply_snapshot(snapshot.0.clone()).expect("a snapshot is newer than the log");
        }
        log.append(&entries).expect("entries follow the log");
        log.set_hardstate(state.0.clone());
    }
}

impl Storage for Disk {
    fn initial_state(&self) -> raft::Result<RaftState> {
        self.log.initial_state()
    }

    fn entries(
        &self,
        low: u64,
        high: u64,
        most: impl Into<Option<u64>>,
        context: GetEntriesContext,
    ) -> raft::Result<Vec<eraftpb::Entry>> {
        self.log.entries(low, high, most, context)
    }

    fn term(&self, index: u64) -> raft::Result<u64> {
        self.log.term(index)
    }

    fn first_index(&self) -> raft::Result<u64> {
        self.log.first_index()
    }

    fn last_index(&self) -> raft::Result<u64> {
        self.log.last_index()
    }

    fn snapshot(&self, _: u64, _: u64) -> raft::Result<Snapshot> {
        Ok(self.snapshot.clone())
    }
}

type Out<'a> = Effects<'a, Message, Record>;

/// A server.
pub struct Server {
    setup: Setup,
    node: RawNode<Disk>,
    store: common::Store,
    applied: Index,
    /// The time of the last tick.
    ticked: u64,
    /// The role and the term, and the election timeout that was drawn for them.
    timeout: (StateRole, u64, usize),
    proposals: Proposals,
    /// Reads that wait for a quorum to confirm the leader, or for an entry to be applied. Each has a number.
    reads: Vec<(u64, Option<Index>, Waiting, String)>,
    last_read: u64,
    /// The parts of the log that are being written: the barrier, and the number of the `Ready`.
    writing: VecDeque<(Barrier, u64)>,
}

impl Server {
    fn new(setup: &Setup) -> Self {
        let voters: Vec<u64> = setup.cluster.members().map(number).collect();
        let log = MemStorage::new_with_conf_state((voters, Vec::new()));
        Self {
            setup: setup.clone(),
            node: node(setup, Disk { log, snapshot: Snapshot::default() }),
            store: common::Store::default(),
            applied: 0,
            ticked: 0,
            timeout: (StateRole::Follower, 0, 0),
            proposals: Proposals::default(),
            reads: Vec::new(),
            last_read: 0,
            writing: VecDeque::new(),
        }
    }

    fn option(&self, name: &str) -> u64 {
        self.setup.number(&ABOUT, name)
    }

    fn start(&mut self, records: &[Record]) {
        let disk = self.node.mut_store();
        records.iter().for_each(|record| disk.write(record));
        let disk = Disk { log: disk.log.clone(), snapshot: disk.snapshot.clone() };
        self.load(&disk.snapshot);
        self.node = node(&self.setup, disk);
    }

    fn load(&mut self, snapshot: &Snapshot) {
        self.applied = snapshot.get_metadata().index;
        if !snapshot.is_empty() {
            self.store = postcard::from_bytes(&snapshot.data).expect("a snapshot contains the store");
        }
    }

    /// Whether a received snapshot is not on disk yet.
    fn is_restoring(&self) -> bool {
        self.applied > self.node.raft.raft_log.persisted
    }

    fn ask(&mut self, client: NodeId, Ask { sequence, request }: Ask, out: &mut Out<'_>) {
        let raft = &self.node.raft;
        if raft.state != StateRole::Leader {
            let leader = raft.leader_id.checked_sub(1).map(|leader| NodeId(leader as u16));
            return redirect(client, sequence, leader, out);
        }
        let waiting = Waiting::new(client, sequence, out);
        match request {
            // The crate would ignore this read.
            Request::Read(_) if !raft.commit_to_current_term() => answer(waiting, Outcome::Busy, out),
            Request::Read(key) => {
                self.last_read += 1;
                self.reads.push((self.last_read, None, waiting, key));
                self.node.read_index(self.last_read.to_be_bytes().to_vec());
            }
            request => {
                let limits = (true, self.option("most-uncommitted") as usize);
                let Some(command) = self.proposals.admit(&self.store, waiting, request, limits, out) else { return };
                let data = postcard::to_vec(&command).expect("a command can be encoded");
                if self.node.propose(Vec::new(), data).is_err() {
                    return answer(waiting, Outcome::Busy, out);
                }
                let index = self.node.raft.raft_log.last_index();
                self.proposals.add(index, &command);
                self.proposals.wait(index, waiting);
            }
        }
    }

    /// The number of ticks until the crate does something.
    fn idle_ticks(&self) -> u64 {
        let raft = &self.node.raft;
        let ticks = match raft.state {
            StateRole::Leader => {
                let check = raft.election_timeout() - raft.election_elapsed;
                check.min(raft.heartbeat_timeout() - raft.heartbeat_elapsed())
            }
            _ => raft.randomized_election_timeout().saturating_sub(raft.election_elapsed),
        };
        ticks.max(1) as u64
    }

    /// Makes up for the ticks since the last step. Each step of a slow server takes time, so there are none for ticks at
    /// which nothing happens. After a pause, missed ticks are skipped.
    fn tick(&mut self, now: u64) {
        let passed = (now - self.ticked) / TICK;
        self.ticked += passed * TICK;
        // An election would fail: the crate expects that all entries before the log are applied.
        let ticks = if self.is_restoring() { 0 } else { passed.min(self.idle_ticks()) };
        for _ in 0..ticks {
            self.node.tick();
        }
    }

    /// The crate draws election timeouts from the thread's random numbers. Replaces them by ones that the seed determines.
    fn draw_timeout(&mut self, out: &mut Out<'_>) {
        let raft = &mut self.node.raft;
        let least = raft.election_timeout();
        if (self.timeout.0, self.timeout.1) != (raft.state, raft.term) || self.timeout.2 == 0 {
            self.timeout = (raft.state, raft.term, least + out.random().below(least as u64) as usize);
        }
        raft.set_randomized_election_timeout(self.timeout.2);
    }

    /// Does what the crate asks for, in the order of its documentation.
    fn work(&mut self, out: &mut Out<'_>) {
        self.draw_timeout(out);
        while self.node.has_ready() {
            let mut ready = self.node.ready();
            self.change_role(&ready, out);
            for message in ready.take_messages() {
                self.send(message, None, out);
            }
            if !ready.snapshot().is_empty() {
                self.load(ready.snapshot());
            }
            self.apply(&ready.take_committed_entries(), out);
            for read in ready.take_read_states() {
                let id = read.request_ctx.try_into().map_or(0, u64::from_be_bytes);
                self.reads.iter_mut().filter(|of| of.0 == id).for_each(|of| of.1 = Some(read.index));
            }
            let (number, writes) = (ready.number(), ready.must_sync());
            if writes {
                let entries = ready.take_entries().into_iter().map(Proto).collect();
                let state = Proto(self.node.raft.hard_state());
                let record = Record { snapshot: Proto(ready.snapshot().clone()), entries, state };
                self.node.mut_store().write(&record);
                self.writing.push_back((out.persist(vec![record]), number));
            }
            for message in ready.take_persisted_messages() {
                self.send(message, Some(out.last_barrier()), out);
            }
            self.node.advance_append_async(ready);
            if self.writing.is_empty() {
                self.node.on_persist_ready(number);
            }
            if !self.is_restoring() {
                self.node.advance_apply_to(self.applied);
            }
        }
        self.snapshot_if_due(out);
        let applied = self.applied;
        for (_, _, waiting, key) in self.reads.extract_if(.., |of| of.1.is_some_and(|index| index <= applied)) {
            answer(waiting, Outcome::Done(self.store.read(&key)), out);
        }
    }

    /// A server that does not lead any more sends its clients to the new leader.
    fn change_role(&mut self, ready: &Ready, out: &mut Out<'_>) {
        let Some(state) = ready.ss() else { return };
        if state.raft_state == StateRole::Leader {
            return out.note("elected", [("term", self.node.raft.term.into())]);
        }
        let leader = state.leader_id.checked_sub(1).map(|leader| NodeId(leader as u16));
        let reads = std::mem::take(&mut self.reads).into_iter().map(|(_, _, waiting, _)| waiting);
        for waiting in std::mem::take(&mut self.proposals).into_waiting().chain(reads) {
            answer(waiting, Outcome::Redirect(leader), out);
        }
    }

    fn send(&self, message: eraftpb::Message, after: Option<Barrier>, out: &mut Out<'_>) {
        let to = NodeId(message.to as u16 - 1);
        if message.get_msg_type() == MessageType::MsgSnapshot {
            out.set_timer(Timer::keyed("snapshot", message.to), 2 * self.setup.time(&ABOUT, "heartbeat"));
        }
        let message = Message::Raft(Proto(message));
        match after {
            Some(barrier) => out.send_after(barrier, to, message),
            None => out.send(to, message),
        }
    }

    fn apply(&mut self, entries: &[eraftpb::Entry], out: &mut Out<'_>) {
        for entry in entries {
            self.applied = entry.index;
            self.proposals.committed(entry.index);
            // A new leader's first entry is empty.
            if entry.data.is_empty() {
                continue;
            }
            let command: Command = postcard::from_bytes(&entry.data).expect("an entry contains a command");
            let done = self.store.apply(&command);
            if let Some(waiting) = self.proposals.performed(entry.index)
                && let common::Applied::Now(result) | common::Applied::Before(result) = done
            {
                answer(waiting, Outcome::Done(result), out);
            }
        }
    }

    /// Replaces the log by a snapshot as often as this project's Raft, and keeps as many entries before it.
    fn snapshot_if_due(&mut self, out: &mut Out<'_>) {
        let raft = &self.node.raft;
        let index = self.applied;
        if index < raft.store().snapshot.get_metadata().index + self.option("snapshot-after") {
            return;
        }
        let data = postcard::to_vec(&self.store).expect("the store can be encoded").into();
        let mut snapshot = Snapshot { data, ..Snapshot::default() };
        let about = snapshot.mut_metadata();
        (about.index, about.term) = (index, raft.raft_log.term(index).expect("an applied entry has a term"));
        about.set_conf_state(raft.prs().conf().to_conf_state());
        let entries = raft.raft_log.entries(index + 1, None, GetEntriesContext::empty(false));
        let entries = entries.expect("entries after an applied one are in the log").into_iter().map(Proto).collect();
        let state = Proto(raft.hard_state());
        let needed = |of: &Progress| match of.state {
            ProgressState::Snapshot => of.pending_snapshot,
            _ if of.recent_active => of.matched,
            _ => index,
        };
        let leads = raft.state == StateRole::Leader;
        let needed = raft.prs().iter().filter(|_| leads).map(|(_, of)| needed(of)).min();
        let from = needed.unwrap_or(index).min(index.saturating_sub(TRAIL));
        let disk = self.node.mut_store();
        disk.log.wl().compact(from).expect("the log can be cut before an applied entry");
        disk.snapshot = snapshot.clone();
        out.rewrite(vec![Record { snapshot: Proto(snapshot), entries, state }]);
    }
}

/// The number of a server in the crate, where 0 means none.
fn number(node: NodeId) -> u64 {
    u64::from(node.0) + 1
}

fn node(setup: &Setup, disk: Disk) -> RawNode<Disk> {
    let ticks = |option| (setup.time(&ABOUT, option) / TICK) as usize;
    let config = Config {
        id: number(setup.me),
        heartbeat_tick: ticks("heartbeat"),
        election_tick: ticks("election-timeout"),
        applied: disk.snapshot.get_metadata().index,
        max_size_per_msg: MESSAGE_BYTES,
        max_inflight_msgs: WINDOW,
        check_quorum: true,
        pre_vote: true,
        ..Config::default()
    };
    let silent = slog::Logger::root(slog::Discard, slog::o!());
    RawNode::new(&config, disk, &silent).expect("the configuration is valid")
}

impl Process for Server {
    type Message = Message;
    type Record = Record;

    fn step(&mut self, input: NodeInput<Message, Record>, out: &mut Out<'_>) {
        if !matches!(input, NodeInput::Start(_)) {
            self.tick(out.elapsed());
        }
        match input {
            NodeInput::Start(found) => {
                self.start(&found.records);
                self.ticked = out.elapsed();
            }
            // The crate relies on the application to say that a snapshot did not arrive. It ignores this if it did.
            NodeInput::Timer(Timer { name: "snapshot", key, .. }) => {
                self.node.report_snapshot(key, SnapshotStatus::Failure);
            }
            NodeInput::Message { from, message: Message::Ask(ask) } => self.ask(from, ask, out),
            // An error means that the message was ignored.
            NodeInput::Message { message: Message::Raft(message), .. } => drop(self.node.step(message.0)),
            NodeInput::Durable(barrier) => {
                while let Some((_, number)) = self.writing.pop_front_if(|(of, _)| *of <= barrier) {
                    self.node.on_persist_ready(number);
                }
                if !self.is_restoring() {
                    self.node.advance_apply_to(self.applied);
                }
            }
            _ => {}
        }
        self.work(out);
        let next = self.ticked + self.idle_ticks() * TICK;
        // If a clock runs fast, rounding can end a timer just before the tick. Without a minimum, time would stand still.
        out.set_timer(TIMER, (next - out.elapsed()).max(1000));
    }

    fn message_name(message: &Message) -> &'static str {
        message.name()
    }

    fn roles(&self) -> Vec<String> {
        let leads = self.node.raft.state == StateRole::Leader;
        leads.then(|| common::LEADER.0.to_owned()).into_iter().collect()
    }
}

/// Checks that all servers catch up, as the checks of this project's Raft.
pub struct CatchingUp;

impl Watch<Server> for CatchingUp {
    fn after(&mut self, _: NodeId, _: &Server) -> Result<(), Broken> {
        Ok(())
    }

    fn unsettled(&self, live: &[(NodeId, &Server)]) -> Option<String> {
        let leaders = live.iter().map(|(_, server)| &server.node.raft).filter(|raft| raft.state == StateRole::Leader);
        let Some(leader) = leaders.max_by_key(|raft| raft.term) else { return Some("there is no leader".to_owned()) };
        let last = leader.raft_log.last_index();
        let (node, of) = live.iter().find(|(_, server)| server.applied < last)?;
        Some(format!("server {} has applied {} of {last} entries", node.0 + 1, of.applied))
    }
}

static ABOUT: SystemInfo = SystemInfo {
    entry: Entry { id: "raft-rs", summary: "the `raft` crate of TiKV", documentation: "", example: "" },
    invariants: &[],
    mutants: &[],
    tolerates: TOLERATED,
    triggers: &[],
    reconfigure: |_, _, _| None,
    ..*causet_systems::algorithms::raft::SYSTEM.about
};

/// The system.
pub static SYSTEM: Algorithm<Server, SessionClient<Message, Record>, CatchingUp> = Algorithm {
    about: &ABOUT,
    server: Server::new,
    client: |setup| SessionClient::new(setup, false),
    watch: |_| CatchingUp,
};
