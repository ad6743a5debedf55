//! Registers with compare-and-set or appends, in which each value that was read was written once: chains of zones.
//!
//! A swap takes effect directly after the write of its old value, so a write, the swaps that follow from it and the reads of
//! their values form a *chain* that nothing can interrupt. A chain is to this method what a cluster is to [`super::register`]
//! (P. Gibbons and E. Korach 1997). The history is linearizable if and only if no two swaps replace one value, every swap
//! follows from a write or the initial value, the order within each chain respects real time, and the zones of the chains do
//! not overlap. [`super::blocks`] then orders the chains, also where operations touch.
//!
//! The data says which crashed operations took effect: those whose value was read, or was replaced by a swap that took effect.
//! The others can be omitted. A refused `cas` is ignored, so with one, only a violation is certain.
//!
//! Time O(n log n), to sort the zones.

use super::register::{Cluster, EMPTY, overlapping};
use super::versions::{INITIAL, Use, Versions};
use super::{Found, blocks, impossible, ordered, violated};
use crate::history::History;
use crate::order::PackedLists;
use crate::search::problem::{NEVER, Problem};

/// The core of a violation includes the swaps and writes that its operations follow from, up to this many.
const MAX_CORE: usize = 256;

struct Chains<'a> {
    problem: &'a Problem,
    versions: &'a Versions,
    /// By value: the item that wrote it; `NEVER` if there is none.
    writers: Vec<u32>,
    /// By item: itself if it shows what it did, or else an item that shows it; `NEVER` if it need not have taken effect.
    witnesses: Vec<u32>,
}

/// Decides a problem whose classes are positions in `versions`. `None` if a read could have seen several writes, or if only
/// refusals or the processes may prevent an order.
pub(super) fn decide(history: &History, problem: &Problem, versions: &Versions) -> Option<Found> {
    let chains = Chains::new(problem, versions)?;
    let items = match chains.blocks() {
        Ok(_) if versions.uses.iter().any(|used| matches!(used, Use::Refused(_))) => return None,
        Ok(lists) => return Some(ordered(problem, blocks::order(problem, &lists)?)),
        Err(items) => items,
    };
    let index = |item: u32| problem.items[item as usize].index;
    let witnesses = items.iter().map(|&item| chains.witnesses[item as usize]);
    let lineage = |item| std::iter::successors(Some(item), |&item| chains.source(item)).take(MAX_CORE + 1);
    if witnesses.clone().all(|item| lineage(item).count() <= MAX_CORE) {
        return violated(witnesses.flat_map(lineage).map(index).collect());
    }
    let returned = items.iter().copied().filter(|&item| problem.items[item as usize].must);
    let mut core: Vec<u32> = witnesses.chain(returned).map(index).collect();
    core.sort_unstable();
    core.dedup();
    let failed = core.iter().copied().max_by_key(|&index| history.operation(index).ret)?;
    Some(impossible(history, failed, core))
}

/// Whether each value that was read was written once.
pub(super) fn is_unambiguous(problem: &Problem, versions: &Versions) -> bool {
    Chains::new(problem, versions).is_some()
}

impl<'a> Chains<'a> {
    fn new(problem: &'a Problem, versions: &'a Versions) -> Option<Self> {
        let (writers, witnesses) = (vec![NEVER; versions.values], vec![NEVER; problem.items.len()]);
        let mut chains = Self { problem, versions, writers, witnesses };
        let mut is_repeated = vec![false; versions.values];
        for item in chains.items() {
            let Some(value) = chains.used(item).writes() else { continue };
            is_repeated[value as usize] = value == INITIAL || chains.writers[value as usize] != NEVER;
            chains.writers[value as usize] = item;
        }
        let is_evident = |chains: &Self, item: u32| {
            let is_append = versions.has_appends && matches!(chains.used(item), Use::Swap { .. });
            problem.items[item as usize].must && !is_append
        };
        for item in chains.items() {
            chains.witnesses[item as usize] = if is_evident(&chains, item) { item } else { NEVER };
        }
        for witness in chains.items() {
            let mut next = Some(witness).filter(|&item| is_evident(&chains, item));
            while let Some(item) = next {
                chains.witnesses[item as usize] = witness;
                if chains.used(item).reads().is_some_and(|value| is_repeated[value as usize]) {
                    return None;
                }
                next = chains.source(item).filter(|&source| chains.witnesses[source as usize] == NEVER);
            }
        }
        Some(chains)
    }

    fn items(&self) -> std::ops::Range<u32> {
        0..self.problem.items.len() as u32
    }

    fn used(&self, item: u32) -> Use {
        self.versions.uses[self.problem.items[item as usize].class as usize]
    }

    /// The item that wrote what another one read.
    fn source(&self, item: u32) -> Option<u32> {
        Some(self.writers[self.used(item).reads()? as usize]).filter(|&writer| writer != NEVER)
    }

    /// The chains, if real time allows an order of them; or items that have none.
    fn blocks(&self) -> Result<PackedLists<u32>, Vec<u32>> {
        let happened = self.items().filter(|&item| self.witnesses[item as usize] != NEVER);
        let read = |item| if let Use::Read(value) = self.used(item) { Some((value, item)) } else { None };
        let reads = PackedLists::grouped(self.versions.values, happened.clone().filter_map(read));
        let mut swaps = vec![NEVER; self.versions.values];
        for item in happened.clone() {
            let Use::Swap { old, .. } = self.used(item) else { continue };
            let other = std::mem::replace(&mut swaps[old as usize], item);
            if other != NEVER {
                return Err(vec![other, item]);
            }
        }
        let heads = happened.clone().filter(|&item| matches!(self.used(item), Use::Write(_)));
        let (mut chains, mut zones) = (PackedLists::default(), Vec::new());
        for head in [None].into_iter().chain(heads.map(Some)) {
            zones.push(self.follow(head, &reads, &swaps, &mut chains)?);
            chains.close();
        }
        let mut is_placed = vec![false; self.problem.items.len()];
        chains.items().iter().for_each(|&item| is_placed[item as usize] = true);
        let is_lost = |&item: &u32| !is_placed[item as usize] && self.used(item).reads().is_some();
        if let Some(lost) = happened.filter(is_lost).min_by_key(|&item| self.problem.items[item as usize].ret) {
            return Err(vec![lost]);
        }
        let (forward, backward): (Vec<Cluster>, Vec<Cluster>) = zones.iter().partition(|zone| zone.is_forward());
        if let Some(items) = overlapping(forward, &backward) {
            return Err(items);
        }
        Ok(chains)
    }

    /// Lists the chain of a write, or of the initial value, and returns its zone; or two items that real time orders otherwise.
    fn follow(
        &self,
        head: Option<u32>,
        reads: &PackedLists<u32>,
        swaps: &[u32],
        chain: &mut PackedLists<u32>,
    ) -> Result<Cluster, Vec<u32>> {
        let mut zone = if head.is_some() { EMPTY } else { Cluster::initial() };
        let mut add = |at: u32| {
            let item = &self.problem.items[at as usize];
            if let Some(earlier) = zone.called_after(item.ret.into()) {
                return Err(vec![earlier, at]);
            }
            zone.add(at, item.call.into(), item.ret.into());
            chain.push(at);
            Ok(())
        };
        let mut writer = head;
        loop {
            let value = writer.and_then(|writer| self.used(writer).writes()).unwrap_or(INITIAL);
            writer.map_or(Ok(()), &mut add)?;
            // A value that was written twice was never read, so no chain is followed twice.
            reads.get(value).iter().try_for_each(|&read| add(read))?;
            match swaps[value as usize] {
                NEVER => return Ok(zone),
                swap => writer = Some(swap),
            }
        }
    }
}
