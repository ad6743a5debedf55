//! Lost updates: two conditional writes replaced the same value or version, and it was not written again between them.
//! Or one succeeded although its condition did not hold.

use super::prefix::Prefix;
use super::{Violated, short};
use crate::explain::{AnomalyName, Sentence};
use crate::history::Value;
use crate::models::store::{self, KeyOp, Store};
use crate::models::{Access, ChangedVersions, Model, VersionedKv};
use crate::order::Sort;
use crate::verdict::Conclusion;
use std::cmp::Reverse;

/// Each write that is tried costs a search.
const MAX_WRITES: usize = 8;

pub(super) fn lost_update(object: &Violated<'_>, write: u32) -> Option<Conclusion> {
    let expected = replaced_by(object, write)?;
    let has_returned = |index: u32| object.history.operation(index).ret <= object.history.operation(write).ret;
    let rivals = object.not_after(write).filter(|&other| has_returned(other));
    let rivals = Vec::from_iter(rivals.filter(|&other| replaced_by(object, other).as_ref() == Some(&expected)));

    let rival = rivals.into_iter().max_by_key(|&rival| object.history.operation(rival).call)?;

    // If it was there twice, each of the two may have replaced its own.
    let is_earlier = |index: u32| object.precedes(index, rival) && object.precedes(index, write);
    let changes = object.not_after(write).filter(|&other| !object.only_reads(other));
    let (sources, others): (Vec<u32>, Vec<u32>) = changes.partition(|&other| may_write(object, other, &expected));
    let overwrite = others.into_iter().filter(|&it| is_earlier(it)).max_by_key(|&it| object.history.operation(it).call);
    let was_there = overwrite.is_none() && expected == Replaced::Value(object.model.blank())
        || sources.iter().any(|&source| is_earlier(source) && overwrite.is_none_or(|it| !object.precedes(source, it)));
    if usize::from(was_there) + sources.iter().filter(|&&source| !is_earlier(source)).count() > 1 {
        return None;
    }

    let source = sources.into_iter().max_by_key(|&source| object.history.operation(source).call);
    let what = match expected {
        Replaced::Value(value) => short(&value),
        Replaced::Version(version) => format!("version {}", short(&version)),
    };
    let sentence = Sentence::about(rival, object.call(rival))
        .cite(write, format!(" and {}", object.call(write)))
        .cite(source, format!(" both replaced {what}"));
    Some(Conclusion::new(AnomalyName::LostUpdate, write, Some(rival), sentence))
}

/// The lost update in a `stale` result, if that is the success of a conditional write.
pub(super) fn overwrite(object: &Violated<'_>, stale: &Conclusion) -> Option<Conclusion> {
    replaced_by(object, stale.operation)?;
    let sentence = object.missed(object.result(stale.operation), stale.other?, stale.operation);
    Some(Conclusion::new(AnomalyName::LostUpdate, stale.operation, stale.other, sentence))
}

/// The conditional write that took effect although its condition did not hold, if that is all that is wrong.
pub(super) fn unconditional_write(object: &Violated<'_>, prefix: &Prefix<'_, '_, '_>) -> Option<u32> {
    let mut writes = prefix.conditional_writes();
    if writes.is_empty() || !prefix.holds_without_conditions(&writes) {
        return None;
    }

    let call = |write: u32| object.history.operation(write).call;
    writes.order_by_key(|&write| (!object.is_blamed(write), !object.is_shown(write), Reverse(call(write))));
    let suspects = || writes.iter().copied().take(MAX_WRITES);
    let is_needed = |&write: &u32| {
        let others = Vec::from_iter(writes.iter().copied().filter(|&other| other != write));
        !prefix.holds_without_conditions(&others)
    };
    suspects().find(|&write| prefix.holds_without_conditions(&[write])).or_else(|| suspects().find(is_needed))
}

/// The conclusion about such a write.
pub(super) fn ignored_condition(object: &Violated<'_>, write: u32) -> Conclusion {
    let expected = replaced_by(object, write);
    let replaces_it = |&other: &u32| {
        object.precedes(other, write)
            && !object.only_reads(other)
            && expected.as_ref().is_some_and(|expected| !may_write(object, other, expected))
    };
    let shown = object.example.operations.iter().copied();
    let missed = shown.filter(replaces_it).max_by_key(|&other| object.history.operation(other).ret);

    let claim = format!("{} {}", object.call(write), if object.is_ok(write) { "succeeded" } else { "took effect" });
    let sentence = match missed {
        Some(other) if object.is_blamed(write) => object.missed(claim, other, write),
        _ => Sentence::about(write, claim).say(", but its condition did not hold"),
    };
    Conclusion::new(AnomalyName::LostUpdate, write, missed.or(Some(write)), sentence)
}

/// The versions that an operation names, if it is a successful change of a `versioned-kv`.
fn versions_of_change(object: &Violated<'_>, index: u32) -> Option<ChangedVersions> {
    let Violated { history, model, .. } = *object;
    if let Some(versioned) = model.as_any().downcast_ref::<VersionedKv>() {
        return versioned.parse_recorded(history, index).ok()?.changed_versions();
    }

    let store = model.as_any().downcast_ref::<Store>().filter(|store| store.is_of_one_key())?;
    match store.parse_recorded(history, index).ok()? {
        store::Op::Key(_, KeyOp::Versioned(op)) => op.changed_versions(),
        _ => None,
    }
}

#[derive(PartialEq)]
enum Replaced {
    Value(Value),
    Version(Value),
}

/// What an operation expected, if it is a conditional write that succeeded and changed something.
fn replaced_by(object: &Violated<'_>, index: u32) -> Option<Replaced> {
    let Violated { history, model, .. } = *object;
    if let Some(version) = versions_of_change(object, index).and_then(|change| change.replaced) {
        return Some(Replaced::Version(version));
    }

    match &model.footprint(history, index).ok()??[..] {
        [Access::Read { place, value: old }, Access::Write { value: new, .. }]
            if place.is_nil() || object.is_key_of_store() =>
        {
            (object.is_ok(index) && old != new).then(|| Replaced::Value(old.clone()))
        }
        _ => None,
    }
}

fn may_write(object: &Violated<'_>, index: u32, replaced: &Replaced) -> bool {
    let Violated { history, model, .. } = *object;
    match replaced {
        Replaced::Value(value) => match model.footprint(history, index) {
            Ok(Some(accesses)) => {
                accesses.into_iter().filter_map(Access::into_written).any(|written| written == *value)
            }
            _ => !object.only_reads(index),
        },
        Replaced::Version(version) => {
            versions_of_change(object, index).is_some_and(|change| change.created.as_ref() == Some(version))
        }
    }
}
