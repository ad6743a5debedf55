//! The table of verdicts by key, which is the only form in which a verdict changes.
//!
//! An [`Outcome`] and the result in a report are views of such a table. Their totals, lists of keys and fingerprints are derived
//! from it, so they can't disagree with the verdict.
//!
//! ```text
//! first check                x violated   y violated   z holds      violated
//! agree with another reading x violated   y undecided  z holds      violated
//! withhold violations of x   x undecided  y undecided  z holds      unknown
//! ```

use crate::history::Value;
use crate::history::commands::SKEW_STEP;
use crate::order::Sort;
use crate::verdict::{Because, Cause, CauseKind, Counterexample, Outcome, Verdict, Witness};
use std::collections::BTreeSet;

/// A counterexample, in the form of a checker or in that of a report.
pub trait KeyedExample: Clone {
    /// Why a verdict with such counterexamples is unknown.
    type Cause: Clone + From<Cause>;

    /// [`Value::Nil`] if the history has only one object.
    fn key(&self) -> &Value;

    /// Whether it stays in the report although a small skew of the clocks may explain it.
    fn needs_exact_clocks(&self) -> bool;

    /// Begins the argument with something that it takes for granted.
    fn presuppose(&mut self, kind: &'static str, text: &str);
}

/// The verdict on a history, apart from its counterexamples.
#[derive(Clone, Debug)]
pub enum Whole<C> {
    /// No operation could have been wrong.
    Untested,
    Holds,
    Unknown(C),
    /// The counterexamples are in other tables, as for a list of levels of which none holds.
    Violated,
}

/// The keys that a doubt is about.
#[derive(Clone, Copy)]
pub enum Keys<'k> {
    All,
    /// In ascending order.
    Only(&'k [Value]),
}

/// The verdicts that a doubt takes back.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Withheld {
    Passes,
    Violations,
    Both,
}

impl Withheld {
    pub fn includes_passes(self) -> bool {
        self != Self::Violations
    }

    pub fn includes_violations(self) -> bool {
        self != Self::Passes
    }
}

/// The keys that do not hold, and the verdict on the rest.
#[derive(Clone)]
pub struct KeyVerdicts<E: KeyedExample> {
    violations: Vec<E>,
    /// [`Value::Nil`] stands for a key whose name is not known.
    undecided: BTreeSet<Value>,
    whole: Whole<E::Cause>,
}

impl<E: KeyedExample> KeyVerdicts<E> {
    pub fn new(violations: Vec<E>, undecided: impl IntoIterator<Item = Value>, whole: Whole<E::Cause>) -> Self {
        Self { violations, undecided: undecided.into_iter().collect(), whole }
    }

    pub fn violations(&self) -> &[E] {
        &self.violations
    }

    /// In ascending order.
    pub fn violated_keys(&self) -> Vec<Value> {
        let keys: BTreeSet<&Value> = self.violations.iter().map(E::key).collect();
        keys.into_iter().cloned().collect()
    }

    pub fn undecided_keys(&self) -> &BTreeSet<Value> {
        &self.undecided
    }

    /// The verdict if there are no counterexamples.
    pub fn whole(&self) -> &Whole<E::Cause> {
        &self.whole
    }

    pub fn is_violated(&self) -> bool {
        !self.violations.is_empty() || matches!(self.whole, Whole::Violated)
    }

    pub fn holds(&self) -> bool {
        self.violations.is_empty() && matches!(self.whole, Whole::Holds)
    }

    /// Makes the verdicts on some keys unknown. A verdict that is unknown already keeps its cause.
    pub fn withhold(&mut self, keys: Keys<'_>, what: Withheld, cause: E::Cause) {
        let mut withheld = Vec::new();
        if what.includes_violations() {
            let is_meant = |example: &mut E| match keys {
                Keys::All => true,
                Keys::Only(keys) => keys.binary_search(example.key()).is_ok(),
            };
            withheld.extend(self.violations.extract_if(.., is_meant));
        }
        self.undecided.extend(withheld.iter().map(|example| example.key().clone()));

        if let Keys::Only(keys) = keys
            && what.includes_passes()
        {
            self.leave_out(keys);
        }

        let is_lost = match self.whole {
            Whole::Untested | Whole::Holds => what.includes_passes(),
            Whole::Unknown(_) => false,
            Whole::Violated => what.includes_violations(),
        };
        if is_lost || !withheld.is_empty() {
            self.whole = Whole::Unknown(cause);
        }
    }

    /// Lists keys as undecided, unless they are violated. The verdict on the others stands.
    pub fn leave_out(&mut self, keys: &[Value]) {
        let violated = self.violated_keys();
        let open = keys.iter().filter(|key| key.is_nil() || violated.binary_search(key).is_err());
        self.undecided.extend(open.cloned());
    }

    /// Keeps what also stands under another reading of the history, and withholds the rest of `what`.
    ///
    /// If each reading is violated, but on different keys, the history is wrong either way. The counterexamples then stay, and say so.
    pub fn agree(&mut self, other: &Self, what: Withheld, cause: E::Cause) {
        if !self.is_violated() {
            if self.holds() && !other.holds() {
                self.withhold(Keys::All, what, cause);
            }
            return;
        }

        // What skew may explain confirms no more than itself.
        let is_certain = !self.violations.iter().all(E::needs_exact_clocks);
        let confirming = other.violations.iter().filter(|example| !is_certain || !example.needs_exact_clocks());
        let confirming: BTreeSet<&Value> = confirming.map(E::key).collect();

        let Some(first) = confirming.first() else {
            self.withhold(Keys::All, what, cause);
            // It is violated under both readings if the clocks are exact, which a report must not forget.
            self.violations.extend_from_slice(&other.violations);
            return;
        };

        let own = self.violated_keys();
        let unconfirmed = Vec::from_iter(own.iter().filter(|key| !confirming.contains(key)).cloned());
        if unconfirmed.len() < own.len() {
            self.withhold(Keys::Only(&unconfirmed), Withheld::Violations, cause);
        } else {
            self.presuppose(
                "assumption",
                &format!("the history has another reading, in which the key {first} is violated instead"),
            );
        }
    }

    /// Adds the verdicts on other keys of the same history.
    pub fn merge(&mut self, other: Self) {
        self.violations.extend(other.violations);
        self.violations.order_by(|one, other| one.key().cmp(other.key()));
        self.undecided.extend(other.undecided);

        let severity = |whole: &Whole<E::Cause>| match whole {
            Whole::Untested => 0,
            Whole::Holds => 1,
            Whole::Unknown(_) => 2,
            Whole::Violated => 3,
        };
        if severity(&other.whole) > severity(&self.whole) {
            self.whole = other.whole;
        }
    }

    /// Gives a pass back, because the question that withheld it has been answered.
    pub fn restore_pass(&mut self) {
        self.whole = Whole::Holds;
    }

    /// Turns a pass into the statement that nothing was tested.
    pub fn disregard_pass(&mut self) {
        if self.holds() {
            self.whole = Whole::Untested;
        }
    }

    /// Begins the argument of each counterexample with something that it takes for granted.
    pub fn presuppose(&mut self, kind: &'static str, text: &str) {
        for example in &mut self.violations {
            example.presuppose(kind, text);
        }
    }
}

impl KeyedExample for Counterexample {
    type Cause = Cause;

    fn key(&self) -> &Value {
        &self.partition
    }

    fn needs_exact_clocks(&self) -> bool {
        self.because.iter().any(|step| step.kind == SKEW_STEP)
    }

    fn presuppose(&mut self, kind: &'static str, text: &str) {
        let from = self.failed_at.or(self.operations.first().copied()).unwrap_or(0);
        self.because.insert(0, Because { kind, from, to: None, text: text.to_owned() });
    }
}

impl Cause {
    /// The cause of a verdict that the recording can't decide.
    #[doc(hidden)]
    pub fn missing_data(detail: impl Into<String>) -> Self {
        Self { kind: CauseKind::MissingData, detail: detail.into() }
    }
}

impl Outcome {
    pub(crate) fn is_violated(&self) -> bool {
        matches!(self.verdict, Verdict::Violated(_))
    }

    pub(crate) fn verdicts(&self) -> KeyVerdicts<Counterexample> {
        let undecided = self.unknown.iter().cloned();
        match &self.verdict {
            Verdict::Holds(_) => KeyVerdicts::new(Vec::new(), undecided, Whole::Holds),
            Verdict::Violated(examples) => KeyVerdicts::new(examples.clone(), undecided, Whole::Holds),
            Verdict::Unknown(cause) => KeyVerdicts::new(Vec::new(), undecided, Whole::Unknown(cause.clone())),
        }
    }

    /// The outcome of the same check with these verdicts.
    pub(crate) fn with_verdicts(self, verdicts: KeyVerdicts<Counterexample>) -> Self {
        let violated = verdicts.violated_keys();
        let KeyVerdicts { violations, undecided, whole } = verdicts;
        let verdict = match (whole, self.verdict) {
            _ if !violations.is_empty() => Verdict::Violated(violations),
            (Whole::Unknown(cause), _) => Verdict::Unknown(cause),
            (_, holds @ Verdict::Holds(_)) => holds,
            _ => Verdict::Holds(Witness::default()),
        };
        Self { verdict, violated, unknown: Vec::from_iter(undecided), ..self }
    }

    /// The outcome after a change to its verdicts.
    pub(crate) fn revised(self, change: impl FnOnce(&mut KeyVerdicts<Counterexample>)) -> Self {
        let mut verdicts = self.verdicts();
        change(&mut verdicts);
        self.with_verdicts(verdicts)
    }

    /// [`KeyVerdicts::withhold`] because of something that the recording does not say.
    pub(crate) fn withholding(self, keys: Keys<'_>, what: Withheld, detail: &str) -> Self {
        self.revised(|verdicts| verdicts.withhold(keys, what, Cause::missing_data(detail)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn violating(keys: &[i64]) -> KeyVerdicts<Counterexample> {
        let example = |&key: &i64| Counterexample { partition: Value::Int(key), ..Counterexample::default() };
        KeyVerdicts::new(keys.iter().map(example).collect(), [], Whole::Holds)
    }

    fn shown(verdicts: &KeyVerdicts<Counterexample>) -> String {
        let verdict = match verdicts.whole() {
            _ if verdicts.is_violated() => "violated",
            Whole::Unknown(cause) => &cause.detail,
            _ => "holds",
        };
        let undecided = Value::list(verdicts.undecided_keys().iter().cloned());
        format!("{verdict} {} {undecided}", Value::list(verdicts.violated_keys()))
    }

    #[test]
    fn readings_agree_key_by_key() {
        for (own, other, what, expected) in [
            (&[1, 2][..], &[2, 3][..], Withheld::Violations, "violated [2] [1]"),
            (&[1], &[2], Withheld::Violations, "violated [1] []"),
            (&[1], &[], Withheld::Violations, "doubted [] [1]"),
            (&[], &[1], Withheld::Violations, "holds [] []"),
            (&[], &[1], Withheld::Both, "doubted [] []"),
            (&[], &[], Withheld::Both, "holds [] []"),
        ] {
            let mut verdicts = violating(own);
            verdicts.agree(&violating(other), what, Cause::missing_data("doubted"));
            assert_eq!(shown(&verdicts), expected, "{own:?} against {other:?}");
        }
    }

    #[test]
    fn a_withheld_pass_keeps_violations_and_the_first_cause() {
        let keys = [1, 2].map(Value::Int);
        let mut violated = violating(&[1]);
        violated.withhold(Keys::Only(&keys), Withheld::Passes, Cause::missing_data("first"));
        assert_eq!(shown(&violated), "violated [1] [2]");

        let mut holding = violating(&[]);
        holding.withhold(Keys::Only(&keys), Withheld::Passes, Cause::missing_data("first"));
        holding.withhold(Keys::All, Withheld::Both, Cause::missing_data("second"));
        assert_eq!(shown(&holding), "first [] [1, 2]");

        holding.merge(violating(&[3]));
        assert_eq!(shown(&holding), "violated [3] [1, 2]");
    }
}
