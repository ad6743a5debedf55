//! The violation that needs no search: a read of a value whose every write had returned before a completed overwrite began.
//!
//! A retry stays inside its span, so it can't bring the value back. Neither can skew, if the three are far enough apart.

use super::Case;
use crate::history::commands::{REMOVE, UNKNOWN_WRITE, is_command, is_cumulative, takes_value};
use crate::history::{Status, Value};
use crate::models::Access;
use crate::models::redis::RedisString;
use crate::query::first_reads::overwrites;

/// Whether the counterexample fails at such a read, even if the clocks of different hosts differ by `skew`.
pub(super) fn is_outdated_read(case: &Case<'_, '_>, skew: i64) -> bool {
    let history = case.check.history;
    let Some(read) = case.example.failed_at else { return false };
    let seen = history.operation(read);
    if seen.status != Status::Ok || !is_plain_read(case, read) {
        return false;
    }

    let host = |index: u32| history.recording().hosts.get(history.process(index as usize));
    let precedes = |earlier: u32, later: u32| {
        let margin = if host(earlier) == host(later) { 0 } else { skew };
        history.operation(earlier).ret.saturating_add(margin) < history.operation(later).call
    };
    let is_cache = history.is_cache_key(&seen.key);
    let may_store_it = |index: u32| match history.function(index as usize) {
        _ if !is_cache => may_write(case, index, &seen.output),
        function if takes_value(function) => history.operation(index).input == seen.output,
        function => is_cumulative(function) || function == UNKNOWN_WRITE || !is_command(function),
    };

    let earlier = || case.check.operations_on(&seen.key).iter().copied().filter(|&index| !precedes(read, index));
    let overwrites = earlier().filter(|&index| match is_cache {
        true => matches!(history.function(index as usize), "put" | "delete" | REMOVE),
        false => overwrites(case.check, index),
    });
    let last = overwrites.filter(|&index| precedes(index, read)).max_by_key(|&index| history.operation(index).call);
    last.is_some_and(|last| earlier().filter(|&index| may_store_it(index)).all(|write| precedes(write, last)))
}

/// Whether an operation only returned the value of its key, which an expiry can't explain.
fn is_plain_read(case: &Case<'_, '_>, read: u32) -> bool {
    let Case { check, .. } = *case;
    let (history, operation) = (check.history, check.history.operation(read));
    if history.is_cache_key(&operation.key) {
        let model = RedisString::new(history, &[], &check.commands().premises());
        return history.function(read as usize) == "get" && !model.found_nothing(history, read);
    }

    let footprint = check.model.footprint(history, read).ok().flatten();
    matches!(footprint.as_deref(), Some([Access::Read { value, .. }]) if *value == operation.output)
}

/// An operation whose effect the model can't name may write anything.
fn may_write(case: &Case<'_, '_>, index: u32, value: &Value) -> bool {
    let may_be_it = |access: &Access| match access {
        Access::Read { .. } => false,
        Access::Write { value: written, .. } => written == value,
        _ => true,
    };
    let footprint = case.check.model.footprint(case.check.history, index).ok().flatten();
    footprint.is_none_or(|accesses| accesses.iter().any(may_be_it))
}
