//! A strongly consistent cache: hot keys in memory at every replica of a Raft log.
//!
//! The rows of a replicated table are on the disk of each server; the hottest ones are also in memory. Reads are
//! linearizable at any server: it asks the leader for the read index (Ongaro's thesis, 2014, §6.4), waits until it has
//! applied the log up to there, and only then looks into its cache. A write that is applied removes its key from the
//! cache. Modules: `reads`, `hot` (which keys are in memory), `table` (the state machine), `interface` (what clients can
//! ask), `hits`, `message`; the replicated log is [`raft`], nested in each server.
//!
//! With its state in a database, a server reads its rows from there. Otherwise each row is a blob, and the state machine keeps
//! all rows in memory too, so that Raft can take snapshots of them; a blob that is outdated or damaged is replaced from there.
//! With `rows=lazy`, a write only removes the blob, and the next read of its key stores a new one.

mod about;
pub(crate) mod hits;
mod hot;
pub(crate) mod interface;
mod invariants;
mod message;
mod mutants;
mod reads;
mod table;

use super::common::multi_key::MultiKv;
use super::common::{
    Applied, Ask, ClientMessage, Datum, Executed, FLUSH, Index, ROWS, Request, Result, SessionClient, Waiting, answer,
    redirect,
};
use super::raft;
use crate::node::{Algorithm, Effects, LogStatus, MILLISECOND, NodeId, NodeInput, Part, Process, Setup, Timer, codec};
use about::ABOUT;
use hits::Hits;
use hot::Hot;
use interface::Keys;
use message::{Message, Record};
use reads::{Load, Read};
use std::collections::BTreeMap;
use table::{Table, Written};

/// The part of a server that replicates the log.
const LOG: u8 = 1;
/// The leader collects writes for at most this time and proposes them together.
const BATCH: u64 = MILLISECOND;
const TIMER: Timer = Timer::new("batch");

type Command = super::common::Command<MultiKv>;
type Out<'a> = Effects<'a, Message, Record>;

/// A server.
pub struct Server {
    setup: Setup,
    most_uncommitted: usize,
    flushes_when_idle: bool,
    has_lazy_rows: bool,
    pub(crate) raft: raft::Server<Table>,
    hot: Hot,
    pub(crate) hits: Hits,
    /// Reads that wait for the read index, by their number.
    reads: BTreeMap<u64, Read>,
    last_read: u64,
    /// The keys whose rows are on disk, with the index of the log as of which each was written.
    rows: BTreeMap<String, Index>,
    /// Rows that were written as of an earlier index may be outdated.
    rows_valid_from: Index,
    /// The rows that are being read from disk.
    loads: BTreeMap<String, Load>,
    /// The writes for the next batch.
    queue: Vec<Command>,
    queued_bytes: usize,
    /// Clients that wait for a write: the client and the number of its request.
    waiting: BTreeMap<(u16, u64), Waiting>,
    step: Step,
}

/// What happened in the last step, for the invariants.
#[derive(Debug, Default)]
struct Step {
    /// A client's read arrived: the client and the number of its request.
    asked: Option<(u16, u64)>,
    /// Reads that were answered.
    answered: Vec<(u16, u64)>,
    executed: Vec<Executed>,
}

/// The name of the blob with a row.
fn row(key: &str) -> String {
    format!("row/{key}")
}

impl Server {
    fn ask(&mut self, client: NodeId, ask: Ask<MultiKv>, out: &mut Out<'_>) {
        let sequence = ask.sequence;
        match ask.request {
            Request::Read(query) => self.read(client, sequence, query.into(), out),
            Request::Write(change) => self.write(Command { client: client.0, sequence, change }, out),
            Request::Members(voters) => self.ask_log(client, Ask { sequence, request: Request::Members(voters) }, out),
            Request::Transfer(to) => self.ask_log(client, Ask { sequence, request: Request::Transfer(to) }, out),
        }
    }

    /// Passes an administrator's request on to the log, which replies itself.
    fn ask_log(&mut self, from: NodeId, ask: Ask<Table>, out: &mut Out<'_>) {
        let input = NodeInput::Message { from, message: raft::Message::Ask(ask) };
        out.nested(LOG, |out| self.raft.step(input, out));
    }

    /// A client's write: it becomes part of the next batch, unless it was performed before or too much is waiting.
    fn write(&mut self, command: Command, out: &mut Out<'_>) {
        let (client, sequence) = (NodeId(command.client), command.sequence);
        let leader = self.raft.leader();
        if leader != Some(self.setup.me) {
            return redirect(client, sequence, leader, out);
        }
        let known = self.raft.state().known(command.client, sequence);
        if matches!(known, Some(Applied::Stale)) {
            return;
        }
        let waiting = Waiting::new(client, sequence, out);
        if let Some(Applied::Before(result)) = known {
            return answer(waiting, Result::Done(result), out);
        }
        if self.waiting.insert((command.client, sequence), waiting).is_some() {
            // The client tries again, but the first attempt is still under way.
            return;
        }
        let size = command.size();
        let refusal = match self.queued_bytes + self.raft.uncommitted() + size > self.most_uncommitted {
            _ if self.setup.has(&mutants::UNBOUNDED_BATCH) => None,
            _ if size > self.most_uncommitted => Some(Result::Refused),
            true => Some(Result::Busy),
            false => None,
        };
        if let Some(refusal) = refusal {
            self.waiting.remove(&(command.client, sequence));
            return answer(waiting, refusal, out);
        }
        if self.queue.is_empty() && !self.may_flush_early() {
            out.set_timer(TIMER, BATCH);
        }
        self.queue.push(command);
        self.queued_bytes += size;
    }

    /// Waiting for further writes pays only while a batch is under way. This is the rule of Nagle's algorithm.
    fn may_flush_early(&self) -> bool {
        self.flushes_when_idle && self.raft.leader() == Some(self.setup.me) && self.raft.uncommitted() == 0
    }

    fn take_queue(&mut self) -> Vec<Command> {
        self.queued_bytes = 0;
        std::mem::take(&mut self.queue)
    }

    fn queued(&self) -> usize {
        self.queue.iter().map(Command::size).sum()
    }

    /// Proposes the queued writes as one entry of the log.
    fn propose(&mut self, out: &mut Out<'_>) {
        let batch = self.take_queue();
        if batch.is_empty() {
            return;
        }
        out.note("batch", [("writes", (batch.len() as u64).into())]);
        let requests: Vec<(u16, u64)> = batch.iter().map(|command| (command.client, command.sequence)).collect();
        if out.nested(LOG, |out| self.raft.submit(batch, out)).is_none() {
            for request in requests {
                if let Some(waiting) = self.waiting.remove(&request) {
                    answer(waiting, Result::Busy, out);
                }
            }
        }
    }

    /// The value of a key has changed.
    fn outdate_row(&mut self, key: &str, out: &mut Out<'_>) {
        if !self.has_lazy_rows {
            self.write_row(key, out);
        } else if self.rows.remove(key).is_some() {
            out.remove_blob(row(key));
        }
    }

    /// Whether the blob of a key was written since its value last changed.
    fn has_current_row(&self, key: &str) -> bool {
        self.rows.get(key).is_some_and(|&index| index > 0 && index >= self.rows_valid_from)
    }

    /// Brings a row on disk up to date with the state machine.
    fn write_row(&mut self, key: &str, out: &mut Out<'_>) {
        if self.raft.is_on_disk() {
            return;
        }

        let index = self.raft.applied_index();
        match self.raft.state().get(key) {
            Datum::Nil if self.rows.remove(key).is_none() => {}
            Datum::Nil => {
                out.remove_blob(row(key));
            }
            value => {
                self.rows.insert(key.to_owned(), index);
                out.store_blob(row(key), codec::encode(&(index, value)));
            }
        }
    }

    /// Continues with what the replicated log has brought in this step.
    fn follow_log(&mut self, out: &mut Out<'_>) {
        if self.raft.restored() {
            self.restore();
        }
        for (index, batch, results) in self.raft.take_applied() {
            for (command, result) in batch.iter().zip(results) {
                self.applied(index, command, result, out);
            }
        }
        for id in self.raft.readable().to_vec() {
            self.readable(id, out);
        }
        if self.raft.leader() != Some(self.setup.me) {
            // Another server leads now. What was proposed here may still be committed.
            self.take_queue();
            for waiting in std::mem::take(&mut self.waiting).into_values() {
                answer(waiting, Result::Redirect(self.raft.leader()), out);
            }
        }
    }

    /// A write was applied: its keys leave the cache.
    fn applied(&mut self, index: Index, command: &Command, Written { result, keys }: Written, out: &mut Out<'_>) {
        if let Applied::Now(_) = result {
            // An expiry is no request of a client.
            let is_expiry = command.sequence == 0;
            if !is_expiry {
                self.step.executed.push((index, command.client, command.sequence));
            }

            if keys.is_none() {
                self.hot.clear();
            }
            let keys = keys.unwrap_or_default();
            for key in &keys {
                self.outdate_row(key, out);
                let stays_cached = self.setup.has(&mutants::NOT_INVALIDATED)
                    || is_expiry && self.setup.has(&mutants::EXPIRY_NOT_INVALIDATED)
                    || *key != keys[0] && self.setup.has(&mutants::FIRST_KEY_INVALIDATED);
                if !stays_cached && self.hot.remove(key) {
                    out.note("invalidate", [("index", index.into())]);
                }
                if let Some(load) = self.loads.get_mut(key) {
                    load.replaced = true;
                }
            }
        }
        if let Some(waiting) = self.waiting.remove(&(command.client, command.sequence))
            && let Applied::Now(result) | Applied::Before(result) = result
        {
            answer(waiting, Result::Done(result), out);
        }
    }

    /// A snapshot has replaced all rows, or the server has just started.
    fn restore(&mut self) {
        if !self.setup.has(&mutants::KEPT_OVER_SNAPSHOT) {
            self.hot.clear();
        }
        self.loads.values_mut().for_each(|load| load.replaced = true);
        // A table may be too large for one step, so each row is written when it is next read.
        self.rows_valid_from = self.raft.applied_index();
    }
}

impl Process for Server {
    type Message = Message;
    type Record = Record;

    const ACKNOWLEDGMENTS: &'static [&'static str] = &["voted", "appended"];

    fn step(&mut self, input: NodeInput<Message, Record>, out: &mut Out<'_>) {
        self.step = Step::default();
        self.raft.begin_step();
        if let NodeInput::Start(found) = &input {
            let keys = found.blobs.iter().filter_map(|name| name.strip_prefix("row/"));
            self.rows = keys.map(|key| (key.to_owned(), 0)).collect();
        }
        if let Some(input) = input.nested(LOG) {
            out.nested(LOG, |out| self.raft.step(input, out));
        }
        match input {
            NodeInput::Message { from, message: Message::Ask(ask) } => self.ask(from, ask, out),
            NodeInput::Message { from, message: Message::ReadMany { sequence, keys } } => {
                self.read(from, sequence, Keys::Many(keys), out);
            }
            NodeInput::Message { from, message: Message::ReadStale { sequence, keys } } => {
                self.read_stale(from, sequence, keys, out);
            }
            NodeInput::Timer(Timer { name: "batch", part: Part::OWN, .. }) => self.propose(out),
            NodeInput::Blob { name, bytes } => {
                if let Some(key) = name.strip_prefix("row/") {
                    self.loaded(key, bytes.as_deref(), out);
                }
            }
            _ => {}
        }
        if !self.queue.is_empty() && self.may_flush_early() {
            out.cancel_timer(TIMER);
            self.propose(out);
        }
        self.follow_log(out);
    }

    fn message_name(message: &Message) -> &'static str {
        message.name()
    }

    fn known_leader(&self) -> Option<NodeId> {
        self.raft.leader()
    }

    fn log_status(&self) -> Option<LogStatus> {
        self.raft.log_status()
    }

    fn roles(&self) -> Vec<String> {
        self.raft.roles()
    }
}

/// Whether a system is this one. A user's own system may have the same name.
#[cfg(feature = "serve")]
pub(crate) fn is_cache(about: &crate::node::SystemInfo) -> bool {
    std::ptr::eq(about, SYSTEM.about)
}

/// The system.
pub static SYSTEM: Algorithm<Server, SessionClient<Message, Record>, invariants::Invariants> = Algorithm {
    about: &ABOUT,
    server: |setup| Server {
        setup: setup.clone(),
        most_uncommitted: setup.number(&ABOUT, "most-uncommitted") as usize,
        flushes_when_idle: setup.option(&ABOUT, FLUSH.name) == "idle",
        has_lazy_rows: setup.option(&ABOUT, ROWS.name) == "lazy",
        raft: raft::Server::group(setup, setup.cluster.members()),
        hot: Hot::new(setup.number(&ABOUT, "capacity") as usize),
        hits: Hits::default(),
        reads: BTreeMap::new(),
        last_read: 0,
        rows: BTreeMap::new(),
        rows_valid_from: 0,
        loads: BTreeMap::new(),
        queue: Vec::new(),
        queued_bytes: 0,
        waiting: BTreeMap::new(),
        step: Step::default(),
    },
    client: |setup| SessionClient::new(setup, true),
    watch: invariants::Invariants::new,
};
