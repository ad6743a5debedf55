//! Phase 1, once for all undecided slots: elects a leader and finds the values that may have been chosen (S§2.2, S§3).

use super::{Ballot, ELECTION, Leader, Message, Out, Record, Role, Server, Slot, SlotValue, mutants};
use crate::algorithms::common::StateMachine;
use crate::node::{NodeId, Quorum, Timer};
use std::collections::{BTreeMap, BTreeSet};

const TIMER: Timer = Timer::new("election");

/// The promises of a ballot.
#[derive(Debug, Default)]
pub struct PhaseOne<S: StateMachine> {
    pub ballot: Ballot,
    /// The promises cover all slots from here on.
    pub first: Slot,
    /// The ballot of the leader that has resigned and requested this election.
    resigned: Option<Ballot>,
    /// The candidate has asked itself for a promise.
    own: bool,
    /// The servers that have promised.
    pub promises: BTreeSet<NodeId>,
    /// By slot, the accepted value with the highest ballot.
    pub found: BTreeMap<Slot, (Ballot, SlotValue<S>)>,
    /// An acceptor has removed its values up to here because they are chosen; they have to be learned.
    pub trimmed: Option<(Slot, NodeId)>,
    /// Values may have been chosen up to here.
    pub recovered: Slot,
}

impl<S: StateMachine> Server<S> {
    /// Starts the election timer, with a random duration so that servers seldom compete.
    pub(super) fn await_election(&mut self, out: &mut Out<'_, S>) {
        let after = ELECTION + out.random().below(ELECTION);
        out.set_timer(TIMER, after);
    }

    /// Another server leads, or may lead.
    pub(super) fn become_follower(&mut self, leader: Option<NodeId>, out: &mut Out<'_, S>) {
        if matches!(self.role, Role::Leader(_)) {
            self.step_down(leader, out);
        }
        self.role = Role::Follower;
        self.leader = leader;
        self.await_election(out);
    }

    /// The server has lost its leadership: clients that wait are sent to the next leader. Their requests may still be
    /// chosen.
    pub(super) fn step_down(&mut self, leader: Option<NodeId>, out: &mut Out<'_, S>) {
        self.leader = leader;
        if let Role::Leader(was) = std::mem::replace(&mut self.role, Role::Follower) {
            out.note("step-down", [("round", was.phase.ballot.round.into())]);
            out.cancel_timer(Timer::new("heartbeat"));
            out.cancel_timer(Timer::new("quorum"));
            self.acceptor.lease = super::acceptor::Lease::default();
            was.send_away(leader, out);
        }
        self.await_election(out);
    }

    /// The server has not heard from a leader. If it is in no present or later configuration, it tells the members what
    /// it knows, since they may know less.
    pub(super) fn election_timeout(&mut self, out: &mut Out<'_, S>) {
        if matches!(self.role, Role::Leader(_)) {
            return;
        }
        self.await_election(out);
        if self.counts() {
            return self.campaign(None, out);
        }
        let chosen = self.learner.prefix;
        for peer in self.learner.config(chosen + 1).members().filter(|_| chosen > 0) {
            out.send(peer, Message::Known { chosen });
        }
    }

    /// The leader asks this server to take over.
    pub(super) fn take_over(&mut self, resigned: Ballot, out: &mut Out<'_, S>) {
        if !matches!(self.role, Role::Leader(_)) && self.counts() {
            self.round = self.round.max(resigned.round);
            self.campaign(Some(resigned), out);
        }
    }

    /// Phase 1a with a new ballot. Its round is durable before the first message is sent.
    pub(super) fn campaign(&mut self, resigned: Option<Ballot>, out: &mut Out<'_, S>) {
        self.round += 1;
        let ballot = Ballot { round: self.round, proposer: self.me().0 };
        assert!(!matches!(self.role, Role::Leader(_)), "a leader steps down before it asks for promises again");
        self.setup.assert(ballot > self.acceptor.promised, "a candidate's ballot is higher than all that it has seen");
        let recovered = self.learner.prefix;
        let first = recovered + 1;
        self.leader = None;
        let phase = PhaseOne { ballot, first, resigned, recovered, ..PhaseOne::default() };
        self.role = Role::Candidate(Box::new(phase));
        out.note("campaign", [("round", ballot.round.into()), ("first", first.into())]);
        out.persist(vec![Record::Round(self.round)]);
        self.await_election(out);
        let mut peers: BTreeSet<NodeId> = self.learner.open().flat_map(Quorum::members).collect();
        peers.remove(&self.me());
        for peer in peers {
            self.tell(peer, Message::Prepare { ballot, first, resigned }, out);
        }
        self.count_promises(out);
    }

    /// A promise, with the values that the acceptor has accepted.
    pub(super) fn promised(
        &mut self,
        from: NodeId,
        ballot: Ballot,
        accepted: Vec<(Slot, Ballot, SlotValue<S>)>,
        trimmed: Slot,
        out: &mut Out<'_, S>,
    ) {
        let lowest = self.setup.has(&mutants::LOWEST_ACCEPTED);
        let phase = match &mut self.role {
            Role::Candidate(phase) => phase,
            Role::Leader(leader) => &mut leader.phase,
            Role::Follower => return,
        };
        if phase.ballot != ballot || !phase.promises.insert(from) {
            return;
        }
        out.note("promised", [("round", ballot.round.into()), ("of", from.into())]);
        for (slot, of, value) in accepted {
            self.setup.assert(of <= ballot, "a promise contains no later ballot");
            self.setup.assert(slot > trimmed, "what an acceptor has forgotten it does not tell");
            let better = |known: &(Ballot, SlotValue<S>)| if lowest { of < known.0 } else { of > known.0 };
            if phase.found.get(&slot).is_none_or(better) {
                phase.found.insert(slot, (of, value));
            }
            phase.recovered = phase.recovered.max(slot);
        }
        if trimmed >= phase.first && phase.trimmed.is_none_or(|(known, _)| known < trimmed) {
            phase.trimmed = Some((trimmed, from));
            phase.recovered = phase.recovered.max(trimmed);
        }
        if matches!(self.role, Role::Leader(_)) {
            self.propose(out);
        } else {
            self.count_promises(out);
        }
    }

    /// A candidate with the promises of a quorum becomes leader. Its own promise comes last, so that it binds itself
    /// only to a ballot that can succeed.
    fn count_promises(&mut self, out: &mut Out<'_, S>) {
        let Role::Candidate(phase) = &self.role else { return };
        let (me, ballot, first, resigned) = (self.setup.me, phase.ballot, phase.first, phase.resigned);
        let reached = self.enough(self.learner.config(first), |node| node == me || phase.promises.contains(&node));
        if !reached {
            return;
        }
        if !phase.promises.contains(&me) {
            if let Role::Candidate(phase) = &mut self.role
                && !std::mem::replace(&mut phase.own, true)
            {
                self.prepare(me, ballot, first, resigned, out);
            }
            return;
        }
        let Role::Candidate(phase) = std::mem::replace(&mut self.role, Role::Follower) else { return };
        self.role = Role::Leader(Box::new(Leader { next: phase.first, phase: *phase, ..Leader::default() }));
        self.leader = Some(me);
        self.step.elected = Some(ballot);
        out.note("elected", [("round", ballot.round.into())]);
        out.cancel_timer(TIMER);
        out.set_timer(Timer::new("quorum"), 2 * ELECTION);
        self.heartbeat(out);
        self.propose(out);
    }

    /// An acceptor has promised a higher ballot. The leader repeats phase 1 with an even higher one.
    pub(super) fn refused(&mut self, ballot: Ballot, promised: Ballot, out: &mut Out<'_, S>) {
        self.round = self.round.max(promised.round);
        if let Role::Leader(leader) = &self.role
            && leader.phase.ballot == ballot
            && promised > ballot
        {
            self.step_down(None, out);
            self.campaign(None, out);
        }
    }

    /// A leader that a quorum does not answer any more steps down. One that can't learn what was chosen repeats phase 1.
    pub(super) fn check_quorum(&mut self, out: &mut Out<'_, S>) {
        let me = self.me();
        let Role::Leader(leader) = &self.role else { return };
        let config = self.learner.config(self.learner.prefix + 1);
        let answered = |node: NodeId| node == me || leader.peers.get(&node).is_some_and(|peer| peer.active);
        if !self.enough(config, answered) {
            return self.step_down(None, out);
        }

        // The acceptor that had removed chosen values is gone, or has lost its snapshot in a crash. New promises have the values.
        let lacks_values = leader.phase.trimmed.is_some_and(|(trimmed, _)| trimmed >= leader.next);
        if lacks_values && !leader.peers.values().any(|peer| peer.active && peer.learned >= leader.next) {
            self.step_down(None, out);
            return self.campaign(None, out);
        }

        if let Role::Leader(leader) = &mut self.role {
            leader.peers.values_mut().for_each(|peer| peer.active = false);
        }
        out.set_timer(Timer::new("quorum"), 2 * ELECTION);
    }
}
