//! An even sample of a window that has too many traces: the same share of each of many short periods.
//!
//! Every moment is equally likely to be in the sample, whatever the traffic, so rates and percentiles stay unbiased. Sampling by id
//! would need a list of all traces, which these APIs only give with their spans. The share only shrinks, and a smaller sample is
//! part of a larger one, so that no trace is needed again after it was dropped.

use causet_report::statistics::fnv1a;
use std::ops::Range;

/// The number of periods in the time that has traces.
const PERIODS: u64 = 64;

pub(super) struct Sample {
    period: u64,
    /// Whether periods are shorter than a search can tell apart; then ids decide.
    is_by_id: bool,
    pub(super) share: f64,
}

/// A hash whose bits all depend on all bits of the number.
fn mixed(number: u128) -> u64 {
    let hash = fnv1a(number.to_le_bytes().into_iter());
    (hash ^ (hash >> 32)).wrapping_mul(0x9e37_79b9_7f4a_7c15)
}

impl Sample {
    /// All of a window whose traces start within `extent` nanoseconds, for searches of this resolution.
    pub(super) fn new(extent: u64, tick: u64) -> Self {
        let period = (extent / PERIODS).max(1);
        Self { period, is_by_id: period < 2 * tick, share: 1.0 }
    }

    pub(super) fn shrink(&mut self) {
        self.share *= 0.9;
    }

    /// Where the sampled part of a period begins. It varies, so that periodic traffic is not always hit or missed.
    fn offset(&self, period: u64) -> u64 {
        ((u128::from(mixed(period.into())) * u128::from(self.period)) >> 64) as u64
    }

    /// The length of the sampled part, which wraps around the end of its period.
    fn length(&self) -> u64 {
        (self.period as f64 * self.share) as u64
    }

    pub(super) fn contains(&self, id: u128, time: u64) -> bool {
        if self.is_by_id {
            return (mixed(id) as f64) < self.share * u64::MAX as f64;
        }
        (time % self.period + self.period - self.offset(time / self.period)) % self.period < self.length()
    }

    /// The parts of a time that have sampled traces, in whole ticks. A time far longer than the one with traces stays as it is.
    pub(super) fn parts(&self, time: &Range<u64>, tick: u64) -> Vec<Range<u64>> {
        let periods = time.start / self.period..=time.end / self.period;
        if self.is_by_id || periods.end() - periods.start() > 2 * PERIODS {
            return vec![time.clone()];
        }
        let mut parts: Vec<Range<u64>> = Vec::new();
        for period in periods {
            let (origin, offset) = (period * self.period, self.offset(period));
            let end = offset + self.length();
            for part in [0..end.saturating_sub(self.period), offset..end.min(self.period)] {
                let start = (origin.saturating_add(part.start) / tick * tick).max(time.start);
                let end = origin.saturating_add(part.end).div_ceil(tick).saturating_mul(tick).min(time.end);
                match parts.last_mut() {
                    _ if part.is_empty() || start >= end => {}
                    Some(last) if start <= last.end => last.end = end,
                    _ => parts.push(start..end),
                }
            }
        }
        parts
    }
}
