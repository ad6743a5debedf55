//! Known losses: a violation is unknown if operations that were lost during it could explain it.
//!
//! In `put 1, put 2, get → 1`, only a write that was lost between `put 2` and the read matters. Other objects than keys and
//! registers remember every change, and weaker levels let a read see old writes, so there any earlier loss matters.
//!
//! An operation that has no key and that the model lacks, such as a transaction or a flush, is as good as lost for each key.

use super::Prepared;
use super::partial::{extended, renumber};
use super::redis::ATOMIC;
use crate::Query;
use crate::history::{History, Loss, OPEN, Period, Recording, Status};
use crate::properties::PropertyEntry;
use crate::verdict::{Counterexample, Outcome, Verdict};
use std::collections::BTreeSet;

/// Each loss that explains a violation costs another check of the key. After so many, the key stays unknown.
const MAX_RESUMPTIONS: usize = 64;

/// Why a violation after an operation that has no key, and that the model lacks, is unknown.
pub(crate) fn unknown_change(function: &str) -> String {
    format!("the model has no `{function}`, which names no key and so may have changed any")
}

impl Prepared<'_> {
    /// The outcome if the history lacks the operations of its known losses.
    pub(super) fn unless_lost(&self, property: &'static PropertyEntry, mut outcome: Outcome) -> Outcome {
        let Verdict::Violated(examples) = &mut outcome.verdict else { return outcome };
        let recording = self.history.recording();
        if recording.losses.is_empty() && recording.losses_by_key.is_empty() {
            return outcome;
        }

        let mut excused = Vec::new();
        let mut reason = None;
        for example in examples {
            let Some(loss) = self.loss_during(property, example) else { continue };
            let earlier = self.violation_before(loss.from, property, example);
            match earlier.or_else(|| self.violation_after(loss, property, example)) {
                Some(unexplained) => *example = unexplained,
                None => {
                    excused.push(example.partition.clone());
                    reason.get_or_insert(&loss.reason);
                }
            }
        }

        let Some(reason) = reason else { return outcome };
        excused.sort();
        let advice = if recording.has_certain_losses { "" } else { "; `lenient` checks the rest" };
        outcome.excusing(&excused, &format!("{reason}, and a lost operation may explain a violation{advice}"))
    }

    /// The outcome if an operation without a key, which the model lacks, may have changed any key or given it a deadline.
    pub(super) fn unless_changed_unseen(&self, property: &'static PropertyEntry, mut outcome: Outcome) -> Outcome {
        let Verdict::Violated(examples) = &mut outcome.verdict else { return outcome };
        let Some(change) = self.first_unknown_change() else { return outcome };
        let history = self.history;
        let is_earlier =
            |&index: &u32| history.operation(index).status != Status::Ok || history.returned_before(index, change);

        let mut excused = Vec::new();
        for example in examples.iter_mut().filter(|example| !example.operations.iter().all(is_earlier)) {
            let call = history.time_ns(change as usize).map(|(call, _)| call);
            match call.and_then(|call| self.violation_before(call, property, example)) {
                Some(earlier) if earlier.operations.iter().all(is_earlier) => *example = earlier,
                _ => excused.push(example.partition.clone()),
            }
        }

        excused.sort();
        let reason = unknown_change(history.function(change as usize));
        outcome.excusing(&excused, &format!("{reason}; if it changes nothing, do not record it"))
    }

    /// The first operation without a key that the model lacks. A single object needs no such rule, since its own check sees it.
    fn first_unknown_change(&self) -> Option<u32> {
        if self.objects.len() < 2 || self.custom.is_some() {
            return None;
        }

        let history = self.history;
        let is_unknown = |&index: &u32| {
            history.operation(index).key.is_nil()
                && self.entry.function(history.function(index as usize)).is_none()
                && self.model.only_reads(history, index).is_err()
        };
        (0..history.len() as u32).filter(is_unknown).min_by_key(|&index| history.operation(index).call)
    }

    /// Whether a write makes all earlier operations on its key irrelevant.
    fn is_memoryless(&self, property: &PropertyEntry) -> bool {
        self.has_single_values() && property.id == "linearizable"
    }

    /// The first loss that overlaps a violation, which begins with the last write that completed before its reads.
    fn loss_during(&self, property: &PropertyEntry, example: &Counterexample) -> Option<&Loss> {
        let times = |index: u32| self.history.time_ns(index as usize).unwrap_or((i64::MIN, OPEN));
        let is_returned = |index: &u32| self.history.operation(*index).status == Status::Ok;
        let shown = || example.operations.iter().copied().filter(is_returned);
        let until = shown().map(|index| times(index).1).max().unwrap_or(OPEN);

        let mut from = i64::MIN;
        if self.is_memoryless(property) && example.engine != ATOMIC {
            let observations = || shown().filter(|&index| !self.overwrites(index));
            let first = observations().map(|index| times(index).0).min().unwrap_or(i64::MIN);
            let writes = self.operations_of(example).iter().copied().filter(is_returned);
            let last_write = writes.filter(|&index| times(index).1 < first && self.overwrites(index));
            from = last_write.map(|index| times(index).0).max().unwrap_or(i64::MIN);
        }

        let keys: BTreeSet<_> = example.operations.iter().map(|&index| &self.history.operation(index).key).collect();
        let losses = self.history.recording().losses_of(keys);
        losses.filter(|loss| loss.overlaps(from, until)).min_by_key(|loss| loss.until)
    }

    fn operations_of(&self, example: &Counterexample) -> &[u32] {
        let at = self.objects.binary_search_by(|(key, _)| key.cmp(&example.partition));
        at.map_or(&[], |at| &self.objects[at].1)
    }

    /// The history of a violated key with only the results within a period.
    fn excerpt(&self, example: &Counterexample, period: Period) -> Option<History> {
        let whole = self.history.recording();
        let losses =
            whole.losses_of([&example.partition]).filter(|loss| period.is_affected_by(loss)).cloned().collect();
        let recording = Recording {
            is_excerpt: true,
            start_deadline: whole.start_deadline.filter(|_| period.since.is_none()),
            losses,
            ..whole.of_keys([&example.partition])
        };
        Some(extended(self.history, &[], self.operations_of(example), period)?.recorded(recording))
    }

    /// A violation of the same key that was complete before a time. A counterexample need not be the one that ends first.
    fn violation_before(
        &self,
        time: i64,
        property: &'static PropertyEntry,
        example: &Counterexample,
    ) -> Option<Counterexample> {
        if !self.is_memoryless(property) {
            return None;
        }
        let indices = self.operations_of(example);
        let query = Query { model: Some(self.entry.id), options: &self.options, ..self.query.clone() };
        let first_return =
            indices.iter().filter_map(|&index| self.history.time_ns(index as usize)).map(|(_, ret)| ret).min()?;

        let mut until = time;
        for _ in 0..MAX_RESUMPTIONS {
            if until <= first_return {
                break;
            }

            let history = self.excerpt(example, Period { since: None, until: Some(until) })?;
            let prefix = self.again(&history, &query).ok()?;
            let Verdict::Violated(mut found) = prefix.settle(property).verdict else { return None };
            let mut earlier = found.swap_remove(0);
            match prefix.loss_during(property, &earlier) {
                Some(previous) if previous.from < until => until = previous.from,
                None => {
                    renumber(&mut earlier, &history, indices);
                    return Some(earlier);
                }
                Some(_) => break,
            }
        }
        None
    }

    /// A violation of the same key that no loss explains. After each loss, the key starts in an unknown state again.
    fn violation_after(
        &self,
        loss: &Loss,
        property: &'static PropertyEntry,
        example: &Counterexample,
    ) -> Option<Counterexample> {
        if !self.is_memoryless(property) {
            return None;
        }
        let indices = self.operations_of(example);
        let query = Query { model: Some(self.entry.id), options: &self.options, ..self.query.clone() };

        let mut since = loss.until.checked_add(1)?;
        for _ in 0..MAX_RESUMPTIONS {
            // One step passes all losses before the key's next operation.
            let times = indices.iter().filter_map(|&index| self.history.time_ns(index as usize));
            since = times.filter(|(_, ret)| (since..OPEN).contains(ret)).map(|(call, _)| call).min()?.max(since);

            // A write across the start counts as pending, so it explains its value long after it has returned.
            let pause = Some(self.next_pause_in_writes(indices, since)).filter(|pause| *pause > since);

            let history = self.excerpt(example, Period { since: Some(since), until: None })?;
            let rest = self.again(&history, &query).ok()?;
            let Verdict::Violated(mut found) = rest.settle(property).verdict else {
                since = pause?;
                continue;
            };
            let mut later = found.swap_remove(0);
            match rest.loss_during(property, &later) {
                Some(next) => {
                    if let Some(mut between) = rest.violation_before(next.from, property, &later) {
                        renumber(&mut between, &history, indices);
                        return Some(between);
                    }
                    since = pause.filter(|pause| *pause < next.from).or(next.until.checked_add(1))?;
                }
                None => {
                    renumber(&mut later, &history, indices);
                    return Some(later);
                }
            }
        }
        None
    }

    /// The first time from `since` on at which no completed write is running.
    fn next_pause_in_writes(&self, indices: &[u32], since: i64) -> i64 {
        let writes = indices
            .iter()
            .filter(|&&index| self.history.operation(index).status == Status::Ok && self.overwrites(index));
        let times: BTreeSet<(i64, i64)> = writes.filter_map(|&index| self.history.time_ns(index as usize)).collect();
        times
            .into_iter()
            .fold(since, |pause, (call, ret)| if call < pause { pause.max(ret.saturating_add(1)) } else { pause })
    }
}
