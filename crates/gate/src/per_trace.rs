//! `per_trace.max` and `per_trace.min`: how many spans of one request, with its jobs, meet a condition.

use super::matches::Matches;
use super::subject::Observed;
use super::tally::Examples;
use causet_traces::calls::TreeOrigin;

/// The extreme count among some requests.
pub(super) struct PerTrace {
    is_max: bool,
    pub traces: usize,
    pub certain: usize,
    /// With the steps of batches, and the spans that are missing or lack the data for the condition.
    pub possible: usize,
    /// The further spans that any request may have.
    pub in_strays: usize,
    pub examples: Examples,
}

impl PerTrace {
    /// The largest count in any tree, since each is at least a part of a request.
    pub(super) fn max(matches: &Matches<'_>, subject: &Observed<'_>) -> Self {
        let forest = subject.forest();
        let mut found = Self::among(true, &Vec::from_iter(0..forest.trees().len()), matches, subject);
        found.traces = (0..forest.trees().len()).filter(|tree| forest.sources(*tree).len() == 0).count();
        found
    }

    /// The smallest count among the requests, and among the trees that stand for them if there is none.
    pub(super) fn min(matches: &Matches<'_>, subject: &Observed<'_>) -> [Self; 2] {
        let forest = subject.forest();
        let tops = (0..forest.trees().len()).filter(|tree| forest.sources(*tree).len() == 0);
        let (requests, others): (Vec<usize>, Vec<usize>) =
            tops.partition(|tree| forest.trees()[*tree].origin == TreeOrigin::Request);
        [requests, others].map(|trees| Self::among(false, &trees, matches, subject))
    }

    fn among(is_max: bool, trees: &[usize], matches: &Matches<'_>, subject: &Observed<'_>) -> Self {
        let all = subject.forest().trees();
        // Some message of a batch has at least its share.
        let certain = |tree: usize| matches.least_with_jobs(tree).div_ceil(all[tree].messages.max(1) as usize);

        let neutral = if is_max { 0 } else { usize::MAX };
        let mut found = Self {
            is_max,
            traces: trees.len(),
            certain: neutral,
            possible: neutral,
            in_strays: matches.in_strays,
            examples: Examples::default(),
        };
        for &tree in trees {
            // A stray may be a job, and so no request with too few spans.
            let is_job = !is_max && subject.counts_gaps() && all[tree].is_stray;
            found.include(certain(tree), if is_job { usize::MAX } else { matches.most_with_jobs(tree) });
        }

        let badness = if is_max { found.certain as f64 } else { -(found.certain as f64) };
        let extremes = trees.iter().filter(|tree| certain(**tree) == found.certain);
        found.examples = Examples::worst(subject.store, extremes.map(|tree| (badness, all[*tree].root as usize)));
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
        self.in_strays += other.in_strays;
        self.include(other.certain, other.possible);

        // Only requests with the extreme count are examples.
        if self.certain != before {
            self.examples = other.examples;
        } else if self.certain == other.certain {
            self.examples.merge(other.examples);
        }
    }
}
