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
    /// The number of the last start that the owner of the roster has met itself. Hearsay never replaces it: an old copy
    /// starts with a later number too, and tells servers that don't know better.
    pub(super) met_number: u64,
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
            let ours = self.0.entry(*node).or_insert(Member { met_number: 0, ..*theirs });
            if theirs.last_number > ours.last_number {
                *ours = Member { met_number: ours.met_number, ..*theirs };
            }
        }
    }

    /// The same for another copy of this server's own roster, whose meetings are its own too.
    pub(super) fn update(&mut self, own: &Self) {
        self.merge(own);
        for (node, ours) in &mut self.0 {
            ours.met_number = ours.met_number.max(own.0.get(node).map_or(0, |member| member.met_number));
        }
    }

    /// The same for the roster of a server that this one is connected to.
    pub(super) fn meet(&mut self, peer: NodeId, theirs: &Self) {
        self.merge(theirs);
        if let Some((ours, own)) = self.0.get_mut(&peer).zip(theirs.0.get(&peer)) {
            ours.met_number = ours.met_number.max(own.last_number);
        }
    }

    /// Whether it has a start of a server that the server's folder does not remember. The folder is then an old copy.
    /// Starts before the folder's first one were those of the folder that it replaces.
    pub(super) fn outdates(&self, server: NodeId, starts: &[u64]) -> bool {
        let Some(Member { last_number, met_number, .. }) = self.0.get(&server) else { return false };
        let is_forgotten =
            |number: &u64| starts.first().is_some_and(|first| first < number) && !starts.contains(number);
        is_forgotten(last_number) || is_forgotten(met_number)
    }
}
