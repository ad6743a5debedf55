//! For how many spans a recorded one stands, in tables and findings.
//!
//! An item count and a summary state how many spans there were, so they weight counts. A sampler's probability only gives an
//! estimate, so it weights rates and percentiles alone.

use super::summaries::whole_number;
use super::{Sampling, Summaries};
use crate::store::{Any, SpanStore, StoredSpan};
use causet_checkers::order::Sort;
use causet_report::statistics::{quantiles, weighted_quantile};
use foldhash::HashSet;

/// The weights of the spans of a store.
pub struct SpanWeights {
    sampling: Sampling,
    summaries: Summaries,
    /// The summaries that only count for the span whose attributes they have.
    single: HashSet<usize>,
    /// Whether each span stands for itself alone, which is the usual case.
    are_all_one: bool,
}

impl SpanWeights {
    /// O(keys), or O(spans) if a span has a weight.
    pub fn new(store: &SpanStore) -> Self {
        Self::of_selection(store, |_| true)
    }

    /// A summary has the attributes of only one of its spans. Unless a selection `has_all_of` them, it counts once, with the
    /// mean duration.
    pub fn of_selection(store: &SpanStore, has_all_of: impl Fn(StoredSpan<'_>) -> bool) -> Self {
        let (sampling, summaries) = (Sampling::new(store), Summaries::new(store));
        let single = summaries.all().map(|(span, _)| span).filter(|span| !has_all_of(store.span(*span))).collect();
        let are_all_one = summaries.is_empty() && sampling.max_weight() <= 1.0;
        Self { sampling, summaries, single, are_all_one }
    }

    /// The number of spans whose count is missing, or no number from 1 on. Nobody knows for how many spans they stand.
    pub fn unreadable(store: &SpanStore) -> usize {
        let mut unreadable = Summaries::without_count(store);
        for key in Summaries::count_keys(store).chain(store.key(Sampling::ITEM_COUNT_KEY)) {
            let stating = store.iter().filter(|span| span.attribute(key).is_some_and(|value| value != Any::Empty));
            unreadable += stating.filter(|span| whole_number(*span, key).is_none_or(|count| count == 0)).count();
        }
        unreadable
    }

    pub fn are_all_one(&self) -> bool {
        self.are_all_one
    }

    pub fn sampling(&self) -> &Sampling {
        &self.sampling
    }

    /// What a span adds to a count.
    #[inline]
    pub fn count(&self, span: StoredSpan<'_>) -> u64 {
        if self.are_all_one {
            return 1;
        }
        // With this limit, the counts of all spans fit into their sum.
        let count = self.sampling.item_count(span.index()).saturating_mul(self.summarized(span));
        count.min(u32::MAX as usize) as u64
    }

    /// What a span adds to a rate.
    #[inline]
    pub fn in_rate(&self, span: StoredSpan<'_>) -> f64 {
        if self.are_all_one {
            return 1.0;
        }
        self.sampling.weight(span) * self.summarized(span) as f64
    }

    /// Passes on the durations that a span of `ns` nanoseconds stands for, each with its weight. A summary lasts as long as all its
    /// spans together, so it gives their shortest, mean and longest duration instead.
    #[inline]
    pub fn for_each_duration(&self, span: StoredSpan<'_>, ns: u64, mut take: impl FnMut(u64, f64)) {
        if self.are_all_one {
            return take(ns, 1.0);
        }

        let weight = self.sampling.weight(span);
        let Some(summary) = self.summaries.of(span.index()) else { return take(ns, weight) };
        for part in summary.durations(self.summarized(span), false) {
            take(part.likely as u64, weight * part.spans as f64);
        }
    }

    /// Ascending quantiles of durations, each of which comes with its span; zeros if there are none.
    pub fn quantiles<'a, const N: usize>(
        &self,
        durations: impl Iterator<Item = (u64, StoredSpan<'a>)>,
        ascending: [f64; N],
    ) -> [u64; N] {
        if self.are_all_one {
            return quantiles(&mut durations.map(|(ns, _)| ns).collect::<Vec<_>>(), ascending);
        }

        let mut weighted: Vec<(u64, f64)> = Vec::new();
        for (ns, span) in durations {
            self.for_each_duration(span, ns, |ns, weight| weighted.push((ns, weight)));
        }
        weighted.order_by_number(|(ns, _)| *ns);
        ascending.map(|q| weighted_quantile(&weighted, q).unwrap_or(0))
    }

    /// For how many spans of its own request a span stands.
    pub fn summarized(&self, span: StoredSpan<'_>) -> usize {
        match self.summaries.of(span.index()) {
            Some(summary) if !self.single.contains(&span.index()) => summary.count,
            _ => 1,
        }
    }
}
