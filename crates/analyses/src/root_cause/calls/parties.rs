//! Who does the work: services, their instances, and the hosts of these.
//!
//! The instances of most services are replicas that do the same work, and don't talk to each other. Where they do, as in
//! a database, they are the nodes of a *cluster*: each of them has a part of its own, and can slow the others down.

use causet_traces::calls::Family;
use causet_traces::store::{Any, Resource, SpanKind, SpanStore, StoredSpan, Sym};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// A service and one of its instances; the instance is empty if it is unknown, or the only one.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) struct Party<T> {
    pub service: T,
    pub instance: T,
}

impl<T> Party<T> {
    pub(crate) fn map<U>(self, of: impl Fn(T) -> U) -> Party<U> {
        Party { service: of(self.service), instance: of(self.instance) }
    }
}

impl Party<Sym> {
    /// A process, with its instance whether or not there are others.
    pub(crate) fn process((service, instance): (Sym, Sym)) -> Self {
        Self { service, instance }
    }

    fn with_instance_of(self, services: &BTreeSet<Sym>) -> Self {
        Self { instance: if services.contains(&self.service) { self.instance } else { Sym::EMPTY }, ..self }
    }
}

/// What can tell bad calls from good ones. If several do so equally well, the first says most.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) enum Column {
    Version,
    Instance,
    Host,
    Zone,
    Address,
    UserAgent,
    ClientAddress,
}

/// The host and the zone of each party that has one.
pub(crate) type Locations<T> = BTreeMap<(Party<T>, Column), T>;

/// The parties of a store.
pub(crate) struct Parties {
    /// By resource.
    parties: Vec<Party<Sym>>,
    /// By resource: the service, or the instance if it is a node of a cluster. Calls go from one of these to another.
    ends: Vec<Party<Sym>>,
    /// By resource: its `service.version`.
    versions: Vec<Option<Sym>>,
    pub processes: BTreeSet<Party<Sym>>,
    /// The services with several of them.
    replicated: BTreeSet<Sym>,
    pub clusters: BTreeSet<Sym>,
    pub locations: Locations<Sym>,
}

impl Parties {
    /// O(n).
    pub(crate) fn new(
        store: &SpanStore,
        family: &Family,
        known: Option<(&BTreeSet<Party<Sym>>, &BTreeSet<Sym>)>,
    ) -> Self {
        let own = || store.process_resources().map(|resource| Party::process(resource.process()));
        let processes = known.map_or_else(|| own().collect(), |(processes, _)| processes.clone());
        let services: Vec<Sym> = processes.iter().map(|process| process.service).collect();
        let replicated: BTreeSet<Sym> = services.windows(2).filter(|two| two[0] == two[1]).map(|two| two[0]).collect();
        let clusters = known.map_or_else(|| clusters(store, family, &replicated), |(_, clusters)| clusters.clone());
        let parties = |services: &BTreeSet<Sym>| own().map(|of| of.with_instance_of(services)).collect::<Vec<_>>();
        let (ends, parties) = (parties(&clusters), parties(&replicated));

        let [zone, version] = ["cloud.availability_zone", "service.version"].map(|name| store.key(name));
        let mut locations = Locations::new();
        for ((party, resource), process) in parties.iter().zip(store.resources()).zip(store.process_identities()) {
            let host = Some(process.machine).filter(|host| *host != Sym::EMPTY);
            locations.extend(host.map(|host| ((*party, Column::Host), host)));
            locations.extend(text(store, resource, zone).map(|zone| ((*party, Column::Zone), zone)));
        }
        let versions = store.resources().iter().map(|resource| text(store, resource, version)).collect();
        Self { parties, ends, versions, processes, replicated, clusters, locations }
    }

    pub(crate) fn of(&self, span: StoredSpan<'_>) -> Party<Sym> {
        self.parties[span.process_id().index()]
    }

    pub(crate) fn version(&self, span: StoredSpan<'_>) -> Option<Sym> {
        self.versions[span.resource_id().index()]
    }

    pub(crate) fn of_process(&self, process: Party<Sym>) -> Party<Sym> {
        process.with_instance_of(&self.replicated)
    }

    /// Whether any service has several instances.
    pub(crate) fn has_peers(&self) -> bool {
        !self.replicated.is_empty()
    }

    /// Whether two spans belong to different services, or to different nodes of a cluster.
    pub(crate) fn are_apart(&self, one: StoredSpan<'_>, other: StoredSpan<'_>) -> bool {
        self.ends[one.process_id().index()] != self.ends[other.process_id().index()]
    }
}

fn text(store: &SpanStore, resource: &Resource, key: Option<Sym>) -> Option<Sym> {
    if let Any::Str(text) = store.attributes().find(resource.attributes, key?)? { Some(text) } else { None }
}

/// The services whose instances send each other messages: a span has a parent, or a link, in another instance.
fn clusters(store: &SpanStore, family: &Family, replicated: &BTreeSet<Sym>) -> BTreeSet<Sym> {
    let mut clusters = BTreeSet::new();
    for span in store.classes().select(store, |span| replicated.contains(&span.service())) {
        // A span that sends has received nothing, even if its process has changed its name since the parent began.
        let receives = !matches!(span.kind(), SpanKind::Client | SpanKind::Producer);
        let mut senders = family.upwards(span).nth(1).filter(|_| receives).into_iter().chain(family.linked(span));
        if senders.any(|sender| sender.service() == span.service() && sender.process() != span.process()) {
            clusters.insert(span.service());
        }
    }
    clusters
}
