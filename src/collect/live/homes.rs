//! Where a key was used. Whether two servers hold the same data only shows in the whole store, so the live checks leave a
//! key that may name several objects to `causet check`.

use crate::extract::Origin;
use std::collections::BTreeSet;

/// The databases or consumer groups, and the servers, of the operations on a key.
#[derive(Default)]
pub(super) struct Homes {
    domains: BTreeSet<String>,
    servers: BTreeSet<String>,
}

impl Homes {
    pub(super) fn add(&mut self, origin: &Origin) {
        self.domains.insert(origin.domain.clone());
        self.servers.insert(origin.server.clone());
    }

    /// Whether the key may name several objects. A server that is not `writable` is taken for a replica.
    pub(super) fn are_several(&self, writable: &BTreeSet<String>) -> bool {
        self.domains.len() > 1 || self.servers.intersection(writable).count() > 1
    }
}
