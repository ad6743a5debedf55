//! The syntax of `causet-structure.txt` in versions 2 and 3, which have the requests of each test.
//!
//! ```text
//! handler library POST /loans/<id>
//!   status 200; lines 4
//!   1x SELECT readers; where id; gets name
//!   1x transaction, with
//!     1x SELECT loans; where branch_id, id; gets id; locks
//!     1x UPDATE loans; where id; sets-only state; under loans; commits
//!   test 1,3 tests/test_loans.py::test_returns
//! ```
//!
//! The numbers of a test say which of its requests to this handler make these calls. The number of lines shows a merge that has
//! kept both forms of a line. An entry without it is one of version 2, whose test has not been recorded since.

use super::behavior::{
    Behavior, Details, Extent, Fate, Level, Query, Statement, Step, Steps, Strength, TransactionNames,
};
use super::rules::list;
use super::{TestRuns, Visit};
use crate::compare::structure::SnapshotError;
use crate::compare::structure::conflicts::Conflicts;
use crate::compare::structure::names::test_without_secrets;
use causet_checkers::order::Sort;
use causet_traces::private::without_secrets;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::sync::Arc;

const COMMENT: &str =
    "# The requests of each test. `causet gate` checks them, and `causet baseline structure` accepts changes.";
/// No call has a comma in its name.
const TRANSACTION: &str = "transaction, with";

words!(Extent: Unknown = "sets", Part = "sets-only", Whole = "sets-all");
words!(Strength: Shared = "locks-shared", Exclusive = "locks");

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
            writeln!(f, "\nhandler {handler}")?;
            write_behavior(f, behavior)?;
            for (test, numbers) in tests {
                writeln!(f, "  test {} {test}", numbers.join(","))?;
            }
        }
        Ok(())
    }
}

fn write_behavior(f: &mut fmt::Formatter<'_>, behavior: &Behavior) -> fmt::Result {
    if let Some(transactions) = &behavior.version_2 {
        writeln!(f, "  status {}", behavior.status)?;
        for (step, times) in &behavior.alone {
            let locks = if step.guard.lock.is_some() { "; locks" } else { "" };
            writeln!(f, "  {times}x {}{locks}", step.statement())?;
        }
        return transactions.iter().try_for_each(|names| writeln!(f, "  transaction {}", list(names)));
    }

    writeln!(f, "  status {}; lines {}", behavior.status, behavior.steps().count() + behavior.transactions.len())?;
    for (step, times) in &behavior.alone {
        writeln!(f, "  {times}x {step}")?;
    }
    for (steps, runs) in &behavior.transactions {
        writeln!(f, "  {runs}x {TRANSACTION}")?;
        steps.iter().try_for_each(|(step, times)| writeln!(f, "    {times}x {step}"))?;
    }
    Ok(())
}

fn write_names<'a>(
    f: &mut fmt::Formatter<'_>,
    keyword: &str,
    names: impl IntoIterator<Item = &'a String>,
) -> fmt::Result {
    let names = list(names);
    if names.is_empty() { Ok(()) } else { write!(f, "; {keyword} {names}") }
}

impl fmt::Display for Statement {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.name)?;
        write_names(f, "where", &self.filters)?;
        write_names(f, self.extent.id(), &self.sets)?;
        write_names(f, "atomic", &self.atomic)?;
        write_names(f, "unparsed", &self.unparsed)
    }
}

impl fmt::Display for Step {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { query: Query { statement, details }, guard, text, fails, fate } = self;
        write!(f, "{statement}")?;
        write_names(f, "gets", &details.first_result)?;
        write_names(f, "joins", &details.joins)?;
        write_names(f, "part-where", &details.attached)?;
        write_names(f, "for-each", &details.batch_keys)?;
        write_names(f, "variant", &(*text > 0).then(|| text.to_string()))?;

        for (keyword, strength) in [("under", Strength::Exclusive), ("under-shared", Strength::Shared)] {
            write_names(f, keyword, guard.held.keys().filter(|table| guard.held[*table] == strength))?;
        }
        let level = (guard.level != Level::Default).then(|| guard.level.id());
        let begin = guard.is_immediate.then_some("immediate");
        let end = (*fate != Fate::Unknown).then(|| fate.id());
        let words = [guard.lock.map(Strength::id), level, begin, end, fails.then_some("fails")];
        words.into_iter().flatten().try_for_each(|word| write!(f, "; {word}"))
    }
}

/// The lines from one `handler` to the next.
#[derive(Default)]
struct Entry {
    line: usize,
    handler: String,
    statuses: BTreeSet<u16>,
    /// The lines of calls and transactions, as stated and as found.
    stated_lines: BTreeSet<usize>,
    lines: usize,
    alone: Vec<(Step, u64)>,
    transactions: Vec<(Steps, u64)>,
    transaction_names: TransactionNames,
    /// By test: the numbers of its requests.
    tests: BTreeMap<String, BTreeSet<u64>>,
}

impl Entry {
    fn add(&mut self, keyword: &str, rest: &str) -> Result<(), &'static str> {
        match keyword {
            "status" => {
                let mut parts = rest.split("; lines ");
                self.statuses.insert(parts.next().unwrap_or_default().parse().map_err(|_| "a status such as 200")?);
                for lines in parts {
                    self.stated_lines.insert(lines.parse().map_err(|_| "a number of lines")?);
                }
            }
            "transaction" if rest.trim_matches([',', ' ']).is_empty() => return Err("the names of statements"),
            "transaction" => _ = self.transaction_names.insert(names(rest)),
            "test" => {
                let expected = "`test 1,2 NAME`";
                let (numbers, test) = rest.split_once(' ').ok_or(expected)?;
                let numbers: Result<Vec<u64>, _> = numbers.split(',').map(str::parse).collect();
                self.tests.entry(test_without_secrets(test)).or_default().extend(numbers.map_err(|_| expected)?);
            }
            _ => {
                let times = keyword.strip_suffix('x').and_then(|times| times.parse::<u32>().ok());
                let times = times.ok_or("handler, status, transaction, test, or a count such as `1x` and a call")?;
                self.add_call(rest, times.into())?;
            }
        }
        Ok(())
    }

    fn add_call(&mut self, text: &str, times: u64) -> Result<(), &'static str> {
        self.lines += 1;
        match self.transactions.last_mut() {
            _ if text == TRANSACTION => self.transactions.push((Steps::new(), times)),
            Some((_, runs)) if u32::try_from(times * *runs).is_err() => return Err("a smaller count"),
            Some((steps, _)) => *steps.entry(step(text)?).or_default() += times,
            None => self.alone.push((step(text)?, times)),
        }
        Ok(())
    }

    fn is_mixed(&self) -> bool {
        let has_version_3 = !self.stated_lines.is_empty();
        let has_both_versions =
            if has_version_3 { !self.transaction_names.is_empty() } else { !self.transactions.is_empty() };
        self.statuses.len() > 1 || self.stated_lines.iter().any(|stated| *stated != self.lines) || has_both_versions
    }

    fn behavior(&self) -> Behavior {
        let status = self.statuses.last().copied().unwrap_or_default();
        if self.stated_lines.is_empty() {
            return Behavior::of_version_2(status, self.alone.clone(), self.transaction_names.clone());
        }

        // Calls that differ only in a secret are one call.
        let mut alone = Steps::new();
        for (step, times) in &self.alone {
            *alone.entry(step.clone()).or_default() += times;
        }
        Behavior::new(status, alone, self.transactions.iter().cloned().collect())
    }
}

impl TestRuns {
    pub(in crate::compare::structure) const VERSION: &str = "version 3";
    pub(in crate::compare::structure) const VERSIONS: [&str; 2] = ["version 2", Self::VERSION];

    /// Reads the lines after the version, each with its number. Of a request with several entries, it keeps the first.
    pub(in crate::compare::structure) fn parse(
        lines: impl Iterator<Item = (String, usize)>,
        conflicts: &mut Conflicts,
    ) -> Result<Self, SnapshotError> {
        let mut entries: Vec<Entry> = Vec::new();
        for (text, line) in lines.filter(|(text, _)| !Self::VERSIONS.contains(&&**text)) {
            match (text.split_once(' ').unwrap_or_default(), entries.last_mut()) {
                (("handler", name), _) => {
                    entries.push(Entry { line, handler: without_secrets(name), ..Entry::default() });
                }
                ((keyword, rest), Some(entry)) => {
                    entry.add(keyword, rest).map_err(|expected| SnapshotError { line, expected })?;
                }
                (_, None) => return Err(SnapshotError { line, expected: "`handler SERVICE ROUTE`" }),
            }
        }

        let mut runs = Self::default();
        let mut follows_fragment = false;
        for entry in &entries {
            // If both sides end with the same lines, Git keeps them once, so the tests of a fragment are those of the next entry.
            if entry.is_mixed() || follows_fragment {
                entry.tests.keys().for_each(|test| conflicts.add(entry.line, test));
            }
            follows_fragment = entry.tests.is_empty();
            runs.add_entry(entry, conflicts);
        }
        match entries.last().filter(|_| follows_fragment) {
            Some(last) => Err(SnapshotError { line: last.line, expected: "a line `test` for this handler" }),
            None => Ok(runs),
        }
    }

    fn add_entry(&mut self, entry: &Entry, conflicts: &mut Conflicts) {
        let behavior = entry.behavior();
        for (test, numbers) in &entry.tests {
            let run = self.tests.entry(test.clone()).or_default();
            if !run.is_empty() && super::is_of_version_2(run) != behavior.version_2.is_some() {
                conflicts.add(entry.line, test);
            }

            let visits = run.entry(entry.handler.clone()).or_default();
            for &start in numbers {
                match visits.binary_search_by_key(&start, |visit| visit.start) {
                    Ok(at) if visits[at].behavior == behavior => {}
                    Ok(_) => conflicts.add(entry.line, test),
                    Err(at) => visits.insert(at, Visit { behavior: behavior.clone(), start, ..Visit::default() }),
                }
            }
        }
    }
}

fn step(text: &str) -> Result<Step, &'static str> {
    let mut parts = text.split(';').map(str::trim);
    let mut statement = Statement { name: without_secrets(parts.next().unwrap_or_default()), ..Statement::default() };
    if ["", TRANSACTION].contains(&&*statement.name) {
        return Err("the name of a call");
    }
    let mut details = Details::default();
    let mut step = Step::default();

    for part in parts {
        let (keyword, rest) = part.split_once(' ').unwrap_or((part, ""));
        let locks = |strength| names(rest).into_iter().map(move |table| (table, strength));
        match keyword {
            "where" | "unparsed" | "gets" | "joins" | "part-where" | "for-each" | "under" | "under-shared" | "sets"
            | "sets-only" | "sets-all"
                if rest.trim_matches([',', ' ']).is_empty() =>
            {
                return Err("a name after the keyword");
            }
            "where" => statement.filters = names(rest),
            "atomic" if rest.is_empty() => statement.atomic = statement.sets.clone(),
            "atomic" => statement.atomic = names(rest),
            "unparsed" => statement.unparsed = Some(rest.to_owned()),
            "gets" => details.first_result = Some(rest.to_owned()),
            "joins" => details.joins = names(rest),
            "part-where" => details.attached = names(rest),
            "for-each" => details.batch_keys = names(rest),
            "variant" => step.text = rest.parse().map_err(|_| "the number of a variant")?,
            "under" => step.guard.held.extend(locks(Strength::Exclusive)),
            "under-shared" => step.guard.held.extend(locks(Strength::Shared)),
            "immediate" => step.guard.is_immediate = true,
            "fails" => step.fails = true,
            _ => {
                if let Some(strength) = Strength::ALL.into_iter().find(|strength| strength.id() == part) {
                    step.guard.lock = Some(strength);
                } else if let Some(level) = Level::ALL.into_iter().find(|level| level.id() == part) {
                    step.guard.level = level;
                } else if let Some(fate) = Fate::ALL.into_iter().find(|fate| fate.id() == part) {
                    step.fate = fate;
                } else {
                    let extent = Extent::ALL.into_iter().find(|extent| extent.id() == keyword);
                    statement.extent =
                        extent.ok_or("a word such as where, sets or locks after `;` (`causet explain by-test`)")?;
                    statement.sets = names(rest);
                }
            }
        }
    }
    Ok(Step { query: Query { statement: Arc::new(statement), details: Arc::new(details) }, ..step })
}

fn names(text: &str) -> BTreeSet<String> {
    text.split(',').map(|name| without_secrets(name.trim())).collect()
}
