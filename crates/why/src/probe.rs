//! Asks the checker whether a changed history would be valid: with an operation called earlier, without a write, or with a
//! write twice. This works for every model, and each answer can be checked.

use super::CheckedAs;
use causet_checkers::budget::Budget;
use causet_checkers::history::{Complete, Completion, History, HistoryBuilder, OPEN, Operation, Status, Value};
use causet_checkers::models::{self, Call};
use causet_checkers::order::Sort;
use causet_checkers::verdict::Verdict;
use causet_checkers::{Query, Shrink};
use causet_execution::execution::OperationId;
use causet_report::outcome::Violation;
use std::cell::Cell;
use std::collections::BTreeSet;

/// The number of recent writes that are tried as an explanation.
pub(super) const MAX_CANDIDATES: usize = 12;
/// How often an earlier wrong result is set aside.
const MAX_MUTED: usize = 4;
/// Steps of the search for each changed history.
const MAX_STEPS: u64 = 300_000;
/// Operations of all changed histories together, so that explaining takes about a second at most.
const MAX_WORK: usize = 2_000_000;
/// So many searches that run out of steps use up that work.
const MAX_EXHAUSTED: usize = 2;
/// If an object has more operations, only those of the counterexample are used.
const MAX_OPERATIONS: usize = 20_000;
/// Properties that are about the end of a history, so that its beginning alone says nothing.
const ABOUT_THE_END: [&str; 5] = ["eventual", "strong-eventual", "durable", "available", "totally-available"];

/// The operation that the checker blames, or else the last one.
fn named(violation: &Violation) -> Option<OperationId> {
    let latest = violation.operations.iter().max_by_key(|operation| (operation.ret, operation.call));
    violation.failed_at.or(latest.map(|operation| operation.index)).map(|index| index as usize)
}

/// The sum of a map of numbers.
fn total(value: &Value) -> Option<i64> {
    let Value::Map(fields) = value else { return None };
    fields.iter().try_fold(0_i64, |sum, (_, value)| sum.checked_add(value.as_int()?))
}

/// A change of the history.
#[derive(Clone, Debug, Default)]
pub(super) struct Change {
    /// The history ends at this position: later calls are left out, and later returns are pending.
    pub cut: i64,
    /// This operation is called just before this position, by a process of its own.
    pub moved: Option<(OperationId, i64)>,
    /// These are left out.
    pub removed: Vec<OperationId>,
    /// This may or may not have happened.
    pub unanswered: Option<OperationId>,
    /// This may have happened a second time.
    pub repeated: Option<OperationId>,
    /// All reads but this one are left out.
    pub only_read: Option<OperationId>,
}

/// Checks changed histories of one object.
pub(super) struct Probe<'a> {
    pub history: &'a History,
    query: Query<'a>,
    begins_late: bool,
    /// The operations of the object, by call.
    pub scope: Vec<OperationId>,
    /// By position in `scope`.
    reads: Vec<bool>,
    /// The operations whose results do not count: they are wrong too, but not in the counterexample.
    muted: BTreeSet<OperationId>,
    work: Cell<usize>,
}

impl<'a> Probe<'a> {
    pub(super) fn new(history: &'a History, violation: &Violation, how: &CheckedAs<'a>) -> Self {
        let query = &how.query;
        let key = violation.partition.as_deref().filter(|_| !history.joins_keys());
        let is_in_scope = |id: &OperationId| key.is_none_or(|key| history.operation(*id as u32).key == *key);
        let mut scope: Vec<OperationId> = (0..history.len() + history.failed()).filter(is_in_scope).collect();
        if scope.len() > MAX_OPERATIONS || how.has_other_order {
            scope = of_example(violation).collect();
        }
        scope.order_by_number(|id| history.operation(*id as u32).call);
        let budget = Budget { steps: Some(MAX_STEPS), stop: query.budget.stop.clone(), ..Budget::default() };
        let query = Query { shrink: Shrink::Off, fail_fast: true, budget, ..query.clone() };
        let (reads, muted, work) = (Vec::new(), BTreeSet::new(), Cell::new(0));
        let mut probe = Self { history, query, begins_late: how.begins_late, scope, reads, muted, work };
        probe.reads = probe.scope.iter().map(|id| probe.only_reads(*id)).collect();
        probe
    }

    pub(super) fn operation(&self, id: OperationId) -> &'a Operation {
        self.history.operation(id as u32)
    }

    pub(super) fn only_reads(&self, id: OperationId) -> bool {
        let operation = self.operation(id);
        // Without the output: a compare-and-set that says it failed may have written.
        let call = Call { function: self.history.function(id), input: &operation.input, output: None, process: 0 };
        self.query.model.and_then(models::find).is_some_and(|model| model.only_reads(&call))
    }

    /// The wrong operation, and where the history can be cut; no cut if the violation does not show again.
    pub(super) fn first_wrong(&self, violation: &Violation) -> Option<(OperationId, Option<i64>)> {
        let latest = violation.operations.iter().max_by_key(|operation| (operation.ret, operation.call));
        let named = named(violation)?;
        let is_violated = |cut: i64| self.verdict(&Change { cut, ..Change::default() }) == Some(false);
        if ABOUT_THE_END.contains(&self.query.property) {
            return Some((named, is_violated(OPEN - 1).then_some(OPEN - 1)));
        }
        let mut returns: Vec<(i64, OperationId)> = self.scope.iter().map(|id| (self.operation(*id).ret, *id)).collect();
        returns.retain(|(ret, _)| *ret != OPEN);
        returns.sort_unstable();
        let last = latest.and_then(|operation| operation.ret).unwrap_or(OPEN);
        if is_violated(last.min(OPEN - 1)) {
            returns.retain(|(ret, _)| *ret <= last);
        }
        let first = returns.get(returns.partition_point(|(ret, _)| !is_violated(*ret)));
        Some(first.map_or((named, None), |(ret, wrong)| (*wrong, Some(*ret))))
    }

    /// The same among the operations of the counterexample, so that the explanation is about it and not about an earlier
    /// violation.
    pub(super) fn wrong_of_example(&mut self, violation: &Violation) -> Option<(OperationId, Option<i64>)> {
        let example: BTreeSet<OperationId> = of_example(violation).collect();
        for _ in 0..MAX_MUTED {
            let (wrong, cut) = self.first_wrong(violation)?;
            if example.contains(&wrong) {
                return Some((wrong, cut));
            }
            let since = self.operation(wrong).ret;
            let is_later_read = |(id, only_reads): &(&OperationId, &bool)| {
                **only_reads && !example.contains(*id) && self.operation(**id).ret >= since
            };
            let reads: Vec<OperationId> =
                self.scope.iter().zip(&self.reads).filter(is_later_read).map(|(id, _)| *id).collect();
            self.muted.extend(reads.into_iter().chain([wrong]));
        }
        // Too many results are wrong to set them aside one by one, and a counterexample needs none of the others.
        let has_result =
            |id: &OperationId| !example.contains(id) && !self.history.operation(*id as u32).output.is_nil();
        self.muted.extend(self.scope.iter().copied().filter(has_result));
        if let Some(found) = self.first_wrong(violation).filter(|(wrong, _)| example.contains(wrong)) {
            return Some(found);
        }
        let results = example.into_iter().filter(|id| !self.operation(*id).output.is_nil());
        Some((results.max_by_key(|id| self.operation(*id).ret).or(named(violation))?, None))
    }

    /// The operations that may have changed something.
    pub(super) fn writes(&self) -> impl DoubleEndedIterator<Item = OperationId> {
        self.scope.iter().zip(&self.reads).filter(|(_, only_reads)| !**only_reads).map(|(id, _)| *id)
    }

    /// The first operation that returned what another one did, if that is a value which the wrong one did not return.
    pub(super) fn first_with_result_of(&self, other: OperationId, wrong: OperationId) -> Option<OperationId> {
        let output = &self.operation(other).output;
        let is_value = !matches!(output, Value::Nil | Value::Bool(_)) && *output != self.operation(wrong).output;
        let same = self.scope.iter().copied().filter(|id| is_value && self.operation(*id).output == *output);
        same.min_by_key(|id| self.operation(*id).ret)
    }

    /// The latest writes that were called up to a position; the latest first.
    pub(super) fn writes_before(&self, position: i64) -> Vec<OperationId> {
        let called = |id: &OperationId| self.operation(*id).call <= position;
        self.writes().rev().filter(called).take(MAX_CANDIDATES).collect()
    }

    pub(super) fn has_returned_before(&self, id: OperationId, wrong: OperationId) -> bool {
        self.operation(id).status == Status::Ok && self.operation(id).ret <= self.operation(wrong).call
    }

    /// The operation that is in the way if only the order of the wrong one's process is, or the property has no real time.
    pub(super) fn predecessor(&self, wrong: OperationId, others: &[OperationId]) -> Option<OperationId> {
        let process = self.operation(wrong).process;
        let earlier = others.iter().copied().filter(|id| self.has_returned_before(*id, wrong));
        earlier.max_by_key(|id| (self.operation(*id).process == process, self.operation(*id).ret))
    }

    /// The latest return before which the wrong operation would have been right.
    pub(super) fn obstacle(&self, wrong: OperationId, base: &Change) -> Option<OperationId> {
        let is_earlier = |id: &OperationId| self.has_returned_before(*id, wrong);
        let is_valid = |call: i64| self.is_valid(&Change { moved: Some((wrong, call)), ..base.clone() });
        let mut earlier: Vec<OperationId> = self.scope.iter().copied().filter(is_earlier).collect();
        earlier.order_by_number(|id| std::cmp::Reverse(self.operation(*id).ret));
        earlier.get(earlier.partition_point(|id| !is_valid(self.operation(*id).ret))).copied()
    }

    /// The write that makes an obstacle one: itself, or the write that its result shows.
    pub(super) fn write_behind(&self, obstacle: OperationId, wrong: OperationId, cut: i64) -> Option<OperationId> {
        let base = Change { cut, ..Change::default() };
        // An operation that returned `false` has only looked.
        let is_own = !self.only_reads(obstacle) && self.operation(obstacle).output != Value::Bool(false);
        if is_own {
            return Some(obstacle);
        }
        let mut writes = self.writes_before(self.operation(obstacle).ret);
        writes.retain(|write| ![wrong, obstacle].contains(write));
        let returned = self.operation(obstacle).ret;
        let is_needed = |write: &OperationId| {
            self.verdict(&Change { cut: returned, removed: vec![wrong, *write], ..base.clone() }) == Some(false)
        };
        writes.iter().copied().find(is_needed).or(writes.first().copied())
    }

    /// Whether a result is a map of numbers with fewer fields than the others of its function.
    pub(super) fn is_incomplete(&self, wrong: OperationId) -> bool {
        let fields = |id: OperationId| match &self.operation(id).output {
            output @ Value::Map(fields) if self.operation(id).input.is_nil() && total(output).is_some() => {
                Some(fields.len())
            }
            _ => None,
        };
        fields(wrong).is_some_and(|own| self.scope.iter().filter_map(|id| fields(*id)).any(|other| other > own))
    }

    /// The total of a result, and that of the first one before it.
    pub(super) fn totals(&self, wrong: OperationId) -> Option<(i64, Option<i64>)> {
        let mut earlier = self.scope.iter().filter(|id| self.operation(**id).ret < self.operation(wrong).ret);
        Some((total(&self.operation(wrong).output)?, earlier.find_map(|id| total(&self.operation(*id).output))))
    }

    /// A write with a number in its input by which the total of a result is off.
    pub(super) fn halved(&self, wrong: OperationId, difference: u64, writes: &[OperationId]) -> Option<OperationId> {
        let has_amount = |write: &OperationId| match &self.operation(*write).input {
            Value::Map(fields) => {
                fields.iter().any(|(_, value)| value.as_int().map(i64::unsigned_abs) == Some(difference))
            }
            _ => false,
        };
        let older = self.scope.iter().rev().filter(|id| self.operation(**id).call <= self.operation(wrong).ret);
        writes.iter().chain(older).copied().find(has_amount).filter(|_| difference > 0)
    }

    /// From now on, the results after a position count again.
    pub(super) fn unmute_after(&mut self, position: i64) {
        let history = self.history;
        self.muted.retain(|id| history.operation(*id as u32).call <= position);
    }

    /// The first return of a write, to any object, that was called after a position.
    pub(super) fn next_write(&self, position: i64) -> Option<i64> {
        let is_write = |id: &OperationId| {
            let Operation { call, status, output, .. } = self.operation(*id);
            *call > position && *status == Status::Ok && *output != Value::Bool(false) && !self.only_reads(*id)
        };
        (0..self.history.len()).filter(is_write).map(|id| self.operation(id).ret).min()
    }

    /// Whether the results after a position need the write that the wrong one missed to be gone, or to be there.
    pub(super) fn is_lasting(&self, missed: OperationId, wrong: OperationId, since: i64) -> Option<bool> {
        let later = self.scope.iter().map(|id| self.operation(*id));
        let later = later.filter(|later| later.call > since && later.ret != OPEN);
        let cut = later.take(MAX_CANDIDATES).map(|later| later.ret).max()?;
        let between = |id: &OperationId| {
            let call = self.operation(*id).call;
            self.only_reads(*id) && call <= since && self.operation(*id).ret >= self.operation(missed).call
        };
        let removed: Vec<OperationId> = self.scope.iter().copied().filter(between).chain([wrong]).collect();
        let with = self.verdict(&Change { cut, removed: removed.clone(), ..Change::default() })?;
        let without = self.verdict(&Change { cut, removed: [removed, vec![missed]].concat(), ..Change::default() })?;
        (with != without).then_some(without)
    }

    pub(super) fn is_valid(&self, change: &Change) -> bool {
        self.verdict(change) == Some(true)
    }

    /// Whether the property holds after a change; `None` if that is unknown.
    fn verdict(&self, change: &Change) -> Option<bool> {
        self.work.set(self.work.get() + self.scope.len());
        if self.work.get() > MAX_WORK || self.query.budget.stop.raised().is_some() {
            return None;
        }
        match causet_checkers::check(&self.changed(change)?, &self.query).ok()?.verdict {
            Verdict::Holds(_) => Some(true),
            Verdict::Violated(_) => Some(false),
            Verdict::Unknown(cause) => {
                // The checker has spent the steps on each related level too, however short the history is.
                if cause.kind == causet_checkers::verdict::CauseKind::Steps {
                    self.work.set(self.work.get() + MAX_WORK / MAX_EXHAUSTED);
                }
                None
            }
        }
    }

    fn changed(&self, change: &Change) -> Option<History> {
        let mut builder = HistoryBuilder::new();
        if let Some(initial) = self.history.initial() {
            builder.set_initial(initial.clone());
        }
        for (&id, &only_reads) in self.scope.iter().zip(&self.reads) {
            let operation = self.operation(id);
            let is_dropped =
                only_reads && (change.only_read.is_some_and(|kept| kept != id) || self.muted.contains(&id));
            if operation.call > change.cut || is_dropped || change.removed.contains(&id) {
                continue;
            }
            let is_answered = operation.ret <= change.cut && change.unanswered != Some(id) && !self.muted.contains(&id);
            let complete = Complete {
                process: self.history.process(id),
                function: self.history.function(id),
                key: operation.key.clone(),
                input: operation.input.clone(),
                call: operation.call,
                ret: is_answered.then_some(operation.ret),
                completion: match operation.status {
                    Status::Ok if is_answered => Completion::Ok(operation.output.clone()),
                    Status::Fail if is_answered => Completion::Fail,
                    _ => Completion::Info,
                },
            };
            if change.repeated == Some(id) {
                let again =
                    Complete { process: "\0again", ret: None, completion: Completion::Info, ..complete.clone() };
                builder.operation(again).ok()?;
            }
            let own_process = if self.muted.contains(&id) { format!("\0{id}") } else { String::new() };
            // Intervals are closed: a call at the position of a return is concurrent with it.
            let complete = match change.moved {
                Some((moved, call)) if moved == id => Complete { process: "\0moved", call, ..complete },
                _ if change.unanswered == Some(id) => Complete { process: "\0unanswered", ..complete },
                _ if self.muted.contains(&id) => Complete { process: &own_process, ..complete },
                _ => complete,
            };
            builder.operation(complete).ok()?;
        }
        Some(if self.begins_late { builder.finish().beginning_late() } else { builder.finish() })
    }
}

pub(super) fn of_example(violation: &Violation) -> impl Iterator<Item = OperationId> {
    // An operation that only shows the version order, or where a value came from, has no part in the anomaly.
    let is_evidence = |index: u64| violation.because.iter().any(|step| step.kind == "evidence" && step.from == index);
    let indices = violation.operations.iter().map(|operation| operation.index);
    indices.filter(move |index| !is_evidence(*index)).map(|index| index as usize)
}
