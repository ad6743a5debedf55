//! The evidence for a metric, which merges across partitions.

use super::per_trace::PerTrace;
use super::tally::{Count, Numbers, Rate};

/// What some traces show about a metric.
pub(super) enum Seen {
    /// It is about findings or results.
    Nothing,
    Count(Count),
    Rate(Rate),
    Numbers(Numbers),
    PerTrace(PerTrace),
    /// The first of these that has data in the whole input counts.
    FirstOf(Vec<Seen>),
}

impl Seen {
    pub(super) fn has_data(&self) -> bool {
        match self {
            Self::Nothing => false,
            Self::Count(count) => count.all > 0,
            Self::Rate(rate) => rate.has_any,
            Self::Numbers(numbers) => numbers.count.all > 0,
            Self::PerTrace(counts) => counts.traces > 0,
            Self::FirstOf(all) => all.iter().any(Self::has_data),
        }
    }

    pub(super) fn merge(&mut self, other: Self) {
        match (self, other) {
            (Self::Nothing, Self::Nothing) => {}
            (Self::Count(ours), Self::Count(theirs)) => ours.merge(theirs),
            (Self::FirstOf(ours), Self::FirstOf(theirs)) => {
                ours.iter_mut().zip(theirs).for_each(|(ours, theirs)| ours.merge(theirs));
            }
            (Self::Rate(ours), Self::Rate(theirs)) => ours.merge(theirs),
            (Self::Numbers(ours), Self::Numbers(theirs)) => ours.merge(theirs),
            (Self::PerTrace(ours), Self::PerTrace(theirs)) => ours.merge(theirs),
            _ => unreachable!("the name of a metric decides what is gathered"),
        }
    }
}
