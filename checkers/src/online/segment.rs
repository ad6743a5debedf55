//! A segment of the history of a key or register, and the state that it carries into the next one.
//!
//! The state is carried as recorded operations, so that the ordinary checker can judge a segment alone, and a proof cites only
//! real spans. After `put 1, put 2 (timed out), get → 1`, the next segment begins with the read, which resolves its start, and
//! with `put 2`, which may still take effect.

use super::memory::spare;
use super::operation::LiveOperation;
use crate::history::commands::{APPEND, CommandField, EXPIRE, INCREMENT, UNKNOWN_WRITE, deadline};
use crate::history::{History, HistoryBuilder, OPEN, Status, Value};
use crate::order::Sort;
use std::collections::BTreeSet;

/// What a segment inherits from the earlier ones.
#[derive(Clone, Default)]
pub(super) struct Carried {
    /// The operations that determine the value, and the pending changes.
    pub operations: Vec<LiveOperation>,
    /// Where the earlier segments end, if there are any.
    pub cut: Option<i64>,
    /// See [`Segment::deadline_at`].
    pub deadline: Option<i64>,
    /// The call of the last `put`, which ended all deadlines that were set before.
    pub last_put: Option<i64>,
}

/// Operations with the state before them.
#[derive(Default)]
pub(super) struct Segment {
    pub carried: Carried,
    /// In order of their calls.
    pub operations: Vec<LiveOperation>,
}

impl Segment {
    pub(super) fn all(&self) -> impl Iterator<Item = &LiveOperation> + Clone {
        self.carried.operations.iter().chain(&self.operations)
    }

    /// Bytes in memory beyond its own size.
    pub(super) fn size(&self) -> usize {
        spare(&self.carried.operations) + spare(&self.operations) + self.all().map(LiveOperation::size).sum::<usize>()
    }

    /// The value that it began with, if an observation has shown that.
    pub(super) fn start(&self) -> Option<&Value> {
        self.all().filter(|operation| operation.determines()).min_by_key(|operation| operation.ret)?.found()
    }

    /// The earliest time at which the value at a cut may expire. `value` is that value, if it is known.
    pub(super) fn deadline_at(&self, cut: i64, value: Option<&Value>, skew: i64) -> i64 {
        let before = self.all().filter(|it| it.call < cut);
        let inherits_deadline = |it: &LiveOperation| {
            matches!(&*it.function, INCREMENT | APPEND) || CommandField::KeepsDeadline.of(&it.fields).is_some()
        };
        let value = value.filter(|_| !before.clone().any(inherits_deadline));
        let is_other = |own: &Value| own.is_nil() || value.is_some_and(|value| value != own);

        // No deadline that was set before one of these applies any longer.
        let resets = before.clone().filter(|it| {
            let renews = it.function == EXPIRE && !inherits_deadline(it);
            it.ret.saturating_add(skew) < cut
                && (it.overwrites() || it.is_fresh_write() || renews || it.found().is_some_and(is_other))
        });
        let last_reset = resets.map(|it| it.call.saturating_sub(skew)).max();

        let current = before.filter(|it| Some(it.ret) >= last_reset && !it.written().is_some_and(is_other));
        let deadlines = current.map(|it| if it.function == UNKNOWN_WRITE { i64::MIN } else { deadline(&it.fields) });
        deadlines.fold(if last_reset.is_some() { OPEN } else { self.carried.deadline.unwrap_or(i64::MIN) }, i64::min)
    }

    /// The last operation that returned before a time, determines the value, and is concurrent with no other. What follows it
    /// depends on nothing before it, except on pending changes.
    pub(super) fn anchor(&self, before: i64, skew: i64) -> Option<&LiveOperation> {
        let inherited = self.carried.operations.iter().filter(|operation| operation.has_returned());
        let mut latest_return = inherited.map(|operation| operation.ret).max();
        let mut returned = self.operations.iter().filter(|operation| operation.has_returned()).peekable();

        let mut anchor = None;
        while let Some(operation) = returned.next() {
            let next_call = returned.peek().map_or(OPEN, |next| next.call);
            if latest_return < Some(operation.call.saturating_sub(skew))
                && operation.ret.saturating_add(skew) < next_call.min(before)
                && operation.determines()
            {
                anchor = Some(operation);
            }
            latest_return = latest_return.max(Some(operation.ret));
        }
        anchor
    }

    /// The completed changes that were called before a time, and may have determined one of the last `versions` values.
    /// Without the reads beside them, they may allow more than the whole history does, but never less.
    pub(super) fn last_changes(&self, cut: i64, versions: usize, skew: i64) -> Vec<LiveOperation> {
        let changes = self.all().filter(|it| it.call < cut && it.has_returned() && it.may_change());
        let mut calls: Vec<i64> = changes
            .clone()
            .filter(|it| it.ret.saturating_add(skew) < cut && it.determines())
            .map(|it| it.call)
            .collect();
        calls.sort_unstable();

        let last_call = calls.len().checked_sub(versions).map(|at| calls[at].saturating_sub(skew));
        changes.filter(|change| Some(change.ret) >= last_call).map(LiveOperation::as_blind_write).collect()
    }

    /// The last read that returned before a time, if it began after all changes that had returned by then.
    pub(super) fn last_observation(&self, cut: i64) -> Option<&LiveOperation> {
        let completed = self.all().filter(|it| it.call < cut && it.has_returned());
        let changed_until =
            completed.clone().filter(|it| it.may_change() && it.ret < cut).map(|change| change.ret).max();
        completed.filter(|it| it.is_read() && it.ret < cut && Some(it.call) > changed_until).max_by_key(|it| it.call)
    }

    /// The changes with an unknown outcome that were called before a time, in order of their calls.
    pub(super) fn pending(&self, cut: i64) -> Vec<LiveOperation> {
        let pending = self.all().filter(|it| it.call < cut && !it.has_returned() && it.may_change());
        let mut pending: Vec<_> = pending.cloned().collect();
        pending.order_by_number(|operation| operation.call);
        pending
    }

    /// Removes the pending changes that must have taken effect before a time, and so can't do it again, and returns them.
    /// `is_violated` checks some operations. Of several changes to the same value, the earliest are used up first.
    pub(super) fn take_spent(
        &self,
        pending: &mut Vec<LiveOperation>,
        cut: i64,
        is_violated: &dyn Fn(&[LiveOperation]) -> bool,
    ) -> Vec<LiveOperation> {
        if pending.is_empty() {
            return Vec::new();
        }
        let completed = self.all().filter(|it| it.call < cut && it.has_returned() && (it.ret < cut || it.may_change()));
        let completed: Vec<_> = completed.map(|it| if it.ret < cut { it.clone() } else { it.as_pending() }).collect();
        if !is_violated(&completed) {
            return Vec::new();
        }

        let mut spent = Vec::new();
        let mut tried = BTreeSet::new();
        for change in pending.iter().filter(|change| tried.insert((&change.function, &change.input, &change.fields))) {
            let is_equal = |at: &usize| {
                pending[*at].function == change.function
                    && pending[*at].input == change.input
                    && pending[*at].fields == change.fields
            };
            let (equal, others): (Vec<usize>, Vec<usize>) = (0..pending.len()).partition(is_equal);

            let mut trial = completed.clone();
            trial.extend(others.iter().map(|&at| pending[at].clone()));
            for at in equal {
                if !is_violated(&trial) {
                    break;
                }
                trial.push(pending[at].clone());
                spent.push(at);
            }
        }

        spent.sort_unstable();
        spent.iter().rev().map(|&at| LiveOperation { status: Status::Ok, ret: cut - 1, ..pending.remove(at) }).collect()
    }
}

/// The history of some operations.
pub(super) fn history<'a>(key: &Value, operations: impl Iterator<Item = &'a LiveOperation>) -> History {
    let mut operations: Vec<_> = operations.collect();
    operations.order_by_number(|operation| operation.call);

    let inferred: BTreeSet<&str> = operations.iter().filter(|it| it.is_inferred).map(|it| &*it.process).collect();
    let mut builder = HistoryBuilder::new();
    for operation in operations {
        operation.record(&mut builder, key, false);
    }
    builder.finish().with_inferred_processes(|process| inferred.contains(process))
}
