//! How many spans the recorded ones stand for.
//!
//! A summary replaces spans of its own request, so it counts everywhere. An item count stands for the spans of other requests,
//! which a sampler has dropped, so it changes nothing within one request.

use super::limit::Limit;
use super::replaced::answer_of_all;
use super::subject::Observed;
use super::tally::{Count, Examples, Numbers};
use causet_checkers::order::Sort;
use causet_traces::calls::{Sampling, Summaries};
use causet_traces::conditions::Condition;
use causet_traces::store::SpanStore;

/// The weights of the spans that meet one condition.
pub(super) struct Weights<'a> {
    store: &'a SpanStore,
    condition: &'a Condition,
    summaries: &'a Summaries,
    sampling: Sampling,
}

impl<'a> Weights<'a> {
    pub(super) fn new(condition: &'a Condition, subject: &Observed<'a>) -> Self {
        Self { store: subject.store, condition, summaries: subject.summaries(), sampling: Sampling::new(subject.store) }
    }

    /// For how many spans of its request a matching span certainly stands.
    fn in_request(&self, span: usize) -> usize {
        match self.summaries.of(span) {
            Some(summary) if answer_of_all(self.condition, self.store.span(span)) == Some(true) => summary.count,
            _ => 1,
        }
    }

    /// The weight of a span in a rate.
    pub(super) fn of(&self, span: usize) -> f64 {
        self.sampling.weight(self.store.span(span)) * self.in_request(span) as f64
    }

    /// For how many spans these count.
    pub(super) fn total(&self, spans: &[usize]) -> usize {
        let counts = spans.iter().map(|span| self.in_request(*span).saturating_mul(self.sampling.item_count(*span)));
        counts.fold(0, usize::saturating_add)
    }

    /// The count of the spans that were found among `all` recorded ones.
    pub(super) fn count(&self, found: &[usize], all: usize, mut unseen: usize) -> Count {
        if self.sampling.has_item_counts() {
            unseen = unseen.saturating_mul(self.sampling.max_weight() as usize);
        }
        let total = self.total(found);
        Count { found: total, ..Count::of(self.store, found, all.saturating_add(total - found.len()), unseen) }
    }

    /// The durations of the spans that the summaries among some spans have replaced.
    pub(super) fn replaced_durations(&self, spans: &[usize], limit: &Limit) -> Numbers {
        let mut numbers = Numbers { limit: limit.number, ..Numbers::default() };
        let mut longest = Vec::new();
        for &span in spans {
            let Some(summary) = self.summaries.of(span) else { continue };
            let (count, weight) = (self.in_request(span), self.sampling.weight(self.store.span(span)));
            for part in summary.durations(count, limit.metric == "latency.mean") {
                let weight = weight * part.spans as f64;
                numbers.least.push((part.least, weight));
                numbers.ascending.push((part.likely, weight));
                numbers.most.push((part.most, weight));
            }
            numbers.count.all += count;
            longest.push((summary.most_ns as f64, span));
        }

        longest.order_by(|a, b| b.0.total_cmp(&a.0));
        numbers.slowest = Examples::worst(self.store, longest.into_iter().take(1));
        numbers
    }
}
