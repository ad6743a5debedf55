//! The violation that needs no search: a read of a value whose every write had returned before a completed overwrite began.
//!
//! A retry stays inside its span, so it can't bring the value back. Neither can skew, if the three are far enough apart.

use super::Case;
use crate::history::Status;
use crate::history::commands::{REMOVE, UNKNOWN_WRITE, is_command, is_cumulative, takes_value};
use crate::models::redis::RedisString;

/// Whether the counterexample fails at such a read, even if the clocks of different hosts differ by `skew`.
pub(super) fn is_outdated_read(case: &Case<'_, '_>, skew: i64) -> bool {
    let history = case.check.history;
    let Some(read) = case.example.failed_at else { return false };
    let seen = history.operation(read);
    let is_hit = history.function(read as usize) == "get"
        && seen.status == Status::Ok
        && !RedisString::new(history, &[], &case.check.commands().premises()).found_nothing(history, read);
    if !is_hit {
        return false;
    }

    let host = |index: u32| history.recording().hosts.get(history.process(index as usize));
    let precedes = |earlier: u32, later: u32| {
        let margin = if host(earlier) == host(later) { 0 } else { skew };
        history.operation(earlier).ret.saturating_add(margin) < history.operation(later).call
    };
    let may_store_it = |index: u32| match history.function(index as usize) {
        function if takes_value(function) => history.operation(index).input == seen.output,
        function => is_cumulative(function) || function == UNKNOWN_WRITE || !is_command(function),
    };

    let earlier = || case.check.operations_on(&seen.key).iter().copied().filter(|&index| !precedes(read, index));
    let overwrites = earlier().filter(|&index| matches!(history.function(index as usize), "put" | "delete" | REMOVE));
    let last = overwrites.filter(|&index| precedes(index, read)).max_by_key(|&index| history.operation(index).call);
    last.is_some_and(|last| earlier().filter(|&index| may_store_it(index)).all(|write| precedes(write, last)))
}
