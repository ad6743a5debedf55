//! Compares the numbers of calls in two groups of traces.
//!
//! What is expected follows from the operations with which the traces begin, so that other requests are no change of the system.

use super::calls::{CallKind, Calls, PerTrace};
use super::difference::Difference;
use crate::change::{LOW_SLOWDOWN, MAX_WEIGHT};
use causet_report::outcome::{Aspect, Severity};
use causet_report::statistics::two_sided;
use std::collections::BTreeSet;
use std::iter::Sum;
use std::ops::{Add, Sub};

/// How many calls the head has, and how many the base suggests. The numbers of several kinds of calls add up.
#[derive(Clone, Copy, Default)]
pub(super) struct Number {
    expected: f64,
    observed: f64,
    /// Of the difference between the two.
    variance: f64,
}

impl Number {
    /// The calls in traces whose root operation begins traces of both groups.
    pub(super) fn in_traces(call: &CallKind, base: &Calls, head: &Calls) -> Self {
        let [old, new] = [base, head].map(|calls| calls.groups.get(call));
        let roots = BTreeSet::from_iter(old.into_iter().chain(new).flat_map(|group| group.by_root.keys()));

        let by_root = roots.into_iter().filter_map(|root| {
            let sums =
                [old, new].map(|group| group.and_then(|group| group.by_root.get(root)).copied().unwrap_or_default());
            Some(Self::in_samples(sums, [*base.roots.get(root)?, *head.roots.get(root)?]))
        });
        by_root.sum()
    }

    /// The calls in so many traces of the base and of the head.
    pub(super) fn in_samples(sums: [PerTrace; 2], traces: [u64; 2]) -> Self {
        let traces = traces.map(|traces| traces as f64);
        let means = [0, 1].map(|side| sums[side].sum / traces[side]);
        let spreads = [0, 1].map(|side| (sums[side].squares / traces[side] - means[side].powi(2)).max(0.0));

        let variance = traces[1] * traces[1] * spreads[0] / traces[0] + traces[1] * spreads[1];
        Self { expected: means[0] * traces[1], observed: sums[1].sum, variance }
    }

    /// Requests that only one group has are compared by their share of all traces. It is the same for calls that differ only in
    /// their work.
    pub(super) fn of_requests(call: &CallKind, base: &Calls, head: &Calls) -> Self {
        let [old, new] = [base, head].map(|calls| calls.roots.get(&call.callee).map_or(0.0, |traces| *traces as f64));
        if call.caller.is_some() || old > 0.0 && new > 0.0 {
            return Self::default();
        }

        let growth = head.traces.traces as f64 / base.traces.traces.max(1) as f64;
        Self { expected: old * growth, observed: new, variance: (old + new) * growth.max(1.0) }
    }

    /// The observed number relative to the expected one.
    pub(super) fn ratio(self) -> f64 {
        (self.observed + 0.5) / (self.expected + 0.5)
    }

    /// `None` unless it is significant, and large enough to matter.
    pub(super) fn difference(self, chance: f64) -> Option<Difference> {
        let strength = self.ratio().ln().clamp(-MAX_WEIGHT, MAX_WEIGHT);
        let is_significant = two_sided((self.observed - self.expected) / (1.0 + self.variance).sqrt()) < chance;
        let matters = strength.abs() >= LOW_SLOWDOWN.ln();
        (is_significant && matters).then(|| Difference {
            aspect: Aspect::Calls,
            strength: strength.abs(),
            severity: Some(severity_of_number(strength)),
        })
    }

    /// Whether these calls have changed in the same direction as a part of them.
    pub(super) fn confirms(self, part: Self, chance: f64) -> bool {
        self.difference(chance).is_some() && (self.ratio() > 1.0) == (part.ratio() > 1.0)
    }
}

impl Add for Number {
    type Output = Self;

    fn add(self, other: Self) -> Self {
        Self {
            expected: self.expected + other.expected,
            observed: self.observed + other.observed,
            variance: self.variance + other.variance,
        }
    }
}

impl Sub for Number {
    type Output = Self;

    /// Takes a part out of a sum.
    fn sub(self, part: Self) -> Self {
        Self {
            expected: (self.expected - part.expected).max(0.0),
            observed: (self.observed - part.observed).max(0.0),
            variance: (self.variance - part.variance).max(0.0),
        }
    }
}

impl Sum for Number {
    fn sum<I: Iterator<Item = Self>>(numbers: I) -> Self {
        numbers.fold(Self::default(), Add::add)
    }
}

/// By the logarithm of the factor. Missing calls are a better sign of a failure than additional ones.
pub(super) fn severity_of_number(strength: f64) -> Severity {
    match strength {
        ..-2.0 => Severity::High,
        ..-0.6 | 2.0.. => Severity::Medium,
        _ => Severity::Low,
    }
}
