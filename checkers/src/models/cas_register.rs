//! A register with compare-and-set.
//!
//! Rule: `read` returns the value; `write` replaces it; `cas [old, new]` replaces it with `new` and returns true if it
//! is `old`, else returns false and changes nothing. Unknown outcome: a `write` happened or not; a `cas` happened (and
//! succeeded or failed, depending on the value) or not. Pure: `read`, and a `cas` that returned false.

use super::first_observations::initial_values;
use super::results::{RESULTS, with_results};
use super::values::{cas, left, saw, swapped, unknown_function};
use super::{Access, Call, Example, FunctionDoc, Model, ModelEntry, OptionDoc, Unsupported};
use crate::history::Value;

/// A register with compare-and-set.
#[derive(Clone, Debug, Default)]
pub struct CasRegister {
    /// The value before all operations.
    pub initial: Value,
}

/// An operation on a single value.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Op {
    Read(Option<Value>),
    Write(Value),
    Cas(Value, Value, Option<bool>),
}

impl Op {
    /// The value afterwards, if the operation is possible.
    pub(super) fn step(&self, state: &Value) -> Option<Value> {
        match self {
            Self::Read(seen) => seen.as_ref().is_none_or(|seen| seen == state).then(|| state.clone()),
            Self::Write(value) => Some(value.clone()),
            Self::Cas(old, new, done) => match (old == state, done) {
                (true, Some(true) | None) => Some(new.clone()),
                (false, Some(false) | None) => Some(state.clone()),
                _ => None,
            },
        }
    }

    /// The value afterwards, if the operation alone tells it.
    pub(super) fn after(&self) -> Option<Vec<Value>> {
        match self {
            Self::Read(Some(value)) | Self::Write(value) | Self::Cas(_, value, Some(true)) => Some(vec![value.clone()]),
            Self::Read(None) | Self::Cas(..) => None,
        }
    }

    pub(super) fn is_pure(&self) -> bool {
        matches!(self, Self::Read(_) | Self::Cas(_, _, Some(false)))
    }

    pub(super) fn accesses(&self) -> Option<Vec<Access>> {
        Some(match self {
            Self::Read(seen) => saw(seen.as_ref()),
            Self::Write(value) => left(value),
            Self::Cas(old, new, done) => swapped(old, new, *done),
        })
    }
}

/// The methods of a [`Model`] whose state is one value that starts as `self.initial`, and whose `Op` has the rule.
macro_rules! one_value_methods {
    () => {
        fn initial(&self) -> Value {
            self.initial.clone()
        }

        fn step(&self, state: &Value, op: &Op, next: &mut Vec<Value>) {
            next.extend(op.step(state));
        }

        fn after(&self, op: &Op) -> Option<Vec<Value>> {
            op.after()
        }

        fn is_pure(&self, op: &Op) -> bool {
            op.is_pure()
        }

        fn accesses(&self, op: &Op) -> Option<Vec<Access>> {
            op.accesses()
        }

        fn unwritten(&self) -> Value {
            self.initial.clone()
        }

        fn noun(&self) -> &'static str {
            "value"
        }

        fn describe(&self, state: &Value) -> String {
            state.to_string()
        }
    };
}
pub(super) use one_value_methods;

pub(super) const INITIAL: OptionDoc = OptionDoc {
    name: "initial",
    summary: "the value before all operations",
    default: "null",
    guess: Some(initial_values),
};

pub(super) const READ: FunctionDoc = FunctionDoc { name: "read", shape: "→ the value, null if it was never written" };
pub(super) const WRITE: FunctionDoc = FunctionDoc { name: "write", shape: "value" };

pub(super) static ENTRY: ModelEntry = ModelEntry {
    id: "cas-register",
    summary: "a register with compare-and-set: read, write, cas",
    documentation: "`read` returns the value, `write` replaces it. `cas [old, new]` replaces the value with `new` \
        and returns true if it is `old`; otherwise it returns false and changes nothing. An output that repeats the \
        input counts as true, as in Jepsen. A cas with an unknown outcome may have succeeded, failed, or never run. \
        Reads and failed cas are pure.",
    example: Example {
        history: concat!(
            r#"{"process":"a","f":"write","input":1,"call":0,"return":1,"status":"ok"}"#,
            "\n",
            r#"{"process":"a","f":"cas","input":[1,2],"output":true,"call":2,"return":5,"status":"ok"}"#,
            "\n",
            r#"{"process":"b","f":"cas","input":[1,3],"output":true,"call":3,"return":4,"status":"ok"}"#,
            "\n",
        ),
        verdict: "violated",
    },
    functions: &[READ, WRITE, FunctionDoc { name: "cas", shape: "[old, new] → true or false" }],
    options: &[INITIAL, RESULTS],
    per_key: true,
    family: "register",
    build: |options| {
        let model = CasRegister { initial: options.value("initial") };
        with_results(options, model.clone(), model)
    },
};

impl Model for CasRegister {
    type State = Value;
    type Op = Op;

    fn parse(&self, call: &Call<'_>) -> Result<Op, Unsupported> {
        match call.function {
            "read" => Ok(Op::Read(call.output.cloned())),
            "write" => Ok(Op::Write(call.input.clone())),
            "cas" => cas(call).map(|(old, new, done)| Op::Cas(old, new, done)),
            _ => Err(unknown_function(call, "read, write, cas")),
        }
    }

    one_value_methods!();
}
