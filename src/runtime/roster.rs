//! The identity of a cluster: the random id of each of its servers, and the last start of it that another one has met.
//!
//! A server draws its id when it creates its folder. Two servers exchange their rosters when they connect, refuse each other
//! if these contradict, and otherwise store the union before they exchange any message. So no flag, leader or election is
//! needed, and any two folders that have met the same server of different clusters can tell.

use crate::node::NodeId;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// What is known of one server.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Member {
    /// A rebuilt folder inherits it.
    pub(super) id: u64,
    /// These are those of its [`Life`](super::index::Life), so that a rebuilt server continues its numbers.
    pub(super) last_number: u64,
    pub(super) lead: u64,
    pub(super) incarnation: u32,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Roster(pub(super) BTreeMap<NodeId, Member>);

impl Roster {
    /// The servers for which the two have different ids.
    pub(super) fn conflicts(&self, other: &Self) -> Vec<NodeId> {
        let differs = |(node, ours): &(&NodeId, &Member)| other.0.get(node).is_some_and(|theirs| theirs.id != ours.id);
        self.0.iter().filter(differs).map(|(node, _)| *node).collect()
    }

    /// Adds the servers and the later starts of a roster without conflicts.
    pub(super) fn merge(&mut self, other: &Self) {
        for (node, theirs) in &other.0 {
            let ours = self.0.entry(*node).or_insert(*theirs);
            if theirs.last_number > ours.last_number {
                *ours = *theirs;
            }
        }
    }

    /// Whether it has a start of a server that the server's folder does not remember. The folder is then an old copy.
    /// Starts before the folder's first one were those of the folder that it replaces.
    pub(super) fn outdates(&self, server: NodeId, starts: &[u64]) -> bool {
        let Some(Member { last_number, .. }) = self.0.get(&server) else { return false };
        starts.first().is_some_and(|first| first < last_number) && !starts.contains(last_number)
    }
}
