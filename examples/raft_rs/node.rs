//! One incarnation of a server: it feeds events to a `RawNode`, and carries out each `Ready`.
//!
//! Writes are asynchronous, as in the crate's documentation of `advance_append_async`. The node keeps working while its
//! disk is busy, and holds back only the messages that depend on a write.

use crate::invariants;
use crate::kv::{self, Command, Operation, Registers};
use crate::lockstep::{Caller, Event, Host, Init, WriteId};
use crate::storage::{LogStore, Record, protobuf_text};
use crate::switches::Switches;
use raft::prelude::{Config, Entry, Message, MessageType, RawNode, Ready, Snapshot, SnapshotStatus};
use raft::{INVALID_ID, ReadState, StateRole};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::collections::VecDeque;
use std::{io, mem};

const TICK_TIMER: &str = "tick";
const TICK_MS: u64 = 25;
const HEARTBEAT_TICKS: usize = 2;
/// An election timeout is 150 to 275 ms, so that the 5 s of faults in a run have room for several elections.
const ELECTION_TICKS: usize = 6;

/// Its key is the follower to which the snapshot was sent.
const SNAPSHOT_TIMER: &str = "snapshot";
const SNAPSHOT_TIMEOUT_MS: u64 = 100;

/// Far fewer than in production, so that a short partition is enough to make a follower need a snapshot.
const ENTRIES_PER_SNAPSHOT: u64 = 30;
const MAX_MESSAGE_BYTES: u64 = 1 << 20;

/// A message between nodes. The receiver needs only `message`; the other fields make Causet's reports readable.
#[derive(Serialize, Deserialize)]
struct PeerMessage {
    r#type: String,
    term: u64,
    #[serde(with = "protobuf_text")]
    message: Message,
}

/// A `Ready` that waits for the disk.
struct PendingReady {
    number: u64,
    needs: WriteId,
    messages: Vec<Message>,
}

pub struct Node {
    raw: RawNode<LogStore>,
    host: Host,
    switches: Switches,
    seed: u64,

    registers: Registers,
    applied_index: u64,
    /// Reads that the leader has confirmed, and that wait until their index is applied.
    pending_reads: Vec<ReadState>,

    pending_readies: VecDeque<PendingReady>,
    /// The latest write for which the crate has demanded a sync.
    required_write: WriteId,
    durable_write: WriteId,
}

impl Node {
    pub fn recover(mut host: Host, init: &Init, switches: Switches) -> Self {
        let voters = init.node_ids.iter().map(|name| raft_id(name)).collect();
        let mut store = LogStore::new(voters, switches);
        for record in &init.records {
            store.apply(&Record::deserialize(record).expect("an earlier incarnation wrote this record"));
        }

        // The state machine restarts from the snapshot, and the crate delivers the later entries again.
        let registers = registers_in(store.latest_snapshot());
        let applied_index = store.snapshot_index();

        let config = Config {
            id: raft_id(&init.node_id),
            election_tick: ELECTION_TICKS,
            heartbeat_tick: HEARTBEAT_TICKS,
            applied: applied_index,
            max_size_per_msg: MAX_MESSAGE_BYTES,
            ..Config::default()
        };
        let logger = slog::Logger::root(slog::Discard, slog::o!());
        let raw = RawNode::new(&config, store, &logger).expect("the configuration is valid");

        invariants::on_recovery(&mut host, &raw.raft);
        host.set_timer(TICK_TIMER, 0, TICK_MS);

        Self {
            raw,
            host,
            switches,
            seed: init.seed,
            registers,
            applied_index,
            pending_reads: Vec::new(),
            pending_readies: VecDeque::new(),
            required_write: WriteId::default(),
            durable_write: WriteId::default(),
        }
    }

    pub fn handle(&mut self, event: Event) {
        match event {
            // The network never says whether a snapshot has arrived, so assume the worst. If the follower has
            // acknowledged it by now, the crate ignores this report.
            Event::Timer { name, key } if name == SNAPSHOT_TIMER => {
                self.raw.report_snapshot(key, SnapshotStatus::Failure);
            }
            Event::Timer { .. } => self.tick(),
            Event::Durable(write) => self.durable_write = write,
            Event::Request { caller, body } => self.submit(caller, body),
            Event::Peer { body } => {
                let PeerMessage { message, .. } = serde_json::from_value(body).expect("a peer sent this message");
                match self.raw.step(message) {
                    // A forwarded proposal may find no leader. Its client times out.
                    Ok(()) | Err(raft::Error::ProposalDropped) => {}
                    Err(error) => panic!("the crate rejected a peer's message: {error}"),
                }
            }
        }
    }

    /// Does all the work that the step's event has made possible.
    pub fn finish_step(&mut self) -> io::Result<()> {
        self.release_durable_readies();
        while self.raw.has_ready() {
            self.handle_ready();
            self.release_durable_readies();
        }
        self.answer_reads();

        self.host.done(match self.raw.raft.state {
            StateRole::Leader => "leader",
            StateRole::Follower => "follower",
            StateRole::Candidate | StateRole::PreCandidate => "candidate",
        })
    }

    fn tick(&mut self) {
        self.host.set_timer(TICK_TIMER, 0, TICK_MS);
        if self.is_installing_snapshot() && !self.switches.tick_during_snapshot {
            return;
        }

        // The crate draws its election timeouts from `thread_rng`, so no run could be replayed. Only `tick` reads the
        // timeout, so it is enough to overwrite it here.
        let timeout = election_timeout(self.seed, self.raw.raft.term);
        self.raw.raft.set_randomized_election_timeout(timeout);
        self.raw.tick();
    }

    /// Whether a snapshot from the leader is in the store, but not yet durable.
    ///
    /// An election timeout in this state panics in raft 0.7.0. Before it campaigns, `Raft::hup` reads the entries after
    /// the applied index, and the snapshot has replaced them. The applied index can't move past them either, because
    /// `advance_apply_to` panics beyond the persisted index. The crate's maintainers have not confirmed that this is a
    /// bug. To see it, run `causet simulate --replay examples/raft_rs/election-panic.toml`.
    fn is_installing_snapshot(&self) -> bool {
        self.raw.raft.raft_log.applied < self.raw.store().snapshot_index()
    }

    /// Passes a client's request to the crate, which forwards it to the leader.
    fn submit(&mut self, caller: Caller, body: Value) {
        if self.raw.raft.leader_id == INVALID_ID {
            self.host.reply(&caller, kv::unavailable());
            return;
        }

        let operation = serde_json::from_value(body).expect("the workload is `lin-kv`");
        let command = Command { caller, origin: self.raw.raft.id, operation };
        let bytes = serde_json::to_vec(&command).expect("a command is JSON");

        if let Operation::Read { .. } = operation {
            // The caller makes these bytes unique, as the crate requires of a read's context.
            self.raw.read_index(bytes);
        } else if self.raw.propose(Vec::new(), bytes).is_err() {
            self.host.reply(&command.caller, kv::unavailable());
        }
    }

    fn handle_ready(&mut self) {
        let mut ready = self.raw.ready();
        if ready.ss().is_some_and(|soft_state| soft_state.raft_state == StateRole::Leader) {
            invariants::on_elected(&mut self.host, &self.raw.raft);
        }

        // A leader may replicate entries while it writes them. All other messages must wait for the disk.
        self.send(ready.take_messages());
        if self.switches.send_early {
            self.send(ready.take_persisted_messages());
        }
        self.persist(&ready);
        self.pending_readies.push_back(PendingReady {
            number: ready.number(),
            // A `Ready` without a write of its own may still acknowledge the entries of an earlier one.
            needs: self.required_write,
            messages: ready.take_persisted_messages(),
        });

        if !ready.snapshot().is_empty() {
            self.install(ready.snapshot());
        }
        for entry in ready.take_committed_entries() {
            self.apply(&entry);
        }
        self.pending_reads.extend(ready.take_read_states());

        self.raw.advance_append_async(ready);
        self.advance_apply();
        self.compact_if_due();
    }

    /// Starts one atomic write with everything that a `Ready` wants stored.
    fn persist(&mut self, ready: &Ready) {
        let mut records = Vec::new();
        if !ready.snapshot().is_empty() {
            records.push(Record::Snapshot(ready.snapshot().clone()));
        }
        records.extend(ready.entries().iter().cloned().map(Record::Entry));
        records.extend(ready.hs().cloned().map(Record::HardState));
        if records.is_empty() {
            return;
        }

        for record in &records {
            self.raw.mut_store().apply(record);
        }
        let write = self.host.append(&records);
        if ready.must_sync() {
            self.required_write = write;
        }
    }

    fn release_durable_readies(&mut self) {
        while let Some(ready) = self.pending_readies.pop_front_if(|ready| ready.needs <= self.durable_write) {
            self.raw.on_persist_ready(ready.number);
            self.advance_apply();
            self.send(ready.messages);
        }
    }

    /// The crate rejects an applied index beyond the persisted one, which is where a received snapshot is at first.
    fn advance_apply(&mut self) {
        let persisted_index = self.raw.raft.raft_log.persisted;
        self.raw.advance_apply_to(self.applied_index.min(persisted_index));
    }

    fn send(&mut self, messages: Vec<Message>) {
        for message in messages {
            invariants::on_send(&mut self.host, &message);

            // The leader sends no entries to this follower until it learns what became of the snapshot.
            if message.msg_type == MessageType::MsgSnapshot && !self.switches.snapshot_not_reported {
                self.host.set_timer(SNAPSHOT_TIMER, message.to, SNAPSHOT_TIMEOUT_MS);
            }

            let dest = format!("n{}", message.to);
            let body = PeerMessage { r#type: format!("{:?}", message.msg_type), term: message.term, message };
            self.host.send(&dest, json!(body));
        }
    }

    fn install(&mut self, snapshot: &Snapshot) {
        let metadata = snapshot.get_metadata();
        self.registers = registers_in(snapshot);
        self.applied_index = metadata.index;

        invariants::on_applied(&mut self.host, metadata.index, metadata.term, &self.registers);
        invariants::on_snapshot_installed(&mut self.host);
    }

    fn apply(&mut self, entry: &Entry) {
        // The first entry of each leader is empty.
        if !entry.data.is_empty() {
            let command: Command = serde_json::from_slice(&entry.data).expect("an entry contains a command");
            if let Some(response) = self.registers.apply(&command)
                && command.origin == self.raw.raft.id
            {
                self.host.reply(&command.caller, response);
            }
        }

        self.applied_index = entry.index;
        invariants::on_applied(&mut self.host, entry.index, entry.term, &self.registers);
    }

    fn answer_reads(&mut self) {
        for read in mem::take(&mut self.pending_reads) {
            if read.index > self.applied_index && !self.switches.read_early {
                self.pending_reads.push(read);
                continue;
            }

            let command: Command = serde_json::from_slice(&read.request_ctx).expect("a read's context is a command");
            let response = self.registers.execute(command.operation);
            self.host.reply(&command.caller, response);
        }
    }

    fn compact_if_due(&mut self) {
        if self.applied_index < self.raw.store().snapshot_index() + ENTRIES_PER_SNAPSHOT {
            return;
        }

        // Nothing waits for this write: if a crash loses it, the old records are still there.
        let state = serde_json::to_vec(&self.registers).expect("the registers are JSON");
        let records = self.raw.mut_store().compact(self.applied_index, state);
        self.host.replace(&records);
    }
}

/// Causet names the nodes `n1`, `n2` and so on.
fn raft_id(name: &str) -> u64 {
    name.trim_start_matches('n').parse().expect("a node's name is `n` and a number")
}

fn registers_in(snapshot: &Snapshot) -> Registers {
    if snapshot.is_empty() {
        return Registers::default();
    }
    serde_json::from_slice(&snapshot.data).expect("a snapshot contains the registers")
}

/// A pseudorandom number of ticks in the crate's own range. Each term gets a new one, which resolves split votes.
fn election_timeout(seed: u64, term: u64) -> usize {
    // The output function of SplitMix64. The standard library's hasher may change, and saved runs would change with it.
    let mut bits = seed.wrapping_add(term.wrapping_mul(0x9e37_79b9_7f4a_7c15));
    bits = (bits ^ (bits >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    bits = (bits ^ (bits >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
    bits ^= bits >> 31;

    ELECTION_TICKS + (bits % ELECTION_TICKS as u64) as usize
}
