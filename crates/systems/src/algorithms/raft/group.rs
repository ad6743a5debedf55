//! A Raft group inside the nodes of another system: a shard of a database, a replicated coordinator.
//!
//! The system's server contains a [`Server`] and runs its steps with [`Effects::nested`](crate::node::Effects::nested).
//! Each step begins with [`Server::begin_step`]. On any server, the system proposes commands with [`Server::submit`] and
//! asks for reads with [`Server::await_read`]. After each step, [`Server::applied`] and [`Server::readable`] say what
//! happened. Both are best effort: after a change of the leader, the system has to ask again, so its commands must not
//! do harm if they are applied twice.

use super::reads::Reader;
use super::{Index, Out, Payload, Performed, Role, Server, Term};
use crate::algorithms::common::{Command, StateMachine};
use crate::node::{Broken, MILLISECOND, NodeId, Quorum, Setup};

/// The violation of an invariant of a group, as one of the system that contains it.
pub fn of_the_log(Broken { invariant, detail }: Broken) -> Broken {
    Broken { invariant: "replicated-log", detail: format!("{invariant}: {detail}") }
}

impl<S: StateMachine> Server<S> {
    /// A member of a group with these voters.
    pub fn group(setup: &Setup, voters: impl IntoIterator<Item = NodeId>) -> Self {
        Self::with(setup, Quorum::new(voters), true)
    }

    /// Forgets what happened in the last step. The process that contains this one calls it first in each step.
    pub fn begin_step(&mut self) {
        self.step = Default::default();
    }

    /// The term in which this server is the leader, and knows all committed commands: it has applied one of its term.
    pub fn leads(&self) -> Option<Term> {
        let Role::Leader(leader) = &self.role else { return None };
        (self.applied >= leader.first).then_some(self.term)
    }

    /// The leader of the current term, if this server knows it.
    pub fn leader(&self) -> Option<NodeId> {
        self.leader
    }

    /// The state after all commands that this server has applied.
    pub fn state(&self) -> &S {
        &self.store.data
    }

    /// The index of the last command that is part of [`Server::state`].
    pub fn applied_index(&self) -> Index {
        self.applied
    }

    /// Whether it has applied anything, and its state is at least as recent as before the last restart. The commit index is not stored, so a server applies
    /// its log again only when it hears from a leader.
    pub(crate) fn has_recovered_state(&self) -> bool {
        self.applied >= self.recovered.min(self.log.last().0).max(1)
    }

    /// The total size of the commands that this leader has proposed and that are not committed; otherwise 0.
    pub fn uncommitted(&self) -> usize {
        if let Role::Leader(leader) = &self.role { leader.proposals.bytes() } else { 0 }
    }

    /// Proposes a command. Returns its index in the log, where another leader's command may replace it; `None` if this
    /// server does not lead or has too many uncommitted commands.
    pub fn submit(&mut self, mut change: S::Command, out: &mut Out<'_, S>) -> Option<Index> {
        self.expire(out);
        S::stamp(&mut change, out.now() / MILLISECOND);

        let index = self.log.last().0 + 1;
        let command = Command { client: self.setup.me.0, sequence: 0, change };
        let most = self.options.most_uncommitted;
        let Role::Leader(leader) = &mut self.role else { return None };
        if leader.transfer.is_some() || leader.proposals.bytes() + command.size() > most {
            return None;
        }
        leader.proposals.add(index, &command);
        self.propose(Payload::Command(command), out);
        Some(index)
    }

    /// Asks for a linearizable read, at any server. When [`Server::readable`] lists the number, the state includes every
    /// command that was committed before this call.
    pub fn await_read(&mut self, id: u64, out: &mut Out<'_, S>) {
        self.read(Reader::Inside(id), out);
    }

    /// The commands that the last step applied, with their indices and results.
    pub fn applied(&self) -> &[Performed<S>] {
        &self.step.applied
    }

    /// Takes the list of [`Server::applied`], which saves a copy of it.
    pub(crate) fn take_applied(&mut self) -> Vec<Performed<S>> {
        std::mem::take(&mut self.step.applied)
    }

    /// Whether the last step replaced the state by a snapshot, so that not all commands were listed.
    pub fn restored(&self) -> bool {
        self.step.restored
    }

    /// The reads that the last step made possible.
    pub fn readable(&self) -> &[u64] {
        &self.step.readable
    }
}
