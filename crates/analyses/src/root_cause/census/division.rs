//! Rules that divide traces into groups. Each trace alone says to which group it belongs.

use super::Census;
use crate::change::{CRITICAL_SLOWDOWN, Slowdown};
use crate::root_cause::contrast::Baseline;
use crate::root_cause::draw::Thinning;
use crate::root_cause::steps::Root;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// By service and the hash of a kind of request.
pub(super) type ByKind<V> = BTreeMap<String, BTreeMap<u32, V>>;

/// The traces in order of time, in blocks of about equal size.
#[derive(Clone, Serialize, Deserialize)]
pub(in crate::root_cause) struct Timeline {
    /// Time and id of the trace with which each block but the first begins.
    pub cuts: Vec<(u64, u128)>,
    pub without_failed: bool,
}

impl Timeline {
    pub(super) fn block(&self, census: &Census<'_>, trace: usize) -> Option<usize> {
        let start = census.starts[trace].filter(|_| !(self.without_failed && census.has_failed(trace)))?;
        Some(self.cuts.partition_point(|cut| *cut <= (start, census.steps.traces[trace].id)))
    }
}

/// Some blocks, and the rest.
#[derive(Clone, Serialize, Deserialize)]
pub(in crate::root_cause) struct Period {
    pub timeline: Timeline,
    /// By block: whether it belongs to the incident.
    pub is_inside: Vec<bool>,
    /// By block: whether it belongs to another incident, and so to neither side.
    is_omitted: Vec<bool>,
}

impl Period {
    pub(in crate::root_cause) fn new(timeline: Timeline, is_inside: Vec<bool>) -> Self {
        Self { timeline, is_omitted: vec![false; is_inside.len()], is_inside }
    }

    /// The same period, with the blocks of others omitted from the rest; nothing if the rest has none of them.
    pub(in crate::root_cause) fn apart_from<'a>(&self, others: impl Iterator<Item = &'a Self>) -> Option<Self> {
        let mut period = self.clone();
        for other in others {
            for (block, is_omitted) in period.is_omitted.iter_mut().enumerate() {
                *is_omitted |= other.is_inside[block] && !self.is_inside[block];
            }
        }
        period.is_omitted.contains(&true).then_some(period)
    }

    pub(in crate::root_cause) fn normal_blocks(&self) -> usize {
        self.is_inside
            .iter()
            .zip(&self.is_omitted)
            .filter(|(is_inside, is_omitted)| !**is_inside && !**is_omitted)
            .count()
    }

    /// Whether a trace belongs neither to the incident nor to another one.
    pub(super) fn spares(&self, census: &Census<'_>, trace: usize) -> bool {
        self.timeline.block(census, trace).is_none() || self.is_now(census, trace) == Some(false)
    }

    /// The share of its blocks that follow each other without a break, at most.
    pub(in crate::root_cause) fn share_of_longest_stretch(&self) -> f64 {
        let stretches = || self.is_inside.split(|is_inside| !is_inside).map(<[bool]>::len);
        stretches().max().unwrap_or(0) as f64 / stretches().sum::<usize>().max(1) as f64
    }

    pub(super) fn is_now(&self, census: &Census<'_>, trace: usize) -> Option<bool> {
        let block = self.timeline.block(census, trace).filter(|block| self.is_omitted.get(*block) != Some(&true))?;
        Some(self.is_inside.get(block) == Some(&true))
    }
}

/// Which traces are to be explained, and which are normal.
#[derive(Clone, Serialize, Deserialize)]
pub(in crate::root_cause) enum Sides {
    /// All are to be explained.
    All,
    Period(Period),
    /// All, of which some are looked at to compare instances.
    Peers(Thinning),
    /// The requests that fail, and the others.
    Failed {
        beside: Option<Period>,
    },
    /// The successful requests that had an error nevertheless, and the other successful ones.
    Masked,
    /// The successful requests that are far above the median of their kind, and the others of these kinds.
    Slow {
        beside: Option<Period>,
        medians: ByKind<u64>,
    },
}

impl Sides {
    pub(in crate::root_cause) fn period(&self) -> Option<&Period> {
        if let Self::Period(period) = self { Some(period) } else { None }
    }

    pub(crate) fn baseline(&self) -> Baseline {
        match self {
            Self::All => Baseline::Reference,
            Self::Period(_) => Baseline::Period,
            Self::Peers(_) => Baseline::Peers,
            Self::Failed { .. } | Self::Masked => Baseline::Successes,
            Self::Slow { .. } => Baseline::FastRequests,
        }
    }

    /// Whether bad requests are compared with good ones.
    pub(super) fn is_by_outcome(&self) -> bool {
        matches!(self, Self::Failed { .. } | Self::Masked | Self::Slow { .. })
    }

    /// Whether two comparisons can read the same sums.
    pub(super) fn is_counted_like(&self, other: &Self) -> bool {
        [self, other].iter().all(|sides| !matches!(sides, Self::Peers(_)))
            && self.is_by_outcome() == other.is_by_outcome()
    }

    /// The group in which the chances of a trace are evened. A sampler may have other rates in another period.
    pub(super) fn group(&self, is_now: Option<bool>) -> Option<usize> {
        is_now.map(|is_now| usize::from(is_now && matches!(self, Self::Period(_))))
    }

    /// By trace: whether it is to be explained; nothing if it is not compared.
    pub(in crate::root_cause) fn of_traces(&self, census: &Census<'_>) -> Vec<Option<bool>> {
        let root =
            |beside: &Option<Period>, trace| census.root(trace).filter(|_| census.is_beside(beside.as_ref(), trace));
        let is_slow = |medians: &ByKind<u64>, root: &Root| {
            let median = medians.get(census.steps.text(root.service))?.get(&root.kind)?;
            (!root.has_failed).then(|| is_slow(root.busy_ns, *median))
        };
        let side = |trace: usize| match self {
            Self::All | Self::Peers(_) => Some(true),
            Self::Period(period) => period.is_now(census, trace),
            Self::Failed { beside } => root(beside, trace).map(|root| root.has_failed),
            Self::Masked => (!census.has_failed(trace)).then(|| census.root(trace).is_some_and(|root| root.has_error)),
            Self::Slow { beside, medians } => is_slow(medians, root(beside, trace)?),
        };
        (0..census.starts.len()).map(side).collect()
    }
}

pub(super) fn is_slow(ns: u64, median: u64) -> bool {
    Slowdown::of_ns([median, ns]).reaches(CRITICAL_SLOWDOWN)
}
