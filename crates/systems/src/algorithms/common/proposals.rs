//! The uncommitted proposals of a leader, and the clients that wait for them. Requests are not proposed twice, and the
//! total size is limited.

use super::client::ClientMessage;
use super::log::Index;
use super::machine::{Command, Request, StateMachine, Store};
use super::serving::{Waiting, admit};
use crate::node::{Effects, NodeId};
use std::collections::{BTreeMap, VecDeque};

/// The proposals of a leader. They are discarded when it steps down.
#[derive(Debug, Default)]
pub struct Proposals {
    waiting: BTreeMap<Index, Waiting>,
    /// By client: the last request that was proposed here.
    proposed: BTreeMap<NodeId, u64>,
    /// Index and size of the uncommitted proposals; `bytes` is the total size.
    uncommitted: VecDeque<(Index, usize)>,
    bytes: usize,
}

impl Proposals {
    /// Decides whether to propose the command of a request; see [`admit`].
    pub fn admit<M: ClientMessage, R>(
        &self,
        store: &Store<M::Machine>,
        waiting: Waiting,
        request: Request<M::Machine>,
        limits: (bool, usize),
        out: &mut Effects<'_, M, R>,
    ) -> Option<Command<M::Machine>> {
        let under_way = self.proposed.get(&waiting.client).copied();
        admit(store, waiting, request, (under_way, self.bytes), limits, out)
    }

    /// Adds a command that was proposed at an index.
    pub fn add<S: StateMachine>(&mut self, index: Index, command: &Command<S>) {
        assert!(self.uncommitted.back().is_none_or(|(last, _)| *last < index), "proposals are numbered in their order");
        self.uncommitted.push_back((index, command.size()));
        self.bytes += command.size();
        self.proposed.insert(NodeId(command.client), command.sequence);
    }

    /// Adds a client that waits for the result of an index.
    pub fn wait(&mut self, index: Index, waiting: Waiting) {
        self.waiting.insert(index, waiting);
    }

    /// Removes the proposals up to a committed index.
    pub fn committed(&mut self, index: Index) {
        while let Some((_, size)) = self.uncommitted.pop_front_if(|(at, _)| *at <= index) {
            self.bytes -= size;
        }
    }

    /// Removes and returns the client that waits for an index.
    pub fn performed(&mut self, index: Index) -> Option<Waiting> {
        self.waiting.remove(&index)
    }

    /// The total size of the uncommitted proposals.
    pub fn bytes(&self) -> usize {
        self.bytes
    }

    /// All clients that still wait.
    pub fn into_waiting(self) -> impl Iterator<Item = Waiting> {
        self.waiting.into_values()
    }
}
