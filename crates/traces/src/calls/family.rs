//! The parents and children of spans.

use super::{Family, in_chunks};
use crate::store::{Lists, SpanId, SpanStore, StoredSpan};
use fixedbitset::FixedBitSet;
use foldhash::HashMap;
use foldhash::fast::RandomState;
use hashbrown::HashTable;
use std::cmp::Reverse;
use std::hash::BuildHasher;

impl Family {
    /// No parent.
    const NONE: u32 = u32::MAX;

    /// The families of all traces of a store, without the rest of the causal order. Spans in a cycle have no parent.
    /// O(spans).
    pub fn new(store: &SpanStore) -> Self {
        let by_trace = store.spans_by_trace();
        let (mut parent, duplicates) = stated_parents(store, &by_trace);
        let circular = break_cycles(&mut parent);
        let children = parent.iter().copied().zip(0..).filter(|(parent, _)| *parent != Self::NONE);
        let root = |spans: &[u32]| {
            let tops = spans.iter().copied().filter(|&span| parent[span as usize] == Self::NONE);
            tops.min_by_key(|&span| Reverse(store.span(span as usize).duration()))
        };
        let roots = by_trace.iter().map(root).collect();
        let children = Lists::new(parent.len(), children);
        Self { children, parent, by_trace, roots, duplicates, circular, ..Self::default() }
    }

    /// The same family without some spans that have a parent; their children pass to the nearest other ancestor.
    pub(super) fn without(&self, store: &SpanStore, inner: FixedBitSet) -> Self {
        let mut parent = self.parent.clone();
        let mut next: Vec<u32> = (0..).zip(&parent).filter(|(_, of)| **of == Self::NONE).map(|(top, _)| top).collect();
        while let Some(span) = next.pop() {
            let owner = if inner.contains(span as usize) { parent[span as usize] } else { span };
            self.children.of(span).iter().for_each(|child| parent[*child as usize] = owner);
            next.extend(self.children.of(span));
        }
        let kept = || (0..parent.len() as u32).filter(|span| !inner.contains(*span as usize));
        let children = kept().map(|span| (parent[span as usize], span)).filter(|(parent, _)| *parent != Self::NONE);
        let by_trace = kept().map(|span| (store.span(span as usize).trace() as u32, span));
        let (children, by_trace) = (Lists::new(parent.len(), children), Lists::new(self.roots.len(), by_trace));
        let visit_of = |span: usize| inner.contains(span).then(|| parent[span] as usize);
        let waiters = self.waiters.as_ref().map(|waiters| waiters.reduced(store, visit_of).into());
        Self { parent, children, by_trace, inner, waiters, ..self.of_same_spans() }
    }

    /// What all families of a store have in common.
    fn of_same_spans(&self) -> Self {
        Self { roots: self.roots.clone(), links: self.links.clone(), replies: self.replies.clone(), ..Self::default() }
    }

    /// The same spans with other parents, among which there is no cycle.
    pub(super) fn with_parents(&self, parent: Vec<u32>) -> Self {
        let children = parent.iter().copied().zip(0..).filter(|(parent, _)| *parent != Self::NONE);
        let children = Lists::new(parent.len(), children);
        Self { parent, children, by_trace: self.by_trace.clone(), ..self.of_same_spans() }
    }

    /// Whether this family is reduced, and may differ from that of all spans.
    #[inline]
    pub(crate) fn omits_spans(&self) -> bool {
        !self.inner.is_empty()
    }

    /// Whether a span is omitted from this family, because it is no visit and no call.
    #[inline]
    pub fn is_inner(&self, span: StoredSpan<'_>) -> bool {
        self.inner.contains(span.index())
    }

    /// The position of a span's parent, if it is in the store (and not part of a cycle).
    #[inline]
    pub fn parent(&self, span: usize) -> Option<usize> {
        Some(self.parent[span]).filter(|parent| *parent != Self::NONE).map(|parent| parent as usize)
    }

    /// The spans without a parent in the store.
    pub(crate) fn tops<'a>(&self, store: &'a SpanStore) -> impl Iterator<Item = StoredSpan<'a>> {
        self.parent.iter().enumerate().filter(|(_, parent)| **parent == Self::NONE).map(|(span, _)| store.span(span))
    }

    /// The spans that name a parent which is not in the store, or is part of a cycle.
    pub fn orphans<'a>(&self, store: &'a SpanStore) -> impl Iterator<Item = StoredSpan<'a>> {
        self.tops(store).filter(|span| span.parent() != 0)
    }

    /// Whether a span names itself or a descendant as its parent.
    pub fn is_circular(&self, span: StoredSpan<'_>) -> bool {
        self.circular.binary_search(&(span.index() as u32)).is_ok()
    }

    /// By trace: its longest span without a parent in the data; the first of several.
    #[inline]
    pub fn roots(&self) -> &[Option<u32>] {
        &self.roots
    }

    /// By trace: the positions of its spans, ascending.
    #[inline]
    pub fn by_trace(&self) -> &Lists<u32> {
        &self.by_trace
    }

    /// The positions of a span's children, ascending.
    #[inline]
    pub fn children(&self, span: usize) -> &[u32] {
        self.children.of(span as u32)
    }
}

/// By span: the position of the one that it names as its parent, even itself, or [`Family::NONE`]. Of several spans with
/// one id, the first is the parent; the others are returned in ascending order. O(spans).
fn stated_parents(store: &SpanStore, by_trace: &Lists<u32>) -> (Vec<u32>, Vec<u32>) {
    let chunks = in_chunks(by_trace.len(), |traces| {
        let (mut parents, mut duplicates) = (Vec::new(), Vec::new());
        let mut by_id: HashMap<SpanId, u32> = HashMap::default();
        for spans in traces.map(|trace| by_trace.of(trace as u32)) {
            // To clear the table of one huge trace for each small one would take quadratic time.
            by_id.clear();
            by_id.shrink_to(spans.len().max(256));

            for &span in spans {
                if *by_id.entry(store.span(span as usize).id()).or_insert(span) != span {
                    duplicates.push(span);
                }
            }
            parents.extend(spans.iter().map(|&span| match store.span(span as usize).parent() {
                0 => Family::NONE,
                id => by_id.get(&id).copied().unwrap_or(Family::NONE),
            }));
        }
        (parents, duplicates)
    });

    let mut parents = vec![Family::NONE; store.len()];
    for (parent, span) in chunks.iter().flat_map(|(parents, _)| parents).zip(by_trace.items()) {
        parents[*span as usize] = *parent;
    }
    (parents, causet_report::statistics::sorted(chunks.into_iter().flat_map(|(_, duplicates)| duplicates)))
}

/// Finds spans by their ids, in any trace.
pub(crate) struct SpanIndex(HashTable<u32>, RandomState);

impl SpanIndex {
    /// Of several spans with one id, the first is found. O(spans).
    pub(crate) fn new(store: &SpanStore) -> Self {
        let mut index = Self(HashTable::with_capacity(store.len()), RandomState::default());
        for span in store.iter() {
            if index.get(store, span.trace_id(), span.id()).is_some() {
                continue;
            }
            let Self(table, hasher) = &mut index;
            let hash = |span: StoredSpan<'_>| hasher.hash_one((span.trace_id(), span.id()));
            table.insert_unique(hash(span), span.index() as u32, |&known| hash(store.span(known as usize)));
        }
        index
    }

    pub(crate) fn get(&self, store: &SpanStore, trace_id: u128, id: u64) -> Option<u32> {
        let is_same = |&known: &u32| {
            let known = store.span(known as usize);
            known.id() == id && known.trace_id() == trace_id
        };
        self.0.find(self.1.hash_one((trace_id, id)), is_same).copied()
    }
}

/// Removes the parents of all spans in each cycle, and returns these spans, ascending.
fn break_cycles(parents: &mut [u32]) -> Vec<u32> {
    let mut circular = Vec::new();
    // By span: the number of the walk that visited it first; 0 for none.
    let mut walk = vec![0u32; parents.len()];
    for first in 0..parents.len() {
        let (number, mut at) = (first as u32 + 1, first);
        while walk[at] == 0 {
            walk[at] = number;
            if parents[at] == Family::NONE {
                break;
            }
            at = parents[at] as usize;
        }
        // Only a walk that returns to one of its own spans has found a cycle.
        while walk[at] == number && parents[at] != Family::NONE {
            circular.push(at as u32);
            at = std::mem::replace(&mut parents[at], Family::NONE) as usize;
        }
    }
    circular.sort_unstable();
    circular
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_spans_of_a_cycle_lose_their_parent() {
        // 0 → 1 → 2 → 1, 3 → 3, 4 → 5, and 5 is a root.
        let mut parents = [1, 2, 1, 3, 5, Family::NONE];
        assert_eq!(break_cycles(&mut parents), [1, 2, 3]);
        assert_eq!(parents, [1, Family::NONE, Family::NONE, Family::NONE, 5, Family::NONE]);
    }
}
