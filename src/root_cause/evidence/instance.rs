//! Instances that became slower, while the others of their service are as usual.
//!
//! One slow pod of ten hardly changes the durations of its service, but its own spans leave no doubt.

use crate::root_cause::samples::Samples;
use crate::root_cause::score::{NOTABLE, WITNESSES};
use crate::root_cause::shift::{Moments, Shift};
use crate::statistics::mixed;
use std::collections::{BTreeMap, BTreeSet};

/// A hash of the name of an instance: unlike a symbol, it is the same in all stores.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct InstanceKey(u64);

impl InstanceKey {
    pub(crate) fn of(name: &str) -> Self {
        Self(name.bytes().fold(0, |hash, byte| mixed(hash ^ u64::from(byte))))
    }
}

/// The durations on each instance.
pub(crate) fn moments(samples: &Samples) -> BTreeMap<InstanceKey, Moments> {
    let mut all: BTreeMap<InstanceKey, Moments> = BTreeMap::new();
    for sample in samples.kept() {
        let sum = all.entry(sample.instance).or_default();
        *sum = sum.plus(Moments::of_one(sample));
    }
    all
}

/// If only some instances became slower, the change on those; otherwise the `whole` change.
pub(crate) fn narrowed(whole: Shift, normal: &Samples, now: &Samples) -> Shift {
    let instances = slower(normal, now);
    let there = now.on(&instances);
    let Some(shift) = Shift::new(normal, &there).filter(|shift| shift.traces[1] >= WITNESSES) else {
        return whole;
    };
    // Their share counts as that of outliers does.
    let weight = shift.weight * (there.count as f64 / now.count as f64).cbrt();
    let is_obvious = shift.is_obvious || whole.is_obvious;
    Shift { weight: weight.max(whole.weight), is_obvious, instances, ..shift }
}

fn slower(normal: &Samples, now: &Samples) -> BTreeSet<InstanceKey> {
    let [before, after] = [normal, now].map(moments);
    let [usual, all] = [&before, &after].map(|of| of.values().copied().fold(Moments::default(), Moments::plus));
    // An instance that was always slow is no news, not even under a new name.
    let gone = before.iter().filter(|(key, _)| !after.contains_key(key)).map(|(_, gone)| *gone);
    let replaced = gone.max_by(|a, b| a.least_rise(usual).total_cmp(&b.least_rise(usual))).unwrap_or(usual);
    let (mut slower, mut there) = (BTreeSet::new(), Moments::default());
    for (key, present) in after {
        let was = before.get(&key).copied().unwrap_or(replaced);
        // If a slow instance became faster, its expensive requests moved to another one.
        if before.contains_key(&key) && was.least_rise(present) > 0.0 && was.least_rise(usual) > 0.0 {
            return BTreeSet::new();
        }
        if [was, usual, all.minus(present)].into_iter().all(|other| present.least_rise(other) > 0.0) {
            slower.insert(key);
            there = there.plus(present);
        }
    }
    let [change, elsewhere] = [there, all.minus(there)].map(|now| Moments::change([usual, now]));
    if change > NOTABLE && elsewhere < NOTABLE.min(change / 2.0) { slower } else { BTreeSet::new() }
}
