//! Phase 1, discovery: the leader asks its followers which epochs they have accepted, and chooses a higher one. A
//! quorum accepts it and follows no earlier epoch any more. So at most one leader is established in an epoch.
//!
//! As in ZooKeeper, and unlike in the paper, the leader does not fetch the best history of a quorum, but has to have
//! it. If a follower has a better one, by current epoch and then by its end, the leader gives up.

use super::connections::{LearnerStep, Stage};
use super::message::Packet;
use super::{Epoch, Out, Phase, Record, Server, Zxid, mutants};
use crate::algorithms::common::StateMachine;
use crate::node::{Barrier, NodeId};

impl<S: StateMachine> Server<S> {
    /// Step 1.1: a follower says which epoch it has accepted.
    pub(super) fn cepoch(&mut self, from: NodeId, accepted: Epoch, out: &mut Out<'_, S>) {
        let Phase::Leading(leading) = &mut self.phase else { return };
        match leading.epoch {
            // The follower would never accept this epoch. It will accept a higher one.
            Some(epoch) if accepted > epoch => self.look("a follower has accepted a later epoch", out),
            Some(_) => self.propose_epoch(from, out),
            None => {
                leading.infos.insert(from, accepted);
                self.choose_epoch(out);
            }
        }
    }

    /// Step 1.2: chooses an epoch that is higher than all those that a quorum has accepted.
    pub(super) fn choose_epoch(&mut self, out: &mut Out<'_, S>) {
        let Phase::Leading(leading) = &self.phase else { return };
        if leading.epoch.is_some() || !self.enough(|node| leading.infos.contains_key(&node)) {
            return;
        }
        let epoch = leading.infos.values().max().map_or(1, |last| last + 1);
        let saved = self.accept(epoch, out);
        out.note("new-epoch", [("epoch", epoch.into())]);
        let Phase::Leading(leading) = &mut self.phase else { return };
        (leading.epoch, leading.saved) = (Some(epoch), saved);
        for follower in Vec::from_iter(leading.learners.keys().copied()) {
            self.propose_epoch(follower, out);
        }
    }

    /// Sends NEWEPOCH once the leader's own acceptance is durable. Otherwise it could choose the same epoch again after a crash.
    fn propose_epoch(&mut self, to: NodeId, out: &mut Out<'_, S>) {
        if let Phase::Leading(leading) = &self.phase
            && let Some(epoch) = leading.epoch
        {
            self.tell_learner_after(leading.saved, to, Packet::NewEpoch { epoch }, out);
        }
    }

    /// Whether an ACKEPOCH answers this leadership. Late copies of a follower's segments can open its old channel again, and then
    /// repeat its answer to an earlier one.
    pub(super) fn proposes_epoch(&self, epoch: Epoch) -> bool {
        matches!(&self.phase, Phase::Leading(leading) if leading.epoch == Some(epoch))
    }

    /// Accepts an epoch: earlier ones are ignored from now on.
    fn accept(&mut self, epoch: Epoch, out: &mut Out<'_, S>) -> Barrier {
        assert!(epoch > self.accepted, "an epoch is accepted once, and none after a later one");
        self.accepted = epoch;
        out.note("accept-epoch", [("epoch", epoch.into())]);
        let kept = !self.setup.has(&mutants::ACCEPTED_NOT_PERSISTED);
        out.persist(if kept { vec![Record::Accepted(epoch)] } else { Vec::new() })
    }

    /// Step 1.3: a follower accepts the epoch if it is new, and responds when that is durable. If it has accepted the
    /// epoch before, perhaps from another leader, it follows, but does not count for the quorum.
    pub(super) fn new_epoch(&mut self, epoch: Epoch, out: &mut Out<'_, S>) {
        let Phase::Following(following) = &mut self.phase else { return };
        if epoch < self.accepted {
            return self.look("the leader's epoch is too old", out);
        }
        following.epoch = Some(epoch);
        let counts = epoch > self.accepted;
        if counts {
            self.accept(epoch, out);
        }
        let packet = Packet::AckEpoch { current: self.current, last: self.last(), counts, epoch: Some(epoch) };
        self.tell_leader(packet, out);
    }

    /// A follower has accepted the epoch and describes its history.
    pub(super) fn ack_epoch(&mut self, from: NodeId, history: (Epoch, Zxid), counts: bool, out: &mut Out<'_, S>) {
        let better = history > (self.current, self.last());
        let Phase::Leading(leading) = &mut self.phase else { return };
        let stage = leading.stage;
        if stage == Stage::Discovery && better && !self.setup.has(&mutants::NO_HISTORY_CHECK) {
            return self.look("a follower's history is better", out);
        }
        let Some(learner) = leading.learners.get_mut(&from) else { return };
        learner.last = history.1;
        learner.step = LearnerStep::Accepted;
        if stage != Stage::Discovery {
            return self.synchronise(from, out);
        }
        if counts {
            self.count_acceptance(from, out);
        }
    }

    /// The leader's own acceptance may be durable now.
    pub(super) fn accepted_itself(&mut self, out: &mut Out<'_, S>) {
        let Phase::Leading(leading) = &self.phase else { return };
        let saved = leading.epoch.is_some() && leading.saved <= self.durable;
        if leading.stage == Stage::Discovery && saved {
            self.count_acceptance(self.me(), out);
        }
    }

    /// When a quorum has accepted the epoch, this leader is the only one in it. Its history is the epoch's initial
    /// history, and it brings it to the followers.
    fn count_acceptance(&mut self, of: NodeId, out: &mut Out<'_, S>) {
        let (me, last) = (self.me(), self.last());
        let Phase::Leading(leading) = &mut self.phase else { return };
        let epoch = leading.epoch.unwrap_or(0);
        if leading.accepted.insert(of) {
            out.note("acceptance-counted", [("epoch", epoch.into()), ("of", of.into())]);
        }
        let Phase::Leading(leading) = &self.phase else { return };
        if !self.enough(|node| leading.accepted.contains(&node)) {
            return;
        }
        out.note("established", [("epoch", epoch.into()), ("leader", me.into())]);
        assert_eq!(epoch, self.accepted, "a leader is established in the epoch that it accepted last");
        self.setup.assert(epoch > self.current, "each leader begins a new epoch");
        self.current = epoch;
        self.step.established = true;
        let saved = out.persist(vec![Record::Current(epoch)]);
        let Phase::Leading(leading) = &mut self.phase else { return };
        (leading.stage, leading.initial, leading.saved) = (Stage::Synchronisation, last, saved);
        let ready = |step: &LearnerStep| matches!(step, LearnerStep::Accepted);
        let learners = leading.learners.iter().filter(|(_, learner)| ready(&learner.step));
        let learners: Vec<NodeId> = learners.map(|(node, _)| *node).collect();
        for learner in learners {
            self.synchronise(learner, out);
        }
        if self.setup.has(&mutants::UNSYNCHRONISED_BROADCAST) {
            self.begin_broadcast(out);
        }
    }
}
