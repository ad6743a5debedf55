//! The metrics in expectations: how each is computed, from which spans, and its example spans.
//!
//! Spans that are missing or have not ended could change a metric: its range has every value that it could then have.

use super::judge::{Judge, Subject};
use crate::calls::{Family, Sampling};
use crate::conditions::syntax::{Node, NodeKind, SyntaxError};
use crate::conditions::{Condition, Name, Names, condition};
use crate::outcome::Severity;
use crate::registry::suggest;
use crate::statistics::weighted_quantile;
use crate::store::{SpanStore, StoredSpan};
use crate::units::{counted, show_limit};
use causet_checkers::order::Sort;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Unit {
    Nanos,
    /// From 0 to 1.
    Share,
    Count,
}

impl Unit {
    pub(super) fn show(self, value: f64) -> String {
        match self {
            Self::Nanos => show_limit(value as u64),
            Self::Share => format!("{} %", (value * 1e5).round() / 1e3),
            Self::Count => format!("{value}"),
        }
    }
}

pub(super) const METRICS: [(&str, Unit); 25] = [
    ("latency.min", Unit::Nanos),
    ("latency.mean", Unit::Nanos),
    ("latency.p50", Unit::Nanos),
    ("latency.p90", Unit::Nanos),
    ("latency.p95", Unit::Nanos),
    ("latency.p99", Unit::Nanos),
    ("latency.max", Unit::Nanos),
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
    ("orphans.rate", Unit::Share),
    ("orphans.count", Unit::Count),
    ("findings", Unit::Count),
    ("violations", Unit::Count),
];

pub(super) fn unit(name: &str) -> Option<Unit> {
    METRICS.iter().find(|(known, _)| *known == name).map(|(_, unit)| *unit)
}

#[derive(Default)]
pub(super) struct Measured {
    /// `None` if there was no data.
    pub value: Option<f64>,
    /// The lowest and the highest value with missing spans present and open spans ended.
    pub range: (f64, f64),
    /// Example spans, the worst first.
    pub exemplars: Vec<usize>,
    /// The number of measured calls or traces, such as `3 calls`.
    pub of: String,
    /// The spans that widen the range because their outcome is undecided.
    pub undecided: Vec<usize>,
    /// The highest value if polls were taken for requests, or requests for polls.
    pub if_mistaken: Option<f64>,
}

impl Measured {
    fn exact(value: f64, exemplars: Vec<usize>, of: String) -> Self {
        Self { value: Some(value), range: (value, value), exemplars, of, ..Self::default() }
    }
}

/// Computes a metric.
pub(super) fn measure(name: &str, node: &Node, arguments: &[Node], judge: &Judge<'_>) -> Result<Measured, SyntaxError> {
    let Judge { subject, names } = judge;
    let store = subject.store;
    let none = |arguments: &[Node]| match arguments.first() {
        None => Ok(()),
        Some(first) => Err((first.at, format!("`{name}` takes no arguments"))),
    };
    match name {
        "findings" => findings(arguments, subject),
        "violations" => {
            none(arguments)?;
            let Some(violations) = subject.violations else {
                return Err((node.at, "`violations` counts the results of [[check]], and there is none".to_owned()));
            };
            Ok(Measured::exact(violations as f64, Vec::new(), String::new()))
        }
        "requests.error_rate" => {
            let selection = selection(node, arguments, names)?;
            Ok(super::requests::error_rate((!arguments.is_empty()).then_some(&selection), subject))
        }
        "traces.count" => {
            none(arguments)?;
            let of = counted(store.len() as u64, "span");
            Ok(Measured::exact(store.traces().len() as f64, Vec::new(), of))
        }
        "orphans.rate" | "orphans.count" => {
            none(arguments)?;
            let found = subject.graph.family().orphans(store).map(StoredSpan::index).collect();
            Ok(share_or_count(name, found, store.len(), 0, "span"))
        }
        "spans.count" => {
            let condition = match arguments {
                [] => Condition::All(Vec::new()),
                [one] => condition(one, names)?,
                [_, second, ..] => return Err((second.at, "expected one condition".to_owned())),
            };
            let met = store.iter().filter(|span| condition.meets(store, *span)).map(StoredSpan::index);
            Ok(share_or_count(name, met.collect(), store.len(), subject.unseen(&condition), "span"))
        }
        _ if name.starts_with("attribute.") => super::attributes::measure(name, node, arguments, judge),
        _ => calls(name, node, arguments, judge),
    }
}

/// Counts the spans that were found, as a share of `all` if the metric is a rate. `unseen` others may belong to both.
fn share_or_count(name: &str, found: Vec<usize>, all: usize, unseen: usize, what: &str) -> Measured {
    let number = found.len() as f64;
    let (value, range) = match (name.ends_with(".rate"), all) {
        (true, 0) => (None, (0.0, 1.0)),
        (true, _) => {
            let most = (all + unseen) as f64;
            (Some(number / all as f64), (number / most, (number + unseen as f64) / most))
        }
        (false, _) => (Some(number), (number, number + unseen as f64)),
    };
    Measured { value, range, exemplars: found, of: counted(all as u64, what), ..Measured::default() }
}

/// The spans that the arguments of a metric select.
pub(super) fn selection(node: &Node, arguments: &[Node], names: &Names<'_>) -> Result<Condition, SyntaxError> {
    Ok(match arguments {
        [] => Condition::All(Vec::new()),
        [Node { kind: NodeKind::Text(text), at }] => Condition::Named(names.either(text, *at)?),
        [
            Node { kind: NodeKind::Text(service), at: service_at },
            Node { kind: NodeKind::Text(operation), at: operation_at },
        ] => Condition::All(vec![
            Condition::Named(Name::Service(names.service(service, *service_at)?)),
            Condition::Named(Name::Operation(names.operation(operation, *operation_at)?)),
        ]),
        [one] => condition(one, names)?,
        _ => return Err((node.at, "expected a service, an operation, both, or a condition".to_owned())),
    })
}

/// Computes `latency.…`, `errors.…` and `calls.count` of the spans that match the arguments.
fn calls(name: &str, node: &Node, arguments: &[Node], judge: &Judge<'_>) -> Result<Measured, SyntaxError> {
    let Judge { subject, names } = judge;
    let store = subject.store;
    let condition = selection(node, arguments, names)?;
    // The calls of a service are its spans whose parent belongs to another service. Whole traces are measured at their
    // roots.
    let family = subject.graph.family();
    let whole = arguments.is_empty() && name.starts_with("latency");
    let is_of_services = arguments.is_empty() && name == "errors.rate";
    let polls = if whole || is_of_services { family.idle_polls(store) } else { Vec::new() };
    let chosen = |span: &StoredSpan<'_>| match &condition {
        _ if polls.get(span.trace()) == Some(&true) => false,
        _ if is_of_services => family.is_entry(*span),
        _ if whole => family.roots()[span.trace()] == Some(span.index() as u32),
        Condition::Named(Name::Service(_)) => condition.meets(store, *span) && family.is_entry(*span),
        _ => condition.meets(store, *span),
    };
    let spans: Vec<usize> = store.iter().filter(chosen).map(StoredSpan::index).collect();
    let what = if whole { "trace" } else { "call" };
    let (all, mut unseen) = (spans.len(), subject.unseen(&condition));
    if name == "calls.count" {
        return Ok(share_or_count(name, spans, all, unseen, what));
    }
    if !name.starts_with("latency") {
        return Ok(errors(name, &spans, (is_of_services, unseen), subject));
    }
    let each = || spans.iter().map(|&span| store.span(span));
    let sampling = Sampling::new(store);
    unseen += subject.count_open(each().filter(|span| !span.is_timed()));
    let mut spans: Vec<usize> = spans.into_iter().filter(|&span| store.span(span).is_timed()).collect();
    spans.order_by_number(|&span| (std::cmp::Reverse(store.span(span).duration()), span));
    let weighted = |&span: &usize| (store.span(span).duration() as f64, sampling.weight(store.span(span)));
    let durations: Vec<(f64, f64)> = spans.iter().rev().map(weighted).collect();
    if durations.is_empty() {
        let of = format!("no {what} has a known duration");
        return Ok(Measured { value: None, range: (0.0, f64::MAX), of, ..Measured::default() });
    }
    let of = counted(durations.len() as u64, what);
    let [fastest, slowest] = [0.0, u64::MAX as f64].map(|ns| vec![(ns, sampling.max_weight()); unseen]);
    let range =
        (statistic(name, &[&fastest[..], &durations].concat()), statistic(name, &[&durations[..], &slowest].concat()));
    let busy = |(root, ns): (StoredSpan<'_>, u64)| (ns as f64, sampling.weight(root));
    let if_mistaken =
        whole.then(|| highest_with(name, &durations, family.busy_polls(store).into_iter().map(busy).collect()));
    let value = Some(statistic(name, &durations));
    Ok(Measured { value, range, exemplars: spans, of, if_mistaken, ..Measured::default() })
}

/// The highest statistic of sorted numbers together with any of some others. Only those above it can raise it.
fn highest_with(name: &str, ascending: &[(f64, f64)], mut others: Vec<(f64, f64)>) -> f64 {
    let mut highest = statistic(name, ascending);
    loop {
        others.retain(|(number, _)| *number > highest);
        let mut all = [ascending, &others].concat();
        all.order_by_number(|(number, _)| *number as u64);
        match statistic(name, &all) {
            raised if raised > highest => highest = raised,
            _ => return highest,
        }
    }
}

/// Computes `errors.…` of some calls, beside which there may be `unseen` ones.
fn errors(name: &str, calls: &[usize], (is_of_services, unseen): (bool, usize), subject: &Subject<'_>) -> Measured {
    let (store, family) = (subject.store, subject.graph.family());
    let each = || calls.iter().map(|&span| store.span(span));
    let those = |test: &dyn Fn(StoredSpan<'_>) -> bool| -> Vec<usize> {
        match is_of_services {
            true => store.iter().filter(|span| test(*span)).map(StoredSpan::index).collect(),
            false => each().filter(|span| test(*span)).map(StoredSpan::index).collect(),
        }
    };
    let calls_of = |spans: Vec<usize>| if is_of_services { entries(store, family, spans) } else { spans };
    // A span without an end may still fail.
    let open = those(&|span| Condition::Failed.answer(store, span).is_none() && !span.is_undecided());
    let unseen = unseen + subject.count_open(open.into_iter().map(|span| store.span(span)));
    let (failed, undecided) = (calls_of(those(&|span| span.has_failed())), those(&|span| span.is_undecided()));
    if name != "errors.rate" || calls.is_empty() {
        let counted = share_or_count(name, failed, calls.len(), unseen + undecided.len(), "call");
        return Measured { undecided, ..counted };
    }
    let sampling = Sampling::new(store);
    let weight = |spans: &[usize]| spans.iter().fold(0.0, |sum, span| sum + sampling.weight(store.span(*span)));
    let (errors, all, unseen) = (weight(&failed), weight(calls), unseen as f64 * sampling.max_weight());
    let worst = calls_of(those(&|span| span.has_failed() || span.is_undecided()));
    let highest = |worst: f64, all: f64| ((worst + unseen) / (all + unseen)).min(1.0);
    let if_mistaken = is_of_services.then(|| {
        let background = family.may_be_background(store);
        let is_request = |span: &usize| !background[store.span(*span).trace()] || worst.binary_search(span).is_ok();
        highest(weight(&worst), weight(&calls.iter().copied().filter(is_request).collect::<Vec<_>>()))
    });
    let (range, of) = ((errors / (all + unseen), highest(weight(&worst), all)), counted(calls.len() as u64, "call"));
    Measured { value: Some(errors / all), range, exemplars: failed, of, undecided, if_mistaken }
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
pub(super) fn statistic(name: &str, ascending: &[(f64, f64)]) -> f64 {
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

fn findings(arguments: &[Node], subject: &Subject<'_>) -> Result<Measured, SyntaxError> {
    let rules: Vec<&str> = crate::detect::ALL.iter().map(|detector| detector.entry.id).collect();
    let counts: Box<dyn Fn(&crate::outcome::Finding) -> bool> = match arguments {
        [] => Box::new(|_| true),
        [Node { kind: NodeKind::Text(text), at }] => {
            let severity = Severity::ALL.into_iter().find(|severity| severity.id() == text);
            match severity {
                Some(severity) => Box::new(move |finding| finding.severity >= severity),
                None if rules.contains(&&**text) => Box::new(move |finding| finding.rule == **text),
                None => {
                    let known = Severity::ALL.iter().map(|severity| severity.id()).chain(rules.iter().copied());
                    return Err((*at, format!("no severity or detector `{text}`{}", suggest(text, known))));
                }
            }
        }
        [other, ..] => return Err((other.at, "expected a severity or a detector, in quotes".to_owned())),
    };
    let found: Vec<_> = subject.findings.iter().filter(|finding| counts(finding)).collect();
    let place = |finding: &&crate::outcome::Finding| {
        let id = u64::from_str_radix(&finding.span.span_id, 16).ok()?;
        subject
            .store
            .iter()
            .position(|span| span.id() == id && format!("{:032x}", span.trace_id()) == finding.span.trace_id)
    };
    let exemplars = found.iter().take(3).filter_map(place).collect();
    let number = found.len() as f64;
    // With more spans, there may be further findings, and others may concern too small a share of the calls.
    let range = if subject.lacks_spans() { (0.0, f64::MAX) } else { (number, number) };
    Ok(Measured { value: Some(number), range, exemplars, ..Measured::default() })
}
