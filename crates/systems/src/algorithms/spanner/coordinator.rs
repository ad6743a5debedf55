//! The coordinator: collects the votes, decides, and waits until the timestamp of the commit has passed everywhere.

use super::message::{Message, Reply};
use super::tablet::{Change, Commit};
use super::transaction::{Lists, Locks, MAX_READ_BYTES, Outcome, Part, Step, Timestamp, Tx, locks, size_of_lists};
use super::{Out, Server, allowance_for, mutants};
use crate::algorithms::common::Waiting;
use crate::node::NodeId;
use std::collections::{BTreeMap, BTreeSet};

/// A transaction that is not decided.
pub struct Active {
    age: Timestamp,
    steps: Vec<Step>,
    /// By shard: the lowest possible timestamp of the commit, and the lists that were read.
    votes: BTreeMap<u8, (Timestamp, Lists)>,
    /// By shard: the last request to prepare.
    asked: BTreeMap<u8, Asked>,
}

/// A request that is not repeated to the same leader before a time, since a large one may still be on its way.
struct Asked {
    leader: NodeId,
    until: u64,
}

impl Server {
    /// A client requests a transaction, perhaps once more.
    pub(super) fn execute(&mut self, tx: Tx, age: Timestamp, steps: Vec<Step>, out: &mut Out<'_>) {
        let waiting = Waiting::new(tx.client, tx.number, out);
        let decided = self.tablet(tx.home).outcome(tx).is_some();
        let replica = self.replica_mut(tx.home);
        replica.clients.insert(tx, waiting);
        if decided {
            return self.commit_wait(tx, out);
        }
        replica.active.entry(tx).or_insert_with(|| Active {
            age,
            steps,
            votes: BTreeMap::new(),
            asked: BTreeMap::new(),
        });
        self.ask(tx, out);
    }

    /// The part of each shard in a transaction.
    fn parts(&self, active: &Active) -> BTreeMap<u8, Part> {
        let mut parts: BTreeMap<u8, Part> = BTreeMap::new();
        for step in &active.steps {
            let new = || Part { age: active.age, steps: Vec::new(), locks: Locks::new() };
            parts.entry(step.shard(self.replicas.len() as u8)).or_insert_with(new).steps.push(step.clone());
        }
        for part in parts.values_mut() {
            part.locks = locks(&part.steps);
            if self.setup.has(&mutants::NO_READ_LOCKS) {
                part.locks.retain(|_, writes| *writes);
            }
            if self.setup.has(&mutants::UNLOCK_AT_PREPARE) {
                part.locks.clear();
            }
        }
        parts
    }

    /// Phase 1: asks the participants that have not voted.
    fn ask(&mut self, tx: Tx, out: &mut Out<'_>) {
        let Some(active) = self.replica(tx.home).active.get(&tx) else { return };
        for (shard, part) in self.parts(active) {
            let Some(leader) = self.replica(shard).raft.leader() else { continue };
            let (now, allowance) = (out.elapsed(), allowance_for(&part.steps));
            let Some(active) = self.replica_mut(tx.home).active.get_mut(&tx) else { return };
            let is_on_its_way =
                active.asked.get(&shard).is_some_and(|asked| asked.leader == leader && now < asked.until);
            if !active.votes.contains_key(&shard) && !is_on_its_way {
                active.asked.extend((allowance > 0).then_some((shard, Asked { leader, until: now + allowance })));
                out.send(leader, Message::Prepare { tx, shard, part });
            }
        }
    }

    /// A participant has prepared the transaction.
    pub(super) fn voted(&mut self, tx: Tx, (shard, at, lists): (u8, Timestamp, Lists), out: &mut Out<'_>) {
        let Some(active) = self.replica_mut(tx.home).active.get_mut(&tx) else { return self.inquired(tx, shard, out) };
        active.votes.insert(shard, (at, lists));
        self.decide(tx, out);
    }

    /// Commits if all have voted. The timestamp is later than the start of the transaction, and not lower than what the
    /// participants have promised to readers (§4.2.1).
    fn decide(&mut self, tx: Tx, out: &mut Out<'_>) {
        let (_, latest) = self.time(out);
        let Some(active) = self.replica(tx.home).active.get(&tx) else { return };
        let participants: BTreeSet<u8> = self.parts(active).into_keys().collect();
        if active.votes.len() < participants.len() {
            return;
        }
        let promised =
            active.votes.values().map(|(at, _)| *at).max().filter(|_| !self.setup.has(&mutants::BELOW_PREPARE));
        let at = latest.max(promised.unwrap_or(0));
        let lists = active.votes.values().flat_map(|(_, lists)| lists.clone()).collect();
        if size_of_lists(&lists) > MAX_READ_BYTES {
            return self.wounded(tx, out);
        }
        self.propose(tx.home, Change::Decide(tx, Some(Commit { at, lists, participants })), out);
    }

    /// The log has a decision, perhaps not the first one.
    pub(super) fn decided(&mut self, tx: Tx, out: &mut Out<'_>) {
        let active = self.replica_mut(tx.home).active.remove(&tx);
        if self.tablet(tx.home).outcome(tx) == Some(Outcome::Aborted) {
            out.note("decide-abort", tx.fields());
            for shard in active.iter().flat_map(|active| self.parts(active).into_keys()) {
                self.tell(shard, Message::Finish { tx, shard, outcome: Outcome::Aborted }, out);
            }
        } else if active.is_some() {
            out.note("decide-commit", tx.fields());
        }
        self.commit_wait(tx, out);
    }

    /// Waits until the timestamp of a commit has passed for certain. Only then may anybody see it: a transaction that
    /// starts later, on any server, gets a later timestamp (§4.1.2).
    pub(super) fn commit_wait(&mut self, tx: Tx, out: &mut Out<'_>) {
        let tablet = self.tablet(tx.home);
        if let Some(commit) = tablet.commits().get(&tx) {
            let (earliest, _) = self.time(out);
            if earliest <= commit.at && !self.setup.has(&mutants::NO_COMMIT_WAIT) {
                let wait = commit.at - earliest + 1;
                out.note("commit-wait", [("tx", tx.number.into()), ("ns", wait.into())]);
                return out.set_timer(tx.timer("commit-wait"), wait);
            }
            for shard in &commit.participants {
                self.tell(*shard, Message::Finish { tx, shard: *shard, outcome: Outcome::Committed(commit.at) }, out);
            }
        }
        let reply = tablet.result(tx).map_or(Reply::Aborted, |lists| Reply::Done(lists.clone()));
        self.reply(tx, reply, out);
    }

    fn reply(&mut self, tx: Tx, reply: Reply, out: &mut Out<'_>) {
        if let Some(waiting) = self.replica_mut(tx.home).clients.remove(&tx) {
            out.resume(waiting.span);
            out.send(waiting.client, Message::Reply { tx, reply });
        }
    }

    /// An older transaction needs the locks.
    pub(super) fn wounded(&mut self, tx: Tx, out: &mut Out<'_>) {
        if self.tablet(tx.home).outcome(tx).is_none() {
            self.propose(tx.home, Change::Decide(tx, None), out);
        }
    }

    /// A participant waits for the decision. If the transaction is unknown, its coordinator has failed before it decided.
    /// The abort goes through the log: a server that is wrong about being the leader can't decide anything.
    pub(super) fn inquired(&mut self, tx: Tx, shard: u8, out: &mut Out<'_>) {
        match self.tablet(tx.home).outcome(tx) {
            Some(Outcome::Committed(_)) => self.commit_wait(tx, out),
            None if self.replica(tx.home).active.contains_key(&tx) => {}
            None if !self.setup.has(&mutants::ABORT_NOT_LOGGED) => self.wounded(tx, out),
            _ => self.tell(shard, Message::Finish { tx, shard, outcome: Outcome::Aborted }, out),
        }
    }

    /// A participant has committed the transaction. When all have, its record is removed.
    pub(super) fn finished(&mut self, tx: Tx, shard: u8, out: &mut Out<'_>) {
        if self.tablet(tx.home).commits().get(&tx).is_some_and(|commit| commit.participants.contains(&shard)) {
            self.propose(tx.home, Change::Acknowledge(tx, shard), out);
        }
    }

    /// Asks for missing votes, and announces the commits that were not acknowledged.
    pub(super) fn repeat_decisions(&mut self, shard: u8, out: &mut Out<'_>) {
        for tx in self.replica(shard).active.keys().copied().collect::<Vec<Tx>>() {
            self.ask(tx, out);
            self.decide(tx, out);
        }
        for tx in self.tablet(shard).commits().keys().copied().collect::<Vec<Tx>>() {
            self.commit_wait(tx, out);
        }
    }
}
