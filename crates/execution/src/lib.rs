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
//!
//! This crate is no API boundary: `causet` re-exports what is promised, and what is `#[doc(hidden)]` is not.

mod clocks;
mod cover;
#[doc(hidden)]
pub mod disturbances;
#[doc(hidden)]
pub mod draft;
#[doc(hidden)]
pub mod excerpt;
#[doc(hidden)]
pub mod execution;
#[doc(hidden)]
pub mod fault;
#[doc(hidden)]
pub mod faults;
#[doc(hidden)]
pub mod from_spans;
mod links;
mod messages;
mod outages;
mod places;
mod rates;
mod scopes;
mod silence;
#[doc(hidden)]
pub mod unrecorded;
mod work;

use causet_checkers::budget::Stop;
use causet_report::outcome;
use causet_traces::{calls, store};

/// `None` once the work was stopped. Long loops end early then, and ask this before anything uses what they left.
#[doc(hidden)]
pub fn go_on(stop: &Stop) -> Option<()> {
    stop.raised().is_none().then_some(())
}

/// The value below which so many percent of the values are.
#[doc(hidden)]
pub fn percentile(values: impl IntoIterator<Item = i64>, percent: usize) -> Option<i64> {
    let mut values = Vec::from_iter(values);
    let position = values.len().checked_sub(1)? * percent / 100;
    Some(*values.select_nth_unstable(position).1)
}
