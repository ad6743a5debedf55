//! Phase 2, synchronization: the leader brings its history to each follower that has accepted its epoch. It sends the
//! transactions that the follower lacks (DIFF); if the histories differ, the follower first removes its own
//! transactions after the common part (TRUNC); if the leader has removed transactions that the follower lacks, it sends
//! a snapshot (SNAP). NEWLEADER ends the history.
//!
//! A follower writes the history and the epoch in one write, as in the paper, and acknowledges NEWLEADER when they are
//! durable. ZooKeeper uses two writes: the history has to come before the epoch, and the acknowledgment after both.
//! Several of the known bugs change this order. When a quorum has acknowledged, the initial history is committed and
//! the broadcast begins.

use super::connections::{LearnerStep, Received, Stage};
use super::message::Packet;
use super::{BATCH, Epoch, Index, Out, Payload, Phase, Record, Server, Txn, Zxid, mutants};
use crate::algorithms::common::{Outgoing, Piece, Reassembled, StateMachine};
use crate::node::{Barrier, NodeId};

/// For a known bug: history that is written late.
#[derive(Debug)]
pub struct Late<S: StateMachine> {
    after: Zxid,
    txns: Vec<Txn<S>>,
    /// When this barrier is durable, the history is written.
    behind: Option<Barrier>,
}

impl<S: StateMachine> Server<S> {
    /// Sends a follower the leader's history from the end of the common part on.
    pub(super) fn synchronise(&mut self, to: NodeId, out: &mut Out<'_, S>) {
        let Phase::Leading(leading) = &mut self.phase else { return };
        let Some(learner) = leading.learners.get_mut(&to) else { return };
        let last = learner.last;
        // The histories agree up to the follower's end or earlier: a follower has a prefix of each epoch, and an epoch
        // with transactions began with a history that all later leaders have.
        let (base, end) = (super::base(&self.log), super::last(&self.log));
        let mut agreed = (base.counter..=end.counter).rev().filter_map(|at| super::zxid(&self.log, at));
        let Some(agreed) = agreed.find(|zxid| *zxid <= last) else {
            let snapshot = self.snapshot.zxid;
            let outgoing = Outgoing::streaming(snapshot.counter, self.snapshot.clone(), self.options.pacing);
            learner.step = LearnerStep::Snapshot(outgoing, snapshot);
            out.note("synchronise", [("to", to.into()), ("by", "snap".into()), ("counter", snapshot.counter.into())]);
            return self.send_pieces(to, out);
        };
        let by = if agreed == last { "diff" } else { "trunc" };
        out.note("synchronise", [("to", to.into()), ("by", by.into()), ("counter", agreed.counter.into())]);
        self.tell_learner(to, if agreed == last { Packet::Diff } else { Packet::Trunc { to: agreed } }, out);
        self.send_history(to, agreed.counter + 1, out);
    }

    /// Sends the history from here on, and NEWLEADER. The follower receives proposals from now on.
    fn send_history(&mut self, to: NodeId, from: Index, out: &mut Out<'_, S>) {
        let end = self.last().counter;
        for from in (from..=end).step_by(BATCH) {
            let mut txns = self.log.from(from, BATCH);
            if self.setup.has(&mutants::DIFF_HOLE) {
                let lost = txns.iter_mut().filter(|txn| self.uncached.contains(&txn.index));
                lost.for_each(|txn| txn.payload = Payload::Sync);
            }
            self.tell_learner(to, Packet::History(txns), out);
        }
        let Phase::Leading(leading) = &mut self.phase else { return };
        let (epoch, learner) = (leading.epoch.unwrap_or(0), leading.learners.get_mut(&to));
        if let Some(learner) = learner {
            learner.step = LearnerStep::History(end);
        }
        self.tell_learner(to, Packet::NewLeader { epoch }, out);
    }

    /// The channel repeats lost packets.
    fn send_pieces(&mut self, to: NodeId, out: &mut Out<'_, S>) {
        let Phase::Leading(leading) = &mut self.phase else { return };
        let step = leading.learners.get_mut(&to).map(|learner| &mut learner.step);
        let Some(LearnerStep::Snapshot(outgoing, _)) = step else { return };
        for piece in outgoing.pieces(self.options.piece) {
            self.tell_learner(to, Packet::Snap(piece), out);
        }
    }

    pub(super) fn snap_ack(&mut self, from: NodeId, of: Index, received: u64, done: bool, out: &mut Out<'_, S>) {
        let base = super::base(&self.log);
        let Phase::Leading(leading) = &mut self.phase else { return };
        let Some(learner) = leading.learners.get_mut(&from) else { return };
        let LearnerStep::Snapshot(outgoing, end) = &mut learner.step else { return };
        if outgoing.of() != of {
            return;
        }
        outgoing.received(received);
        if !done {
            return self.send_pieces(from, out);
        }
        learner.last = *end;
        if learner.last >= base {
            let next = learner.last.counter + 1;
            self.send_history(from, next, out);
        } else {
            // The log does not reach back to the snapshot any more: another one is needed.
            self.synchronise(from, out);
        }
    }

    /// DIFF or TRUNC: the history that follows begins after this.
    pub(super) fn receive_from(&mut self, after: Zxid, out: &mut Out<'_, S>) {
        if super::zxid(&self.log, after.counter) != Some(after) {
            return self.look("the leader's history does not fit", out);
        }
        let kept = if self.setup.has(&mutants::TRUNC_SKIPPED) { self.last() } else { after };
        if let Phase::Following(following) = &mut self.phase {
            following.received = Received { after: kept, ..Received::default() };
        }
    }

    pub(super) fn snap(&mut self, piece: &Piece, out: &mut Out<'_, S>) {
        let Phase::Following(following) = &mut self.phase else { return };
        let (of, received) = (piece.of, &mut following.received);
        let (there, done) = match received.pieces.take(of, piece) {
            Reassembled::Part(there) => (there, false),
            Reassembled::Whole(snapshot, there) => {
                (received.after, received.snapshot) = (snapshot.zxid, Some(Box::new(snapshot)));
                received.snapshot_bytes = there;
                (there, true)
            }
            Reassembled::Damaged => return self.look("a snapshot is damaged", out),
        };
        self.tell_leader(Packet::SnapAck { of, received: there, done }, out);
    }

    pub(super) fn history(&mut self, txns: Vec<Txn<S>>) {
        if let Phase::Following(following) = &mut self.phase {
            following.received.txns.extend(txns);
        }
    }

    /// NEWLEADER: the leader's history and epoch replace the follower's.
    pub(super) fn new_leader(&mut self, epoch: Epoch, out: &mut Out<'_, S>) {
        let Phase::Following(following) = &mut self.phase else { return };
        if following.epoch != Some(epoch) {
            return self.look("NEWLEADER of another epoch", out);
        }
        self.setup.assert(epoch == self.accepted, "a follower takes the history of the epoch that it accepted");
        let Received { after, snapshot, snapshot_bytes, mut txns, .. } = std::mem::take(&mut following.received);
        txns.retain(|txn| txn.index > after.counter);
        let diff = snapshot.is_none();
        let outdated = (!diff).then(|| (self.store.clone(), self.snapshot.clone()));
        out.note(
            "history",
            [("epoch", epoch.into()), ("after", after.counter.into()), ("txns", (txns.len() as u64).into())],
        );
        match snapshot {
            Some(snapshot) => {
                self.restore(*snapshot);
                out.note("installed", [("epoch", after.epoch.into()), ("counter", after.counter.into())]);
            }
            None => self.log.truncate(after.counter + 1),
        }
        self.uncached.retain(|counter| *counter <= after.counter);
        if diff && self.setup.has(&mutants::DIFF_HOLE) {
            self.uncached.extend(txns.iter().map(|txn| txn.index));
        }
        self.step.changed(after.counter + 1);
        txns.iter().cloned().for_each(|txn| self.log.push(txn));
        self.current = epoch;
        let acks: Vec<Index> = txns.iter().map(|txn| txn.index).collect();
        let barrier = if diff {
            self.write_history(epoch, (after, txns), out)
        } else {
            let barrier = self.options.compaction.install(self.records(), snapshot_bytes, outdated, out);
            self.log.written(barrier);
            barrier
        };
        if self.setup.has(&mutants::ACK_BEFORE_NEWLEADER) {
            acks.into_iter().for_each(|counter| self.tell_leader(Packet::Ack { counter }, out));
        }
        self.tell_leader_after(barrier, Packet::AckNewLeader, out);
    }

    /// Writes the history and its epoch. Returns the barrier for the acknowledgment.
    fn write_history(&mut self, epoch: Epoch, (after, txns): (Zxid, Vec<Txn<S>>), out: &mut Out<'_, S>) -> Barrier {
        if self.setup.has(&mutants::EPOCH_BEFORE_HISTORY) {
            out.persist(vec![Record::Current(epoch)]);
        }
        if self.setup.has(&mutants::HISTORY_AFTER_UPTODATE) || self.setup.has(&mutants::DIFF_LOGGED_LATE) {
            let barrier = out.persist(vec![Record::Current(epoch)]);
            let behind = self.setup.has(&mutants::DIFF_LOGGED_LATE).then_some(barrier);
            self.late = Some(Late { after, txns, behind });
            return barrier;
        }
        let before = out.last_barrier();
        let barrier = out.persist(vec![Record::History { after, txns, epoch }]);
        self.log.written(barrier);
        if self.setup.has(&mutants::NEWLEADER_ACK_BEFORE_FSYNC) { before } else { barrier }
    }

    /// For a known bug: writes the history late.
    pub(super) fn write_late(&mut self, now: bool, out: &mut Out<'_, S>) {
        let due = |late: &mut Late<S>| now || late.behind.is_some_and(|barrier| barrier <= self.durable);
        if let Some(Late { after, txns, .. }) = self.late.take_if(due) {
            let barrier = out.persist(vec![Record::History { after, txns, epoch: self.current }]);
            self.log.written(barrier);
        }
    }

    /// A follower has the leader's history on disk.
    pub(super) fn ack_new_leader(&mut self, from: NodeId, out: &mut Out<'_, S>) {
        let Phase::Leading(leading) = &mut self.phase else { return };
        let epoch = leading.epoch.unwrap_or(0);
        let Some(learner) = leading.learners.get_mut(&from) else { return };
        let LearnerStep::History(end) = learner.step else { return };
        learner.step = LearnerStep::Synced;
        leading.synced.insert(from);
        let acked = leading.acked.entry(from).or_default();
        *acked = end.max(*acked);
        out.note("ack-new-leader", [("epoch", epoch.into()), ("of", from.into())]);
        match leading.stage {
            Stage::Broadcast => {
                self.advance_commit(out);
                self.tell_up_to_date(out);
            }
            _ => self.check_synchronised(out),
        }
    }

    /// Begins the broadcast if the initial history is on the disks of a quorum.
    pub(super) fn check_synchronised(&mut self, out: &mut Out<'_, S>) {
        let me = self.me();
        let Phase::Leading(leading) = &self.phase else { return };
        let saved = leading.saved <= self.durable;
        let has = |node: NodeId| leading.synced.contains(&node) || node == me && saved;
        if leading.stage == Stage::Synchronisation && self.enough(has) {
            self.begin_broadcast(out);
        }
    }

    /// The initial history is committed, and the leader is the primary of its epoch.
    pub(super) fn begin_broadcast(&mut self, out: &mut Out<'_, S>) {
        let Phase::Leading(leading) = &mut self.phase else { return };
        assert!(leading.stage != Stage::Discovery, "a leader that is not established does not broadcast");
        leading.stage = Stage::Broadcast;
        let (epoch, initial) = (leading.epoch.unwrap_or(0), leading.initial);
        self.step.elected = true;
        out.note("elected", [("epoch", epoch.into())]);
        self.commit_to(initial.counter, out);
        self.tell_up_to_date(out);
    }

    fn tell_up_to_date(&mut self, out: &mut Out<'_, S>) {
        let commit = self.commit;
        let synced = |step: &LearnerStep| matches!(step, LearnerStep::Synced);
        self.tell_learners(|learner| synced(&learner.step), &Packet::UpToDate { commit }, out);
        let Phase::Leading(leading) = &mut self.phase else { return };
        for learner in leading.learners.values_mut().filter(|learner| synced(&learner.step)) {
            learner.step = LearnerStep::UpToDate;
        }
    }

    /// UPTODATE: the follower may serve clients.
    pub(super) fn up_to_date(&mut self, commit: Index, out: &mut Out<'_, S>) {
        self.write_late(true, out);
        let Phase::Following(following) = &mut self.phase else { return };
        following.serving = true;
        out.note("up-to-date", [("epoch", self.current.into())]);
        self.commit_to(commit, out);
    }
}
