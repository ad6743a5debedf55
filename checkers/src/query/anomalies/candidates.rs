//! The results worth trying for an operation. [`super::legal`] discards the illegal ones.
//!
//! The rules here derive all legal results from a model's semantics. Other operations get the [`observed`] ones.

use super::deliveries::{inserted, removed};
use super::{Candidates, MAX_COMBINATIONS, Violated, observed};
use crate::history::Value;
use crate::models::redis::RedisString;
use crate::models::store::{KeyOp, Op, Store, entries};
use crate::models::{Access, Bank, Model, Start};
use crate::vocabulary::fields::VERSION;
use crate::vocabulary::named;
use crate::vocabulary::ranges::SELECTORS;
use std::collections::{BTreeMap, BTreeSet};

/// The most appends or elements that are combined; longer results could not be shown.
const MAX_PARTS: usize = 64;

/// `None` if they are too many, or if a list has no meaning for this operation.
pub(super) fn of(object: &Violated<'_>, family: &str, read: u32, starts: &[Start]) -> Option<Candidates> {
    let is_store = object.model.as_any().is::<Store>();
    let recorded = &object.history.operation(read).output;
    let values = match (family, object.history.function(read as usize)) {
        ("kv" | "map", "get" | "multi-get" | "list") if is_store => in_store(object, read),
        ("kv", "get") if object.model.as_any().is::<RedisString>() => {
            // It may have vanished, or still have a start that another read has shown.
            let reads = object.not_after(read).filter(|&index| object.only_reads(index));
            let starts: Vec<_> = reads.map(|it| Start::Holding(object.history.operation(it).output.clone())).collect();
            values(object, read, &starts).map(|values| values.into_iter().chain([Value::Nil]).collect())
        }
        ("register" | "kv" | "map", "read" | "get") => values(object, read, starts),
        // A flag has only one alternative.
        ("map", "swap" | "load-and-delete") if !is_store && recorded.as_bool().is_none() => {
            values(object, read, starts)
        }
        ("fifo-queue" | "stack" | "priority-queue", "dequeue" | "pop" | "delete-min") => elements(object, read),
        ("counter", "read" | "add-and-get") => sums(object, read),
        ("set", "read") => subsets(object, read),
        ("list", "read") => lists(object, read),
        ("append-log", "read" | "append") => in_log(object, read),
        ("bank", "read") => balances(object, read),
        ("consensus", _) => {
            let proposals = object.not_after(read).chain([read]).map(|it| object.history.operation(it).input.clone());
            Some(proposals.chain([Value::Nil]).collect())
        }
        ("lease", "read") => return Some(observed::written_values(object, read)),
        ("versioned-kv", "get" | "read") if !is_store && !reads_versions(object) => {
            return Some(observed::written_values(object, read));
        }
        // No single result of a transaction is the wrong one.
        ("multi-register" | "list-append", _) => None,
        // Any unused id would do, and those in the history are all used.
        ("unique-ids", _) => None,
        _ => return observed::examples(object, read),
    };
    Some(Candidates { values: Vec::from_iter(values?), is_exhaustive: true })
}

/// Whether reads of a versioned key report versions. A pending write may get any new version, so these can't be enumerated.
fn reads_versions(object: &Violated<'_>) -> bool {
    let has_pairs = object.options.get("pairs").and_then(Value::as_str).is_some_and(|pairs| pairs.ends_with("-first"));
    let is_read = |index: u32| matches!(object.history.function(index as usize), "get" | "read");
    let has_version = |index: u32| named(&object.history.operation(index).output, VERSION).is_some();
    has_pairs || object.indices.iter().any(|&index| is_read(index) && has_version(index))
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
            Start::Unknown => return None,
        });
    }

    appends.retain(|&append| last.is_none_or(|last| !object.precedes(append, last)));
    if appends.is_empty() {
        return Some(values);
    }

    // A write may have replaced any of them.
    let orders = orders(object, &appends, |append| writes.keys().all(|&it| object.precedes(it, append)), read)?;
    for stem in values.clone() {
        for order in orders.iter().filter(|order| !order.is_empty()) {
            let suffix: String = order.iter().map(Value::as_str).collect::<Option<_>>()?;
            values.insert(Value::str(&format!("{}{suffix}", stem.as_str().unwrap_or_default())));
        }
        if values.len() > MAX_COMBINATIONS {
            break;
        }
    }
    Some(values)
}

/// The inputs of some appends, in each order that real time allows. An append that precedes the read is in all of them if it
/// `survives`.
fn orders(
    object: &Violated<'_>,
    appends: &[u32],
    survives: impl Fn(u32) -> bool,
    read: u32,
) -> Option<Vec<Vec<Value>>> {
    if appends.len() > MAX_PARTS {
        return None;
    }

    let mut orders: Vec<Vec<u32>> = vec![Vec::new()];
    for &append in appends {
        let is_required = object.precedes(append, read) && survives(append);
        let mut longer = if is_required { Vec::new() } else { orders.clone() };
        for order in &orders {
            let earliest = order.iter().rposition(|&other| object.precedes(other, append)).map_or(0, |at| at + 1);
            let latest = order.iter().position(|&other| object.precedes(append, other)).unwrap_or(order.len());
            longer.extend((earliest..=latest).map(|at| [&order[..at], &[append], &order[at..]].concat()));
            if longer.len() > MAX_COMBINATIONS {
                return None;
            }
        }
        orders = longer;
    }

    let input = |&append: &u32| object.history.operation(append).input.clone();
    Some(orders.iter().map(|order| order.iter().map(input).collect()).collect())
}

/// The operations that may have changed the object before the read.
fn changes(object: &Violated<'_>, read: u32) -> Vec<u32> {
    object.not_after(read).filter(|&index| !object.only_reads(index)).collect()
}

fn lists(object: &Violated<'_>, read: u32) -> Option<BTreeSet<Value>> {
    let initial = object.options.get("initial").and_then(Value::as_list).unwrap_or_default();
    let orders = orders(object, &changes(object, read), |_| true, read)?;
    Some(orders.into_iter().map(|order| Value::list(initial.iter().cloned().chain(order))).collect())
}

/// The offsets for an append to a log, or the entries for a read.
fn in_log(object: &Violated<'_>, operation: u32) -> Option<BTreeSet<Value>> {
    let first = object.options.get("first").map_or(Some(0), Value::as_int)?;
    let appends = changes(object, operation);
    let offsets = first..=first.checked_add(appends.len() as i64)?;
    if !object.only_reads(operation) {
        let completed = appends.iter().filter(|&&append| object.precedes(append, operation)).count();
        return Some(offsets.skip(completed).map(Value::Int).collect());
    }

    let from = object.history.operation(operation).input.as_int().unwrap_or(first);
    let logs = orders(object, &appends, |_| true, operation)?.into_iter().map(|order| {
        let entries = offsets.clone().zip(order).filter(|(offset, _)| *offset >= from);
        Value::list(entries.map(|(offset, value)| Value::list([Value::Int(offset), value])))
    });
    Some(logs.collect())
}

/// The balances after all completed transfers and any of the concurrent ones, without empty accounts.
fn balances(object: &Violated<'_>, read: u32) -> Option<BTreeSet<Value>> {
    // With overdrafts, the order of transfers does not matter.
    let bank = Bank { negative: true, ..object.model.as_any().downcast_ref::<Bank>()?.clone() };
    let mut transfers = changes(object, read);
    transfers.sort_by_key(|&transfer| !object.precedes(transfer, read));

    let mut states = BTreeSet::from([bank.initial()]);
    for index in transfers {
        let transfer = bank.parse_recorded(object.history, index).ok()?;
        let mut next = Vec::new();
        states.iter().for_each(|state| bank.step(state, &transfer, &mut next));
        if object.precedes(index, read) {
            states.clear();
        }
        states.extend(next);
        if states.len() > MAX_COMBINATIONS {
            break;
        }
    }

    let account = |(name, balance): (String, i128)| Some((Value::str(&name), Value::Int(balance.try_into().ok()?)));
    states.into_iter().map(|state| state.into_iter().map(account).collect::<Option<Vec<_>>>().map(Value::map)).collect()
}

/// The results of a read of one or several keys, if operations join keys.
fn in_store(object: &Violated<'_>, read: u32) -> Option<BTreeSet<Value>> {
    let store = object.model.as_any().downcast_ref::<Store>()?;
    let parse = |index: u32| Some((index, store.parse_recorded(object.history, index).ok()?));
    let changes: BTreeMap<u32, Op> = changes(object, read).into_iter().map(parse).collect::<Option<_>>()?;
    let joint = match parse(read)?.1 {
        Op::Key(key, _) => return values_of_key(object, store, &changes, &key, read),
        Op::Joint(joint) => joint,
    };

    // With a limit, the keys that a listing covers depend on its result.
    let recorded = object.history.operation(read);
    let is_listing = object.history.function(read as usize) == "list";
    let is_paged = recorded.input.as_list().is_some_and(|bounds| bounds.len() > 2)
        || SELECTORS[4..].iter().any(|names| named(&recorded.input, names).is_some());
    let keys: BTreeSet<&Value> = match &joint.rest {
        Some((range, _)) => store.keys.iter().filter(|key| range.contains(key)).collect(),
        None => recorded.input.as_list().filter(|_| !is_listing)?.iter().collect(),
    };
    if is_listing && is_paged || keys.len() > MAX_PARTS {
        return None;
    }

    let has_only_keys = is_listing
        && !matches!(recorded.output, Value::Map(_))
        && entries(&recorded.output, |_| false)?.iter().all(|entry| entry.1.is_none());
    let mut results: Vec<Vec<(Value, Value)>> = vec![Vec::new()];
    for key in keys {
        let mut values = Vec::from_iter(values_of_key(object, store, &changes, key, read)?);
        values.dedup_by(|a, b| has_only_keys && a.is_nil() == b.is_nil());
        let longer = results.iter().flat_map(|rows| {
            let choices = values.iter().map(|it| (!is_listing || !it.is_nil()).then(|| (key.clone(), it.clone())));
            choices.map(move |row| rows.iter().cloned().chain(row).collect())
        });
        results = longer.take(MAX_COMBINATIONS + 1).collect();
    }

    let results = results.into_iter().map(|rows| match has_only_keys {
        true => Value::list(rows.into_iter().map(|(key, _)| key)),
        false => Value::map(rows),
    });
    Some(results.collect())
}

/// The values of one key of a store, with null for its absence.
fn values_of_key(
    object: &Violated<'_>,
    store: &Store,
    changes: &BTreeMap<u32, Op>,
    key: &Value,
    read: u32,
) -> Option<BTreeSet<Value>> {
    let mut writes = BTreeMap::new();
    for (&index, change) in changes {
        let part = match change {
            Op::Key(own, part) => (own == key).then_some(part),
            Op::Joint(joint) => joint.part(key),
        };
        let written = match part.filter(|part| !store.rule.is_pure(part)) {
            None => None,
            Some(KeyOp::Put(value)) => Some(value.clone()),
            Some(KeyOp::Delete) => Some(Value::Nil),
            Some(part) => store.rule.accesses(part)?.into_iter().find_map(Access::into_written),
        };
        writes.extend(written.map(|value| (index, value)));
    }

    let Current { mut values, last } = current(object, &writes, read);
    if last.is_none() {
        values.insert(store.initial_cell(key).value().cloned().unwrap_or(Value::Nil));
    }
    Some(values)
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
    let is_certain = |index: u32| index == read || object.precedes(index, read);
    let mut additions = changes(object, read);
    additions.extend((!object.only_reads(read)).then_some(read));
    additions.sort_by_key(|&index| !is_certain(index));

    for index in additions {
        let is_addition = matches!(object.history.function(index as usize), "add" | "add-and-get");
        let amount = object.history.operation(index).input.as_int().filter(|_| is_addition)?;
        let raised: Vec<i64> = sums.iter().map(|sum| sum.checked_add(amount)).collect::<Option<_>>()?;
        if is_certain(index) {
            sums.clear();
        }
        sums.extend(raised);
        if sums.len() > MAX_COMBINATIONS {
            break;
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
        sets.truncate(MAX_COMBINATIONS + 1);
        if sets[0].len() > MAX_PARTS {
            return None;
        }
    }

    // Long sets are abbreviated, and different ones would look the same.
    let sets: BTreeSet<Value> = sets.into_iter().map(Value::list).collect();
    sets.iter().all(|set| super::short(set) == set.to_string()).then_some(sets)
}
