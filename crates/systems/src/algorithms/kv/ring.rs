//! Consistent hashing: which servers are responsible for a key.
//!
//! Servers and keys have positions on a ring. The replicas of a key are the first servers that follow its position. Each
//! server has many positions (*virtual nodes*), so that the keys of a server that leaves are spread over all others, and
//! a server that joins takes over a little from each.

use crate::node::{NodeId, Random};

/// The position of a name on the ring.
pub fn position(name: &str) -> u64 {
    Random::stream(0, name).next()
}

/// The positions of all servers.
#[derive(Clone, Debug)]
pub struct Ring {
    points: Vec<(u64, NodeId)>,
    servers: Vec<NodeId>,
}

impl Ring {
    /// A ring with this number of positions for each server.
    pub fn new(servers: impl Iterator<Item = NodeId> + Clone, points: u64) -> Self {
        let of = |node: NodeId| (0..points).map(move |point| (position(&format!("server {} {point}", node.0)), node));
        let mut all: Vec<(u64, NodeId)> = servers.clone().flat_map(of).collect();
        all.sort_unstable();
        assert!(!all.is_empty(), "a ring has at least one server");
        Self { points: all, servers: servers.collect() }
    }

    /// The servers on the ring.
    pub fn servers(&self) -> &[NodeId] {
        &self.servers
    }

    /// For each part of the ring: all servers in the order in which they follow the keys there.
    pub fn parts(&self) -> impl Iterator<Item = Vec<NodeId>> {
        (0..self.points.len()).map(|start| self.from(start))
    }

    /// All servers in the order in which they follow a key: first its replicas, then those that stand in for them.
    pub fn following(&self, key: &str) -> Vec<NodeId> {
        let at = position(key);
        self.from(self.points.partition_point(|(point, _)| *point < at))
    }

    fn from(&self, start: usize) -> Vec<NodeId> {
        let mut found = Vec::with_capacity(self.servers.len());
        for (_, node) in self.points[start..].iter().chain(&self.points[..start]) {
            if !found.contains(node) {
                found.push(*node);
                if found.len() == self.servers.len() {
                    break;
                }
            }
        }
        found
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn ring(servers: u16) -> Ring {
        Ring::new((0..servers).map(NodeId), 64)
    }

    #[test]
    fn each_server_gets_its_share() {
        let ring = ring(5);
        let mut first = [0u32; 5];
        for key in 0..5000 {
            first[ring.following(&format!("k{key}"))[0].index()] += 1;
        }
        assert!(first.iter().all(|count| (500..1600).contains(count)), "{first:?}");
    }

    /// Only the keys that a new server takes over change their first replica.
    #[test]
    fn a_new_server_moves_few_keys() {
        let (before, after) = (ring(5), ring(6));
        let mut moved = 0;
        for key in (0..5000).map(|key| format!("k{key}")) {
            let (old, new) = (before.following(&key)[0], after.following(&key)[0]);
            assert!(old == new || new == NodeId(5));
            moved += u32::from(old != new);
        }
        assert!((300..1500).contains(&moved), "{moved}");
    }
}
