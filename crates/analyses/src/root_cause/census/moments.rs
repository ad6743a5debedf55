//! Sums that can be added and subtracted, so that each of many periods can be compared with the rest in constant time.

use serde::{Deserialize, Serialize};

/// Number, sum and sum of squares of some values, one for each request.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize)]
pub(crate) struct Moments {
    pub count: f64,
    pub sum: f64,
    squares: f64,
}

impl<'a> std::iter::Sum<&'a Self> for Moments {
    fn sum<I: Iterator<Item = &'a Self>>(all: I) -> Self {
        all.fold(Self::default(), |sum, next| sum.plus(*next))
    }
}

impl Moments {
    pub(crate) fn of(value: f64) -> Self {
        Self { count: 1.0, sum: value, squares: value * value }
    }

    /// The sum over the blocks of a series.
    pub(crate) fn total(series: &[(u32, Self)]) -> Self {
        series.iter().map(|(_, sums)| sums).sum()
    }

    pub(crate) fn plus(self, other: Self) -> Self {
        Self { count: self.count + other.count, sum: self.sum + other.sum, squares: self.squares + other.squares }
    }

    pub(crate) fn minus(self, other: Self) -> Self {
        Self { count: self.count - other.count, sum: self.sum - other.sum, squares: self.squares - other.squares }
    }

    /// As if each value counted only with this weight.
    pub(crate) fn scaled(self, weight: f64) -> Self {
        Self { count: self.count * weight, sum: self.sum * weight, squares: self.squares * weight }
    }

    pub(crate) fn mean(self) -> f64 {
        self.sum / self.count.max(f64::MIN_POSITIVE)
    }

    /// The sum of the squared deviations from the mean.
    pub(crate) fn deviations(self) -> f64 {
        (self.squares - self.sum * self.mean()).max(0.0)
    }
}
