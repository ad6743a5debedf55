//! Repeats the check of a history file from other initial values, for the rules in [`super::guesses`].
//!
//! Each model proposes the values that are legal for it; a value that stands for a lost or a failed update is not. Traces have
//! [`super::starts`] instead, except for the levels that need a number for the start of a counter.

use super::Prepared;
use super::first_reads::{FirstReads, may_start_absent};
use super::guesses::{AssumedStart, Guessing, StartCheck, StartOption, Started, weigh_starts, with_common_start};
use crate::budget::{Budget, Shrink, Stop};
use crate::history::Value;
use crate::key_verdicts::{KeyVerdicts, Keys, Whole, Withheld};
use crate::models::store::{CONTENTS, first_contents};
use crate::models::{AnyModel, Guess, KeyModels, ModelEntry, Options};
use crate::order::Sort;
use crate::properties::{Decide, PropertyEntry, linearizability};
use crate::verdict::{Cause, CauseKind, Counterexample, Outcome, Verdict};
use crate::vocabulary::is_unset;
use std::cell::RefCell;
use std::collections::BTreeMap;
use std::sync::Arc;

/// The maximum number of keys whose initial values are tried one by one.
const MAX_SEPARATE_KEYS: usize = 64;

type Verdicts = KeyVerdicts<Counterexample>;

/// Whether an option only describes the state before the first operation.
pub(super) fn is_void_in_excerpt(model: &ModelEntry, name: &str, value: &Value) -> bool {
    // `initial=""` says what a read of an absent key returns, which stays true.
    let is_absent_value = sets_absent_value(model, name) && is_unset(value) && !value.is_nil();
    let sets_state = model.options.iter().any(|option| option.name == name && option.guess.is_some());
    name == CONTENTS.name || sets_state && !is_absent_value
}

fn sets_absent_value(model: &ModelEntry, option: &str) -> bool {
    option == "initial" && matches!(model.family, "kv" | "map")
}

/// The initial values that a check may have to try.
#[doc(hidden)]
pub struct OpenStart {
    pub option: StartOption,
    guess: Guess,
}

impl OpenStart {
    /// `None` if the initial state is known.
    pub fn of(check: &Prepared<'_>) -> Option<Self> {
        let given = Options(&check.options);
        if check.query.start_is_known || check.checks_commands() && given.states_start() {
            return None;
        }

        let mut unstated = check.entry.options.iter().filter(|option| given.get(option.name).is_none());
        let option = unstated.find(|option| option.guess.is_some())?;
        let default = match option.default {
            "0" => Value::Int(0),
            "[]" => Value::list([]),
            "{}" => Value::map([]),
            _ => Value::Nil,
        };
        let sets_absent_value = sets_absent_value(check.entry, option.name);
        Some(Self { option: StartOption { name: option.name, default, sets_absent_value }, guess: option.guess? })
    }

    /// The keys that a store had, unless they are stated. Traces guess them before the first check.
    fn of_contents(check: &Prepared<'_>) -> Option<Self> {
        let is_known = check.query.start_is_known || Options(&check.options).get(CONTENTS.name).is_some();
        let option = StartOption { name: CONTENTS.name, default: Value::map([]), sets_absent_value: false };
        (check.is_store() && !check.starts_unknown() && !is_known).then_some(Self { option, guess: first_contents })
    }

    /// The initial values that the first reads of the first keys need.
    pub fn needed_values(&self, check: &Prepared<'_>) -> Vec<Value> {
        let objects = check.objects.iter().filter(|(_, indices)| !indices.is_empty()).take(MAX_SEPARATE_KEYS);
        let warm = objects.filter(|object| !check.has_single_values() || !may_start_absent(check, object));
        warm.flat_map(|(key, _)| self.proposals(check, key)).collect()
    }

    /// The values that may explain the operations on a key.
    pub fn proposals(&self, check: &Prepared<'_>, key: &Value) -> Vec<Value> {
        let indices = check.operations_on(key);
        if indices.is_empty() {
            return Vec::new();
        }

        // In `kv`, a `delete` restores `initial`, so an ordinary value would excuse reading it after its deletion. In a store, it
        // would be that of every key in a range.
        let is_for_all = self.option.name != CONTENTS.name && check.is_store();
        let mut values = (self.guess)(&*check.model, check.history, indices);
        if is_for_all || check.has_single_values() && check.has_deletes(indices) {
            values.retain(is_unset);
        }
        values
    }
}

/// The outcome if the initial state is unknown, given the one for the model's default.
pub(super) fn from_any_start(check: &Prepared<'_>, property: &'static PropertyEntry, mut outcome: Outcome) -> Outcome {
    // The isolation engine infers initial values itself.
    let is_inferred = matches!(property.decide, Decide::Transactions(_)) && check.has_transactions()
        || outcome.engines.contains_key(crate::isolation::ENGINE);
    // Totals that differ, and overdrawn accounts, are wrong from every start.
    let is_certain = is_inferred || (check.entry.id == "bank" && outcome.is_by_invariants());

    if !outcome.violated.is_empty()
        && let Some(open) = OpenStart::of_contents(check)
    {
        let restart = Restart::new(check, property, &open);
        let started = with_common_start(&restart, &open.option, &outcome.verdicts());
        outcome = outcome.with_verdicts(restart.adopt(started));
    }

    let Some(open) = OpenStart::of(check).filter(|_| !is_certain) else { return outcome };
    let restart = Restart::new(check, property, &open);
    let is_violated = !outcome.violated.is_empty();
    let verdicts = match &check.query.guessing {
        Guessing::All if is_violated => Some(restart.adopt(weigh_starts(&restart, &open.option, &outcome.verdicts()))),
        Guessing::OwnStarts if is_violated => restart.with_own_starts(&outcome.verdicts()),
        // Another partition has suggested it.
        Guessing::CommonStart(start) => {
            restart.model(start).map(|model| check.judge(property, &*model, &check.budget_of_guess()).verdicts())
        }
        Guessing::All | Guessing::OwnStarts | Guessing::Nothing => None,
    };
    match verdicts {
        Some(verdicts) => outcome.with_verdicts(verdicts),
        None => outcome,
    }
}

/// A weaker level may let a read see a later write, so it can hold from an empty store although real time rules that out.
pub(super) fn unless_valid_if_empty(
    check: &Prepared<'_>,
    property: &'static PropertyEntry,
    outcome: Outcome,
    budget: &Budget,
) -> Outcome {
    let is_weaker = property.id != linearizability::ENTRY.id && !outcome.violated.is_empty();
    let Some(keys) = check.model.as_any().downcast_ref::<KeyModels>().filter(|_| is_weaker) else { return outcome };

    let empty = KeyModels { shared: keys.shared.clone(), own: check.commands().models(true) };
    let model: &dyn AnyModel = if empty.own.is_empty() { &*keys.shared } else { &empty };
    let if_empty = check.judge_with(property, model, Shrink::Off, budget);
    if if_empty.violated.is_empty() { if_empty } else { outcome }
}

/// The check of one property on one machine, from other starts.
struct Restart<'c, 'h> {
    check: &'c Prepared<'h>,
    property: &'static PropertyEntry,
    open: &'c OpenStart,
    /// By key: the model that [`StartCheck::with_own_starts`] has assumed.
    own_starts: RefCell<BTreeMap<Value, Arc<dyn AnyModel>>>,
}

impl StartCheck for Restart<'_, '_> {
    type Example = Counterexample;

    fn proposed_starts(&self, key: &Value) -> Vec<Value> {
        self.open.proposals(self.check, key)
    }

    fn with_start(&self, start: &Value, key: &Value) -> Option<Verdicts> {
        let (model, budget) = (self.model(start)?, self.check.budget_of_guess());
        let other = self.check.judge_with(self.property, &*model, Shrink::Off, &budget);

        let is_stopped = matches!(other.verdict, Verdict::Unknown(_)) && budget.stop.raised().is_some();
        (!is_stopped || !self.stays_violated(&*model, key, &budget)).then(|| other.verdicts())
    }

    fn with_own_starts(&self, first: &Verdicts) -> Option<Verdicts> {
        let check = self.check;
        if check.has_single_values() {
            return self.with_resolved_starts(first);
        }

        // The store may not have been emptied.
        let has_several_keys =
            check.query.guessing == Guessing::OwnStarts || check.objects.len() > 1 && !check.is_store();
        let may_differ = || has_several_keys && (self.is_local() || self.linearizability_needs_own_starts());
        (check.history.begins_late() || may_differ()).then(|| self.with_guessed_starts(first))
    }

    fn blamed_return(&self, example: &Counterexample) -> Option<i64> {
        example.failed_at.map(|failed| self.check.history.operation(failed).ret)
    }

    fn minimized(&self, start: &Value, verdicts: Verdicts) -> Verdicts {
        let model = self.model(start).filter(|_| self.check.query.shrink != Shrink::Off);
        let again = model.map(|model| self.check.judge(self.property, &*model, &self.check.budget_of_guess()));
        // The check may have been stopped meanwhile.
        again.filter(|again| again.violated == verdicts.violated_keys()).map_or(verdicts, |again| again.verdicts())
    }

    fn stopped(&self) -> Option<CauseKind> {
        self.check.query.budget.stop.raised()
    }
}

impl<'c, 'h> Restart<'c, 'h> {
    fn new(check: &'c Prepared<'h>, property: &'static PropertyEntry, open: &'c OpenStart) -> Self {
        Self { check, property, open, own_starts: RefCell::default() }
    }

    fn model(&self, start: &Value) -> Option<Arc<dyn AnyModel>> {
        self.check.starting_with(self.open.option.name, start)
    }

    /// Whether the property is decided key by key.
    fn is_local(&self) -> bool {
        matches!(self.property.decide, Decide::EachObject(_))
    }

    /// Lets replays begin as the verdict on linearizability does.
    fn adopt(&self, started: Started<Counterexample>) -> Verdicts {
        if self.property.id == linearizability::ENTRY.id {
            let starts = match &started.start {
                AssumedStart::Default => BTreeMap::new(),
                AssumedStart::OfEachKey => self.own_starts.take(),
                AssumedStart::Common(start) => match self.model(start) {
                    Some(model) => self.check.keys().map(|key| (key.clone(), model.clone())).collect(),
                    None => BTreeMap::new(),
                },
            };
            self.check.starts.revised().extend(starts);
        }
        started.verdicts
    }

    /// Whether a key is violated for another initial value too, although the check was stopped. Explaining the violation may
    /// have used up the time, and that must not cost the verdict. So only steps and memory limit this check.
    fn stays_violated(&self, model: &dyn AnyModel, key: &Value, budget: &Budget) -> bool {
        let budget = Budget { stop: Stop::new(), ..budget.for_explanation(budget.steps, 0) };
        let judge = |check: &Prepared<'_>| check.judge_with(self.property, model, Shrink::Off, &budget);
        let outcome = if self.is_local() { judge(&self.check.only([key])) } else { judge(self.check) };
        outcome.violated.contains(key)
    }

    /// Whether the keys began with different values, as far as linearizability tells: it can be checked key by key.
    fn linearizability_needs_own_starts(&self) -> bool {
        let check = self.check;
        if check.keys().take(MAX_SEPARATE_KEYS).all(|key| self.proposed_starts(key).is_empty()) {
            return false;
        }

        let restart = Restart::new(check, &linearizability::ENTRY, self.open);
        let first = check.judge_with(restart.property, &*check.model, Shrink::Off, &check.budget_of_guess()).verdicts();
        let common = with_common_start(&restart, &self.open.option, &first);
        common.verdicts.violated_keys() != restart.with_guessed_starts(&first).violated_keys()
    }

    /// The verdicts for keys or registers, whose first reads resolve their starts. `None` if all of them start absent.
    fn with_resolved_starts(&self, first: &Verdicts) -> Option<Verdicts> {
        let check = self.check;
        let violated = first.violated_keys();
        let is_local = self.is_local() && !check.history.has_concurrent_ties();
        // Explaining the violation may have used up the time, and that must not cost the verdict.
        let budget = Budget { stop: Stop::new(), ..check.budget_of_guess() };

        let is_wanted = |key: &Value| !is_local || violated.binary_search(key).is_ok();
        let (first_reads, starts) = FirstReads::resolve(check, &is_wanted, &budget);
        if starts.is_empty() {
            return None;
        }

        let warm = check.only(check.keys().filter(|key| !is_local || starts.contains_key(key)));
        let model = KeyModels { shared: check.model.clone(), own: starts.clone() };
        let mut examples = warm.judge(self.property, &model, &budget).verdicts().violations().to_vec();
        let is_undecided = |&index: &u32| first_reads.is_undecided(&check.history.operation(index).key);
        examples.retain(|example| !example.operations.iter().any(is_undecided));
        for example in &mut examples {
            first_reads.add_premise(check, self.property.id, example);
        }

        let is_cold = |example: &&Counterexample| is_local && !starts.contains_key(&example.partition);
        examples.extend(first.violations().iter().filter(is_cold).cloned());
        examples.order_by(|one, other| one.partition.cmp(&other.partition));

        self.own_starts.replace(starts);
        Some(self.remaining(first, examples))
    }

    /// The verdicts if each key began with the value that its own first results suggest.
    fn with_guessed_starts(&self, first: &Verdicts) -> Verdicts {
        let mut examples = Vec::new();
        for (number, example) in first.violations().iter().enumerate() {
            let key = &example.partition;
            if self.is_local() {
                let alone = self.check.only([key]);
                let own = KeyVerdicts::new(vec![example.clone()], [], Whole::Holds);
                let started =
                    with_common_start(&Restart::new(&alone, self.property, self.open), &self.open.option, &own);
                if let AssumedStart::Common(start) = &started.start {
                    self.own_starts.borrow_mut().extend(self.model(start).map(|model| (key.clone(), model)));
                }
                examples.extend(started.verdicts.violations().first().cloned());
                continue;
            }

            // A property of all keys together does not decompose, so each try costs a whole check.
            let explains = |start: &Value| {
                *start != self.open.option.default
                    && self.with_start(start, key).is_some_and(|other| !other.violated_keys().contains(key))
            };
            if number < MAX_SEPARATE_KEYS && !self.proposed_starts(key).iter().any(explains) {
                examples.push(example.clone());
            }
        }
        self.remaining(first, examples)
    }

    /// The verdicts with the counterexamples that no start explains. A key that is valid only from a start of its own is unknown.
    fn remaining(&self, first: &Verdicts, examples: Vec<Counterexample>) -> Verdicts {
        let advice = match self.check.history.begins_late() {
            true => "when the traces began",
            false if self.check.entry.has_option(CONTENTS.name) => {
                "if the store was not emptied; state them with the model option `contents`, or `contents={}` if it was"
            }
            false => "if the store was not emptied",
        };
        let detail = format!("the initial values are not recorded; the keys may have had different ones {advice}");

        let mut verdicts = KeyVerdicts::new(examples, first.undecided_keys().iter().cloned(), Whole::Holds);
        let standing = verdicts.violated_keys();
        let mut explained = first.violated_keys();
        explained.retain(|key| standing.binary_search(key).is_err());
        if !explained.is_empty() {
            verdicts.withhold(Keys::Only(&explained), Withheld::Passes, Cause::missing_data(detail));
        }
        verdicts
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::history::History;
    use crate::{Query, models, prepare};

    #[test]
    fn a_hint_names_the_documented_default_of_each_model() {
        let history = History::default();
        for model in models::all() {
            let query = Query { model: Some(model.id), ..Query::default() };
            let Some(open) = OpenStart::of(&prepare(&history, &query).unwrap()) else { continue };
            let documented = model.options.iter().find(|option| option.name == open.option.name).unwrap();
            assert_eq!(open.option.default.to_string(), documented.default, "{}", model.id);
        }
    }
}
