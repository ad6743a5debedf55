//! Orders operations so that every read returns the latest write, by repairing an order that nearly does.
//!
//! Operations run in the order of their estimated moments. Each first runs what it waits for: the one before it in its session,
//! the writes that it read, and, if it writes, the remaining reads of the value that it replaces. So a stale read pulls itself
//! and its past forward. If operations wait for each other, a write in that cycle is put before the one that it was to replace,
//! and the order is taken back to there. Each such swap is tried once. When none is left, one read is excused.

use super::super::sessions::{Sessions, Touch};
use super::{NONE, Node};
use crate::budget::Meter;
use crate::order::PackedLists;
use std::collections::{BTreeMap, BTreeSet};

/// The number of unresolved conflicts whose operations are recorded.
const MAX_CONFLICTS: usize = 8;

/// Why a node waits for another one.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Wait {
    /// The other one happens before it.
    Causal,
    /// The swap with this number put the other one first.
    Swap(usize),
    /// The other one reads this version, which the node would replace.
    Reader(u32),
}

/// Nodes are numbered by their moments.
pub(super) struct Repair<'s> {
    sessions: &'s Sessions,
    nodes: &'s [Node],
    /// By version: the node that wrote it, and those that read it.
    writers: &'s [u32],
    readers: PackedLists<u32>,
    /// By version: its reads that are neither done nor excused.
    unread: Vec<u32>,
    is_excused: Vec<bool>,
    /// By place: its version; and the versions that the writes so far replaced.
    current: Vec<u32>,
    replaced: Vec<u32>,
    order: Vec<u32>,
    is_done: Vec<bool>,
    /// All nodes before this one are done.
    next: u32,
    /// The swaps that are in force, by the later write and the earlier one; and all that were tried.
    swaps: BTreeMap<(u32, u32), usize>,
    tried: BTreeSet<(u32, u32)>,
    /// The nodes of the cycles since the order was last free of conflicts.
    involved: BTreeSet<u32>,
    /// The same at the first few excused reads, and where the repair failed.
    pub(super) conflicts: Vec<Vec<u32>>,
}

impl<'s> Repair<'s> {
    pub(super) fn new(sessions: &'s Sessions, nodes: &'s [Node], writers: &'s [u32]) -> Self {
        let reads = (0..).zip(nodes).flat_map(|(at, node)| {
            node.touches(sessions).iter().filter(|touch| !touch.is_write).map(move |touch| (touch.version, at))
        });
        let readers = PackedLists::grouped(writers.len(), reads);
        Self {
            sessions,
            nodes,
            writers,
            unread: readers.lists().map(|readers| readers.len() as u32).collect(),
            readers,
            is_excused: vec![false; nodes.len()],
            current: (0..sessions.objects.len() as u32).collect(),
            replaced: Vec::new(),
            order: Vec::with_capacity(nodes.len()),
            is_done: vec![false; nodes.len()],
            next: 0,
            swaps: BTreeMap::new(),
            tried: BTreeSet::new(),
            involved: BTreeSet::new(),
            conflicts: Vec::new(),
        }
    }

    /// An order of all nodes that follows happens-before; `None` if that has a cycle, or at a limit.
    pub(super) fn run(&mut self, meter: &mut Meter<'_>) -> Option<Vec<u32>> {
        let is_complete = self.complete(meter).is_some();
        if !is_complete {
            self.record_conflict();
        }
        is_complete.then(|| std::mem::take(&mut self.order))
    }

    fn complete(&mut self, meter: &mut Meter<'_>) -> Option<()> {
        // Each node waits for the next one.
        let mut waiting: Vec<(u32, Wait)> = Vec::new();
        let mut is_waiting = vec![false; self.nodes.len()];
        let mut node = NONE;
        loop {
            meter.step(1).ok()?;
            if node == NONE {
                while *self.is_done.get(self.next as usize).unwrap_or(&false) {
                    self.next += 1;
                }
                if self.next as usize == self.nodes.len() {
                    return Some(());
                }
                if self.involved.last().is_some_and(|&last| last < self.next) {
                    self.involved.clear();
                }
                node = self.next;
            }
            let Some((other, wait)) = self.awaited(node, meter) else {
                self.apply(node);
                node = waiting.pop().map_or(NONE, |(node, _)| node);
                if node != NONE {
                    is_waiting[node as usize] = false;
                }
                continue;
            };
            waiting.push((node, wait));
            is_waiting[node as usize] = true;
            node = other;
            if is_waiting[other as usize] {
                let start = waiting.iter().rposition(|&(node, _)| node == other)?;
                self.resolve(&waiting[start..])?;
                waiting.drain(..).for_each(|(node, _)| is_waiting[node as usize] = false);
                node = NONE;
            }
        }
    }

    fn touches(&self, node: u32) -> &'s [Touch] {
        self.nodes[node as usize].touches(self.sessions)
    }

    /// A node that has to run before this one.
    fn awaited(&self, node: u32, meter: &mut Meter<'_>) -> Option<(u32, Wait)> {
        let is_due = |other: u32| other != NONE && other != node && !self.is_done[other as usize];
        let touches = self.touches(node);
        let sources = touches.iter().map(|touch| self.writers[touch.version as usize]);
        if let Some(other) = sources.chain([self.nodes[node as usize].before]).find(|&other| is_due(other)) {
            return Some((other, Wait::Causal));
        }
        if let Some((&(_, other), &number)) = self.swaps.range((node, 0)..(node + 1, 0)).find(|(key, _)| is_due(key.1))
        {
            return Some((other, Wait::Swap(number)));
        }
        let replaced = touches.iter().filter(|touch| touch.is_write).map(|touch| self.current[touch.place as usize]);
        replaced.filter(|&version| self.unread[version as usize] > 0).find_map(|version| {
            let readers = self.readers.get(version);
            // The next step notices a limit.
            let _ = meter.step(readers.len() as u64 / 16);
            let reader = readers.iter().find(|&&reader| is_due(reader) && !self.is_excused[reader as usize])?;
            Some((*reader, Wait::Reader(version)))
        })
    }

    fn apply(&mut self, node: u32) {
        for touch in self.touches(node) {
            if touch.is_write {
                self.replaced.push(std::mem::replace(&mut self.current[touch.place as usize], touch.version));
            } else if !self.is_excused[node as usize] {
                self.unread[touch.version as usize] -= 1;
            }
        }
        self.is_done[node as usize] = true;
        self.order.push(node);
    }

    /// Takes back a node and all after it.
    fn rewind(&mut self, first: u32) {
        while self.is_done[first as usize] {
            let node = self.order.pop().expect("what is done is in the order");
            for touch in self.touches(node).iter().rev() {
                if touch.is_write {
                    self.current[touch.place as usize] = self.replaced.pop().expect("it replaced a version");
                } else if !self.is_excused[node as usize] {
                    self.unread[touch.version as usize] += 1;
                }
            }
            self.is_done[node as usize] = false;
            self.next = self.next.min(node);
        }
    }

    /// Breaks a cycle of nodes that wait for each other; `None` if happens-before has this cycle.
    fn resolve(&mut self, cycle: &[(u32, Wait)]) -> Option<()> {
        self.involved.extend(cycle.iter().map(|&(node, _)| node));
        let edges = || cycle.iter().zip(cycle.iter().cycle().skip(1)).map(|(&(node, wait), next)| (node, wait, next.0));
        // The write that would replace a version, the write of that version, and its reader.
        let blocked = || {
            edges().filter_map(|(node, wait, reader)| match wait {
                Wait::Reader(version) => Some((node, self.writers[version as usize], reader)),
                _ => None,
            })
        };
        let untried = blocked().filter(|&(node, writer, _)| writer != NONE && !self.tried.contains(&(writer, node)));
        // Best is a swap that restores the order of the moments.
        if let Some((node, writer, _)) = untried.max_by_key(|&(node, writer, _)| i64::from(writer) - i64::from(node)) {
            self.swaps.insert((writer, node), self.tried.len());
            self.tried.insert((writer, node));
            self.rewind(writer);
            return Some(());
        }
        let swap = |(node, wait, other)| if let Wait::Swap(number) = wait { Some((number, node, other)) } else { None };
        if let Some((_, node, other)) = edges().filter_map(swap).max() {
            self.swaps.remove(&(node, other));
            return Some(());
        }
        let (.., reader) = blocked().max_by_key(|&(node, _, reader)| i64::from(reader) - i64::from(node))?;
        self.is_excused[reader as usize] = true;
        let reads = self.touches(reader).iter().filter(|touch| !touch.is_write);
        reads.for_each(|touch| self.unread[touch.version as usize] -= 1);
        self.record_conflict();
        Some(())
    }

    fn record_conflict(&mut self) {
        if self.conflicts.len() < MAX_CONFLICTS {
            self.conflicts.push(self.involved.iter().copied().collect());
        }
    }
}
