//! A period of a recording as a history of its own, whose objects start in an unknown state.

use super::allowed::Allowed;
use super::{Prepared, Query, transactions, younger};
use crate::budget::Shrink;
use crate::history::{
    Complete, Completion, Crossing, History, HistoryBuilder, OPEN, Period, Placement, Recording, Status, Value,
};
use crate::properties::{Object, PropertyEntry, TimeUse, linearizability};
use crate::verdict::{Cause, Counterexample, Verdict};
use std::collections::BTreeSet;

const CROSSING: &str = "a change ran across `--since`, and the results may need it to take effect after it had returned; choose \
                        another start";

/// The check of one object in parts of its recording.
pub(super) struct Periods<'c, 'h> {
    pub(super) check: &'c Prepared<'h>,
    pub(super) object: &'c Object,
    pub(super) property: &'static PropertyEntry,
    /// Whether a period without a violation must be proven to hold. Beside a gap, that would change no verdict.
    pub(super) needs_pass: bool,
}

impl Periods<'_, '_> {
    /// The verdict on the results of an object within a period. Counterexamples refer to the whole history.
    /// `None` if they may only be due to what came before the period.
    fn within(&self, period: Period) -> Option<Verdict> {
        self.among(&self.object.1, period, self.check.query)
    }

    /// The same if only the operations at `indices` may reach into the period, and with other limits.
    pub(super) fn among(&self, indices: &[u32], period: Period, query: &Query<'_>) -> Option<Verdict> {
        let history = self.as_excerpt(excerpt(self.check.history, indices, period)?, period);
        let mut verdict = self.judge_excerpt(&history, query)?;
        let Verdict::Violated(found) = &mut verdict else { return Some(verdict) };

        // The other levels of a counter need a number for its start.
        let has_old_states = self.check.entry.holds_one_value() || self.check.entry.insertion().is_some();
        let allows_for_start =
            self.check.can_resume() && (self.property.id == linearizability::ENTRY.id || has_old_states);
        if !allows_for_start || self.inserts_again(period, &history) {
            return None;
        }
        found.truncate(1);
        found[0].partition = self.object.0.clone();
        renumber(&mut found[0], &history, indices);
        Some(verdict)
    }

    /// Gives the operations of one object within a period their recording.
    fn as_excerpt(&self, operations: History, period: Period) -> History {
        let whole = self.check.history.recording();
        operations.recorded(Recording {
            is_excerpt: true,
            since: period.since.or(whole.since),
            start_deadline: whole.start_deadline.filter(|_| period.since.is_none()),
            ..whole.of_keys([&self.object.0])
        })
    }

    fn judge_excerpt(&self, excerpt: &History, query: &Query<'_>) -> Option<Verdict> {
        let query = Query { model: Some(self.check.entry.id), options: &self.check.options, ..query.clone() };
        let part = self.check.again(excerpt, &query).ok()?;
        if !self.needs_pass && transactions::is_only_unproven(&part, self.property) {
            return None;
        }
        Some(part.brief_verdict(self.property, Allowed::OldStates))
    }

    /// Whether an excerpt inserts an element that was also inserted before it. Older elements are taken to be different.
    fn inserts_again(&self, period: Period, excerpt: &History) -> bool {
        let Some(since) = period.since else { return false };

        let whole = self.check.history;
        let inserted = (0..excerpt.len() as u32).filter_map(|index| younger::inserted(self.check, excerpt, index));
        let inserted: BTreeSet<Value> = inserted.collect();
        if inserted.is_empty() {
            return false;
        }

        let earlier = self.object.1.iter().filter(|&&index| has_ended(whole, index, since));
        earlier.filter_map(|&index| younger::inserted(self.check, whole, index)).any(|it| inserted.contains(&it))
    }

    /// An operation across the start of an excerpt counts as pending, so it explains its value long after it has returned. An
    /// object that holds is therefore checked again from the last such return on.
    pub(super) fn after_crossing(&self, verdict: Verdict) -> Verdict {
        let has_crossing = !self.check.history.recording().crossing.is_empty();
        if !has_crossing || self.property.time == TimeUse::None || !matches!(verdict, Verdict::Holds(_)) {
            return verdict;
        }

        let changes =
            self.object.1.iter().filter(|&&index| self.check.model.only_reads(self.check.history, index) == Ok(false));
        let last = changes.filter_map(|&index| crossing(self.check.history, index)).map(|end| end.ret).max();
        let Some(since) = last.map(|last| last.saturating_add(self.check.history.skew()).saturating_add(1)) else {
            return verdict;
        };

        let later = match self.check.custom {
            None => self.within(Period { since: Some(since), until: None }),
            Some(_) => self.pass_since(since),
        };
        match later {
            Some(Verdict::Holds(_)) => verdict,
            Some(later) if matches!(later, Verdict::Violated(_)) || later.limit().is_some() => later,
            _ if self.check.custom.is_none() && self.holds_as_returned() => verdict,
            _ => Verdict::Unknown(Cause::missing_data(CROSSING)),
        }
    }

    /// Whether an object holds if each operation across the start took effect before its return.
    fn holds_as_returned(&self) -> bool {
        let (history, mut builder) = (self.check.history, HistoryBuilder::new());
        for &index in &self.object.1 {
            builder.set_fields(history.fields(index as usize).clone());
            history.copy_to(&mut builder, index, |copy| {
                if let Some(Crossing { ret, output }) = crossing(history, index) {
                    (copy.ret, copy.completion) = (Some(copy.call.max(*ret)), Completion::Ok(output.clone()));
                }
            });
        }
        let returned = builder.finish().with_inferred_processes(|name| is_inferred(history, name));
        let returned = self.as_excerpt(returned, Period::default());
        matches!(self.judge_excerpt(&returned, self.check.query), Some(Verdict::Holds(_)))
    }

    /// The verdict on the results from a time on, if they hold. Operations keep their indices, by which a custom model may know them.
    fn pass_since(&self, since: i64) -> Option<Verdict> {
        let (key, indices) = self.object;
        let kept =
            Vec::from_iter(indices.iter().copied().filter(|&index| !has_ended(self.check.history, index, since)));
        let is_early = |index: &u32| self.check.history.time_ns(*index as usize).is_some_and(|(call, _)| call < since);
        let mut history = self.check.history.clone();
        history.forget_outcomes(kept.iter().copied().filter(is_early));

        let rest = self.check.variant(&history, vec![(key.clone(), kept)], self.check.model.clone());
        let verdict = rest.judge_with(self.property, &*rest.model, Shrink::Off, &self.check.query.budget).verdict;
        (!matches!(verdict, Verdict::Violated(_))).then_some(verdict)
    }
}

/// The end of an operation that counts as pending, because it began before the recording's period.
fn crossing(history: &History, index: u32) -> Option<&Crossing> {
    history.recording().crossing.get(&history.position(index as usize)?)
}

/// Whether an operation had returned before a time, whatever the clocks are.
fn has_ended(history: &History, index: u32, time: i64) -> bool {
    let ret = history.time_ns(index as usize).map_or(history.operation(index).ret, |(_, ret)| ret);
    crossing(history, index).map_or(ret, |end| end.ret).saturating_add(history.skew()) < time
}

fn is_inferred(history: &History, process: &str) -> bool {
    history.processes().find(process).is_some_and(|process| !history.orders_ties(process))
}

/// Some operations within a period. Positions are places in `indices`.
///
/// Operations after the period stay as pending ones if clocks differ so much that they may explain a result within it.
pub(super) fn excerpt(history: &History, indices: &[u32], period: Period) -> Option<History> {
    let latest_call = period.until.map_or(OPEN, |until| until.saturating_add(history.skew()));
    let mut builder = HistoryBuilder::new();
    for (position, &index) in (0..).zip(indices) {
        let op = history.operation(index);
        let (call, ret) = history.time_ns(index as usize).unwrap_or((op.call, op.ret));
        let placement = period.place(call, ret);
        if call > latest_call || period.since.is_some_and(|since| has_ended(history, index, since)) {
            continue;
        }

        let operation = Complete {
            process: history.processes().get(op.process),
            function: history.function(index as usize),
            key: op.key.clone(),
            input: op.input.clone(),
            call: op.call,
            ret: (op.ret != OPEN).then_some(op.ret),
            completion: match op.status {
                Status::Ok if placement != Placement::Inside => Completion::Info,
                Status::Ok => Completion::Ok(op.output.clone()),
                Status::Fail => Completion::Fail,
                Status::Info => Completion::Info,
            },
        };
        builder.set_position(position);
        builder.set_fields(history.fields(index as usize).clone());
        builder.operation(operation).ok()?;
    }
    Some(builder.finish().with_inferred_processes(|name| is_inferred(history, name)))
}

/// Gives the operations of a counterexample in an excerpt their original indices.
pub(super) fn renumber(example: &mut Counterexample, excerpt: &History, indices: &[u32]) {
    let restore = |index: &mut u32| *index = indices[excerpt.position(*index as usize).expect("it was set") as usize];
    example.operations.iter_mut().chain(&mut example.failed_at).for_each(restore);
    example.because.iter_mut().flat_map(|step| step.to.iter_mut().chain([&mut step.from])).for_each(restore);
    if let Some(conclusion) = &mut example.conclusion {
        restore(&mut conclusion.operation);
        conclusion.cited_mut().flatten().for_each(restore);
    }
}
