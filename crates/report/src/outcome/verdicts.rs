//! A result as a table of verdicts by key. A verdict changes only in that form, and all else is derived from it.

use super::{Answer, CheckResult, Doubt, LevelAnswer, Reason, Unknown, Violation, fingerprint};
use causet_checkers::history::Value;
use causet_checkers::history::commands::SKEW_STEP;
use causet_checkers::key_verdicts::{KeyVerdicts, KeyedExample, Keys, Whole, Withheld};
use causet_checkers::verdict::{Cause, CauseKind};

/// Why a verdict is withheld.
#[derive(Clone, Debug)]
pub struct Uncertainty {
    pub cause: Unknown,
    pub doubt: Option<Doubt>,
}

impl Uncertainty {
    /// An open question. `text` has the verdict under each answer that was tried, and the doubt adds the settings.
    pub fn asking(doubt: Doubt, text: &str) -> Self {
        let detail = doubt.answer().map_or_else(|| text.to_owned(), |answer| format!("{text}; {answer}"));
        Self { cause: Unknown::missing_data(detail), doubt: Some(doubt) }
    }
}

impl From<Unknown> for Uncertainty {
    fn from(cause: Unknown) -> Self {
        Self { cause, doubt: None }
    }
}

impl From<Cause> for Uncertainty {
    fn from(cause: Cause) -> Self {
        Unknown::new(cause.kind.id(), cause.detail).into()
    }
}

impl Unknown {
    /// The cause of a verdict that the input can't decide.
    pub fn missing_data(detail: impl Into<String>) -> Self {
        Self::new(CauseKind::MissingData.id(), detail)
    }

    /// Whether the input lacks something, rather than the check having reached a limit.
    pub fn is_missing_data(&self) -> bool {
        self.kind == CauseKind::MissingData.id()
    }
}

impl KeyedExample for Violation {
    type Cause = Uncertainty;

    fn key(&self) -> &Value {
        self.partition.as_deref().unwrap_or(&Value::Nil)
    }

    fn needs_exact_clocks(&self) -> bool {
        self.suspects_skew()
    }

    fn presuppose(&mut self, kind: &'static str, text: &str) {
        let from = self.failed_at.or(self.operations.first().map(|first| first.index)).unwrap_or(0);
        self.because.insert(0, Reason { kind: kind.to_owned(), from, to: None, text: text.to_owned() });
    }
}

impl LevelAnswer {
    /// Makes the verdict on the level unknown.
    pub fn withhold(&mut self) {
        self.answer = Answer::Unknown;
        self.is_limit = false;
        self.measures.clear();
    }
}

impl CheckResult {
    /// Whether it holds, or is violated if the clocks are right.
    pub fn is_definite(&self) -> bool {
        self.answer == Answer::Holds || self.is_violated_as_recorded()
    }

    /// Whether it is unknown only for a reason that another part of its history may remove.
    pub fn awaits_other_parts(&self) -> bool {
        self.doubt.is_some_and(Doubt::needs_whole_history)
    }

    /// Its table. Counterexamples that only show what a gap may explain are no violations.
    pub fn verdicts(&self) -> KeyVerdicts<Violation> {
        let mut undecided = Vec::from_iter(self.undecided_keys.iter().map(|key| key.0.clone()));
        if !self.is_violated_as_recorded() {
            let whole = match self.answer {
                Answer::Holds => Whole::Holds,
                Answer::Empty => Whole::Untested,
                _ => Whole::Unknown(Uncertainty { cause: self.cause.clone().unwrap_or_default(), doubt: self.doubt }),
            };
            return KeyVerdicts::new(Vec::new(), undecided, whole);
        }

        // The list lacks a key without a name, and ends with those that only skew leaves undecided.
        undecided.resize(self.undecided as usize, Value::Nil);
        let whole = if self.counterexamples.is_empty() { Whole::Violated } else { Whole::Holds };
        KeyVerdicts::new(self.counterexamples.clone(), undecided, whole)
    }

    /// Derives the verdict, its cause, the keys and the fingerprint from a table.
    pub fn set_verdicts(&mut self, verdicts: &KeyVerdicts<Violation>) {
        let was_violated = self.is_violated_as_recorded();
        let named = verdicts.undecided_keys().iter().filter(|key| !key.is_nil());
        self.undecided_keys = named.cloned().map(Into::into).collect();

        if (was_violated || verdicts.is_violated()) && self.counterexamples != verdicts.violations() {
            self.counterexamples = verdicts.violations().to_vec();
            self.fingerprint = fingerprint(&Vec::from_iter(self.counterexamples.iter().map(|it| &*it.fingerprint)));
        }

        if verdicts.is_violated() {
            self.set_violated(verdicts.undecided_keys().len() as u64);
            self.doubt = self.doubt.filter(|_| was_violated);
        } else {
            self.undecided = 0;
            self.fingerprint.clear();
            (self.answer, self.cause, self.doubt) = match verdicts.whole() {
                Whole::Unknown(Uncertainty { cause, doubt }) => (Answer::Unknown, Some(cause.clone()), *doubt),
                Whole::Untested => (Answer::Empty, None, None),
                _ => (Answer::Holds, None, None),
            };
        }
        if self.answer != Answer::Holds {
            self.measures.clear();
        }
    }

    /// A violation is unknown if skew may explain each of its counterexamples.
    fn set_violated(&mut self, undecided: u64) {
        (self.answer, self.cause, self.undecided) = (Answer::Violated, None, undecided);
        let mut steps = self.counterexamples.iter().flat_map(|example| &example.because);
        let Some(mark) = steps.find(|step| step.kind == SKEW_STEP).filter(|_| self.suspects_skew()) else { return };

        (self.answer, self.cause) = (Answer::Unknown, Some(Unknown::missing_data(&*mark.text)));
        let suspected = self.counterexamples.iter().filter_map(|example| example.partition.clone());
        let suspected = Vec::from_iter(suspected.filter(|key| self.undecided_keys.binary_search(key).is_err()));
        self.undecided_keys.extend(suspected);
    }

    /// Changes its table.
    pub fn revise(&mut self, change: impl FnOnce(&mut KeyVerdicts<Violation>)) {
        if self.answer != Answer::Error {
            let mut verdicts = self.verdicts();
            change(&mut verdicts);
            self.set_verdicts(&verdicts);
        }
    }

    /// [`KeyVerdicts::withhold`], also for each level in its list.
    pub fn withhold(&mut self, keys: Keys<'_>, what: Withheld, why: impl Into<Uncertainty>) {
        // A question that another part may answer must not hide one that remains.
        if self.awaits_other_parts() && what.includes_passes() {
            self.settle();
        }
        self.revise(|verdicts| verdicts.withhold(keys, what, why.into()));

        let withheld = match what {
            Withheld::Passes => Answer::Holds,
            Withheld::Violations => Answer::Violated,
            Withheld::Both => return self.levels.clear(),
        };
        self.levels.iter_mut().filter(|level| level.answer == withheld).for_each(LevelAnswer::withhold);
    }

    /// Gives a part its pass back, since another part has answered its question.
    pub fn settle(&mut self) {
        self.revise(KeyVerdicts::restore_pass);
    }

    /// Adds the result for other keys of the same history. The time is the sum of both.
    pub fn merge(&mut self, mut other: Self) {
        // One part that tests something is enough.
        let is_open = |result: &Self| result.awaits_other_parts() || result.answer == Answer::Empty;
        if self.awaits_other_parts() && !is_open(&other) {
            self.settle();
        } else if other.awaits_other_parts() && !is_open(self) {
            other.settle();
        }

        self.operations += other.operations;
        self.pending += other.pending;
        self.partitions += other.partitions;
        self.elapsed_ms += other.elapsed_ms;
        self.model = other.model.clone().max(std::mem::take(&mut self.model));
        for measure in &other.measures {
            match self.measures.iter_mut().find(|known| known.name == measure.name) {
                Some(known) => known.value = known.value.max(measure.value),
                None => self.measures.push(measure.clone()),
            }
        }
        self.revise(|verdicts| verdicts.merge(other.verdicts()));
    }
}
