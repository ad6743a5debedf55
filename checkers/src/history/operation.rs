//! A single operation.

use super::Value;

/// The return time of a pending operation: later than every other time.
pub const OPEN: i64 = i64::MAX;

/// How an operation ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Status {
    /// It happened, and its output is known. (Its return may still be [`OPEN`]: a span without an end.)
    Ok,
    /// It may have happened at any time after its call, or never: it timed out, crashed, or was still pending when the
    /// recording ended. Its output is unknown and its return is [`OPEN`].
    Info,
    /// It certainly did not happen, so no valid order contains it.
    Fail,
}

impl Status {
    /// The name used in histories and reports.
    pub fn id(self) -> &'static str {
        match self {
            Self::Ok => "ok",
            Self::Info => "info",
            Self::Fail => "fail",
        }
    }
}

/// One call on an object, by one process.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Operation {
    /// The object; [`Value::Nil`] if all operations are on the same one.
    pub key: Value,
    /// The input.
    pub input: Value,
    /// The output; [`Value::Nil`] if there is none, or if it is unknown.
    pub output: Value,
    /// The time of the call. Only the order of calls and returns matters. Intervals are closed, so a call at the time
    /// of a return is concurrent with it (but operations of one process are ordered).
    pub call: i64,
    /// The time of the return, or [`OPEN`].
    pub ret: i64,
    /// Index of the function's name in [`History::functions`](super::History::functions).
    pub function: u32,
    /// Index of the process's name in [`History::processes`](super::History::processes).
    pub process: u32,
    /// How it ended.
    pub status: Status,
}
