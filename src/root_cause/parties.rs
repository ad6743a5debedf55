//! Who can be a suspect: services, and the nodes of clusters.
//!
//! The instances of most services are replicas that do the same work, and don't talk to each other. Where they do, as in
//! a database, each of them has a part of its own, and can slow the others down.

use crate::calls::Family;
use crate::store::{Lists, SpanStore, StoredSpan, Sym};
use std::collections::{BTreeMap, BTreeSet};

/// The parties of a store.
pub(super) struct Parties {
    /// By resource.
    party: Vec<Sym>,
    /// The nodes of clusters, each with its service.
    pub nodes: BTreeMap<Sym, Sym>,
}

impl Parties {
    /// `linked` are the spans that each span is linked to. O(n).
    pub(super) fn new(store: &SpanStore, family: &Family, linked: &Lists<u32>) -> Self {
        let mut instances: BTreeMap<Sym, BTreeSet<Sym>> = BTreeMap::new();
        for resource in store.resources().iter().filter(|resource| resource.instance != Sym::EMPTY) {
            instances.entry(resource.service).or_default().insert(resource.instance);
        }
        instances.retain(|_, instances| instances.len() > 1);
        let clusters = clusters(store, family, linked, &instances);
        let mut nodes = BTreeMap::new();
        for (service, instances) in instances.into_iter().filter(|(service, _)| clusters.contains(service)) {
            // Nodes of different clusters with the same name could not be told apart.
            if instances.iter().all(|instance| !nodes.contains_key(instance)) {
                nodes.extend(instances.into_iter().map(|instance| (instance, service)));
            }
        }
        let party = store.resources().iter().map(|resource| match nodes.get(&resource.instance) {
            Some(service) if *service == resource.service => resource.instance,
            _ => resource.service,
        });
        Self { party: party.collect(), nodes }
    }

    /// Services alone.
    pub(super) fn services(store: &SpanStore) -> Self {
        let party = store.resources().iter().map(|resource| resource.service).collect();
        Self { party, nodes: BTreeMap::new() }
    }

    pub(super) fn of(&self, span: StoredSpan<'_>) -> Sym {
        self.party[span.resource_id().index()]
    }
}

/// The services whose instances send each other messages: a span has a parent, or a link, in another instance.
fn clusters(
    store: &SpanStore,
    family: &Family,
    linked: &Lists<u32>,
    instances: &BTreeMap<Sym, BTreeSet<Sym>>,
) -> BTreeSet<Sym> {
    let mut clusters = BTreeSet::new();
    for span in store.iter().filter(|span| instances.contains_key(&span.service())) {
        if clusters.contains(&span.service()) {
            continue;
        }
        let linked = linked.of(span.index() as u32).iter().map(|&linked| linked as usize);
        let mut senders = family.parent(span.index()).into_iter().chain(linked).map(|sender| store.span(sender));
        if senders
            .any(|sender| sender.service() == span.service() && sender.resource().instance != span.resource().instance)
        {
            clusters.insert(span.service());
        }
    }
    clusters
}
