//! A period of a recording as a history of its own, whose objects start in an unknown state.

use super::excuses::{Admitted, weigh};
use super::{Prepared, Query};
use crate::history::{
    Complete, Completion, History, HistoryBuilder, OPEN, Period, Placement, Recording, Status, Value,
};
use crate::properties::{Object, PropertyEntry, TimeUse, linearizability};
use crate::verdict::{Counterexample, Verdict};
use std::collections::BTreeMap;

impl Prepared<'_> {
    /// The verdict on the results of an object within a period. Counterexamples refer to the whole history.
    pub(super) fn within(
        &self,
        (key, indices): &Object,
        period: Period,
        property: &'static PropertyEntry,
    ) -> Option<Verdict> {
        let whole = self.history.recording();
        let recording = Recording {
            is_excerpt: true,
            since: period.since.or(whole.since),
            start_deadline: whole.start_deadline.filter(|_| period.since.is_none()),
            ..whole.of_keys([key])
        };
        let history = excerpt(self.history, indices, period)?.recorded(recording);
        if self.inserts_again(indices, &history) {
            return None;
        }
        let query = Query { model: Some(self.entry.id), options: &self.options, ..self.query.clone() };

        let part = self.again(&history, &query).ok()?;
        let mut verdict = weigh(&part, property, part.settle(property), Admitted::OldStates, |outcome| outcome).verdict;
        if let Verdict::Violated(found) = &mut verdict {
            found.iter_mut().for_each(|example| renumber(example, &history, indices));
        }
        Some(verdict)
    }

    /// Whether an excerpt inserts an element that was also inserted before it. Older elements are taken to be different.
    fn inserts_again(&self, indices: &[u32], excerpt: &History) -> bool {
        let insertions = |history: &History, indices: &mut dyn Iterator<Item = u32>| {
            let mut counts: BTreeMap<Value, usize> = BTreeMap::new();
            indices
                .filter_map(|index| self.inserted(history, index))
                .for_each(|it| *counts.entry(it).or_default() += 1);
            counts
        };
        let all = insertions(self.history, &mut indices.iter().copied());
        insertions(excerpt, &mut (0..excerpt.len() as u32))
            .iter()
            .any(|(element, count)| all.get(element) > Some(count))
    }

    /// An operation across the start of an excerpt counts as pending, so it explains its value long after it has returned. An
    /// object that holds is therefore checked again from the last such return on.
    pub(super) fn after_crossing(
        &self,
        object: &Object,
        property: &'static PropertyEntry,
        verdict: Verdict,
    ) -> Verdict {
        let crossing = &self.history.recording().crossing;
        // The other levels of a counter need a number for its start.
        let has_old_states = self.has_single_values() || self.entry.insertion().is_some();
        let can_resume = self.can_resume() && (property.id == linearizability::ENTRY.id || has_old_states);
        if crossing.is_empty() || property.time == TimeUse::None || !can_resume || !matches!(verdict, Verdict::Holds(_))
        {
            return verdict;
        }

        let changes = object.1.iter().filter(|&&index| self.model.only_reads(self.history, index) == Ok(false));
        let last = changes.filter_map(|&index| crossing.get(&self.history.position(index as usize)?)).max();
        let since = last.map(|last| last.saturating_add(self.history.skew()).saturating_add(1));
        let later = since.and_then(|_| self.within(object, Period { since, until: None }, property));
        later.filter(|later| matches!(later, Verdict::Violated(_)) || later.limit().is_some()).unwrap_or(verdict)
    }
}

/// Some operations within a period. Positions are places in `indices`.
///
/// Operations after the period stay as pending ones: if clocks differ, they may explain a result within it.
pub(super) fn excerpt(history: &History, indices: &[u32], period: Period) -> Option<History> {
    let mut builder = HistoryBuilder::new();
    for (position, &index) in (0..).zip(indices) {
        let op = history.operation(index);
        let (call, ret) = history.time_ns(index as usize).unwrap_or((op.call, op.ret));
        let placement = period.place(call, ret);
        let crossing = history.position(index as usize).and_then(|it| history.recording().crossing.get(&it));
        if period.since.is_some_and(|since| crossing.unwrap_or(&ret).saturating_add(history.skew()) < since) {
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
    let is_inferred = |name: &str| history.processes().find(name).is_some_and(|process| !history.orders_ties(process));
    Some(builder.finish().with_inferred_processes(is_inferred))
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
