//! How many calls a visit makes, and whether they overlap.

use crate::root_cause::calls::{Few, Step};
use causet_traces::calls::waiting::JITTER_OF_SIBLING;

use crate::root_cause::samples::Samples;
use crate::root_cause::share::Share;
use causet_report::statistics::{at_once, covered};
use serde::{Deserialize, Serialize};

/// The spans of an operation.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Runs {
    pub durations: Samples,
    /// Of those with several calls: how many make them mostly one after the other.
    pub sequential: Share,
    /// The sum of the times that they would save if all calls ran at the same time.
    pub sequential_ns: u64,
    /// The sum of their greatest numbers of calls at a time.
    pub at_once: u64,
}

impl Runs {
    pub(crate) fn add(&mut self, succession: Succession, spans: u64, beyond_longest_ns: u64) {
        self.at_once += spans * succession.at_once;
        self.sequential_ns = self.sequential_ns.saturating_add(beyond_longest_ns);
    }

    pub(crate) fn merge(&mut self, other: Self) {
        self.durations.merge(other.durations);
        self.sequential.merge(other.sequential);
        self.at_once += other.at_once;
        self.sequential_ns = self.sequential_ns.saturating_add(other.sequential_ns);
    }
}

/// How the calls of an operation overlap, normally and now.
#[derive(Clone, Debug)]
pub(crate) struct Overlap {
    pub sequential: [Share; 2],
    /// The greatest number of calls at a time, on average.
    pub at_once: [u64; 2],
}

/// A client span may end a little after the next one began, although its response started that call.
fn without_end((start, end): (u64, u64)) -> (u64, u64) {
    (start, end - (end - start) / JITTER_OF_SIBLING)
}

/// How the calls of one span follow each other.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(crate) struct Succession {
    pub is_sequential: bool,
    at_once: u64,
}

impl Succession {
    /// With the time that the other calls add to the longest. Nothing without several calls.
    pub(crate) fn of(step: &Step<'_>) -> Option<(Self, u64)> {
        step.children.get(1)?;
        let durations = || step.children.iter().map(|child| child.duration());
        let longest = durations().max().unwrap_or(0);
        let others_ns = Some(durations().fold(0, u64::saturating_add) - longest).filter(|ns| *ns > 0)?;
        let beyond_longest_ns = covered(&mut step.intervals().collect::<Few<_>>()).saturating_sub(longest);
        let at_once =
            if beyond_longest_ns == others_ns { 1 } else { at_once(step.intervals().map(without_end)) as u64 };
        Some((Self { is_sequential: beyond_longest_ns > others_ns / 2, at_once }, beyond_longest_ns))
    }
}
