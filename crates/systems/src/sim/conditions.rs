//! The current fault conditions: the combined effect of all open fault windows.
//!
//! Each condition names the window that set it. The simulator counts how often each window was active, so that a
//! fault that never had an effect is visible.

use super::schedule::WindowId;
use crate::node::{Cluster, NodeId};

/// The state of the path from one node to another.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct LinkState {
    /// All messages are lost.
    pub cut: Option<WindowId>,
    /// Messages wait until the window closes.
    pub clogged: Option<WindowId>,
    /// The probability that a message is lost.
    pub drop: Option<(WindowId, f64)>,
    /// The probability that a message arrives twice.
    pub duplicate: Option<(WindowId, f64)>,
    /// The probability that later messages overtake a message.
    pub reorder: Option<(WindowId, f64)>,
    /// Additional latency in nanoseconds.
    pub delay: Option<(WindowId, u64)>,
    /// Messages with more bytes than this are lost.
    pub largest: Option<(WindowId, usize)>,
}

/// The state of a node's disk.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct DiskCondition {
    /// The disk reports data as durable that is only in its cache.
    pub lying: Option<WindowId>,
    /// A crash leaves a partly written frame.
    pub tearing: Option<WindowId>,
    /// A crash keeps any of the last writes, not only the first ones.
    pub scattering: Option<WindowId>,
    /// The probability that fsync fails.
    pub failing: Option<(WindowId, f64)>,
    /// The probability that a write overwrites other data.
    pub misdirecting: Option<(WindowId, f64)>,
    /// The disk is full: all writes fail.
    pub full: Option<WindowId>,
    /// The factor by which writes take longer.
    pub slow: Option<(WindowId, f64)>,
}

/// The state of a node.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct NodeCondition {
    /// The node is down: it crashed when the window opened and restarts when the window closes.
    pub down: Option<WindowId>,
    /// The node is paused: it keeps its state, and its inputs wait.
    pub paused: Option<WindowId>,
    /// The duration of each step in nanoseconds.
    pub slow: Option<(WindowId, u64)>,
    /// The state of its disk.
    pub disk: DiskCondition,
    /// The offset of the node's clock in nanoseconds.
    pub clock_offset: Option<(WindowId, i64)>,
    /// An offset of the node's clock that its stated uncertainty does not cover.
    pub clock_error: Option<(WindowId, i64)>,
    /// The rate of the node's clock; 1 is correct.
    pub clock_rate: Option<(WindowId, f64)>,
}

/// The fault conditions of all nodes, disks and paths.
#[derive(Clone, Debug, PartialEq)]
pub struct Conditions {
    cluster: Cluster,
    links: Vec<LinkState>,
    nodes: Vec<NodeCondition>,
    /// The nodes that crash and never restart.
    pub(super) outages: Vec<(WindowId, NodeId)>,
}

impl Conditions {
    /// No faults.
    pub fn new(cluster: Cluster) -> Self {
        let nodes = cluster.len();
        let links = vec![LinkState::default(); nodes * nodes];
        Self { cluster, links, nodes: vec![NodeCondition::default(); nodes], outages: Vec::new() }
    }

    /// Removes all faults.
    pub fn clear(&mut self) {
        self.links.fill(LinkState::default());
        self.nodes.fill(NodeCondition::default());
        self.outages.clear();
    }

    /// The nodes of the system.
    pub fn cluster(&self) -> Cluster {
        self.cluster
    }

    /// The path from one node to another.
    pub fn link(&self, from: NodeId, to: NodeId) -> &LinkState {
        &self.links[from.index() * self.nodes.len() + to.index()]
    }

    /// The path from one node to another, mutable.
    pub fn link_mut(&mut self, from: NodeId, to: NodeId) -> &mut LinkState {
        &mut self.links[from.index() * self.nodes.len() + to.index()]
    }

    /// Changes all paths from and to the given nodes; all paths if no node is given.
    pub fn links_of(&mut self, nodes: &[NodeId], change: impl Fn(&mut LinkState)) {
        for from in self.cluster.nodes() {
            for to in self.cluster.nodes() {
                if from != to && (nodes.is_empty() || nodes.contains(&from) || nodes.contains(&to)) {
                    change(self.link_mut(from, to));
                }
            }
        }
    }

    /// The conditions of a node.
    pub fn node(&self, node: NodeId) -> &NodeCondition {
        &self.nodes[node.index()]
    }

    /// Changes the conditions of the given nodes.
    pub fn nodes_mut(&mut self, nodes: &[NodeId], change: impl Fn(&mut NodeCondition)) {
        for node in nodes {
            change(&mut self.nodes[node.index()]);
        }
    }
}

/// A one-time action of a fault.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Act {
    /// Erases the node's disk; the node must be down.
    Wipe(NodeId),
    /// Changes the node's clock permanently.
    Jump(NodeId, i64),
    /// Flips a bit of the node's logs.
    Rot(NodeId),
    /// Flips a bit of one of the node's blobs.
    RotBlob(NodeId),
    /// Loses about half of the messages that the node has sent and that have not arrived.
    LoseSent(NodeId),
    /// Crashes the node and restarts it immediately.
    Restart(NodeId),
    /// Makes the administrator client request a membership change.
    Reconfigure,
}
