//! The traces of a cluster as one run, on one clock.

use causet_checkers::budget::Stop;
use causet_execution::execution::{Event, Execution, Party};
use causet_execution::from_spans;
use causet_traces::calls::{Family, linked_spans};
use causet_traces::store::{SpanKind, SpanStore, StoredSpan};
use foldhash::{HashMap, HashSet};
use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet};

/// The number of spans that decide whether instances talk to each other. Web applications must not pay for more.
const SAMPLE: usize = 2_000;
/// In a cluster, at least one of so many spans handles a message of a peer.
const PEER_SHARE: usize = 10;

pub(in crate::detect) struct Run<'a> {
    pub execution: Execution<'a>,
    pub store: &'a SpanStore,
    family: &'a Family,
    /// Whether its traces stay in one group when a large input is divided.
    pub stays_together: bool,
}

impl<'a> Run<'a> {
    /// Whether the spans have exact events or events of consensus, or come from peers.
    pub(in crate::detect) fn is_cluster(store: &SpanStore, family: &Family, has_consensus: bool) -> bool {
        stays_together(store, has_consensus) || store.key("causet.incarnation").is_some() || has_peers(store, family)
    }

    /// `None` if the work was stopped.
    pub(in crate::detect) fn of(
        store: &'a SpanStore,
        family: &'a Family,
        has_consensus: bool,
        stop: &Stop,
    ) -> Option<Self> {
        let execution = from_spans::of_processes(store, stop)?;
        Some(Self { execution, store, family, stays_together: stays_together(store, has_consensus) })
    }

    /// The spans of the clients' operations; without any, the requests with which traces begin.
    pub(super) fn requests(&self) -> Vec<usize> {
        if !self.execution.operations.is_empty() {
            return self.execution.operations.values().copied().collect();
        }
        let roots = self.family.roots().iter().flatten().map(|root| *root as usize);
        roots.filter(|root| matches!(self.store.span(*root).kind(), SpanKind::Client | SpanKind::Server)).collect()
    }

    /// `None` for a node that recorded nothing.
    pub(super) fn service(&self, node: Party) -> Option<&'a str> {
        let first = self.execution.lanes[node].first().filter(|_| !self.execution.nodes[node].is_opaque)?;
        Some(self.store.span(self.execution.events[*first].activity).service_text())
    }

    /// The services that take part in messages. The run shows nothing about the others.
    pub(in crate::detect) fn examined_services(&self) -> BTreeSet<String> {
        let Execution { lanes, events, .. } = &self.execution;
        let has_partner = |event: &Event<'_>| event.to.is_some() || event.peer.is_some();
        let nodes = (0..lanes.len()).filter(|node| lanes[*node].iter().any(|id| has_partner(&events[*id])));

        // With exact events, one node may record for several services.
        let own = nodes.filter(|node| !self.execution.nodes[*node].is_opaque).flat_map(|node| &lanes[node]);
        let services: HashSet<_> = own.map(|id| self.store.span(events[*id].activity).service()).collect();
        services.into_iter().map(|service| self.store.text(service).to_owned()).collect()
    }

    /// The names of the root spans that neither lead to an operation nor answer a request. Empty without operations.
    pub(super) fn background(&self) -> Vec<String> {
        let asked: HashSet<usize> =
            self.execution.operations.values().map(|span| self.store.span(*span).trace()).collect();
        let mut is_background: BTreeMap<&str, bool> = BTreeMap::new();
        for root in self.store.iter().filter(|span| span.parent() == 0 && !asked.is_empty()) {
            *is_background.entry(root.name_text()).or_insert(true) &=
                root.kind() != SpanKind::Server && !asked.contains(&root.trace());
        }
        is_background.into_iter().filter(|(_, is_background)| *is_background).map(|(name, _)| name.to_owned()).collect()
    }

    /// The first event of a span, or else of the nearest one around it in the same process.
    pub(super) fn first_event(&self, span: usize) -> Option<&Event<'a>> {
        let is_local = |other: &usize| self.store.span(*other).process_id() == self.store.span(span).process_id();
        let around = std::iter::successors(Some(span), |span| self.family.parent(*span).filter(is_local));
        around.take(16).find_map(|span| self.execution.within(span).next()).map(|id| &self.execution.events[id])
    }

    /// A time in a span, on the clock on which no message arrives before it is sent.
    pub(in crate::detect) fn aligned(&self, span: usize, time: u64) -> u64 {
        self.first_event(span).map_or(time, |event| time.saturating_add_signed(event.correction))
    }
}

fn stays_together(store: &SpanStore, has_consensus: bool) -> bool {
    has_consensus || store.key("causet.seq").is_some()
}

/// Whether any service has several instances.
pub(super) fn has_replicas(store: &SpanStore) -> bool {
    let mut instances = HashMap::default();
    let mut processes = store.process_resources().map(|resource| (resource.service, resource.process().1));
    processes.any(|(service, instance)| *instances.entry(service).or_insert(instance) != instance)
}

/// Whether instances of one service send each other messages in both directions, unlike a web server and its workers. A call and
/// its reply count, as between a primary and its backups.
fn has_peers(store: &SpanStore, family: &Family) -> bool {
    if !has_replicas(store) {
        return false;
    }

    let sample: Vec<StoredSpan<'_>> =
        (0..store.len()).step_by(store.len() / SAMPLE + 1).map(|span| store.span(span)).collect();
    let has_links = sample.iter().filter(|span| span.links().len() > 0).count() * PEER_SHARE >= sample.len();
    let linked = LazyCell::new(|| linked_spans(store));
    let message = |span: &StoredSpan<'_>| {
        let link = has_links.then(|| linked.of(span.index() as u32).first().map(|source| *source as usize)).flatten();
        let mut sources = family.parent(span.index()).into_iter().chain(link).map(|source| store.span(source));
        let peer = sources.find(|source| source.service() == span.service() && source.process() != span.process())?;
        Some([peer.process(), span.process()])
    };

    let messages: Vec<_> = sample.iter().filter_map(message).collect();
    let calls = sample.iter().filter(|span| span.kind() == SpanKind::Server).filter_map(message);
    let links: HashSet<_> = messages.iter().copied().chain(calls.map(|[from, to]| [to, from])).collect();
    messages.iter().filter(|[from, to]| links.contains(&[*to, *from])).count() * PEER_SHARE > sample.len()
}
