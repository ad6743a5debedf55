//! Which findings follow from the cause of an incident: those about the same calls, at the same time.

use super::{Analysis, Finding, Footprint, RootCause};
use crate::statistics::grouped;
use std::collections::{BTreeMap, BTreeSet};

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

/// A likely cause, with what decides about its symptoms.
pub(super) struct Suspicion<'a> {
    pub cause: &'a RootCause,
    pub footprint: &'a Footprint,
    callers: BTreeSet<&'a str>,
    /// The example traces of findings that ran outside of its periods.
    spared_examples: BTreeSet<u64>,
}

impl<'a> Suspicion<'a> {
    pub(super) fn new(analysis: &'a Analysis, cause: &'a RootCause, footprint: &'a Footprint) -> Self {
        let examples: BTreeSet<u64> = analysis.findings.iter().flat_map(example_traces).collect();
        let spared_examples = footprint.spared_traces.iter().copied().filter(|id| examples.contains(id)).collect();
        Self { cause, footprint, callers: callers(cause, analysis), spared_examples }
    }

    fn explains(&self, analysis: &Analysis, finding: &Finding) -> bool {
        let Self { cause, callers, spared_examples, .. } = self;
        if !finding.exemplars.is_empty() && example_traces(finding).all(|id| spared_examples.contains(&id)) {
            return false;
        }

        // Errors that were always there, and that no caller shares, have no consequences: the finding is the problem itself.
        if cause.fault.as_deref() == Some("error")
            && cause.onset_ns.is_none()
            && finding.cause.is_none()
            && callers.is_empty()
        {
            return false;
        }

        let is_client = analysis.servers.iter().any(|servers| servers.clients.contains(&finding.span.service));
        let follows_fault = OF_SYMPTOMS.contains(&&*finding.rule)
            && (is_client || finding.span.service == cause.service)
            && analysis.fault_of(cause).is_some();
        follows_fault || shares_calls(cause, callers, finding)
    }
}

impl Analysis {
    /// For each cause, the fingerprints of its symptoms. A finding is the symptom of one cause at most: of that in its own
    /// operation, or else of the first that explains it.
    pub(super) fn symptoms_of(&self, suspicions: &[Suspicion<'_>]) -> Vec<Vec<String>> {
        let mut symptoms = vec![Vec::new(); suspicions.len()];
        for finding in &self.findings {
            let is_its_own = |at: &usize| {
                let cause = suspicions[*at].cause;
                cause.service == finding.span.service && cause.operation.as_ref() == Some(&finding.span.operation)
            };
            let explaining = (0..suspicions.len()).filter(|at| suspicions[*at].explains(self, finding));
            if let Some(at) = explaining.min_by_key(|at| !is_its_own(at)) {
                symptoms[at].push(finding.fingerprint.clone());
            }
        }
        symptoms
    }
}

/// The lower halves of their ids.
fn example_traces(finding: &Finding) -> impl Iterator<Item = u64> {
    finding.exemplars.iter().filter_map(|span| Some(u128::from_str_radix(&span.trace_id, 16).ok()? as u64))
}

/// The services from which calls lead to a cause. It names only those of one kind of request as waiting.
fn callers<'a>(cause: &'a RootCause, analysis: &'a Analysis) -> BTreeSet<&'a str> {
    let mut callers: BTreeSet<&str> = cause.waiting.iter().map(String::as_str).collect();
    let mut next: Vec<&str> = callers.iter().copied().chain([&*cause.service]).collect();
    let calls = analysis.tables.iter().flat_map(|tables| &tables.dependencies);
    let mut by_callee = BTreeMap::from_iter(grouped(calls.map(|call| (&*call.callee, &*call.caller))));
    while let Some(callee) = next.pop() {
        next.extend(by_callee.remove(callee).into_iter().flatten().filter(|caller| callers.insert(caller)));
    }
    callers
}

/// Whether a finding is about the calls in which a cause shows, or about callers that only pass them on.
fn shares_calls(cause: &RootCause, callers: &BTreeSet<&str>, finding: &Finding) -> bool {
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
