//! What distinguishes two groups of traces: calls that became slower, fail, are new or vanished, and the attributes of slow
//! and failed traces.
//!
//! [`Calls`] counts the calls of a group by caller, callee and operation; `changes` compares two groups. The number of
//! traces decides what is significant, not the number of calls: calls of one trace are not independent.

mod added_ids;
mod attributes;
mod calls;
mod changes;
mod covered;
mod difference;
mod number;
pub mod pace;
mod replaced_ids;
mod siblings;
pub mod structure;
mod totals;

pub use attributes::distinctions;
pub use attributes::selection_values;
pub use calls::Calls;
pub use changes::covered_changes;
pub use totals::CallTotals;

#[cfg(test)]
mod tests;
