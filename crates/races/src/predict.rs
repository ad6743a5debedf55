//! Predicts races from single requests: a read followed by a write that nothing visible protects would race with a copy of itself.

use crate::conflicts::Conflicts;
use crate::cycle::{Cycle, Doubts, Edge, Relation};
use crate::findings::Findings;
use crate::request::{Fate, Step};
use crate::rows::Overlap;
use causet_report::outcome::RaceKind;
use causet_traces::statements::{DatabaseSchema, IfPresent, SqlIsolation, SqlVerb};

pub(crate) fn find<'a>(conflicts: &Conflicts<'a>, findings: &mut Findings<'a>) {
    for write in conflicts.writes(SqlVerb::Update).chain(conflicts.writes(SqlVerb::Insert)) {
        let is_atomic = match write.used().if_present {
            IfPresent::MaybeSkip if write.verb() == SqlVerb::Insert => false,
            if_present => if_present == IfPresent::Update || write.is_conditional(),
        };
        if !is_atomic && !write.site.object.is_empty() {
            findings.add(if write.verb() == SqlVerb::Insert {
                of_insert(write, conflicts.schema)
            } else {
                of_update(write)
            });
        }
    }
}

fn of_update(write: Step<'_>) -> Option<Cycle<'_>> {
    let is_own_row =
        write.earlier().any(|step| step.verb() == SqlVerb::Insert && write.selects(&step) != Overlap::Apart);
    if is_own_row {
        return None;
    }

    let sources = write.sources();
    let mut exposed = write.access().changes().filter_map(|change| {
        let read = sources.iter().find(|source| source.read.depends_on(&write, change))?.read;
        (!is_protected(read, write) && !write.fills_cache(read)).then_some((change, read))
    });
    let (change, read) = exposed.next()?;

    let kind = if change.value.is_relative() { RaceKind::CheckThenUpdate } else { RaceKind::LostUpdate };
    let columns = [change].into_iter().chain(exposed.map(|(change, _)| change)).map(|change| &*change.column);
    Some(Cycle { columns: columns.filter(|_| !write.is_key_value()).collect(), ..prediction(kind, read, write) })
}

fn of_insert<'a>(insert: Step<'a>, keys: &DatabaseSchema) -> Option<Cycle<'a>> {
    let checks: Vec<Step<'a>> = insert.checks().map(|check| check.read).collect();

    // A check is superseded by a later one that tests at least its columns.
    let deciding = checks
        .iter()
        .enumerate()
        .filter(|(at, check)| !checks[..*at].iter().any(|later| later.used().tested.is_superset(&check.used().tested)));
    let read = *deciding
        .map(|(_, read)| read)
        .find(|read| !keys.admit_one_row(read.used()) && !is_protected(**read, insert))?;

    let columns = read.access().used().tested.iter().map(String::as_str).collect();
    Some(Cycle { columns, ..prediction(RaceKind::CheckThenInsert, read, insert) })
}

/// Whether a lock or the isolation level covers both. That other requests take the same lock is assumed.
fn is_protected(read: Step<'_>, write: Step<'_>) -> bool {
    let in_one_transaction = read.transaction == write.transaction && !write.is_key_value();
    let has_written_row = read.earlier().any(|step| {
        let holds_row = step.transaction == read.transaction && step.fate == Fate::Committed;
        holds_row && step.verb() == SqlVerb::Update && step.meets(&write) == Overlap::Certain
    });
    read.is_locked && write.is_locked
        || in_one_transaction && (read.isolation == SqlIsolation::Serializable || has_written_row)
}

fn prediction<'a>(kind: RaceKind, read: Step<'a>, write: Step<'a>) -> Cycle<'a> {
    let edges = vec![Edge::new(read, Relation::Informed, write)];
    Cycle { is_predicted: true, ..Cycle::new(kind, &write.site.object, edges, Doubts::NONE) }
}
