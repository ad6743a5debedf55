//! The metrics in expectations: their limits, and which spans each is about.

use super::claims::CLAIMS;
use super::job_traces::JobTraces;
use super::limit::{Limit, Unit};
use super::per_trace::PerTrace;
use super::subject::{Observed, arguments, selection};
use super::tally::{Count, Examples, Numbers, Rate};
use super::trace_duration::trace_durations;
use super::{attributes, requests};
use crate::calls::{Family, Sampling};
use crate::conditions::syntax::{Node, NodeKind, Operator, SyntaxError};
use crate::conditions::{Condition, Name, Names, condition};
use crate::registry::suggest;
use crate::statistics::weighted_quantile;
use crate::store::{SpanStore, StoredSpan};
use causet_checkers::order::Sort;

pub(super) const METRICS: [(&str, Unit); 34] = [
    ("latency.min", Unit::Nanos),
    ("latency.mean", Unit::Nanos),
    ("latency.p50", Unit::Nanos),
    ("latency.p90", Unit::Nanos),
    ("latency.p95", Unit::Nanos),
    ("latency.p99", Unit::Nanos),
    ("latency.max", Unit::Nanos),
    ("trace_duration.min", Unit::Nanos),
    ("trace_duration.mean", Unit::Nanos),
    ("trace_duration.p50", Unit::Nanos),
    ("trace_duration.p90", Unit::Nanos),
    ("trace_duration.p95", Unit::Nanos),
    ("trace_duration.p99", Unit::Nanos),
    ("trace_duration.max", Unit::Nanos),
    ("attribute.sum", Unit::Count),
    ("attribute.min", Unit::Count),
    ("attribute.mean", Unit::Count),
    ("attribute.p50", Unit::Count),
    ("attribute.p90", Unit::Count),
    ("attribute.p95", Unit::Count),
    ("attribute.p99", Unit::Count),
    ("attribute.max", Unit::Count),
    ("requests.error_rate", Unit::Share),
    ("errors.rate", Unit::Share),
    ("errors.count", Unit::Count),
    ("calls.count", Unit::Count),
    ("spans.count", Unit::Count),
    ("traces.count", Unit::Count),
    ("per_trace.min", Unit::Count),
    ("per_trace.max", Unit::Count),
    ("orphans.rate", Unit::Share),
    ("orphans.count", Unit::Count),
    ("findings", Unit::Count),
    ("violations", Unit::Count),
];

pub(super) fn unit(name: &str) -> Option<Unit> {
    METRICS.iter().find(|(known, _)| *known == name).map(|(_, unit)| *unit)
}

/// What some traces show about a metric.
pub(super) enum Seen {
    /// It is about findings or results.
    Nothing,
    Count(Count),
    /// For `requests.error_rate`, the second one is that of polls.
    Rate(Box<[Rate; 2]>),
    Numbers(Numbers),
    PerTrace(PerTrace),
}

impl Seen {
    pub(super) fn merge(&mut self, other: Self) {
        match (self, other) {
            (Self::Nothing, Self::Nothing) => {}
            (Self::Count(ours), Self::Count(theirs)) => ours.merge(theirs),
            (Self::Rate(ours), Self::Rate(theirs)) => {
                ours.iter_mut().zip(*theirs).for_each(|(ours, theirs)| ours.merge(theirs));
            }
            (Self::Numbers(ours), Self::Numbers(theirs)) => ours.merge(theirs),
            (Self::PerTrace(ours), Self::PerTrace(theirs)) => ours.merge(theirs),
            _ => unreachable!("the name of a metric decides what is gathered"),
        }
    }
}

/// Looks at the spans that a metric is about. `undecided` gets those that widen its range because their outcome is undecided.
pub(super) fn gather(
    call: &Node,
    limit: &Limit,
    (subject, names): (&Observed<'_>, &Names<'_>),
    undecided: &mut Vec<usize>,
) -> Result<Seen, SyntaxError> {
    let (store, name, arguments) = (subject.store, &*limit.metric, arguments(call));
    let count = |found: Vec<usize>, unseen: usize| Seen::Count(Count::of(store, &found, store.len(), unseen));
    Ok(match (name, arguments) {
        ("violations" | "traces.count" | "orphans.rate" | "orphans.count", [first, ..]) => {
            return Err((first.at, format!("`{name}` takes no arguments")));
        }
        ("findings" | "violations", _) => Seen::Nothing,
        ("requests.error_rate", _) => {
            let selection = selection(call, arguments, names)?;
            Seen::Rate(Box::new(requests::gather((!arguments.is_empty()).then_some(&selection), subject, undecided)))
        }
        ("per_trace.min" | "per_trace.max", _) => {
            Seen::PerTrace(PerTrace::gather(name == "per_trace.max", &selection(call, arguments, names)?, subject))
        }
        ("traces.count", _) => Seen::Count(Count { all: store.len(), found: store.traces().len(), ..Count::default() }),
        ("orphans.rate" | "orphans.count", _) => {
            count(subject.family.orphans(store).map(StoredSpan::index).collect(), 0)
        }
        ("spans.count", [_, second, ..]) => return Err((second.at, "expected one condition".to_owned())),
        ("spans.count", _) => {
            let condition = arguments.first().map_or(Ok(Condition::All(Vec::new())), |one| condition(one, names))?;
            let met = store.iter().filter(|span| condition.meets(store, *span)).map(StoredSpan::index);
            count(met.collect(), subject.unseen(&condition))
        }
        _ if name.starts_with("attribute.") => Seen::Numbers(attributes::gather(call, limit, subject, names)?),
        _ if name.starts_with("trace_duration.") => {
            let selection = selection(call, arguments, names)?;
            Seen::Numbers(whole_traces(limit, (!arguments.is_empty()).then_some(&selection), subject))
        }
        _ => calls(limit, (&selection(call, arguments, names)?, arguments.is_empty()), subject, undecided),
    })
}

/// For `latency.…`, `errors.…` and `calls.count` of the spans that meet a condition, or without one.
fn calls(
    limit: &Limit,
    (condition, is_of_all): (&Condition, bool),
    subject: &Observed<'_>,
    undecided: &mut Vec<usize>,
) -> Seen {
    let (store, family, name) = (subject.store, subject.family, &*limit.metric);
    // The calls of a service are its spans whose parent belongs to another service. Whole traces are measured at their
    // roots.
    let whole = is_of_all && name.starts_with("latency");
    let is_of_services = is_of_all && name == "errors.rate";
    let polls = if whole || is_of_services { family.idle_polls(store) } else { &[] };
    let chosen = |span: &StoredSpan<'_>| match condition {
        _ if polls.get(span.trace()) == Some(&true) => false,
        _ if is_of_services => family.is_entry(*span),
        _ if whole => family.roots()[span.trace()] == Some(span.index() as u32),
        Condition::Named(Name::Service(_)) => condition.meets(store, *span) && family.is_entry(*span),
        _ => condition.meets(store, *span),
    };
    let mut spans: Vec<usize> = store.iter().filter(chosen).map(StoredSpan::index).collect();
    let mut unseen = subject.unseen(condition);
    if name == "calls.count" {
        return Seen::Count(Count::of(store, &spans, spans.len(), unseen));
    }

    let calls = spans.iter().map(|&span| store.span(span));
    let jobs = if whole {
        JobTraces::among(store, family, calls.filter(|span| span.is_timed()))
    } else if is_of_services || matches!(condition, Condition::Named(Name::Service(_))) {
        JobTraces::within_services(family, calls)
    } else {
        JobTraces::default()
    };
    if !name.starts_with("latency") {
        return errors(name, &spans, &jobs, (is_of_services, unseen), subject, undecided);
    }

    unseen += subject.count_open(spans.iter().map(|&span| store.span(span)).filter(|span| !span.is_timed()));
    spans.retain(|&span| store.span(span).is_timed());
    let timed = spans.iter().map(|&span| store.span(span));
    let durations =
        timed.map(|span| (if whole { family.request_duration(span) } else { span.duration() }, span.index()));
    let polls = if whole { family.busy_polls(store) } else { Vec::new() };
    Seen::Numbers(numbers(limit, store, durations.collect(), &jobs, polls, unseen))
}

/// For `trace_duration.…` of the traces whose root span meets a condition, or of all but idle polls.
fn whole_traces(limit: &Limit, condition: Option<&Condition>, subject: &Observed<'_>) -> Numbers {
    let (store, family) = (subject.store, subject.family);
    let (durations, polls) = (trace_durations(store, family, subject.clocks), family.idle_polls(store));
    let is_chosen = |root: &StoredSpan<'_>| condition.map_or(!polls[root.trace()], |of| of.meets(store, *root));
    let mut roots: Vec<_> = family.requests(store).filter(is_chosen).collect();
    let jobs = JobTraces::among(store, family, roots.iter().copied());
    roots.retain(|root| !jobs.contains(*root));

    let is_open = |root: &StoredSpan<'_>| durations[root.trace()].is_open;
    let unseen = subject.unseen(condition.unwrap_or(&Condition::All(Vec::new())))
        + subject.count_open(roots.iter().copied().filter(is_open));

    let duration = |root: &StoredSpan<'_>| Some((durations[root.trace()].ns()?, root.index()));
    let polls = if condition.is_none() { family.busy_polls(store) } else { Vec::new() };
    numbers(limit, store, roots.iter().filter_map(duration).collect(), &JobTraces::default(), polls, unseen)
}

/// `durations` are nanoseconds with the position of their span. `polls` may be requests too.
fn numbers(
    limit: &Limit,
    store: &SpanStore,
    mut durations: Vec<(u64, usize)>,
    jobs: &JobTraces,
    mut polls: Vec<(StoredSpan<'_>, u64)>,
    unseen: usize,
) -> Numbers {
    durations.order_by_number(|&(ns, span)| (std::cmp::Reverse(ns), span));
    polls.order_by_number(|(_, ns)| *ns);

    let sampling = Sampling::new(store);
    let slowest = || durations.iter().map(|&(ns, span)| (ns as f64, span));
    // Only spans beyond the limit are examples.
    let examples = Examples::worst(store, slowest().filter(|(ns, _)| !limit.operator.holds(*ns, limit.number)));
    let ascending = |is_job: bool| {
        let spans = slowest().rev().map(|(ns, span)| (ns, store.span(span)));
        spans.filter(|(_, span)| jobs.contains(*span) == is_job).map(|(ns, span)| (ns, sampling.weight(span))).collect()
    };
    Numbers {
        count: Count { all: durations.len(), found: 0, unseen, examples },
        ascending: ascending(false),
        jobs: ascending(true),
        sum: 0.0,
        slowest: Examples::worst(store, slowest().take(1)),
        polls: polls.into_iter().map(|(root, ns)| (ns as f64, sampling.weight(root))).collect(),
        limit: limit.number,
    }
}

/// For `errors.…` of some calls, beside which there may be `unseen` ones.
fn errors(
    name: &str,
    calls: &[usize],
    jobs: &JobTraces,
    (is_of_services, unseen): (bool, usize),
    subject: &Observed<'_>,
    undecided: &mut Vec<usize>,
) -> Seen {
    let (store, family) = (subject.store, subject.family);
    let those = |test: &dyn Fn(StoredSpan<'_>) -> bool| -> Vec<usize> {
        match is_of_services {
            true => store.iter().filter(|span| test(*span)).map(StoredSpan::index).collect(),
            false => calls.iter().copied().filter(|span| test(store.span(*span))).collect(),
        }
    };
    let calls_of = |spans: Vec<usize>| if is_of_services { entries(store, family, spans) } else { spans };
    // A span without an end may still fail.
    let open = those(&|span| Condition::Failed.answer(store, span).is_none() && !span.is_undecided());
    let unseen = unseen + subject.count_open(open.into_iter().map(|span| store.span(span)));
    let failed = calls_of(those(&|span| span.has_failed()));
    *undecided = those(&|span| span.is_undecided());
    if name != "errors.rate" {
        return Seen::Count(Count::of(store, &failed, calls.len(), unseen + undecided.len()));
    }
    let (sampling, serving) = (Sampling::new(store), family.serving_traces(store));
    let worst = calls_of(those(&|span| span.has_failed() || span.is_undecided()));
    let mut rate = Rate { count: Count::of(store, &failed, calls.len(), unseen), ..Rate::default() };
    for span in calls.iter().map(|span| store.span(*span)) {
        let weight = sampling.weight(span);
        rate.all += weight;
        if failed.binary_search(&span.index()).is_ok() {
            rate.add_failure(weight, jobs.role_of(span, &serving));
        } else if worst.binary_search(&span.index()).is_ok() {
            rate.may_fail += weight;
            rate.may_succeed += weight;
        } else {
            rate.add_success(weight, jobs.role_of(span, &serving));
        }
    }
    Seen::Rate(Box::new([rate, Rate::default()]))
}

/// The calls of services that have any of these spans, ascending. So the error rate is only 0 if nothing failed. O(spans).
fn entries(store: &SpanStore, family: &Family, spans: Vec<usize>) -> Vec<usize> {
    let (mut is_seen, mut entries) = (vec![false; store.len()], Vec::new());
    for inner in spans {
        let ancestors = std::iter::successors(Some(inner), |span| family.parent(*span));
        let mut unseen = ancestors.take_while(|span| !std::mem::replace(&mut is_seen[*span], true));
        entries.extend(unseen.find(|span| family.is_entry(store.span(*span))));
    }
    entries.sort_unstable();
    entries
}

/// Computes the statistic that a metric's name ends with, of sorted numbers with their weights; there must be at least one.
pub fn statistic(name: &str, ascending: &[(f64, f64)]) -> f64 {
    let rank = |share: f64| {
        let ranks: Vec<(u64, f64)> = (0..).zip(ascending).map(|(rank, (_, weight))| (rank, *weight)).collect();
        weighted_quantile(&ranks, share).map_or(0.0, |rank| ascending[rank as usize].0)
    };
    let sum = |of: fn(&(f64, f64)) -> f64| ascending.iter().map(of).sum::<f64>();
    match name.rsplit('.').next().unwrap_or_default() {
        "min" => rank(0.0),
        "mean" => sum(|(number, weight)| number * weight) / sum(|(_, weight)| *weight),
        "p50" => rank(0.5),
        "p90" => rank(0.9),
        "p95" => rank(0.95),
        "p99" => rank(0.99),
        _ => ascending.last().map_or(0.0, |(number, _)| *number),
    }
}

pub(super) fn unknown(node: &Node, name: &str) -> SyntaxError {
    let known = METRICS.iter().map(|(name, _)| *name).chain(CLAIMS);
    (node.at, format!("no metric or claim `{name}`{}", suggest(name, known)))
}

/// The limit that a comparison states; `None` for any other node.
pub(super) fn limit_of(node: &Node) -> Result<Option<Limit>, SyntaxError> {
    let NodeKind::Compare(operator, left, right) = &node.kind else { return Ok(None) };
    let NodeKind::Call(name, _) = &left.kind else {
        return Err((left.at, "expected a metric here, such as requests.error_rate < 0.01".to_owned()));
    };
    let unit = unit(name).ok_or_else(|| unknown(left, name))?;
    Ok(Some(Limit { metric: name.clone(), unit, operator: *operator, number: limit(unit, *operator, right)? }))
}

/// The number on the right side of a comparison, in the unit of the metric.
pub(super) fn limit(unit: Unit, operator: Operator, node: &Node) -> Result<f64, SyntaxError> {
    if operator == Operator::Like {
        return Err((node.at, "`~` compares text; compare a number with <, <=, >, >=, == or !=".to_owned()));
    }
    match (unit, &node.kind) {
        (Unit::Nanos, _) => crate::conditions::duration(node),
        (Unit::Share, NodeKind::Number(number, percent)) if percent == "%" => Ok(number / 100.0),
        (Unit::Share, NodeKind::Number(number, none)) if none.is_empty() && *number >= 1.0 => {
            Err((node.at, format!("expected a share below 1, or a percentage; did you mean {number}%?")))
        }
        (_, NodeKind::Number(number, none)) if none.is_empty() => Ok(*number),
        (Unit::Share, _) => Err((node.at, "expected a share, such as 0.01 or 1%".to_owned())),
        (Unit::Count, _) => Err((node.at, "expected a plain number".to_owned())),
    }
}
