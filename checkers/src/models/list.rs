//! A list that is read whole.
//!
//! Rule: `append v` adds v at the end, and `read` returns all elements in their order. Unknown outcome: an `append` happened or
//! not. Pure: `read`.

use super::start::answered;
use super::values::{bad_output, member, unknown_function};
use super::{Access, AnyModel, Call, Example, FunctionDoc, Model, ModelEntry, OptionDoc, Unsupported, erase};
use crate::explain::brief;
use crate::history::{History, Status, Value};
use std::collections::BTreeSet;

/// A list.
#[derive(Clone, Debug, Default)]
pub(crate) struct List {
    /// The elements before all operations.
    pub(crate) initial: Vec<Value>,
}

/// An operation of a [`List`].
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Op {
    Append(Value),
    /// The list, if it is known.
    Read(Option<Value>),
}

pub(super) static ENTRY: ModelEntry = ModelEntry {
    id: "list",
    summary: "a list that is read whole, without offsets: append, read",
    documentation: "`append v` adds v at the end. `read` returns all elements in their order; an empty list may be null. An \
        append with an unknown outcome may have happened or not. Reads are pure. If each value is appended once, the check needs \
        no search. A log whose entries have offsets is an `append-log`.",
    example: Example {
        history: r#"{"process":"a","f":"append","input":5,"call":0,"return":1,"status":"ok"}
{"process":"b","f":"append","input":6,"call":2,"return":3,"status":"ok"}
{"process":"a","f":"read","output":[6],"call":4,"return":5,"status":"ok"}
"#,
        verdict: "violated",
    },
    functions: &[FunctionDoc { name: "append", shape: "value" }, FunctionDoc { name: "read", shape: "→ [value, …]" }],
    options: &[OptionDoc {
        name: "initial",
        summary: "the elements before all operations",
        default: "[]",
        guess: Some(guess),
    }],
    per_key: true,
    family: "list",
    build: |options| {
        let initial = options.value("initial");
        Ok(erase(List { initial: elements(&initial).ok_or(("initial", "a list"))?.to_vec() }))
    },
};

/// The elements of what a read returned.
pub(crate) fn elements(list: &Value) -> Option<&[Value]> {
    if list.is_nil() { Some(&[]) } else { list.as_list() }
}

/// The elements at the start of the first read that no operation appended, not even one that failed.
fn guess(_: &dyn AnyModel, history: &History, indices: &[u32]) -> Vec<Value> {
    let Some(first) = answered(history, indices, "read").into_iter().min_by_key(|op| op.ret) else { return Vec::new() };
    let on_key = history.operations().iter().chain(history.failures()).filter(|op| op.key == first.key);
    let appended: BTreeSet<&Value> = on_key.map(|op| &op.input).collect();
    let start: Vec<&Value> =
        elements(&first.output).into_iter().flatten().take_while(|it| !appended.contains(it)).collect();
    Vec::from_iter((!start.is_empty()).then(|| Value::list(start.into_iter().cloned())))
}

impl List {
    /// Whether a read returns elements that are no entries of a log: not `[offset, value]`, or appended as they are.
    pub(crate) fn recognizes(history: &History) -> bool {
        let function = |name: &str| history.functions().find(name);
        let all =
            |name: &'static str| history.operations().iter().filter(move |op| Some(op.function) == function(name));
        let is_entry = |element: &Value| element.as_pair().is_some_and(|(offset, _)| offset.as_int().is_some());
        let appended: BTreeSet<&Value> = all("append").map(|op| &op.input).filter(|input| is_entry(input)).collect();
        let mut firsts =
            all("read").filter(|op| op.status == Status::Ok).filter_map(|op| op.output.as_list()?.first()).peekable();
        function("append").is_some()
            && match firsts.peek() {
                Some(_) => firsts.all(|first| !is_entry(first) || appended.contains(first)),
                // A log has no null for an empty read.
                None => {
                    all("read").any(|op| op.status == Status::Ok && op.output.is_nil())
                        && all("read").all(|op| elements(&op.output).is_some())
                }
            }
    }
}

impl Model for List {
    type State = Vec<Value>;
    type Op = Op;

    fn parse(&self, call: &Call<'_>) -> Result<Op, Unsupported> {
        match (call.function, call.output) {
            ("append", _) => Ok(Op::Append(call.input.clone())),
            ("read", Some(output)) if elements(output).is_none() => Err(bad_output(call, "a list")),
            ("read", output) => Ok(Op::Read(output.cloned())),
            _ => Err(unknown_function(call, "append, read")),
        }
    }

    fn initial(&self) -> Vec<Value> {
        self.initial.clone()
    }

    fn surely_allows(&self, ops: &[Op]) -> bool {
        let mut list = self.initial();
        ops.iter().all(|op| match op {
            Op::Append(value) => {
                list.push(value.clone());
                true
            }
            Op::Read(seen) => seen.as_ref().is_none_or(|seen| elements(seen) == Some(&list)),
        })
    }

    fn step(&self, list: &Vec<Value>, op: &Op, next: &mut Vec<Vec<Value>>) {
        match op {
            Op::Append(value) => next.push([list, std::slice::from_ref(value)].concat()),
            Op::Read(seen) => {
                next.extend(seen.as_ref().is_none_or(|seen| elements(seen) == Some(list)).then(|| list.clone()));
            }
        }
    }

    fn after(&self, op: &Op) -> Option<Vec<Vec<Value>>> {
        if let Op::Read(Some(seen)) = op { Some(vec![elements(seen)?.to_vec()]) } else { None }
    }

    fn is_pure(&self, op: &Op) -> bool {
        matches!(op, Op::Read(_))
    }

    fn accesses(&self, op: &Op) -> Option<Vec<Access>> {
        match op {
            Op::Append(value) => Some(member(value, None, true)),
            Op::Read(None) => Some(Vec::new()),
            Op::Read(Some(seen)) => {
                Some(vec![Access::Members(elements(seen)?.strip_prefix(&self.initial[..])?.to_vec())])
            }
        }
    }

    fn unwritten(&self) -> Value {
        Value::Bool(false)
    }

    fn noun(&self) -> &'static str {
        "list"
    }

    fn describe(&self, list: &Vec<Value>) -> String {
        brief(&Value::list(list.iter().cloned()))
    }
}
