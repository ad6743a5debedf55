//! Anomalies of queues and stacks.
//!
//! | anomaly | definition |
//! |---|---|
//! | unwritten read | a value was removed before any insertion of it was called |
//! | aborted read | the same, but an insertion of it had failed |
//! | duplicate delivery | a value was removed at least twice, and more often than it was inserted |
//! | lost write | the collection was empty after an acknowledged insertion, whose value no operation can have removed |

use super::{Violated, short};
use crate::explain::{AnomalyName, Sentence};
use crate::history::Value;
use crate::verdict::Conclusion;
use std::collections::BTreeMap;

/// The operations on one value.
#[derive(Default)]
struct Traffic {
    insertions: Vec<u32>,
    removals: Vec<u32>,
}

pub(super) fn anomaly(object: &Violated<'_>, suspect: u32) -> Option<Conclusion> {
    let mut by_value: BTreeMap<Value, Traffic> = BTreeMap::new();
    for &index in object.indices {
        if let Some(value) = inserted(object, index) {
            by_value.entry(value).or_default().insertions.push(index);
        }
        for value in removed(object, index) {
            by_value.entry(value).or_default().removals.push(index);
        }
    }

    match inserted(object, suspect) {
        Some(value) if by_value[&value].removals.is_empty() => lost(object, suspect),
        Some(_) => None,
        None => removed(object, suspect).iter().find_map(|value| surplus(object, suspect, value, &by_value[value])),
    }
}

pub(super) fn inserted(object: &Violated<'_>, index: u32) -> Option<Value> {
    object.model.moved(object.history, index).and_then(|(value, is_in)| is_in.then_some(value))
}

pub(super) fn removed(object: &Violated<'_>, index: u32) -> Vec<Value> {
    match object.model.moved(object.history, index) {
        Some((value, false)) => vec![value],
        _ if is_drain(object, index) => object.history.operation(index).output.as_list().unwrap_or_default().to_vec(),
        _ => Vec::new(),
    }
}

fn is_drain(object: &Violated<'_>, index: u32) -> bool {
    object.history.function(index as usize) == "drain"
}

/// A removal for which there is no insertion left.
fn surplus(object: &Violated<'_>, removal: u32, value: &Value, traffic: &Traffic) -> Option<Conclusion> {
    let history = object.history;
    let claim = format!("{} returned {}", history.function(removal as usize), short(value));
    if !object.begins_late && traffic.insertions.iter().all(|&insertion| object.precedes(removal, insertion)) {
        let inserts = |failure| inserted(object, failure).as_ref() == Some(value);
        return Some(object.unexplained(removal, &claim, "inserted", inserts));
    }

    // Citing a further removal would add one to the counterexample that it does not need.
    let others = traffic.removals.iter().copied().filter(|&other| other != removal);
    let other = others.filter(|&other| !object.precedes(removal, other)).max_by_key(|&other| object.is_shown(other))?;
    let (function, process) = (history.function(other as usize), history.process(other as usize));
    let mut sentence = Sentence::about(removal, claim)
        .cite(other, format!(", but {function} of process {process}"))
        .say(" had returned it too");
    if traffic.insertions.len() > 1 {
        sentence = sentence.say(format!(
            "; it went in {} times and came out {}",
            traffic.insertions.len(),
            traffic.removals.len()
        ));
    }

    let anomaly = AnomalyName::DuplicateDelivery;
    let is_surplus = traffic.removals.len() > traffic.insertions.len();
    is_surplus.then(|| Conclusion::new(anomaly, removal, Some(other), sentence))
}

/// An insertion whose value no removal returned.
fn lost(object: &Violated<'_>, insertion: u32) -> Option<Conclusion> {
    let is_removal = |index: &u32| inserted(object, *index).is_none();
    let later =
        object.indices.iter().copied().filter(|&index| object.is_ok(index) && object.must_see(insertion, index));
    let emptied =
        later.filter(is_removal).filter(|&index| is_drain(object, index) || removed(object, index).is_empty());
    let empty = emptied.min_by_key(|&index| !object.is_shown(index))?;
    if object.not_after(empty).any(|index| !object.is_ok(index) && is_removal(&index)) {
        return None;
    }

    let sentence = object.missed(object.result(empty), insertion, empty).say(", and its value was never delivered");
    Some(Conclusion::new(AnomalyName::LostWrite, empty, Some(insertion), sentence))
}
