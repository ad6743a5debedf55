//! The metrics in expectations: their limits, and which spans each is about.

use super::claims::CLAIMS;
use super::limit::{Limit, Unit};
use super::matches::Matches;
use super::per_trace::PerTrace;
use super::seen::Seen;
use super::subject::{Observed, arguments, selection};
use super::tally::Count;
use super::weights::Weights;
use super::{attributes, latency, requests, service_calls};
use causet_checkers::suggest;
use causet_report::statistics::weighted_quantile;
use causet_traces::calls::Sampling;
use causet_traces::conditions::syntax::{Node, NodeKind, Operator, SyntaxError};
use causet_traces::conditions::{Condition, Names, condition};
use causet_traces::store::StoredSpan;

pub(super) const METRICS: [(&str, Unit); 35] = [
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
    ("jobs.error_rate", Unit::Share),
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

/// Looks at the spans that a metric is about. `undecided` gets those that widen its range because their outcome is undecided.
pub(super) fn gather(
    call: &Node,
    limit: &Limit,
    (subject, names): (&Observed<'_>, &Names<'_>),
    undecided: &mut Vec<usize>,
) -> Result<Seen, SyntaxError> {
    let (store, name, arguments) = (subject.store, &*limit.metric, arguments(call));
    let count = |found: Vec<usize>, unseen: usize| Seen::Count(Count::of(store, &found, store.len(), unseen));
    let selected = || (!arguments.is_empty()).then(|| selection(call, arguments, names)).transpose();
    Ok(match (name, arguments) {
        ("violations" | "traces.count" | "orphans.rate" | "orphans.count", [first, ..]) => {
            return Err((first.at, format!("`{name}` takes no arguments")));
        }
        ("findings" | "violations", _) => Seen::Nothing,
        ("requests.error_rate", _) => {
            Seen::FirstOf(requests::gather(selected()?.as_ref(), subject, undecided).map(Seen::Rate).into())
        }
        ("jobs.error_rate", _) => Seen::Rate(requests::gather_jobs(selected()?.as_ref(), subject, undecided)),
        ("per_trace.max", _) => {
            Seen::PerTrace(PerTrace::max(&Matches::of(&selection(call, arguments, names)?, subject), subject))
        }
        ("per_trace.min", _) => {
            let matches = Matches::of(&selection(call, arguments, names)?, subject);
            Seen::FirstOf(PerTrace::min(&matches, subject).map(Seen::PerTrace).into())
        }
        ("traces.count", _) => {
            let roots = subject.family.roots();
            let recorded: Vec<usize> = roots.iter().flatten().map(|root| *root as usize).collect();
            // Only a sampler drops traces. A summary stands for spans of its own.
            let weights = Weights::without_summaries(subject);
            let found = weights.total(&recorded) + roots.len() - recorded.len();
            Seen::Count(Count { all: store.len(), found, unseen: weights.dropped(&recorded), ..Count::default() })
        }
        ("orphans.rate" | "orphans.count", _) => {
            count(subject.family.orphans(store).map(StoredSpan::index).collect(), 0)
        }
        ("spans.count", [_, second, ..]) => return Err((second.at, "expected one condition".to_owned())),
        ("spans.count", _) => {
            let condition = arguments.first().map_or(Ok(Condition::All(Vec::new())), |one| condition(one, names))?;
            let met = store.iter().filter(|span| condition.meets(store, *span)).map(StoredSpan::index);
            let weights = Weights::new(&condition, subject);
            Seen::Count(weights.count(&Vec::from_iter(met), store.len(), subject.unseen(&condition)))
        }
        ("attribute.sum", _) => {
            let mut numbers = attributes::gather(call, limit, subject, names)?;
            // The spans that a sampler has dropped had numbers of their own.
            numbers.count.unseen += usize::from(subject.counts_gaps() && Sampling::new(store).max_weight() > 1.0);
            Seen::Numbers(numbers)
        }
        _ if name.starts_with("attribute.") => Seen::Numbers(attributes::gather(call, limit, subject, names)?),
        _ if name.starts_with("trace_duration.") => latency::with_jobs(limit, selected()?.as_ref(), subject),
        (_, []) if name.starts_with("latency.") => latency::of_requests(limit, subject),
        _ => service_calls::gather(limit, selected()?.as_ref(), subject, undecided),
    })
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
        (Unit::Nanos, _) => causet_traces::conditions::duration(node),
        (Unit::Share, NodeKind::Number(number, percent)) if percent == "%" => Ok(number / 100.0),
        (Unit::Share, NodeKind::Number(number, none)) if none.is_empty() && *number >= 1.0 => {
            Err((node.at, format!("expected a share below 1, or a percentage; did you mean {number}%?")))
        }
        (_, NodeKind::Number(number, none)) if none.is_empty() => Ok(*number),
        (Unit::Share, _) => Err((node.at, "expected a share, such as 0.01 or 1%".to_owned())),
        (Unit::Count, _) => Err((node.at, "expected a plain number".to_owned())),
    }
}
