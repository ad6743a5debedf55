//! The sets of links that one fault can affect, and which of them are worth testing.

use crate::execution::{Execution, Party};
use crate::fault::Flow;
use crate::messages::{Link, MOMENT, Message};
use causet_checkers::order::Sort;
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

/// Heavy random loss suggests ever new partitions, so only the most persistent ones of an episode are tested.
const MAX_PARTITIONS: usize = 64;

/// A message that is evidence for or against a fault.
#[derive(Clone, Copy)]
pub(crate) struct Sample {
    pub message: Message,
    pub is_troubled: bool,
    pub is_between_peers: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Scope {
    /// The links of one node. A fault may spare those with its clients.
    Node {
        node: Party,
        flow: Flow,
        with_clients: bool,
    },
    /// The links between some servers, at most half of them, and their other peers.
    Partition {
        side: Vec<Party>,
        flow: Flow,
    },
    Link {
        link: Link,
        is_two_way: bool,
    },
    Network,
}

impl Scope {
    pub(crate) fn contains(&self, sample: &Sample) -> bool {
        let Link { from, to } = sample.message.link;
        match self {
            Self::Node { node, flow, with_clients } => {
                (*with_clients || sample.is_between_peers) && crosses(*flow, from == *node, to == *node)
            }
            Self::Partition { side, flow } => {
                sample.is_between_peers && crosses(*flow, side.contains(&from), side.contains(&to))
            }
            Self::Link { link, is_two_way } => {
                link.from == from && link.to == to || *is_two_way && link.from == to && link.to == from
            }
            Self::Network => true,
        }
    }

    /// The nodes that this explanation blames.
    pub(crate) fn accused(&self, execution: &Execution<'_>) -> &[Party] {
        match self {
            Self::Node { node, .. } => std::slice::from_ref(node),
            Self::Partition { side, .. } if 2 * side.len() < execution.peer_group(side[0]).count() => side,
            _ => &[],
        }
    }

    /// The number of nodes that the explanation has to single out. The network counts as one.
    pub(crate) fn complexity(&self) -> usize {
        match self {
            Self::Node { .. } | Self::Network => 1,
            Self::Link { .. } => 2,
            Self::Partition { side, .. } => side.len(),
        }
    }

    /// The partitions that put one server on the other side.
    pub(crate) fn neighbors(&self, execution: &Execution<'_>) -> Vec<Self> {
        let Self::Partition { side, .. } = self else { return Vec::new() };
        let group = || execution.peer_group(side[0]);
        let sides = group().map(|moved| group().filter(|node| side.contains(node) != (*node == moved)).collect());
        sides.flat_map(|side| partitions(execution, side)).collect()
    }
}

fn crosses(flow: Flow, starts_inside: bool, ends_inside: bool) -> bool {
    match flow {
        Flow::Both => starts_inside != ends_inside,
        Flow::Incoming => ends_inside && !starts_inside,
        Flow::Outgoing => starts_inside && !ends_inside,
    }
}

/// The partitions between some peers and the rest, in each direction. A side with one server is a `Scope::Node`.
fn partitions(execution: &Execution<'_>, side: Vec<Party>) -> Vec<Scope> {
    let rest: Vec<Party> = execution.peer_group(side[0]).filter(|node| !side.contains(node)).collect();
    let side = std::cmp::min_by_key(side, rest, |side| (side.len(), side.first().copied()));
    let flows = [Flow::Both, Flow::Incoming, Flow::Outgoing].into_iter().filter(|_| side.len() > 1);
    flows.map(|flow| Scope::Partition { side: side.clone(), flow }).collect()
}

/// The network, and each troubled link with its ends.
pub(crate) fn simple_scopes(samples: &[Sample]) -> BTreeSet<Scope> {
    let troubled = samples.iter().filter(|sample| sample.is_troubled);
    let links: BTreeMap<Link, bool> = troubled.map(|sample| (sample.message.link, sample.is_between_peers)).collect();

    let mut scopes = BTreeSet::from([Scope::Network]);
    for (link @ Link { from, to }, is_between_peers) in links {
        for (node, flow) in [(from, Flow::Both), (from, Flow::Outgoing), (to, Flow::Both), (to, Flow::Incoming)] {
            scopes.insert(Scope::Node { node, flow, with_clients: true });
            scopes.insert(Scope::Node { node, flow, with_clients: !is_between_peers });
        }
        scopes.insert(Scope::Link { link, is_two_way: false });
        scopes.insert(Scope::Link { link: link.undirected(), is_two_way: true });
    }
    scopes
}

/// Follows the set of failing links through time. The peers that a server persistently fails to reach, or to hear from, may be
/// the other side of a partition.
pub(crate) fn partition_scopes(execution: &Execution<'_>, samples: &[Sample]) -> Vec<Scope> {
    // By server and direction: the failing peers, each with the time of its last lost message.
    let mut failing: BTreeMap<(Party, Flow), BTreeMap<Party, i64>> = BTreeMap::new();
    let mut sides: BTreeMap<Vec<Party>, usize> = BTreeMap::new();
    for sample in samples.iter().filter(|sample| sample.is_between_peers) {
        let Message { link: Link { from, to }, sent, .. } = sample.message;
        for (server, flow, peer) in [(from, Flow::Outgoing, to), (to, Flow::Incoming, from)] {
            let peers = failing.entry((server, flow)).or_default();
            if !sample.is_troubled {
                peers.remove(&peer);
            } else if peers.insert(peer, sent).is_some() {
                peers.retain(|_, last| sent - *last <= MOMENT);
                *sides.entry(peers.keys().copied().collect()).or_default() += 1;
            }
        }
    }

    let mut sides = Vec::from_iter(sides.into_iter().filter(|(side, _)| side.len() > 1));
    sides.order_by_key(|(_, count)| Reverse(*count));
    sides.into_iter().take(MAX_PARTITIONS).flat_map(|(side, _)| partitions(execution, side)).collect()
}
