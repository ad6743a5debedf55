//! Splits objects that consist of independent objects.
//!
//! A set whose values are never all read at once consists of one object for each value: whether that value is in the
//! set. `add`, `remove` and `contains` of a value affect no other value. Linearizability is local (M. Herlihy and J.
//! Wing 1990, theorem 1): the set's history is linearizable if and only if the history of each value is. The parts are
//! small, and the general engine checks each of them.
//!
//! That theorem needs an interval order. If operations of several processes touch, the orders of the parts may together
//! contradict the processes, so only a violation carries over to the set.

use crate::history::{History, Value};
use crate::intern::HASHER;
use crate::models::{FromUnknown, Set};
use foldhash::fast::FixedState;
use hashbrown::HashMap;
use std::any::Any;

/// The operations of each independent part, in order of first appearance; `None` if the object cannot be split.
pub(crate) fn parts(model: &dyn Any, history: &History, indices: &[u32]) -> Option<Vec<Vec<u32>>> {
    // Each value starts independently of the others, also if that start is unknown.
    let plain = model.downcast_ref::<FromUnknown>().map_or(model, FromUnknown::plain);
    let set = plain.downcast_ref::<Set>()?;
    let single = |name: &str| matches!(name, "add" | "contains") || (name == "remove" && !set.grow_only);
    let known: Vec<bool> = history.functions().iter().map(single).collect();
    let mut places: HashMap<&Value, usize, FixedState> = HashMap::with_hasher(HASHER);
    let mut parts: Vec<Vec<u32>> = Vec::new();
    for &index in indices {
        let op = &history.operations()[index as usize];
        if !known[op.function as usize] {
            return None;
        }
        let place = *places.entry(&op.input).or_insert_with(|| {
            parts.push(Vec::new());
            parts.len() - 1
        });
        parts[place].push(index);
    }
    (parts.len() > 1).then_some(parts)
}
