//! Results that have two meanings. A history that holds under the documented one holds; a violation must stand under both.
//!
//! | recorded | documented meaning | other meaning |
//! |---|---|---|
//! | Porcupine's `get → nil` or `get → ""` | whichever the file shows stands for an absent key | the other one does |
//! | `put → false` | the put was refused | it stored its value, and the key was not new |
//! | `put → 0` every time | an acknowledgment | every put was refused |

use super::allowed::Allowed;
use super::guesses::{Ambiguity, Guessing, Meaning, StartOption};
use super::results::may_be_refusal;
use super::{Prepared, Query, prepare};
use crate::budget::{Budget, Shrink, Stop};
use crate::explain::brief;
use crate::history::{Status, Value};
use crate::models::{self, Options, RESULTS};
use crate::properties::{Decide, PropertyEntry};
use crate::verdict::Outcome;
use crate::vocabulary::operations::is_observation;
use std::collections::BTreeSet;

impl Ambiguity {
    /// Those that neither the history nor the query settles.
    pub fn all_in(check: &Prepared<'_>) -> Vec<Self> {
        let has_open_results = check.custom.is_none() && !states_results(check);
        let about_results = has_open_results.then(|| false_of_write(check).or_else(|| constant_result(check)));
        absent_value(check).into_iter().chain(about_results.flatten()).collect()
    }
}

/// The outcome without the violations that rest on one of two meanings.
pub(super) fn under_both_meanings(
    check: &Prepared<'_>,
    property: &'static PropertyEntry,
    mut outcome: Outcome,
    allowed: Allowed<'_>,
) -> Outcome {
    if !outcome.is_violated() || !property.has_own_search() || check.query.guessing != Guessing::All {
        return outcome;
    }

    for ambiguity in Ambiguity::all_in(check) {
        if outcome.is_violated()
            && let Some(other) = outcome_under(&ambiguity.other, check, property, &outcome.violated, allowed)
        {
            outcome = outcome.revised(|verdicts| ambiguity.weigh(verdicts, &other.verdicts()));
        }
    }
    outcome
}

/// The outcome under another meaning, as far as it takes to confirm one of the `violated` keys.
fn outcome_under(
    meaning: &Meaning,
    check: &Prepared<'_>,
    property: &'static PropertyEntry,
    violated: &[Value],
    allowed: Allowed<'_>,
) -> Option<Outcome> {
    let options = [check.query.options, &[(meaning.option.to_owned(), meaning.value.clone())]].concat();
    let budget = check.budget_of_guess();
    let query =
        Query { model: Some(check.entry.id), options: &options, shrink: Shrink::Off, budget, ..check.query.clone() };

    // Explaining the violation may have used up the time, and that must not cost the verdict.
    let unstoppable = Query { budget: Budget { stop: Stop::new(), ..query.budget.clone() }, ..query.clone() };
    let other = prepare(check.history, &unstoppable).ok()?;
    if !matches!(property.decide, Decide::EachObject(_)) || violated.len() == other.objects.len() {
        return other.check_allowing(property.id, allowed).ok();
    }

    let of_violated = other.only(violated).check_allowing(property.id, allowed).ok().filter(Outcome::is_violated);
    of_violated.or_else(|| prepare(check.history, &query).ok()?.check_allowing(property.id, allowed).ok())
}

/// What an absent key reads as, if that is only the guess of a reader.
pub(super) fn guessed_absence<'h>(check: &Prepared<'h>) -> Option<&'h Value> {
    let is_open = check.history.unstated().absent_value && Options(check.query.options).get("initial").is_none();
    if is_open && check.entry.has_option("initial") { check.history.initial() } else { None }
}

fn absent_value(check: &Prepared<'_>) -> Option<Ambiguity> {
    let guess = guessed_absence(check)?;
    let other = if guess.is_nil() { Value::str("") } else { Value::Nil };
    Some(StartOption { name: "initial", default: guess.clone(), sets_absent_value: true }.against(&other))
}

fn states_results(check: &Prepared<'_>) -> bool {
    Options(check.query.options).get(RESULTS.name).is_some_and(|value| value.as_str() != Some("auto"))
}

fn about_results(value: &str, clause: String) -> Meaning {
    Meaning { clause, option: RESULTS.name, value: Value::str(value) }
}

fn false_of_write(check: &Prepared<'_>) -> Option<Ambiguity> {
    // The `write` of a lease returns false only if it is fenced off.
    if !check.entry.has_option(RESULTS.name) {
        return None;
    }
    let mut refused = check.recorded.refused.iter().map(|&index| check.history.function(index as usize));
    let write = refused.find(|function| matches!(*function, "put" | "write"))?;
    Some(Ambiguity {
        assumed: about_results(models::REFUSED, format!("a `{write}` that returned false was refused")),
        other: about_results("ignored", "it stored its value, as where false means \"not new\"".to_owned()),
    })
}

fn constant_result(check: &Prepared<'_>) -> Option<Ambiguity> {
    let history = check.history;
    let first = *check.recorded.interpretation.unchecked.first()?;
    let (function, result) = (history.operation(first).function, &history.operation(first).output);
    let changes = history.operations().iter().filter(|op| op.function == function && op.status == Status::Ok);
    if !may_be_refusal(result) || changes.clone().any(|op| op.output != *result) {
        return None;
    }

    // A read of what such a change wrote shows that it was not refused.
    let written: BTreeSet<(&Value, &Value)> = changes.map(|op| (&op.key, &op.input)).collect();
    let mut reads = history.operations().iter().filter(|op| is_observation(history.functions().get(op.function)));
    if reads.any(|read| written.contains(&(&read.key, &read.output))) {
        return None;
    }

    let function = history.functions().get(function);
    Some(Ambiguity {
        assumed: about_results("ignored", format!("the result {} acknowledges a `{function}`", brief(result))),
        other: about_results(models::REFUSED, "it refuses one".to_owned()),
    })
}
