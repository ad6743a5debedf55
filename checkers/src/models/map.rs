//! One key of a concurrent map, such as Java's `ConcurrentMap` or Go's `sync.Map`.
//!
//! Rule: the key is absent or has a value. Each operation sees that, and may change it in the same step. Unknown outcome: it
//! happened or not. Pure: `get`, `contains`, and a change whose result says that its condition did not hold.

use super::first_observations::initial_values;
use super::results::{DELETES, RESULTS, with_results};
use super::several_keys;
use super::values::{appended, bad_input, bad_output, cas, left, saw, unknown_function};
use super::{
    Access, AnyModel, BadOption, Call, Example, FunctionDoc, Model, ModelEntry, OptionDoc, Options, Unsupported,
};
use crate::history::{History, Operation, Value};
use crate::vocabulary::fields::{APPLIED, CONTENT, FOUND, REMOVED};
use crate::vocabulary::outcomes::{DELETED, NO_KEY, is_acknowledgment};
use crate::vocabulary::{is_among, is_unset, parts};

/// One key of a map.
#[derive(Clone, Debug, Default)]
pub struct ConcurrentMap {
    /// The value before all operations; `None` if the key is absent.
    start: Option<Value>,
    /// What a read of an absent key returns, besides null.
    absent: Value,
    deletes: Deletes,
    /// Whether `get` may return a value together with a flag.
    has_flags: bool,
}

/// What `delete` returns.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum Deletes {
    #[default]
    Found,
    Previous,
    Ignored,
}

/// What must be true of the key.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Test {
    Any,
    Never,
    Absent,
    Present,
    AbsentOr(Value),
    /// It is there with this value.
    Holds(Value),
    /// A read returns this value, which may be that of an absent key.
    Reads(Value),
    ReadsOther(Value),
}

/// What becomes of the key.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Effect {
    Keep,
    Put(Value),
    Append(Value),
    Delete,
}

/// An operation of a [`ConcurrentMap`]: it needs `test`, and has its `effect` if `guard` holds too.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Op {
    pub(super) test: Test,
    pub(super) guard: Test,
    pub(super) effect: Effect,
}

/// The operations that tell a map from a `kv`.
const OWN_FUNCTIONS: [&str; 7] =
    ["put-if-absent", "setnx", "load-or-store", "swap", "replace", "load-and-delete", "compare-and-delete"];

pub(super) static ENTRY: ModelEntry = ModelEntry {
    id: "map",
    summary: "a concurrent map: get, put, delete, cas, put-if-absent, load-or-store, swap, load-and-delete and others",
    documentation: "Java's ConcurrentMap and Go's sync.Map. A result that shows what was there is \
        the value or null, or the value with a flag: `[value, found]` or `{\"value\": …, \"found\": …}`, where the flag may \
        also be `loaded`, `exists` or `ok`. `put-if-absent` returns what was there, or whether it stored. `load-or-store` \
        returns the value that is there afterwards, and its flag says whether it was there before. `replace value` and \
        `compare-and-delete` change only a key that is there; `replace [old, new]` is `cas`, and `delete value` is \
        `compare-and-delete`. `setnx` may also return \"OK\" or null. Changes with an unknown outcome may have \
        happened or not. Reads, and changes whose condition did not hold, are pure. Operations on several keys are \
        those of `kv`.",
    example: Example {
        history: r#"{"process":"a","f":"put-if-absent","key":"x","input":4,"output":true,"call":0,"return":3,"status":"ok"}
{"process":"b","f":"put-if-absent","key":"x","input":5,"output":true,"call":1,"return":4,"status":"ok"}
"#,
        verdict: "violated",
    },
    functions: &[
        FunctionDoc { name: "get", shape: "→ value, or null when absent" },
        FunctionDoc { name: "put", shape: "value" },
        FunctionDoc { name: "delete", shape: "" },
        FunctionDoc { name: "cas", shape: "[old, new] → true or false" },
        FunctionDoc { name: "contains", shape: "→ true or false" },
        FunctionDoc { name: "put-if-absent", shape: "value → the previous value or null; or whether it stored" },
        FunctionDoc { name: "setnx", shape: "value → 1 or true if it stored, else 0 or false" },
        FunctionDoc { name: "load-or-store", shape: "value → the value afterwards, [that value, loaded], or loaded" },
        FunctionDoc { name: "swap", shape: "value → the previous value or null" },
        FunctionDoc { name: "replace", shape: "value → the previous value or null; or whether it stored" },
        FunctionDoc { name: "load-and-delete", shape: "→ the previous value or null" },
        FunctionDoc { name: "compare-and-delete", shape: "value → true or false" },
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
            guess: Some(initial_values),
        },
        RESULTS,
        DELETES,
        several_keys::CONTENTS,
    ],
    per_key: true,
    family: "map",
    build: |options| {
        let model = ConcurrentMap::new(options)?;
        with_results(options, model.clone(), model)
    },
};

fn deletes(options: &Options<'_>) -> Result<Option<Deletes>, BadOption> {
    match options.get(DELETES.name).map(Value::as_str) {
        None | Some(Some("auto")) => Ok(None),
        Some(Some("found")) => Ok(Some(Deletes::Found)),
        Some(Some("previous")) => Ok(Some(Deletes::Previous)),
        Some(Some("ignored")) => Ok(Some(Deletes::Ignored)),
        Some(_) => Err((DELETES.name, "auto, found, previous or ignored")),
    }
}

/// The model of a `kv` whose deletes have results: they tell an absent key from one that has the value of an absent one.
pub(super) fn for_kv(options: &Options<'_>) -> Result<Option<Box<dyn AnyModel>>, BadOption> {
    let model = ConcurrentMap::of_kv(options)?;
    model.checks_deletes().then(|| with_results(options, model.clone(), model)).transpose()
}

/// The value, if any, and the flag of a result such as `[3, true]` or `{"value": 3, "loaded": true}`.
pub(crate) fn flagged(output: &Value) -> Option<(Option<&Value>, bool)> {
    if let Some((value, Value::Bool(flag))) = output.as_pair() {
        return Some((Some(value), *flag));
    }
    let [value, found, ok] = parts(output, [CONTENT, FOUND, &["ok"]])?;
    Some((value, found.xor(ok)?.as_bool()?))
}

/// A boolean, which Redis and SQL write as 0 or 1.
pub(crate) fn truth(output: &Value) -> Option<bool> {
    match output {
        Value::Int(count @ 0..=1) => Some(*count == 1),
        Value::Map(_) => parts(output, [APPLIED])?[0]?.as_bool(),
        _ => output.as_bool(),
    }
}

/// Whether the result of a delete says that the key was there: a flag, a count or a word, alone or beside acknowledgments.
pub(crate) fn was_there(output: &Value) -> Option<bool> {
    match output {
        Value::Str(word) if is_among(word, DELETED) => Some(true),
        Value::Str(word) if is_among(word, NO_KEY) || is_among(word, &["notfound"]) => Some(false),
        Value::Map(pairs) => truth(output).or_else(|| {
            let said = |(name, part): &(Value, Value)| match part {
                Value::Str(_) => was_there(part),
                _ => truth(part).filter(|_| name.as_str().is_some_and(|name| is_among(name, REMOVED))),
            };
            let mut telling = pairs.iter().filter(|pair| said(pair).is_some() || !is_acknowledgment(&pair.1));
            let (only, None) = (telling.next()?, telling.next()) else { return None };
            said(only)
        }),
        _ => truth(output),
    }
}

fn presence(is_there: bool) -> Test {
    if is_there { Test::Present } else { Test::Absent }
}

impl ConcurrentMap {
    pub(super) fn new(options: &Options<'_>) -> Result<Self, BadOption> {
        let initial = options.value("initial");
        let (start, absent) = if is_unset(&initial) { (None, initial) } else { (Some(initial), Value::Nil) };
        Ok(Self { start, absent, deletes: deletes(options)?.unwrap_or_default(), has_flags: true })
    }

    /// A `kv` that knows whether its key is present.
    pub(super) fn of_kv(options: &Options<'_>) -> Result<Self, BadOption> {
        let deletes = deletes(options)?.unwrap_or(Deletes::Ignored);
        Ok(Self { start: None, absent: options.value("initial"), deletes, has_flags: false })
    }

    pub(super) fn checks_deletes(&self) -> bool {
        self.deletes != Deletes::Ignored
    }

    pub(super) fn holding(self, start: Value) -> Self {
        Self { start: Some(start), ..self }
    }

    /// The state after an operation; `None` if it is impossible.
    pub(super) fn next(&self, state: &Option<Value>, op: &Op) -> Option<Option<Value>> {
        self.passes(state, &op.test).then(|| match &op.effect {
            _ if !self.passes(state, &op.guard) => state.clone(),
            Effect::Keep => state.clone(),
            Effect::Put(value) => Some(value.clone()),
            Effect::Append(tail) => Some(appended(state.as_ref().unwrap_or(&self.absent), tail)),
            Effect::Delete => None,
        })
    }

    /// Whether a history has operations or results that a `kv` does not have.
    pub(crate) fn recognizes(history: &History) -> bool {
        let functions = history.functions();
        let (get, put) = (functions.find("get"), functions.find("put"));
        let all = |function| history.operations().iter().filter(move |op| Some(op.function) == function);
        let has_flags = || {
            let mut outputs = all(get).map(|op| &op.output).filter(|output| !output.is_nil()).peekable();
            outputs.peek().is_some()
                && outputs.all(|output| flagged(output).is_some())
                && all(put).all(|op| flagged(&op.input).is_none())
        };
        let is_conditional =
            |op: &Operation| !is_unset(&op.input) && op.input != op.key && op.output.as_bool().is_some();
        let has_condition = || all(functions.find("delete")).any(is_conditional);
        OWN_FUNCTIONS.iter().any(|name| functions.find(name).is_some())
            || put.is_some() && (functions.find("contains").is_some() || has_flags() || has_condition())
    }

    /// What a result shows of the key before the operation.
    fn before(&self, output: &Value) -> Test {
        match flagged(output).filter(|_| self.has_flags || output.as_pair().is_none()) {
            Some((Some(value), true)) => Test::Holds(value.clone()),
            Some((_, is_there)) => presence(is_there),
            None => Test::Reads(output.clone()),
        }
    }

    pub(super) fn passes(&self, state: &Option<Value>, test: &Test) -> bool {
        let reads = |value: &Value| match state {
            Some(own) => own == value,
            None => *value == self.absent || self.has_flags && value.is_nil(),
        };
        match test {
            Test::Any => true,
            Test::Never => false,
            Test::Absent => state.is_none(),
            Test::AbsentOr(value) => state.as_ref().is_none_or(|own| own == value),
            Test::Present => state.is_some(),
            Test::Holds(value) => state.as_ref() == Some(value),
            Test::Reads(value) => reads(value),
            Test::ReadsOther(value) => !reads(value),
        }
    }

    /// A change that takes effect only if the key reads as `old`.
    fn compared(old: Value, effect: Effect, is_done: Option<bool>) -> Op {
        match is_done {
            None => Op { test: Test::Any, guard: Test::Reads(old), effect },
            Some(true) => Op { test: Test::Reads(old), guard: Test::Any, effect },
            Some(false) => Op { test: Test::ReadsOther(old), guard: Test::Any, effect: Effect::Keep },
        }
    }

    /// `put-if-absent` and its relatives, and `replace`: they store only if the key is there, or only if it is not.
    fn guarded_put(&self, call: &Call<'_>) -> Result<Op, Unsupported> {
        let (needs_key, effect) = (call.function == "replace", Effect::Put(call.input.clone()));
        let guard = presence(needs_key);
        let Some(output) = call.output else { return Ok(Op { test: Test::Any, guard, effect }) };
        let stored = |is_stored: bool| presence(is_stored == needs_key);
        let test = match (call.function, output) {
            // As `SET NX` of Redis.
            ("setnx", Value::Nil | Value::Str(_)) if is_acknowledgment(output) => stored(!output.is_nil()),
            ("setnx", _) => stored(truth(output).ok_or_else(|| bad_output(call, "0, 1, true, false, OK or null"))?),
            (_, Value::Bool(_)) if call.input.as_bool().is_some() => {
                return Err(bad_output(call, "`[value, found]` where values are booleans"));
            }
            ("load-or-store", Value::Bool(is_loaded)) => presence(*is_loaded),
            ("load-or-store", _) => match flagged(output) {
                // Recorders leave the value unset, or repeat their own.
                Some((Some(value), false)) if value != call.input && !is_unset(value) => Test::Never,
                Some(_) => self.before(output),
                // It found its own value, or nothing.
                None if output == call.input => {
                    return Ok(Op { test: Test::AbsentOr(output.clone()), guard: Test::Any, effect });
                }
                None => Test::Holds(output.clone()),
            },
            (_, Value::Bool(is_stored)) => stored(*is_stored),
            (_, Value::Map(_)) if truth(output).is_some() => stored(truth(output) == Some(true)),
            (_, Value::Str(_)) if is_acknowledgment(output) => stored(true),
            _ => match self.before(output) {
                Test::Reads(value) if value.is_nil() => Test::Absent,
                test => test,
            },
        };
        let is_there = match &test {
            Test::Reads(value) if *value == self.absent => return Ok(Op { test, guard, effect }),
            test => *test != Test::Absent,
        };
        Ok(Op { test, guard: Test::Any, effect: if is_there == needs_key { effect } else { Effect::Keep } })
    }

    fn delete(&self, call: &Call<'_>) -> Result<Op, Unsupported> {
        let test = match (call.output, self.deletes) {
            (None, _) | (_, Deletes::Ignored) => Test::Any,
            (Some(output), Deletes::Previous) => self.before(output),
            (Some(output), Deletes::Found) => match was_there(output) {
                Some(is_found) => presence(is_found),
                None if flagged(output).is_some() => self.before(output),
                None if is_acknowledgment(output) => Test::Any,
                None => {
                    return Err(bad_output(
                        call,
                        "whether it found the key, unless the option `deletes` says otherwise",
                    ));
                }
            },
        };
        let effect = if test == Test::Absent { Effect::Keep } else { Effect::Delete };
        Ok(Op { test, guard: Test::Any, effect })
    }
}

impl Model for ConcurrentMap {
    type State = Option<Value>;
    type Op = Op;

    fn parse(&self, call: &Call<'_>) -> Result<Op, Unsupported> {
        let plain = |test, effect| Ok(Op { test, guard: Test::Any, effect });
        let before = || call.output.map_or(Test::Any, |output| self.before(output));
        let answer =
            || call.output.map(|output| truth(output).ok_or_else(|| bad_output(call, "true or false"))).transpose();
        let is_cas = call.input.as_pair().is_some() && call.output.is_none_or(|output| output.as_bool().is_some());
        match call.function {
            "get" if self.has_flags => plain(before(), Effect::Keep),
            "get" => plain(call.output.cloned().map_or(Test::Any, Test::Reads), Effect::Keep),
            "contains" => plain(answer()?.map_or(Test::Any, presence), Effect::Keep),
            "put" => plain(Test::Any, Effect::Put(call.input.clone())),
            "append" if call.input.as_str().is_some() => plain(Test::Any, Effect::Append(call.input.clone())),
            "append" => Err(bad_input(call, "text")),
            "cas" | "replace" | "swap" if call.function == "cas" || is_cas => {
                cas(call).map(|(old, new, is_done)| Self::compared(old, Effect::Put(new), is_done))
            }
            "swap" | "load-and-delete" => {
                let effect = if call.function == "swap" { Effect::Put(call.input.clone()) } else { Effect::Delete };
                match call.output {
                    Some(Value::Bool(is_loaded)) if call.input.as_bool().is_none() => {
                        plain(presence(*is_loaded), effect)
                    }
                    _ => plain(before(), effect),
                }
            }
            "put-if-absent" | "setnx" | "load-or-store" | "replace" => self.guarded_put(call),
            "delete" if !self.has_flags || call.input.is_nil() => self.delete(call),
            "delete" | "compare-and-delete" => Ok(Self::compared(call.input.clone(), Effect::Delete, answer()?)),
            _ => Err(unknown_function(call, "the operations of a map")),
        }
    }

    fn initial(&self) -> Option<Value> {
        self.start.clone()
    }

    fn step(&self, state: &Option<Value>, op: &Op, next: &mut Vec<Option<Value>>) {
        next.extend(self.next(state, op));
    }

    fn after(&self, op: &Op) -> Option<Vec<Option<Value>>> {
        match (&op.effect, &op.test) {
            _ if op.guard != Test::Any => None,
            (Effect::Put(value), _) | (Effect::Keep, Test::Holds(value)) => Some(vec![Some(value.clone())]),
            (Effect::Delete, _) | (Effect::Keep, Test::Absent) => Some(vec![None]),
            (Effect::Keep, Test::Reads(value)) => {
                Some([Some(value.clone()), None].into_iter().filter(|state| self.passes(state, &op.test)).collect())
            }
            _ => None,
        }
    }

    fn is_pure(&self, op: &Op) -> bool {
        op.effect == Effect::Keep
    }

    fn accesses(&self, op: &Op) -> Option<Vec<Access>> {
        let other = |value: &Value| vec![Access::Other { place: Value::Nil, value: value.clone() }];
        let seen = match &op.test {
            Test::Any => Vec::new(),
            Test::Absent => saw(Some(&self.absent)),
            Test::Reads(Value::Nil) if self.has_flags => saw(Some(&self.absent)),
            Test::Holds(value) | Test::Reads(value) => saw(Some(value)),
            Test::ReadsOther(value) => other(value),
            // These do not show which write they saw.
            Test::Present | Test::AbsentOr(_) => Vec::new(),
            Test::Never => return None,
        };
        let written = match &op.effect {
            Effect::Keep => Vec::new(),
            Effect::Put(value) => left(value),
            Effect::Delete => left(&self.absent),
            Effect::Append(_) => return None,
        };
        Some([seen, written].concat())
    }

    fn unwritten(&self) -> Value {
        self.start.clone().unwrap_or_else(|| self.absent.clone())
    }

    fn noun(&self) -> &'static str {
        "value"
    }

    fn describe(&self, state: &Option<Value>) -> String {
        state.as_ref().map_or_else(|| "absent".to_owned(), Value::to_string)
    }
}
