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
//! to the violation would be linearizable had the read been called earlier. Likewise, an update is lost if it would be linearizable
//! had a write had no condition. If both are true, the history does not show which one happened.

use super::prefix::Prefix;
use super::{Violated, reads, updates};
use crate::explain::AnomalyName;
use crate::isolation::LevelScope;
use crate::models::Access;
use crate::models::store::Store;
use crate::order::Sort;
use crate::query::Prepared;
use crate::query::transactions::level_of;
use crate::verdict::{Because, Conclusion};
use std::cmp::Reverse;

/// Each read that is tried costs a search.
const MAX_READS: usize = 4;

/// An anomaly, and the step that names another one which explains the history as well.
pub(super) struct Named {
    pub(super) conclusion: Conclusion,
    pub(super) alternative: Option<Because>,
}

impl From<Conclusion> for Named {
    fn from(conclusion: Conclusion) -> Self {
        Self { conclusion, alternative: None }
    }
}

pub(super) fn anomaly(check: &Prepared<'_>, object: &Violated<'_>) -> Option<Named> {
    if check.has_transactions() {
        // A level without real time or sessions allows stale reads.
        let is_ordered = object.example.because.iter().any(|step| matches!(step.kind, "realtime" | "session"))
            || object.is_seeded() && level_of(object.property).is_some_and(|level| level.scope != LevelScope::Plain);
        let stale = |object: &Violated<'_>, read| {
            reads::anomaly(object, read).filter(|it| it.name() == AnomalyName::StaleRead && !is_skewed(object, it))
        };
        return is_ordered.then(|| object.first_to_meet(stale)).flatten().map(Named::from);
    }

    check.custom.is_none().then_some(())?;
    if !check.is_store() {
        return of_one_value(check, object);
    }

    // The wrong key of a store has the anomaly that it would have if each listing were a read of that key alone.
    with_wrong_key(check, object, |object| match object.first_to_meet(reads::anomaly) {
        Some(found) => Some(object.as_lost_update(&found).unwrap_or(found).into()),
        None => of_one_value(check, object),
    })
}

fn of_one_value(check: &Prepared<'_>, object: &Violated<'_>) -> Option<Named> {
    if let Some(found) = object.first_to_meet(updates::lost_update) {
        return Some(found.into());
    }

    let prefix = Prefix::of(check, object)?;
    let write = updates::unconditional_write(object, &prefix);
    let Some(conclusion) = stale_read(object, &prefix) else {
        return Some(updates::ignored_condition(object, write?).into());
    };

    let alternative = write.map(|write| Because {
        kind: Conclusion::OR_LOST_UPDATE,
        from: conclusion.operation,
        to: None,
        text: format!("it is a lost update instead if the store ignored the condition of `{}`", object.call(write)),
    });
    Some(Named { conclusion, alternative })
}

/// [`Violated::as_lost_update`] for a group of keys.
pub(super) fn lost_update_in_store(
    check: &Prepared<'_>,
    group: &Violated<'_>,
    found: &Conclusion,
) -> Option<Conclusion> {
    with_wrong_key(check, group, |object| object.as_lost_update(found))
}

fn with_wrong_key<T>(
    check: &Prepared<'_>,
    group: &Violated<'_>,
    name: impl FnOnce(&Violated<'_>) -> Option<T>,
) -> Option<T> {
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

fn stale_read(object: &Violated<'_>, prefix: &Prefix<'_, '_, '_>) -> Option<Conclusion> {
    // A read that reports a version is not pure, since it makes the version known.
    let is_read = |index: u32| {
        matches!(accesses(object, index)[..], [Access::Read { .. }]) && object.history.function(index as usize) != "cas"
            || object.only_reads(index)
    };
    let mut reads = object.suspects().into_iter().filter(|&index| is_read(index)).take(MAX_READS);
    reads.find_map(|read| {
        let seen = accesses(object, read).pop()?;
        let differs = |other: u32| accesses(object, other).last().is_some_and(|left| contradicts(object, left, &seen));

        let mut earlier = prefix.indices.clone();
        earlier.retain(|&other| object.precedes(other, read) && differs(other));
        earlier.order_by_key(|&other| (Reverse(object.history.operation(other).ret), !object.is_shown(other)));
        earlier.last().filter(|&&first| prefix.holds_if_overlapping(read, first))?;

        let missed = *earlier.get(earlier.partition_point(|&other| !prefix.holds_if_overlapping(read, other)))?;
        let sentence = object.missed(object.result(read), missed, read);
        Some(Conclusion::new(AnomalyName::StaleRead, read, Some(missed), sentence))
    })
}

/// Whether two operations saw or left different values. A listing of keys alone shows only that a key is not absent.
fn contradicts(object: &Violated<'_>, one: &Access, other: &Access) -> bool {
    use Access::{Other, Read, Write};
    match (one, other) {
        (
            Read { value: one, .. } | Write { value: one, .. },
            Read { value: other, .. } | Write { value: other, .. },
        ) => one != other,
        (Read { value, .. } | Write { value, .. }, Other { value: absent, .. })
        | (Other { value: absent, .. }, Read { value, .. } | Write { value, .. }) => {
            object.is_key_of_store() && value == absent
        }
        _ => false,
    }
}

fn accesses(object: &Violated<'_>, index: u32) -> Vec<Access> {
    object.model.footprint(object.history, index).ok().flatten().unwrap_or_default()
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
