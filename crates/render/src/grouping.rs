//! One incident is one finding: those that a cause explains stand below it, and equal ones of several operations stand together.
//! Only the text and the page group findings. Gates, baselines and the other formats see each of them.

use super::numbers::counted;
use crate::Look;
use crate::outcome::{Analysis, Finding, RootCause, ServerFault};
use crate::statistics::grouped;
use std::collections::BTreeSet;

/// The rules whose findings follow from slow or failed calls.
const OF_SYMPTOMS: [&str; 8] = [
    "concurrency-limit",
    "error-status",
    "exception-cascade",
    "high-latency",
    "queueing",
    "retry-storm",
    "timeout",
    "wasted-work",
];

/// Findings that say the same, by their positions.
pub(super) struct Group {
    /// The worst first.
    pub findings: Vec<usize>,
    /// For the finding of a cause: those that it explains, a group for each rule.
    pub explained: Vec<Group>,
}

impl Group {
    /// `12 more operations of 5 services`, or the finding of the fault that a cause reports; nothing for a single finding.
    pub(super) fn others(&self, analysis: &Analysis) -> Option<String> {
        let others = self.findings.get(1..).filter(|others| !others.is_empty())?;
        if let Some(fault) = others.iter().find(|at| analysis.findings[**at].rule == Finding::FAULTY_SERVER) {
            return Some(format!("F-{} {} {}", fault + 1, analysis.findings[*fault].severity, Finding::FAULTY_SERVER));
        }
        let services: BTreeSet<&str> = others.iter().map(|at| &*analysis.findings[*at].span.service).collect();
        let whose = match services.first() {
            Some(only) if services.len() == 1 => (*only).to_owned(),
            _ => counted(services.len() as u64, "service"),
        };
        Some(format!("{} of {whose}", counted(others.len() as u64, "more operation")))
    }

    /// With those that it explains.
    pub(super) fn len(&self) -> usize {
        self.findings.len() + self.explained.iter().map(Self::len).sum::<usize>()
    }
}

/// The faults of servers with which the report begins. Its list of findings does not repeat them.
pub(super) fn stated_faults<'a>(analysis: &'a Analysis, look: &Look) -> &'a [ServerFault] {
    let faults = analysis.server_faults();
    // Two lines for each, on a quarter of the screen.
    let room = look.height.map_or(usize::MAX, |height| usize::from(height) / 8);
    let most = look.limit.unwrap_or(usize::MAX).min(room).max(1);
    &faults[..most.min(faults.len())]
}

/// What makes findings one group.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
enum Key<'a> {
    /// The position of the finding of a cause.
    Cause(usize),
    Equal(&'a str, crate::outcome::Severity, &'a str),
    Alone(usize),
}

/// The findings of an analysis: causes first, and then in the order of the worst of each group. Unless they are `merged`, equal ones stay apart.
pub(super) fn groups(analysis: &Analysis, merged: bool) -> Vec<Group> {
    let findings = &analysis.findings;
    let causes = analysis.root_causes.iter();
    let causes: Vec<_> =
        causes.filter_map(|cause| Some((cause, analysis.finding_of(cause)?, callers(cause, analysis)))).collect();
    let wordings: Vec<String> = findings.iter().map(Finding::wording).collect();
    let key = |(at, finding): (usize, &Finding)| {
        let follows_fault = |cause: &RootCause| {
            let is_client = analysis.servers.iter().any(|servers| servers.clients.contains(&finding.span.service));
            let is_symptom =
                OF_SYMPTOMS.contains(&&*finding.rule) && (is_client || finding.span.service == cause.service);
            is_symptom && analysis.fault_of(cause).is_some()
        };
        let own_cause = causes.iter().find(|(_, own, _)| *own == at || finding.is_restated_by(&findings[*own]));
        let explaining =
            || causes.iter().find(|(cause, _, callers)| follows_fault(cause) || explains(cause, callers, finding));
        match own_cause.or_else(explaining) {
            Some((_, cause, _)) => (Key::Cause(*cause), at),
            None if merged && finding.rule != Finding::FAULTY_SERVER => {
                (Key::Equal(&findings[at].rule, finding.severity, &wordings[at]), at)
            }
            None => (Key::Alone(at), at),
        }
    };
    let plain = |(_, findings): (_, Vec<usize>)| Group { findings, explained: Vec::new() };
    let group = |(key, members): (Key<'_>, Vec<usize>)| match key {
        Key::Cause(cause) => {
            let fault = members.iter().copied().find(|at| findings[*at].is_restated_by(&findings[cause]));
            let symptoms = members.into_iter().filter(|at| *at != cause && Some(*at) != fault);
            let by_rule = grouped(symptoms.map(|at| ((&findings[at].rule, if merged { 0 } else { at }), at)));
            Group {
                findings: [cause].into_iter().chain(fault).collect(),
                explained: by_rule.into_iter().map(plain).collect(),
            }
        }
        _ => Group { findings: members, explained: Vec::new() },
    };
    let all = grouped(findings.iter().enumerate().map(key)).into_iter();
    let (of_causes, others): (Vec<_>, Vec<_>) = all.partition(|(key, _)| matches!(key, Key::Cause(_)));
    of_causes.into_iter().chain(others).map(group).collect()
}

/// The services from which calls lead to a cause. It names only those of one kind of request as waiting.
fn callers<'a>(cause: &'a RootCause, analysis: &'a Analysis) -> BTreeSet<&'a str> {
    let mut callers: BTreeSet<&str> = cause.waiting.iter().map(String::as_str).collect();
    let mut next: Vec<&str> = callers.iter().copied().chain([&*cause.service]).collect();
    let calls = analysis.tables.iter().flat_map(|tables| &tables.dependencies);
    let mut by_callee = foldhash::HashMap::from_iter(grouped(calls.map(|call| (&*call.callee, &*call.caller))));
    while let Some(callee) = next.pop() {
        next.extend(by_callee.remove(callee).into_iter().flatten().filter(|caller| callers.insert(caller)));
    }
    callers
}

/// Whether a finding is about the calls in which a cause shows, or about callers that only pass them on.
fn explains(cause: &RootCause, callers: &BTreeSet<&str>, finding: &Finding) -> bool {
    let number = |name: &str| finding.evidence.iter().find(|number| number.name == name).map(|number| number.value);
    let is_own = match (number("errors-that-began-here"), number("errors"), number("own-share")) {
        (Some(own), Some(all), _) => 2.0 * own > all,
        (.., Some(share)) => share > 0.5,
        _ => false,
    };
    let span = &finding.span;
    let is_there = |service: &str, operation: &str| {
        service == cause.service || cause.exemplars.iter().any(|of| of.service == service && of.operation == operation)
    };
    let is_of_time = cause.evidence.iter().any(|number| number.name == "request-time");
    let may_wait = is_of_time && number("own-share").is_some() && callers.contains(&*span.service);
    let passes_on = !is_own
        && finding.cause.as_ref().map_or_else(
            || may_wait || cause.waiting.contains(&span.service),
            |origin| is_there(&origin.service, &origin.operation),
        );
    // A cause whose calls do not fail says nothing about errors that begin in the same service.
    let is_elsewhere = cause.operation.as_ref().is_some_and(|operation| *operation != span.operation);
    let is_unrelated = is_of_time && is_elsewhere && is_own && number("errors").is_some();
    let comes_from_below = !is_own && finding.cause.is_some();
    let is_in_it = is_there(&span.service, &span.operation) && !comes_from_below;
    let repeats_it = (&*finding.rule, cause.fault.as_deref()) == ("n-plus-one", Some("more-calls")) && is_in_it;
    repeats_it || OF_SYMPTOMS.contains(&&*finding.rule) && !is_unrelated && (is_in_it || passes_on)
}
