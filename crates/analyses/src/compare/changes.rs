//! Compares the calls of two groups of traces.

use super::calls::{CallKind, Calls, Group};
use super::covered::CoveredCalls;
use crate::change::{self, CHANCE, Durations, LOW_SLOWDOWN, MAX_WEIGHT, Slowdown, severity_of_failures, shares_differ};
use crate::outcome::{Aspect, CallChange, ChangeKind, Changes, Coverage, Severity};
use crate::statistics::{grouped, two_sided};
use causet_checkers::order::Sort;
use std::cmp::Reverse;
use std::collections::BTreeSet;

/// What changed from one group of traces to another.
pub fn changes(base: &Calls, head: &Calls) -> Changes {
    covered_changes(base, head, None, &|_| true).0
}

/// All changes, and how far the comparison covers the calls that count for the verdict.
#[doc(hidden)]
pub fn covered_changes(
    base: &Calls,
    head: &Calls,
    fail_on: Option<Severity>,
    counts: &dyn Fn(&CallChange) -> bool,
) -> (Changes, Coverage) {
    let mut covered = CoveredCalls::new(base, head);
    let kinds: BTreeSet<&CallKind> = base.groups.keys().chain(head.groups.keys()).collect();
    let (inner, kinds): (Vec<&CallKind>, Vec<&CallKind>) = kinds.into_iter().partition(|call| call.is_inner);
    // Which inner spans there are, and how many, is up to the instrumentation. They do not affect what is said about calls.
    let inner: Vec<&CallKind> =
        inner.into_iter().filter(|of| base.groups.contains_key(of) && head.groups.contains_key(of)).collect();
    let [chance, inner_chance] =
        [kinds.len(), kinds.len() + inner.len()].map(|kinds| CHANCE / (3 * kinds.max(1)) as f64);
    let mut calls: Vec<CallChange> = Vec::new();
    for call in inner {
        let mut change = change(call, (number(&[call], base, head, inner_chance).0, None), base, head, inner_chance);
        if !call.work.is_empty() {
            change.name_work(&call.work);
        }
        if counts(&change) {
            covered.add(call, &change, inner_chance);
        }
        calls.push(change);
    }
    for (_, namesakes) in grouped(kinds.into_iter().map(|call| ((&call.caller, &call.callee), call))) {
        let together = number(&namesakes, base, head, chance);
        calls.extend(namesakes.iter().map(|call| {
            let (ratio, more) = number(&[call], base, head, chance);
            // A statement that replaces another one is no change in the number of calls.
            let more = more.filter(|_| together.1.is_some() && (together.0 > 1.0) == (ratio > 1.0));
            let mut change = change(call, (ratio, more), base, head, chance);
            if namesakes.len() > 1 && !call.work.is_empty() {
                change.name_work(&call.work);
            }
            if counts(&change) {
                covered.add(call, &change, chance);
            }
            change
        }));
    }
    calls.order_by(|a, b| {
        let rank = |change: &CallChange| (Reverse(change.severity.is_some()), change.changed.is_empty());
        rank(a).cmp(&rank(b)).then(b.weight.total_cmp(&a.weight))
    });
    let significant = calls.iter().filter(|call| !call.changed.is_empty()).count() as u64;

    let coverage = covered.finish(|before, after| {
        let differences = [errors(before, after, chance), latency(before, after, chance)];
        fail_on.is_some() && differences.iter().flatten().any(|difference| difference.severity >= fail_on)
    });
    (Changes { base: base.traces, head: head.traces, significant, calls, ..Changes::default() }, coverage)
}

/// A significant difference.
struct Difference {
    aspect: Aspect,
    /// In powers of e.
    strength: f64,
    /// Nothing if it is an improvement.
    severity: Option<Severity>,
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

fn change(
    call: &CallKind,
    (calls_ratio, more): (f64, Option<Difference>),
    base: &Calls,
    head: &Calls,
    chance: f64,
) -> CallChange {
    let (before, after) = (base.groups.get(call), head.groups.get(call));
    let mut found: Vec<Difference> = more.into_iter().collect();
    let (mut effect, mut p_value) = (0.0, 1.0);
    if let Some((before, after)) = before.zip(after) {
        (effect, p_value) = change::cliffs_delta(durations([before, after]));
        let expected = before.is_mixed().then(|| before.with_mix_of(after));
        for compare in [errors, latency] {
            let plain = compare(before, after, chance);
            found.extend(match &expected {
                Some(expected) => beyond_mix(plain, compare(expected, after, chance)),
                None => plain,
            });
        }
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
        calls_ratio,
        weight: strength * share(base, before).max(share(head, after)).sqrt(),
        effect,
        p_value,
        base: before.map(|group| group.stats),
        head: after.map(|group| group.stats),
        example: example.unwrap_or_default(),
    }
}

/// The number of calls relative to the expected number, and the difference if it is significant. What is expected follows from the
/// operations with which the traces begin, so that other requests are no change of the system. Operations that begin no
/// trace of one group are not compared. The kinds differ only in their work.
fn number(namesakes: &[&CallKind], base: &Calls, head: &Calls, chance: f64) -> (f64, Option<Difference>) {
    let (mut expected, mut observed, mut variance) = (0.0, 0.0, 1.0);
    let call = namesakes[0];
    let [old, new] =
        [base, head].map(|calls| namesakes.iter().filter_map(|call| calls.groups.get(*call)).collect::<Vec<_>>());
    let roots = old.iter().chain(&new).flat_map(|group| group.by_root.keys());
    for root in roots.collect::<BTreeSet<_>>() {
        let (Some(&known), Some(&traces)) = (base.roots.get(root), head.roots.get(root)) else { continue };
        let (traces, known) = (traces as f64, known as f64);
        // The sum of the calls, and the variance of their number in a trace.
        let tally = |groups: &[&Group], traces: f64| {
            groups.iter().filter_map(|group| group.by_root.get(root)).fold((0.0, 0.0), |(sum, spread), of| {
                (sum + of.sum, spread + (of.squares / traces - (of.sum / traces).powi(2)).max(0.0))
            })
        };
        let [(before, spread_before), (after, spread_after)] = [tally(&old, known), tally(&new, traces)];
        expected += before / known * traces;
        observed += after;
        variance += traces * traces * spread_before / known + traces * spread_after;
    }
    if call.caller.is_none() && !(base.roots.contains_key(&call.callee) && head.roots.contains_key(&call.callee)) {
        // Requests that only one group has: compared by their share of all traces.
        let [old, new] = [base, head].map(|calls| calls.roots.get(&call.callee).map_or(0.0, |traces| *traces as f64));
        let (before, after) = (base.traces.traces.max(1) as f64, head.traces.traces as f64);
        expected += old / before * after;
        observed += new;
        variance += (old + new) * (after / before).max(1.0);
    }
    let strength = ((observed + 0.5) / (expected + 0.5)).ln().clamp(-MAX_WEIGHT, MAX_WEIGHT);
    let is_significant = two_sided((observed - expected) / variance.sqrt()) < chance;
    let matters = strength.abs() >= LOW_SLOWDOWN.ln();
    let difference = (is_significant && matters).then(|| Difference {
        aspect: Aspect::Calls,
        strength: strength.abs(),
        severity: Some(severity_of_number(strength)),
    });
    ((observed + 0.5) / (expected + 0.5), difference)
}

/// By the logarithm of the factor. Missing calls are a better sign of a failure than additional ones.
pub(super) fn severity_of_number(strength: f64) -> Severity {
    match strength {
        ..-2.0 => Severity::High,
        ..-0.6 | 2.0.. => Severity::Medium,
        _ => Severity::Low,
    }
}

/// Whether the share of failed calls differs.
fn errors(before: &Group, after: &Group, chance: f64) -> Option<Difference> {
    let (old, new) = (before.stats.error_rate(), after.stats.error_rate());
    let is_significant = shares_differ([(old, before.stats.traces), (new, after.stats.traces)], chance);
    is_significant.then(|| Difference {
        aspect: Aspect::Errors,
        strength: MAX_WEIGHT * (new - old).abs(),
        severity: (new > old).then(|| severity_of_failures(new - old)),
    })
}

fn durations(groups: [&Group; 2]) -> [Durations<'_>; 2] {
    groups.map(|group| Durations { ascending_ns: &group.durations, requests: group.stats.traces })
}

fn latency(before: &Group, after: &Group, chance: f64) -> Option<Difference> {
    let change = change::latency(durations([before, after]), chance)?;
    Some(Difference {
        aspect: Aspect::Latency,
        strength: Slowdown::of_ms(change.ms).ln().abs(),
        severity: change.severity(),
    })
}
