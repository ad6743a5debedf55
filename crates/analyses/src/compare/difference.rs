//! How the errors and the durations of a kind of call differ between two groups of traces.

use super::calls::Group;
use crate::change::{self, Durations, MAX_WEIGHT, Slowdown, severity_of_failures, shares_differ};
use causet_report::outcome::{Aspect, Severity};

/// A significant difference.
pub(super) struct Difference {
    pub aspect: Aspect,
    /// In powers of e.
    pub strength: f64,
    /// Nothing if it is an improvement.
    pub severity: Option<Severity>,
}

impl Difference {
    /// From one share of failed calls to another.
    pub(super) fn of_errors([old, new]: [f64; 2]) -> Self {
        Self {
            aspect: Aspect::Errors,
            strength: MAX_WEIGHT * (new - old).abs(),
            severity: (new > old).then(|| severity_of_failures(new - old)),
        }
    }
}

/// Whether the share of failed calls differs.
pub(super) fn errors(before: &Group, after: &Group, chance: f64) -> Option<Difference> {
    let (old, new) = (before.stats.error_rate(), after.stats.error_rate());
    let is_significant = shares_differ([(old, before.stats.traces), (new, after.stats.traces)], chance);
    is_significant.then(|| Difference::of_errors([old, new]))
}

pub(super) fn durations(groups: [&Group; 2]) -> [Durations<'_>; 2] {
    groups.map(|group| Durations { ascending_ns: &group.durations, requests: group.stats.traces })
}

pub(super) fn latency(before: &Group, after: &Group, chance: f64) -> Option<Difference> {
    let change = change::latency(durations([before, after]), chance)?;
    Some(Difference {
        aspect: Aspect::Latency,
        strength: Slowdown::of_ms(change.ms).ln().abs(),
        severity: change.severity(),
    })
}
