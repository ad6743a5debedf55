//! The missing parents that could have been operations, and when each process ran operations.

use super::extraction::{Extraction, nanos};
use crate::calls::Family;
use crate::store::{SpanStore, StoredSpan, Sym};
use causet_checkers::history::Loss;
use std::collections::BTreeMap;

/// A span that is missing although a child of it is there.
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
            let loss = Loss::new(
                nanos(orphan.start()).saturating_sub(longest),
                nanos(orphan.end().max(orphan.start())).saturating_add(longest),
                format!("span {:016x}, the parent of span {:016x}, is missing", orphan.parent(), orphan.id()),
            );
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
