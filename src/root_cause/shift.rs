//! The change of the durations of a group.

use super::evidence::instance::InstanceKey;
use super::samples::{Sample, Samples, Traces};
use super::share::{CERTAIN, Share};
use std::collections::BTreeSet;

/// Durations before and after, in milliseconds.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct Shift {
    /// Change of the mean logarithm, reduced by what chance explains; at most [`MOST`].
    pub weight: f64,
    /// Median before and after.
    pub medians: [f64; 2],
    pub means: [f64; 2],
    pub p75: [f64; 2],
    pub p95: [f64; 2],
    /// If only few calls changed, but strongly.
    pub p99: Option<[f64; 2]>,
    pub counts: [u64; 2],
    /// Number of traces with such spans.
    pub traces: [u64; 2],
    /// Trace id and span id of the clearest example.
    pub example: (u128, u64),
    /// The share of normal spans that are beyond the middle between the usual and the present duration.
    pub usual: f64,
    /// Whether it is slower so strongly, and in so many traces, that it needs no confirmation by other groups.
    pub is_obvious: bool,
    /// The instances that the present durations are from; empty for all.
    pub instances: BTreeSet<InstanceKey>,
}

/// Differences much smaller than this, in milliseconds, are ignored.
pub(super) const UNIT: f64 = 0.5;
/// Maximum change: a factor of e⁴ ≈ 55.
const MOST: f64 = 4.0;
/// The variance is estimated as if this many additional samples had a variance of 1 (a factor of e). Otherwise, a few
/// equal samples would have none.
const ASSUMED: f64 = 2.0;
/// Of 500 groups, one reaches this probability by chance in 1 of 200 comparisons.
const OBVIOUS: f64 = 0.000_01;
/// Services that share a machine or a caller with the cause often change a little too, but rarely by this factor of e.
pub(super) const STRONG: f64 = 1.0;

impl Shift {
    /// `None` if either side has no samples.
    pub(super) fn new(normal: &Samples, now: &Samples) -> Option<Self> {
        Self::knowing(normal, now, false)
    }

    /// If other groups confirm that calls `stall`, the outliers of this one need not rule out chance.
    pub(super) fn knowing(normal: &Samples, now: &Samples, stall: bool) -> Option<Self> {
        let (before, after) = (normal.kept(), now.kept());
        if before.is_empty() || after.is_empty() {
            return None;
        }
        let moments = [normal, now].map(Moments::of);
        let difference = moments[1].mean() - moments[0].mean();
        let traces = [normal.traces.number, now.traces.number];
        let (before, after) = (ascending(before), ascending(after));
        let (of_all, of_few) = (Moments::change(moments), outliers([normal, now], [&before, &after], stall));
        let rank = |of: &[&Sample], q| of[crate::statistics::nearest_rank(q, of.len() as u64) as usize].ns as f64 / 1e6;
        let percentile = if of_few > of_all {
            99
        } else if difference > 0.0 {
            90
        } else {
            10
        };
        let example = after[after.len() * percentile / 100];
        let mut shift = Self {
            weight: of_all.max(of_few),
            medians: [rank(&before, 0.5), rank(&after, 0.5)],
            means: [&before, &after]
                .map(|of| of.iter().map(|sample| sample.ns as f64 / 1e6).sum::<f64>() / of.len() as f64),
            p75: [rank(&before, 0.75), rank(&after, 0.75)],
            p95: [rank(&before, 0.95), rank(&after, 0.95)],
            p99: (of_few > of_all).then(|| [rank(&before, 0.99), rank(&after, 0.99)]),
            counts: [normal.count, now.count],
            traces,
            example: (example.trace, example.span),
            ..Self::default()
        };
        let beyond = before.iter().filter(|sample| shift.is_beyond(sample.ns as f64 / 1e6)).count();
        shift.usual = beyond as f64 / before.len() as f64;
        // If one of several instances is slow, only the upper percentiles show how much. Within the normal range, the
        // mix of requests may have changed.
        let (_, [was, is]) = shift.telling();
        let is_strong = ((is + UNIT) / (was + UNIT)).ln() >= STRONG && is > shift.p95[0];
        shift.is_obvious =
            is_strong && (stall && of_few >= STRONG || chance([normal, now], |ms| shift.is_beyond(ms)) < OBVIOUS);
        Some(shift)
    }

    /// The percentile that shows the change best, with its values before and now: the median, unless it hides most of it.
    pub(super) fn telling(&self) -> (&'static str, [f64; 2]) {
        if let Some(p99) = self.p99 {
            return ("99th percentile", p99);
        }
        let change = |[before, now]: [f64; 2]| (now.max(0.001) / before.max(0.001)).ln().abs();
        let percentiles = [("median", self.medians), ("75th percentile", self.p75), ("95th percentile", self.p95)];
        let most = percentiles.iter().map(|(_, values)| change(*values)).fold(0.0, f64::max);
        let telling = percentiles.into_iter().find(|(_, values)| change(*values) * 2.0 >= most);
        telling.unwrap_or(percentiles[0])
    }

    pub(super) fn is_slower(&self) -> bool {
        let (_, [before, now]) = self.telling();
        now >= before
    }

    /// Whether a duration in milliseconds is closer to what is seen now than to what was usual.
    pub(super) fn is_beyond(&self, ms: f64) -> bool {
        let (_, [before, now]) = self.telling();
        let middle = (before * now).sqrt();
        if now >= before { ms > middle } else { ms < middle }
    }
}

/// Durations beyond this multiple of the usual 95th percentile are outliers.
const FAR: f64 = 3.0;
/// If a dozen groups have enough outliers to reach this probability, chance raises a false alarm in 1 of 200 comparisons.
const CHANCE: f64 = 0.0004;

/// The duration above which a span is an outlier.
pub(super) fn outlier_ms(normal: &Samples) -> f64 {
    FAR * (normal.quantile(0.95) as f64 / 1e6 + UNIT)
}

/// The weight of outliers that normal traffic does not have as often: how far they are from its 95th percentile in powers of
/// e, times the cube root of their share. So one call in twenty that takes 20 times as long counts as much as if all took 3
/// times as long; their mean would hardly change.
fn outliers(durations: [&Samples; 2], [before, after]: [&[&Sample]; 2], are_confirmed: bool) -> f64 {
    let (limit, traces) = (outlier_ms(durations[0]), durations.map(|of| of.traces.number));
    let first = |all: &[&Sample]| all.partition_point(|sample| sample.ns as f64 / 1e6 <= limit);
    let share = |(all, traces): (&[&Sample], u64)| {
        // Spans of one trace are often slow for the same reason.
        let independent = (traces as f64 / all.len() as f64).min(1.0);
        let count = |spans: usize| (spans as f64 * independent) as u64;
        Share { traces: Traces::of(traces), ..Share::of(count(all.len() - first(all)), count(all.len())) }
    };
    let [before, now] = [(before, traces[0]), (after, traces[1])].map(share);
    let is_rare_rise =
        || now.value() > before.value() && (are_confirmed || chance(durations, |ms| ms > limit) < CHANCE);
    if now.rise(before) == 0.0 && !is_rare_rise() {
        return 0.0;
    }
    let typical = after[(first(after) + after.len()) / 2].ns as f64 / 1e6;
    (FAR * typical / limit).ln().min(MOST) * (now.value() - before.value()).cbrt()
}

/// The probability that chance puts at least this many of the traces with a slow span into the second group.
fn chance(durations: [&Samples; 2], is_slow: impl Fn(f64) -> bool) -> f64 {
    let [before, now] = durations.map(|all| {
        let first = all.one_per_trace();
        Share::of(first.iter().filter(|sample| is_slow(sample.ns as f64 / 1e6)).count() as u64, first.len() as u64)
    });
    now.chance(before)
}

fn ascending(samples: &[Sample]) -> Vec<&Sample> {
    let mut samples: Vec<&Sample> = samples.iter().collect();
    samples.sort_unstable_by_key(|sample| (sample.ns, *sample));
    samples
}

/// Number, sum and sum of squares of the logarithms of durations.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Moments([f64; 3]);

impl Moments {
    pub(super) fn of(samples: &Samples) -> Self {
        samples.kept().iter().map(Self::of_one).fold(Self::default(), Self::plus)
    }

    pub(super) fn of_one(sample: &Sample) -> Self {
        let log = (sample.ns as f64 / 1e6 + UNIT).ln();
        Self([1.0, log, log * log])
    }

    /// A share as values of 0 and 2, whose variance is at most 1.
    pub(super) fn of_share(share: Share) -> Self {
        Self([share.all as f64, 2.0 * share.some as f64, 4.0 * share.some as f64])
    }

    /// The part of all squared deviations that a difference between the mean of a part and that of the rest explains.
    pub(super) fn explained(self, all: Self) -> f64 {
        let ([part, sum, _], [n, total, _]) = (self.0, all.0);
        let rest = n - part;
        if part < 0.5 || rest < 0.5 { 0.0 } else { (sum - part * total / n).powi(2) * n / (part * rest) }
    }

    /// The evidence for a difference that explains so much: the logarithm of the likelihood ratio, for normal distributions
    /// with the same variance.
    pub(super) fn evidence(self, explained: f64) -> f64 {
        let [n, total, squares] = self.0;
        let deviations = (squares - total * total / n.max(1.0)).max(0.0);
        n * ((deviations + ASSUMED) / ((deviations - explained).max(0.0) + ASSUMED)).ln()
    }

    pub(super) fn plus(self, other: Self) -> Self {
        Self(std::array::from_fn(|at| self.0[at] + other.0[at]))
    }

    pub(super) fn minus(self, other: Self) -> Self {
        Self(std::array::from_fn(|at| self.0[at] - other.0[at]))
    }

    fn mean(self) -> f64 {
        self.0[1] / self.0[0]
    }

    /// The square of the standard error of the mean.
    fn error(self) -> f64 {
        let [n, _, squares] = self.0;
        let deviations = (squares - n * self.mean().powi(2)).max(0.0);
        (deviations + ASSUMED) / (n + ASSUMED) / n
    }

    /// A lower bound on how much longer these durations are than others, in powers of e; not positive if it can be chance.
    pub(super) fn least_rise(self, other: Self) -> f64 {
        if self.0[0] < 0.5 || other.0[0] < 0.5 {
            return 0.0;
        }
        self.mean() - other.mean() - CERTAIN * (self.error() + other.error()).sqrt()
    }

    /// How much durations changed, in powers of e, less what chance explains.
    pub(super) fn change([before, after]: [Self; 2]) -> f64 {
        // Differences of sums may leave a little.
        if before.0[0] < 0.5 || after.0[0] < 0.5 {
            return 0.0;
        }
        let difference = after.mean() - before.mean();
        shrunk(difference, before.error() + after.error())
    }
}

/// The size of a change in powers of e, less what chance explains. `error` is the square of the standard error.
///
/// Changes within about two standard errors are shrunk towards 0. A significance threshold would exclude small samples.
pub(super) fn shrunk(change: f64, error: f64) -> f64 {
    let square = change * change;
    (change.abs() * square / (square + 4.0 * error)).min(MOST)
}
