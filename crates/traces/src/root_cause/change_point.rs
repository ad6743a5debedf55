//! Finds the periods in which something was wrong, for traces without a reference.
//!
//! The traces are counted in slices of equal size, in order of time. Of all periods that consist of whole slices, the one is
//! taken that differs most from the rest in failures, one for durations, and one for early ends, so that none hides
//! another. Whether that period or the rest is normal is decided by which of them is slower or fails more often. The worst incident
//! may hide another slowdown, so the rest is searched again.
//!
//! The best of many periods and operations always differs a little. Therefore the same search runs on the same traces in
//! random order (a permutation test with the maximum statistic): something happened only if in no random order an
//! operation changes as much in any period. This accounts for the number of periods and operations, and for how much the
//! system usually varies, without assumptions about distributions. Only a drastic change of a single place is examined
//! regardless: if few requests pass it, it can't stand out among all places.

use super::causes::{self, Cause};
use super::census::{BLOCKS, Blocks, Compared, Moments, Period, Poll, Series, Sides, Survey};
use super::clue::Change;
use super::contrast::{Baseline, Contrast};
use super::share::Share;
use super::shift::MAX_WEIGHT;
use super::traffic::Traffic;
use crate::outcome::Comparison;
use crate::statistics::mixed;
use causet_checkers::order::Sort;
use std::collections::BTreeMap;

/// A change is found to a 16th of the traces. With more slices, the best of many short periods is more often chance.
const SLICES: usize = 16;
/// Number of blocks in a slice. Blocks of consecutive traces are shuffled, not single traces: neighbors are often alike,
/// because they belong to the same session or test.
const PARTS: usize = BLOCKS / SLICES;
/// Number of random orders. By chance, the real order differs more than all of them in 1 of 50 cases.
const SHUFFLES: usize = 49;
/// A period has at least this many traces, or a quarter of all. Shorter ones are bursts, which all traffic has.
const FEWEST: f64 = 30.0;

/// A place changed drastically if its durations did by a factor of e² ≈ 7.
const DRASTIC: f64 = 2.0;

/// Slices from and to.
type Slices = (usize, usize);

/// Whether this number of traces can be searched.
pub(super) fn is_enough(traces: u64) -> bool {
    traces >= Comparison::MIN_SEARCHED_TRACES
}

/// The incidents in the traces of a survey, the worst first.
pub(super) fn find<E>(survey: &Survey, poll: &mut Poll<'_, E>) -> Result<Vec<Compared>, E> {
    if !is_enough(survey.timed()) {
        return Ok(Vec::new());
    }
    let least = ((FEWEST * SLICES as f64 / survey.timed() as f64).ceil() as usize).min(SLICES / 4);
    let timeline = survey.timeline();
    let blocks = poll.blocks(&timeline, survey.thinning())?;
    let whole = || Periods::new(least, (0, 0));
    let (failing, times) = (of_shares(blocks.failures.values(), whole()), of_times(&blocks, whole()));
    let stopping = of_shares(blocks.stops.values(), whole());
    let mut periods: Vec<Slices> = Vec::new();
    for period in [failing, times.most_different(), stopping, times.drastic()].into_iter().flatten() {
        if !periods.iter().any(|known| is_alike(*known, period)) {
            periods.push(period);
        }
    }
    let mut judged = |periods: &[Slices], skipped: Slices| {
        let in_blocks = |(from, to): Slices| from * PARTS..to * PARTS;
        let period = |slices: Slices, is_inside| {
            let (blocks, skipped) = (in_blocks(slices), in_blocks(skipped));
            Sides::Period(Period { timeline: timeline.clone(), blocks, is_inside, skipped })
        };
        let compared = poll.compared(periods.iter().map(|slices| period(*slices, true)).collect())?;
        let directed = compared.into_iter().zip(periods).filter_map(|(mut found, &slices)| {
            let (score, is_inside) = worse_side(&found.counted.traffic, slices, failing == Some(slices))?;
            if !is_inside {
                found.counted.traffic.reverse();
                found.counted.requests.reverse();
            }
            Some((score, extent(slices, is_inside), Compared { sides: period(slices, is_inside), ..found }))
        });
        Ok::<Vec<_>, E>(directed.collect())
    };
    let mut incidents = judged(&periods, (0, 0))?;
    incidents.order_by(|(a, ..), (b, ..)| b.total_cmp(a));
    if let Some(skipped) = incidents.iter().find_map(|(_, extent, _)| *extent) {
        let next = of_times(&blocks, Periods::new(least, skipped)).most_different();
        incidents.extend(judged(next.as_slice(), skipped)?);
    }
    incidents.order_by(|(a, ..), (b, ..)| b.total_cmp(a));
    Ok(incidents.into_iter().map(|(.., incident)| incident).collect())
}

/// The slices of an incident in or around a period, if they are consecutive and leave enough for another search.
fn extent(period: Slices, is_inside: bool) -> Option<Slices> {
    let extent = match period {
        _ if is_inside => period,
        (end, SLICES) => (0, end),
        (0, start) => (start, SLICES),
        _ => return None,
    };
    Some(extent).filter(|(from, to)| 2 * (to - from) <= SLICES)
}

/// Whether two periods divide the traces in nearly the same way.
fn is_alike(one: Slices, other: Slices) -> bool {
    let differing = (0..SLICES).filter(|slice| (one.0..one.1).contains(slice) != (other.0..other.1).contains(slice));
    !(2..=SLICES - 2).contains(&differing.count())
}

/// The score of the worse side of a period, and whether that is its inside; nothing if neither is worth a report.
fn worse_side([outside, inside]: &[Traffic; 2], (from, to): Slices, is_of_errors: bool) -> Option<(f64, bool)> {
    let causes = [[inside, outside], [outside, inside]]
        .map(|[normal, now]| causes::find(Contrast { normal, now, baseline: Baseline::Period }));
    let (harms, is_last) = (causes.each_ref().map(|causes| harm(causes)), to == SLICES);
    let fails = |cause: &Cause<'_>| matches!(cause.clue.change, Change::Failures(..));
    let is_inside = match harms {
        // Errors that last matter more than whatever else happened before them.
        _ if is_of_errors && causes[usize::from(is_last)].iter().any(fails) => is_last,
        // Calls that one period adds are missing in the other. Then a much longer period is normal, or else the earlier one.
        [Some((_, Harm::Calls)), Some((_, Harm::Calls))] => {
            4 * (to - from) <= SLICES || from > 0 && 4 * (to - from) < 3 * SLICES
        }
        // What follows an error, such as a fallback, is missing where nothing fails. And calls are rarely added in several
        // places at once, but an exception removes them.
        [Some((_, Harm::Calls)), Some((_, Harm::Errors | Harm::EarlyEnds))] => true,
        [Some((_, Harm::Errors | Harm::EarlyEnds)), Some((_, Harm::Calls))] => false,
        [Some((_, Harm::EarlyEnds)), Some((_, Harm::Errors))] => true,
        [Some((_, Harm::Errors)), Some((_, Harm::EarlyEnds))] => false,
        [outside, inside] => inside.map(|(score, _)| score) >= outside.map(|(score, _)| score),
    };
    harms[usize::from(is_inside)].map(|(score, _)| (score, is_inside))
}

/// What is worse in a period.
#[derive(Clone, Copy)]
enum Harm {
    /// Calls are missing, or were added.
    Calls,
    /// Several operations stop early.
    EarlyEnds,
    Errors,
    Other,
}

/// How much worse some traces are than others, and in what; nothing if it is not worth a report.
fn harm(causes: &[Cause<'_>]) -> Option<(f64, Harm)> {
    let harm = match causes.first()?.clue.change {
        Change::EarlyEnd(..) if causes[0].early_ends > 1 => Harm::EarlyEnds,
        Change::EarlyEnd(..) | Change::MoreCalls(..) | Change::Vanished(..) => Harm::Calls,
        Change::Failures(..) => Harm::Errors,
        _ => Harm::Other,
    };
    Some((causes[0].reported.score, harm))
}

/// The periods to choose from, with the sum of the changes in each.
struct Periods {
    /// These slices are ignored.
    skipped: Slices,
    all: Vec<Slices>,
    differences: Vec<f64>,
    /// The largest part of any difference that a single group has, its change, and the period.
    largest: (f64, f64, Slices),
    /// What was compared.
    groups: Vec<[Moments; BLOCKS]>,
}

impl Periods {
    /// Both a period and the rest have `least` slices.
    fn new(least: usize, skipped: Slices) -> Self {
        let is_kept = |slice: usize| !(skipped.0..skipped.1).contains(&slice);
        let all = (0..SLICES).flat_map(|from| (from + 1..=SLICES).map(move |to| (from, to)));
        let all = all.filter(|(from, to)| is_kept(*from) && is_kept(to - 1));
        let all: Vec<Slices> = all.filter(|period| sizes(*period, skipped).iter().all(|size| *size >= least)).collect();
        Self { skipped, differences: vec![0.0; all.len()], all, groups: Vec::new(), largest: Default::default() }
    }

    fn is_kept(&self, block: usize) -> bool {
        !(self.skipped.0..self.skipped.1).contains(&(block / PARTS))
    }

    fn dense<V: Copy + Default>(&self, series: &Series<V>) -> [V; BLOCKS] {
        std::array::from_fn(|block| series.get(&block).filter(|_| self.is_kept(block)).copied().unwrap_or_default())
    }

    /// Adds for each period how much a group changed in it. Squares keep many small changes, which the course of the day
    /// brings, from outweighing a large one. They count as a share of all variance (Otsu's method): a difference between two
    /// halves explains more than one of a short period.
    fn add<V: Copy>(&mut self, sums: &[V; SLICES + 1], minus: fn(V, V) -> V, change: impl Fn([V; 2]) -> f64) {
        let insides = self.all.iter().map(|(from, to)| minus(sums[*to], sums[*from]));
        let changes: Vec<f64> = insides.map(|inside| change([inside, minus(sums[SLICES], inside)])).collect();
        // If large changes were capped instead of scaled, a period that is too long would score higher than the right one.
        let scale = MAX_WEIGHT / changes.iter().copied().fold(MAX_WEIGHT, f64::max);
        for ((difference, change), period) in self.differences.iter_mut().zip(changes).zip(&self.all) {
            let [inside, outside] = sizes(*period, self.skipped);
            let size = (scale * change).powi(2) * (inside * outside) as f64;
            *difference += size;
            if size > self.largest.0 {
                self.largest = (size, change, *period);
            }
        }
    }

    /// The period that differs most from the rest; nothing if that can be chance.
    fn most_different(&self) -> Option<Slices> {
        let most = self.differences.iter().zip(&self.all).max_by(|(a, _), (b, _)| a.total_cmp(b));
        most.filter(|(difference, _)| **difference > 0.0 && !is_chance(self)).map(|(_, period)| *period)
    }

    /// The period in which a single group differs most, if its change is drastic.
    fn drastic(&self) -> Option<Slices> {
        let (_, change, period) = self.largest;
        (change >= DRASTIC).then_some(period)
    }
}

/// The number of slices in a period, and outside of it, without the skipped ones.
fn sizes((from, to): Slices, skipped: Slices) -> [usize; 2] {
    let inside = to - from - to.min(skipped.1).saturating_sub(from.max(skipped.0));
    [inside, SLICES - (skipped.1 - skipped.0) - inside]
}

/// The order in which the blocks were recorded.
fn recorded() -> [usize; BLOCKS] {
    std::array::from_fn(|block| block)
}

fn of_times(blocks: &Blocks, mut periods: Periods) -> Periods {
    for series in telling(blocks).chain(blocks.roots.values()) {
        let blocks = periods.dense(series);
        periods.add(&running(&blocks, &recorded(), Moments::plus), Moments::minus, Moments::change);
        periods.groups.push(blocks);
    }
    periods
}

fn of_shares<'a>(all: impl Iterator<Item = &'a Series<Share>>, mut periods: Periods) -> Option<Slices> {
    for series in all {
        let blocks = periods.dense(series);
        let sums = running(&blocks, &recorded(), Share::plus);
        // A share that is always 0 or 1 does not change in any order.
        if (1..sums[SLICES].all).contains(&sums[SLICES].some) {
            let change =
                |[inside, outside]: [Share; 2]| 2.0 * MAX_WEIGHT * inside.rise(outside).max(outside.rise(inside));
            periods.add(&sums, Share::minus, change);
            periods.groups.push(blocks.map(Moments::of_share));
        }
    }
    periods.most_different()
}

/// Whether in some random order, a group changes in some period as much as any does in the real order. The evidence for a
/// change is compared with the usual one of the same group: in groups with many spans of each trace, there is always some.
fn is_chance(all @ Periods { groups, all: periods, .. }: &Periods) -> bool {
    let kept: Vec<usize> = (0..BLOCKS).filter(|block| all.is_kept(*block)).collect();
    let order = |seed: usize| {
        let (mut order, mut shuffled) = (recorded(), kept.clone());
        if seed > 0 {
            shuffled.order_by_number(|block| mixed((seed << 32 | *block) as u64));
        }
        kept.iter().zip(shuffled).for_each(|(place, block)| order[*place] = block);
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
