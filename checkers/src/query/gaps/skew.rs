//! A small difference between the clocks of hosts that no call compares.
//!
//! An operation takes less time than clocks usually differ by, so timestamps alone would accuse a correct server. Reports call a
//! violation that skew explains unknown, but keep its counterexample, so that baselines and suppressions still know it.

use super::outdated::is_outdated_read;
use super::{Allowed, Answer, Case, Gap, GapKind, is_memoryless, recorded_times};
use crate::budget::{Budget, Shrink};
use crate::history::commands::{PLAUSIBLE_SKEW_NANOS, SKEW_STEP, SKEW_SUSPECTED};
use crate::history::{Completion, History, HistoryBuilder, OPEN, Period, Placement, Recording, Value};
use crate::properties::{TimeUse, linearizability};
use crate::query::rounds::{AFTER_VIOLATION, easy_steps};
use crate::query::{Query, Surroundings};
use crate::verdict::{CauseKind, Verdict};
use std::cell::OnceCell;
use std::collections::BTreeSet;
use std::sync::Arc;

/// The steps that all violated keys share, if that is more than an easy search needs.
const SHARED_STEPS: u64 = AFTER_VIOLATION / 4;

pub(super) struct SkewedClocks<'s> {
    surroundings: Option<&'s dyn Surroundings>,
    clocks: OnceCell<HostClocks>,
}

/// By process: the host whose clock stands for its own, if that is known.
struct HostClocks(Vec<Option<Arc<str>>>);

impl HostClocks {
    fn are_several(&self) -> bool {
        let mut named = self.0.iter().flatten();
        named.next().is_some_and(|first| named.any(|host| host != first))
    }

    fn of(&self, history: &History, index: u32) -> &str {
        self.0[history.operation(index).process as usize].as_deref().unwrap_or_default()
    }
}

/// Hosts that calls compare count as one, since [`super::offsets`] has allowed for them. A cache records no such calls.
fn clocks(history: &History, surroundings: Option<&dyn Surroundings>) -> HostClocks {
    HostClocks(match surroundings.filter(|_| !history.has_commands()) {
        Some(surroundings) => surroundings.compared_hosts(history),
        None => history.processes().iter().map(|process| history.recording().hosts.get(process).cloned()).collect(),
    })
}

impl<'s> SkewedClocks<'s> {
    pub(super) fn new(surroundings: Option<&'s dyn Surroundings>) -> Self {
        Self { surroundings, clocks: OnceCell::new() }
    }
}

impl GapKind for SkewedClocks<'_> {
    fn id(&self) -> &'static str {
        SKEW_STEP
    }

    fn sentence(&self, _: &Case<'_, '_>) -> String {
        SKEW_SUSPECTED.to_owned()
    }

    fn keeps_counterexample(&self) -> bool {
        true
    }

    fn ask(&self, case: &Case<'_, '_>) -> Answer {
        let Case { check, example, .. } = *case;
        let history = check.history;
        if case.property.time == TimeUse::None || !history.has_several_hosts() {
            return Answer::DoesNotApply;
        }
        let clocks = self.clocks.get_or_init(|| clocks(history, self.surroundings));
        if !clocks.are_several() {
            return Answer::DoesNotApply;
        }

        let is_memoryless = is_memoryless(check, case.property);
        if is_memoryless && is_outdated_read(case, PLAUSIBLE_SKEW_NANOS) {
            return Answer::Remains(example.clone());
        }

        // A period will do only if it shows the violation: otherwise it would hold whatever the clocks are.
        let of_operations = example.operations.iter().map(|&index| &history.operation(index).key);
        let mut keys: BTreeSet<&Value> = of_operations.chain([&example.partition]).collect();
        keys.retain(|key| !check.operations_on(key).is_empty());
        let is_resumable = keys.len() == 1 && check.can_resume() && case.property.id == linearizability::ENTRY.id;
        let own = is_resumable.then(|| by_host(case, clocks, &keys, period(case, is_memoryless)));
        let is_violated = |history: &History| matches!(verdict(case, history), Some(Verdict::Violated(_)));

        // Other objects remember what came before the period, so it can only confirm their violations.
        let is_confirmed = |own: &History| is_violated(&own.with_uncertain_clocks(PLAUSIBLE_SKEW_NANOS));
        if !is_memoryless && own.as_ref().is_some_and(is_confirmed) {
            return Answer::Remains(example.clone());
        }

        let own = own.filter(|own| is_memoryless && is_violated(own));
        let by_host = match own {
            Some(own) => own,
            // A custom model may know operations by their indices.
            None if check.custom.is_some() => history.clone(),
            None => by_host(case, clocks, &keys, case.part),
        };
        if by_host.processes().len() < 2 {
            return Answer::DoesNotApply;
        }

        match verdict(case, &by_host.with_uncertain_clocks(PLAUSIBLE_SKEW_NANOS)) {
            Some(Verdict::Violated(_)) => Answer::Remains(example.clone()),
            Some(Verdict::Unknown(cause)) if cause.kind == CauseKind::Unsupported => Answer::DoesNotApply,
            Some(Verdict::Unknown(limit)) if limit.kind != CauseKind::MissingData => Answer::Undecided(limit),
            Some(_) => {
                let end = case.end(recorded_times);
                Answer::Explains(Gap { from: end, until: end })
            }
            None => Answer::DoesNotApply,
        }
    }
}

/// The period of a counterexample, widened by the skew and to the ends of the operations that overlap it.
fn period(case: &Case<'_, '_>, is_memoryless: bool) -> Period {
    let indices = case.check.operations_on(&case.example.partition);
    let start = match is_memoryless {
        true => case.start(indices, recorded_times, PLAUSIBLE_SKEW_NANOS),
        false => case.results().map(|index| recorded_times(case.check.history, index).0).min(),
    };
    let since = start.map(|start| start.saturating_sub(PLAUSIBLE_SKEW_NANOS));
    let until = case.end(recorded_times).saturating_add(PLAUSIBLE_SKEW_NANOS);

    let times = indices.iter().map(|&index| recorded_times(case.check.history, index));
    let overlapping = times.filter(|(call, ret)| *call <= until && (since.unwrap_or(i64::MIN)..OPEN).contains(ret));
    let first_call = overlapping.clone().map(|(call, _)| call).min();
    let last_return = overlapping.map(|(_, ret)| ret).max();
    Period { since: since.min(first_call).max(case.part.since), until: last_return.map(|ret| ret + 1) }
}

/// The operations on some keys, with a process for each host: the processes of a host share its clock, and so keep their order.
///
/// Operations that only the skew may bring into the period count as pending.
fn by_host(case: &Case<'_, '_>, clocks: &HostClocks, keys: &BTreeSet<&Value>, period: Period) -> History {
    let history = case.check.history;
    let whole = history.recording();
    let reach = Period {
        since: period.since.map(|since| since.saturating_sub(PLAUSIBLE_SKEW_NANOS)),
        until: period.until.map(|until| until.saturating_add(PLAUSIBLE_SKEW_NANOS)),
    };

    let mut builder = HistoryBuilder::new();
    for &index in keys.iter().flat_map(|key| case.check.operations_on(key)) {
        let (call, ret) = recorded_times(history, index);
        if reach.place(call, ret) == Placement::Outside {
            continue;
        }
        builder.set_fields(history.fields(index as usize).clone());
        history.copy_to(&mut builder, index, |copy| {
            copy.process = clocks.of(history, index);
            if period.place(call, ret) != Placement::Inside {
                copy.completion = Completion::Info;
            }
        });
    }

    let recording = Recording {
        is_excerpt: whole.is_excerpt || period.since.is_some(),
        since: whole.since.filter(|&since| Some(since) >= reach.since),
        crossing: Arc::clone(&whole.crossing),
        start_deadline: whole.start_deadline.filter(|_| period.since.is_none()),
        losses: whole.losses_of(keys.iter().copied()).filter(|loss| period.is_affected_by(loss)).cloned().collect(),
        ..whole.of_keys(keys.iter().copied())
    };
    builder.finish().with_inferred_processes(|_| true).recorded(recording)
}

/// The verdict on a copy of some operations, after the other gaps.
fn verdict(case: &Case<'_, '_>, history: &History) -> Option<Verdict> {
    let given = case.check.query;
    // Under 100 ms of skew, a busy object has too many orders to try. Only the fast methods are likely to find a violation there.
    let share = SHARED_STEPS / case.outcome.violated.len().max(1) as u64;
    let steps = if history.has_commands() { AFTER_VIOLATION } else { easy_steps(history.len()).max(share) };
    let budget = Budget { steps: given.budget.steps.or(Some(steps)), ..given.budget.clone() };
    // The other gaps are asked about the counterexample, and explain less if it is small.
    let has_gaps = history.has_commands() || !history.recording().losses.is_empty();
    let shrink = if has_gaps { Shrink::Auto } else { Shrink::Off };
    let query = Query { model: Some(case.check.entry.id), shrink, budget, ..given.clone() };

    let check = case.check.again(history, &query).ok()?;
    Some(check.brief_verdict(case.property, Allowed::AllButSkew(None)))
}
