//! Phase 0, fast leader election: a server votes for itself first, and changes its vote when it hears of a better one.
//! When a quorum votes for the same server, the election ends.
//!
//! A vote is better if its server has the higher current epoch, then the longer history, then the higher number. So the
//! elected server has everything that its voters have. Safety does not depend on this: discovery rejects a wrong
//! leader.

use super::message::{State, Vote};
use super::{HEARTBEAT, Message, Out, Phase, Server, mutants};
use crate::algorithms::common::StateMachine;
use crate::node::{NodeId, Timer};
use std::collections::BTreeMap;

/// After a quorum agrees, the server waits this long for a better vote, unless all servers have voted.
const FINALIZE: u64 = HEARTBEAT / 2;
const ELECTION: Timer = Timer::new("election");
const DECIDE: Timer = Timer::new("decide");

/// An election, from the point of view of one server.
#[derive(Debug)]
pub struct Looking {
    vote: Vote,
    /// The votes of this round, including this server's own.
    votes: BTreeMap<NodeId, Vote>,
    /// The leaders that other servers follow already, as reported since the last notification.
    settled: BTreeMap<NodeId, (NodeId, State)>,
}

impl Looking {
    /// An election begins with a vote for the server itself.
    pub(super) fn new(vote: Vote) -> Self {
        Self { vote, votes: [(vote.leader, vote)].into(), settled: BTreeMap::new() }
    }
}

impl<S: StateMachine> Server<S> {
    /// Starts an election. The server gives up its present role.
    pub(super) fn look(&mut self, why: &'static str, out: &mut Out<'_, S>) {
        self.write_late(true, out);
        let (epoch, last) = (self.current, self.last());
        let vote = Vote { epoch, last, leader: self.me() };
        let was = std::mem::replace(&mut self.phase, Phase::Looking(Looking::new(vote)));
        self.leave(was, out);
        self.round += 1;
        out.note("looking", [("round", self.round.into()), ("why", why.into())]);
        self.notify_all(out);
        self.count_votes(out);
    }

    fn notification(&self) -> Message<S> {
        let round = self.round;
        match &self.phase {
            Phase::Looking(looking) => Message::Notify { round, vote: looking.vote, state: State::Looking },
            Phase::Following(following) => {
                let vote = Vote { leader: following.leader, ..self.decided };
                Message::Notify { round, vote, state: State::Following }
            }
            Phase::Leading(_) => Message::Notify { round, vote: self.decided, state: State::Leading },
        }
    }

    /// Sends this server's vote to all others, and again after a while, as notifications may be lost.
    pub(super) fn notify_all(&mut self, out: &mut Out<'_, S>) {
        let Phase::Looking(looking) = &mut self.phase else { return };
        looking.settled.clear();
        out.set_timer(ELECTION, HEARTBEAT);
        let message = self.notification();
        for peer in self.peers() {
            out.send(peer, message.clone());
        }
    }

    pub(super) fn notified(&mut self, from: NodeId, round: u64, vote: Vote, state: State, out: &mut Out<'_, S>) {
        let me = self.me();
        let Phase::Looking(looking) = &mut self.phase else {
            // This server has a leader already and reports it.
            if state == State::Looking {
                out.send(from, self.notification());
            }
            return;
        };
        if state != State::Looking {
            looking.settled.insert(from, (vote.leader, state));
            return self.count_votes(out);
        }
        if round < self.round {
            return out.send(from, self.notification());
        }
        let own = Vote { epoch: self.current, last: super::last(&self.log), leader: me };
        let known = if round > self.round { own } else { looking.vote };
        let by_number = self.setup.has(&mutants::VOTE_BY_NUMBER) || self.setup.has(&mutants::NO_HISTORY_CHECK);
        let best = if by_number { if vote.leader > known.leader { vote } else { known } } else { known.max(vote) };
        let news = round > self.round || best != looking.vote;
        if round > self.round {
            self.round = round;
            looking.votes.clear();
        }
        looking.vote = best;
        looking.votes.insert(from, vote);
        looking.votes.insert(me, best);
        if news {
            out.cancel_timer(DECIDE);
            self.notify_all(out);
        }
        self.count_votes(out);
    }

    /// Ends the election if there is a result.
    fn count_votes(&mut self, out: &mut Out<'_, S>) {
        let Phase::Looking(looking) = &self.phase else { return };
        // A leader is active, and has a quorum together with the servers that vote for it in this round.
        let backs = |node: NodeId, leader| match looking.settled.get(&node) {
            Some((of, _)) => *of == leader,
            None => looking.votes.get(&node).is_some_and(|vote| vote.leader == leader),
        };
        let leads = looking.settled.iter().find(|(node, (leader, state))| *node == leader && *state == State::Leading);
        if let Some(leader) = leads.map(|(node, _)| *node).filter(|leader| self.enough(|node| backs(node, *leader))) {
            return self.decide(leader, out);
        }
        let agrees = |node: NodeId| looking.votes.get(&node) == Some(&looking.vote);
        if self.quorum.members().all(agrees) {
            self.decide(looking.vote.leader, out);
        } else if self.enough(agrees) {
            out.set_timer(DECIDE, FINALIZE);
        }
    }

    /// No better vote has arrived in time.
    pub(super) fn finalize(&mut self, out: &mut Out<'_, S>) {
        let Phase::Looking(looking) = &self.phase else { return };
        if self.enough(|node| looking.votes.get(&node) == Some(&looking.vote)) {
            self.decide(looking.vote.leader, out);
        }
    }

    fn decide(&mut self, leader: NodeId, out: &mut Out<'_, S>) {
        let Phase::Looking(looking) = &self.phase else { return };
        self.decided = Vote { leader, ..looking.vote };
        out.cancel_timer(ELECTION);
        out.cancel_timer(DECIDE);
        out.note("decided", [("round", self.round.into()), ("leader", leader.into())]);
        if leader == self.me() {
            self.lead(out);
        } else {
            self.follow(leader, out);
        }
    }
}
