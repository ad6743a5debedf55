//! `per_trace.max` and `per_trace.min`: how many spans of one trace meet a condition.

use super::subject::Observed;
use super::tally::Examples;
use crate::conditions::Condition;

/// The extreme count among some traces.
pub(super) struct PerTrace {
    is_max: bool,
    pub traces: usize,
    pub certain: usize,
    /// With the spans that are missing, or lack the data for the condition.
    pub possible: usize,
    pub examples: Examples,
}

impl PerTrace {
    /// O(spans).
    pub(super) fn gather(is_max: bool, condition: &Condition, subject: &Observed<'_>) -> Self {
        let store = subject.store;
        let mut certain = vec![0usize; store.traces().len()];
        let mut unseen = certain.clone();
        subject.missing.unwrap_or_default().iter().for_each(|trace| unseen[*trace] += 1);
        for span in store.iter() {
            match condition.answer(store, span) {
                Some(is_met) => certain[span.trace()] += usize::from(is_met),
                None => unseen[span.trace()] += usize::from(subject.missing.is_some()),
            }
        }

        let neutral = if is_max { 0 } else { usize::MAX };
        let mut found =
            Self { is_max, traces: certain.len(), certain: neutral, possible: neutral, examples: Examples::default() };
        for (count, unseen) in certain.iter().zip(unseen) {
            found.include(*count, count + unseen);
        }

        let badness = if is_max { found.certain as f64 } else { -(found.certain as f64) };
        let extremes = subject.family.roots().iter().zip(certain).filter(|(_, count)| *count == found.certain);
        found.examples = Examples::worst(store, extremes.filter_map(|(root, _)| Some((badness, (*root)? as usize))));
        found
    }

    fn include(&mut self, certain: usize, possible: usize) {
        let extreme = if self.is_max { usize::max } else { usize::min };
        self.certain = extreme(self.certain, certain);
        self.possible = extreme(self.possible, possible);
    }

    pub(super) fn merge(&mut self, other: Self) {
        let before = self.certain;
        self.traces += other.traces;
        self.include(other.certain, other.possible);

        // Only traces with the extreme count are examples.
        if self.certain != before {
            self.examples = other.examples;
        } else if self.certain == other.certain {
            self.examples.merge(other.examples);
        }
    }
}
