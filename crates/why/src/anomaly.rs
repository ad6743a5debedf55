//! What is wrong with a history, in terms of data: which write a result missed, saw too early, or saw twice.
//!
//! It is about the operations of the counterexample, and about the values that they wrote or returned.

use super::CheckedAs;
use super::probe::{Change, MAX_CANDIDATES, Probe, of_example};
use super::values::{Writers, Written, granted, shows};
use causet_checkers::history::{History, Operation, Status, Value};
use causet_checkers::order::Sort;
use causet_execution::execution::OperationId;
use causet_report::outcome::Violation;
use std::collections::{BTreeMap, BTreeSet};

/// Properties that let replicas lag, as long as they agree in the end.
const CONVERGENT: [&str; 3] = ["eventual", "strong-eventual", "durable"];
/// Models that hand out ids or positions.
const UNIQUE: [&str; 2] = ["unique-ids", "kafka"];
/// Models whose writes add up, so that no result shows a single one.
const SUMS: [&str; 3] = ["counter", "g-counter", "pn-counter"];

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
    /// Whether the result visibly lacks the value of the missed write.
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
    /// The value to follow: that of the missed or halved write, or the one that the rival returned.
    pub value: Option<Written>,
    /// A result after the wrong one that has this value.
    pub shown_again: Option<OperationId>,
    /// An operation that was given the same as the wrong one, although that must be unique; its object, and what it is.
    pub twin: Option<(OperationId, Value, Value)>,
    /// Another result, and the values that the wrong one and it have in the same place of a list.
    pub clash: Option<(OperationId, [Written; 2])>,
    /// Whether the wrong operation is a list of steps.
    pub has_steps: bool,
    /// Whether a list of steps is wrong whatever the other operations did.
    pub is_wrong_alone: bool,
    /// Whether the property lets replicas lag.
    pub is_convergent: bool,
    /// Those of the operations that it names which may have changed something.
    pub writes: BTreeSet<OperationId>,
    /// Whether writes add up.
    pub is_sum: bool,
}

impl Anomaly {
    pub(super) fn of(history: &History, violation: &Violation, how: &CheckedAs<'_>) -> Option<Self> {
        let mut probe = Probe::new(history, violation, how);
        let (wrong, cut) = probe.wrong_of_example(violation)?;
        let (mut others, later): (Vec<OperationId>, Vec<OperationId>) = of_example(violation)
            .filter(|other| *other != wrong)
            .partition(|other| probe.operation(*other).call <= probe.operation(wrong).ret);
        others.order_by_number(|other| std::cmp::Reverse(probe.operation(*other).call));
        // A refusal does not show which value it met. That may be the one of a write that took effect although it failed.
        let (refusal, since) = (probe.operation(wrong), others.last().map(|first| probe.operation(*first).call));
        let may_be_met = |failed: &Operation| {
            let is_between = failed.call <= refusal.ret && since.is_some_and(|since| failed.ret >= since);
            failed.key == refusal.key && !failed.input.is_nil() && is_between
        };
        if refusal.output == Value::Bool(false) && history.failures().iter().any(may_be_met) {
            return None;
        }
        let is_read = probe.only_reads(wrong);
        let is_transactional = probe.scope.iter().any(|id| touches_several(probe.operation(*id)));
        let is_convergent = CONVERGENT.contains(&how.query.property);
        let is_sum = how.query.model.is_some_and(|model| SUMS.contains(&model));
        let mut anomaly = Self { wrong, others, is_read, is_transactional, is_convergent, is_sum, ..Self::default() };
        if how.query.model.is_some_and(|model| UNIQUE.contains(&model)) {
            anomaly.find_twins(&probe);
        }
        if anomaly.twin.is_some() {
            return Some(anomaly);
        }
        let writers = Writers::new(history, probe.writes(), &probe.scope);
        anomaly.doubled = writers.doubled(wrong);
        if let Some(cut) = cut.filter(|_| probe.operation(wrong).status == Status::Ok) {
            anomaly.is_examined = true;
            anomaly.examine(&probe, &writers, cut);
        }
        anomaly.choose_value(&probe, &writers);
        anomaly.has_steps = steps(probe.operation(wrong)) > 0;
        if anomaly.has_steps {
            anomaly.drop_unrelated(&writers);
            // Of two results that contradict each other, it may be the later one that lacks a value.
            if anomaly.missed.or(anomaly.doubled).is_none() && anomaly.repeatable.is_empty() {
                anomaly.others.extend(later);
                anomaly.choose_value(&probe, &writers);
            }
            let with = |other: &OperationId| Some((*other, writers.clash([anomaly.wrong, *other])?));
            anomaly.clash = anomaly.others.iter().take(MAX_CANDIDATES).find_map(with);
            anomaly.is_wrong_alone = violation.operations.len() == 1;
        }
        probe.unmute_after(probe.operation(anomaly.wrong).ret);
        anomaly.find_fate(&probe);
        anomaly.writes = anomaly.operations().into_iter().filter(|id| !probe.only_reads(*id)).collect();
        Some(anomaly)
    }

    /// A transaction may also have missed a write that has no part in the counterexample.
    fn drop_unrelated(&mut self, writers: &Writers<'_>) {
        let is_related = |missed: OperationId| {
            let has_it = |other: &OperationId| writers.shown_by(*other).any(|written| written.operation == missed);
            self.others.contains(&missed) || self.others.iter().chain([&self.wrong]).any(has_it)
        };
        if self.missed.is_some_and(|missed| !is_related(missed)) {
            (self.missed, self.obstacle, self.value, self.is_skipped) = (None, None, None, false);
        }
    }

    /// What the later results say about the missed write. The whole history counts, also where the probes see only a part.
    fn find_fate(&mut self, probe: &Probe<'_>) {
        let wrong = probe.operation(self.wrong);
        let has_it = |id: &OperationId| {
            let later = probe.operation(*id);
            later.ret > wrong.ret
                && later.key == wrong.key
                && self.value.as_ref().is_some_and(|value| shows(probe.history, *id, value))
        };
        let mut showing = (0..probe.history.len()).filter(has_it).peekable();
        let is_shown = showing.peek().is_some();
        self.shown_again = showing.find(|id| probe.operation(*id).call > wrong.ret);
        // While the system takes no writes, as during an election, the reads after an old result may be just as old.
        let earlier = probe.scope.iter().rev().map(|id| probe.operation(*id).call).filter(|call| *call <= wrong.call);
        let recently = earlier.take(MAX_CANDIDATES / 2).last().unwrap_or(wrong.call);
        let since = match self.obstacle.filter(|_| self.is_read) {
            Some(obstacle) => probe.next_write(recently.max(probe.operation(obstacle).ret)).map(|at| at.max(wrong.ret)),
            None => Some(wrong.ret),
        };
        let by_probes = || probe.is_lasting(self.missed?, self.wrong, since?).filter(|is_gone| !is_gone || !is_shown);
        self.is_lasting = self.shown_again.map(|_| false).or_else(by_probes);
    }

    /// All operations that it names.
    pub(super) fn operations(&self) -> BTreeSet<OperationId> {
        let single = [Some(self.wrong), self.obstacle, self.missed, self.doubled, self.rival, self.halved];
        single.into_iter().flatten().chain(self.repeatable.iter().chain(self.others.first()).copied()).collect()
    }

    fn examine(&mut self, probe: &Probe<'_>, writers: &Writers<'_>, cut: i64) {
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
        let alone = Change { only_read: Some(wrong), ..base.clone() };
        self.missed = match self.obstacle {
            Some(obstacle) => probe.write_behind(obstacle, wrong, cut),
            // If only other reads contradict it, any write would pass for the missed one.
            None if probe.is_valid(&alone) => None,
            None => writes
                .iter()
                .copied()
                .filter(is_due)
                .find(|write| probe.is_valid(&Change { unanswered: Some(*write), ..alone.clone() })),
        };
        self.keep_to_example(probe, writers, cut);
        let skipped = writers.skipped(wrong);
        let named = skipped.iter().find(|write| self.others.contains(write));
        self.missed = self.missed.or(named.or(skipped.first()).copied());
        self.is_skipped = self.missed.is_some_and(|missed| skipped.contains(&missed));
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
    }

    /// A result that is out of date has missed all writes since. Takes one that the counterexample has.
    fn keep_to_example(&mut self, probe: &Probe<'_>, writers: &Writers<'_>, cut: i64) {
        let Some(first) = self.obstacle.filter(|obstacle| !self.others.contains(obstacle)) else { return };
        // A write whose value the result has is not one that it missed.
        let seen: BTreeSet<OperationId> = writers.shown_by(self.wrong).map(|written| written.operation).collect();
        let is_in_the_way = |other: &&OperationId| {
            let is_later = probe.operation(**other).ret >= probe.operation(first).ret;
            is_later && probe.has_returned_before(**other, self.wrong) && !seen.contains(other)
        };
        let named = self.others.iter().filter(is_in_the_way).min_by_key(|other| probe.operation(**other).ret);
        if let Some(&obstacle) = named.filter(|_| self.missed.is_none_or(|missed| !self.others.contains(&missed))) {
            (self.obstacle, self.missed) = (Some(obstacle), probe.write_behind(obstacle, self.wrong, cut));
        }
    }

    /// The values that the counterexample wrote or returned, and that one of its results lacks; the ones that were due first.
    fn lacked(&self, probe: &Probe<'_>, writers: &Writers<'_>, result: OperationId) -> Vec<Written> {
        let others = || self.others.iter().copied().chain([self.wrong]).filter(move |other| *other != result);
        let is_write = |id: &OperationId| !probe.only_reads(*id) && probe.operation(*id).status != Status::Fail;
        let made = others().filter(is_write).flat_map(|write| writers.made_by(write));
        let values = made.chain(others().take(MAX_CANDIDATES).flat_map(|other| writers.shown_by(other)));
        let lacks = writers.lacking(result);
        let is_lacked = |written: &Written| {
            let is_called = probe.operation(written.operation).call <= probe.operation(result).ret;
            written.operation != result && is_called && lacks(written)
        };
        let is_answered = probe.operation(result).status == Status::Ok
            && !self.is_sum
            && (self.is_transactional || probe.only_reads(result));
        let mut lacked: Vec<Written> = values.filter(|_| is_answered).filter(is_lacked).collect();
        lacked.order_by_number(|written| !probe.has_returned_before(written.operation, result));
        lacked
    }

    /// Another result that is more to blame than the wrong one, which lacks `own`, and the values that it lacks.
    ///
    /// If two reads diverge, as `[1, 2]` and later `[1, 3]`, each lacks a value of the other. While 3 was still being appended, the
    /// first read was free to lack it, so the value that went missing is 2.
    fn more_lacking(
        &self,
        probe: &Probe<'_>,
        writers: &Writers<'_>,
        own: &[Written],
    ) -> Option<(OperationId, Vec<Written>)> {
        if own.iter().any(|written| probe.has_returned_before(written.operation, self.wrong)) {
            return None;
        }

        self.others.iter().take(MAX_CANDIDATES).find_map(|&other| {
            let mut lacked = self.lacked(probe, writers, other);
            if !own.is_empty() {
                let is_later = probe.operation(self.wrong).ret < probe.operation(other).ret;
                lacked.retain(|written| is_later && shows(probe.history, self.wrong, written));
            }
            (!lacked.is_empty()).then_some((other, lacked))
        })
    }

    /// Chooses the value to follow. If the probes named no write of the counterexample, its values do.
    fn choose_value(&mut self, probe: &Probe<'_>, writers: &Writers<'_>) {
        let mut lacked = self.lacked(probe, writers, self.wrong);
        // If a write that failed explains the result, it need not have the value of a concurrent one.
        let has_failed = |write: &OperationId| probe.operation(*write).status == Status::Fail;
        if self.missed.is_none() && !self.is_transactional && self.repeatable.iter().any(has_failed) {
            lacked.clear();
        }
        // In a cycle, the result that lacks a value need not be the last one.
        let has_steps = self.is_transactional || steps(probe.operation(self.wrong)) > 0;
        let is_open = has_steps && self.missed.is_none() && self.doubled.is_none();
        let other = is_open.then(|| self.more_lacking(probe, writers, &lacked)).flatten();
        if let Some((other, values)) = other {
            self.others.iter_mut().filter(|known| **known == other).for_each(|known| *known = self.wrong);
            (self.wrong, self.is_read, lacked) = (other, probe.only_reads(other), values);
            self.repeatable.clear();
        }
        let is_named = |missed: OperationId| {
            self.others.contains(&missed) || self.obstacle.is_some_and(|obstacle| self.others.contains(&obstacle))
        };
        if let Some(first) = lacked.first().filter(|_| !self.missed.is_some_and(is_named) && self.doubled.is_none()) {
            self.obstacle = self.obstacle.filter(|_| self.missed == Some(first.operation));
            self.missed = Some(first.operation);
        }
        // An earlier result needs all writes that it shows. The missed one is among those that the wrong result lacks.
        let has = |result: OperationId, written: &Written| shows(probe.history, result, written);
        let is_present = |write: OperationId| writers.made_by(write).iter().any(|written| has(self.wrong, written));
        let absent = self.obstacle.and_then(|obstacle| lacked.iter().find(|written| has(obstacle, written)));
        if let Some(absent) = absent.filter(|_| !self.is_transactional && self.missed.is_some_and(is_present)) {
            self.missed = Some(absent.operation);
        }
        // A report names the earliest of the values that a last read lacks.
        let earliest = lacked.iter().map(|written| written.operation).filter(|write| self.others.contains(write));
        if let Some(write) = earliest.min_by_key(|write| probe.operation(*write).call).filter(|_| self.is_convergent) {
            (self.obstacle, self.missed) = (None, Some(write));
        }
        let of_missed = lacked.into_iter().find(|written| Some(written.operation) == self.missed);
        self.is_skipped = of_missed.as_ref().is_some_and(|written| written.accumulates || self.obstacle.is_none());
        // Where operations return the value that was agreed on, that counts, and not the one that they proposed.
        let is_agreed = |id: &OperationId| probe.operation(*id).output == probe.operation(*id).input;
        let agreed = self.missed.or(self.rival).filter(|_| !self.is_transactional).and_then(|other| {
            let own = writers.made_by(other).into_iter().filter(|_| is_agreed(&other));
            writers.shown_by(other).filter(|written| !written.accumulates).chain(own).next()
        });
        let made = || writers.made_by(self.halved.or(self.missed)?).into_iter().next();
        // Others never see what a transaction has overwritten itself.
        let last = |value: Written| {
            let mut made = writers.made_by(value.operation).into_iter().filter(|_| !value.accumulates);
            made.rfind(|later| later.object == value.object && later.is_amount == value.is_amount).unwrap_or(value)
        };
        self.value = agreed.or(of_missed.or_else(made).map(last)).filter(|_| !self.is_sum);
    }

    /// Finds two operations that were given the same, one of which the counterexample has or returns.
    fn find_twins(&mut self, probe: &Probe<'_>) {
        let mut given: BTreeMap<(&Value, Value), Vec<OperationId>> = BTreeMap::new();
        let example: Vec<OperationId> = self.others.iter().copied().chain([self.wrong]).collect();
        let is_named = |id: OperationId, writers: &Writers<'_>| {
            let is_shown = |value: &Written| example.iter().any(|result| shows(probe.history, *result, value));
            example.contains(&id) || writers.made_by(id).iter().any(is_shown)
        };
        let writers = Writers::new(probe.history, std::iter::empty(), &[]);
        for id in probe.scope.iter().copied().filter(|id| probe.operation(*id).status == Status::Ok) {
            for (object, grant) in granted(probe.operation(id)) {
                // More than two may have been given the same, and the counterexample need not have the first.
                let earlier = given.entry((object, grant.clone())).or_default();
                let is_second = !earlier.is_empty() && is_named(id, &writers);
                let mut candidates = earlier.iter().copied().take_while(|_| is_second);
                let twin = candidates.find(|twin| *twin != id && is_named(*twin, &writers));
                earlier.push(id);
                if let Some(twin) = twin {
                    let is_last = probe.operation(twin).ret <= probe.operation(id).ret;
                    let (id, twin) = if is_last { (id, twin) } else { (twin, id) };
                    *self = Self {
                        wrong: id,
                        others: vec![twin],
                        twin: Some((twin, object.clone(), grant)),
                        ..Self::default()
                    };
                    return;
                }
            }
        }
    }
}

/// The first operation whose result no valid order explains.
pub(super) fn first_wrong(history: &History, violation: &Violation, how: &CheckedAs<'_>) -> Option<OperationId> {
    Probe::new(history, violation, how).first_wrong(violation).map(|(wrong, _)| wrong)
}

/// The number of steps in the input of a transaction; 0 for other operations.
fn steps(operation: &Operation) -> usize {
    let steps = operation.input.as_list().filter(|steps| steps.iter().all(|step| step.as_list().is_some()));
    steps.filter(|_| operation.key.is_nil()).map_or(0, <[Value]>::len)
}

/// Whether an operation has no key of its own, and names several in its input.
fn touches_several(operation: &Operation) -> bool {
    steps(operation) > 1 || operation.key.is_nil() && matches!(&operation.input, Value::Map(fields) if fields.len() > 1)
}
