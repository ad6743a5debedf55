//! What a group of whole traces shows about a metric, in a form that can be merged.

use causet_checkers::order::Sort;
use causet_report::outcome::SpanRef;
use causet_traces::causal::span_ref;
use causet_traces::store::SpanStore;

/// Maximum number of example spans of an expectation.
pub(super) const EXEMPLARS: usize = 3;
/// Beyond this many numbers in merged groups, close ones are joined.
const MAX_NUMBERS: usize = 1 << 20;
/// Numbers are close if they agree in all but these bits, which is within 0.1 %.
const FINE_BITS: u32 = f64::MANTISSA_DIGITS - 11;

/// Example spans, each with how bad it is; the worst first.
#[derive(Default)]
pub(super) struct Examples(Vec<(f64, SpanRef)>);

impl Examples {
    pub(super) fn first(store: &SpanStore, spans: &[usize]) -> Self {
        Self::worst(store, spans.iter().map(|span| (0.0, *span)))
    }

    pub(super) fn worst(store: &SpanStore, descending: impl Iterator<Item = (f64, usize)>) -> Self {
        Self(descending.take(EXEMPLARS).map(|(badness, span)| (badness, span_ref(store, span))).collect())
    }

    pub(super) fn merge(&mut self, other: Self) {
        self.0.extend(other.0);
        self.0.order_by(|a, b| b.0.total_cmp(&a.0).then_with(|| a.1.place.cmp(&b.1.place)));
        self.0.truncate(EXEMPLARS);
    }

    pub(super) fn spans(&self) -> Vec<SpanRef> {
        self.0.iter().map(|(_, span)| span.clone()).collect()
    }
}

/// `found` of `all` spans or traces count, and `unseen` others may belong to both.
#[derive(Default)]
pub(super) struct Count {
    pub all: usize,
    pub found: usize,
    pub unseen: usize,
    /// Recorded spans that count too if they are calls of their service.
    pub optional: usize,
    pub examples: Examples,
}

impl Count {
    pub(super) fn of(store: &SpanStore, found: &[usize], all: usize, unseen: usize) -> Self {
        Self { all, found: found.len(), unseen, optional: 0, examples: Examples::first(store, found) }
    }

    pub(super) fn merge(&mut self, other: Self) {
        self.all += other.all;
        self.found += other.found;
        self.unseen += other.unseen;
        self.optional += other.optional;
        self.examples.merge(other.examples);
    }
}

/// The weights of some calls or requests, by their outcome.
#[derive(Default)]
pub(super) struct Rate {
    /// Those that are certainly selected, with the failed ones as examples. The unseen ones may have any weight and outcome.
    pub count: Count,
    /// Whether there is any, selected or not.
    pub has_any: bool,
    pub all: f64,
    pub failed: f64,
    pub succeeded: f64,
    /// Those that may be further failures, or further successes.
    pub may_fail: f64,
    pub may_succeed: f64,
    /// The successes in traces that serve no call or message.
    pub unserved: f64,
}

impl Rate {
    pub(super) fn add_success(&mut self, weight: f64, is_serving: bool) {
        self.succeeded += weight;
        if !is_serving {
            self.unserved += weight;
        }
    }

    pub(super) fn merge(&mut self, other: Self) {
        self.count.merge(other.count);
        self.has_any |= other.has_any;
        self.all += other.all;
        self.failed += other.failed;
        self.succeeded += other.succeeded;
        self.may_fail += other.may_fail;
        self.may_succeed += other.may_succeed;
        self.unserved += other.unserved;
    }
}

/// Durations, or the values of an attribute.
#[derive(Default)]
pub(super) struct Numbers {
    /// `found` counts the spans whose value is not a number.
    pub count: Count,
    /// Each with its weight.
    pub ascending: Vec<(f64, f64)>,
    /// If each is known only as a range: the lower and the upper ends, ascending.
    pub least: Vec<(f64, f64)>,
    pub most: Vec<(f64, f64)>,
    /// Further ones, of spans that may or may not be calls of their service; ascending.
    pub optional: Vec<(f64, f64)>,
    /// Without weights.
    pub sum: f64,
    /// The slowest span, which is an example even if it keeps the limit.
    pub slowest: Examples,
    /// How long the polls of idle workers did more than wait, ascending.
    pub polls: Vec<(f64, f64)>,
    /// What the metric is compared with.
    pub limit: f64,
}

impl Numbers {
    pub(super) fn merge(&mut self, mut other: Self) {
        // Beside ranges, an exact number is a range too.
        if !self.least.is_empty() || !other.least.is_empty() {
            for exact in [&mut *self, &mut other].into_iter().filter(|numbers| numbers.least.is_empty()) {
                exact.least.clone_from(&exact.ascending);
                exact.most.clone_from(&exact.ascending);
            }
        }

        self.count.merge(other.count);
        self.sum += other.sum;
        self.slowest.merge(other.slowest);
        for (ours, theirs) in [
            (&mut self.ascending, other.ascending),
            (&mut self.least, other.least),
            (&mut self.most, other.most),
            (&mut self.optional, other.optional),
            (&mut self.polls, other.polls),
        ] {
            ours.extend(theirs);
            ours.order_by(|a, b| a.0.total_cmp(&b.0));
            if ours.len() > MAX_NUMBERS {
                *ours = coarsened(ours, self.limit);
            }
        }
    }
}

/// Replaces close numbers by their mean. The extremes stay, and no number crosses the limit, so a verdict stays exact.
pub fn coarsened(ascending: &[(f64, f64)], limit: f64) -> Vec<(f64, f64)> {
    let [first, inner @ .., last] = ascending else { return ascending.to_vec() };
    let class = |number: f64| (number.to_bits() >> FINE_BITS, number.partial_cmp(&limit));
    let joined = inner.chunk_by(|a, b| class(a.0) == class(b.0)).map(|close| {
        let weight: f64 = close.iter().map(|(_, weight)| weight).sum();
        let mean = close.iter().map(|(number, weight)| number * weight).sum::<f64>() / weight;
        (mean.max(close[0].0).min(close[close.len() - 1].0), weight)
    });
    [*first].into_iter().chain(joined).chain([*last]).collect()
}
