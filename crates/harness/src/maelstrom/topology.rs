//! The neighbors that the workload `broadcast` suggests to its nodes.

use crate::registry::no_such;
use serde_json::Value;
use std::str::FromStr;

/// Which nodes are neighbors.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub enum Topology {
    /// Rows and columns of a square.
    #[default]
    Grid,
    /// The node before and the node after.
    Line,
    /// Parent and children in a binary tree.
    Tree,
    /// All other nodes.
    Total,
}

words!(Topology: Grid = "grid", Line = "line", Tree = "tree", Total = "total");

impl FromStr for Topology {
    type Err = String;

    fn from_str(id: &str) -> Result<Self, String> {
        let found = Self::ALL.into_iter().find(|topology| topology.id() == id);
        found.ok_or_else(|| no_such("topology", id, Self::ALL.map(Self::id)))
    }
}

impl Topology {
    /// The neighbors of each node, as a JSON object.
    pub(super) fn neighbors(self, nodes: &[String]) -> Value {
        let side = (1..).find(|side| side * side >= nodes.len()).unwrap_or(1);
        let are_adjacent = |low: usize, high: usize| match self {
            Self::Grid => high == low + side || (high == low + 1 && !high.is_multiple_of(side)),
            Self::Line => high == low + 1,
            Self::Tree => (high - 1) / 2 == low,
            Self::Total => true,
        };
        let of = |node: usize| -> Value {
            let others =
                (0..nodes.len()).filter(|&other| other != node && are_adjacent(node.min(other), node.max(other)));
            others.map(|other| nodes[other].clone()).collect()
        };
        nodes.iter().enumerate().map(|(node, name)| (name.clone(), of(node))).collect()
    }
}
