//! Consensus: the first proposed value is decided, and never changes.
//!
//! Rule: `propose v` decides `v` if nothing was decided yet, and returns the decided value; `learn` returns the decided
//! value, or null if there is none. Unknown outcome: the proposal was made or not. Pure: `learn`.

use super::values::{bad_input, unknown_function};
use super::{Call, Example, FunctionDoc, Model, ModelEntry, Unsupported, erase};
use crate::history::Value;

/// A value that is decided once.
#[derive(Clone, Copy, Debug, Default)]
pub struct Consensus;

/// An operation of [`Consensus`]; outputs are `None` when unknown.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Op {
    Propose(Value, Option<Value>),
    Learn(Option<Value>),
}

pub(super) static ENTRY: ModelEntry = ModelEntry {
    id: "consensus",
    summary: "consensus on one value: propose, learn",
    documentation: "`propose v` decides `v` if nothing was decided yet, and returns the decided value. `learn` \
        returns the decided value, or null if there is none. A proposal with an unknown outcome may have been made or \
        not. `learn` is pure.",
    example: Example {
        history: r#"{"process":"a","f":"propose","input":1,"output":1,"call":0,"return":3,"status":"ok"}
{"process":"b","f":"propose","input":2,"output":2,"call":1,"return":2,"status":"ok"}
"#,
        verdict: "violated",
    },
    functions: &[
        FunctionDoc { name: "propose", shape: "value → the decided value" },
        FunctionDoc { name: "learn", shape: "→ the decided value, or null" },
    ],
    options: &[],
    per_key: true,
    family: "consensus",
    build: |_| Ok(erase(Consensus)),
};

impl Model for Consensus {
    type State = Value;
    type Op = Op;

    fn parse(&self, call: &Call<'_>) -> Result<Op, Unsupported> {
        match call.function {
            "propose" if call.input.is_nil() => Err(bad_input(call, "a value")),
            "propose" => Ok(Op::Propose(call.input.clone(), call.output.cloned())),
            "learn" => Ok(Op::Learn(call.output.cloned())),
            _ => Err(unknown_function(call, "propose, learn")),
        }
    }

    fn initial(&self) -> Value {
        Value::Nil
    }

    fn step(&self, decided: &Value, op: &Op, next: &mut Vec<Value>) {
        let (after, answer) = match op {
            Op::Propose(value, answer) if decided.is_nil() => (value, answer),
            Op::Propose(_, answer) | Op::Learn(answer) => (decided, answer),
        };
        if answer.as_ref().is_none_or(|answer| answer == after) {
            next.push(after.clone());
        }
    }

    fn after(&self, op: &Op) -> Option<Vec<Value>> {
        let (Op::Propose(_, decided) | Op::Learn(decided)) = op;
        // A proposal leaves a decision.
        let is_possible = |decided: &Value| !decided.is_nil() || matches!(op, Op::Learn(_));
        decided.clone().map(|decided| Vec::from_iter(Some(decided).filter(is_possible)))
    }

    fn is_pure(&self, op: &Op) -> bool {
        matches!(op, Op::Learn(_))
    }

    fn noun(&self) -> &'static str {
        "decision"
    }

    fn describe(&self, decided: &Value) -> String {
        decided.to_string()
    }
}
