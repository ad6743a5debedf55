//! The ways in which recorders write values, versions and conditions into inputs and results.

use crate::history::Value;
use crate::models::values::{bad_input, bad_output, unknown_function};
use crate::models::{Call, Unsupported, was_there};
use crate::vocabulary::fields::{APPLIED, CONDITION, CONTENT, ERROR_PART, FOUND, IF_NONE_MATCH, STORED, VERSION};
use crate::vocabulary::outcomes::{MISMATCH, is_acknowledgment, looks_like_error};
use crate::vocabulary::{has_condition, is_among, is_unset, named, parts};

/// What a pair in a result is.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Layout {
    /// A value like any other: versions are in the fields of maps.
    #[default]
    Fields,
    VersionFirst,
    ValueFirst,
}

/// What a change needs of its key.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Condition {
    None,
    Absent,
    Present,
    Version(Value),
    Value(Value),
}

/// How a change ended.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Outcome {
    /// With the new version, if it is reported.
    Applied(Option<Value>),
    Refused,
    /// Refused, because the key is absent.
    NoKey,
    Unknown,
}

/// An operation of a [`VersionedKv`](super::VersionedKv).
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Op {
    /// The value, and the version if it is reported; `None` if the outcome is unknown.
    Get(Option<(Value, Option<Value>)>),
    /// A change without a value deletes the key.
    Change { value: Option<Value>, condition: Condition, outcome: Outcome },
}

impl Op {
    /// The version that it reports, and the one that it expects.
    pub(super) fn versions(&self) -> (Option<&Value>, Option<&Value>) {
        match self {
            Self::Get(seen) => (seen.as_ref().and_then(|(_, version)| version.as_ref()), None),
            Self::Change { condition, outcome, .. } => (
                if let Outcome::Applied(version) = outcome { version.as_ref() } else { None },
                if let Condition::Version(version) = condition { Some(version) } else { None },
            ),
        }
    }

    pub(super) fn forget_version(&mut self) {
        if let Self::Get(Some((_, version))) | Self::Change { outcome: Outcome::Applied(version), .. } = self {
            *version = None;
        }
    }
}

/// A version, unless it was left unset. HTTP and Kubernetes write numbers as text.
pub(super) fn version(value: Option<&Value>) -> Option<Value> {
    let value = value.filter(|value| !value.is_nil() && value.as_str() != Some(""))?;
    let number = value.as_str().and_then(|text| text.parse::<i64>().ok().filter(|number| number.to_string() == text));
    Some(number.map_or_else(|| value.clone(), Value::Int))
}

fn condition(expected: Option<&Value>) -> Condition {
    match version(expected) {
        // As in ZooKeeper.
        None | Some(Value::Int(-1)) => Condition::None,
        Some(Value::Int(0)) => Condition::Absent,
        Some(any) if any.as_str() == Some("*") => Condition::Present,
        Some(version) => Condition::Version(version),
    }
}

/// The input of a change with a condition.
struct Guarded<'v> {
    /// `None` in a delete, and beside two versions, of which it is unclear which one is expected.
    value: Option<&'v Value>,
    condition: Condition,
}

impl<'v> Guarded<'v> {
    fn of(input: &'v Value) -> Option<Self> {
        let [value, expected, own, none_match] = parts(input, [CONTENT, CONDITION, VERSION, IF_NONE_MATCH])?;
        let condition = match (version(none_match), condition(expected.or(own))) {
            (None, condition) => condition,
            (Some(any), Condition::None) if any.as_str() == Some("*") => Condition::Absent,
            _ => return None,
        };
        Some(Self { value: if expected.and(own).is_none() { value } else { None }, condition })
    }
}

/// The value in an input such as `{"value": v}`, which has nothing else.
pub(crate) fn wrapped_value(input: &Value) -> Option<&Value> {
    parts(input, [STORED])?[0]
}

/// The field that may repeat how an operation ended.
fn error_word(error: Option<&Value>) -> Option<&Value> {
    error.filter(|error| !is_unset(error) && !is_acknowledgment(error))
}

impl Layout {
    /// The version and the value of a pair.
    pub(super) fn pair(self, pair: &Value) -> Option<(&Value, &Value)> {
        match self {
            Self::Fields => None,
            Self::VersionFirst => pair.as_pair(),
            Self::ValueFirst => pair.as_pair().map(|(value, version)| (version, value)),
        }
    }

    /// With `unwraps`, `put {"value": v}` is a put of v without a condition.
    pub(super) fn parse(self, call: &Call<'_>, unwraps: bool) -> Result<Op, Unsupported> {
        if matches!(call.function, "get" | "read") {
            let seen = |output| self.seen(output).ok_or_else(|| bad_output(call, "a value, or {value, version}"));
            return call.output.map(seen).transpose().map(Op::Get);
        }
        let (value, mut condition) = match wrapped_value(call.input) {
            Some(value) if unwraps && matches!(call.function, "put" | "write") => {
                (Some(value.clone()), Condition::None)
            }
            _ => self.change(call)?,
        };
        let is_plain_delete = value.is_none() && condition == Condition::None;
        // A number may be a version.
        let found = call.output.filter(|output| is_plain_delete && matches!(output, Value::Str(_))).and_then(was_there);
        if let Some(is_found) = found {
            let outcome = if is_found { Outcome::Applied(None) } else { Outcome::NoKey };
            return Ok(Op::Change { value, condition: Condition::Present, outcome });
        }
        let outcome = match call.output {
            None => Outcome::Unknown,
            Some(Value::Int(0)) if value.is_some() => {
                return Err(Unsupported(
                    "0 stands for an absent key, so it is no new version. If versions begin at 0, as in ZooKeeper, record them \
                     plus 1; if 0 says that the change was refused, record false"
                        .into(),
                ));
            }
            Some(output) if output == call.input && output.as_int().is_none() => Outcome::Applied(None),
            Some(output) => self.outcome(output).ok_or_else(|| bad_output(call, "the new version, true or false"))?,
        };
        if is_plain_delete {
            // It returns whether it found the key.
            let is_found = |output: &Value| *output == Value::Bool(true) || named(output, FOUND).is_some();
            if outcome == Outcome::Refused || call.output.is_some_and(is_found) {
                condition = Condition::Present;
            }
        }
        Ok(Op::Change { value, condition, outcome })
    }

    fn seen(self, output: &Value) -> Option<(Value, Option<Value>)> {
        if let Some((own, value)) = self.pair(output) {
            return Some((value.clone(), version(Some(own))));
        }
        if named(output, VERSION).is_none() {
            return Some((output.clone(), None));
        }
        let [value, own, found, error] = parts(output, [CONTENT, VERSION, FOUND, ERROR_PART])?;
        let is_missing = match error_word(error) {
            Some(word) => is_among(word.as_str()?, &["errnokey"]).then_some(true)?,
            None => found == Some(&Value::Bool(false)) || value.is_none_or(is_unset) && own.is_none_or(is_unset),
        };
        Some(if is_missing { (Value::Nil, None) } else { (value?.clone(), version(own)) })
    }

    /// The value and the condition of a change.
    fn change(self, call: &Call<'_>) -> Result<(Option<Value>, Condition), Unsupported> {
        let input = match self.pair(call.input) {
            Some((Value::Nil, rest)) if self == Self::VersionFirst => rest,
            _ => call.input,
        };
        let has_condition = has_condition(input);
        let guarded = if has_condition { Guarded::of(input) } else { None };
        match (call.function, guarded) {
            ("delete", Some(guarded)) => Ok((None, guarded.condition)),
            ("delete", None) if input.is_nil() => Ok((None, Condition::None)),
            ("delete", None) => Err(bad_input(call, "null or {if-version}")),
            ("put" | "write" | "cas", Some(Guarded { value: Some(value), condition })) => {
                Ok((Some(value.clone()), condition))
            }
            ("put" | "write", _) if !has_condition && (!input.is_nil() || call.output.is_some()) => {
                Ok((Some(input.clone()), Condition::None))
            }
            ("put" | "write", _) => Err(bad_input(call, "a value, or {value, if-version}")),
            ("cas", _) => {
                let (old, new) = input.as_pair().ok_or_else(|| bad_input(call, "[old, new] or {value, if-version}"))?;
                Ok((Some(new.clone()), Condition::Value(old.clone())))
            }
            _ => Err(unknown_function(call, "get, put, delete, cas")),
        }
    }

    fn outcome(self, output: &Value) -> Option<Outcome> {
        if let Some((own, _)) = self.pair(output) {
            return Some(Outcome::Applied(version(Some(own))));
        }
        match output {
            Value::Bool(false) => Some(Outcome::Refused),
            _ if is_acknowledgment(output) => Some(Outcome::Applied(None)),
            Value::Str(word) if is_among(word, MISMATCH) => Some(Outcome::Refused),
            Value::Str(word) if is_among(word, &["errnokey"]) => Some(Outcome::NoKey),
            Value::Str(word) if is_among(word, &["errmaybe"]) => Some(Outcome::Unknown),
            Value::Str(word) if looks_like_error(output) && !word.contains(|letter: char| letter.is_ascii_digit()) => {
                None
            }
            Value::Int(..=0) | Value::List(_) | Value::Float(_) => None,
            Value::Map(_) => {
                let [_, own, applied, found, error] = parts(output, [CONTENT, VERSION, APPLIED, FOUND, ERROR_PART])?;
                Some(match (error_word(error), applied.map(Value::as_bool), found) {
                    (Some(word), ..) => self.outcome(word).filter(|it| !matches!(it, Outcome::Applied(_)))?,
                    (_, Some(None), _) => return None,
                    (_, Some(Some(false)), _) => Outcome::Refused,
                    (_, None, Some(Value::Bool(false))) if own.is_none_or(is_unset) => Outcome::NoKey,
                    _ => Outcome::Applied(version(own.filter(|own| !is_unset(own)))),
                })
            }
            _ => Some(Outcome::Applied(version(Some(output)))),
        }
    }
}
