//! What must be known of the requests to choose comparisons: their times, kinds, failures and durations.

use super::Census;
use super::division::{ByKind, Period, Timeline, is_slow};
use crate::root_cause::add_all;
use crate::root_cause::draw::{Drawn, Thinning};
use crate::root_cause::steps::Root;
use causet_report::statistics::{grouped, weighted_quantile};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// Minimum number of requests of a kind to know its median.
const MIN_REQUESTS_OF_KIND: usize = 30;

/// Maximum number of blocks of a timeline. An incident that has a smaller share of the traces is diluted.
const MAX_BLOCKS: usize = 2048;

/// The kind, duration and bits of the weight of requests with one name. Paths can make as many kinds as there are requests. Of so
/// many requests, a kind that has a thousandth of them can be judged.
type Durations = Drawn<(u32, u64, u64), 32_768>;

#[derive(Default, Serialize, Deserialize)]
pub(crate) struct Survey {
    /// Times and ids. They divide the traces into blocks of about equal size.
    starts: Drawn<(u64, u128), 16_384>,
    /// By service and name.
    requests: BTreeMap<[String; 2], u64>,
    /// The requests that succeeded, and those that failed, before sampling.
    pub outcomes: [f64; 2],
    /// The successful requests that had an error nevertheless, before sampling.
    pub masked: f64,
    /// Of those that succeeded, by service and name.
    durations: BTreeMap<[String; 2], Durations>,
    /// Whether any service has several instances.
    pub has_peers: bool,
    without_failed: bool,
}

impl Survey {
    pub(super) fn new(census: &Census<'_>, beside: Option<&Period>, without_failed: bool) -> Self {
        let is_counted = |trace| census.is_beside(beside, trace) && !(without_failed && census.has_failed(trace));
        let steps = census.steps;
        let traces = census.starts.iter().zip(&steps.traces).enumerate().filter(|(trace, _)| is_counted(*trace));
        let starts = Drawn::new(traces.filter_map(|(_, (start, trace))| Some((trace.id, ((*start)?, trace.id)))));
        let mut survey = Self { starts, without_failed, has_peers: steps.has_peers, ..Self::default() };
        let duration = |(id, root): &(u128, &Root)| {
            (!root.has_failed).then(|| (*id, (root.kind, root.busy_ns, root.weight.to_bits())))
        };
        let roots = steps.roots().filter(|(trace, ..)| is_counted(*trace));
        for (names, roots) in grouped(roots.map(|(_, id, root)| ([root.service, root.name], (id, root)))) {
            let names = names.map(|name| steps.text(name).to_owned());
            survey.requests.insert(names.clone(), roots.len() as u64);
            survey.durations.insert(names, Drawn::new(roots.iter().filter_map(duration)));
            for (_, root) in roots {
                survey.outcomes[usize::from(root.has_failed)] += root.weight;
                survey.masked += if root.has_error && !root.has_failed { root.weight } else { 0.0 };
            }
        }
        survey
    }

    pub(super) fn merge(&mut self, other: Self) {
        self.starts.merge(other.starts);
        add_all(&mut self.requests, other.requests, |names| names, |ours, theirs| *ours += theirs);
        self.outcomes = [0, 1].map(|at| self.outcomes[at] + other.outcomes[at]);
        add_all(&mut self.durations, other.durations, |names| names, Drawn::merge);
        self.masked += other.masked;
        self.has_peers |= other.has_peers;
        self.without_failed |= other.without_failed;
    }

    pub(super) fn keep_share(&mut self, parts: usize) {
        self.starts.keep_share(parts);
        self.durations.values_mut().for_each(|drawn| drawn.keep_share(parts));
    }

    /// The number of traces that have a time.
    pub(in crate::root_cause) fn timed(&self) -> u64 {
        self.starts.traces
    }

    /// When each block of a timeline begins, and when the last one ends.
    pub(in crate::root_cause) fn times_of(&self, timeline: &Timeline) -> Vec<u64> {
        let starts = self.starts.ascending();
        starts.first().into_iter().chain(&timeline.cuts).chain(starts.last()).map(|(time, _)| *time).collect()
    }

    pub(in crate::root_cause) fn timeline(&self) -> Timeline {
        let starts = self.starts.ascending();
        let blocks = starts.len().min(MAX_BLOCKS);
        let cuts = (1..blocks).filter_map(|block| starts.get((block * starts.len()).div_ceil(blocks)));
        Timeline { cuts: cuts.copied().collect(), without_failed: self.without_failed }
    }

    pub(in crate::root_cause) fn thinning(&self) -> Thinning {
        Thinning::new(&self.requests)
    }

    /// The medians of the kinds of which at least this share is very slow.
    pub(in crate::root_cause) fn slow_tails(&self, share: f64) -> ByKind<u64> {
        let median = |kind: &[(u32, u64, u64)]| {
            let all: Vec<(u64, f64)> = kind.iter().map(|(_, ns, bits)| (*ns, f64::from_bits(*bits))).collect();
            let median = weighted_quantile(&all, 0.5)?;
            let slow = all.iter().filter(|(ns, _)| is_slow(*ns, median)).count();
            let above = |factor: u64| all.iter().filter(|(ns, _)| *ns > median.saturating_mul(factor)).count();
            let is_enough = |count: usize| count as f64 >= share * all.len() as f64;
            // Durations always have a tail, which thins out. A fault makes a group of its own, or one far out.
            let is_apart = above(4) - above(8) < slow || is_enough(above(30));
            (all.len() >= MIN_REQUESTS_OF_KIND && is_enough(slow) && is_apart).then_some(median)
        };
        let mut tails = ByKind::new();
        for ([service, _], drawn) in &self.durations {
            for kind in drawn.ascending().chunk_by(|one, next| one.0 == next.0) {
                if let Some(median) = median(kind) {
                    tails.entry(service.clone()).or_default().insert(kind[0].0, median);
                }
            }
        }
        tails
    }
}
