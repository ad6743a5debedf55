//! The losses that exact events show in processes that run operations: gaps in `causet.seq`, and the last spans of a killed process.
//!
//! ```text
//! n2  1 2 3 4 · · · killed
//!                 ╲
//! n1  1 2 3 4 5 6  receive
//! ```
//!
//! The numbers of n2 have no gap, but n1 has received a message that none of them sent. The send lies in a *hole* of n2: a gap, or
//! the end of an incarnation. The latest hole before the receive is taken, and an operation may be lost with it.
//!
//! Others can only learn of a lost operation by a message or from recovered data, and both refer to a missing event. So the loss lasts
//! until the last such reference, and then for as long as the longest operation, since the lost one may still have been running.

use super::extraction::{Extraction, nanos};
use crate::causal::{Dangling, DanglingReferences};
use crate::store::{Any, SpanStore, Sym};
use causet_checkers::history::Loss;
use causet_checkers::order::Sort;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// Beyond so many runs of consecutive events, the oldest gaps of a process are merged.
const MAX_RUNS: usize = 256;
/// Beyond so many processes, the one that has been silent for the longest time is forgotten.
const MAX_LANES: usize = 4096;

/// The exact events that have arrived from each process, in any order.
#[derive(Default)]
pub struct Sequences {
    lanes: BTreeMap<Lane, Recorded>,
    /// The services that run operations.
    carriers: BTreeSet<String>,
    /// The services whose servers run the operations of their clients.
    hosts: BTreeSet<String>,
    references: DanglingReferences<Reference>,
    /// The losses of the references that no longer wait for their events.
    settled: Vec<Loss>,
    longest_operation: i64,
}

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Lane {
    service: String,
    instance: String,
    incarnation: i64,
}

impl Lane {
    fn process(&self) -> &str {
        if self.instance.is_empty() { &self.service } else { &self.instance }
    }
}

#[derive(Default)]
struct Recorded {
    runs: Vec<Run>,
    /// The service under which the process records its clients.
    client_service: Option<String>,
    /// Whether it has events under its own service too.
    is_server: bool,
}

/// Events with consecutive numbers.
#[derive(Clone, Copy)]
struct Run {
    first: i64,
    last: i64,
    from: i64,
    until: i64,
}

/// An event whose cause is missing.
struct Reference {
    lane: Arc<Lane>,
    time: i64,
    cause: Cause,
}

enum Cause {
    /// A write of an earlier incarnation.
    Persist,
    /// A send, with the process that the receive names as `from`.
    Send(Option<Box<str>>),
}

/// A place where a lane may lack events.
struct Hole<'a> {
    lane: &'a Lane,
    /// The time of the event before it.
    from: i64,
    reason: Arc<str>,
}

/// The holes of the lanes that run operations, chronologically.
#[derive(Default)]
struct Holes<'a> {
    all: Vec<Hole<'a>>,
    /// Positions in `all`. Every process has an entry, which is empty if it runs no operations.
    by_process: BTreeMap<&'a str, Vec<usize>>,
}

impl Holes<'_> {
    /// The latest hole before a time that meets a condition.
    fn latest(&self, time: i64, is_possible: impl Fn(&Lane) -> bool) -> Option<&Hole<'_>> {
        let earlier = &self.all[..self.all.partition_point(|hole| hole.from < time)];
        earlier.iter().rfind(|hole| is_possible(hole.lane))
    }

    /// The latest hole of a process before a time, outside one lane.
    fn latest_of(&self, process: &str, time: i64, except: &Lane) -> Option<&Hole<'_>> {
        let own = self.by_process.get(process)?;
        let earlier = &own[..own.partition_point(|at| self.all[*at].from < time)];
        earlier.iter().map(|at| &self.all[*at]).rfind(|hole| hole.lane != except)
    }
}

impl Sequences {
    /// Adds the events of some spans, given the operations among them.
    pub fn add(&mut self, store: &SpanStore, extraction: &Extraction) {
        let Some(sequence) = store.key("causet.seq") else { return };
        let operations = || extraction.drafts.iter().map(|draft| store.span(draft.span));
        let carriers: BTreeSet<Sym> = operations().map(|span| span.service()).collect();
        self.carriers.extend(carriers.into_iter().map(|service| store.text(service).to_owned()));
        self.longest_operation = operations().map(|span| nanos(span.duration())).fold(self.longest_operation, i64::max);

        let mut by_resource: BTreeMap<usize, Vec<Run>> = BTreeMap::new();
        for span in store.iter() {
            for event in span.events() {
                if let Some(Any::Int(seq)) = store.attributes().find(event.attributes, sequence) {
                    let run = Run { first: seq, last: seq, from: nanos(event.time), until: nanos(event.time) };
                    by_resource.entry(span.resource_id().index()).or_default().push(run);
                }
            }
        }
        self.add_runs(store, by_resource);
        self.add_references(store);

        while self.lanes.len() > MAX_LANES {
            let oldest = self.lanes.iter().min_by_key(|(_, recorded)| recorded.runs.last().map(|run| run.until));
            let Some(oldest) = oldest.map(|(lane, _)| lane.clone()) else { break };
            self.lanes.remove(&oldest);
        }
    }

    fn add_runs(&mut self, store: &SpanStore, by_resource: BTreeMap<usize, Vec<Run>>) {
        let mut changed = BTreeSet::new();
        for (resource, runs) in by_resource {
            let lane = lane_of(store, resource);
            let service = store.text(store.resources()[resource].process().0);
            let recorded = self.lanes.entry(lane.clone()).or_default();
            recorded.runs.extend(runs);
            if service == lane.service {
                recorded.is_server = true;
            } else {
                recorded.client_service = Some(service.to_owned());
            }
            changed.insert(lane);
        }

        for lane in changed {
            let recorded = self.lanes.get_mut(&lane).expect("it was just filled");
            join(&mut recorded.runs);
            if recorded.is_server && recorded.client_service.as_ref().is_some_and(|it| self.carriers.contains(it)) {
                self.hosts.insert(lane.service);
            }
        }
    }

    fn add_references(&mut self, store: &SpanStore) {
        let from = store.key("from");
        let mut lanes: BTreeMap<usize, Arc<Lane>> = BTreeMap::new();
        let shed = self.references.add(store, |Dangling { span, event, is_recovery }| {
            let resource = span.resource_id().index();
            let lane = Arc::clone(lanes.entry(resource).or_insert_with(|| Arc::new(lane_of(store, resource))));
            let cause = match from.and_then(|from| store.attributes().find(event.attributes, from)) {
                _ if is_recovery => Cause::Persist,
                Some(Any::Str(sender)) => Cause::Send(Some(store.text(sender).into())),
                _ => Cause::Send(None),
            };
            Reference { lane, time: nanos(event.time), cause }
        });

        for loss in self.losses_behind(shed.iter()) {
            loss.append_to(&mut self.settled);
        }
    }

    /// A server that is killed before it has exported an operation runs them all the same, if the others of its service do.
    fn runs_operations(&self, lane: &Lane, recorded: &Recorded) -> bool {
        self.carriers.contains(&lane.service)
            || self.hosts.contains(&lane.service)
            || recorded.client_service.as_ref().is_some_and(|service| self.carriers.contains(service))
    }

    /// The periods in which processes that run operations have lost spans.
    pub fn losses(&self) -> Vec<Loss> {
        let mut losses = Vec::new();
        for (lane, recorded) in &self.lanes {
            if recorded.runs.len() > 1 && self.runs_operations(lane, recorded) {
                let reason = gap_in(lane);
                losses.extend(recorded.runs.array_windows().map(|[before, after]| {
                    Loss::new(before.until, before.until.max(after.from.saturating_sub(1)), Arc::clone(&reason))
                }));
            }
        }

        losses.extend_from_slice(&self.settled);
        losses.extend(self.losses_behind(self.references.iter()));
        losses
    }

    /// The losses that some references prove, chronologically.
    fn losses_behind<'a>(&self, references: impl Iterator<Item = &'a Reference>) -> Vec<Loss> {
        let holes = std::cell::LazyCell::new(|| self.holes());
        let mut found: Vec<Loss> = references.filter_map(|reference| self.loss_behind(reference, &holes)).collect();
        found.order_by_key(|loss| (loss.from, Arc::clone(&loss.reason)));

        let mut losses = Vec::new();
        found.into_iter().for_each(|loss| loss.append_to(&mut losses));
        losses
    }

    fn holes(&self) -> Holes<'_> {
        let mut holes = Holes::default();
        for (lane, recorded) in &self.lanes {
            holes.by_process.entry(lane.process()).or_default();
            if self.runs_operations(lane, recorded)
                && let Some((last, earlier)) = recorded.runs.split_last()
            {
                let gap = gap_in(lane);
                holes.all.extend(earlier.iter().map(|run| Hole { lane, from: run.until, reason: Arc::clone(&gap) }));
                let reason = format!("the last spans of {} are missing", lane.process()).into();
                holes.all.push(Hole { lane, from: last.until, reason });
            }
        }

        holes.all.order_by_key(|hole| hole.from);
        for (at, hole) in holes.all.iter().enumerate() {
            holes.by_process.entry(hole.lane.process()).or_default().push(at);
        }
        holes
    }

    /// `None` if the missing event was not one of a process that runs operations.
    fn loss_behind(&self, reference: &Reference, holes: &Holes<'_>) -> Option<Loss> {
        let Reference { lane, time, cause } = reference;
        let until = time.saturating_add(self.longest_operation);
        let in_hole = |hole: &Hole<'_>| Loss::new(hole.from, until, Arc::clone(&hole.reason));
        let of_some_sender = |from: i64| {
            let reason = format!("{} received a message whose send is missing", lane.process());
            Loss::new(from, until, reason)
        };

        match cause {
            // Without an earlier incarnation, the data is older than the recording.
            Cause::Persist => holes.latest_of(lane.process(), *time, lane).map(in_hole),
            Cause::Send(Some(sender)) => match holes.by_process.get(&**sender) {
                Some(own) if own.is_empty() => None,
                Some(_) => Some(holes.latest_of(sender, *time, lane).map_or_else(|| of_some_sender(*time), in_hole)),
                // The sender is a client inside a server, or a server that has exported nothing.
                None if self.hosts.contains(&lane.service) => {
                    let hole = holes.latest(*time, |other| other.service == lane.service);
                    Some(of_some_sender(hole.map_or(*time, |hole| hole.from)))
                }
                None => None,
            },
            Cause::Send(None) => holes.latest(*time, |other| other != &**lane).map(|hole| of_some_sender(hole.from)),
        }
    }
}

fn lane_of(store: &SpanStore, resource: usize) -> Lane {
    let (service, instance) = store.resources()[resource].process();
    let [service, instance] = [service, instance].map(|name| store.text(name));

    // Our servers record their clients' operations under a second service, but number all events together.
    let server = service.strip_suffix("-client").filter(|_| !instance.is_empty());
    Lane {
        service: server.unwrap_or(service).to_owned(),
        instance: instance.to_owned(),
        incarnation: store.process_identities()[resource].incarnation.unwrap_or(0),
    }
}

fn gap_in(lane: &Lane) -> Arc<str> {
    format!("{} has a gap in `causet.seq`", lane.process()).into()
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
