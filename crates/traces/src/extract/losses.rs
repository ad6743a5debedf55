//! The losses that spans themselves show, as far as they could have been operations: missing parents, and gaps in `causet.seq`.

use super::extraction::{Extraction, nanos};
use crate::calls::Family;
use crate::store::{Any, SpanStore, StoredSpan, Sym};
use causet_checkers::history::Loss;
use std::collections::{BTreeMap, BTreeSet};

/// Beyond so many runs of consecutive events, the oldest gaps of a process are merged.
const MAX_RUNS: usize = 256;
/// Beyond so many processes, the one that has been silent for the longest time is forgotten.
const MAX_LANES: usize = 4096;

/// A span that is missing although a child of it is there.
#[doc(hidden)]
pub struct MissingParent {
    pub loss: Loss,
    /// Whether it may have been an operation itself. Otherwise, its process runs operations and may have lost some with it.
    pub may_be_operation: bool,
}

impl Extraction {
    /// The missing parents that matter to a verdict. What a parent may have been is learned from the spans that are named like its
    /// child: the parent of a heartbeat is no operation.
    pub fn missing_parents(&self, store: &SpanStore) -> Vec<MissingParent> {
        let family = Family::new(store);
        let orphans: Vec<StoredSpan<'_>> = family.orphans(store).collect();
        if orphans.is_empty() {
            return Vec::new();
        }

        let is_operation = |span: usize| self.drafts.binary_search_by_key(&span, |draft| draft.span).is_ok();
        let mut follows_operations: BTreeMap<(Sym, Sym), bool> = BTreeMap::new();
        for parent in 0..store.len() {
            for child in family.children(parent).iter().map(|&child| store.span(child as usize)) {
                *follows_operations.entry((child.service(), child.name())).or_default() |= is_operation(parent);
            }
        }

        let longest = self.drafts.iter().filter_map(|draft| Some(draft.ret? - draft.call)).max().unwrap_or(0);
        let mut missing = Vec::new();
        for orphan in orphans {
            // The spans of a cache's client have no children.
            let may_be_operation =
                follows_operations.get(&(orphan.service(), orphan.name())).copied().unwrap_or(!self.is_cache);
            let loss = Loss {
                from: nanos(orphan.start()).saturating_sub(longest),
                until: nanos(orphan.end().max(orphan.start())).saturating_add(longest),
                reason: format!("span {:016x}, the parent of span {:016x}, is missing", orphan.parent(), orphan.id())
                    .into(),
            };
            if (may_be_operation || is_operation(orphan.index())) && self.scope.period.is_affected_by(&loss) {
                missing.push(MissingParent { loss, may_be_operation });
            }
        }
        missing
    }

    /// For each process: the call of its first operation, and that of its last one.
    pub fn activity(&self, store: &SpanStore) -> BTreeMap<String, Activity> {
        let mut by_resource: BTreeMap<usize, Activity> = BTreeMap::new();
        for draft in &self.drafts {
            let own = Activity { first: draft.call, last: draft.call };
            by_resource.entry(store.span(draft.span).resource_id().index()).or_insert(own).widen(own);
        }

        let mut by_process = BTreeMap::new();
        for (at, own) in by_resource {
            let resource = &store.resources()[at];
            // Processes without an instance id can't be told apart, and share the empty name.
            let name = if resource.instance == Sym::EMPTY { String::new() } else { store.full_process_name(at) };
            by_process.entry(name).or_insert(own).widen(own);
        }
        by_process
    }
}

/// When a process ran operations.
#[derive(Clone, Copy, Debug)]
#[doc(hidden)]
pub struct Activity {
    pub first: i64,
    pub last: i64,
}

impl Activity {
    /// Extends it to cover another period too.
    pub fn widen(&mut self, other: Self) {
        self.first = self.first.min(other.first);
        self.last = self.last.max(other.last);
    }
}

/// The values of `causet.seq` that have arrived from each process, in any order.
#[derive(Default)]
#[doc(hidden)]
pub struct Sequences {
    lanes: BTreeMap<Lane, Vec<Run>>,
    /// The service under which a process records its clients.
    client_services: BTreeMap<Lane, String>,
    /// The services that run operations.
    carriers: BTreeSet<String>,
}

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Lane {
    service: String,
    instance: String,
    incarnation: i64,
}

/// Events with consecutive numbers.
#[derive(Clone, Copy)]
struct Run {
    first: i64,
    last: i64,
    from: i64,
    until: i64,
}

impl Sequences {
    /// Adds the events of some spans, given the operations among them.
    pub fn add(&mut self, store: &SpanStore, extraction: &Extraction) {
        let Some(sequence) = store.key("causet.seq") else { return };
        let carriers: BTreeSet<Sym> = extraction.drafts.iter().map(|draft| store.span(draft.span).service()).collect();
        self.carriers.extend(carriers.into_iter().map(|service| store.text(service).to_owned()));

        let mut by_resource: BTreeMap<usize, Vec<Run>> = BTreeMap::new();
        for span in store.iter() {
            for event in span.events() {
                if let Some((_, Any::Int(seq))) =
                    store.attributes().pairs(event.attributes).find(|(key, _)| *key == sequence)
                {
                    let run = Run { first: seq, last: seq, from: nanos(event.time), until: nanos(event.time) };
                    by_resource.entry(span.resource_id().index()).or_default().push(run);
                }
            }
        }

        let mut changed = BTreeSet::new();
        for (at, runs) in by_resource {
            let (service, instance) = store.resources()[at].process();
            let [service, instance] = [service, instance].map(|name| store.text(name));

            // Our servers record their clients' operations under a second service, but number all events together.
            let server = service.strip_suffix("-client").filter(|_| !instance.is_empty());
            let lane = Lane {
                service: server.unwrap_or(service).to_owned(),
                instance: instance.to_owned(),
                incarnation: store.process_identities()[at].incarnation.unwrap_or(0),
            };
            if server.is_some() {
                self.client_services.insert(lane.clone(), service.to_owned());
            }
            self.lanes.entry(lane.clone()).or_default().extend(runs);
            changed.insert(lane);
        }
        changed.iter().for_each(|lane| join(self.lanes.get_mut(lane).expect("it was just filled")));

        while self.lanes.len() > MAX_LANES {
            let oldest = self.lanes.iter().min_by_key(|(_, runs)| runs.last().map(|run| run.until));
            let Some(oldest) = oldest.map(|(lane, _)| lane.clone()) else { break };
            self.lanes.remove(&oldest);
            self.client_services.remove(&oldest);
        }
    }

    fn runs_operations(&self, lane: &Lane) -> bool {
        self.carriers.contains(&lane.service)
            || self.client_services.get(lane).is_some_and(|service| self.carriers.contains(service))
    }

    /// The gaps in the processes of services that run operations.
    pub fn gaps(&self) -> Vec<Loss> {
        let mut gaps = Vec::new();
        for (lane, runs) in self.lanes.iter().filter(|(lane, runs)| runs.len() > 1 && self.runs_operations(lane)) {
            let process = if lane.instance.is_empty() { &lane.service } else { &lane.instance };
            let reason: std::sync::Arc<str> = format!("{process} has a gap in `causet.seq`").into();
            gaps.extend(runs.array_windows().map(|[before, after]| Loss {
                from: before.until,
                until: before.until.max(after.from.saturating_sub(1)),
                reason: reason.clone(),
            }));
        }
        gaps
    }
}

/// Sorts runs, and joins those without a gap between them.
fn join(runs: &mut Vec<Run>) {
    runs.sort_unstable_by_key(|run| run.first);
    runs.dedup_by(|next, run| {
        let is_adjacent = next.first <= run.last.saturating_add(1);
        if is_adjacent && next.last > run.last {
            run.last = next.last;
            run.until = next.until;
        }
        is_adjacent
    });

    if runs.len() > MAX_RUNS {
        runs.drain(1..=runs.len() - MAX_RUNS);
    }
}
