//! A queue: first in, first out.
//!
//! Rule: `enqueue v` adds v at the end; `dequeue` removes the first value and returns it, or returns null if the queue
//! is empty; `drain` removes all values. Unknown outcome: an `enqueue` happened or not; a `dequeue` removed an unknown value, found the queue
//! empty, or did not happen. Pure: a `dequeue` that returned null.

use super::values::{bad_input, member, unknown_function};
use super::{Access, Call, Example, FunctionDoc, Model, ModelEntry, Unsupported, erase};
use crate::history::Value;
use std::collections::VecDeque;

/// Values, first in, first out.
#[derive(Clone, Copy, Debug, Default)]
pub struct FifoQueue;

/// An operation of a [`FifoQueue`] or a [`Stack`](super::Stack).
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Op {
    Put(Value),
    /// The removed value, null if there was none; `None` when unknown.
    Take(Option<Value>),
    /// All values, which only a queue can remove at once; `None` when unknown.
    Drain(Option<Vec<Value>>),
}

impl Op {
    pub(super) fn parse(call: &Call<'_>, put: &str, take: &str) -> Result<Self, Unsupported> {
        match call.function {
            name if name == put && call.input.is_nil() => Err(bad_input(call, "a value")),
            name if name == put => Ok(Self::Put(call.input.clone())),
            name if name == take => Ok(Self::Take(call.output.cloned())),
            _ => Err(unknown_function(call, &format!("{put}, {take}"))),
        }
    }

    pub(super) fn parse_queue(call: &Call<'_>) -> Result<Self, Unsupported> {
        match (call.function, call.output) {
            // Some clients record each dequeue of a drain by itself, and then only that the queue is empty.
            ("drain", output) => Ok(Self::Drain(output.map(|output| output.as_list().unwrap_or_default().to_vec()))),
            _ => Self::parse(call, "enqueue", "dequeue"),
        }
    }

    /// The values that are left, given the one that is removed next, and the others.
    pub(super) fn step(&self, values: &[Value], next: Option<(&Value, &[Value])>) -> Option<Vec<Value>> {
        match (self, next) {
            (Self::Put(value), _) => Some([values, std::slice::from_ref(value)].concat()),
            (Self::Take(None | Some(Value::Nil)), None) => Some(Vec::new()),
            (Self::Take(taken), Some((value, rest))) if taken.as_ref().is_none_or(|taken| taken == value) => {
                Some(rest.to_vec())
            }
            (Self::Take(_) | Self::Drain(_), _) => None,
        }
    }

    /// Replays operations on a collection from which `remove` takes the next value.
    pub(super) fn are_allowed<'a>(ops: &'a [Self], remove: fn(&mut VecDeque<&'a Value>) -> Option<&'a Value>) -> bool {
        let mut values = VecDeque::new();
        ops.iter().all(|op| match op {
            Self::Put(value) => {
                values.push_back(value);
                true
            }
            Self::Take(taken) => {
                let next = remove(&mut values).unwrap_or(&Value::Nil);
                taken.as_ref().is_none_or(|taken| taken == next)
            }
            Self::Drain(_) => false,
        })
    }

    pub(super) fn is_pure(&self) -> bool {
        matches!(self, Self::Take(Some(Value::Nil)))
    }
}

/// The methods of a [`Model`] with this [`Op`] that track values, whatever the order in which they are removed.
macro_rules! collection_methods {
    () => {
        fn moved(&self, op: &Op) -> Option<(Value, bool)> {
            match op {
                Op::Put(value) => Some((value.clone(), true)),
                Op::Take(taken) => taken.clone().filter(|taken| !taken.is_nil()).map(|taken| (taken, false)),
                Op::Drain(_) => None,
            }
        }

        fn accesses(&self, op: &Op) -> Option<Vec<Access>> {
            match op {
                Op::Put(value) => Some(member(value, None, true)),
                Op::Take(Some(value)) if !value.is_nil() => Some(member(value, Some(true), false)),
                // It is unknown which values were missing, or which one it removed.
                Op::Take(_) | Op::Drain(_) => None,
            }
        }

        fn unwritten(&self) -> Value {
            Value::Bool(false)
        }
    };
}
pub(super) use collection_methods;

pub(super) const FUNCTIONS: &[FunctionDoc] = &[
    FunctionDoc { name: "enqueue", shape: "value" },
    FunctionDoc { name: "dequeue", shape: "→ value, or null when empty" },
    FunctionDoc { name: "drain", shape: "→ list of the values that were left" },
];

pub(super) static ENTRY: ModelEntry = ModelEntry {
    id: "fifo-queue",
    summary: "a FIFO queue: enqueue, dequeue, drain",
    documentation: "`enqueue v` adds a value (not null); `dequeue` removes the oldest value and returns it, or \
        returns null if the queue is empty; `drain` removes all values and returns them in order. \
        If the outcome is unknown, an `enqueue` may have happened, and a `dequeue` \
        may have removed a value. A `dequeue` that returned null is pure. If all values are different, an exact method \
        decides.",
    example: Example {
        history: r#"{"process":"a","f":"enqueue","input":1,"call":0,"return":1,"status":"ok"}
{"process":"a","f":"enqueue","input":2,"call":2,"return":3,"status":"ok"}
{"process":"b","f":"dequeue","output":2,"call":4,"return":5,"status":"ok"}
"#,
        verdict: "violated",
    },
    functions: FUNCTIONS,
    options: &[],
    per_key: true,
    family: "fifo-queue",
    build: |_| Ok(erase(FifoQueue)),
};

impl Model for FifoQueue {
    type State = Vec<Value>;
    type Op = Op;

    fn parse(&self, call: &Call<'_>) -> Result<Op, Unsupported> {
        Op::parse_queue(call)
    }

    fn initial(&self) -> Vec<Value> {
        Vec::new()
    }

    fn surely_allows(&self, ops: &[Op]) -> bool {
        Op::are_allowed(ops, VecDeque::pop_front)
    }

    fn step(&self, queue: &Vec<Value>, op: &Op, next: &mut Vec<Vec<Value>>) {
        match op {
            Op::Drain(Some(values)) => next.extend((values == queue).then(Vec::new)),
            Op::Drain(None) => next.extend((0..=queue.len()).map(|removed| queue[removed..].to_vec())),
            _ => next.extend(op.step(queue, queue.split_first())),
        }
    }

    fn is_pure(&self, op: &Op) -> bool {
        op.is_pure()
    }

    collection_methods!();

    fn noun(&self) -> &'static str {
        "queue"
    }

    fn obstacles(&self, queue: &Vec<Value>, op: &Op) -> Vec<(Value, String)> {
        let Op::Take(Some(taken)) = op else { return Vec::new() };
        let place = queue.iter().position(|value| value == taken);
        let missing = (place.is_none() && !taken.is_nil()).then(|| (taken.clone(), "was not in the queue".to_owned()));
        // If it is enqueued later, the others still come before it.
        let was = if taken.is_nil() { "was in the queue" } else { "was in the queue before it" };
        let before = queue[..place.unwrap_or(queue.len())].iter().map(|value| (value.clone(), was.to_owned()));
        missing.into_iter().chain(before).collect()
    }

    fn describe(&self, queue: &Vec<Value>) -> String {
        Value::list(queue.iter().cloned()).to_string()
    }
}
