//! Rechecks the counterexample of a set from an unknown state, one member at a time.
//!
//! The changes that a counterexample omits may have happened or not, so a search of the whole set tries all their subsets. But
//! a read of the set also says whether it contains one member, and only the changes of that member bear on that.

use crate::budget::Budget;
use crate::history::{History, Status, Value};
use crate::models::AnyModel;
use crate::properties::linearizability;
use crate::verdict::Counterexample;
use std::collections::BTreeSet;

/// Each member costs a pass over the operations of the set.
const MAX_MEMBERS: usize = 8;

/// Like [`linearizability::lacks_order`] for the model of a set.
pub(super) fn lacks_order(
    model: &dyn AnyModel,
    history: &History,
    indices: &[u32],
    example: &Counterexample,
    budget: &Budget,
) -> bool {
    let is_contradictory = |member: &Value| {
        let about = |&index: &u32| match history.function(index as usize) {
            "read" => example.operations.contains(&index),
            _ => history.operation(index).input == *member,
        };
        let kept = Vec::from_iter(indices.iter().copied().filter(about));
        let projection = history.part(&kept).with_reads_of_member(member);

        let all = Vec::from_iter(0..kept.len() as u32);
        let shown = all.iter().copied().filter(|&at| example.operations.contains(&kept[at as usize]));
        let example = Counterexample { operations: shown.collect(), ..Counterexample::default() };
        linearizability::lacks_order(model, &projection, &all, &example, budget)
    };

    // A contradiction may also need several members, such as two reads that each lack what the other has.
    disputed_members(history, example).into_iter().take(MAX_MEMBERS).any(is_contradictory)
        || linearizability::lacks_order(model, history, indices, example, &budget.at_most(super::recheck::STEPS))
}

/// The members that the operations of a counterexample name, and then those that only some of its reads have.
fn disputed_members<'h>(history: &'h History, example: &Counterexample) -> Vec<&'h Value> {
    let (mut named, mut reads) = (BTreeSet::new(), Vec::new());
    for &index in &example.operations {
        let operation = history.operation(index);
        if history.function(index as usize) != "read" {
            named.insert(&operation.input);
        } else if operation.status == Status::Ok {
            reads.push(BTreeSet::from_iter(operation.output.as_list().unwrap_or_default()));
        }
    }

    let seen: BTreeSet<&Value> = reads.iter().flatten().copied().collect();
    let is_disputed = |member: &&Value| !named.contains(member) && reads.iter().any(|read| !read.contains(member));
    named.iter().copied().chain(seen.into_iter().filter(is_disputed)).collect()
}
