//! The participant: locks the keys of a transaction, prepares it, and waits for the decision.
//!
//! Locks follow the *wound-wait* rule (Rosenkrantz, Stearns, Lewis, 1978): a transaction waits for an older one, but has a
//! younger one aborted. Transactions therefore never wait in a circle. A prepared transaction may be committed already, so
//! only its coordinator can abort it.

use super::message::Message;
use super::tablet::{Change, Prepared};
use super::transaction::{MAX_READ_BYTES, Outcome, Part, Step, Timestamp, Tx, size_of_lists};
use super::{Out, Replica, Server, mutants};
use crate::node::SpanToken;

/// A transaction that waits for locks.
pub struct Queued {
    part: Part,
    /// The span of the request to prepare it, which ends with the vote.
    span: SpanToken,
    /// It is on its way into the log.
    proposed: bool,
}

impl Server {
    /// Phase 1: the transaction waits for its locks.
    pub(super) fn prepare(&mut self, tx: Tx, shard: u8, part: Part, out: &mut Out<'_>) {
        if self.tablet(shard).prepared().contains_key(&tx) {
            return self.vote(tx, shard, out);
        }
        if self.tablet(shard).has_finished(tx) {
            // Either the coordinator knows that, or the client has given up and continued with another transaction.
            return self.tell(tx.home, Message::Wound { tx }, out);
        }
        let queue = &mut self.replica_mut(shard).queue;
        queue.entry((part.age, tx)).or_insert_with(|| Queued { part, span: out.keep(), proposed: false });
        self.lock(shard, out);
    }

    /// Prepares the transactions whose locks are free, and wounds the younger ones that hold a lock of an older one.
    fn lock(&mut self, shard: u8, out: &mut Out<'_>) {
        let (_, latest) = self.time(out);
        let (mut free, mut wounds) = (Vec::new(), Vec::new());
        let Replica { raft, queue, .. } = self.replica_mut(shard);
        // While a transaction waited, its client has gone on with another one.
        queue.retain(|(_, tx), _| !raft.state().has_finished(*tx));
        for ((age, tx), queued) in queue.iter_mut().filter(|(_, queued)| !queued.proposed) {
            let holders = raft.state().holders(&queued.part.locks);
            let holders: Vec<_> = holders.map(|(holder, Prepared { part, .. })| (part.age, holder)).collect();
            queued.proposed = holders.is_empty();
            if queued.proposed {
                free.push((*tx, queued.part.clone()));
            }
            wounds.extend(holders.into_iter().filter(|holder| *holder > (*age, *tx)).map(|(_, holder)| holder));
        }
        for (tx, part) in free {
            out.note("lock", tx.fields());
            if self.setup.has(&mutants::VOTE_BEFORE_COMMIT) {
                let lists = self.tablet(shard).read(part.locks.keys(), Timestamp::MAX);
                self.tell(tx.home, Message::Vote { tx, shard, at: latest, lists }, out);
            }
            self.propose(shard, Change::Prepare(tx, part, latest), out);
        }
        for tx in wounds {
            out.note("wound", tx.fields());
            if self.setup.has(&mutants::WOUNDS_PREPARED) {
                self.propose(shard, Change::Finish(tx, Outcome::Aborted), out);
            }
            self.tell(tx.home, Message::Wound { tx }, out);
        }
    }

    /// The log has a prepare entry. It had no effect if another one took the locks just before.
    pub(super) fn prepared(&mut self, age: Timestamp, tx: Tx, shard: u8, out: &mut Out<'_>) {
        let prepared = self.tablet(shard).prepared().contains_key(&tx);
        let queue = &mut self.replica_mut(shard).queue;
        if !prepared {
            queue.get_mut(&(age, tx)).into_iter().for_each(|queued| queued.proposed = false);
            return self.lock(shard, out);
        }
        if let Some(queued) = queue.remove(&(age, tx)) {
            out.resume(queued.span);
        }
        out.note("prepare", tx.fields());
        self.vote(tx, shard, out);
    }

    /// Votes yes. Nothing changes the lists before the decision, because they are locked.
    fn vote(&mut self, tx: Tx, shard: u8, out: &mut Out<'_>) {
        let tablet = self.tablet(shard);
        let Some(Prepared { part, at }) = tablet.prepared().get(&tx) else { return };
        // Only reads need a value.
        let needed = part.steps.iter().filter(|step| !step.writes());
        let lists = tablet.read(needed.map(Step::key), Timestamp::MAX);
        if size_of_lists(&lists) > MAX_READ_BYTES {
            return self.tell(tx.home, Message::Wound { tx }, out);
        }
        self.tell(tx.home, Message::Vote { tx, shard, at: *at, lists }, out);
    }

    /// Phase 2: the decision arrives.
    pub(super) fn finish(&mut self, tx: Tx, shard: u8, outcome: Outcome, out: &mut Out<'_>) {
        let tablet = self.tablet(shard);
        if tablet.prepared().contains_key(&tx) {
            self.propose(shard, Change::Finish(tx, outcome), out);
        } else if tablet.has_finished(tx) && outcome != Outcome::Aborted {
            self.tell(tx.home, Message::Finished { tx, shard }, out);
        } else if outcome == Outcome::Aborted {
            self.replica_mut(shard).queue.retain(|(_, queued), _| *queued != tx);
        }
    }

    /// The decision was applied, and the locks are free.
    pub(super) fn applied(&mut self, tx: Tx, shard: u8, outcome: Outcome, out: &mut Out<'_>) {
        if let Outcome::Committed(_) = outcome {
            out.note("apply", tx.fields());
            self.tell(tx.home, Message::Finished { tx, shard }, out);
        }
        self.lock(shard, out);
    }

    /// Asks for decisions, and tries again to prepare transactions.
    pub(super) fn repeat_locks(&mut self, shard: u8, out: &mut Out<'_>) {
        let prepared: Vec<Tx> = self.tablet(shard).prepared().keys().copied().collect();
        for tx in prepared {
            self.tell(tx.home, Message::Inquire { tx, shard }, out);
        }
        self.replica_mut(shard).queue.values_mut().for_each(|queued| queued.proposed = false);
        self.lock(shard, out);
    }
}
