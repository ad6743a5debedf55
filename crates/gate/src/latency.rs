//! `latency.…` and `trace_duration.…`: the durations that these metrics are about.

use super::limit::Limit;
use super::requests::Roots;
use super::seen::Seen;
use super::subject::Observed;
use super::tally::{Count, Examples, Numbers};
use super::trace_duration::trace_durations;
use causet_checkers::order::Sort;
use causet_traces::calls::Sampling;
use causet_traces::conditions::Condition;
use causet_traces::store::{SpanStore, StoredSpan};
use std::cmp::Reverse;

/// A span that stands for a duration.
#[derive(Clone, Copy)]
pub(super) struct Timed<'a> {
    pub span: StoredSpan<'a>,
    pub ns: u64,
}

/// For `latency.…` without arguments: the response time of each request.
pub(super) fn of_requests(limit: &Limit, subject: &Observed<'_>) -> Seen {
    let Roots { requests, jobs, .. } = Roots::new(false, subject);
    let unseen = subject.unseen(&Condition::All(Vec::new()));
    let polls = busy_polls(subject);

    let measure = |roots: Vec<StoredSpan<'_>>, duration: &dyn Fn(StoredSpan<'_>) -> u64| {
        let open = subject.count_open(roots.iter().copied().filter(|root| !root.is_timed()));
        let timed = roots.into_iter().filter(|root| root.is_timed()).map(|span| Timed { span, ns: duration(span) });
        Seen::Numbers(Numbers { polls: polls.clone(), ..numbers(limit, subject.store, timed.collect(), unseen + open) })
    };
    Seen::FirstOf(vec![
        measure(requests, &|root| subject.family.request_duration(root)),
        measure(jobs, &|job| job.duration()),
    ])
}

/// For `trace_duration.…` of the requests whose first span meets a condition, or of all.
pub(super) fn with_jobs(limit: &Limit, selection: Option<&Condition>, subject: &Observed<'_>) -> Seen {
    let store = subject.store;
    let Roots { requests, jobs, polls } = Roots::new(selection.is_some(), subject);
    let mut groups = [requests, jobs, polls];
    for roots in &mut groups {
        roots.retain(|root| selection.is_none_or(|selection| selection.meets(store, *root)));
    }

    let durations = trace_durations(subject, &groups.iter().flatten().map(|root| root.index()).collect());
    let unseen = subject.unseen(selection.unwrap_or(&Condition::All(Vec::new())));
    let busy_polls = if selection.is_none() { busy_polls(subject) } else { Vec::new() };

    let measure = |roots: Vec<StoredSpan<'_>>| {
        let open = subject.count_open(roots.iter().copied().filter(|root| durations[&root.index()].is_open));

        let [mut least, mut likely, mut most] = [const { Vec::new() }; 3];
        for root in roots {
            let Some(range) = durations[&root.index()].ns else { continue };
            let timed = |ns: i128| Timed { span: store.span(root.index()), ns: u64::try_from(ns).unwrap_or(u64::MAX) };
            least.push(timed(range.least));
            likely.push(timed(range.likely));
            most.push(timed(range.most));
        }
        Numbers {
            least: weighted(store, least),
            most: weighted(store, most),
            polls: busy_polls.clone(),
            ..numbers(limit, store, likely, unseen + open)
        }
    };

    let [mut requests, jobs, polls] = groups.map(measure);
    if selection.is_none() && subject.counts_gaps() {
        // The request of such a job is not in the input, but took at least as long.
        requests.polls.extend_from_slice(&jobs.ascending);
    }
    Seen::FirstOf([requests, jobs, polls].map(Seen::Numbers).into())
}

/// How long the polls of idle workers did more than wait. That may be a job without spans of its own.
fn busy_polls(subject: &Observed<'_>) -> Vec<(f64, f64)> {
    let polls = subject.family.busy_polls(subject.store);
    weighted(subject.store, polls.into_iter().map(|(span, ns)| Timed { span, ns }).collect())
}

/// The durations in ascending order, each with its weight.
pub(super) fn weighted(store: &SpanStore, mut durations: Vec<Timed<'_>>) -> Vec<(f64, f64)> {
    if durations.is_empty() {
        return Vec::new();
    }

    durations.order_by_number(|timed| timed.ns);
    let sampling = Sampling::new(store);
    durations.into_iter().map(|timed| (timed.ns as f64, sampling.weight(timed.span))).collect()
}

/// Some durations, beside which there may be `unseen` ones.
pub(super) fn numbers(limit: &Limit, store: &SpanStore, mut durations: Vec<Timed<'_>>, unseen: usize) -> Numbers {
    durations.order_by_number(|timed| (Reverse(timed.ns), timed.span.index()));
    let slowest = || durations.iter().map(|timed| (timed.ns as f64, timed.span.index()));

    // Only spans beyond the limit are examples.
    let examples = Examples::worst(store, slowest().filter(|(ns, _)| !limit.operator.holds(*ns, limit.number)));
    let slowest = Examples::worst(store, slowest().take(1));

    durations.reverse();
    Numbers {
        count: Count { all: durations.len(), unseen, examples, ..Count::default() },
        ascending: weighted(store, durations),
        slowest,
        limit: limit.number,
        ..Numbers::default()
    }
}
