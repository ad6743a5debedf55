//! What "slower" and "fails more often" mean, and how severe that is. `diff`, root causes and the detectors all ask here.
//!
//! Something is slower by a factor if its [`Slowdown`] reaches that factor. They differ only in the factor that they report, and in
//! how they rule out chance: detectors have histograms, and root causes test many places at once.

use causet_report::outcome::Severity;
use causet_report::statistics::{chance_of_rise, dominance, nearest_rank, quantile, two_sided};

/// The probability of reporting any change between groups that do not differ.
pub(crate) const CHANCE: f64 = 0.01;
/// Differences of durations far below this do not matter.
pub(crate) const RESOLUTION_MS: f64 = 0.5;
/// A factor of e⁴ ≈ 55 is as strong as a change gets.
pub(crate) const MAX_WEIGHT: f64 = 4.0;
/// Requests that take this many times as long are noticeably slower.
pub(crate) const NOTICEABLE_SLOWDOWN: f64 = 1.25;
/// The factors from which a slowdown is low, medium, high and critical.
pub(crate) const LOW_SLOWDOWN: f64 = 1.1;
pub(crate) const MEDIUM_SLOWDOWN: f64 = 1.5;
pub(crate) const HIGH_SLOWDOWN: f64 = 3.0;
pub(crate) const CRITICAL_SLOWDOWN: f64 = 10.0;
/// The rises of the share of failed calls from which it is medium, high and critical.
const FAILING: [f64; 3] = [0.05, 0.5, 0.9];
/// The least Cliff's delta that is not negligible (Romano et al., 2006).
const NEGLIGIBLE: f64 = 0.147;
/// Requests that both groups need to show that only slow calls became slower: of fewer, the 95th percentile is unknown.
pub(crate) const MIN_REQUESTS_FOR_TAIL: [u64; 2] = [40, 20];
/// It matters if one more call in a hundred fails, or is an outlier.
pub(crate) const MIN_RISE: f64 = 0.01;

/// How much longer something takes than it did: the logarithm of the factor. It is negative for a speedup.
#[derive(Clone, Copy, Debug, Default, PartialEq, PartialOrd)]
pub(crate) struct Slowdown(f64);

impl Slowdown {
    /// From one duration to another.
    pub(crate) fn of_ms([before, now]: [f64; 2]) -> Self {
        Self(((now + RESOLUTION_MS) / (before + RESOLUTION_MS)).ln().clamp(-MAX_WEIGHT, MAX_WEIGHT))
    }

    pub(crate) fn of_ns(ns: [u64; 2]) -> Self {
        Self::of_ms(ns.map(|ns| ns as f64 / 1e6))
    }

    /// From some ascending milliseconds to others, with the time that is added on average. Each quantile is compared with the
    /// same one before (the shift function of Doksum, 1974). A share of the calls counts with its cube root: one call in twenty that
    /// takes 20 times as long counts as much as if all took 3 times as long.
    ///
    /// Both are lower bounds: each present quantile is lowered by its standard error, and each earlier one raised.
    pub(crate) fn of_quantiles(before: &[f64], now: &[f64]) -> (Self, f64) {
        let (mut cubes, mut added_ms) = (0.0, 0.0);
        for rank in 0..now.len() {
            let q = (rank as f64 + 0.5) / now.len() as f64;
            let [usual, present] = closest_quantiles(before, now, q, 1.0);
            if present > usual && q > standard_error(q, now) {
                cubes += Self::of_ms([usual, present]).0.powi(3);
                added_ms += present - usual;
            }
        }
        (Self((cubes / now.len() as f64).cbrt()), added_ms / now.len() as f64)
    }

    pub(crate) fn ln(self) -> f64 {
        self.0
    }

    /// Whether it takes at least so many times as long.
    pub(crate) fn reaches(self, factor: f64) -> bool {
        self.0 >= factor.ln().min(MAX_WEIGHT)
    }

    pub(crate) fn severity(self) -> Severity {
        graded([MEDIUM_SLOWDOWN, HIGH_SLOWDOWN, CRITICAL_SLOWDOWN].map(|factor| self.reaches(factor)))
    }
}

/// The quantile `q` of two ascending samples, if chance has lowered the first and raised the second by so many standard errors.
pub(crate) fn closest_quantiles(before: &[f64], now: &[f64], q: f64, errors: f64) -> [f64; 2] {
    let at = |values: &[f64], q: f64| values[nearest_rank(q, values.len() as u64) as usize];
    [at(before, q + errors * standard_error(q, before)), at(now, q - errors * standard_error(q, now))]
}

/// Of the share of a sample that is below the quantile `q`.
fn standard_error(q: f64, sample: &[f64]) -> f64 {
    let count = sample.len() as f64;
    ((q * (1.0 - q) + 0.5 / count) / count).sqrt()
}

/// How much longer than usual a single call takes if it is slow.
#[derive(Clone, Copy)]
pub(crate) struct Margin {
    pub factor: f64,
    pub excess_ms: f64,
}

impl Margin {
    /// The least duration whose [`Slowdown`] reaches the factor, and that has the excess.
    pub(crate) fn slow_from_ns(self, usual_ns: u64) -> u64 {
        let usual_ms = usual_ns as f64 / 1e6;
        let by_factor = self.factor * (usual_ms + RESOLUTION_MS) - RESOLUTION_MS;
        (by_factor.max(usual_ms + self.excess_ms) * 1e6) as u64
    }
}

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
        (self.ms[1] > self.ms[0]).then(|| Slowdown::of_ms(self.ms).severity().min(most))
    }
}

pub(crate) fn severity_of_failures(rise: f64) -> Severity {
    graded(FAILING.map(|step| rise >= step))
}

fn graded(are_reached: [bool; 3]) -> Severity {
    let reached = are_reached.into_iter().filter(|is_reached| *is_reached).count();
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
    (delta, p_value(delta, [before.requests, now.requests]))
}

/// The p-value if every call of one group takes longer than every call of the other.
pub(crate) fn least_p_value(requests: [u64; 2]) -> f64 {
    p_value(1.0, requests)
}

fn p_value(cliffs_delta: f64, requests: [u64; 2]) -> f64 {
    let [n, m] = requests.map(|requests| requests as f64);
    two_sided(cliffs_delta / ((n + m + 1.0) / (3.0 * n * m)).sqrt())
}

/// Whether most calls take longer or shorter, or at least the slow ones, or more of them very long.
pub(crate) fn latency(groups: [Durations<'_>; 2], chance: f64) -> Option<LatencyChange> {
    let [body, tail, longest] =
        [0.5, 0.95, 0.99].map(|q| groups.map(|group| quantile(group.ascending_ns, q).unwrap_or(0) as f64 / 1e6));
    let (delta, p_value) = cliffs_delta(groups);
    let is_slower = |ms: [f64; 2]| Slowdown::of_ms(ms).reaches(LOW_SLOWDOWN);
    let of_most =
        p_value < chance && delta.abs() >= NEGLIGIBLE && is_slower(if delta > 0.0 { body } else { [body[1], body[0]] });
    let is_known = [0, 1].iter().all(|side| groups[*side].requests >= MIN_REQUESTS_FOR_TAIL[*side]);
    let are_more_above = |limit_ms: f64, least: fn(f64) -> f64| {
        let shares = groups.map(|Durations { ascending_ns, requests }| {
            let slow = ascending_ns.len() - ascending_ns.partition_point(|ns| *ns as f64 / 1e6 <= limit_ms);
            (slow as f64 / ascending_ns.len().max(1) as f64, requests)
        });
        is_known && shares[1].0 >= least(shares[0].0) && shares_differ(shares, chance)
    };
    // One call in twenty is above the old 95th percentile if nothing changed.
    let of_slow = is_slower(tail) && are_more_above(tail[0], |old| 2.0 * old.max(0.05));
    let outlier_ms = HIGH_SLOWDOWN * (tail[0] + RESOLUTION_MS);
    let of_few = || is_slower(longest) && are_more_above(outlier_ms, |old| old + MIN_RISE);
    let ms = match (of_most, of_slow) {
        (true, true) if delta > 0.0 && Slowdown::of_ms(tail) > Slowdown::of_ms(body) => tail,
        (true, _) => body,
        (false, true) => tail,
        (false, false) => return of_few().then_some(LatencyChange { ms: longest, is_rare: true }),
    };

    // A slight slowdown of all calls must not hide the outliers.
    let common = LatencyChange { ms, is_rare: false };
    let rare = LatencyChange { ms: longest, is_rare: true };
    Some(if rare.severity() > common.severity() && of_few() { rare } else { common })
}
