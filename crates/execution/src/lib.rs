//! A run of servers as events and messages, and what happened to the servers in it.
//!
//! Nothing here knows a protocol, what a message means, or which faults were injected.
//!
//! 1. `from_spans` and `draft` build an `execution`. `places` names its nodes, `clocks` puts them on one clock, and `silence`
//!    presumes lost messages where spans record only those that arrived.
//! 2. `messages` decides the fate of each message: timely, late, lost, or unknown because records are missing.
//! 3. `faults` explains these fates by as few faults as possible, with `outages`, `unrecorded`, `work` and `links`. The last one
//!    chooses among `scopes`, by `cover` and `rates`.
//! 4. `disturbances` is the same account down to single messages, since one of them can bring out a bug.

#![allow(missing_docs, reason = "no type of this crate is part of the API")]

mod clocks;
mod cover;
pub mod disturbances;
pub mod draft;
pub mod excerpt;
pub mod execution;
pub mod fault;
pub mod faults;
pub mod from_spans;
mod links;
mod messages;
mod outages;
mod places;
mod rates;
mod scopes;
mod silence;
pub mod unrecorded;
mod work;

use causet_checkers::budget::Stop;

/// `None` once the work was stopped. Long loops end early then, and ask this before anything uses what they left.
pub fn go_on(stop: &Stop) -> Option<()> {
    stop.raised().is_none().then_some(())
}

/// The value below which so many percent of the values are.
pub fn percentile(values: impl IntoIterator<Item = i64>, percent: usize) -> Option<i64> {
    let mut values = Vec::from_iter(values);
    let position = values.len().checked_sub(1)? * percent / 100;
    Some(*values.select_nth_unstable(position).1)
}
