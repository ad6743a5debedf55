//! Checks operations while they arrive: a [`Monitor`] for many keys in any order, a [`Stream`] for one object in order.
//!
//! Operations arrive late, and a missing write must not look like a violation. In histories of reads and writes, a read is
//! judged once the only write of its value has arrived, and never without one. Queues and stacks are judged after the time
//! within which operations may be late. If a late one explains a violation after all, the result is corrected.
//!
//! The state at the beginning is unknown. Of a queue or a stack, only those elements are judged that were added since: if a
//! history is right, it is right without any of its elements, too. All other objects, such as counters and locks, are judged
//! from an operation on that shows their state. Transactions are not judged.
//!
//! Old operations on a value are forgotten before an operation that determines the state and is concurrent with no other:
//! what follows does not depend on what was before. Elements are forgotten after they were removed.

mod follow;
mod monitor;
mod object;
mod operation;
mod parts;

pub use crate::search::{AnyStream, Settled, Stream, Ticket};
pub use monitor::{Monitor, MonitorCounts, MonitorEvent, Reporter};
