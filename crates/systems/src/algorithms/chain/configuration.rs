//! The configuration of the chain, and the state machine that decides it.

use super::super::common::StateMachine;
use crate::node::{Cluster, NodeId};
use serde::{Deserialize, Serialize};

/// The chain of an epoch. The servers of the configuration service replicate it with Raft.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Configuration {
    /// Numbers the configurations.
    pub epoch: u64,
    /// The servers from head to tail.
    pub members: Vec<NodeId>,
    /// A server behind the tail that is copying the data, and the epoch in which it began. Updates are committed only when
    /// it has them too, so that it can become the tail at any time.
    pub joining: Option<(NodeId, u64)>,
}

impl Configuration {
    /// The chain before the first change: all servers.
    pub fn initial(cluster: Cluster) -> Self {
        Self { epoch: 0, members: cluster.members().collect(), joining: None }
    }

    /// The server to which clients send writes.
    pub fn head(&self) -> Option<NodeId> {
        self.members.first().copied()
    }

    /// The server to which clients send reads.
    pub fn tail(&self) -> Option<NodeId> {
        self.members.last().copied()
    }

    /// All servers that updates pass, in order.
    pub fn path(&self) -> impl DoubleEndedIterator<Item = NodeId> + '_ {
        self.members.iter().copied().chain(self.joining.map(|(server, _)| server))
    }

    /// The server after this one.
    pub fn successor(&self, of: NodeId) -> Option<NodeId> {
        self.path().skip_while(|server| *server != of).nth(1)
    }

    /// The server before this one.
    pub fn predecessor(&self, of: NodeId) -> Option<NodeId> {
        self.path().take_while(|server| *server != of).last().filter(|_| self.path().any(|server| server == of))
    }

    /// The next configuration, without a server.
    pub fn without(&self, server: NodeId) -> Self {
        let members = self.members.iter().copied().filter(|member| *member != server).collect();
        let joining = self.joining.filter(|(joining, _)| *joining != server);
        Self { epoch: self.epoch + 1, members, joining }
    }

    /// The next configuration, in which a server begins to join.
    pub fn with(&self, server: NodeId) -> Self {
        let epoch = self.epoch + 1;
        Self { epoch, members: self.members.clone(), joining: Some((server, epoch)) }
    }

    /// The next configuration, in which the joining server is the tail.
    pub fn joined(&self) -> Self {
        Self { epoch: self.epoch + 1, members: self.path().collect(), joining: None }
    }
}

impl StateMachine for Configuration {
    type Command = Self;
    type Query = ();
    type Answer = ();

    /// A proposal is based on the configuration before it. If another one was faster, it has no effect.
    fn apply(&mut self, next: &Self) {
        if next.epoch == self.epoch + 1 {
            self.clone_from(next);
        }
    }

    fn size(next: &Self) -> usize {
        16 + 2 * next.members.len()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn servers_leave_and_join() {
        let node = NodeId;
        let chain = Configuration::initial(Cluster::new(3, 0));
        assert_eq!((chain.predecessor(node(0)), chain.successor(node(0))), (None, Some(node(1))));
        let shorter = chain.without(node(1));
        assert_eq!((shorter.predecessor(node(2)), shorter.successor(node(1))), (Some(node(0)), None));
        assert_eq!(shorter.predecessor(node(1)), None);
        let joining = shorter.with(node(1));
        assert_eq!((joining.tail(), joining.successor(node(2)), joining.epoch), (Some(node(2)), Some(node(1)), 2));
        assert_eq!(joining.joined().members, [node(0), node(2), node(1)]);
        let mut service = chain.clone();
        service.apply(&shorter);
        service.apply(&chain.without(node(2)));
        assert_eq!(service, shorter);
    }
}
