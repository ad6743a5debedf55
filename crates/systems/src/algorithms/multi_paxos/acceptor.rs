//! The acceptor (S§2.2): it promises and accepts, and sends nothing before it is durable. A promise is also a lease:
//! for an election timeout the acceptor gives none to another server (L§5.2).

use super::{ELECTION, Message, Out, Record, Role, Server, Slot, SlotValue, mutants};
use crate::algorithms::common::{Ballot, StateMachine};
use crate::node::{Barrier, NodeId};
use std::collections::{BTreeMap, VecDeque};

/// The state of an acceptor.
#[derive(Debug, Default)]
pub struct Acceptor<S: StateMachine> {
    /// It accepts nothing below this ballot, in any slot.
    pub promised: Ballot,
    /// By slot, the value that it accepted last.
    pub accepted: BTreeMap<Slot, (Ballot, SlotValue<S>)>,
    /// Everything up to this slot is chosen and in the snapshot, and was removed from `accepted`.
    pub trimmed: Slot,
    pub lease: Lease,
    /// Acceptances that are being written.
    writing: VecDeque<(Barrier, Slot, Ballot)>,
}

/// The server from which it heard last.
#[derive(Clone, Copy, Debug, Default)]
pub struct Lease {
    /// None after a restart: it may have been any server.
    pub holder: Option<NodeId>,
    pub ballot: Ballot,
    /// When it heard from the server, or started.
    pub heard: u64,
}

impl<S: StateMachine> Acceptor<S> {
    /// Takes up an acceptance from before a restart.
    pub(super) fn recover(&mut self, slot: Slot, ballot: Ballot, value: SlotValue<S>, promises: bool) {
        self.accepted.insert(slot, (ballot, value));
        if promises {
            self.promised = self.promised.max(ballot);
        }
    }

    /// Removes the accepted values up to a slot.
    pub(super) fn trim(&mut self, slot: Slot) {
        assert!(slot >= self.trimmed, "what was forgotten stays forgotten");
        self.trimmed = self.trimmed.max(slot);
        self.accepted.retain(|at, _| *at > slot);
    }

    /// A barrier is durable. Returns the acceptances that became durable with it.
    pub(super) fn passed(&mut self, barrier: Barrier) -> Vec<(Slot, Ballot)> {
        let mut stored = Vec::new();
        while let Some((_, slot, ballot)) = self.writing.pop_front_if(|(of, ..)| *of <= barrier) {
            stored.push((slot, ballot));
        }
        stored
    }
}

impl<S: StateMachine> Server<S> {
    /// Whether a promise to this server has to be refused because another server may have a lease: it was heard from
    /// recently, or it may have been leader before a restart. A leader that has resigned has no lease.
    fn is_sticky(&self, to: NodeId, resigned: Option<Ballot>, out: &Out<'_, S>) -> bool {
        let lease = &self.acceptor.lease;
        if self.setup.has(&mutants::NO_STICKINESS) {
            return false;
        }
        if matches!(self.role, Role::Leader(_)) {
            return to != self.me();
        }
        lease.holder != Some(to) && resigned != Some(lease.ballot) && out.elapsed() < lease.heard + ELECTION
    }

    /// A message of a leader. Returns whether the server follows it: not within a lease of another one.
    pub(super) fn follow(&mut self, from: NodeId, ballot: Ballot, out: &mut Out<'_, S>) -> bool {
        self.round = self.round.max(ballot.round);
        if from == self.me() {
            return true;
        }
        let lease = self.acceptor.lease;
        let known = lease.holder == Some(from) || lease.holder.is_none() && ballot == self.acceptor.promised;
        if !matches!(self.role, Role::Leader(_)) && !known && out.elapsed() < lease.heard + ELECTION {
            return false;
        }
        self.become_follower(Some(from), out);
        self.acceptor.lease = super::acceptor::Lease { holder: Some(from), ballot, heard: out.elapsed() };
        true
    }

    /// Phase 1b.
    pub(super) fn prepare(
        &mut self,
        from: NodeId,
        ballot: Ballot,
        first: Slot,
        resigned: Option<Ballot>,
        out: &mut Out<'_, S>,
    ) {
        let promised = self.acceptor.promised;
        if ballot < promised || self.is_sticky(from, resigned, out) {
            self.inform(from, first, out);
            return self.tell(from, Message::Refused { ballot, promised }, out);
        }
        self.round = self.round.max(ballot.round);
        if from != self.me() {
            self.become_follower(None, out);
        }
        assert!(ballot >= self.acceptor.promised, "promises go up");
        self.acceptor.promised = ballot;
        self.acceptor.lease = Lease { holder: Some(from), ballot, heard: out.elapsed() };
        out.note("promise", [("round", ballot.round.into()), ("to", from.into())]);
        let accepted = self.acceptor.accepted.range(first..);
        let accepted = accepted.map(|(slot, (ballot, value))| (*slot, *ballot, value.clone())).collect();
        let barrier = out.persist(vec![Record::Promised(ballot)]);
        let barrier = self.setup.after(barrier, &mutants::PROMISE_BEFORE_FSYNC);
        let promise = Message::Promise { ballot, accepted, trimmed: self.acceptor.trimmed };
        self.tell_after(barrier, from, promise, out);
    }

    /// Phase 2b. The message also says which slots are chosen.
    pub(super) fn accept(
        &mut self,
        from: NodeId,
        (ballot, slot, value): (Ballot, Slot, SlotValue<S>),
        chosen: Slot,
        out: &mut Out<'_, S>,
    ) {
        let promised = self.acceptor.promised;
        if ballot < promised && !self.setup.has(&mutants::ACCEPT_LOWER_BALLOT) {
            return self.tell(from, Message::Refused { ballot, promised }, out);
        }
        if self.inform(from, slot, out) {
            return;
        }
        self.follow(from, ballot, out);
        self.setup.assert(ballot >= self.acceptor.promised, "nothing is accepted below a promise");
        assert!(slot > self.acceptor.trimmed, "what is decided and forgotten is not accepted again");
        let other = self.acceptor.accepted.get(&slot).is_some_and(|(of, known)| *of == ballot && *known != value);
        self.setup.assert(!other, "a ballot has one value in each slot");
        self.acceptor.promised = promised.max(ballot);
        self.acceptor.accepted.insert(slot, (ballot, value.clone()));
        out.note("accept", [("slot", slot.into()), ("round", ballot.round.into()), ("by", from.into())]);
        let barrier = out.persist(vec![Record::Accepted { slot, ballot, value }]);
        self.acceptor.writing.push_back((barrier, slot, ballot));
        let barrier = self.setup.after(barrier, &mutants::ACCEPT_BEFORE_FSYNC);
        self.tell_after(barrier, from, Message::Accepted { ballot, slot }, out);
        self.learn_up_to(ballot, chosen, out);
    }
}
