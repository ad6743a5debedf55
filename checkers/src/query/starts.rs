//! The start of an object in a running system: it is violated only if no start explains it.
//!
//! Only a concrete start allows the fast methods, so one is guessed. **A guess may acquit, but never accuses:**
//!
//! 1. The object is checked from the guess. A pass is final.
//! 2. A counterexample stands if it also does from an unknown state.
//! 3. Otherwise, the object is checked from an unknown state ([`FromUnknown`]).
//!
//! Keys and registers get their guess from [`super::first_reads`]. Weaker levels allow more than one old state, and have
//! a [gap](super::gaps) for that.

use super::rounds::decide_all;
use super::younger::{self, Younger};
use super::{Prepared, build, members};
use crate::budget::Budget;
use crate::history::{History, Value};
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

/// The steps of the search from an unknown state if operations are known to be lost. They suffice for one that hardly goes back.
const STEPS_BESIDE_LOSS: u64 = 1 << 15;
const STEPS_PER_OPERATION: u64 = 1 << 4;

#[derive(Default)]
pub(super) struct Starts {
    /// By key: the model from which the verdict on linearizability is reached, unless it is that of the first guess. For a
    /// history file, [`super::initial`] sets it.
    revised: Mutex<BTreeMap<Value, Arc<dyn AnyModel>>>,
    younger: OnceLock<Younger>,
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

    pub(super) fn younger(&self) -> &Younger {
        self.starts.younger.get_or_init(|| Younger::of(self))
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
        older.elements.extend(pending.filter_map(|&index| younger::inserted(self, self.history, index)));
        self.entry.starting_unknown(Options(&self.options), older).expect("these options were accepted")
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

    pub(super) fn starting_with(&self, name: &str, start: &Value) -> Option<Arc<dyn AnyModel>> {
        let options: Vec<_> = self.options.iter().cloned().chain([(name.to_owned(), start.clone())]).collect();
        build(self.entry, Options(&options), self.history).ok()
    }
}

/// The verdicts on the linearizability of all objects.
pub(super) fn linearize(check: &Prepared<'_>, subject: &Subject<'_>, budget: &Budget) -> Vec<Verdict> {
    let decide = |object: &Object, budget: &Budget| ObjectInUse { check, subject, object, budget }.decide();
    let separately = || decide_all(&check.objects, budget, check.query.fail_fast, decide);
    let mut verdicts = linearizability::decide_together(subject, budget, separately);
    if check.history.has_concurrent_ties() && !check.starts.revised().is_empty() {
        let model = &*check.revised_model();
        verdicts = linearizability::decide_together(&Subject { model, ..*subject }, budget, separately);
    }

    // Each of these keys is valid from its guess, but another start may allow another order.
    for verdict in &mut verdicts {
        let Verdict::Violated(found) = verdict else { continue };
        let is_first = |&index: &u32| check.first_reads.is_open_at(check.history, index);
        if found[0].engine == TIED_KEYS && found[0].operations.iter().any(is_first) {
            *verdict = Verdict::Unknown(Cause::missing_data(EARLIER));
        }
    }
    verdicts
}

/// Lets a counterexample say that it assumes a start, if a custom model leaves no choice.
pub(super) fn state_assumed_start(check: &Prepared<'_>, example: &mut Counterexample) {
    if check.custom.is_some() && check.history.begins_late() && check.is_start_open() && !check.starts_unknown() {
        let from = example.failed_at.or(example.operations.first().copied()).unwrap_or_default();
        let position = example.because.iter().position(|step| step.kind == "anomaly").unwrap_or(example.because.len());
        example.because.insert(position, Because { kind: "assumption", from, to: None, text: NO_UNKNOWN.to_owned() });
    }
}

/// The check of one object that was in use before its recording began.
pub(super) struct ObjectInUse<'c, 'h> {
    pub(super) check: &'c Prepared<'h>,
    subject: &'c Subject<'c>,
    pub(super) object: &'c Object,
    budget: &'c Budget,
}

impl ObjectInUse<'_, '_> {
    fn decide(&self) -> Verdict {
        let Self { check, subject, object, .. } = *self;
        let key = &object.0;
        let revise = |model: Arc<dyn AnyModel>| drop(check.starts.revised().insert(key.clone(), model));

        let guessed = self.linearize(check.history, subject.model.of_key(key), object);
        let is_certain = check.first_reads.is_certain(key) || check.redis_model(key).is_some();
        if !matches!(guessed, Verdict::Violated(_)) || is_certain {
            return guessed;
        }

        let unknown = Arc::new(check.unknown_model(subject.model, object));
        if let Some(rest) = check.younger().object(object) {
            if let Some(verdict) = self.decide_younger(&rest, &*unknown) {
                revise(unknown);
                return verdict;
            }
        } else if check.is_queue() {
            // Older elements that nobody saw change nothing.
            return guessed;
        } else if (check.is_store() || !names_states(&guessed)) && self.stands(&guessed, &*unknown) {
            // The states that an argument names must not be those of a guess. That of a store is what results show.
            return guessed;
        }

        // Long lists and counters need their fast methods.
        for guess in self.other_guesses().filter(|_| !unknown.is_exact || check.entry.family == "list") {
            let verdict = self.linearize(check.history, &*guess, object);
            if matches!(verdict, Verdict::Holds(_)) || !names_states(&verdict) && self.stands(&verdict, &*unknown) {
                revise(guess);
                return verdict;
            }
        }

        revise(unknown.clone());
        self.search_from(&unknown, guessed)
    }

    /// The last resort, which has no fast method. `guessed` is the violation from the first guess.
    fn search_from(&self, unknown: &FromUnknown, guessed: Verdict) -> Verdict {
        let Self { check, object, .. } = *self;

        // A long search would most likely end at a violation that the loss explains.
        let loss = check.history.recording().losses_of([&object.0]).next();
        let brief = self.budget.at_most(STEPS_BESIDE_LOSS + STEPS_PER_OPERATION * object.1.len() as u64);
        let budget = if loss.is_some() { &brief } else { self.budget };
        let search = ObjectInUse { check, subject: self.subject, object, budget };

        match (search.linearize(check.history, unknown, object), loss) {
            (Verdict::Holds(_), _) if !unknown.is_exact => Verdict::Unknown(Cause::missing_data(EARLIER)),
            (Verdict::Unknown(_), _) if search.stands(&guessed, unknown) => guessed,
            (Verdict::Unknown(Cause { kind: CauseKind::Steps, .. }), Some(loss))
                if brief.steps != self.budget.steps =>
            {
                Verdict::Unknown(Cause::missing_data(format!(
                    "{}; the search for another state that explains the results reached its limit",
                    loss.reason
                )))
            }
            (verdict, _) => verdict,
        }
    }

    /// Whether some of its operations are linearizable from the start of a model.
    pub(super) fn linearize(&self, history: &History, model: &dyn AnyModel, object: &Object) -> Verdict {
        let subject = Subject { history, model, ..*self.subject };
        let broken = invariants::broken(&subject, object, linearizability::ENTRY.id);
        broken.unwrap_or_else(|| linearizability::decide(&subject, object, self.budget))
    }

    /// Whether a verdict is a violation from the `unknown` state too.
    pub(super) fn stands(&self, verdict: &Verdict, unknown: &dyn AnyModel) -> bool {
        let Verdict::Violated(found) = verdict else { return false };
        let (history, indices) = (self.check.history, &self.object.1);
        match self.check.entry.family {
            "set" => members::lacks_order(unknown, history, indices, &found[0], self.budget),
            _ => linearizability::lacks_order(unknown, history, indices, &found[0], self.budget),
        }
    }

    /// The starts that the first results suggest, for a model with an option that sets it.
    fn other_guesses(&self) -> impl Iterator<Item = Arc<dyn AnyModel>> {
        let check = self.check;
        let guesses = check.entry.options.iter().filter_map(|option| Some((option.name, option.guess?)));
        guesses.flat_map(move |(name, guess)| {
            let starts = guess(&*check.model, check.history, &self.object.1).into_iter();
            starts.filter_map(move |start| check.starting_with(name, &start))
        })
    }
}

fn names_states(verdict: &Verdict) -> bool {
    matches!(verdict, Verdict::Violated(found) if !found[0].states.is_empty())
}
