//! The client: it sends a transaction that writes to its coordinator, and reads a snapshot itself.

use super::message::{Message, Record, Reply};
use super::transaction::{Lists, Step, Timestamp, Tx, parse, results};
use super::{MILLISECOND, Out, allowance_for, mutants, shards};
use crate::node::{ClientOperation, NodeId, NodeInput, Process, Response, Setup, Timer};
use std::collections::{BTreeMap, BTreeSet};

/// After this time without a response, the client asks again.
const ATTEMPT: u64 = 200 * MILLISECOND;
/// The longest pause after a transaction was aborted, or if a shard has no leader. It is random, so that two clients don't
/// collide again.
const PAUSE: u64 = 20 * MILLISECOND;
/// After this time, the client gives up the operation.
const PATIENCE: u64 = 8000 * MILLISECOND;
/// A stale read returns the data as of this time ago, so that it seldom has to wait.
const STALENESS: u64 = 100 * MILLISECOND;
const RESPONSE: Timer = Timer::new("response");
const PAUSED: Timer = Timer::new("pause");

/// A client.
pub struct Client {
    setup: Setup,
    shards: u8,
    /// Numbers the transactions.
    number: u64,
    /// By shard: its leader, as far as the client knows.
    leaders: BTreeMap<u8, NodeId>,
    asked: NodeId,
    current: Option<Current>,
}

/// The current operation.
struct Current {
    steps: Vec<Step>,
    /// When the client gives up.
    until: u64,
    /// The timestamp of a read-only transaction, or the age of another one. Unless the client wants a stale read, it is
    /// later than everything that was committed before (§4.1.4).
    at: Timestamp,
    /// Of a read-only transaction: the shards that have not answered, and the lists of the others.
    missing: BTreeSet<u8>,
    lists: Lists,
}

impl Client {
    /// Creates a client.
    pub fn new(setup: &Setup) -> Self {
        let shards = shards(setup);
        let number = setup.last_number();
        Self { setup: setup.clone(), shards, number, leaders: BTreeMap::new(), asked: NodeId(0), current: None }
    }

    fn invoke(&mut self, operation: &ClientOperation, out: &mut Out<'_>) {
        let Some(steps) = parse(&operation.input).filter(|steps| !steps.is_empty()) else {
            return out.complete(Response::Fail);
        };
        let (earliest, latest) = out.interval();
        let only_reads = steps.iter().all(|step| matches!(step, Step::Read(_)));
        let at = match operation.level.as_deref() {
            Some("stale") if only_reads => earliest.saturating_sub(STALENESS),
            _ if self.setup.has(&mutants::READ_AT_EARLIEST) => earliest,
            _ => latest,
        };
        let missing = steps.iter().filter(|_| only_reads).map(|step| step.shard(self.shards)).collect();
        self.number += 1;
        self.current = Some(Current { steps, until: out.elapsed() + PATIENCE, at, missing, lists: Lists::new() });
        self.attempt(out);
    }

    fn anybody(&self, out: &mut Out<'_>) -> NodeId {
        NodeId(out.random().below(self.setup.cluster.members.into()) as u16)
    }

    /// The coordinator is the leader of the first key's shard.
    fn tx(&self, steps: &[Step]) -> Tx {
        let home = steps.first().map_or(1, |step| step.shard(self.shards));
        Tx { client: self.setup.me, number: self.number, home }
    }

    fn attempt(&mut self, out: &mut Out<'_>) {
        let Some(Current { steps, at, missing, .. }) = &self.current else { return };
        out.set_timer(RESPONSE, ATTEMPT + allowance_for(steps));
        for shard in missing {
            let server = self.anybody(out);
            let keys = steps.iter().filter(|step| step.shard(self.shards) == *shard).map(|step| step.key().clone());
            out.attempt(server);
            out.send(server, Message::Read { number: self.number, shard: *shard, keys: keys.collect(), at: *at });
        }
        if missing.is_empty() {
            let tx = self.tx(steps);
            let server = self.leaders.get(&tx.home).copied().unwrap_or_else(|| self.anybody(out));
            out.attempt(server);
            out.send(server, Message::Execute { tx, age: *at, steps: steps.clone() });
            self.asked = server;
        }
    }

    fn reply(&mut self, from: NodeId, tx: Tx, reply: Reply, out: &mut Out<'_>) {
        if self.current.as_ref().is_none_or(|current| self.tx(&current.steps) != tx) {
            return;
        }
        match reply {
            Reply::Done(lists) => {
                self.leaders.insert(tx.home, from);
                self.complete(lists, out);
            }
            Reply::Aborted => {
                self.number += 1;
                self.pause(out);
            }
            Reply::Redirect(_) if from != self.asked => {}
            Reply::Redirect(Some(leader)) if leader != from => {
                self.leaders.insert(tx.home, leader);
                self.attempt(out);
            }
            Reply::Redirect(_) => {
                self.leaders.remove(&tx.home);
                self.pause(out);
            }
        }
    }

    fn pause(&self, out: &mut Out<'_>) {
        // The next attempt sends all values again, so the pause grows with them as the timeout does.
        let allowance = self.current.as_ref().map_or(0, |current| allowance_for(&current.steps));
        let pause = out.random().below(PAUSE + allowance / (ATTEMPT / PAUSE));
        out.cancel_timer(RESPONSE);
        out.set_timer(PAUSED, pause);
    }

    /// A shard has answered a read-only transaction.
    fn lists(&mut self, shard: u8, lists: Lists, out: &mut Out<'_>) {
        let Some(current) = &mut self.current else { return };
        current.lists.extend(lists);
        if current.missing.remove(&shard) && current.missing.is_empty() {
            let lists = std::mem::take(&mut current.lists);
            self.complete(lists, out);
        }
    }

    fn complete(&mut self, lists: Lists, out: &mut Out<'_>) {
        if let Some(current) = self.current.take() {
            out.cancel_timer(RESPONSE);
            out.cancel_timer(PAUSED);
            out.complete(Response::Ok(results(&current.steps, lists)));
        }
    }

    /// There was no response in time, or a pause is over.
    fn timer(&mut self, timer: Timer, out: &mut Out<'_>) {
        if timer == RESPONSE {
            self.leaders.clear();
        }
        let Some(current) = &self.current else { return };
        if out.elapsed() >= current.until {
            // A transaction that writes may still be committed.
            let outcome = if current.missing.is_empty() { Response::Unknown } else { Response::Fail };
            self.current = None;
            return out.complete(outcome);
        }
        if self.setup.has(&mutants::RETRY_IS_NEW) {
            self.number += 1;
        }
        self.attempt(out);
    }
}

impl Process for Client {
    type Message = Message;
    type Record = Record;

    fn step(&mut self, input: NodeInput<Message, Record>, out: &mut Out<'_>) {
        match input {
            NodeInput::Invoke(operation) => self.invoke(&operation, out),
            NodeInput::Message { from, message: Message::Reply { tx, reply } } => self.reply(from, tx, reply, out),
            NodeInput::Message { message: Message::Lists { number, shard, lists }, .. } if number == self.number => {
                self.lists(shard, lists, out);
            }
            NodeInput::Timer(timer) => self.timer(timer, out),
            _ => {}
        }
    }

    fn message_name(message: &Message) -> &'static str {
        message.name()
    }
}
