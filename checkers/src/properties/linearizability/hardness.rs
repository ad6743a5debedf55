//! What makes the orders of a history too many to search, and what to record instead.

use crate::history::{History, OPEN};
use crate::models::Transitions;
use crate::search::problem::{Problem, Ties};
use std::cmp::Reverse;
use std::collections::BinaryHeap;

/// The subsets of more concurrent operations than this are too many to try at each return.
pub(super) const CROWD: usize = 12;

/// Whether intervals express the order of some operations, that of each process included.
pub(super) fn is_interval_order(history: &History, indices: &[u32], ties: Ties) -> bool {
    ties != Ties::Exact
        || history.has_plain_times()
        || Problem::order(history, indices, indices, |_| false, Ties::Exact).is_interval_order()
}

/// The largest number of operations that returned and overlap at one time.
pub(super) fn concurrency(history: &History, indices: impl Iterator<Item = u32>) -> usize {
    let returned = indices.map(|index| history.operation(index)).filter(|op| op.ret != OPEN);
    let mut intervals: Vec<(i64, i64)> = returned.map(|op| (op.call, op.ret)).collect();
    intervals.sort_unstable();

    let (mut open, mut most) = (BinaryHeap::new(), 0);
    for (call, ret) in intervals {
        while open.peek().is_some_and(|&Reverse(ret)| ret < call) {
            open.pop();
        }
        open.push(Reverse(ret));
        most = most.max(open.len());
    }
    most
}

/// Each property of an undecided problem that multiplies its orders, with the remedy.
pub(super) fn advice(history: &History, problem: &Problem, table: &Transitions<'_>) -> Vec<String> {
    let mut advice = Vec::new();
    let touching = problem.before.len();
    if touching > 1 && history.has_slack() {
        advice.push("the clocks are uncertain, so record all times on one clock".to_owned());
    } else if touching > 1 {
        advice.push(format!("{touching} calls have the time of their client's last return, so record finer times"));
    }

    let changes = problem.items.iter().filter(|item| !table.is_pure(item.class));
    let with_values = changes.filter(|item| !history.operation(item.index).input.is_nil());
    let mut classes: Vec<u32> = with_values.map(|item| item.class).collect();
    classes.sort_unstable();
    let repeated = classes.windows(2).filter(|pair| pair[0] == pair[1]).count();
    if repeated > 1 {
        advice.push(format!("{repeated} changes repeat an earlier one, so use unique values if you can"));
    }

    let timeouts = problem.items.len() - problem.returns.len();
    if timeouts > 1 {
        advice.push(format!("{timeouts} changes have no known outcome, so let clients wait longer"));
    }

    let concurrent = concurrency(history, problem.items.iter().map(|item| item.index));
    if concurrent > CROWD {
        advice.push(format!("up to {concurrent} operations overlap, so use fewer clients for each key"));
    }
    advice
}
