//! Spanner-style transactions: shards replicated by Raft, two-phase commit between them, and timestamps that agree with
//! real time.
//!
//! Follows Corbett and others, "Spanner: Google's Globally-Distributed Database" (2012), §3 and §4. Modules:
//! `transaction` (steps and locks), `tablet` (the replicated state machine of a shard), `participant` (locks, and the
//! first phase), `coordinator` (the decision, and the commit wait), `snapshots` (reads at a timestamp), `client`. The
//! replicated logs are [`raft`] groups, nested in each server.
//!
//! One rule keeps this short: whatever must survive the loss of a leader is in the log of a shard, *including all locks of
//! prepared transactions and every decision*. Leaders keep only what can be lost, and each of them repeats everything that
//! is unfinished every now and then. So there is no separate recovery.
//!
//! Deviations from the paper:
//! - Every server has a replica of every shard, and shards don't move.
//! - The client sends all steps of a transaction at once. The locks are taken, and the data read, when a participant
//!   prepares. The coordinator's own shard prepares like the others, also if it is the only one.
//! - There are no leader leases (§4.1.1). The promise that no later transaction gets a lower timestamp is an entry in the
//!   log of the shard, written when a read needs it, so that it binds the next leader as well (instead of §4.2.3's
//!   `MinNextTS`).
//! - Only an overwrite removes old [`versions`] of its key, and there are no schema changes.

mod about;
mod client;
mod coordinator;
mod invariants;
mod message;
mod mutants;
mod participant;
mod snapshots;
mod tablet;
#[cfg(test)]
mod tests;
mod transaction;
mod versions;

use super::allowance;
use super::common::Waiting;
use super::raft;
use crate::node::{Algorithm, Effects, MILLISECOND, NodeId, NodeInput, Part, Process, Setup, Timer};
use about::ABOUT;
use coordinator::Active;
use message::{Message, Record, Reply};
use participant::Queued;
use snapshots::SnapshotRead;
use std::collections::{BTreeMap, BTreeSet};
use tablet::{Change, Subject, Tablet};
use transaction::{Step, Timestamp, Tx};

/// The interval at which a leader repeats what is unfinished.
const REPEAT: u64 = 100 * MILLISECOND;
const TIMER: Timer = Timer::new("repeat");

type Out<'a> = Effects<'a, Message, Record>;

/// A server: a replica of each shard.
pub struct Server {
    setup: Setup,
    /// The first one is that of shard 1.
    replicas: Vec<Replica>,
    /// The snapshot reads that were answered in the last step, for the invariants.
    read: Vec<SnapshotRead>,
}

/// A replica of a shard. Except for the log, it has only what can be lost.
struct Replica {
    raft: raft::Server<Tablet>,
    /// Reads that wait until the data at their timestamp is complete, at any replica.
    reads: Vec<SnapshotRead>,
    /// Of a leader: transactions that wait for locks, the oldest first.
    queue: BTreeMap<(Timestamp, Tx), Queued>,
    /// Of a leader: undecided transactions that it coordinates.
    active: BTreeMap<Tx, Active>,
    /// Of a leader: the clients of the transactions that it coordinates.
    clients: BTreeMap<Tx, Waiting>,
    /// Of a leader: the changes in its log that are not applied yet.
    proposed: BTreeSet<Subject>,
}

impl Server {
    fn new(setup: &Setup) -> Self {
        let replica = |_| Replica {
            raft: raft::Server::group(setup, setup.cluster.members()),
            reads: Vec::new(),
            queue: BTreeMap::new(),
            active: BTreeMap::new(),
            clients: BTreeMap::new(),
            proposed: BTreeSet::new(),
        };
        Self { setup: setup.clone(), replicas: (0..shards(setup)).map(replica).collect(), read: Vec::new() }
    }

    fn replica(&self, shard: u8) -> &Replica {
        &self.replicas[usize::from(shard) - 1]
    }

    fn replica_mut(&mut self, shard: u8) -> &mut Replica {
        &mut self.replicas[usize::from(shard) - 1]
    }

    /// The state of a shard, as far as this server has applied its log.
    fn tablet(&self, shard: u8) -> &Tablet {
        self.replica(shard).raft.state()
    }

    fn leads(&self, shard: u8) -> bool {
        self.replica(shard).raft.leads().is_some()
    }

    fn shards(&self) -> impl Iterator<Item = u8> + use<> {
        1..=self.replicas.len() as u8
    }

    /// Sends a message to the leader of a shard. If there is none, the message will be repeated.
    fn tell(&self, shard: u8, message: Message, out: &mut Out<'_>) {
        if let Some(leader) = self.replica(shard).raft.leader() {
            out.send(leader, message);
        }
    }

    /// Proposes a command for the log of a shard. If it gets lost, it will be repeated.
    ///
    /// A leader loses no entry while it leads, so it appends nothing that waits in its log already: the copies
    /// would delay the commit that ends the repetition.
    fn propose(&mut self, shard: u8, change: Change, out: &mut Out<'_>) {
        let subject = change.subject();
        let Replica { raft, proposed, .. } = self.replica_mut(shard);
        if proposed.contains(&subject) {
            return;
        }
        if out.nested(shard, |out| raft.submit(change, out)).is_some() {
            proposed.insert(subject);
        }
    }

    /// The earliest and the latest possible true time: TrueTime's `TT.now()`.
    fn time(&self, out: &Out<'_>) -> (Timestamp, Timestamp) {
        if self.setup.has(&mutants::CLOCKS_ARE_EXACT) { (out.now(), out.now()) } else { out.interval() }
    }

    fn message(&mut self, from: NodeId, message: Message, out: &mut Out<'_>) {
        match message {
            Message::Read { number, shard, keys, at } => {
                let waiting = Waiting::new(from, number, out);
                self.read(SnapshotRead { waiting, shard, keys, at }, out);
            }
            Message::Execute { tx, .. } if !self.leads(tx.home) => {
                let leader = self.replica(tx.home).raft.leader().filter(|leader| *leader != self.setup.me);
                out.send(from, Message::Reply { tx, reply: Reply::Redirect(leader) });
            }
            Message::Execute { tx, age, steps } => self.execute(tx, age, steps, out),
            Message::Vote { tx, shard, at, lists } if self.leads(tx.home) => self.voted(tx, (shard, at, lists), out),
            Message::Wound { tx } if self.leads(tx.home) => self.wounded(tx, out),
            Message::Inquire { tx, shard } if self.leads(tx.home) => self.inquired(tx, shard, out),
            Message::Finished { tx, shard } if self.leads(tx.home) => self.finished(tx, shard, out),
            Message::Prepare { tx, shard, part } if self.leads(shard) => self.prepare(tx, shard, part, out),
            Message::Finish { tx, shard, outcome } if self.leads(shard) => self.finish(tx, shard, outcome, out),
            Message::Close { shard, at } if self.leads(shard) => self.close(shard, at, out),
            _ => {}
        }
    }

    /// Continues with what the log of a shard has brought in this step.
    fn follow_log(&mut self, shard: u8, out: &mut Out<'_>) {
        if self.leads(shard) {
            for (_, change, effective) in self.replica(shard).raft.applied().to_vec() {
                self.replica_mut(shard).proposed.remove(&change.subject());
                match change {
                    Change::Prepare(tx, part, _) => self.prepared(part.age, tx, shard, out),
                    Change::Finish(tx, outcome) if effective => self.applied(tx, shard, outcome, out),
                    Change::Decide(tx, _) => self.decided(tx, out),
                    _ => {}
                }
            }
        } else {
            self.retire(shard, out);
        }
        self.answer_reads(shard, out);
    }

    /// Another server leads now: clients ask there, and everything else is repeated there.
    fn retire(&mut self, shard: u8, out: &mut Out<'_>) {
        let replica = self.replica_mut(shard);
        replica.queue.clear();
        replica.active.clear();
        replica.proposed.clear();
        let leader = replica.raft.leader();
        for (tx, waiting) in std::mem::take(&mut replica.clients) {
            out.resume(waiting.span);
            out.send(waiting.client, Message::Reply { tx, reply: Reply::Redirect(leader) });
        }
    }

    /// Repeats everything that is unfinished in the shards that this server leads.
    fn repeat(&mut self, out: &mut Out<'_>) {
        for shard in self.shards() {
            if self.leads(shard) {
                self.repeat_decisions(shard, out);
                self.repeat_locks(shard, out);
            }
        }
        out.set_timer(TIMER, REPEAT);
    }
}

/// The number of shards.
fn shards(setup: &Setup) -> u8 {
    setup.number(&ABOUT, "shards") as u8
}

/// How much longer a message with these steps may take before it is repeated.
fn allowance_for(steps: &[Step]) -> u64 {
    allowance::for_bytes(steps.iter().filter_map(Step::edit).map(|edit| edit.size() as u64).sum())
}

impl Process for Server {
    type Message = Message;
    type Record = Record;

    const ACKNOWLEDGMENTS: &'static [&'static str] = &["voted", "appended"];

    fn step(&mut self, input: NodeInput<Message, Record>, out: &mut Out<'_>) {
        self.read.clear();
        for shard in self.shards() {
            let raft = &mut self.replica_mut(shard).raft;
            raft.begin_step();
            if let Some(input) = input.nested(shard) {
                out.nested(shard, |out| raft.step(input, out));
            }
        }
        match input {
            NodeInput::Start(_) => out.set_timer(TIMER, REPEAT),
            NodeInput::Message { from, message } => self.message(from, message, out),
            NodeInput::Timer(Timer { name: "repeat", part: Part::OWN, .. }) => self.repeat(out),
            NodeInput::Timer(timer @ Timer { name: "commit-wait", part: Part::OWN, .. }) => {
                let short = Tx::of(timer);
                let mut known =
                    self.tablet(short.home).commits().keys().chain(self.replica(short.home).clients.keys()).copied();
                let tx = known.find(|tx| tx.timer(timer.name) == timer).unwrap_or(short);
                self.commit_wait(tx, out);
            }
            _ => {}
        }
        self.shards().for_each(|shard| self.follow_log(shard, out));
    }

    fn message_name(message: &Message) -> &'static str {
        message.name()
    }

    fn roles(&self) -> Vec<String> {
        let leads = self.shards().filter(|shard| self.leads(*shard)).map(|shard| format!("leader {shard}"));
        let coordinates = self.replicas.iter().any(|replica| !replica.clients.is_empty());
        leads.chain(coordinates.then(|| "coordinator".to_owned())).collect()
    }
}

/// The system.
pub static SYSTEM: Algorithm<Server, client::Client, invariants::Invariants> =
    Algorithm { about: &ABOUT, server: Server::new, client: client::Client::new, watch: invariants::Invariants::new };
