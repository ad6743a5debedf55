//! What is wrong with a history, in terms of data: which write a result missed, saw too early, or saw twice.
//!
//! The checker is asked whether a changed history would be valid: with the wrong operation called earlier, without a
//! write, or with a write twice. So this works for every model, and each answer can be checked.

use super::CheckedAs;
use super::values::Writers;
use crate::outcome::Violation;
use causet_checkers::budget::Budget;
use causet_checkers::history::{Complete, Completion, History, HistoryBuilder, OPEN, Operation, Status, Value};
use causet_checkers::models::{self, Call};
use causet_checkers::order::Sort;
use causet_checkers::verdict::Verdict;
use causet_checkers::{Query, Shrink};
use std::cell::Cell;
use std::collections::BTreeSet;

/// An index into the history.
pub(super) type OperationId = usize;

/// The number of recent writes that are tried as an explanation.
const MAX_CANDIDATES: usize = 12;
/// Steps of the search for each changed history.
const MAX_STEPS: u64 = 300_000;
/// Operations of all changed histories together, so that explaining takes about a second at most.
const MAX_WORK: usize = 2_000_000;
/// If an object has more operations, only those of the counterexample are used.
const MAX_OPERATIONS: usize = 20_000;
/// Properties that are about the end of a history, so that its beginning alone says nothing.
const ABOUT_THE_END: [&str; 5] = ["eventual", "strong-eventual", "durable", "available", "totally-available"];

/// The operations behind a violation.
#[derive(Clone, Debug, Default)]
pub(super) struct Anomaly {
    /// The first operation whose result no valid order explains.
    pub wrong: OperationId,
    /// The result would be right if it had been called before this operation returned.
    pub obstacle: Option<OperationId>,
    /// Whether the result would be right as it is, if a new process had asked for it.
    pub is_of_own_order: bool,
    /// The write that the result does not show, although it must.
    pub missed: Option<OperationId>,
    /// Whether the result has the value of an earlier write, and not that of the missed one.
    pub is_skipped: bool,
    /// The result would be right if one of these had happened twice; the latest first.
    pub repeatable: Vec<OperationId>,
    /// A write whose value is twice in the result.
    pub doubled: Option<OperationId>,
    /// The first operation with a result that contradicts the wrong one, if no write is missing.
    pub rival: Option<OperationId>,
    /// Whether the wrong operation changes nothing.
    pub is_read: bool,
    /// Whether the result lacks fields that earlier ones have.
    pub is_incomplete: bool,
    /// A write whose amount is by how much the total of the result is off.
    pub halved: Option<OperationId>,
    /// That total, and the one of the first result if there is an earlier one.
    pub totals: (i64, Option<i64>),
    /// Whether later results miss the write too; `None` if they do not tell.
    pub is_lasting: Option<bool>,
    /// Whether the violation is one of a result, and changed histories could be checked.
    pub is_examined: bool,
    /// Whether operations change several objects at once.
    pub is_transactional: bool,
    /// The other operations of the counterexample, the latest first.
    pub others: Vec<OperationId>,
}

impl Anomaly {
    pub(super) fn of(history: &History, violation: &Violation, how: &CheckedAs<'_>) -> Option<Self> {
        let probe = Probe::new(history, violation, how);
        let (wrong, cut) = probe.first_wrong(violation)?;
        let mut others: Vec<OperationId> = of_example(violation).filter(|other| *other != wrong).collect();
        others.retain(|other| probe.operation(*other).call <= probe.operation(wrong).ret);
        others.order_by_number(|other| std::cmp::Reverse(probe.operation(*other).call));
        let is_read = probe.only_reads(wrong);
        let is_transactional = probe.scope.iter().any(|id| touches_several(probe.operation(*id)));
        let mut anomaly = Self { wrong, others, is_read, is_transactional, ..Self::default() };
        if let Some(cut) = cut.filter(|_| probe.operation(wrong).status == Status::Ok) {
            anomaly.is_examined = true;
            anomaly.examine(&probe, cut);
        }
        Some(anomaly)
    }

    /// All operations that it names.
    pub(super) fn operations(&self) -> BTreeSet<OperationId> {
        let single = [Some(self.wrong), self.obstacle, self.missed, self.doubled, self.rival, self.halved];
        single.into_iter().flatten().chain(self.repeatable.iter().chain(self.others.first()).copied()).collect()
    }

    fn examine(&mut self, probe: &Probe<'_>, cut: i64) {
        let (wrong, base) = (self.wrong, Change { cut, ..Change::default() });
        let called = probe.operation(wrong).call;
        let mut writes = probe.writes_before(probe.operation(wrong).ret);
        for other in self.others.iter().filter(|other| !probe.only_reads(**other)).take(MAX_CANDIDATES) {
            writes.extend((!writes.contains(other)).then_some(*other));
        }
        // A write that took long was probably sent again.
        let mut slow: Vec<OperationId> =
            probe.writes().filter(|write| probe.operation(*write).call <= called).collect();
        slow.drain(..slow.len().saturating_sub(10 * MAX_CANDIDATES));
        slow.retain(|write| !writes.contains(write));
        slow.order_by_number(|write| {
            std::cmp::Reverse(probe.operation(*write).ret.saturating_sub(probe.operation(*write).call))
        });
        writes.extend(slow.into_iter().take(MAX_CANDIDATES));
        let is_repeatable = |write: &OperationId| probe.is_valid(&Change { repeated: Some(*write), ..base.clone() });
        self.repeatable = writes.iter().copied().filter(is_repeatable).collect();
        writes.retain(|write| *write != wrong);
        self.is_of_own_order = probe.is_valid(&Change { moved: Some((wrong, called)), ..base.clone() });
        self.obstacle = match self.is_of_own_order {
            true => probe.predecessor(wrong, &self.others),
            false => probe.obstacle(wrong, &base),
        };
        let is_due =
            |write: &OperationId| probe.operation(*write).status == Status::Ok && probe.operation(*write).ret < called;
        self.missed = match self.obstacle {
            Some(obstacle) => probe.write_behind(obstacle, wrong, cut),
            None => writes.iter().copied().filter(is_due).find(|write| {
                probe.is_valid(&Change { unanswered: Some(*write), only_read: Some(wrong), ..base.clone() })
            }),
        };
        let writers = Writers::new(probe.history, probe.writes());
        let skipped = writers.skipped(wrong);
        let named = skipped.iter().find(|write| self.others.contains(write));
        self.missed = self.missed.or(named.or(skipped.first()).copied());
        self.is_skipped = self.missed.is_some_and(|missed| skipped.contains(&missed));
        self.doubled = writers.doubled(wrong);
        self.rival = self.others.iter().find_map(|other| probe.first_with_result_of(*other, wrong));
        // Two operations that each decided a value contradict each other; neither is a write that the other missed.
        if !self.is_read
            && !self.is_transactional
            && self.obstacle.is_none()
            && self.rival.is_some()
            && !self.is_skipped
        {
            self.missed = None;
        }
        self.is_incomplete = probe.is_incomplete(wrong);
        if let Some(totals) = probe.totals(wrong).filter(|_| self.is_transactional && !self.is_incomplete) {
            self.totals = totals;
            self.halved = probe.halved(wrong, totals.0.abs_diff(totals.1.unwrap_or(0)), &writes);
        }
        self.is_lasting = self.missed.and_then(|missed| probe.is_lasting(missed, wrong));
    }
}

/// The first operation whose result no valid order explains.
pub(super) fn first_wrong(history: &History, violation: &Violation, how: &CheckedAs<'_>) -> Option<OperationId> {
    Probe::new(history, violation, how).first_wrong(violation).map(|(wrong, _)| wrong)
}

fn of_example(violation: &Violation) -> impl Iterator<Item = OperationId> {
    violation.operations.iter().map(|operation| operation.index as usize)
}

/// Whether an operation has no key of its own, and names several in its input.
fn touches_several(operation: &Operation) -> bool {
    operation.key.is_nil()
        && match &operation.input {
            Value::Map(fields) => fields.len() > 1,
            Value::List(steps) => steps.len() > 1 && steps.iter().all(|step| step.as_list().is_some()),
            _ => false,
        }
}

/// The sum of a map of numbers.
fn total(value: &Value) -> Option<i64> {
    let Value::Map(fields) = value else { return None };
    fields.iter().try_fold(0_i64, |sum, (_, value)| sum.checked_add(value.as_int()?))
}

/// A change of the history.
#[derive(Clone, Debug, Default)]
struct Change {
    /// The history ends at this position: later calls are left out, and later returns are pending.
    cut: i64,
    /// This operation is called just before this position, by a process of its own.
    moved: Option<(OperationId, i64)>,
    /// These are left out.
    removed: Vec<OperationId>,
    /// This may or may not have happened.
    unanswered: Option<OperationId>,
    /// This may have happened a second time.
    repeated: Option<OperationId>,
    /// All reads but this one are left out.
    only_read: Option<OperationId>,
}

/// Checks changed histories of one object.
struct Probe<'a> {
    history: &'a History,
    query: Query<'a>,
    begins_late: bool,
    /// The operations of the object, by call.
    scope: Vec<OperationId>,
    /// By position in `scope`.
    reads: Vec<bool>,
    work: Cell<usize>,
}

impl<'a> Probe<'a> {
    fn new(history: &'a History, violation: &Violation, how: &CheckedAs<'a>) -> Self {
        let query = &how.query;
        let key = violation.partition.as_deref();
        let is_in_scope = |id: &OperationId| key.is_none_or(|key| history.operation(*id as u32).key == *key);
        let mut scope: Vec<OperationId> = (0..history.len() + history.failed()).filter(is_in_scope).collect();
        if scope.len() > MAX_OPERATIONS || how.has_other_order {
            scope = of_example(violation).collect();
        }
        scope.order_by_number(|id| history.operation(*id as u32).call);
        let budget = Budget { steps: Some(MAX_STEPS), stop: query.budget.stop.clone(), ..Budget::default() };
        let query = Query { shrink: Shrink::Off, fail_fast: true, budget, ..query.clone() };
        let mut probe =
            Self { history, query, begins_late: how.begins_late, scope, reads: Vec::new(), work: Cell::new(0) };
        probe.reads = probe.scope.iter().map(|id| probe.only_reads(*id)).collect();
        probe
    }

    fn operation(&self, id: OperationId) -> &'a Operation {
        self.history.operation(id as u32)
    }

    fn only_reads(&self, id: OperationId) -> bool {
        let operation = self.operation(id);
        // Without the output: a compare-and-set that says it failed may have written.
        let call = Call { function: self.history.function(id), input: &operation.input, output: None, process: 0 };
        self.query.model.and_then(models::find).is_some_and(|model| model.only_reads(&call))
    }

    /// The wrong operation, and where the history can be cut; no cut if the violation does not show again.
    fn first_wrong(&self, violation: &Violation) -> Option<(OperationId, Option<i64>)> {
        let latest = violation.operations.iter().max_by_key(|operation| (operation.ret, operation.call));
        let named = violation.failed_at.or(latest.map(|operation| operation.index))? as usize;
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

    /// The operations that may have changed something.
    fn writes(&self) -> impl DoubleEndedIterator<Item = OperationId> {
        self.scope.iter().zip(&self.reads).filter(|(_, only_reads)| !**only_reads).map(|(id, _)| *id)
    }

    /// The first operation that returned what another one did, if that is a value which the wrong one did not return.
    fn first_with_result_of(&self, other: OperationId, wrong: OperationId) -> Option<OperationId> {
        let output = &self.operation(other).output;
        let is_value = !matches!(output, Value::Nil | Value::Bool(_)) && *output != self.operation(wrong).output;
        let same = self.scope.iter().copied().filter(|id| is_value && self.operation(*id).output == *output);
        same.min_by_key(|id| self.operation(*id).ret)
    }

    /// The latest writes that were called up to a position; the latest first.
    fn writes_before(&self, position: i64) -> Vec<OperationId> {
        let called = |id: &OperationId| self.operation(*id).call <= position;
        self.writes().rev().filter(called).take(MAX_CANDIDATES).collect()
    }

    fn has_returned_before(&self, id: OperationId, wrong: OperationId) -> bool {
        self.operation(id).status == Status::Ok && self.operation(id).ret <= self.operation(wrong).call
    }

    /// The operation that is in the way if only the order of the wrong one's process is, or the property has no real time.
    fn predecessor(&self, wrong: OperationId, others: &[OperationId]) -> Option<OperationId> {
        let process = self.operation(wrong).process;
        let earlier = others.iter().copied().filter(|id| self.has_returned_before(*id, wrong));
        earlier.max_by_key(|id| (self.operation(*id).process == process, self.operation(*id).ret))
    }

    /// The latest return before which the wrong operation would have been right.
    fn obstacle(&self, wrong: OperationId, base: &Change) -> Option<OperationId> {
        let is_earlier = |id: &OperationId| self.has_returned_before(*id, wrong);
        let is_valid = |call: i64| self.is_valid(&Change { moved: Some((wrong, call)), ..base.clone() });
        let mut earlier: Vec<OperationId> = self.scope.iter().copied().filter(is_earlier).collect();
        earlier.order_by_number(|id| std::cmp::Reverse(self.operation(*id).ret));
        earlier.get(earlier.partition_point(|id| !is_valid(self.operation(*id).ret))).copied()
    }

    /// The write that makes an obstacle one: itself, or the write that its result shows.
    fn write_behind(&self, obstacle: OperationId, wrong: OperationId, cut: i64) -> Option<OperationId> {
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
    fn is_incomplete(&self, wrong: OperationId) -> bool {
        let fields = |id: OperationId| match &self.operation(id).output {
            output @ Value::Map(fields) if self.operation(id).input.is_nil() && total(output).is_some() => {
                Some(fields.len())
            }
            _ => None,
        };
        fields(wrong).is_some_and(|own| self.scope.iter().filter_map(|id| fields(*id)).any(|other| other > own))
    }

    /// The total of a result, and that of the first one before it.
    fn totals(&self, wrong: OperationId) -> Option<(i64, Option<i64>)> {
        let mut earlier = self.scope.iter().filter(|id| self.operation(**id).ret < self.operation(wrong).ret);
        Some((total(&self.operation(wrong).output)?, earlier.find_map(|id| total(&self.operation(*id).output))))
    }

    /// A write with a number in its input by which the total of a result is off.
    fn halved(&self, wrong: OperationId, difference: u64, writes: &[OperationId]) -> Option<OperationId> {
        let has_amount = |write: &OperationId| match &self.operation(*write).input {
            Value::Map(fields) => {
                fields.iter().any(|(_, value)| value.as_int().map(i64::unsigned_abs) == Some(difference))
            }
            _ => false,
        };
        let older = self.scope.iter().rev().filter(|id| self.operation(**id).call <= self.operation(wrong).ret);
        writes.iter().chain(older).copied().find(has_amount).filter(|_| difference > 0)
    }

    /// Whether the results that follow the wrong one need the missed write to be gone, or to be there.
    fn is_lasting(&self, missed: OperationId, wrong: OperationId) -> Option<bool> {
        let later = self.scope.iter().map(|id| self.operation(*id));
        let later = later.filter(|later| later.call > self.operation(wrong).ret && later.ret != OPEN);
        let cut = later.take(MAX_CANDIDATES).map(|later| later.ret).max()?;
        let between = |id: &OperationId| {
            let call = self.operation(*id).call;
            self.only_reads(*id)
                && call <= self.operation(wrong).ret
                && self.operation(*id).ret >= self.operation(missed).call
        };
        let removed: Vec<OperationId> = self.scope.iter().copied().filter(between).chain([wrong]).collect();
        let with = self.verdict(&Change { cut, removed: removed.clone(), ..Change::default() })?;
        let without = self.verdict(&Change { cut, removed: [removed, vec![missed]].concat(), ..Change::default() })?;
        (with != without).then_some(without)
    }

    fn is_valid(&self, change: &Change) -> bool {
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
            Verdict::Unknown(_) => None,
        }
    }

    fn changed(&self, change: &Change) -> Option<History> {
        let mut builder = HistoryBuilder::new();
        if let Some(initial) = self.history.initial() {
            builder.set_initial(initial.clone());
        }
        for (&id, &only_reads) in self.scope.iter().zip(&self.reads) {
            let operation = self.operation(id);
            let is_dropped = only_reads && change.only_read.is_some_and(|kept| kept != id);
            if operation.call > change.cut || is_dropped || change.removed.contains(&id) {
                continue;
            }
            let is_answered = operation.ret <= change.cut && change.unanswered != Some(id);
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
            // Intervals are closed: a call at the position of a return is concurrent with it.
            let complete = match change.moved {
                Some((moved, call)) if moved == id => Complete { process: "\0moved", call, ..complete },
                _ if change.unanswered == Some(id) => Complete { process: "\0unanswered", ..complete },
                _ => complete,
            };
            builder.operation(complete).ok()?;
        }
        Some(if self.begins_late { builder.finish().beginning_late() } else { builder.finish() })
    }
}
