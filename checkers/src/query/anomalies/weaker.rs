//! The legal results under sequential consistency, the causal levels, the session guarantees and bounded staleness.
//!
//! ```text
//! ann  put x 1   put x 2   put y 1
//! bob                               get y → 1   get x → null
//! cyd  put x 3
//! ```
//!
//! Bob may read an old value of x, but none from before the write that he has seen on y. He could have read 2 or 3. So a result
//! depends on other keys, and each candidate costs a check of the whole history. That check keeps all writes and the reads of
//! the counterexample. Of the other reads it keeps those that had returned by then, unless they are wrong themselves.
//!
//! A cycle may begin at any of its operations, even at a write. So if the anomaly has no name, the reads of the counterexample
//! are tried in turn. Here, a read is any operation with a result, such as the removal from a queue.
//!
//! Most of these levels would also allow a value that is written later, but no system can return one, so it is no candidate.

use super::legal::{LegalResults, MAX_OPERATIONS, MAX_STEPS, can_judge_variants};
use super::{Candidates, MAX_COMBINATIONS, Violated, candidates, observed};
use crate::budget::Shrink;
use crate::history::{History, Value};
use crate::models::Start;
use crate::query::allowed::Allowed;
use crate::query::gaps;
use crate::query::{Prepared, Query};
use crate::verdict::{Counterexample, Verdict};
use crate::vocabulary::operations::has_no_result;
use std::cell::Cell;

/// Smaller than the limit for linearizability, because `strongest` may find a dozen levels violated.
const MAX_WEAKER_OPERATIONS: usize = MAX_OPERATIONS / 4;
/// The most trials that only find other wrong reads.
const MAX_ROUNDS: usize = 32;
/// The most operations of a counterexample that are tried. Two readers that disagree about two writes make four reads.
const MAX_READS: usize = 4;

pub(super) fn results(check: &Prepared<'_>, object: &Violated<'_>, culprit: Option<u32>) -> Option<LegalResults> {
    // All counterexamples of a verdict share the limit, since each trial reads all their keys.
    let trials = Cell::new(MAX_WEAKER_OPERATIONS / (check.history.len() * object.violations));
    let is_level = object.property.weaker.is_some() && !check.has_transactions();
    if trials.get() < 2 || !is_level || !can_judge_variants(check, 0..check.history.len() as u32) {
        return None;
    }

    let suspects = culprit.map_or_else(|| object.suspects(), |culprit| vec![culprit]);
    let has_result = |&index: &u32| object.is_ok(index) && !has_no_result(check.history.function(index as usize));
    let mut reads = suspects.into_iter().filter(has_result).take(MAX_READS);
    reads.find_map(|read| results_of(check, object, read, &trials).filter(LegalResults::are_several))
}

/// Subtracts the checks that it makes from `trials`.
fn results_of(check: &Prepared<'_>, object: &Violated<'_>, read: u32, trials: &Cell<usize>) -> Option<LegalResults> {
    // A counterexample with several keys is filed under the first one.
    let (_, indices) = check.objects.iter().find(|(_, indices)| indices.binary_search(&read).is_ok())?;
    let object = &Violated { indices, ..object.clone() };
    let candidates = old_results(check, object, read).filter(|candidates| candidates.values.len() > 1)?;

    let expected_trials = (candidates.values.len() + MAX_ROUNDS).min(trials.get());
    let steps = MAX_STEPS.checked_div((expected_trials * object.violations) as u64)?;
    let query = Query {
        model: Some(check.entry.id),
        options: &check.options,
        shrink: Shrink::Off,
        start_is_known: check.query.start_is_known || object.knows_start(),
        budget: check.query.budget.for_explanation(Some(steps), 0),
        ..check.query.clone()
    };
    let judge = |history: &History| {
        trials.set(trials.get().checked_sub(1)?);
        let variant = check.again(history, &query).ok()?;
        let outcome = variant.decide(object.property, &query.budget);
        Some(gaps::allow_for(&variant, object.property, outcome, Allowed::Retries, |outcome| outcome).verdict)
    };

    // An empty dequeue or a failed cas must keep its result, because without one it might have changed something.
    let operations = 0..check.history.len() as u32;
    let mut blind = check.history.clone();
    blind.forget_outcomes(operations.clone().filter(|&index| object.only_reads(index)));
    let cannot_change = |index: u32| object.model.only_reads(&blind, index).unwrap_or(false);

    let is_other_read = |&index: &u32| index != read && cannot_change(index) && !object.is_shown(index);
    let is_later = |&index: &u32| check.history.operation(index).ret > check.history.operation(read).ret;
    let mut context = check.history.clone();
    context.forget_outcomes(operations.filter(is_later).filter(is_other_read));

    // Beside another wrong read, no result of this one would be legal.
    for round in 1.. {
        let mut without_read = context.clone();
        without_read.forget_outcomes([read]);
        let Verdict::Violated(examples) = judge(&without_read)? else { break };

        let wrong = Vec::from_iter(examples.iter().filter_map(|example| last_of(example, is_other_read)));
        if wrong.is_empty() || round == MAX_ROUNDS {
            return None;
        }
        context.forget_outcomes(wrong);
    }

    let tried = candidates.values.len().min(trials.get()).min(MAX_COMBINATIONS);
    let is_legal = |result: &Value| Some(!judge(&context.with_results([(read, result.clone())]))?.is_violation()?);
    LegalResults::among(object, read, candidates, tried, is_legal)
}

/// The results of the changes that were called by the time the read returned, whichever of them it saw, and in any order.
fn old_results(check: &Prepared<'_>, object: &Violated<'_>, read: u32) -> Option<Candidates> {
    let has_footprint = |index: u32| matches!(object.model.footprint(check.history, index), Ok(Some(_)));
    let returns_value = matches!(check.history.function(read as usize), "read" | "get");
    if check.has_single_values() && returns_value && object.not_after(read).all(has_footprint) {
        return Some(Candidates { is_exhaustive: object.knows_start(), ..observed::written_values(object, read) });
    }

    let history = &check.history.without_order();
    let indices = &Vec::from_iter(object.indices.iter().copied().filter(|&index| !object.precedes(read, index)));
    let [recent, old] = [object, &Violated { history, indices, ..object.clone() }]
        .map(|object| candidates::of(object, check.entry.family, read, &[Start::Absent]));
    let is_exhaustive = object.knows_start() && old.as_ref().is_some_and(|old| old.is_exhaustive);

    // The candidates of linearizability are the most likely ones, so a limit must cut off the others.
    let values = [recent, old].into_iter().flatten().flat_map(|candidates| candidates.values);
    Some(Candidates { values: observed::distinct(values, MAX_COMBINATIONS + 1), is_exhaustive })
}

/// The failed operation of a counterexample if it is wanted, or else the last one that is.
fn last_of(example: &Counterexample, is_wanted: impl Fn(&u32) -> bool) -> Option<u32> {
    example.failed_at.into_iter().chain(example.operations.iter().rev().copied()).find(is_wanted)
}
