//! Sums that can be added and subtracted, so that each of many periods can be compared with the rest in constant time.

use crate::root_cause::share::Share;
use crate::root_cause::shift::{MAX_WEIGHT, RESOLUTION_MS};
use serde::{Deserialize, Serialize};

/// The variance is estimated as if this many additional requests had a variance of 1 (a factor of e). Otherwise, a few
/// equal ones would have none.
const PRIOR_REQUESTS: f64 = 2.0;

/// Number, sum and sum of squares of some values, one for each request.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize)]
pub(crate) struct Moments {
    count: f64,
    sum: f64,
    squares: f64,
}

impl Moments {
    /// Of the logarithm of one duration.
    pub(super) fn of_duration(ms: f64) -> Self {
        let log = (ms + RESOLUTION_MS).ln();
        Self { count: 1.0, sum: log, squares: log * log }
    }

    /// Of a share, as values of 0 and 2, whose variance is at most 1.
    pub(crate) fn of_share(share: Share) -> Self {
        let affected = share.value() * share.requests as f64;
        Self { count: share.requests as f64, sum: 2.0 * affected, squares: 4.0 * affected }
    }

    /// The part of all squared deviations that a difference between the mean of a part and that of the rest explains.
    pub(crate) fn explained(self, all: Self) -> f64 {
        let rest = all.count - self.count;
        if self.count < 0.5 || rest < 0.5 {
            return 0.0;
        }
        (self.sum - self.count * all.mean()).powi(2) * all.count / (self.count * rest)
    }

    /// The evidence for a difference that explains so much: the logarithm of the likelihood ratio, for normal distributions
    /// with the same variance.
    pub(crate) fn evidence(self, explained: f64) -> f64 {
        let deviations = self.deviations();
        self.count * ((deviations + PRIOR_REQUESTS) / ((deviations - explained).max(0.0) + PRIOR_REQUESTS)).ln()
    }

    pub(crate) fn plus(self, other: Self) -> Self {
        Self { count: self.count + other.count, sum: self.sum + other.sum, squares: self.squares + other.squares }
    }

    pub(crate) fn minus(self, other: Self) -> Self {
        Self { count: self.count - other.count, sum: self.sum - other.sum, squares: self.squares - other.squares }
    }

    fn mean(self) -> f64 {
        self.sum / self.count.max(1.0)
    }

    fn deviations(self) -> f64 {
        (self.squares - self.sum * self.mean()).max(0.0)
    }

    /// How much the mean changed. Changes within about two standard errors are shrunk towards 0.
    pub(crate) fn change([before, after]: [Self; 2]) -> f64 {
        // Differences of sums may leave a little.
        if before.count < 0.5 || after.count < 0.5 {
            return 0.0;
        }
        let variance = |of: Self| (of.deviations() + PRIOR_REQUESTS) / (of.count + PRIOR_REQUESTS) / of.count;
        let change = (after.mean() - before.mean()).abs();
        (change.powi(3) / (change.powi(2) + 4.0 * (variance(before) + variance(after)))).min(MAX_WEIGHT)
    }
}
