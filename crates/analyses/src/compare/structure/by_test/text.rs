//! The syntax of `causet-structure.txt` in version 2, which has the requests of each test.
//!
//! ```text
//! handler library POST /loans/<id>
//!   status 200
//!   1x SELECT loans; where branch_id, id; locks
//!   1x UPDATE loans; where id; sets-only state
//!   transaction SELECT loans, UPDATE loans
//!   test 1,3 tests/test_loans.py::test_returns
//! ```
//!
//! The numbers of a test say which of its requests to this handler make these calls.

use super::rules::list;
use super::{Behavior, Extent, Repeats, Statement, TestRuns, Visit};
use crate::compare::structure::SnapshotError;
use causet_checkers::order::Sort;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::sync::Arc;

const COMMENT: &str =
    "# The requests of each test. `causet gate` checks them, and `causet baseline structure` accepts changes.";

words!(Extent: Unknown = "sets", Part = "sets-only", Whole = "sets-all");

impl fmt::Display for TestRuns {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut entries: BTreeMap<(&String, &Behavior), BTreeMap<&String, Vec<String>>> = BTreeMap::new();
        for (test, run) in &self.tests {
            for (handler, visits) in run {
                for (number, visit) in (1..).zip(visits) {
                    entries
                        .entry((handler, &visit.behavior))
                        .or_default()
                        .entry(test)
                        .or_default()
                        .push(format!("{number}"));
                }
            }
        }

        // Sorted by its first test, an entry stays in its place when its calls change.
        let mut entries = Vec::from_iter(&entries);
        entries.order_by_key(|((handler, _), tests)| (*handler, tests.first_key_value()));

        writeln!(f, "{COMMENT}\n{}", Self::VERSION)?;
        for ((handler, behavior), tests) in entries {
            writeln!(f, "\nhandler {handler}\n  status {}", behavior.status)?;
            for Repeats { statement, times } in &behavior.calls {
                writeln!(f, "  {times}x {statement}")?;
            }
            for members in &behavior.transactions {
                writeln!(f, "  transaction {}", list(members))?;
            }
            for (test, numbers) in tests {
                writeln!(f, "  test {} {test}", numbers.join(","))?;
            }
        }
        Ok(())
    }
}

impl fmt::Display for Statement {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.name)?;
        for (keyword, names) in [("where", &self.filters), (self.extent.id(), &self.sets)] {
            if !names.is_empty() {
                write!(f, "; {keyword} {}", list(names))?;
            }
        }
        if self.is_atomic {
            write!(f, "; atomic")?;
        }
        if self.locks {
            write!(f, "; locks")?;
        }
        self.unparsed.iter().try_for_each(|fingerprint| write!(f, "; unparsed {fingerprint}"))
    }
}

/// The lines from one `handler` to the next.
#[derive(Default)]
struct Entry {
    line: usize,
    handler: String,
    behavior: Behavior,
    /// By test: the numbers of its requests.
    tests: BTreeMap<String, BTreeSet<u64>>,
}

impl Entry {
    fn add(&mut self, keyword: &str, rest: &str) -> Result<(), &'static str> {
        match keyword {
            "status" => self.behavior.status = rest.parse().map_err(|_| "a status such as 200")?,
            "transaction" => _ = self.behavior.transactions.insert(names(rest)),
            "test" => {
                let expected = "`test 1,2 NAME`";
                let (numbers, test) = rest.split_once(' ').ok_or(expected)?;
                let numbers: Result<Vec<u64>, _> = numbers.split(',').map(str::parse).collect();
                self.tests.entry(test.to_owned()).or_default().extend(numbers.map_err(|_| expected)?);
            }
            _ => {
                let times = keyword.strip_suffix('x').and_then(|times| times.parse::<u32>().ok());
                let times = times.ok_or("handler, status, transaction, test, or a count such as `1x` and a call")?;
                self.behavior.calls.push(Repeats { statement: Arc::new(statement(rest)?), times: times.into() });
            }
        }
        Ok(())
    }
}

impl TestRuns {
    pub(in crate::compare::structure) const VERSION: &str = "version 2";

    /// Reads the lines after the version, each with its number.
    pub(in crate::compare::structure) fn parse(
        lines: impl Iterator<Item = (String, usize)>,
    ) -> Result<Self, SnapshotError> {
        let mut entries: Vec<Entry> = Vec::new();
        for (text, line) in lines {
            match (text.split_once(' ').unwrap_or_default(), entries.last_mut()) {
                (("handler", name), _) => entries.push(Entry { line, handler: name.to_owned(), ..Entry::default() }),
                ((keyword, rest), Some(entry)) => {
                    entry.add(keyword, rest).map_err(|expected| SnapshotError { line, expected })?;
                }
                (_, None) => return Err(SnapshotError { line, expected: "`handler SERVICE ROUTE`" }),
            }
        }

        let mut unordered = Self::default();
        for Entry { line, handler, mut behavior, tests } in entries {
            if tests.is_empty() {
                return Err(SnapshotError { line, expected: "a line `test` for this handler" });
            }
            behavior.calls.order_by_key(Repeats::clone);
            for (test, numbers) in tests {
                let visits =
                    numbers.into_iter().map(|start| Visit { behavior: behavior.clone(), start, ..Visit::default() });
                unordered.tests.entry(test).or_default().entry(handler.clone()).or_default().extend(visits);
            }
        }

        let mut runs = Self::default();
        runs.merge(unordered);
        Ok(runs)
    }
}

fn statement(text: &str) -> Result<Statement, &'static str> {
    let mut parts = text.split(';').map(str::trim);
    let mut statement = Statement { name: parts.next().unwrap_or_default().to_owned(), ..Statement::default() };

    for part in parts {
        match part.split_once(' ').unwrap_or((part, "")) {
            ("where", filters) => statement.filters = names(filters),
            ("atomic", "") => statement.is_atomic = true,
            ("locks", "") => statement.locks = true,
            ("unparsed", fingerprint) => statement.unparsed = Some(fingerprint.to_owned()),
            (keyword, columns) => {
                let extent = Extent::ALL.into_iter().find(|extent| extent.id() == keyword);
                statement.extent =
                    extent.ok_or("where, sets, sets-only, sets-all, atomic, locks or unparsed after `;`")?;
                statement.sets = names(columns);
            }
        }
    }
    Ok(statement)
}

fn names(text: &str) -> BTreeSet<String> {
    text.split(',').map(|name| name.trim().to_owned()).collect()
}
