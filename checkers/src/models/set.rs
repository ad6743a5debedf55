//! Sets: `set`, and `g-set`, which only grows.
//!
//! Rule: `add v` and `remove v` return whether they changed the set (or null); `contains v` returns whether v is in it;
//! `read` returns all values in any order, each once. Unknown outcome: a change happened or not. Pure: `contains`,
//! `read`, and changes that returned false.

use super::values::{bad_output, bool_output, member, optional_bool_output, unknown_function};
use super::{Access, Call, Example, FunctionDoc, Model, ModelEntry, Unsupported, erase};
use crate::history::Value;

/// A set of values.
#[derive(Clone, Copy, Debug, Default)]
pub struct Set {
    /// Whether the set has no `remove` operation.
    pub grow_only: bool,
}

/// An operation of a [`Set`]; outputs are `None` when unknown.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Op {
    Add(Value, Option<bool>),
    Remove(Value, Option<bool>),
    Contains(Value, Option<bool>),
    /// The values in order.
    Read(Option<Vec<Value>>),
}

/// The values in a set. All lists are in order.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Members {
    present: Vec<Value>,
    /// The values that are not in the set, if others may be; `None` if all others are not.
    absent: Option<Vec<Value>>,
}

impl Members {
    /// Whether a value is in the set, if that is known.
    fn has(&self, value: &Value) -> Option<bool> {
        let holds = |values: &Vec<Value>| values.binary_search(value).is_ok();
        let is_present = holds(&self.present);
        (is_present || self.absent.as_ref().is_none_or(holds)).then_some(is_present)
    }

    /// The set after a value was added or removed.
    fn with(&self, value: &Value, is_present: bool) -> Self {
        let list = |values: &[Value], is_in: bool| match values.binary_search(value) {
            Err(at) if is_in => [&values[..at], std::slice::from_ref(value), &values[at..]].concat(),
            Ok(at) if !is_in => [&values[..at], &values[at + 1..]].concat(),
            _ => values.to_vec(),
        };
        let absent = self.absent.as_ref().map(|absent| list(absent, !is_present));
        Self { present: list(&self.present, is_present), absent }
    }

    /// The set after a read of all its values, if it could return them.
    fn seen_as(&self, seen: &[Value]) -> Option<Self> {
        let fits = match &self.absent {
            None => self.present == seen,
            Some(absent) => {
                let is_seen = |value: &Value| seen.binary_search(value).is_ok();
                seen.is_sorted_by(|a, b| a < b) && self.present.iter().all(is_seen) && !absent.iter().any(is_seen)
            }
        };
        fits.then(|| Self { present: seen.to_vec(), absent: None })
    }
}

const ADD: FunctionDoc = FunctionDoc { name: "add", shape: "value → whether it is new, or null" };
const REMOVE: FunctionDoc = FunctionDoc { name: "remove", shape: "value → whether it was there, or null" };
const CONTAINS: FunctionDoc = FunctionDoc { name: "contains", shape: "value → true or false" };
const READ: FunctionDoc =
    FunctionDoc { name: "read", shape: "→ list of all values, in any order; null is the empty list" };

pub(super) static G_ENTRY: ModelEntry = ModelEntry {
    id: "g-set",
    summary: "a set that only grows: add, contains, read",
    documentation: "`add v` returns whether v is new (or null), `contains v` whether v is in the set; `read` \
        returns all values in any order, each once. An addition with an unknown outcome may have happened or not. \
        Reads are pure, and so is an addition that returned false.",
    example: Example {
        history: r#"{"process":"a","f":"add","input":1,"call":0,"return":1,"status":"ok"}
{"process":"b","f":"add","input":2,"call":2,"return":9,"status":"ok"}
{"process":"a","f":"read","output":[2,1],"call":3,"return":4,"status":"ok"}
{"process":"a","f":"read","output":[1],"call":5,"return":6,"status":"ok"}
"#,
        verdict: "violated",
    },
    functions: &[ADD, CONTAINS, READ],
    options: &[],
    per_key: true,
    family: "set",
    build: |_| Ok(erase(Set { grow_only: true })),
};

pub(super) static ENTRY: ModelEntry = ModelEntry {
    id: "set",
    summary: "a set: add, remove, contains, read",
    documentation: "`add v` returns whether v is new, `remove v` whether v was in the set (or null), `contains v` \
        whether v is in the set; `read` returns all values in any order, each once. A change with an unknown outcome \
        may have happened or not. Reads are pure, and so are changes that returned false.",
    example: Example {
        history: r#"{"process":"a","f":"add","input":1,"output":true,"call":0,"return":1,"status":"ok"}
{"process":"a","f":"remove","input":1,"output":true,"call":2,"return":5,"status":"ok"}
{"process":"b","f":"remove","input":1,"output":true,"call":3,"return":4,"status":"ok"}
"#,
        verdict: "violated",
    },
    functions: &[ADD, REMOVE, CONTAINS, READ],
    options: &[],
    per_key: true,
    family: "set",
    build: |_| Ok(erase(Set { grow_only: false })),
};

pub(super) static BROADCAST_ENTRY: ModelEntry = ModelEntry {
    id: "broadcast",
    summary: "messages that spread to all nodes: broadcast, read",
    documentation: "`broadcast v` hands a message to a node; `read` returns all messages that a node has received, in any \
        order. It is a set that only grows, under the names of Maelstrom's workload, which promises `durable`. A \
        broadcast with an unknown outcome may have happened or not. Reads are pure.",
    example: Example {
        history: r#"{"process":"a","f":"broadcast","input":1,"call":0,"return":1,"status":"ok"}
{"process":"b","f":"read","output":[],"call":2,"return":3,"status":"ok"}
"#,
        verdict: "violated",
    },
    functions: &[FunctionDoc { name: "broadcast", shape: "value" }, READ],
    ..G_ENTRY
};

impl Model for Set {
    type State = Members;
    type Op = Op;

    fn parse(&self, call: &Call<'_>) -> Result<Op, Unsupported> {
        let value = call.input.clone();
        match call.function {
            "add" => Ok(Op::Add(value, optional_bool_output(call)?)),
            "broadcast" => Ok(Op::Add(value, None)),
            "remove" if !self.grow_only => Ok(Op::Remove(value, optional_bool_output(call)?)),
            "contains" => Ok(Op::Contains(value, bool_output(call)?)),
            "read" => {
                let Some(output) = call.output else { return Ok(Op::Read(None)) };
                // Go and Clojure write an empty collection as null.
                let values = if output.is_nil() { Some(&[][..]) } else { output.as_list() };
                let mut values = values.ok_or_else(|| bad_output(call, "a list"))?.to_vec();
                values.sort_unstable();
                Ok(Op::Read(Some(values)))
            }
            _ if self.grow_only => Err(unknown_function(call, "add, contains, read")),
            _ => Err(unknown_function(call, "add, remove, contains, read")),
        }
    }

    fn initial(&self) -> Members {
        Members::default()
    }

    fn surely_allows(&self, ops: &[Op]) -> bool {
        let mut set = std::collections::BTreeSet::new();
        ops.iter().all(|op| match op {
            Op::Add(value, is_new) => *is_new != Some(!set.insert(value)),
            Op::Remove(value, was_there) => *was_there != Some(!set.remove(value)),
            Op::Contains(value, is_there) => *is_there != Some(!set.contains(value)),
            Op::Read(seen) => seen.as_ref().is_none_or(|seen| seen.iter().eq(set.iter().copied())),
        })
    }

    fn step(&self, set: &Members, op: &Op, next: &mut Vec<Members>) {
        let (value, before, after) = match op {
            Op::Add(value, new) => (value, new.map(|new| !new), true),
            Op::Remove(value, there) => (value, *there, false),
            Op::Contains(value, Some(there)) => (value, Some(*there), *there),
            Op::Read(Some(seen)) => return next.extend(set.seen_as(seen)),
            Op::Contains(_, None) | Op::Read(None) => return next.push(set.clone()),
        };
        let was = set.has(value);
        if before.is_none_or(|before| was.is_none_or(|was| was == before)) {
            next.push(if was == Some(after) { set.clone() } else { set.with(value, after) });
        }
    }

    fn unknown(&self) -> Option<Members> {
        Some(Members { present: Vec::new(), absent: Some(Vec::new()) })
    }

    fn after(&self, op: &Op) -> Option<Vec<Members>> {
        let Op::Read(Some(seen)) = op else { return None };
        Some(Vec::from_iter(self.unknown()?.seen_as(seen)))
    }

    fn is_pure(&self, op: &Op) -> bool {
        matches!(op, Op::Contains(..) | Op::Read(_) | Op::Add(_, Some(false)) | Op::Remove(_, Some(false)))
    }

    fn accesses(&self, op: &Op) -> Option<Vec<Access>> {
        Some(match op {
            Op::Add(value, new) => member(value, new.map(|new| !new), true),
            Op::Remove(value, there) => member(value, *there, false),
            Op::Contains(value, Some(there)) => member(value, Some(*there), *there),
            Op::Contains(_, None) => Vec::new(),
            Op::Read(seen) => seen.iter().cloned().map(Access::Members).collect(),
        })
    }

    fn unwritten(&self) -> Value {
        Value::Bool(false)
    }

    fn noun(&self) -> &'static str {
        "set"
    }

    fn obstacles(&self, set: &Members, op: &Op) -> Vec<(Value, String)> {
        let said = |value: &Value, is_in: bool| {
            (value.clone(), if is_in { "was in the set" } else { "was not in the set" }.to_owned())
        };
        let Op::Read(Some(seen)) = op else {
            let (Op::Add(value, _) | Op::Remove(value, _) | Op::Contains(value, _)) = op else { return Vec::new() };
            return set.has(value).map(|is_in| said(value, is_in)).into_iter().collect();
        };
        let missing = seen.iter().filter(|value| set.has(value) == Some(false)).map(|value| said(value, false));
        let extra =
            set.present.iter().filter(|value| seen.binary_search(value).is_err()).map(|value| said(value, true));
        extra.chain(missing).collect()
    }

    fn describe(&self, set: &Members) -> String {
        let mut values: Vec<String> = set.present.iter().map(Value::to_string).collect();
        values.extend(set.absent.iter().map(|_| "…".to_owned()));
        format!("{{{}}}", values.join(", "))
    }
}
