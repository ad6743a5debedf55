//! Two lock holders: when an acquisition returned, another process had acquired the lock more often than it had begun to release it.

use super::Violated;
use crate::explain::{AnomalyName, Sentence};
use crate::properties::TimeUse;
use crate::verdict::Conclusion;
use std::collections::BTreeMap;

/// What one process had done by then.
#[derive(Default)]
struct Holder {
    acquisitions: Vec<u32>,
    releases: usize,
}

pub(super) fn anomaly(object: &Violated<'_>, suspect: u32) -> Option<Conclusion> {
    let history = object.history;
    let acquisition = history.operation(suspect);
    if history.function(suspect as usize) != "acquire" || object.property.time == TimeUse::None {
        return None;
    }

    let mut holders: BTreeMap<u32, Holder> = BTreeMap::new();
    for index in object.not_after(suspect).chain([suspect]) {
        let operation = history.operation(index);
        let holder = holders.entry(operation.process).or_default();
        if history.function(index as usize) == "release" {
            holder.releases += 1;
        } else if object.is_ok(index) && operation.ret <= acquisition.ret {
            holder.acquisitions.push(index);
        }
    }

    // Some locks let one process release for another, so the total must show it too.
    let acquisitions: usize = holders.values().map(|holder| holder.acquisitions.len()).sum();
    let releases: usize = holders.values().map(|holder| holder.releases).sum();
    holders.retain(|_, holder| holder.acquisitions.len() > holder.releases);
    holders.remove(&acquisition.process).filter(|_| acquisitions >= releases + 2)?;

    let others = holders.into_values().flat_map(|holder| holder.acquisitions);
    let other = others.max_by_key(|&index| history.operation(index).ret)?;
    let (second, first) = (history.process(suspect as usize), history.process(other as usize));
    let sentence = Sentence::about(suspect, format!("process {second} acquired the lock"))
        .cite(other, format!(", but process {first}"))
        .say(" had not released it");
    Some(Conclusion::new(AnomalyName::TwoLockHolders, suspect, Some(other), sentence))
}
