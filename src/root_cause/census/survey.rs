//! What must be known of the requests to choose comparisons: their times, kinds, failures and durations.

use super::division::{ByKind, Period, Timeline, is_slow};
use super::draw::{Drawn, Thinning};
use super::{BLOCKS, Census};
use crate::root_cause::traffic::add_all;
use crate::statistics::{collected, grouped, weighted_quantile};
use crate::store::StoredSpan;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// Minimum number of requests of a kind to know its median.
const MIN_REQUESTS_OF_KIND: u64 = 30;

/// Durations with the bits of their weights. Of so many, a share of 2 % has a standard error of 0.15 points.
type Durations = Drawn<(u64, u64), 8192>;

#[derive(Default, Serialize, Deserialize)]
pub(crate) struct Survey {
    /// Times and ids. They divide traces into blocks whose sizes have a standard error of 6 %.
    starts: Drawn<(u64, u128), 16_384>,
    /// By service and name.
    requests: BTreeMap<[String; 2], u64>,
    /// The requests that succeeded, and those that failed, before sampling.
    pub outcomes: [f64; 2],
    /// Of those that succeeded.
    durations: ByKind<Durations>,
    /// Whether any service has several instances.
    pub has_peers: bool,
    without_failed: bool,
}

impl Survey {
    pub(super) fn new(census: &Census<'_>, beside: Option<&Period>, without_failed: bool) -> Self {
        let is_counted = |trace| census.is_beside(beside, trace) && !(without_failed && census.has_failed(trace));
        let (calls, store) = (census.calls, census.calls.store);
        let traces = census.starts.iter().zip(store.traces()).enumerate().filter(|(trace, _)| is_counted(*trace));
        let starts = Drawn::new(traces.filter_map(|(_, (start, id))| Some((*id, ((*start)?, *id)))));
        let mut survey = Self { starts, without_failed, has_peers: calls.parties.has_peers(), ..Self::default() };
        let roots: Vec<_> = calls.family.requests(store).filter(|root| is_counted(root.trace())).collect();
        let named = roots.iter().map(|root| ([root.service(), root.name()], 1));
        for (names, count) in collected(named, |count: &mut u64, one| *count += one) {
            survey.requests.insert(names.map(|name| store.text(name).to_owned()), count);
        }
        roots.iter().for_each(|root| survey.outcomes[usize::from(root.has_failed())] += calls.sampling.weight(*root));
        let duration =
            |root: StoredSpan<'_>| (root.trace_id(), (root.duration(), calls.sampling.weight(root).to_bits()));
        let successes = roots.into_iter().filter(|root| !root.has_failed());
        let alike = successes.map(|root| ((root.service(), calls.requests.kinds.of(root)), duration(root)));
        for ((service, kind), durations) in grouped(alike) {
            let kinds = survey.durations.entry(store.text(service).to_owned()).or_default();
            kinds.insert(kind, Drawn::new(durations.into_iter()));
        }
        survey
    }

    pub(super) fn merge(&mut self, other: Self) {
        self.starts.merge(other.starts);
        add_all(&mut self.requests, other.requests, |names| names, |ours, theirs| *ours += theirs);
        self.outcomes = [0, 1].map(|at| self.outcomes[at] + other.outcomes[at]);
        let kinds = |ours: &mut BTreeMap<u32, Durations>, theirs| add_all(ours, theirs, |kind| kind, Drawn::merge);
        add_all(&mut self.durations, other.durations, |service| service, kinds);
        self.has_peers |= other.has_peers;
        self.without_failed |= other.without_failed;
    }

    pub(super) fn keep_share(&mut self, parts: usize) {
        self.starts.keep_share(parts);
        self.durations.values_mut().flat_map(BTreeMap::values_mut).for_each(|drawn| drawn.keep_share(parts));
    }

    /// The number of traces that have a time.
    pub(crate) fn timed(&self) -> u64 {
        self.starts.traces
    }

    pub(crate) fn timeline(&self) -> Timeline {
        let starts = self.starts.ascending();
        let cuts = (1..BLOCKS).filter_map(|block| starts.get((block * starts.len()).div_ceil(BLOCKS)));
        Timeline { cuts: cuts.copied().collect(), without_failed: self.without_failed }
    }

    pub(crate) fn thinning(&self) -> Thinning {
        Thinning::new(&self.requests)
    }

    /// The medians of the kinds of which at least this share is very slow.
    pub(crate) fn slow_tails(&self, share: f64) -> ByKind<u64> {
        let median = |drawn: &Durations| {
            let all: Vec<(u64, f64)> =
                drawn.ascending().iter().map(|(ns, bits)| (*ns, f64::from_bits(*bits))).collect();
            let median = weighted_quantile(&all, 0.5)?;
            let slow = all.iter().filter(|(ns, _)| is_slow(*ns, median)).count();
            (drawn.traces >= MIN_REQUESTS_OF_KIND && slow as f64 >= share * all.len() as f64).then_some(median)
        };
        let mut tails = ByKind::new();
        for (service, kinds) in &self.durations {
            for (kind, median) in kinds.iter().filter_map(|(kind, drawn)| Some((*kind, median(drawn)?))) {
                tails.entry(service.clone()).or_default().insert(kind, median);
            }
        }
        tails
    }
}
