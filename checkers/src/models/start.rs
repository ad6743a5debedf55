//! Infers the initial state of an object from its first reads.
//!
//! Many histories do not state it. A first read of a value that was never written is a violation only if the initial
//! state is known to be different. The checker tests whether one of the inferred values explains the history.

use super::{Access, AnyModel};
use crate::history::{History, Operation, Status, Value};

/// Infers the value of an option from the operations of one object.
pub type Guess = fn(&dyn AnyModel, &History, &[u32]) -> Vec<Value>;

/// The operations whose function has this name and whose output is known, in order of their calls.
pub(super) fn answered<'h>(history: &'h History, indices: &[u32], name: &str) -> Vec<&'h Operation> {
    let function = history.functions().find(name);
    let ops = indices.iter().map(|&index| history.operation(index));
    let mut found: Vec<_> = ops.filter(|op| Some(op.function) == function && op.status == Status::Ok).collect();
    found.sort_by_key(|op| op.call);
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
    by_call.sort_by_key(|&index| history.operation(index).call);
    let (mut by_call, mut writes, mut tails) = (by_call.into_iter().peekable(), Vec::new(), Vec::new());
    let append = history.functions().find("append");
    let mut is_initial = |(ret, place, value): &(i64, Value, Value)| {
        while let Some(index) = by_call.next_if(|&index| history.operation(index).call <= *ret) {
            let op = history.operation(index);
            tails.extend(op.input.as_str().filter(|tail| Some(op.function) == append && !tail.is_empty()));
            let was_there = |old: &Value| {
                old.is_nil() || writes.iter().any(|write| matches!(write, Access::Write { value, .. } if value == old))
            };
            let is_cas = op.status != Status::Ok && history.function(index as usize) == "cas";
            if !is_cas || op.input.as_pair().is_some_and(|(old, _)| was_there(old)) {
                writes.extend(accesses(index).into_iter().filter(|access| matches!(access, Access::Write { .. })));
            }
        }
        let is_written = |value: &Value| {
            writes
                .iter()
                .any(|access| matches!(access, Access::Write { place: a, value: b } if a == place && b == value))
        };
        let is_made = |start: &str| start.is_empty() || is_written(&Value::str(start));
        !is_written(value) && !value.as_str().and_then(|text| before_appends(text, &tails)).is_some_and(is_made)
    };
    // Sorting takes less time than looking at the accesses of every operation.
    let mut by_return = indices.to_vec();
    by_return.sort_by_key(|&index| history.operation(index).ret);
    let first = by_return.into_iter().filter_map(read).take(FIRST_READS).find(|read| is_initial(read));
    first.map(|(_, _, value)| value).into_iter().collect()
}

/// A text without the appended texts that it ends with, each of which is used once; `None` if it ends with none.
fn before_appends<'t>(whole: &'t str, tails: &[&str]) -> Option<&'t str> {
    let (mut text, mut left) = (whole, tails.to_vec());
    while let Some(at) = left.iter().rposition(|tail| text.ends_with(tail)) {
        text = &text[..text.len() - left.remove(at).len()];
    }
    (text.len() < whole.len()).then_some(text)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::history::{Completion, HistoryBuilder};
    use crate::models::Kv;

    #[test]
    fn a_text_that_appends_made_is_not_taken_for_the_initial_one() {
        for (seen, is_initial) in [("ab", false), ("pab", false), ("aa", true), ("zb", true)] {
            let mut history = HistoryBuilder::new();
            for (function, input, output) in
                [("put", "p", ""), ("append", "a", ""), ("append", "b", ""), ("get", "", seen)]
            {
                let value = |text: &str| if text.is_empty() { Value::Nil } else { Value::str(text) };
                history.invoke("ann", function, Value::Nil, value(input), None).unwrap();
                history.complete("ann", function, Completion::Ok(value(output)), None).unwrap();
            }
            let guessed = first_read(&Kv::default(), &history.finish(), &[0, 1, 2, 3]);
            assert_eq!(guessed, Vec::from_iter(is_initial.then(|| Value::str(seen))), "{seen}");
        }
    }
}
