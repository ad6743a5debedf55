//! Judges a segment with the ordinary checker. A pass always covers all of its operations.
//!
//! The writes that a window lacks are known losses, like any other. But they can explain only the reads of certain values, so a
//! violation stands if it needs none of those. Otherwise, one overflow would hide every later violation of a weaker level.

use super::{Judging, Window};
use crate::history::{Loss, OPEN, Recording, Status, Value};
use crate::online::operation::LiveOperation;
use crate::online::reporter::Reporter;
use crate::online::segment::{Segment, history};
use crate::query::EARLIER;
use std::collections::BTreeSet;

/// The verdict on a segment.
pub(super) enum Judgment<R> {
    Holds(R),
    /// With the time at which the violation ended.
    Violated(R, i64),
    /// With the reason, if the reporter gives one.
    Undecided(Option<R>, Option<String>),
}

/// Writes that a window lacks, and that can explain only some results.
struct MissingWrites {
    loss: Loss,
    /// For each operation that is checked: whether it may have seen one of them.
    dependents: Vec<bool>,
}

impl Window {
    /// Checks operations from the start of a segment on.
    pub(super) fn check<'a, R: Reporter>(
        &self,
        segment: &Segment,
        operations: impl Iterator<Item = &'a LiveOperation>,
        judging: &Judging<'_, R>,
    ) -> Judgment<R::Report> {
        let operations: Vec<&LiveOperation> = operations.collect();
        let judgment = self.run_checker(segment, &operations, &[], judging);
        let needs_old_state = matches!(&judgment, Judgment::Undecided(_, Some(reason)) if reason.contains(EARLIER));
        if !matches!(judgment, Judgment::Violated(..)) && !needs_old_state {
            return judgment;
        }

        let missing = [self.unseen_writes(&operations, judging), self.forgotten_writes(segment, &operations, judging)];
        let missing: Vec<_> = missing.into_iter().flatten().filter(|it| it.dependents.contains(&true)).collect();
        if missing.is_empty() {
            return judgment;
        }
        // To the checker, a write that the window lacks is one from before the traces.
        if let Judgment::Undecided(report, reason) = judgment {
            return Judgment::Undecided(report, reason.map(|reason| reason.replace(EARLIER, &missing[0].loss.reason)));
        }

        let excused = match self.run_checker(segment, &operations, &missing, judging) {
            violated @ Judgment::Violated(..) => return violated,
            // A reporter need not tell an unknown verdict from a pass.
            Judgment::Holds(report) => Judgment::Undecided(Some(report), None),
            undecided @ Judgment::Undecided(..) => undecided,
        };
        self.independent_violation(segment, &operations, &missing, judging).unwrap_or(excused)
    }

    /// A violation among the operations that no missing write can explain.
    fn independent_violation<R: Reporter>(
        &self,
        segment: &Segment,
        operations: &[&LiveOperation],
        missing: &[MissingWrites],
        judging: &Judging<'_, R>,
    ) -> Option<Judgment<R::Report>> {
        let mut independent = Vec::new();
        for (at, &operation) in operations.iter().enumerate() {
            if !missing.iter().any(|writes| writes.dependents[at]) {
                independent.push(operation);
            } else if operation.may_change() {
                // Whatever follows may depend on this one in turn.
                return None;
            }
        }
        Some(self.run_checker(segment, &independent, &[], judging)).filter(|it| matches!(it, Judgment::Violated(..)))
    }

    /// The loss at the start. Only a value without a recorded write shows that the system ran before.
    fn unseen_writes<R: Reporter>(
        &self,
        operations: &[&LiveOperation],
        judging: &Judging<'_, R>,
    ) -> Option<MissingWrites> {
        let known = judging.may_lack_first_writes.then(|| self.known_values())?;
        let dependents = operations.iter().map(|operation| {
            operation.found().is_some_and(|value| self.has_appends || !value.is_nil() && !known.contains(value))
        });

        let until = self.early_until.unwrap_or(i64::MIN);
        let loss = Loss::new(i64::MIN, until, "the live check lacks the first writes of a key");
        Some(MissingWrites { loss, dependents: dependents.collect() })
    }

    /// The loss of the writes that were not carried into a segment, if reads may be stale.
    fn forgotten_writes<R: Reporter>(
        &self,
        segment: &Segment,
        operations: &[&LiveOperation],
        judging: &Judging<'_, R>,
    ) -> Option<MissingWrites> {
        let cut = segment.carried.cut.filter(|_| !judging.is_strict)?;
        let rewrites = segment.carried.operations.iter().filter(|it| judging.uses_real_time && it.has_returned());
        let rewritten: BTreeSet<&Value> = rewrites.filter_map(LiveOperation::written).collect();

        let dependents = operations.iter().map(|operation| match operation.found() {
            Some(value) => self.has_appends || self.forgotten_values.contains(value, cut) && !rewritten.contains(value),
            None => operation.status != Status::Fail && !operation.is_blind_write(),
        });
        let loss = Loss::new(i64::MIN, cut, "the live check has forgotten old writes");
        Some(MissingWrites { loss, dependents: dependents.collect() })
    }

    fn run_checker<R: Reporter>(
        &self,
        segment: &Segment,
        operations: &[&LiveOperation],
        missing: &[MissingWrites],
        judging: &Judging<'_, R>,
    ) -> Judgment<R::Report> {
        let own = self.doubts.iter().chain(missing.iter().map(|writes| &writes.loss));
        let losses = judging.losses.iter().copied().flatten().chain(own);
        let is_recent = |loss: &&Loss| Some(loss.until.saturating_add(judging.skew)) >= segment.carried.last_put;
        let losses: Vec<Loss> = losses.filter(|loss| !judging.is_strict || is_recent(loss)).cloned().collect();

        let judgment = self.ask_reporter(segment, operations, losses.clone(), judging);
        let Judgment::Violated(report, end) = &judgment else { return judgment };
        let from = operations.iter().map(|it| it.call).min().filter(|_| judging.is_strict).unwrap_or(i64::MIN);
        let Some(loss) = losses.into_iter().find(|loss| loss.overlaps(from, *end)) else { return judgment };

        // A reporter with a checker of its own may ignore losses. It does if even the loss of everything excuses nothing.
        let everything = Loss { from: i64::MIN, until: OPEN, ..loss };
        if matches!(self.ask_reporter(segment, operations, vec![everything], judging), Judgment::Violated(..)) {
            return Judgment::Undecided(judging.reporter.retraction(report).map(|(.., correction)| correction), None);
        }
        judgment
    }

    fn ask_reporter<R: Reporter>(
        &self,
        segment: &Segment,
        operations: &[&LiveOperation],
        losses: Vec<Loss>,
        judging: &Judging<'_, R>,
    ) -> Judgment<R::Report> {
        let on_hosts = operations.iter().filter(|_| judging.doubts_clocks);
        let recording = Recording {
            is_excerpt: segment.carried.cut.is_some() || !judging.is_start_stated,
            is_cache: self.is_in_cache(),
            start_deadline: segment.carried.deadline,
            has_certain_losses: self.is_in_cache(),
            evicts: self.evicts,
            hosts: on_hosts.filter_map(|it| Some((it.process.clone(), it.host.clone()?))).collect(),
            has_private_values: judging.has_private_values,
            losses,
            ..Recording::default()
        };
        let history = history(judging.key, operations.iter().copied());

        let report = match judging.reporter.check(judging.key, history.recorded(recording)) {
            Ok(report) => report,
            Err(reason) => return Judgment::Undecided(None, Some(reason)),
        };
        match (judging.reporter.retraction(&report), judging.reporter.undecided(&report)) {
            (Some((_, end, _)), _) => Judgment::Violated(report, end),
            (None, Some(reason)) => Judgment::Undecided(Some(report), Some(reason)),
            (None, None) => Judgment::Holds(report),
        }
    }
}
