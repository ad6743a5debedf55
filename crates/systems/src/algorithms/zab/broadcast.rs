//! Phase 3, broadcast: the leader, now the primary, gives each transaction the next zxid, persists it and proposes it
//! to all followers, without waiting for earlier ones. A follower persists it and acknowledges it. A transaction that
//! is on the disks of a quorum is committed, and all servers deliver it to their stores, in order.

use super::connections::{Learner, LearnerStep, Stage};
use super::message::{Message, Packet};
use super::{Index, Out, Payload, Phase, Record, Server, Txn, Waiting, mutants};
use crate::algorithms::common::{Applied, Reply, Request, Result, StateMachine, perform};
use crate::node::NodeId;

impl<S: StateMachine> Server<S> {
    /// A client's write: it is proposed, unless it was executed before or there are too many uncommitted ones.
    pub(super) fn propose_command(&mut self, waiting: Waiting, request: Request<S>, out: &mut Out<'_, S>) {
        let once = !self.setup.has(&mutants::NO_DEDUP);
        // The answer to a retry needs a position too, or the client's next local read could miss its write.
        if once && let Some(Applied::Before(result)) = self.store.known(waiting.client.0, waiting.sequence) {
            return self.answer(waiting, result, out);
        }

        let limits = (once, self.options.most_uncommitted);
        let Phase::Leading(leading) = &mut self.phase else { return };
        let Some(command) = leading.proposals.admit(&self.store, waiting, request, limits, out) else { return };
        let counter = super::last(&self.log).counter + 1;
        leading.proposals.add(counter, &command);
        leading.proposals.wait(counter, waiting);
        self.propose(Payload::Command(command), out);
    }

    /// Step 3.1: proposes a transaction to all followers that have the history before it, or are receiving it.
    pub(super) fn propose(&mut self, payload: Payload<S>, out: &mut Out<'_, S>) {
        let Phase::Leading(leading) = &mut self.phase else { return };
        self.setup.assert(leading.stage == Stage::Broadcast, "a leader proposes when its history is committed");
        self.setup.assert(leading.epoch == Some(self.current), "a primary's history is that of its epoch");
        let counter = super::last(&self.log).counter + 1;
        let txn = Txn { term: leading.epoch.unwrap_or(0), index: counter, payload };
        leading.reads.ride(counter);
        out.note("propose", [("epoch", txn.term.into()), ("counter", counter.into())]);
        self.append(txn.clone(), out);
        self.tell_learners(Learner::is_forwarded, &Packet::Propose(txn), out);
        if self.setup.has(&mutants::COMMIT_WITHOUT_QUORUM) {
            self.advance_commit(out);
        }
    }

    fn append(&mut self, txn: Txn<S>, out: &mut Out<'_, S>) {
        self.setup.assert(txn.term >= self.last().epoch, "epochs never go down along a history");
        self.write_late(true, out);
        self.step.changed(txn.index);
        self.log.push(txn.clone());
        let barrier = out.persist(vec![Record::Txn(txn)]);
        self.log.written(barrier);
    }

    /// Step 3.2: a follower accepts proposals only of the epoch that it follows.
    pub(super) fn proposed(&mut self, txn: Txn<S>, out: &mut Out<'_, S>) {
        let Phase::Following(following) = &self.phase else { return };
        let counter = txn.index;
        if self.setup.has(&mutants::OLD_EPOCH_ACCEPTED) && counter <= self.last().counter {
            self.log.truncate(counter);
        } else if following.epoch != Some(txn.term) || counter != self.last().counter + 1 {
            return self.look("a proposal does not fit", out);
        }
        out.note("append", [("epoch", txn.term.into()), ("counter", counter.into())]);
        let before = out.last_barrier();
        self.append(txn, out);
        let barrier = if self.setup.has(&mutants::ACK_BEFORE_FSYNC) { before } else { out.last_barrier() };
        self.tell_leader_after(barrier, Packet::Ack { counter }, out);
    }

    /// A follower has everything up to here on disk.
    pub(super) fn ack(&mut self, from: NodeId, counter: Index, out: &mut Out<'_, S>) {
        let Phase::Leading(leading) = &mut self.phase else { return };
        let epoch = leading.epoch.unwrap_or(0);
        let Some(learner) = leading.learners.get(&from) else { return };
        out.note("ack", [("epoch", epoch.into()), ("of", from.into()), ("counter", counter.into())]);
        if !matches!(learner.step, LearnerStep::Synced | LearnerStep::UpToDate) {
            return self.look("NEWLEADER is not acknowledged first", out);
        }
        let end = super::last(&self.log).counter;
        self.setup.assert(counter <= end, "a follower has no more than its leader");
        let acked = leading.acked.entry(from).or_default();
        *acked = counter.max(*acked);
        self.advance_commit(out);
    }

    /// Commits what a quorum has on disk.
    pub(super) fn advance_commit(&mut self, out: &mut Out<'_, S>) {
        let (me, durable) = (self.me(), self.log.durable());
        let Phase::Leading(leading) = &self.phase else { return };
        let has = |node| if node == me { durable } else { leading.acked.get(&node).copied().unwrap_or(0) };
        let agreed =
            if self.setup.has(&mutants::COMMIT_WITHOUT_QUORUM) { self.last().counter } else { self.agreed(has) };
        if leading.stage == Stage::Broadcast && agreed > self.commit {
            self.commit_to(agreed, out);
            let ready = |learner: &Learner<S>| matches!(learner.step, LearnerStep::UpToDate);
            self.tell_learners(ready, &Packet::Commit { counter: agreed }, out);
        }
    }

    /// All transactions up to here are committed.
    pub(super) fn commit_to(&mut self, counter: Index, out: &mut Out<'_, S>) {
        let counter = counter.min(self.last().counter);
        if counter <= self.commit {
            return;
        }
        self.commit = counter;
        out.note("commit", [("epoch", self.current.into()), ("counter", counter.into())]);
        if let Phase::Leading(leading) = &mut self.phase {
            leading.proposals.committed(counter);
        }
        self.deliver(out);
    }

    /// Step 3.4: delivers committed transactions to the store, in order, and answers the clients.
    pub(super) fn deliver(&mut self, out: &mut Out<'_, S>) {
        let once = !self.setup.has(&mutants::NO_DEDUP);
        while self.applied < self.commit {
            let counter = self.applied + 1;
            let Some(txn) = self.log.get(counter) else {
                self.setup.assert(false, "what is committed and not delivered is in the history");
                break;
            };
            self.options.compaction.grown(txn);
            let done = match &txn.payload {
                Payload::Command(command) => {
                    Some(perform(&mut self.store, counter, command, once, &mut self.step.executed))
                }
                Payload::Sync => None,
            };
            self.applied = counter;
            if let Phase::Leading(leading) = &mut self.phase
                && let Some(waiting) = leading.proposals.performed(counter)
                && let Some(Applied::Now(datum) | Applied::Before(datum)) = done
            {
                self.answer(waiting, datum, out);
            }
            self.snapshot_if_due(counter, out);
        }
        self.answer_reads(out);
    }

    /// Answers a client from the present state of this server.
    pub(super) fn answer(&self, waiting: Waiting, result: S::Answer, out: &mut Out<'_, S>) {
        out.resume(waiting.span);
        let reply = Reply { sequence: waiting.sequence, result: Result::Done(result) };
        out.send(waiting.client, Message::Reply { reply, position: self.applied });
    }
}
