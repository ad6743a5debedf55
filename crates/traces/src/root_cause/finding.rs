//! A cause as a finding, so that headlines and `--fail-on` see it.

use crate::outcome::{Confidence, Finding, RootCause, Severity, SpanRef, fingerprint};
use crate::registry::Entry;

/// The rule of these findings.
#[doc(hidden)]
pub const FINDING: Entry = Entry::documented("root-cause", include_str!("docs/root-cause.md"));

/// The factors by which requests are slower, and the rises of the share of failed calls, for severity medium and high. They are
/// those of `diff`.
const SLOWER: [f64; 2] = [1.5, 3.0];
const FAILING: [f64; 2] = [0.05, 0.5];

/// Nothing for an unlikely cause.
#[doc(hidden)]
pub fn finding(cause: &RootCause) -> Option<Finding> {
    let number = |name: &str| cause.evidence.iter().find(|number| number.name == name);
    let spans = number("spans").filter(|_| cause.confidence > Confidence::Low)?;
    let graded = |value: f64, steps: [f64; 2]| {
        [Severity::Low, Severity::Medium, Severity::High][steps.iter().filter(|step| value >= **step).count()]
    };
    let severity = match (number("request-time"), number("failed")) {
        (Some(time), _) => graded(time.value / time.baseline?.max(f64::MIN_POSITIVE), SLOWER),
        (_, Some(failed)) => {
            let usual = failed.baseline.zip(spans.baseline).map_or(0.0, |(failed, spans)| failed / spans);
            graded(failed.value / spans.value - usual, FAILING)
        }
        _ => Severity::Medium,
    };
    let place = cause.instance.as_ref().map_or_else(String::new, |instance| format!("on {instance}, "));
    let [service, operation] = [cause.service.clone(), cause.operation.clone().unwrap_or_default()];
    Some(Finding {
        rule: FINDING.id.to_owned(),
        severity,
        title: format!("{place}{}", cause.reason),
        fingerprint: fingerprint(&[FINDING.id, &service, cause.instance.as_deref().unwrap_or_default()]),
        span: SpanRef { service, operation, ..cause.exemplars.first().cloned().unwrap_or_default() },
        count: number("failed").or(number("stopped-early")).unwrap_or(spans).value as u64,
        since_ns: cause.onset_ns,
        cause: None,
        exemplars: cause.exemplars.clone(),
        evidence: cause.evidence.clone(),
    })
}
