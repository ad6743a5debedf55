//! An exact test for a slow tail among requests of several kinds, whose mix may differ between the two sides.
//!
//! Suppose that the reference has 3 requests of a route with a slow tail, and the input has 300. Then the slowest requests are all
//! in the input, although nothing has changed. So requests are only permuted within their *stratum*. In each one, the number of
//! present requests above a threshold is hypergeometric, and the statistic is the sum of these numbers. That is the exact form of
//! the Cochran-Mantel-Haenszel test.

use super::samples::ascending;
use super::significance::Test;

/// The time is quadratic in the number of requests above a threshold. A change of more requests shows among these too.
const MAX_TAIL_REQUESTS: usize = 256;

/// The values of requests that are exchangeable if nothing has changed.
#[derive(Default)]
pub(super) struct Stratum {
    pub before: Vec<f64>,
    pub now: Vec<f64>,
}

/// Whether more of the largest values are present ones than the sizes of the strata explain.
pub(super) fn tail_test(mut strata: Vec<Stratum>) -> Test {
    strata.retain(|stratum| !stratum.before.is_empty() && !stratum.now.is_empty());
    let values = ascending(strata.iter().flat_map(|stratum| stratum.before.iter().chain(&stratum.now)).copied());
    let present: usize = strata.iter().map(|stratum| stratum.now.len()).sum();

    // The thresholds do not depend on which side a value is on.
    let tails = std::iter::successors(Some(present.min(MAX_TAIL_REQUESTS)), |tail| Some(tail * 3 / 4));
    let thresholds = tails.take_while(|tail| *tail >= 2).map(|tail| values[values.len() - tail - 1]);
    Test::any(thresholds.map(|threshold| exceedance_test(&strata, threshold)))
}

fn exceedance_test(strata: &[Stratum], threshold: f64) -> Test {
    // Both count from the least possible number of present values above the threshold.
    let mut distribution = vec![1.0];
    let mut observed = 0;

    for Stratum { before, now } in strata {
        let [above_before, above_now] =
            [before, now].map(|values| values.iter().filter(|value| **value > threshold).count());
        let above = above_before + above_now;
        if above > 0 {
            observed += above_now - above.saturating_sub(before.len());
            distribution = convolution(&distribution, &hypergeometric(now.len(), before.len(), above));
        }
    }
    Test::of_upper_tail(&distribution[observed..])
}

/// The probability of each possible number of successes, from the least, in draws without replacement.
fn hypergeometric(successes: usize, failures: usize, draws: usize) -> Vec<f64> {
    // The ratio of two probabilities may overflow, so these are logarithms.
    let mut log_weight = 0.0;
    let mut log_weights: Vec<f64> = vec![log_weight];
    for drawn in draws.saturating_sub(failures)..draws.min(successes) {
        let numerator = (successes - drawn) * (draws - drawn);
        let denominator = (drawn + 1) * (failures + drawn + 1 - draws);
        log_weight += (numerator as f64 / denominator as f64).ln();
        log_weights.push(log_weight);
    }

    let largest = log_weights.iter().copied().fold(0.0, f64::max);
    let weights: Vec<f64> = log_weights.iter().map(|log_weight| (log_weight - largest).exp()).collect();
    let total: f64 = weights.iter().sum();
    weights.into_iter().map(|weight| weight / total).collect()
}

/// The distribution of the sum of two independent counts.
fn convolution(first: &[f64], second: &[f64]) -> Vec<f64> {
    let mut sums = vec![0.0; first.len() + second.len() - 1];
    for (count, probability) in second.iter().enumerate() {
        for (sum, other) in sums[count..].iter_mut().zip(first) {
            *sum += probability * other;
        }
    }
    sums
}
