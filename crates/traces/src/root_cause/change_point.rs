//! Finds the period in which something was wrong, for traces without a reference.
//!
//! The traces are counted in slices of equal size, in order of time. Of all periods that consist of whole slices, the one is
//! taken that differs most from the rest in durations, early ends and failures. Whether that period or the rest is normal
//! is decided by which of them is slower or fails more often.
//!
//! The best of many periods and operations always differs a little. Therefore the same search runs on the same traces in
//! random order (a permutation test with the maximum statistic): something happened only if in no random order an
//! operation changes as much in any period. This accounts for the number of periods and operations, and for how much the
//! system usually varies, without assumptions about distributions.

use super::causes;
use super::census::{BLOCKS, Blocks, Compared, Moments, Period, Poll, Series, Sides, Survey};
use super::clue::Change;
use super::contrast::{Baseline, Contrast};
use super::share::Share;
use super::shift::MAX_WEIGHT;
use super::traffic::Traffic;
use crate::statistics::mixed;
use std::collections::BTreeMap;

/// A change is found to a 16th of the traces. With more slices, the best of many short periods is more often chance.
const SLICES: usize = 16;
/// Number of blocks in a slice. Blocks of consecutive traces are shuffled, not single traces: neighbors are often alike,
/// because they belong to the same session or test.
const PARTS: usize = BLOCKS / SLICES;
/// Number of random orders. By chance, the real order differs more than all of them in 1 of 50 cases.
const SHUFFLES: usize = 49;
/// Fewer traces are no sample of normal operation.
const FEWEST: f64 = 30.0;

/// Whether this number of traces can be searched.
pub(super) fn is_enough(traces: u64) -> bool {
    traces as f64 >= 2.0 * FEWEST
}

/// The incident in the traces of a survey, if there is one.
pub(super) fn find<E>(survey: &Survey, poll: &mut Poll<'_, E>) -> Result<Option<Compared>, E> {
    if !is_enough(survey.timed()) {
        return Ok(None);
    }
    let least = (FEWEST * SLICES as f64 / survey.timed() as f64).ceil();
    let timeline = survey.timeline();
    let blocks = poll.blocks(&timeline, survey.thinning())?;
    let Some((from, to)) = incident(&blocks, least as usize) else { return Ok(None) };
    let period = Period { timeline, blocks: from * PARTS..to * PARTS, is_inside: true };
    let found = poll.compared(vec![Sides::Period(period.clone())])?.pop();
    Ok(found.and_then(|mut found| {
        let is_inside = is_worse_inside(&found.counted.traffic, (from, to))?;
        if !is_inside {
            found.counted.traffic.reverse();
            found.counted.requests.reverse();
        }
        Some(Compared { sides: Sides::Period(Period { is_inside, ..period }), ..found })
    }))
}

/// Whether a period of slices is worse than the rest; nothing if neither is worth a report.
fn is_worse_inside([outside, inside]: &[Traffic; 2], (from, to): (usize, usize)) -> Option<bool> {
    Some(match [harm(outside, inside), harm(inside, outside)] {
        [None, None] => return None,
        // Calls that one period adds are missing in the other. Then a much longer period is normal, or else the earlier one.
        [Some((_, Harm::Calls)), Some((_, Harm::Calls))] => {
            4 * (to - from) <= SLICES || from > 0 && 4 * (to - from) < 3 * SLICES
        }
        // Retries are missing where nothing fails.
        [Some((_, Harm::Errors)), Some((_, Harm::Calls))] => true,
        [Some((_, Harm::Calls)), Some((_, Harm::Errors))] => false,
        [inside, outside] => inside.map(|(score, _)| score) >= outside.map(|(score, _)| score),
    })
}

/// What is worse in a period.
#[derive(Clone, Copy)]
enum Harm {
    /// Calls are missing, or were added.
    Calls,
    Errors,
    Other,
}

/// How much worse some traces are than others, and in what; nothing if it is not worth a report.
fn harm(normal: &Traffic, now: &Traffic) -> Option<(f64, Harm)> {
    let causes = causes::find(Contrast { normal, now, baseline: Baseline::Period });
    let harm = match causes.first()?.clue.change {
        Change::EarlyEnd(..) | Change::MoreCalls(..) | Change::Vanished(..) => Harm::Calls,
        Change::Failures(..) => Harm::Errors,
        _ => Harm::Other,
    };
    Some((causes[0].reported.score, harm))
}

/// The period, as slices from and to, that differs most from the rest; nothing if that can be chance.
fn incident(blocks: &Blocks, least: usize) -> Option<(usize, usize)> {
    let periods = (0..SLICES).flat_map(|from| (from + least..=SLICES).map(move |to| (from, to)));
    let periods: Vec<(usize, usize)> = periods.filter(|(from, to)| SLICES - (to - from) >= least).collect();
    let order: [usize; BLOCKS] = std::array::from_fn(|block| block);
    let (mut groups, mut differences) = (Vec::new(), vec![0.0; periods.len()]);
    for blocks in telling(blocks).chain(blocks.roots.values()).map(dense) {
        let sums = running(&blocks, &order, Moments::plus);
        add(&mut differences, &periods, &sums, Moments::minus, Moments::change);
        groups.push(blocks);
    }
    for blocks in blocks.stops.values().chain(blocks.failures.values()).map(dense) {
        let sums = running(&blocks, &order, Share::plus);
        // A share that is always 0 or 1 does not change in any order.
        if (1..sums[SLICES].all).contains(&sums[SLICES].some) {
            let change =
                |[inside, outside]: [Share; 2]| 2.0 * MAX_WEIGHT * inside.rise(outside).max(outside.rise(inside));
            add(&mut differences, &periods, &sums, Share::minus, change);
            groups.push(blocks.map(Moments::of_share));
        }
    }
    let most = differences.iter().zip(&periods).max_by(|(a, _), (b, _)| a.total_cmp(b));
    most.filter(|_| !is_chance(&groups, &periods)).map(|(_, period)| *period)
}

/// Whether in some random order, a group changes in some period as much as any does in the real order. The evidence for a
/// change is compared with the usual one of the same group: in groups with many spans of each trace, there is always some.
fn is_chance(groups: &[[Moments; BLOCKS]], periods: &[(usize, usize)]) -> bool {
    let order = |seed: usize| {
        let mut order: [usize; BLOCKS] = std::array::from_fn(|block| block);
        if seed > 0 {
            order.sort_unstable_by_key(|block| mixed((seed << 32 | *block) as u64));
        }
        order
    };
    let orders: Vec<[usize; BLOCKS]> = (0..=SHUFFLES).map(order).collect();
    let mut strongest = [0.0f64; SHUFFLES + 1];
    for blocks in groups {
        let evidence = |order: &[usize; BLOCKS]| {
            let sums = running(blocks, order, Moments::plus);
            let explained = periods.iter().map(|(from, to)| sums[*to].minus(sums[*from]).explained(sums[SLICES]));
            sums[SLICES].evidence(explained.fold(0.0, f64::max))
        };
        let evidence: Vec<f64> = orders.iter().map(evidence).collect();
        let usual = 1.0 + evidence.iter().sum::<f64>() / evidence.len() as f64;
        strongest
            .iter_mut()
            .zip(evidence)
            .for_each(|(strongest, of_group)| *strongest = strongest.max(of_group / usual));
    }
    strongest[1..].iter().any(|other| *other >= strongest[0])
}

fn dense<V: Copy + Default>(series: &Series<V>) -> [V; BLOCKS] {
    std::array::from_fn(|block| series.get(&block).copied().unwrap_or_default())
}

/// The durations at each place, and those of each instance that shares it with others and has enough spans there for two periods.
fn telling(blocks: &Blocks) -> impl Iterator<Item = &Series<Moments>> {
    let mut instances = BTreeMap::<_, usize>::new();
    blocks
        .times
        .keys()
        .filter(|(_, name)| !name.is_empty())
        .for_each(|(place, _)| *instances.entry(place).or_default() += 1);
    let telling = (blocks.times.iter())
        .filter(move |((place, name), series)| name.is_empty() || instances[place] > 1 && series.len() >= SLICES);
    telling.map(|(_, series)| series)
}

/// The sums over the first slices, from none to all of them, with the blocks in some order.
fn running<V: Copy + Default>(blocks: &[V; BLOCKS], order: &[usize; BLOCKS], plus: fn(V, V) -> V) -> [V; SLICES + 1] {
    let mut sums = [V::default(); SLICES + 1];
    for (slice, parts) in order.chunks_exact(PARTS).enumerate() {
        sums[slice + 1] = parts.iter().fold(sums[slice], |sum, block| plus(sum, blocks[*block]));
    }
    sums
}

/// Adds for each period how much a group changed in it. Squares keep many small changes, which the course of the day
/// brings, from outweighing a large one. They count as a share of all variance (Otsu's method): a difference between two
/// halves explains more than one of a short period.
fn add<V: Copy>(
    differences: &mut [f64],
    periods: &[(usize, usize)],
    sums: &[V; SLICES + 1],
    minus: fn(V, V) -> V,
    change: impl Fn([V; 2]) -> f64,
) {
    let insides = periods.iter().map(|(from, to)| minus(sums[*to], sums[*from]));
    let changes: Vec<f64> = insides.map(|inside| change([inside, minus(sums[SLICES], inside)])).collect();
    // If large changes were capped instead of scaled, a period that is too long would score higher than the right one.
    let scale = MAX_WEIGHT / changes.iter().copied().fold(MAX_WEIGHT, f64::max);
    for ((difference, change), (from, to)) in differences.iter_mut().zip(changes).zip(periods) {
        *difference += (scale * change).powi(2) * ((to - from) * (SLICES - (to - from))) as f64;
    }
}
