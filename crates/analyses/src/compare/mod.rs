//! What distinguishes two groups of traces: calls that became slower, fail, are new or vanished, and the attributes of slow
//! and failed traces.
//!
//! [`Calls`] counts the calls of a group by caller, callee and operation; [`changes`] compares two groups. The number of
//! traces decides what is significant, not the number of calls: calls of one trace are not independent.

mod added_ids;
mod attributes;
mod calls;
mod changes;
mod covered;
mod difference;
mod number;
#[doc(hidden)]
pub mod pace;
mod siblings;
#[doc(hidden)]
pub mod structure;
mod totals;

pub use attributes::distinctions;
#[doc(hidden)]
pub use attributes::selection_values;
pub use calls::Calls;
pub use changes::changes;
#[doc(hidden)]
pub use changes::covered_changes;
#[doc(hidden)]
pub use totals::CallTotals;

#[cfg(test)]
mod tests;
