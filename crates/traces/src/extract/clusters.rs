//! Gives a Redis cluster one name, although its nodes change roles and addresses.
//!
//! A hook names a cluster after a node that its client saw first, and lists some current nodes in `causet.redis.nodes`. Clients that
//! start at different times choose different names, but their lists overlap.

use super::commands::{ClientCall, Names, server_name};
use crate::store::{Any, SpanStore};
use causet_checkers::order::NameGroups;
use std::collections::BTreeSet;

/// The addresses of each cluster.
#[derive(Default)]
pub(super) struct ClusterNames(NameGroups);

impl ClusterNames {
    /// Replaces the server of each call to a cluster by the name of that cluster.
    pub(super) fn apply(&mut self, store: &SpanStore, calls: &mut [ClientCall], names: &mut Names) {
        let Some(key) = store.key("causet.redis.nodes") else { return };
        let nodes_of = |call: &ClientCall| match store.span(call.span).attribute(key) {
            Some(Any::Str(nodes)) => Some(nodes),
            _ => None,
        };

        let views: BTreeSet<_> = calls.iter().filter_map(|call| Some((&call.server, nodes_of(call)?))).collect();
        for (server, nodes) in views {
            let nodes = store.text(nodes).split(' ').filter_map(|node| node.rsplit_once(':'));
            self.join(server, nodes.map(|(host, port)| server_name(host, port)).collect());
        }

        for call in calls.iter_mut().filter(|call| nodes_of(call).is_some()) {
            call.server = names.intern(self.0.of(&call.server));
        }
    }

    /// A name that is in use stays, since a stream can't rename its earlier calls.
    fn join(&mut self, server: &str, mut addresses: Vec<String>) {
        addresses.insert(0, server.to_owned());
        let known = addresses.iter().find(|address| self.0.contains(address)).map_or(server, String::as_str);

        for address in &addresses {
            self.0.join(known, address);
        }
    }
}
