//! Samples of traces. A hash of its id decides on each trace, so neither their order nor a load balancer's turns matter.

use super::steps::Steps;
use causet_report::statistics::mixed;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// Of more traces of one kind, only some are looked at, but about half of this number at least: 250 in each slice.
const ENOUGH: u64 = 8000;

/// Another hash than those by which a cluster divides and samples traces.
pub(super) fn lot(trace_id: u128) -> u64 {
    mixed(mixed(trace_id as u64) ^ (trace_id >> 64) as u64)
}

/// Values of up to `MOST` traces: those with the smallest hashes.
#[derive(Serialize, Deserialize)]
pub(super) struct Drawn<T, const MOST: usize> {
    /// The number of traces from which they were drawn.
    pub traces: u64,
    kept: Vec<(u64, T)>,
}

impl<T, const MOST: usize> Default for Drawn<T, MOST> {
    fn default() -> Self {
        Self { traces: 0, kept: Vec::new() }
    }
}

impl<T: Copy + Ord, const MOST: usize> Drawn<T, MOST> {
    /// Each value comes with the id of its trace.
    pub(super) fn new(values: impl Iterator<Item = (u128, T)>) -> Self {
        let kept: Vec<(u64, T)> = values.map(|(trace_id, value)| (lot(trace_id), value)).collect();
        let mut drawn = Self { traces: kept.len() as u64, kept };
        drawn.keep(MOST);
        drawn
    }

    pub(super) fn merge(&mut self, other: Self) {
        self.traces += other.traces;
        self.kept.extend(other.kept);
        self.keep(MOST);
    }

    /// Keeps what one of so many random parts can add: twice its expected share, and a margin for chance.
    pub(super) fn keep_share(&mut self, parts: usize) {
        self.keep(2 * MOST / parts.max(1) + 32);
    }

    fn keep(&mut self, most: usize) {
        if self.kept.len() > most {
            self.kept.select_nth_unstable(most);
            self.kept.truncate(most);
        }
    }

    /// The hash up to which there are so many traces, or about so many if more were drawn than kept; nothing for none.
    pub(super) fn highest_of(mut self, traces: u64) -> Option<u64> {
        self.kept.sort_unstable();
        let exact = self.kept.get(traces.checked_sub(1)? as usize).map(|(lot, _)| *lot);
        exact.or(Some((traces as f64 / self.traces as f64 * u64::MAX as f64) as u64))
    }

    pub(super) fn ascending(&self) -> Vec<T> {
        causet_report::statistics::sorted(self.kept.iter().map(|(_, value)| *value))
    }
}

/// By service and name of the frequent requests: one in so many is looked at.
#[derive(Clone, Default, Serialize, Deserialize)]
pub(super) struct Thinning(BTreeMap<String, BTreeMap<String, u64>>);

impl Thinning {
    pub(super) fn new(requests: &BTreeMap<[String; 2], u64>) -> Self {
        let mut thinning = Self::default();
        for ([service, name], count) in requests.iter().filter(|(_, count)| **count > ENOUGH) {
            thinning.0.entry(service.clone()).or_default().insert(name.clone(), count.div_ceil(ENOUGH));
        }
        thinning
    }

    /// By trace: whether it is looked at.
    pub(super) fn sample(&self, steps: &Steps) -> Vec<bool> {
        let mut sample = vec![false; steps.traces.len()];
        for (trace, id, root) in steps.roots() {
            let one_in = self.0.get(steps.text(root.service)).and_then(|names| names.get(steps.text(root.name)));
            sample[trace] = one_in.is_none_or(|one_in| lot(id).is_multiple_of(*one_in));
        }
        sample
    }
}
