//! Chooses a remedy that works on the database of a race, and that its code does not have yet.

use crate::cycle::{Cycle, Event};
use crate::request::Step;
use crate::snapshots::reads_of_old_snapshots;
use causet_report::outcome::RaceKind::{
    CheckThenInsert, CheckThenUpdate, LostUpdate, StaleRead, UniqueViolation, WriteSkew,
};
use causet_traces::transactions::DatabaseEngine::{InnoDb, Sqlite};

pub(crate) fn remedy(cycle: &Cycle<'_>) -> &'static str {
    let Some(Event::Access(first)) = cycle.events().next() else { return cycle.kind.remedy(false) };
    let is_total = first.used().is_summary || first.used().is_embedded();
    let locks_too_late = reads_of_old_snapshots(cycle).any(|read| read.is_locked);
    let unlocks_too_early = cycle.misses().any(|[read, _]| is_unlocked_before_write(read));

    match (cycle.kind, first.site.engine) {
        // SQLite has no locks of rows.
        (CheckThenInsert, Sqlite) => "a unique constraint, or BEGIN IMMEDIATE before the check",
        (LostUpdate | CheckThenUpdate | WriteSkew | StaleRead, Sqlite) => "BEGIN IMMEDIATE before the read",

        (LostUpdate | CheckThenUpdate | CheckThenInsert | WriteSkew | StaleRead, engine) if locks_too_late => {
            match engine {
                InnoDb => "READ COMMITTED, or move the existing lock before the transaction's first read",
                // PostgreSQL takes the snapshot before even the first statement waits.
                _ => "READ COMMITTED, or SERIALIZABLE with a retry; the existing lock does not renew the snapshot",
            }
        }
        (LostUpdate | CheckThenUpdate, _) if unlocks_too_early => {
            "one transaction for the read and the write, so that the existing lock lasts"
        }

        // At MySQL's default level, a lock does not renew the snapshot of an earlier read.
        (CheckThenInsert, InnoDb) => "a unique constraint, or lock the parent row in the transaction's first statement",
        (WriteSkew | StaleRead, InnoDb) => "make each read a SELECT … FOR UPDATE, and retry after a deadlock",
        (UniqueViolation, InnoDb) => "INSERT … ON DUPLICATE KEY UPDATE, or catch the error and retry the transaction",

        (LostUpdate, _) if is_total => "lock the row in the transaction's first statement, or add the difference to it",
        (kind, _) => kind.remedy(cycle.events().all(Event::is_command)),
    }
}

/// Whether a read locks its rows in a transaction that ends before the request writes to their table.
fn is_unlocked_before_write(read: Step<'_>) -> bool {
    let write = read.later().find(|step| step.is_write() && step.site.table == read.site.table);
    read.used().locks && write.is_some_and(|write| write.transaction != read.transaction)
}
