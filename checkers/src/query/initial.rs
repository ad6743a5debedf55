//! Initial values that were not recorded.
//!
//! A read of a value that nobody wrote may have seen what was there before the recording began. So a violation is only
//! excused, as unknown, if an initial value explains its key. Each model proposes the values that are legal
//! for it; a value that stands for a lost or a failed update is not. Traces have [`super::starts`] instead, except for
//! the levels that need a number for the start of a counter.

use super::Prepared;
use super::rounds::AFTER_VIOLATION;
use crate::budget::{Budget, Shrink, Stop};
use crate::history::Value;
use crate::models::store::{CONTENTS, first_contents};
use crate::models::{AnyModel, Guess, KeyModels, ModelEntry, Options};
use crate::order::Sort;
use crate::properties::{self, Decide, PropertyEntry};
use crate::verdict::{Because, Cause, CauseKind, Counterexample, Outcome, Verdict};
use crate::vocabulary::is_unset;
use std::collections::BTreeMap;
use std::sync::Arc;

/// The maximum number of keys whose initial values are tried one by one.
const MAX_SEPARATE_KEYS: usize = 64;

/// The name of the model option that sets the initial state, and how to guess its value.
type StartOption = (&'static str, Guess);

/// An outcome, with the starts that it assumes for some keys.
struct Started {
    outcome: Outcome,
    starts: BTreeMap<Value, Arc<dyn AnyModel>>,
}

impl From<Outcome> for Started {
    fn from(outcome: Outcome) -> Self {
        Self { outcome, starts: BTreeMap::new() }
    }
}

/// Whether an option only describes the state before the first operation.
pub(super) fn is_void_in_excerpt(model: &ModelEntry, name: &str, value: &Value) -> bool {
    // `initial=""` says what a read of an absent key returns, which stays true.
    let is_absent_value =
        name == "initial" && is_unset(value) && !value.is_nil() && matches!(model.family, "kv" | "map");
    let sets_state = model.options.iter().any(|option| option.name == name && option.guess.is_some());
    name == CONTENTS.name || sets_state && !is_absent_value
}

impl Prepared<'_> {
    /// The initial values that the first reads of the keys suggest, if the initial state is not known.
    pub fn initial_values(&self) -> Vec<Value> {
        let Some((_, guess)) = self.unstated() else { return Vec::new() };
        let objects = self.objects.iter().filter(|(_, indices)| !indices.is_empty()).take(MAX_SEPARATE_KEYS);
        let objects = objects.filter(|object| !self.has_single_values() || !self.may_start_absent(object));
        objects.flat_map(|(_, indices)| self.proposals(guess, indices)).collect()
    }

    /// The values of an option that may explain the operations of one object.
    fn proposals(&self, guess: Guess, indices: &[u32]) -> Vec<Value> {
        let mut values = guess(&*self.model, self.history, indices);
        // In `kv`, a `delete` restores `initial`, so an ordinary value would excuse reading it after its deletion.
        if self.has_single_values() && self.has_deletes(indices) {
            values.retain(is_unset);
        }
        values
    }

    /// The outcome if the initial state is unknown, given the one for the model's default.
    pub(super) fn with_another_start(&self, property: &'static PropertyEntry, outcome: Outcome) -> Outcome {
        let outcome = self.unless_absence_differs(property, outcome);
        // The isolation engine infers initial values itself.
        let is_inferred = matches!(property.decide, Decide::Transactions(_)) && self.has_transactions()
            || outcome.engines.contains_key(crate::isolation::ENGINE);
        // Totals that differ, and overdrawn accounts, are wrong from every start.
        let is_certain = is_inferred || (self.entry.id == "bank" && outcome.is_by_invariants());
        let is_open = self.is_store()
            && !self.starts_unknown()
            && !self.query.start_is_known
            && Options(&self.options).get(CONTENTS.name).is_none();
        let started = match is_open && !outcome.violated.is_empty() {
            true => self.with_one_start(property, (CONTENTS.name, first_contents), outcome),
            false => outcome.into(),
        };
        let outcome = self.adopt(property, started);

        match self.unstated().filter(|_| !is_certain && !outcome.violated.is_empty()) {
            Some(option) => self.adopt(property, self.with_best_starts(property, option, outcome)),
            None => outcome,
        }
    }

    /// Lets replays begin as the verdict on linearizability does.
    fn adopt(&self, property: &PropertyEntry, Started { outcome, starts }: Started) -> Outcome {
        if property.id == properties::linearizability::ENTRY.id {
            self.starts.revised().extend(starts);
        }
        outcome
    }

    /// One start for all keys or one for each, whichever explains more. `outcome` is a violation.
    fn with_best_starts(&self, property: &'static PropertyEntry, option: StartOption, outcome: Outcome) -> Started {
        let with_one = self.with_one_start(property, option, outcome.clone());
        if with_one.outcome.violated.is_empty() {
            return with_one;
        }
        if self.has_single_values() {
            let separate = self.with_resolved_starts(property, outcome);
            let is_better = separate.outcome.violated.len() < with_one.outcome.violated.len()
                || self.gets_further_in_a_key(&separate.outcome, &with_one.outcome);
            return if is_better { separate } else { with_one };
        }
        if self.history.begins_late() {
            return self.with_separate_starts(property, option, outcome);
        }

        // The store may not have been emptied. One value for all keys leaves none undecided, so it wins unless it explains less.
        let is_local = matches!(property.decide, Decide::EachObject(_));
        if self.is_store() || self.objects.len() < 2 || !is_local && !self.needs_separate_starts(option) {
            return with_one;
        }
        let separate = self.with_separate_starts(property, option, outcome);
        if separate.outcome.violated == with_one.outcome.violated { with_one } else { separate }
    }

    /// What an absent key reads as, if that is only the guess of a reader.
    pub(super) fn guessed_absence(&self) -> Option<&Value> {
        let is_open = self.history.unstated().absent_value && Options(self.query.options).get("initial").is_none();
        if is_open && self.entry.has_option("initial") { self.history.initial() } else { None }
    }

    /// A violation must stand whether an absent key reads as null or as `""`, unless that is stated.
    fn unless_absence_differs(&self, property: &'static PropertyEntry, outcome: Outcome) -> Outcome {
        let Some(guess) = self.guessed_absence() else { return outcome };
        if outcome.violated.is_empty() {
            return outcome;
        }
        let other = if guess.is_nil() { Value::str("") } else { Value::Nil };
        let Some(model) = self.starting_with("initial", &other) else { return outcome };

        // Explaining the violation may have used up the time, and that must not cost the verdict.
        let budget = Budget { stop: Stop::new(), ..self.budget_of_guess() };
        let violated_in = |part: &Prepared<'_>| part.judge_with(property, &*model, Shrink::Off, &budget).violated;
        let certain = match property.decide {
            Decide::EachObject(_) => violated_in(&self.only(&outcome.violated)),
            _ => Vec::new(),
        };
        // All keys of a store share the value, so it is also a violation if each of the two fails on another key.
        if certain.is_empty() && !violated_in(self).is_empty() {
            return outcome;
        }

        let mut excused = outcome.violated.clone();
        excused.retain(|key| certain.binary_search(key).is_err());
        let detail = format!(
            "violated if an absent key reads as {guess}, but no violation is known if it reads as {other}: state it with \
             the model option `initial={guess}` or `initial={other}`"
        );
        outcome.excusing(&excused, &detail)
    }

    /// Whether the keys began with different values, as far as linearizability tells: it can be checked key by key.
    fn needs_separate_starts(&self, option: StartOption) -> bool {
        if self.initial_values().is_empty() {
            return false;
        }
        let property = properties::find("linearizable").expect("it is in the registry");
        let budget = Budget { steps: Some(AFTER_VIOLATION), ..self.query.budget.clone() };
        let outcome = self.judge_with(property, &*self.model, Shrink::Off, &budget);

        !outcome.violated.is_empty()
            && self.with_one_start(property, option, outcome.clone()).outcome.violated
                != self.with_separate_starts(property, option, outcome).outcome.violated
    }

    /// The outcome for the initial value, common to all keys, that explains most. `outcome` is a violation.
    fn with_one_start(&self, property: &'static PropertyEntry, option: StartOption, outcome: Outcome) -> Started {
        let (name, first_key) = (option.0, outcome.violated[0].clone());
        let mut best = (None, outcome);
        for (start, other) in self.with_guesses(property, option, &first_key) {
            if other.violated.is_empty() {
                let none = if other.unknown.is_empty() { "nothing is violated" } else { "no violation is known" };
                let detail = format!(
                    "the initial value is not recorded; if it was {start}, {none}: state it with the model option \
                     `{name}={start}`"
                );
                let stopped = self.query.budget.stop.raised().filter(|_| !other.unknown.is_empty());
                let kind = stopped.unwrap_or(CauseKind::MissingData);
                return Outcome { verdict: Verdict::Unknown(Cause { kind, detail }), ..other }.into();
            }
            if !self.explains_more(&other, &best.1) {
                continue;
            }
            // Minimizing may blame an earlier operation.
            let other = self.minimized(property, name, &start, other);
            if self.explains_more(&other, &best.1) {
                best = (Some(start), other);
            }
        }
        match best {
            (Some(start), outcome) => {
                let premise =
                    format!("the initial value is not recorded; {start} explains the first reads, but not this");
                let starts = self.starting_with(name, &start).into_iter();
                let starts = starts.flat_map(|model| self.keys().map(move |key| (key.clone(), model.clone())));
                Started { outcome: outcome.premised("initial-value", &premise), starts: starts.collect() }
            }
            (None, outcome) => outcome.into(),
        }
    }

    /// The option that sets the initial state, and how to guess it, unless that state is known.
    fn unstated(&self) -> Option<StartOption> {
        if self.checks_commands() && Options(&self.options).states_start() {
            return None;
        }
        let unstated = self.entry.options.iter().filter(|option| Options(&self.options).get(option.name).is_none());
        unstated.filter(|_| !self.query.start_is_known).find_map(|option| Some((option.name, option.guess?)))
    }

    /// The outcome for each other initial value that the first reads of a violated key suggest, not minimized.
    fn with_guesses(
        &self,
        property: &'static PropertyEntry,
        (name, guess): StartOption,
        key: &Value,
    ) -> impl Iterator<Item = (Value, Outcome)> {
        let object = self.objects.iter().find(|object| object.0 == *key && !object.1.is_empty());
        let starts = object.map(|(_, indices)| self.proposals(guess, indices)).unwrap_or_default();
        let budget = self.budget_of_guess();
        let default = self.entry.options.iter().find(|option| option.name == name).map(|option| option.default);
        // Any other value would be that of every key in a range.
        let is_for_all = name != CONTENTS.name && self.is_store();
        let starts = starts.into_iter().filter(move |start| !is_for_all || is_unset(start));
        starts.filter(move |start| Some(&*start.to_string()) != default).filter_map(move |start| {
            let model = self.starting_with(name, &start)?;
            let other = self.judge_with(property, &*model, Shrink::Off, &budget);
            let is_stopped = matches!(other.verdict, Verdict::Unknown(_)) && budget.stop.raised().is_some();
            (!is_stopped || !self.stays_violated(property, &*model, key, &budget)).then_some((start, other))
        })
    }

    /// A violation is already known, so hard objects must not delay the result.
    pub(super) fn budget_of_guess(&self) -> Budget {
        let steps = self.query.budget.steps.map_or(AFTER_VIOLATION, |steps| steps.min(AFTER_VIOLATION));
        Budget { steps: Some(steps), ..self.query.budget.clone() }
    }

    /// The outcome of a guess with the counterexamples that the query asks for, unless the check is stopped first.
    fn minimized(&self, property: &'static PropertyEntry, name: &str, start: &Value, outcome: Outcome) -> Outcome {
        let model = self.starting_with(name, start).filter(|_| self.query.shrink != Shrink::Off);
        let again = model.map(|model| self.judge(property, &*model, &self.budget_of_guess()));
        again.filter(|again| again.violated == outcome.violated).unwrap_or(outcome)
    }

    /// Whether a key is violated for another initial value too, although the check was stopped. Explaining the violation may
    /// have used up the time, and that must not cost the verdict. So only steps and memory limit this check.
    fn stays_violated(
        &self,
        property: &'static PropertyEntry,
        model: &dyn AnyModel,
        key: &Value,
        budget: &Budget,
    ) -> bool {
        let budget = Budget { stop: Stop::new(), ..budget.for_explanation(budget.steps, 0) };
        let outcome = match property.decide {
            Decide::EachObject(_) => self.only([key]).judge_with(property, model, Shrink::Off, &budget),
            _ => self.judge_with(property, model, Shrink::Off, &budget),
        };
        outcome.violated.contains(key)
    }

    /// Whether one outcome has fewer violated keys than another one, or gets further in the first of them. The read that
    /// merely saw the initial value must not be blamed for a later violation.
    fn explains_more(&self, one: &Outcome, other: &Outcome) -> bool {
        let reach = |outcome: &Outcome| match &outcome.verdict {
            Verdict::Violated(examples) => self.reach(&examples[0]),
            _ => None,
        };
        one.violated.len() < other.violated.len() || (one.violated == other.violated && reach(one) > reach(other))
    }

    /// Whether the same keys are violated, and one outcome blames a later operation of some key. A value that explains the first
    /// reads of one key may contradict the correct ones of another.
    fn gets_further_in_a_key(&self, one: &Outcome, other: &Outcome) -> bool {
        let (Verdict::Violated(ours), Verdict::Violated(theirs)) = (&one.verdict, &other.verdict) else { return false };
        let mut pairs = ours.iter().zip(theirs).filter(|(ours, theirs)| ours.partition == theirs.partition);
        one.violated == other.violated && pairs.any(|(ours, theirs)| self.reach(ours) > self.reach(theirs))
    }

    /// When the blamed operation returned.
    fn reach(&self, example: &Counterexample) -> Option<i64> {
        example.failed_at.map(|failed| self.history.operation(failed).ret)
    }

    /// The outcome for keys or registers in a history file. A key that is only valid if the store was not empty is unknown.
    fn with_resolved_starts(&self, property: &'static PropertyEntry, outcome: Outcome) -> Started {
        let is_local = matches!(property.decide, Decide::EachObject(_)) && !self.history.has_concurrent_ties();
        let is_violated = |key: &Value| outcome.violated.binary_search(key).is_ok();
        // Explaining the violation may have used up the time, and that must not cost the verdict.
        let budget = Budget { stop: Stop::new(), ..self.budget_of_guess() };

        let (first_reads, starts) = self.resolve_starts(&|key| !is_local || is_violated(key), &budget);
        if starts.is_empty() {
            return outcome.into();
        }

        let warm = self.only(self.keys().filter(|key| !is_local || starts.contains_key(key)));
        let model = KeyModels { shared: self.model.clone(), own: starts.clone() };
        let resolved = warm.judge(property, &model, &budget);
        let mut examples = if let Verdict::Violated(found) = resolved.verdict { found } else { Vec::new() };
        let is_undecided = |&index: &u32| first_reads.is_undecided(&self.history.operation(index).key);
        examples.retain(|example| !example.operations.iter().any(is_undecided));
        examples.iter_mut().for_each(|example| self.add_premise(&first_reads, property.id, example));
        if let Verdict::Violated(found) = &outcome.verdict {
            let is_cold = |key: &Value| warm.objects.binary_search_by(|object| object.0.cmp(key)).is_err();
            examples.extend(found.iter().filter(|example| is_cold(&example.partition)).cloned());
        }
        examples.order_by(|a, b| a.partition.cmp(&b.partition));

        let violated: Vec<Value> = examples.iter().map(|example| example.partition.clone()).collect();
        let mut excused = outcome.violated.clone();
        excused.retain(|key| violated.binary_search(key).is_err());
        let outcome = outcome.excusing(&excused, &separate_starts(self.entry.id));
        let outcome = if examples.is_empty() {
            outcome
        } else {
            Outcome { verdict: Verdict::Violated(examples), violated, ..outcome }
        };
        Started { outcome, starts }
    }

    /// The outcome if each key may have had a value of its own.
    fn with_separate_starts(
        &self,
        property: &'static PropertyEntry,
        option: StartOption,
        mut outcome: Outcome,
    ) -> Started {
        let Verdict::Violated(examples) = &mut outcome.verdict else { return outcome.into() };
        let mut excused = Vec::new();
        let mut starts = BTreeMap::new();
        for (number, example) in examples.iter_mut().enumerate() {
            let key = example.partition.clone();
            let is_excused = if matches!(property.decide, Decide::EachObject(_)) {
                let alone = self.only([&key]);
                let violated = alone.outcome(property.id, vec![Verdict::Violated(vec![example.clone()])]);
                let started = alone.with_one_start(property, option, violated);
                starts.extend(started.starts);
                match started.outcome.verdict {
                    Verdict::Violated(mut found) => {
                        *example = found.swap_remove(0);
                        false
                    }
                    _ => true,
                }
            } else {
                // A property of all keys together does not decompose, so each try costs a whole check.
                let mut guesses = self.with_guesses(property, option, &key);
                number >= MAX_SEPARATE_KEYS || guesses.any(|(_, other)| !other.violated.contains(&key))
            };
            excused.extend(is_excused.then_some(key));
        }
        let detail = match self.history.begins_late() {
            true => "the initial values are not recorded; the keys may have had different ones when the traces began"
                .to_owned(),
            false => separate_starts(self.entry.id),
        };
        Started { outcome: outcome.excusing(&excused, &detail), starts }
    }

    /// The same query on some of the keys, in ascending order.
    fn only<'k>(&self, keys: impl IntoIterator<Item = &'k Value>) -> Prepared<'_> {
        let places = keys.into_iter().filter_map(|key| self.objects.binary_search_by(|object| object.0.cmp(key)).ok());
        self.variant(self.history, places.map(|at| self.objects[at].clone()).collect(), self.model.clone())
    }

    /// A weaker level may let a read see a later write, so it can hold from an empty store although real time rules that out.
    pub(super) fn unless_valid_if_empty(
        &self,
        property: &'static PropertyEntry,
        outcome: Outcome,
        budget: &Budget,
    ) -> Outcome {
        let is_weaker = property.id != properties::linearizability::ENTRY.id && !outcome.violated.is_empty();
        let Some(keys) = self.model.as_any().downcast_ref::<KeyModels>().filter(|_| is_weaker) else { return outcome };

        let empty = KeyModels { shared: keys.shared.clone(), own: self.redis_models(true) };
        let model: &dyn AnyModel = if empty.own.is_empty() { &*keys.shared } else { &empty };
        let if_empty = self.judge_with(property, model, Shrink::Off, budget);
        if if_empty.violated.is_empty() { if_empty } else { outcome }
    }
}

/// Why a history file is unknown if its keys are valid from different starts.
pub fn separate_starts(model: &str) -> String {
    let has_contents = crate::models::find(model).is_some_and(|model| model.has_option(CONTENTS.name));
    let advice = if has_contents { "; state them with the model option `contents`" } else { "" };
    format!(
        "the initial values are not recorded; the keys may have had different ones if the store was not emptied{advice}"
    )
}

impl Outcome {
    /// Begins the argument of each counterexample with what it presupposes.
    pub(super) fn premised(mut self, kind: &'static str, text: &str) -> Self {
        if let Verdict::Violated(examples) = &mut self.verdict {
            for example in examples {
                let from = example.failed_at.or(example.operations.first().copied()).unwrap_or(0);
                example.because.insert(0, Because { kind, from, to: None, text: text.to_owned() });
            }
        }
        self
    }

    /// The same outcome if the violations of some keys, in ascending order, may be due to missing data.
    pub(super) fn excusing(mut self, keys: &[Value], detail: &str) -> Self {
        let is_excused = |key: &Value| keys.binary_search(key).is_ok();
        let Verdict::Violated(examples) = &mut self.verdict else { return self };
        examples.retain(|example| !is_excused(&example.partition));
        if examples.is_empty() {
            self.verdict = Verdict::Unknown(Cause { kind: CauseKind::MissingData, detail: detail.to_owned() });
        }
        self.unknown.extend(self.violated.extract_if(.., |key| is_excused(key)));
        self.unknown.sort();
        self
    }
}
