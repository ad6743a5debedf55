//! The names of nodes in waterfalls.

use causet_traces::store::{SpanStore, StoredSpan, Sym};
use std::collections::{BTreeMap, BTreeSet};

/// The length of a UUID as text, and that of its first group, which is enough to tell a few of them apart.
const UUID: [usize; 2] = [36, 8];

/// The services that have several processes in a store, such as the servers of a cluster.
pub(super) struct Nodes(BTreeSet<Sym>);

impl Nodes {
    /// O(spans).
    pub(super) fn new(store: &SpanStore) -> Self {
        let mut is_used = vec![false; store.resources().len()];
        store.iter().for_each(|span| is_used[span.process_id().index()] = true);
        let used = store.resources().iter().zip(is_used).filter(|(_, is_used)| *is_used);
        let mut first = BTreeMap::new();
        let others = used.map(|(resource, _)| resource.process());
        let others = others.filter(|(service, process)| *first.entry(*service).or_insert(*process) != *process);
        Self(others.map(|(service, _)| service).collect())
    }

    /// The instance or host of a span, if its service does not say where it ran.
    pub(super) fn of<'a>(&self, span: StoredSpan<'a>) -> Option<&'a str> {
        let (service, process) = span.process();
        let name = span.store().text(process);
        let is_uuid = name.len() == UUID[0] && name.bytes().all(|byte| byte == b'-' || byte.is_ascii_hexdigit());
        (self.0.contains(&service) && !name.is_empty()).then(|| if is_uuid { &name[..UUID[1]] } else { name })
    }
}
