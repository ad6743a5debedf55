//! Compares the calls of two groups of traces.

use super::added_ids::AddedIds;
use super::calls::{CallKind, Calls, Group};
use super::covered::CoveredCalls;
use super::difference::{Difference, durations, errors, latency};
use super::number::Number;
use super::replaced_ids::ReplacedIds;
use super::siblings::spread_errors;
use crate::change::{self, CHANCE};
use causet_checkers::order::Sort;
use causet_report::outcome::{Aspect, CallChange, ChangeKind, Changes, Coverage, Doubt, Severity};
use causet_report::statistics::grouped;
use std::cmp::Reverse;
use std::collections::BTreeSet;

/// What changed from one group of traces to another, and how far the comparison covers the calls that count for the verdict.
pub fn covered_changes(
    base: &Calls,
    head: &Calls,
    fail_on: Option<Severity>,
    counts: &dyn Fn(&CallChange) -> bool,
) -> (Changes, Coverage) {
    let kinds: BTreeSet<&CallKind> = base.groups.keys().chain(head.groups.keys()).collect();
    let (inner, kinds): (Vec<&CallKind>, Vec<&CallKind>) = kinds.into_iter().partition(|call| call.is_inner);
    // Which inner spans there are, and how many, is up to the instrumentation. They do not affect what is said about calls.
    let inner: Vec<&CallKind> =
        inner.into_iter().filter(|of| base.groups.contains_key(of) && head.groups.contains_key(of)).collect();
    let [chance, inner_chance] =
        [kinds.len(), kinds.len() + inner.len()].map(|kinds| CHANCE / (3 * kinds.max(1)) as f64);

    let added_ids = AddedIds::new(&kinds, base, head, chance);
    let mut covered = CoveredCalls::new(base, head, &added_ids);
    let mut spread = spread_errors(kinds.iter().copied(), base, head, chance);

    let mut calls: Vec<CallChange> = Vec::new();
    for call in inner {
        let number = Number::in_traces(call, base, head) + Number::of_requests(call, base, head);
        let mut change = change(call, number, InContext::default(), base, head, inner_chance);
        if !call.work.is_empty() {
            change.name_work(&call.work);
        }
        if counts(&change) {
            covered.add(call, &change, inner_chance);
        }
        calls.push(change);
    }

    let by_name = grouped(kinds.into_iter().map(|call| ((&call.caller, &call.callee), call)));
    let number_of = |namesakes: &[&CallKind]| {
        let requests = Number::of_requests(namesakes[0], base, head);
        requests + namesakes.iter().map(|call| Number::in_traces(call, base, head)).sum()
    };
    let mut replaced_ids = ReplacedIds::default();
    by_name.iter().for_each(|(_, namesakes)| replaced_ids.add(namesakes, number_of(namesakes), [base, head]));

    let mut moved = None;
    for (_, namesakes) in by_name {
        let requests = Number::of_requests(namesakes[0], base, head);
        let together = number_of(&namesakes);
        let is_explained = added_ids.explains(namesakes[0], together, chance);
        calls.extend(namesakes.iter().map(|call| {
            let number = requests + Number::in_traces(call, base, head);
            // A statement that replaces another one is no change in the number of calls.
            let mut more = number.difference(chance).filter(|_| together.confirms(number, chance) && !is_explained);
            let would_fail = |more: &mut Difference| fail_on.is_some() && more.severity >= fail_on;
            let doubtful = more.take_if(|more| would_fail(more) && replaced_ids.may_explain(call, together, chance));
            let in_context = InContext { number: more, errors: spread.remove(call) };

            let mut change = change(call, number, in_context, base, head, chance);
            if namesakes.len() > 1 && !call.work.is_empty() {
                change.name_work(&call.work);
            }
            if counts(&change) {
                covered.add(call, &change, chance);
                moved = moved.or(doubtful.map(|_| *call));
            }
            change
        }));
    }
    calls.order_by(|a, b| {
        let rank = |change: &CallChange| (Reverse(change.severity.is_some()), change.changed.is_empty());
        rank(a).cmp(&rank(b)).then(b.weight.total_cmp(&a.weight))
    });
    let significant = calls.iter().filter(|call| !call.changed.is_empty()).count() as u64;

    let mut coverage = covered.finish(|before, after| {
        let differences = [errors(before, after, chance), latency(before, after, chance)];
        fail_on.is_some() && differences.iter().flatten().any(|difference| difference.severity >= fail_on)
    });
    if let Some(CallKind { callee, .. }) = moved {
        let reason = format!(
            "calls of {} `{}` have moved to similar names, unless these are one route",
            callee.service, callee.name
        );
        coverage.ask(Doubt::PossibleIds, 0, &reason);
    }
    (Changes { base: base.traces, head: head.traces, significant, calls, ..Changes::default() }, coverage)
}

/// What another mix of requests neither explains nor hides, from the differences without and with the same mix.
fn beyond_mix(plain: Option<Difference>, with_same_mix: Option<Difference>) -> Option<Difference> {
    let adjusted = with_same_mix?;
    match plain.filter(|plain| plain.severity.is_some() == adjusted.severity.is_some()) {
        // Between groups with the same mix, the two differ by chance.
        Some(plain) if 2.0 * adjusted.strength >= plain.strength => Some(plain),
        Some(_) => Some(adjusted),
        None => Some(adjusted).filter(|adjusted| adjusted.severity.is_some()),
    }
}

/// The differences of a kind of call that depend on other kinds.
#[derive(Default)]
struct InContext {
    number: Option<Difference>,
    errors: Option<Difference>,
}

fn change(
    call: &CallKind,
    number: Number,
    in_context: InContext,
    base: &Calls,
    head: &Calls,
    chance: f64,
) -> CallChange {
    let (before, after) = (base.groups.get(call), head.groups.get(call));
    let mut found = Vec::from_iter(in_context.number);
    let (mut effect, mut p_value) = (0.0, 1.0);
    if let Some((before, after)) = before.zip(after) {
        (effect, p_value) = change::cliffs_delta(durations([before, after]));
        let expected = before.is_mixed().then(|| before.with_mix_of(after));
        let [errors, mut latency] = [errors, latency].map(|compare| {
            let plain = compare(before, after, chance);
            match &expected {
                Some(expected) => beyond_mix(plain, compare(expected, after, chance)),
                None => plain,
            }
        });
        // Jobs wait by chance, and one long wait is that of all jobs behind it. The time of the jobs has an entry of its own.
        if let Some(wait) = latency.as_mut().filter(|wait| call.is_message && wait.severity == Some(Severity::Medium)) {
            wait.severity = Some(Severity::Low);
        }
        found.extend(errors.or(in_context.errors).into_iter().chain(latency));
    }
    let kind = match (before, after) {
        (None, _) => ChangeKind::New,
        (_, None) => ChangeKind::Vanished,
        _ => ChangeKind::Both,
    };
    let share = |calls: &Calls, group: Option<&Group>| {
        group.map_or(0.0, |group| group.stats.traces as f64) / calls.traces.traces.max(1) as f64
    };
    let strength = found.iter().map(|found| found.strength).fold(0.0, f64::max);
    let example = after.or(before).map(|group| match &group.failed {
        Some(failed) if found.iter().any(|found| found.aspect == Aspect::Errors) => failed.clone(),
        _ => group.slow.clone(),
    });
    CallChange {
        caller: call.caller.clone(),
        service: call.callee.service.clone(),
        operation: call.callee.name.clone(),
        kind,
        severity: found.iter().filter_map(|found| found.severity).max(),
        changed: found.iter().map(|found| found.aspect).collect(),
        calls_ratio: number.ratio(),
        weight: strength * share(base, before).max(share(head, after)).sqrt(),
        effect,
        p_value,
        base: before.map(|group| group.stats),
        head: after.map(|group| group.stats),
        example: example.unwrap_or_default(),
    }
}
