//! Queues without their order: what goes in comes out, and nothing else does.

use super::{Breach, Checked, MAX_NAMED, Operations, values_are};
use crate::explain::brief;
use crate::history::{Status, Value};
use std::collections::BTreeMap;

/// The operations on one value.
#[derive(Default)]
struct Traffic {
    acknowledged: Vec<u32>,
    /// Enqueues that timed out.
    pending: usize,
    failed: usize,
    deliveries: Vec<u32>,
}

fn traffic(ops: Operations<'_>) -> BTreeMap<&Value, Traffic> {
    let mut all: BTreeMap<&Value, Traffic> = BTreeMap::new();
    for (index, enqueue) in ops.of(&["enqueue"]) {
        let traffic = all.entry(&enqueue.input).or_default();
        match enqueue.status {
            Status::Ok => traffic.acknowledged.push(index),
            _ => traffic.pending += 1,
        }
    }
    let dequeued = ops.returned(&["dequeue"]).map(|(index, op)| (index, std::slice::from_ref(&op.output)));
    let drained = ops.returned(&["drain"]).map(|(index, op)| (index, op.output.as_list().unwrap_or_default()));
    for (index, values) in dequeued.chain(drained) {
        values
            .iter()
            .filter(|value| !value.is_nil())
            .for_each(|value| all.entry(value).or_default().deliveries.push(index));
    }
    // Failures are not grouped by key, so they are only searched if they could explain a delivery.
    if all.values().any(|traffic| traffic.acknowledged.is_empty() && traffic.pending == 0) {
        ops.failed(&["enqueue"]).for_each(|(_, enqueue)| all.entry(&enqueue.input).or_default().failed += 1);
    }
    all
}

/// The values whose traffic has a feature.
fn select<'h, 't>(
    all: &'t BTreeMap<&'h Value, Traffic>,
    has: impl Fn(&Traffic) -> bool,
) -> Vec<(&'h Value, &'t Traffic)> {
    all.iter().filter(|(_, traffic)| has(traffic)).map(|(value, traffic)| (*value, traffic)).collect()
}

fn subject(values: &[(&Value, &Traffic)]) -> String {
    values_are(values.iter().map(|(value, _)| *value))
}

/// No value comes out more often than it went in.
pub(super) fn plausible(ops: Operations<'_>) -> Checked {
    let all = traffic(ops);
    let excess = all.iter().filter_map(|(value, traffic)| {
        Some((*traffic.deliveries.get(traffic.acknowledged.len() + traffic.pending)?, *value, traffic))
    });
    let Some((guilty, value, traffic)) = excess.min_by_key(|(index, ..)| ops.history.operation(*index).ret) else {
        return Ok(());
    };
    let enqueues = || ops.of(&["enqueue"]).chain(ops.failed(&["enqueue"])).filter(|(_, op)| op.input == *value);
    let (kind, what) = match (traffic.acknowledged.len() + traffic.pending, traffic.failed) {
        (0, 0) => ("never-written", "dequeued, but never enqueued"),
        (0, _) => ("aborted-read", "dequeued, although the enqueue failed"),
        (1, _) => ("duplicate", "dequeued twice, but enqueued once"),
        _ => ("duplicate", "dequeued more often than enqueued"),
    };
    let earlier = traffic.deliveries.iter().copied().take_while(|index| *index != guilty);
    let breach = ops.blame(kind, guilty, format!("{} is {what}", brief(value)));
    Err(breach.showing(enqueues().map(|(index, _)| index)).showing(earlier))
}

pub(super) fn durable(ops: Operations<'_>) -> Checked {
    let all = traffic(ops);
    let invented = select(&all, |traffic| traffic.acknowledged.len() + traffic.pending + traffic.failed == 0);
    if let Some((_, first)) = invented.first() {
        let text = format!("{} dequeued, but never enqueued", subject(&invented));
        return Err(ops.blame("never-written", first.deliveries[0], text));
    }
    let undelivered = select(&all, |traffic| traffic.acknowledged.len() > traffic.deliveries.len());
    if undelivered.is_empty() {
        return Ok(());
    }
    // An empty result before a later delivery was stale.
    let delivered = ops.returned(&["dequeue"]).filter(|(_, op)| !op.output.is_nil()).map(|(_, op)| op.call).max();
    let empty = ops.returned(&["dequeue"]).filter(|(_, op)| op.output.is_nil() && Some(op.ret) >= delivered);
    let emptied = ops.returned(&["drain"]).chain(empty).max_by_key(|(_, op)| op.call);
    let is_due = |&enqueue: &u32| emptied.is_some_and(|(_, last)| ops.history.operation(enqueue).ret < last.call);
    let missing = |traffic: &Traffic| {
        traffic.acknowledged.iter().filter(|enqueue| is_due(enqueue)).count().saturating_sub(traffic.deliveries.len())
    };
    let lost = select(&all, |traffic| missing(traffic) > 0);
    let Some((last, _)) = emptied.filter(|_| !lost.is_empty()) else {
        let values = subject(&undelivered);
        return Err(Breach::missing(format!("{values} never dequeued, but the queue was not drained afterwards")));
    };
    let pending = |function| ops.of(&[function]).filter(|(_, op)| op.status == Status::Info).count();
    let (dequeues, count) = (pending("dequeue"), lost.iter().map(|(_, traffic)| missing(traffic)).sum::<usize>());
    if dequeues >= count || pending("drain") > 0 {
        let values = subject(&lost);
        return Err(Breach::missing(format!("{values} never dequeued, except perhaps by a call that timed out")));
    }
    let mut text =
        format!("{} lost: acknowledged, but not dequeued before {} emptied the queue", subject(&lost), ops.name(last));
    if dequeues > 0 {
        text += &format!("; dequeues that timed out account for at most {dequeues} of {count}");
    }
    Err(ops.blame("lost", last, text).showing(lost.iter().take(MAX_NAMED).map(|(_, traffic)| traffic.acknowledged[0])))
}

pub(super) fn tolerated(ops: Operations<'_>) -> Vec<String> {
    let all = traffic(ops);
    let attempts = |traffic: &Traffic| traffic.acknowledged.len() + traffic.pending;
    let repeated = select(&all, |traffic| traffic.deliveries.len() > attempts(traffic).max(1));
    let aborted =
        select(&all, |traffic| attempts(traffic) == 0 && traffic.failed > 0 && !traffic.deliveries.is_empty());
    let findings =
        [(repeated, "dequeued more often than enqueued"), (aborted, "dequeued, although the enqueue failed")];
    let found = findings.into_iter().filter(|(values, _)| !values.is_empty());
    found.map(|(values, what)| format!("{} {what}", subject(&values))).collect()
}
