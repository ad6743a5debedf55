//! The edge: fills the report's types from causes. A likely cause is also a finding, so that headlines and `--fail-on` see it.

use super::backlog::Imbalance;
use super::calls::parties::Column;
use super::cause::{Cause, FailureCounts, Passing, Remark, Story};
use super::clue::Change;
use super::measures::point::Point;
use super::measures::timing::Place;
use super::sentence::{self, sentence};
use super::share::Share;
use super::shift::Shift;
use causet_report::outcome::{Analysis, Evidence, Finding, Footprint, RootCause, Severity, SpanRef};
use causet_report::registry::Entry;

/// The rule of these findings.
pub const FINDING: Entry = Entry::documented(Finding::CAUSE, include_str!("docs/root-cause.md"));

/// The rule of the findings about slowdowns that are no incidents.
pub const PASSING: Entry = Entry::documented(Finding::PASSING, include_str!("docs/passing-slowdown.md"));

/// Maximum number of examples for a suspect.
const EXAMPLES: usize = 3;

/// The finding of a cause in its analysis. An unlikely cause has none.
pub fn finding_of<'a>(analysis: &'a Analysis, cause: &RootCause) -> Option<&'a Finding> {
    analysis.finding_of(cause).map(|at| &analysis.findings[at])
}

/// Removes the findings of causes from an analysis, and returns those of the causes that it still has, by rank.
pub fn take_findings(analysis: &mut Analysis) -> Vec<Finding> {
    let mut taken: Vec<Finding> = Vec::new();
    for cause in &analysis.root_causes {
        // The faults of one server share a finding.
        let is_new = |finding: &&Finding| {
            analysis.fault_of(cause).is_none() || finding.rule == FINDING.id && !taken.contains(finding)
        };
        taken.extend(finding_of(analysis, cause).filter(is_new).cloned());
    }
    analysis.findings.retain(|finding| finding.rule != FINDING.id);
    taken
}

/// Some causes in the order of their ranks.
pub(super) fn reported(causes: &[Cause<'_>]) -> Vec<RootCause> {
    causes.iter().zip(1..).map(|(cause, rank)| RootCause { rank, ..root_cause(cause) }).collect()
}

/// Those of the likely causes.
pub(super) fn findings(causes: &[Cause<'_>]) -> Vec<Finding> {
    let mut findings = Vec::new();
    for (at, cause) in causes.iter().enumerate() {
        let Some(severity) = cause.severity() else { continue };
        let since_ns = cause.onset_ns.filter(|_| cause.lasted_ns.is_none());
        let mut finding = Finding { severity, since_ns, ..of_cause(FINDING.id, cause, &sentence(cause)) };
        if causes[..at].iter().any(|better| better.has_suspect_of(cause)) {
            finding.fingerprint = root_cause(cause).fingerprint_of_operation();
        }
        findings.push(finding);
    }
    findings
}

/// A warm-up, or a brief slowdown.
pub(super) fn passing(cause: &Cause<'_>, passing: Passing) -> Finding {
    of_cause(PASSING.id, cause, &sentence::passing(cause, passing))
}

fn of_cause(rule: &str, cause: &Cause<'_>, title: &str) -> Finding {
    let count = match cause.change() {
        Change::Failures(of, shares) => cause.story.failure_counts(of, *shares).shares[1].some,
        Change::EarlyEnd(_, [_, now]) | Change::Unanswered(_, [_, now], _) => now.some,
        Change::Idle([_, now]) | Change::Vanished(_, [_, now]) => now.all,
        slowdown => slowdown.shift().map_or(0, |shift| shift.calls.counts[1]),
    };

    let cause = root_cause(cause);
    let place = cause.instance.as_ref().map_or_else(String::new, |instance| format!("on {instance}, "));
    let first = cause.exemplars.first().cloned().unwrap_or_default();
    Finding {
        rule: rule.to_owned(),
        severity: Severity::Low,
        title: format!("{place}{title}"),
        count,
        fingerprint: cause.fingerprint(rule),
        quotations: cause.quotations,
        instance: cause.instance,
        fault: cause.fault,
        span: SpanRef { service: cause.service, operation: cause.operation.unwrap_or_default(), ..first },
        exemplars: cause.exemplars,
        evidence: cause.evidence,
        ..Finding::default()
    }
}

fn root_cause(cause: &Cause<'_>) -> RootCause {
    let mut exemplars = Vec::new();
    for span in [cause.change()].into_iter().chain(&cause.examples).filter_map(example) {
        // One span may show several changes.
        if exemplars.len() < EXAMPLES && !exemplars.contains(&span) {
            exemplars.push(span);
        }
    }

    let callee = cause.story.clue.callee(cause.story.contrast.now).filter(|_| cause.story.clue.is_timing());
    RootCause {
        rank: 0,
        service: cause.service.clone(),
        operation: cause.operation.clone(),
        instance: cause.instance.clone(),
        is_zone: cause.location.as_ref().is_some_and(|location| location.column == Column::Zone),
        connection: cause.connection.clone(),
        host: cause.host().cloned(),
        score: cause.facts.rounded_score(),
        confidence: cause.confidence,
        fault: Some(fault(&cause.story).to_owned()),
        reason: sentence(cause),
        quotations: cause.quotations(),
        onset_ns: cause.onset_ns,
        end_ns: cause.end_ns(),
        footprint: Footprint { callee: callee.map(str::to_owned), ..cause.footprint.clone() },
        impact: cause.impact.clone(),
        waiting: cause.waiting.clone(),
        exemplars,
        evidence: numbers(cause),
    }
}

/// The kind of fault. A service that records no spans is a dependency. In 9 of 10 recorded incidents in which only calls
/// from and to a service slowed down, the cause was the network.
fn fault(story: &Story<'_>) -> &'static str {
    match story.clue.change {
        Change::Failures(..) => "error",
        Change::EarlyEnd(..) | Change::Unanswered(_, _, false) => "early-return",
        Change::Unanswered(..) | Change::Idle(..) | Change::Vanished(..) => "unavailable",
        Change::MoreCalls(..) => "more-calls",
        Change::Sequential(..) => "sequential-calls",
        Change::Load(..) => "load",
        Change::Timing(..) if let Some(imbalance) = story.imbalance() => match imbalance {
            Imbalance::MoreJobs => "load",
            Imbalance::SlowerJobs => "cpu",
            Imbalance::FewerConsumers => "unavailable",
        },
        Change::Timing(..) if story.work.is_some() => RootCause::MORE_WORK,
        Change::Timing(..) if story.is_recorded && story.is_network => "network",
        Change::Timing(..) if story.rates.is_some() => "load",
        Change::Timing(..) if !story.is_recorded => "dependency",
        Change::Timing(..) => "cpu",
    }
}

fn example(change: &Change<'_>) -> Option<SpanRef> {
    let (service, operation, ids) = match change {
        Change::Timing(Place::Own { service, operation, .. }, shift) => (service, operation, shift.calls.example),
        // The client span is often named after the called operation.
        Change::Timing(Place::Gap { caller, operation, .. }, shift) => (caller, operation, shift.calls.example),
        Change::EarlyEnd(Point { of, .. }, [_, now]) | Change::Unanswered(Point { of, .. }, [_, now], _) => {
            (&of.service, &of.name, now.example?)
        }
        Change::Failures(of, [_, now]) => (&of.service, &of.name, now.example?),
        Change::MoreCalls(Point { of, .. }, _, shift) => (&of.service, &of.name, shift.calls.example),
        Change::Sequential(of, _, shift) => (&of.service, &of.name, shift.calls.example),
        Change::Load([service, operation], shift) => (service, operation, shift.calls.example),
        Change::Vanished(_, [_, now]) => return now.example.map(unnamed),
        Change::Idle(..) => return None,
    };
    Some(SpanRef { service: service.clone(), operation: operation.clone(), ..unnamed(ids) })
}

fn unnamed((trace, span): (u128, u64)) -> SpanRef {
    SpanRef { trace_id: format!("{trace:032x}"), span_id: format!("{span:016x}"), ..SpanRef::default() }
}

fn numbers(cause: &Cause<'_>) -> Vec<Evidence> {
    let story = &cause.story;
    let mut all = match cause.change() {
        Change::Timing(Place::Own { service, .. }, shift) if service == story.clue.service => timing("own-time", shift),
        Change::Timing(_, shift) => timing("call-gap", shift),
        Change::EarlyEnd(_, shares) | Change::Unanswered(_, shares, _) => counts("stopped-early", shares),
        Change::Idle(shares) => counts("handled", shares),
        Change::Vanished(_, shares) => counts("not-called", shares),
        Change::Load(_, shift) => timing("duration", shift),
        Change::MoreCalls(_, calls, shift) => {
            [vec![evidence("calls-per-span", *calls, "calls")], timing("duration", shift)].concat()
        }
        Change::Sequential(_, overlap, shift) => [
            vec![evidence("sequential-share", overlap.sequential.map(Share::value), "ratio")],
            timing("duration", shift),
        ]
        .concat(),
        Change::Failures(of, shares) => {
            let FailureCounts { shares, worst_instance } = story.failure_counts(of, *shares);
            let worst = worst_instance.map(|worst| Evidence {
                baseline: worst.usual,
                ..single("failed-on-worst-instance", worst.now, "ratio")
            });
            counts("failed", &shares).into_iter().chain(worst).collect()
        }
    };

    all.extend(story.work.map(|work| evidence("amount", work.means, work.attribute)));
    all.extend(story.rates.map(|rates| evidence("rate", rates, "calls/s")));
    if let Some(backlog) = &story.backlog {
        all.extend(backlog.arrivals.map(|arrivals| evidence("job-rate", arrivals.per_second, "jobs/s")));
        all.push(evidence("job-time", backlog.job_ms, "ms"));
        all.push(evidence("consumers", backlog.consumers.counts.map(|count| count as f64), "instances"));
    }
    all.extend(cause.lasted_ns.map(|ns| single(RootCause::LASTED, ns as f64 / 1e9, "s")));
    all.extend(story.remarks.iter().filter_map(|remark| match remark {
        Remark::Outliers(calls) => Some(single(RootCause::OUTLIERS, *calls as f64, "calls")),
        _ => None,
    }));
    let graver = cause.graver.iter().flat_map(|graver| numbers(graver));
    all.extend(graver.map(|number| Evidence { name: format!("also-{}", number.name), ..number }));
    all
}

fn single(name: &str, value: f64, unit: &str) -> Evidence {
    Evidence { name: name.to_owned(), value, baseline: None, unit: unit.to_owned() }
}

fn evidence(name: &str, [before, now]: [f64; 2], unit: &str) -> Evidence {
    Evidence { name: name.to_owned(), value: now, baseline: Some(before), unit: unit.to_owned() }
}

fn timing(name: &str, shift: &Shift) -> Vec<Evidence> {
    let mut numbers = vec![
        evidence(&format!("{name}-median"), shift.calls.medians, "ms"),
        evidence(&format!("{name}-p95"), shift.calls.p95, "ms"),
        evidence("spans", shift.calls.counts.map(|count| count as f64), "spans"),
        evidence("request-median", shift.calls.request_medians, "ms"),
        evidence("request-time", shift.request_times_ms(), "ms"),
    ];
    numbers.extend(shift.call_times_ms().map(|ms| evidence("call-time", ms, "ms")));
    numbers
}

fn counts(name: &str, shares: &[Share; 2]) -> Vec<Evidence> {
    let numbers = |of: fn(&Share) -> u64| [of(&shares[0]) as f64, of(&shares[1]) as f64];
    let mut counted = vec![
        evidence(name, numbers(|share| share.some), "spans"),
        evidence("spans", numbers(|share| share.all), "spans"),
    ];
    if shares[0].all == 0 {
        counted.iter_mut().for_each(|evidence| evidence.baseline = None);
    }
    counted
}
