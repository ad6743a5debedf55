//! The start of an object in a running system: it is violated only if no start explains it.
//!
//! Only a concrete start allows the fast methods, so one is guessed. **A guess may acquit, but never accuses:**
//!
//! 1. The object is checked from the guess. A pass is final.
//! 2. A counterexample stands if it also does from an unknown state.
//! 3. Otherwise, the object is checked from an unknown state ([`FromUnknown`]).
//!
//! Keys and registers get their guess from [`super::first_reads`]. Weaker levels allow more than one old state, and have
//! an [excuse](super::excuses) for that.

use super::younger::Younger;
use super::{Prepared, build};
use crate::budget::Budget;
use crate::history::{History, Value};
use crate::models::store::Store;
use crate::models::{AnyModel, FromUnknown, KeyModels, Options};
use crate::properties::linearizability::{self, TIED_KEYS};
use crate::properties::{Object, Subject, invariants};
use crate::verdict::{Because, Cause, CauseKind, Counterexample, Verdict};
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError};

pub(crate) const EARLIER: &str =
    "the first results need operations that are not recorded, which may have run before the traces began";
const NO_UNKNOWN: &str =
    "the model has no `unknown` state, so the check assumes that the traces begin in its initial one";

#[derive(Default)]
pub(super) struct Starts {
    /// By key: the model from which the verdict on linearizability is reached, unless it is that of the first guess. For a
    /// history file, [`super::initial`] sets it.
    revised: Mutex<BTreeMap<Value, Arc<dyn AnyModel>>>,
    pub(super) younger: OnceLock<Younger>,
}

impl Starts {
    pub(super) fn revised(&self) -> MutexGuard<'_, BTreeMap<Value, Arc<dyn AnyModel>>> {
        self.revised.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Prepared<'_> {
    /// Whether nobody has said how the objects start, or the recording is cut off from that start.
    pub(super) fn is_start_open(&self) -> bool {
        let options = Options(&self.options);
        let mut starts = self.entry.options.iter().filter(|option| option.guess.is_some());
        let is_stated = options.states_start() || starts.any(|option| options.get(option.name).is_some());
        !is_stated && !self.query.start_is_known || self.history.recording().is_excerpt
    }

    /// Whether the objects were in use before, and their model can allow for that.
    pub(super) fn starts_unknown(&self) -> bool {
        let can_start = match self.custom {
            Some(_) => self.model.has_unknown() || self.history.recording().is_excerpt,
            None => self.can_resume(),
        };
        self.history.begins_late() && self.is_start_open() && can_start
    }

    /// Whether a check can begin in the middle of the history. A custom model may know operations by their indices.
    pub(super) fn can_resume(&self) -> bool {
        self.custom.is_none() && self.entry.can_start_unknown()
    }

    /// The model of an object in an unknown state.
    pub(super) fn unknown_model(&self, model: &dyn AnyModel, (key, indices): &Object) -> FromUnknown {
        if let Some(store) = model.as_any().downcast_ref() {
            return FromUnknown::of_store(store);
        }
        if let Some(custom) = &self.custom {
            return FromUnknown::of(&*custom.build);
        }

        let mut older = self.younger().older.get(key).cloned().unwrap_or_default();
        // An insertion that was running when the excerpt began may have come before older ones.
        let pending = indices.iter().filter(|&&index| self.history.began_before_excerpt(index));
        older.elements.extend(pending.filter_map(|&index| self.inserted(self.history, index)));
        self.entry.starting_unknown(Options(&self.options), older).expect("these options were accepted")
    }

    /// Whether its objects are groups of keys.
    pub(super) fn is_store(&self) -> bool {
        self.model.as_any().is::<Store>()
    }

    /// The model in which some keys have their own.
    pub(super) fn with_models(&self, mut own: BTreeMap<Value, Arc<dyn AnyModel>>) -> Arc<dyn AnyModel> {
        // `KeyModels` finds a model by the key of an operation, which may not be that of a single object, a group of keys or
        // a custom partition. All objects then start unknown.
        if self.objects.len() == 1 || self.custom.is_some() || self.is_store() || own.is_empty() {
            return own.pop_first().map_or_else(|| self.model.clone(), |(_, model)| model);
        }
        Arc::new(KeyModels { shared: self.model.clone(), own })
    }

    /// The model from which the verdict on linearizability was reached.
    pub(super) fn revised_model(&self) -> Arc<dyn AnyModel> {
        let revised = self.starts.revised().clone();
        self.with_models(revised)
    }

    /// The verdicts on the linearizability of all objects.
    pub(super) fn linearize_from_any_start(&self, subject: &Subject<'_>, budget: &Budget) -> Vec<Verdict> {
        let decide = |object: &Object, share: &Budget| self.decide_from_any_start(subject, object, share);
        let separately = || super::decide_all(&self.objects, budget, self.query.fail_fast, decide);
        let mut verdicts = linearizability::decide_together(subject, budget, separately);
        if self.history.has_concurrent_ties() && !self.starts.revised().is_empty() {
            let model = &*self.revised_model();
            verdicts = linearizability::decide_together(&Subject { model, ..*subject }, budget, separately);
        }

        // Each of these keys is valid from its guess, but another start may allow another order.
        for verdict in &mut verdicts {
            let Verdict::Violated(found) = verdict else { continue };
            let is_first = |&index: &u32| self.first_reads.is_open_at(self.history, index);
            if found[0].engine == TIED_KEYS && found[0].operations.iter().any(is_first) {
                *verdict = earlier_operations();
            }
        }
        verdicts
    }

    fn decide_from_any_start(&self, subject: &Subject<'_>, object: &Object, budget: &Budget) -> Verdict {
        let key = &object.0;
        let decide = |history: &History, model: &dyn AnyModel, object: &Object| {
            let subject = Subject { history, model, ..*subject };
            let broken = invariants::broken(&subject, object, linearizability::ENTRY.id);
            broken.unwrap_or_else(|| linearizability::decide(&subject, object, budget))
        };
        let revise = |model: Arc<dyn AnyModel>| drop(self.starts.revised().insert(key.clone(), model));

        let guessed = decide(self.history, subject.model.of_key(key), object);
        let is_certain = self.first_reads.is_certain(key) || self.redis_model(key).is_some();
        if !matches!(guessed, Verdict::Violated(_)) || is_certain {
            return guessed;
        }

        let unknown = Arc::new(self.unknown_model(subject.model, object));
        let stands = |verdict: &Verdict| match verdict {
            Verdict::Violated(found) => {
                linearizability::lacks_order(&*unknown, self.history, &object.1, &found[0], budget)
            }
            _ => false,
        };
        match self.younger().object(object) {
            // Older elements that nobody saw change nothing.
            None if self.is_queue() => return guessed,
            // The states that an argument names must not be those of a guess. That of a store is what results show.
            None if (self.is_store() || !names_states(&guessed)) && stands(&guessed) => return guessed,
            None => {}
            Some(rest) => {
                if let Some(verdict) = self.decide_younger(&rest, &*unknown, &decide, &stands) {
                    revise(unknown);
                    return verdict;
                }
            }
        }

        // Long lists and counters need their fast methods.
        for guess in self.other_guesses(object).filter(|_| !unknown.is_exact || self.entry.family == "list") {
            let verdict = decide(self.history, &*guess, object);
            if matches!(verdict, Verdict::Holds(_)) || !names_states(&verdict) && stands(&verdict) {
                revise(guess);
                return verdict;
            }
        }

        revise(unknown.clone());
        match decide(self.history, &*unknown, object) {
            Verdict::Holds(_) if !unknown.is_exact => earlier_operations(),
            Verdict::Unknown(_) if stands(&guessed) => guessed,
            verdict => verdict,
        }
    }

    /// The starts that the first results suggest, for a model with an option that sets it.
    fn other_guesses(&self, (_, indices): &Object) -> impl Iterator<Item = Arc<dyn AnyModel>> {
        let guesses = self.entry.options.iter().filter_map(|option| Some((option.name, option.guess?)));
        guesses.flat_map(move |(name, guess)| {
            guess(&*self.model, self.history, indices)
                .into_iter()
                .filter_map(move |start| self.starting_with(name, &start))
        })
    }

    pub(super) fn starting_with(&self, name: &str, start: &Value) -> Option<Arc<dyn AnyModel>> {
        let options: Vec<_> = self.options.iter().cloned().chain([(name.to_owned(), start.clone())]).collect();
        build(self.entry, Options(&options), self.history).ok()
    }

    /// Lets a counterexample say that it assumes a start, if a custom model leaves no choice.
    pub(super) fn state_assumed_start(&self, example: &mut Counterexample) {
        if self.custom.is_some() && self.history.begins_late() && self.is_start_open() && !self.starts_unknown() {
            let from = example.failed_at.or(example.operations.first().copied()).unwrap_or_default();
            let position =
                example.because.iter().position(|step| step.kind == "anomaly").unwrap_or(example.because.len());
            example
                .because
                .insert(position, Because { kind: "assumption", from, to: None, text: NO_UNKNOWN.to_owned() });
        }
    }
}

fn names_states(verdict: &Verdict) -> bool {
    matches!(verdict, Verdict::Violated(found) if !found[0].states.is_empty())
}

fn earlier_operations() -> Verdict {
    Verdict::Unknown(Cause { kind: CauseKind::MissingData, detail: EARLIER.to_owned() })
}
