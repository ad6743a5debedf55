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

use super::calls::Calls;
use super::causes;
use super::clue::Change;
use super::contrast::{Baseline, Contrast};
use super::evidence::timing::End;
use super::moments::Moments;
use super::share::Share;
use super::shift::MAX_WEIGHT;
use super::traffic::{Purpose, Traffic};
use crate::statistics::{grouped, mixed};
use crate::store::Sym;
use std::collections::BTreeMap;

/// A change is found to a 16th of the traces. With more slices, the best of many short periods is more often chance.
const SLICES: usize = 16;
/// Number of blocks in a slice. Blocks of consecutive traces are shuffled, not single traces: neighbors are often alike,
/// because they belong to the same session or test.
const PARTS: usize = 4;
const BLOCKS: usize = SLICES * PARTS;
/// Number of random orders. By chance, the real order differs more than all of them in 1 of 50 cases.
const SHUFFLES: usize = 49;
/// Of more traces of one kind, only some are looked at, but at least half of this number: 250 in each slice.
const ENOUGH: usize = 500 * SLICES;
/// Fewer traces are no sample of normal operation.
const FEWEST: f64 = 30.0;

/// Traces of normal operation, and those with which something is wrong.
pub(super) struct Incident {
    pub normal: Traffic,
    pub now: Traffic,
    /// By trace: whether it is in the second group.
    pub is_now: Vec<bool>,
}

/// Whether this number of traces can be searched.
pub(super) fn is_enough(traces: usize) -> bool {
    traces as f64 >= 2.0 * FEWEST
}

/// The incident in some traces, if there is one. `starts` has the time of each trace.
pub(super) fn find(calls: &Calls<'_>, starts: &[Option<u64>]) -> Option<Incident> {
    let mut order: Vec<usize> = (0..starts.len()).filter(|trace| starts[*trace].is_some()).collect();
    let least = (FEWEST * SLICES as f64 / order.len() as f64).ceil();
    if !is_enough(order.len()) {
        return None;
    }
    order.sort_by_key(|trace| (starts[*trace], calls.store.traces()[*trace]));
    let mut block = vec![None; starts.len()];
    for (at, trace) in order.iter().enumerate() {
        block[*trace] = Some(at * BLOCKS / order.len());
    }
    let sample = sample(calls, order.iter().copied());
    let blocks: [Traffic<Sym>; BLOCKS] =
        Traffic::<Sym>::count(calls, |trace| block[trace], Purpose::PeriodSearch(&sample));
    let (from, to) = incident(&blocks, least as usize)?;
    let period = from * PARTS..to * PARTS;
    let side = |trace: usize| block[trace].map(|block| usize::from(period.contains(&block)));
    let [outside, inside] = Traffic::<Sym>::count(calls, side, Purpose::Comparison).map(|side| side.named(calls.store));
    let harms = [harm(&outside, &inside), harm(&inside, &outside)];
    let is_inside = match harms {
        [None, None] => return None,
        // Calls that one period adds are missing in the other. Then a much longer period is normal, or else the earlier one.
        [Some((_, Harm::Calls)), Some((_, Harm::Calls))] => {
            4 * (to - from) <= SLICES || from > 0 && 4 * (to - from) < 3 * SLICES
        }
        // Retries are missing where nothing fails.
        [Some((_, Harm::Errors)), Some((_, Harm::Calls))] => true,
        [Some((_, Harm::Calls)), Some((_, Harm::Errors))] => false,
        [inside, outside] => inside.map(|(score, _)| score) >= outside.map(|(score, _)| score),
    };
    let is_now = |block: &Option<usize>| block.is_some_and(|block| period.contains(&block) == is_inside);
    let is_now = block.iter().map(is_now).collect();
    let (normal, now) = if is_inside { (outside, inside) } else { (inside, outside) };
    Some(Incident { normal, now, is_now })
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

/// By trace: whether it is looked at. Of each kind of request, this is one of several neighbors, chosen by a hash, because
/// load balancers distribute requests in turn.
pub(super) fn sample(calls: &Calls<'_>, order: impl Iterator<Item = usize>) -> Vec<bool> {
    let roots = calls.family.roots();
    let kind = |trace: usize| {
        let root = roots[trace].map(|root| calls.store.span(root as usize));
        (root.map(|root| (root.service(), root.name())), trace)
    };
    let mut sample = vec![false; roots.len()];
    for (_, traces) in grouped(order.map(kind)) {
        for neighbors in traces.chunks(traces.len().div_ceil(ENOUGH)) {
            let hash = mixed(calls.store.traces()[neighbors[0]] as u64);
            sample[neighbors[hash as usize % neighbors.len()]] = true;
        }
    }
    sample
}

/// The period, as slices from and to, that differs most from the rest; nothing if that can be chance.
fn incident(blocks: &[Traffic<Sym>; BLOCKS], least: usize) -> Option<(usize, usize)> {
    let periods = (0..SLICES).flat_map(|from| (from + least..=SLICES).map(move |to| (from, to)));
    let periods: Vec<(usize, usize)> = periods.filter(|(from, to)| SLICES - (to - from) >= least).collect();
    let order: [usize; BLOCKS] = std::array::from_fn(|block| block);
    let (mut groups, mut differences) = (Vec::new(), vec![0.0; periods.len()]);
    let timings = by_block(blocks, |block| block.timings.iter().map(|(place, times)| (place, Moments::of(&times.all))));
    // Additional calls only show in the duration of the whole request.
    let roots = by_block(blocks, |block| block.roots.iter().map(|(root, samples)| (root, Moments::of(samples))));
    for blocks in timings.into_values().chain(roots.into_values()).chain(by_instance(blocks)) {
        let sums = running(&blocks, &order, Moments::plus);
        add(&mut differences, &periods, &sums, Moments::minus, Moments::change);
        groups.push(blocks);
    }
    let points = by_block(blocks, |block| block.points.iter().map(|(point, reached)| (point, reached.stops)));
    let failures = by_block(blocks, |block| block.failures.iter().map(|(key, failing)| (key, failing.share)));
    for blocks in points.into_values().chain(failures.into_values()) {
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

/// What each block has of each group.
fn by_block<'a, K: Ord, V: Copy + Default, I: Iterator<Item = (K, V)>>(
    blocks: &'a [Traffic<Sym>; BLOCKS],
    groups: impl Fn(&'a Traffic<Sym>) -> I,
) -> BTreeMap<K, [V; BLOCKS]> {
    let mut all: BTreeMap<K, [V; BLOCKS]> = BTreeMap::new();
    for (at, block) in blocks.iter().enumerate() {
        for (group, value) in groups(block) {
            all.entry(group).or_insert([V::default(); BLOCKS])[at] = value;
        }
    }
    all
}

/// The durations of each instance that shares a place with others, and has enough spans there for two periods.
fn by_instance(blocks: &[Traffic<Sym>; BLOCKS]) -> Vec<[Moments; BLOCKS]> {
    let mut places: BTreeMap<_, BTreeMap<_, Vec<(usize, Moments)>>> = BTreeMap::new();
    for (at, block) in blocks.iter().enumerate() {
        for (place, times) in &block.timings {
            let instances = places.entry(place).or_default();
            for ((_, instance), samples) in times.sites.iter().filter(|((end, _), _)| *end == End::Worker) {
                instances.entry(instance).or_default().push((at, Moments::of(samples)));
            }
        }
    }
    let shared = places.into_values().filter(|instances| instances.len() > 1).flat_map(BTreeMap::into_values);
    let dense = |seen: Vec<(usize, Moments)>| {
        let mut blocks = [Moments::default(); BLOCKS];
        seen.into_iter().for_each(|(at, moments)| blocks[at] = moments);
        blocks
    };
    shared.filter(|seen| seen.len() >= SLICES).map(dense).collect()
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

#[cfg(test)]
mod tests {
    use super::*;
    use crate::calls::Family;
    use crate::store::{NewSpan, StoreBuilder};

    /// The search looks at a sample of them, but the incident consists of all.
    #[test]
    fn an_incident_is_found_among_very_many_requests() {
        let mut builder = StoreBuilder::new();
        let resource = builder.resource_of(&[("service.name", "shop")]);
        for trace in 1..=10_000 {
            let start = 1_700_000_000_000_000_000 + trace * 1_000_000_000;
            let ms = if (4000..6000).contains(&trace) { 900 } else { 10 } + trace % 3;
            let span =
                NewSpan { trace_id: trace.into(), id: 1, start, end: start + ms * 1_000_000, ..NewSpan::default() };
            builder.span(NewSpan { resource, ..span });
        }
        let store = builder.finish();
        let family = Family::new(&store);
        let calls = Calls::new(&store, &family);
        assert_eq!(sample(&calls, 0..10_000).into_iter().filter(|is_seen| *is_seen).count(), 5000);
        let Incident { normal, now, .. } = find(&calls, &store.trace_starts()).expect("it is obvious");
        assert_eq!(normal.traces.traces + now.traces.traces, 10_000);
        assert!((1500..3000).contains(&now.traces.traces), "{:?}", now.traces);
        let seen: u64 = now.timings.values().map(|times| times.all.spans).sum();
        assert_eq!(seen, now.traces.traces);
    }
}
