//! The client's library: splits content into chunks, stores them on several servers, and then commits a new version.
//!
//! Whatever is missing when it reads (a server that does not answer, a damaged copy, a chunk that was deleted with its
//! version), it opens the file again.

use super::stat::{STAT, describe};
use super::{
    Answer, Change, Checksum, Chunk, ChunkId, File, Message, Names, Out, Record, Server, copies, fewest, mutants, raft,
};
use crate::algorithms::allowance;
use crate::algorithms::common::{Ask, Reply, Request, Result, bytes_of, text_of};
use crate::node::{MILLISECOND, NodeId, NodeInput, Process, Response, Setup, Timer};
use causet_checkers::history::Value;
use std::collections::{BTreeMap, BTreeSet};

/// After this time without progress, the client repeats its requests, maybe to other servers.
const AGAIN: u64 = 150 * MILLISECOND;
/// The pause before the next attempt if the master is unknown or busy.
const PAUSE: u64 = 20 * MILLISECOND;
/// After this time, the client gives up the operation.
const PATIENCE: u64 = 4000 * MILLISECOND;
const TIMER: Timer = Timer::new("attempt");

/// A client.
pub struct Client {
    setup: Setup,
    /// How many copies it makes of each chunk.
    copies: usize,
    size: usize,
    master: Option<NodeId>,
    /// Numbers the requests to the master.
    sequence: u64,
    last_chunk: u64,
    /// The servers that have not stored a chunk in time, and none since. Writes don't wait for them.
    silent: BTreeSet<NodeId>,
    task: Option<Task>,
}

/// The present operation.
struct Task {
    function: String,
    name: String,
    text: Vec<u8>,
    since: u64,
    stage: Stage,
    progress: Progress,
}

/// What outlasts an attempt, since a file can have so many chunks that no attempt gets all of them.
#[derive(Default)]
struct Progress {
    /// The chunks that arrived before it opened the file again, and the servers that have sent any.
    found: BTreeMap<ChunkId, Vec<u8>>,
    senders: Vec<NodeId>,
    /// How often chunks did not travel in time.
    late: u32,
}

impl Task {
    /// The additional time for large files.
    fn allowance(&self) -> u64 {
        let bytes = match &self.stage {
            Stage::Asking(_) => 0,
            Stage::Reading { wanted, .. } => length(wanted),
            Stage::Storing(_) => self.text.len() as u64,
        };
        allowance::for_bytes(bytes) << self.progress.late.min(2)
    }
}

fn length(chunks: &[Chunk]) -> u64 {
    chunks.iter().map(|chunk| u64::from(chunk.length)).sum()
}

enum Stage {
    /// Waits for the master: it opens the file, or commits a version.
    Asking(Request<Names>),
    /// Reads chunks: all of them, or the last one, which an append replaces.
    Reading { file: File, wanted: Vec<Chunk>, found: BTreeMap<ChunkId, Vec<u8>> },
    /// Stores new chunks on the first `asked` of these servers.
    Storing(Upload),
}

struct Upload {
    /// The version that the new one is based on.
    base: Option<u64>,
    /// The chunks that stay.
    kept: Vec<Chunk>,
    new: Vec<(Chunk, Checksum, Vec<u8>)>,
    servers: Vec<NodeId>,
    asked: usize,
}

impl Client {
    pub(super) fn new(setup: &Setup) -> Self {
        Self {
            setup: setup.clone(),
            copies: copies(setup),
            size: setup.number(&super::ABOUT, "chunk") as usize,
            master: setup.home(),
            sequence: setup.last_number(),
            last_chunk: setup.last_number(),
            silent: BTreeSet::new(),
            task: None,
        }
    }

    fn invoke(&mut self, function: &str, name: &str, text: Vec<u8>, out: &mut Out<'_>) {
        let stage = Stage::Asking(Request::Read(name.to_owned()));
        let (function, name) = (function.to_owned(), name.to_owned());
        let (since, progress) = (out.elapsed(), Progress::default());
        self.task = Some(Task { function: function.clone(), name: name.clone(), text, since, stage, progress });
        match &*function {
            "get" | STAT | "append" => self.open(out),
            "put" => self.store(None, Vec::new(), &[], out),
            "delete" => self.ask(Request::Write(Change::File { name, base: None, chunks: None }), out),
            _ => self.complete(Response::Fail, out),
        }
    }

    fn open(&mut self, out: &mut Out<'_>) {
        if let Some(task) = &self.task {
            self.ask(Request::Read(task.name.clone()), out);
        }
    }

    /// Sends a new request to the master.
    fn ask(&mut self, request: Request<Names>, out: &mut Out<'_>) {
        self.sequence += 1;
        self.enter(Stage::Asking(request), out);
    }

    fn enter(&mut self, stage: Stage, out: &mut Out<'_>) {
        if let Some(task) = &mut self.task {
            task.stage = stage;
        }
        self.send(out);
    }

    /// Sends the requests of the present stage that have no response yet.
    fn send(&self, out: &mut Out<'_>) {
        let servers: Vec<NodeId> = self.setup.cluster.members().collect();
        let Some(task) = &self.task else { return };
        match &task.stage {
            Stage::Asking(request) => {
                let any = out.random().pick(&servers).copied();
                let anywhere = self.setup.has(&mutants::SHADOW_MASTER) && matches!(request, Request::Read(_));
                let Some(server) = self.master.filter(|_| !anywhere).or(any) else { return };
                let ask = Ask { sequence: self.sequence, request: request.clone() };
                out.attempt(server);
                out.send(server, Message::Names(raft::Message::Ask(ask)));
            }
            Stage::Reading { wanted, found, .. } => {
                let open = wanted.iter().filter(|chunk| !found.contains_key(&chunk.id));
                for (at, chunk) in open.enumerate() {
                    // The names may know no copy although a server has one.
                    let holders = if chunk.servers.is_empty() { &servers } else { &chunk.servers };
                    let senders = task.progress.senders.iter();
                    let alive: Vec<NodeId> = senders.copied().filter(|server| holders.contains(server)).collect();
                    let holders = if alive.is_empty() { holders } else { &alive };
                    let Some(server) = out.random().pick(holders).copied() else { continue };
                    if at == 0 {
                        out.attempt(server);
                    }
                    out.send(server, Message::Read { id: chunk.id });
                }
            }
            Stage::Storing(upload) => {
                out.attempt(upload.servers[0]);
                for server in &upload.servers[..upload.asked] {
                    let lacking = upload.new.iter().filter(|(chunk, ..)| !chunk.servers.contains(server));
                    for (Chunk { id, .. }, checksum, bytes) in lacking {
                        out.send(*server, Message::Store { id: *id, checksum: *checksum, bytes: bytes.clone() });
                    }
                }
            }
        }
        out.set_timer(TIMER, AGAIN + task.allowance());
    }

    /// The master has responded.
    fn reply(&mut self, result: Result<Names>, out: &mut Out<'_>) {
        match result {
            Result::Done(Answer::Opened(file)) => self.opened(file, out),
            Result::Done(Answer::Done) => self.complete(Response::Ok(self.written()), out),
            // Another client was faster: the append begins again.
            Result::Done(Answer::Conflict) => self.open(out),
            Result::Redirect(Some(master)) if self.master != Some(master) => {
                self.master = Some(master);
                self.send(out);
            }
            Result::Redirect(_) | Result::Busy => {
                self.master = None;
                out.set_timer(TIMER, PAUSE);
            }
            Result::Refused => self.complete(Response::Fail, out),
        }
    }

    /// What a write returns.
    fn written(&self) -> Value {
        let returns_length = || self.setup.option(&super::ABOUT, "append-returns") == "length";
        match &self.task {
            Some(Task {
                function,
                stage: Stage::Asking(Request::Write(Change::File { chunks: Some(chunks), .. })),
                ..
            }) if function == "append" && returns_length() => Value::Int(length(chunks) as i64),
            _ => Value::Nil,
        }
    }

    fn opened(&mut self, file: File, out: &mut Out<'_>) {
        let reads = self.task.as_ref().is_some_and(|task| matches!(&*task.function, "get" | STAT));
        if reads && file.version == 0 {
            return self.complete(Response::Ok(Value::Nil), out);
        }
        let extended = file.chunks.last().filter(|last| (last.length as usize) < self.size);
        let wanted = if reads { file.chunks.clone() } else { extended.cloned().into_iter().collect() };
        let mut found = self.task.as_mut().map(|task| std::mem::take(&mut task.progress.found)).unwrap_or_default();
        found.retain(|id, _| wanted.iter().any(|chunk| chunk.id == *id));
        self.enter(Stage::Reading { file, wanted, found }, out);
        self.read(out);
    }

    fn bytes(&mut self, id: ChunkId, from: NodeId, bytes: Option<Vec<u8>>, out: &mut Out<'_>) {
        let Some(Task { stage: Stage::Reading { wanted, found, .. }, progress, .. }) = &mut self.task else { return };
        if wanted.iter().all(|chunk| chunk.id != id) {
            return;
        }
        progress.senders.retain(|server| *server != from);
        progress.senders.extend(bytes.is_some().then_some(from));
        match bytes {
            Some(bytes) => {
                if found.insert(id, bytes).is_none() {
                    self.progressed(out);
                }
                self.read(out);
            }
            // When the timer expires, the client opens the file again.
            None => out.set_timer(TIMER, PAUSE),
        }
    }

    /// A chunk has travelled. The client waits as long as that goes on.
    fn progressed(&mut self, out: &mut Out<'_>) {
        if let Some(task) = &mut self.task {
            task.since = out.elapsed();
            out.set_timer(TIMER, AGAIN + task.allowance());
        }
    }

    /// Continues when all chunks have arrived.
    fn read(&mut self, out: &mut Out<'_>) {
        let Some(Task { function, stage: Stage::Reading { file, wanted, found }, .. }) = &self.task else { return };
        if found.len() < wanted.len() {
            return;
        }
        if function == STAT {
            return self.complete(Response::Ok(describe(file, found)), out);
        }
        let content = wanted.iter().map(|chunk| &found[&chunk.id][..]).collect::<Vec<_>>().concat();
        if function == "get" {
            return self.complete(Response::Ok(Value::str(&text_of(&content))), out);
        }
        let kept = file.chunks.iter().filter(|chunk| !found.contains_key(&chunk.id)).cloned().collect();
        let base = (!self.setup.has(&mutants::VERSION_IGNORED)).then_some(file.version);
        self.store(base, kept, &content, out);
    }

    /// Stores the text of the operation as new chunks. The first one begins with the content of the chunk that it replaces.
    fn store(&mut self, base: Option<u64>, kept: Vec<Chunk>, extended: &[u8], out: &mut Out<'_>) {
        let Some(task) = &self.task else { return };
        let content = [extended, &task.text].concat();
        let stale = self.setup.has(&mutants::STALE_LENGTH) && !extended.is_empty();
        let new = content.chunks(self.size).enumerate().map(|(at, bytes)| {
            self.last_chunk += 1;
            let id = ChunkId(self.setup.me.0, self.last_chunk);
            let checksum = Checksum::of(if stale && at == 0 { extended } else { bytes });
            (Chunk { id, length: bytes.len() as u32, servers: Vec::new() }, checksum, bytes.to_vec())
        });
        let new = new.collect();
        let mut servers: Vec<NodeId> = self.setup.cluster.members().collect();
        out.random().shuffle(&mut servers);
        servers.sort_by_key(|server| self.silent.contains(server));
        self.enter(Stage::Storing(Upload { base, kept, new, servers, asked: self.copies }), out);
        self.commit(self.copies, out);
    }

    fn stored(&mut self, id: ChunkId, server: NodeId, out: &mut Out<'_>) {
        self.silent.remove(&server);
        let Some(Task { stage: Stage::Storing(upload), .. }) = &mut self.task else { return };
        let chunk = upload.new.iter_mut().map(|(chunk, ..)| chunk).find(|chunk| chunk.id == id);
        if let Some(chunk) = chunk.filter(|chunk| !chunk.servers.contains(&server)) {
            chunk.servers.push(server);
            let answering = upload.servers.len() - self.silent.len();
            self.progressed(out);
            self.commit(answering.clamp(fewest(self.copies), self.copies), out);
        }
    }

    /// Commits the new version if each new chunk has enough copies. Returns whether it does.
    fn commit(&mut self, enough: usize, out: &mut Out<'_>) -> bool {
        let Some(Task { name, stage: Stage::Storing(upload), .. }) = &self.task else { return false };
        let complete = upload.new.iter().all(|(chunk, ..)| chunk.servers.len() >= enough);
        if complete {
            let chunks = upload.kept.iter().chain(upload.new.iter().map(|(chunk, ..)| chunk)).cloned().collect();
            let change = Change::File { name: name.clone(), base: upload.base, chunks: Some(chunks) };
            self.ask(Request::Write(change), out);
        }
        complete
    }

    fn complete(&mut self, outcome: Response, out: &mut Out<'_>) {
        self.task = None;
        out.cancel_timer(TIMER);
        out.complete(outcome);
    }

    fn timer(&mut self, out: &mut Out<'_>) {
        let allowance = self.task.as_ref().map_or(0, Task::allowance);
        let Some(Task { since, stage, progress, .. }) = &mut self.task else { return };
        // The process may have spent all that time on sending the chunks, and not have read a response yet.
        let may_be_busy = allowance > 0 && progress.late < 2;
        if out.elapsed() > *since + PATIENCE + allowance && !may_be_busy {
            // The master may still commit the version.
            let commits = matches!(stage, Stage::Asking(Request::Write(_)));
            return self.complete(if commits { Response::Unknown } else { Response::Fail }, out);
        }
        if !matches!(stage, Stage::Asking(_)) {
            progress.late += 1;
            // The allowance does not count against its patience with the master, as long as there are few of them.
            *since += if progress.late <= 3 { allowance } else { 0 };
            if let Stage::Reading { found, .. } = stage {
                progress.found = std::mem::take(found);
            }
        }
        match stage {
            Stage::Asking(_) => {
                self.master = None;
                self.send(out);
            }
            Stage::Reading { .. } => self.open(out),
            Stage::Storing(upload) => {
                let lacks = |server: &&NodeId| upload.new.iter().any(|(chunk, ..)| !chunk.servers.contains(server));
                self.silent.extend(upload.servers[..upload.asked].iter().filter(lacks));
                upload.asked = (upload.asked + 1).min(upload.servers.len());
                if !self.commit(fewest(self.copies), out) {
                    self.send(out);
                }
            }
        }
    }
}

impl Process for Client {
    type Message = Message;
    type Record = Record;

    fn step(&mut self, input: NodeInput<Message, Record>, out: &mut Out<'_>) {
        match input {
            NodeInput::Invoke(operation) => {
                let name = operation.key.as_ref().and_then(Value::as_str).unwrap_or_default();
                let text = operation.input.as_str().or(operation.input.is_nil().then_some(""));
                match text.and_then(bytes_of) {
                    Some(bytes) => self.invoke(&operation.function, name, bytes.into_owned(), out),
                    None => out.complete(Response::Fail),
                }
            }
            NodeInput::Message { from, message } => match message {
                Message::Names(raft::Message::Reply(Reply { sequence, result })) => {
                    let asks = matches!(self.task, Some(Task { stage: Stage::Asking(_), .. }));
                    if asks && sequence == self.sequence {
                        self.reply(result, out);
                    }
                }
                Message::Bytes { id, found } => self.bytes(id, from, found.map(|(_, bytes)| bytes), out),
                Message::Stored { id } => self.stored(id, from, out),
                _ => {}
            },
            NodeInput::Timer(_) => self.timer(out),
            _ => {}
        }
    }

    fn message_name(message: &Message) -> &'static str {
        Server::message_name(message)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::node::{Barrier, ClientOperation, Cluster, Effect, Effects, Hand, Random, SpanToken};

    /// Whether the client asks the master to commit.
    fn commits(client: &mut Client, input: NodeInput<Message, Record>) -> bool {
        let (random, next_barrier) = (&mut Random::new(1), &mut Barrier(0));
        let mut out =
            Effects::new(Hand { now: 0, elapsed: 0, uncertainty: 0, span: SpanToken(0), random, next_barrier });
        client.step(input, &mut out);
        out.into_list().iter().any(|effect| matches!(effect, Effect::Send { message: Message::Names(_), .. }))
    }

    #[test]
    fn a_client_waits_for_a_silent_server_only_once() {
        let options = vec![("colocated".to_owned(), "on".to_owned())];
        let client = &mut Client::new(&Setup { me: NodeId(3), cluster: Cluster::new(3, 1), mutant: None, options });
        let stored = |client: &mut Client, server: u16| {
            let message = Message::Stored { id: ChunkId(3, client.last_chunk) };
            commits(client, NodeInput::Message { from: NodeId(server), message })
        };
        let put = |client: &mut Client| {
            commits(client, NodeInput::Invoke(ClientOperation::new("put", Some(Value::str("f")), Value::str("x"))));
            [stored(client, 0), stored(client, 1)]
        };
        assert_eq!(put(client), [false, false]);
        assert!(commits(client, NodeInput::Timer(TIMER)));
        assert_eq!(put(client), [false, true]);
        stored(client, 2);
        assert_eq!(put(client), [false, false]);
    }
}
