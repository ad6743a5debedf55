//! What prevents a race in a test. The steps of the request show which transactions and locks it has already.

use super::pair::ForkedPair;
use super::protocol::PlayedStep;
use super::window::Window;
use crate::compare::{DifferenceKind, Harm};
use crate::stage::Meanwhile;
use crate::trial::Race;

/// `None` leaves the remedy that any stage would give for a wrong response.
pub(super) fn remedy(race: &Race, window: &Window<'_>, revives_row: bool, pair: &ForkedPair<'_>) -> Option<String> {
    let Window { read, write, .. } = *window;
    let (table, lock) = (read.table, &pair.tables.lock);

    // A cache has no row to lock.
    if read.step.verb == "CACHE" {
        return Some("use an atomic operation of the cache, such as add() or incr(), and act on its result".to_owned());
    }
    if matches!(race.harm, Harm::WrongResponse(_)) {
        return None;
    }
    if write.step.verb == "CACHE" {
        return Some(
            "delete the cache entry after the commit, instead of storing a value that may be stale".to_owned(),
        );
    }

    Some(if revives_row {
        "write with an UPDATE that can't insert, such as save(update_fields=…), and handle a missing row".to_owned()
    } else if let Some(advice) = for_error(race, window) {
        advice
    } else if table.starts_with('(') {
        "take the lock before the check, and keep it until the write".to_owned()
    } else if pair.tables.uncompared.contains(table) {
        "keep what this check reads in a row that can be locked, and not in the session".to_owned()
    } else if read.step.is_write() {
        for_two_writes(window, lock)
    } else {
        for_check(race, window, pair)
    })
}

/// `None` unless the request fails for a reason that a lock on its check would not remove.
fn for_error(race: &Race, Window { read, write, .. }: &Window<'_>) -> Option<String> {
    if race.harm != Harm::Error {
        return None;
    }
    if write.step.verb == "INSERT" {
        return Some(format!("catch the IntegrityError of {} and read again, or use an upsert", write.table));
    }

    let advice = match race.concurrent.meanwhile {
        Meanwhile::Ended => "handle the error, since another request may have changed the row",
        _ => "take locks in one order, and retry a transaction that the database aborts",
    };
    (read.step.is_lock || read.step.is_write()).then(|| advice.to_owned())
}

/// The other request runs between two writes.
fn for_two_writes(window: &Window<'_>, lock: &str) -> String {
    if is_in_transaction(window.steps, window.read.step) {
        format!("{lock} on a row that both requests use, before the first write; a check can't see uncommitted rows")
    } else if window.is_atomic {
        "move this first write into the transaction of the second".to_owned()
    } else {
        "make the writes in one transaction".to_owned()
    }
}

/// The other request runs between a check and the write that relies on it.
fn for_check(race: &Race, window: &Window<'_>, pair: &ForkedPair<'_>) -> String {
    let Window { read, write, is_atomic, .. } = *window;
    let (table, lock) = (read.table, &pair.tables.lock);

    let mut all_steps = pair.plays(race.schedule.held).iter().flat_map(|play| &play.steps);
    if all_steps.any(|step| step.is_lock && step.locked.iter().any(|locked| locked == table)) {
        return format!("lock {table} in the query that this check reads, and keep the lock until the write");
    }

    let scope = if is_atomic { "in the query of this check" } else { "in one transaction with the write" };
    let row_lock = format!("{lock} on {table} {scope}");
    if write.table != table {
        return row_lock;
    }

    let is_duplicate = |kind| matches!(kind, DifferenceKind::ExtraRow(own) if pair.tables.name(own) == table);
    match &*write.step.verb {
        "INSERT" if race.harm.differences().iter().any(|difference| is_duplicate(difference.kind)) => {
            format!("{lock} on a row that both requests read, or a unique constraint if {table} may have only one")
        }
        // A constraint has kept the second row out, but not the rest of the request.
        "INSERT" => {
            format!(
                "continue only if the INSERT has added a row to {table}, or {lock} on a row that both requests read"
            )
        }
        "DELETE" => format!("continue only if the DELETE has removed a row, or {row_lock}"),
        "UPDATE" if race.harm.is_in_rows() => {
            format!("{row_lock}, or an UPDATE that has the check and sets only what it changes")
        }
        _ => row_lock,
    }
}

/// Whether the next commit publishes a write. In autocommit mode, a write has no commit among the steps.
pub(super) fn is_in_transaction(steps: &[PlayedStep], write: &PlayedStep) -> bool {
    let mut later = steps.iter().skip_while(|step| !std::ptr::eq(*step, write));
    let commit = later.find(|step| step.verb == "COMMIT");
    commit.is_some_and(|commit| write.tables.first().is_some_and(|table| commit.tables.contains(table)))
}
