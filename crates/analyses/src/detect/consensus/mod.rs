//! What the nodes of consensus systems did, from the span events that they recorded: elections, commits, and
//! acknowledgments.
//!
//! The terms are those of Raft. The included systems use the names in [`CONSENSUS_TERMS`]; `[extract.consensus]` in
//! causet.toml adds those of other systems.

pub(super) mod commit_stall;
pub(super) mod election_storm;
pub(super) mod leader_flapping;
mod responder;
pub(super) mod slow_follower;
pub(super) mod stale_leader_reads;
pub(super) mod two_leaders;

use super::consensus_terms::{CONSENSUS_TERMS, ConsensusTerm};
use super::tally::{Counts, Examples, Period, named};
use super::{Settings, View};
use causet_checkers::order::Sort;
use causet_report::statistics::grouped;
use causet_traces::store::{Any, Event, SpanStore, StoredSpan, Sym};

/// What a node did.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Deed {
    /// It began an election.
    Candidate,
    /// It became the leader.
    Elected,
    /// It stopped being the leader, if it was.
    Deposed,
    /// It learned that an entry is committed.
    Committed,
    /// It learned that another node has an entry.
    Acknowledged,
}

const DEEDS: [Deed; 5] = [Deed::Candidate, Deed::Elected, Deed::Deposed, Deed::Committed, Deed::Acknowledged];

/// A [`Deed`] with its time and its attributes.
#[derive(Clone, Copy, Debug)]
pub(super) struct Act {
    pub deed: Deed,
    /// The instance that recorded it.
    pub node: Sym,
    /// By the clock of the node.
    pub time: u64,
    pub span: u32,
    pub term: Option<u64>,
    pub index: Option<u64>,
    /// The other node, of an acknowledgment.
    pub other: Sym,
    /// Which of the node's logs it is about, such as a shard. Each has its own terms, entries and leader.
    pub log: Sym,
}

impl Act {
    /// An act without a log, such as a restart, concerns all of them.
    pub(super) fn concerns(&self, log: Sym) -> bool {
        self.log == log || self.log == Sym::EMPTY
    }
}

/// The attribute with which the included systems name a nested protocol.
const LOG_KEY: &str = "part";

/// The shard or nested protocol that an event belongs to; empty if the server has only one log.
fn log_of(store: &SpanStore, event: Event) -> Sym {
    match store.key(LOG_KEY).and_then(|key| store.attributes().find(event.attributes, key)) {
        Some(Any::Str(log)) => log,
        _ => Sym::EMPTY,
    }
}

/// The nodes of a service that elect a leader or agree on entries.
#[derive(Clone)]
pub(super) struct Cluster {
    pub service: Sym,
    /// By time.
    pub acts: Vec<Act>,
}

impl Cluster {
    pub(super) fn of(&self, deed: Deed) -> impl Iterator<Item = &Act> + Clone {
        self.acts.iter().filter(move |act| act.deed == deed)
    }

    /// Counts acts as affected.
    pub(super) fn count<'a>(store: &SpanStore, acts: impl Iterator<Item = &'a Act> + Clone) -> Counts {
        let times = || acts.clone().map(|act| act.time);
        let period = Period(times().min().zip(times().max()));
        let found = Examples::new(store, acts.map(|act| (0, act.span)));
        Counts { calls: found.count, found, period, ..Counts::default() }
    }
}

/// The symbols of the names in a store.
struct Names([Vec<Sym>; 8]);

/// The consensus systems in a store. O(spans) if it contains any of the names, and O(events) otherwise.
pub(super) fn clusters(store: &SpanStore, settings: &Settings) -> Vec<Cluster> {
    let symbols = |at: usize| {
        let ConsensusTerm { id, names } = CONSENSUS_TERMS[at];
        let names = names.iter().copied().chain(settings.consensus_name(id));
        let find = |name: &str| if at < DEEDS.len() { store.event_name(name) } else { store.key(name) };
        names.filter_map(find).collect()
    };
    let names = Names(std::array::from_fn(symbols));
    if names.0[..DEEDS.len()].iter().all(Vec::is_empty) {
        return Vec::new();
    }
    let acts = store.iter().flat_map(|span| {
        let names = &names;
        span.events().filter_map(move |event| Some((span.service(), names.read(store, span, event)?)))
    });
    let mut clusters: Vec<Cluster> =
        grouped(acts).into_iter().map(|(service, acts)| Cluster { service, acts }).collect();
    clusters.retain(|cluster| cluster.acts.iter().any(|act| act.deed != Deed::Deposed));
    clusters.iter_mut().for_each(|cluster| cluster.acts.order_by_number(|act| act.time));
    clusters
}

impl Names {
    fn read(&self, store: &SpanStore, span: StoredSpan<'_>, event: Event) -> Option<Act> {
        let deed = DEEDS[self.0[..DEEDS.len()].iter().position(|names| names.contains(&event.name))?];
        let find = |term: usize| {
            self.0[DEEDS.len() + term].iter().find_map(|key| store.attributes().find(event.attributes, *key))
        };
        let number = |term: usize| match find(term)? {
            Any::Int(number) => u64::try_from(number).ok(),
            Any::Str(text) => store.text(text).parse().ok(),
            _ => None,
        };
        let other = match find(2) {
            Some(Any::Str(node)) => node,
            _ => Sym::EMPTY,
        };
        let act = Act {
            deed,
            node: span.process().1,
            time: event.time,
            span: span.index() as u32,
            term: number(0),
            index: number(1),
            other,
            log: log_of(store, event),
        };
        // Events of other systems may have the same names.
        let is_complete = match deed {
            Deed::Candidate | Deed::Elected | Deed::Deposed => act.node != Sym::EMPTY,
            Deed::Committed => act.index.is_some(),
            Deed::Acknowledged => act.index.is_some() && other != Sym::EMPTY,
        };
        is_complete.then_some(act)
    }
}

/// The tallies of each cluster and node, by the acts of one kind.
pub(super) fn by_node(view: &View<'_>, deed: Deed, mut add: impl FnMut([String; 4], Counts)) {
    for cluster in &view.clusters {
        let acts = grouped(cluster.of(deed).map(|act| (act.node, act)));
        for (node, acts) in acts {
            add(named(view.store, &[cluster.service, node]), Cluster::count(view.store, acts.iter().copied()));
        }
    }
}
