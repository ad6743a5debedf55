//! What "slower" and "fails more often" mean, and how severe that is. `diff`, root causes and `high-latency` all ask here.

use crate::outcome::Severity;
use crate::statistics::{chance_of_rise, dominance, quantile, two_sided};

/// The probability of reporting any change between groups that do not differ.
pub(crate) const CHANCE: f64 = 0.01;
/// Differences of durations far below this do not matter.
pub(crate) const RESOLUTION_MS: f64 = 0.5;
/// A factor of e⁴ ≈ 55 is as strong as a change gets.
pub(crate) const MAX_WEIGHT: f64 = 4.0;
/// The factors from which a slowdown is low, medium, high and critical.
pub(crate) const LOW_SLOWDOWN: f64 = 1.1;
pub(crate) const MEDIUM_SLOWDOWN: f64 = 1.5;
pub(crate) const HIGH_SLOWDOWN: f64 = 3.0;
const CRITICAL_SLOWDOWN: f64 = 10.0;
/// The rises of the share of failed calls from which it is medium, high and critical.
const FAILING: [f64; 3] = [0.05, 0.5, 0.9];
/// The least Cliff's delta that is not negligible (Romano et al., 2006).
const NEGLIGIBLE: f64 = 0.147;
/// Requests that both groups need to show that only slow calls became slower: of fewer, the 95th percentile is unknown.
const MIN_REQUESTS_FOR_TAIL: [u64; 2] = [40, 20];
/// It matters if one more call in a hundred fails, or is an outlier.
pub(crate) const MIN_RISE: f64 = 0.01;

/// The durations of some calls.
#[derive(Clone, Copy)]
pub(crate) struct Durations<'a> {
    pub ascending_ns: &'a [u64],
    /// The calls of a request are not independent, so this is the size of the sample.
    pub requests: u64,
}

/// A significant change of durations.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct LatencyChange {
    /// The percentile that shows it, before and now.
    pub ms: [f64; 2],
    /// Whether only a few outliers are more frequent.
    pub is_rare: bool,
}

impl LatencyChange {
    /// Nothing if it is an improvement.
    pub(crate) fn severity(self) -> Option<Severity> {
        let most = if self.is_rare { Severity::Medium } else { Severity::Critical };
        (self.ms[1] > self.ms[0]).then(|| severity_of_slowdown(self.ms).min(most))
    }
}

/// The logarithm of the factor between two durations in milliseconds.
pub(crate) fn log_factor([before, now]: [f64; 2]) -> f64 {
    ((now + RESOLUTION_MS) / (before + RESOLUTION_MS)).ln().clamp(-MAX_WEIGHT, MAX_WEIGHT)
}

pub(crate) fn severity_of_slowdown(ms: [f64; 2]) -> Severity {
    graded(log_factor(ms).exp(), [MEDIUM_SLOWDOWN, HIGH_SLOWDOWN, CRITICAL_SLOWDOWN])
}

pub(crate) fn severity_of_failures(rise: f64) -> Severity {
    graded(rise, FAILING)
}

fn graded(value: f64, steps: [f64; 3]) -> Severity {
    let reached = steps.iter().filter(|step| value >= **step).count();
    [Severity::Low, Severity::Medium, Severity::High, Severity::Critical][reached]
}

/// Whether two shares of calls, each with its number of requests, differ by more than chance.
pub(crate) fn shares_differ(shares: [(f64, u64); 2], chance: f64) -> bool {
    let [old, new] = shares.map(|(share, requests)| ((share * requests as f64).round() as u64, requests));
    2.0 * chance_of_rise(old, new).min(chance_of_rise(new, old)) < chance
}

/// Cliff's delta, and the probability of such a value by chance.
pub(crate) fn cliffs_delta([before, now]: [Durations<'_>; 2]) -> (f64, f64) {
    let delta = dominance(before.ascending_ns, now.ascending_ns);
    let [n, m] = [before, now].map(|group| group.requests as f64);
    (delta, two_sided(delta / ((n + m + 1.0) / (3.0 * n * m)).sqrt()))
}

/// Whether most calls take longer or shorter, or at least the slow ones, or more of them very long.
pub(crate) fn latency(groups: [Durations<'_>; 2], chance: f64) -> Option<LatencyChange> {
    let [body, tail, longest] =
        [0.5, 0.95, 0.99].map(|q| groups.map(|group| quantile(group.ascending_ns, q).unwrap_or(0) as f64 / 1e6));
    let (delta, p_value) = cliffs_delta(groups);
    let is_large = |ms: [f64; 2]| log_factor(ms).abs() >= LOW_SLOWDOWN.ln();
    let of_most = p_value < chance && delta.abs() >= NEGLIGIBLE && is_large(body) && log_factor(body) * delta > 0.0;
    let is_known = [0, 1].iter().all(|side| groups[*side].requests >= MIN_REQUESTS_FOR_TAIL[*side]);
    let are_more_above = |limit_ms: f64, least: fn(f64) -> f64| {
        let shares = groups.map(|Durations { ascending_ns, requests }| {
            let slow = ascending_ns.len() - ascending_ns.partition_point(|ns| *ns as f64 / 1e6 <= limit_ms);
            (slow as f64 / ascending_ns.len().max(1) as f64, requests)
        });
        is_known && shares[1].0 >= least(shares[0].0) && shares_differ(shares, chance)
    };
    // One call in twenty is above the old 95th percentile if nothing changed.
    let of_slow = log_factor(tail) > 0.0 && is_large(tail) && are_more_above(tail[0], |old| 2.0 * old.max(0.05));
    let outlier_ms = HIGH_SLOWDOWN * (tail[0] + RESOLUTION_MS);
    let of_few = || log_factor(longest) > 0.0 && is_large(longest) && are_more_above(outlier_ms, |old| old + MIN_RISE);
    let ms = match (of_most, of_slow) {
        (true, true) if log_factor(body) > 0.0 && log_factor(tail) > log_factor(body) => tail,
        (true, _) => body,
        (false, true) => tail,
        (false, false) => return of_few().then_some(LatencyChange { ms: longest, is_rare: true }),
    };
    Some(LatencyChange { ms, is_rare: false })
}
