//! Chooses a remedy that works on the database of a race.

use crate::cycle::{Cycle, Event};
use causet_report::outcome::RaceKind::{
    CheckThenInsert, CheckThenUpdate, LostUpdate, StaleRead, UniqueViolation, WriteSkew,
};
use causet_traces::transactions::DatabaseEngine::{InnoDb, Sqlite};

pub(crate) fn remedy(cycle: &Cycle<'_>) -> &'static str {
    let Some(Event::Access(first)) = cycle.events().next() else { return cycle.kind.remedy(false) };
    let is_total = first.used().is_summary || first.used().is_embedded();

    match (cycle.kind, first.site.engine) {
        // SQLite has no locks of rows.
        (CheckThenInsert, Sqlite) => "a unique constraint, or BEGIN IMMEDIATE before the check",
        (LostUpdate | CheckThenUpdate | WriteSkew | StaleRead, Sqlite) => "BEGIN IMMEDIATE before the read",

        // At MySQL's default level, a lock does not renew the snapshot of an earlier read.
        (CheckThenInsert, InnoDb) => "a unique constraint, or lock the parent row in the transaction's first statement",
        (WriteSkew | StaleRead, InnoDb) => "make each read a SELECT … FOR UPDATE, and retry after a deadlock",
        (UniqueViolation, InnoDb) => "INSERT … ON DUPLICATE KEY UPDATE, or catch the error and retry the transaction",

        (LostUpdate, _) if is_total => "lock the row in the transaction's first statement, or add the difference to it",
        (kind, _) => kind.remedy(cycle.events().all(Event::is_command)),
    }
}
