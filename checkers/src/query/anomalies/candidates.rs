//! The results worth trying for an operation. They include all legal ones, and [`super::legal`] discards the others.

use super::Violated;
use super::deliveries::{inserted, removed};
use crate::history::Value;
use crate::models::{Access, Start};
use std::collections::{BTreeMap, BTreeSet};

/// Concurrent changes combine in exponentially many ways, and nobody reads a longer list.
const MAX_COMBINATIONS: usize = 64;

/// `None` if they are too many, or not known for this kind of operation.
pub(super) fn of(object: &Violated<'_>, family: &str, read: u32, starts: &[Start]) -> Option<BTreeSet<Value>> {
    match (family, object.history.function(read as usize)) {
        ("register" | "kv" | "map", "read" | "get") => values(object, read, starts),
        ("fifo-queue" | "stack" | "priority-queue", "dequeue" | "pop" | "delete-min") => elements(object, read),
        ("counter", "read" | "add-and-get") => sums(object, read),
        ("set", "read") => subsets(object, read),
        _ => None,
    }
}

/// The writes that no completed one had certainly replaced when the read was called.
fn current(object: &Violated<'_>, writes: &BTreeMap<u32, Value>, read: u32) -> Current {
    let completed = writes.keys().copied().filter(|&write| object.precedes(write, read));
    let last = completed.max_by_key(|&write| object.history.operation(write).call);
    let kept = writes.iter().filter(|(write, _)| last.is_none_or(|last| !object.precedes(**write, last)));
    Current { values: kept.map(|(_, value)| value.clone()).collect(), last }
}

struct Current {
    values: BTreeSet<Value>,
    /// The completed write that was called last; without one, the start may still be there.
    last: Option<u32>,
}

/// The values of a register or key.
fn values(object: &Violated<'_>, read: u32, starts: &[Start]) -> Option<BTreeSet<Value>> {
    let mut writes = BTreeMap::new();
    let mut appends = Vec::new();
    for index in object.not_after(read).filter(|&index| !object.only_reads(index)) {
        match object.model.footprint(object.history, index).ok()? {
            Some(accesses) => {
                writes.extend(accesses.into_iter().filter_map(Access::into_written).map(|it| (index, it)));
            }
            None if object.history.function(index as usize) == "append" => appends.push(index),
            None => return None,
        }
    }

    let Current { mut values, last } = current(object, &writes, read);
    for start in starts.iter().filter(|_| last.is_none()) {
        values.insert(match start {
            Start::Absent => object.options.get("initial").cloned().unwrap_or_else(|| object.model.blank()),
            Start::Holding(value) => value.clone(),
            Start::Unobserved => return None,
        });
    }

    appends.retain(|&append| last.is_none_or(|last| !object.precedes(append, last)));
    let mut texts = Vec::new();
    for value in &values {
        add_appended(object, value.as_str().unwrap_or_default(), &appends, &mut texts)?;
    }
    values.extend(texts);
    Some(values)
}

/// Adds the texts that some of the appends make of a stem, in any order that real time allows.
fn add_appended(object: &Violated<'_>, stem: &str, appends: &[u32], texts: &mut Vec<Value>) -> Option<()> {
    for &append in appends {
        if texts.len() == MAX_COMBINATIONS {
            return None;
        }
        let text = format!("{stem}{}", object.history.operation(append).input.as_str()?);
        texts.push(Value::str(&text));

        let rest = appends.iter().copied().filter(|&other| other != append && !object.precedes(other, append));
        add_appended(object, &text, &Vec::from_iter(rest), texts)?;
    }
    Some(())
}

/// The elements that may be left in a queue or stack, and null for an empty one.
fn elements(object: &Violated<'_>, removal: u32) -> Option<BTreeSet<Value>> {
    if object.options.states_start() {
        return None;
    }

    let mut left: BTreeMap<Value, i64> = BTreeMap::new();
    for index in object.not_after(removal) {
        if let Some(value) = inserted(object, index) {
            *left.entry(value).or_default() += 1;
        } else if object.precedes(index, removal) {
            removed(object, index).into_iter().for_each(|value| *left.entry(value).or_default() -= 1);
        }
    }
    left.retain(|_, count| *count > 0);
    Some(left.into_keys().chain([Value::Nil]).collect())
}

/// The sums of all completed additions and any of the concurrent ones.
fn sums(object: &Violated<'_>, read: u32) -> Option<BTreeSet<Value>> {
    let mut sums = BTreeSet::from([object.options.get("initial").map_or(Some(0), Value::as_int)?]);
    for index in object.not_after(read).chain([read]).filter(|&index| !object.only_reads(index)) {
        let is_addition = matches!(object.history.function(index as usize), "add" | "add-and-get");
        let amount = object.history.operation(index).input.as_int().filter(|_| is_addition)?;
        let raised: Vec<i64> = sums.iter().map(|sum| sum.checked_add(amount)).collect::<Option<_>>()?;
        if index == read || object.precedes(index, read) {
            sums.clear();
        }
        sums.extend(raised);
        if sums.len() > MAX_COMBINATIONS {
            return None;
        }
    }
    Some(sums.into_iter().map(Value::Int).collect())
}

/// The sets with all elements that must be there, and any of those that may be.
fn subsets(object: &Violated<'_>, read: u32) -> Option<BTreeSet<Value>> {
    if object.options.states_start() {
        return None;
    }

    let mut by_element: BTreeMap<Value, BTreeMap<u32, Value>> = BTreeMap::new();
    for index in object.not_after(read).filter(|&index| !object.only_reads(index)) {
        for access in object.model.footprint(object.history, index).ok()?? {
            if let Access::Write { place, value } = access {
                by_element.entry(place).or_default().insert(index, value);
            }
        }
    }

    let mut sets: Vec<Vec<Value>> = vec![Vec::new()];
    for (element, writes) in by_element {
        let Current { values, last } = current(object, &writes, read);
        if !values.contains(&Value::Bool(true)) {
            continue;
        }
        let without = if last.is_none() || values.len() > 1 { sets.clone() } else { Vec::new() };
        sets.iter_mut().for_each(|set| set.push(element.clone()));
        sets.extend(without);
        if sets.len() > MAX_COMBINATIONS {
            return None;
        }
    }

    // Long sets are abbreviated, and different ones would look the same.
    let sets: BTreeSet<Value> = sets.into_iter().map(Value::list).collect();
    sets.iter().all(|set| super::short(set) == set.to_string()).then_some(sets)
}
