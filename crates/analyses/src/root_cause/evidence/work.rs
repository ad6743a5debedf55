//! More work is not slower work: an amount such as tokens or rows may explain why a place takes longer.

use crate::root_cause::contrast::Contrast;
use crate::root_cause::measures::timing::{Place, Times};
use crate::root_cause::samples::{Observation, Samples};
use crate::root_cause::significance::MIN_REQUESTS;

/// The mean amount must rise by this factor …
const MIN_FACTOR: f64 = 1.5;
/// … and account for this share of the rise of the time, as logarithms.
const MIN_EXPLAINED: f64 = 0.75;
/// Where the amounts vary by more than this share of their mean, calls with more must take longer, with this correlation.
const MIN_VARIATION: f64 = 0.15;
const MIN_CORRELATION: f64 = 0.3;

/// An attribute that explains a slowdown.
#[derive(Clone, Copy)]
pub(crate) struct MoreWork<'a> {
    pub attribute: &'a str,
    /// For each call, normally and now.
    pub means: [f64; 2],
}

/// The amount that explains best why a place is slower, if any does.
pub(crate) fn explaining<'a>(contrast: Contrast<'a>, place: &Place<String>) -> Option<MoreWork<'a>> {
    let (normal, now) = (contrast.normal.timings.get(place)?, contrast.now.timings.get(place)?);
    let judged = now.amounts.iter().filter_map(|(attribute, amounts)| {
        let sides = [pairs(normal, normal.amounts.get(attribute)?)?, pairs(now, amounts)?];
        let [before, after] = sides.each_ref().map(|side| [0, 1].map(|at| mean(side.iter().map(|pair| pair[at]))));
        let (more, slower) = (after[0] / before[0].max(1.0), after[1] / before[1].max(1.0));
        let covariance = |a: usize, b: usize| mean(sides[1].iter().map(|of| (of[a] - after[a]) * (of[b] - after[b])));
        let correlation = covariance(0, 1) / (covariance(0, 0) * covariance(1, 1)).sqrt().max(f64::MIN_POSITIVE);
        let is_related = correlation >= MIN_CORRELATION || covariance(0, 0).sqrt() <= MIN_VARIATION * after[0];
        let explains = more >= MIN_FACTOR && more.ln() >= MIN_EXPLAINED * slower.ln() && is_related;
        explains.then_some((correlation, MoreWork { attribute, means: [before[0], after[0]] }))
    });
    judged.max_by(|(a, _), (b, _)| a.total_cmp(b)).map(|(_, work)| work)
}

/// The amount and the time of each request, if most of them have both.
fn pairs(times: &Times<String>, amounts: &Samples) -> Option<Vec<[f64; 2]>> {
    let per_call = |request: &Observation| request.total_ns as f64 / f64::from(request.calls);
    let pair = |time: &Observation| {
        let at = amounts.kept().binary_search_by_key(&time.key, |amount| amount.key).ok()?;
        Some([per_call(&amounts.kept()[at]), per_call(time)])
    };
    let pairs: Vec<[f64; 2]> = times.all.kept().iter().filter_map(pair).collect();
    (pairs.len() >= MIN_REQUESTS.max(times.all.kept().len() / 2)).then_some(pairs)
}

fn mean(values: impl ExactSizeIterator<Item = f64>) -> f64 {
    let count = values.len().max(1) as f64;
    values.sum::<f64>() / count
}
