//! Anti-entropy: replicas compare what they have, and exchange what differs.
//!
//! Two servers compare a Merkle tree over the keys that both are responsible for. The hash of a node covers the keys
//! below it, so the servers follow only the branches whose hashes differ, down to leaves with a few keys.

use super::ring::position;
use super::version::Versions;
use super::{Message, Out, Server, number};
use crate::node::{NodeId, Random, Timer};

/// Nodes of a tree are numbered from the root, 1; the children of `n` are `2 n` and `2 n + 1`.
const LEAVES: usize = 64;
const ROOT: u16 = 1;
/// The interval between two comparisons of a server, each with its next peer.
const EVERY: u64 = 100_000_000;
const TIMER: Timer = Timer::new("sync");

fn mix(one: u64, two: u64) -> u64 {
    Random::new(one ^ two.rotate_left(29)).next()
}

fn leaf(key: &str) -> usize {
    LEAVES + (position(key) >> 58) as usize
}

impl Server {
    /// The keys for which this server and a peer are replicas.
    fn shared(&self, peer: NodeId) -> impl Iterator<Item = (&String, &Versions)> {
        self.replica.data.iter().filter(move |(key, _)| {
            let homes = self.members.homes(key);
            homes.contains(&peer) && homes.contains(&self.setup.me)
        })
    }

    fn tree(&self, peer: NodeId) -> Vec<u64> {
        let mut tree = vec![0; 2 * LEAVES];
        for (key, versions) in self.shared(peer).filter(|(_, versions)| !versions.0.is_empty()) {
            let of = |hash, version: &super::version::Version| {
                let stamp = version.stamp;
                mix(mix(hash, stamp.clock), stamp.request << 16 | stamp.client & 0xffff)
            };
            tree[leaf(key)] ^= versions.0.iter().fold(position(key), of);
        }
        for node in (1..LEAVES).rev() {
            tree[node] = mix(tree[2 * node], tree[2 * node + 1]);
        }
        tree
    }

    /// Starts a comparison with the next peer, and offers hints to the replicas that they are for.
    pub(super) fn sync(&mut self, out: &mut Out<'_>) {
        self.copy(out);
        self.rehome(out);
        let peers: Vec<NodeId> = self.setup.cluster.servers().filter(|peer| *peer != self.setup.me).collect();
        if let Some(peer) = peers.get(self.turn % peers.len().max(1)).copied() {
            self.turn += 1;
            let nodes = vec![(ROOT, self.tree(peer)[usize::from(ROOT)])];
            out.send(peer, Message::Compare { ring: self.members.number, ready: self.members.is_safe(), nodes });
        }
        for ((home, key), versions) in &self.replica.hints {
            out.note("hand-off", [("key", number(key).into()), ("to", (*home).into())]);
            out.send(*home, Message::HandOff { key: key.clone(), versions: versions.clone() });
        }
        let jitter = out.random().below(EVERY / 4);
        out.set_timer(TIMER, EVERY + jitter);
    }

    /// Compares some nodes of the peer's tree.
    pub(super) fn compare(&mut self, peer: NodeId, nodes: &[(u16, u64)], out: &mut Out<'_>) {
        let tree = self.tree(peer);
        let mut below = Vec::new();
        for (node, hash) in nodes {
            let node = usize::from(*node);
            if tree.get(node).is_none_or(|own| own == hash) {
                continue;
            }
            if node < LEAVES {
                below.extend([2 * node, 2 * node + 1].map(|child| (child as u16, tree[child])));
            } else {
                out.note("sync", [("leaf", (node as u64).into()), ("with", peer.into())]);
                let versions = self.versions_below(peer, node);
                out.send(peer, Message::Offer { leaf: node as u16, versions, back: true });
            }
        }
        if !below.is_empty() {
            out.send(peer, Message::Compare { ring: self.members.number, ready: self.members.is_safe(), nodes: below });
        }
    }

    fn versions_below(&self, peer: NodeId, node: usize) -> Vec<(String, Versions)> {
        let below = self.shared(peer).filter(|(key, _)| leaf(key) == node);
        below.map(|(key, versions)| (key.clone(), versions.clone())).collect()
    }

    /// Takes over what a peer has below a leaf. With `back`, sends what the peer lacks.
    pub(super) fn offered(
        &mut self,
        peer: NodeId,
        leaf: u16,
        offered: &[(String, Versions)],
        back: bool,
        out: &mut Out<'_>,
    ) {
        for (key, versions) in offered {
            self.replica.keep(key, versions, None, &mut self.step, out);
        }
        if back {
            let mut versions = self.versions_below(peer, leaf.into());
            versions.retain(|own| !offered.contains(own));
            if !versions.is_empty() {
                out.send(peer, Message::Offer { leaf, versions, back: false });
            }
        }
    }
}
