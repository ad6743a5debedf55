//! Infers the initial state of an object from its first reads.
//!
//! Many histories do not state it. A first read of a value that was never written is a violation only if the initial
//! state is known to be different. The checker tests whether one of the inferred values explains the history.

use super::{Access, AnyModel};
use crate::history::{History, Operation, Status, Value};
use crate::order::Sort;
use std::collections::{BTreeMap, BTreeSet};

/// Infers the value of an option from the operations of one object.
pub type Guess = fn(&dyn AnyModel, &History, &[u32]) -> Vec<Value>;

/// The operations whose function has this name and whose output is known, in order of their calls.
pub(super) fn answered<'h>(history: &'h History, indices: &[u32], name: &str) -> Vec<&'h Operation> {
    let function = history.functions().find(name);
    let ops = indices.iter().map(|&index| history.operation(index));
    let mut found: Vec<_> = ops.filter(|op| Some(op.function) == function && op.status == Status::Ok).collect();
    found.order_by_number(|op| op.call);
    found
}

/// The maximum number of changes concurrent with the first read whose combinations are tried.
pub(super) const MAX_CONCURRENT: usize = 4;

/// The first reads to look at; the later ones rarely see the initial value alone.
const FIRST_READS: usize = 16;

/// The first value that was read and returned before any write of it had been called. A failed write counts,
/// since a read of its value is an aborted read; a compare-and-set that failed or timed out only if the value that it expected was written.
pub(super) fn first_read(model: &dyn AnyModel, history: &History, indices: &[u32]) -> Vec<Value> {
    let accesses = |index: u32| model.footprint(history, index).ok().flatten().unwrap_or_default();
    let read = |index: u32| {
        let mut seen = accesses(index).into_iter().filter_map(|access| match access {
            Access::Read { place, value } if !value.is_nil() => Some((place, value)),
            _ => None,
        });
        seen.next().map(|(place, value)| (history.operation(index).ret, place, value))
    };
    let key = &history.operation(indices[0]).key;
    let failures = (history.len() as u32..).zip(history.failures()).filter(|(_, op)| op.key == *key);
    let failures = failures.map(|(index, _)| index);
    // The writes of all operations up to some call, which are looked up only once.
    let mut by_call: Vec<u32> = indices.iter().copied().chain(failures).collect();
    by_call.order_by_number(|&index| history.operation(index).call);
    let (mut by_call, mut writes) = (by_call.into_iter().peekable(), Vec::new());
    let mut is_initial = |(ret, place, value): &(i64, Value, Value)| {
        while let Some(index) = by_call.next_if(|&index| history.operation(index).call <= *ret) {
            let op = history.operation(index);
            let was_there = |old: &Value| {
                old.is_nil() || writes.iter().any(|write| matches!(write, Access::Write { value, .. } if value == old))
            };
            let is_cas = op.status != Status::Ok && history.function(index as usize) == "cas";
            if !is_cas || op.input.as_pair().is_some_and(|(old, _)| was_there(old)) {
                writes.extend(accesses(index).into_iter().filter(|access| matches!(access, Access::Write { .. })));
            }
        }
        let wrote =
            |access: &Access| matches!(access, Access::Write { place: a, value: b } if a == place && b == value);
        !writes.iter().any(wrote)
    };
    // Sorting takes less time than looking at the accesses of every operation.
    let mut by_return = indices.to_vec();
    by_return.order_by_number(|&index| history.operation(index).ret);
    let first = by_return.into_iter().filter_map(read).take(FIRST_READS).find(|read| is_initial(read));
    let Some((ret, place, value)) = first else { return Vec::new() };
    let append = history.functions().find("append");
    let earlier = indices.iter().map(|&index| history.operation(index)).filter(|op| op.call <= ret);
    let tails = earlier.filter(|op| Some(op.function) == append).filter_map(|op| op.input.as_str());
    let start =
        value.as_str().and_then(|text| before_appends(text, tails)).map(|start| (ret, place, Value::str(start)));
    [Some(value), start.filter(is_initial).map(|(.., start)| start)].into_iter().flatten().collect()
}

/// A text without the appended texts that it ends with, each of which is used once; `None` if that leaves all or nothing.
fn before_appends<'t>(whole: &'t str, tails: impl Iterator<Item = &'t str>) -> Option<&'t str> {
    let mut left: BTreeMap<&str, usize> = BTreeMap::new();
    tails.filter(|tail| !tail.is_empty()).for_each(|tail| *left.entry(tail).or_default() += 1);
    let lengths: BTreeSet<usize> = left.keys().map(|tail| tail.len()).collect();
    let mut text = whole;
    let mut strip = |text: &'t str, length: usize| {
        let (start, tail) = text.split_at_checked(text.len().checked_sub(length)?)?;
        let count = left.get_mut(tail)?;
        *count = count.checked_sub(1)?;
        Some(start)
    };
    while let Some(start) = lengths.iter().rev().find_map(|length| strip(text, *length)) {
        text = start;
    }
    (1..whole.len()).contains(&text.len()).then_some(text)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::history::{Completion, HistoryBuilder};
    use crate::models::Kv;

    #[test]
    fn what_precedes_appended_texts_may_be_the_initial_one() {
        for (seen, start) in [("ab", None), ("pab", None), ("aa", Some("a")), ("zb", Some("z"))] {
            let mut history = HistoryBuilder::new();
            for (function, input, output) in
                [("put", "p", ""), ("append", "a", ""), ("append", "b", ""), ("get", "", seen)]
            {
                let value = |text: &str| if text.is_empty() { Value::Nil } else { Value::str(text) };
                history.invoke("ann", function, Value::Nil, value(input), None).unwrap();
                history.complete("ann", function, Completion::Ok(value(output)), None).unwrap();
            }
            let guessed = first_read(&Kv::default(), &history.finish(), &[0, 1, 2, 3]);
            assert_eq!(guessed, Vec::from_iter([seen].into_iter().chain(start).map(Value::str)), "{seen}");
        }
    }
}
