//! Compares the calls of two groups of traces.

use super::calls::{CallKind, Calls, Group};
use crate::outcome::{Aspect, CallChange, ChangeKind, Changes, Severity};
use crate::statistics::{chance_of_rise, dominance, two_sided};
use causet_checkers::order::Sort;
use std::cmp::Reverse;
use std::collections::BTreeSet;

/// The probability of reporting any change between groups that do not differ.
const CHANCE: f64 = 0.01;
/// The least Cliff's delta that is not negligible (Romano et al., 2006).
const NEGLIGIBLE: f64 = 0.147;
/// Durations must change by this factor to be reported …
const FACTOR: f64 = 1.1;
/// … and differences far below this many nanoseconds do not matter.
const UNIT: f64 = 500_000.0;
/// A factor of e⁴ ≈ 55 is as strong as a change gets.
const MOST: f64 = 4.0;
/// Traces that base and head need to show that only slow calls became slower: of fewer, the 95th percentile is unknown.
const TAIL: [u64; 2] = [40, 20];
/// Calls that take so many times as long as the usual 95th percentile are outliers, which matter if there is another one in
/// a hundred calls.
const FAR: f64 = 3.0;
const FEW: f64 = 0.01;
/// Factors and differences from which a change is medium, high and critical.
const SLOWER: [f64; 3] = [1.5, 3.0, 10.0];
const FAILING: [f64; 3] = [0.05, 0.5, 0.9];

/// What changed from one group of traces to another.
pub fn changes(base: &Calls, head: &Calls) -> Changes {
    let kinds: BTreeSet<&CallKind> = base.groups.keys().chain(head.groups.keys()).collect();
    let chance = CHANCE / (3 * kinds.len().max(1)) as f64;
    let mut calls: Vec<CallChange> = kinds.into_iter().map(|call| change(call, base, head, chance)).collect();
    calls.order_by(|a, b| {
        let rank = |change: &CallChange| (Reverse(change.severity.is_some()), change.changed.is_empty());
        rank(a).cmp(&rank(b)).then(b.weight.total_cmp(&a.weight))
    });
    let significant = calls.iter().filter(|call| !call.changed.is_empty()).count() as u64;
    Changes { base: base.traces, head: head.traces, significant, calls, ..Changes::default() }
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

fn change(call: &CallKind, base: &Calls, head: &Calls, chance: f64) -> CallChange {
    let (before, after) = (base.groups.get(call), head.groups.get(call));
    let (calls_ratio, more) = number(call, base, head, chance);
    let mut found: Vec<Difference> = more.into_iter().collect();
    let (mut effect, mut p_value) = (0.0, 1.0);
    if let Some((before, after)) = before.zip(after) {
        (effect, p_value) = shift(before, after);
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
/// trace of one group are not compared.
fn number(call: &CallKind, base: &Calls, head: &Calls, chance: f64) -> (f64, Option<Difference>) {
    let (mut expected, mut observed, mut variance) = (0.0, 0.0, 1.0);
    let roots =
        [base, head].into_iter().filter_map(|calls| calls.groups.get(call)).flat_map(|group| group.by_root.keys());
    for root in roots.collect::<BTreeSet<_>>() {
        let (Some(&known), Some(&traces)) = (base.roots.get(root), head.roots.get(root)) else { continue };
        let (traces, known) = (traces as f64, known as f64);
        let per_trace = |calls: &Calls| {
            calls.groups.get(call).and_then(|group| group.by_root.get(root)).copied().unwrap_or_default()
        };
        let (before, after) = (per_trace(base), per_trace(head));
        let spread = |sum: f64, squares: f64, traces: f64| (squares / traces - (sum / traces).powi(2)).max(0.0);
        expected += before.sum / known * traces;
        observed += after.sum;
        variance += traces * traces * spread(before.sum, before.squares, known) / known
            + traces * spread(after.sum, after.squares, traces);
    }
    if call.caller.is_none() && !(base.roots.contains_key(&call.callee) && head.roots.contains_key(&call.callee)) {
        // Requests that only one group has: compared by their share of all traces.
        let [old, new] = [base, head].map(|calls| calls.roots.get(&call.callee).map_or(0.0, |traces| *traces as f64));
        let (before, after) = (base.traces.traces.max(1) as f64, head.traces.traces as f64);
        expected += old / before * after;
        observed += new;
        variance += (old + new) * (after / before).max(1.0);
    }
    let strength = ratio(observed, expected, 0.5);
    let is_significant = two_sided((observed - expected) / variance.sqrt()) < chance;
    let matters = strength.abs() >= FACTOR.ln();
    let difference = (is_significant && matters).then(|| {
        // Missing calls are a better sign of a failure than additional ones.
        let severity = match strength {
            ..-2.0 => Severity::High,
            ..-0.6 => Severity::Medium,
            2.0.. => Severity::Medium,
            _ => Severity::Low,
        };
        Difference { aspect: Aspect::Calls, strength: strength.abs(), severity: Some(severity) }
    });
    ((observed + 0.5) / (expected + 0.5), difference)
}

/// Whether the share of failed calls differs.
fn errors(before: &Group, after: &Group, chance: f64) -> Option<Difference> {
    let (old, new) = (before.stats.error_rate(), after.stats.error_rate());
    let is_significant = differs([(before, old), (after, new)], chance);
    is_significant.then(|| Difference {
        aspect: Aspect::Errors,
        strength: MOST * (new - old).abs(),
        severity: (new > old).then(|| graded(new - old, FAILING)),
    })
}

/// Whether two shares of calls differ by more than chance. The calls of a trace are not independent, so the size of each
/// sample is its number of traces.
fn differs(shares: [(&Group, f64); 2], chance: f64) -> bool {
    let [old, new] =
        shares.map(|(group, share)| ((share * group.stats.traces as f64).round() as u64, group.stats.traces));
    2.0 * chance_of_rise(old, new).min(chance_of_rise(new, old)) < chance
}

/// Cliff's delta of the durations, and the probability of such a value by chance.
fn shift(before: &Group, after: &Group) -> (f64, f64) {
    let delta = dominance(&before.durations, &after.durations);
    let [n, m] = [before, after].map(|group| group.stats.traces as f64);
    (delta, two_sided(delta / ((n + m + 1.0) / (3.0 * n * m)).sqrt()))
}

/// Whether most calls take longer or shorter, or at least the slow ones, or more of them very long.
fn latency(before: &Group, after: &Group, chance: f64) -> Option<Difference> {
    let (effect, p_value) = shift(before, after);
    let factor = |old: u64, new: u64| ratio(new as f64, old as f64, UNIT);
    let body = factor(before.stats.p50_ns, after.stats.p50_ns);
    let of_most = p_value < chance && effect.abs() >= NEGLIGIBLE && body.abs() >= FACTOR.ln() && body * effect > 0.0;
    // Calls above the old 95th percentile: one in twenty, if nothing changed.
    let limit = before.stats.p95_ns;
    let above = |group: &Group, limit: u64| {
        let slow = group.durations.len() - group.durations.partition_point(|ns| *ns <= limit);
        slow as f64 / group.durations.len().max(1) as f64
    };
    let is_more = |old: f64, new: f64| new > old && differs([(before, old), (after, new)], chance);
    let is_known = before.stats.traces >= TAIL[0] && after.stats.traces >= TAIL[1];
    let tail = factor(before.stats.p95_ns, after.stats.p95_ns);
    let (old, new) = (above(before, limit), above(after, limit));
    let of_slow = is_known && new >= 2.0 * old.max(0.05) && is_more(old, new) && tail >= FACTOR.ln();
    let far = (FAR * (limit as f64 + UNIT)) as u64;
    let (old, new) = (above(before, far), above(after, far));
    let longest = factor(before.stats.p99_ns, after.stats.p99_ns);
    let of_few = is_known && new >= old + FEW && is_more(old, new) && longest >= FACTOR.ln();
    let strength = match (of_most, of_slow) {
        (true, false) => body,
        (false, true) => tail,
        (true, true) if body > 0.0 => body.max(tail),
        (true, true) => body,
        (false, false) if of_few => longest,
        (false, false) => return None,
    };
    let mut severity = (strength > 0.0).then(|| graded(strength.exp(), SLOWER));
    if !of_most && !of_slow {
        severity = severity.min(Some(Severity::Medium));
    }
    Some(Difference { aspect: Aspect::Latency, strength: strength.abs(), severity })
}

/// The logarithm of a ratio. Values far below the unit do not matter.
fn ratio(new: f64, old: f64, unit: f64) -> f64 {
    ((new + unit) / (old + unit)).ln().clamp(-MOST, MOST)
}

fn graded(value: f64, [medium, high, critical]: [f64; 3]) -> Severity {
    match value {
        value if value >= critical => Severity::Critical,
        value if value >= high => Severity::High,
        value if value >= medium => Severity::Medium,
        _ => Severity::Low,
    }
}
