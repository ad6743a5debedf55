//! Divides a series into the blocks with a high and with a low level, however short or frequent the high stretches are.
//!
//! A scan over windows of all lengths finds a first stretch (Glaz and Naus, 2001). Then levels and stretches are estimated in
//! turn, as in the segmental k-means algorithm (Juang and Rabiner, 1990). Each change of the level costs the logarithm of the
//! number of blocks, which is the information that says where it is.

use super::census::Moments;
use super::significance::MIN_REQUESTS;
use crate::change::{CRITICAL_SLOWDOWN, severity_of_failures};
use causet_report::outcome::Severity;
use std::ops::Range;

/// Shorter stretches are bursts, which all traffic has.
pub(super) const MIN_INCIDENT_NS: u64 = 1_000_000_000;
/// How often levels and stretches are estimated.
const ROUNDS: usize = 3;
const MIN_COARSE_BLOCKS: usize = 64;

/// The division of one series.
pub(super) struct Segmentation {
    /// By block.
    pub is_high: Vec<bool>,
    /// By block: the logarithm of the likelihood ratio of the high level to the low one.
    pub log_odds: Vec<f64>,
    /// The low and the high one.
    pub levels: [f64; 2],
}

/// What a division must show.
#[derive(Clone, Copy)]
pub(super) struct Threshold {
    pub min_evidence: f64,
    /// Whether the requests are independent. Then only the blocks with values count, and the first change costs the logarithm of
    /// the usual cost, since the tests at neighboring places are nearly the same (Darling and Erdős, 1956).
    pub is_independent: bool,
}

/// Divides the series of one timeline.
pub(super) struct Segmenter {
    blocks: usize,
    /// When each block begins, and when the last one ends.
    times: Vec<u64>,
    /// The least number of blocks in a stretch, however long they last.
    min_length: usize,
    /// By the end of a stretch: the last block with which it can begin, if any.
    latest_starts: Vec<Option<usize>>,
    /// The runs of blocks within which requests may share their fate.
    bursts: Vec<Range<usize>>,
}

impl Segmenter {
    /// A stretch lasts at least [`MIN_INCIDENT_NS`], or has a quarter of the blocks. That is measured by the clock, since clients
    /// that wait for their responses send few requests while a system is slow.
    pub(super) fn new(times: Vec<u64>, min_length: usize) -> Self {
        let blocks = times.len() - 1;
        let has_clock = times[0] < times[blocks];
        let lasts = |from: usize, to: usize| {
            !has_clock || times[to] - times[from] >= MIN_INCIDENT_NS || to - from >= (blocks / 4).max(1)
        };

        let (mut latest_starts, mut starts) = (Vec::new(), 0);
        for end in 0..=blocks {
            while starts + min_length <= end && lasts(starts, end) {
                starts += 1;
            }
            latest_starts.push(starts.checked_sub(1));
        }

        let (mut bursts, mut start) = (Vec::new(), 0);
        for end in 1..=blocks {
            if end == blocks || lasts(start, end) {
                bursts.push(start..end);
                start = end;
            }
        }
        Self { blocks, times, min_length, latest_starts, bursts }
    }

    fn is_long_enough(&self, stretch: Range<usize>) -> bool {
        Some(stretch.start) <= self.latest_starts[stretch.end]
    }

    /// Nothing if the logarithm of the likelihood ratio of two levels to one, less the cost of the changes, is below
    /// the threshold. The series must be [testable](super::census::Series::is_testable). O(blocks).
    pub(super) fn divide(
        &self,
        series: &[(u32, Moments)],
        is_share: bool,
        threshold: Threshold,
    ) -> Option<Segmentation> {
        let min_evidence = threshold.min_evidence;
        let mut blocks = vec![Moments::default(); self.blocks];
        series.iter().for_each(|(block, sums)| blocks[*block as usize] = blocks[*block as usize].plus(*sums));
        let weight = 1.0 / self.design_effect(&blocks, Moments::total(series));
        blocks.iter_mut().for_each(|sums| *sums = sums.scaled(weight));
        let all = Moments::total(series).scaled(weight);
        let seeds =
            self.scan(&blocks, all, is_share).filter(|levels| levels.log_likelihood_ratio() >= min_evidence / 2.0);
        let best = seeds
            .filter_map(|levels| self.refine(&blocks, all, levels, threshold))
            .max_by(|(a, _), (b, _)| a.total_cmp(b));
        best.filter(|(evidence, _)| *evidence >= min_evidence).map(|(_, division)| division)
    }

    /// The levels of a series that may have two, from blocks that are so wide that each has a few of its values. O(values).
    pub(super) fn screen(&self, series: &[(u32, Moments)], is_share: bool, threshold: Threshold) -> Option<[f64; 2]> {
        let width = (self.blocks / (Moments::total(series).count as usize / 3).max(MIN_COARSE_BLOCKS)).max(1);
        let times = self.times[..self.blocks].iter().step_by(width).chain(self.times.last()).copied().collect();
        let coarse: Vec<_> = series.iter().map(|(block, sums)| (block / width as u32, *sums)).collect();
        // Wide blocks blur the ends of a stretch.
        let threshold = Threshold { min_evidence: 0.75 * threshold.min_evidence, ..threshold };
        Some(Self::new(times, self.min_length.div_ceil(width)).divide(&coarse, is_share, threshold)?.levels)
    }

    /// How many requests say as much as an independent one (Kish, 1965). Those that come together often share their fate, as in a
    /// pause of the garbage collector or a stampede on a cache. Then neighboring bursts differ by more than single requests suggest
    /// (the variance of Allan, 1966), while an incident that lasts only adds a difference at each of its ends.
    fn design_effect(&self, blocks: &[Moments], all: Moments) -> f64 {
        let sum = |burst: &Range<usize>| blocks[burst.clone()].iter().sum::<Moments>();
        let bursts: Vec<Moments> = self.bursts.iter().map(sum).filter(|sums| sums.count > 0.0).collect();
        let squared =
            |two: &[Moments]| (two[0].mean() - two[1].mean()).powi(2) / (1.0 / two[0].count + 1.0 / two[1].count);
        let between = bursts.windows(2).map(squared).sum::<f64>() / (bursts.len() - 1).max(1) as f64;
        (between / (all.deviations() / all.count)).max(1.0)
    }

    /// The division that some levels lead to, and the evidence for it.
    fn refine(
        &self,
        blocks: &[Moments],
        all: Moments,
        mut levels: Levels,
        threshold: Threshold,
    ) -> Option<(f64, Segmentation)> {
        let (mut is_high, mut log_odds) = (Vec::new(), Vec::new());
        for _ in 0..ROUNDS {
            let (slope, offset) = levels.log_odds();
            log_odds = blocks.iter().map(|sums| slope * sums.sum - offset * sums.count).collect();
            is_high = self.most_likely(&log_odds);
            let high = blocks.iter().zip(&is_high).filter(|(_, is_high)| **is_high);
            levels = Levels::new(high.map(|(sums, _)| sums).sum(), all, levels.is_share)?;
        }
        let changes = is_high.windows(2).filter(|pair| pair[0] != pair[1]).count();
        let cost = if threshold.is_independent || levels.are_far_apart() {
            let each = (blocks.iter().filter(|sums| sums.count > 0.0).count() as f64).ln().max(1.0);
            each.ln() + changes.saturating_sub(1) as f64 * each
        } else {
            changes as f64 * self.cost_of_change()
        };
        // The stretches could be named in any order. Otherwise an incident would lose its evidence by recurring, as a mild
        // change should: that is the rhythm of the traffic.
        let stretches = if levels.are_far_apart() { changes / 2 } else { 0 };
        let orders: f64 = (2..=stretches).map(|stretch| (stretch as f64).ln()).sum();
        let evidence = levels.log_likelihood_ratio() - (cost - orders);
        Some((evidence, Segmentation { is_high, log_odds, levels: [levels.low, levels.high].map(Moments::mean) }))
    }

    fn cost_of_change(&self) -> f64 {
        (self.blocks as f64).ln()
    }

    /// Levels to start from: inside and outside of the window that differs most from the rest, and those of the highest and the
    /// lowest window. If high stretches recur, the rest of one window is a mixture of both levels.
    fn scan(&self, blocks: &[Moments], all: Moments, is_share: bool) -> impl Iterator<Item = Levels> {
        let mut until = vec![Moments::default()];
        blocks.iter().for_each(|sums| until.push(until[until.len() - 1].plus(*sums)));
        let shortest = self.latest_starts.iter().zip(0..).filter_map(|(start, end)| Some(end - (*start)?)).min();
        let lengths = std::iter::successors(shortest, |length: &usize| Some(length + length.div_ceil(2)));
        let (mean, mut extremes) = (all.mean(), [None::<(f64, Moments)>; 2]);
        for length in lengths.take_while(|length| length + shortest.unwrap_or(0) <= self.blocks) {
            let (last, step) = (self.blocks - length, length.div_ceil(4));
            let starts = (0..last + step).step_by(step).map(|from| from.min(last));
            for from in starts.filter(|from| self.is_long_enough(*from..from + length)) {
                let window = until[from + length].minus(until[from]);
                let (rest, excess) = (all.count - window.count, window.sum - mean * window.count);
                // In proportion to the squared deviations that the window explains.
                let explained = excess * excess / (window.count * rest);
                let extreme = &mut extremes[usize::from(excess > 0.0)];
                if extreme.is_none_or(|(most, _)| explained > most) && window.count.min(rest) >= MIN_REQUESTS as f64 {
                    *extreme = Some((explained, window));
                }
            }
        }
        let first = extremes.into_iter().flatten().max_by(|(a, _), (b, _)| a.total_cmp(b));
        let apart = extremes[0].zip(extremes[1]).map(|((_, low), (_, high))| Levels { low, high, is_share });
        [first.and_then(|(_, window)| Levels::new(window, all, is_share)), apart].into_iter().flatten()
    }

    /// The levels of all blocks that are most likely together (Viterbi's algorithm, with a minimum length).
    pub(super) fn most_likely(&self, log_odds: &[f64]) -> Vec<bool> {
        let mut until = vec![0.0];
        log_odds.iter().for_each(|odds| until.push(until[until.len() - 1] + odds));
        // By the end of a stretch and its level: the best sum so far, and where the stretch begins.
        let mut best = vec![[(f64::NEG_INFINITY, 0); 2]; self.blocks + 1];
        let cost = self.cost_of_change();
        best[0] = [(cost, 0); 2];
        for end in 1..=self.blocks {
            let Some(latest) = self.latest_starts[end] else { continue };
            // Stretches with an earlier start were long enough before, and are continued.
            let first_new = self.latest_starts[end - 1].map_or(0, |start| start + 1);

            for level in 0..2 {
                let gain = |from: usize| level as f64 * (until[end] - until[from]);
                if first_new > 0 {
                    best[end][level] = (best[end - 1][level].0 + gain(end - 1), best[end - 1][level].1);
                }
                for start in first_new..=latest {
                    let begun = best[start][1 - level].0 - cost + gain(start);
                    if begun > best[end][level].0 {
                        best[end][level] = (begun, start);
                    }
                }
            }
        }

        let (mut is_high, mut end) = (vec![false; self.blocks], self.blocks);
        let mut level = usize::from(best[end][1].0 > best[end][0].0);
        while end > 0 {
            let start = best[end][level].1;
            is_high[start..end].fill(level == 1);
            end = start;
            level = 1 - level;
        }
        is_high
    }
}

/// The values at the two levels of a series. Shares have a Bernoulli distribution, and logarithms of durations a normal one.
#[derive(Clone, Copy)]
struct Levels {
    low: Moments,
    high: Moments,
    is_share: bool,
}

impl Levels {
    /// A part and the rest; nothing if either is too small.
    fn new(part: Moments, all: Moments, is_share: bool) -> Option<Self> {
        let rest = all.minus(part);
        let (low, high) = if part.mean() < rest.mean() { (part, rest) } else { (rest, part) };
        (part.count.min(rest.count) >= MIN_REQUESTS as f64).then_some(Self { low, high, is_share })
    }

    /// Whether they differ by more than any traffic drifts. Then the few requests of a rare operation are enough to show it.
    fn are_far_apart(self) -> bool {
        let rise = self.high.mean() - self.low.mean();
        if self.is_share { severity_of_failures(rise) >= Severity::High } else { rise >= CRITICAL_SLOWDOWN.ln() }
    }

    /// The squared deviations that the difference between the levels explains.
    fn explained(self) -> f64 {
        let Self { low, high, .. } = self;
        (high.mean() - low.mean()).powi(2) * low.count * high.count / (low.count + high.count)
    }

    /// Estimated as if two more requests had differed by a factor of e. Otherwise, a few equal ones would have none.
    fn variance(self, explained: f64) -> f64 {
        (self.low.deviations() + self.high.deviations() + explained + 0.5) / (self.low.count + self.high.count)
    }

    fn log_likelihood_ratio(self) -> f64 {
        let all = self.low.plus(self.high);
        let of_share = |of: Moments| of.sum * share(of).ln() + (of.count - of.sum) * (1.0 - share(of)).ln();
        match self.is_share {
            true => of_share(self.low) + of_share(self.high) - of_share(all),
            false => all.count / 2.0 * (self.variance(self.explained()) / self.variance(0.0)).ln(),
        }
    }

    /// The logarithm of the likelihood ratio of the high level to the low one is `slope × value − offset`.
    fn log_odds(self) -> (f64, f64) {
        if self.is_share {
            let [low, high] = [self.low, self.high].map(share);
            let offset = ((1.0 - low) / (1.0 - high)).ln();
            return ((high / low).ln() + offset, offset);
        }
        let slope = (self.high.mean() - self.low.mean()) / self.variance(0.0);
        (slope, slope * f64::midpoint(self.low.mean(), self.high.mean()))
    }
}

/// With half a request of each kind added (Jeffreys prior).
fn share(of: Moments) -> f64 {
    (of.sum + 0.5) / (of.count + 1.0)
}

#[cfg(test)]
mod tests {
    use super::*;
    use causet_report::statistics::mixed;

    fn segmenter(min_length: usize, blocks_per_second: u64) -> Segmenter {
        Segmenter::new((0..=2000).map(|block| block * MIN_INCIDENT_NS / blocks_per_second).collect(), min_length)
    }

    #[test]
    fn a_few_requests_are_a_stretch_if_they_take_long() {
        let is_slow = |block: u32| (1000..1040).contains(&block);
        let found_with = |slow_ms: u64| {
            let mut times = vec![0];
            for block in 0..2000 {
                times.push(times[block as usize] + 1_000_000 * if is_slow(block) { slow_ms } else { 4 });
            }
            let odds: Vec<f64> = (0..2000).map(|block| if is_slow(block) { 5.0 } else { -5.0 }).collect();
            Segmenter::new(times, 30).most_likely(&odds)
        };
        assert_eq!(found_with(400), (0..2000).map(is_slow).collect::<Vec<_>>());
        assert!(!found_with(4).contains(&true));
    }

    fn found(seed: u64, is_slow: impl Fn(u32) -> bool) -> Option<Vec<bool>> {
        let noise = |block: u32| (mixed(seed << 32 | u64::from(block)) % 100) as f64 / 100.0;
        let series = (0..2000).map(|block| (block, Moments::of(noise(block) + if is_slow(block) { 2.0 } else { 0.0 })));
        segmenter(10, 1)
            .divide(&series.collect::<Vec<_>>(), false, Threshold { min_evidence: 5.0, is_independent: false })
            .map(|found| found.is_high)
    }

    #[test]
    fn requests_that_come_together_and_share_their_fate_count_as_one() {
        let alarms = |burst_length: u64| {
            let is_found = |seed: &u64| {
                let is_slow = |block: u32| mixed(seed << 32 | u64::from(block / 10)).is_multiple_of(4);
                let series = (0..2000).map(|block| (block, Moments::of(f64::from(u8::from(is_slow(block))))));
                let threshold = Threshold { min_evidence: 5.0, is_independent: false };
                segmenter(100, burst_length).divide(&series.collect::<Vec<_>>(), false, threshold).is_some()
            };
            (0..20).filter(is_found).count()
        };
        let [as_independent, in_bursts] = [1, 100].map(alarms);
        assert!(as_independent >= 10 && in_bursts == 0, "{as_independent}, {in_bursts}");
    }

    #[test]
    fn stretches_are_found_whatever_their_length_and_number() {
        let patterns: [fn(u32) -> bool; 4] =
            [|at| at >= 1000, |at| (700..712).contains(&at), |at| at % 40 < 20, |at| at >= 15];
        for (seed, is_slow) in (0..).zip(patterns) {
            assert_eq!(found(seed, is_slow), Some((0..2000).map(is_slow).collect()), "{seed}");
        }
        assert!((0..50).all(|seed| found(seed, |_| false).is_none()));
    }
}
