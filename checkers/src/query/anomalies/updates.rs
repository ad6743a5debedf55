//! Lost updates: two conditional writes replaced the same value or version, and it was not written again between them.
//! Or one succeeded although another write had replaced what it expected.

use super::{Violated, short};
use crate::explain::{AnomalyName, Sentence};
use crate::history::Value;
use crate::models::{Access, VersionedKv};
use crate::verdict::Conclusion;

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

#[derive(PartialEq)]
enum Replaced {
    Value(Value),
    Version(Value),
}

/// What an operation expected, if it is a conditional write that succeeded and changed something.
fn replaced_by(object: &Violated<'_>, index: u32) -> Option<Replaced> {
    let Violated { history, model, .. } = *object;
    let versioned = model.as_any().downcast_ref::<VersionedKv>();
    if let Some(version) = versioned.and_then(|model| model.versions_of_change(history, index)?.replaced) {
        return Some(Replaced::Version(version));
    }

    match &model.footprint(history, index).ok()??[..] {
        [Access::Read { place: Value::Nil, value: old }, Access::Write { value: new, .. }] => {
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
            let change =
                model.as_any().downcast_ref::<VersionedKv>().and_then(|it| it.versions_of_change(history, index));
            change.is_some_and(|change| change.created.as_ref() == Some(version))
        }
    }
}
