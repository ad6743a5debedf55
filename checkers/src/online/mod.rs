//! Checks operations while they arrive: a [`Monitor`] for many keys in any order, a [`Stream`] for one object in order.
//!
//! Operations arrive late, and a missing write must not look like a violation. So an operation is judged only when it has
//! *settled*: the time within which others may be late has passed since its arrival. If a later one explains a violation after
//! all, the result is corrected.
//!
//! The state at the beginning is unknown. Keys and registers get the verdict of the ordinary checker, one segment of their history
//! at a time. Of a queue or a stack, only those elements are judged that were added since: if a history is right, it is right
//! without any of its elements, too. They are forgotten after their removal. All other objects, such as counters and locks, are
//! judged from an operation on that shows their state. Transactions are not judged.

mod follow;
mod forgotten;
mod memory;
mod monitor;
mod object;
mod operation;
mod parts;
mod reporter;
mod segment;
mod window;

pub use crate::search::{AnyStream, Settled, Stream, Ticket};
pub use monitor::Monitor;
pub use reporter::{MonitorCounts, MonitorEvent, Reporter};
