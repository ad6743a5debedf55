//! The value of a metric, from what all traces have shown.
//!
//! Spans that are missing or have not ended could change a metric: its range has every value that it could then have.

use super::evidence::Facts;
use super::measure::statistic;
use super::seen::Seen;
use super::subject::arguments;
use super::tally::{Count, EXEMPLARS, Numbers, Rate};
use causet_checkers::order::Sort;
use causet_checkers::suggest;
use causet_report::outcome::{Finding, Severity, SpanRef};
use causet_report::units::counted;
use causet_traces::conditions::syntax::{Node, NodeKind, SyntaxError};
use std::cmp::Ordering;

#[derive(Default)]
pub(super) struct Measured {
    /// `None` if there was no data.
    pub value: Option<f64>,
    /// The lowest and the highest value with missing spans present and open spans ended.
    pub range: (f64, f64),
    /// Example spans, the worst first.
    pub exemplars: Vec<SpanRef>,
    /// The number of measured calls or traces, such as `3 calls`.
    pub of: String,
    /// The highest value if polls were taken for requests, or requests for polls.
    pub if_mistaken: Option<f64>,
    /// The lowest and the highest value of the recorded spans alone, if they allow several.
    pub recorded_range: Option<(f64, f64)>,
}

/// What is known beside the spans.
#[derive(Clone, Copy)]
pub struct Results<'a> {
    /// Without known and suppressed ones.
    pub findings: &'a [Finding],
    /// `None` if there is no check.
    pub violations: Option<u64>,
    pub completeness: causet_report::outcome::Completeness,
    /// What shows that a server has died, and so has lost the spans that it had not exported.
    pub death: Option<&'a str>,
    /// What a report shows for a private value.
    pub stand_in: &'a dyn Fn(&str) -> String,
    /// Whether the values of an attribute are private.
    pub is_private: &'a dyn Fn(&str) -> bool,
}

fn no_data(of: String) -> Measured {
    Measured { of, ..Measured::default() }
}

/// `lacks_spans`: whether spans are missing or have not ended, and that matters.
pub(super) fn measured(
    (name, call): (&str, &Node),
    seen: &Seen,
    (facts, lacks_spans): (&Facts, bool),
    results: Results<'_>,
) -> Result<Measured, SyntaxError> {
    let is_of_all = arguments(call).is_empty();
    Ok(match seen {
        Seen::Nothing if name == "findings" => findings(arguments(call), results.findings, lacks_spans)?,
        Seen::Nothing => {
            let none = || (call.at, "`violations` counts the results of [[check]], and there is none".to_owned());
            let number = results.violations.ok_or_else(none)? as f64;
            Measured { value: Some(number), range: (number, number), ..Measured::default() }
        }
        Seen::FirstOf(all) => {
            let first = all.iter().find(|seen| seen.has_data()).unwrap_or(&all[0]);
            measured((name, call), first, (facts, lacks_spans), results)?
        }
        Seen::PerTrace(counts) => {
            let in_strays = if facts.counts_strays() { counts.in_strays } else { 0 };
            let range = (counts.certain as f64, counts.possible.saturating_add(in_strays) as f64);
            Measured {
                value: (counts.traces > 0).then_some(counts.certain as f64),
                range,
                // One missing span may be all that a request lacks, so a failure must be certain too.
                recorded_range: Some(range),
                exemplars: counts.examples.spans(),
                of: counted(counts.traces as u64, "trace"),
                if_mistaken: None,
            }
        }
        Seen::Count(count) => share_or_count(name, count),
        Seen::Rate(calls) if name == "errors.rate" => {
            rate(calls, "call", facts, is_of_all).unwrap_or_else(|| no_data(counted(0, "call")))
        }
        // Default rules have this one, so it must pass for a system without queues.
        Seen::Rate(jobs) if name == "jobs.error_rate" && is_of_all && !jobs.has_any => {
            let highest = if jobs.count.unseen > 0 && facts.has_messages { 1.0 } else { 0.0 };
            Measured { value: Some(0.0), range: (0.0, highest), of: counted(0, "job"), ..Measured::default() }
        }
        Seen::Rate(jobs) if name == "jobs.error_rate" => {
            rate(jobs, "job", facts, false).unwrap_or_else(|| no_data("no job matches".to_owned()))
        }
        Seen::Rate(requests) => {
            rate(requests, "request", facts, is_of_all).unwrap_or_else(|| no_data("no root span matches".to_owned()))
        }
        Seen::Numbers(numbers) => match arguments(call).first().map(|first| &first.kind) {
            Some(NodeKind::Text(key)) if name.starts_with("attribute.") => attribute(name, key, numbers, facts),
            _ => latency(name, numbers, facts, is_of_all),
        },
    })
}

fn share_or_count(name: &str, &Count { all, found, unseen, optional, ref examples }: &Count) -> Measured {
    let number = found as f64;
    let (value, range) = match (name.ends_with(".rate"), all) {
        (true, 0) => (None, (0.0, 1.0)),
        (true, _) => {
            let most = (all + unseen) as f64;
            (Some(number / all as f64), (number / most, (number + unseen as f64) / most))
        }
        (false, _) => (Some(number), (number, number + (unseen + optional) as f64)),
    };
    let what = if matches!(name, "calls.count" | "errors.count") { "call" } else { "span" };
    let recorded_range = (optional > 0).then_some((number, number + optional as f64));
    let of = counted(all as u64, what);
    Measured { value, range, recorded_range, exemplars: examples.spans(), of, if_mistaken: None }
}

/// `None` without any call.
fn rate(rate: &Rate, what: &str, facts: &Facts, is_of_all: bool) -> Option<Measured> {
    let unseen = rate.count.unseen as f64 * facts.max_weight;
    let (known, may_fail, may_succeed) =
        (rate.failed + rate.succeeded, rate.may_fail + unseen, rate.may_succeed + unseen);
    let highest = |known: f64| (rate.failed + may_fail) / (known + may_fail);
    let in_background = if facts.has_requests { rate.unserved } else { 0.0 };

    let recorded_lowest = rate.failed / (known + rate.may_succeed);
    let recorded_highest = (rate.failed + rate.may_fail) / (known + rate.may_fail);

    (rate.count.all > 0).then(|| Measured {
        value: Some(rate.failed / rate.all),
        range: (rate.failed / (known + may_succeed), highest(known)),
        exemplars: rate.count.examples.spans(),
        of: counted(rate.count.all as u64, what),
        if_mistaken: is_of_all.then(|| highest(known - in_background)),
        recorded_range: (rate.may_fail + rate.may_succeed > 0.0).then_some((recorded_lowest, recorded_highest)),
    })
}

/// All unseen spans with the lowest number, and with the highest.
fn unseen_numbers(unseen: usize, extremes: [f64; 2], facts: &Facts) -> [Vec<(f64, f64)>; 2] {
    let weight = (unseen > 0).then_some(unseen as f64 * facts.max_weight);
    extremes.map(|number| Vec::from_iter(weight.map(|weight| (number, weight))))
}

fn latency(name: &str, numbers: &Numbers, facts: &Facts, is_of_all: bool) -> Measured {
    let what = if is_of_all || name.starts_with("trace_duration.") { "trace" } else { "call" };
    let durations = &numbers.ascending;
    if durations.is_empty() {
        return no_data(format!("no {what} has a known duration"));
    }
    // For a mean, the slowest span is always an example.
    let mut exemplars: Vec<SpanRef> =
        numbers.slowest.spans().into_iter().take(1).chain(numbers.count.examples.spans()).collect();
    exemplars.dedup();
    exemplars.truncate(EXEMPLARS);

    let [least, most] = [&numbers.least, &numbers.most].map(|ends| if ends.is_empty() { durations } else { ends });
    let with_optional = |least: &[(f64, f64)], most: &[(f64, f64)]| {
        let lowest = extreme_with(name, least, numbers.optional.clone(), Ordering::Less);
        (lowest, extreme_with(name, most, numbers.optional.clone(), Ordering::Greater))
    };
    let [shortest, longest] = unseen_numbers(numbers.count.unseen, [0.0, u64::MAX as f64], facts);
    Measured {
        value: Some(statistic(name, durations)),
        range: with_optional(&[&shortest[..], least].concat(), &[most, &longest[..]].concat()),
        recorded_range: Some(with_optional(least, most)),
        exemplars,
        of: counted(numbers.count.all as u64, what),
        if_mistaken: is_of_all.then(|| extreme_with(name, most, numbers.polls.clone(), Ordering::Greater)),
    }
}

/// The highest or the lowest statistic of sorted numbers together with any of some others. Only those beyond it can move it.
fn extreme_with(name: &str, ascending: &[(f64, f64)], mut others: Vec<(f64, f64)>, direction: Ordering) -> f64 {
    let mut extreme = statistic(name, ascending);
    loop {
        others.retain(|(number, _)| number.total_cmp(&extreme) == direction);
        if others.is_empty() {
            return extreme;
        }

        let mut all = [ascending, &others].concat();
        all.order_by_number(|(number, _)| *number as u64);
        match statistic(name, &all) {
            moved if moved.total_cmp(&extreme) == direction => extreme = moved,
            _ => return extreme,
        }
    }
}

fn attribute(name: &str, key: &str, numbers: &Numbers, facts: &Facts) -> Measured {
    let Count { all, found: unreadable, unseen, .. } = numbers.count;
    let any = [f64::NEG_INFINITY, f64::INFINITY];
    let (value, range) = match name {
        _ if all == 0 => return no_data(format!("no selected span has a number in `{key}`")),
        "attribute.sum" => (numbers.sum, if unseen == 0 { (numbers.sum, numbers.sum) } else { any.into() }),
        _ => {
            let (known, [low, high]) = (&numbers.ascending[..], unseen_numbers(unseen, any, facts));
            let range = (statistic(name, &[&low[..], known].concat()), statistic(name, &[known, &high[..]].concat()));
            (statistic(name, known), range)
        }
    };
    let mut of = counted(all as u64, "span");
    if unreadable > 0 {
        of += &format!(" (without {unreadable} whose value is not a number)");
    }
    Measured { value: Some(value), range, exemplars: numbers.count.examples.spans(), of, ..Measured::default() }
}

fn findings(arguments: &[Node], all: &[Finding], lacks_spans: bool) -> Result<Measured, SyntaxError> {
    let rules: Vec<&str> = causet_analyses::detect::rules().collect();
    let counts: Box<dyn Fn(&Finding) -> bool> = match arguments {
        [] => Box::new(|finding| !finding.is_informational),
        [Node { kind: NodeKind::Text(text), at }] => {
            let severity = Severity::ALL.into_iter().find(|severity| severity.id() == text);
            match severity {
                Some(severity) => Box::new(move |finding| finding.reaches(severity)),
                None if [Finding::FAULTY_SERVER, Finding::OUTAGE].contains(&&**text) => {
                    Box::new(move |finding| finding.rule == **text)
                }
                None if rules.contains(&&**text) => {
                    Box::new(move |finding| finding.rule == **text && !finding.is_informational)
                }
                None => {
                    let known = Severity::ALL.iter().map(|severity| severity.id()).chain(rules.iter().copied());
                    return Err((*at, format!("no severity or detector `{text}`{}", suggest(text, known))));
                }
            }
        }
        [other, ..] => return Err((other.at, "expected a severity or a detector, in quotes".to_owned())),
    };
    let found: Vec<&Finding> = all.iter().filter(|finding| counts(finding)).collect();
    let exemplars = found.iter().take(EXEMPLARS).map(|finding| finding.span.clone());
    let exemplars = exemplars.filter(|span| !span.service.is_empty() || !span.operation.is_empty()).collect();
    let number = found.len() as f64;
    // With more spans, there may be further findings, and others may concern too small a share of the calls.
    let range = if lacks_spans { (0.0, f64::MAX) } else { (number, number) };
    Ok(Measured { value: Some(number), range, exemplars, ..Measured::default() })
}
