//! Keys that expire. The server removes such a key without a span, so the read that finds it missing stands for the removal.
//!
//! A key from before the recording may also have a TTL that no span shows. That one fires at most once, and ends with the first
//! write. So `get → x, get → null` is valid at the start, but not after `put x`.

use super::{OPEN, Value};

/// A command that removes all keys of a database.
#[derive(Clone, Debug)]
#[doc(hidden)]
pub struct Flush {
    /// The id of its span.
    pub id: u64,
    pub process: String,
    /// Empty if it is not recorded.
    pub server: String,
    /// `None` for all databases.
    pub database: Option<String>,
    pub call: i64,
    /// [`super::OPEN`] if its outcome is unknown.
    pub ret: i64,
}

/// The [fields](super::History::fields) of a `delete` that stands for a read of an expired key.
pub fn expired_read() -> Value {
    Value::map([("causet.expired".into(), true.into())])
}

/// A command that set the deadline of a key.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Lifetime {
    pub call: i64,
    /// [`OPEN`] if the outcome is unknown.
    pub ret: i64,
    /// The earliest time at which the key can expire.
    pub earliest: i64,
    /// Whether it certainly ended the deadline before it.
    pub replaces: bool,
    /// Whether its response shows that it found the key.
    pub is_applied: bool,
}

/// Intervals, for questions in logarithmic time.
struct Intervals {
    starts: Vec<i64>,
    /// The latest end among the intervals up to each one.
    latest_end: Vec<i64>,
    /// The earliest end among the intervals from each one on.
    earliest_end: Vec<i64>,
}

impl Intervals {
    fn new(intervals: impl Iterator<Item = (i64, i64)>) -> Self {
        let mut intervals: Vec<(i64, i64)> = intervals.collect();
        intervals.sort_unstable();
        let (starts, mut latest_end): (Vec<i64>, Vec<i64>) = intervals.into_iter().unzip();
        let mut earliest_end = latest_end.clone();
        for at in 1..starts.len() {
            latest_end[at] = latest_end[at].max(latest_end[at - 1]);
            let from = starts.len() - 1 - at;
            earliest_end[from] = earliest_end[from].min(earliest_end[from + 1]);
        }
        Self { starts, latest_end, earliest_end }
    }

    /// The earliest end of an interval that starts after a time.
    fn first_end_after(&self, time: i64) -> i64 {
        self.earliest_end.get(self.starts.partition_point(|start| *start <= time)).copied().unwrap_or(OPEN)
    }

    fn overlap(&self, start: i64, end: i64) -> bool {
        self.latest_end[..self.starts.partition_point(|own| *own <= end)].last().is_some_and(|own| *own >= start)
    }
}

/// An operation on one key that has succeeded.
#[derive(Clone, Copy)]
pub struct Command<'a> {
    pub function: &'a str,
    pub output: &'a Value,
    pub call: i64,
    pub ret: i64,
}

/// How a read of null is checked if an expiry can explain it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Miss {
    AsDelete,
    /// A `delete` could take effect after a concurrent write, and would excuse its loss.
    Unchecked,
}

/// When one key may have expired.
pub struct Expiries {
    puts: Intervals,
    /// The periods in which a recorded deadline may have removed the key.
    periods: Intervals,
    /// The time up to which an unrecorded deadline may have done so.
    unseen_until: Option<i64>,
    /// Whether a read has found a value by then. Otherwise, the key may as well have been absent from the start.
    was_present: bool,
}

impl Command<'_> {
    fn is_miss(&self) -> bool {
        self.function == "get" && self.output.is_nil()
    }

    fn is_hit(&self) -> bool {
        self.function == "get" && !self.output.is_nil()
    }
}

impl Lifetime {
    /// Whether another command certainly replaced this deadline before it was reached.
    pub(crate) fn is_canceled_by(&self, other: &Self) -> bool {
        other.replaces && other.call > self.ret && other.ret < self.earliest
    }
}

impl Expiries {
    /// `is_warm`: whether the key may have a value and a TTL from before these commands.
    pub fn new(commands: &[Command<'_>], lifetimes: &[Lifetime], is_warm: bool) -> Self {
        let named = |name| commands.iter().filter(move |it| it.function == name).map(|it| (it.call, it.ret));
        let puts = Intervals::new(named("put"));
        let renewals =
            lifetimes.iter().filter(|lifetime| lifetime.replaces).map(|lifetime| (lifetime.call, lifetime.ret));
        let resets = Intervals::new(named("put").chain(renewals));

        let reached = lifetimes.iter().filter(|lifetime| resets.first_end_after(lifetime.ret) >= lifetime.earliest);
        let periods = Intervals::new(reached.map(|lifetime| (lifetime.earliest, puts.first_end_after(lifetime.ret))));

        // A second value shows that the key was written, if only by a command that timed out.
        let hits = || commands.iter().filter(|command| command.is_hit());
        let first_value = hits().min_by_key(|hit| hit.ret).map(|hit| hit.output);
        let ends_unseen_ttl = |command: &&Command<'_>| match command.function {
            "get" if command.is_miss() => !puts.overlap(command.call, command.ret),
            "get" => Some(command.output) != first_value,
            _ => true,
        };
        let end = commands.iter().filter(ends_unseen_ttl).map(|command| command.ret).min().unwrap_or(OPEN);
        let end =
            lifetimes.iter().filter(|lifetime| lifetime.is_applied).map(|lifetime| lifetime.ret).fold(end, i64::min);
        let was_present = hits().any(|hit| hit.call <= end);

        Self { puts, periods, unseen_until: is_warm.then_some(end), was_present }
    }

    /// `None` unless the command is a read of null that an expiry can explain.
    pub fn explain(&self, command: &Command<'_>) -> Option<Miss> {
        let is_possible = self.assumes_unseen_ttl(command) || self.periods.overlap(command.call, command.ret);
        let miss = if self.puts.overlap(command.call, command.ret) { Miss::Unchecked } else { Miss::AsDelete };
        (command.is_miss() && is_possible).then_some(miss)
    }

    /// Whether a command is a read of null that a TTL from before the recording explains.
    pub fn assumes_unseen_ttl(&self, command: &Command<'_>) -> bool {
        command.is_miss() && self.was_present && self.is_warm_at(command.call)
    }

    /// Whether such a TTL may still fire at a time.
    pub(crate) fn is_warm_at(&self, time: i64) -> bool {
        self.unseen_until.is_some_and(|until| time <= until)
    }
}
