//! The limit of a metric, and its unit.

use causet_report::units::show_limit;
use causet_traces::conditions::syntax::Operator;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Unit {
    Nanos,
    /// From 0 to 1.
    Share,
    Count,
}

impl Unit {
    pub(super) fn show(self, value: f64) -> String {
        match self {
            Self::Nanos => show_limit(value as u64),
            Self::Share => format!("{} %", (value * 1e5).round() / 1e3),
            Self::Count => format!("{value}"),
        }
    }
}

/// A limit on a metric, in the unit of the metric.
pub(super) struct Limit {
    pub metric: String,
    pub unit: Unit,
    pub operator: Operator,
    pub number: f64,
}

impl Limit {
    pub(super) fn show(&self) -> String {
        format!("{} {}", self.operator.sign(), self.unit.show(self.number))
    }

    /// Whether a larger value could give the other answer.
    pub(super) fn may_change_above(&self, value: f64) -> bool {
        let answer = self.operator.holds(value, self.number);
        [self.number.max(value), f64::MAX].into_iter().any(|larger| self.operator.holds(larger, self.number) != answer)
    }

    /// Whether any value satisfies both limits.
    pub(super) fn agrees_with(&self, other: &Self) -> bool {
        let (a, b) = (self.number, other.number);
        let beside = [a, b].into_iter().flat_map(|limit| [limit, limit - 1.0, limit + 1.0]);
        let mut numbers = beside.chain([(a + b) / 2.0]);
        numbers.any(|number| self.operator.holds(number, a) && other.operator.holds(number, b))
    }
}
