//! The neighbors that the workload `broadcast` suggests to its nodes.

use causet_checkers::no_such;
use serde_json::Value;
use std::str::FromStr;

/// Which nodes are neighbors.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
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
    /// Parent and up to three children.
    Tree3,
    /// Parent and up to four children.
    Tree4,
}

words!(Topology: Grid = "grid", Line = "line", Tree = "tree", Total = "total", Tree3 = "tree3", Tree4 = "tree4");

impl FromStr for Topology {
    type Err = String;

    fn from_str(id: &str) -> Result<Self, String> {
        let found = Self::ALL.into_iter().find(|topology| topology.id() == if id == "tree2" { "tree" } else { id });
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
            Self::Tree3 => (high - 1) / 3 == low,
            Self::Tree4 => (high - 1) / 4 == low,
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
