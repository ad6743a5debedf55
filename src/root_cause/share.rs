//! The share of affected spans in a group.

use super::samples::Traces;
use crate::statistics::chance_of_rise;
use crate::store::StoredSpan;

/// A number of spans, and how many of them are affected.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Share {
    pub all: u64,
    pub some: u64,
    pub traces: Traces,
    /// Trace id and span id of the smallest affected span.
    pub example: Option<(u128, u64)>,
}

/// Minimum significance of a rise in standard errors. Hundreds of shares are tested at once; by chance, one test in
/// 30,000 exceeds four standard errors.
pub(super) const CERTAIN: f64 = 4.0;

/// Minimum number of traces to compare shares.
const LEAST: u64 = 3;

impl Share {
    /// A share of independent events, such as traces.
    pub(super) fn of(some: u64, all: u64) -> Self {
        Self { all, some: some.min(all), traces: Traces::of(all), example: None }
    }

    pub(super) fn add(&mut self, span: StoredSpan<'_>, shows: bool) {
        self.traces.add(span);
        self.all += 1;
        if shows {
            self.merge(Self { some: 1, example: Some((span.trace_id(), span.id())), ..Self::default() });
        }
    }

    pub(super) fn merge(&mut self, other: Self) {
        self.all += other.all;
        self.some += other.some;
        self.traces.merge(other.traces);
        self.example = [self.example, other.example].into_iter().flatten().min();
    }

    /// Both together.
    pub(super) fn plus(mut self, other: Self) -> Self {
        self.merge(other);
        self
    }

    /// The rest without a part, without an example.
    pub(super) fn minus(self, part: Self) -> Self {
        let mut traces = self.traces;
        traces.number = traces.number.saturating_sub(part.traces.number);
        Self { all: self.all - part.all, some: self.some - part.some, traces, example: None }
    }

    pub(super) fn value(self) -> f64 {
        self.some as f64 / self.all.max(1) as f64
    }

    /// The probability that at least this many of all affected spans are in this group by chance (Fisher's exact test). For rare
    /// events, it needs fewer of them than [`Self::rise`].
    pub(super) fn chance(self, normal: Self) -> f64 {
        chance_of_rise((normal.some, normal.all), (self.some, self.all))
    }

    /// A lower bound on the rise of the share, from 0 to 1.
    pub(super) fn rise(self, normal: Self) -> f64 {
        if self.traces.number < LEAST || normal.traces.number < LEAST {
            return 0.0;
        }
        // Half a span of each kind is added (Jeffreys prior), so that 0 of 5 does not count as a share of exactly 0.
        let estimate = |share: Self| (share.some as f64 + 0.5) / (share.all as f64 + 1.0);
        let (now, before) = (estimate(self), estimate(normal));
        let variance = now * (1.0 - now) / self.all as f64 + before * (1.0 - before) / normal.all as f64;
        (now - before - CERTAIN * variance.sqrt()).max(0.0)
    }
}

/// The probability that chance makes any of the groups seem to have doubled.
const CHANCE: f64 = 0.005;
/// Fewer events can't reach that probability in two samples of the same size.
const TESTABLE: u64 = 8;

/// The groups in which a rare event is at least twice as frequent as before, and not by chance.
pub(super) fn doubled<T>(groups: impl Iterator<Item = (T, [Share; 2])>) -> Vec<T> {
    // What hardly ever happens can raise no false alarm, and does not count as a test (Tarone, 1990).
    let tests: Vec<_> = groups.filter(|(_, [_, now])| now.some >= TESTABLE).collect();
    let level = CHANCE / tests.len() as f64;
    let rose = |[before, now]: [Share; 2]| now.value() > 2.0 * before.value() && now.chance(before) < level;
    tests.into_iter().filter(|(_, shares)| rose(*shares)).map(|(group, _)| group).collect()
}
