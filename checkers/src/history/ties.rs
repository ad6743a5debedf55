//! Ties: a process calls an operation at the very time at which its previous one returned, as on a coarse clock.
//!
//! The process orders these two, although their intervals overlap. If two processes have a tie at the same time, no intervals
//! can express that: with `a1` before `a2` and `b1` before `b2`, they would also put `a1` before `b2`, or `b1` before `a2`.
//! [`LineOrder`] guesses which.

use super::{History, OPEN, Status};
use crate::intern::HASHER;
use crate::order::{PackedLists, Sort};
use hashbrown::HashMap;
use std::sync::OnceLock;

/// Two operations of one process, as positions in a list of operations. `first` returned at `time`.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Tie {
    pub(crate) first: u32,
    pub(crate) then: u32,
    pub(crate) time: i64,
    /// Whether `then` was called at that time. Otherwise the two overlap and returned together, and the operations that follow
    /// `then` in its process also follow `first`. Such links keep the number of ties linear.
    pub(crate) is_call: bool,
}

/// Finer times, from the order of the lines, which is usually that of the returns or that of the calls.
///
/// Whatever the lines are, these intervals keep every constraint of the history, because the ties come from the recorded
/// times. A valid order of them is a linearization. If they have none, that proves nothing.
#[derive(Debug)]
pub(crate) struct LineOrder {
    /// By operation: the place of its call, and of its return, among the events at the same time. Calls win at equal places.
    pub(crate) calls: Vec<u32>,
    pub(crate) returns: Vec<u32>,
    /// Whether the lines look like a log: returns go back in time at most half as often as calls do, or the reverse.
    pub(crate) is_plausible: bool,
}

/// The [`LineOrder`] of a history, once it is needed. A copy is empty, because histories are copied to get other times.
#[derive(Debug, Default)]
pub(super) struct LineOrderCache(OnceLock<Option<LineOrder>>);

impl Clone for LineOrderCache {
    fn clone(&self) -> Self {
        Self::default()
    }
}

impl PartialEq for LineOrderCache {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl Eq for LineOrderCache {}

impl History {
    /// Marks the processes that were only inferred, such as a service. It may serve many requests concurrently, so it orders
    /// no ties.
    #[doc(hidden)]
    #[must_use]
    pub fn with_inferred_processes(self, is_inferred: impl Fn(&str) -> bool) -> Self {
        let inferred = self.processes.iter().map(is_inferred).collect();
        Self { inferred, line_order: LineOrderCache::default(), ..self }
    }

    pub(crate) fn orders_ties(&self, process: u32) -> bool {
        self.inferred.get(process as usize) != Some(&true)
    }

    /// Whether a process called `b` after its operation `a` had returned.
    pub(crate) fn precedes_in_process(&self, a: u32, b: u32) -> bool {
        let (first, then) = (self.operation(a), self.operation(b));
        first.process == then.process
            && first.status == Status::Ok
            && first.ret <= then.call
            && (first.call, a) < (then.call, b)
    }

    /// Whether several processes have a tie at one time. Otherwise a history is linearizable if each key is.
    pub(crate) fn has_concurrent_ties(&self) -> bool {
        self.line_order().is_some()
    }

    /// Whether any tie leads from one key to another: all that a part of a history can say about the whole.
    #[doc(hidden)]
    pub fn has_ties_between_keys(&self) -> bool {
        let all: Vec<u32> = (0..self.len() as u32).collect();
        self.ties(&all).iter().any(|tie| self.operation(tie.first).key != self.operation(tie.then).key)
    }

    /// `None` unless several processes have a tie at one time, and if clocks are uncertain.
    pub(crate) fn line_order(&self) -> Option<&LineOrder> {
        if self.plain {
            return None;
        }
        self.line_order.0.get_or_init(|| LineOrder::new(self)).as_ref()
    }

    /// The ties among the operations at `indices`, which are ascending: by process, and in its order. Those that follow by
    /// transitivity are omitted.
    pub(crate) fn ties(&self, indices: &[u32]) -> Vec<Tie> {
        let mut ties = Vec::new();
        if self.plain {
            return ties;
        }

        let op = |position: u32| self.operation(indices[position as usize]);
        let positions = (0..indices.len() as u32).map(|position| (op(position).process, position));
        let by_process = PackedLists::grouped(self.processes.len(), positions);
        for (process, own) in (0..).zip(by_process.lists()) {
            if self.orders_ties(process) && !own.is_sorted_by(|&a, &b| op(a).ret < op(b).call) {
                let intervals = own.iter().map(|&at| Interval { position: at, call: op(at).call, ret: op(at).ret });
                add_ties(intervals.collect(), &mut ties);
            }
        }
        ties
    }
}

#[derive(Clone, Copy)]
struct Interval {
    position: u32,
    call: i64,
    ret: i64,
}

/// Adds the ties of one process.
fn add_ties(mut intervals: Vec<Interval>, ties: &mut Vec<Tie>) {
    let mut lasting: Vec<Interval> =
        intervals.iter().copied().filter(|it| it.call < it.ret && it.ret != OPEN).collect();
    lasting.order_by_number(|it| it.ret);
    let mut returns = lasting.into_iter().peekable();
    intervals.order_by_number(|it| it.call);

    for calls in intervals.chunk_by(|a, b| a.call == b.call) {
        let time = calls[0].call;
        let mut last = None;
        while let Some(ended) = returns.next_if(|it| it.ret <= time) {
            if ended.ret == time
                && let Some(first) = last.replace(ended.position)
            {
                ties.push(Tie { first, then: ended.position, time, is_call: false });
            }
        }

        for called in calls {
            if let Some(first) = last {
                ties.push(Tie { first, then: called.position, time, is_call: true });
            }
            if called.ret == time {
                last = Some(called.position);
            }
        }
    }
}

impl LineOrder {
    fn new(history: &History) -> Option<Self> {
        if history.has_slack() {
            return None;
        }
        let lines: Vec<u32> = (0..history.len() as u32).collect();
        let ties = history.ties(&lines);

        let mut first_process = HashMap::with_hasher(HASHER);
        ties.iter().find(|tie| {
            let process = history.operation(tie.then).process;
            *first_process.entry(tie.time).or_insert(process) != process
        })?;

        let neighbors = history.operations().windows(2).filter(|pair| pair[0].ret != OPEN && pair[1].ret != OPEN);
        let early_calls = neighbors.clone().filter(|pair| pair[0].call > pair[1].call).count();
        let early_returns = neighbors.filter(|pair| pair[0].ret > pair[1].ret).count();
        if 2 * early_calls < early_returns {
            return Some(Self::of_calls(history, &ties));
        }
        Some(Self { is_plausible: 2 * early_returns <= early_calls, ..Self::of_returns(history, &ties) })
    }

    /// Tied calls are in the order of their lines, and the predecessor of each returns just before it.
    fn of_calls(history: &History, ties: &[Tie]) -> Self {
        let mut order =
            Self { calls: vec![0; history.len()], returns: vec![u32::MAX; history.len()], is_plausible: true };
        for &Tie { first, then, is_call, .. } in ties.iter().rev() {
            if is_call {
                order.calls[then as usize] = then + 1;
            }
            let latest = if is_call { then } else { order.returns[then as usize] };
            order.returns[first as usize] = order.returns[first as usize].min(latest);
        }
        order
    }

    /// Returns are in the order of their lines, and a tied call comes just after its predecessor's return.
    fn of_returns(history: &History, ties: &[Tie]) -> Self {
        let returns = (0..history.len() as u32).collect();
        let mut order = Self { calls: vec![0; history.len()], returns, is_plausible: true };
        for &Tie { first, then, time, is_call } in ties {
            let after = order.returns[first as usize] + 1;
            if is_call {
                order.calls[then as usize] = after;
            }
            // Only if the lines contradict the process does this move a return.
            if order.returns[then as usize] < after && history.operation(then).ret == time {
                order.returns[then as usize] = after;
            }
        }
        order
    }
}
