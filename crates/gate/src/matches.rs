//! Which requests have the spans that meet a condition: how many certainly, and how many possibly.
//!
//! A tree of the forest has its own spans for certain. The steps of a batch are stored once, and don't say for which message they
//! are. A batch may run a step twice for one message and never for another, and a single step may serve all of them in bulk, or
//! only the first. So its steps suffice only if incomplete traces are accepted: one for each message, or a single one.

use super::replaced::answer_of_all;
use super::subject::Observed;
use causet_report::statistics::sorted;
use causet_traces::calls::{RequestForest, TreeOrigin};
use causet_traces::conditions::Condition;
use causet_traces::store::Lists;
use foldhash::HashMap;

/// Any number of spans.
const UNBOUNDED: usize = usize::MAX;

pub(super) struct Matches<'a> {
    forest: &'a RequestForest,
    /// By tree.
    own: Lists<u32>,
    counts: Vec<TreeCounts>,
    /// The spans that may meet the condition in strays, and so in any request.
    pub in_strays: usize,
    trusts_batches: bool,
}

#[derive(Clone, Copy, Default)]
struct TreeCounts {
    has_matching_root: bool,
    /// Whether its root passes its messages on to jobs, and is no step itself.
    is_received: bool,
    /// Its spans that are missing, or lack the data for the condition.
    unseen: usize,
    /// The further matches that its summaries stand for.
    replaced: usize,
    /// Whether it has received a job with a match, or a match has received one of its jobs.
    is_met_by_receive: bool,
    /// Its own spans, and those that the trees below it certainly have for it.
    least: usize,
    /// The part of these in shared trees.
    least_shared: usize,
    /// The spans that the trees below it may have.
    most_below: usize,
    /// Whether the requests above it certainly have one.
    is_met_above: bool,
    /// The spans that they may have outside of it.
    most_above: usize,
}

impl<'a> Matches<'a> {
    /// O(spans + links).
    pub(super) fn of(condition: &Condition, subject: &Observed<'a>) -> Self {
        let store = subject.store;
        let (mut met, mut undecided) = (Vec::new(), Vec::new());
        for span in store.iter() {
            match condition.answer(store, span) {
                Some(true) => met.push(span.index()),
                Some(false) => {}
                None => undecided.push(span.index()),
            }
        }

        let mut counts = vec![TreeCounts::default(); subject.forest().trees().len()];
        for (span, summary) in subject.summaries().all() {
            let counts = &mut counts[subject.forest().tree_of(span)];
            match answer_of_all(condition, store.span(span)) {
                Some(true) => counts.replaced += summary.count - 1,
                None if subject.counts_gaps() => counts.unseen += summary.count - 1,
                _ => {}
            }
        }
        Self::counted(&met, &undecided, counts, subject)
    }

    /// The same for spans that are already selected.
    pub(super) fn among(met: &[usize], subject: &Observed<'a>) -> Self {
        Self::counted(met, &[], vec![TreeCounts::default(); subject.forest().trees().len()], subject)
    }

    /// `counts` has what summaries add.
    fn counted(met: &[usize], undecided: &[usize], mut counts: Vec<TreeCounts>, subject: &Observed<'a>) -> Self {
        let (store, family, forest) = (subject.store, subject.family, subject.forest());
        let trees = forest.trees();
        let own = Lists::new(trees.len(), met.iter().map(|span| (forest.tree_of(*span) as u32, *span as u32)));

        for (at, tree) in trees.iter().enumerate() {
            counts[at].least = own.of(at as u32).len() + counts[at].replaced;
            counts[at].has_matching_root = own.of(at as u32).contains(&tree.root);
            counts[at].is_received = family.is_transport(store.span(tree.root as usize));
        }
        if subject.counts_gaps() {
            undecided.iter().for_each(|span| counts[forest.tree_of(*span)].unseen += 1);
        }
        if subject.missing > Some(0) {
            let mut missing = sorted(family.orphans(store).map(|span| (forest.tree_of(span.index()), span.parent())));
            missing.dedup();
            missing.into_iter().for_each(|(tree, _)| counts[tree].unseen += 1);
        }

        let mut matches = Self { forest, own, counts, in_strays: 0, trusts_batches: !subject.counts_gaps() };
        matches.mark_receives(met, subject);
        matches.count_below();
        matches.count_above(subject.counts_gaps());
        if subject.counts_gaps() {
            matches.in_strays = (0..trees.len()).filter(|at| trees[*at].is_stray).map(|at| matches.most_own(at)).sum();
        }
        matches
    }

    /// A receive is no part of the requests of its jobs, but a rule may well relate it to them.
    fn mark_receives(&mut self, met: &[usize], subject: &Observed<'_>) {
        let (store, family, forest) = (subject.store, subject.family, self.forest);
        if !self.counts.iter().any(|counts| counts.is_received) {
            return;
        }

        // By trace with a match: whether one of its matches only receives.
        let mut traces: HashMap<usize, bool> = HashMap::default();
        for span in met.iter().map(|span| store.span(*span)) {
            *traces.entry(span.trace()).or_default() |= family.is_transport(span);
        }

        for job in store.iter().filter(|span| forest.is_job(family, *span)) {
            let receive = family.upwards(job).nth(1).filter(|parent| family.is_transport(*parent));
            let Some((receive, has_matching_receive)) = receive.zip(traces.get(&job.trace())) else { continue };
            let [of_job, of_receive] = [job, receive].map(|span| forest.tree_of(span.index()));
            if of_job != of_receive {
                self.counts[of_job].is_met_by_receive |= has_matching_receive;
                self.counts[of_receive].is_met_by_receive = true;
            }
        }
    }

    pub(super) fn is_met_by_receive(&self, tree: usize) -> bool {
        self.counts[tree].is_met_by_receive
    }

    fn count_below(&mut self) {
        for tree in (0..self.counts.len()).rev() {
            let (least, most) = (self.least_for_each_message(tree), self.most_with_jobs(tree));
            let is_shared = self.forest.trees()[tree].origin != TreeOrigin::OneOfBatch;
            for source in self.forest.sources(tree) {
                let counts = &mut self.counts[source];
                if is_shared {
                    // Two shared trees may lead to the same span, so they can't be added up.
                    counts.least += least.saturating_sub(counts.least_shared);
                    counts.least_shared = counts.least_shared.max(least);
                } else {
                    counts.least += least;
                }
                counts.most_below = counts.most_below.saturating_add(most);
            }
        }
    }

    fn count_above(&mut self, counts_gaps: bool) {
        for (at, tree) in self.forest.trees().iter().enumerate() {
            let is_cut_off = counts_gaps && (tree.has_unrecorded_sender || tree.is_stray);
            let has_it = |source: usize| self.least_for_each_message(source) > 0 || self.counts[source].is_met_above;
            let mut sources = self.forest.sources(at);
            let is_met_above = if tree.is_batch() {
                !is_cut_off && sources.len() > 0 && sources.all(has_it)
            } else {
                sources.any(has_it)
            };

            let mut most_above = if is_cut_off { UNBOUNDED } else { 0 };
            for source in self.forest.sources(at) {
                let beside = match self.most_with_jobs(source) {
                    UNBOUNDED => UNBOUNDED,
                    all => all - self.most_with_jobs(at),
                };
                most_above = most_above.saturating_add(beside).saturating_add(self.counts[source].most_above);
            }
            self.counts[at].is_met_above = is_met_above;
            self.counts[at].most_above = most_above;
        }
    }

    /// What a tree certainly has for each tree that it hangs below.
    fn least_for_each_message(&self, at: usize) -> usize {
        let (tree, counts) = (self.forest.trees()[at], self.counts[at]);
        if tree.is_batch() {
            usize::from(counts.has_matching_root) + usize::from(self.has_step_for_each_message(at))
        } else if tree.origin == TreeOrigin::OneOfBatch {
            // Its batch counts the jobs that have the step.
            counts.least.min(1)
        } else {
            counts.least
        }
    }

    /// Whether the steps of a batch, which are its spans beside the root, suffice for all its messages.
    pub(super) fn has_step_for_each_message(&self, batch: usize) -> bool {
        let counts = self.counts[batch];
        let steps = counts.least - usize::from(counts.has_matching_root);
        let is_bulk_step = steps == 1 && !counts.is_received;
        self.trusts_batches && (steps >= self.forest.trees()[batch].messages as usize || is_bulk_step)
    }

    /// The spans of a tree that certainly meet the condition.
    pub(super) fn own(&self, tree: usize) -> &[u32] {
        self.own.of(tree as u32)
    }

    /// Whether further spans of a tree may meet it.
    pub(super) fn has_unseen(&self, tree: usize) -> bool {
        self.counts[tree].unseen > 0
    }

    fn most_own(&self, tree: usize) -> usize {
        self.own(tree).len() + self.counts[tree].replaced + self.counts[tree].unseen
    }

    /// How many a tree certainly has, with its jobs.
    pub(super) fn least_with_jobs(&self, tree: usize) -> usize {
        self.counts[tree].least
    }

    /// How many it may have, with its jobs but without strays.
    pub(super) fn most_with_jobs(&self, tree: usize) -> usize {
        self.most_own(tree).saturating_add(self.most_below(tree))
    }

    pub(super) fn most_below(&self, tree: usize) -> usize {
        self.counts[tree].most_below
    }

    pub(super) fn most_above(&self, tree: usize) -> usize {
        self.counts[tree].most_above
    }

    /// Whether the requests of a tree may have a match that is not among its [own](Self::own), strays aside.
    pub(super) fn may_have_others(&self, tree: usize) -> bool {
        self.most_own(tree) > self.own(tree).len()
            || self.most_below(tree) > 0
            || self.most_above(tree) > 0
            || self.is_met_by_receive(tree)
    }

    /// Whether each of this many spans of a tree certainly has a match in its request.
    pub(super) fn is_met_for(&self, tree: usize, spans: usize) -> bool {
        let counts = self.counts[tree];
        let suffices = counts.has_matching_root || self.suffice(tree, counts.least, spans);
        counts.least > 0 && suffices || counts.is_met_above || counts.is_met_by_receive
    }

    /// Whether some steps of a tree suffice for some others. In a batch, nothing shows that they are for the same messages.
    pub(super) fn suffice(&self, tree: usize, steps: usize, others: usize) -> bool {
        !self.forest.trees()[tree].is_batch() || self.trusts_batches && (steps >= others || steps == 1)
    }
}
