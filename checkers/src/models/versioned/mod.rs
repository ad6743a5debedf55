//! One key of a store with versions or etags, and changes that depend on them.
//!
//! Rule: every change gives the key a new version. A change with a condition takes effect exactly if the key has that version;
//! 0 stands for an absent key. A version that no result has shown yet is unknown, and the first operation that names it makes it
//! known. Unknown outcome: a change happened or not. Pure: a `get` without a version, and a refused change.

mod shapes;
mod survey;
mod unseen;

pub(super) use shapes::Op;
pub(crate) use shapes::wrapped_value;
pub(crate) use survey::VersionSurvey;

use super::several_keys;
use super::start::first_read;
use super::values::{left, saw};
use super::{Access, BadOption, Call, Example, FunctionDoc, Model, ModelEntry, OptionDoc, Options, Unsupported, erase};
use crate::history::Value;
use crate::vocabulary::is_unset;
use shapes::{Condition, Layout, Outcome};
use unseen::Unseen;

/// One key of a store with versions.
#[derive(Clone, Debug, Default)]
pub struct VersionedKv {
    initial: Value,
    scheme: Scheme,
    layout: Layout,
    /// The option `etags`.
    etags: Value,
    /// Whether a `delete` without a condition says nothing by returning true.
    ignores_deletes: bool,
    /// Whether `put {"value": v}` writes v, and not the map.
    unwraps: bool,
}

/// How the version after a change follows from the one before it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum Scheme {
    Counted,
    Increasing,
    #[default]
    Opaque,
    Ignored,
}

/// The state of a [`VersionedKv`].
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct State {
    /// `None` if the key is absent.
    value: Option<Value>,
    /// The last version that is known, or a lower bound for it; null if there is none.
    version: Value,
    /// Whether that is the version of `value`, and not an earlier one.
    is_current: bool,
    /// The value that an earlier version had, if versions are opaque.
    earlier_value: Option<Value>,
    /// Whether the key was deleted since that version, so that versions may begin again.
    was_deleted: bool,
    /// If the value is from before the recording, and nobody has seen it. `value` then only stands for it.
    unseen: Option<Unseen>,
}

impl State {
    /// `None` if the key is absent.
    pub(super) fn value(&self) -> Option<&Value> {
        self.value.as_ref()
    }
}

pub(super) static ENTRY: ModelEntry = ModelEntry {
    id: "versioned-kv",
    summary: "a key-value store with versions or etags, and conditional changes: get, put, delete, cas",
    documentation: "Every change gives the key a new version. `put {\"value\": v, \"if-version\": n}` and `delete \
        {\"if-version\": n}` take effect exactly if the key has the version n, and return false otherwise; 0 stands for an \
        absent key, and \"*\" for any version. A change may return the new version, alone or as `{\"version\": n}`, and \
        `get` may return `{\"value\": v, \"version\": n}`. `revision`, `etag`, `if_match` and similar names count too, and \
        so do the pairs `[version, value]` of Jepsen's etcd test. The option `versions` says how versions follow each other: \
        `counted` from 1 for each key; `increasing`, as the revisions of a whole store are; or `opaque`, where only different \
        values need different versions. After a `delete`, versions may begin again. `read` and `write` are `get` and `put`. \
        Changes with an unknown outcome may have happened or not. Operations on several keys are those of `kv`; a \
        listing may report `{\"key\": k, \"value\": v, \"version\": n}`, with or without the value.",
    example: Example {
        history: r#"{"process":"a","f":"put","key":"x","input":"p","output":"e1","call":0,"return":1,"status":"ok"}
{"process":"a","f":"put","key":"x","input":{"value":"q","if-version":"e1"},"output":"e2","call":2,"return":3,"status":"ok"}
{"process":"b","f":"put","key":"x","input":{"value":"r","if-version":"e1"},"output":"e3","call":4,"return":5,"status":"ok"}
"#,
        verdict: "violated",
    },
    functions: &[
        FunctionDoc { name: "get", shape: "→ {value, version}, the value alone, or null when absent" },
        FunctionDoc { name: "put", shape: "value or {value, if-version} → the new version, true or false" },
        FunctionDoc { name: "delete", shape: "null or {if-version} → true or false" },
        FunctionDoc { name: "cas", shape: "[old, new] or {value, if-version} → the new version, true or false" },
        FunctionDoc { name: "read", shape: "→ as get" },
        FunctionDoc { name: "write", shape: "as put → as put" },
        several_keys::LIST,
        several_keys::DELETE_RANGE,
        several_keys::MULTI_GET,
        several_keys::MULTI_PUT,
        several_keys::MULTI_DELETE,
    ],
    options: &[
        OptionDoc {
            name: "initial",
            summary: "the value before all operations; null, 0 and \"\" are what an absent key returns",
            default: "null",
            guess: Some(first_read),
        },
        OptionDoc {
            name: "versions",
            summary: "how versions follow each other: `counted`, `increasing`, `opaque`, or `ignored` in results",
            default: "auto",
            guess: None,
        },
        OptionDoc {
            name: "pairs",
            summary: "what a pair in a result is: `version-first`, `value-first`, or `none` but a value",
            default: "auto",
            guess: None,
        },
        OptionDoc {
            name: "deletes",
            summary: "what true means as the result of a delete without a condition: that it `found` the key, or nothing (`ignored`)",
            default: "auto",
            guess: None,
        },
        OptionDoc {
            name: "inputs",
            summary: "what `put {\"value\": v}` without a condition writes: v (`wrapped`), or the map (`plain`)",
            default: "auto",
            guess: None,
        },
        OptionDoc {
            name: "etags",
            summary: "for opaque versions, the list of values that each may stand for",
            default: "those that the history shows",
            guess: None,
        },
        several_keys::CONTENTS,
    ],
    per_key: true,
    family: "versioned-kv",
    build: |options| VersionedKv::new(options).map(erase),
};

/// The versions that a successful change names. 0 stands for an absent key.
pub(crate) struct ChangedVersions {
    pub replaced: Option<Value>,
    pub created: Option<Value>,
}

impl Op {
    /// `None` unless it is a change that succeeded.
    pub(crate) fn changed_versions(&self) -> Option<ChangedVersions> {
        let Self::Change { value, condition, outcome: Outcome::Applied(created) } = self else { return None };
        let replaced = match condition {
            Condition::Version(version) => Some(version.clone()),
            Condition::Absent => Some(Value::Int(0)),
            _ => None,
        };
        Some(ChangedVersions { replaced, created: if value.is_some() { created.clone() } else { Some(Value::Int(0)) } })
    }
}

impl VersionedKv {
    /// The model with these options; `auto` is `opaque` and `none`.
    ///
    /// # Errors
    /// The option that is wrong, and what was expected.
    pub fn new(options: &Options<'_>) -> Result<Self, BadOption> {
        let scheme = match options.get("versions").map(Value::as_str) {
            None | Some(Some("auto" | "opaque")) => Scheme::Opaque,
            Some(Some("counted")) => Scheme::Counted,
            Some(Some("increasing")) => Scheme::Increasing,
            Some(Some("ignored")) => Scheme::Ignored,
            Some(_) => return Err(("versions", "auto, counted, increasing, opaque or ignored")),
        };
        let layout = match options.get("pairs").map(Value::as_str) {
            None | Some(Some("auto" | "none")) => Layout::Fields,
            Some(Some("version-first")) => Layout::VersionFirst,
            Some(Some("value-first")) => Layout::ValueFirst,
            Some(_) => return Err(("pairs", "auto, version-first, value-first or none")),
        };
        let ignores_deletes = match options.get("deletes").map(Value::as_str) {
            None | Some(Some("auto" | "found")) => false,
            Some(Some("ignored")) => true,
            Some(_) => return Err(("deletes", "auto, found or ignored")),
        };
        let unwraps = match options.get("inputs").map(Value::as_str) {
            None | Some(Some("auto" | "plain")) => false,
            Some(Some("wrapped")) => true,
            Some(_) => return Err(("inputs", "auto, wrapped or plain")),
        };
        match options.value("etags") {
            etags @ (Value::Nil | Value::Map(_)) => {
                Ok(Self { initial: options.value("initial"), scheme, layout, etags, ignores_deletes, unwraps })
            }
            _ => Err(("etags", "a map from versions to lists of values")),
        }
    }

    /// Whether a version may stand for a value. Otherwise a write that timed out could have got any old etag.
    fn may_name(&self, version: &Value, value: &Value) -> bool {
        let Value::Map(etags) = &self.etags else { return true };
        let found = etags.binary_search_by(|(known, _)| known.cmp(version)).ok();
        found.and_then(|at| etags[at].1.as_list()).is_none_or(|values| values.contains(value))
    }

    /// The state if the key is there and has this version.
    pub(super) fn with_version(&self, state: &State, version: &Value) -> Option<State> {
        let value = state.value.as_ref()?;
        let fits = match (self.scheme, state.version.as_int(), version.as_int()) {
            _ if state.is_current => state.version == *version,
            (Scheme::Counted | Scheme::Increasing, Some(last), Some(new)) => {
                new > last || state.was_deleted && new <= 1
            }
            _ => self.may_name(version, value) && (state.version != *version || state.earlier_value == state.value),
        };
        let version = version.clone();
        fits.then(|| State {
            value: state.value.clone(),
            version,
            is_current: true,
            earlier_value: None,
            was_deleted: false,
            unseen: state.unseen.clone(),
        })
    }

    /// The state after a change, whose version is not known yet unless versions are counted.
    pub(super) fn changed(&self, state: &State, value: Option<&Value>) -> State {
        let (value, was_deleted) = (value.cloned(), state.was_deleted || value.is_none());
        match (self.scheme, state.version.as_int()) {
            _ if value.is_none() && state.value.is_none() => state.clone(),
            // Stores differ in whether the count begins again, goes on, or includes the deletion.
            (Scheme::Counted, _) if value.is_none() => State {
                value,
                version: Value::Int(0),
                is_current: false,
                earlier_value: None,
                was_deleted,
                unseen: None,
            },
            (Scheme::Counted, Some(last)) if state.is_current || !was_deleted && state.value.is_none() => {
                State { value, version: Value::Int(last.saturating_add(1)), is_current: true, ..state.clone() }
            }
            (Scheme::Opaque, _) if state.is_current => State {
                value,
                version: state.version.clone(),
                is_current: false,
                earlier_value: state.value.clone(),
                was_deleted: false,
                unseen: None,
            },
            (Scheme::Opaque, _) => State { value, ..state.clone() },
            // The version that is replaced was at least 1 more than the last known one.
            (_, Some(last)) if !state.is_current && state.value.is_some() && !was_deleted => {
                State { value, version: Value::Int(last.saturating_add(1)), ..state.clone() }
            }
            // The count may have begun again with a change whose version nobody saw.
            (_, Some(_)) if state.was_deleted && state.value.is_some() => {
                State { value, version: Value::Int(0), is_current: false, was_deleted, ..state.clone() }
            }
            _ => State { value, is_current: false, was_deleted, ..state.clone() },
        }
    }

    /// The state of a key that had a value before all operations.
    pub(super) fn holding(&self, value: &Value) -> State {
        State { value: Some(value.clone()), ..self.initial() }
    }

    /// The version that a listing reports, unless it is unset or ignored.
    pub(super) fn reported(&self, version: &Value) -> Option<Value> {
        shapes::version(Some(version)).filter(|_| self.scheme != Scheme::Ignored)
    }

    /// The state after an operation; `None` if it is impossible.
    pub(super) fn next(&self, state: &State, op: &Op) -> Option<State> {
        let with = |state: State, version: &Option<Value>| match version {
            Some(version) if state.value.is_some() => self.with_version(&state, version),
            _ => Some(state),
        };
        match op {
            Op::Get(None) => Some(state.clone()),
            Op::Get(Some((Value::Nil, _))) => self.reads(state, &Value::Nil).then(|| state.clone()),
            Op::Get(Some((value, version))) => self.reads(state, value).then(|| with(state.clone(), version)).flatten(),
            Op::Change { value, condition, outcome } => {
                let met = self.meeting(state, condition);
                let changed = || met.as_ref().map(|met| self.changed(met, value.as_ref()));
                match outcome {
                    Outcome::Applied(version) => changed().and_then(|state| with(state, version)),
                    Outcome::Unknown => changed().or_else(|| Some(state.clone())),
                    Outcome::NoKey => state.value.is_none().then(|| state.clone()),
                    // A version that is not known may be any other.
                    Outcome::Refused => {
                        let is_open = matches!(condition, Condition::Version(_)) && !state.is_current;
                        (met.is_none() || is_open || *condition == Condition::None).then(|| state.clone())
                    }
                }
            }
        }
    }

    fn reads(&self, state: &State, seen: &Value) -> bool {
        state.value.as_ref().map_or(seen.is_nil() || is_unset(seen) && *seen == self.initial, |value| value == seen)
    }

    /// The state if a condition holds.
    fn meeting(&self, state: &State, condition: &Condition) -> Option<State> {
        let holds = match condition {
            Condition::None => true,
            Condition::Absent => state.value.is_none() || state.is_current && state.version == Value::Int(0),
            Condition::Present => state.value.is_some(),
            Condition::Value(old) => self.reads(state, old),
            Condition::Version(version) => return self.with_version(state, version),
        };
        holds.then(|| state.clone())
    }
}

impl Model for VersionedKv {
    type State = State;
    type Op = Op;

    fn parse(&self, call: &Call<'_>) -> Result<Op, Unsupported> {
        let is_flag =
            call.function == "delete" && call.input.is_nil() && call.output.and_then(Value::as_bool).is_some();
        let call = &if is_flag && self.ignores_deletes { Call { output: Some(&Value::Nil), ..*call } } else { *call };
        let mut op = self.layout.parse(call, self.unwraps)?;
        let (reported, expected) = op.versions();
        match self.scheme {
            Scheme::Ignored if expected.is_some() => {
                return Err(Unsupported("a condition needs versions, but the option `versions` ignores them".into()));
            }
            Scheme::Ignored => op.forget_version(),
            Scheme::Opaque => {}
            Scheme::Counted | Scheme::Increasing => {
                if let Some(other) = reported.into_iter().chain(expected).find(|version| version.as_int().is_none()) {
                    return Err(Unsupported(format!(
                        "the version {other} is no integer; set the option `versions=opaque`"
                    )));
                }
            }
        }
        Ok(op)
    }

    fn initial(&self) -> State {
        let value = Some(self.initial.clone()).filter(|value| !is_unset(value));
        let version = if self.scheme == Scheme::Counted { Value::Int(0) } else { Value::Nil };
        State { value, version, is_current: false, earlier_value: None, was_deleted: false, unseen: None }
    }

    fn unknown(&self) -> Option<State> {
        Some(State::unknown())
    }

    fn step(&self, state: &State, op: &Op, next: &mut Vec<State>) {
        match &state.unseen {
            None => next.extend(self.next(state, op)),
            Some(unseen) => self.step_unseen(state, unseen, op, next),
        }
    }

    fn after(&self, op: &Op) -> Option<Vec<State>> {
        let mut after = Vec::new();
        self.step(&State::unknown(), op, &mut after);
        after.iter().all(|state| state.unseen.is_none()).then_some(after)
    }

    fn is_pure(&self, op: &Op) -> bool {
        matches!(op, Op::Get(None | Some((_, None))) | Op::Change { outcome: Outcome::Refused | Outcome::NoKey, .. })
    }

    fn accesses(&self, op: &Op) -> Option<Vec<Access>> {
        let absent = if is_unset(&self.initial) { &self.initial } else { &Value::Nil };
        Some(match op {
            Op::Get(seen) => saw(seen.as_ref().map(|(value, _)| if value.is_nil() { absent } else { value })),
            Op::Change { outcome: Outcome::Refused | Outcome::NoKey, .. } => Vec::new(),
            Op::Change { value, condition: Condition::Value(old), outcome: Outcome::Applied(_) } => {
                [saw(Some(old)), left(value.as_ref().unwrap_or(absent))].concat()
            }
            Op::Change { value, .. } => left(value.as_ref().unwrap_or(absent)),
        })
    }

    fn unwritten(&self) -> Value {
        self.initial.clone()
    }

    fn noun(&self) -> &'static str {
        "value"
    }

    fn describe(&self, state: &State) -> String {
        match &state.value {
            _ if state.unseen.is_some() => "one from before the recording".to_owned(),
            None => "absent".to_owned(),
            Some(value) if state.is_current => format!("{value} at version {}", state.version),
            Some(value) if is_unset(&state.version) => value.to_string(),
            Some(value) => format!("{value} at a version after {}", state.version),
        }
    }
}
