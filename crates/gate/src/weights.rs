//! How many spans the recorded ones stand for.
//!
//! A summary replaces spans of its own request, so it counts everywhere. An item count stands for the spans of other requests,
//! which a sampler has dropped, so it changes nothing within one request.

use super::limit::Limit;
use super::replaced::answer_of_all;
use super::subject::Observed;
use super::tally::{Count, Examples, Numbers};
use causet_checkers::order::Sort;
use causet_traces::calls::{SpanWeights, Summaries};
use causet_traces::conditions::Condition;
use causet_traces::store::{SpanStore, StoredSpan};

/// The weights of the spans that meet one condition.
pub(super) struct Weights<'a> {
    store: &'a SpanStore,
    summaries: &'a Summaries,
    of_spans: SpanWeights,
    counts_gaps: bool,
}

impl<'a> Weights<'a> {
    pub(super) fn new(condition: &Condition, subject: &Observed<'a>) -> Self {
        Self::expanding(subject, |summary| answer_of_all(condition, summary) == Some(true))
    }

    pub(super) fn without_summaries(subject: &Observed<'a>) -> Self {
        Self::expanding(subject, |_| false)
    }

    fn expanding(subject: &Observed<'a>, has_all_of: impl Fn(StoredSpan<'_>) -> bool) -> Self {
        let (store, of_spans) = (subject.store, SpanWeights::of_selection(subject.store, has_all_of));
        Self { store, summaries: subject.summaries(), of_spans, counts_gaps: subject.counts_gaps() }
    }

    /// The weight of a span in a rate.
    pub(super) fn of(&self, span: usize) -> f64 {
        self.of_spans.in_rate(self.store.span(span))
    }

    /// For how many spans these count.
    pub(super) fn total(&self, spans: &[usize]) -> usize {
        spans.iter().map(|span| self.of_spans.count(self.store.span(*span)) as usize).sum()
    }

    /// About how many spans like these a sampler has dropped, beyond their `total`. Its probability gives only an estimate.
    pub(super) fn dropped(&self, spans: &[usize]) -> usize {
        if !self.counts_gaps {
            return 0;
        }
        let estimate: f64 = spans.iter().map(|span| self.of(*span)).sum();
        (estimate.ceil() as usize).saturating_sub(self.total(spans))
    }

    /// The count of the spans that were found among `all` recorded ones.
    pub(super) fn count(&self, found: &[usize], all: usize, mut unseen: usize) -> Count {
        let sampling = self.of_spans.sampling();
        if sampling.has_item_counts() || self.counts_gaps {
            unseen = unseen.saturating_mul(sampling.max_weight().ceil().max(1.0) as usize);
        }

        let (total, unseen) = (self.total(found), unseen.saturating_add(self.dropped(found)));
        Count { found: total, ..Count::of(self.store, found, all.saturating_add(total - found.len()), unseen) }
    }

    /// The durations of the spans that the summaries among some spans have replaced.
    pub(super) fn replaced_durations(&self, spans: &[usize], limit: &Limit) -> Numbers {
        let mut numbers = Numbers { limit: limit.number, ..Numbers::default() };
        let mut longest = Vec::new();
        for &span in spans {
            let Some(summary) = self.summaries.of(span) else { continue };
            let count = self.of_spans.summarized(self.store.span(span));
            let weight = self.of_spans.sampling().weight(self.store.span(span));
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
