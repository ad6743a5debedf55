//! What the times of a key's commands show before any search: the values that it may have started with, and when it may expire.

use crate::history::commands::{CommandField, EXPIRE, REMOVE, deadline, is_plain};
use crate::history::{History, OPEN, Status, Value};
use crate::order::Sort;
use std::ops::RangeInclusive;

#[derive(Clone, Default)]
pub(super) struct Survey {
    /// The values of the reads that may have come before all other commands, those that nobody was writing first.
    pub starts: Vec<Value>,
    /// The read that only resolved the start.
    pub first_read: Option<u32>,
    /// Whether that read found a value, and another one missed it before anything was written.
    pub has_expired_start: bool,
    /// The writes that returned.
    pub puts: Running,
    /// In ascending order.
    deadlines: Vec<i64>,
    /// When a read may be the first to find the key expired; disjoint and in ascending order.
    windows: Vec<RangeInclusive<i64>>,
}

/// The times within which a command ran, by its own clock or a corrected one.
pub(super) fn interval(history: &History, index: u32) -> RangeInclusive<i64> {
    let operation = history.operation(index);
    let (call, ret) = history.time_ns(index as usize).unwrap_or((operation.call, operation.ret));
    call.min(operation.call)..=ret.max(operation.ret)
}

fn is_miss(history: &History, index: u32) -> bool {
    let operation = history.operation(index);
    operation.output.is_nil() && operation.status == Status::Ok && history.function(index as usize) == "get"
}

/// The calls of some commands in ascending order, each with the earliest return from there on.
struct Returns(Vec<RangeInclusive<i64>>);

impl Returns {
    fn of(history: &History, indices: &[u32], is_wanted: impl Fn(usize) -> bool) -> Self {
        let wanted = indices.iter().filter(|&&index| is_wanted(index as usize));
        let mut intervals: Vec<_> = wanted.map(|&index| interval(history, index)).collect();
        intervals.order_by_number(|interval| *interval.start());

        let mut earliest = OPEN;
        for interval in intervals.iter_mut().rev() {
            earliest = earliest.min(*interval.end());
            *interval = *interval.start()..=earliest;
        }
        Self(intervals)
    }

    /// The earliest return of a command that was called after a time.
    fn first_after(&self, time: i64) -> i64 {
        self.0.get(self.0.partition_point(|it| *it.start() <= time)).map_or(OPEN, |it| *it.end())
    }
}

/// When some commands ran.
#[derive(Clone, Default)]
pub(super) struct Running {
    calls: Vec<i64>,
    returns: Vec<i64>,
}

impl Running {
    pub(super) fn of(history: &History, indices: impl Iterator<Item = u32>) -> Self {
        let (mut calls, mut returns): (Vec<i64>, Vec<i64>) =
            indices.map(|it| interval(history, it).into_inner()).unzip();
        calls.sort_unstable();
        returns.sort_unstable();
        Self { calls, returns }
    }

    /// How many of them overlap an interval.
    pub(super) fn during(&self, interval: &RangeInclusive<i64>) -> usize {
        self.calls.partition_point(|call| call <= interval.end())
            - self.returns.partition_point(|ret| ret < interval.start())
    }
}

impl Survey {
    /// `start_deadline` is `None` if the start is known.
    pub(super) fn new(history: &History, indices: &[u32], start_deadline: Option<i64>) -> Self {
        let mut survey = Self::default();
        if start_deadline.is_some() {
            survey.find_starts(history, indices);
        }
        survey.deadlines.extend(start_deadline);

        let expiring: Vec<u32> =
            indices.iter().copied().filter(|&it| deadline(history.fields(it as usize)) < OPEN).collect();
        if expiring.is_empty() && survey.starts.is_empty() {
            return survey;
        }

        let is_put = |&it: &u32| history.function(it as usize) == "put" && history.operation(it).status == Status::Ok;
        survey.puts = Running::of(history, indices.iter().copied().filter(is_put));

        let overwrites = Returns::of(history, indices, |it| matches!(history.function(it), "put" | "delete" | REMOVE));
        let renewals = Returns::of(history, indices, |it| {
            history.function(it) == EXPIRE && CommandField::KeepsDeadline.of(history.fields(it)).is_none()
        });
        let of_start = start_deadline.filter(|_| !survey.starts.is_empty());
        survey.windows.extend(of_start.map(|from| from..=overwrites.first_after(i64::MIN)));
        for index in expiring {
            let (from, ret) = (deadline(history.fields(index as usize)), *interval(history, index).end());
            survey.deadlines.push(from);
            if renewals.first_after(ret) >= from {
                survey.windows.push(from..=overwrites.first_after(ret));
            }
        }

        survey.deadlines.sort_unstable();
        survey.windows.retain(|window| !window.is_empty());
        survey.windows.order_by_number(|window| *window.start());
        survey.windows.dedup_by(|next, window| {
            let overlaps = next.start() <= window.end();
            if overlaps {
                *window = *window.start()..=*window.end().max(next.end());
            }
            overlaps
        });
        survey
    }

    fn find_starts(&mut self, history: &History, indices: &[u32]) {
        let function = |index: u32| history.function(index as usize);
        let determining = indices.iter().copied().filter(|&it| is_plain(function(it)) || function(it) == REMOVE);
        let Some(first) = determining.clone().min_by_key(|&index| history.operation(index).ret) else { return };

        let early = indices.iter().copied().filter(|&it| history.operation(it).call <= history.operation(first).ret);
        let early = early.filter(|&index| function(index) == "get").map(|index| history.operation(index));
        let mut hits: Vec<_> = early.filter(|read| !read.output.is_nil()).collect();
        if hits.len() > 1 {
            let all = || indices.iter().map(|&index| history.operation(index));
            hits.sort_by_cached_key(|hit| all().any(|write| write.call <= hit.ret && write.input == hit.output));
        }
        self.starts = hits.into_iter().map(|hit| hit.output.clone()).collect();

        self.first_read = Some(first).filter(|&it| function(it) == "get" && history.operation(it).status == Status::Ok);
        if self.first_read.is_some() && !is_miss(history, first) {
            let changes = indices.iter().filter(|&&index| function(index) != "get");
            let first_change = changes.map(|&index| history.operation(index).call).min().unwrap_or(OPEN);
            self.has_expired_start =
                indices.iter().any(|&it| history.operation(it).ret < first_change && is_miss(history, it));
        }
    }

    /// The latest deadline up to a time. Commands between the same two deadlines are interchangeable.
    pub(super) fn last_deadline(&self, time: i64) -> i64 {
        let passed = self.deadlines.partition_point(|deadline| *deadline <= time && *deadline < OPEN);
        self.deadlines[..passed].last().copied().unwrap_or(i64::MIN)
    }

    pub(super) fn may_expire_during(&self, interval: &RangeInclusive<i64>) -> bool {
        let next = self.windows.get(self.windows.partition_point(|window| window.end() < interval.start()));
        next.is_some_and(|window| window.start() <= interval.end())
    }
}
