//! Compares each test with itself. A test makes the same requests in every run, so one visit shows a change, and no statistics
//! or durations are needed.
//!
//! ```text
//! test_shows_loan, GET /loans/<id>
//! before   1x SELECT loans; where branch_id, id     1x SELECT readers; where id
//! now      1x SELECT loans; where id               12x SELECT readers; where id
//!          a condition is gone                      a statement is repeated more often
//! ```
//!
//! `record` and `describe` turn spans into visits, each with a `behavior`. `routes` and `pairing` find the earlier visit of each,
//! and `lineage` the earlier form of each statement. `rules`, `conditions` and `guards` say what has become worse, and `causes`
//! makes one change of all that have the same reason. `text` and `clauses` have the syntax of the committed file. `boundaries`
//! reads how transactions begin and end.

mod behavior;
mod boundaries;
mod causes;
mod clauses;
mod conditions;
mod describe;
mod errors;
mod guards;
mod lineage;
mod pairing;
mod record;
mod routes;
mod rules;
mod text;

pub use pairing::TestComparison;
pub(super) use record::TestNames;

use super::Conflicts;
use behavior::{Behavior, Statement, Step};
use causet_checkers::order::Sort;
use causet_report::outcome::SpanRef;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// The requests of each test, from some whole traces or from a file. They can be merged.
#[derive(Default)]
pub struct TestRuns {
    tests: BTreeMap<String, TestRun>,
    /// The visits that belong to no test.
    unnamed: u64,
    has_unnamed_sql: bool,
    /// The SQL drivers that requests have used, and that the recorder does not see.
    unrecorded_drivers: BTreeSet<String>,
    /// The requests, statements, locks and commits that were omitted, because the file has their tests in an earlier form.
    newly_visible: BTreeSet<String>,
}

/// By handler: the visits of one test, in their order.
type TestRun = BTreeMap<String, Vec<Visit>>;

#[derive(Clone, Default)]
struct Visit {
    behavior: Behavior,
    /// The file has none of the following.
    start: u64,
    span: SpanRef,
    /// `file:line` of the handler, and of each statement.
    code: Option<String>,
    codes: BTreeMap<Arc<Statement>, String>,
    /// Whether its trace lacks a span, so that statements may be missing.
    is_incomplete: bool,
    has_unrecorded_driver: bool,
    /// The tables whose changes an ORM still held in memory when the request ended.
    unflushed: BTreeSet<String>,
    /// The positions in their store of the spans with the errors that the behavior shows.
    failed_spans: Vec<usize>,
}

impl TestRuns {
    /// The number of tests.
    pub fn tests(&self) -> usize {
        self.tests.len()
    }

    /// Whether it has a test.
    pub fn has_test(&self, name: &str) -> bool {
        self.tests.contains_key(name)
    }

    /// The number of tests of which it has only what version 2 of the file can hold.
    pub fn tests_of_version_2(&self) -> usize {
        self.tests.values().filter(|run| is_of_version_2(run)).count()
    }

    /// Whether a request of a test has SQL.
    pub fn has_sql(&self) -> bool {
        self.tests.values().flat_map(BTreeMap::values).flatten().any(|visit| visit.behavior.has_sql())
    }

    /// Whether a request outside of tests has SQL.
    pub fn has_unnamed_sql(&self) -> bool {
        self.has_unnamed_sql
    }

    /// The SQL drivers that requests have used, and that the recorder does not see.
    pub fn unrecorded_drivers(&self) -> &BTreeSet<String> {
        &self.unrecorded_drivers
    }

    /// What [`Self::read_run`] has omitted.
    pub fn newly_visible(&self) -> &BTreeSet<String> {
        &self.newly_visible
    }

    /// The first test with a trace that lacks a span.
    pub fn incomplete_test(&self) -> Option<&str> {
        self.tests.iter().find(|(_, run)| is_incomplete(run)).map(|(test, _)| &**test)
    }

    /// Adds other traces.
    pub fn merge(&mut self, other: Self) {
        self.unnamed += other.unnamed;
        self.has_unnamed_sql |= other.has_unnamed_sql;
        self.unrecorded_drivers.extend(other.unrecorded_drivers);
        self.newly_visible.extend(other.newly_visible);
        for (test, theirs) in other.tests {
            let ours = self.tests.entry(test).or_default();
            for (handler, mut visits) in theirs {
                let all = ours.entry(handler).or_default();
                all.append(&mut visits);
                all.order_by_key(|visit| visit.start);
            }
        }
    }

    /// Adds the other side of a merge conflict.
    pub(super) fn unite(&mut self, theirs: Self, conflicts: &mut Conflicts) {
        conflicts.unite(&mut self.tests, theirs.tests, |one, other| account(one).eq(account(other)));
    }

    /// Takes the tests of a run in place of these. Those that have not run stay, unless they are pruned.
    pub fn accept(&mut self, mut run: Self, prunes: bool) {
        if prunes {
            self.tests.clear();
        }
        self.tests.append(&mut run.tests);
    }
}

fn is_incomplete(run: &TestRun) -> bool {
    run.values().flatten().any(|visit| visit.is_incomplete)
}

fn is_of_version_2(run: &TestRun) -> bool {
    run.values().flatten().next().is_some_and(|visit| visit.behavior.version_2.is_some())
}

/// The first files of version 3 do not say how transactions begin and end. A later one that says nothing has nothing to lose.
fn shows_boundaries(run: &TestRun) -> bool {
    run.values().flatten().any(|visit| visit.behavior.steps().any(Step::shows_boundaries))
}

/// What the file has of a test.
fn account(run: &TestRun) -> impl Iterator<Item = (&String, &Behavior)> {
    run.iter().flat_map(|(handler, visits)| visits.iter().map(move |visit| (handler, &visit.behavior)))
}

fn unmatched<'a>(visits: &'a [Visit], others: &'a [Visit]) -> impl Iterator<Item = &'a Visit> {
    let mut available: BTreeMap<&Behavior, isize> = BTreeMap::new();
    for other in others {
        *available.entry(&other.behavior).or_default() += 1;
    }

    visits.iter().filter(move |visit| {
        let left = available.entry(&visit.behavior).or_default();
        *left -= 1;
        *left < 0
    })
}
