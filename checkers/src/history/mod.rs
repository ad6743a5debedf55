//! Operation histories: the calls of clients, their responses, and when they happened.
//!
//! A [`History`] is an immutable list of [`Operation`]s with interned function and process names. A [`HistoryBuilder`]
//! creates it from events (`invoke`, then `ok`, `fail` or `info`) or from complete operations. This module does not
//! read files or clocks; the parser of the input creates the [`Value`]s.

mod builder;
mod numbers;
mod operation;
mod steps;
mod value;

pub use builder::{Complete, Completion, HistoryBuilder, Malformed};
pub(crate) use numbers::Numbers;
pub use operation::{History, Names, OPEN, Operation, Status};
pub(crate) use steps::{Action, LIST, NIL, Step, Steps, parts, steps};
pub use value::{Float, Value};
