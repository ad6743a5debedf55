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
//! `record` turns spans into visits, `pairing` finds the earlier visit of each, `rules` say what has become worse, and `causes`
//! makes one change of all that have the same reason. `text` has the syntax of the committed file.

mod causes;
mod pairing;
mod record;
mod rules;
mod text;

pub use pairing::TestComparison;
pub(super) use record::TestNames;

use crate::outcome::SpanRef;
use causet_checkers::order::Sort;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// The requests of each test, from some whole traces or from a file. They can be merged.
#[derive(Default)]
pub struct TestRuns {
    tests: BTreeMap<String, TestRun>,
    /// The visits that belong to no test.
    unnamed: u64,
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
}

/// What is compared of a visit.
#[derive(Clone, Default, PartialEq, Eq, PartialOrd, Ord)]
struct Behavior {
    /// Without HTTP, 200 or 500.
    status: u16,
    /// Sorted. Texts that differ only in what is not compared have an entry each, since one does not repeat the other.
    calls: Vec<Repeats>,
    /// The names of the writes and locking reads of each transaction that has several statements.
    transactions: BTreeSet<BTreeSet<String>>,
}

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Repeats {
    statement: Arc<Statement>,
    times: u64,
}

/// A statement without its values. Other calls have only a name.
#[derive(Clone, Default, PartialEq, Eq, PartialOrd, Ord)]
struct Statement {
    /// `SELECT loans`.
    name: String,
    /// Each names its table, unless it is that of the statement's name.
    filters: BTreeSet<String>,
    /// The columns that an update sets.
    sets: BTreeSet<String>,
    extent: Extent,
    /// Whether an update computes a value from the stored one, so that it needs no lock.
    is_atomic: bool,
    locks: bool,
    /// If it can't be parsed, a fingerprint of its text.
    unparsed: Option<String>,
}

/// How much of its row an update writes.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
enum Extent {
    /// The request has not read the row by the names of its columns.
    #[default]
    Unknown,
    Part,
    Whole,
}

impl Statement {
    fn verb(&self) -> &str {
        self.name.split(' ').next().unwrap_or_default()
    }

    fn table(&self) -> &str {
        self.name.split_once(' ').map_or("", |(_, table)| table)
    }

    fn is_write(&self) -> bool {
        matches!(self.verb(), "INSERT" | "UPDATE" | "DELETE")
    }
}

impl Behavior {
    fn statements(&self) -> impl Iterator<Item = &Statement> + Clone {
        self.calls.iter().map(|call| &*call.statement)
    }

    fn times(&self, is_counted: impl Fn(&Statement) -> bool) -> u64 {
        self.calls.iter().filter(|call| is_counted(&call.statement)).map(|call| call.times).sum()
    }

    fn writes(&self) -> bool {
        self.statements().any(Statement::is_write)
    }
}

impl TestRuns {
    /// The number of tests.
    pub fn tests(&self) -> usize {
        self.tests.len()
    }

    /// The first test with a trace that lacks a span.
    pub fn incomplete_test(&self) -> Option<&str> {
        self.tests.iter().find(|(_, run)| is_incomplete(run)).map(|(test, _)| &**test)
    }

    /// Adds other traces.
    pub fn merge(&mut self, other: Self) {
        self.unnamed += other.unnamed;
        for (test, theirs) in other.tests {
            let ours = self.tests.entry(test).or_default();
            for (handler, mut visits) in theirs {
                let all = ours.entry(handler).or_default();
                all.append(&mut visits);
                all.order_by_key(|visit| visit.start);
            }
        }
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
