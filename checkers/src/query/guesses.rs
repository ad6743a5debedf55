//! The rules by which a guess never accuses. They take the check as a parameter, so a cluster applies them to all partitions as
//! one machine does to all keys.
//!
//! A read of a value that nobody wrote may have seen what was there before the recording began. So a violation is unknown if an
//! initial value explains the history ([`weigh_starts`]). Likewise, it is unknown if a result has a second meaning that explains
//! the history ([`Ambiguity`]). The cause then gives each meaning with its verdict, and the setting that states it.

use crate::history::Value;
use crate::key_verdicts::{KeyVerdicts, KeyedExample, Keys, Withheld};
use crate::verdict::{Cause, CauseKind};
use crate::vocabulary::is_unset;

/// The guesses that a check tries.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum Guessing {
    /// All that a violation calls for.
    #[default]
    All,
    /// In a partition, only the one that the driver asks for: none, this initial value for all keys, or one for each key.
    Nothing,
    CommonStart(Value),
    OwnStarts,
}

/// One way to understand a history, with the model option that states it.
#[derive(Clone, Debug)]
pub struct Meaning {
    /// As in "an absent key reads as null".
    pub(super) clause: String,
    pub option: &'static str,
    pub value: Value,
}

impl Meaning {
    fn setting(&self) -> String {
        match self.value.as_str() {
            Some(word) if self.option == crate::models::RESULTS.name => format!("`{}={word}`", self.option),
            _ => format!("`{}={}`", self.option, self.value),
        }
    }
}

/// Something in a history that has two meanings.
#[derive(Clone, Debug)]
pub struct Ambiguity {
    /// The meaning under which the history is checked. A pass under it is final.
    pub(super) assumed: Meaning,
    pub other: Meaning,
}

impl Ambiguity {
    /// Withholds the violations that rest on the assumed meaning, given the verdicts under the other one.
    pub fn weigh<E: KeyedExample>(&self, verdicts: &mut KeyVerdicts<E>, under_other: &KeyVerdicts<E>) {
        verdicts.agree(under_other, Withheld::Violations, Cause::missing_data(self.hint(under_other)).into());
    }

    fn hint<E: KeyedExample>(&self, under_other: &KeyVerdicts<E>) -> String {
        let Self { assumed, other } = self;
        let verdict = if under_other.holds() { "not" } else { "no violation is known" };
        format!(
            "violated if {}, but {verdict} if {}: state it with the model option {} or {}",
            assumed.clause,
            other.clause,
            assumed.setting(),
            other.setting()
        )
    }
}

/// The model option that sets the initial state.
#[derive(Clone, Debug)]
pub struct StartOption {
    pub name: &'static str,
    pub(super) default: Value,
    /// Whether an empty value is also what a key reads as after its deletion.
    pub(super) sets_absent_value: bool,
}

impl StartOption {
    pub(super) fn against(&self, start: &Value) -> Ambiguity {
        let is_about_absence = self.sets_absent_value && is_unset(start);
        let subject = if is_about_absence { "an absent key reads as" } else { "the initial value was" };
        let meaning =
            |value: &Value| Meaning { clause: format!("{subject} {value}"), option: self.name, value: value.clone() };
        Ambiguity { assumed: meaning(&self.default), other: meaning(start) }
    }
}

/// A check that can be repeated from other starts.
pub trait StartCheck {
    type Example: KeyedExample;

    /// The initial values that the first results of a key suggest.
    fn proposed_starts(&self, key: &Value) -> Vec<Value>;

    /// The verdicts if all keys began with the value that one key has suggested. `None` if they can't explain that key.
    fn with_start(&self, start: &Value, key: &Value) -> Option<KeyVerdicts<Self::Example>>;

    /// The verdicts if each key may have begun with a value of its own. `None` if that is no different.
    fn with_own_starts(&self, first: &KeyVerdicts<Self::Example>) -> Option<KeyVerdicts<Self::Example>>;

    /// When the operation returned that a counterexample blames.
    fn blamed_return(&self, example: &Self::Example) -> Option<i64>;

    /// The verdicts of [`Self::with_start`], with counterexamples that are fit to be shown.
    fn minimized(&self, _start: &Value, verdicts: KeyVerdicts<Self::Example>) -> KeyVerdicts<Self::Example> {
        verdicts
    }

    /// Why the check was cut short, if it was.
    fn stopped(&self) -> Option<CauseKind> {
        None
    }
}

/// The start on which the remaining counterexamples rest.
pub enum AssumedStart {
    Default,
    Common(Value),
    OfEachKey,
}

/// Verdicts, and the start that they assume.
pub struct Started<E: KeyedExample> {
    pub verdicts: KeyVerdicts<E>,
    pub start: AssumedStart,
}

/// The verdicts if the initial state is not known, given the `first` ones for the model's default.
///
/// One value for all keys leaves no key undecided, so it wins unless a value for each key explains more.
pub fn weigh_starts<C: StartCheck>(
    check: &C,
    option: &StartOption,
    first: &KeyVerdicts<C::Example>,
) -> Started<C::Example> {
    let common = with_common_start(check, option, first);
    if !common.verdicts.is_violated() {
        return common;
    }

    match check.with_own_starts(first) {
        Some(own) if explains_more(check, &own, &common.verdicts, usize::MAX) => {
            Started { verdicts: own, start: AssumedStart::OfEachKey }
        }
        _ => common,
    }
}

/// The verdicts for the initial value, common to all keys, that explains most.
pub(super) fn with_common_start<C: StartCheck>(
    check: &C,
    option: &StartOption,
    first: &KeyVerdicts<C::Example>,
) -> Started<C::Example> {
    let mut best = Started { verdicts: first.clone(), start: AssumedStart::Default };
    let Some(key) = first.violations().first().map(KeyedExample::key) else { return best };

    for start in check.proposed_starts(key).into_iter().filter(|start| *start != option.default) {
        let Some(other) = check.with_start(&start, key) else { continue };
        if !other.is_violated() {
            let kind = check.stopped().filter(|_| !other.holds()).unwrap_or(CauseKind::MissingData);
            let mut verdicts = first.clone();
            let cause = Cause { kind, detail: option.against(&start).hint(&other) };
            verdicts.withhold(Keys::All, Withheld::Violations, cause.into());
            return Started { verdicts, start: AssumedStart::Default };
        }
        if !explains_more(check, &other, &best.verdicts, 1) {
            continue;
        }

        // Minimizing may blame an earlier operation.
        let other = check.minimized(&start, other);
        if explains_more(check, &other, &best.verdicts, 1) {
            best = Started { verdicts: other, start: AssumedStart::Common(start) };
        }
    }

    if let AssumedStart::Common(start) = &best.start {
        let premise = format!("the initial value is not recorded; {start} explains the first reads, but not this");
        best.verdicts.presuppose("initial-value", &premise);
    }
    best
}

/// Whether `one` has fewer violated keys than `other`, or blames a later operation in one of the first `compared` keys. The read
/// that merely saw the initial value must not be blamed for a later violation.
fn explains_more<C: StartCheck>(
    check: &C,
    one: &KeyVerdicts<C::Example>,
    other: &KeyVerdicts<C::Example>,
    compared: usize,
) -> bool {
    let (ours, theirs) = (one.violated_keys(), other.violated_keys());
    if ours != theirs {
        return ours.len() < theirs.len();
    }

    let mut pairs = one.violations().iter().zip(other.violations()).take(compared);
    pairs.any(|(ours, theirs)| ours.key() == theirs.key() && check.blamed_return(ours) > check.blamed_return(theirs))
}
