//! Changes of the membership while the cluster works (§6, T§4), and leadership transfer (T§3.10).
//!
//! A configuration is an entry of the log and is in force as soon as it is in the log. With *joint consensus*, any set
//! of servers can replace any other: first a configuration that needs majorities of both sets, and when that is
//! committed, the new set alone. The alternative is to add or remove one server at a time: then each majority of the
//! old set overlaps each majority of the new one, provided that the leader has committed an entry of its own term
//! before (Ongaro, "bug in single-server membership changes", raft-dev, 2015).

use super::replication::{Change, Transfer};
use super::{Message, Out, Payload, Result, Role, Server, Waiting, mutants};
use crate::algorithms::common::{StateMachine, answer};
use crate::node::{NodeId, Quorum, Timer};
use std::collections::BTreeSet;

/// Learners that lack at most this many entries may become voters.
const CLOSE: u64 = 16;

impl<S: StateMachine> Server<S> {
    /// The voters in the latest configuration that this server has; during a change, the old and the new ones.
    pub(crate) fn members(&self) -> Vec<NodeId> {
        self.log.config().1.members().collect()
    }

    pub(super) fn change_members(&mut self, waiting: Waiting, members: Vec<NodeId>, out: &mut Out<'_, S>) {
        let to: BTreeSet<NodeId> = members.into_iter().collect();
        let (index, config) = self.log.config();
        let config = config.clone();
        let Role::Leader(leader) = &mut self.role else { return };
        if to.is_empty() {
            return answer(waiting, Result::Refused, out);
        }
        if to == config.voters && !config.is_joint() && index <= self.commit {
            return answer(waiting, Result::Done(S::Answer::default()), out);
        }
        let settled = index <= self.commit && !config.is_joint();
        let began = self.commit >= leader.first || self.setup.has(&mutants::SINGLE_WITHOUT_COMMIT);
        let busy = leader.change.as_ref().is_some_and(|change| !change.learning) || leader.transfer.is_some();
        if !settled || !began || busy {
            return answer(waiting, Result::Busy, out);
        }
        let to = if self.options.joint { to } else { one_step(&config.voters, &to) };
        leader.change = Some(Change { waiting, to, learning: true, round: leader.round });
        self.follow_members();
        self.send_all(out);
        self.go_on_with_change(out);
    }

    /// Keeps the progress of the members, and of the servers that are about to become members.
    pub(super) fn follow_members(&mut self) {
        let me = self.me();
        let next = self.log.last().0 + 1;
        let mut members: BTreeSet<NodeId> = self.log.config().1.members().collect();
        let Role::Leader(leader) = &mut self.role else { return };
        members.extend(leader.change.iter().flat_map(|change| change.to.iter().copied()));
        members.remove(&me);
        leader.progress.retain(|node, _| members.contains(node));
        for node in members {
            leader.progress.entry(node).or_insert_with(|| super::replication::Progress::new(next));
        }
    }

    /// Starts the change as soon as the new servers have nearly caught up. Otherwise nothing could be committed until
    /// they have.
    pub(super) fn go_on_with_change(&mut self, out: &mut Out<'_, S>) {
        let Role::Leader(leader) = &mut self.role else { return };
        let Some(change) = leader.change.as_mut().filter(|change| change.learning) else { return };
        let (last, old) = (self.log.last().0, self.log.config().1.voters.clone());
        let close = |node: &NodeId| leader.progress.get(node).is_some_and(|of| of.matched + CLOSE >= last);
        if !change.to.difference(&old).all(|node| *node == self.setup.me || close(node)) {
            return;
        }
        // An operator may name servers that are down, and a cluster can't leave a configuration that has no quorum.
        let answers = |node: NodeId| {
            node == self.setup.me || leader.progress.get(&node).is_some_and(|of| of.round > change.round)
        };
        let is_reachable =
            change.to.difference(&old).all(|node| answers(*node)) && Quorum::new(change.to.clone()).reached(answers);
        if !is_reachable {
            return;
        }
        change.learning = false;
        let outgoing = if self.options.joint { old } else { BTreeSet::new() };
        let config = Quorum { voters: change.to.clone(), outgoing };
        self.propose_members(config, out);
    }

    fn propose_members(&mut self, config: Quorum, out: &mut Out<'_, S>) {
        assert!(!config.voters.is_empty(), "every configuration has voters");
        let (index, _) = self.log.config();
        assert!(index <= self.commit, "a configuration follows one that is committed");
        let stage = if config.is_joint() { "joint" } else { "new" };
        out.note("members", [("voters", (config.voters.len() as u64).into()), ("stage", stage.into())]);
        self.propose(Payload::Members(config), out);
        self.advance_commit(out);
    }

    /// Called after each commit. When a joint configuration is committed, the new one follows alone; when that is
    /// committed, the change is complete. A leader that is not a member any more steps down.
    pub(super) fn members_committed(&mut self, out: &mut Out<'_, S>) {
        let (index, config) = self.log.config();
        if index > self.commit {
            return;
        }
        if config.is_joint() {
            let config = Quorum { voters: config.voters.clone(), outgoing: BTreeSet::new() };
            return self.propose_members(config, out);
        }
        let stays = config.contains(self.setup.me);
        let Role::Leader(leader) = &mut self.role else { return };
        if let Some(change) = leader.change.take_if(|change| !change.learning) {
            answer(change.waiting, Result::Done(S::Answer::default()), out);
        }
        if !stays {
            // The others learn that the configuration is committed.
            self.begin_round(out);
            self.become_follower(self.term, None, out);
        }
    }

    /// Brings another server up to date, and then tells it to stand for election at once. The administrator is answered
    /// by the new leader, or told to try again if there is none in time.
    pub(super) fn transfer(&mut self, waiting: Waiting, to: NodeId, out: &mut Out<'_, S>) {
        let voter = self.config().contains(to);
        let me = self.me();
        let Role::Leader(leader) = &mut self.role else { return };
        if to == me {
            return answer(waiting, Result::Done(S::Answer::default()), out);
        }
        if !voter {
            return answer(waiting, Result::Refused, out);
        }
        if leader.transfer.is_some() {
            return answer(waiting, Result::Busy, out);
        }
        leader.transfer = Some(Transfer { waiting, to, told: false });
        out.note("transfer", [("to", to.into())]);
        out.set_timer(Timer::new("transfer"), 2 * self.options.election);
        self.go_on_with_transfer(out);
    }

    pub(super) fn go_on_with_transfer(&mut self, out: &mut Out<'_, S>) {
        let last = self.log.last().0;
        let term = self.term;
        let Role::Leader(leader) = &mut self.role else { return };
        let Some(transfer) = leader.transfer.as_mut().filter(|transfer| !transfer.told) else { return };
        if leader.progress.get(&transfer.to).is_some_and(|of| of.matched == last) {
            transfer.told = true;
            // Voters ignore the lease in an election that the leader asked for, and the message may be late: there is no
            // lease for the rest of the term.
            leader.lease_off = true;
            let to = transfer.to;
            self.tell(to, Message::TimeoutNow { term }, out);
        }
    }

    /// The other server was not elected in time, so this one continues as leader.
    pub(super) fn end_transfer(&mut self, out: &mut Out<'_, S>) {
        if let Role::Leader(leader) = &mut self.role
            && let Some(transfer) = leader.transfer.take()
        {
            answer(transfer.waiting, Result::Busy, out);
        }
    }
}

/// The next configuration between two sets that differ in more than one server.
fn one_step(from: &BTreeSet<NodeId>, to: &BTreeSet<NodeId>) -> BTreeSet<NodeId> {
    let mut next = from.clone();
    if let Some(joins) = to.difference(from).next() {
        next.insert(*joins);
    } else if let Some(leaves) = from.difference(to).next() {
        next.remove(leaves);
    }
    next
}
