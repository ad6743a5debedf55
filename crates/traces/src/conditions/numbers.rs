//! Sums and percentiles of a numeric attribute, for `query` and the gate.

use super::Attribute;
use crate::calls::Sampling;
use crate::store::{Any, SpanStore, StoredSpan};
use causet_checkers::order::Sort;
use causet_report::statistics::weighted_quantile;
use serde_json::Number;

/// The number that a value is, also as text. NaN and the infinities are none.
pub(super) fn number_in(store: &SpanStore, value: Any) -> Option<Number> {
    match (store.integer(value), value) {
        (Some(integer), _) => Some(integer.into()),
        (_, Any::Double(number)) => Number::from_f64(number),
        (_, Any::Str(text)) => Number::from_f64(store.text(text).parse().ok()?),
        _ => None,
    }
}

/// The numbers that some spans have in one attribute.
pub struct AttributeNumbers {
    /// Each number with the position of its span.
    pub ascending: Vec<(Number, usize)>,
    /// The position of each in `ascending`, with the weight of its span.
    ranks: Vec<(u64, f64)>,
}

impl AttributeNumbers {
    pub fn new<'a>(
        store: &SpanStore,
        sampling: &Sampling,
        attribute: &Attribute,
        spans: impl Iterator<Item = StoredSpan<'a>>,
    ) -> Self {
        let numbered = |span: StoredSpan<'_>| Some((attribute.value(span)?.number(store)?, span.index()));
        let mut ascending: Vec<(Number, usize)> = spans.filter_map(numbered).collect();
        // Large integers can be the same float.
        ascending.order_by(|(a, _), (b, _)| real(a).total_cmp(&real(b)).then_with(|| a.as_i64().cmp(&b.as_i64())));
        let ranks = (0..).zip(&ascending).map(|(rank, (_, span))| (rank, sampling.weight(store.span(*span)))).collect();
        Self { ascending, ranks }
    }

    /// The sum of the recorded numbers; `None` if there are none, or if no float holds it. It is exact for integers, and does not
    /// depend on the order of the spans.
    pub fn sum(&self) -> Option<Number> {
        sum_of_numbers(self.ascending.iter().map(|(number, _)| number))
    }

    /// The nearest rank, with sampled spans weighted as in the percentiles of durations.
    pub fn quantile(&self, q: f64) -> Option<Number> {
        weighted_quantile(&self.ranks, q).map(|rank| self.ascending[rank as usize].0.clone())
    }

    /// The numbers in ascending order, with their weights.
    pub fn weighted(&self) -> impl Iterator<Item = (f64, f64)> {
        self.ascending.iter().zip(&self.ranks).map(|((number, _), (_, weight))| (real(number), *weight))
    }
}

/// `None` if there are none, or if no float holds their sum. It is exact for integers.
pub fn sum_of_numbers<'a>(numbers: impl Iterator<Item = &'a Number> + Clone) -> Option<Number> {
    numbers.clone().next()?;
    let exact: Option<i128> = numbers.clone().map(Number::as_i128).sum();
    match exact {
        Some(sum) => Number::from_i128(sum).or_else(|| Number::from_f64(sum as f64)),
        None => Number::from_f64(compensated_sum(numbers.map(real))),
    }
}

fn real(number: &Number) -> f64 {
    number.as_f64().unwrap_or_default()
}

/// Neumaier's variant of Kahan summation: ten costs of 0.1 add up to 1, not to 0.9999999999999999.
fn compensated_sum(numbers: impl Iterator<Item = f64>) -> f64 {
    let (mut sum, mut lost) = (0.0_f64, 0.0);
    for number in numbers {
        let next = sum + number;
        lost += if sum.abs() >= number.abs() { (sum - next) + number } else { (number - next) + sum };
        sum = next;
    }
    sum + lost
}
