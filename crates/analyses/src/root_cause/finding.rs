//! A cause as a finding, so that headlines and `--fail-on` see it.

use crate::change::{Slowdown, severity_of_failures};
use crate::outcome::{Confidence, Finding, RootCause, Severity, SpanRef, fingerprint};
use crate::registry::Entry;

/// The rule of these findings.
#[doc(hidden)]
pub const FINDING: Entry = Entry::documented(Finding::CAUSE, include_str!("docs/root-cause.md"));

/// The rule of the findings about slowdowns that are no incidents.
#[doc(hidden)]
pub const PASSING: Entry = Entry::documented(Finding::PASSING, include_str!("docs/passing-slowdown.md"));

/// The prefix of the evidence for a second change of the same service.
pub(super) const ALSO: &str = "also-";

/// The evidence for an instance whose share of failures has risen more than the other numbers show.
pub(super) const WORST_INSTANCE: &str = "failed-on-worst-instance";

/// The severity of a cause's most severe change. Nothing for an unlikely cause.
pub(super) fn severity(cause: &RootCause) -> Option<Severity> {
    severity_of_change(cause, "").max(severity_of_change(cause, ALSO))
}

fn severity_of_change(cause: &RootCause, prefix: &str) -> Option<Severity> {
    let number = |name: &str| cause.evidence.iter().find(|number| number.name.strip_prefix(prefix) == Some(name));
    let spans = number("spans").filter(|_| cause.confidence > Confidence::Low)?;
    Some(match (number("call-time").or(number("request-time")), number("failed")) {
        (Some(time), _) => Slowdown::of_ms([time.baseline?, time.value]).severity(),
        _ if let Some(worst) = number(WORST_INSTANCE) => {
            severity_of_failures(worst.value - worst.baseline.unwrap_or(0.0))
        }
        (_, Some(failed)) => {
            let usual = failed.baseline.zip(spans.baseline).map_or(0.0, |(failed, spans)| failed / spans);
            severity_of_failures(failed.value / spans.value - usual)
        }
        _ => Severity::Medium,
    })
}

/// Nothing for an unlikely cause.
#[doc(hidden)]
pub fn finding(cause: &RootCause) -> Option<Finding> {
    let number = |name: &str| cause.evidence.iter().find(|number| number.name == name);
    let severity = severity(cause)?;
    let spans = number("spans")?;
    let count = number("failed").or(number("stopped-early")).unwrap_or(spans).value as u64;
    let since_ns = cause.onset_ns.filter(|_| number(RootCause::LASTED).is_none());
    Some(Finding { severity, count, since_ns, ..of_cause(FINDING.id, cause, &cause.reason) })
}

/// A warm-up, or a brief slowdown.
pub(super) fn passing(cause: &RootCause, title: &str) -> Finding {
    let spans = cause.evidence.iter().find(|number| number.name == "spans");
    Finding { count: spans.map_or(0, |spans| spans.value as u64), ..of_cause(PASSING.id, cause, title) }
}

fn of_cause(rule: &str, cause: &RootCause, title: &str) -> Finding {
    let place = cause.instance.as_ref().map_or_else(String::new, |instance| format!("on {instance}, "));
    let [service, operation] = [cause.service.clone(), cause.operation.clone().unwrap_or_default()];
    Finding {
        rule: rule.to_owned(),
        severity: Severity::Low,
        title: format!("{place}{title}"),
        fingerprint: fingerprint(&[rule, &service, cause.instance.as_deref().unwrap_or_default()]),
        span: SpanRef { service, operation, ..cause.exemplars.first().cloned().unwrap_or_default() },
        exemplars: cause.exemplars.clone(),
        evidence: cause.evidence.clone(),
        ..Finding::default()
    }
}
