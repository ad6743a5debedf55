//! The requests and jobs that a metric is about, and the shares of them that failed.

use super::replaced::answer_of_all;
use super::subject::Observed;
use super::tally::{Examples, Rate};
use causet_traces::calls::{SpanWeights, TreeOrigin};
use causet_traces::conditions::Condition;
use causet_traces::store::{Lists, SpanKind, StoredSpan};

/// The first spans of what a metric on requests may be about. Each group counts only if the whole input has none of those before it:
/// a selection of nothing but jobs is meant for them.
pub(super) struct Roots<'a> {
    pub requests: Vec<StoredSpan<'a>>,
    pub jobs: Vec<StoredSpan<'a>>,
    pub polls: Vec<StoredSpan<'a>>,
}

impl<'a> Roots<'a> {
    /// Without a selection, a job only stands for a request that is not recorded, and a poll for none.
    pub(super) fn new(has_selection: bool, subject: &Observed<'a>) -> Self {
        let (store, family, forest) = (subject.store, subject.family, subject.forest());
        let mut roots = Self { requests: Vec::new(), jobs: Vec::new(), polls: Vec::new() };
        for (at, tree) in forest.trees().iter().enumerate() {
            let root = store.span(tree.root as usize);
            if tree.origin == TreeOrigin::Request {
                roots.requests.push(root);
            } else if tree.origin == TreeOrigin::Idle || family.is_transport(root) {
                roots.polls.extend(has_selection.then_some(root));
            } else if !has_selection && (forest.sources(at).len() == 0 || tree.origin == TreeOrigin::OneOfBatch) {
                roots.jobs.push(root);
            }
        }

        let is_in_transport = |job: &StoredSpan<'_>| {
            let tree = forest.trees()[forest.tree_of(job.index())];
            tree.origin == TreeOrigin::Messages && family.is_transport(store.span(tree.root as usize))
        };
        roots.jobs.extend(jobs(subject).filter(|job| has_selection || is_in_transport(job)));
        roots
    }
}

fn jobs<'a>(subject: &Observed<'a>) -> impl Iterator<Item = StoredSpan<'a>> {
    let (family, forest) = (subject.family, subject.forest());
    subject.store.iter().filter(move |span| forest.is_job(family, *span))
}

/// By tree: whether it serves a call or a message. If some do, the others may be polls or other background work.
pub(super) fn serving_trees(subject: &Observed<'_>) -> Vec<bool> {
    let forest = subject.forest();
    let mut serves = Vec::from_iter(forest.trees().iter().map(|tree| tree.origin == TreeOrigin::Messages));
    let kinds = subject
        .store
        .classes()
        .select(subject.store, |span| matches!(span.kind(), SpanKind::Server | SpanKind::Consumer));
    kinds.for_each(|span| serves[forest.tree_of(span.index())] = true);
    serves
}

/// What the spans show of a request. `None`: it depends on a span that is missing, has not ended, lacks attributes or
/// is undecided.
struct Request<'a> {
    /// Its root span, or a failed one of several.
    root: StoredSpan<'a>,
    is_selected: Option<bool>,
    has_failed: Option<bool>,
}

impl<'a> Request<'a> {
    /// `selection` is a condition on first spans; without one, all count.
    fn of(root: StoredSpan<'a>, selection: Option<&Condition>, subject: &Observed<'a>) -> Option<Self> {
        let accepts_gaps = !subject.counts_gaps();
        let is_of_several = !accepts_gaps && subject.summaries().of(root.index()).is_some();
        let answer = |condition: &Condition| {
            let answer =
                if is_of_several { answer_of_all(condition, root) } else { condition.answer(subject.store, root) };
            answer.or(accepts_gaps.then_some(false))
        };
        let is_selected = selection.map_or(Some(true), answer);
        let has_failed = answer(&Condition::Failed).filter(|_| !root.is_undecided());
        (is_selected != Some(false)).then_some(Self { root, is_selected, has_failed })
    }

    /// The request of a tree with these spans at its top. A healthy orphan must not stand for a failed root.
    fn of_tops(tops: &[u32], selection: Option<&Condition>, subject: &Observed<'a>) -> Option<Self> {
        let tops = || tops.iter().map(|span| subject.store.span(*span as usize));
        let has_root = tops().any(|top| top.parent() == 0);
        if !has_root && subject.counts_gaps() {
            let is_selected = selection.is_none().then_some(true);
            return Some(Self { root: tops().next()?, is_selected, has_failed: None });
        }

        let rank = |answer: Option<bool>| answer.map_or(1, |is_true| 2 * u8::from(is_true));
        let candidates = tops().filter(|top| !has_root || top.parent() == 0);
        let candidates = candidates.filter_map(|top| Self::of(top, selection, subject));
        candidates.max_by_key(|request| (rank(request.has_failed), rank(request.is_selected)))
    }
}

/// For `requests.error_rate`: the rates of the groups of [`Roots`]. O(spans).
pub(super) fn gather(selection: Option<&Condition>, subject: &Observed<'_>, undecided: &mut Vec<usize>) -> [Rate; 3] {
    let forest = subject.forest();
    let tops = (0..subject.store.len()).filter(|span| forest.above(*span).is_empty());
    let tops = Lists::new(forest.trees().len(), tops.map(|span| (forest.tree_of(span) as u32, span as u32)));

    let Roots { requests, jobs, polls } = Roots::new(selection.is_some(), subject);
    let alone = |root: StoredSpan<'_>| Request::of(subject.store.span(root.index()), selection, subject);
    let requests = requests.into_iter().filter_map(|root| match tops.of(forest.tree_of(root.index()) as u32) {
        [] => alone(root),
        tops => Request::of_tops(tops, selection, subject),
    });

    let serving = serving_trees(subject);
    [
        rate(requests, &serving, subject, undecided),
        rate(jobs.into_iter().filter_map(alone), &serving, subject, undecided),
        rate(polls.into_iter().filter_map(alone), &serving, subject, undecided),
    ]
}

/// For `jobs.error_rate`. A missing span may have been a job.
pub(super) fn gather_jobs(selection: Option<&Condition>, subject: &Observed<'_>, undecided: &mut Vec<usize>) -> Rate {
    let selected = jobs(subject).filter_map(|job| Request::of(job, selection, subject));
    let mut rate = rate(selected, &serving_trees(subject), subject, undecided);
    rate.count.unseen += subject.missing.unwrap_or(0);
    rate
}

/// Those of unknown outcome count as successes in the value, and as either in the range.
fn rate<'a>(
    requests: impl Iterator<Item = Request<'a>>,
    serving: &[bool],
    subject: &Observed<'_>,
    undecided: &mut Vec<usize>,
) -> Rate {
    let weights = SpanWeights::new(subject.store);
    let mut rate = Rate::default();
    let mut failures = Vec::new();
    for Request { root, is_selected, has_failed } in requests {
        let weight = weights.in_rate(root);
        rate.has_any = true;
        if is_selected.is_some() {
            rate.count.all += weights.count(root) as usize;
            rate.all += weight;
        }
        if root.is_undecided() && has_failed.is_none() {
            undecided.push(root.index());
        }

        match (is_selected, has_failed) {
            (Some(_), Some(true)) => {
                rate.failed += weight;
                failures.push(root.index());
            }
            (Some(_), Some(false)) => rate.add_success(weight, serving[subject.forest().tree_of(root.index())]),
            (None, Some(true)) => rate.may_fail += weight,
            (None, Some(false)) => rate.may_succeed += weight,
            (_, None) if root.is_undecided() && root.parent() == 0 => {
                rate.may_fail += weight;
                rate.may_succeed += weight;
            }
            // A missing root may have had any weight.
            (_, None) => rate.count.unseen += 1,
        }
    }
    rate.count.examples = Examples::first(subject.store, &failures);
    rate
}
