//! A stack: last in, first out.
//!
//! Rule: `push v` puts v on top; `pop` removes the top value and returns it, or returns null if the stack is empty.
//! Unknown outcome: a `push` happened or not; a `pop` removed an unknown value, found the stack empty, or did not
//! happen. Pure: a `pop` that returned null.

use super::fifo_queue::{Op, collection_methods};
use super::values::member;
use super::{Access, Call, Example, FunctionDoc, Model, ModelEntry, Unsupported, erase};
use crate::history::Value;

/// Values, last in, first out.
#[derive(Clone, Copy, Debug, Default)]
pub struct Stack;

/// At the bottom: any number of unknown values. Null is never pushed.
const UNKNOWN: Value = Value::Nil;

pub(super) static ENTRY: ModelEntry = ModelEntry {
    id: "stack",
    summary: "a stack: push, pop",
    documentation: "`push v` adds a value (not null); `pop` removes the newest value and returns it, or returns \
        null if the stack is empty. If the outcome is unknown, a `push` may have happened, and a `pop` may have \
        removed a value. A `pop` that returned null is pure. If all values are different, an exact method decides.",
    example: Example {
        history: r#"{"process":"a","f":"push","input":1,"call":0,"return":1,"status":"ok"}
{"process":"a","f":"push","input":2,"call":2,"return":3,"status":"ok"}
{"process":"b","f":"pop","output":1,"call":4,"return":5,"status":"ok"}
"#,
        verdict: "violated",
    },
    functions: &[
        FunctionDoc { name: "push", shape: "value" },
        FunctionDoc { name: "pop", shape: "→ value, or null when empty" },
    ],
    options: &[],
    per_key: true,
    family: "stack",
    build: |_| Ok(erase(Stack)),
};

impl Model for Stack {
    type State = Vec<Value>;
    type Op = Op;

    fn parse(&self, call: &Call<'_>) -> Result<Op, Unsupported> {
        Op::parse(call, "push", "pop")
    }

    fn initial(&self) -> Vec<Value> {
        Vec::new()
    }

    fn surely_allows(&self, ops: &[Op]) -> bool {
        Op::are_allowed(ops, std::collections::VecDeque::pop_back)
    }

    fn step(&self, stack: &Vec<Value>, op: &Op, next: &mut Vec<Vec<Value>>) {
        match op {
            Op::Take(_) if stack[..] == [UNKNOWN] => next.push(stack.clone()),
            _ => next.extend(op.step(stack, stack.split_last())),
        }
    }

    fn is_pure(&self, op: &Op) -> bool {
        op.is_pure()
    }

    collection_methods!();

    fn any_state(&self) -> Option<Vec<Value>> {
        Some(vec![UNKNOWN])
    }

    fn noun(&self) -> &'static str {
        "stack"
    }

    fn obstacles(&self, stack: &Vec<Value>, op: &Op) -> Vec<(Value, String)> {
        let Op::Take(Some(taken)) = op else { return Vec::new() };
        let said = |value: &Value, was: &str| (value.clone(), was.to_owned());
        if taken.is_nil() {
            return stack
                .iter()
                .filter(|value| **value != UNKNOWN)
                .map(|value| said(value, "was on the stack"))
                .collect();
        }
        match (stack.iter().rposition(|value| value == taken), &stack[..]) {
            (Some(place), _) => {
                stack[place + 1..].iter().map(|value| said(value, "was on the stack above it")).collect()
            }
            // It may be one of the unknown values.
            (None, [UNKNOWN, .., top]) => vec![said(top, "was on top of the stack")],
            (None, _) => vec![said(taken, "was not on the stack")],
        }
    }

    fn describe(&self, stack: &Vec<Value>) -> String {
        match &stack[..] {
            [UNKNOWN] => "[…]".into(),
            [UNKNOWN, known @ ..] => Value::list(known.iter().cloned()).to_string().replacen('[', "[…, ", 1),
            known => Value::list(known.iter().cloned()).to_string(),
        }
    }
}
