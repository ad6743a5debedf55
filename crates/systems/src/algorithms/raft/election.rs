//! Elections: at most one leader in a term (§5.2), and only a server that has all committed entries (§5.4.1).

use super::replication::Leader;
use super::{Index, Message, Options, Out, Payload, Role, Server, Term, mutants};
use crate::algorithms::common::StateMachine;
use crate::node::{NodeId, Timer};
use std::collections::BTreeSet;

const TIMER: Timer = Timer::new("election");

impl<S: StateMachine> Server<S> {
    /// Starts the election timer, with a random duration so that servers seldom become candidates at the same time.
    pub(super) fn await_election(&mut self, out: &mut Out<'_, S>) {
        let least = self.least_timeout();
        let after = least + out.random().below(least);
        out.set_timer(TIMER, after);
    }

    fn least_timeout(&self) -> u64 {
        let Options { heartbeat, election, .. } = self.options;
        if self.setup.has(&mutants::SHORT_TIMEOUT) { heartbeat / 2 } else { election }
    }

    pub(super) fn become_follower(&mut self, term: Term, leader: Option<NodeId>, out: &mut Out<'_, S>) {
        assert!(term >= self.term, "a term never decreases");
        if term > self.term {
            self.term = term;
            self.voted_for = None;
            self.save_vote(out);
        }
        self.leader = leader;
        if let Role::Leader(was) = std::mem::replace(&mut self.role, Role::Follower) {
            out.note("step-down", [("term", self.term.into())]);
            out.cancel_timer(Timer::new("heartbeat"));
            out.cancel_timer(Timer::new("quorum"));
            self.send_away(*was, out);
        }
        self.await_election(out);
    }

    /// A message of the leader of the present term.
    pub(super) fn follow(&mut self, leader: NodeId, out: &mut Out<'_, S>) {
        if !matches!(self.role, Role::Follower) {
            self.become_follower(self.term, Some(leader), out);
        }
        self.leader = Some(leader);
        self.heard = out.elapsed();
        if self.setup.has(&mutants::VOTE_RESET) {
            self.voted_for = None;
        }
        self.await_election(out);
    }

    /// Vote stickiness: a server that has heard from a leader lately, or is one, does not help to replace it. Leases
    /// rely on this. A server that has just started may have heard from a leader before.
    pub(super) fn is_sticky(&self, out: &Out<'_, S>) -> bool {
        if self.setup.has(&mutants::NO_STICKINESS) || self.setup.has(&mutants::NO_PRE_VOTE) {
            return false;
        }
        matches!(self.role, Role::Leader(_)) || out.elapsed() < self.heard + self.least_timeout()
    }

    /// The election restriction: the candidate's last entry has a higher term, or the same term and no lower index.
    fn is_up_to_date(&self, (index, term): (Index, Term)) -> bool {
        let (my_index, my_term) = self.log.last();
        // A server that is being rebuilt does not know what its last entry was.
        self.rebuild.is_none()
            && ((term, index) >= (my_term, my_index) || self.setup.has(&mutants::NO_UP_TO_DATE_CHECK))
    }

    /// The server has not heard from a leader. Pre-vote asks whether an election could be won, so that a server that is
    /// cut off does not increase the term.
    pub(super) fn election_timeout(&mut self, out: &mut Out<'_, S>) {
        if matches!(self.role, Role::Leader(_)) {
            return;
        }
        self.await_election(out);
        if self.rebuild.is_some() {
            return self.ask_for_terms(out);
        }
        // A server that an uncommitted entry removes may have to be elected to commit that entry (T§4.2.2).
        let (index, _) = self.log.config();
        let settled = index <= self.commit;
        if !self.config().contains(self.me()) && settled {
            return;
        }
        if self.setup.has(&mutants::NO_PRE_VOTE) {
            return self.campaign(false, out);
        }
        self.leader = None;
        self.role = Role::PreCandidate(BTreeSet::from([self.me()]));
        out.note("pre-vote", [("term", (self.term + 1).into())]);
        let message = Message::PreVote { term: self.term + 1, last: self.log.last() };
        self.ask_all(&message, out);
        self.pre_voted(self.me(), true, out);
    }

    fn ask_all(&self, message: &Message<S>, out: &mut Out<'_, S>) {
        for peer in self.config().members().filter(|peer| *peer != self.me()) {
            self.tell(peer, message.clone(), out);
        }
    }

    pub(super) fn pre_vote(&mut self, from: NodeId, term: Term, last: (Index, Term), out: &mut Out<'_, S>) {
        let granted = term > self.term && !self.is_sticky(out) && self.is_up_to_date(last);
        // A server that grants the vote may be in an earlier term, which would make the response look outdated.
        let term = if granted { term } else { self.term };
        self.tell(from, Message::PreVoted { term, granted }, out);
    }

    pub(super) fn pre_voted(&mut self, from: NodeId, granted: bool, out: &mut Out<'_, S>) {
        let Role::PreCandidate(votes) = &mut self.role else { return };
        if granted {
            votes.insert(from);
        }
        let votes = votes.clone();
        if self.enough(|node| votes.contains(&node)) {
            self.campaign(false, out);
        }
    }

    /// Starts an election in a new term. The term and the server's own vote are durable before the first message is
    /// sent.
    pub(super) fn campaign(&mut self, transfer: bool, out: &mut Out<'_, S>) {
        assert!(!matches!(self.role, Role::Leader(_)), "a leader does not stand for election");
        self.term += 1;
        self.voted_for = Some(self.me());
        self.leader = None;
        self.role = Role::Candidate(BTreeSet::new());
        self.save_vote(out);
        out.note("campaign", [("term", self.term.into())]);
        out.note("vote", [("term", self.term.into()), ("to", self.me().into())]);
        self.await_election(out);
        let message = Message::Vote { term: self.term, last: self.log.last(), transfer };
        self.ask_all(&message, out);
        self.voted(self.me(), true, out);
    }

    pub(super) fn vote(&mut self, from: NodeId, last: (Index, Term), transfer: bool, out: &mut Out<'_, S>) {
        let free = self.voted_for.is_none() || self.voted_for == Some(from);
        let may = matches!(self.role, Role::Follower) && free && (transfer || !self.is_sticky(out));
        let granted = may && self.is_up_to_date(last);
        if granted {
            assert!(self.voted_for.is_none_or(|to| to == from), "a server votes for one candidate in a term");
            self.voted_for = Some(from);
            self.save_vote(out);
            out.note("vote", [("term", self.term.into()), ("to", from.into())]);
            self.await_election(out);
        }
        let reply = Message::Voted { term: self.term, granted };
        if self.setup.has(&mutants::VOTE_BEFORE_FSYNC) {
            out.send(from, reply);
        } else {
            self.tell(from, reply, out);
        }
    }

    pub(super) fn voted(&mut self, from: NodeId, granted: bool, out: &mut Out<'_, S>) {
        let Role::Candidate(votes) = &mut self.role else { return };
        if granted {
            votes.insert(from);
        }
        let votes = votes.clone();
        if granted && from != self.me() {
            // A voter has received the candidate's message, so the candidate's own vote is durable.
            for voter in [from, self.me()] {
                out.note("vote-counted", [("term", self.term.into()), ("of", voter.into())]);
            }
        }
        if self.enough(|node| votes.contains(&node)) {
            self.become_leader(out);
        }
    }

    /// A new leader starts with an entry of its own term: only such an entry can be committed by counting (§5.4.2), and
    /// the entries before it with it.
    fn become_leader(&mut self, out: &mut Out<'_, S>) {
        assert_eq!(self.voted_for, Some(self.me()), "a leader voted for itself");
        self.setup.assert(self.log.last().1 < self.term, "a new leader has no entry of its term yet");
        let first = self.log.last().0 + 1;
        self.role = Role::Leader(Box::new(Leader { first, ..Leader::default() }));
        self.leader = Some(self.me());
        self.step.elected = true;
        out.note("elected", [("term", self.term.into())]);
        out.cancel_timer(TIMER);
        out.set_timer(Timer::new("quorum"), 2 * self.options.election);
        self.follow_members();
        self.propose(Payload::Noop, out);
        self.heartbeat(out);
    }

    /// The leader requests that this server takes over.
    pub(super) fn timeout_now(&mut self, out: &mut Out<'_, S>) {
        if matches!(self.role, Role::Follower) && self.config().contains(self.me()) && self.rebuild.is_none() {
            self.campaign(true, out);
        }
    }

    /// A leader that a quorum does not answer any more steps down.
    pub(super) fn check_quorum(&mut self, out: &mut Out<'_, S>) {
        let me = self.me();
        let Role::Leader(leader) = &self.role else { return };
        let answered = |node: NodeId| node == me || leader.progress.get(&node).is_some_and(|of| of.active);
        if !self.enough(answered) && !self.setup.has(&mutants::NO_CHECK_QUORUM) {
            return self.become_follower(self.term, None, out);
        }
        self.review_trail(out);
        self.abandon_outdated_transfers();
        if let Role::Leader(leader) = &mut self.role {
            leader.progress.values_mut().for_each(|of| of.active = false);
        }
        out.set_timer(Timer::new("quorum"), 2 * self.options.election);
    }
}
