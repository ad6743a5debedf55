//! Results that an open question leaves unknown.

use super::{Answer, CheckResult, Doubt, Unknown};

impl CheckResult {
    /// Whether it holds, or is violated if the clocks are right.
    pub fn is_definite(&self) -> bool {
        self.answer == Answer::Holds || self.is_violated_as_recorded()
    }

    /// Like [`Self::withhold`], with the doubt's own answer after the text.
    pub fn ask(&mut self, doubt: Doubt, text: &str) {
        self.withhold(doubt, doubt.answer().map_or_else(|| text.to_owned(), |answer| format!("{text}; {answer}")));
    }

    /// Whether it is unknown only for a reason that another part of its history may remove.
    pub fn awaits_other_parts(&self) -> bool {
        self.doubt.is_some_and(Doubt::needs_whole_history)
    }

    /// Gives a part its pass back, since another part has answered its question.
    pub fn settle(&mut self) {
        (self.answer, self.cause, self.doubt) = (Answer::Holds, None, None);
    }

    /// Makes the verdict unknown because of an open question. `detail` has the verdict under the usual answer, and the setting
    /// that states it.
    pub fn withhold(&mut self, doubt: Doubt, detail: String) {
        self.answer = Answer::Unknown;
        self.cause = Some(Unknown::new("missing-data", detail));
        self.doubt = Some(doubt);

        self.counterexamples.clear();
        self.fingerprint.clear();
        self.undecided = 0;
        self.measures.clear();
        self.levels.clear();
    }
}
