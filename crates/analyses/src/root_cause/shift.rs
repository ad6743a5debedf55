//! Does it matter? How much slower a place became, and how much time that adds to requests.
//!
//! Each quantile of the present durations is compared with the same quantile of the normal ones ([`Slowdown::of_quantiles`]).
//! So a change of all calls, a slow tail and a slow instance are measured alike, and a few slow requests in the
//! reference only affect its highest quantiles.

use super::samples::{Observation, RequestTimes, Samples, ascending, quantile_ms};
use super::significance::{MIN_REQUESTS, Test};
use crate::change::{self, CHANCE, Durations, LatencyChange, RESOLUTION_MS, Slowdown};
use causet_report::statistics::{grouped, nearest_rank, sorted};
use foldhash::HashMap;

/// Smaller effects are never reported, so that they need no description.
pub(super) const MIN_EFFECT: f64 = 0.2;

/// The change of the durations at a place.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct Shift {
    pub test: Test,
    /// The harm if the slowest requests of both groups were the present ones.
    pub potential: f64,
    /// How much slower the calls are.
    pub effect: Slowdown,
    /// The time that it adds to a request that passes the place, on average.
    pub added_ms: f64,
    /// The normal median duration of these requests.
    pub request_ms: f64,
    /// Number of requests in the samples, before and now.
    pub requests: [u64; 2],
    /// Only if the effect is large enough to be reported.
    pub calls: CallDurations,
}

/// The durations of single calls in milliseconds, before and now.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct CallDurations {
    pub medians: [f64; 2],
    pub p95: [f64; 2],
    pub means: [f64; 2],
    pub counts: [u64; 2],
    /// The statistic that shows the change best, by name.
    pub telling: (&'static str, [f64; 2]),
    /// Whether the median shows it, even if the samples are too small to be sure of that.
    pub is_of_most_calls: bool,
    /// Trace id and span id of a call that shows it.
    pub example: (u128, u64),
    /// The share of normal calls that are [slow](Self::is_slow).
    pub usual: f64,
    /// How the whole spans changed, and their requests.
    pub of_spans: Option<LatencyChange>,
    pub of_requests: Option<LatencyChange>,
    pub request_medians: [f64; 2],
    /// How much longer these requests take on average, for whatever reason.
    pub request_rise_ms: f64,
}

impl Shift {
    pub(super) fn between(normal: &Samples, now: &Samples) -> Self {
        if normal.spans == 0 {
            return Self::default();
        }
        let [before, after] = [normal, now].map(Samples::ascending_ms);
        if before.is_empty() || after.is_empty() {
            return Self::default();
        }

        let (mut effect, mut added_ms) = Slowdown::of_quantiles(before, after);
        let mut calls = CallDurations::default();
        if effect.ln() > MIN_EFFECT {
            if let Some([before, after]) = standardized(normal.kept(), now.kept(), median(before)) {
                let within_kinds = Slowdown::of_quantiles(&before, &after);
                effect = if within_kinds.0 < effect { within_kinds.0 } else { effect };
                added_ms *= (within_kinds.1 / added_ms).min(1.0);
            }
            calls = CallDurations::new(normal.kept(), now.kept());
        }

        let [normal, now] = [normal, now].map(Samples::request_times);
        let calls_per_request = now.calls as f64 / after.len() as f64;
        Self {
            test: Test::of_ranks(before, after),
            potential: potential(normal, now, [before, after]),
            effect,
            added_ms: added_ms * calls_per_request,
            request_ms: quantile_ms(normal.durations_ns.clone(), 0.5),
            requests: [before.len() as u64, after.len() as u64],
            calls,
        }
    }

    /// How much it slows down requests.
    pub(super) fn harm(&self) -> Slowdown {
        Slowdown::of_ms(self.request_times_ms())
    }

    /// The duration of a request without and with it.
    pub(super) fn request_times_ms(&self) -> [f64; 2] {
        [self.request_ms, self.request_ms + self.added_ms]
    }

    /// The same for the whole spans, unless only rare ones have changed.
    pub(super) fn call_times_ms(&self) -> Option<[f64; 2]> {
        self.calls.of_spans.filter(|change| !change.is_rare).map(|change| change.ms)
    }

    /// Whether the median shows it, and not only the slow calls.
    pub(super) fn is_of_most_calls(&self) -> bool {
        self.calls.is_of_most_calls
    }

    pub(super) fn weight(&self) -> f64 {
        weight(self.effect.ln(), self.harm().ln())
    }
}

/// The weight of a slowdown as evidence. It is mostly the harm; but the small change of a place that takes most of the time is
/// often only a side effect of a fault elsewhere.
pub(super) fn weight(effect: f64, harm: f64) -> f64 {
    (harm.powi(2) * effect).cbrt()
}

/// About the logarithm of [`Slowdown::of_quantiles`] without its margins for chance, in O(log n): the ranks are denser towards the tail.
pub(super) fn rough_effect(before: &[f64], now: &[f64]) -> f64 {
    let (mut rank, mut cubes) = (0, 0.0);
    while rank < now.len() {
        let stride = (now.len() - rank).div_ceil(6);
        let middle = rank + stride / 2;
        let slowdown = Slowdown::of_ms([before[middle * before.len() / now.len()], now[middle]]);
        cubes += stride as f64 * slowdown.ln().max(0.0).powi(3);
        rank += stride;
    }
    (cubes / now.len() as f64).cbrt()
}

fn potential(normal: &RequestTimes, now: &RequestTimes, ascending: [&[f64]; 2]) -> f64 {
    // A stable sort merges the two runs in linear time.
    let mut durations = ascending.concat();
    durations.sort_by(f64::total_cmp);
    let (fastest, slowest) = durations.split_at(normal.durations_ns.len());
    let calls_per_request = (normal.calls + now.calls) as f64 / durations.len() as f64;
    let request_ms = quantile_ms([&*normal.durations_ns, &now.durations_ns].concat(), 0.25);
    ((median(slowest) - median(fastest)) * calls_per_request / (request_ms + RESOLUTION_MS)).ln_1p()
}

fn quantile(ascending: &[f64], q: f64) -> f64 {
    ascending[nearest_rank(q, ascending.len() as u64) as usize]
}

pub(super) fn median(ascending: &[f64]) -> f64 {
    quantile(ascending, 0.5)
}

/// The ascending durations, scaled as if all kinds of requests normally had the same median. Then more requests of an
/// expensive kind are no change. Nothing if there is only one kind.
fn standardized(normal: &[Observation], now: &[Observation], common_ms: f64) -> Option<[Vec<f64>; 2]> {
    let kinds = grouped(normal.iter().map(|request| (request.kind, request.ms())));
    if kinds.len() < 2 {
        return None;
    }
    let scale =
        |durations: Vec<f64>| (common_ms + RESOLUTION_MS) / (median(&ascending(durations.into_iter())) + RESOLUTION_MS);
    let known = kinds.into_iter().filter(|(_, durations)| durations.len() >= MIN_REQUESTS);
    let scales: HashMap<u32, f64> = known.map(|(kind, durations)| (kind, scale(durations))).collect();
    let scaled = |request: &Observation| {
        (request.ms() + RESOLUTION_MS) * scales.get(&request.kind).unwrap_or(&1.0) - RESOLUTION_MS
    };
    Some([normal, now].map(|requests| ascending(requests.iter().map(scaled))))
}

fn slower(sides: [&[Observation]; 2], ns: fn(&Observation) -> u64) -> Option<LatencyChange> {
    let sides = sides.map(|requests| sorted(requests.iter().map(ns)));
    let groups = sides.each_ref().map(|ascending_ns| Durations { ascending_ns, requests: ascending_ns.len() as u64 });
    change::latency(groups, CHANCE).filter(|change| change.severity().is_some())
}

/// The first of some quantiles that shows at least half of the change, or else the mean.
fn telling(ascending: &[Vec<f64>; 2], ranks: &[(&'static str, f64)], means: [f64; 2]) -> (&'static str, [f64; 2]) {
    let quantiles = ranks.iter().map(|(name, q)| (*name, ascending.each_ref().map(|side| quantile(side, *q))));
    let mut statistics = quantiles.chain([("mean", means)]);

    let change = |ms: [f64; 2]| Slowdown::of_ms(ms).ln();
    let most = statistics.clone().map(|(_, ms)| change(ms)).fold(0.0, f64::max);
    statistics.find(|(_, ms)| 2.0 * change(*ms) >= most).unwrap_or(("mean", means))
}

/// The quantiles whose rise is beyond chance, or all if none is. Between two modes, such as the hits and misses of a cache, a
/// quantile jumps with the sample.
fn risen([before, now]: &[Vec<f64>; 2], ranks: &[(&'static str, f64)]) -> Vec<(&'static str, f64)> {
    let has_risen = |(_, q): &(&str, f64)| Slowdown::of_ms(change::closest_quantiles(before, now, *q, 2.0)).ln() > 0.0;
    let risen: Vec<_> = ranks.iter().copied().filter(has_risen).collect();
    if risen.is_empty() { ranks.to_vec() } else { risen }
}

impl CallDurations {
    fn new(normal: &[Observation], now: &[Observation]) -> Self {
        let sides = [normal, now];
        let drawn = sides.map(|requests| ascending(requests.iter().map(|request| request.drawn_ns as f64 / 1e6)));
        let at = |q: f64| [quantile(&drawn[0], q), quantile(&drawn[1], q)];
        let counts = sides.map(|requests| requests.iter().map(|request| u64::from(request.calls)).sum::<u64>());
        let total_ms = |side: usize| sides[side].iter().map(|request| request.total_ns as f64 / 1e6).sum::<f64>();
        let means = [0, 1].map(|side| total_ms(side) / counts[side] as f64);
        let tail = if now.len() >= 100 { ("99th percentile", 0.99) } else { ("95th percentile", 0.95) };
        let ranks = [("median", 0.5), ("75th percentile", 0.75), tail];
        let is_of_most_calls = telling(&drawn, &ranks, means).0 == "median";
        // Of few calls, a high percentile is the slowest one.
        let rests_on_several =
            |q: f64| drawn.iter().all(|side| nearest_rank(q, side.len() as u64) as usize + 1 < side.len());
        let quotable = Vec::from_iter(ranks.into_iter().filter(|(name, q)| *name == "median" || rests_on_several(*q)));
        let telling = telling(&drawn, &risen(&drawn, &quotable), means);
        let mut calls =
            Self { medians: at(0.5), p95: at(0.95), means, counts, telling, is_of_most_calls, ..Self::default() };
        calls.of_spans = slower(sides, |request| request.whole_ns);
        calls.of_requests = slower(sides, |request| request.request_ns);
        let [usual_ms, present_ms] = sides
            .map(|requests| requests.iter().map(|of| of.request_ns as f64 / 1e6).sum::<f64>() / requests.len() as f64);
        calls.request_medians =
            sides.map(|requests| quantile_ms(requests.iter().map(|of| of.request_ns).collect(), 0.5));
        calls.request_rise_ms = present_ms - usual_ms;
        calls.usual = drawn[0].iter().filter(|ms| calls.is_slow(**ms)).count() as f64 / drawn[0].len() as f64;
        let example_ms = quantile(&drawn[1], if telling.0 == "median" { 0.9 } else { tail.1 });
        let example = now.iter().find(|request| request.drawn_ns as f64 / 1e6 == example_ms);
        calls.example = example.map_or((0, 0), |request| (request.trace, request.span));
        calls
    }

    /// Whether a duration in milliseconds is closer to what is seen now than to what was usual.
    pub(super) fn is_slow(&self, ms: f64) -> bool {
        let (_, [before, now]) = self.telling;
        ms > (before * now).sqrt()
    }
}

#[cfg(test)]
mod tests {
    use super::{risen, telling};

    /// 400 ascending durations: the hits of a cache, and its misses.
    fn calls(hits: u32, miss_ms: f64) -> Vec<f64> {
        (0..400).map(|at| if at < hits { 0.3 } else { miss_ms * f64::from(at) / 400.0 }).collect()
    }

    #[test]
    fn a_few_hits_more_or_fewer_do_not_inflate_the_slowdown_of_misses() {
        let ranks = [("median", 0.5), ("75th percentile", 0.75), ("99th percentile", 0.99)];
        // The edge between the two modes is near the median, the 75th percentile, or neither.
        for hits in [100, 200, 300] {
            for chance in 0..=12 {
                let sides = [calls(hits + chance, 20.0), calls(hits - chance, 50.0)];
                let means = sides.each_ref().map(|side| side.iter().sum::<f64>() / 400.0);

                let (name, [before, now]) = telling(&sides, &risen(&sides, &ranks), means);
                assert!((2.4..2.6).contains(&(now / before)), "{hits} ± {chance}: {name} from {before} to {now}");
            }
        }
    }
}
