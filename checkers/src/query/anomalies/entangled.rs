//! Anomalies among overlapping operations, which the definitions by precedence miss.
//!
//! ```text
//! put 1  ├─────────────┤
//! put 2    ├──────────────────────┤
//!            ├ get → 2 ┤ ├ get → 1 ┤
//!                         ├ get → 2 ┤
//! ```
//!
//! Neither write precedes the other, and only the reads show that 1 replaced 2. In general, a read is stale if the history up
//! to the violation would be linearizable had the read been called earlier.

use super::legal::{MAX_STEPS, holds_from_any_start, possible_starts};
use super::{Violated, reads, updates};
use crate::explain::AnomalyName;
use crate::history::Value;
use crate::isolation::LevelScope;
use crate::models::Access;
use crate::models::store::Store;
use crate::order::Sort;
use crate::query::Prepared;
use crate::query::transactions::level_of;
use crate::verdict::Conclusion;
use std::cmp::Reverse;

/// Each read that is tried costs a search.
const MAX_READS: usize = 4;

pub(super) fn anomaly(check: &Prepared<'_>, object: &Violated<'_>) -> Option<Conclusion> {
    if check.has_transactions() {
        // A level without real time or sessions allows stale reads.
        let is_ordered = object.example.because.iter().any(|step| matches!(step.kind, "realtime" | "session"))
            || object.is_seeded() && level_of(object.property).is_some_and(|level| level.scope != LevelScope::Plain);
        let stale = |object: &Violated<'_>, read| {
            reads::anomaly(object, read).filter(|it| it.name() == AnomalyName::StaleRead && !is_skewed(object, it))
        };
        return is_ordered.then(|| object.first_to_meet(stale)).flatten();
    }

    check.custom.is_none().then_some(())?;
    if check.is_store() {
        return of_wrong_key(check, object);
    }
    object
        .first_to_meet(updates::lost_update)
        .or_else(|| stale_read(check, object))
        .or_else(|| updates::ignored_condition(check, object))
}

/// The anomaly that the wrong key of a store would have if each listing were a read of that key alone.
fn of_wrong_key(check: &Prepared<'_>, group: &Violated<'_>) -> Option<Conclusion> {
    with_wrong_key(check, group, |object| {
        let found = object
            .first_to_meet(reads::anomaly)
            .or_else(|| object.first_to_meet(updates::lost_update))
            .or_else(|| stale_read(check, object));
        match found {
            Some(found) => object.as_lost_update(&found).or(Some(found)),
            None => updates::ignored_condition(check, object),
        }
    })
}

/// [`Violated::as_lost_update`] for a group of keys.
pub(super) fn lost_update_in_store(
    check: &Prepared<'_>,
    group: &Violated<'_>,
    found: &Conclusion,
) -> Option<Conclusion> {
    with_wrong_key(check, group, |object| object.as_lost_update(found))
}

fn with_wrong_key(
    check: &Prepared<'_>,
    group: &Violated<'_>,
    name: impl FnOnce(&Violated<'_>) -> Option<Conclusion>,
) -> Option<Conclusion> {
    // A key that nothing joins to others is checked alone, and so is the whole group.
    let key = match &group.example.wrong_keys[..] {
        [] if group.example.partition.is_nil() => return None,
        [] => &group.example.partition,
        [key] => key,
        _ => return None,
    };
    let store = check.model.as_any().downcast_ref::<Store>()?.restricted(std::slice::from_ref(key));
    let indices = Vec::from_iter(group.indices.iter().copied().filter(|&it| store.is_concerned_by(check.history, it)));
    name(&Violated { model: &store, indices: &indices, ..group.clone() })
}

fn stale_read(check: &Prepared<'_>, object: &Violated<'_>) -> Option<Conclusion> {
    let history = check.history;
    let has_footprint = |&index: &u32| matches!(object.model.footprint(history, index), Ok(Some(_)));
    let has_one_value = check.has_single_values() || object.is_key_of_store();
    if !has_one_value || !object.is_about_linearizability() || !object.indices.iter().all(has_footprint) {
        return None;
    }

    // Later results may be wrong too.
    let failed = object.example.failed_at?;
    let is_later =
        |index: u32| !object.is_shown(index) && history.operation(index).ret >= history.operation(failed).ret;
    let mut indices = object.indices.to_vec();
    indices.retain(|&index| !is_later(index) || !object.precedes(failed, index) && !object.only_reads(index));
    let mut prefix = history.part(&indices);
    prefix.forget_outcomes((0..).zip(&indices).filter(|(_, index)| is_later(**index)).map(|(position, _)| position));

    let starts = possible_starts(check, object, &indices)?;
    let budget = check.query.budget.for_explanation(Some(MAX_STEPS), 0);
    let mut reads = object.suspects().into_iter().filter(|&index| object.only_reads(index)).take(MAX_READS);
    reads.find_map(|read| {
        let (position, seen) = (indices.binary_search(&read).ok()?, accesses(object, read).pop()?);
        let differs = |value: Value| match &seen {
            Access::Read { value: own, .. } | Access::Write { value: own, .. } => value != *own,
            // A listing of keys alone shows only that the key is there.
            Access::Other { value: absent, .. } => object.is_key_of_store() && value == *absent,
            Access::Members(_) => false,
        };
        let holds_if_overlapping = |other: u32| {
            let variant = prefix.clone().with_call(position, history.operation(other).ret);
            holds_from_any_start(check, object, &variant, &starts, &budget) == Some(true)
        };

        let mut earlier = indices.clone();
        earlier.retain(|&other| object.precedes(other, read) && value_after(object, other).is_some_and(differs));
        earlier.order_by_key(|&other| (Reverse(history.operation(other).ret), !object.is_shown(other)));
        earlier.last().filter(|&&first| holds_if_overlapping(first))?;

        let missed = *earlier.get(earlier.partition_point(|&other| !holds_if_overlapping(other)))?;
        let sentence = object.missed(object.result(read), missed, read);
        Some(Conclusion::new(AnomalyName::StaleRead, read, Some(missed), sentence))
    })
}

fn accesses(object: &Violated<'_>, index: u32) -> Vec<Access> {
    object.model.footprint(object.history, index).ok().flatten().unwrap_or_default()
}

/// The value that an operation saw or left.
fn value_after(object: &Violated<'_>, index: u32) -> Option<Value> {
    match accesses(object, index).pop()? {
        Access::Read { value, .. } | Access::Write { value, .. } => Some(value),
        _ => None,
    }
}

/// Whether a transaction saw a write that is no older than the one that it missed, and so read no snapshot.
fn is_skewed(object: &Violated<'_>, stale: &Conclusion) -> bool {
    let seen = accesses(object, stale.operation);
    let newer = object
        .not_after(stale.operation)
        .filter(|&it| stale.other.is_some_and(|missed| it == missed || object.precedes(missed, it)));
    newer.flat_map(|index| accesses(object, index)).any(|access| match access {
        Access::Write { place, value } => seen.contains(&Access::Read { place, value }),
        _ => false,
    })
}
