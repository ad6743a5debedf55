//! Reads of a value that an earlier run left behind, and that a later transaction writes again before it aborts.
//!
//! The isolation engine finds the writer of a value without looking at times, and so reports an aborted read (G1a). Where real time
//! counts, the read can't have seen that write. An aborted transaction has no effect, so the history is judged without it.

use super::Prepared;
use super::excerpt::{excerpt, renumber};
use super::initial::from_any_start;
use crate::Query;
use crate::budget::Budget;
use crate::history::{Period, Status};
use crate::isolation::Anomaly;
use crate::key_verdicts::{Keys, Withheld};
use crate::models::Options;
use crate::properties::{PropertyEntry, TimeUse};
use crate::verdict::{Counterexample, Outcome, Verdict};

/// Each aborted transaction that is removed costs another check. If more are to blame, the verdict is unknown.
const MAX_REMOVED: usize = 16;

/// The outcome without the aborted transactions that are blamed for reads before their start.
pub(super) fn without_later_aborts(
    check: &Prepared<'_>,
    property: &'static PropertyEntry,
    mut outcome: Outcome,
    budget: &Budget,
) -> Outcome {
    if property.time == TimeUse::None || Options(&check.options).states_start() || check.history.initial().is_some() {
        return outcome;
    }

    let mut removed = Vec::new();
    while removed.len() < MAX_REMOVED
        && let Verdict::Violated(examples) = &outcome.verdict
        && let Some(aborted) = examples.iter().find_map(|example| later_abort(check, example))
    {
        removed.push(aborted);
        let Some(without) = judge_without(check, &removed, property, budget) else { break };
        outcome = without;
    }

    if let Verdict::Violated(examples) = &outcome.verdict
        && removed.len() == MAX_REMOVED
        && examples.iter().all(|example| later_abort(check, example).is_some())
    {
        let detail = "reads found values that only later, aborted transactions wrote; if the store began empty, state that \
            with the model option `initial=null`";
        return outcome.withholding(Keys::All, Withheld::Violations, detail);
    }
    outcome
}

/// The aborted writer of a G1a, if it began after the reader had returned.
fn later_abort(check: &Prepared<'_>, example: &Counterexample) -> Option<u32> {
    let is_aborted_read = example.because.iter().any(|step| step.kind == Anomaly::G1a.id());
    let is_aborted = |index: &u32| check.history.operation(*index).status == Status::Fail;
    let writer = example.operations.iter().copied().find(is_aborted).filter(|_| is_aborted_read)?;

    let mut readers = example.operations.iter().filter(|index| !is_aborted(index));
    readers.all(|&reader| check.history.operation(reader).ret < check.history.operation(writer).call).then_some(writer)
}

fn judge_without(
    check: &Prepared<'_>,
    removed: &[u32],
    property: &'static PropertyEntry,
    budget: &Budget,
) -> Option<Outcome> {
    let all = 0..(check.history.len() + check.history.failed()) as u32;
    let kept: Vec<u32> = all.filter(|index| !removed.contains(index)).collect();
    let history = excerpt(check.history, &kept, Period::default())?;

    let query = Query { model: Some(check.entry.id), options: &check.options, ..check.query.clone() };
    let rest = check.again(&history, &query).ok()?;
    let mut outcome = from_any_start(&rest, property, rest.judge(property, &*rest.model, budget));
    match &mut outcome.verdict {
        Verdict::Violated(examples) => examples.iter_mut().for_each(|example| renumber(example, &history, &kept)),
        Verdict::Unknown(_) => {}
        // Nobody wrote the value that was read.
        Verdict::Holds(_) => return None,
    }
    Some(outcome)
}
