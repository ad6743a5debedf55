//! Linearizable reads: through the log, or from the store while the leader has a lease (L§5.2).
//!
//! A read that goes through the log belongs to a slot that is proposed after the read has arrived, and is answered when
//! the slot is applied: every write that was acknowledged before is in an earlier slot. The slot may be empty.
//!
//! A lease starts with a round of heartbeats that a quorum answers: for an election timeout, none of these servers
//! gives a promise to another one. The quorum is that of the first slot that the leader does not know: another server
//! would have to decide this slot first. Before it relies on the lease, the leader has to apply all values that phase 1
//! has found, and needs the promises of a quorum for that slot.

use super::phase_two::Wanted;
use super::{Out, Result, Role, Server, Slot, Waiting, mutants};
use crate::algorithms::common::{StateMachine, answer};
use crate::node::NodeId;

impl<S: StateMachine> Server<S> {
    pub(super) fn read(&mut self, waiting: Waiting, query: S::Query, out: &mut Out<'_, S>) {
        if self.has_lease(out) || self.setup.has(&mutants::LOCAL_READ) {
            return answer(waiting, Result::Done(self.learner.store.read(&query)), out);
        }
        self.want(Wanted::Read(waiting, query), out);
    }

    /// Whether no other server can have chosen a value, and all values that were chosen before are applied.
    fn has_lease(&self, out: &Out<'_, S>) -> bool {
        let Role::Leader(leader) = &self.role else { return false };
        let Some(lease) = self.options.lease else { return false };
        let prefix = self.learner.prefix;
        let recovered = prefix >= leader.phase.recovered || self.setup.has(&mutants::LEASE_BEFORE_RECOVERY);
        let config = self.learner.config(prefix + 1);
        if !recovered || !self.enough(config, |node| leader.phase.promises.contains(&node)) {
            return false;
        }
        let answered = |node: NodeId| match leader.peers.get(&node) {
            _ if node == self.setup.me => leader.round,
            Some(peer) => peer.round,
            None => 0,
        };
        let round = config.agreed(answered);
        let sent = leader.sent.iter().find(|(of, _)| *of == round);
        sent.is_some_and(|(_, sent)| out.elapsed() < sent + lease)
    }

    /// Answers the reads of a slot that was applied.
    pub(super) fn answer_reads(&mut self, slot: Slot, out: &mut Out<'_, S>) {
        let Role::Leader(leader) = &mut self.role else { return };
        for (waiting, query) in leader.reads.remove(&slot).unwrap_or_default() {
            answer(waiting, Result::Done(self.learner.store.read(&query)), out);
        }
    }
}
