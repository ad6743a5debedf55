//! Linearizability of all keys together.
//!
//! Herlihy and Wing's locality theorem needs an interval order, which ties of several processes break:
//!
//! ```text
//! a: put x 1 [1, 2]   get y → null [2, 3]
//! b: put y 2 [1, 2]   get x → null [2, 3]
//! ```
//!
//! Each key alone is linearizable, with its `get` first at time 2, but no order keeps both processes' own. So keys that ties
//! connect need more. The order of the lines gives all keys the same intervals, for which the theorem holds. Failing that,
//! their linearizations are [merged](super::merge), and failing that, the keys are searched as [one object](super::joint).

use super::merge::{merge, tied_groups};
use super::verify::{OrderFlaw, Validator};
use super::{Partition, joint};
use crate::budget::{Budget, Shrink};
use crate::properties::{Object, Subject};
use crate::verdict::{Cause, CauseKind, Measure, Verdict, Witness};
use rayon::prelude::*;

/// The name of the measure of a verdict that holds for each key, while some keys are undecided together.
#[doc(hidden)]
pub const PER_KEY: &str = "per-key";

/// The steps of each search after all keys were found linearizable, in any case and for each operation, unless the
/// budget has a limit of its own.
const STEPS: u64 = 1 << 23;
const STEPS_PER_OPERATION: u64 = 1 << 9;

/// Whether a verdict holds only for each key separately.
pub(crate) fn is_per_key(verdict: &Verdict) -> bool {
    matches!(verdict, Verdict::Holds(witness) if witness.measures.iter().any(|measure| measure.name == PER_KEY))
}

/// The verdict on each object as a part of the whole history. `separately` gives those on each object alone.
pub(crate) fn decide_together(
    subject: &Subject<'_>,
    budget: &Budget,
    separately: impl FnOnce() -> Vec<Verdict>,
) -> Vec<Verdict> {
    if subject.objects.len() < 2 || !subject.history.has_concurrent_ties() {
        return separately();
    }
    let proposed = subject.objects.par_iter().map(|object| {
        let partition = Partition::new(subject, object);
        witness(partition.propose(&budget.at_most(partition.first_turn()))).ok().map(Verdict::Holds)
    });
    if let Some(verdicts) = proposed.collect() {
        return verdicts;
    }

    let mut verdicts = separately();
    if !verdicts.iter().all(|verdict| matches!(verdict, Verdict::Holds(_))) {
        return verdicts;
    }

    let mut undecided = 0;
    for members in tied_groups(subject.history, subject.objects) {
        let group = Group::new(subject, &members);
        let budget = budget.at_most(budget.steps.unwrap_or(group.steps()));
        if group.proposed(false, &budget).is_some() {
            continue;
        }

        let known = members.iter().map(|&member| match &verdicts[member] {
            Verdict::Holds(witness) if !witness.order.is_empty() => Some(witness.order.clone()),
            _ => None,
        });
        match group.linearize(known.collect(), &budget) {
            Ok(_) => {}
            Err(Verdict::Violated(found)) => {
                let blamed = subject.objects.partition_point(|(key, _)| *key < found[0].partition);
                verdicts[blamed] = Verdict::Violated(found);
            }
            Err(_) => undecided += members.len() as i64,
        }
    }
    if let Verdict::Holds(first) = &mut verdicts[0] {
        first.measures.extend((undecided > 0).then_some(Measure { name: PER_KEY, value: undecided, unit: "keys" }));
    }
    verdicts
}

/// A validated linearization of the whole history.
///
/// # Errors
/// The verdict instead: violated or unknown.
pub(crate) fn linearize(subject: &Subject<'_>, budget: &Budget) -> Result<Vec<u32>, Verdict> {
    let order = merge(subject.history, &linearize_objects(subject, budget)?).unwrap_or_default();
    let all: Vec<&[u32]> = subject.objects.iter().map(|(_, indices)| &indices[..]).collect();
    Validator::new(subject.history, subject.model, &budget.stop).validate(&all, &order).map_err(rejected)?;
    Ok(order)
}

/// A validated linearization of each object, such that they can be merged into one of the whole history.
///
/// # Errors
/// The verdict instead: violated or unknown.
pub(crate) fn linearize_objects(subject: &Subject<'_>, budget: &Budget) -> Result<Vec<Vec<u32>>, Verdict> {
    let validator = Validator::new(subject.history, subject.model, &budget.stop);
    let mut orders = Vec::new();
    let mut is_tied = vec![false; subject.objects.len()];
    for members in tied_groups(subject.history, subject.objects) {
        let group = Group::new(subject, &members);
        let order = group.linearize(group.proposed(true, budget), budget)?;

        // How a group interleaves its objects may contradict ties with other objects.
        orders.extend(validator.split(&group.indices(), &order).map_err(rejected)?);
        members.into_iter().for_each(|member| is_tied[member] = true);
    }

    let others: Vec<usize> = (0..is_tied.len()).filter(|&object| !is_tied[object]).collect();
    orders.extend(Group::new(subject, &others).orders(true, |partition| partition.decide_in_turns(budget))?);
    Ok(orders)
}

fn witness(verdict: Verdict) -> Result<Witness, Verdict> {
    if let Verdict::Holds(witness) = verdict { Ok(witness) } else { Err(verdict) }
}

/// The verdict if the validator does not accept the order that was found.
pub(super) fn rejected(flaw: OrderFlaw) -> Verdict {
    debug_assert!(matches!(flaw, OrderFlaw::Undecided(_)), "a method found an invalid order: {flaw}");
    let kind = if let OrderFlaw::Undecided(kind) = flaw { kind } else { CauseKind::Unsupported };
    Verdict::Unknown(Cause { kind, detail: format!("the order that was found is not validated: {flaw}") })
}

/// Some objects of a history.
struct Group<'a> {
    subject: &'a Subject<'a>,
    objects: Vec<&'a Object>,
}

impl<'a> Group<'a> {
    fn new(subject: &'a Subject<'a>, members: &[usize]) -> Self {
        Self { subject, objects: members.iter().map(|&member| &subject.objects[member]).collect() }
    }

    fn indices(&self) -> Vec<&'a [u32]> {
        self.objects.iter().map(|(_, indices)| &indices[..]).collect()
    }

    fn steps(&self) -> u64 {
        STEPS + STEPS_PER_OPERATION * self.objects.iter().map(|(_, indices)| indices.len() as u64).sum::<u64>()
    }

    /// What a method finds for each object. One runs after the other, because each may use all memory.
    fn orders(&self, needs_order: bool, method: impl Fn(Partition<'_>) -> Verdict) -> Result<Vec<Vec<u32>>, Verdict> {
        let partitions = self.objects.iter().map(|object| Partition::new(self.subject, object));
        partitions.map(|it| Ok(witness(method(Partition { needs_order, shrink: Shrink::Off, ..it }))?.order)).collect()
    }

    /// The order of each object if the lines break the ties. They can always be merged.
    fn proposed(&self, needs_order: bool, budget: &Budget) -> Option<Vec<Vec<u32>>> {
        let short = budget.at_most(self.steps());
        self.orders(needs_order, |partition| partition.propose(&short)).ok()
    }

    /// A validated linearization of the objects together. Each has its own, which may be `known`.
    fn linearize(&self, known: Option<Vec<Vec<u32>>>, budget: &Budget) -> Result<Vec<u32>, Verdict> {
        let Subject { history, model, .. } = *self.subject;
        let short = budget.at_most(self.steps());
        let orders = known.or_else(|| self.orders(true, |partition| partition.decide_in_turns(&short)).ok());
        let order = match orders.and_then(|orders| merge(history, &orders)) {
            Some(merged) => merged,
            None => joint::search(self.subject, &self.objects, budget)?,
        };

        Validator::new(history, model, &budget.stop).validate(&self.indices(), &order).map_err(rejected)?;
        Ok(order)
    }
}
