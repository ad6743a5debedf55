//! Is it real? Exact tests on requests, and control of false discoveries among them.
//!
//! The calls of one request are often slow, or fail, for the same reason. So each request is one observation, and each test
//! is a permutation test of whole requests, whose distribution is known in closed form.
//!
//! A handful of slow requests is reported as an incident only if the reference has at least 40 requests with the same
//! call. If the reference often has calls that are as slow, the whole input must have significantly more of them.

use causet_report::statistics::chance_of_rise;

/// Fewer requests say nothing about what is usual.
pub(super) const MIN_REQUESTS: usize = 5;
/// The expected share of false discoveries in a family of hypotheses.
const FALSE_DISCOVERY_RATE: f64 = 0.005;
/// The same where hypotheses are weighted. It is higher, because few of their false discoveries are large enough to matter.
const WEIGHTED_RATE: f64 = 0.02;

/// The result of a one-sided test.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Test {
    pub p_value: f64,
    /// The smallest p-value that samples of these sizes could give.
    least_p_value: f64,
}

impl Default for Test {
    fn default() -> Self {
        Self { p_value: 1.0, least_p_value: 1.0 }
    }
}

impl Test {
    /// For a change that is plainly too small to matter. It counts as a hypothesis nevertheless.
    pub(super) const SKIPPED: Self = Self { p_value: 1.0, least_p_value: 0.0 };

    /// Whether more requests are affected (Fisher's exact test). Each side is the number of affected requests, and of all.
    pub(super) fn of_counts(before: (u64, u64), now: (u64, u64)) -> Self {
        let affected = before.0 + now.0;
        let most = affected.min(now.1);
        let least_p_value = chance_of_rise((affected - most, before.1), (most, now.1));
        Self { p_value: chance_of_rise(before, now), least_p_value }
    }

    /// Whether some or all of the ascending values are larger now. For each of several numbers `j`, a precedence test (Nelson,
    /// 1963) counts the earlier values that reach the `j`th largest present one. This finds a slow tail as well as a shift.
    pub(super) fn of_ranks(before: &[f64], now: &[f64]) -> Self {
        let (n, m) = (before.len() as u64, now.len() as u64);
        let cuts = std::iter::successors(Some(m), |largest| Some(largest * 3 / 4)).take_while(|largest| *largest >= 2);
        // Fewer slow requests could be chance whatever their durations.
        let is_possible = |largest: u64| {
            let chances = (0..largest).scan(1.0, |chance, rank| {
                *chance *= (m - rank) as f64 / (n + m - rank) as f64;
                Some(*chance)
            });
            chances.into_iter().any(|chance| chance <= WEIGHTED_RATE)
        };
        let cuts = cuts.take_while(|largest| is_possible(*largest));
        let p_value = |largest: u64| {
            let below = before.partition_point(|value| *value < now[(m - largest) as usize]) as u64;
            chance_of_rise((n - below, n), (largest, m))
        };
        let tests = cuts.clone().count().max(1) as f64;
        let corrected = |p_value: f64| (p_value * tests).min(1.0);
        Self {
            p_value: corrected(cuts.map(p_value).fold(1.0, f64::min)),
            least_p_value: corrected(chance_of_rise((0, n), (m, m))),
        }
    }

    /// From the probabilities of the observed outcome and of each more extreme one, in that order.
    pub(super) fn of_upper_tail(probabilities: &[f64]) -> Self {
        Self { p_value: probabilities.iter().sum(), least_p_value: probabilities.last().copied().unwrap_or(0.0) }
    }

    /// Whether any of several changes is real (Bonferroni). Tests that could never be significant do not count.
    pub(super) fn any(tests: impl Iterator<Item = Self>) -> Self {
        let possible: Vec<Self> = tests.filter(|test| test.least_p_value <= WEIGHTED_RATE).collect();
        let count = possible.len() as f64;
        Self {
            p_value: possible.iter().map(|test| test.p_value * count).fold(1.0, f64::min),
            least_p_value: possible.iter().map(|test| test.least_p_value * count).fold(1.0, f64::min),
        }
    }

    /// Whether both changes are real (an intersection-union test).
    pub(super) fn and(self, other: Self) -> Self {
        Self { p_value: self.p_value.max(other.p_value), least_p_value: self.least_p_value.max(other.least_p_value) }
    }
}

/// For each test of a family: whether its change is real (Benjamini and Hochberg, 1995). Tests of too few requests to ever be
/// significant can raise no false alarm, and do not count (Tarone, 1990).
pub(super) fn discoveries(tests: impl Iterator<Item = Test>) -> Vec<bool> {
    let tests: Vec<Test> = tests.collect();
    let mut least: Vec<f64> = tests.iter().map(|test| test.least_p_value).collect();
    least.sort_by(f64::total_cmp);
    // The smallest number of hypotheses for which at most so many tests can succeed.
    let can_succeed = |least: f64, hypotheses: usize| least * hypotheses as f64 <= FALSE_DISCOVERY_RATE;
    let hypotheses = (1..).find(|count| least.get(*count).is_none_or(|next| !can_succeed(*next, *count))).unwrap_or(1);
    let p_value = |test: &Test| if can_succeed(test.least_p_value, hypotheses) { test.p_value } else { f64::INFINITY };
    step_up(&tests.iter().map(p_value).collect::<Vec<_>>(), hypotheses as f64, FALSE_DISCOVERY_RATE)
}

/// The same for tests with a *potential*: how much their change could matter, known without looking at which requests are
/// the normal ones. Half of the error rate is spent in proportion to its square (Genovese, Roeder and Wasserman, 2006), so that
/// a few requests can prove a large change among hundreds of places that could only have small ones.
pub(super) fn weighted_discoveries(tests: impl Iterator<Item = (Test, f64)>) -> Vec<bool> {
    let tests: Vec<(Test, f64)> = tests.collect();
    let possible = tests.iter().filter(|(test, _)| test.least_p_value <= WEIGHTED_RATE);
    let (count, sum) = (possible.clone().count() as f64, possible.map(|(_, potential)| potential.powi(2)).sum::<f64>());
    let weighted = |(test, potential): &(Test, f64)| match test.least_p_value <= WEIGHTED_RATE {
        true => test.p_value / f64::midpoint(1.0, count * potential.powi(2) / sum.max(f64::MIN_POSITIVE)),
        false => f64::INFINITY,
    };
    step_up(&tests.iter().map(weighted).collect::<Vec<_>>(), count, WEIGHTED_RATE)
}

/// The procedure of Benjamini and Hochberg, for a number of hypotheses.
fn step_up(p_values: &[f64], hypotheses: f64, rate: f64) -> Vec<bool> {
    let mut ascending = p_values.to_vec();
    ascending.sort_by(f64::total_cmp);
    let within = ascending.iter().zip(1..).filter(|(p_value, rank)| **p_value * hypotheses <= rate * f64::from(*rank));
    let limit = within.last().map_or(-1.0, |(p_value, _)| *p_value);
    p_values.iter().map(|p_value| *p_value <= limit).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use causet_report::statistics::mixed;

    fn ascending(seed: u64, count: u64, value: impl Fn(u64, f64) -> f64) -> Vec<f64> {
        let uniform = |at: u64| (mixed(mixed(seed) ^ at) >> 11) as f64 / (1u64 << 53) as f64;
        let mut values: Vec<f64> = (0..count).map(|at| value(at, uniform(at))).collect();
        values.sort_by(f64::total_cmp);
        values
    }

    #[test]
    fn p_values_hold_for_heavy_tails() {
        let pareto = |seed: u64, count: u64| ascending(seed, count, |_, uniform| 1.0 / uniform);
        let p_values = (0..1000).map(|seed| Test::of_ranks(&pareto(seed, 40), &pareto(seed + 1000, 15)).p_value);
        let small = p_values.filter(|p_value| *p_value <= 0.05).count();
        assert!((1..=50).contains(&small), "{small} of 1000");
    }

    #[test]
    fn a_shift_and_a_slow_tail_are_both_found() {
        let before = ascending(1, 200, |_, uniform| uniform);
        let shifted = ascending(2, 200, |_, uniform| uniform + 0.3);
        let tail = ascending(3, 200, |at, uniform| if at < 20 { 50.0 } else { uniform });
        assert!([&shifted, &tail].iter().all(|now| Test::of_ranks(&before, now).p_value < 1e-3));
        assert_eq!(Test::of_ranks(&shifted, &before).p_value, 1.0);
    }

    #[test]
    fn only_tests_that_could_succeed_make_the_others_harder() {
        let ten_failures = Test::of_counts((0, 500), (10, 500));
        let among = |other: Test| discoveries([ten_failures].into_iter().chain([other; 100]))[0];
        assert!(among(Test::of_counts((1, 500), (1, 500))));
        assert!(!among(Test::of_counts((50, 500), (50, 500))));
    }
}
