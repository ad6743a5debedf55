//! An *even* sample of traces that a sampler has kept with different chances.
//!
//! In it, all requests of one kind and group had the chance of the least likely one, so that counts and exact tests need no
//! weights. A sampler that keeps all failures and a tenth of the rest thus gives a tenth of both. Only a hash decides which
//! traces these are, so the sample is the same however they are divided.

use super::add_all;
use super::draw::{Drawn, lot};
use super::steps::{Root, Steps};
use causet_report::statistics::grouped;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The group of a request, its service and the hash of its kind.
type Kind = (usize, String, u32);
/// The bits of its weight, and whether it failed.
type Class = (u64, bool);
/// Up to this many are taken by number, because chance would add noise. Of more, it adds less than 3 %.
type Lots = Drawn<(), 1024>;

/// The requests by their chances.
#[derive(Default, Serialize, Deserialize)]
pub(super) struct Odds(BTreeMap<Kind, BTreeMap<Class, Lots>>);

/// By kind: the weight in the sample, and the highest hash that is taken of each class. The default takes all traces.
#[derive(Clone, Default, Serialize, Deserialize)]
pub(super) struct Evening(BTreeMap<Kind, (f64, BTreeMap<Class, u64>)>);

/// Position, id and class of some traces.
type Members = Vec<(usize, u128, Class)>;

fn kinds(steps: &Steps, group: impl Fn(usize) -> Option<usize>) -> Vec<(Kind, Members)> {
    let kind = |(trace, id, root): (usize, u128, &Root)| {
        Some(((group(trace)?, root.service, root.sampled_as), (trace, id, (root.weight.to_bits(), root.has_failed))))
    };
    let kinds = grouped(steps.roots().filter_map(kind)).into_iter();
    kinds.map(|((group, service, kind), roots)| ((group, steps.text(service).to_owned(), kind), roots)).collect()
}

impl Odds {
    /// `group` maps the number of a trace to its group, if any.
    pub(super) fn new(steps: &Steps, group: impl Fn(usize) -> Option<usize>) -> Self {
        let classes = |roots: Members| {
            let classes = grouped(roots.into_iter().map(|(_, id, class)| (class, (id, ()))));
            classes.into_iter().map(|(class, traces)| (class, Lots::new(traces.into_iter()))).collect()
        };
        Self(kinds(steps, group).into_iter().map(|(kind, roots)| (kind, classes(roots))).collect())
    }

    pub(super) fn merge(&mut self, other: Self) {
        add_all(&mut self.0, other.0, |kind| kind, |ours, theirs| add_all(ours, theirs, |class| class, Lots::merge));
    }

    pub(super) fn keep_share(&mut self, parts: usize) {
        self.0.values_mut().flat_map(BTreeMap::values_mut).for_each(|lots| lots.keep_share(parts));
    }

    pub(super) fn evening(self) -> Evening {
        let even = |classes: BTreeMap<Class, Lots>| {
            let most = classes.keys().map(|(weight, _)| f64::from_bits(*weight)).fold(1.0, f64::max);
            let mut due = 0.5;
            let highest = |(class, lots): (Class, Lots)| {
                due += lots.traces as f64 * (f64::from_bits(class.0) / most);
                let taken = due.floor();
                due -= taken;
                Some((class, lots.highest_of(taken as u64)?))
            };
            (most, classes.into_iter().filter_map(highest).collect())
        };
        Evening(self.0.into_iter().map(|(kind, classes)| (kind, even(classes))).collect())
    }
}

impl Evening {
    /// That of the traces of one store.
    pub(super) fn new(steps: &Steps, group: impl Fn(usize) -> Option<usize>) -> Self {
        if steps.has_weights { Odds::new(steps, group).evening() } else { Self::default() }
    }

    /// By trace: its weight in the sample, or 0 if it is not in it. `group` must be that of the odds.
    pub(super) fn weights(&self, steps: &Steps, group: impl Fn(usize) -> Option<usize>) -> Vec<f64> {
        let mut weights = vec![1.0; steps.traces.len()];
        for (kind, roots) in if self.0.is_empty() { Vec::new() } else { kinds(steps, group) } {
            let Some((most, highest)) = self.0.get(&kind) else { continue };
            for (trace, id, class) in roots {
                let is_taken = highest.get(&class).is_some_and(|highest| lot(id) <= *highest);
                weights[trace] = if is_taken { *most } else { 0.0 };
            }
        }
        weights
    }
}
