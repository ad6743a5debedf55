//! Keys that expire. The server removes such a key without a span, so the read that finds it missing stands for the removal.

use super::Draft;
use causet_checkers::history::{Completion, OPEN, Value};
use std::collections::{BTreeMap, BTreeSet};

/// A command that set the deadline of a key.
pub(super) struct Lifetime {
    pub call: i64,
    /// [`OPEN`] if the outcome is unknown.
    pub ret: i64,
    /// The earliest time at which the key can expire.
    pub earliest: i64,
    /// Whether it certainly ended the deadline before it.
    pub replaces: bool,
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

/// Turns each read of null that an expiry can explain into a `delete`, and returns the spans of these reads.
pub(super) fn explain_misses(drafts: &mut [Draft], lifetimes: &BTreeMap<Value, Vec<Lifetime>>) -> Vec<usize> {
    let mut by_key: BTreeMap<Value, Vec<&mut Draft>> = BTreeMap::new();
    for draft in drafts {
        by_key.entry(draft.operation.key.clone()).or_default().push(draft);
    }
    let of_key = |(key, mut drafts): (Value, Vec<&mut Draft>)| {
        explain_misses_of_key(&mut drafts, lifetimes.get(&key).map_or(&[], Vec::as_slice))
    };
    by_key.into_iter().flat_map(of_key).collect()
}

fn explain_misses_of_key(drafts: &mut [&mut Draft], lifetimes: &[Lifetime]) -> Vec<usize> {
    let puts = || drafts.iter().filter(|draft| draft.operation.function == "put");
    let returned = || {
        let acknowledged = puts().filter(|put| matches!(put.operation.completion, Completion::Ok(_)));
        acknowledged.filter_map(|put| Some((put.call, put.ret?)))
    };
    let overwrites = Intervals::new(returned());
    let renewals = lifetimes.iter().filter(|lifetime| lifetime.replaces).map(|lifetime| (lifetime.call, lifetime.ret));
    let resets = Intervals::new(returned().chain(renewals));
    let reached = lifetimes.iter().filter(|lifetime| resets.first_end_after(lifetime.ret) >= lifetime.earliest);
    let windows = reached.map(|lifetime| (lifetime.earliest, overwrites.first_end_after(lifetime.ret)));
    // A value from before the traces began may have had a deadline.
    let written: BTreeSet<&Value> = puts().map(|put| &put.operation.input).collect();
    let is_older = |value: &Value| !value.is_nil() && !written.contains(value);
    let has_older = drafts.iter().any(|draft| found(draft).is_some_and(is_older));
    let windows = Intervals::new(windows.chain(has_older.then(|| (i64::MIN, overwrites.first_end_after(i64::MIN)))));
    let mut spans = Vec::new();
    for draft in drafts.iter_mut().filter(|draft| found(draft).is_some_and(Value::is_nil)) {
        let (call, ret) = (draft.call, draft.ret.unwrap_or(OPEN));
        if !windows.overlap(call, ret) {
            continue;
        }
        // A `delete` could take effect after a concurrent write, and would excuse its loss.
        if overwrites.overlap(call, ret) {
            draft.operation.completion = Completion::Info;
        } else {
            "delete".clone_into(&mut draft.operation.function);
            spans.push(draft.span);
        }
    }
    spans
}

/// The value that a read returned.
fn found(draft: &Draft) -> Option<&Value> {
    match &draft.operation.completion {
        Completion::Ok(value) if draft.operation.function == "get" => Some(value),
        _ => None,
    }
}
