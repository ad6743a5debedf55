//! `latency.…`, `errors.…` and `calls.count` of a service's calls, or of the spans that meet a condition.

use super::latency::{Timed, numbers, weighted};
use super::limit::Limit;
use super::requests::serving_trees;
use super::seen::Seen;
use super::subject::Observed;
use super::tally::{Count, Numbers, Rate};
use super::weights::Weights;
use causet_report::statistics::sorted;
use causet_traces::calls::{EntryKind, TreeOrigin};
use causet_traces::conditions::{Condition, Name};
use causet_traces::store::StoredSpan;

/// Positions of spans, ascending.
#[derive(Default)]
struct Calls {
    certain: Vec<usize>,
    /// The spans that may or may not be calls.
    optional: Vec<usize>,
}

/// `undecided` gets the spans that widen the range because their outcome is undecided.
pub(super) fn gather(
    limit: &Limit,
    selection: Option<&Condition>,
    subject: &Observed<'_>,
    undecided: &mut Vec<usize>,
) -> Seen {
    let (store, all) = (subject.store, Condition::All(Vec::new()));
    let condition = selection.unwrap_or(&all);
    let is_of_all_services = selection.is_none() && limit.metric == "errors.rate";
    let weights = Weights::new(condition, subject);
    let metric = CallMetric { limit, subject, weights, unseen: subject.unseen(condition), is_of_all_services };

    let selected = store.iter().filter(|span| condition.meets(store, *span));
    if !is_of_all_services && !matches!(condition, Condition::Named(Name::Service(_))) {
        let calls = Calls { certain: selected.map(StoredSpan::index).collect(), optional: Vec::new() };
        return metric.of(&calls, undecided);
    }

    let (family, forest) = (subject.family, subject.forest());
    let entries = forest.entries(family, store);
    let (mut calls, mut transport) = (Calls::default(), Calls::default());
    for span in selected {
        let is_idle = || forest.trees()[forest.tree_of(span.index())].origin == TreeOrigin::Idle;
        match entries.kind(span.index()) {
            EntryKind::Inside => {}
            _ if is_of_all_services && (family.is_transport(span) || is_idle()) => {}
            _ if family.is_transport(span) => transport.certain.push(span.index()),
            EntryKind::Possible if subject.counts_gaps() => calls.optional.push(span.index()),
            EntryKind::Possible | EntryKind::Call => calls.certain.push(span.index()),
        }
    }

    // A service without a certain call is measured by what it has.
    let possible = Calls { certain: calls.optional.clone(), optional: Vec::new() };
    Seen::FirstOf([calls, possible, transport].map(|calls| metric.of(&calls, undecided)).into())
}

struct CallMetric<'a> {
    limit: &'a Limit,
    subject: &'a Observed<'a>,
    weights: Weights<'a>,
    /// How many further spans may be calls.
    unseen: usize,
    /// Whether a call fails with any of its spans, so that the error rate is only 0 if nothing failed.
    is_of_all_services: bool,
}

impl CallMetric<'_> {
    fn of(&self, calls: &Calls, undecided: &mut Vec<usize>) -> Seen {
        let name = &*self.limit.metric;
        if name == "calls.count" {
            let count = self.weights.count(&calls.certain, calls.certain.len(), self.unseen);
            Seen::Count(self.with_optional(count, &calls.optional))
        } else if name.starts_with("latency.") {
            Seen::Numbers(self.latency(calls))
        } else {
            self.errors(calls, undecided)
        }
    }

    /// Adds spans that may be calls of their own.
    fn with_optional(&self, count: Count, spans: &[usize]) -> Count {
        let unseen = count.unseen.saturating_add(self.weights.dropped(spans));
        Count { optional: self.weights.total(spans), unseen, ..count }
    }

    fn latency(&self, calls: &Calls) -> Numbers {
        let store = self.subject.store;
        let timed = |spans: &[usize]| {
            let ended = spans.iter().map(|span| store.span(*span)).filter(|span| span.is_timed());
            Vec::from_iter(ended.map(|span| Timed { span, ns: span.duration() }))
        };

        let all = calls.certain.iter().chain(&calls.optional).map(|span| store.span(*span));
        let unseen = self.unseen + self.subject.count_open(all.filter(|span| !span.is_timed()));
        let optional = weighted(store, timed(&calls.optional));

        let mut single = timed(&calls.certain);
        single.retain(|timed| self.subject.summaries().of(timed.span.index()).is_none());
        let mut all = Numbers { optional, ..numbers(self.limit, store, single, unseen) };
        let replaced = self.weights.replaced_durations(&calls.certain, self.limit);
        if replaced.count.all > 0 {
            all.merge(replaced);
        }
        all
    }

    /// The spans that pass a test, among those that can fail one of the calls.
    fn deciding(&self, calls: &Calls, test: impl Fn(StoredSpan<'_>) -> bool) -> Vec<usize> {
        let store = self.subject.store;
        if self.is_of_all_services && !(calls.certain.is_empty() && calls.optional.is_empty()) {
            return store.iter().filter(|span| test(*span)).map(StoredSpan::index).collect();
        }
        calls.certain.iter().chain(&calls.optional).copied().filter(|span| test(store.span(*span))).collect()
    }

    /// The calls that fail with these spans, ascending.
    fn failing_with(&self, spans: &[usize]) -> Vec<usize> {
        if !self.is_of_all_services {
            return sorted(spans.iter().copied());
        }
        let entries = self.subject.forest().entries(self.subject.family, self.subject.store);
        sorted(spans.iter().map(|span| entries.call_of(*span)))
    }

    fn errors(&self, calls: &Calls, undecided: &mut Vec<usize>) -> Seen {
        let (subject, store) = (self.subject, self.subject.store);

        // A span without an end may still fail.
        let open = self.deciding(calls, |span| Condition::Failed.answer(store, span).is_none() && !span.is_undecided());
        let unseen = self.unseen + subject.count_open(open.into_iter().map(|span| store.span(span)));

        let unsure = self.deciding(calls, |span| span.is_undecided());
        let maybe_failed = self.failing_with(&unsure);
        let failed = self.failing_with(&self.deciding(calls, |span| span.has_failed()));
        let has_failed = |call: &usize| failed.binary_search(call).is_ok();
        let failures = Vec::from_iter(calls.certain.iter().copied().filter(has_failed));
        undecided.extend(&unsure);

        if self.limit.metric != "errors.rate" {
            let count = self.weights.count(&failures, calls.certain.len(), unseen + self.weights.total(&unsure));
            let optional = Vec::from_iter(calls.optional.iter().copied().filter(has_failed));
            return Seen::Count(self.with_optional(count, &optional));
        }

        let count = Count::of(store, &failures, self.weights.total(&calls.certain), unseen);
        let mut rate = Rate { count, has_any: !calls.certain.is_empty(), ..Rate::default() };
        let serving = serving_trees(subject);
        for (spans, is_certain) in [(&calls.certain, true), (&calls.optional, false)] {
            for call in spans {
                let weight = self.weights.of(*call);
                let is_unsure = !has_failed(call) && maybe_failed.binary_search(call).is_ok();
                if is_certain {
                    rate.all += weight;
                }

                match (is_certain, has_failed(call)) {
                    _ if is_unsure => {
                        rate.may_fail += weight;
                        rate.may_succeed += weight;
                    }
                    (true, true) => rate.failed += weight,
                    (true, false) => rate.add_success(weight, serving[subject.forest().tree_of(*call)]),
                    (false, true) => rate.may_fail += weight,
                    (false, false) => rate.may_succeed += weight,
                }
            }
        }
        Seen::Rate(rate)
    }
}
