//! Session guarantees: what a client can rely on when different replicas handle its requests.
//!
//! D. Terry et al., "Session guarantees for weakly consistent replicated data" (1994). A session is a process. Each
//! place has a *version order*, in which its values replace each other. It contains the writes of each session in the
//! order of their calls, and a session's write is newer than everything the session saw there before. A guarantee holds
//! if there is a version order in which every read returns the required version, or a newer one:
//!
//! | guarantee | a read has to see |
//! |---|---|
//! | `read-your-writes` | what its session wrote before |
//! | `monotonic-reads` | what its session saw before |
//! | `monotonic-writes` | what a session wrote before a write that the reader's session has seen |
//! | `writes-follow-reads` | what a session saw before a write that the reader's session has seen |
//!
//! The last two are about the order in which writes arrive. Only a session that reads twice can observe that order.
//!
//! All these constraints have the form "at least as new as", between versions of one place. A version order exists if
//! and only if no two versions are each at least as new as the other, that is, share a strongly connected component.
//! O(n · sessions), unless the version order of a [`Schedule`] fits: only its stale reads have to be checked against it.

use super::choices;
use super::real_time::by_real_time;
use super::schedule::{Order, Schedule};
use super::sessions::{Coverage, ENGINE, Sessions, Touch, Version, in_order};
use super::{Decide, PropertyEntry, Subject, TimeUse};
use crate::budget::{Budget, Meter};
use crate::explain::words;
use crate::order::Sort;
use crate::order::{Digraph, Edges};
use crate::verdict::{Because, CauseKind, Counterexample, Verdict};
use std::collections::BTreeMap;
use std::ops::Range;

/// The guarantees.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Guarantee {
    ReadYourWrites,
    MonotonicReads,
    MonotonicWrites,
    WritesFollowReads,
}

const fn entry(id: &'static str, summary: &'static str, documentation: &'static str, decide: Decide) -> PropertyEntry {
    PropertyEntry { id, summary, documentation, time: TimeUse::None, weaker: Some(&[]), decide }
}

pub(super) static READ_YOUR_WRITES: PropertyEntry = entry(
    "read-your-writes",
    "a process sees its own writes, or newer ones",
    "After a process has written a value, its reads return that value or a newer one. Which value is \
        newer follows from the order in which each process wrote and read. Values that are written several times \
        take longer, because the check has to find out which write each read returned. A read of a value that was \
        never written, or that its own process wrote only later, violates every session guarantee.",
    Decide::AllObjects(|subject, budget| decide(subject, budget, Guarantee::ReadYourWrites)),
);

pub(super) static MONOTONIC_READS: PropertyEntry = entry(
    "monotonic-reads",
    "a process never reads an older value than it has read before",
    "After a process has read a value, its reads return that value or a newer one. Which value is \
        newer follows from the order in which each process wrote and read. Values that are written several times \
        take longer, because the check has to find out which write each read returned. A read of a value that was \
        never written, or that its own process wrote only later, violates every session guarantee.",
    Decide::AllObjects(|subject, budget| decide(subject, budget, Guarantee::MonotonicReads)),
);

pub(super) static MONOTONIC_WRITES: PropertyEntry = entry(
    "monotonic-writes",
    "the writes of a process are seen in the order in which it made them",
    "A process that has seen a write also sees what the same writer wrote before it, on any key, or \
        something newer. Values that are written several times take longer, because the check has to find out which \
        write each read returned. A read of a value that was never written, or that its own process wrote only \
        later, violates every session guarantee.",
    Decide::AllObjects(|subject, budget| decide(subject, budget, Guarantee::MonotonicWrites)),
);

pub(super) static WRITES_FOLLOW_READS: PropertyEntry = entry(
    "writes-follow-reads",
    "a process that sees a write also sees what the writer had read before it",
    "A process that has seen a write also sees what the writer had read before it, on any key, or \
        something newer: a reply is never visible without its question. Values that are written several times take \
        longer, because the check has to find out which write each read returned. A read of a value that was never \
        written, or that its own process wrote only later, violates every session guarantee.",
    Decide::AllObjects(|subject, budget| decide(subject, budget, Guarantee::WritesFollowReads)),
);

/// Why one version is at least as new as another. Touches are indices into [`Sessions::touches`].
#[derive(Clone, Copy, Debug)]
enum Why {
    /// Not computed yet.
    None,
    /// The other is the initial one.
    Initial { write: u32 },
    /// A session saw or wrote `before`, and then wrote this one.
    Wrote { before: u32, write: u32 },
    /// `read` was required to see what `seen` wrote or saw; if that is in another session, because it came before
    /// `write`, which `via` saw.
    Must { read: u32, seen: u32, via: Option<(u32, u32)> },
    /// A step on the path from what a session saw to a read that was required to see it.
    Saw { seen: u32 },
}

/// By the nodes of an edge.
type Reasons = BTreeMap<(u32, u32), Why>;

fn decide(subject: &Subject<'_>, budget: &Budget, guarantee: Guarantee) -> Verdict {
    let sessions = match Sessions::new(subject, Coverage::All, budget) {
        Ok(sessions) => sessions,
        Err(verdict) => return verdict,
    };
    let rules = Rules::new(&sessions, guarantee);
    let by_choices = || {
        // Only values that repeat need a search, and real time usually spares it.
        if !sessions.unclear.is_empty()
            && let Ok(ops) = in_order(subject, budget)
            && let Some(holds) = by_real_time(subject, &ops, budget)
        {
            return holds;
        }
        choices::decide(subject, &sessions, budget, ENGINE, &mut |sessions, meter| {
            contradicts(sessions, guarantee, meter)
        })
    };
    if matches!(guarantee, Guarantee::MonotonicWrites | Guarantee::WritesFollowReads)
        && Schedule::new(subject.history, &sessions, budget).order.is_some_and(|order| rules.allow(&order, budget))
    {
        return by_choices();
    }
    let (mut edges, mut meter) = (Edges::default(), budget.meter());
    let mut hasty = None;
    let followed = rules.follow(&mut |from, to, why| {
        if let (true, Why::Wrote { before, write }) = (from == to, why) {
            hasty.get_or_insert((before, write));
        }
        edges.push(from, to, 1);
        meter.step(1)
    });
    if let Err(kind) = followed {
        return Verdict::Unknown(meter.cause(kind, "the order of versions is not complete"));
    }
    let scene = Scene { subject, sessions: &sessions };
    if let Some((read, write)) = hasty {
        return Verdict::Violated(vec![scene.hasty(read, write)]);
    }
    let graph = Digraph::new(rules.nodes, &edges);
    let every: Vec<u32> = (0..rules.nodes as u32).collect();
    let mut cycles: BTreeMap<u32, Vec<Version>> = BTreeMap::new();
    for mut component in graph.components(&every, 1) {
        component.retain(|&node| (node as usize) < sessions.writes.len());
        component.sort_unstable();
        if let [first, _, ..] = component[..] {
            let object = sessions.objects[sessions.place(first) as usize];
            cycles.entry(object).or_insert_with(|| shortest_cycle(&graph, &component));
        }
    }
    if !cycles.is_empty() {
        let reasons = rules.reasons(cycles.values());
        return Verdict::Violated(cycles.values().map(|cycle| scene.explain(cycle, &reasons)).collect());
    }
    by_choices()
}

/// Whether no version order exists.
fn contradicts(sessions: &Sessions, guarantee: Guarantee, meter: &mut Meter<'_>) -> Result<bool, CauseKind> {
    let rules = Rules::new(sessions, guarantee);
    let (mut edges, mut is_hasty) = (Edges::default(), false);
    rules.follow(&mut |from, to, why| {
        is_hasty |= from == to && matches!(why, Why::Wrote { .. });
        edges.push(from, to, 1);
        meter.step(1)
    })?;
    let graph = Digraph::new(rules.nodes, &edges);
    let every: Vec<u32> = (0..rules.nodes as u32).collect();
    let versions =
        |component: &Vec<u32>| component.iter().filter(|&&node| (node as usize) < sessions.writes.len()).count();
    Ok(is_hasty || graph.components(&every, 1).iter().any(|component| versions(component) > 1))
}

/// A short cycle through two of these versions, which are on one; the first node is also the last.
fn shortest_cycle(graph: &Digraph, versions: &[Version]) -> Vec<u32> {
    /// The maximum number of versions to search; in practice there are few.
    const TRIED: usize = 8;
    let tried = &versions[..versions.len().min(TRIED)];
    let pairs = tried.iter().flat_map(|&a| tried.iter().filter(move |&&b| a < b).map(move |&b| (a, b)));
    let cycles = pairs.filter_map(|(a, b)| {
        let (mut there, back) = (graph.path(a, b, 1)?, graph.path(b, a, 1)?);
        there.extend(&back[1..]);
        Some(there)
    });
    cycles.min_by_key(Vec::len).expect("versions of one component reach each other")
}

/// Lists of touches by session and place, in order.
struct Index(Vec<(u32, u32, u32)>);

impl Index {
    fn new(touches: &[Touch], wanted: impl Fn(&Touch) -> bool) -> Self {
        let listed = (0..).zip(touches).filter(|(_, touch)| touch.returned && wanted(touch));
        let mut all: Vec<_> = listed.map(|(i, touch)| (touch.session, touch.place, i)).collect();
        all.sort_unstable();
        Self(all)
    }

    /// The place in this list of the last touch of a session and place before touch `end`.
    fn last(&self, session: u32, place: u32, end: u32) -> Option<usize> {
        let after = self.0.partition_point(|&entry| entry < (session, place, end));
        let at = after.checked_sub(1)?;
        (self.0[at].0 == session && self.0[at].1 == place).then_some(at)
    }
}

/// The constraints of a guarantee on the version order.
struct Rules<'s> {
    sessions: &'s Sessions,
    guarantee: Guarantee,
    writes: Index,
    reads: Index,
    /// Versions, and behind them a node for each of `reads`: "all that this session has seen here so far".
    nodes: usize,
}

impl<'s> Rules<'s> {
    fn new(sessions: &'s Sessions, guarantee: Guarantee) -> Self {
        let writes = Index::new(&sessions.touches, |touch| touch.is_write);
        let reads = Index::new(&sessions.touches, |touch| !touch.is_write && guarantee == Guarantee::WritesFollowReads);
        let nodes = sessions.writes.len() + reads.0.len();
        Self { sessions, guarantee, writes, reads, nodes }
    }

    /// Adds all pairs of versions in which the second is at least as new as the first, with the reason.
    fn follow(&self, newer: &mut Newer<'_>) -> Result<(), CauseKind> {
        let touches = &self.sessions.touches;
        let mut first = 0;
        for session in touches.chunk_by(|a, b| a.session == b.session) {
            let session = first..first + session.len() as u32;
            first = session.end;
            self.version_order(session.clone(), newer)?;
            match self.guarantee {
                Guarantee::ReadYourWrites | Guarantee::MonotonicReads => self.own(session, newer)?,
                Guarantee::MonotonicWrites | Guarantee::WritesFollowReads => self.others(session, newer)?,
            }
        }
        let versions = self.sessions.writes.len() as u32;
        for (node, pair) in (versions..).zip(self.reads.0.windows(2)) {
            if pair[0].0 == pair[1].0 && pair[0].1 == pair[1].1 {
                newer(node, node + 1, Why::Saw { seen: pair[0].2 })?;
            }
        }
        for (node, &(_, _, seen)) in (versions..).zip(&self.reads.0) {
            newer(touches[seen as usize].version, node, Why::Saw { seen })?;
        }
        Ok(())
    }

    /// The first reason for each edge of some cycles. The graph keeps none, so this follows all rules once more.
    fn reasons<'c>(&self, cycles: impl Iterator<Item = &'c Vec<u32>>) -> Reasons {
        let edges = cycles.flat_map(|cycle| cycle.windows(2));
        let mut reasons: Reasons = edges.map(|pair| ((pair[0], pair[1]), Why::None)).collect();
        let looked_up = self.follow(&mut |from, to, why| {
            if let Some(reason @ Why::None) = reasons.get_mut(&(from, to)) {
                *reason = why;
            }
            Ok(())
        });
        debug_assert_eq!(looked_up, Ok(()));
        reasons
    }

    /// Whether the stale reads of an order see what came before the writes that their sessions have seen. All other reads
    /// do, because they return the latest write of an order that follows happens-before.
    fn allow(&self, order: &Order, budget: &Budget) -> bool {
        let touches = &self.sessions.touches;
        let mut ages = order.ages.clone();
        for list in self.reads.0.chunk_by(|a, b| (a.0, a.1) == (b.0, b.1)) {
            let mut newest = 0;
            for &(.., read) in list {
                newest = newest.max(order.ages[touches[read as usize].version as usize]);
                ages.push(newest);
            }
        }
        let (mut meter, mut fits) = (budget.meter(), true);
        order.stale_sessions(self.sessions).into_iter().all(|session| {
            let start = touches.partition_point(|touch| touch.session < session) as u32;
            let end = touches.partition_point(|touch| touch.session <= session) as u32;
            let followed = self.others(start..end, &mut |older, newer, _| {
                fits &= ages[older as usize] <= ages[newer as usize];
                meter.step(1)
            });
            followed.is_ok() && fits
        })
    }

    /// The constraints that all guarantees share.
    fn version_order(&self, session: Range<u32>, newer: &mut Newer<'_>) -> Result<(), CauseKind> {
        // By place: what the session has touched there since it last wrote it.
        let mut since: BTreeMap<u32, Vec<u32>> = BTreeMap::new();
        for at in session {
            let touch = &self.sessions.touches[at as usize];
            let here = since.entry(touch.place).or_default();
            if touch.is_write {
                newer(touch.place, touch.version, Why::Initial { write: at })?;
                for &before in &*here {
                    newer(
                        self.sessions.touches[before as usize].version,
                        touch.version,
                        Why::Wrote { before, write: at },
                    )?;
                }
            }
            if touch.returned {
                if touch.is_write {
                    here.clear();
                }
                here.push(at);
            }
        }
        Ok(())
    }

    /// A read must see what its own session last wrote, or saw.
    fn own(&self, session: Range<u32>, newer: &mut Newer<'_>) -> Result<(), CauseKind> {
        let mut last: BTreeMap<u32, u32> = BTreeMap::new();
        for at in session {
            let touch = &self.sessions.touches[at as usize];
            if let (false, Some(&seen)) = (touch.is_write, last.get(&touch.place)) {
                let why = Why::Must { read: at, seen, via: None };
                newer(self.sessions.touches[seen as usize].version, touch.version, why)?;
            }
            if touch.returned && touch.is_write == (self.guarantee == Guarantee::ReadYourWrites) {
                last.insert(touch.place, at);
            }
        }
        Ok(())
    }

    /// A read must see what came before any write that its session has seen.
    fn others(&self, session: Range<u32>, newer: &mut Newer<'_>) -> Result<(), CauseKind> {
        let touches = &self.sessions.touches;
        // By session: its last write that was seen, and the read that saw it.
        let mut known: BTreeMap<u32, (u32, u32)> = BTreeMap::new();
        let mut next = session.start;
        let session = &touches[session.start as usize..session.end as usize];
        for operation in session.chunk_by(|a, b| a.op == b.op) {
            let reads: Vec<(u32, &Touch)> = (next..).zip(operation).filter(|(_, touch)| !touch.is_write).collect();
            next += operation.len() as u32;
            for (at, touch) in reads.iter().filter(|(_, touch)| touch.returned) {
                if let Some(write) = self.sessions.writes[touch.version as usize] {
                    let latest = known.entry(touches[write as usize].session).or_insert((write, *at));
                    *latest = if latest.0 < write { (write, *at) } else { *latest };
                }
            }
            for &(read, touch) in &reads {
                for (&writer, &(write, via)) in &known {
                    let (index, joined) = match self.guarantee {
                        Guarantee::WritesFollowReads => (&self.reads, true),
                        _ => (&self.writes, false),
                    };
                    let Some(at) = index.last(writer, touch.place, write) else { continue };
                    let seen = index.0[at].2;
                    let node =
                        if joined { self.sessions.writes.len() + at } else { touches[seen as usize].version as usize };
                    newer(node as u32, touch.version, Why::Must { read, seen, via: Some((write, via)) })?;
                }
            }
        }
        Ok(())
    }
}

/// The description of two versions.
type Newer<'a> = dyn FnMut(u32, u32, Why) -> Result<(), CauseKind> + 'a;

/// The input for explaining violations.
struct Scene<'s> {
    subject: &'s Subject<'s>,
    sessions: &'s Sessions,
}

impl Scene<'_> {
    fn op(&self, touch: u32) -> u32 {
        self.sessions.touches[touch as usize].op
    }

    fn quote(&self, touch: u32) -> String {
        format!("`{}`", words(self.subject.history, self.op(touch)))
    }

    fn process(&self, touch: u32) -> &str {
        self.subject.history.process(self.op(touch) as usize)
    }

    fn example(&self, place: u32, touches: &[u32], failed: u32, because: Vec<Because>) -> Counterexample {
        let mut operations: Vec<u32> = touches.iter().map(|&touch| self.op(touch)).collect();
        operations.order_by_number(|&index| (self.subject.history.operation(index).call, index));
        operations.dedup();
        Counterexample {
            partition: self.subject.objects[self.sessions.objects[place as usize] as usize].0.clone(),
            operations,
            failed_at: Some(self.op(failed)),
            because,
            engine: ENGINE,
            ..Counterexample::default()
        }
    }

    /// A session read its own write before it made it.
    fn hasty(&self, read: u32, write: u32) -> Counterexample {
        let text =
            format!("{} saw the value that its own process wrote later, by {}", self.quote(read), self.quote(write));
        let because = vec![Because { kind: "read-before-write", from: self.op(read), to: Some(self.op(write)), text }];
        self.example(self.sessions.touches[read as usize].place, &[read, write], read, because)
    }

    /// A cycle of versions, each at least as new as the next.
    fn explain(&self, cycle: &[u32], reasons: &Reasons) -> Counterexample {
        let (mut steps, mut touches, mut failed, mut source) = (Vec::new(), Vec::new(), None, 0);
        for pair in cycle.windows(2) {
            let (kind, from, to, text) = match reasons[&(pair[0], pair[1])] {
                Why::None => continue,
                Why::Saw { seen } => {
                    // From a version this is the read that saw it; from another such node, a later one.
                    source = if (pair[0] as usize) < self.sessions.writes.len() { seen } else { source };
                    continue;
                }
                Why::Initial { write } => {
                    ("version-order", write, None, format!("{} replaced the initial value", self.quote(write)))
                }
                Why::Wrote { before, write } => {
                    let (process, before_name, name) = (self.process(write), self.quote(before), self.quote(write));
                    let text = format!("process {process} called {name} after {before_name}, so its value is newer");
                    ("version-order", write, Some(before), text)
                }
                Why::Must { read, seen, via } => {
                    failed.get_or_insert(read);
                    let seen = if (pair[0] as usize) < self.sessions.writes.len() { seen } else { source };
                    touches.extend(via.into_iter().flat_map(|(write, via)| [write, via]));
                    ("must-see", read, Some(seen), self.must(read, seen, via))
                }
            };
            touches.extend(to.into_iter().chain([from]));
            steps.push(Because { kind, from: self.op(from), to: to.map(|to| self.op(to)), text });
        }
        steps.order_by_number(|step| step.kind == "must-see");
        // Without a read that had to see something, processes read each other's writes before these were made.
        let failed = failed.unwrap_or_else(|| *touches.last().expect("a cycle has steps"));
        let mut example = self.example(self.sessions.touches[failed as usize].place, &touches, failed, Vec::new());
        let text = format!("no order of the writes fits these {} operations", example.operations.len());
        example.because = vec![Because { kind: "core", from: self.op(failed), to: None, text }];
        example.because.extend(steps);
        example
    }

    fn must(&self, read: u32, seen: u32, via: Option<(u32, u32)>) -> String {
        let (reads, sees, process) = (self.quote(read), self.quote(seen), self.process(read));
        let Some((write, via)) = via else {
            return format!(
                "process {process} called {reads} after {sees}, so it had to see that value or a newer one"
            );
        };
        let (writer, writes, first) = (self.process(write), self.quote(write), self.quote(via));
        format!(
            "process {process} saw {writes} by {first}, and process {writer} had called {sees} before that, so {reads} had \
             to see that value or a newer one"
        )
    }
}
