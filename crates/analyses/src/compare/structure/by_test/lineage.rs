//! Follows each statement of a request through an edit.
//!
//! A statement that runs less often is paired with the most similar one that runs more often, and the two are one lineage. A
//! lineage has lost a protection if fewer of its executions have it, and more lack it. So neither a statement that is gone nor
//! an additional one is a loss, and neither hides one.

use super::behavior::{Behavior, Execution, Query, Step};
use super::clauses::Selection;
use causet_checkers::order::Sort;
use std::collections::{BTreeMap, BTreeSet};

/// A statement, and the one that has taken its place.
#[derive(Clone, Copy)]
pub(super) struct Succession<'a> {
    pub old: &'a Query,
    pub new: &'a Query,
    /// False if one of them has another partner, or if their tables differ.
    pub is_certain: bool,
}

pub(super) struct Lineages<'a> {
    pub before: &'a Behavior,
    pub now: &'a Behavior,
    pub successions: Vec<Succession<'a>>,
    /// The statements that run less often and have no successor.
    pub gone: Vec<&'a Query>,
    /// All that run more often.
    pub risen: Vec<&'a Query>,
    numbers: BTreeMap<&'a Query, usize>,
}

impl<'a> Lineages<'a> {
    pub(super) fn new(before: &'a Behavior, now: &'a Behavior) -> Self {
        let mut rises: BTreeMap<&Query, i128> = BTreeMap::new();
        for (behavior, sign) in [(before, -1), (now, 1)] {
            for Execution { step, times, .. } in behavior.executions() {
                *rises.entry(&step.query).or_default() += sign * i128::from(times);
            }
        }
        let [mut gone, risen] =
            [-1, 1].map(|sign| Vec::from_iter(rises.keys().copied().filter(|query| rises[query].signum() == sign)));

        let all = gone.iter().flat_map(|&old| risen.iter().map(move |&new| Succession { old, new, is_certain: true }));
        let candidates = all.filter(|pair| pair.is_on_one_table() || pair.is_renamed(before, now));
        let successions = closest(candidates.collect());
        gone.retain(|query| successions.iter().all(|pair| pair.old != *query));

        let mut numbers: BTreeMap<&Query, usize> = rises.into_keys().zip(0..).collect();
        for Succession { old, new, .. } in &successions {
            let (kept, merged) = (numbers[old], numbers[new]);
            numbers.values_mut().filter(|number| **number == merged).for_each(|number| *number = kept);
        }
        Self { before, now, successions, gone, risen, numbers }
    }

    /// The number of a step's lineage.
    pub(super) fn of(&self, step: &Step) -> usize {
        self.numbers[&step.query]
    }

    /// The present steps that have lost a protection. A statement that fails needs none.
    pub(super) fn exposed(&self, is_protected: impl Fn(Execution<'a>) -> bool) -> Vec<&'a Step> {
        let mut protected = vec![0; self.numbers.len()];
        let mut unprotected = protected.clone();
        for (behavior, sign) in [(self.before, -1), (self.now, 1)] {
            for execution in behavior.executions().filter(|execution| !execution.step.fails) {
                let rises = if is_protected(execution) { &mut protected } else { &mut unprotected };
                rises[self.of(execution.step)] += sign * i128::from(execution.times);
            }
        }

        let steps = self.now.executions().filter(|execution| !is_protected(*execution)).map(|execution| execution.step);
        steps.filter(|step| protected[self.of(step)] < 0 && unprotected[self.of(step)] > 0).collect()
    }
}

fn closest(candidates: Vec<Succession<'_>>) -> Vec<Succession<'_>> {
    let mut ranked: Vec<_> = candidates.into_iter().map(|pair| (pair.distance(), pair)).collect();
    ranked.order_by_key(|(distance, _)| *distance);

    let mut paired = BTreeSet::new();
    let mut successions: Vec<Succession<'_>> = Vec::new();
    for &(_, pair) in &ranked {
        if !paired.contains(pair.old) && !paired.contains(pair.new) {
            paired.extend([pair.old, pair.new]);
            successions.push(Succession { is_certain: pair.is_on_one_table(), ..pair });
        }
    }

    // A statement may have been split, and writes may have been merged.
    for &(_, pair) in ranked.iter().filter(|(_, pair)| pair.is_on_one_table() && pair.is_alike()) {
        let has_clear_heir = successions.iter().any(|known| known.old == pair.old && known.has_same_result());
        if has_clear_heir && pair.old.statement.is_read() && !pair.is_only_laxer() {
            continue;
        }
        if paired.insert(pair.new) || pair.old.statement.is_write() && paired.insert(pair.old) {
            successions.push(Succession { is_certain: false, ..pair });
        }
    }
    successions
}

fn predicates(query: &Query) -> BTreeSet<&str> {
    query.statement.filters.iter().flat_map(|clause| clause.split('|')).collect()
}

impl Succession<'_> {
    /// A `DELETE` may become an `UPDATE` that marks the row.
    pub(super) fn is_on_one_table(&self) -> bool {
        let (old, new) = (&self.old.statement, &self.new.statement);
        old.name == new.name || old.is_write() && new.is_write() && old.table() == new.table()
    }

    fn is_renamed(&self, before: &Behavior, now: &Behavior) -> bool {
        self.has_one_purpose()
            && self.old.statement.is_sql()
            && now.statements().all(|statement| statement.table() != self.old.statement.table())
            && before.statements().all(|statement| statement.table() != self.new.statement.table())
    }

    /// Whether both get rows, get a summary or write the same, and their conditions are related.
    fn has_one_purpose(&self) -> bool {
        let (old, new) = (&self.old.statement, &self.new.statement);
        let sets_the_same = old.verb() == new.verb() && (old.sets == new.sets || !old.sets.is_disjoint(&new.sets));
        (sets_the_same || old.verb() == "DELETE" && new.verb() == "UPDATE")
            && self.old.details.first_result.is_some() == self.new.details.first_result.is_some()
            && (old.filters == new.filters || !predicates(self.old).is_disjoint(&predicates(self.new)))
    }

    fn has_same_result(&self) -> bool {
        self.old.statement.name == self.new.statement.name
            && self.old.details.first_result == self.new.details.first_result
            && self.old.statement.sets == self.new.statement.sets
    }

    /// A statement that has lost its only condition, or has widened all, shares none with its earlier form.
    fn is_alike(&self) -> bool {
        self.has_one_purpose() || self.is_only_laxer()
    }

    fn is_only_laxer(&self) -> bool {
        self.has_same_result() && Selection::of(self.new).beyond(&Selection::of(self.old)).is_empty()
    }

    fn distance(&self) -> impl Ord + Copy + use<> {
        let (old, new) = (Selection::of(self.old), Selection::of(self.new));
        let (lost, gained) = (old.beyond(&new).len(), new.beyond(&old).len());
        let is_close = self.is_alike() || lost == 0 && (gained == 0 || self.has_same_result());

        (self.old.statement.name != self.new.statement.name, !is_close, lost, gained, !self.has_same_result())
    }
}
