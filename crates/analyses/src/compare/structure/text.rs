//! The syntax of `causet-structure.txt`.

use super::SnapshotError;
use super::by_test::TestRuns;
use super::conflicts::Conflicts;
use super::snapshot::{Fact, Presence, StructureSnapshot};
use causet_traces::private::{masked_name, without_secrets};
use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

const COMMENT: &str =
    "# The calls of each handler. `causet gate` checks them, and `causet baseline structure` accepts changes.";
const VERSION: &str = "version 1";

/// What the file has. A file of version 1 keeps that version.
pub enum StructureFile {
    /// Version 1.
    ByHandler(StructureSnapshot),
    /// Versions 2 and 3.
    ByTest(TestRuns),
}

impl fmt::Display for StructureFile {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::ByHandler(snapshot) => snapshot.fmt(f),
            Self::ByTest(runs) => runs.fmt(f),
        }
    }
}

impl fmt::Display for StructureSnapshot {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "{COMMENT}\n{VERSION}")?;
        for (name, facts) in &self.handlers {
            writeln!(f, "\nhandler {name}")?;
            for fact in facts {
                writeln!(f, "  {fact}")?;
            }
        }
        Ok(())
    }
}

impl fmt::Display for Fact {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Calls { call, presence, min, max } => {
                let keyword = match presence {
                    Presence::Always => "calls",
                    Presence::Optional => "optional",
                    Presence::Sometimes => "sometimes",
                    Presence::Rare => "rare",
                };
                let range = if min == max { String::new() } else { format!("-{max}") };
                write!(f, "{keyword} {min}{range}x {call}")
            }
            Self::Order { first, second } => write!(f, "order {first} -> {second}"),
            Self::Parallel { one, other } => write!(f, "parallel {one} & {other}"),
            Self::IgnoresErrors { call } => write!(f, "ignores-errors {call}"),
            Self::MostlyFails => write!(f, "mostly-fails"),
        }
    }
}

impl StructureFile {
    pub(super) fn parse<'a>(
        lines: impl Iterator<Item = &'a str>,
        conflicts: &mut Conflicts,
    ) -> Result<Self, SnapshotError> {
        let lines = lines.map(|line| masked_name(&Vec::from_iter(line.split_whitespace()).join(" ")));
        let mut lines = lines.zip(1..).filter(|(text, _)| !text.is_empty() && !text.starts_with('#'));
        let (first, line) = lines.next().unwrap_or((String::new(), 1));
        if TestRuns::VERSIONS.contains(&&*first) {
            return TestRuns::parse(lines, conflicts).map(Self::ByTest);
        }
        if first != VERSION {
            return Err(SnapshotError { line, expected: "`version 1`, `version 2` or `version 3`" });
        }

        let mut snapshot = StructureSnapshot::default();
        let mut facts: Option<&mut BTreeSet<Fact>> = None;
        let mut masked_calls = BTreeMap::new();
        for (text, line) in lines {
            if let Some(name) = text.strip_prefix("handler ") {
                // With the next line joined to its name, the handler would merely seem unvisited.
                if name.match_indices(' ').any(|(at, _)| matches!(fact(&name[at + 1..]), Ok(Fact::Calls { .. }))) {
                    return Err(SnapshotError { line, expected: "a line break after `handler SERVICE ROUTE`" });
                }
                facts = Some(snapshot.handlers.entry(without_secrets(name)).or_default());
                masked_calls.clear();
                continue;
            }
            let facts = facts.as_mut().ok_or(SnapshotError { line, expected: "`handler SERVICE ROUTE`" })?;
            add_masked(fact(&text).map_err(|expected| SnapshotError { line, expected })?, facts, &mut masked_calls);
        }
        Ok(Self::ByHandler(snapshot))
    }
}

/// Adds a fact without the secrets that earlier releases wrote. Calls that differ only in a secret become one, whose fact is in
/// `masked_calls`.
fn add_masked(fact: Fact, facts: &mut BTreeSet<Fact>, masked_calls: &mut BTreeMap<String, Fact>) {
    let masked = match fact {
        Fact::Calls { call: recorded, mut presence, mut min, mut max } => {
            let call = without_secrets(&recorded);
            if call == recorded {
                facts.insert(Fact::Calls { call, presence, min, max });
                return;
            }

            if let Some(other @ Fact::Calls { presence: other_presence, min: other_min, max: other_max, .. }) =
                masked_calls.get(&call)
            {
                let are_always = presence == Presence::Always && *other_presence == Presence::Always;
                min = if are_always { min.saturating_add(*other_min) } else { min.min(*other_min) };
                max = max.saturating_add(*other_max);
                presence = if are_always { presence } else { Presence::Optional };
                facts.remove(other);
            }
            let merged = Fact::Calls { call: call.clone(), presence, min, max };
            masked_calls.insert(call, merged.clone());
            merged
        }
        Fact::Order { first, second } | Fact::Parallel { one: first, other: second }
            if first != second && without_secrets(&first) == without_secrets(&second) =>
        {
            return;
        }
        Fact::Order { first, second } => {
            Fact::Order { first: without_secrets(&first), second: without_secrets(&second) }
        }
        Fact::Parallel { one, other } => Fact::Parallel { one: without_secrets(&one), other: without_secrets(&other) },
        Fact::IgnoresErrors { call } => Fact::IgnoresErrors { call: without_secrets(&call) },
        Fact::MostlyFails => Fact::MostlyFails,
    };
    facts.insert(masked);
}

fn fact(line: &str) -> Result<Fact, &'static str> {
    let (keyword, rest) = line.split_once(' ').unwrap_or_default();
    let presence = match keyword {
        "calls" => Presence::Always,
        "optional" => Presence::Optional,
        "sometimes" => Presence::Sometimes,
        "rare" => Presence::Rare,
        "order" => {
            let (first, second) = rest.split_once(" -> ").ok_or("`order CALL -> CALL`")?;
            return Ok(Fact::Order { first: first.to_owned(), second: second.to_owned() });
        }
        "parallel" => {
            let (one, other) = rest.split_once(" & ").ok_or("`parallel CALL & CALL`")?;
            return Ok(Fact::Parallel { one: one.to_owned(), other: other.to_owned() });
        }
        "ignores-errors" => return Ok(Fact::IgnoresErrors { call: rest.to_owned() }),
        _ if line == "mostly-fails" => return Ok(Fact::MostlyFails),
        _ => {
            return Err(
                "handler, calls, optional, sometimes, rare, order, parallel or ignores-errors, and what it is about; or mostly-fails",
            );
        }
    };
    calls(presence, rest).ok_or("a count from 1, such as `1x` or `2-5x`, and a call")
}

fn calls(presence: Presence, text: &str) -> Option<Fact> {
    let (times, call) = text.split_once("x ")?;
    let (min, max) = times.split_once('-').unwrap_or((times, times));
    let (min, max): (u64, u64) = (min.parse().ok()?, max.parse().ok()?);
    (1..=max).contains(&min).then(|| Fact::Calls { call: call.to_owned(), presence, min, max })
}
