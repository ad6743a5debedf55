//! A segment of the history of a key or register, and the state that it carries into the next one.
//!
//! The state is carried as recorded operations, so that the ordinary checker can judge a segment alone, and a proof cites only
//! real spans. After `put 1, put 2 (timed out), get → 1`, the next segment begins with the read, which resolves its start, and
//! with `put 2`, which may still take effect.

use super::operation::LiveOperation;
use crate::history::expiry::{Expiries, Lifetime, Miss};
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
    /// Whether a TTL from before the recording is ruled out.
    pub is_cold: bool,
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

    pub(super) fn size(&self) -> usize {
        size_of::<Self>() + self.all().map(|operation| operation.size).sum::<usize>()
    }

    /// The value that it began with, if an observation has shown that.
    pub(super) fn start(&self) -> Option<&Value> {
        self.all().filter(|operation| operation.determines()).min_by_key(|operation| operation.ret)?.found()
    }

    /// When the key may have expired, given all its recorded deadlines.
    pub(super) fn expiries(&self, lifetimes: &[Lifetime], is_start_stated: bool) -> Expiries {
        let commands: Vec<_> = self.all().filter_map(LiveOperation::as_command).collect();
        let current: Vec<_> = lifetimes.iter().copied().filter(|it| Some(it.ret) >= self.carried.last_put).collect();
        Expiries::new(&commands, &current, !self.carried.is_cold && !is_start_stated)
    }

    /// The last operation that returned before a time, determines the value, and is concurrent with no other. What follows it
    /// depends on nothing before it, except on pending changes.
    pub(super) fn anchor(&self, before: i64) -> Option<&LiveOperation> {
        let inherited = self.carried.operations.iter().filter(|operation| operation.has_returned());
        let mut latest_return = inherited.map(|operation| operation.ret).max();
        let mut returned = self.operations.iter().filter(|operation| operation.has_returned()).peekable();

        let mut anchor = None;
        while let Some(operation) = returned.next() {
            let next_call = returned.peek().map_or(OPEN, |next| next.call);
            if latest_return < Some(operation.call) && operation.ret < next_call.min(before) && operation.determines() {
                anchor = Some(operation);
            }
            latest_return = latest_return.max(Some(operation.ret));
        }
        anchor
    }

    /// The completed changes that were called before a time, and may have determined one of the last `versions` values.
    /// Without the reads beside them, they may allow more than the whole history does, but never less.
    pub(super) fn last_changes(&self, cut: i64, versions: usize) -> Vec<LiveOperation> {
        let changes = self.all().filter(|it| it.call < cut && it.has_returned() && it.may_change());
        let mut calls: Vec<i64> =
            changes.clone().filter(|it| it.ret < cut && it.determines()).map(|it| it.call).collect();
        calls.sort_unstable();

        let last_call = calls.len().checked_sub(versions).map(|at| calls[at]);
        changes.filter(|change| Some(change.ret) >= last_call).cloned().collect()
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
        for change in pending.iter().filter(|change| tried.insert((&change.function, &change.input))) {
            let is_equal = |at: &usize| pending[*at].function == change.function && pending[*at].input == change.input;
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

/// The history of some operations, in which a read that found its key expired stands for the removal.
pub(super) fn history<'a>(
    key: &Value,
    operations: impl Iterator<Item = &'a LiveOperation>,
    expiries: Option<&Expiries>,
) -> History {
    let mut operations: Vec<_> = operations.collect();
    operations.order_by_number(|operation| operation.call);

    let inferred: BTreeSet<&str> = operations.iter().filter(|it| it.is_inferred).map(|it| &*it.process).collect();
    let mut builder = HistoryBuilder::new();
    for operation in operations {
        match expiries.and_then(|expiries| expiries.explain(&operation.as_command()?)) {
            Some(Miss::AsDelete) => {
                builder.set_fields(crate::history::expiry::expired_read());
                LiveOperation { function: "delete".to_owned(), ..operation.clone() }.record(&mut builder, key, false);
            }
            miss => operation.record(&mut builder, key, miss == Some(Miss::Unchecked)),
        }
    }
    builder.finish().with_inferred_processes(|process| inferred.contains(process))
}
